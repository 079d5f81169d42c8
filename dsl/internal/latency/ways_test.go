package latency

import (
	"math"
	"slices"
	"testing"

	"nines/dsl/internal/lower"
	"nines/model"
	"nines/model/dist"
)

func newTestFinder() *stepFinder {
	return &stepFinder{shapeOf: map[string]int{}, predicateOf: map[string]int{}}
}

// holds evaluates a predicate. isTrue decides those that do not consist of others.
func (f *stepFinder) holds(predicate int, isTrue func(model.Predicate) bool) bool {
	p := f.predicates[predicate]
	count := 0
	for _, inner := range p.Of {
		if f.holds(inner, isTrue) {
			count++
		}
	}
	switch p.Kind {
	case model.AtLeastOf:
		return count >= p.N
	case model.Negates:
		return count == 0
	}
	return isTrue(p)
}

// failing describes a request that the given nodes fail.
func failing(nodes ...int) func(model.Predicate) bool {
	return func(p model.Predicate) bool { return slices.Contains(nodes, p.Node) }
}

func (f *stepFinder) fixed(seconds float64) []int {
	return []int{f.add(model.LatencyStep{Law: dist.Fixed{Time: seconds}})}
}

// timesOf returns the time of each way that a request takes. An unknown time is infinite.
func (f *stepFinder) timesOf(ways []way, request func(model.Predicate) bool) (times []float64) {
	for _, w := range ways {
		if !f.holds(w.when, request) {
			continue
		}
		total := 0.0
		for _, step := range w.steps {
			if f.steps[step].Unknown != "" {
				total = math.Inf(1)
			} else {
				total += f.steps[step].Law.Mean()
			}
		}
		times = append(times, total)
	}
	return times
}

func TestAtLeastFoldsConstants(t *testing.T) {
	f := newTestFinder()
	of := []int{f.always(), f.fails(1), f.never(), f.fails(2)}
	for count := range len(of) + 1 {
		for _, nodes := range [][]int{nil, {1}, {2}, {1, 2}} {
			if got, want := f.holds(f.atLeast(count, of), failing(nodes...)), 1+len(nodes) >= count; got != want {
				t.Errorf("at least %d with %v: got %t", count, nodes, got)
			}
		}
	}
	if f.atLeast(1, of) != f.always() || f.atLeast(4, of) != f.never() || f.not(f.never()) != f.always() {
		t.Error("a constant predicate is not recognized")
	}
}

func TestFirstOfTakesOneWay(t *testing.T) {
	const among = 9
	f := newTestFinder()
	ways := f.firstOf(f.fails(among), []way{
		{when: f.fails(1), steps: f.fixed(5)},
		{when: f.fails(2)},
		{when: f.fails(3), steps: f.fixed(7)},
		{when: f.fails(4), steps: f.fixed(5)},
	})
	for _, test := range []struct {
		nodes []int
		want  []float64
	}{
		{nodes: []int{1, 3}},
		{nodes: []int{among}, want: []float64{0}},
		{nodes: []int{among, 1, 2, 3}, want: []float64{5}},
		{nodes: []int{among, 2, 3}, want: []float64{0}},
		{nodes: []int{among, 3, 4}, want: []float64{7}},
		{nodes: []int{among, 4}, want: []float64{5}},
	} {
		if got := f.timesOf(ways, failing(test.nodes...)); !slices.Equal(got, test.want) {
			t.Errorf("%v fail: got %v, want %v", test.nodes, got, test.want)
		}
	}
}

// Each node has a way with its number as the time, and there are too many.
func TestMergedLeavesFurtherWaysUnknown(t *testing.T) {
	f := newTestFinder()
	ways := []way{{when: f.never(), steps: f.fixed(0.5)}}
	for node := range maxWays + 3 {
		ways = append(ways, way{when: f.fails(node), steps: f.fixed(float64(node))})
	}
	const likeFirst = 1000
	ways = f.merged(append(ways, way{when: f.fails(likeFirst), steps: f.fixed(0)}))
	if len(ways) != maxWays+1 {
		t.Errorf("got %d ways, want %d", len(ways), maxWays+1)
	}
	for node, want := range map[int]float64{maxWays - 1: maxWays - 1, maxWays: math.Inf(1), maxWays + 2: math.Inf(1), likeFirst: 0} {
		if got := f.timesOf(ways, failing(node)); !slices.Equal(got, []float64{want}) {
			t.Errorf("node %d: got %v, want %g", node, got, want)
		}
	}
}

func TestSkipping(t *testing.T) {
	const large, arrival, unfollowed = 17, 100, -1
	for _, test := range []struct {
		size, arrives int
		removed, want []int
	}{
		{size: 3, arrives: 1, removed: []int{0, 2}, want: []int{1}},
		{size: 3, arrives: 1, removed: []int{1}, want: []int{2}},
		{size: 3, arrives: 1, removed: []int{1, 2}, want: []int{0}},
		{size: 3, arrives: 1, removed: []int{0, 1, 2}},
		{size: large - 1, arrives: 0, removed: []int{0, 1, 2, 3}, want: []int{4}},
		{size: large, arrives: 15, removed: []int{15, 16, 0}, want: []int{1}},
		{size: large, arrives: 15, removed: []int{15, 16, 0, 1}, want: []int{unfollowed}},
	} {
		f := newTestFinder()
		var removed, arrives, got []int
		for member := range test.size {
			removed = append(removed, f.fails(member))
			arrives = append(arrives, f.fails(arrival+member))
		}
		request := failing(append(test.removed, arrival+test.arrives)...)
		tried, isUnfollowed := f.skipping(removed, arrives)
		for member, isTried := range tried {
			if f.holds(isTried, request) {
				got = append(got, member)
			}
		}
		if f.holds(isUnfollowed, request) {
			got = append(got, unfollowed)
		}
		if !slices.Equal(got, test.want) {
			t.Errorf("%+v: got %v", test, got)
		}
	}
}

// A request can use one to three tries at a pool of four.
func TestStatesOfCallExcludeEachOther(t *testing.T) {
	f := newTestFinder()
	for tries := 1; tries <= 3; tries++ {
		isIn := f.isIn(lower.CallState{Reaches: []lower.Reach{{Members: tries, IsFewest: tries == 1, IsMost: tries == 3}}})
		for answering, want := range []int{1, 1, 2, 3, 3} {
			if got := f.holds(isIn, func(p model.Predicate) bool { return answering >= p.N }); got != (tries == want) {
				t.Errorf("%d tries while %d members answer: got %t", tries, answering, got)
			}
		}
	}
}
