package answer

import (
	"context"
	"math"

	"nines/cmd/internal/judge"
	"nines/model"
)

// This file rates changes by another loss than the downtime.

// Focused returns a rater whose ratings have the loss that x explains in place of the unavailability. It rates only
// the target of x, and starts from the value and the causes in x.
func (r *Rater) Focused(x *judge.Focused) *Rater {
	focused := *r
	focused.focused = x
	return &focused
}

// Focus returns the loss by which r rates changes.
func (r *Rater) Focus() judge.Focus {
	if r.focused == nil {
		return judge.Focus{}
	}
	return r.focused.Focus
}

// aim returns c with the measure of the focus.
func (r *Rater) aim(c Change) Change {
	if f := r.Focus(); f.IsSet() {
		c.Measure = f.Measure
		c.At = f.At
		c.isFocused = true
		c.Rough = false
	}
	return c
}

// inLoss returns the rating with the loss of the focus in Down.
func (r *Rater) inLoss(rating Rating, err error) (Rating, error) {
	if f := r.Focus(); f.IsSet() && err == nil {
		rating.Down = f.Loss(rating.Value)
		rating.isFocused = true
	}
	return rating, err
}

// unchangedLoss is Unchanged for a rater with a focus.
func (r *Rater) unchangedLoss() (Rating, error) {
	x := r.focused
	rating, known := newRating(r.System, &x.Result, x.Focus.Measure)
	if !known {
		return Rating{}, ErrUnrated
	}
	rating.effect = &Effect{Result: x.Result, Unchanged: true}
	return r.inLoss(rating, nil)
}

// pairedLossSaving returns the saving of after, if it was compared with the unchanged model on the same incidents.
func pairedLossSaving(before, after Rating) (saving model.Estimate, known bool) {
	change := after.effect.Change(model.Outages)
	outages, _ := before.effect.Result.Find(model.Outages)
	if change == nil || !(outages.Value > 0) {
		return saving, false
	}
	scale := -before.Down.Value / outages.Value
	return model.Estimate{Value: scale * change.Value, Low: scale * change.High, High: scale * change.Low}, true
}

// CausesAfter returns the triggers of the loss that remains after some edits, or nil if they are unknown. Their amounts
// are NaN. r must have a focus.
func (r *Rater) CausesAfter(ctx context.Context, edits []model.Edit) []model.Cost {
	x := r.focused
	if edits != nil {
		changed := r.Load(edits)
		if changed == nil {
			return nil
		}
		q := r.aim(Change{Target: x.Target.Name}).question()
		q.Measures = append(q.Measures, model.Outages, model.TimeUp)
		found, err := r.Engines.For(Confirmation).evaluateAsCompiled(ctx, changed, q)
		if err != nil {
			return nil
		}
		x = judge.NewFocused(found.Results[0], x.Focus)
		r.Engines.findTriggers(ctx, changed, x, true /* may simulate */)
	}
	var causes []model.Cost
	for _, c := range x.ByTrigger().Budget {
		c.Down = math.NaN()
		c.Low, c.High = 0, 0
		causes = append(causes, c)
	}
	return causes
}

// AddFixes rates the fixes of x, which has a focus.
//
// A spare that has failed starts no outage, and may still be the thing to fix. So the shares of the causes choose only
// among the fixes that must be simulated.
func (r *Rater) AddFixes(ctx context.Context, x *judge.Focused) {
	if !(x.Down > 0) {
		return
	}
	l := &FixList{Explanation: &x.Explanation, rater: r.Focused(x)}
	x.Open = l.unlisted(ctx, false /* soften */)
	model.RankByCauses(x.Open, x.Budget)
	var unsolved []model.Improvement
	for i, fix := range x.Open {
		if i < maxOpenFixes && l.rateExactly(ctx, &fix) {
			x.AddFix(fix)
		} else {
			unsolved = append(unsolved, fix)
		}
	}
	x.Open = unsolved
	if !r.Engines.typing {
		rateOpenFixes(ctx, l, ExplainQuestion{})
		l.addBestScenario(ctx)
	}
}
