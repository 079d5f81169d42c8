package model

import (
	"math"
	"slices"
)

// Rounds of maintenance never overlap, so a round can delay the rounds that become due after it. This file bounds these
// delays. delays.go decides which of them matter to a target.

// negligibleDelay is the probability per round below which a delay is ignored. Results are printed with at most four
// significant digits.
const negligibleDelay = 1e-5

// A queuedRound is one round of a maintenance in a backlog.
type queuedRound struct {
	maintenance int     // index of System.Maintenances
	due         float64 // s
	skips       bool    // it may still be waiting when its next round is due, which is then skipped
}

// A backlog lists rounds in the order in which they run. Each may have to wait for the rounds before it.
type backlog []queuedRound

// A roundLength bounds how long a round takes, in seconds.
type roundLength struct {
	usual float64 // a little more than the mean
	extra float64 // what a rare event can add: unusually slow work, or a long wait for a repair
}

// MaySkipRounds reports whether some maintenance skips a noticeable share of its rounds, because a round is still
// waiting when the next one is due. A single maintenance that only waits for repairs does not count.
func (s *System) MaySkipRounds() bool {
	const noticeable = 1e-3
	work := s.takingOut()
	for _, rounds := range s.backlogs(work, noticeable, len(work) > 1) {
		if slices.ContainsFunc(rounds, func(r queuedRound) bool { return r.skips }) {
			return true
		}
	}
	return false
}

// takingOut lists the indexes of the maintenances that are not inspections.
func (s *System) takingOut() []int {
	var work []int
	for k := range s.Maintenances {
		if !s.Maintenances[k].Inspects {
			work = append(work, k)
		}
	}
	return work
}

// backlogs plays through the calendar of the given maintenances and groups the rounds that may wait for each other.
// Every round takes its usual length, and any one round in a backlog takes its extra time as well. Longer delays have a
// probability of about rare. Waiting for repairs is included if repairs is set.
func (s *System) backlogs(work []int, rare float64, repairs bool) []backlog {
	if len(work) == 0 {
		return nil
	}
	all := make([]Maintenance, len(work))
	lengths := make([]roundLength, len(work))
	queues := s.crewQueues()
	rareEach := rare / float64(len(work))
	load := 0.0 // the share of the time in which a round is under way
	for i, k := range work {
		all[i] = s.Maintenances[k]
		lengths[i] = s.roundLength(&all[i], rareEach)
		if repairs && all[i].waitsForRepairs() {
			lengths[i] = s.withRepairs(lengths[i], s.awaited(&all[i]), queues, rareEach)
		}
		load += lengths[i].usual / all[i].Every
	}
	calendar, ok := NewCalendar(all)
	if !ok || !(load < 1) {
		var endless backlog
		for _, k := range slices.Concat(work, work) { // each waits for all others
			endless = append(endless, queuedRound{maintenance: k, skips: true})
		}
		return []backlog{endless}
	}
	// The usual lengths fit into one period, so the second period starts with the same backlog as all later ones.
	const periods = 2
	var found []backlog
	usualEnd, latestEnd := 0.0, 0.0 // of the rounds so far, without and with a rare event
	for period := range periods {
		for _, due := range calendar.Dues {
			at := due.At + float64(period)*calendar.Period
			for _, i := range due.Rounds {
				if found == nil || at >= latestEnd {
					found = append(found, nil)
				}
				round := queuedRound{maintenance: work[i], due: at, skips: latestEnd-at >= all[i].Every}
				found[len(found)-1] = append(found[len(found)-1], round)
				usualEnd = max(usualEnd, at) + lengths[i].usual
				latestEnd = max(max(latestEnd, at)+lengths[i].usual, usualEnd+lengths[i].extra)
			}
		}
	}
	return found
}

// roundLength bounds the work in a round of m, which exceeds usual + extra with a probability of about rare.
func (s *System) roundLength(m *Maintenance, rare float64) roundLength {
	work := s.Parts[m.Slots[0]].Modes[0].Repair
	together := min(max(m.Together, 1), len(m.Takes))
	turns := math.Ceil(float64(len(m.Takes)) / float64(together))
	// The deviation of a sum grows with the square root of the number of terms. The slowest of several parts that are
	// out together adds a few deviations, once for the round.
	deviations := math.Sqrt(turns) + math.Log(float64(together))
	return roundLength{
		usual: turns*work.Mean() + deviations*math.Sqrt(work.Variance()),
		extra: math.Sqrt(turns) * max(0, work.SurvivalQuantile(rare/float64(len(m.Takes)))-work.Mean()),
	}
}

// waitsForRepairs reports whether a round pauses while a part of its list is down.
func (m *Maintenance) waitsForRepairs() bool { return !m.Inspects && !m.Anyway && len(m.Takes) > 1 }

// awaited lists the parts whose failures make a round of m pause, in ascending order.
func (s *System) awaited(m *Maintenance) []int {
	if !m.waitsForRepairs() {
		return nil
	}
	parts := slices.DeleteFunc(s.withDomainsAndCauses(m.Takes), func(p int) bool { return s.Parts[p].Kind == PlannedWork })
	slices.Sort(parts)
	return slices.Compact(parts)
}

// withRepairs adds to the length of a round the time that it waits while any of the given parts is down.
func (s *System) withRepairs(length roundLength, parts []int, queues repairsInRow, rare float64) roundLength {
	down, longestMean := 0.0, 0.0 // the mean number of parts that are down, and the longest mean repair
	for _, p := range parts {
		for i := range s.Parts[p].Modes {
			m := &s.Parts[p].Modes[i]
			if m.Repair == nil && m.Starts == nil {
				return roundLength{usual: math.Inf(1)}
			}
			if m.Repair != nil {
				mean := m.Shift.atMost(queues.at(p) * m.Repair.Mean())
				down += mean / m.Every.Mean()
				longestMean = max(longestMean, mean)
			}
		}
	}
	longest := 0.0
	for n, p := range parts {
		modes := s.Parts[p].Modes
		if n > 0 && sameModes(modes, s.Parts[parts[n-1]].Modes) && queues.at(p) == queues.at(parts[n-1]) {
			continue
		}
		for i := range modes {
			m := &modes[i]
			if m.Repair == nil {
				continue
			}
			// The chance that a round meets this failure, in any of the parts.
			meets := float64(len(parts)) * (length.usual + longestMean) / m.Every.Mean()
			if meets > rare {
				inQueue := (queues.at(p) - 1) * m.Repair.Mean()
				longest = max(longest, m.Shift.atMost(inQueue+m.Repair.SurvivalQuantile(rare/meets)))
			}
		}
	}
	// All parts are up for the share exp(-down) of the time, which stretches both the work and a long wait.
	stretch := math.Exp(down)
	return roundLength{
		usual: length.usual*stretch + (stretch-1)*longestMean,
		extra: (length.extra + longest) * stretch,
	}
}

// sameModes reports whether two parts share their failure modes, as the members of an array do.
func sameModes(a, b []Mode) bool { return len(a) > 0 && len(a) == len(b) && &a[0] == &b[0] }

// atMost bounds the calendar time from a failure to the end of a repair of the given length.
func (s *Shift) atMost(length float64) float64 {
	longest := length
	if s != nil && length > 0 && !math.IsInf(length, 1) {
		for _, span := range s.Hours.Spans { // the worst moments are at the end of the hours, and just before it
			longest = max(longest, s.End(span.To, length)-span.To, s.End(span.To-length/2, length)-span.To+length/2)
		}
	}
	return longest
}

// repairsInRow holds, by part, the number of repairs in a row that end its failure if its crew is busy.
type repairsInRow map[int]float64

func (r repairsInRow) at(part int) float64 { return max(1, r[part]) }

// crewQueues estimates repairsInRow in units of the part's own mean repair time. A part waits for the longest repair
// of its crew, and for longer as the load of the crew approaches 1.
func (s *System) crewQueues() repairsInRow {
	queues := repairsInRow{}
	for k, crew := range s.Crews {
		load, longest := 0.0, 0.0
		queue := s.Queue(k)
		own := make([]float64, len(queue))
		for n, p := range queue {
			for i := range s.Parts[p].Modes {
				if m := &s.Parts[p].Modes[i]; m.NeedsRepairer() {
					load += m.Shift.atMost(m.Repair.Mean()) / m.Every.Mean() / float64(crew.Size)
					own[n] = max(own[n], m.Repair.Mean())
				}
			}
			longest = max(longest, own[n])
		}
		ahead := float64(len(queue)) / float64(crew.Size)
		if load < 1 {
			ahead = min(ahead, 1/(1-load))
		}
		for n, p := range queue {
			if own[n] > 0 {
				queues[p] = 1 + ahead*longest/own[n]
			}
		}
	}
	return queues
}
