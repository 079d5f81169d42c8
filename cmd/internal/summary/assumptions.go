package summary

import (
	"strings"

	"nines/cmd/internal/judge"
	"nines/cmd/internal/words/quantity"
	"nines/model"
)

// AssumesSecondProvider is the Premise of a fallback for a third-party component.
const AssumesSecondProvider = "an independent second provider that is as available as the first"

// AssumesInstantFailover is the assumption of a fix for which FailsOverInstantly is true.
const AssumesInstantFailover = "instant failover"

// manualStep is the seconds from which a step is one of the model.Waiting.ManualSteps.
const manualStep = 10 * 60

// FailsOverInstantly reports whether a fix adds the first spare as an active replica, which has no failover time,
// or prevents outages with a fallback that has none. A fix that names a setting of an imported service does not count,
// because its platform moves the requests.
func FailsOverInstantly(fix model.Improvement) bool {
	addsFirstSpare := fix.Change == model.OneMore && fix.Parts == 1 && fix.Move == nil || fix.AddsSpare ||
		fix.Change == model.CopyEach || fix.Spares != nil
	preventsByFallback := fix.Change == model.Fallback && fix.Value != nil && judge.CanBeFocus(fix.Value.Measure)
	return (addsFirstSpare || preventsByFallback) && fix.Takeover == 0 && fix.Joins == "" && fix.Settings() == nil
}

// Assumptions returns the assumptions behind the predicted effect of a fix, such as "a 30 s failover". Each phrase is
// worded to follow the word "assumes". The failover time comes first and the Premise second, and either may be absent.
func Assumptions(fix model.Improvement) []string {
	var assumed []string
	switch {
	case fix.Takeover > 0:
		assumed = append(assumed, "a "+quantity.Duration(fix.Takeover)+" failover")
	case FailsOverInstantly(fix):
		assumed = append(assumed, AssumesInstantFailover)
	}
	if premise := Premise(fix); premise != "" {
		assumed = append(assumed, premise)
	}
	return assumed
}

// Premise returns what a fix assumes apart from its failover time, or "" if it assumes nothing else.
func Premise(fix model.Improvement) string {
	if fix.Storm != "" {
		premise := "that a retry budget or a short queue prevents a retry storm"
		fix.Storm = ""
		return strings.TrimPrefix(Premise(fix)+", and "+premise, ", and ")
	}
	switch fix.Change {
	case model.Fallback:
		if fix.IsOwn {
			return "an independent second instance that is as available as the first"
		}
		return AssumesSecondProvider
	case model.Retry:
		if fix.Subject.Cause == model.ComponentCause { // a retry on another member of a pool
			return "that a request can safely be sent twice"
		}
	case model.Singly:
		return "that the maintenance can be done on one replica at a time"
	case model.Canary:
		return "that a bad deploy is noticed as quickly on a canary"
	case model.Automate:
		if fix.Settings() != nil || fix.Move != nil { // A restart policy has no failover, and a move names its time.
			return ""
		}
		if fix.StepTime > 0 { // The fix names that time.
			return ""
		}
		return "that automation cuts each failover step of " + quantity.Duration(manualStep) + " or more to " +
			quantity.Duration(model.AutomaticStep)
	case model.OneMore:
		if fix.AddsSpare && fix.Parts > 1 {
			return "that one spare can replace any replica of " + fix.Name()
		}
	case model.CopyEach:
		return "that each copy has all the data of its original"
	case model.Unpin:
		return "that the cluster has room for the pods in another zone"
	case model.ShareVolume:
		return "a storage class for all zones that never fails"
	case model.NoDowntime:
		if fix.Settings() != nil {
			return "that two versions may run together during a deploy"
		}
	case model.AddCheck:
		if fix.Settings() != nil {
			return "that the new probes allow for the time to start and notice every hung pod within 30 s"
		}
		return "that a health check every 10 s notices every failed replica"
	case model.AddDomain, model.AddSite:
		if fix.Where == "" {
			return "a new failure domain that fails independently of the others"
		}
	case model.Optional: // a hard dependency becomes a soft one
		return "that requests can succeed without " + fix.Name()
	case model.Tolerate, model.TolerateLonger: // short outages of a dependency no longer matter
		hidden := quantity.Duration(fix.Tolerates)
		return "that a queue or cache hides the first " + hidden + " of each outage of " + fix.Name()
	}
	return ""
}
