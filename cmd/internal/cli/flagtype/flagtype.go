// Package flagtype parses the values of flags, such as durations, probabilities and choices of words.
//
// When a Set method rejects a value, package help prints its error after a sentence that names the flag and the value.
package flagtype

import (
	"maps"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/pflag"

	"nines/cmd/internal/cli/exit"
	"nines/cmd/internal/words/failure"
	"nines/cmd/internal/words/lists"
	"nines/dsl"
	"nines/model"
)

// A Choice is a flag whose value is one of a list of words.
type Choice struct {
	Value   string
	Options []string
}

// NewChoice returns a flag value that accepts one of the given words. The first is the default.
func NewChoice(options ...string) Choice { return Choice{Value: options[0], Options: options} }

// String returns the chosen word.
func (c *Choice) String() string { return c.Value }

// Type names the kind of value for package pflag.
func (c *Choice) Type() string { return "word" }

// Set chooses the word s. It returns an error if s is not one of the options.
func (c *Choice) Set(s string) error {
	if !slices.Contains(c.Options, s) {
		return exit.Usage(failure.NearestOr(exit.NoHint, s, c.Options), "Choose from %s.", strings.Join(c.Options, ", "))
	}
	c.Value = s
	return nil
}

// A WordList is a flag whose value is some words of a list, separated by commas.
type WordList struct {
	Chosen  []string // without duplicates
	Options []string // the valid words
	OldWord string   // an outdated word that is still accepted, or ""
}

// String returns the chosen words, separated by commas.
func (l *WordList) String() string { return strings.Join(l.Chosen, ",") }

// Type names the kind of value for package pflag.
func (l *WordList) Type() string { return "words" }

// Set adds the comma-separated words in s to the chosen words, without duplicates. It returns an error if a word is
// neither one of l.Options nor l.OldWord.
func (l *WordList) Set(s string) error {
	for _, word := range strings.Split(s, ",") {
		isOldWord := l.OldWord != "" && word == l.OldWord
		if !slices.Contains(l.Options, word) && !isOldWord {
			return exit.Usage(failure.DidYouMean(word, l.Options), "`%s` is not one of the choices.", word)
		}
		l.Chosen = append(l.Chosen, word)
	}
	l.Chosen = lists.Unique(l.Chosen)
	return nil
}

// A Duration is a flag whose value is a time above zero. It is zero if the flag is not set.
type Duration struct {
	Seconds float64
	Text    string
}

// String returns the duration as the user wrote it.
func (d *Duration) String() string { return d.Text }

// Type names the kind of value for package pflag.
func (d *Duration) Type() string { return "duration" }

// Set parses a duration such as 90s or 30d, which must be above zero.
func (d *Duration) Set(s string) error {
	seconds, err := dsl.Duration(s)
	if err != nil || !(seconds > 0) { // written this way to reject NaN too
		return exit.Usage("Write a number and a unit, such as 90s, 1h30m, 30d or 1y.",
			"Expected a duration above zero.")
	}
	*d = Duration{Seconds: seconds, Text: s}
	return nil
}

// A Share is a flag whose value is a probability above 0 and below 1. It is zero if the flag is not set.
type Share struct {
	Prob model.Prob // P is the probability, and Q is 1 - P
	Text string
}

// IsSet reports whether the flag has a value.
func (p *Share) IsSet() bool { return p.Text != "" }

// Fraction returns the probability as a number, such as 0.99 for 99%. It returns 0 if the flag is not set.
func (p *Share) Fraction() float64 { return p.Prob.P }

// Complement returns 1 minus the probability, such as 0.01 for 99%. It returns 0 if the flag is not set.
func (p *Share) Complement() float64 { return p.Prob.Q }

// String returns the probability as the user wrote it.
func (p *Share) String() string { return p.Text }

// Type names the kind of value for package pflag.
func (p *Share) Type() string { return "share" }

// Set parses a probability such as 1% or 0.01, which must be above 0 and below 1.
func (p *Share) Set(s string) error {
	v, err := dsl.Probability(s)
	if err != nil && isBarePercentage(s) {
		return exit.Usage("If you mean a percentage, write "+s+"%.", "Expected a value above 0%% and below 100%%.")
	}
	isZeroOrOne := v.P == 0 || v.Q == 0
	if err != nil || isZeroOrOne {
		return exit.Usage("Write a percentage such as 1%, or a fraction such as 0.01.",
			"Expected a value above 0%% and below 100%%.")
	}
	*p = Share{Prob: v, Text: s}
	return nil
}

// isBarePercentage reports whether s is a number such as 99, which is probably a percentage without its sign.
func isBarePercentage(s string) bool {
	number, err := strconv.ParseFloat(s, 64)
	return err == nil && number > 1 && number < 100
}

// An Availability is a Share that users may think of in nines.
type Availability struct{ Share }

// Set is like Share.Set, but takes a small number for a number of nines without its unit.
func (p *Availability) Set(s string) error {
	if number, err := strconv.ParseFloat(s, 64); err == nil && number >= 1 && number < 10 {
		return exit.Usage("If you mean a number of nines, write '"+s+" nines'.", "Expected an availability, such as 99.9%%.")
	}
	return p.Share.Set(s)
}

// A Memory is a flag whose value is a number of bytes above zero. It is zero if the flag is not set.
type Memory struct {
	Bytes int64
	Text  string
}

// memorySize matches a size such as 512MiB. It captures the number, the prefix, and the "i" of a binary unit.
var memorySize = regexp.MustCompile(`^([0-9.]+)([kMGT])(i?)B$`)

// Set parses a size such as 512MiB or 2GB. The units kB to TB are powers of 1000, and with an i they are powers of
// 1024. It returns an error for any other unit, and for a size that is not between 1 byte and 2^62 bytes.
func (m *Memory) Set(s string) error {
	const hint = "Write a size such as 512MiB or 2GB."
	parts := memorySize.FindStringSubmatch(s)
	if parts == nil {
		return exit.Usage(hint, "Expected a number and a unit.")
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
		return exit.Usage(hint, "The size is out of range.")
	}
	*m = Memory{Bytes: int64(bytes), Text: s}
	return nil
}

// Assignments is a repeatable flag whose values are NAME=VALUE pairs.
type Assignments map[string]string

// GetSlice returns the pairs, sorted by name.
func (a Assignments) GetSlice() []string {
	var pairs []string
	for _, name := range slices.Sorted(maps.Keys(a)) {
		pairs = append(pairs, name+"="+a[name])
	}
	return pairs
}

// String returns the pairs, sorted by name and separated by commas.
func (a Assignments) String() string { return strings.Join(a.GetSlice(), ",") }

// Type names the kind of value for package pflag.
func (a Assignments) Type() string { return "name=value" }

// Set adds one NAME=VALUE pair, without the spaces around each side. It replaces an earlier value for that name. It
// returns an error if the name or the value is missing.
func (a Assignments) Set(s string) error {
	name, value, found := strings.Cut(s, "=")
	name = strings.TrimSpace(name)
	value = strings.TrimSpace(value)
	if !found || name == "" || value == "" {
		return exit.Usage("Write a param and its new value, such as `--set pods=6`.", "Expected NAME=VALUE.")
	}
	a[name] = value
	return nil
}

// Values returns the values of the named flag as text, or its default. A repeatable flag gives one element for
// each value. Any other flag gives one element, or nil if its text is empty.
func Values(flags *pflag.FlagSet, name string) []string {
	value := flags.Lookup(name).Value
	if list, ok := value.(interface{ GetSlice() []string }); ok {
		return list.GetSlice()
	}
	if value.String() == "" {
		return nil
	}
	return []string{value.String()}
}
