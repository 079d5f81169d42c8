package lint

import (
	"slices"
	"strings"

	"nines/dsl/internal/diag"
	"nines/dsl/internal/lower"
	"nines/dsl/syntax"
	"nines/model"
)

// warnWording warns about valid wording that does not mean what it seems to say. It looks for an `and` that seems to
// combine two items but only separates them.
func (ck *Checker) warnWording() {
	for _, s := range ck.Statements {
		if service, ok := s.Statement.(*syntax.Service); ok {
			for _, needs := range syntax.OfType[*syntax.Needs](service.Clauses) {
				ck.warnAndAmongChoices(needs.Items)
			}
		}
		syntax.Structures(s.Statement, ck.warnAndInAlternatives)
	}
}

// warnAndAmongChoices warns about `needs a and b or c`, which reads like `(a and b) or c` but means `a and (b or c)`.
func (ck *Checker) warnAndAmongChoices(items []*syntax.Need) {
	isChoice := func(need *syntax.Need) bool { return len(alternativesOf(need)) > 1 }
	for i := 1; i < len(items); i++ {
		left, right := items[i-1], items[i]
		if (isChoice(left) || isChoice(right)) && ck.JoinedByAnd(left, right) {
			ck.Report("W170", syntax.Span{Pos: left.Pos, EndPos: right.EndPos},
				"This requires both `%s` and `%s`, because `and` separates dependencies as a comma does.",
				syntax.Written(left.X), syntax.Written(right.X)).
				Help("If that is intended, write a comma. Otherwise add parentheses, as in `(a and b) or c`.").
				MayMean(diag.AndBesideOr, ck.andBeforeOr(items)...)
			return
		}
	}
}

// alternativesOf returns the operands of `a or b`, or else the whole dependency.
func alternativesOf(need *syntax.Need) []syntax.Expr {
	if m, ok := need.X.(*syntax.Members); ok && m.Form == syntax.Or {
		return m.List
	}
	return []syntax.Expr{need.X}
}

// andBeforeOr returns the edits that make `and` bind more tightly than `or` in a list of dependencies.
func (ck *Checker) andBeforeOr(items []*syntax.Need) (edits []model.Edit) {
	for _, joined := range runsOfAnd(ck, items) {
		var operands []syntax.Expr
		for _, need := range joined {
			operands = append(operands, alternativesOf(need)...)
		}
		if hasOr := len(operands) > len(joined); hasOr {
			edits = append(edits, ck.grouped(runsOfAnd(ck, operands))...)
		}
	}
	return edits
}

// runsOfAnd splits a list wherever something other than `and` separates two items.
func runsOfAnd[N syntax.Node](ck *Checker, items []N) (runs [][]N) {
	for i, item := range items {
		if i == 0 || !ck.JoinedByAnd(items[i-1], item) {
			runs = append(runs, nil)
		}
		runs[len(runs)-1] = append(runs[len(runs)-1], item)
	}
	return runs
}

// grouped returns the edits that put parentheses around each run of several items.
func (ck *Checker) grouped(runs [][]syntax.Expr) (edits []model.Edit) {
	for _, run := range runs {
		if at := spanOf(run); len(run) > 1 {
			edits = append(edits,
				model.Edit{At: ck.Pos(syntax.Span{Pos: at.Pos, EndPos: at.Pos}), Text: "("},
				model.Edit{At: ck.Pos(syntax.Span{Pos: at.EndPos, EndPos: at.EndPos}), Text: ")"})
		}
	}
	return edits
}

func spanOf(run []syntax.Expr) syntax.Span {
	return syntax.Span{Pos: run[0].Extent().Pos, EndPos: run[len(run)-1].Extent().EndPos}
}

// warnAndInAlternatives warns about `parallel(a and b, c)`, which has three alternatives and not two. It accepts
// `k of (a, b and c)`, which is an ordinary English list.
func (ck *Checker) warnAndInAlternatives(x syntax.Expr) {
	var items []syntax.Expr
	switch x := x.(type) {
	case *syntax.Parallel:
		items = x.Items
	case *syntax.Members:
		// Boxed means a list in parentheses. Skip its last item, because "a, b and c" is ordinary English.
		if x.Form == syntax.Boxed && x.Word != "all" && len(x.List) > 0 {
			items = x.List[:len(x.List)-1]
			// In `1 of (a and b)`, no comma shows that this is a list.
			if k, isLiteral := x.K.(*syntax.Number); len(x.List) == 2 && !(isLiteral && k.Text == "2") {
				items = x.List
			}
		}
	}
	if ck.takeAndBeforeComma(x) {
		return
	}
	for i := 1; i < len(items); i++ {
		left, right := items[i-1], items[i]
		if ck.JoinedByAnd(left, right) {
			ck.Report("W170", syntax.Span{Pos: left.Extent().Pos, EndPos: right.Extent().EndPos},
				"`%s` and `%s` count as separate members, because `and` separates the items of a list.",
				syntax.Written(left), syntax.Written(right)).
				Help("If they work only together, write `(%s and %s)`. Otherwise write a comma.",
					syntax.Written(left), syntax.Written(right))
			return
		}
	}
}

// takeAndBeforeComma handles a list of alternatives in which an `and` comes before a comma, and reports whether x is one.
// In its other reading, the items that `and` joins are one alternative. Both readings become cases of the model.
func (ck *Checker) takeAndBeforeComma(x syntax.Expr) bool {
	var items []syntax.Expr
	switch x := x.(type) {
	case *syntax.Parallel:
		items = x.Items
	case *syntax.Members:
		if x.Form == syntax.Boxed && x.Word != "all" {
			items = x.List
		}
	}
	runs := runsOfAnd(ck, items)
	first := slices.IndexFunc(runs, func(run []syntax.Expr) bool { return len(run) > 1 })
	if first < 0 || first == len(runs)-1 {
		return false
	}
	ck.Groupings = append(ck.Groupings, ck.grouped(runs)...)
	var names []string
	for _, item := range runs[first] {
		names = append(names, syntax.Written(item))
	}
	together := strings.Join(names, " and ")
	help := "If they work only together, write `(" + together + ")`. Otherwise write `" + strings.Join(names, ", ") + "`."
	ck.Report("W170", spanOf(runs[first]), "`%s` can mean one alternative or %d, so the results cover both meanings.",
		together, len(names)).Help("%s", help)
	ck.Graph.Take(lower.AndBeforeComma, model.None, help)
	return true
}
