package written

import (
	"cmp"
	"strings"
	"sync"

	"nines/dsl/syntax"
)

// A Requirement says how a requirement is written.
type Requirement struct {
	Text  string // without the keyword `require`
	Claim string // without its first word, such as `require` or `slo`

	IsRequire   bool // it starts with `require`
	IsSLO       bool // it starts with `slo`
	InNines     bool // its threshold is a number of nines; after `with`, that is the share
	StatesShare bool // it has `with`
	NamesPeriod bool // its measure has a time, as in `durability(10y)`

	afterSubject string // "" if the subject is not to be replaced
}

// requirements maps the texts that RequirementOf has parsed to their Requirement.
var requirements sync.Map

// RequirementOf returns the facts about the Text of a model.Requirement, which may come from a saved result. If the
// text is not in the language, as for an imported SLO on a service with any name, only its first word is known.
func RequirementOf(text string) Requirement {
	r, known := requirements.Load(text)
	if !known {
		r = parseRequirement(text)
		requirements.Store(text, r)
	}
	return r.(Requirement)
}

func parseRequirement(text string) Requirement {
	keyword, claim, _ := strings.Cut(text, " ")
	r := Requirement{Text: text, Claim: claim, IsRequire: keyword == "require", IsSLO: keyword == "slo"}
	if r.IsRequire {
		r.Text = claim
	}
	if keyword == "survives" { // Only inside a service can it do without a keyword.
		text = "require " + text
	}
	q, ok := Statement(text).(*syntax.Require)
	if !ok {
		return r
	}
	var threshold, share syntax.Quantity
	if q.Measure != nil {
		threshold = q.Measure.Bound
		share = q.Measure.Confidence
		r.NamesPeriod = q.Measure.At != nil
	}
	if q.Within != nil {
		share = q.Within.Share
	}
	r.StatesShare = share != nil
	if number, ok := cmp.Or(share, threshold).(*syntax.Number); ok {
		r.InNines = number.Terms()[0].Unit == "nines"
	}
	if q.Subject != nil && (r.IsRequire || q.Measure == nil) {
		r.afterSubject = text[q.Subject.EndPos.Offset:]
	}
	return r
}

// About returns r.Text with another subject. A requirement without a subject stays as it is, and so does a comparison
// after a word such as `slo`.
func (r Requirement) About(subject string) string {
	if r.afterSubject == "" {
		return r.Text
	}
	return subject + r.afterSubject
}
