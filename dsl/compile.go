package dsl

import (
	"nines/dsl/internal/declare"
	"nines/dsl/internal/eval"
	"nines/dsl/internal/lint"
	"nines/dsl/internal/lower"
	"nines/dsl/internal/nodes"
	"nines/dsl/internal/operations"
	"nines/dsl/internal/parts"
	"nines/dsl/internal/require"
	"nines/dsl/internal/resolve"
	"nines/dsl/internal/symbols"
	"nines/dsl/internal/units"
	"nines/dsl/syntax"
	"nines/model"
)

// A builder holds the stages of one Load, and the Resolver that they share.
type builder struct {
	*resolve.Resolver

	declare    *declare.Declarer
	parts      *parts.Builder
	nodes      *nodes.Builder
	operations *operations.Builder
	lint       *lint.Checker
}

// newBuilder returns a builder for src, with an empty system.
func newBuilder(src *Source, opts Options) *builder {
	names := symbols.NewScope(&src.main)
	values := eval.New(names, asOpener(opts.Open), opts.fixer(), opts.Quantiles)
	sys := &model.System{Mission: model.Year}
	traffic := lower.NewTraffic()
	b := &builder{Resolver: resolve.New(values, sys, lower.New(sys, traffic, names.Reporter, src.health))}
	b.declare = declare.New(b.Resolver)
	b.parts = parts.New(b.Resolver)
	b.nodes = nodes.New(b.parts, traffic)
	b.operations = operations.New(b.parts, b.nodes)
	b.lint = lint.New(b.parts, b.nodes)
	return b
}

// compile runs the passes that build b.Sys. It returns false if opts.Context is canceled.
func (b *builder) compile(opts Options) bool {
	// ifValid wraps a pass so that it is skipped once the model has an error.
	ifValid := func(pass func()) func() {
		return func() {
			if !b.HasErrors() {
				pass()
			}
		}
	}
	// Each pass depends on the results of the passes before it.
	passes := []func(){
		func() { b.declare.DeclareModel(opts.Scenario, opts.Set) },
		b.declare.ClassifyComponents,
		b.declare.SetParams,
		b.parts.ReadNetworks,
		b.parts.ReadDetectors,
		b.declare.CheckSize,
		b.parts.MakeParts,
		b.parts.MakeReplicas,
		b.parts.ReadTopology,
		b.nodes.BuildNodes,
		ifValid(b.lint.NoteErrorRules),
		ifValid(b.nodes.Latency.Inherit),
		ifValid(b.Graph.AttachHealth),
		ifValid(func() { b.Graph.ComputeTimeouts(opts.Context) }),
		ifValid(b.nodes.KeepWrittenNodes),
		ifValid(func() { b.Graph.PropagateErrors(b.nodes.ServiceNodes()) }),
		b.Graph.CheckCalls,
		ifValid(b.Graph.MoveTolerancesIntoCalls),
		ifValid(b.nodes.AddReducedService),
		ifValid(b.propagateLoads),
		b.readStatements,
		ifValid(b.nodes.ReadProtections),
		ifValid(b.Graph.CompleteOwnOutages),
		ifValid(b.Graph.ApplyHealth),
		ifValid(b.nodes.DropUselessRetries),
		ifValid(b.Graph.LimitPools),
		ifValid(b.Graph.AddPoolRetryLoads),
		ifValid(b.lint.CheckFailedFailovers),
		ifValid(b.lint.CheckCycles),
		ifValid(b.lint.CheckTolerated),
		ifValid(b.nodes.SettleStartups),
		ifValid(b.lint.AddWarnings),
		ifValid(b.lint.CheckEffects),
		ifValid(b.nodes.AddRestores),
		ifValid(b.Graph.CountMisroutedOnce),
		ifValid(b.Graph.ShareSelections),
		ifValid(b.nodes.RouteRequests),
		ifValid(b.Graph.ResolveCalls),
		ifValid(b.Graph.SeparateRetriedPools),
		ifValid(b.nodes.ApplyInheritedTraffic),
		ifValid(b.prioritize),
		ifValid(b.Graph.SeparateMemberLoads),
		ifValid(b.Graph.JoinDeploys),
		ifValid(b.Graph.BoundMaintenanceDrops),
		ifValid(b.Sys.DeploysToParts),
		ifValid(b.Sys.AddToleranceTimers),
		ifValid(b.nodes.AnchorStandbys),
		ifValid(b.parts.NameLinksApart),
		ifValid(b.Graph.MarkApproximatedTargets),
	}
	for _, pass := range passes {
		pass()
		if opts.Context != nil && opts.Context.Err() != nil {
			return false
		}
		if b.declare.Refused {
			break
		}
	}
	return true
}

// propagateLoads calculates the loads, and finds each `demand` and `capacity` that has no effect.
func (b *builder) propagateLoads() {
	effects, ok := b.Graph.PropagateDemand()
	if b.nodes.Traffic.HasDemand {
		b.lint.CheckDemandEffects(effects)
	}
	if ok {
		b.lint.CheckCapacityEffects()
	}
}

// prioritize gives each caller the results for its own priority, and finds each `priority` that has no effect.
func (b *builder) prioritize() {
	if len(b.nodes.Traffic.Priorities) > 0 {
		contested := b.Graph.ContestedNodes()
		b.lint.CheckPriorityEffects(contested)
		b.Graph.ApplyPriorities(contested)
	}
}

// readStatements adds to the system the title, mission time, common causes, shocks, requirements, crews, maintenance
// and costs. The parts and nodes that they refer to must already exist. It reports a second title or mission time.
func (b *builder) readStatements() {
	var title *syntax.Model
	var mission *syntax.Mission
	for _, s := range b.Statements {
		b.Here = s.In // look up names in the namespace of the statement
		switch s := s.Statement.(type) {
		case *syntax.Model:
			if title == nil {
				title = s
				b.Sys.Title = s.Title.Value()
			} else {
				b.Report("E020", s.Span, "The file has more than one `model` title.").
					Related(b.Pos(title.Span), "the first one is here").
					Help("Keep only one of them.")
			}
		case *syntax.Mission:
			if mission == nil {
				mission = s
				b.Sys.Mission = b.EvalPositive(s.Horizon, "`mission`", units.DurationDim)
				b.Sys.MissionStated = true
			} else {
				b.Report("E020", s.Span, "The file has more than one `mission`.").
					Related(b.Pos(mission.Span), "the first one is here").
					Help("Keep only one of them.")
			}
		case *syntax.CommonCause:
			b.operations.ReadCommonCause(s)
		case *syntax.Shock:
			b.operations.ReadShock(s)
		case *syntax.Require:
			b.InRequirement = true // errors in a requirement do not invalidate the model
			require.Read(b.nodes, s)
			b.InRequirement = false
		}
	}
	b.Here = b.Root
	b.operations.ReadCommonCauseClauses()
	b.operations.ApplyShocks()
	b.operations.ReadCrews() // after the shocks, which add failure modes that need repair
	b.operations.ReadMaintenances()
	b.operations.ReadCosts()
}
