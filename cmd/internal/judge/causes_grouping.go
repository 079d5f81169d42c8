package judge

import (
	"cmp"
	"math"
	"slices"
	"sort"

	"nines/cmd/internal/words/lists"
	"nines/cmd/internal/words/quantity"
	"nines/model"
)

// A RowKey says which row a cause of downtime belongs to. Causes with the same key share a row.
type RowKey struct {
	own   bool   // the cause belongs to the service itself, not to a dependency
	kind  string // such as "deploys"
	name  string // see GroupName; "" in a row for a whole kind
	mode  string // the name of the failure mode, or the label of the deploys
	share string // separates replicas whose shares differ; "" in a row that ignores the shares
}

// kindKey returns the key that c has in common with all causes of its kind.
func kindKey(c model.Cost) RowKey { return RowKey{own: c.Own, kind: c.Cause, mode: c.Mode()} }

// nameKey returns the key that c has in common with its replicas.
func nameKey(c model.Cost) RowKey {
	return RowKey{own: c.Own, kind: c.Cause, name: GroupName(c.Name, c.Cause), mode: cmp.Or(c.Mode(), DeploysLabel(c))}
}

// CauseKey is like nameKey, but is the same whichever service owns c.
func CauseKey(c model.Cost) RowKey {
	c.Own = false
	return nameKey(c)
}

// DeploysLabel returns the label that tells the deploys of one service apart, such as "config". Only their title has it.
func DeploysLabel(c model.Cost) string {
	if c.Cause != model.DeploysCause {
		return ""
	}
	return model.ParseName(c.Title).Label
}

// A grouping divides the causes of a service's downtime into rows. The service's own causes never share a row with the
// causes of its dependencies.
type Grouping struct {
	causes    []model.Cost
	replicas  map[RowKey][]model.Cost // by nameKey
	lowest    map[RowKey][]float64    // like replicas: the least doubled lower bound up to each replica; see firstAlike
	standsOut map[RowKey]bool         // by nameKey: the cause is too large to share a row with others of its kind
	perKind   map[RowKey]int          // the number of the other causes, by kindKey
}

// NewGrouping returns a grouping of the given causes.
//
// A large cause stands out if it is at least twice the median of its kind. Otherwise it is a typical member of its row,
// so the sum hides nothing.
func NewGrouping(causes []model.Cost) *Grouping {
	g := &Grouping{
		causes:    causes,
		replicas:  map[RowKey][]model.Cost{},
		lowest:    map[RowKey][]float64{},
		standsOut: map[RowKey]bool{},
		perKind:   map[RowKey]int{},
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
			declared = append(declared, CauseOf(replicas))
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
func (g *Grouping) replicaRow(c model.Cost) RowKey {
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

// KindRow is like replicaRow, but gives one row to each kind in countedNouns that has at least MinGrouped causes. A cause
// that stands out shares its row only with its replicas.
func (g *Grouping) KindRow(c model.Cost) RowKey {
	switch {
	case countedNouns[c.Cause] == "":
	case g.standsOut[nameKey(c)]:
		return nameKey(c)
	case g.perKind[kindKey(c)] >= MinGrouped:
		return kindKey(c)
	}
	return g.replicaRow(c)
}

// rows adds up the causes that rowOf puts into the same row. The rows are sorted by share, the largest first.
func (g *Grouping) rows(rowOf func(model.Cost) RowKey) []Cause {
	var rows []Cause
	for _, entries := range lists.Group(g.causes, rowOf) {
		rows = append(rows, CauseOf(entries))
	}
	markSubsets(rows)
	// Round the shares, so that rounding errors do not reorder equal rows.
	rounded := func(c Cause) float64 { return math.Round(1e9 * c.Share) }
	slices.SortStableFunc(rows, func(a, b Cause) int { return cmp.Compare(rounded(b), rounded(a)) })
	return rows
}

// markSubsets marks the rows of causes that hold only some of the replicas of a component, by setting IsSubset.
func markSubsets(rows []Cause) {
	keyOf := func(c Cause) RowKey { return CauseKey(c.Cost) }
	rowCount := map[RowKey]int{}
	for _, row := range rows {
		rowCount[keyOf(row)]++
	}
	for i, row := range rows {
		rows[i].IsSubset = rowCount[keyOf(row)] > 1
	}
}

// firstAlike returns the first of the replicas whose simulated downtime cannot be distinguished from the downtime of c.
// That may be c itself. The replicas must be sorted by their downtime, the largest first.
func (g *Grouping) firstAlike(c model.Cost, key RowKey) model.Cost {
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
