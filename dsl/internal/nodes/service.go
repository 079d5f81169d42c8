package nodes

import (
	"slices"

	"nines/dsl/internal/diag"
	"nines/dsl/internal/latency"
	"nines/dsl/internal/parts"
	"nines/dsl/internal/symbols"
	"nines/dsl/syntax"
	"nines/model"
)

// serviceClauses holds the `runs` and `deploys` clauses of a service, and the settings that it can have only once.
type serviceClauses struct {
	runs    []*syntax.Runs
	deploys []*syntax.Deploys
	single  map[string]syntax.Clause // by keyword: the clauses that may appear only once

	noDeploys *syntax.NoDeploys // nil unless the service has `no deploys`
}

// buildService returns the node of a service. Its children, which must all be up, are its instances, its own failures
// and its hard dependencies. It also records the service's deploys, demand, capacity, error rate and latency.
func (b *Builder) buildService(sym *symbols.Symbol, s *syntax.Service) model.Node {
	n := model.NewNode(model.Service)
	n.Title = s.Title.Value()
	clauses := b.classifyClauses(s)
	var balanced []*balancedReplicas
	for _, runs := range clauses.runs {
		node, replicas := b.buildRuns(sym, runs)
		n.Children = append(n.Children, node)
		if replicas != nil {
			balanced = append(balanced, replicas)
		}
	}
	written := latency.Service{Replicas: slices.Clone(n.Children)}
	self := parts.Subject{Kind: symbols.ServiceKind, Name: s.Name.Text, At: s.Name.Span, Extent: s.Span}
	b.addOwnFailures(sym, b.parts.ReadFailures(self, s.Clauses), &n)
	firstDependency := len(n.Children)
	b.addDependencies(sym, s, &n)
	written.Dependencies = slices.Clone(n.Children[firstDependency:])
	b.Latency.Services[sym.Node] = written
	b.addPartialFailures(sym, self, &n)
	b.addServiceDeploys(sym, clauses, balanced, &n)

	if up, ok := clauses.single["up at"].(*syntax.UpAt); ok {
		n.UpAt = b.readUpAt(up.Share)
	} else {
		n.UpAt = b.defaultUpAt(sym.Node)
	}
	if d, ok := clauses.single["demand"].(*syntax.Demand); ok {
		b.readServiceDemand(sym.Node, d)
	}
	if open, ok := clauses.single["hours"].(*syntax.Open); ok {
		b.ServiceHours[sym.Node] = b.EvalHours(open.Hours)
	}
	b.readPriority(sym)
	b.parts.ReadErrors(sym)
	b.parts.ReadLatency(sym)
	if rate := b.parts.ReadCapacity(self, s.Clauses); rate > 0 {
		b.Traffic.Capacity[sym.Node] = rate
	}
	return n
}

// addOwnFailures adds part to the system, and makes it a child of n, the node of the service sym. part describes the
// failures of the service itself. addOwnFailures does nothing if part has neither failure modes nor an availability.
func (b *Builder) addOwnFailures(sym *symbols.Symbol, part *model.Part, n *model.Node) {
	if len(part.Modes) == 0 && part.Static == nil {
		return
	}
	part.Name = sym.FullName
	part.Title = n.Title
	part.Template = sym.FullName
	part.Kind = model.ServiceItself
	part.Owner = sym.Node
	part.Pos = b.Pos(sym.Name.Span)
	if added := b.parts.AddParts(part, 1, sym.Name); added.Count > 0 {
		sym.Members = append(sym.Members, added.First)
		n.Children = append(n.Children, b.parts.Leaf(added.First, sym.Name))
	}
}

// classifyClauses sorts the clauses of a service by type. It reports and drops a repeated clause that may appear only
// once, and the later of `deploys` and `no deploys`.
func (b *Builder) classifyClauses(s *syntax.Service) serviceClauses {
	const deploysHelp = "Keep either `deploys` or `no deploys`."
	clauses := serviceClauses{single: map[string]syntax.Clause{}}
	for _, c := range s.Clauses {
		switch c := c.(type) {
		case *syntax.Runs:
			clauses.runs = append(clauses.runs, c)
		case *syntax.Deploys:
			if clauses.noDeploys != nil {
				b.reportRepeatedSetting(s, "deploys", clauses.noDeploys, c).Help(deploysHelp)
			} else {
				clauses.deploys = append(clauses.deploys, c)
			}
		case *syntax.NoDeploys:
			if clauses.deploys != nil {
				b.reportRepeatedSetting(s, "deploys", clauses.deploys[0], c).Help(deploysHelp)
			} else if clauses.noDeploys != nil {
				b.reportRepeatedSetting(s, "deploys", clauses.noDeploys, c).Help(deploysHelp)
			} else {
				b.MarkUsed(c)
				clauses.noDeploys = c
			}
		}
		if keyword := singleSettingKeyword(c); keyword != "" {
			if first := clauses.single[keyword]; first != nil {
				b.reportRepeatedSetting(s, keyword, first, c).Help("Keep only one of them.")
			} else {
				clauses.single[keyword] = c
			}
		}
	}
	return clauses
}

// singleSettingKeyword returns the keyword of c if c belongs in serviceClauses.single, and "" otherwise.
func singleSettingKeyword(c syntax.Clause) string {
	switch c.(type) {
	case *syntax.UpAt:
		return "up at"
	case *syntax.Demand:
		return "demand"
	case *syntax.Open:
		return "hours"
	case *syntax.Capacity:
		return "capacity"
	}
	return ""
}

// reportRepeatedSetting reports that the clause later of the service s sets the same thing as the clause first.
func (b *Builder) reportRepeatedSetting(s *syntax.Service, keyword string, first, later syntax.Clause) *diag.Diagnostic {
	return b.Report("E055", later.Extent(), "Service `%s` has more than one `%s` setting.", s.Name.Text, keyword).
		Related(b.Pos(first.Extent()), "the first one is here")
}

// addDependencies builds the `needs`, `uses` and `calls` of the service sym, whose declaration is s. It adds hard
// dependencies to n.Children, and soft ones to n.Uses.
// It skips the dependencies that are needed only `to start`, and reports `to start` in a `uses` clause.
func (b *Builder) addDependencies(sym *symbols.Symbol, s *syntax.Service, n *model.Node) {
	for _, c := range s.Clauses {
		switch c := c.(type) {
		case *syntax.Needs:
			for _, need := range b.groupNeeds(c.Items) {
				if need.ToStart != nil { // see addStartups
					continue
				}
				node := b.buildNeed(sym, need)
				if need.Optional != nil {
					b.MarkUsed(need.Optional)
					n.Uses = append(n.Uses, node)
				} else {
					n.Children = append(n.Children, node)
				}
			}
		case *syntax.Uses:
			for _, need := range b.groupNeeds(c.Items) {
				if need.ToStart != nil {
					b.Report("E095", need.Span, "A soft dependency cannot be needed `to start`.").
						Help("Write `needs %s to start`.", syntax.Written(need.X))
				}
				if need.Optional != nil { // it repeats what `uses` says
					b.MarkUsed(need.Optional)
				}
				n.Uses = append(n.Uses, b.buildNeed(sym, need))
			}
		case *syntax.Calls:
			n.Children = append(n.Children, b.buildCall(sym, c))
		}
	}
}

// addServiceDeploys adds bad deploys and dropped requests to n, the node of the service sym. A service with neither
// `deploys` nor `no deploys` gets its file's default, if any.
func (b *Builder) addServiceDeploys(
	sym *symbols.Symbol, clauses serviceClauses, balanced []*balancedReplicas, n *model.Node,
) {
	streams := clauses.deploys // each `deploys` clause describes one stream of deploys
	if streams == nil {
		file := sym.Space.File()
		if clauses.noDeploys != nil || file.Deploys == nil {
			return
		}
		defer b.EnterNamespace(file)() // look up names where the default is written
		streams = []*syntax.Deploys{file.Deploys}
	}
	// A node has room for one stream of deploys. Each further stream becomes a dependency.
	bad := slices.Repeat([]int{model.None}, len(streams))
	bad[0] = b.addDeploys(sym, sym.Node, streams[0])
	n.Deploys = bad[0]
	for i, d := range streams {
		if i > 0 && d.Bad != nil { // some of these deploys are bad
			node := b.addDeployService(sym, d)
			bad[i] = b.Sys.Nodes[node].Deploys
			n.Children = append(n.Children, node)
		}
	}
	// Even good deploys can drop requests to replaced instances, or take the whole service down.
	for i, d := range streams {
		n.Children = append(n.Children, b.addRollout(sym, balanced, d, bad[i])...)
	}
}

// readUpAt evaluates an `up at` threshold: the share of requests that must succeed for a service to count as up. It
// reports an error for 0%.
func (b *Builder) readUpAt(share syntax.Quantity) float64 {
	p := b.EvalProbability(share, "`up at`")
	// An invalid share gives the zero Prob, so compare the complement Q too.
	if isZeroPercent := p.P == 0 && p.Q == 1; isZeroPercent {
		b.Report("E034", share.Extent(),
			"`up at` must be above 0%%. Otherwise the service would count as up even when every request fails.").
			Help("Give the share of requests that must succeed, such as `up at 95%%`, or remove `up at`.")
	}
	return p.P
}

// ServiceNodes lists the nodes of the declared services.
func (b *Builder) ServiceNodes() []int {
	var nodes []int
	for _, sym := range b.Symbols {
		if sym.Kind == symbols.ServiceKind {
			nodes = append(nodes, sym.Node)
		}
	}
	return nodes
}
