package report

import (
	"slices"

	"nines/cmd/internal/judge"
	"nines/cmd/internal/output/layout"
	"nines/cmd/internal/summary"
	"nines/cmd/internal/words/quantity"
	"nines/cmd/internal/words/safe"
	"nines/model"
)

// An slo links an availability SLO to the result that says how often it is missed in a window, and how often it pages.
type slo struct {
	Result       string         `json:"result"`                       // the name of the entry of results that has the values, such as shop at 99.9%; there is no such entry if unknown is set
	Allowed      float64        `json:"allowed" schema:"probability"` // the share of requests that may fail
	Window       float64        `json:"window" schema:"positive"`     // the length of a window, in seconds
	Requirements []string       `json:"requirements"`                 // the texts of the requirements that state the SLO
	Name         string         `json:"name"`                         // the name of the service or system
	Seed         uint64         `json:"seed"`                         // the random seed of the simulation of the windows
	Unknown      judge.Obstacle `json:"unknown,omitempty"`            // why there are no values: no_repair_time, never_repaired, too_few_windows or not_simulated
	Subjects     []string       `json:"subjects,omitempty"`           // the components that this reason refers to
}

// SetRisks records how often the SLOs are missed and how often they page. Call it after SetRequirements.
func (r *Report) SetRisks(risks []judge.Risk, seed uint64) {
	for _, risk := range risks {
		r.SLOs = append(r.SLOs, slo{
			Result:       risk.Name(),
			Allowed:      risk.Allowed,
			Window:       risk.Window,
			Requirements: risk.Requirements,
			Name:         risk.Target.Name,
			Seed:         seed,
			Unknown:      risk.Obstacle,
			Subjects:     risk.Subjects,
		})
		if risk.Values != nil {
			r.objectives = append(r.objectives, newObjective(risk.Result(), risk.Target.Name))
		}
	}
}

// RiskOf returns the missed windows and the pages of the SLO that q is the first requirement to state, or nil.
func (r *Report) RiskOf(q *Requirement) *judge.Risk {
	if s := r.sloOf(q); s != nil {
		return r.sloRisk(s)
	}
	return nil
}

// sloRisk returns the missed windows and the pages of s.
func (r *Report) sloRisk(s *slo) *judge.Risk {
	risk := judge.Risk{Window: s.Window, Obstacle: s.Unknown, Subjects: s.Subjects}
	if i := slices.IndexFunc(r.objectives, func(res Result) bool { return res.Name == s.Result }); i >= 0 {
		risk.Values = r.objectives[i].Measures.Values()
	}
	return &risk
}

// linesOf returns the lines that describe the missed windows and the pages of s; see summary.RiskLines.
func (r *Report) linesOf(s *slo, showsWindows bool) []string {
	lines := summary.RiskLines(r.sloRisk(s), r.Detail(), showsWindows)
	for i := range lines {
		lines[i] = safe.Text(lines[i])
	}
	return lines
}

// sloOf returns the SLO that q is the first requirement to state, or nil.
func (r *Report) sloOf(q *Requirement) *slo {
	for i := range r.SLOs {
		if s := &r.SLOs[i]; s.Name == q.Name && slices.Index(s.Requirements, q.Text) == 0 {
			return s
		}
	}
	return nil
}

// ShowsWindows reports whether the value of the requirement is a simulated share of windows.
func (r *Requirement) ShowsWindows() bool {
	return r.ModelMeasure() == model.Met && r.Method == model.Simulated
}

// RiskLines returns the lines that a complete output shows below the requirement q.
func (r *Report) RiskLines(q *Requirement) []string {
	if s := r.sloOf(q); s != nil {
		return r.linesOf(s, q.ShowsWindows())
	}
	return nil
}

// riskBlocks returns a block for each SLO of a report that lists no requirements, such as that of simulate.
func (r *Report) riskBlocks() []layout.Block {
	if len(r.Requirements) > 0 {
		return nil
	}
	var blocks []layout.Block
	for i := range r.SLOs {
		s := &r.SLOs[i]
		caption := []string{"SLO of " + safe.Text(s.Name) + ":", quantity.ShortShare(model.ProbOf(s.Allowed).Not())}
		blocks = append(blocks, layout.Block{Caption: caption, Footnotes: r.linesOf(s, false /* no verdict shows windows */)})
	}
	return blocks
}
