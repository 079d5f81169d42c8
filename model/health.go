package model

import (
	"cmp"
	"math"
	"math/rand/v2"

	"nines/model/dist"
)

// Health holds the settings with which a load-balanced pool or a standby notices that a member has failed, removes it,
// and takes it back.
//
// A group either probes its members (Check), or ejects a member when a request to it fails (Eject). An ejected member
// gets a trial request from time to time, and returns when one succeeds. Check and Eject are never both set.
// All times are in seconds, and 0 means that a setting is not used.
//
// The engines do not read these settings. Part.ApplyHealth translates them into failure modes. All methods accept a nil
// *Health, which means no settings.
type Health struct {
	Check HealthCheck

	Eject float64 // the time between an ejection and the next trial request
	Gap   float64 // with Eject: the time between two requests to the same member

	Timeout  float64 // how long one try of a request waits for a member
	Deadline float64 // how long a request waits in total

	// Standby is set if the group is a standby. A standby has its own detection time for crashes, so these settings
	// affect only hangs and silent failures.
	Standby bool
	Detect  dist.Law // the time until a standby notices a hang; if it is nil, Check decides
}

// A HealthCheck is a probe that a load balancer or failover controller sends to each member at a fixed interval.
type HealthCheck struct {
	Every   float64 // the interval; 0 if there is no check
	Timeout float64 // how long a probe waits for a member that hangs
	Fall    int     // the number of failed probes in a row that remove a member
	Rise    int     // the number of successful probes in a row that bring it back; 0 on a standby
}

// MostChecks is the largest value of Fall and Rise.
const MostChecks = 1000

// CrashDetection returns the distribution of the time from a crash until the check removes the member. The first failed
// probe comes at a random moment within one interval.
func (c HealthCheck) CrashDetection() dist.Uniform {
	return dist.Uniform{Low: float64(c.Fall-1) * c.Every, High: float64(c.Fall) * c.Every}
}

// A MemberFault is one failure of a member of a group. It is a crash unless Hang or Silent is set.
type MemberFault struct {
	Duration float64 // the seconds from the failure until the member has recovered
	Hang     bool    // the member looks alive, but answers nothing

	// Silent marks a failure in which the member answers nothing, as in a hang. Unlike in a hang, a request cannot
	// succeed by waiting for the member to recover.
	Silent bool

	// Noticed is the time in seconds after which a silent failure is detected, unless the group notices it sooner.
	Noticed float64

	// Removed is positive if the group still excludes the member because of an earlier fault. It is the time in seconds
	// until the member would have returned.
	Removed float64
}

// stalls reports whether requests and probes wait for the member, instead of being refused at once.
func (f MemberFault) stalls() bool { return f.Hang || f.Silent }

// Respond returns what the fault f looks like to the callers of a group with the settings h. The fault has two phases.
// In the first, the member is lost: it has failed, but still receives requests. In the second, the member is down: the
// group has removed it. The results are the lengths of these phases in seconds, and either can be 0.
//
// Respond draws the timing of the probes and other random delays from r.
func (h *Health) Respond(f MemberFault, r *rand.Rand) (lost, down float64) {
	if h == nil {
		h = &Health{}
	}
	detection := h.detection(f)
	noticedAt := math.Inf(1)
	if detection != nil {
		noticedAt = detection.Sample(r)
	}
	return h.respond(f, noticedAt, h.readmission().Sample(r))
}

// respond is like Respond, but the random delays are given, in seconds. noticedAt is the time from the failure until
// the group would remove the member. readmission is the time from the recovery until a health check takes it back.
func (h *Health) respond(f MemberFault, noticedAt, readmission float64) (lost, down float64) {
	// Times are measured from the failure. A hang stops failing requests shortly before it ends, because the last
	// requests can wait until the member recovers.
	failsUntil := f.Duration - h.harmlessTail(f)
	if f.Silent {
		noticedAt = min(noticedAt, f.Noticed)
	}
	returnsAt := f.Duration + readmission // when the member receives requests again
	lostInTrials := 0.0                   // see trials
	if h.Eject > 0 {
		returnsAt, lostInTrials = h.trials(f, noticedAt, failsUntil)
	}
	switch {
	case f.Removed > 0: // the member was still removed, so no request reaches it
		return 0, max(f.Removed, returnsAt)
	case noticedAt < failsUntil:
		// The member is down from noticedAt to returnsAt, except that failed trials count as lost time.
		return noticedAt + lostInTrials, returnsAt - noticedAt - lostInTrials
	}
	return max(0, failsUntil), 0 // the fault ends before the group notices it
}

// trials calculates when a member returns to its group after being ejected for the fault f. The group ejects the member
// at noticedAt, and then sends it one trial request each period. Trials before failsUntil fail, and the member returns
// with the next one, at returnsAt. These three times are in seconds since the failure.
//
// lostInTrials expresses the failed trials in seconds. An undetected failure of that length would lose equally many
// requests.
func (h *Health) trials(f MemberFault, noticedAt, failsUntil float64) (returnsAt, lostInTrials float64) {
	period := h.trialPeriod(f)
	firstTrial := noticedAt + period
	if f.Removed > 0 { // the trials after an earlier fault simply continue
		firstTrial = f.Removed
	}
	failedTrials := max(0, math.Ceil((failsUntil-firstTrial)/period))
	return firstTrial + failedTrials*period, failedTrials * h.trialCost()
}

// detection returns the distribution of the time from the start of a fault until the group removes the member, if the
// fault lasts that long. It returns nil if the group never notices this kind of fault.
func (h *Health) detection(f MemberFault) dist.Law {
	probes := h.Check.Every > 0
	ejects := h.Eject > 0
	if f.stalls() {
		switch {
		case probes && h.Detect != nil:
			return h.Detect
		case probes: // as for a crash, but each failed probe must first time out
			crash := h.Check.CrashDetection()
			timeouts := float64(h.Check.Fall) * h.Check.Timeout
			return dist.Uniform{Low: crash.Low + timeouts, High: crash.High + timeouts}
		case ejects: // the next request times out
			return dist.Fixed{Time: h.Gap + h.Timeout}
		case f.Hang:
			return h.Detect
		}
		return nil
	}
	// The fault is a crash. A standby has its own detection time for it, so its probes play no part.
	switch {
	case probes && !h.Standby:
		return h.Check.CrashDetection()
	case ejects: // the next request is refused
		return dist.Fixed{Time: h.Gap}
	}
	return dist.Fixed{Time: 0}
}

// readmission returns the distribution of the time from the recovery of a removed member until a health check takes it
// back. The time is 0 without a check.
func (h *Health) readmission() dist.Law {
	c := h.Check
	if c.Rise == 0 {
		return dist.Fixed{}
	}
	return dist.Uniform{Low: float64(c.Rise-1) * c.Every, High: float64(c.Rise) * c.Every}
}

// trialPeriod returns the seconds between two trial requests to a member that was ejected for the fault f. That is
// h.Eject, plus h.Timeout if each trial has to time out.
func (h *Health) trialPeriod(f MemberFault) float64 {
	if f.stalls() {
		return h.Eject + h.Timeout
	}
	return h.Eject
}

// trialCost returns the length of an undetected failure that loses as many requests as one failed trial. That is h.Gap,
// the time between two requests to the member. The result is at most h.Eject, because if requests are rarer than
// trials, then every request is a trial.
func (h *Health) trialCost() float64 { return min(h.Gap, h.Eject) }

// harmlessTail returns how many seconds before its end the fault f stops failing requests. For a hang that is h.Wait(),
// because later requests wait until the member recovers. For any other fault it is 0.
func (h *Health) harmlessTail(f MemberFault) float64 {
	if f.Hang {
		return h.Wait()
	}
	return 0
}

// Wait returns how long a request waits for a member that hangs: the shorter of Timeout and Deadline. It returns 0 if
// neither is set, and every request to such a member then counts as failed.
func (h *Health) Wait() float64 {
	switch {
	case h == nil:
		return 0
	case h.Timeout > 0 && h.Deadline > 0:
		return min(h.Timeout, h.Deadline)
	}
	return max(h.Timeout, h.Deadline) // the one that is set, if any
}

// Removes reports whether h has a health check or an ejection time.
func (h *Health) Removes() bool { return h != nil && (h.Check.Every > 0 || h.Eject > 0) }

// LongestReadmission returns the longest time for which a member stays removed after it has recovered.
func (h *Health) LongestReadmission() float64 {
	switch {
	case h == nil:
		return 0
	case h.Eject > 0:
		return h.Eject + h.Timeout
	}
	return h.readmission().SurvivalQuantile(0) // the time that is exceeded with probability 0
}

// RetriesInTime returns how many of the given retries start before the deadline if every try goes to a member that
// hangs. Without a timeout, the first try lasts until the deadline.
func (h *Health) RetriesInTime(retries int) int {
	switch {
	case h == nil || h.Deadline == 0:
		return retries
	case h.Timeout == 0:
		return 0
	}
	const rounding = 1e-12 // 0.9 / 0.3 must not count as more than 3
	tries := math.Ceil(h.Deadline / h.Timeout * (1 - rounding))
	return int(min(float64(retries), tries-1))
}

// NewHang returns the mode in which a part looks alive, answers nothing, and then recovers by itself. every is the time
// to the next hang, and lasts is its duration.
func NewHang(every, lasts dist.Law) Mode {
	// Requests keep reaching the part throughout the hang, as in an undetected failure. So the hang is modeled as a
	// detection time, followed by an instant repair.
	return Mode{Kind: FailHang, Every: every, Detect: lasts, Repair: dist.Fixed{Time: 0}, Loses: ProbOf(0)}
}

// neverDetected reports whether a failure in mode m ends without being detected, so that it has no Down state.
func (m *Mode) neverDetected() bool {
	return m.Kind == FailHang && m.Repair != nil && m.Repair.Mean() == 0
}

// DeclaredModes returns the failure modes of the part as they were before ApplyHealth translated them.
func (p *Part) DeclaredModes() []Mode {
	if p.Declared != nil {
		return p.Declared
	}
	return p.Modes
}

// HealthSettings returns the settings that have rewritten the failures of the part, or nil if there are none. If it
// HasPhases, they hold at most a Deadline; see HealthFor.
func (p *Part) HealthSettings() *Health {
	if len(p.Watches) == 1 && p.Watches[0].By == Monitoring {
		return cmp.Or(p.Watches[0].Health, p.Health)
	}
	return p.Health
}

// CanHang reports whether the part was declared with a failure in which it looks alive but answers nothing.
func (p *Part) CanHang() bool {
	for _, m := range p.DeclaredModes() {
		if m.Kind.Info().First == Lost {
			return true
		}
	}
	return false
}
