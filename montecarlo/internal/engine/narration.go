package engine

import (
	"math"
	"slices"
	"sort"

	"nines/model"
)

// This file records the events of a run as lines of a story, and marks those that belong to an incident.

// A line is one event of a story, in words.
type line struct {
	Time      float64 // seconds since the start
	Subject   int32   // what the event is about: a component, a service's deploys, a node or a shock; see SubjectName
	recovered bool    // the subject has fully recovered after this event
	Incident  bool    // the event is part of an incident; see MarkIncidents
	What      string
	Effects   []effect
	cause     Cause // set if the line explains the failures of a target, whose node is then the Subject
}

// Values of line.recovered. For episodes, see MarkIncidents.
const (
	endsEpisode      = true
	continuesEpisode = false
)

// An effect is a change in the share of a target's requests that fail.
type effect struct {
	model.Effect
	TargetIndex int32
	before      float64 // the share that failed until then
}

// MaxLines limits the memory that a story takes to a few hundred megabytes.
var MaxLines = 1 << 21

// narrate adds a line to the story. The arguments become the fields of that [line]. It calls log.Overflow if the
// story then has more than MaxLines lines.
func (log *EventLog) narrate(subject int, recovered bool, what string) {
	log.Lines = append(log.Lines, line{Subject: int32(subject), recovered: recovered, What: what})
	if len(log.Lines) > MaxLines {
		log.Overflow()
	}
}

// addEffect attaches e to a line of the current moment. It prefers the first line about subject, and otherwise takes
// the last line. If no event of the current moment has words of its own, it adds a line.
func (log *EventLog) addEffect(x *Process, subject int32, e effect) {
	isEvent := func(l line) bool { return l.cause == Cause{} }
	if !slices.ContainsFunc(log.Lines[log.stamped:], isEvent) {
		if subject == model.None {
			log.narrateLoad(x, e)
			return
		}
		log.narrate(int(subject), int(subject) >= len(log.P.Parts), "changes its state")
	}
	current := log.Lines[log.stamped:] // the lines of earlier moments have been stamped with their time
	for i := range current {
		isLast := i == len(current)-1
		if l := &current[i]; l.Subject == subject || isLast {
			log.attach(l, e)
			return
		}
	}
}

// An Interval is a span of time, in seconds since the start of a run.
type Interval struct{ Begin, End float64 }

// failing returns, for each target, the intervals in which more of its requests fail than at its best moment.
func (log *EventLog) failing() [][]Interval {
	all := make([][]Interval, len(log.P.Sys.Targets))
	usual := slices.Repeat([]float64{1}, len(all)) // by target: the least share that fails
	for _, l := range log.Lines {
		for _, e := range l.Effects {
			usual[e.TargetIndex] = min(usual[e.TargetIndex], e.before, e.Failing)
		}
	}
	for _, l := range log.Lines {
		for _, e := range l.Effects {
			times := &all[e.TargetIndex]
			// The tolerance keeps rounding from counting as additional failures.
			threshold := usual[e.TargetIndex] + model.UpTolerance
			if *times == nil && e.before > threshold { // the story begins within an interval
				*times = []Interval{{End: math.Inf(1)}}
			}
			switch {
			case e.before <= threshold && e.Failing > threshold: // an interval begins
				*times = append(*times, Interval{Begin: l.Time, End: math.Inf(1)})
			case e.before > threshold && e.Failing <= threshold: // the latest interval ends
				(*times)[len(*times)-1].End = l.Time
			}
		}
	}
	return all
}

// MarkIncidents marks the lines that are part of an incident.
//
// It divides the lines about each subject into episodes. An episode lasts from a failure until the subject has fully
// recovered. It is an incident if some target depends on the subject, and loses more requests than usual meanwhile.
func (log *EventLog) MarkIncidents() {
	failing := log.failing()
	episodes := make(map[int32][]int) // by subject: the lines of its current episode
	for i := range log.Lines {
		l := &log.Lines[i]
		episodes[l.Subject] = append(episodes[l.Subject], i)
		if l.recovered {
			log.markIncident(episodes[l.Subject], l.Time, failing)
			delete(episodes, l.Subject)
		}
	}
	// These episodes have not ended by the end of the story.
	for _, lines := range episodes {
		log.markIncident(lines, math.Inf(1), failing)
	}
}

// markIncident marks the lines of one episode if that episode is an incident (see MarkIncidents). end is the time at
// which the episode ends, and failing is the result of log.failing.
func (log *EventLog) markIncident(lines []int, end float64, failing [][]Interval) {
	start, subject := log.Lines[lines[0]].Time, log.Lines[lines[0]].Subject
	for t, times := range failing {
		// Find the first interval that ends at or after the episode's start.
		first := sort.Search(len(times), func(i int) bool { return times[i].End >= start })
		overlaps := first < len(times) && times[first].Begin <= end
		if !overlaps || !log.dependsOn[t][subject] {
			continue
		}
		for _, i := range lines {
			log.Lines[i].Incident = true
		}
		return
	}
}
