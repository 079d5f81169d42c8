package traces

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"nines/cmd/internal/importer/topology"
	"nines/model"
)

// This file recognizes the receivers of webhooks. As hard dependencies, they would make the downtime grow with the
// size of the sample. The limits are guesses.
const (
	mostWebhookCalls = 2   // to one host, from all services
	fewestWebhooks   = 10  // hosts that one service calls; fewer may be its payment provider and the like
	mostListedHosts  = 100 // for one service
)

// findWebhooks returns, by caller, the sorted unknown hosts that get only one or two calls in many requests, if there are
// many such hosts. The last two arguments are the results of countAnswered.
func (s *spanStore) findWebhooks(r *decoder, answered map[uint64]bool, calleeOf map[route]string) map[string][]string {
	calls := map[string]int{}           // by peer
	routes := map[route][]*spanRecord{} // with their first calls
	for x := range s.all {
		if x.hasPeer() && !answered[x.id] {
			calls[s.names[x.label]]++
			to := route{caller: s.names[x.service], peer: s.names[x.label]}
			if x.kind == client && !x.toStore && calls[to.peer] <= mostWebhookCalls {
				routes[to] = append(routes[to], x)
			}
		}
	}
	for _, set := range r.requests {
		set.compact()
	}
	isInSmallSample := func(x *spanRecord) bool {
		from := s.requestOf(x).seenBy(s.profiles[x.service]).origin
		return r.requests[s.names[x.service]].fewest(from, nil) < fewestWebhooks
	}
	services := r.tracedServices()
	hosts := map[string][]string{}
	for to, spans := range routes {
		_, isAnswered := calleeOf[to]
		isRare := calls[to.peer] <= mostWebhookCalls && to.caller != "" && !slices.ContainsFunc(spans, isInSmallSample)
		if isRare && !isAnswered && isUnknownHost(to.peer) && services.serviceAt(to.peer, to.caller) == "" {
			hosts[to.caller] = append(hosts[to.caller], to.peer)
		}
	}
	maps.DeleteFunc(hosts, func(_ string, list []string) bool { return len(list) < fewestWebhooks })
	for _, list := range hosts {
		slices.Sort(list)
	}
	return hosts
}

// isUnknownHost reports whether a peer has a public domain, and is no store or managed service.
func isUnknownHost(peer string) bool {
	host := hostOf(peer)
	return hasPublicDomain(host) && topology.Address{Host: host}.Software() == ""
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
		account.Ignore(host, "not modeled, because each gets only one or two calls")
	}
	if more := len(hosts) - mostListedHosts; more > 0 {
		account.Ignore(fmt.Sprintf("%d more", more), "too many such hosts to list")
	}
	t.Questions = append(t.Questions, topology.Question{
		Kind:    topology.UnreadItem,
		Service: account.Service,
		Subject: "the receiver of a webhook",
		Why:     account.Service + " calls many hosts only once or twice",
	})
}
