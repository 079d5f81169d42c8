package report

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"nines/cmd/internal/chart"
	"nines/cmd/internal/lists"
	"nines/model"
)

// A Check is the outcome of check for one model, as written or in one scenario.
type Check struct {
	Report
	Requirements []requirement `json:"requirements"`
	Strict       bool          `json:"strict,omitempty"`  // warnings fail
	Wrong        bool          `json:"wrong,omitempty"`   // the model is wrong, diagnostics say why
	Partial      bool          `json:"partial,omitempty"` // it was interrupted
}

// SetVerdicts takes over the verdicts on the requirements.
func (c *Check) SetVerdicts(verdicts []model.Verdict) {
	c.Requirements = newRequirements(verdicts, c.System)
}

// A Rule is a kind of diagnostic; the text is Markdown.
type Rule struct{ ID, Title, Text string }

// Checks is the output of check for several models.
type Checks struct {
	Header
	Reports []Check `json:"reports"`

	rules []Rule
}

// NewChecks returns the output of check. Rules describe the kinds of diagnostics, for the formats that explain them.
func NewChecks(list []Check, rules []Rule) *Checks {
	return &Checks{Header{FormatVersion, "check"}, list, rules}
}

// json writes the outcome for programs: that of one model by itself, of
// several in a list.
func (c *Checks) json() string {
	if len(c.Reports) == 1 {
		return toJSON(c.Reports[0])
	}
	return toJSON(c)
}

// A tally counts requirements by their status, wrong models and warnings.
type tally struct{ pass, fail, undecided, wrong, warnings int }

func (c *Checks) tally() tally {
	t := tally{warnings: len(c.diagnostics(model.Warning)) - len(c.diagnostics(model.Error))}
	for i := range c.Reports {
		m := &c.Reports[i]
		for _, q := range m.Requirements {
			switch q.Status {
			case model.Pass:
				t.pass++
			case model.Fail:
				t.fail++
			default:
				t.undecided++
			}
		}
		if m.Wrong {
			t.wrong++
		}
	}
	return t
}

// diagnostics lists those of all models that are at least so severe, each once though several scenarios give it.
func (c *Checks) diagnostics(least model.Severity) []model.Diagnostic {
	all := slices.Concat(lists.Map(c.Reports, func(m Check) []model.Diagnostic { return m.Diagnostics })...)
	return lists.UniqueBy(lists.Filter(all, func(d model.Diagnostic) bool { return d.Severity <= least }), newDiagnostic)
}

// sentenceOf joins the summary of a diagnostic and its help.
func sentenceOf(d model.Diagnostic) string {
	return chart.Clean(strings.TrimSuffix(d.Summary+"; "+d.Help, "; "))
}

func (c *Checks) strict() bool { return len(c.Reports) > 0 && c.Reports[0].Strict }

// Wrong reports whether some model cannot be checked.
func (c *Checks) Wrong() bool { return c.tally().wrong > 0 }

// Partial reports whether it was interrupted.
func (c *Checks) Partial() bool {
	return slices.ContainsFunc(c.Reports, func(m Check) bool { return m.Partial })
}

// Unmet reports whether some requirement fails, or a warning counts as failure.
func (c *Checks) Unmet() bool {
	t := c.tally()
	return t.fail > 0 || c.strict() && t.warnings > 0
}

// Undecided reports whether some requirement is neither met nor failed.
func (c *Checks) Undecided() bool { return c.tally().undecided > 0 }

// status returns that of all requirements together.
func (c *Checks) status() model.Status {
	switch {
	case c.Wrong() || c.Unmet():
		return model.Fail
	case c.Undecided() || c.Partial():
		return model.Undecided
	}
	return model.Pass
}

// summary says how many there are: "3 of 5 requirements hold, 1 fails, 1 is
// undecided; 2 warnings".
func (c *Checks) summary() string { return c.tally().text(c.strict()) }

func (t tally) text(strict bool) string {
	n := t.pass + t.fail + t.undecided
	var parts []string
	switch {
	case n == 0 && t.wrong == 0:
		parts = append(parts, "nothing is required")
	case n == 0:
	case t.pass == n:
		parts = append(parts, plural(n, "%d requirement holds", "%d requirements hold"))
	default:
		text := fmt.Sprintf("%d of %s", t.pass, plural(n, "1 requirement holds", "%d requirements "+plural(t.pass, "holds", "hold")))
		if t.fail > 0 {
			text += plural(t.fail, ", %d fails", ", %d fail")
		}
		if t.undecided > 0 {
			text += plural(t.undecided, ", %d is undecided", ", %d are undecided")
		}
		parts = append(parts, text)
	}
	if t.wrong > 0 {
		parts = append(parts, plural(t.wrong, "%d model is wrong", "%d models are wrong"))
	}
	if t.warnings > 0 {
		text := plural(t.warnings, "%d warning", "%d warnings")
		if strict {
			text += plural(t.warnings, ", which fails (--strict)", ", which fail (--strict)")
		}
		parts = append(parts, text)
	}
	return strings.Join(parts, "; ")
}

func plural(n int, one, many string) string {
	text := many
	if n == 1 {
		text = one
	}
	return strings.ReplaceAll(text, "%d", strconv.Itoa(n))
}

// headline says what was checked and how.
func (c *Check) headline() []string {
	words := c.words()
	switch {
	case c.Wrong:
		return words
	case len(c.Requirements) == 0:
		return append(words, "nothing is required")
	}
	return append(words, c.methods()...)
}

// methods names the methods by which the requirements were decided.
func (c *Check) methods() (words []string) {
	used, estimated := map[model.Method]bool{}, false
	for _, q := range c.Requirements {
		how := q.Method
		if how == model.Approximate && q.Status != model.Undecided && !strings.ContainsAny(q.Measured, "≈<>") {
			how = model.Exact // to the digits printed
		}
		used[how], estimated = true, estimated || q.estimated
	}
	if used[model.Exact] {
		words = append(words, "exact")
	}
	if estimated {
		words = append(words, "≈ estimated")
	} else if used[model.Approximate] {
		words = append(words, "≈ bounds")
	}
	if s := c.Simulation; used[model.Simulated] && s != nil {
		words = append(words, fmt.Sprintf("± simulated, %d runs, seed %d, verdicts at %s %%", s.Runs, *c.Seed, number(100*s.Confidence)))
	}
	return words
}

// caveat says why the outcome is incomplete, "" if it is not.
func (c *Check) caveat() string {
	switch {
	case c.Wrong:
		return "the model is wrong"
	case c.Partial:
		return "PARTIAL: interrupted"
	}
	return ""
}

// text writes the outcome for people, a line a requirement.
func (c *Checks) text(style Style) string {
	var b strings.Builder
	for i := range c.Reports {
		m := &c.Reports[i]
		if i > 0 {
			b.WriteString("\n")
		}
		style.heading(&b, m.Model, m.headline(), m.caveat())
		if len(m.Requirements) > 0 {
			b.WriteString("\n")
			style.requirements(&b, " ", "     ", m.rows())
		}
		for i, text := range m.ambiguityNotes() {
			if i == 0 {
				b.WriteString("\n")
			}
			style.hanging(&b, " note: ", text)
		}
	}
	b.WriteString("\n")
	style.paragraph(&b, "", c.summary(), style.mark(sign(c.status())))
	return b.String()
}

// ambiguityNotes lists the notes on how ambiguous text was read, since the verdicts depend on that.
func (c *Check) ambiguityNotes() []string {
	return lists.Map(lists.Filter(c.Diagnostics, func(d model.Diagnostic) bool { return strings.HasPrefix(d.Code, "N3") }), sentenceOf)
}

// rows lists the requirements with one of the statuses, or all without any.
func (c *Check) rows(statuses ...model.Status) (list []requirementRow) {
	for i := range c.Requirements {
		if q := &c.Requirements[i]; statuses == nil || slices.Contains(statuses, q.Status) {
			list = append(list, requirementRow{sign(q.Status), q.required(), q.answer(), string(q.Status), q.Line})
		}
	}
	return foldRequirements(list)
}

// markdown writes a comment for a pull request: what fails first, what holds
// folded away where it is much.
func (c *Checks) markdown() string {
	const mostHolding = 8 // that are shown unfolded
	var b strings.Builder
	fmt.Fprintf(&b, "### %s %s\n", emoji.Replace(sign(c.status())), escape(c.summary()))
	for i := range c.Reports {
		m := &c.Reports[i]
		b.WriteString("\n")
		if m.Model != "" {
			fmt.Fprintf(&b, "**%s** · ", escape(m.Model))
		}
		fmt.Fprintf(&b, "%s\n", escape(strings.Join(m.headline(), " · ")))
		if caveat := m.caveat(); caveat != "" {
			fmt.Fprintf(&b, "\n**%s**\n", escape(caveat))
		}
		open, holding := m.rows(model.Fail, model.Undecided), m.rows(model.Pass)
		if len(holding) <= mostHolding {
			markdownRequirements(&b, "Measured", append(open, holding...))
			continue
		}
		markdownRequirements(&b, "Measured", open)
		fmt.Fprintf(&b, "\n<details><summary>%d requirements hold</summary>\n", len(holding))
		markdownRequirements(&b, "Measured", holding)
		b.WriteString("\n</details>\n")
	}
	if list := c.diagnostics(model.Warning); len(list) > 0 {
		b.WriteString("\n")
		for _, d := range list {
			fmt.Fprintf(&b, "- %s %s %s: %s\n", d.Severity, d.Code, escape(chart.Clean(d.Pos.String())), escape(d.Summary))
		}
	}
	return b.String()
}
