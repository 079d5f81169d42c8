package traces

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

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

// findWebhooks returns, by caller, the sorted unknown hosts that get only one or two calls, if there are many. The last
// two arguments are the results of countAnswered.
func (s *spanStore) findWebhooks(services directory, answered map[uint64]bool, calleeOf map[route]string) map[string][]string {
	calls := map[string]int{} // by peer
	routes := map[route]bool{}
	for x := range s.all {
		if x.hasPeer() && !answered[x.id] {
			calls[s.names[x.label]]++
			if x.kind == client && !x.toStore {
				routes[route{caller: s.names[x.service], peer: s.names[x.label]}] = true
			}
		}
	}
	hosts := map[string][]string{}
	for to := range routes {
		_, isAnswered := calleeOf[to]
		isRare := calls[to.peer] <= mostWebhookCalls && to.caller != ""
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

// isUnknownHost reports whether a peer has a domain outside the cluster, and is no store or managed service.
func isUnknownHost(peer string) bool {
	host := hostOf(peer)
	hasDomain := strings.Contains(host, ".") && !strings.Contains(host+".", ".svc.") && !isIPOrLocalhost(host)
	return hasDomain && topology.Address{Host: host}.Software() == ""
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
