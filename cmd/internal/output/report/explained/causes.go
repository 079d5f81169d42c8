package explained

import (
	"fmt"
	"slices"

	"nines/cmd/internal/judge"
	"nines/cmd/internal/output/layout"
	"nines/cmd/internal/output/report"
	"nines/cmd/internal/summary"
	"nines/cmd/internal/words/lists"
	"nines/cmd/internal/words/quantity"
	"nines/cmd/internal/words/safe"
	"nines/model"
)

// This file builds the tables that explain why a service is down: its causes of downtime, its single points of failure,
// the effect of losing a failure domain, and its overloads.

const (
	singleMark   = "●" // in front of a single point of failure
	IntervalHead = "95 % INTERVAL"
	impactLegend = "IMPACT is the share of requests that fail."
)

// Causes lists the causes of the loss that the story names, and marks the single points of failure. If the loss cannot
// be divided among causes, it lists only the single points of failure.
func (v TargetView) Causes() layout.Block {
	v = v.OfLoss()
	if v.Each {
		listed := *v.Explanation
		listed.Budget = summary.WithUnseenReplicas(v.System, v.Result)
		v.Explanation = &listed
	} else {
		v.Explanation = summary.WithShownCauses(v.System, v.Explanation)
	}
	var t layout.Block
	if len(v.Budget) > 0 { // Budget lists the causes
		t = v.rankedCauses()
	} else {
		t = v.singlePointTable()
	}
	t.Footnotes = append(t.Footnotes, lists.WithoutEmpty(v.SinglePointsRemark(), summary.SharesRemark(v.Loss()))...)
	return t
}

// dividedCauses returns a table of the largest causes with their downtime, share, outages per year and line in the
// model. The other causes share a last row. It marks the single points of failure, and names those without a row below
// the table. With --all, it adds confidence intervals and whether a cause is the service's own.
func (v TargetView) dividedCauses() layout.Block {
	t := layout.Block{
		Align: "lrrrrrll",
		Head:  []string{"CAUSE", v.downHead(), IntervalHead, "SHARE", "OUTAGES/YEAR", "IMPACT", "ORIGIN", ""},
	}
	// rest adds up the causes that are too small or too many to list. Each row can also add up several causes.
	rows, rest := judge.Causes(v.Budget, v.Each)
	unmarked := "" // aligns the labels without a mark with those that have one
	if summary.SinglePoints(v.Explanation) != nil {
		unmarked = "  "
	}
	anySingle := false
	// The IMPACT column is filled only if some single point of failure makes fewer than all requests fail.
	anyPartial := slices.ContainsFunc(rows, func(c judge.Cause) bool {
		failing, single := v.failsAlone(c)
		return single && partialShare(failing) != ""
	})
	started := v.outagesStarted(rows)
	largest := max(rows[0].Share, rest.Share) // the share of the longest bar
	for i, c := range rows {
		mark := unmarked
		var outages, impact, origin string
		if started != nil {
			outages = v.outagesText(started[i])
		}
		if failing, single := v.failsAlone(c); single {
			mark = singleMark + " "
			anySingle = true
			if anyPartial {
				impact = summary.FailingShare(failing)
			}
		}
		interval := ""
		if v.Complete && v.focused == nil { // Complete is set by --all
			interval = summary.CauseInterval(c)
			if v.Target.Kind == model.ServiceTarget {
				origin = report.OriginOf(c)
			}
		}
		t.Rows = append(t.Rows, []string{
			mark + v.CauseLabel(c),
			v.downText(c.Share * v.Down),
			interval,
			v.ShareText(c.Share),
			outages,
			impact,
			origin,
			v.placeOf(c),
		})
		t.Bars = append(t.Bars, c.Share/largest)
	}
	if n := rest.Rows; n > 0 {
		label := unmarked + summary.Others(n)
		down := v.downText(rest.Share * v.Down)
		t.Rows = append(t.Rows, []string{label, down, "", v.ShareText(rest.Share), "", "", "", ""})
		t.Bars = append(t.Bars, rest.Share/largest)
	}
	if v.focused != nil || !v.InProbabilities() && (v.totalDowntime().Method != model.Exact || rows[0].Simulated()) {
		amounts := summary.TabulateLoss(v.Loss(), append(slices.Clone(rows), rest))
		for i, row := range t.Rows {
			row[1] = amounts.Amounts[i] // by the interval of each simulated cause
			row[3] = amounts.Shares[i]
		}
	}
	t.Footnotes = append(v.waitSentences(), causeFootnotes(anySingle, anyPartial, v.unlistedSinglePoints(rows))...)
	if v.InProbabilities() {
		return t.WithInlineCaption("Causes of failure")
	}
	return t.WithInlineCaption(summary.CausesHeading(v.Loss(), ""))
}

// waitSentences says how much of the downtime is spent waiting for each standby of services to fail over. It leaves out
// the standbys that account for less than 1 %, or have a row with most of that time. Copies share a sentence.
func (v TargetView) waitSentences() []string {
	const minShare = 0.01
	var lines []string
	for _, copies := range lists.Group(v.Waits, func(wait model.Cost) string { return model.Unindexed(wait.Name) }) {
		hasRow := slices.ContainsFunc(v.Budget, func(c model.Cost) bool {
			return c.Name == copies[0].Name && summary.TopTrigger(c) != "" && judge.IsCloseTo(c.Share, copies[0].Share)
		})
		if share := judge.Subtotal(copies).Share; share >= minShare && !hasRow {
			lines = append(lines, fmt.Sprintf("%s of the total is spent waiting for %s.",
				v.ShareText(share), safe.Text(v.Names().WaitFor(copies))))
		}
	}
	return lines
}

// causeFootnotes returns the lines below a table of causes. anySingle says that some row is marked as a single point of
// failure, and anyPartial that the IMPACT column is filled. unlisted names the single points of failure without a row.
func causeFootnotes(anySingle, anyPartial bool, unlisted []string) []string {
	var lines []string
	unlistedLead := "Single points of failure that are not listed: "
	if anySingle {
		legend := singleMark + " is a single point of failure."
		if anyPartial {
			legend += " " + impactLegend
		}
		lines = append(lines, legend)
		unlistedLead = "Other single points of failure: "
	}
	if len(unlisted) > 0 {
		lines = append(lines, unlistedLead+model.JoinNames(unlisted)+".")
	}
	return lines
}

// placeOf returns the line that declares a cause, or "" if the causes that c sums up are on different lines.
func (v TargetView) placeOf(c judge.Cause) string {
	pos := v.positionOf(c.Cost)
	if slices.ContainsFunc(c.Entries, func(entry model.Cost) bool { return v.positionOf(entry).Line != pos.Line }) {
		return ""
	}
	return v.PlaceText(pos)
}

// positionOf returns where a cause is declared. For a named failure mode, that is its `fails` clause.
func (v TargetView) positionOf(cause model.Cost) model.Pos {
	if cause.Mode() == "" || v.System == nil {
		return cause.Pos
	}
	for i := range v.System.Parts {
		part := &v.System.Parts[i]
		if e := v.System.PartEvent(i); e.Name != cause.Subject() || e.Cause != cause.Cause {
			continue
		}
		for mode := range part.Modes {
			if part.ModeName(mode) == cause.Mode() {
				return part.Modes[mode].Pos
			}
		}
	}
	return cause.Pos
}

// unlistedSinglePoints returns the labels of the service's single points of failure that none of the given rows of
// causes marks.
func (v TargetView) unlistedSinglePoints(rows []judge.Cause) []string {
	listed := map[causeKey]bool{}
	for _, c := range rows {
		if _, isMarked := v.failsAlone(c); !isMarked {
			continue
		}
		for _, entry := range c.Entries {
			listed[causeKey{name: entry.Subject(), kind: entry.Cause}] = true
		}
	}
	var labels []string
	for _, s := range summary.SinglePoints(v.Explanation) {
		if s.Cause == model.ModuleCause { // SinglePointsRemark reports these
			continue
		}
		name := s.Name
		// The downtime of a standby of services is listed under the failures inside it.
		isStandby := func(wait model.Cost) bool { return wait.Name == name || wait.Name == model.ParseName(name).Owner() }
		if !listed[causeKey{name: name, kind: s.Cause}] && !slices.ContainsFunc(v.Waits, isStandby) {
			labels = append(labels, v.EventLabel(s.Event))
		}
	}
	return lists.Unique(labels)
}

// singlePointTable lists the single points of failure, each with the downtime that it would cause on its own.
// A long list is cut to judge.MaxCauses rows; see shortensList.
func (v TargetView) singlePointTable() layout.Block {
	t := layout.Block{Align: "lrrl", Head: []string{"CAUSE", v.downHead(), "IMPACT", ""}}
	all := summary.SinglePoints(v.Explanation)
	listed := all
	if v.shortensList(len(listed)) {
		listed = listed[:judge.MaxCauses]
		t.Footnotes = append(t.Footnotes, fmt.Sprintf("and %d more", len(all)-len(listed)))
	}
	anyPartial := slices.ContainsFunc(listed, func(s model.Single) bool { return partialShare(s.Failing) != "" })
	for _, s := range listed {
		impact := ""
		if anyPartial {
			impact = summary.FailingShare(s.Failing)
		}
		label := singleMark + " " + v.EventLabel(s.Event)
		t.Rows = append(t.Rows, []string{label, v.downText(s.Probability * s.Failing), impact, v.PlaceText(s.Pos)})
	}
	if anyPartial {
		t.Footnotes = append(t.Footnotes, impactLegend)
	}
	return t.WithInlineCaption("Single points of failure")
}

// shortensList reports whether a list of n causes is cut to judge.MaxCauses rows. It is never cut with --all, or if
// the user asked to see each cause. One extra row is allowed, because "and 1 more" would take the same room.
func (v TargetView) shortensList(n int) bool {
	return !v.Complete && !v.Each && n > judge.MaxCauses+1
}

// SinglePointsRemark returns a remark on the single points of failure, or "" if none is needed. The remark says that
// requests fail with everything up, that there is no single point of failure, or that some could not be calculated.
// There is no remark if the service is never down, or if it was simulated and has too many cut sets to count.
func (v TargetView) SinglePointsRemark() string {
	cutSetsUnknown := isSimulatedExplanation(v.Explanation) && v.Cuts.Count == nil
	switch {
	case v.Down == 0 || cutSetsUnknown:
		return ""
	case v.alwaysDown():
		return "Some requests fail even when every component is up."
	case len(v.Singles) == 0 && v.Cuts.Count == nil:
		return "The single points of failure are unknown."
	case summary.PossibleSingles(v.Explanation) == nil:
		return "There is no single point of failure."
	case summary.SinglePoints(v.Explanation) == nil:
		return "There is no single point of failure, but one failure can make requests fail if detection or failover is slow or fails."
	}
	for _, s := range v.Singles {
		if s.Cause == model.ModuleCause {
			return "The single points of failure among " + safe.Text(s.Name) +
				" were not calculated: these components have too many combinations of states."
		}
	}
	return ""
}

// partialShare writes the share of the requests that fail, or returns "" if all of them do.
func partialShare(failing float64) string {
	if failing >= 1-model.UpTolerance {
		return ""
	}
	return quantity.ShortShare(model.ProbOf(failing))
}

// alwaysDown reports whether requests fail although nothing has failed, as when they need a path that has no link.
func (v TargetView) alwaysDown() bool {
	// The only cut set is then the empty set.
	return len(v.Cuts.Listed) == 1 && len(v.Cuts.Listed[0].Events) == 0
}

// failsAlone reports whether each of the causes that c sums up is a single point of failure. If so, share is the
// largest share of requests that one of them makes fail.
func (v TargetView) failsAlone(c judge.Cause) (share float64, single bool) {
	count, share := summary.CountSinglePoints(v.Explanation, c.Entries...)
	return share, count == len(c.Entries)
}

// OutageCauses lists the causes that started and ended the outages of a simulated service. If the causes of its
// loss are known, this list is shown only with --all. It is empty for a service that was not simulated.
func (v TargetView) OutageCauses() layout.Block {
	simulated := v.Spread != nil
	isDivided := v.OfLoss().Budget != nil
	if !simulated || (isDivided && !v.Complete) {
		return layout.Block{}
	}
	t := layout.Block{Align: "lrr", Head: []string{"CAUSE", "STARTS", "ENDS"}}
	causes := report.OutageCauses(v.Spread)
	if v.shortensList(len(causes)) {
		t.Footnotes = append(t.Footnotes, fmt.Sprintf("and %d more (--all lists them)", len(causes)-judge.MaxCauses))
		causes = causes[:judge.MaxCauses]
	}
	for _, c := range causes {
		t.Rows = append(t.Rows, []string{v.EventLabel(c.Event), c.Begins, c.Ends})
	}
	t.Footnotes = append(t.Footnotes, "STARTS is the share of outages that begin with this failure. "+
		"ENDS is the share that end with its recovery, or with the end of this failover.")
	return t.WithInlineCaption("Causes of outages")
}

// DomainLossTable says what happens while each failure domain is down. Consecutive members of an array share a row if
// their outcome is the same.
func (v TargetView) DomainLossTable() layout.Block {
	t := layout.Block{Align: "ll"}
	var first model.Loss // of the current row
	var joint string
	for _, l := range v.Losses {
		if len(t.Rows) > 0 && v.sameOutcome(first, l) {
			lastRow := t.Rows[len(t.Rows)-1]
			lastRow[0] = safe.Text(first.Domain.Name) + joint + safe.Text(l.Domain.Name)
			joint = " to " // as in "zone[1] to zone[3]"
			continue
		}
		first = l
		joint = " or "
		t.Rows = append(t.Rows, []string{v.EventLabel(l.Domain), safe.Text(v.lossOutcome(l))})
	}
	if slices.ContainsFunc(v.Losses, func(l model.Loss) bool { return l.Up && l.Failover != nil && !l.Failover.Certain }) {
		t.Footnotes = []string{"What may happen depends on which replica is active, or how the domain fails."}
	}
	return t.WithCaption("If one failure domain goes down")
}

// sameOutcome reports whether two failure domains are members of one array, and their outages have the same effect.
func (v TargetView) sameOutcome(a, b model.Loss) bool {
	names := v.Names()
	sameImpact := names.Impact(a.Up, a.Answered, a.Failover) == names.Impact(b.Up, b.Answered, b.Failover)
	sameArray := model.Array(a.Domain.Name) == model.Array(b.Domain.Name)
	return sameArray && sameImpact && slices.Equal(a.Short, b.Short)
}

// lossOutcome says what happens to the service while one failure domain is down. If the service stays down, it also
// says what falls short.
func (v TargetView) lossOutcome(l model.Loss) string {
	text := v.ServiceLabel(v.Target.Name) + " " + v.Names().Impact(l.Up, l.Answered, l.Failover)
	if culprits := v.Names().Culprits(l); culprits != "" {
		text += " (" + culprits + ")"
	}
	return text
}

// OverloadTable returns the table "Over capacity". Each row names something that can be overloaded, the share of time
// that it is, and the failures that are each enough to overload it.
func (v TargetView) OverloadTable() layout.Block {
	t := layout.Block{Align: "lrl", Head: []string{"OVERLOADED", "SHARE OF TIME", "ONE FAILURE IS ENOUGH"}}
	for _, o := range v.Overloads {
		if len(o.Alone) == 0 && v.probabilityText(o.Probability) == "" {
			continue
		}
		enoughAlone := eventLabels(&v.Report, o.Alone)
		// Merge labels such as web[1] and web[2] into web[1..2].
		wholeLabelIsName := func(label *string) (name *string, rest string) { return label, "" }
		labels := report.MergeCopies(enoughAlone, wholeLabelIsName)
		alone := lists.Join(labels, report.MaxNames)
		t.Rows = append(t.Rows, []string{v.ServiceLabel(o.Name), v.probabilityText(o.Probability), alone})
	}
	return t.WithInlineCaption("Over capacity")
}
