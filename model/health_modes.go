package model

import (
	"errors"
	"math"
	"slices"

	"nines/model/dist"
)

// This file translates the health check settings (Health) of a part into failure modes, so that the solver and the
// simulator need to know nothing about health checks. A failed part is Lost while its group still sends it requests,
// and Down once the group has removed it. Health.respond gives these two times for one fault. The code averages them
// over the duration of the fault and the phases of the check.
//
// Each declared mode becomes up to two modes, whose rates are split by probability:
//
//	detected:                up -> Lost -> Down -> up
//	ended before detection:  up -> Lost -> up
//
// The mean time in each state is exact up to the error of the quadrature. That makes the steady state of independent
// parts exact. The correlation between the times in Lost and Down is ignored.

// These are the reasons why ApplyHealth cannot translate a failure mode.
var (
	ErrRateVaries = errors.New("its time to failure is not exponential")
	ErrInspected  = errors.New("it is detected by inspections")
	ErrSharedHang = errors.New("it is a hang with a common cause")
)

// A ModeError says which failure mode ApplyHealth cannot translate.
type ModeError struct {
	Mode   Mode
	Reason error // ErrRateVaries, ErrInspected or ErrSharedHang
}

// Error returns a message that a group's settings cannot be applied to a failure mode, followed by e.Reason.
func (e *ModeError) Error() string {
	return "the group's settings cannot be applied to a failure mode: " + e.Reason.Error()
}

// Unwrap returns e.Reason, which is ErrRateVaries, ErrInspected or ErrSharedHang.
func (e *ModeError) Unwrap() error { return e.Reason }

// negligibleShare is the smallest share of a mode's faults that is worth a separate mode.
const negligibleShare = 1e-12

// allFaultsShare is 1 less a margin for rounding. A larger share of a mode's faults counts as all of them.
const allFaultsShare = 1 - 1000*negligibleShare

// ApplyHealth replaces the modes and the automaton of p by those that result from p.Health, and keeps the original
// modes in p.Declared. crewed says whether a repair crew is responsible for p. triggered lists the indexes of the modes
// that a [Shock] triggers. If triggered is not empty, each declared mode keeps its index.
//
// If a mode cannot be translated, ApplyHealth returns a *ModeError and leaves p unchanged.
func (p *Part) ApplyHealth(crewed bool, triggered []int) error {
	return new(HealthCache).Apply(p, crewed, triggered)
}

// Apply is like [Part.ApplyHealth]: it rewrites the failure modes of p to include the effect of p.Health. But it reuses
// the integrals that c has calculated before.
func (c *HealthCache) Apply(p *Part, crewed bool, triggered []int) error {
	h := p.Health
	declared := p.DeclaredModes()
	if !slices.ContainsFunc(declared, h.affects) {
		return nil
	}
	var modes, extra []Mode // the extra modes go at the end, so that they do not shift the indexes of the others
	for i, m := range declared {
		translated, err := h.translate(m, crewed, slices.Contains(triggered, i), c)
		if err != nil {
			return &ModeError{Mode: m, Reason: err}
		}
		if len(translated) > 0 {
			modes = append(modes, translated[0])
			extra = append(extra, translated[1:]...)
		} else if len(triggered) > 0 {
			// The mode does no harm. But shocks refer to modes by index, so keep a placeholder that never happens.
			m.Every = dist.Exponential{MeanTime: practicallyNever}
			modes = append(modes, m)
		}
	}
	p.Declared = declared
	p.Modes = append(modes, extra...)
	p.Automaton = NewAutomaton(p.Modes)
	return nil
}

// faultOf returns a MemberFault that says whether a failure in mode m is a hang, a silent failure or, for any other
// kind, a crash. Its times are not filled in.
func faultOf(m Mode) MemberFault {
	return MemberFault{Hang: m.Kind == FailHang, Silent: m.Kind == FailSilent}
}

// affects reports whether the settings h change what callers see of a failure in mode m.
func (h *Health) affects(m Mode) bool {
	switch {
	case h == nil:
		return false
	case m.Kind == FailByzantine, m.isMaintenance(), m.Starts != nil: // Starts is set for a failure to start
		return false
	case m.Kind == FailHang:
		return h.Removes() || h.Detect != nil || h.Wait() > 0
	case m.Kind == FailSilent:
		return h.Removes()
	}
	return h.Removes() && !h.Standby // a crash, for which a standby has its own detection time
}

// translate returns the modes that replace the declared mode m. There are none if the failure never affects a request.
// crewed says whether the part has a repair crew, and triggered whether a shock triggers m.
func (h *Health) translate(m Mode, crewed, triggered bool, cache *HealthCache) ([]Mode, error) {
	switch {
	case !h.affects(m):
		return []Mode{m}, nil
	case m.Inspection != nil:
		return nil, ErrInspected
	case m.Repair == nil: // it is never repaired
		return []Mode{h.repairedAfterDetection(m)}, nil
	case m.Shift != nil || (crewed && m.NeedsRepairer()): // the repair waits for working hours or for a crew
		return []Mode{h.repairedAfterDetection(m)}, nil
	case triggered && m.Kind == FailHang && (h.Standby || h.Wait() > 0):
		// A mode that a shock triggers cannot be split in two. So a brief, harmless hang would still pass through Lost
		// and Down for zero seconds, which would start a failover or count as an outage.
		return nil, ErrSharedHang
	}

	var modes []Mode
	for _, course := range cache.courses(h, m, triggered) {
		mode := withTimes(m, course.lost, course.down)
		if course.share > allFaultsShare {
			return []Mode{mode}, nil
		}
		// This mode gets its share of the failure rate. Such a split is valid only for an exponential time to failure.
		mode.Every = dist.Exponential{MeanTime: m.Every.Mean() / course.share}
		modes = append(modes, mode)
	}
	if modes != nil && !dist.Memoryless(m.Every) {
		return nil, ErrRateVaries
	}
	return modes, nil
}

// A faultCourse describes the faults of a mode that end in the same way: either after they are detected, or before.
type faultCourse struct {
	share      float64  // of the mode's faults
	lost, down dist.Law // how long the member is failed but undetected, and how long it is then removed
}

// courses divides the faults of mode m into those that h detects and those that end before detection. It leaves out a
// course whose share is negligible. triggered says whether a shock triggers m.
//
// The result depends only on the kind of m and on its detection and repair times, not on its failure rate.
func (h *Health) courses(m Mode, triggered bool) []faultCourse {
	duration := m.Repair
	if m.Kind == FailHang {
		duration = m.Detect // Detect holds the length of a hang; see NewHang
	}
	// lost and down collect the two times of the detected faults. brief collects the lost time of the other faults.
	var lost, down, brief histogram
	h.integrate(m, duration, func(weight, lostTime, downTime float64) {
		// A mode that a shock triggers cannot be split in two, because its parts share the same events. So all its
		// faults count as detected, even if they are Down for no time.
		if downTime > 0 || triggered {
			lost.add(weight, lostTime)
			down.add(weight, downTime)
		} else if lostTime > 0 {
			brief.add(weight, lostTime)
		}
	})
	var courses []faultCourse
	if lost.weight > negligibleShare {
		detection := h.detection(faultOf(m))
		courses = append(courses, faultCourse{share: lost.weight, lost: lost.law(detection), down: down.law(duration)})
	}
	if brief.weight > negligibleShare {
		courses = append(courses, faultCourse{share: brief.weight, lost: brief.law(duration), down: dist.Fixed{}})
	}
	return courses
}

// withTimes returns a mode like m in which the part is Lost (failed but not yet detected) for the time lost, and then
// Down for the time down.
func withTimes(m Mode, lost, down dist.Law) Mode {
	m.Repair = down
	if lost.Mean() == 0 && !m.Kind.Hidden() { // the group notices a crash at once
		return m
	}
	m.Detect = lost
	// Only two kinds of mode begin in the state Lost. FailSilent occupies a repairer, and FailHang does not.
	recoversByItself := m.Kind.Info().Returns
	instantRepair := down != nil && down.Mean() == 0
	if recoversByItself || instantRepair {
		m.Kind = FailHang
	} else {
		m.Kind = FailSilent
	}
	return m
}

// repairedAfterDetection translates a mode whose repair cannot begin before the failure is detected, because it waits
// for a person or never happens. Every such failure is detected. Readmission is a separate state after the repair.
func (h *Health) repairedAfterDetection(m Mode) Mode {
	f := faultOf(m)
	detection := h.detection(f)
	readmission := h.readmission()
	trialTime := 0.0
	if h.Eject > 0 && m.Repair != nil {
		// An ejected member gets a trial request once per period, and the repair ends at a random moment between two
		// trials. Each trial during the repair fails, which counts as extra time in the state Lost.
		period := h.trialPeriod(f)
		readmission = dist.Uniform{High: period}
		trialTime = h.trialCost() * m.Repair.Mean() / period
	}
	// The part is lost until the group or its own detection notices the failure, whichever comes first.
	var lost histogram
	phases := newQuadrature(detection)
	for _, own := range ownDetections(m, detection) {
		for _, noticed := range phases.nodes(own.at) {
			lost.add(own.weight*noticed.weight, min(own.at, noticed.at)+trialTime)
		}
	}
	translated := withTimes(m, lost.law(detection), m.Repair)
	if m.Repair != nil && readmission.Mean() > 0 {
		translated.Readmit = readmission
	}
	return translated
}

// ownDetections returns weighted points (quadrature nodes) for the time after which a failure in mode m is detected
// without the help of the group. That time is infinite unless the failure is silent. detection is the group's
// detection time.
func ownDetections(m Mode, detection dist.Law) []quadratureNode {
	if m.Kind != FailSilent {
		return []quadratureNode{{at: math.Inf(1), weight: 1}}
	}
	return newQuadrature(m.Detect).nodes(newQuadrature(detection).edges...)
}

// integrate calls visit for a set of weighted faults of mode m. For each fault, lost is the seconds in which the failed
// member still receives requests, and down is the seconds in which it is removed from its group. The weights add up to
// 1, and weighted sums of these times approximate their expected values. duration is the distribution of a fault's
// length. For a silent failure, it excludes the time until the failure's own detection.
func (h *Health) integrate(m Mode, duration dist.Law, visit func(weight, lost, down float64)) {
	f := faultOf(m)
	detection := h.detection(f)
	if detection == nil { // the group never notices the fault
		detection = dist.Fixed{Time: math.MaxFloat64}
	}
	phases := newQuadrature(detection)
	lengths := newQuadrature(duration)
	readmissions := twoNodes(h.readmission())
	uncutPhases := phases.nodes()
	ownTimes := ownDetections(m, detection)
	// Integrate over four times, from the outside in: the failure's own detection, the length of the fault, the
	// group's detection, and the readmission. Each quadrature is cut where the result of respond jumps or bends.
	for _, own := range ownTimes {
		offset := 0.0 // the part of a fault's length that duration excludes
		phaseNodes := uncutPhases
		if f.Silent {
			f.Noticed = own.at
			offset = own.at
			phaseNodes = phases.nodes(own.at) // the result bends where the failure's own detection comes first
		}

		var lengthNodes []quadratureNode
		switch {
		case h.Eject > 0: // the result jumps at each trial request after the ejection
			ejection := min(detection.Mean(), own.at) + h.harmlessTail(f) - offset
			lengthNodes = lengths.periodicNodes(ejection, h.trialPeriod(f), resolvedTrials(len(ownTimes)))
		case f.Silent: // the fault lasts beyond its detection, so the result has no jump
			lengthNodes = lengths.nodes()
		default:
			lengthNodes = lengths.nodes(detectionCuts(phases, h.harmlessTail(f))...)
		}

		for _, length := range lengthNodes {
			f.Duration = offset + length.at
			noticings := phaseNodes // the times at which the group notices the fault
			harmful := f.Duration - h.harmlessTail(f)
			if !f.Silent && phases.surrounds(harmful) { // the phase of the check decides whether the fault is detected
				noticings = phases.nodes(harmful)
			}
			for _, noticed := range noticings {
				for _, readmission := range readmissions {
					lost, down := h.respond(f, noticed.at, readmission.at)
					visit(own.weight*length.weight*noticed.weight*readmission.weight, lost, down)
				}
			}
		}
	}
}

// resolvedTrials divides the budget resolvedPeriods among the given number of integrals, to bound their total work. It
// returns how many trial requests after an ejection each integral may count one by one.
func resolvedTrials(integrals int) int {
	const minTrials = 16
	return max(resolvedPeriods/integrals, minTrials)
}

// resolvedPeriods is the number of trials after an ejection that integrate counts one by one. For longer faults it uses
// the mean number of trials. The relative error of that is about 1 / (12 * resolvedPeriods^2).
const resolvedPeriods = 1000

// detectionCuts returns the fault durations at which to cut the quadrature over the duration. phases is the quadrature
// of the detection time. harmlessTail is the time at the end of a fault in which requests no longer fail.
//
// There is a cut wherever the chance of detection jumps or bends. The durations that are too short to be detected get
// evenly spaced cuts, to capture the shape of their distribution.
func detectionCuts(phases quadrature, harmlessTail float64) []float64 {
	const pieces = 8
	var cuts []float64
	for _, edge := range phases.edges {
		cuts = append(cuts, harmlessTail+edge)
	}
	pieceLength := phases.edges[0] / pieces // edges[0] is the shortest detection time
	for i := range pieces {
		cuts = append(cuts, harmlessTail+pieceLength*float64(i))
	}
	return cuts
}
