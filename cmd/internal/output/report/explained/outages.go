package explained

import (
	"nines/cmd/internal/judge"
	"nines/cmd/internal/summary"
	"nines/cmd/internal/words/lists"
	"nines/cmd/internal/words/quantity"
	"nines/model"
)

// This file finds the outages that each cause of downtime starts.

// A causeKey identifies a cause or an event by its name and its kind.
type causeKey struct{ name, kind string }

// outagesStarted returns the share of all outages that each row starts. It is 0 if the row only prolongs outages, or if
// the share is unknown. The result is nil unless the shares give a true picture. For example, the outages of a failover
// count for the failures that start it, so its row lacks them.
func (v TargetView) outagesStarted(rows []judge.Cause) (shares []float64) {
	const most = 0.8
	index := v.indexStarters()
	listed := 0.0
	hasBlank := false
	for _, c := range rows {
		share := index.shareOf(c)
		if share == 0 && c.Cost.Cause == model.TakeoverCause && c.Share >= judge.LargeShare {
			return nil
		}
		shares = append(shares, share)
		listed += share
		hasBlank = hasBlank || share == 0
	}
	if hasBlank && listed < most {
		return nil
	}
	return shares
}

// A starterIndex matches the causes of downtime with the events that start outages. The detection time of a component,
// such as "db: not noticed", may have no event of its own. The outages of "db" then go to whichever of the two causes has
// more downtime.
type starterIndex struct {
	sys          *model.System
	isEvent      map[string]bool      // by name
	started      map[causeKey]float64 // by event: its share of the outages, unless that is simulated
	largest      map[causeKey]float64 // by event: the largest share of the downtime among its causes
	severalModes map[causeKey]bool    // by component: it has separate rows for its failure modes
}

func (v TargetView) indexStarters() *starterIndex {
	index := &starterIndex{
		sys:          v.System,
		isEvent:      map[string]bool{},
		started:      map[causeKey]float64{},
		largest:      map[causeKey]float64{},
		severalModes: map[causeKey]bool{},
	}
	for _, event := range v.Importance {
		index.isEvent[event.Name] = true
		// A simulated share is less precise than the number of outages.
		if !event.Mode && event.Low == nil && event.Outages > 0 {
			index.started[causeKey{name: event.Name, kind: event.Cause}] += event.Outages // A maintenance can have several schedules.
		}
	}
	for _, c := range v.Budget {
		event := index.eventOf(c)
		index.largest[event] = max(index.largest[event], c.Share)
		if c.Modes != nil && len(*c.Modes) > 1 {
			index.severalModes[causeKey{name: c.Subject(), kind: c.Cause}] = true
		}
	}
	return index
}

func (index *starterIndex) eventOf(cause model.Cost) causeKey {
	if index.isEvent[cause.Name] {
		return causeKey{name: cause.Name, kind: cause.Cause}
	}
	return causeKey{name: cause.Subject(), kind: cause.Cause}
}

// shareOf returns the share of all outages that a row starts.
func (index *starterIndex) shareOf(row judge.Cause) (share float64) {
	for _, entry := range lists.UniqueBy(row.Entries, func(c model.Cost) string { return model.Unindexed(c.Name) }) {
		if summary.FailoverReason(index.sys, entry) != "" { // The downtime of its outages is in another row.
			return 0
		}
	}
	for _, entry := range row.Entries {
		isJoined := entry.Cause == model.TakeoverCause && entry.Modes != nil // see summary.JoinFailovers
		// The outages of several failure modes are known only together.
		if isJoined || index.severalModes[causeKey{name: entry.Subject(), kind: entry.Cause}] {
			return 0
		}
		if event := index.eventOf(entry); entry.Share >= index.largest[event] {
			share += index.started[event]
		}
	}
	return share
}

// outagesText writes how many outages per year a share of them is, or "".
func (v TargetView) outagesText(share float64) string {
	rate, known := v.Find(model.Outages)
	switch {
	case share == 0 || !known:
		return ""
	case quantity.FormOf(rate) != quantity.Plain: // the rate is not exact
		return quantity.Shown(quantity.Derived(rate, model.Outages, rate.Value*share))
	}
	return v.numberText(rate.Value * share)
}
