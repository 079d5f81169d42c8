package outside

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"

	"nines/model"
	"nines/model/analytic/internal/cells"
	"nines/model/analytic/internal/longrun"
	"nines/model/analytic/internal/result"
	"nines/model/analytic/internal/structure"
	"nines/model/bdd"
	"nines/model/dist"
	"nines/model/markov"
)

// Outages describes the outages of a subsystem in the steady state. Their durations come from the two-time function (see twotime.go), so
// the cells of the subsystem may share domains.
type Outages struct {
	Lost     float64 // share of the requests
	Any      Spell   // some requests fail
	Complete Spell   // all requests fail
	Error    float64 // relative, of all figures

	solution         *longrun.Solution
	withoutBlackouts *Outages // the same subsystem without blackouts; nil if it has none
	blackout         Spell    // outages of a shared domain, such as a region, that takes the whole subsystem down
}

// OutagesOf solves the given node of d in isolation and returns its outages. It returns markov.ErrSize if the node does more than go down
// and come up: if it answers wrongly, loses calls, or depends on dates.
func OutagesOf(ctx context.Context, d *cells.Division, node int, limits structure.Limits) (*Outages, error) {
	root := model.Target{Name: d.Nodes[node].Name, Node: node}
	s, err := structure.Build(ctx, d.System, []model.Target{root}, structure.Plan{Limits: limits, Division: d, EveryMember: true})
	if err != nil {
		return nil, err
	}
	l, err := longrun.Solve(s, result.Request{Measures: []model.Measure{model.Outages}})
	if err != nil {
		return nil, err
	}
	t := l.Targets[0]
	t.Conclude()
	lost, known := t.Find(model.Unavailability)
	often, counted := t.Find(model.Outages)
	if !known || !counted || t.Truncation != nil || t.Drawn || s.Lossy != nil || t.Wrong != bdd.False || slices.ContainsFunc(s.Blocks, (*structure.Block).IsDated) {
		return nil, fmt.Errorf("%w: %s", markov.ErrSize, root.Name)
	}
	complete, _ := t.Find(model.CompleteOutages)
	down := l.Unless(l.Situations[0], t.Up, t.Serving)
	o := &Outages{Lost: lost.Value, Any: Spell{down[0], often.Value / model.Year}, Complete: Spell{down[1], complete.Value / model.Year}, solution: l}
	switch {
	case len(t.Basis.Phases) > 0:
		o.Error = 0.05 // of exponential phases in the place of other laws
	case lost.Bounded:
		o.Error = (lost.High - lost.Low) / 2 / lost.Value
	}
	return o, cmp.Or(o.separateBlackouts(), s.Err())
}

// separateBlackouts looks for a shared domain whose failure takes the whole subsystem down. If it finds one, it sets o.blackout and solves
// the subsystem without that domain's failures. The reason is that all cells start to recover from a blackout at the same moment, which the
// two-time function captures only roughly.
func (o *Outages) separateBlackouts() (err error) {
	l := o.solution
	for k := range l.Domains {
		domain, down := l.SharedDomain(k), *l.Situations[0]
		down.Scenarios = slices.DeleteFunc(slices.Clone(down.Scenarios), func(s longrun.Scenario) bool { return s.Domains[k] == 0 })
		if len(domain.Moves) != 2 || l.Unless(&down, l.Targets[0].Serving.Not())[0] > 0 {
			continue
		}
		d := *l.Division
		d.System = structure.Clone(d.System)
		if structure.SetModes(&d.Parts[l.Domains[k]]); d.Behaviour != nil {
			d.Behaviour = slices.Clone(d.Behaviour)
			structure.SetModes(&d.Behaviour[l.Domains[k]])
		}
		o.withoutBlackouts, err = OutagesOf(l.Ctx, &d, l.Roots[0].Node, l.Limits)
		o.blackout = Spell{domain.Pi[1], domain.Pi[0] * domain.Moves[0].Rate}
		break
	}
	return err
}

// shareOfOutagesOlderThan returns in older, for each of times, the share of time spent in a complete outage that has already lasted that
// long. rough is the part of older that is only approximate; see twoTimeFunction. The result is accurate enough to tell how many outages
// end within span.
func (o *Outages) shareOfOutagesOlderThan(span float64, times ...float64) (older, rough []float64, err error) {
	if rest := o.withoutBlackouts; rest != nil && rest.Complete.Rate > 0 {
		older, rough, err = rest.shareOfOutagesOlderThan(span, times...)
		scale := max(0, o.Complete.Rate-o.blackout.Rate) / rest.Complete.Rate
		// A blackout lasts for the repair of the domain and then for a recovery, which is taken as exponential too. That part is rough.
		repair := o.blackout.Share / o.blackout.Rate
		recovery := max(0, o.Complete.Share-scale*rest.Complete.Share-o.blackout.Share)/o.blackout.Rate + 1e-9*repair
		for k, t := range times[:len(older)] {
			left := (repair*repair*math.Exp(-t/repair) - recovery*recovery*math.Exp(-t/recovery)) / (repair - recovery)
			older[k] = scale*older[k] + o.blackout.Rate*left
			rough[k] = scale*rough[k] + o.blackout.Rate*math.Abs((repair+recovery)*math.Exp(-t/(repair+recovery))-left)
		}
		return older, rough, err
	}
	down := o.Complete.Share
	older, rough, err = twoTimeFunction(o.solution, o.solution.Targets[0].Serving, times, min(down, o.Complete.Rate*span))
	for k := range older { // without pairs of unrelated outages
		older[k] = max(0, older[k]-down*down) / (1 - down)
	}
	return older, rough, err
}

// Outlasting returns what remains of the complete outages after a random delay drawn from law. Rate is how often an outage outlasts the
// delay, and Share is the share of time spent in outages after it. It adds its error to o.Error.
func (o *Outages) Outlasting(law dist.Law) (Spell, error) {
	if law.Mean() == 0 || o.Complete.Rate == 0 {
		return o.Complete, nil
	}
	times := []float64{0, 0.99 * law.Mean(), 1.01 * law.Mean()}
	if law.Variance() > 0 {
		times = times[:1]
		for x := 4e-3; x < 16; x *= 1.5 {
			times = append(times, law.SurvivalQuantile(math.Exp(-x)))
		}
		times = slices.Compact(times)
	}
	older, rough, err := o.shareOfOutagesOlderThan(law.Mean(), times...)
	if err != nil {
		return Spell{}, err
	}
	o.Error += math.Abs(older[0]/o.Complete.Share - 1)
	left := Spell{Share: o.Complete.Share}
	for k := range times[1:] { // the function is taken to fall exponentially from one time to the next
		const steps = 9
		from, step, factor := times[k], (times[k+1]-times[k])/steps, math.Pow(older[k+1]/older[k], 1./steps)
		for i, now := 0, older[k]; i < steps && now > 0; i, from, now = i+1, from+step, now*factor {
			ended := now - now*factor
			left.Share -= ended * law.Survival(from+step/2)
			left.Rate += ended / step * (law.Survival(from) - law.Survival(from+step))
		}
	}
	if left.Rate <= 0 || left.Share <= 0 {
		return Spell{}, nil
	}
	const roughError = 0.1 // relative, of the rough part
	k, _ := slices.BinarySearch(times[:len(times)-1], law.Mean())
	o.Error += roughError * rough[k] / times[k] / left.Rate
	return left, nil
}

// ShortAndLong splits left, the remainder of the outages once they have lasted for the time after, into a short and a long spell with
// exponential durations. The long spell is fitted to the two-time function at three and six times the mean duration. It returns left alone
// if no such split fits, and nil if left is empty.
func (o *Outages) ShortAndLong(left Spell, after float64) ([]Spell, error) {
	if left.Share == 0 || left.Rate == 0 {
		return nil, nil
	}
	step := 3 * left.Share / left.Rate
	older, _, err := o.shareOfOutagesOlderThan(step, after, after+step, after+2*step)
	if err != nil || !(0 < older[2] && older[2] < older[1]) {
		return []Spell{left}, err
	}
	share := older[1] * older[1] / older[2] * left.Share / older[0]
	long := Spell{share, share * math.Log(older[1]/older[2]) / step}
	if short := left.Minus(long); short.Share > 1e-3*left.Share && short.Rate > 1e-3*left.Rate {
		return []Spell{short, long}, nil
	}
	return []Spell{left}, nil
}
