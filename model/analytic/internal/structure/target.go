package structure

import (
	"context"
	"slices"

	"nines/model/analytic/internal/lists"

	"nines/model"
	"nines/model/analytic/internal/result"
	"nines/model/bdd"
	"nines/model/markov"
)

// A Target holds the Boolean functions of a system, service or store, and the report that is computed from them.
type Target struct {
	*result.Report
	Right, Wrong bdd.Ref     // a request gets a right answer, or a wrong one; with modules see Structure.RightProbs
	Up, Full     bdd.Ref     // states; Full is Up unless Structure.FindFull was called
	Serving      bdd.Ref     // the states in which some requests get a right answer; see CountOutages
	Counted      bool        // its outages are counted
	Deciding     []*Block    // the blocks that Up depends on; see FindBlocks
	Affecting    []*Block    // the blocks that Right depends on; see FindBlocks
	Truncation   *Truncation // nil if no states are left out
}

// NewTarget returns the Target of root, which must be one of s.Roots.
func (s *Structure) NewTarget(root model.Target) *Target {
	t := &Target{Report: result.New(root), Up: s.Up(root.Node, root.UpAt), Right: s.OK(root.Node), Wrong: s.answers[root.Node].wrong, Truncation: s.truncationOf(root)}
	if t.Full = t.Up; s.full != nil {
		t.Full = s.full.of(root.Node)
	}
	return t
}

// FindBlocks sets t.Deciding and t.Affecting. It is separate from NewTarget because it is slow for thousands of targets, and not all
// measures need it.
func (s *Structure) FindBlocks(t *Target) {
	functions := []bdd.Ref{t.Right}
	if s.Modules != nil {
		functions = lists.Map(s.Modules.Support(s.rightByModules(t.Target.Node)), func(k int) bdd.Ref { return s.Modules.Modules[k] })
	}
	t.Deciding = s.Support(t.Up)
	t.DependOn(s.Support(functions...))
}

// DependOn sets t.Affecting to blocks, and derives t.Drawn and t.CanFail from them.
func (t *Target) DependOn(blocks []*Block) {
	t.Affecting, t.Drawn = blocks, slices.ContainsFunc(blocks, (*Block).IsDrawn)
	t.CanFail = slices.ContainsFunc(blocks, func(b *Block) bool { return !b.Member().IsCertain() })
}

// CountOutages marks t as Counted, so that its outage frequencies are computed. Without modules it also sets t.Serving.
func (s *Structure) CountOutages(t *Target) {
	if t.Counted = true; s.Modules == nil {
		t.Serving = s.Chance.Possible(s.Delivered(t.Target.Node))
	}
}

// Functions lists the functions that the long-run measures of a target follow from.
func (t *Target) Functions() []bdd.Ref { return []bdd.Ref{t.Up, t.Right, t.Wrong, t.Full} }

// IsStatic reports whether a target depends on parts known by a probability alone, and on nothing that changes over time.
func (t *Target) IsStatic() bool {
	return t.Drawn && !slices.ContainsFunc(t.Affecting, func(b *Block) bool { return !b.IsStatic() })
}

// HasDynamics reports whether t changes over time, that is, IsStatic is false. For a static target it records measures as omitted from the report.
func (t *Target) HasDynamics(measures []model.Measure) bool {
	if !t.IsStatic() {
		return true
	}
	t.Omit(model.NoRepairTime, measures...)
	return false
}

// IsRepaired reports whether anything that a target depends on is repaired.
func (t *Target) IsRepaired() bool { return slices.ContainsFunc(t.Affecting, (*Block).IsRepaired) }

// MayAnswerWrongly reports whether anything that a target depends on may give wrong answers.
func (s *Structure) MayAnswerWrongly(t model.Target) bool {
	return len(s.Sys.Detectors) > 0 || slices.ContainsFunc(s.Sys.Relevant([]model.Target{t}), func(p int) bool { return answersWrongly(&s.Sys.Parts[p]) })
}

// Phases returns in laws the names of the distributions that the dependence groups of t approximate by phase-type distributions. If any
// of them is a lifetime, ageing lists all groups with an approximation, whose results are then unusable (see package longrun). Otherwise
// ageing is nil.
func (s *Structure) Phases(t *Target) (laws []string, ageing []*Group) {
	if s.partReferences == nil {
		return nil, nil
	}
	lifetimes := false
	for _, b := range s.Support(t.Functions()...) {
		if b.Group == nil || b.IsCertain() {
			continue
		}
		if names, ages := b.Group.Chain.Approximated(); len(names) > 0 {
			laws, ageing, lifetimes = append(laws, names...), append(ageing, b.Group), lifetimes || ages
		}
	}
	if !lifetimes {
		ageing = nil
	}
	return laws, ageing
}

// Neglected returns a note for the report if planned work on t may be delayed by work on parts that t does not depend on, and ""
// otherwise. The delay does not affect long-run results, but it does affect results up to a given time.
func (s *Structure) Neglected(t *Target) string {
	for _, b := range t.Affecting {
		if b.Group == nil || !HasPlannedWork(b.Group.Coupled) {
			continue
		}
		for k, m := range s.Sys.Maintenances {
			if !m.Inspects && !slices.Contains(b.Group.Maintenances, k) {
				return "the solver ignores that maintenance can be delayed by maintenance on other components"
			}
		}
	}
	return ""
}

// BuildExact builds the structure and Target of root alone. Every part must have its own block, or be in a dependence group whose chain
// is exact and has no calendar dates; otherwise it returns an error. If full is true, it also calls FindFull.
func BuildExact(ctx context.Context, sys *model.System, root model.Target, limits Limits, full bool) (*Structure, *Target, error) {
	root = model.Target{Name: root.Name, Kind: root.Kind, Node: root.Node, UpAt: root.UpAt}
	s, err := Build(ctx, sys, []model.Target{root}, Plan{Limits: limits, EveryMember: true})
	if err == nil && full {
		err = s.FindFull()
	}
	if err != nil {
		return nil, nil, err
	}
	for _, b := range s.Blocks {
		if b.Group == nil {
			continue
		}
		switch laws, _ := b.Group.Chain.Approximated(); {
		case laws != nil:
			return nil, nil, Refusef("%s depends on %s, which is not exponentially distributed", root.Name, laws[0])
		case b.IsDated():
			return nil, nil, Refusef("%s depends on the dates of scheduled maintenance or inspections", root.Name)
		case b.Group.Truncated != model.None:
			return nil, nil, markov.ErrSize
		}
	}
	t := s.NewTarget(root)
	s.FindBlocks(t)
	s.CountOutages(t)
	return s, t, s.M.Err()
}
