package failover

import (
	"nines/model"
	"nines/model/analytic/internal/outside"
	"nines/model/analytic/internal/structure"
)

// A tie is what it changes for a standby that all its stacks are down at once more often than by chance.
type tie struct {
	wait       float64 // share of the time in which the standby waits for any stack to come up
	shareError float64 // of the time in which it is down
	rateError  float64 // of its takeovers per second
}

// untie works out the outages of all stacks at once, as those of one subsystem. Where the active stack is the first to come up from such an
// outage there is no takeover, so untie takes these out of the noticed outages of each stack. It takes each stack to be as likely to be the
// first; that it may be always or never is the error.
func (f *failover) untie(stacks []stack) (tie, error) {
	if !f.tied {
		return tie{}, nil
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
	byChance := 1.0
	for _, s := range stacks {
		byChance *= s.afterDetection.Share
	}
	if err != nil || noticed.Share <= byChance {
		return tie{shareError: all.Complete.Share - noticed.Share}, err
	}
	rate, n := noticed.Rate*(1-byChance/noticed.Share), float64(len(stacks))
	for i := range stacks {
		s := &stacks[i]
		left := max(0, 1-rate/n/s.afterDetection.Rate)
		s.afterDetection.Rate *= left
		s.shortAndLong = structure.Each(s.shortAndLong, func(x outside.Spell) outside.Spell { return outside.Spell{}.Plus(left, x) })
	}
	t := tie{wait: noticed.Share - byChance, rateError: rate * (1 - 1/n)}
	// A stack that fails while the others are down already costs another detection, one that fails with them does not.
	t.shareError = all.Error*noticed.Share + t.rateError*f.node.Waiting.Switch.Mean() + (all.Complete.Share-noticed.Share)/2
	return t, nil
}
