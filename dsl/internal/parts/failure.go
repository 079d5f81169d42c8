package parts

import (
	"slices"

	"nines/dsl/internal/diag"
	"nines/dsl/internal/eval"
	"nines/dsl/internal/lower"
	"nines/dsl/internal/symbols"
	"nines/dsl/internal/units"
	"nines/dsl/syntax"
	"nines/model"
	"nines/model/dist"
)

// A Subject is something that can have failure clauses: a component, a domain, a service or a link.
type Subject struct {
	Kind   symbols.Kind
	Name   string
	At     syntax.Span // the name
	Extent syntax.Span // the whole declaration
}

// ReadFailures returns a new part with the failure behavior that the clauses of s describe. Several `fails` clauses are
// competing failure modes. An availability or `never fails` must be the only failure clause. Every subject needs a
// failure clause, unless it is a service or has `errors`. After an error, IsInvalid is true for the part.
//
// The part lacks the failures with `hits`, which package nodes adds to the service.
func (b *Builder) ReadFailures(s Subject, clauses []syntax.Clause) *model.Part {
	var modes []model.Mode
	var static *model.Prob // an availability without a repair time
	errorsBefore := b.ErrorCount()
	var seen []syntax.Clause // the failure clauses
	for _, c := range clauses {
		switch c := c.(type) {
		case *syntax.Fails:
			if c.Start != nil && slices.ContainsFunc(modes, lower.IsStartFailure) {
				b.Report("E055", c.Span, "`%s` has more than one `fails to start`.", s.Name).
					Help("Keep only one of them.")
			}
			if c.Hits == nil {
				modes = append(modes, b.FailureMode(s, c))
			} else if s.Kind != symbols.ServiceKind {
				b.reportPartialFailure(s, c)
			}
		case *syntax.Availability:
			p := b.EvalProbability(withoutPeriod(c.Value), "`"+c.Kind+"`")
			repair := b.EvalRepair(c.Repair)
			if c.Kind == "unavailability" {
				p = p.Not()
			}
			if c.Repair == nil {
				static = &p
			} else if mode, ok := b.availabilityMode(s, c, p, repair); ok {
				modes = []model.Mode{mode}
			}
		case *syntax.NeverFails: // a failure clause without a failure mode
			b.MarkUsed(c)
		default:
			continue
		}
		seen = append(seen, c)
	}
	mayOmitFailures := s.Kind == symbols.ServiceKind || syntax.Has[*syntax.Errors](clauses)
	if len(seen) == 0 && !mayOmitFailures {
		if b.HasSyntaxError(s.Extent) { // the failure clause may be the one that did not parse
			b.FailWithoutMessage()
		} else {
			d := b.Report("E040", s.At, "The model does not say how %s `%s` fails.", s.Kind, s.Name).
				Help("Add a failure, such as `fails every 90d repair 1h`, or write `never fails`.")
			if syntax.Has[*syntax.Needs](clauses) {
				d.Help("If it fails only with what it needs, add `never fails`. " +
					"Otherwise add a failure, such as `fails every 90d repair 1h`.")
			}
		}
	}
	b.checkExclusiveFailures(s, seen)
	if b.ErrorCount() > errorsBefore {
		return &model.Part{Owner: model.None, Place: model.None} // it has no automaton, which marks it as invalid
	}
	part := model.NewPart(s.Name, modes...)
	if static != nil {
		part = model.NewStaticPart(s.Name, *static)
	}
	isProviderSLA := func(c syntax.Clause) bool {
		a, ok := c.(*syntax.Availability)
		return ok && a.Kind == "availability"
	}
	part.Bought = slices.ContainsFunc(seen, isProviderSLA)
	if part.Bought { // the availability is then the only failure clause
		part.StandIn = b.standInOf(seen[0].(*syntax.Availability).Value)
	}
	return &part
}

// IsInvalid reports whether the failure clauses of a part had an error. Such a part has no automaton (the state
// machine of its failures and repairs).
func (b *Builder) IsInvalid(part int) bool { return b.Sys.Parts[part].Automaton.States == nil }

// NeedsRepairer reports whether a part has a failure mode that a person must repair.
func (b *Builder) NeedsRepairer(part int) bool {
	return slices.ContainsFunc(b.Sys.Parts[part].Modes, func(m model.Mode) bool { return m.NeedsRepairer() })
}

// EnsureRepairTimes gives the parts that have only an availability the assumed repair time. If none fits one of them,
// it reports an error with the given code and returns false. need is a clause such as "To count failovers".
func (b *Builder) EnsureRepairTimes(parts []int, code string, at model.Pos, need string) bool {
	for _, part := range parts {
		if !b.Graph.EnsureRepairTime(part, 0) {
			b.Graph.ReportNoRepairFits(code, at, need, part)
			return false
		}
	}
	return true
}

// availabilityMode returns the failure mode that gives s the availability p with the given repair time. Both come from
// the clause c. There is no such mode if p is 100%, or if p or repair is invalid. An availability of 0 is an error.
func (b *Builder) availabilityMode(
	s Subject, c *syntax.Availability, p model.Prob, repair dist.Law,
) (mode model.Mode, ok bool) {
	// p.Q is the unavailability. It is 0 if p is 100%, and also if p is invalid.
	if repair == nil || p.Q == 0 {
		return model.Mode{}, false
	}
	if p.P == 0 {
		b.Report("E034", c.Value.Extent(), "`%s` is never up, so it cannot have a `repair` time.", s.Name).
			Help("Use an availability above 0%%, or remove `repair`.")
		return model.Mode{}, false
	}
	return model.Mode{
		Kind:   model.FailStop,
		Every:  b.Exponential(repair.Mean()*p.P/p.Q, c), // MTTF = MTTR * A / (1 - A)
		Repair: repair,
		Loses:  model.ProbOf(0), // the failure never destroys data
		Pos:    b.Pos(c.Span),
	}, true
}

// checkExclusiveFailures reports an error if the failure clauses of s combine an availability or `never fails` with
// any other clause.
func (b *Builder) checkExclusiveFailures(s Subject, clauses []syntax.Clause) {
	if len(clauses) < 2 {
		return
	}
	for i, c := range clauses {
		word := "`never fails`"
		switch c := c.(type) {
		case *syntax.Fails:
			continue
		case *syntax.Availability:
			word = "`" + c.Kind + "`"
		}
		// The message also points to one other clause: the first, or the second if c is the first.
		other := clauses[0]
		if i == 0 {
			other = clauses[1]
		}
		b.Report("E041", c.Extent(),
			"%s already describes all failures of `%s`, "+
				"so it cannot be combined with another failure setting.", word, s.Name).
			Related(b.Pos(other.Extent()), "the other setting").
			Help("Keep only one of the two settings.")
		return
	}
}

// FailureMode returns the failure mode that one `fails` clause of s describes. It reports options that do not fit the
// subject or the kind of failure.
func (b *Builder) FailureMode(s Subject, f *syntax.Fails) model.Mode {
	if f.Start != nil {
		return b.failsToStart(s, f)
	}
	if f.Mode == syntax.Hang {
		return b.hangMode(s, f)
	}
	kind := failureKind(f)
	errorsBefore := b.ErrorCount()
	b.checkFailureOptions(s, f, kind)
	m := model.Mode{
		Name:    f.Label.String(),
		Kind:    kind,
		Every:   b.TimeToFailure(f.Every, f.At),
		Repair:  b.EvalRepair(f.Repair),
		Resync:  b.EvalTime(f.Resync, "`resync`", eval.ZeroAllowed),
		Shift:   b.readShift(f), // the hours in which repairs happen
		Running: f.Running != nil,
		Loses:   model.ProbOf(0),
		Pos:     b.Pos(f.Span),
	}
	if x, inspected := f.Detect.(*syntax.Inspections); inspected {
		dates := b.ReadPeriod(x.Every, x.From)
		m.Inspection = &dates
		m.Detect = dist.Uniform{High: dates.Every} // the time from a random moment to the next inspection
	} else {
		m.Detect, m.By = b.ReadDetection(f.Detect) // By is the name of the detector, if any
	}
	if f.Loses != nil {
		m.Loses = model.Prob{P: 1} // `loses data` without a probability means always
		if f.Loses.Share != nil {
			m.Loses = b.EvalProbability(f.Loses.Share, "`loses data`")
		}
	}
	if b.ErrorCount() > errorsBefore {
		return m
	}
	if m.Resync != nil && m.Resync.Mean() == 0 {
		m.Resync = nil
	}
	b.noteIfMostlyDown(s, f, m)
	return m
}

// failureKind returns the kind of failure that f names, as in `fails silent`. Without such a word, a failure with a
// detection time is silent, and any other is a crash (FailStop).
func failureKind(f *syntax.Fails) model.ModeKind {
	if f.Mode == "" && f.Detect != nil {
		return model.FailSilent
	}
	// ModeNames lists the names in the order of the ModeKind constants.
	if i := slices.Index(model.ModeNames(), string(f.Mode)); i >= 0 {
		return model.ModeKind(i)
	}
	return model.FailStop
}

// checkFailureOptions reports the first option of the clause f that does not fit the subject s or the kind of failure.
// It also reports a missing `detect`.
func (b *Builder) checkFailureOptions(s Subject, f *syntax.Fails, kind model.ModeKind) {
	restartsItself := kind.Info().Returns
	conditionAfterFailure := kind.Info().First
	givesWrongResponses := conditionAfterFailure == model.Wrong
	needsDetection := kind.Hidden() // it goes unnoticed at first, like a silent failure
	switch {
	case s.Kind == symbols.DomainKind && givesWrongResponses:
		b.Report("E044", f.Span,
			"Domain `%s` cannot have `fails %s`: a failure domain does not return responses, "+
				"so it cannot return wrong ones.", s.Name, kind).
			Help("Move this failure to the components in the domain.")
	case s.Kind == symbols.ServiceKind && f.Loses != nil:
		b.Report("E043", f.Loses.Span,
			"Service `%s` cannot have `loses data`: only components and domains hold data.", s.Name).
			Help("Move this failure to the component that stores the data.")
	case s.Kind != symbols.ComponentKind && f.Running != nil:
		b.reportRunning(s, f.Running)
	case needsDetection && f.Detect == nil:
		d := b.Report("E042", f.Span,
			"A %s failure goes on until somebody notices it, but the model does not say how long that takes.", kind).
			Help("Add that time with `detect`, such as `fails %s every 1y detect 5m repair 1m`.", kind)
		if f.Repair != nil {
			d.Help("Add that time, such as `detect 5m`. The repair starts after it. "+
				"For a failure that ends by itself before anybody notices, replace `%s %s` with `detect %[2]s repair 1s`.",
				b.TypedKeyword("repair", f.Repair), syntax.Written(f.Repair))
		}
	case !needsDetection && f.Detect != nil:
		b.Report("E043", f.Detect.Extent(),
			"`detect` does not apply to `fails %s`, which is noticed immediately.", kind).
			Help("Remove `detect`, or write `fails silent` if the failure goes unnoticed for a while.")
	case !restartsItself && f.Resync != nil:
		b.Report("E043", f.Resync.Extent(), "`resync` applies only to `fails restart`, not to a %s failure.", kind).
			Help("Remove `resync`, or write `fails restart`.")
	case f.Resync != nil && f.Repair == nil:
		b.Report("E043", f.Resync.Extent(), "`resync` starts after a restart, but this failure has no restart time.").
			Help("Add the time that the restart takes, such as `repair 30s`.")
	}
}

// hangMode returns the failure mode that a `hangs` clause of s describes. It reports `while running` unless s is a
// component.
func (b *Builder) hangMode(s Subject, f *syntax.Fails) model.Mode {
	if f.Repair == nil { // the parser has reported the missing `for`
		b.FailWithoutMessage()
	}
	if s.Kind != symbols.ComponentKind && f.Running != nil {
		b.reportRunning(s, f.Running)
	}
	m := model.NewHang(b.TimeToFailure(f.Every, f.At), b.EvalTime(f.Repair, "`for`", eval.NonZero))
	m.Running = f.Running != nil
	m.Pos = b.Pos(f.Span)
	b.noteIfMostlyDown(s, f, m)
	return m
}

// reportRunning reports `while running` in a failure of s, which is not a component.
func (b *Builder) reportRunning(s Subject, running *syntax.Running) {
	b.Report("E043", running.Span,
		"`while running` applies only to components, but `%s` is a %s.", s.Name, s.Kind).
		Help("Remove `while running`.")
}

// TimeToFailure returns the distribution of the time to failure, given either a time (`every`) or a rate (`at`). It
// returns nil after an error. If both are nil, the parser has already reported that.
func (b *Builder) TimeToFailure(every syntax.Time, at syntax.Quantity) dist.Law {
	if every != nil {
		return b.EvalTime(every, "`every`", eval.NonZero)
	}
	if at == nil {
		b.FailWithoutMessage()
		return nil
	}
	got := b.EvalAs(at, "The value after `at`", units.RateDim)
	switch {
	case got.Invalid(): // invalid, and already reported
		return nil
	case got.Value.Sign() <= 0:
		b.Report("E034", at.Extent(), "The failure rate must be greater than zero, but it is %s.", got).
			Help("For something that cannot fail, write `never fails` instead.")
		return nil
	}
	meanTimeToFailure := b.ToFloat(got.Reciprocal(), at)
	return b.Exponential(meanTimeToFailure, at)
}

// ReadDetection returns the distribution of a `detect` time, or nil if t is nil or invalid. If t names a detector, it
// returns that detector's detection time, and by is the detector's full name.
func (b *Builder) ReadDetection(t syntax.Time) (law dist.Law, by string) {
	if name, is := t.(*syntax.Name); is {
		if sym := b.Here.Lookup(name.Text); sym != nil && sym.Kind == symbols.DetectorKind {
			sym.Used = true
			b.MarkUsed(name)
			i, known := b.detectors[sym]
			if !known { // the declaration of the detector has an error
				b.FailWithoutMessage()
				return nil, ""
			}
			return b.Sys.Detectors[i].Quality.Detection, sym.FullName
		}
	}
	return b.EvalTime(t, "`detect`", eval.ZeroAllowed), ""
}

// withoutPeriod returns the percentage of an SLA such as `99.9% per month`, whose average is the same for any period.
// It returns any other value unchanged.
func withoutPeriod(q syntax.Quantity) syntax.Quantity {
	if per, ok := q.(*syntax.Per); ok {
		if n, ok := per.X.(*syntax.Number); ok && n.Terms()[0].Unit == "%" {
			return n
		}
	}
	return q
}

// ReadPeriod evaluates the `every` and `from` of a maintenance or inspection. It returns the period and the time of the
// first occurrence, in seconds. If from is nil, the first occurrence is after one period. A from that is longer than
// the period is an error.
func (b *Builder) ReadPeriod(every, from syntax.Quantity) model.Inspection {
	errorsBefore := b.ErrorCount()
	d := model.Inspection{Every: b.EvalPositive(every, "`every`", units.DurationDim)}
	d.First = d.Every
	if from != nil {
		d.First = b.EvalPositive(from, "`from`", units.DurationDim)
		if d.First > d.Every && b.ErrorCount() == errorsBefore {
			b.Report("E090", from.Extent(),
				"`from` is later than one full period: the first occurrence must be within the first %s.",
				diag.SecondsText(d.Every)).
				Help("Write at most `from %s`.", diag.SecondsText(d.Every))
		}
	}
	return d
}

// reportPartialFailure reports `hits` in the failure f of s, which is not a service.
func (b *Builder) reportPartialFailure(s Subject, f *syntax.Fails) {
	b.Report("E043", f.Hits.Extent(),
		"`hits` applies only to the failures of a service, but `%s` is a %s.", s.Name, s.Kind).
		Help("Move this failure to the service whose requests fail.")
}

// failsToStart returns the failure mode for f, a `fails to start` clause in the declaration s. It reports an error if
// s is not a component, or if f has options that do not apply.
func (b *Builder) failsToStart(s Subject, f *syntax.Fails) model.Mode {
	hasRate := f.Every != nil || f.At != nil
	hasOptions := f.Detect != nil || f.Resync != nil || f.Loses != nil || f.Running != nil || f.Mode != ""
	if s.Kind != symbols.ComponentKind {
		b.Report("E043", f.Span, "`fails to start` applies only to components, but `%s` is a %s.", s.Name, s.Kind).
			Help("Move it to a component. For a failover that can fail, write `fails 2%%` in the standby.")
	} else if hasRate || hasOptions {
		b.Report("E043", f.Span, "`fails to start` takes only a probability and a `repair` time.").
			Help("Write later failures separately, such as `fails every 1000h while running`.")
	}
	starts := b.EvalProbability(f.Start, "`fails to start`").Not()
	m := model.NewStart(starts, b.EvalTime(f.Repair, "`repair`", eval.NonZero))
	m.Shift = b.readShift(f)
	m.Pos = b.Pos(f.Span)
	return m
}

// readShift returns the hours in which a failure is repaired, or nil if repairs happen at any time. It reports an error
// if the failure has such hours but no repair time.
func (b *Builder) readShift(f *syntax.Fails) *model.Shift {
	if f.Shift == nil {
		return nil
	}
	hours := b.EvalHours(f.Shift.Hours)
	switch {
	case hours == nil:
		return nil
	case f.Repair == nil:
		b.Report("E043", f.Shift.Span,
			"`%s` sets the hours in which repairs happen, but this failure has no repair time.", f.Shift.Word).
			Help("Add one, such as `repair 2h %s`.", syntax.Written(f.Shift))
	}
	return &model.Shift{Hours: hours, OnCall: f.Shift.Word == "oncall"}
}
