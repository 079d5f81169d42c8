package lower

import (
	"testing"

	"nines/model"
	"nines/model/dist"
)

// A pool notices a crash after 10 seconds, and takes its member back within 20. Another node uses that component too.
func TestCanBeDomain(t *testing.T) {
	const limit = 30 / mostTimeReturning // the shortest time between failures
	rare := crash(100*limit, 60)
	stale, losing := rare, rare
	stale.Resync = dist.Fixed{Time: 1}
	losing.Loses = model.ProbOf(0.1)
	for name, test := range map[string]struct {
		modes []model.Mode
		user  model.NodeKind
		want  bool
	}{
		"rare failures":             {modes: []model.Mode{crash(1.1*limit, 60)}, user: model.Service, want: true},
		"frequent failures":         {modes: []model.Mode{crash(0.9*limit, 60)}, user: model.Service},
		"frequent only together":    {modes: []model.Mode{crash(1.5*limit, 60), crash(1.5*limit, 60)}, user: model.Service},
		"a pool without settings":   {modes: []model.Mode{rare}, user: model.Pool, want: true},
		"a member of a standby":     {modes: []model.Mode{rare}, user: model.Standby},
		"stale state":               {modes: []model.Mode{stale}, user: model.Service},
		"a failure that loses data": {modes: []model.Mode{losing}, user: model.Service},
		"wrong answers":             {modes: []model.Mode{hidden(model.FailByzantine, 100*limit, 1, 1)}, user: model.Service},
	} {
		g := newTestGraph()
		p := model.NewPart("a", test.modes...)
		p.Health = &model.Health{Eject: 20, Gap: 10}
		part := g.addLeaf(p)
		if got := g.canBeDomain(part, []int{g.addGroup(test.user, part)}); got != test.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}
