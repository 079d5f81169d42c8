package analytic_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"nines/dsl"
	"nines/model"
	"nines/model/analytic"
	"nines/model/markov"
	"nines/model/modeltest"
)

// A yard is a random standby or pool with a crew, a spare part and failures that
// strike several of them at one moment. Its chain is made by what dsl/LANGUAGE.md says,
// without the engine's next-state rule.
type yard struct {
	things  []thing // the members, the spare part, the zones of the members
	members int
	pool    bool
	waits   float64 // speed at which members that wait fail
	detect  float64 // of the standby, s; 0: at once
	change  float64 // a switch, s; 0: at once
	blows   []blow
	list    []int // of the crew
	crew    int
}

type thing struct {
	name   string
	zone   int // index, 0: none
	faults []fault
}

type fault struct{ every, detect, repair float64 }

// A blow makes things fail together, each in one of its faults.
type blow struct {
	every, each float64
	faults      map[int]int // by thing
}

// A scene is a state of a yard.
type scene struct {
	at        [6]int8 // 0: up; 2f+1 by a fault f that nobody has noticed, 2f+2 by one that is known
	queue     [6]int8 // things that are being repaired or wait for it, counted from 1
	phase     phase
	active    int8 // the last member tried, where none is
	candidate int8
}

type phase int8

const (
	served phase = iota
	unseen
	switching
	nobody
)

func (y *yard) knownDown(s *scene, i int) bool {
	zone := y.things[i].zone
	return zone > 0 && s.at[zone] > 0 || s.at[i] > 0 && s.at[i]%2 == 0
}

func (y *yard) answers(s *scene, i int) bool { return s.at[i] == 0 && !y.knownDown(s, i) }

// fail lets things fail at one moment.
func (y *yard) fail(s *scene, faults map[int]int) {
	for i, f := range faults {
		s.at[i] = int8(2*f + 1)
	}
	for _, i := range append(slices.Clone(y.list), y.unlisted()...) { // the crew takes them in the order of its list
		if f, fails := faults[i]; fails && y.things[i].faults[f].detect == 0 {
			y.know(s, i)
		}
	}
	y.follow(s, model.None)
}

func (y *yard) unlisted() []int {
	var rest []int
	for i := range y.things {
		if !slices.Contains(y.list, i) {
			rest = append(rest, i)
		}
	}
	return rest
}

// know makes a failure known.
func (y *yard) know(s *scene, i int) {
	s.at[i]++
	if slices.Contains(y.list, i) {
		s.queue[slices.Index(s.queue[:], 0)] = int8(i + 1)
	}
}

func (y *yard) mend(s *scene, i int) {
	s.at[i] = 0
	if k := slices.Index(s.queue[:], int8(i+1)); k >= 0 {
		copy(s.queue[k:], s.queue[k+1:])
		s.queue[len(s.queue)-1] = 0
	}
	y.follow(s, model.None)
}

// follow is what the standby does about a change; found is a thing whose failure
// has just been detected.
func (y *yard) follow(s *scene, found int) {
	active := int(s.active)
	switch {
	case y.pool:
	case s.phase == nobody:
		y.promote(s)
	case s.phase == switching:
	case y.answers(s, active):
		s.phase = served
	case found == active, y.knownDown(s, active) && y.detect == 0:
		y.promote(s)
	case y.knownDown(s, active):
		s.phase = unseen
	}
}

func (y *yard) promote(s *scene) {
	for step := range y.members {
		next := (int(s.active) + 1 + step) % y.members
		if y.knownDown(s, next) {
			continue
		}
		s.phase, s.candidate = switching, int8(next)
		if y.change == 0 {
			y.look(s)
		}
		return
	}
	s.phase, s.candidate = nobody, 0
}

// look ends a switch.
func (y *yard) look(s *scene) {
	s.active, s.candidate = s.candidate, 0
	if y.answers(s, int(s.active)) {
		s.phase = served
		return
	}
	if s.at[s.active]%2 == 1 {
		y.know(s, int(s.active))
	}
	y.promote(s)
}

// moves visits what may follow a scene.
func (y *yard) moves(from scene, visit func(to scene, rate float64)) {
	then := func(mean float64, change func(s *scene)) {
		s := from
		change(&s)
		visit(s, 1/mean)
	}
	speed := func(i int) float64 {
		if i < y.members && !y.pool && (from.phase > unseen || int(from.active) != i) {
			return y.waits
		}
		return 1
	}
	for i, t := range y.things {
		turn := slices.Index(from.queue[:], int8(i+1))
		f := t.faults[max(0, from.at[i]-1)/2]
		switch {
		case from.at[i] == 0:
			for k, f := range t.faults {
				if f.every > 0 && speed(i) > 0 {
					then(f.every/speed(i), func(s *scene) { y.fail(s, map[int]int{i: k}) })
				}
			}
		case from.at[i]%2 == 1:
			then(f.detect, func(s *scene) { y.know(s, i); y.follow(s, i) })
		case turn < y.crew: // or nobody has to come
			then(f.repair, func(s *scene) { y.mend(s, i) })
		}
	}
	for _, b := range y.blows {
		for set := range 1 << len(y.things) {
			chance, faults := 1/b.every, map[int]int{}
			for i := range y.things {
				f, struck := b.faults[i]
				hit := set>>i&1 == 1
				switch {
				case !struck || from.at[i] > 0:
					if hit {
						chance = 0
					}
				case hit:
					chance *= b.each * speed(i)
					faults[i] = f
				default:
					chance *= 1 - b.each*speed(i)
				}
			}
			if chance > 0 && len(faults) > 0 {
				then(1/chance, func(s *scene) { y.fail(s, faults) })
			}
		}
	}
	switch from.phase {
	case unseen:
		then(y.detect, y.promote)
	case switching:
		then(y.change, y.look)
	}
}

// figures of the group, and of it with the spare part beside it.
func (y *yard) figures(t *testing.T) (f [2]figures, states int) {
	t.Helper()
	space, err := markov.Explore(scene{}, y.moves, markov.Options{})
	if err != nil {
		t.Fatal(err)
	}
	steady, err := space.Chain.Steady(nil, markov.Options{})
	if err != nil {
		t.Fatal(err)
	}
	up := func(s scene) [2]bool {
		group := s.phase <= unseen && y.answers(&s, int(s.active))
		for i := range y.members {
			group = group || y.pool && y.answers(&s, i)
		}
		return [2]bool{group, group || y.answers(&s, y.members)}
	}
	for i, s := range space.States {
		for k, is := range up(s) {
			if !is {
				f[k].down += steady.Prob[i]
				continue
			}
			y.moves(s, func(to scene, rate float64) {
				if !up(to)[k] {
					f[k].outages += steady.Prob[i] * rate * model.Year
				}
			})
		}
	}
	return f, space.Len()
}

func newYard(seed uint64) (y *yard, text string) {
	r := rand.New(rand.NewPCG(seed, 5))
	time := func(scale float64) float64 { return float64(int(scale * (1 + 2*r.Float64()))) }
	maybe := func(scale float64) float64 { return time(scale) * float64(r.IntN(2)) }
	up := []float64{500, 20000}[seed%2]
	y = &yard{members: 2, pool: r.IntN(3) == 0, waits: []float64{1, 1, 0.5, 0}[r.IntN(4)], detect: maybe(20), change: maybe(10), crew: 1}
	member := []fault{{time(up), 0, time(50)}, {time(up), maybe(30), time(40)}}[:1+r.IntN(2)]
	zones := r.IntN(2) * 2
	if zones == 0 && len(member) == 1 || y.pool {
		y.members += r.IntN(2)
	}
	for i := range y.members {
		t := thing{name: fmt.Sprintf("g.c[%d]", i+1), faults: slices.Clone(member)}
		if zones > 0 {
			t.zone = y.members + 1 + i%zones
		}
		y.things = append(y.things, t)
	}
	y.things = append(y.things, thing{name: "d", faults: []fault{{time(up), 0, time(60)}}})
	for i := range zones {
		y.things = append(y.things, thing{name: fmt.Sprintf("z[%d]", i+1), faults: []fault{{2 * up, 0, 30}}})
	}
	var b strings.Builder
	b.WriteString("component c {")
	for _, f := range member {
		fmt.Fprintf(&b, " fails silent every %gs detect %gs repair %gs", f.every, f.detect, f.repair)
	}
	fmt.Fprintf(&b, " }\ncomponent d { fails every %gs repair %gs }\n", y.things[y.members].faults[0].every, y.things[y.members].faults[0].repair)
	place := ""
	if zones > 0 {
		place = " in z"
		fmt.Fprintf(&b, "domain z[%d] { fails every %gs repair 30s }\n", zones, 2*up)
	}
	if y.pool {
		fmt.Fprintf(&b, "pool g { c x %d%s }\n", y.members, place)
	} else {
		fmt.Fprintf(&b, "standby g { c x %d%s warm %g%% detect %gs switch %gs }\n", y.members, place, 100*y.waits, y.detect, y.change)
	}
	if r.IntN(2) == 0 {
		b.WriteString("common cause 40% among g.c\n")
		for k, f := range member {
			common := blow{every: f.every / 0.4, each: 1, faults: map[int]int{}}
			for i := range y.members {
				common.faults[i] = k
				y.things[i].faults[k].every = f.every / 0.6
			}
			y.blows = append(y.blows, common)
		}
	} else {
		shock := blow{every: time(up), each: []float64{0.5, 1}[r.IntN(2)], faults: map[int]int{}}
		repair := time(70)
		for i := range y.members + 1 {
			shock.faults[i] = len(y.things[i].faults)
			y.things[i].faults = append(y.things[i].faults, fault{0, 0, repair})
		}
		y.blows = append(y.blows, shock)
		fmt.Fprintf(&b, "shock every %gs hits d, g.c each %g%% repair %gs\n", shock.every, 100*shock.each, repair)
	}
	y.list = r.Perm(y.members + 1)
	var names []string
	for _, i := range y.list {
		names = append(names, y.things[i].name)
	}
	fmt.Fprintf(&b, "crew k x 1 { repairs %s }\nsystem alone = g up at 0.01%%\nsystem beside = any of (g, d) up at 0.01%%\n", strings.Join(names, ", "))
	return y, b.String()
}

// downOrOutages is a measure, and of the time up what is missing.
func downOrOutages(r model.Result, m model.Measure) model.Value {
	v, _ := r.Find(m)
	if m == model.TimeUp {
		return v.Not()
	}
	return v
}

// TestSimultaneousFailures holds groups whose parts fail at one moment against
// the chain of all states, and so the bounds where too few states are allowed.
func TestSimultaneousFailures(t *testing.T) {
	bounded := 0
	for seed := range uint64(modeltest.Cases(30, 400)) {
		y, text := newYard(seed)
		sys, list := dsl.Load("", []byte(text), dsl.Options{})
		if sys == nil {
			t.Fatalf("seed %d: %v\n%s", seed, list, text)
		}
		exact, _, err := analytic.Evaluate(t.Context(), sys, analytic.Options{LongRun: true})
		if err != nil {
			t.Fatal(err)
		}
		want, states := y.figures(t)
		few, _, _ := analytic.Evaluate(t.Context(), sys, analytic.Options{LongRun: true, MaxStates: states / 2}) // may be too few for any
		for k, want := range want {
			name := exact[k].Target.Name
			for m, want := range map[model.Measure]float64{model.TimeUp: want.down, model.Outages: want.outages} {
				if got := downOrOutages(exact[k], m); !near(got.Value, want, 1e-9) {
					t.Errorf("seed %d: %s of %s: got %v, want %v\n%s", seed, m, name, got.Value, want, text)
				}
				if few == nil {
					continue
				}
				if got := downOrOutages(few[k], m); got.Bounded {
					if bounded++; got.Low > want || got.High < want {
						t.Errorf("seed %d: %s of %s: got %v to %v, want %v\n%s", seed, m, name, got.Low, got.High, want, text)
					}
				}
			}
		}
	}
	if bounded < 10 {
		t.Errorf("only %d bounds were looked at", bounded)
	}
}
