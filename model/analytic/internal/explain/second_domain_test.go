package explain

import (
	"slices"
	"strings"
	"testing"

	"nines/model"
	"nines/model/internal/sketch"
)

// TestDomainLoss checks what stops a target while one zone is down.
func TestDomainLoss(t *testing.T) {
	const zone = 0
	var b *sketch.Builder
	in := func(name string) int { return b.Leaf(b.In(zone, name, sketch.Stop(100, 1))) }
	out := func(name string) int { return b.Leaf(b.Part(name, sketch.Stop(100, 1))) }
	pool := func(k int, members ...int) int { return b.Group(model.Pool, k, members...) }
	// placed returns a service that is in the zone as a whole, and owns the parts whose names begin with "own".
	placed := func(needs ...int) int {
		service := b.Service("shop", 0, needs...)
		itself := b.OwnFailures(service, sketch.Stop(100, 1))
		b.Parts[b.Nodes[itself].Part].Place = zone
		for i := range b.Parts {
			if strings.HasPrefix(b.Parts[i].Name, "own") {
				b.Parts[i].Owner = service
			}
		}
		return service
	}
	for name, c := range map[string]struct {
		root                func() int
		groups, singles     string
		stops, stopsService bool
	}{
		"singles":            {func() int { return b.Service("shop", 0, in("a"), out("b"), in("c")) }, "", "a c", true, false},
		"a shared single":    {func() int { a := in("a"); return b.Series(a, b.Leaf(b.Nodes[a].Part)) }, "", "a", true, false},
		"a spread pool":      {func() int { return pool(1, in("a"), out("b")) }, "", "", false, false},
		"a pool":             {func() int { return b.Series(pool(1, in("a"), in("b")), in("c")) }, "b", "c", true, false},
		"a pool of one":      {func() int { return pool(1, in("a")) }, "", "a", true, false},
		"all of a pool":      {func() int { return pool(2, in("a"), in("b")) }, "b", "", true, false},
		"one of three":       {func() int { return b.AtLeast(2, in("a"), out("b"), out("c")) }, "", "", false, false},
		"two of three":       {func() int { return b.AtLeast(2, out("a"), in("b"), in("c")) }, "c", "", true, false},
		"all of two":         {func() int { return b.AtLeast(2, in("a"), in("b")) }, "", "a b", true, false},
		"a fallback outside": {func() int { return b.Fallback(in("a"), out("b"), 1) }, "", "", false, false},
		"a fallback inside":  {func() int { return b.Fallback(in("a"), in("b"), 1) }, "b", "", true, false},
		"a pool of services": {func() int { return pool(1, b.Series(in("a")), b.Series(in("b"))) }, "", "", true, false},
		"the zone itself":    {func() int { in("a"); return b.Series(b.Leaf(zone)) }, "", "", true, false},
		"a whole service": {
			func() int { return placed(pool(1, out("own1"), out("own2")), out("own3"), out("a"), in("b")) },
			"own2", "own3 b", true, true,
		},
	} {
		b = &sketch.Builder{}
		b.Part("zone", sketch.Stop(100, 1))
		b.Parts[zone].Kind = model.Domain
		root := c.root()
		names := func(parts []int) (names []string) {
			for _, part := range parts {
				names = append(names, b.Parts[part].Name)
			}
			return names
		}
		loss := newDomainLoss(&b.System, zone)
		groups, singles := loss.culprits(root)
		if !slices.Equal(names(groups), strings.Fields(c.groups)) || !slices.Equal(names(singles), strings.Fields(c.singles)) {
			t.Errorf("%s: got the groups %v and the singles %v", name, names(groups), names(singles))
		}
		if loss.stops(root) != c.stops || loss.stopsService != c.stopsService {
			t.Errorf("%s: stops: %t, as a whole service: %t", name, loss.stops(root), loss.stopsService)
		}
	}
}

// TestOtherUsedDomains has three zones. A fix for the first changes the places of some components.
func TestOtherUsedDomains(t *testing.T) {
	withPlaces := func(places []int) *model.System {
		b := &sketch.Builder{}
		b.Copies(3, "zone")
		for _, place := range places {
			b.In(place, "vm")
		}
		return &b.System
	}
	for _, c := range []struct {
		before, after []int
		want          []string
	}{
		{[]int{0, 0}, []int{0, 0, 0, model.None}, nil},
		{[]int{0, 0, 1}, []int{0, 1, 2}, []string{"zone[3]"}},
		{[]int{0, 0, 0, 1}, []int{0, 1, 1, 2}, []string{"zone[2]", "zone[3]"}},
	} {
		if got := otherUsedDomains(withPlaces(c.before), withPlaces(c.after), 0); !slices.Equal(got, c.want) {
			t.Errorf("%+v: got %v", c, got)
		}
	}
}

func TestAddedFailoverTime(t *testing.T) {
	b := &sketch.Builder{}
	b.Add(model.Node{Kind: model.Standby, Name: "old", Waiting: &model.Waiting{Switch: sketch.Exp(10)}})
	b.Add(model.Node{Kind: model.Series, Name: "db"})
	before := b.System
	b.Add(model.Node{Kind: model.Standby, Name: "db", Waiting: &model.Waiting{Switch: sketch.Exp(30)}})
	if none, added := addedFailoverTime(&before, &before), addedFailoverTime(&before, &b.System); none != 0 || added != 30 {
		t.Errorf("got %g s and %g s, want 0 and 30", none, added)
	}
}
