package failover

import (
	"math"
	"slices"

	"nines/model/analytic/internal/lists"

	"nines/model"
	"nines/model/analytic/internal/outside"
	"nines/model/analytic/internal/structure"
)

// A tie is the correction for a standby whose stacks are all down at once more often than by chance.
type tie struct {
	wait       outside.Spell // the share of the time in which it waits for any stack to come up, and how often that ends without a takeover
	shareError float64       // of the time in which it is down
	rateError  float64       // of its takeovers per second
	turnError  float64       // relative, of all figures: for how long each stack is active
}

// minWait, in seconds, keeps outages without a takeover from vanishing where their share is lost beside that of chance.
const minWait = 1e-3

// untie works out the outages of all stacks at once, as those of one subsystem. Where the active stack is the first to come up from such an
// outage there is no takeover, so untie takes these out of the noticed outages of each stack. It assumes that each stack is equally likely to
// come up first. The error covers the extremes: the active stack is always the first, or never.
func (f *failover) untie(stacks []stack) (tie, error) {
	if !f.tied {
		return tie{}, nil
	}
	near := func(a, b float64) bool { return math.Abs(a-b) <= 0.01*a }
	alike := !slices.ContainsFunc(stacks, func(s stack) bool {
		return !near(s.afterDetection.Rate, stacks[0].afterDetection.Rate) || !near(s.Lost, stacks[0].Lost)
	})
	// What ties unlike stacks also decides which is active, and how many requests it then serves.
	if !alike && (len(stacks) > 2 || slices.ContainsFunc(stacks, func(s stack) bool { return !near(s.Any.Share, s.Complete.Share) })) {
		return tie{}, f.refuse("its members differ and can fail together")
	}
	_, known := f.views()
	known.System = structure.Clone(known.System)
	some := model.NewNode(model.AtLeast, f.node.Children...)
	some.K = 1
	all, err := outside.OutagesOf(f.ctx, &known, structure.AddNode(known.System, some), f.limits)
	if err != nil {
		return tie{}, err
	}
	noticed, err := all.Outlasting(f.node.Waiting.Detect)
	if err != nil {
		return tie{}, err
	}
	byChance := outside.Spell{Share: 1}
	for _, s := range stacks {
		byChance = outside.Spell{Share: byChance.Share * s.afterDetection.Share, Rate: byChance.Rate*s.afterDetection.Share + byChance.Share*s.afterDetection.Rate}
	}
	excess, n := noticed.Minus(byChance), float64(len(stacks))
	rate := excess.Rate
	t := tie{wait: outside.Spell{Share: max(excess.Share, rate/n*minWait), Rate: rate / n}, rateError: rate * (1 - 1/n)}
	if rate == 0 {
		return tie{shareError: all.Complete.Share - noticed.Share + excess.Share}, nil
	}
	if !alike && !f.node.Waiting.Returns { // the sturdier stack stays active until it fails by itself
		t.turnError = t.rateError / min(stacks[0].afterDetection.Rate, stacks[1].afterDetection.Rate)
	}
	for i := range stacks {
		s := &stacks[i]
		left := max(0, 1-rate/n/s.afterDetection.Rate)
		s.afterDetection.Rate *= left
		s.shortAndLong = lists.Map(s.shortAndLong, func(x outside.Spell) outside.Spell { return outside.Spell{}.Plus(left, x) })
	}
	// A stack that fails while the others are down already costs another detection, one that fails with them does not.
	t.shareError = all.Error*noticed.Share + t.rateError*f.node.Waiting.Switch.Mean() + (all.Complete.Share-noticed.Share)/2
	return t, nil
}
