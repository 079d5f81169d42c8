package summary

import (
	"slices"

	"nines/cmd/internal/judge"
	"nines/model"
)

// RepeatsFallback reports whether fix adds a fallback for a component that has one already, while another of the fixes
// adds one behind that fallback. Both come to a third provider. sys may be nil.
func RepeatsFallback(sys *model.System, fixes []model.Improvement, fix model.Improvement) bool {
	if sys == nil || fix.Change != model.Fallback {
		return false
	}
	isAbout := func(fix model.Improvement, node int) bool {
		parts := sys.PartsBehind(node)
		return fix.Change == model.Fallback && len(parts) == 1 && sys.Parts[parts[0]].Name == fix.Subject.Name
	}
	return slices.ContainsFunc(sys.Nodes, func(n model.Node) bool {
		isBehind := func(other model.Improvement) bool {
			return isAbout(other, n.Children[1]) && other.Saved >= (1-nearly)*fix.Saved
		}
		return n.Kind == model.Else && isAbout(fix, n.Children[0]) && slices.ContainsFunc(fixes, isBehind)
	})
}

// FixHeading returns the words above the fixes of g, which follow those of another group.
func FixHeading(g judge.FixGroup) string {
	return map[judge.FixGroup]string{
		judge.LargerReplicas:      "or with larger replicas:",
		judge.Wishes:              "if you find a way:",
		judge.Unmeasured:          "for services that were not measured:",
		judge.Instances:           "only with a second instance:",
		judge.Providers:           "only with another provider:",
		judge.UnmeasuredProviders: "only with another provider, and not measured:",
	}[g]
}

// StepHeading returns the words above the changes of a plan that are like c, or "" for the first changes.
func StepHeading(c judge.PlannedChange) string {
	switch {
	case c.Change.Softens():
		return "as --soften allows:"
	case judge.IsFallback(c.Improvement):
		return FixHeading(judge.GroupOf(c.Improvement))
	case c.LowersRate():
		return "only with more reliable components:"
	case c.IsWish():
		return FixHeading(judge.Wishes)
	}
	return ""
}
