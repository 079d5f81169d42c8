package reference

import (
	"slices"

	"nines/model"
)

// The sizes of a state, which has arrays so that it can be copied and compared.
const maxParts, maxDeploys, maxSlots, maxCopies = 48, 4, 8, 8

// A state is all that the future of a system depends on.
type state struct {
	parts     [maxParts]part
	live      [maxDeploys]uint8 // bad deploys
	slots     [maxSlots]slot
	takeovers [maxSlots]bool // by the event at hand
}

// A part is up if it is zero.
type part struct {
	condition model.Condition // its own, whatever its domain does
	mode      uint8           // in which it has failed
	turn      uint8           // in the queue of its crew, from 1
	lostData  uint8           // a bit for each of Interpreter.copies that this failure has lost
}

// emit receives a state that follows another, and the rate at which it does.
type emit func(s state, rate float64)

// events emits all that can happen in s, before anybody has reacted to it.
func (in *Interpreter) events(s state, to emit) {
	for i, p := range in.sys.Parts {
		if s.parts[i].condition == model.Up {
			in.failures(s, i, to)
		} else if p.Static == nil {
			in.recovery(s, i, to)
		}
	}
	for _, shock := range in.sys.Shocks {
		for _, strike := range shock.Strikes {
			in.strike(s, shock.Parts, strike.Modes, shock.Each, 1/strike.Every.Mean(), to)
		}
	}
	in.deploys(s, to)
	for k := range in.slots {
		in.slotEvents(s, k, to)
	}
}

// failures emits the ways in which a part fails by itself.
func (in *Interpreter) failures(s state, i int, to emit) {
	for mode, m := range in.sys.Parts[i].Modes {
		byShock := slices.ContainsFunc(in.sys.Shocks, func(shock model.Shock) bool {
			k := slices.Index(shock.Parts, i)
			return k >= 0 && slices.ContainsFunc(shock.Strikes, func(strike model.Strike) bool { return strike.Modes[k] == mode })
		})
		if !byShock {
			in.fail(s, i, mode, in.speed(&s, i, mode)/m.Every.Mean(), to)
		}
	}
}

// strike lets each of some parts that is up fail in its mode with a probability, independently of the others.
func (in *Interpreter) strike(s state, parts, modes []int, each model.Prob, rate float64, to emit) {
	if len(parts) == 0 {
		to(s, rate)
		return
	}
	others := func(s state, rate float64) { in.strike(s, parts[1:], modes[1:], each, rate, to) }
	if s.parts[parts[0]].condition != model.Up {
		others(s, rate)
		return
	}
	speed := in.speed(&s, parts[0], modes[0])
	in.fail(s, parts[0], modes[0], rate*each.P*speed, others)
	others(s, rate*(each.Q+each.P*(1-speed)))
}

// fail lets a part fail.
func (in *Interpreter) fail(s state, i, mode int, rate float64, to emit) {
	m := &in.sys.Parts[i].Modes[mode]
	s.parts[i] = part{condition: model.Down, mode: uint8(mode)}
	switch {
	case m.Kind == model.FailSilent && mean(m.Detect) > 0:
		s.parts[i].condition = model.Lost
	case m.Kind == model.FailByzantine && mean(m.Detect) > 0:
		s.parts[i].condition = model.Wrong
	}
	in.loseData(s, i, m.Loses, 0, rate, to)
}

// loseData draws, for each copy from the first on that lies in part i, whether its failure loses it.
func (in *Interpreter) loseData(s state, i int, loses model.Prob, first int, rate float64, to emit) {
	for c := first; c < len(in.copies) && loses.P > 0; c++ {
		if in.liesIn(in.copies[c], i) {
			lost := s
			lost.parts[i].lostData |= 1 << c
			in.loseData(lost, i, loses, c+1, rate*loses.P, to)
			rate *= loses.Q
		}
	}
	to(s, rate)
}

// liesIn says whether a part is another, or inside of it.
func (in *Interpreter) liesIn(inner, outer int) bool {
	if inner == outer || inner == model.None {
		return inner == outer
	}
	for _, cause := range in.sys.Parts[inner].Causes {
		if in.sys.Parts[cause].Kind == model.Domain && in.liesIn(cause, outer) {
			return true
		}
	}
	return in.liesIn(in.sys.Parts[inner].Place, outer)
}

// dataLost says whether fewer copies of a store are left than it needs.
func (in *Interpreter) dataLost(s *state, store *model.Store) bool {
	left := 0
	for _, holder := range store.Parts {
		bit := uint8(1) << slices.Index(in.copies, holder)
		if !slices.ContainsFunc(s.parts[:], func(p part) bool { return p.lostData&bit != 0 }) {
			left++
		}
	}
	return left < store.K
}

// recovery emits the next step of a part that has failed: it is detected, repaired or in sync again.
func (in *Interpreter) recovery(s state, i int, to emit) {
	p := &s.parts[i]
	m := &in.sys.Parts[i].Modes[p.mode]
	switch crew := in.crewOf(i); {
	case p.condition == model.Lost, p.condition == model.Wrong:
		p.condition = model.Down
		in.detected(&s, i)
		to(s, 1/m.Detect.Mean())
	case p.condition == model.Stale:
		*p = part{}
		to(s, 1/m.Resync.Mean())
	case m.Repair == nil, p.turn > 0 && int(p.turn) > crew.Size:
	default:
		if p.turn > 0 {
			for _, other := range crew.Parts {
				if s.parts[other].turn > p.turn {
					s.parts[other].turn--
				}
			}
		}
		if p.condition, p.turn = model.Stale, 0; mean(m.Resync) == 0 {
			*p = part{}
		}
		to(s, 1/m.Repair.Mean())
	}
}

// crewOf is nil for a part that waits for nobody.
func (in *Interpreter) crewOf(i int) *model.Crew {
	for k, crew := range in.sys.Crews {
		if slices.Contains(crew.Parts, i) {
			return &in.sys.Crews[k]
		}
	}
	return nil
}

// enqueue puts failures that have become known at the end of the queue of their crew, in the order of its list.
func (in *Interpreter) enqueue(s *state) {
	for _, crew := range in.sys.Crews {
		var last uint8
		for _, i := range crew.Parts {
			last = max(last, s.parts[i].turn)
		}
		for _, i := range crew.Parts {
			p, modes := &s.parts[i], in.sys.Parts[i].Modes
			if p.condition == model.Down && p.turn == 0 && modes != nil && modes[p.mode].Repair != nil && modes[p.mode].Kind != model.FailRestart {
				last++
				p.turn = last
			}
		}
	}
}

// deploys emits that a bad deploy comes, or is rolled back. They have no limit, so here alone states are left out: those less likely
// than 1e-20. Detection and rollback count as one exponential time; the long run depends on nothing but its mean.
func (in *Interpreter) deploys(s state, to emit) {
	for i, d := range in.sys.Deploys {
		n, lasts := int(s.live[i]), d.Detect.Mean()+d.Rollback.Mean()
		poisson := 1.0
		for k := range n + 1 {
			poisson *= d.Rate * lasts / float64(k+1)
		}
		more, fewer := s, s
		more.live[i]++
		fewer.live[i]--
		if poisson > 1e-20 {
			to(more, d.Rate)
		}
		if n > 0 {
			to(fewer, float64(n)/lasts)
		}
	}
}

// conditions are those of the parts themselves.
func (in *Interpreter) conditions(s *state) []model.Condition {
	own := make([]model.Condition, len(in.sys.Parts))
	for i := range own {
		own[i] = s.parts[i].condition
	}
	return own
}

// snapshot is s as model.Evaluation wants it.
func (in *Interpreter) snapshot(s *state) model.Snapshot {
	snapshot := model.Snapshot{Conditions: in.conditions(s)}
	for _, n := range s.live[:len(in.sys.Deploys)] {
		snapshot.Live = append(snapshot.Live, int(n))
	}
	if in.slots != nil {
		snapshot.Groups = slices.Repeat([]model.Outcome{model.OK}, len(in.sys.Nodes))
		snapshot.Active = make([][]int, len(in.sys.Nodes))
	}
	for k, node := range in.slots {
		snapshot.Active[node] = append(snapshot.Active[node], int(s.slots[k].member))
		if answer := in.answer(s, k); answer != model.OK && snapshot.Groups[node] != model.NoAnswer {
			snapshot.Groups[node] = answer
		}
	}
	return snapshot
}
