package summary

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"nines/cmd/internal/judge"
	"nines/cmd/internal/words/quantity"
	"nines/model"
)

// CausesQualifier returns the words that follow the loss of x in a heading of its causes, or "".
func CausesQualifier(x *judge.Focused) string {
	if x.CountsLastFailure() {
		return ", by last failure"
	}
	return ""
}

// CausesHeading returns the heading of the causes of x. subject follows the loss, and may be "".
func CausesHeading(x *judge.Focused, subject string) string {
	return "Causes of " + LossNoun(x.Focus) + subject + CausesQualifier(x)
}

// TabulateLoss formats the amounts and the shares of some rows of the causes of x.
func TabulateLoss(x *judge.Focused, rows []judge.Cause) CauseTable {
	if !x.Focus.IsSet() {
		total, _ := x.Measured()
		return Tabulate(rows, total)
	}
	var t CauseTable
	for _, c := range rows {
		share := x.ShareOf(c.Entries...)
		amount := ""
		if v, known := amountOf(x, share); known {
			amount = quantity.InProse(v)
			t.Shown = append(t.Shown, Shown{Value: v, Derived: true})
		}
		t.Amounts = append(t.Amounts, amount)
		t.Shares = append(t.Shares, ShareText(x, share))
	}
	if !x.IsSimulated() || !slices.Contains(t.Shares, "100 %") { // A sole cause has no interval to explain.
		t.Shown = append(t.Shown, shownShare(x))
	}
	return t
}

// amountOf returns the part of the loss that has the given share. It is not known unless the shares are precise.
func amountOf(x *judge.Focused, share model.Estimate) (v model.Value, known bool) {
	v = model.Value{Measure: losses[x.Focus.Measure].amountOf, Method: model.Exact, Value: share.Value * x.Amount()}
	const quarterOfThirdDigit = 2.5e-4
	if x.Error > quarterOfThirdDigit*share.Value {
		v.Method = model.Approximate
	}
	isNearlyCertain := x.Focus.Measure == model.Reliability && x.Amount() > 0.9 // The digits of 1 - v are not known.
	return v, v.Measure != "" && !x.IsRough() && !x.MayBeUnsplit(share) && share.Value > 0 && !isNearlyCertain
}

// ShareText writes a share of the loss. A simulated share has its error, as in "97 ± 2 %".
func ShareText(x *judge.Focused, share model.Estimate) string {
	switch {
	case x.MayBeUnsplit(share) && !x.IsSimulated():
		return "< 1 %"
	case !x.IsRough():
		return Percent(share.Value)
	case share.High < judge.SmallShare:
		return "< 1 %"
	case x.IsSimulated() && share.Low > 1-judge.SmallShare/2:
		return "100 %"
	case x.IsSimulated():
		percent := math.Round(100 * share.Value)
		margin := max(1, math.Round(100*max(share.Value-share.Low, share.High-share.Value)))
		if percent+margin > 100 {
			return fmt.Sprintf("%.0f – 100 %%", percent-margin)
		}
		return fmt.Sprintf("%.0f ± %.0f %%", percent, margin)
	}
	return quantity.Approx(fmt.Sprintf("%.0f %%", 100*share.Value))
}

// shownShare returns a value that stands for the shares of x in the [Accuracy] of an output.
func shownShare(x *judge.Focused) Shown {
	v := model.Value{Measure: model.Degraded, Method: model.Exact, Value: 0.5}
	switch {
	case x.IsSimulated():
		v.Method = model.Simulated
		v.Bounded = true
		v.Low, v.High = 0.4, 0.6
		v.Confidence = 0.95
	case x.IsRough():
		v.Method = model.Approximate
	}
	return Shown{Value: v, Detail: quantity.Full, Derived: true}
}

// SharesRemark returns a sentence on how the shares of x were found, or on why there are none. Most exact shares need none.
func SharesRemark(x *judge.Focused) string {
	switch {
	case !x.Focus.IsSet() || x.Down == 0:
		return ""
	case x.Budget == nil:
		return "The causes of " + LossNoun(x.Focus) + " are unknown: no quick method finds them for this model."
	case x.IsSimulated():
		return "The shares are simulated."
	case x.IsRough():
		return "The shares are estimates, with an error of about " + quantity.Plural(int(math.Ceil(100*x.Error)), "1 point.", "%d points.")
	}
	return ""
}

// SavingText writes the share of the loss that a fix of x removes, or adds.
func SavingText(x *judge.Focused, fix model.Improvement) string {
	share := math.Abs(1 - x.Focus.AmountAt(fix.Unavailability)/x.Amount())
	before, _ := x.Measured()
	switch {
	case quantity.FormOf(before) == quantity.Plain && quantity.FormOf(*fix.Value) == quantity.Plain:
		return Percent(share)
	case fix.Saved > 0:
		return WholePercent(min(share, 0.99)) // some outages always remain
	}
	return WholePercent(share)
}

// DescribesOnlyTheEnd reports whether x explains the steady state of a service that ends up down for good. Everything
// without repair has failed by then, so its probabilities say nothing.
func DescribesOnlyTheEnd(sys *model.System, x *model.Explanation) bool {
	return x.At == 0 && sys != nil && len(sys.Nodes) > 0 && EndsDown(sys, x.Result)
}

// AfterText writes the value of a measure after a change.
func AfterText(v model.Value) string {
	if math.IsInf(v.Value, 1) {
		return "never fails"
	}
	return quantity.InProse(v)
}

// MissionOf returns the period over which a diagram of the loss x shows reliabilities, or 0 if it shows availabilities.
// at is the period that the user has named, or 0.
func MissionOf(sys *model.System, x *judge.Focused, at float64) float64 {
	switch {
	case x.Focus.Measure == model.Reliability:
		return cmp.Or(x.Focus.At, at, sys.Mission)
	case EndsDown(sys, x.Result):
		return cmp.Or(at, sys.Mission)
	}
	return 0
}

// ShownOfLoss returns the values that decide the [Accuracy] of an output with the measure and the shares of x.
func ShownOfLoss(x *judge.Focused) []Shown {
	shown := []Shown{shownShare(x)}
	if v, known := x.Measured(); known {
		shown = append(shown, Shown{Value: v})
	}
	return shown
}

// FailoverReason returns a clause that says why no replica prevents the outages that a cause starts, if it is a member
// of a standby or quorum whose failover takes time. Otherwise it returns "". sys may be nil.
func FailoverReason(sys *model.System, cause model.Cost) string {
	part := partOf(sys, cause)
	if part == nil {
		return ""
	}
	for _, n := range sys.Nodes {
		if judge.FailsOverSlowly(&n) && n.Name == part.Group {
			return "each failover of " + NamesIn(sys).Phrase(n.Name) + " counts as an outage, unless its callers ride it out with `tolerates`"
		}
	}
	return ""
}

// UnfixedOfLoss returns the UnfixedCauses of x. The outage of a failover belongs to the member that fails, so a fix for a
// standby counts for its members.
func UnfixedOfLoss(x *judge.Focused, sys *model.System, listed []model.Improvement, wasStopped bool) (list []Unfixed) {
	for _, u := range UnfixedCauses(sys, &x.Explanation, listed, wasStopped) {
		reason := FailoverReason(sys, u.Entries[0])
		actsOnStandby := func(fix model.Improvement) bool { return fix.Subject.Subject() == partOf(sys, u.Entries[0]).Group }
		switch {
		case reason == "" || !x.Focus.IsSet():
			list = append(list, u)
		case !slices.ContainsFunc(listed, actsOnStandby):
			list = append(list, Unfixed{Cause: u.Cause, Reason: reason})
		}
	}
	return list
}
