package cmd

import (
	"maps"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"nines/cmd/internal/analyze/gate"
	"nines/cmd/internal/words/failure"
	"nines/cmd/internal/words/lists"
	"nines/dsl"
	"nines/model"
)

// This file has the types of flag values. When a Set method rejects a value, flagFailure prints its error
// after a sentence that names the flag and the value.

// A choice is a flag whose value is one of a list of words.
type choice struct {
	value   string
	options []string
}

// newChoice returns a flag value that accepts one of the given words. The first is the default.
func newChoice(options ...string) choice { return choice{value: options[0], options: options} }

// String returns the chosen word.
func (c *choice) String() string { return c.value }

// Type names the kind of value for package pflag.
func (c *choice) Type() string { return "word" }

// Set chooses the word s. It returns an error if s is not one of the options.
func (c *choice) Set(s string) error {
	if !slices.Contains(c.options, s) {
		return usageError(failure.NearestOr(noHint, s, c.options), "Choose from %s.", strings.Join(c.options, ", "))
	}
	c.value = s
	return nil
}

// A wordList is a flag whose value is some words of a list, separated by commas.
type wordList struct {
	chosen  []string // without duplicates
	options []string // the valid words
	oldWord string   // an outdated word that is still accepted, or ""
}

// String returns the chosen words, separated by commas.
func (l *wordList) String() string { return strings.Join(l.chosen, ",") }

// Type names the kind of value for package pflag.
func (l *wordList) Type() string { return "words" }

// Set adds the comma-separated words in s to the chosen words, without duplicates. It returns an error if a word is
// neither one of l.options nor l.oldWord.
func (l *wordList) Set(s string) error {
	for _, word := range strings.Split(s, ",") {
		isOldWord := l.oldWord != "" && word == l.oldWord
		if !slices.Contains(l.options, word) && !isOldWord {
			return usageError(failure.DidYouMean(word, l.options), "`%s` is not one of the choices.", word)
		}
		l.chosen = append(l.chosen, word)
	}
	l.chosen = lists.Unique(l.chosen)
	return nil
}

// oldAvailability is the name that the measure availability had in version 1 of the results.
const oldAvailability = "served"

// upgradeMeasureName returns name as a measure, without checking that it exists. For the outdated name "served", it
// prints a note and returns model.Availability.
func (p *program) upgradeMeasureName(name string) model.Measure {
	if name != oldAvailability {
		return model.Measure(name)
	}
	note := model.Diagnostic{
		Severity: model.Note,
		Code:     "N312",
		Summary:  "The measure `served` has been renamed to `availability`. The old name still works.",
	}
	p.showDiagnostics([]model.Diagnostic{note}, model.Note)
	return model.Availability
}

// measureNames returns the names of all measures that the result of a service can have.
func measureNames() []string {
	var names []string
	for _, m := range gate.Measures() {
		names = append(names, string(m))
	}
	return names
}

// A duration is a flag whose value is a time above zero. It is zero if the flag is not set.
type duration struct {
	seconds float64
	text    string
}

// String returns the duration as the user wrote it.
func (d *duration) String() string { return d.text }

// Type names the kind of value for package pflag.
func (d *duration) Type() string { return "duration" }

// Set parses a duration such as 90s or 30d, which must be above zero.
func (d *duration) Set(s string) error {
	seconds, err := dsl.Duration(s)
	if err != nil || !(seconds > 0) { // written this way to reject NaN too
		return usageError("Write a number and a unit, such as 90s, 1h30m, 30d or 1y.",
			"Expected a duration above zero.")
	}
	*d = duration{seconds: seconds, text: s}
	return nil
}

// A share is a flag whose value is a probability above 0 and below 1. It is zero if the flag is not set.
type share struct {
	prob model.Prob // P is the probability, and Q is 1 - P
	text string
}

// isSet reports whether the flag has a value.
func (p *share) isSet() bool { return p.text != "" }

// fraction returns the probability as a number, such as 0.99 for 99%. It returns 0 if the flag is not set.
func (p *share) fraction() float64 { return p.prob.P }

// complement returns 1 minus the probability, such as 0.01 for 99%. It returns 0 if the flag is not set.
func (p *share) complement() float64 { return p.prob.Q }

// String returns the probability as the user wrote it.
func (p *share) String() string { return p.text }

// Type names the kind of value for package pflag.
func (p *share) Type() string { return "share" }

// Set parses a probability such as 1% or 0.01, which must be above 0 and below 1.
func (p *share) Set(s string) error {
	v, err := dsl.Probability(s)
	if err != nil && isBarePercentage(s) {
		return usageError("If you mean a percentage, write "+s+"%.", "Expected a value above 0%% and below 100%%.")
	}
	isZeroOrOne := v.P == 0 || v.Q == 0
	if err != nil || isZeroOrOne {
		return usageError("Write a percentage such as 1%, or a fraction such as 0.01.",
			"Expected a value above 0%% and below 100%%.")
	}
	*p = share{prob: v, text: s}
	return nil
}

// isBarePercentage reports whether s is a number such as 99, which is probably a percentage without its sign.
func isBarePercentage(s string) bool {
	number, err := strconv.ParseFloat(s, 64)
	return err == nil && number > 1 && number < 100
}

// A memory is a flag whose value is a number of bytes above zero. It is zero if the flag is not set.
type memory struct {
	bytes int64
	text  string
}

// memorySize matches a size such as 512MiB. It captures the number, the prefix, and the "i" of a binary unit.
var memorySize = regexp.MustCompile(`^([0-9.]+)([kMGT])(i?)B$`)

// Set parses a size such as 512MiB or 2GB. The units kB to TB are powers of 1000, and with an i they are powers of
// 1024. It returns an error for any other unit, and for a size that is not between 1 byte and 2^62 bytes.
func (m *memory) Set(s string) error {
	const hint = "Write a size such as 512MiB or 2GB."
	parts := memorySize.FindStringSubmatch(s)
	if parts == nil {
		return usageError(hint, "Expected a number and a unit.")
	}
	digits, prefix, isBinary := parts[1], parts[2], parts[3] == "i"
	number, err := strconv.ParseFloat(digits, 64)
	base := 1000.0
	if isBinary {
		base = 1024
	}
	exponent := 1 + strings.Index("kMGT", prefix) // 1 for k, 2 for M, and so on
	bytes := number * math.Pow(base, float64(exponent))
	const tooLarge = math.MaxInt64 / 2 // leaves room to add to the size without overflow
	inRange := bytes >= 1 && bytes < tooLarge
	if err != nil || !inRange {
		return usageError(hint, "The size is out of range.")
	}
	*m = memory{bytes: int64(bytes), text: s}
	return nil
}

// assignments is a repeatable flag whose values are NAME=VALUE pairs.
type assignments map[string]string

// GetSlice returns the pairs, sorted by name.
func (a assignments) GetSlice() []string {
	var pairs []string
	for _, name := range slices.Sorted(maps.Keys(a)) {
		pairs = append(pairs, name+"="+a[name])
	}
	return pairs
}

// String returns the pairs, sorted by name and separated by commas.
func (a assignments) String() string { return strings.Join(a.GetSlice(), ",") }

// Type names the kind of value for package pflag.
func (a assignments) Type() string { return "name=value" }

// Set adds one NAME=VALUE pair, without the spaces around each side. It replaces an earlier value for that name. It
// returns an error if the name or the value is missing.
func (a assignments) Set(s string) error {
	name, value, found := strings.Cut(s, "=")
	name = strings.TrimSpace(name)
	value = strings.TrimSpace(value)
	if !found || name == "" || value == "" {
		return usageError("Write a param and its new value, such as `--set pods=6`.", "Expected NAME=VALUE.")
	}
	a[name] = value
	return nil
}

// flagValues returns the values of the named flag as text, or its default. A repeatable flag gives one element for
// each value. Any other flag gives one element, or nil if its text is empty.
func flagValues(flags *pflag.FlagSet, name string) []string {
	value := flags.Lookup(name).Value
	if list, ok := value.(interface{ GetSlice() []string }); ok {
		return list.GetSlice()
	}
	if value.String() == "" {
		return nil
	}
	return []string{value.String()}
}

// rejectNegativeFlags returns an error if an integer flag of c is negative.
func rejectNegativeFlags(c *cobra.Command) error {
	var err error
	c.Flags().Visit(func(f *pflag.Flag) {
		// GetInt fails for flags of other types.
		if n, typeErr := c.Flags().GetInt(f.Name); typeErr == nil && n < 0 {
			err = usageError("Use a positive number, or leave out the flag for the default.",
				"--%s cannot be negative.", f.Name)
		}
	})
	return err
}
