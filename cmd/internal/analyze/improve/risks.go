package improve

import (
	"slices"

	"nines/cmd/internal/analyze/answer"
	"nines/dsl/edit"
	"nines/model"
)

// losesDomainCode is the code of the warning that a group with a spare does not survive the loss of a failure domain.
const losesDomainCode = "W123"

// AddedRisks returns the number of warnings that some edits add. That includes the error of a requirement. It leaves out
// the loss of a failure domain for a group that had no spare, because that group did not survive the loss either. It also
// leaves out the declarations that an import would no longer write after a setting.
func AddedRisks(rater *answer.Rater, edits []model.Edit) (added int) {
	hasSetting := model.Improvement{Edits: edits}.Settings() != nil
	counts := map[string]int{}
	for _, d := range rater.Diagnostics(nil) {
		counts[d.Code]--
	}
	for _, d := range rater.Diagnostics(edits) {
		if edit.IsUnused(d) && hasSetting {
			continue
		}
		if d.Code == losesDomainCode && hadNoSpare(rater.System, rater.Load(edits), d.Pos) {
			continue
		}
		counts[d.Code]++
		if d.Severity != model.Note && counts[d.Code] > 0 {
			added++
		}
	}
	return added
}

// hadNoSpare reports whether the group at a position of the edited model, which may be nil, needs all its members in the
// original. Edits move positions, so the first member identifies the group.
func hadNoSpare(original, edited *model.System, at model.Pos) bool {
	return edited != nil && slices.ContainsFunc(edited.Nodes, func(group model.Node) bool {
		return group.Pos == at && len(group.Children) > 0 && slices.ContainsFunc(original.Nodes, func(old model.Node) bool {
			needsAll := old.Kind == group.Kind && old.K > 0 && old.K == len(old.Children)
			return needsAll && original.NameOf(old.Children[0]) == edited.NameOf(group.Children[0])
		})
	})
}
