package ingest

import (
	"cmp"
	"fmt"
	"os"
	"regexp"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"nines/cmd/internal/analyze/replay"
	"nines/cmd/internal/cli"
	"nines/cmd/internal/cli/exit"
	"nines/cmd/internal/input/compiled"
	"nines/cmd/internal/input/prometheus"
	"nines/cmd/internal/words/quantity"
	"nines/dsl/draft"
	"nines/model"
	"nines/model/history"
)

// ServerFlags are the flags of the commands that read from a Prometheus server. A command that also reads tables
// uses the period and the renames for those too, so each command binds these itself.
type ServerFlags struct {
	From, To   string
	renames    cli.Renames
	matchers   []string
	headers    []string // parsed late, because the error of a flag quotes its value
	probes     []string
	errorRatio string
}

// bind adds --select, --header and --probe to a command.
func (f *ServerFlags) bind(c *cobra.Command) {
	flags := c.Flags()
	flags.StringArrayVar(&f.matchers, "select", nil, "read only the calls with these `LABELS`, such as 'cluster=\"prod\"'")
	flags.StringArrayVar(&f.headers, "header", nil,
		"send a `HEADER` to Prometheus, as 'NAME: VALUE' or @FILE (repeatable)")
	flags.StringArrayVar(&f.probes, "probe", nil, "outside check of a service, as `SERVICE=SERIES` (repeatable)")
}

// bindErrorRatio adds --error-ratio.
func (f *ServerFlags) bindErrorRatio(c *cobra.Command) {
	c.Flags().StringVar(&f.errorRatio, "error-ratio", "",
		"read the error ratio by service with this `QUERY`, and take the calls from the model")
}

// bindMap adds a --map that applies only to metrics.
func (f *ServerFlags) bindMap(c *cobra.Command) {
	c.Flags().Func("map", "rename services of Prometheus, as `PATTERN=NAME`, where * matches any text (repeatable)",
		f.renames.Add)
}

// rejectFlags returns an error if one of the named flags was given. reason completes a sentence about the flag.
func rejectFlags(c *cobra.Command, reason string, names ...string) error {
	for _, name := range names {
		if c.Flags().Changed(name) {
			return exit.Usage("Leave it out.", "--%s %s.", name, reason)
		}
	}
	return nil
}

// The reasons for rejectFlags.
const (
	onlyForServer = "applies only to the URL of a Prometheus server"
	onlyForFiles  = "does not apply to a Prometheus server"
)

// looksLikeAddress matches a URL, or a host with a port or a password.
var looksLikeAddress = regexp.MustCompile(`^[A-Za-z]+://|^[^/]+:(\d+(/|$)|[^/\\]*@)`)

// isServer reports whether an argument is meant as the address of a server, and not as a file.
func isServer(arg string) bool {
	_, err := os.Stat(arg)
	return err != nil && looksLikeAddress.MatchString(arg)
}

// credentials matches the user name and the password of a URL.
var credentials = regexp.MustCompile(`://[^\s/]+@`)

// WithoutCredentials hides the credentials in an error that quotes a misplaced URL.
func WithoutCredentials(p *cli.Program, err error) error {
	e := p.AsExitError(err)
	if !credentials.MatchString(e.Error()) {
		return err
	}
	return &exit.Error{
		Code: e.Code,
		Err:  exit.Sentence("%s", credentials.ReplaceAllString(e.Error(), "://")),
		Hint: credentials.ReplaceAllString(e.Hint, "://"),
	}
}

// Period returns the period to read in whole minutes. By default, it is 30 days that end five minutes before now,
// because the latest samples may not have arrived yet.
func (f *ServerFlags) Period(now time.Time) (from, to time.Time, err error) {
	const day = 24 * time.Hour
	const maxDays = 1000
	from, fromErr := periodBound(new(history.History), "--from", f.From)
	to, toErr := periodBound(new(history.History), "--to", f.To)
	if err := cmp.Or(fromErr, toErr); err != nil {
		return from, to, err
	}
	to = cmp.Or(to, now.UTC().Add(-5*time.Minute))
	if to.After(now) {
		to = now.In(to.Location())
	}
	to = to.Truncate(time.Minute)
	from = cmp.Or(from, to.Add(-30*day)).Truncate(time.Minute)
	if !to.After(from) || to.Sub(from) > maxDays*day {
		return from, to, exit.Usage("Give the period with `--from DATE --to DATE`.",
			"The period must last from 1 minute to %d days, but it begins at %s and ends at %s.",
			maxDays, quantity.Moment(from), quantity.Moment(to))
	}
	return from, to, nil
}

// options converts the flags, apart from --header and --map.
func (f *ServerFlags) options() (o prometheus.Options, err error) {
	if f.errorRatio != "" && f.matchers != nil {
		return o, exit.Usage("Put the labels into the query.", "--select does not apply to --error-ratio.")
	}
	o.ErrorRatio = f.errorRatio
	var matchers []string
	for _, m := range f.matchers {
		matchers = append(matchers, strings.Trim(m, "{}, "))
	}
	o.Select = strings.Join(matchers, ",")
	o.Probes = map[string]string{}
	for _, probe := range f.probes {
		service, series, _ := strings.Cut(probe, "=")
		service = strings.TrimSpace(service)
		if service == "" || series == "" || strings.Contains(service, "{") || o.Probes[service] != "" {
			return o, exit.Usage("Write it like `--probe 'web=probe_success{instance=\"https://example.com\"}'`.",
				"--probe must have the form SERVICE=SERIES, once for each service.")
		}
		o.Probes[service] = series
	}
	o.From, o.To, err = f.Period(time.Now())
	return o, err
}

// connect returns a client for the server at an address, which sends the values of --header.
func connect(p *cli.Program, address string, headers []string) (*prometheus.Client, error) {
	client, err := prometheus.NewClient(address)
	if err != nil {
		return nil, err
	}
	for _, header := range headers {
		file, isFile := strings.CutPrefix(header, "@")
		if !isFile {
			if err := client.AddHeader(header, "A value of --header"); err != nil {
				return nil, err
			}
			continue
		}
		text, err := p.Files.Read(file)
		if err != nil {
			return nil, err
		}
		for i, line := range strings.Split(string(text), "\n") {
			if strings.TrimSpace(line) == "" {
				continue
			}
			if err := client.AddHeader(line, fmt.Sprintf("Line %d of %s", i+1, file)); err != nil {
				return nil, err
			}
		}
	}
	return client, nil
}

// measure reads the traffic from the server at an address. With --error-ratio, the calls come from the model m. It
// also takes redundancy from m, unless m is nil. It shows the diagnostics only if it fails.
func measure(p *cli.Program, address string, f *ServerFlags, m *compiled.Model) (*prometheus.Measurement, error) {
	o, err := f.options()
	if err != nil {
		return nil, err
	}
	client, err := connect(p, address, f.headers)
	if err != nil {
		return nil, err
	}
	var seen []string
	o.Rename = func(name string) string {
		seen = append(seen, name)
		return replay.Renamed(name, f.renames)
	}
	if m != nil && m.System != nil {
		o.Needs = func(services []string) map[string][]string {
			return replay.HardDependencies(m.System, services, draft.ModelNames(m.Text(), services), true /* wholeArrays */)
		}
		o.Joint = func(services []string) history.JointCauses {
			return replay.JointCauses(m.System, services, draft.ModelNames(m.Text(), services), true /* wholeArrays */)
		}
	}
	p.ShowProgress("reading")
	client.Progress = func(what string, done float64) { p.ShowCount(fmt.Sprintf("%.0f %% of %s", 100*done, what)) }
	measured, err := client.Measure(p.Ctx, o)
	if err != nil {
		p.ShowDiagnostics(measured.Diagnostics, model.Warning)
		return nil, err
	}
	measured.Diagnostics = append(measured.Diagnostics, replay.UnusedRenames(f.renames, seen, "the metrics")...)
	return measured, nil
}
