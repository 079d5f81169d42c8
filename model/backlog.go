package model

import (
	"math"
	"slices"
)

// A round is one occurrence of a scheduled maintenance. Rounds never overlap, so a round can delay the rounds that
// become due after it. This file bounds these delays. delays.go decides which of them affect the results.
//
// A part is a component, failure domain or link. Its "causes" are other parts that take it down. Its Modes are the
// ways in which it fails, each with a time to failure (Every) and a repair time.

// negligibleDelay is the probability per round below which a delay is ignored. Results are printed with at most four
// significant digits.
const negligibleDelay = 1e-5

// A queuedRound is one round of a maintenance in a backlog.
type queuedRound struct {
	maintenance int     // index of System.Maintenances
	due         float64 // the time at which it is due, in seconds
	skips       bool    // it may still be waiting when its next round is due, which is then skipped
}

// A backlog lists rounds in the order in which they run. Each may have to wait for the rounds before it.
type backlog []queuedRound

// A roundLength bounds how long a round takes, in seconds.
type roundLength struct {
	usual float64 // a little more than the mean
	extra float64 // the time that a rare event can add, such as unusually slow work or a long wait for a repair
}

// MaySkipRounds reports whether some maintenance skips a noticeable share of its rounds (about 0.1% or more), because
// a round is still waiting when the next one is due. A single maintenance that only waits for repairs does not count.
// It is true if the maintenances have no common period, or need more time than there is.
func (s *System) MaySkipRounds() bool {
	const noticeable = 1e-3
	work := s.nonInspections()
	countRepairs := len(work) > 1 // waits for repairs count only if there are several maintenances
	for _, rounds := range s.backlogs(work, noticeable, countRepairs) {
		if slices.ContainsFunc(rounds, func(r queuedRound) bool { return r.skips }) {
			return true
		}
	}
	return false
}

// nonInspections lists the indexes of the maintenances that take parts out of service, which are all except
// inspections.
func (s *System) nonInspections() []int {
	var work []int
	for k := range s.Maintenances {
		if !s.Maintenances[k].Inspects {
			work = append(work, k)
		}
	}
	return work
}

// backlogs steps through the calendar of some maintenances, and groups the rounds that may wait for each other. work
// holds their indexes in s.Maintenances. It assumes that every round takes its usual length, and that one round in each
// backlog also takes its extra time. Longer delays are ignored, and rare is roughly their probability. If repairs is
// set, rounds also wait for repairs.
//
// If the maintenances have no common period, or need more time than there is, it returns a single backlog in which
// every maintenance waits for all others and skips rounds.
func (s *System) backlogs(work []int, rare float64, repairs bool) []backlog {
	if len(work) == 0 {
		return nil
	}
	all := make([]Maintenance, len(work))
	lengths := make([]roundLength, len(work))
	queues := s.crewQueues()
	rareEach := rare / float64(len(work)) // each maintenance gets an equal share of the probability
	load := 0.0                           // the share of the time in which a round is under way
	for i, k := range work {
		all[i] = s.Maintenances[k]
		lengths[i] = s.roundLength(&all[i], rareEach)
		if repairs && all[i].waitsForRepairs() {
			lengths[i] = s.withRepairs(lengths[i], s.awaitedParts(&all[i]), queues, rareEach)
		}
		load += lengths[i].usual / all[i].Every
	}
	calendar, ok := NewCalendar(all)
	if !ok || !(load < 1) { // there is no common period, or the work never catches up (or load is NaN)
		var endless backlog
		for _, k := range slices.Concat(work, work) { // listed twice, so that each also comes after all others
			endless = append(endless, queuedRound{maintenance: k, skips: true})
		}
		return []backlog{endless}
	}
	// The usual lengths fit into one period, so the second period starts with the same backlog as all later ones.
	const periods = 2
	var found []backlog
	var usualEnd, latestEnd float64 // when the rounds so far end, without and with a rare event
	for period := range periods {
		for _, due := range calendar.Dues { // the moments within one period at which rounds are due
			at := due.At + float64(period)*calendar.Period
			for _, i := range due.Rounds { // i indexes work, all and lengths
				// A round that cannot be delayed begins a new backlog.
				if found == nil || at >= latestEnd {
					found = append(found, nil)
				}
				// If the wait can last a whole period of this maintenance, its next round can be skipped.
				round := queuedRound{maintenance: work[i], due: at, skips: latestEnd-at >= all[i].Every}
				found[len(found)-1] = append(found[len(found)-1], round)
				usualEnd = max(usualEnd, at) + lengths[i].usual
				// The rare event happens either in an earlier round or in this one.
				latestEnd = max(max(latestEnd, at)+lengths[i].usual, usualEnd+lengths[i].extra)
			}
		}
	}
	return found
}

// roundLength estimates how long the work in a round of m takes, not counting waits for repairs. The work takes longer
// than usual + extra with a probability of about rare.
func (s *System) roundLength(m *Maintenance, rare float64) roundLength {
	// All parts take equally long. That duration is stored as the repair time of an auxiliary part in m.Slots.
	work := s.Parts[m.Slots[0]].Modes[0].Repair
	together := min(max(m.Together, 1), len(m.Takes))             // how many of the parts in Takes are out at once
	turns := math.Ceil(float64(len(m.Takes)) / float64(together)) // how many batches run one after another
	// usual adds a margin of some standard deviations to the mean. The deviation of a sum grows with the square root of
	// the number of terms. The logarithm allows for the slowest of the parts that are out together.
	deviations := math.Sqrt(turns) + math.Log(float64(together))
	// SurvivalQuantile(p) is the time that is exceeded with probability p. Any one of the parts can be the slow one.
	return roundLength{
		usual: turns*work.Mean() + deviations*math.Sqrt(work.Variance()),
		extra: math.Sqrt(turns) * max(0, work.SurvivalQuantile(rare/float64(len(m.Takes)))-work.Mean()),
	}
}

// waitsForRepairs reports whether a round of m pauses while another of the parts that it works on is down. Inspections
// never pause, and neither does maintenance that is declared `anyway`.
func (m *Maintenance) waitsForRepairs() bool { return !m.Inspects && !m.Anyway && len(m.Takes) > 1 }

// awaitedParts lists the parts whose failures make a round of m pause, in ascending order. These are the parts that m
// works on, with their failure domains and causes, except parts that represent maintenance. It returns nil if m never
// waits for repairs.
func (s *System) awaitedParts(m *Maintenance) []int {
	if !m.waitsForRepairs() {
		return nil
	}
	isMaintenance := func(p int) bool { return s.Parts[p].Kind == PlannedWork }
	parts := slices.DeleteFunc(s.withDomainsAndCauses(m.Takes), isMaintenance)
	slices.Sort(parts)
	return slices.Compact(parts)
}

// withRepairs returns the length of a maintenance round plus the time that the round waits while any of the given parts
// is down. The argument rare is roughly the probability that the result is exceeded. The result is infinite if a part
// is never repaired or has start dependencies. queues is the result of crewQueues.
func (s *System) withRepairs(length roundLength, parts []int, queues repairsInRow, rare float64) roundLength {
	down, longestMean, bounded := s.repairLoad(parts, queues)
	if !bounded {
		return roundLength{usual: math.Inf(1)}
	}
	// A round meets a failure that begins during the round, or up to one repair time before it.
	longest := s.longestRepairWait(parts, queues, length.usual+longestMean, rare)
	// The number of parts that are down is roughly Poisson, so all are up for the share exp(-down) of the time. The
	// round advances only then, which stretches both the work and a long wait.
	stretch := math.Exp(down)
	return roundLength{
		// The second term is the mean wait at the start, if a part is already down.
		usual: length.usual*stretch + (stretch-1)*longestMean,
		extra: (length.extra + longest) * stretch,
	}
}

// repairLoad returns the mean number of the given parts that are down, and the longest mean time for which one failure
// keeps a part down. bounded is false if a part is never repaired or has start dependencies.
func (s *System) repairLoad(parts []int, queues repairsInRow) (down, longestMean float64, bounded bool) {
	for _, p := range parts {
		if s.Parts[p].StartNeeds != nil { // it cannot restart until other nodes are up, which may take any time
			return 0, 0, false
		}
		for i := range s.Parts[p].Modes {
			m := &s.Parts[p].Modes[i]
			if m.Repair == nil && m.Starts == nil { // a permanent failure; a failure to start needs no repair
				return 0, 0, false
			}
			if m.Repair != nil {
				// The time down per failure includes the wait for the crew and for its working hours.
				mean := m.Shift.maxElapsed(queues.at(p) * m.Repair.Mean())
				down += mean / m.Every.Mean()
				longestMean = max(longestMean, mean)
			}
		}
	}
	return down, longestMean, true
}

// longestRepairWait returns the longest time that a round may wait for one repair of the given parts. It ignores waits
// whose probability is below rare. The round meets the failures that begin within a period of exposure seconds.
func (s *System) longestRepairWait(parts []int, queues repairsInRow, exposure, rare float64) float64 {
	longest := 0.0
	for n, p := range parts {
		modes := s.Parts[p].Modes
		// A part that is identical to the previous part adds nothing.
		if n > 0 && sameModes(modes, s.Parts[parts[n-1]].Modes) && queues.at(p) == queues.at(parts[n-1]) {
			continue
		}
		for i := range modes {
			m := &modes[i]
			if m.Repair == nil {
				continue
			}
			// Estimate the chance that a round meets this failure, as if all the parts had it.
			meets := float64(len(parts)) * exposure / m.Every.Mean()
			if meets > rare {
				inQueue := (queues.at(p) - 1) * m.Repair.Mean() // the wait for the crew
				// Given that the round meets the failure, the repair may exceed its bound with probability rare/meets.
				longest = max(longest, m.Shift.maxElapsed(inQueue+m.Repair.SurvivalQuantile(rare/meets)))
			}
		}
	}
	return longest
}

// sameModes reports whether a and b are the same non-empty slice, as they are for the members of an array.
func sameModes(a, b []Mode) bool { return len(a) > 0 && len(a) == len(b) && &a[0] == &b[0] }

// maxElapsed returns an upper bound on the calendar time from a failure to the end of its repair, if the repair takes
// length seconds of work during the shift. For a nil shift it returns length.
func (s *Shift) maxElapsed(length float64) float64 {
	longest := length
	if s != nil && length > 0 && !math.IsInf(length, 1) {
		// End(t, length) is the time at which a repair ends that is requested at t. Try the two worst times to fail.
		for _, span := range s.Hours.Spans {
			atClosing := s.End(span.To, length) - span.To                    // the working hours have just ended
			halfFits := s.End(span.To-length/2, length) - span.To + length/2 // only half the repair still fits
			longest = max(longest, atClosing, halfFits)
		}
	}
	return longest
}

// repairsInRow holds, by part, how long a failure lasts if the part's crew is busy. The unit is the part's own mean
// repair time.
type repairsInRow map[int]float64

// at returns how long a failure of the part lasts if its repair crew is busy, as a multiple of the part's own mean
// repair time. It is at least 1, and is 1 for a part that never waits for a crew.
func (r repairsInRow) at(part int) float64 { return max(1, r[part]) }

// crewQueues estimates, for each part with a shared crew, how long a failure lasts if the crew is busy. A part waits
// for the longest repair that its crew does, and for several such repairs as the crew's utilization approaches 1.
// Each result is a multiple of the part's own longest mean repair time. Parts that never wait have no entry.
func (s *System) crewQueues() repairsInRow {
	queues := repairsInRow{}
	for k, crew := range s.Crews {
		load := 0.0                        // the utilization of the crew
		longest := 0.0                     // the longest mean repair time of all its parts
		queue := s.Queue(k)                // the parts that may have to wait for this crew
		own := make([]float64, len(queue)) // the longest mean repair time of each part
		for n, p := range queue {
			for i := range s.Parts[p].Modes {
				if m := &s.Parts[p].Modes[i]; m.NeedsRepairer() {
					load += m.Shift.maxElapsed(m.Repair.Mean()) / m.Every.Mean() / float64(crew.Size)
					own[n] = max(own[n], m.Repair.Mean())
				}
			}
			longest = max(longest, own[n])
		}
		ahead := float64(len(queue)) / float64(crew.Size) // the number of repairs to wait for
		if load < 1 {
			ahead = min(ahead, 1/(1-load)) // the mean length of a non-empty M/M/1 queue
		}
		for n, p := range queue {
			if own[n] > 0 {
				queues[p] = 1 + ahead*longest/own[n] // its own repair plus the wait
			}
		}
	}
	return queues
}
