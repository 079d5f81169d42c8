package compose

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"nines/model"
	"nines/model/encoding/topology"
)

const waiting = "depends_on"

// findCalls finds out which services call which.
func (r *decoder) findCalls() {
	users := map[model.Pos]int{}    // services that have a variable, by where it is
	general := map[model.Pos]bool{} // not only stores do
	for _, s := range r.services {
		for _, v := range s.environment {
			users[v.at]++
			general[v.at] = general[v.at] || !s.store
		}
	}
	for _, s := range r.services {
		if s.leftOut != "" || r.Failed {
			continue
		}
		for _, v := range s.environment {
			if s.store && general[v.at] && users[v.at] > 1 {
				continue // it is there for the others
			}
			doubt := ""
			if n := users[v.at]; n > 1 {
				doubt = fmt.Sprintf("found in a setting that %d services share", n)
			}
			r.callAll(s, topology.Addresses(v.name, v.value), topology.Call{Source: v.name, Doubt: doubt, Pos: v.at})
		}
		if s.network != nil {
			r.call(s, s.network, topology.Call{Source: "network_mode", Pos: s.Pos})
		}
		r.readArguments(s, "entrypoint")
		r.readArguments(s, "command")
		r.readConfigs(s)
		for _, to := range r.routed {
			byVariable := to.route.name == virtualHost
			if byVariable && s.Title == "nginx" || !byVariable && s.Title == "Traefik" {
				r.call(s, to, topology.Call{Source: to.route.name, Pos: to.route.at})
			}
		}
		sure := slices.ContainsFunc(s.Calls, func(c topology.Call) bool { return c.Doubt == "" })
		handsOn := s.proxy || s.Entry != "" && !sure
		for _, name := range s.waits {
			to := r.index[name]
			if i, known := s.calls[name]; known && to != nil && s.Calls[i].Source != waiting {
				s.Calls[i].Doubt = "" // there are two signs of it
			} else if to != nil && (to.store || to.pooler || handsOn) {
				r.call(s, to, topology.Call{Source: waiting, Doubt: "listed in depends_on, but no setting has its address", Pos: s.Pos})
			}
		}
		for _, to := range s.linked {
			r.call(s, to, topology.Call{Source: "links", Doubt: "listed in links, but no setting has its address", Pos: s.Pos})
		}
	}
}

// readArguments finds addresses in a command: a list of words, or a text that a shell divides.
func (r *decoder) readArguments(s *service, key string) {
	for _, l := range slices.Backward(s.values(key)) {
		n, flag := l.Node, ""
		for _, item := range each(n) {
			words := []string{r.text(l.project, item)}
			if n.IsText() {
				words = strings.Fields(words[0])
			}
			for _, word := range words {
				addresses := topology.Addresses(flag, word)
				for i := range addresses { // they may be the names of anything, unless they are known
					addresses[i].Certain = false
				}
				r.callAll(s, addresses, topology.Call{Source: cmp.Or(flag, key), Pos: item.Pos()})
				if flag = ""; strings.HasPrefix(word, "-") && !strings.Contains(word, "=") {
					flag = word
				}
			}
		}
		return // one layer replaces what those before say
	}
}

// callAll adds calls to addresses that a setting names.
func (r *decoder) callAll(s *service, addresses []topology.Address, call topology.Call) {
	for _, a := range addresses {
		call, to := call, r.hosts[a.Host]
		if linked := s.links[a.Host]; linked != nil {
			to = []*service{linked}
		}
		call.Group = a.Group
		switch {
		case a.For == topology.Watch:
			s.watched++
			continue
		case a.For == topology.Tell:
			call.Doubt = cmp.Or(call.Doubt, "it may only receive telemetry")
		case a.For == topology.Mention:
			to = slices.DeleteFunc(slices.Clone(to), func(to *service) bool { return !to.store && !to.pooler })
			call.Doubt = cmp.Or(call.Doubt, "a setting mentions its name, but not as an address")
		}
		switch {
		case len(to) > 1:
			call.Doubt = "several services have the name " + a.Host
		case to == nil && a.Certain && a.Software() != "":
			to = []*service{r.external(a, call.Pos)}
		case to == nil && a.Certain && topology.SoftwareOf(a.Host, "").LeftOut == "":
			call.Doubt = "not defined in the files"
			to = []*service{{Service: topology.Service{Name: a.Host}}}
		}
		for _, to := range to {
			r.call(s, to, call)
		}
	}
}

// call adds one, or what is surer than what is known of it.
func (r *decoder) call(s, to *service, call topology.Call) {
	if s == to || to.leftOut != "" || !r.spend(overhead, call.Pos) {
		return
	}
	call.To, call.Optional = to.Name, to.optional
	if i, known := s.calls[to.Name]; !known {
		s.calls[to.Name] = len(s.Calls)
		s.Calls = append(s.Calls, call)
	} else if call.Doubt == "" && s.Calls[i].Doubt != "" {
		s.Calls[i] = call
	}
}

// findRoutes finds out what a gateway needs. A request takes one of its routes, so those are needed by which other
// services call by the gateway, as their settings say, and it answers without the others.
func (r *decoder) findRoutes() {
	const several = 3
	for _, gateway := range r.services {
		if !gateway.proxy || len(gateway.routes) < several || r.Failed {
			continue
		}
		taken := map[string]bool{}
		for _, s := range r.services {
			if i, calls := s.calls[gateway.Name]; calls {
				for _, word := range topology.Words(s.Calls[i].Source) {
					taken[word] = true
				}
			}
		}
		needed := slices.ContainsFunc(gateway.Calls, func(c topology.Call) bool { return gateway.routes[c.To] && taken[strings.ToLower(c.To)] })
		for i := range gateway.Calls {
			if c := &gateway.Calls[i]; gateway.routes[c.To] && !taken[strings.ToLower(c.To)] {
				c.Optional = c.Optional || needed
				c.Doubt = cmp.Or(c.Doubt, "only one of several routes leads to it")
			}
		}
	}
}

// external is what runs at a host that the files do not declare: a managed service, or a store.
func (r *decoder) external(a topology.Address, at model.Pos) *service {
	name, _, _ := strings.Cut(a.Host, ".")
	if r.index[name] != nil {
		name = a.Host
	}
	remark := a.Host
	if topology.Managed(a.Host) == "" {
		remark = topology.NotHere(topology.Compose)
	}
	s := &service{Service: topology.Service{Name: name, Title: a.Software(), Pos: at, Instances: 1, External: true, Remark: remark}}
	r.outside = append(r.outside, s)
	r.hosts[a.Host] = []*service{s}
	r.index[name] = s
	return s
}
