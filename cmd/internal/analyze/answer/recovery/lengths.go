package recovery

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"nines/model"
	"nines/model/dist"
)

// This file calculates how often one part with a health check causes an outage that exceeds a limit: as
// detection.Respond defines it, and with the independent steps that the engines get.

// A faultStep is one step of a fault.
type faultStep model.Phase

// isUndetected reports whether any observer still sends requests to the failed part.
func (step faultStep) isUndetected() bool { return step.Condition.Hidden() || step.Split.See.Hidden() }

// stepsOf returns the steps of a fault in the mode m, which must have a repair. A resync is no step, because requests
// succeed during it.
func stepsOf(m model.Mode) (steps []faultStep) {
	phases := m.Phases
	if phases == nil && m.Kind.Hidden() {
		phases = []model.Phase{{Lasts: m.Detect, Condition: model.Lost}}
	}
	for _, phase := range phases {
		if m.Refuses && phase.Condition == model.Lost {
			phase.Condition = model.Refusing
		}
		if m.Refuses && phase.Split.See == model.Lost {
			phase.Split.See = model.Refusing
		}
		steps = append(steps, faultStep(phase))
	}
	for _, law := range []dist.Law{m.Repair, m.Readmit} {
		if law != nil && law.Mean() > 0 {
			steps = append(steps, faultStep{Lasts: law, Condition: model.Down})
		}
	}
	for _, phase := range m.Returns {
		steps = append(steps, faultStep(phase))
	}
	return steps
}

// isChecked reports whether the health check or ejection of a pool has rewritten the failures of p.
func isChecked(p *model.Part) bool { return p.Declared != nil && checkInterval(p) > 0 }

// checkInterval returns the longest time between two probes or trial requests of the pools that watch p.
func checkInterval(p *model.Part) (seconds float64) {
	for _, w := range slices.Concat([]model.Watch{{Health: p.Health}}, p.Watches, p.Returns) {
		if h := w.Health; h != nil && !h.Standby {
			seconds = max(seconds, h.Check.Every, h.Eject)
		}
	}
	return seconds
}

// faultLengths remembers probabilities by a description of their inputs, because replicas need the same ones.
type faultLengths map[string]float64

func (known faultLengths) remember(calculate func() float64, inputs ...any) float64 {
	key := fmt.Sprintf("%#v", inputs)
	if _, found := known[key]; !found {
		known[key] = calculate()
	}
	return known[key]
}

// splitModes returns two copies of a part that divide the modes that a health check can rewrite. struck has those in
// which a shock takes down other parts too, and own has the rest. They have no Declared modes unless the part isChecked.
// The modes of a renewed part get the highest rates that they may have.
func splitModes(sys *model.System, part int) (own, struck *model.Part) {
	p := &sys.Parts[part]
	hasCrew := slices.ContainsFunc(sys.Crews, func(c model.Crew) bool { return slices.Contains(c.Parts, part) })
	split := func(modes []model.Mode) (single, shared []model.Mode) {
		for i, m := range modes {
			// A repair that waits for a person begins after the detection, so its steps are independent anyway.
			waits := m.Repair == nil || m.Shift != nil || hasCrew && m.NeedsRepairer()
			if waits || m.Every == nil || m.Round != nil || m.Starts != nil || m.Kind == model.FailByzantine {
				continue
			}
			if sys.RenewalInterval(part) > 0 {
				m.Every = dist.Exponential{MeanTime: sys.ShortestTimeToFailure(part, m.Every)}
			}
			if k := sys.ShockOf(part, i); k != model.None && len(sys.Shocks[k].Parts) > 1 {
				shared = append(shared, m)
			} else {
				single = append(single, m)
			}
		}
		return single, shared
	}
	var declared []model.Mode
	if isChecked(p) {
		declared = p.Declared
	}
	own = new(*p)
	struck = new(*p)
	own.Modes, struck.Modes = split(p.Modes)
	own.Declared, struck.Declared = split(declared)
	return own, struck
}

// ratesOver returns the outages longer than limit per second that p is up, by its declared and by its translated
// modes. p comes from splitModes. isOutage says which steps belong to the outage.
func (known faultLengths) ratesOver(p *model.Part, limit float64, isOutage func(faultStep) bool) (written, translated float64) {
	for _, m := range p.Declared {
		written += known.writtenOver(p, m, limit, isOutage) / m.Every.Mean()
	}
	for _, m := range p.Modes {
		var laws []dist.Law
		for _, s := range stepsOf(m) {
			if isOutage(s) {
				laws = append(laws, s.Lasts)
			}
		}
		translated += known.remember(func() float64 { return sumOver(laws, limit) }, laws, limit) / m.Every.Mean()
	}
	if p.Declared == nil {
		return translated, translated
	}
	return written, translated
}

// writtenOver returns the probability that a fault of p in the declared mode m causes an outage longer than limit. As
// in detection.DrawPhases, all observers are early or late together.
func (known faultLengths) writtenOver(p *model.Part, m model.Mode, limit float64, isOutage func(faultStep) bool) float64 {
	isWhole := isOutage(faultStep{Condition: model.Down})
	wait := 0.0
	if m.Kind == model.FailHang {
		wait = p.HealthSettings().Wait()
	}
	type view struct {
		observers model.Observers
		chance    float64 // that they are still unaware of the fault at the limit, or still without the part if isWhole
	}
	viewOf := func(observers model.Observers, settings *model.Health) view {
		h := *cmp.Or(settings, &model.Health{})
		calculate := func() float64 { return responseOver(h, m, wait, limit, isWhole) }
		return view{observers: observers, chance: known.remember(calculate, h, m.Kind, m.Detect, m.Repair, wait, limit, isWhole)}
	}
	watches := p.Watches
	if isWhole {
		watches = p.Returns
	}
	var views []view
	others, theirs := model.AllObservers, p.HealthSettings()
	for _, w := range watches {
		if w.By == model.Monitoring && !isWhole { // the observers without a Watch follow it
			theirs = w.Health
			continue
		}
		others &^= w.By.Set()
		views = append(views, viewOf(w.By.Set(), w.Health))
	}
	views = append(views, viewOf(others, theirs))
	slices.SortStableFunc(views, func(a, b view) int { return cmp.Compare(b.chance, a.chance) })

	late := model.Split{See: model.Lost}
	if !m.Kind.Hidden() && slices.ContainsFunc(p.Modes, func(m model.Mode) bool { return m.Refuses }) {
		late.See = model.Refusing
	}
	for _, v := range views {
		late.Observers |= v.observers
		s := faultStep{Condition: model.Down, Split: late}
		if isWhole {
			s.Split = model.Split{Observers: ^late.Observers, See: model.Up}
		}
		if v.chance == 0 || isOutage(s) {
			return v.chance
		}
	}
	return 0
}

// responseOver returns the probability that the first result of h.Respond exceeds limit for a fault in mode m, or the sum
// of both results if isWhole is set. No request fails in the last wait seconds of the fault.
func responseOver(h model.Health, m model.Mode, wait, limit float64, isWhole bool) float64 {
	length := []dist.Law{m.Repair}
	timeout := 0.0
	if m.Kind.Hidden() {
		length = []dist.Law{m.Detect, m.Repair}
		timeout = float64(h.Check.Fall) * h.Check.Timeout
	}
	if h.Eject > 0 {
		removal, period := h.Gap, h.Eject
		if m.Kind.Hidden() {
			removal += h.Timeout
			period += h.Timeout
		}
		switch { // Find the last trial request that must fail.
		case limit < removal:
		case isWhole:
			limit = removal + period*math.Floor((limit-removal)/period)
		case h.Gap == 0:
			return 0
		default:
			limit = removal + period*(1+math.Floor((limit-removal)/min(h.Gap, h.Eject)))
		}
		return sumOver(length, limit+wait)
	}

	var detection dist.Law = dist.Fixed{Time: math.MaxFloat64}
	switch crash := h.Check.CrashDetection(); {
	case !m.Kind.Hidden() && (h.Standby || !h.Removes()):
		detection = dist.Fixed{}
	case h.Detect != nil && (h.Removes() || m.Kind == model.FailHang):
		detection = h.Detect
	case h.Removes():
		detection = dist.Uniform{Low: crash.Low + timeout, High: crash.High + timeout}
	}
	var readmission dist.Law = dist.Fixed{}
	if longest := h.LongestReadmission(); longest > 0 {
		readmission = dist.Uniform{Low: longest - h.Check.Every, High: longest}
	}
	failing := length[0] // a silent failure is detected at its end, if not before
	switch {
	case !isWhole:
		return detection.Survival(limit) * failing.Survival(limit+wait)
	case m.Kind == model.FailSilent:
		return sumOver(append(length, readmission), limit)
	}
	// A shorter fault exceeds the limit if the member is removed, and then returns late.
	returnsLate := func(t float64) float64 { return detection.CDF(t-wait) * readmission.Survival(limit-t) }
	over := failing.Survival(limit + wait)
	if failing.Family().Continuity == dist.Discrete {
		lengths := failing.Parameters()
		for _, t := range lengths {
			if t <= limit+wait {
				over += returnsLate(t) / float64(len(lengths))
			}
		}
		return over
	}
	breaks := append(dist.Breaks(failing), limit-readmission.Quantile(0), limit-readmission.Quantile(1))
	for _, kink := range dist.Kinks(detection) {
		breaks = append(breaks, wait+kink)
	}
	return over + dist.IntegrateFirst([]dist.Law{failing}, 0, limit+wait, returnsLate, breaks)
}

// sumOver returns the probability that a sum of independent times exceeds limit. While that would take too much work,
// it merges the two times that vary least.
func sumOver(laws []dist.Law, limit float64) float64 {
	const mostTerms = 3
	laws = slices.SortedStableFunc(slices.Values(laws), func(a, b dist.Law) int {
		return cmp.Compare(a.Variance(), b.Variance())
	})
	for ; ; laws = laws[1:] {
		if len(laws) <= mostTerms {
			if _, survival, err := dist.SumAt(laws, limit); err == nil {
				return survival
			}
		}
		laws[1] = quantilesOf(dist.Add(quantilesOf(laws[0]), quantilesOf(laws[1])))
	}
}

// quantilesOf returns a discrete distribution that resembles law.
func quantilesOf(law dist.Law) dist.Law {
	quantiles := make([]float64, 128)
	for i := range quantiles {
		quantiles[i] = law.Quantile((float64(i) + 0.5) / float64(len(quantiles)))
	}
	return dist.Empirical{Samples: quantiles}
}
