package nodes

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"

	"nines/dsl/internal/diag"
	"nines/dsl/internal/lower"
	"nines/model"
)

// RetryStormCode is the code of the note on a capacity that fits its usual load, but not the retries of its callers.
const RetryStormCode = "N360"

// noteRetryStorms adds one note for each declared capacity that risks a retry storm at the time of its peak load. The
// nodes must be as written, and free of errors.
func (b *Builder) noteRetryStorms() {
	hasLoad := b.Traffic.HasDemand || len(b.parts.CapacityShares) > 0
	hasTimeout := slices.ContainsFunc(b.Sys.Nodes, func(n model.Node) bool {
		return !math.IsInf(policyOf(&n).timeout, 1)
	})
	if !hasLoad || !hasTimeout {
		return
	}
	g := b.newOfferGraph()
	noted := map[model.Pos]bool{} // copies of a service share one note
	for _, failedOver := range []bool{false, true} {
		for _, c := range g.peaks(failedOver) {
			name, at := b.describeCapacity(c.node)
			if !noted[at] && c.risksStorm() {
				noted[at] = true
				b.ReportAt(RetryStormCode, at, "`%s` risks %s", name, c.stormText(failedOver)).Help("%s", c.stormHelp())
			}
		}
	}
}

// peaks returns each capacity with its offered load at the time of the week when that is highest.
func (g *offerGraph) peaks(failedOver bool) []offeredCapacity {
	highest := map[int]offeredCapacity{} // by node
	for _, time := range g.demandChanges() {
		for _, c := range g.flowAt(time, failedOver).limits {
			_, offered := c.total()
			if _, before := highest[c.node].total(); offered > before {
				highest[c.node] = c
			}
		}
	}
	return slices.SortedFunc(maps.Values(highest), func(x, y offeredCapacity) int { return x.node - y.node })
}

// describeCapacity returns the name of a node that has a capacity, and the position for a note about it.
func (b *Builder) describeCapacity(node int) (name string, at model.Pos) {
	n := &b.Sys.Nodes[node]
	switch {
	case n.Kind == model.Leaf:
		return b.Sys.Parts[n.Part].Name, b.Sys.Parts[n.Part].Pos
	case n.Name == "" && !b.Graph.IsComponentGroup(node):
		return b.Sys.NameOf(node), n.Pos
	}
	return b.Graph.CapacityName(n), n.Pos
}

// risksStorm reports whether some caller has a timeout, the usual load fits and the offered load does not.
func (c offeredCapacity) risksStorm() bool {
	usual, offered := c.total()
	limit := c.capacity * (1 + lower.ShareTolerance)
	return !math.IsInf(c.shortestTimeout(), 1) && usual <= limit && offered > limit
}

// shortestTimeout returns the shortest timeout of any caller in seconds, or +Inf if none has one.
func (o offer) shortestTimeout() float64 {
	shortest := math.Inf(1)
	for _, s := range o.streams {
		shortest = min(shortest, s.timeout)
	}
	return shortest
}

// stormText returns the summary of the note, from the word after "risks".
func (c offeredCapacity) stormText(failedOver bool) string {
	fewest, most := math.Inf(1), 1.0
	hasCache := false
	for _, s := range c.streams {
		if s.uncached == 0 {
			continue
		}
		tries := math.Round(s.offered() / s.uncached)
		fewest = min(fewest, tries)
		most = max(most, tries)
		hasCache = hasCache || s.uncached > s.usual
	}
	risk := "a retry storm"
	cause := fmt.Sprintf("%.0f tries", most)
	if fewest < most {
		cause = "up to " + cause
	}
	switch {
	case most == 1:
		risk = "a lasting overload"
		cause = "an empty cache turns"
	case hasCache:
		cause += " and an empty cache turn"
	default:
		cause += " turn"
	}
	if failedOver {
		risk += " after a failover"
	}
	usual, offered := c.total()
	if c.isShare {
		return fmt.Sprintf("%s: %s its load into %s%% of the usual, and it can serve %s%%.",
			risk, cause, fourDigits(100*offered), fourDigits(100*c.capacity))
	}
	return fmt.Sprintf("%s: %s %s rps into %s rps, and it can serve %s rps.",
		risk, cause, fourDigits(usual), fourDigits(offered), fourDigits(c.capacity))
}

// stormHelp returns the help of the note. A queue that holds more than capacity times timeout delays every request
// beyond the timeout, so the server then works only on requests that their callers have given up.
func (c offeredCapacity) stormHelp() string {
	timeout := c.shortestTimeout()
	queue := fmt.Sprintf("its capacity times the timeout of %s", diag.SecondsText(timeout))
	if !c.isShare {
		queue = fmt.Sprintf("%s requests (%s)", fourDigits(math.Ceil(c.capacity*timeout)), queue)
	}
	return "The results assume a short queue, so that every overload ends with its cause. " +
		"In the real system, keep the queue below " + queue + ", or give the callers a retry budget."
}

// fourDigits returns x with four significant digits, and without an exponent.
func fourDigits(x float64) string {
	rounded, _ := strconv.ParseFloat(strconv.FormatFloat(x, 'g', 4, 64), 64)
	return strconv.FormatFloat(rounded, 'f', -1, 64)
}
