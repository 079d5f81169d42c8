package compose

import (
	"cmp"
	"strings"

	"nines/model"
	"nines/model/encoding/topology"
)

// joinReplicas merges the replicas of a data store into one service. For example, if redis-2 refers to redis-1 and both
// run Redis, they hold the same data, so no caller needs both.
//
// The replica that comes first in the files is the leader, and the others are its followers. The leader gets the
// instances of its followers, and all calls from and to them.
func (r *decoder) joinReplicas() {
	leaders := r.replicaLeaders()
	if leaders == nil {
		return
	}
	leaderOf := func(s *service) *service { return cmp.Or(leaders[s], s) }

	// Add the followers' instances to their leaders, and set all calls aside.
	followers := map[*service][]string{}
	oldCalls := map[*service][]topology.Call{}
	for _, s := range r.services {
		oldCalls[s] = s.Calls
		s.Calls = nil
		s.callIndex = map[string]int{}
		if leader := leaderOf(s); leader != s {
			s.mergedAsReplica = true
			leader.Instances += s.Instances
			leader.tools += " " + s.tools
			followers[leader] = append(followers[leader], s.Name)
		}
	}
	// Add the calls again, this time between the leaders.
	for _, s := range r.services {
		if followers[s] != nil {
			s.Remark = "with " + strings.Join(followers[s], ", ")
		}
		for _, c := range oldCalls[s] {
			to := r.byName[c.To]
			if to == nil {
				to = undefinedService(c.To)
			}
			r.addCall(leaderOf(s), leaderOf(to), c)
		}
	}
}

// replicaLeaders maps each service in the files to its leader, which is the first service in its group of replicas.
// A leader maps to itself. Two data stores are in one group if they run the same known software and one calls the
// other. The result is nil if no service is a replica of another.
func (r *decoder) replicaLeaders() map[*service]*service {
	position := map[*service]int{}
	for i, s := range r.services {
		position[s] = i
	}
	groups := model.NewDisjointSets(len(r.services))
	found := false
	for i, s := range r.services {
		for _, c := range s.Calls {
			if to := r.byName[c.To]; to != nil && sameStoreSoftware(s, to) {
				groups.Join(i, position[to])
				found = true
			}
		}
	}
	if !found {
		return nil
	}
	first := map[int]*service{} // by group
	leaders := map[*service]*service{}
	for i, s := range r.services {
		group := groups.Find(i)
		if first[group] == nil {
			first[group] = s
		}
		leaders[s] = first[group]
	}
	return leaders
}

// sameStoreSoftware reports whether a and b are data stores that run the same known software, which their Title names.
func sameStoreSoftware(a, b *service) bool {
	return a.isStore && b.isStore && a.Title != "" && a.Title == b.Title
}
