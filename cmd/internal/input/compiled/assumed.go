package compiled

import (
	"context"

	"nines/dsl"
	"nines/model"
)

// An AssumedTime is a delay or a repair time whose distribution the model does not give.
type AssumedTime = dsl.AssumedTime

// WithFixedTimes compiles m again, with no variation in the times that fix selects. It returns nil if that makes the
// model invalid, or if m has no Source.
func (m *Model) WithFixedTimes(ctx context.Context, fix func(AssumedTime) bool) *model.System {
	return m.recompiled(ctx, func(opts *dsl.Options) { opts.Fix = fix })
}

// WithRepairTime is like WithFixedTimes, but gives the same time in seconds to all parts that need a repair time.
func (m *Model) WithRepairTime(ctx context.Context, seconds float64) *model.System {
	return m.recompiled(ctx, func(opts *dsl.Options) { opts.Repair = seconds })
}

func (m *Model) recompiled(ctx context.Context, change func(*dsl.Options)) *model.System {
	if m.Source == nil {
		return nil
	}
	opts := m.options(ctx)
	change(&opts)
	sys, _ := m.Source.Load(opts)
	if sys != nil {
		m.addOutside(sys)
		sys.Mission = m.System.Mission
		sys.MissionStated = m.System.MissionStated
	}
	return sys
}
