package analyze

import (
	"context"
	"slices"

	"nines/cmd/internal/judge"
	"nines/model"
)

// This file compares the single points of failure of a service that is overloaded while everything is up. Its only
// minimal cut set is the empty one, which masks all others.

// compareMasked fills in c.Unmasked. It lowers the demand of both versions alike, until both can serve it.
func (c *VersionComparison) compareMasked(ctx context.Context, before, after *Version) {
	const (
		headroom = 0.999 // keeps rounding from leaving an overload
		maxTries = 6     // The first is enough if all requests reach the overloaded group.
	)
	c.Unmasked = map[string][]judge.CutChange{}
	for _, name := range c.After.Outlined {
		rejected := max(judge.AlwaysFailing(c.Before.Explanation(name)), judge.AlwaysFailing(c.After.Explanation(name)))
		if rejected == 0 || rejected == 1 || c.Before.Explanation(name) == nil {
			continue
		}
		share := headroom * (1 - rejected)
		for range maxTries {
			was, is := before.outlineAt(ctx, name, share), after.outlineAt(ctx, name, share)
			if was == nil || is == nil {
				break
			}
			if !judge.IsMasked(was.Explanation(name), is.Explanation(name)) {
				c.Unmasked[name] = judge.CompareCuts(was, is)
				break
			}
			share /= 2
		}
	}
}

// outlineAt returns the single points of failure that the named target has with a share of the demand, or nil if they
// are unknown.
func (v *Version) outlineAt(ctx context.Context, name string, share float64) *judge.Version {
	sys := *v.System
	sys.Nodes = slices.Clone(sys.Nodes)
	for i := range sys.Nodes {
		n := &sys.Nodes[i]
		n.Loads = slices.Clone(n.Loads)
		for k := range n.Loads {
			n.Loads[k].Demand *= share
		}
	}
	outline := v.outline(ctx, &sys, name)
	if outline == nil {
		return nil
	}
	return &judge.Version{
		System:       &sys,
		Explanations: []model.Explanation{*outline},
		Outline:      func(string) []model.Single { return outline.Singles },
		Causes:       func(string) *model.Result { return v.causes(ctx, &sys, name) },
	}
}
