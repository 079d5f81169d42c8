// Package draft writes a first model from a topology.Topology, and keeps the model up to date when the topology changes.
// It also writes the model text for fitted incident histories and for known figures.
//
// Values that the imported files do not give become params at the top of the model, each with its source. The model ends
// with a comment that records what the files contained, so that the next update can tell what changed. Only those
// changes are applied, and the user's edits are kept. See Update.
//
// Comments that the program reads again carry a marker, such as [not-modeled: search]. See marker.go.
package draft

import (
	"bytes"
	"cmp"
	"fmt"
	"math/bits"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"nines/dsl"
	"nines/dsl/syntax"
	"nines/model/encoding/textfile"
	"nines/model/encoding/topology"
)

// New returns the text of a model.
func New(t *topology.Topology) []byte {
	d := newDrafter(t)
	d.fresh = true
	var services []*topology.Service
	for i := range t.Services {
		services = append(services, &t.Services[i])
	}
	needs := d.dependencyCounts()
	// Those that need most come first, as one reads them from the top.
	slices.SortStableFunc(services, func(a, b *topology.Service) int { return cmp.Compare(needs[b.Name], needs[a.Name]) })
	var text strings.Builder
	if alone := d.unconnected(); alone != "" {
		text.WriteString(alone + "\n\n")
	}
	for _, s := range services {
		text.WriteString(d.declaration(s))
	}
	text.WriteString(leftOut(t))
	fmt.Fprintf(&text, "\n%s\n", (&record{}).text(d))
	return suppressWarnings(format([]byte(d.head() + text.String())))
}

// suppressWarnings adds comments that suppress the warnings of a generated model, since it only reflects the files.
func suppressWarnings(text []byte) []byte {
	const longestSummary = 400 // characters
	lines := bytes.SplitAfter(text, []byte("\n"))
	_, diagnostics := dsl.Load("", text, dsl.Options{})
	for _, d := range slices.Backward(diagnostics) { // sorted by line
		comment := fmt.Sprintf("# nines: ignore %s %s\n", d.Code, oneLineUpTo(d.Summary, longestSummary))
		lines = slices.Insert(lines, d.Pos.Line-1, []byte(comment))
	}
	return format(bytes.Join(lines, nil))
}

// dependencyCounts returns for each service the number of services that it needs, directly or not, including itself.
func (d *drafter) dependencyCounts() map[string]int {
	const longest = 50 // calls in a row; it only decides the order
	services := d.topology.Services
	index, reached := map[string]int{}, make([][]uint64, len(services)) // a bit for each service
	for i, s := range services {
		index[s.Name] = i
		reached[i] = make([]uint64, len(services)/64+1)
		reached[i][i/64] = 1 << (i % 64)
	}
	for round, changed := 0, true; changed && round < longest; round++ {
		changed = false
		for i, s := range services {
			for _, c := range s.Calls {
				to, known := index[c.To]
				if !known {
					continue
				}
				for w, more := range reached[to] {
					changed = changed || reached[i][w]|more != reached[i][w]
					reached[i][w] |= more
				}
			}
		}
	}
	count := map[string]int{}
	for i, s := range services {
		for _, w := range reached[i] {
			count[s.Name] += bits.OnesCount64(w)
		}
	}
	return count
}

// leftOut returns a comment that lists the workloads that are not in the model, or "" if there are none.
func leftOut(t *topology.Topology) string {
	var reasons []string
	names := map[string][]string{}
	for _, l := range t.LeftOut {
		if names[l.Why] == nil {
			reasons = append(reasons, l.Why)
		}
		names[l.Why] = append(names[l.Why], oneLine(l.Name))
	}
	if reasons == nil {
		return ""
	}
	text := "\n# Left out, because user requests do not seem to depend on them:\n"
	for _, why := range reasons {
		text += fmt.Sprintf("#   %s (%s)\n", strings.Join(names[why], ", "), oneLine(why))
	}
	return text
}

// A drafter writes declarations.
type drafter struct {
	topology *topology.Topology
	services map[string]*topology.Service
	names    map[string]string // of the services in the model
	called   map[string]bool   // services that others call
	detect   map[bool]float64  // the longest of each kind of probe, by whether it is slow, s
	unready  float64           // the longest of the readiness probes, s
	declared map[string]string // the keywords of names that the model has
	fresh    bool              // a new model, which gets the params that are asked for
	params   []assumption      // that are asked for
	domains  strings.Builder   // that are asked for, and the components: instances and what else there is
	runs     strings.Builder
	parts    strings.Builder
}

func newDrafter(t *topology.Topology) *drafter {
	d := &drafter{
		topology: t, services: map[string]*topology.Service{}, names: namesOf(t.Services),
		declared: map[string]string{}, called: map[string]bool{}, detect: map[bool]float64{},
	}
	for i := range t.Services {
		s := &t.Services[i]
		d.services[s.Name] = s
		if s.Detect == 0 {
			d.unready = max(d.unready, s.Unready)
		}
		d.detect[s.Detect > slowProbe] = max(d.detect[s.Detect > slowProbe], s.Detect)
		for _, c := range s.Calls {
			d.called[c.To] = true
		}
	}
	return d
}

// param returns the name of an assumption, or its value if an existing model has no param with that name.
func (d *drafter) param(name string) string {
	a := assumptionNamed(name)
	switch {
	case d.fresh && !slices.Contains(d.params, a):
		d.params = append(d.params, a)
	case !d.fresh && d.declared[name] != "param":
		return a.value
	}
	return name
}

// head returns what stands above the services.
func (d *drafter) head() string {
	deploys := ""
	if slices.ContainsFunc(d.topology.Services, deployed) {
		deploys = "\n# Bad deploys affect every service, unless it has its own `deploys` or `no deploys`.\n"
		deploys += fmt.Sprintf("deploys %s bad %s detect %s rollback 0s hits %s\n\n",
			d.param("releases"), d.param("faulty"), d.param("undo"), d.param("harm"))
	}
	var text strings.Builder
	fmt.Fprintf(&text, "# A draft model, imported from %s.\n", d.topology.Source())
	text.WriteString("# The params are defaults for what the files do not say. Replace them with your own numbers.\n")
	text.WriteString("# A range in parentheses is the uncertainty: the true value is 90 % likely to be inside it.\n")
	if slices.ContainsFunc(d.topology.Services, func(s topology.Service) bool { return len(s.Calls) > 0 }) {
		text.WriteString("# If a service still works while a dependency is down, change `needs` to `optional`.\n")
	}
	if d.topology.Title != "" {
		fmt.Fprintf(&text, "model %s\n", quoted(d.topology.Title))
	}
	text.WriteString("\n")
	for _, a := range assumptions {
		if slices.Contains(d.params, a) {
			text.WriteString(a.text())
		}
	}
	return text.String() + deploys + d.declarations() + "\n"
}

// declareOnce declares a component or domain unless the model has it, and returns its name. That differs if the model uses the
// name for something else.
func (d *drafter) declareOnce(to *strings.Builder, name, declaration string) string {
	keyword, _, _ := strings.Cut(declaration, " ")
	free := name
	for i := 2; d.declared[free] != "" && d.declared[free] != keyword; i++ {
		free = fmt.Sprintf("%s-%d", name, i)
	}
	if d.declared[free] == "" {
		d.declared[free] = keyword
		fmt.Fprintf(to, "%s %s%s\n", keyword, free, strings.TrimPrefix(declaration, keyword+" "+name))
	}
	return free
}

// declarations returns the declarations of the domains and components used so far.
func (d *drafter) declarations() string {
	return d.domains.String() + d.runs.String() + d.parts.String()
}

// sharedDomain returns the domain that all instances share.
func (d *drafter) sharedDomain() string {
	if d.topology.Platform == topology.Kubernetes {
		return " in " + d.declareOnce(&d.domains, "cluster", "domain cluster { fails every 5y repair 2h }  "+
			marker{tag: tagGuess}.after("the whole cluster fails: bad upgrade, network or region"))
	}
	if d.topology.Platform == topology.Compose {
		return " in " + d.declareOnce(&d.domains, "host", fmt.Sprintf(
			"domain host { fails every %s repair 1h }  # everything runs on one machine (the repair time is a guess)",
			d.param("node")))
	}
	return ""
}

// deployed reports whether a team brings out its own versions of a service.
func deployed(s topology.Service) bool {
	return !s.External && s.Title == "" && !topology.SoftwareOf(s.Name, "").Store
}

// declaration declares a service, with all that it needs.
func (d *drafter) declaration(s *topology.Service) string {
	name := d.nameOf(s.Name)
	remark := func(parts ...string) string {
		parts = slices.DeleteFunc(parts, func(part string) bool { return part == "" })
		if len(parts) == 0 {
			return ""
		}
		return "  # " + oneLine(strings.Join(parts, "; "))
	}
	if s.External {
		d.declareOnce(&d.parts, name, fmt.Sprintf("component %s %s { availability %s repair 1h }%s", name, quoted(cmp.Or(s.Title, s.Name)), d.param("managed"), remark(s.Remark)))
		return ""
	}
	size := max(s.Instances, 1)
	members := fmt.Sprintf("%s x %d%s", d.instance(s), size, d.place(s))
	group, runs, together := "", "runs "+members+"\n", d.commonFailures(s)
	switch {
	case s.Agreement == topology.Majority && size > 2:
		if d.called[s.Name] && d.clauses(s)+together == "" {
			return fmt.Sprintf("quorum %s { %s }%s\n", name, members, remark(s.Title, s.Remark))
		}
		group, runs = fmt.Sprintf("quorum %s-members { %s }\n", name, members), ""
	case s.Agreement == topology.Majority && size == 2:
		runs = fmt.Sprintf("runs 2 of %s  # a majority of 2 needs both replicas\n", members)
	case needed(s) > 1:
		runs = fmt.Sprintf("runs %d of %s\n", needed(s), members)
	}
	title := s.Title
	if title == "" && name != s.Name {
		title = s.Name
	}
	if title != "" {
		title = quoted(title)
	}
	if group != "" {
		runs = together + d.clauses(s, name+"-members")
	} else {
		runs += together + d.clauses(s)
	}
	if !deployed(*s) {
		runs += "no deploys\n"
	}
	entry, apart := s.Entry, ""
	if entry != "" {
		entry = marker{tag: tagEntry}.String() + " user traffic arrives through " + entry
	}
	if s.Spread == topology.OverHosts && size > 1 {
		apart = "each replica is on a different node"
	}
	first, others, _ := strings.Cut(runs, "\n")
	if others == "" {
		return fmt.Sprintf("%sservice %s %s { %s }%s\n", group, name, title, first, remark(entry, apart, s.Remark))
	}
	return fmt.Sprintf("%sservice %s %s {\n%s%s\n%s}\n", group, name, title, first, remark(entry, apart, s.Remark), others)
}

// reservedName matches names that a model from files gives to other things than services.
var reservedName = func() *regexp.Regexp {
	names := []string{"cluster", "zone", "host", "lb", "(stateful-)?(pod|container|instance)(-not-restarted)?(-not-moved)?(-slowly-probed|-without-probe|-without-liveness)?", ".*-members"}
	for _, a := range assumptions {
		names = append(names, a.name)
	}
	return regexp.MustCompile("^(" + strings.Join(names, "|") + ")$")
}()

// nameFor returns the name in a model that is nearest to what people see of that of a service.
func nameFor(service string) string {
	name := syntax.NameFor(cmp.Or(textfile.Seen(service), service))
	if reservedName.MatchString(name) || !syntax.IsName(name) {
		name += "-service"
	}
	return name
}

// namesOf gives each service a name of its own in the model, whatever their order.
func namesOf(services []topology.Service) map[string]string {
	names, used := map[string]string{}, map[string]bool{}
	var changed []string
	for _, s := range services { // those that keep theirs go first
		if names[s.Name] = nameFor(s.Name); names[s.Name] == s.Name {
			used[s.Name] = true
		} else {
			changed = append(changed, s.Name)
		}
	}
	slices.Sort(changed)
	for _, s := range changed {
		name := names[s]
		for i := 2; used[name]; i++ {
			name = fmt.Sprintf("%s-%d", names[s], i)
		}
		names[s], used[name] = name, true
	}
	return names
}

// nameOf returns what a service is called in the model.
func (d *drafter) nameOf(service string) string {
	if name := d.names[service]; name != "" {
		return name
	}
	return nameFor(service)
}

func seconds(t float64) string { return strconv.FormatFloat(t, 'f', -1, 64) + "s" }

// oneLine makes untrusted text safe for comments and titles. It shortens it and removes line breaks, invisible
// characters and directives such as `# nines: ignore W101`.
func oneLine(text string) string {
	return oneLineUpTo(text, 200)
}

// oneLineUpTo is like oneLine, but keeps at most the given number of characters.
func oneLineUpTo(text string, most int) string {
	unseen := func(r rune) bool { return unicode.IsSpace(r) || !unicode.IsGraphic(r) || r == utf8.RuneError }
	text = strings.ReplaceAll(strings.Join(strings.FieldsFunc(text, unseen), " "), "nines:", "nines")
	if long := []rune(text); len(long) > most {
		text = string(long[:most]) + "..."
	}
	return text
}

func quoted(text string) string {
	return `"` + strings.NewReplacer(`\`, `\\`, `"`, `\"`).Replace(oneLine(text)) + `"`
}

// format brings a text into its canonical form.
func format(text []byte) []byte {
	f, errs := syntax.Parse("", text)
	if len(errs) > 0 {
		panic(fmt.Sprintf("draft: cannot read what was written: %v\n%s", errs[0], text))
	}
	return syntax.Print(f)
}
