package kubernetes

import (
	"regexp"
	"slices"
	"strings"

	"nines/model/encoding/internal/sentinel"
	"nines/model/encoding/topology"
)

// This file handles the sentinels that have pods of their own. They hold no data, and only tell clients the address of
// the primary. They stay in the model as a service that needs their store, because requirements may name them.

const sentinelTool = "sentinel"

var (
	// primaryAddress matches the host that a sentinel monitors or that a replica follows, outside a comment.
	primaryAddress = regexp.MustCompile(`(?im)^[ \t]*#.*|` +
		`(?:sentinel\s+monitor\s+\S+\s+|(?:replica|slave)of\s+|(?:master|primary)_host=)([\w.-]+)`)

	storeServer = regexp.MustCompile(`\b(redis|valkey)-server\b`)
)

// runsSentinel reports whether the pods of w run a sentinel, and no store beside it.
func (w *workload) runsSentinel() bool {
	image := w.main.Get("image").Text()
	command := strings.Join(slices.Concat(textsIn(w.main.Get("command")), textsIn(w.main.Get("args"))), " ")
	if !strings.Contains(w.name+image+command, sentinelTool) {
		return false
	}
	hasStore := len(w.containers()) > 1 || len(storeServer.FindAllString(command, -1)) > strings.Count(command, "--sentinel")
	return !hasStore && topology.WatcherOf(w.name, image, command, command) == sentinelTool
}

// connectSentinels turns the calls to sentinels into calls to their stores, and gives those stores their failover.
// The files must show both the store and a client, because a guessed failover could hide a miss.
func (d *decoder) connectSentinels() {
	var sentinels, stores []*pool
	for _, p := range d.pools {
		switch {
		case p.leftOut:
		case p.workloads != nil && p.workloads[0].runsSentinel():
			sentinels = append(sentinels, p)
		case slices.Contains(topology.WatchedStores(sentinelTool), p.Title):
			stores = append(stores, p)
		}
	}
	if sentinels == nil || !d.chargeWork(sentinels[0].Pos, len(sentinels)*len(d.pools)) {
		return
	}
	replicas := map[*pool][]*pool{} // by their primary
	for _, p := range stores {
		if followed := d.primariesOf(p, stores); len(followed) == 1 {
			replicas[followed[0]] = append(replicas[followed[0]], p)
		}
	}
	watchers := map[*pool][]*pool{} // by store
	for _, p := range sentinels {
		for _, store := range d.primariesOf(p, stores) {
			watchers[store] = append(watchers[store], p)
		}
	}
	for _, store := range stores {
		isClient := func(p *pool) bool {
			return !p.IsStore() && !slices.Contains(sentinels, p) && slices.ContainsFunc(watchers[store], p.calls)
		}
		if !slices.ContainsFunc(d.pools, isClient) {
			continue
		}
		for _, p := range watchers[store] {
			p.watched = append(p.watched, store)
			p.HasService = false
			p.removeCall(store)
			d.addCall(p, store.Name, topology.Call{Source: sentinelTool, Pos: p.Pos})
		}
		d.failOver(append([]*pool{store}, replicas[store]...), watchers[store])
	}
	for _, p := range d.pools {
		d.callWatchedStores(p, sentinels)
	}
}

// primariesOf returns the other stores that the settings of p name as a primary.
func (d *decoder) primariesOf(p *pool, stores []*pool) (primaries []*pool) {
	for _, m := range primaryAddress.FindAllStringSubmatch(d.settingsText(p), -1) {
		for _, store := range d.resolve(strings.ToLower(m[1]), p.namespace) {
			if store != p && slices.Contains(stores, store) && !slices.Contains(primaries, store) {
				primaries = append(primaries, store)
			}
		}
	}
	return primaries
}

// settingsText returns the images and settings of the main containers of p, and of the containers that prepare them.
func (d *decoder) settingsText(p *pool) string {
	var settings []string
	for _, w := range p.workloads {
		for _, c := range append(slices.Clone(w.podSpec.Get("initContainers").Items()), w.main) {
			settings = append(settings, c.Get("image").Text())
			settings = append(settings, d.settingsOf(w, c)...)
		}
	}
	return strings.Join(settings, "\n")
}

// failOver gives the first of the members the pods of all, if its sentinels can promote them and no client bypasses these.
func (d *decoder) failOver(members, sentinels []*pool) {
	store := members[0]
	bypasses := func(p *pool) bool {
		isClient := p.calls(store) && p.watched == nil && !slices.Contains(members, p)
		return isClient && (p.Calls[p.callIndex[store.Name]].Doubt == noDoubt || !slices.ContainsFunc(sentinels, p.calls))
	}
	if store.workloads == nil || podsIn(members) < 2 || d.sharesDisk(store) || slices.ContainsFunc(d.pools, bypasses) {
		return
	}
	settings := ""
	for _, p := range sentinels {
		settings += d.settingsText(p) + "\n"
	}
	store.Instances = podsIn(members)
	store.Remark = store.workloads[0].dataLossRemark()
	store.Agreement = topology.Independent
	store.Spread = topology.Anywhere
	if !sentinel.Apply(&store.Service, podsIn(sentinels), podsIn(sentinels), settings) {
		d.topology.Assume(store.Name, store.Name+" has no failover, because its sentinels are fewer than their quorum",
			"set the `replicas` of the sentinels to the number that you run, and import again with --update.")
		return
	}
	store.Agreement = topology.Primary
	if w := store.workloads[0]; w.podCount() == store.Instances && store.Node == "" && store.Zone == "" {
		store.Spread = d.spread(w)
	}
}

// callWatchedStores replaces the calls of p to sentinels. A client that knows only a single sentinel needs that too.
func (d *decoder) callWatchedStores(p *pool, sentinels []*pool) {
	called := slices.DeleteFunc(slices.Clone(sentinels), func(s *pool) bool { return s.watched == nil || !p.calls(s) })
	for _, s := range called {
		call := p.Calls[p.callIndex[s.Name]]
		call.Group = ""
		call.Evidence = "through other services"
		if podsIn(called) > 1 || p.IsStore() {
			p.removeCall(s)
		}
		for _, store := range s.watched {
			if store != p {
				d.addCall(p, store.Name, call)
			}
		}
	}
}

func podsIn(pools []*pool) (pods int) {
	for _, p := range pools {
		for _, w := range p.workloads {
			pods += w.podCount()
		}
	}
	return pods
}
