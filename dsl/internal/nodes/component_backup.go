package nodes

import (
	"slices"

	"nines/dsl/internal/resolve"
	"nines/dsl/internal/symbols"
	"nines/dsl/syntax"
	"nines/model"
)

// This file compiles the `backup` of a single component, which behaves as a standby with one member. The name still
// refers to the component, so the restore is added to its callers only once the graph is complete.

// addBackupTargets gives each component with a `backup` results of its own. It reports a component that is not the only
// holder of its data. All nodes must be built.
func (b *Builder) addBackupTargets() {
	for sym := range b.AllSymbols() {
		_, isComponent := sym.Decl.(*syntax.Component)
		if !isComponent || !sym.Valid {
			continue
		}
		backup := resolve.AtMostOne[*syntax.Backup](b.Resolver, sym, "backup")
		if backup == nil {
			continue
		}
		parts := sym.AllParts()
		if len(parts) == 0 { // its replicas have an error
			continue
		}
		leaf := b.parts.Leaf(parts[0], sym.Name)
		pools, inGroup := b.poolsOfOne(leaf)
		if len(parts) > 1 || inGroup || sym.Kind != symbols.ComponentKind {
			b.reportSharedBackup(sym, backup)
			continue
		}
		holder := leaf
		if pools != nil { // as in `runs db`
			holder = pools[0]
		}
		b.addComponentTarget(sym, sym.FullName, holder)
	}
}

// poolsOfOne returns the pools whose only member is leaf, and whether leaf belongs to any other group or to a store.
func (b *Builder) poolsOfOne(leaf int) (pools []int, inGroup bool) {
	for node := range b.Sys.Nodes {
		n := &b.Sys.Nodes[node]
		switch {
		case !n.Kind.IsGroup() || !slices.Contains(n.Children, leaf):
		case n.Kind == model.Pool && len(n.Children) == 1:
			pools = append(pools, node)
		default:
			inGroup = true
		}
	}
	holdsCopy := func(s model.Store) bool { return slices.Contains(s.Parts, b.Sys.Nodes[leaf].Part) }
	return pools, inGroup || slices.ContainsFunc(b.Sys.Stores, holdsCopy)
}

// reportSharedBackup reports the `backup` of a component that is a failure domain, has replicas or belongs to a group.
func (b *Builder) reportSharedBackup(sym *symbols.Symbol, backup *syntax.Backup) {
	name := sym.Name.Text
	if sym.Kind == symbols.DomainKind {
		b.Report("E181", backup.Span, "`%s` cannot have a `backup`, because it is a failure domain.", name).
			Help("Move the `backup` to the component, standby or store that holds the data.")
		return
	}
	b.Report("E181", backup.Span,
		"`backup` needs a single component, but `%s` has replicas or belongs to a group.", name).
		Help("Move it to a `standby` or `store` of all copies of the data, as in `standby data { %s x 2  %s }`.",
			name, syntax.Written(backup))
}

// waitForComponentRestore makes all callers of the component sym, which p protects, depend on its restore.
func (b *Builder) waitForComponentRestore(sym *symbols.Symbol, p *model.Protection) {
	// The restore starts once the component itself is up, and a pool must keep a component as its member.
	copies := b.Sys.Parts[b.Sys.Nodes[p.Restore].Part].StartNeeds[0]
	ofRestore := &b.Sys.Nodes[b.Sys.Nodes[copies].Children[0]].Children[0]
	leaf := *ofRestore
	kept := []*int{ofRestore}
	pools, _ := b.poolsOfOne(leaf)
	for _, pool := range pools {
		kept = append(kept, &b.Sys.Nodes[pool].Children[0])
	}
	for _, holder := range append(pools, leaf) {
		references := slices.DeleteFunc(b.referencesTo(holder, model.None), func(reference *int) bool {
			return slices.Contains(kept, reference)
		})
		if len(references) == 0 {
			continue
		}
		n := model.NewNode(model.Series, holder, p.Restore)
		n.Name = sym.FullName
		n.Pos = b.Pos(sym.Name.Span)
		both := b.Graph.AddBeside(n, leaf)
		for _, reference := range references {
			*reference = both
		}
	}
	// Report the node that callers depend on, so that the component does not count as a top-level result.
	t := &b.Sys.Targets[b.TargetNamed(sym.FullName)]
	t.Node = b.Sys.Nodes[t.Node].Children[0]
}
