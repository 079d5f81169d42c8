package montecarlo

import (
	"encoding/binary"
	"math"
	"reflect"
	"slices"
	"sort"

	"nines/model"
	"nines/model/dist"
)

// A jointTable has the states of a rule, by their words.
type jointTable struct {
	*rule
	index map[string]int32
	home  int32
}

// A jointState is what an event needs of a state of a module.
type jointState struct {
	back     float64 // rate of recoveries and of all else that is no failure
	fail     float64 // rate of failures, by wear at their mean
	lost     float64 // by how much that is less than at the start
	key      uint64  // of what the structure sees
	first    int32   // its ways: failures, what else has no memory, rings of clocks that have one or belong to others
	failures int32
	others   int32
	rings    int32
	busy     int32 // 1: something goes on
	uneven   bool  // one of the others seldom comes first
	open     bool  // its ways are known
}

// A jointDetail is what else is known of it.
type jointDetail struct {
	joint  model.Joint
	timers []stateTimer
	away   []int32 // parts that are not as new
	leads  []int32 // of each group: the first active member, as a local index, or -1; nil: nobody has asked yet
}

// leader is the first active member of a group in a state of a rule.
func (x *process) leader(r *rule, state int32, group int) int32 {
	s := &x.known[state]
	if s.leads == nil {
		s.leads = slices.Repeat([]int32{-1}, len(r.set.Groups))
		for i := len(r.set.Parts) - 1; i >= 0; i-- {
			if roles := r.set.Ties[i].Roles; len(roles) == 1 && r.set.Role(s.joint, i)&model.Active != 0 {
				s.leads[roles[0].Group] = int32(i)
			}
		}
	}
	return s.leads[group]
}

// A stateTimer is a clock with a memory that runs in a state.
type stateTimer struct {
	dist.Law
	clock int32
	speed float64
	shift *model.Shift
	wears bool // it is a failure whose hazard is known
}

// A transition is the ring of a clock in a state. Those of failures and of other clocks without memory
// form an alias table each.
type transition struct {
	column
	rate  float64
	clock int32
	to    int32 // the state that follows, or one of these
	wears bool  // a failure that comes at its time
}

const (
	notAsked  int32 = -1 - iota // nobody has asked yet
	uncertain                   // it is left to chance
)

// mostKept bounds the memory that the tables of a program take, in bytes, about; of many programs each has less. A state of a large
// set takes much.
const mostKept = 1 << 25

// trim begins the tables anew, with the states in which the modules are, where they take too much.
func (x *process) trim() {
	x.tell()
	joints := map[int]model.Joint{}
	for i := range x.modules {
		if m := &x.modules[i]; m.state != m.home {
			joints[i] = x.known[m.state].joint
		}
	}
	x.fillTables()
	for i := range x.modules {
		m := &x.modules[i]
		if joint, away := joints[i]; away {
			m.state = x.state(m.rule, joint)
			if !x.states[m.state].open {
				x.open(m.rule, m.state)
			}
		}
		m.told = m.state
	}
}

// fillTables begins anew with the states at the start.
func (x *process) fillTables() {
	x.states, x.known, x.ways, x.kept = x.states[:0], x.known[:0], x.ways[:0], 0
	for i := range x.tables {
		t := &x.tables[i]
		t.index = map[string]int32{}
		t.home = x.state(int32(i), t.start())
		x.open(int32(i), t.home)
	}
	x.room = x.kept + max(mostKept/8, mostKept/max(1, x.p.beside/4))
}

// state is the number of a state of a rule.
func (x *process) state(r int32, s model.Joint) int32 {
	t := &x.tables[r]
	var words [256]byte
	name := words[:0]
	for _, w := range s {
		name = binary.LittleEndian.AppendUint16(name, w)
	}
	if i, known := t.index[string(name)]; known {
		return i
	}
	i := int32(len(x.states))
	t.index[string(name)] = i
	x.kept += 200 + 8*len(s)
	x.states, x.known = append(withRoom(x.states, 1), jointState{key: t.key(s)}), append(withRoom(x.known, 1), jointDetail{joint: s, away: t.away(s)})
	return i
}

// withRoom makes room for more items, and for as many as there are: to append alone copies large tables often.
func withRoom[T any](table []T, more int) []T {
	if len(table)+more <= cap(table) {
		return table
	}
	return slices.Grow(table, len(table)+more)
}

// open finds the clocks that run in a state.
func (x *process) open(r, i int32) {
	t, joint := &x.tables[r], x.known[i].joint
	failures, others, rings := x.drafts[0][:0], x.drafts[1][:0], x.drafts[2][:0]
	s := &x.states[i]
	fresh := t.laws != nil && joint[0] == 0
	x.running = t.running(joint, x.running)
	for k, c := range x.running {
		way := transition{clock: int32(c.Clock), to: notAsked}
		if t.heard(c.Clock) {
			rings = append(rings, way)
			continue
		}
		fails := t.fails(joint, c.Clock)
		if !fails {
			s.busy = 1
		}
		if way.rate = c.Speed / c.Law.Mean(); !memoryless(c.Law) || c.Shift != nil {
			timer := stateTimer{c.Law, int32(c.Clock), c.Speed, c.Shift, fails && x.wears(c.Law)}
			x.known[i].timers = append(x.known[i].timers, timer)
			if !timer.wears {
				rings = append(rings, way)
			}
			if way.wears = timer.wears || fresh; !way.wears {
				continue
			}
			if fresh {
				way.rate = t.first.Win[k] / t.first.Mean
			}
		}
		switch {
		case !(way.rate > 0):
		case fails:
			failures = append(failures, way)
		default:
			others = append(others, way)
		}
	}
	s.first, s.failures, s.others, s.rings, s.open = int32(len(x.ways)), int32(len(failures)), int32(len(others)), int32(len(rings)), true
	s.fail, s.back = asAlias(failures), asAlias(others)
	s.uneven = slices.ContainsFunc(others, func(way transition) bool { return way.rate < seldomWins*s.back })
	if home := &x.states[t.home]; math.Abs(home.fail-s.fail) > 1e-12*home.fail {
		s.lost = home.fail - s.fail
	}
	x.ways = append(append(append(withRoom(x.ways, len(x.running)), failures...), others...), rings...)
	x.drafts = [3][]transition{failures, others, rings}
	x.kept += 40 * len(x.running)
	x.check -= int64(len(x.running)) // as long as so many events take
}

// wears is the function of that name, remembered.
func (x *process) wears(l dist.Law) bool {
	if !reflect.ValueOf(l).Comparable() { // a list of times, which has no hazard
		return false
	}
	if _, found := x.laws[l]; !found {
		x.laws[l] = wears(l)
	}
	return x.laws[l]
}

// asAlias makes an alias table of transitions and gives the sum of their rates.
func asAlias(all []transition) float64 {
	total := 0.0
	for i := range all {
		total += all[i].rate
	}
	if slices.ContainsFunc(all, func(way transition) bool { return way.rate != all[0].rate }) {
		odds := make([]float64, len(all))
		for i := range all {
			odds[i] = all[i].rate
		}
		for i, c := range newAlias(odds) {
			all[i].column = c
		}
	}
	return total
}

// wayOf is the transition of a state by a clock, -1 if that does not run. Those of a kind stand in the order of the clocks.
func (x *process) wayOf(first, count, clock int32) int32 {
	i, found := sort.Find(int(count), func(i int) int { return int(clock - x.ways[int(first)+i].clock) })
	if found {
		return first + int32(i)
	}
	return -1
}

// follow gives the state that follows on a transition of a module, and keeps it unless something is left to chance.
func (x *process) follow(m *moduleState, way int32) int32 {
	t, joint, w := &x.tables[m.rule], x.known[m.state].joint, &x.ways[way]
	if w.to == notAsked {
		next := t.next(joint, int(w.clock), func(p model.Prob) bool {
			if p.P > 0 && p.Q > 0 {
				w.to = uncertain
			}
			return p.P > 0
		})
		if w.to != uncertain {
			w.to = x.state(m.rule, next)
			return w.to
		}
	}
	return x.state(m.rule, x.drawAnew(t.set, joint, int(w.clock)))
}
