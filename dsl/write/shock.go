package write

import (
	"slices"
	"strconv"

	"nines/dsl/syntax"
	"nines/model"
	"nines/model/dist"
)

// withoutShocks returns s with the effects of shocks and common causes removed from its parts. It is the inverse of
// joinFailures in dsl.
func withoutShocks(s *model.System) *model.System {
	if !slices.ContainsFunc(s.Parts, func(p model.Part) bool { return p.Kind == model.CommonCause }) && len(s.Shocks) == 0 {
		return s
	}
	d := *s
	d.Parts = slices.Clone(s.Parts)
	for i := range d.Parts {
		p, q := &d.Parts[i], 0.0
		for _, cause := range p.Causes {
			if s.Parts[cause].Kind == model.CommonCause {
				q += s.Parts[cause].Static.Q
			}
		}
		if q > 0 {
			q = rounded(p.Static.Q + q)
			p.Static = &model.Prob{P: 1 - q, Q: q}
		}
		var whole []model.Mode // those that common causes have taken a share of
		foreign := map[int]bool{}
		for _, shock := range s.Shocks {
			n := slices.Index(shock.Parts, i)
			if n < 0 {
				continue
			}
			var modes []model.Mode
			for _, strike := range shock.Strikes {
				foreign[strike.Modes[n]] = true
				m := p.Modes[strike.Modes[n]]
				m.Every = dist.Exponential{MeanTime: rounded(strike.Every.Mean() * shock.Share.P)}
				modes = append(modes, m)
			}
			if shock.Common {
				whole = modes
			}
		}
		if whole == nil {
			for m := range p.Modes {
				if !foreign[m] {
					whole = append(whole, p.Modes[m])
				}
			}
		}
		p.Modes = whole
	}
	return &d
}

// rounded drops what rounding may have added.
func rounded(x float64) float64 {
	y, _ := strconv.ParseFloat(strconv.FormatFloat(x, 'g', 15, 64), 64)
	return y
}

// shocks returns the statements by which parts fail together.
func (w *writer) shocks() []syntax.Statement {
	var list []syntax.Statement
	for i := range w.system.Parts {
		p := &w.system.Parts[i]
		if p.Kind != model.CommonCause {
			continue
		}
		var parts []int
		for j := range w.system.Parts {
			if slices.Contains(w.system.Parts[j].Causes, i) {
				parts = append(parts, j)
			}
		}
		share := rounded(p.Static.Q / w.system.Parts[parts[0]].Static.Q)
		refs, _ := w.parts(parts)
		list = append(list, &syntax.CommonCause{Share: probability(model.ProbOf(share)), Among: refs})
	}
	for _, s := range w.system.Shocks {
		refs, _ := w.parts(s.Parts)
		if s.Common {
			list = append(list, &syntax.CommonCause{Share: probability(s.Share), Among: refs})
		} else {
			list = append(list, &syntax.Shock{
				Hits: refs, Each: probability(s.Each), Every: w.time(s.Strikes[0].Every, s.Pos, s.Name), Repair: w.time(s.Repair, s.Pos, s.Name),
			})
		}
	}
	return list
}
