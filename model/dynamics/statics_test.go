package dynamics

import (
	"slices"
	"testing"

	"nines/model"
	"nines/model/internal/sketch"
)

// failover returns the settings of a hot standby whose promotions work with the given probability.
func failover(succeeds float64) *model.Waiting {
	return &model.Waiting{Rate: 1, Detect: sketch.Exp(1), Switch: sketch.Exp(1), Succeeds: model.ProbOf(succeeds)}
}

// addMember adds a part whose name says how it fails, and returns its leaf.
func addMember(b *sketch.Builder, name string) int {
	if down, isStatic := map[string]float64{"sure": 0, "seldom": 0.2, "lost": 1}[name]; isStatic {
		return b.Leaf(b.Static(name, down))
	}
	if name == "balky" {
		return b.Leaf(b.Part(name, model.NewStart(model.ProbOf(0.3), sketch.Exp(10))))
	}
	return b.Leaf(b.Part(name, sketch.Stop(1000, 10)))
}

// withGroup returns a system whose target is the given group. Its first parts are the members; see addMember.
func withGroup(group model.Node, members ...string) *sketch.Builder {
	b := &sketch.Builder{}
	for _, name := range members {
		group.Children = append(group.Children, addMember(b, name))
	}
	b.Target("group", b.Add(group))
	return b
}

func standby(how *model.Waiting) model.Node { return model.Node{Kind: model.Standby, Waiting: how} }

func onlySet(t *testing.T, b *sketch.Builder) *Coupled {
	t.Helper()
	sets := Couplings(&b.System, b.Targets)
	if len(sets) != 1 || len(sets[0].Groups) > 1 {
		t.Fatalf("got %d sets, want one with at most one group", len(sets))
	}
	return sets[0]
}

func TestUndrawnParts(t *testing.T) {
	twoActive := standby(failover(1))
	twoActive.K = 2
	electing := model.Node{Kind: model.Quorum, K: 2, Elect: sketch.Exp(1)}
	for name, c := range map[string]struct {
		system *sketch.Builder
		want   []int
	}{
		"no static parts":    {withGroup(standby(failover(1)), "up", "up"), nil},
		"an active member":   {withGroup(standby(failover(1)), "seldom", "up"), []int{0}},
		"a spare":            {withGroup(standby(failover(1)), "up", "seldom"), nil},
		"two active members": {withGroup(twoActive, "up", "seldom", "seldom"), []int{1}},
		"certain states":     {withGroup(twoActive, "sure", "lost", "seldom"), nil},
		"an election":        {withGroup(electing, "seldom", "up", "seldom"), []int{0, 2}},
		"no election":        {withGroup(model.Node{Kind: model.Quorum, K: 2}, "seldom", "up", "seldom"), nil},
	} {
		if got := UndrawnParts(&c.system.System); !slices.Equal(got, c.want) {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
		if err := Validate(&c.system.System); (err != nil) != (c.want != nil) {
			t.Errorf("%s: got the error %v", name, err)
		}
	}
	if Validate(&withGroup(model.Node{Kind: model.Series, Children: []int{9}}, "up").System) == nil {
		t.Error("a node with a missing child is valid")
	}
}

// TestStaticsInServices has a standby of two services that each have the same kinds of dependencies.
func TestStaticsInServices(t *testing.T) {
	for _, c := range []struct {
		needs, uses   []string
		tied, undrawn []int
	}{
		{needs: []string{"up"}, uses: []string{"seldom"}, tied: []int{0, 2}},
		{needs: []string{"up"}, uses: []string{"seldom", "up"}, tied: []int{0, 2, 3, 5}},
		{needs: []string{"seldom"}, uses: []string{"seldom"}, tied: []int{0, 2}, undrawn: []int{0, 2}},
		{uses: []string{"seldom"}, tied: []int{0, 1}, undrawn: []int{0, 1}},
	} {
		b := &sketch.Builder{}
		group := standby(failover(1))
		for range 2 {
			service := model.NewNode(model.Service)
			for _, name := range c.needs {
				service.Children = append(service.Children, addMember(b, name))
			}
			for _, name := range c.uses {
				service.Uses = append(service.Uses, addMember(b, name))
			}
			group.Children = append(group.Children, b.Add(service))
		}
		b.Target("group", b.Add(group))
		set := onlySet(t, b)
		if undrawn := UndrawnParts(&b.System); !slices.Equal(set.Parts, c.tied) || len(set.Groups) != 1 || !slices.Equal(undrawn, c.undrawn) {
			t.Errorf("%+v: got the parts %v, the groups %v and the undrawn parts %v", c, set.Parts, set.Groups, undrawn)
		}
	}
}

// TestStartWithLostParts checks that at time 0 only the lost parts are down, and every failover has had its likeliest end.
// The members named "cut off" are in a zone that is always down.
func TestStartWithLostParts(t *testing.T) {
	plain := standby(failover(1))
	twoActive := plain
	twoActive.K = 2
	electing := model.Node{Kind: model.Quorum, K: 2, Elect: sketch.Exp(1)}
	for _, c := range []struct {
		group        model.Node
		members      []string
		lost, active []int // The zone follows the members.
	}{
		{plain, []string{"up", "lost"}, nil, []int{0}},
		{plain, []string{"up", "cut off"}, []int{2}, []int{0}},
		{plain, []string{"cut off", "up"}, []int{2}, []int{1}},
		{plain, []string{"cut off", "seldom", "seldom"}, []int{3}, []int{1}},
		{plain, []string{"cut off", "lost", "up"}, []int{3}, []int{2}},
		{plain, []string{"cut off", "balky", "up"}, []int{3}, []int{2}},
		{standby(failover(0.9)), []string{"cut off", "up", "up"}, []int{3}, []int{1}},
		{twoActive, []string{"up", "cut off", "up"}, []int{3}, []int{0, 2}},
		{electing, []string{"up", "up", "lost"}, []int{2}, []int{0}},
		{electing, []string{"lost", "up", "up"}, []int{0}, []int{1}},
	} {
		b := withGroup(c.group, c.members...)
		if i := slices.Index(c.members, "cut off"); i >= 0 {
			zone := b.Static("zone", 1)
			b.Parts[zone].Kind = model.Domain
			b.Parts[i].Place = zone
		}
		set := onlySet(t, b)
		s := set.Start()
		if got := set.Active(s, 0); !slices.Equal(got, c.active) || set.Busy(s, 0) {
			t.Errorf("%v: members %v are active in %v, want %v", c.members, got, s, c.active)
		}
		for i := range set.Parts {
			if want := slices.Contains(c.lost, i); set.IsLost(i) != want || (s[i] != model.UpState) != want {
				t.Errorf("%v: part %d has the state %d, and is lost: %t", c.members, i, s[i], set.IsLost(i))
			}
		}
	}
}

// TestIsLost checks that a member with the availability 0 is lost only if it is active at first.
func TestIsLost(t *testing.T) {
	twoActive := standby(failover(1))
	twoActive.K = 2
	set := onlySet(t, withGroup(twoActive, "up", "lost", "lost", "up"))
	for i, want := range []bool{false, true, false, false} {
		if got := set.IsLost(i); got != want {
			t.Errorf("member %d: got %t", i, got)
		}
	}
}
