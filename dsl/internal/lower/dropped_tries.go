package lower

import (
	"math"
	"slices"

	"gonum.org/v1/gonum/stat/combin"

	"nines/model"
)

// This file combines `drops` with retries. A stopping member refuses a try, which uses up one of the pool's retries.
// A caller's retry may pick another member. Members stop only while the others answer.

// A PoolDrop describes a node that drops requests while some members of a pool are stopping.
type PoolDrop struct {
	Pool     int
	Stopping int // the number of members that stop at once
}

// RetriesLosses reports whether a pool uses its retries for errors or late answers.
func (l *Graph) RetriesLosses(pool int) bool {
	n := &l.sys.Nodes[pool]
	return n.Kind == model.Pool && n.Retry+l.quickRetries[pool] > 0 && (l.errorsOf(pool).P > 0 || l.WaitsForLatency(pool))
}

// dropsAround reports whether node is a series of a pool and its drops.
func (l *Graph) dropsAround(node int) bool {
	n := &l.written[node]
	if n.Kind != model.Series || n.Name != "" || len(n.Children) != 2 {
		return false
	}
	_, drops := l.PoolDrops[n.Children[1]]
	return drops
}

// resolveDrops gives each pool that retries random losses its losses during `drops`. Until then, the node of the drops
// fails all requests. That node moves, and l.stopping records where.
func (l *Graph) resolveDrops() {
	for node, n := range l.written {
		d, drops := l.PoolDrops[node]
		if !drops {
			continue
		}
		l.stopping[node] = node
		if !l.RetriesLosses(d.Pool) {
			continue
		}
		moved := l.add(n, n.Pos)
		l.sys.Deploys[n.Deploys].Service = moved
		l.stopping[node] = moved
		plain := lossyCall{own: model.Call{Network: model.None}, sources: l.lossOf(d.Pool, nil)}
		call := model.NewNode(model.Called, d.Pool)
		call.Call = new(l.leastLoss(plain))
		if plain.sources == nil {
			call = model.NewNode(model.Series, d.Pool)
		}
		series := model.NewNode(model.Series, l.addDropLoss(node, plain, l.add(call, n.Pos)))
		series.Pos = n.Pos
		series.View = &model.View{Of: moved}
		l.sys.Nodes[node] = series
	}
}

// addDropLoss adds a node that fails the requests of a call that fail only because of the drops at node, and returns it.
// attempt is one attempt of that call.
func (l *Graph) addDropLoss(node int, attempt lossyCall, call int) int {
	d := l.PoolDrops[node]
	pool := l.sys.Nodes[d.Pool]
	pos := l.written[node].Pos
	attempts := 1.0
	if c := l.sys.Nodes[call].Call; c != nil {
		attempts += float64(c.Retry)
	}
	refused := DroppedShare(len(pool.Children), d.Stopping, pool.Retry+pool.Reconnects)

	// usual and during are the shares of the attempts that succeed, without and with stopping members.
	whole := attempt.own
	further := refused
	for _, source := range attempt.sources {
		addLoss(&whole, source.byTries[len(source.byTries)-1])
		if source.node == d.Pool && source.tries > 1 {
			further = furtherShare(l.throughAlone(source.byTries[len(source.byTries)-1]), l.throughWhileStopping(source, d))
		}
	}
	usual := l.sys.Through(&whole)
	during := usual
	if further.P > 0 {
		during = usual.And(further.Not())
	}
	failed := furtherShare(anyOf(usual, attempts), anyOf(during, attempts)).P

	// The node stopping fails only some requests, so express both losses as shares of those.
	stopping := l.stopping[node]
	hit := l.sys.Deploys[l.sys.Nodes[stopping].Deploys].Hits.P
	alwaysRefused := math.Pow(refused.P, attempts) / hit
	rest := l.add(model.NewNode(model.Series), pos)
	if atRandom := (failed/hit - alwaysRefused) / (1 - alwaysRefused); atRandom > ShareTolerance*alwaysRefused {
		loss := l.addCallLike(call, l.lossLike(whole, model.ProbOf(min(1, atRandom))))
		rest = l.add(KOfN(1, []int{stopping, loss}), pos)
	}
	if alwaysRefused == 0 {
		return rest
	}
	mix := model.NewNode(model.Mix, stopping, rest)
	mix.Shares = []model.Prob{model.ProbOf(alwaysRefused), model.ProbOf(alwaysRefused).Not()}
	return l.add(mix, pos)
}

// anyOf returns the probability that at least one of several independent attempts succeeds.
func anyOf(one model.Prob, attempts float64) model.Prob {
	allFail := math.Pow(one.Q, attempts)
	if one.Q > 0.5 { // the complement has the more accurate digits
		return model.Prob{P: -math.Expm1(attempts * math.Log1p(-one.P)), Q: allFail}
	}
	return model.Prob{P: 1 - allFail, Q: allFail}
}

// throughWhileStopping returns the share of the requests that the pool s serves during the drops d. The number of tries
// that go to answering members has a hypergeometric distribution.
func (l *Graph) throughWhileStopping(s lossSource, d PoolDrop) model.Prob {
	size := len(l.sys.Nodes[s.node].Children)
	logChoose := func(n, k int) float64 { return combin.LogGeneralizedBinomial(float64(n), float64(k)) }
	byReached := []model.Prob{{Q: 1}}
	for _, loss := range s.byTries {
		byReached = append(byReached, l.throughAlone(loss))
	}
	byReached = append(byReached, slices.Repeat([]model.Prob{{P: 1}}, s.tries-len(s.byTries))...)
	var through model.Prob
	for reached := max(0, s.tries-d.Stopping); reached <= min(s.tries, size-d.Stopping); reached++ {
		chance := math.Exp(logChoose(size-d.Stopping, reached) + logChoose(d.Stopping, s.tries-reached) -
			logChoose(size, s.tries))
		through.P += chance * byReached[reached].P
		through.Q += chance * byReached[reached].Q
	}
	return through
}

// DroppedShare returns the share of requests that a pool of size members loses, after retries, while it still sends
// requests to the given number of members that are shutting down.
func DroppedShare(size, leaving, retry int) model.Prob {
	// The leaving members count as Lost, which means that they have failed but still get requests.
	members := model.Tally{Up: size - leaving, Lost: leaving}
	// Only the misdirected requests matter here, so evaluate a pool with the same retries that needs just one member.
	poolOfAny := model.Node{Kind: model.Pool, K: 1, Retry: retry}
	requests := poolOfAny.Group(members)
	unanswered, successful := requests.None, requests.OK
	return model.Prob{P: unanswered, Q: successful}
}
