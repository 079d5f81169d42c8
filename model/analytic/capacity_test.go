package analytic_test

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"nines/model"
	"nines/model/analytic"
	"nines/model/modeltest"
)

// A callGraph is a random model of services with demands and capacities. This file computes its loads from the rules in
// docs/language/capacity.md. The reference interpreter cannot check loads, since it gets them from the model.System.
type callGraph struct {
	*rand.Rand
	servers      []*server
	dependencies []*dependency
}

// A server answers requests: a component, a pool of equal ones, or a service.
type server struct {
	name         string
	members      int     // the number of members, or 0 for a service
	down         float64 // the unavailability of a member
	capacity     float64 // the capacity of a member or of the service, or 0 if unlimited
	demand       float64 // the demand that a service declares, or 0
	dependencies []*dependency
	up           int  // the number of members that are up in the current state
	kept         bool // the current request is not shed
}

// A dependency is what a service needs, calls or uses.
type dependency struct {
	name     string
	how      string // "needs", "uses", "mix", "else", "calls", "via"
	of       []*server
	share    int     // the percentage of a mix, a fallback or a cache
	demand   float64 // the demand that the dependency declares, or 0
	retry    int
	cached   bool // the cache before it is up in the current state
	succeeds bool // the random outcome for the current request; see success
}

// newCallGraph returns a random graph of four components or pools and three to five services. The test uses it as a
// reference model of requests, demands and capacities.
func newCallGraph(seed uint64) *callGraph {
	m := &callGraph{Rand: rand.New(rand.NewPCG(seed, 3))}
	// rate returns 0, which means no limit or no demand, two times out of three.
	rate := func() float64 { return float64(m.IntN(3) / 2 * (10 + m.IntN(300))) }
	for i := range 4 {
		m.servers = append(m.servers, &server{
			name:     fmt.Sprint("part", i),
			members:  1 + i/2*m.IntN(3),
			down:     0.25 * float64(i%2),
			capacity: float64(m.IntN(5) * 50),
		})
	}
	for i := range 3 + m.IntN(3) {
		s := &server{name: fmt.Sprint("service", i), capacity: rate(), demand: rate()}
		for range 1 + m.IntN(3) {
			m.depend(s)
		}
		m.servers = append(m.servers, s)
	}
	for _, s := range m.servers {
		other := m.servers[m.IntN(len(m.servers))]
		if s.members == 0 && other.demand > 0 && other != s {
			// This may create a dependency cycle.
			s.dependencies = append(s.dependencies, &dependency{how: "uses", of: []*server{other}})
		}
	}
	return m
}

// depend gives the service s a random dependency on servers that were created before it.
func (m *callGraph) depend(s *server) {
	a := &dependency{
		name:   fmt.Sprint("cache", len(m.dependencies)),
		how:    "needs",
		demand: float64(m.IntN(3) / 2 * (10 + m.IntN(90))),
		share:  25,
		retry:  m.IntN(3),
	}
	if len(m.dependencies) < 6 {
		a.how = []string{"needs", "uses", "mix", "else", "calls", "via"}[m.IntN(6)]
	}
	for _, i := range m.Perm(len(m.servers))[:2] {
		a.of = append(a.of, m.servers[i])
	}
	if a.how != "mix" && a.how != "else" {
		a.of = a.of[:1]
	}
	s.dependencies = append(s.dependencies, a)
	m.dependencies = append(m.dependencies, a)
}

// String returns the source of the model, with the servers in a random order.
func (m *callGraph) String() string {
	text := "network wan { loss 20% }\ncomponent redis { unavailability 10% }\n"
	rate := func(word string, r float64) string {
		if r == 0 {
			return ""
		}
		return fmt.Sprintf(" %s %g rps", word, r)
	}
	for _, i := range m.Perm(len(m.servers)) {
		s := m.servers[i]
		switch s.members {
		case 0:
			text += fmt.Sprintf("service %s {%s%s", s.name, rate("demand", s.demand), rate("capacity", s.capacity))
			for _, a := range s.dependencies {
				text += " " + a.String() + rate("demand", a.demand)
			}
			text += " }\n"
		case 1:
			text += fmt.Sprintf("component %s { unavailability %g%s }\n", s.name, s.down, rate("capacity", s.capacity))
		default:
			text += fmt.Sprintf("component %s-one { unavailability %g%s }\n", s.name, s.down, rate("capacity", s.capacity))
			text += fmt.Sprintf("pool %s { %[1]s-one x %d }\n", s.name, s.members)
		}
	}
	for _, a := range m.dependencies {
		if a.how == "via" {
			text += fmt.Sprintf("cache %s { redis x 1 hit %d%% before %s }\n", a.name, a.share, a.of[0].name)
		}
	}
	return text
}

// String returns the clause that declares the dependency in a service.
func (a *dependency) String() string {
	switch a.how {
	case "mix":
		return fmt.Sprintf("needs mix(%d%% %s, %d%% %s)", a.share, a.of[0].name, 100-a.share, a.of[1].name)
	case "else":
		return fmt.Sprintf("needs %s else %s covers %d%%", a.of[0].name, a.of[1].name, a.share)
	case "calls":
		return fmt.Sprintf("calls %s retry %d over wan", a.of[0].name, a.retry)
	case "via":
		return fmt.Sprintf("needs %s via %s", a.of[0].name, a.name)
	}
	return a.how + " " + a.of[0].name
}

// A route is one way by which requests reach a server.
type route struct {
	rate       float64   // per second, if no first side answers
	firstSides []*server // of the fallbacks on the way
	limits     []*server // the services with a capacity on the way
}

// routes lists the ways by which requests reach a server: its own demand, or else the requests of all its callers.
func (m *callGraph) routes(s *server) (all []route) {
	if s.demand > 0 {
		return []route{{rate: s.demand}}
	}
	for _, user := range m.servers {
		listed := false // A dependency that is simply listed twice gets each request once.
		for _, a := range user.dependencies {
			side := slices.Index(a.of, s)
			isPlain := (a.how == "needs" || a.how == "uses") && a.demand == 0
			if side < 0 || isPlain && listed {
				continue
			}
			listed = listed || isPlain
			arriving := []route{{rate: a.demand}}
			if a.demand == 0 {
				arriving = m.routes(user)
			}
			for _, r := range arriving {
				r.rate *= a.passes(side)
				if a.demand == 0 && user.capacity > 0 {
					r.limits = append(slices.Clone(r.limits), user)
				}
				if a.how == "else" && side == 1 {
					r.firstSides = append(slices.Clone(r.firstSides), a.of[0])
				}
				all = append(all, r)
			}
		}
	}
	return all
}

// settle returns the share of its requests that each server has the capacity for in the current state. It starts with
// nothing rejected, and recalculates the loads until they stay the same.
func (m *callGraph) settle() map[*server]float64 {
	kept := map[*server]float64{}
	for _, s := range m.servers {
		kept[s] = 1
	}
	for changed := true; changed; {
		changed = false
		for _, s := range m.servers {
			if s.capacity == 0 {
				continue
			}
			old := kept[s]
			kept[s] = 1 // The requests that s rejects do not load it again.
			if load := m.load(s, kept); load > 0 {
				// A service has no members, and its capacity counts once. Otherwise it counts for each member that is up.
				kept[s] = min(1, s.capacity*float64(max(s.up, 1-s.members))/load)
			}
			changed = changed || math.Abs(kept[s]-old) > 1e-14
		}
	}
	return kept
}

// load returns the requests per second that reach a server, if each server keeps the given share of its requests.
func (m *callGraph) load(s *server, kept map[*server]float64) float64 {
	load := 0.0
	for _, r := range m.routes(s) {
		for _, limit := range r.limits {
			r.rate *= kept[limit]
		}
		m.requestsTo(r.firstSides, kept, func(p float64) {
			if !slices.ContainsFunc(r.firstSides, (*server).answers) {
				load += r.rate * p
			}
		})
	}
	return load
}

// The network loses a fifth of the messages. A try fails if the request or the answer is lost.
const (
	arrives = 0.8
	fails   = 1 - 0.8*0.8
)

// passes returns how many requests reach a.of[side] for each request that the calling service gets. For a mix, that is
// the share of that side, and for a fallback the share that it covers. For a call, it is the mean number of tries that
// arrive, and behind a cache the share of misses. Otherwise it is 1.
func (a *dependency) passes(side int) float64 {
	share := float64(a.share) / 100
	switch {
	case a.how == "mix":
		return math.Abs(float64(side) - share)
	case a.how == "else" && side == 1:
		return share
	case a.how == "calls":
		return arrives * (1 - math.Pow(fails, float64(a.retry+1))) / (1 - fails)
	case a.how == "via" && a.cached:
		return 1 - share
	}
	return 1
}

// success returns the probability that a.succeeds is true for a request: it takes the first side of a mix, a fallback
// covers it, a call gets through, or it hits a cache.
func (a *dependency) success() float64 {
	switch a.how {
	case "needs", "uses":
		return 1
	case "calls":
		return 1 - math.Pow(fails, float64(a.retry+1))
	}
	return float64(a.share) / 100
}

// answers reports whether s answers the current request in the current state.
func (s *server) answers() bool {
	unanswered := func(a *dependency) bool { return !a.answered() }
	return s.kept && (s.members == 0 || s.up > 0) && !slices.ContainsFunc(s.dependencies, unanswered)
}

// answered reports whether the dependency lets the current request succeed in the current state.
func (a *dependency) answered() bool {
	switch a.how {
	case "uses":
		return true
	case "mix":
		return a.succeeds && a.of[0].answers() || !a.succeeds && a.of[1].answers()
	case "else":
		return a.of[0].answers() || a.succeeds && a.of[1].answers()
	case "calls":
		return a.succeeds && a.of[0].answers()
	case "via":
		return a.cached && a.succeeds || a.of[0].answers()
	}
	return a.of[0].answers()
}

// states sets each combination of up and down components in turn as the current state, and calls visit with its
// probability.
func (m *callGraph) states(visit func(p float64)) {
	next := func(p float64) { visit(p) }
	for _, a := range m.dependencies {
		if rest := next; a.how == "via" {
			next = func(p float64) { branch(0.9, &a.cached, p, rest) }
		}
	}
	for _, s := range m.servers {
		for range s.members {
			rest := next
			next = func(p float64) {
				var up bool
				branch(1-s.down, &up, p, func(p float64) {
					if up {
						s.up++
						defer func() { s.up-- }()
					}
					rest(p)
				})
			}
		}
	}
	next(1)
}

// requestsTo sets each combination of random outcomes in turn for a request to servers in the current state, and calls
// visit with its probability. kept is the result of settle.
func (m *callGraph) requestsTo(servers []*server, kept map[*server]float64, visit func(p float64)) {
	next := visit
	seen := map[*server]bool{}
	for open := slices.Clone(servers); len(open) > 0; open = open[1:] {
		s := open[0]
		if seen[s] {
			continue
		}
		seen[s] = true
		for _, a := range s.dependencies {
			if rest := next; a.how != "uses" {
				next = func(p float64) { branch(a.success(), &a.succeeds, p, rest) }
				open = append(open, a.of...)
			}
		}
		rest := next
		next = func(p float64) { branch(kept[s], &s.kept, p, rest) }
	}
	next(1)
}

// branch sets *outcome to true, which has the given chance, and then to false. For each value that is possible, it
// calls visit with p times the probability of that value.
func branch(chance float64, outcome *bool, p float64, visit func(p float64)) {
	*outcome = true
	if chance > 0 {
		visit(p * chance)
	}
	*outcome = false
	if chance < 1 {
		visit(p * (1 - chance))
	}
}

// TestCapacities compares the availability and the time up of random services with demands and capacities with sums
// over all states and all outcomes of a request.
func TestCapacities(t *testing.T) {
	for seed := range uint64(modeltest.Sample(modeltest.Cases(15, 60), 1000)) {
		m := newCallGraph(seed)
		text := m.String()
		sys := parse(t, text)
		right, up := map[string]float64{}, map[string]float64{}
		m.states(func(p float64) {
			fails := map[string]bool{} // by server: some request fails although no call is lost
			m.requestsTo(m.servers, m.settle(), func(q float64) {
				lost := slices.ContainsFunc(m.dependencies, func(a *dependency) bool {
					return a.how == "calls" && !a.succeeds
				})
				for _, s := range m.servers {
					if s.answers() {
						right[s.name] += p * q
					} else if !lost && q > 0 {
						fails[s.name] = true
					}
				}
			})
			for _, s := range m.servers {
				if !fails[s.name] {
					up[s.name] += p
				}
			}
		})
		for name, r := range evaluate(t, sys, analytic.Options{LongRun: true}) {
			wanted := map[model.Measure]float64{model.Availability: right[name], model.TimeUp: up[name]}
			for measure, want := range wanted {
				if got, _ := r.Find(measure); !near(got.Value, want, 1e-10) {
					t.Errorf("seed %d: %s.%s: got %v, want %v\n%s", seed, name, measure, got.Value, want, text)
				}
			}
		}
		if t.Failed() {
			return
		}
	}
}
