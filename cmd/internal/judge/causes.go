package judge

import (
	"math"
	"slices"

	"nines/model"
)

// Limits on a list of causes.
const (
	MaxCauses  = 8     // rows, not counting the row that adds up the remaining causes
	fewCauses  = 5     // rows that are never folded into a row for the rest
	MinShare   = 0.001 // share of the downtime below which a cause is not listed
	SmallShare = 0.01  // two or more causes below this share are added up
	MinGrouped = 3     // the fewest causes of one kind that may share a row
)

// A Cause is one row in a list of the causes of downtime. A row can hold a single cause ("pg"), replicas with equal
// shares ("web × 3"), or all causes of one kind ("Bad deploys of 8 services"). A named failure mode has a row of its own
// ("pg (disk full)"). Package summary labels it.
type Cause struct {
	model.Cost              // a copy of Entries[0], but with the total share and downtime of the row
	Entries    []model.Cost // the individual causes; empty only in the zero Cause

	Rows int // the number of rows that Sum has added up, or 0

	IsSubset    bool // other replicas of the same component have their own row
	IsUnranked  bool // the row holds all outside services that were not measured
	IsUncounted bool // the row joins designs that have different numbers of replicas
}

// countedNouns has the kinds of cause that may share a row, each with the noun that the row counts.
var countedNouns = map[string]string{
	model.ItselfCause:    "services", // failures that are declared on a service, not on a component
	model.DeploysCause:   "services",
	model.TakeoverCause:  "groups",
	model.StartCause:     "components",
	model.LinkCause:      "links",
	model.PartitionCause: "nodes",
}

// Causes returns the rows for the causes of a service's downtime, the largest first. Causes that are below MinShare or
// do not fit are added up in rest. If even their sum is below MinShare, rest is the zero Cause.
//
// Unless listAll is set, Causes shortens a list of more than MaxCauses+1 rows. It first combines the causes of each
// kind into one row. If the list is still too long, it keeps the largest MaxCauses rows.
//
// Outside services that were not measured are not ranked. They share one further row at the end, whatever its size.
func Causes(causes []model.Cost, listAll bool) (rows []Cause, rest Cause) {
	design, standIns := SplitStandIns(causes)
	rows, rest = RankedCauses(design, listAll)
	return withStandIns(rows, rest, standIns)
}

// RankedCauses is like Causes, but ranks every cause.
func RankedCauses(causes []model.Cost, listAll bool) (rows []Cause, rest Cause) {
	rows = GroupedCauses(causes, listAll)
	listed := countAbove(rows, MinShare)
	if !listAll && areTooMany(rows) {
		listed = MaxCauses
	}
	rest = Sum(rows[listed:])
	// A short list omits simulated causes only if their whole interval is too small, so that noise does not decide.
	mayMatter := rest.Share >= MinShare || rest.Simulated() && rest.Share*rest.High >= MinShare*rest.Down
	if mayMatter && len(rows) <= fewCauses {
		return rows[:countAbove(rows, math.SmallestNonzeroFloat64)], Cause{}
	}
	if rest.Share < MinShare {
		rest = Cause{}
	}
	return rows[:listed], rest
}

// GroupedCauses divides all causes into rows, the largest first.
func GroupedCauses(causes []model.Cost, listAll bool) []Cause {
	groups := NewGrouping(model.SplitModes(causes))
	rows := groups.rows(groups.replicaRow)
	if !listAll && areTooMany(rows) {
		if byKind := groups.rows(groups.KindRow); countAbove(byKind, MinShare) > 1 { // one row would say too little
			return byKind
		}
	}
	return rows
}

// areTooMany allows one row over the limit, because a row for the rest would take its place anyway.
func areTooMany(rows []Cause) bool { return countAbove(rows, MinShare) > MaxCauses+1 }

// MainCauses is like [Causes], but returns a shorter list for a summary. It moves the rows below 1 % into rest, unless
// rest would then hold only one cause. It returns at most limit ranked rows, or limit+1 if rest is then empty.
func MainCauses(causes []model.Cost, limit int) (rows []Cause, rest Cause) {
	design, standIns := SplitStandIns(causes)
	rows, rest = RankedCauses(design, false /* limit the rows */)
	listed := len(rows)
	if listed <= fewCauses && rest.Entries == nil {
		return withStandIns(rows, rest, standIns)
	}
	// Move the small rows into the rest, unless the rest would then hold a single cause.
	large := countAbove(rows, SmallShare)
	small := listed - large
	if small+rest.Rows >= 2 {
		listed = large
	}
	// One extra row is allowed if it saves the row for the rest.
	maxRows := limit
	if len(rest.Entries) == 0 {
		maxRows++
	}
	if listed > maxRows {
		listed = limit
	}
	return withStandIns(rows[:listed], Sum(append(slices.Clone(rows[listed:]), rest)), standIns)
}

// countAbove returns how many rows cause at least the given share of the downtime. The rows must be sorted, the
// largest first. The first row always counts.
func countAbove(rows []Cause, share float64) int {
	small := slices.IndexFunc(rows, func(c Cause) bool { return c.Share < share })
	if small < 0 {
		return len(rows)
	}
	return max(small, 1)
}

// SplitStandIns divides causes into those of the user's design, and the outside services that were not measured.
func SplitStandIns(causes []model.Cost) (design, standIns []model.Cost) {
	for _, c := range causes {
		if c.StandIn.IsSet() {
			standIns = append(standIns, c)
		} else {
			design = append(design, c)
		}
	}
	return design, standIns
}

// Subtotal returns one row that adds up causes, or the zero Cause if there are none.
func Subtotal(causes []model.Cost) Cause { return Sum([]Cause{{Entries: causes}}) }

// withStandIns returns the ranked rows followed by one row for all standIns. If that row would be too small to list, it
// is added to rest instead.
func withStandIns(rows []Cause, rest Cause, standIns []model.Cost) ([]Cause, Cause) {
	row := Subtotal(standIns)
	switch {
	case standIns == nil:
	case row.Share >= MinShare || len(rows) == 0:
		row.IsUnranked = true
		rows = append(slices.Clip(rows), row)
	case rest.Entries != nil:
		rest = Sum([]Cause{rest, row})
	}
	return rows, rest
}

// Sum returns one row that adds up all the causes of downtime in some rows, or the zero Cause if they have none.
func Sum(rows []Cause) Cause {
	var entries []model.Cost
	count := 0
	for _, row := range rows {
		entries = append(entries, row.Entries...)
		count += max(row.Rows, min(1, len(row.Entries)))
	}
	if entries == nil {
		return Cause{}
	}
	sum := CauseOf(entries)
	sum.Rows = count
	return sum
}

// CauseOf returns one row that adds up the shares, downtimes and bounds of entries, which are causes of downtime. Its
// other fields come from the first entry, which must exist.
func CauseOf(entries []model.Cost) Cause {
	row := Cause{Cost: entries[0], Entries: entries}
	for _, c := range entries[1:] {
		row.Share += c.Share
		row.Down += c.Down
		row.Low += c.Low
		row.High += c.High
	}
	return row
}

// IsCloseTo reports whether a cause with the given share is so near the largest that naming only that one would mislead.
func IsCloseTo(share, largest float64) bool { return share >= 0.8*largest }
