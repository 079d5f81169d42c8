package analyze

import (
	"context"
	"math"
	"slices"
	"strings"

	"nines/cmd/internal/analyze/answer"
	"nines/cmd/internal/judge"
	"nines/cmd/internal/summary"
	"nines/cmd/internal/words/lists"
	"nines/dsl"
	"nines/dsl/edit"
	"nines/model"
)

// This file completes the description of a fix from the model that its edits give: all that they change, and the
// warnings that they bring. In each function, rater is nil if the model has no source.

// describeEdits calls describeFix for the fixes of x whose effect is large enough to be shown.
func (a *Analyzer) describeEdits(rater *answer.Rater, x *model.Explanation) {
	for _, fixes := range [][]model.Improvement{x.Improvements, x.Open} {
		for i := range fixes {
			describeSubject(rater, &fixes[i])
		}
	}
	for i := range x.Improvements {
		if fix := &x.Improvements[i]; !(math.Abs(judge.SavedShare(x, *fix)) < judge.LeastSaving) {
			a.describeFix(rater, fix, fix.Edits)
		}
	}
	if x.Scenario != nil {
		a.describeFix(rater, x.Scenario, x.Scenario.Edits)
	}
}

// DescribeSteps calls describeFix for each step of a plan, which may be nil. Steps can bring a warning together, as when
// the tries of nested calls multiply. The error is that of ctx.
func (a *Analyzer) DescribeSteps(ctx context.Context, rater *answer.Rater, plan *model.Plan) error {
	if plan == nil {
		return nil
	}
	var adopted []model.Edit // by the scenarios among the earlier steps
	var spares []string      // that the earlier steps have put into another failure domain
	for i := range plan.Steps {
		if err := ctx.Err(); err != nil {
			return err
		}
		fix := &plan.Steps[i].Improvement
		a.describeFix(rater, fix, plan.Edits())
		omitSpares(fix, spares)
		spares = append(spares, fix.Spares...)
		if fix.Change == model.Adopt {
			adopted = lists.Unique(append(adopted, fix.Edits...))
		} else if fix.Change.Adds() && adopted != nil {
			recount(fix, rater.System, rater.Load(adopted))
		}
	}
	return nil
}

// omitSpares leaves the spares that another step adds out of the description of a fix, unless nothing else would remain.
func omitSpares(fix *model.Improvement, added []string) {
	others := lists.Filter(fix.Spares, func(name string) bool { return !slices.Contains(added, name) })
	if slices.Equal(fix.Subjects, fix.Spares) {
		if others == nil {
			return
		}
		fix.Subjects = others
	}
	fix.Spares = others
}

// recount makes a fix that adds replicas start from their number in the changed model, which may be nil.
func recount(fix *model.Improvement, original, changed *model.System) {
	if changed == nil || len(fix.Affects) == 0 {
		return
	}
	isReplica := func(p model.Part) bool { return model.Array(p.Name) == model.Array(fix.Affects[0].Name) }
	before := len(lists.Filter(original.Parts, isReplica))
	after := len(lists.Filter(changed.Parts, isReplica))
	if before > 0 && after > 0 && after != before {
		fix.Parts = fix.Parts * after / before
		fix.AddsSpare = false
		if model.Unindexed(fix.Where) != fix.Where { // That member of an array was next for the original number.
			fix.Where = ""
			fix.InEachCopy = false
		}
	}
}

// describeFix sets the fields of a fix that follow from its edits. all holds its edits and those that are made with them.
func (a *Analyzer) describeFix(rater *answer.Rater, fix *model.Improvement, all []model.Edit) {
	if rater == nil || fix.Edits == nil {
		return
	}
	describeSubject(rater, fix)
	fix.Names = namesChangedBy(rater, *fix)
	fix.AddsSpare = fix.AddsSpare || summary.AddsSpare(rater.System, *fix)
	fix.Joins = joinedGroup(rater, *fix)
	addsReplicas := fix.Change.Adds() && fix.Change != model.Fallback || fix.Spares != nil
	fix.NeedsReplication = addsReplicas && fix.Settings() == nil &&
		a.lacksReplication(append([]model.Event{fix.Subject}, fix.Affects...))
	widenToCopies(rater.System, fix)
	fix.Storm = ""
	fix.Warnings = nil
	if addedWarnings(rater, nil, all) == nil {
		return
	}
	isOwn := func(e model.Edit) bool { return slices.Contains(fix.Edits, e) }
	for _, d := range addedWarnings(rater, slices.DeleteFunc(slices.Clone(all), isOwn), all) {
		switch {
		case edit.IsUnused(d) && (!a.AllWarnings || fix.Settings() != nil):
		case d.Code != dsl.RetryStorm:
			fix.Warnings = append(fix.Warnings, d.Summary)
		case fix.Storm == "":
			fix.Storm = d.Summary
		}
	}
}

// describeSubject sets the fields of a fix that follow from the declaration of its subject.
func describeSubject(rater *answer.Rater, fix *model.Improvement) {
	fix.IsOwn = isOwnFallback(rater, *fix)
	if rater != nil && fix.Change == model.AddSite {
		fix.SiteKind = strings.TrimSuffix(rater.Text.KindOfDomain(fix.Subject.Pos), " like "+fix.Where)
	}
}

// isOwnFallback reports whether a fix adds a fallback for a component that the team may run itself. Teams also state the
// availability of their own components.
func isOwnFallback(rater *answer.Rater, fix model.Improvement) bool {
	c := fix.Subject
	return rater != nil && fix.Change == model.Fallback &&
		!c.StandIn.IsSet() && !model.IsHosted(c.Name, c.Title) && !rater.Text.IsExternal(c.Pos)
}

// widenToCopies makes a fix that doubles a required component such as region[2].db name all its copies, because they
// share the declaration that the fix edits.
func widenToCopies(sys *model.System, fix *model.Improvement) {
	name := fix.Subject.Name
	isCopy := model.Unindexed(name) != name && model.Array(name) == name
	if !fix.Change.Adds() || !isCopy || !judge.IsComponent(sys, name) || sys.ProtectionOf(name) != nil {
		return
	}
	fix.Subject.Name = model.Unindexed(name)
	if fix.Where != "" {
		fix.Where = fix.Where[strings.LastIndexByte(fix.Where, '.')+1:] + " of "
	}
	fix.Where += "each copy"
	fix.InEachCopy = true
}

// joinedGroup returns the name of the group to which a fix adds members, if the model says how that group fails over.
// Otherwise it returns "".
func joinedGroup(rater *answer.Rater, fix model.Improvement) string {
	edited := rater.Load(fix.Edits)
	if edited == nil || fix.Change.Kind() != model.RedundancyChange || !fix.Change.Adds() {
		return ""
	}
	for _, old := range rater.System.Nodes {
		hasGrown := func(n model.Node) bool {
			return n.Kind == model.Standby && n.Name == old.Name && len(n.Children) > len(old.Children)
		}
		if old.Kind == model.Standby && old.Name != "" && slices.ContainsFunc(edited.Nodes, hasGrown) {
			return old.Name
		}
	}
	unchecked := func(sys *model.System) int {
		return len(lists.Filter(sys.Parts, func(p model.Part) bool { return p.Kind == model.Component && !p.Health.Removes() }))
	}
	for _, p := range edited.Parts {
		if p.Health.Removes() && model.Unindexed(p.Name) == model.Unindexed(fix.Subject.Name) &&
			unchecked(edited) <= unchecked(rater.System) {
			return p.Group
		}
	}
	return ""
}

// addedWarnings returns the warnings and the notes on retry storms that the model has with the edits after, beyond those
// that it has with the edits before. An old warning with other numbers in it is not added.
func addedWarnings(rater *answer.Rater, before, after []model.Edit) (added []model.Diagnostic) {
	warningsWith := func(edits []model.Edit) []model.Diagnostic {
		return lists.Filter(rater.Diagnostics(edits), func(d model.Diagnostic) bool {
			return d.Severity == model.Warning || d.Code == dsl.RetryStorm
		})
	}
	for _, now := range lists.Group(warningsWith(after), func(d model.Diagnostic) string { return d.Code }) {
		old := lists.Filter(warningsWith(before), func(d model.Diagnostic) bool { return d.Code == now[0].Code })
		if len(now) <= len(old) && now[0].Code != dsl.RetryStorm { // More retries make a known storm worse.
			continue
		}
		for _, d := range now {
			if i := slices.IndexFunc(old, func(known model.Diagnostic) bool { return known.Summary == d.Summary }); i >= 0 {
				old = slices.Delete(old, i, i+1)
			} else {
				added = append(added, d)
			}
		}
	}
	return added
}

// namesChangedBy returns the declarations that the edits of a fix change, or nil if its words name them all.
func namesChangedBy(rater *answer.Rater, fix model.Improvement) []string {
	aspect := judge.AspectOf(fix)
	edited := rater.Load(fix.Edits)
	if aspect == "" || edited == nil || fix.Settings() != nil || fix.Spares != nil {
		return nil
	}
	var names []string
	isComplete := true
	changed, _ := judge.ChangedSettings(rater.System, edited)
	for _, s := range changed {
		if s.Aspect == aspect {
			names = append(names, s.Declared)
			isComplete = isComplete && isNamed(s, fix)
		}
	}
	names = lists.Unique(names)
	if len(names) < 2 || isComplete && (!fix.Change.Adds() || len(names) <= maxGroupsInWords) {
		return nil
	}
	return names
}

// maxGroupsInWords is the most groups that the solver names in a fix that gives each of them a replica.
const maxGroupsInWords = 2

// isNamed reports whether the subject of a fix covers a setting.
func isNamed(s judge.Setting, fix model.Improvement) bool {
	if fix.Change.Adds() {
		return slices.ContainsFunc(fix.Affects, func(e model.Event) bool { return model.Unindexed(e.Name) == s.Declared })
	}
	subjects := []string{model.Unindexed(fix.Subject.Name)}
	for _, name := range fix.Subjects {
		subjects = append(subjects, model.Unindexed(name))
	}
	// A capacity fix gives the number of replicas in one group, so it must name the others.
	namesTemplate := slices.Contains(subjects, s.Template) && (fix.Change != model.Capacity || fix.Parts == 1)
	return namesTemplate || slices.Contains(subjects, s.Declared)
}
