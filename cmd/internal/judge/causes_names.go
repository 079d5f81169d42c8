package judge

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"nines/cmd/internal/words/lists"
	"nines/model"
)

// This file names the rows of causes as verdicts and stored results have them.

// NotMeasured is the kind of cause for an outside service that has the default availability of an import.
const NotMeasured = "not measured"

// UnnamedMaintenance is the name of a maintenance to which the model gives none.
const UnnamedMaintenance = "maintenance"

// Name returns what the row is about. A single cause or a maintenance gives its name, as in "pg". Several causes of
// one kind, such as bad deploys, give the largest by name. All replicas of a component give "web x 3",
// and only some of them give a name such as "web[2..3]".
func (c Cause) Name() string {
	count := len(c.Entries)
	switch {
	case count > 1 && c.IsUnranked:
		return fmt.Sprintf("%d outside services", count)
	case count > 1 && countedNouns[c.Cause] != "" && !c.holdsCopies():
		return c.largestNames()
	case c.Cause == model.MaintenanceCause:
		return GroupName(c.Cost.Name, c.Cause)
	case count > 1 && c.IsSubset:
		return SubsetName(c.Entries)
	case count > 1:
		return fmt.Sprintf("%s x %d", CommonName(c.Entries), count)
	}
	return CauseName(c.Cost)
}

// Declarations counts the things that fail in a row. The copies of one declaration count once.
func (c Cause) Declarations() int {
	return len(lists.UniqueBy(c.Entries, func(entry model.Cost) string { return GroupName(CauseName(entry), c.Cause) }))
}

// CountedNoun returns the noun that a row for a whole kind of cause counts, such as "services".
func (c Cause) CountedNoun() string { return countedNouns[c.Cause] }

// IsWholeKind reports whether a row adds up one kind of cause over several declarations.
func (c Cause) IsWholeKind() bool { return countedNouns[c.Cause] != "" && c.Declarations() > 1 }

// holdsCopies reports whether the causes of a row are different copies of one declaration.
func (c Cause) holdsCopies() bool {
	return c.Declarations() == 1 && len(lists.UniqueBy(c.Entries, CauseName)) == len(c.Entries)
}

// largestNames names as many causes of a row as fit, the largest first, as in "cart, pay and 6 more". If no name fits,
// it only counts them, as in "8 services". The copies of one declaration share a name.
func (c Cause) largestNames() string {
	const widest = 24
	// Compare in single precision, so that rounding errors do not reorder equal causes.
	byShare := func(a, b Cause) int { return cmp.Compare(float32(b.Share), float32(a.Share)) }
	var declarations []Cause
	for _, copies := range lists.Group(c.Entries, func(entry model.Cost) string { return model.Unindexed(CauseName(entry)) }) {
		declarations = append(declarations, CauseOf(copies))
	}
	slices.SortStableFunc(declarations, byShare)
	var names []string
	for _, d := range declarations {
		name := CauseName(d.Cost)
		if len(lists.UniqueBy(d.Entries, CauseName)) > 1 {
			name = CommonName(d.Entries)
		}
		names = append(names, name)
	}
	isRepeated := len(names) == 1 // such as a component that waits for several others
	for listed := min(len(names), MinGrouped); listed > 0 && !isRepeated && c.Cause != model.LinkCause; listed-- {
		if text := lists.And(lists.Few(names, listed)); len(text) <= widest {
			return text
		}
	}
	return fmt.Sprintf("%d %s", len(c.Entries), countedNouns[c.Cause])
}

// SubsetName names some of the replicas of a component. It writes consecutive replicas as a range, as in "web[2..3]",
// up to three others as a list, as in "web[1,4]", and any other set as a count, as in "5 of web".
func SubsetName(entries []model.Cost) string {
	const mostListed = 6
	var names []string
	for _, c := range entries {
		names = append(names, CauseName(c))
	}
	indexCount := func(name string) int { return strings.Count(name, "[") }
	sameShape := len(lists.UniqueBy(names, indexCount)) == 1
	// JointName writes a range such as web[2..3]. It returns "" if the indexes have gaps.
	if sameShape && model.JointName(names) != "" {
		return model.JointName(names)
	}
	array := CommonName(entries)
	var indexes []string
	for _, name := range names {
		// model.Array removes the last index of a name, so this accepts web[4], but not web[4][1].
		afterBracket, hasPrefix := strings.CutPrefix(name, array+"[")
		if hasPrefix && model.Array(name) == array {
			indexes = append(indexes, strings.TrimSuffix(afterBracket, "]"))
		}
	}
	if len(indexes) == len(names) && len(names) <= mostListed {
		return array + "[" + strings.Join(indexes, ",") + "]"
	}
	return fmt.Sprintf("%d of the %s", len(names), array)
}

// CommonName returns the name of the array that holds all entries, such as "region[1].web". If they are in different
// arrays, it returns that name without any indexes, such as "region.web".
func CommonName(entries []model.Cost) string {
	name := model.Array(CauseName(entries[0]))
	for _, c := range entries {
		if model.Array(CauseName(c)) != name {
			return model.Unindexed(name)
		}
	}
	return name
}

// Kind returns the kind of the cause in words, as in "bad deploys", or the name of its failure mode. It is "" for any
// other component or failure domain.
func (c Cause) Kind() string {
	if c.IsUnranked {
		return NotMeasured
	}
	// The words for a kind can depend on the name of the cause, such as the dependency that a component waits for. If
	// the row combines different causes of one kind, leave out the name to get the general words.
	name := c.Cost.Name
	if len(c.Entries) > 1 && countedNouns[c.Cause] != "" && !c.hasOneKind() {
		name = ""
	}
	return kindOf(model.Cost{Name: name, Cause: c.Cause, Modes: c.Modes})
}

// hasOneKind reports whether the same words describe the kind of all entries of the row.
func (c Cause) hasOneKind() bool {
	return !slices.ContainsFunc(c.Entries, func(entry model.Cost) bool { return kindOf(entry) != kindOf(c.Cost) })
}

// kindOf returns the kind of a cause in words, without its name.
func kindOf(c model.Cost) string {
	_, kind := model.Event{Name: c.Name, Cause: c.Cause}.NameAndKind()
	switch {
	case c.Mode() == "":
		return kind
	case c.Subject() != c.Name: // the detection time
		return c.Mode() + ", " + kind
	}
	return c.Mode()
}

// CauseName returns the name of a cause without its kind and its failure mode.
func CauseName(c model.Cost) string {
	name, _ := model.Event{Name: c.Name, Cause: c.Cause}.NameAndKind()
	parsed := model.ParseName(name)
	if parsed.Label == c.Mode() {
		parsed.Label = ""
	}
	return parsed.String()
}

// Label returns the name followed by the kind, as in "api (bad deploys)". This is the wording of stored results,
// which must not change. To show a cause, use summary.Names.Cause.
func (c Cause) Label() string {
	if c.Cause == model.MaintenanceCause && c.Name() == UnnamedMaintenance {
		return c.Kind()
	}
	return WithDetail(c.Name(), c.Kind())
}

// WithDetail returns name followed by detail in parentheses. It returns only name if detail is empty or equals name,
// ignoring case.
func WithDetail(name, detail string) string {
	if detail == "" || strings.EqualFold(detail, name) {
		return name
	}
	return name + " (" + detail + ")"
}
