package compiled

import (
	"context"
	"fmt"
	"slices"

	"nines/cmd/internal/judge"
	"nines/dsl"
	"nines/model"
)

// maxListedCopies is the number of components beyond which only the first member of an array gets a result.
const maxListedCopies = 100

// HasOnlyComponents reports whether m.System has no targets, apart from those of the requirements on its components.
func (m *Model) HasOnlyComponents() bool {
	sys := m.System
	return !slices.ContainsFunc(sys.Targets, func(t model.Target) bool {
		name := model.ParseName(t.Name).Declared
		return !judge.IsComponent(sys, name) || sys.ProtectionOf(name) != nil
	})
}

// addComponentTargets compiles m again, with a system for each component without results that has the name of that
// component. It does nothing if there is none, or if that fails.
func (m *Model) addComponentTargets(ctx context.Context) {
	text := slices.Clone(m.Text())
	components := map[string]model.Part{} // by the name of its system
	isListed := map[string]bool{}
	for _, p := range m.System.Parts {
		isSurplusCopy := isListed[model.Unindexed(p.Name)] && len(components) >= maxListedCopies
		if p.Kind == model.Component && !isSurplusCopy && !judge.IsComponent(m.System, p.Name) {
			isListed[model.Unindexed(p.Name)] = true
			name := fmt.Sprintf("only-component-%d", len(components))
			components[name] = p
			text = fmt.Appendf(text, "\nsystem %s = %s", name, p.Name)
		}
	}
	if len(components) == 0 {
		return
	}
	sys, diagnostics := dsl.Parse(m.Paths[0], text).Load(m.options(ctx))
	if sys == nil {
		return
	}
	for i := range sys.Targets {
		t := &sys.Targets[i]
		if p, isAdded := components[t.Name]; isAdded {
			t.Name = p.Name
			t.Title = p.Title
			t.Pos = p.Pos
		}
		t.Kind = model.SystemTarget // also for a component with a requirement, so that all are treated alike
	}
	sortTargets(sys)
	m.System = sys
	m.Diagnostics = diagnostics
	m.OnlyComponents = true
}

// sortTargets puts the targets of a system that has only components into the order of these.
func sortTargets(sys *model.System) {
	unsorted := slices.Clone(sys.Targets)
	parts := sys.PartsByName()
	slices.SortStableFunc(sys.Targets, func(a, b model.Target) int {
		return parts[model.ParseName(a.Name).Declared] - parts[model.ParseName(b.Name).Declared]
	})
	for i := range sys.Requirements {
		q := &sys.Requirements[i]
		name := unsorted[q.Target].Name
		q.Target = slices.IndexFunc(sys.Targets, func(t model.Target) bool { return t.Name == name })
	}
}
