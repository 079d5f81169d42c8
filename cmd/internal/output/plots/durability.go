package plots

import (
	"strings"

	"nines/cmd/internal/output/chart"
	"nines/cmd/internal/summary"
	"nines/cmd/internal/words/lists"
	"nines/model"
)

// DurabilityFinding returns the finding of a picture of downtime that leads with the durability of a store, as
// `nines eval` does. stores has the result of each design, or nil if it has no such store. If none has, the finding is "".
func DurabilityFinding(list []Design, stores []*model.Result) string {
	var phrases []string
	subject := ""
	for i, d := range list {
		if stores[i] == nil {
			continue
		}
		phrase := summary.Of(summary.Describe(d.System, *stores[i]), summary.Options{}).Answer
		if label := namesIn(d).Label(stores[i].Target.Name); label != subject {
			subject = label
			phrase = label + " has " + phrase
		}
		if len(list) > 1 {
			phrase += " in " + inQuotes(d.Name)
		}
		phrases = append(phrases, phrase)
	}
	if phrases == nil {
		return ""
	}
	return lists.And(lists.Few(phrases, maxNames)) + "; this chart shows only downtime."
}

// CaptionLedBy returns k with another finding. Its own becomes the first note.
func CaptionLedBy(k chart.Caption, finding string) chart.Caption {
	k.Below = strings.TrimSpace(k.Finding + " " + k.Below)
	k.Finding = finding
	return k
}

// LedBy is CaptionLedBy for a chart of downtime and its shorter versions. It returns any other picture as it is.
func LedBy(picture chart.Picture, finding string) chart.Picture {
	switch g := picture.(type) {
	case *chart.Table:
		led := *g
		led.Caption = CaptionLedBy(g.Caption, finding)
		if g.Shorter != nil {
			led.Shorter = func(n int) *chart.Table { return LedBy(g.Shorter(n), finding).(*chart.Table) }
		}
		return &led
	case *chart.Stacks:
		led := *g
		led.Caption = CaptionLedBy(g.Caption, finding)
		if g.Shorter != nil {
			led.Shorter = func(n int) *chart.Stacks { return LedBy(g.Shorter(n), finding).(*chart.Stacks) }
		}
		return &led
	}
	return picture
}
