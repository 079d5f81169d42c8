package engine

import (
	"cmp"
	"slices"

	"nines/model"
)

// This file names the cause of failing requests where no event of a story does: at its start, at a change of load, and
// when an outage outlasts what began it. It asks a [divider], so it names only a failure that matters.

// A Cause is the name and the kind under which a line is reported; see SubjectName.
type Cause struct{ Name, Kind string }

// overload is the Kind of a load above the capacity.
const overload = "demand"

// A blame is a share of the requests to a target that a story has put down to a cause, and that still fail.
type blame struct {
	Cause
	subject int32
	share   float64
}

// CauseOf returns what l is about.
func (log *EventLog) CauseOf(l *line) Cause {
	name, kind := log.P.SubjectName(l.Subject)
	return cmp.Or(l.cause, Cause{Name: name, Kind: kind})
}

// culprits returns the causes of the requests to target t that fail in the present state of x, the largest first. It
// leaves out random errors. If no cause is known, it returns the target itself.
func (log *EventLog) culprits(x *Process, t int32) (causes []Cause) {
	if log.divider == nil {
		var targets []int32
		for target := range log.P.Sys.Targets {
			targets = append(targets, int32(target))
		}
		p := *log.P // The run itself must not divide its downtime.
		p.Causes = NewCauseTable(&p, targets)
		log.divider = newCauseLog(&p).Divider
		p.Causes.lossy = nil
	}
	d := log.divider
	d.affected = []int32{t}
	charges := d.divide(x, false /* callsOnly */)
	slices.SortStableFunc(charges, func(a, b charge) int { return cmp.Compare(b.Amount, a.Amount) })
	for _, c := range charges {
		if c.Cause == Unexplained || c.Amount <= model.UpTolerance {
			continue
		}
		if e := d.table.Culprits[c.Cause].Event; e.How != Waiting {
			causes = append(causes, Cause{Name: e.Subject(), Kind: e.Cause})
		}
	}
	if causes == nil {
		return []Cause{{Name: log.P.Sys.Targets[t].Name, Kind: model.ItselfCause}}
	}
	return causes
}

// BlameStart returns the cause of the share of the requests to target t that fail at the start of the run in x.
func (log *EventLog) BlameStart(x *Process, t int32, share float64) Cause {
	cause := log.culprits(x, t)[0]
	log.blamed[t] = []blame{{Cause: cause, subject: log.targetSubject(t), share: share}}
	return cause
}

func (log *EventLog) targetSubject(t int32) int32 {
	return int32(log.P.nodeSubject(log.P.Sys.Targets[t].Node))
}

// narrateLoad adds the effect of a change of load.
func (log *EventLog) narrateLoad(x *Process, e effect) {
	t := e.TargetIndex
	if e.Failing < e.before {
		cause := Cause{Name: log.P.Sys.Targets[t].Name, Kind: overload}
		if i := slices.IndexFunc(log.blamed[t], func(b blame) bool { return b.Kind == overload }); i >= 0 {
			cause = log.blamed[t][i].Cause
		}
		log.attach(log.lineAbout(t, cause, "eases with a change of load"), e)
		return
	}
	cause := log.culprits(x, t)[0]
	what := "has not recovered when the load changes"
	if cause.Kind == overload {
		what = "comes with a change of load"
	}
	log.attach(log.lineAbout(t, cause, what), e)
}

// lineAbout returns the line of the current moment that says what about cause. If there is none, it adds one for target t.
func (log *EventLog) lineAbout(t int32, cause Cause, what string) *line {
	for i := log.stamped; i < len(log.Lines); i++ {
		if l := &log.Lines[i]; l.cause == cause && l.What == what {
			return l
		}
	}
	log.narrate(int(log.targetSubject(t)), endsEpisode, what)
	l := &log.Lines[len(log.Lines)-1]
	l.cause = cause
	return l
}

// attach adds e to l, and puts the change in the failing requests down to what l is about.
func (log *EventLog) attach(l *line, e effect) {
	l.Effects = append(l.Effects, e)
	blamed := log.blamed[e.TargetIndex]
	cause := log.CauseOf(l)
	i := slices.IndexFunc(blamed, func(b blame) bool { return b.Cause == cause })
	if i < 0 {
		i = len(blamed)
		blamed = append(blamed, blame{Cause: cause, subject: l.Subject})
	}
	blamed[i].share += e.Failing - e.before
	isCleared := func(b blame) bool { return min(b.share, e.Failing) <= model.UpTolerance }
	log.blamed[e.TargetIndex] = slices.DeleteFunc(blamed, isCleared)
}

// passOnBlame adds a line for each target whose requests keep failing although a blamed cause has ended. The line names
// the largest present cause, and its effect repeats the share that fails. row describes the present state of x.
func (log *EventLog) passOnBlame(x *Process, row int32) {
	for _, answer := range x.Answers.Rows[row].Targets {
		t := answer.Target
		var present []Cause
		hasEnded := func(b blame) bool {
			recovers := func(l line) bool { return l.Subject == b.subject && l.recovered }
			isNode := int(b.subject) >= log.P.nodeSubject(0) // no line says when it has recovered
			if !isNode && !slices.ContainsFunc(log.Lines[log.stamped:], recovers) {
				return false
			}
			if present == nil {
				present = log.culprits(x, t)
			}
			return !slices.Contains(present, b.Cause)
		}
		if !slices.ContainsFunc(log.blamed[t], hasEnded) {
			continue
		}
		share := answer.FailingShare
		l := log.lineAbout(t, present[0], "keeps requests failing")
		l.Effects = append(l.Effects, effect{Effect: model.Effect{Failing: share}, TargetIndex: t, before: share})
		log.blamed[t] = []blame{{Cause: present[0], subject: log.targetSubject(t), share: share}}
	}
}
