package analytic

import (
	"context"
	"fmt"
	"math"
	"slices"

	"nines/model"
	"nines/model/analytic/internal/cells"
	"nines/model/bdd"
	"nines/model/dist"
	"nines/model/markov"
)

// A spell is something that happens again and again, and lasts for a time.
type spell struct {
	share float64 // of the time
	rate  float64 // per second
}

func (s spell) minus(t spell) spell { return spell{max(0, s.share-t.share), max(0, s.rate-t.rate)} }

func (s spell) plus(weight float64, t spell) spell {
	return spell{s.share + weight*t.share, s.rate + weight*t.rate}
}

// An outside is a subsystem as those see it who know nothing of its parts: how often it is down, and for how long.
type outside struct {
	lost     float64 // share of the requests
	outages  spell   // some requests fail
	complete spell   // all of them do
	error    float64 // relative, of all these

	e      *evaluation
	answer bdd.Ref // some requests get a right answer
}

// fromOutside works out the long run of a node by itself. The error is markov.ErrSize where it does more than an outside tells: it answers
// wrongly, loses calls on their way, or depends on dates.
func fromOutside(ctx context.Context, d *cells.Division, node int, opts Options) (*outside, error) {
	opts = opts.afresh()
	opts.division, opts.everyMember, opts.Budget, opts.LongRun = d, true, false, true
	opts.Measures = []model.Measure{model.Unavailability, model.Outages}
	t := model.Target{Name: d.Nodes[node].Name, Node: node}
	e, reports, err := evaluateTogether(ctx, d.System, []model.Target{t}, opts)
	if err != nil {
		return nil, err
	}
	r := reports[0]
	lost, known := r.Find(model.Unavailability)
	often, counted := r.Find(model.Outages)
	if !known || !counted || e.m == nil || r.out != nil || r.drawn || e.lossy != nil || e.answerOf(node).wrong != bdd.False || slices.ContainsFunc(e.blocks, (*block).isDated) {
		return nil, fmt.Errorf("%w: %s", markov.ErrSize, t.Name)
	}
	complete, _ := r.Find(model.CompleteOutages)
	o := &outside{e: e, answer: r.possible, lost: lost.Value}
	o.outages, o.complete = spell{e.timeDown(r.up), often.Value / model.Year}, spell{e.timeDown(r.possible), complete.Value / model.Year}
	switch {
	case len(r.basis.Phases) > 0:
		o.error = phasesError
	case lost.Bounded:
		o.error = (lost.High - lost.Low) / 2 / lost.Value
	}
	return o, nil
}

// phasesError is what exponential phases may be off by, relative, where they stand for other laws.
const phasesError = 0.05

// timeDown is the share of the time in which f does not hold.
func (e *evaluation) timeDown(f bdd.Ref) float64 {
	if e.environment == nil {
		return e.weights.Prob(f).Q
	}
	w, down := e.m.Weigh(e.average), 0.0
	for _, s := range e.environment.scenarios {
		w.Change(e.varsIn(&s), e.environment.last)
		down += s.weight * w.Prob(f).Q
	}
	return down
}

// olderThan gives for some times the share of the time in which a complete outage has lasted so long, and the rough part of that, see downTwice.
// Outages that end within some time are what matters.
func (o *outside) olderThan(within float64, times ...float64) (older, rough []float64, err error) {
	older, rough, err = o.e.downTwice(o.answer, times, min(o.complete.share, o.complete.rate*within))
	down := o.complete.share
	for k := range older { // without two outages that have nothing to do with each other
		older[k] = max(0, older[k]-down*down) / (1 - down)
	}
	return older, rough, err
}

// roughError is what the rough part of the two-time function may be off by, relative.
const roughError = 0.1

// outlasting is what is left of the complete outages after a time with some law: how often one lasts longer, and the share of the
// time after it. It adds to the error of o.
func (o *outside) outlasting(law dist.Law) (spell, error) {
	if law.Mean() == 0 || o.complete.rate == 0 {
		return o.complete, nil
	}
	times := []float64{0, 0.99 * law.Mean(), 1.01 * law.Mean()}
	if law.Variance() > 0 {
		times = times[:1]
		for x := 4e-3; x < 16; x *= 1.5 {
			times = append(times, law.SurvivalQuantile(math.Exp(-x)))
		}
		times = slices.Compact(times)
	}
	older, rough, err := o.olderThan(law.Mean(), times...)
	if err != nil {
		return spell{}, err
	}
	o.error += math.Abs(older[0]/o.complete.share - 1)
	left := spell{share: o.complete.share}
	for k := range times[1:] { // the function is taken to fall exponentially from one time to the next
		const steps = 9
		from, step, factor := times[k], (times[k+1]-times[k])/steps, math.Pow(older[k+1]/older[k], 1./steps)
		for i, now := 0, older[k]; i < steps && now > 0; i, from, now = i+1, from+step, now*factor {
			ended := now - now*factor
			left.share -= ended * law.Survival(from+step/2)
			left.rate += ended / step * (law.Survival(from) - law.Survival(from+step))
		}
	}
	if left.rate <= 0 || left.share <= 0 {
		return spell{}, nil
	}
	k, _ := slices.BinarySearch(times[:len(times)-1], law.Mean())
	o.error += roughError * rough[k] / times[k] / left.rate
	return left, nil
}

// lengths divides what is left of outages after some time into short and long ones, each of exponential length. The long ones are
// those that the two-time function shows at three and six times the mean.
func (o *outside) lengths(left spell, after float64) ([]spell, error) {
	if left.share == 0 || left.rate == 0 {
		return nil, nil
	}
	step := 3 * left.share / left.rate
	older, _, err := o.olderThan(step, after, after+step, after+2*step)
	if err != nil || !(0 < older[2] && older[2] < older[1]) {
		return []spell{left}, err
	}
	share := older[1] * older[1] / older[2] * left.share / older[0]
	long := spell{share, share * math.Log(older[1]/older[2]) / step}
	if short := left.minus(long); short.share > 1e-3*left.share && short.rate > 1e-3*left.rate {
		return []spell{short, long}, nil
	}
	return []spell{left}, nil
}
