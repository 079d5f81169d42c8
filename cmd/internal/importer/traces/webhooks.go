package traces

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"nines/cmd/internal/importer/topology"
	"nines/model"
)

// This file recognizes the receivers of webhooks. As hard dependencies, they would make the downtime grow with the
// size of the sample. The limits are guesses.
const (
	webhookShare    = 0.01 // of the requests from one origin, that call a host which only URLs name
	fewWebhookCalls = 2    // to one host; so few count as rare even in a small sample
	fewestWebhooks  = 10   // hosts that one service calls; fewer may be its payment provider and the like
	mostListedHosts = 100  // for one service
)

// findWebhooks returns, by caller, the sorted unknown hosts that only a tiny share of the requests call, if there are many
// such hosts. The last two arguments are the results of countAnswered.
func (s *spanStore) findWebhooks(r *decoder, answered map[uint64]bool, calleeOf map[route]string) map[string][]string {
	type use struct {
		route
		from origin
	}
	calls := map[use]int{}
	isNeeded := map[string]bool{} // by peer
	for x := range s.all {
		if x.hasPeer() && !answered[x.id] {
			to := route{caller: s.names[x.service], peer: s.names[x.label]}
			calls[use{route: to, from: s.requestOf(x).seenBy(s.profiles[x.service]).origin}]++
			isNeeded[to.peer] = isNeeded[to.peer] || x.kind != client || x.toStore
		}
	}
	for _, set := range r.requests {
		set.compact()
	}
	routes := map[route]bool{}
	for u, n := range calls {
		requests := r.requests[u.caller].fewest(u.from, nil)
		isFew := n <= fewWebhookCalls || s.isOnlyInURLs(u.peer) && float64(n) <= webhookShare*float64(requests)
		isRare := requests >= fewestWebhooks && isFew
		isNeeded[u.peer] = isNeeded[u.peer] || !isRare
		routes[u.route] = true
	}
	services := r.tracedServices()
	hosts := map[string][]string{}
	for to := range routes {
		_, isAnswered := calleeOf[to]
		if !isNeeded[to.peer] && !isAnswered && s.isUnknownHost(to.peer) && services.serviceAt(to.peer, to.caller) == "" {
			hosts[to.caller] = append(hosts[to.caller], to.peer)
		}
	}
	maps.DeleteFunc(hosts, func(caller string, list []string) bool { return caller == "" || len(list) < fewestWebhooks })
	for _, list := range hosts {
		slices.Sort(list)
	}
	return hosts
}

// isOnlyInURLs reports whether no attribute names a peer, which is weaker evidence of a dependency.
func (s *spanStore) isOnlyInURLs(peer string) bool {
	p := s.peers[foldHost(peer)]
	return p != nil && !p.isNamed
}

// privateEndings are the usual last labels of private domains.
var privateEndings = strings.Fields(".consul .corp .home .internal .intranet .lan .local .localdomain .private")

// isUnknownHost reports whether a peer seems to be public, and is no store or managed service. A name with a long ending
// may be a pod or a Service in its namespace.
func (s *spanStore) isUnknownHost(peer string) bool {
	host := foldHost(hostOf(peer))
	isPrivate := slices.Contains(privateEndings, path.Ext(host)) || hasClusterDomain(host) || isIPOrLocalhost(host)
	isPublic := !isPrivate && (hasPublicDomain(host) || s.isOnlyInURLs(peer) && strings.Count(host, ".") > 1)
	return isPublic && topology.Address{Host: host}.Software() == ""
}

// addWebhooks lists the hosts as not modeled, and asks about them once. caller is the long name of their client.
func (b *topologyBuilder) addWebhooks(caller string, hosts []string) {
	i := b.serviceIndex(caller, model.Pos{})
	if i == notListed {
		return
	}
	t := b.topology
	t.Services[i].External = false
	account := topology.Account{Topology: t, Service: cmp.Or(b.short[caller], caller)}
	for _, host := range hosts[:min(len(hosts), mostListedHosts)] {
		account.Ignore(host, "not modeled, because each is rarely called")
	}
	if more := len(hosts) - mostListedHosts; more > 0 {
		account.Ignore(fmt.Sprintf("%d more", more), "too many such hosts to list")
	}
	t.Questions = append(t.Questions, topology.Question{
		Kind:    topology.UnreadItem,
		Service: account.Service,
		Subject: "the receiver of a webhook",
		Why:     account.Service + " calls many hosts, and each only rarely",
	})
}
