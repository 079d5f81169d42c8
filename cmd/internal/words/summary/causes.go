package summary

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"sort"
	"strings"

	"nines/cmd/internal/words/lists"
	"nines/cmd/internal/words/quantity"
	"nines/model"
)

// Limits on a list of causes.
const (
	MaxCauses  = 8     // rows, not counting the row that adds up the remaining causes
	fewCauses  = 5     // rows that are never folded into a row for the rest
	minShare   = 0.001 // share of the downtime below which a cause is not listed
	smallShare = 0.01  // two or more causes below this share are added up
	minGrouped = 3     // the fewest causes of one kind that may share a row
)

// A Cause is one row in a list of the causes of downtime. A row can hold a single cause ("pg"), replicas with equal
// shares ("web × 3"), or all causes of one kind ("Bad deploys of 8 services"). A named failure mode has a row of its own
// ("pg (disk full)"). [Names.Cause] labels it.
type Cause struct {
	model.Cost              // a copy of Entries[0], but with the total share and downtime of the row
	Entries    []model.Cost // the individual causes; empty only in the zero Cause

	Rows int // the number of rows that Sum has added up, or 0

	isSubset    bool // other replicas of the same component have their own row
	isUnranked  bool // the row holds all outside services that were not measured
	isUncounted bool // the row joins designs that have different numbers of replicas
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

// Causes returns the rows for the causes of a service's downtime, the largest first. Causes that are below minShare or
// do not fit are added up in rest. If even their sum is below minShare, rest is the zero Cause.
//
// Unless listAll is set, Causes shortens a list of more than MaxCauses+1 rows. It first combines the causes of each
// kind into one row. If the list is still too long, it keeps the largest MaxCauses rows.
//
// Outside services that were not measured are not ranked. They share one further row at the end, whatever its size.
func Causes(causes []model.Cost, listAll bool) (rows []Cause, rest Cause) {
	design, standIns := SplitStandIns(causes)
	rows, rest = rankedCauses(design, listAll)
	return withStandIns(rows, rest, standIns)
}

// rankedCauses is like Causes, but ranks every cause.
func rankedCauses(causes []model.Cost, listAll bool) (rows []Cause, rest Cause) {
	rows = groupedCauses(causes, listAll)
	listed := countAbove(rows, minShare)
	if !listAll && areTooMany(rows) {
		listed = MaxCauses
	}
	rest = Sum(rows[listed:])
	// A short list omits simulated causes only if their whole interval is too small, so that noise does not decide.
	mayMatter := rest.Share >= minShare || rest.Simulated() && rest.Share*rest.High >= minShare*rest.Down
	if mayMatter && len(rows) <= fewCauses {
		return rows[:countAbove(rows, math.SmallestNonzeroFloat64)], Cause{}
	}
	if rest.Share < minShare {
		rest = Cause{}
	}
	return rows[:listed], rest
}

// groupedCauses divides all causes into rows, the largest first.
func groupedCauses(causes []model.Cost, listAll bool) []Cause {
	groups := newGrouping(model.SplitModes(causes))
	rows := groups.rows(groups.replicaRow)
	if !listAll && areTooMany(rows) {
		if byKind := groups.rows(groups.kindRow); countAbove(byKind, minShare) > 1 { // one row would say too little
			return byKind
		}
	}
	return rows
}

// areTooMany allows one row over the limit, because a row for the rest would take its place anyway.
func areTooMany(rows []Cause) bool { return countAbove(rows, minShare) > MaxCauses+1 }

// MainCauses is like [Causes], but returns a shorter list for a summary. It moves the rows below 1 % into rest, unless
// rest would then hold only one cause. It returns at most limit ranked rows, or limit+1 if rest is then empty.
func MainCauses(causes []model.Cost, limit int) (rows []Cause, rest Cause) {
	design, standIns := SplitStandIns(causes)
	rows, rest = rankedCauses(design, false /* limit the rows */)
	listed := len(rows)
	if listed <= fewCauses && rest.Entries == nil {
		return withStandIns(rows, rest, standIns)
	}
	// Move the small rows into the rest, unless the rest would then hold a single cause.
	large := countAbove(rows, smallShare)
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

// A rowKey says which row a cause of downtime belongs to. Causes with the same key share a row.
type rowKey struct {
	own   bool   // the cause belongs to the service itself, not to a dependency
	kind  string // such as "deploys"
	name  string // see GroupName; "" in a row for a whole kind
	mode  string // the name of the failure mode, or the label of the deploys
	share string // separates replicas whose shares differ; "" in a row that ignores the shares
}

// kindKey returns the key that c has in common with all causes of its kind.
func kindKey(c model.Cost) rowKey { return rowKey{own: c.Own, kind: c.Cause, mode: c.Mode()} }

// nameKey returns the key that c has in common with its replicas.
func nameKey(c model.Cost) rowKey {
	return rowKey{own: c.Own, kind: c.Cause, name: GroupName(c.Name, c.Cause), mode: cmp.Or(c.Mode(), deploysLabel(c))}
}

// identityOf is like nameKey, but is the same whichever service owns c.
func identityOf(c model.Cost) rowKey {
	c.Own = false
	return nameKey(c)
}

// deploysLabel returns the label that tells the deploys of one service apart, such as "config". Only their title has it.
func deploysLabel(c model.Cost) string {
	if c.Cause != model.DeploysCause {
		return ""
	}
	return model.ParseName(c.Title).Label
}

// A grouping divides the causes of a service's downtime into rows. The service's own causes never share a row with the
// causes of its dependencies.
type grouping struct {
	causes    []model.Cost
	replicas  map[rowKey][]model.Cost // by nameKey
	lowest    map[rowKey][]float64    // like replicas: the least doubled lower bound up to each replica; see firstAlike
	standsOut map[rowKey]bool         // by nameKey: the cause is too large to share a row with others of its kind
	perKind   map[rowKey]int          // the number of the other causes, by kindKey
}

// newGrouping returns a grouping of the given causes.
//
// A large cause stands out if it is at least twice the median of its kind. Otherwise it is a typical member of its row,
// so the sum hides nothing.
func newGrouping(causes []model.Cost) *grouping {
	g := &grouping{
		causes:    causes,
		replicas:  map[rowKey][]model.Cost{},
		lowest:    map[rowKey][]float64{},
		standsOut: map[rowKey]bool{},
		perKind:   map[rowKey]int{},
	}
	for _, ofKind := range lists.Group(causes, kindKey) {
		var declared []Cause
		for _, replicas := range lists.Group(ofKind, nameKey) {
			key := nameKey(replicas[0])
			g.replicas[key] = replicas
			least := math.Inf(1)
			for _, c := range replicas {
				least = min(least, 2*c.Low-c.Down)
				g.lowest[key] = append(g.lowest[key], least)
			}
			declared = append(declared, causeOf(replicas))
		}
		slices.SortFunc(declared, func(a, b Cause) int { return cmp.Compare(a.Share, b.Share) })
		median := declared[(len(declared)-1)/2]
		for _, c := range declared {
			if c.Share >= LargeShare && c.Share >= 2*median.Share {
				g.standsOut[nameKey(c.Cost)] = true
			} else {
				g.perKind[kindKey(c.Cost)] += len(c.Entries)
			}
		}
	}
	return g
}

// replicaRow returns a key that c has in common with those of its replicas that have an equal share of the downtime.
// For a scheduled maintenance, the key is the same on all components, whatever their shares.
func (g *grouping) replicaRow(c model.Cost) rowKey {
	key := nameKey(c)
	if c.Cause == model.MaintenanceCause {
		return key
	}
	if c.Simulated() {
		// Simulated shares are never equal, so the first replica with a similar share identifies the row.
		key.share = g.firstAlike(c, key).Name
	} else {
		key.share = quantity.Number(c.Share) // shares count as equal if they print the same
	}
	return key
}

// kindRow is like replicaRow, but gives one row to each kind in countedNouns that has at least minGrouped causes. A cause
// that stands out shares its row only with its replicas.
func (g *grouping) kindRow(c model.Cost) rowKey {
	switch {
	case countedNouns[c.Cause] == "":
	case g.standsOut[nameKey(c)]:
		return nameKey(c)
	case g.perKind[kindKey(c)] >= minGrouped:
		return kindKey(c)
	}
	return g.replicaRow(c)
}

// rows adds up the causes that rowOf puts into the same row. The rows are sorted by share, the largest first.
func (g *grouping) rows(rowOf func(model.Cost) rowKey) []Cause {
	var rows []Cause
	for _, entries := range lists.Group(g.causes, rowOf) {
		rows = append(rows, causeOf(entries))
	}
	markSubsets(rows)
	// Round the shares, so that rounding errors do not reorder equal rows.
	rounded := func(c Cause) float64 { return math.Round(1e9 * c.Share) }
	slices.SortStableFunc(rows, func(a, b Cause) int { return cmp.Compare(rounded(b), rounded(a)) })
	return rows
}

// markSubsets marks the rows of causes that hold only some of the replicas of a component, by setting isSubset.
func markSubsets(rows []Cause) {
	keyOf := func(c Cause) rowKey { return identityOf(c.Cost) }
	rowCount := map[rowKey]int{}
	for _, row := range rows {
		rowCount[keyOf(row)]++
	}
	for i, row := range rows {
		rows[i].isSubset = rowCount[keyOf(row)] > 1
	}
}

// firstAlike returns the first of the replicas whose simulated downtime cannot be distinguished from the downtime of c.
// That may be c itself. The replicas must be sorted by their downtime, the largest first.
func (g *grouping) firstAlike(c model.Cost, key rowKey) model.Cost {
	// Two downtimes count as alike if their confidence intervals overlap. But even equal replicas have disjoint 95 %
	// intervals now and then. So first double the distance of each bound from the estimate, which is Down.
	//
	// The replicas before c have more downtime than c, so only their lower bounds need to be compared.
	doubledHigh := 2*c.High - c.Down
	lowest := g.lowest[key]
	if i := sort.Search(len(lowest), func(i int) bool { return lowest[i] <= doubledHigh }); i < len(lowest) {
		return g.replicas[key][i]
	}
	return c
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
	sum := causeOf(entries)
	sum.Rows = count
	return sum
}

// causeOf returns one row that adds up the shares, downtimes and bounds of entries, which are causes of downtime. Its
// other fields come from the first entry, which must exist.
func causeOf(entries []model.Cost) Cause {
	row := Cause{Cost: entries[0], Entries: entries}
	for _, c := range entries[1:] {
		row.Share += c.Share
		row.Down += c.Down
		row.Low += c.Low
		row.High += c.High
	}
	return row
}

// GroupName returns the name under which a cause of the given kind is grouped. For example, "web[2]" gives "web", and
// the maintenance "patching of db" gives "patching". A link keeps its full name.
func GroupName(name, kind string) string {
	switch kind {
	case "link":
		return name
	case "maintenance":
		return model.MaintenanceOfSlot(name)
	}
	return model.Unindexed(name)
}

// Name returns what the row is about. A single cause or a maintenance gives its name, as in "pg". Several causes of
// one kind, such as bad deploys, give the largest by name. All replicas of a component give "web x 3",
// and only some of them give a name such as "web[2..3]".
func (c Cause) Name() string {
	count := len(c.Entries)
	switch {
	case count > 1 && c.isUnranked:
		return fmt.Sprintf("%d outside services", count)
	case count > 1 && countedNouns[c.Cause] != "" && !c.holdsCopies():
		return c.largestNames()
	case c.Cause == model.MaintenanceCause:
		return GroupName(c.Cost.Name, c.Cause)
	case count > 1 && c.isSubset:
		return subsetName(c.Entries)
	case count > 1:
		return fmt.Sprintf("%s x %d", commonName(c.Entries), count)
	}
	return nameOf(c.Cost)
}

// declarations counts the things that fail in a row. The copies of one declaration count once.
func (c Cause) declarations() int {
	return len(lists.UniqueBy(c.Entries, func(entry model.Cost) string { return GroupName(nameOf(entry), c.Cause) }))
}

// isWholeKind reports whether a row adds up one kind of cause over several declarations.
func (c Cause) isWholeKind() bool { return countedNouns[c.Cause] != "" && c.declarations() > 1 }

// holdsCopies reports whether the causes of a row are different copies of one declaration.
func (c Cause) holdsCopies() bool {
	return c.declarations() == 1 && len(lists.UniqueBy(c.Entries, nameOf)) == len(c.Entries)
}

// largestNames names as many causes of a row as fit, the largest first, as in "cart, pay and 6 more". If no name fits,
// it only counts them, as in "8 services". The copies of one declaration share a name.
func (c Cause) largestNames() string {
	const widest = 24
	// Compare in single precision, so that rounding errors do not reorder equal causes.
	byShare := func(a, b Cause) int { return cmp.Compare(float32(b.Share), float32(a.Share)) }
	var declarations []Cause
	for _, copies := range lists.Group(c.Entries, func(entry model.Cost) string { return model.Unindexed(nameOf(entry)) }) {
		declarations = append(declarations, causeOf(copies))
	}
	slices.SortStableFunc(declarations, byShare)
	var names []string
	for _, d := range declarations {
		name := nameOf(d.Cost)
		if len(lists.UniqueBy(d.Entries, nameOf)) > 1 {
			name = commonName(d.Entries)
		}
		names = append(names, name)
	}
	isRepeated := len(names) == 1 // such as a component that waits for several others
	for listed := min(len(names), minGrouped); listed > 0 && !isRepeated && c.Cause != model.LinkCause; listed-- {
		if text := lists.And(lists.Few(names, listed)); len(text) <= widest {
			return text
		}
	}
	return fmt.Sprintf("%d %s", len(c.Entries), countedNouns[c.Cause])
}

// subsetName names some of the replicas of a component. It writes consecutive replicas as a range, as in "web[2..3]",
// up to three others as a list, as in "web[1,4]", and any other set as a count, as in "5 of web".
func subsetName(entries []model.Cost) string {
	const mostListed = 6
	var names []string
	for _, c := range entries {
		names = append(names, nameOf(c))
	}
	indexCount := func(name string) int { return strings.Count(name, "[") }
	sameShape := len(lists.UniqueBy(names, indexCount)) == 1
	// JointName writes a range such as web[2..3]. It returns "" if the indexes have gaps.
	if sameShape && model.JointName(names) != "" {
		return model.JointName(names)
	}
	array := commonName(entries)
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

// commonName returns the name of the array that holds all entries, such as "region[1].web". If they are in different
// arrays, it returns that name without any indexes, such as "region.web".
func commonName(entries []model.Cost) string {
	name := model.Array(nameOf(entries[0]))
	for _, c := range entries {
		if model.Array(nameOf(c)) != name {
			return model.Unindexed(name)
		}
	}
	return name
}

// Kind returns the kind of the cause in words, as in "bad deploys", or the name of its failure mode. It is "" for any
// other component or failure domain.
func (c Cause) Kind() string {
	if c.isUnranked {
		return notMeasured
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

// nameOf returns the name of a cause without its kind and its failure mode.
func nameOf(c model.Cost) string {
	name, _ := model.Event{Name: c.Name, Cause: c.Cause}.NameAndKind()
	parsed := model.ParseName(name)
	if parsed.Label == c.Mode() {
		parsed.Label = ""
	}
	return parsed.String()
}

// Label returns the name followed by the kind, as in "api (bad deploys)". This is the wording of stored results,
// which must not change. To show a cause, use [Names.Cause].
func (c Cause) Label() string {
	if c.Cause == model.MaintenanceCause && c.Name() == unnamedMaintenance {
		return c.Kind()
	}
	return withDetail(c.Name(), c.Kind())
}

// Interval returns the confidence interval of the yearly downtime of a simulated cause, as in "12 min – 14 min". It is
// "" for other causes, and if a bound is negative or not finite. The interval of several entries is the sum of their
// intervals, which errs on the wide side.
func (c Cause) Interval() string {
	if !c.Simulated() || !quantity.Finite(c.Low) || !quantity.Finite(c.High) || c.Low < 0 {
		return ""
	}
	return quantity.Duration(c.Low) + " – " + quantity.Duration(c.High)
}

// Percent writes a share of a whole with one decimal, or "< 0.1 %" if a positive share would round to 0.
func Percent(share float64) string {
	if share > 0 && share < minShare/2 {
		return "< 0.1 %"
	}
	return fmt.Sprintf("%.1f %%", 100*share)
}
