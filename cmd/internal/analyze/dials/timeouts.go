package dials

import (
	"math"
	"slices"

	"nines/dsl/syntax"
	"nines/model"
)

// This file makes the dials that give up on a slow call early enough for a retry to meet a limit on latency.

func timeoutFor(callee syntax.Expr) Kind {
	k := timeout
	k.What = "timeout for " + syntax.Written(callee) + " in"
	return k
}

// addRetriedTimeout adds the dial for a call that has a timeout.
func (f *Finder) addRetriedTimeout(call *syntax.Calls) {
	sites := f.sitesOf(call.Timeout)
	if sites == nil {
		return
	}
	d := &Dial{Kind: timeoutFor(call.X), Use: call.Timeout.Extent().ModelPos(), From: writeTime(sites[0].value), site: sites[0]}
	f.addTimeouts(d, func(r *Rung) {
		r.Edits = times.edits(sites, 1/r.Factor)
		if call.Retry == nil {
			r.Edits = append(r.Edits, f.text.Edits(model.Retry, []model.Pos{call.Extent().ModelPos()})...)
			r.To.Words += ", with one retry"
		}
	})
}

// addFirstTimeouts adds the dials that turn a `needs` of one dependency into a call. It skips the services that share
// clauses through `like`, where one clause can override another.
func (f *Finder) addFirstTimeouts(s *syntax.Service) {
	for _, needs := range syntax.OfType[*syntax.Needs](s.Clauses) {
		callee := needs.Items[0].X
		if len(needs.Items) > 1 || needs.Items[0].Said() || s.Like != nil || f.heirs[f.namesOf(s)[0]] != nil {
			continue
		}
		at := needs.Extent().ModelPos()
		d := &Dial{Kind: timeoutFor(callee), Use: at, site: site{at: at, value: math.Inf(1)}}
		d.From = Value{Source: "unlimited", Words: "unlimited"}
		f.addTimeouts(d, func(r *Rung) {
			r.Edits = []model.Edit{{At: at, Text: "calls " + f.sourceOf(callee) + " timeout " + r.To.Source + " retry 1"}}
			r.To.Words += ", with one retry"
		})
	}
}

// addTimeouts adds d, with a rung for each timeout that leaves time for a retry. complete adds the edits to a rung.
func (f *Finder) addTimeouts(d *Dial, complete func(*Rung)) {
	d.CutsTail = true
	for _, seconds := range slices.Backward(times.round) {
		const leastShare = 0.2 // of the limit; a shorter timeout would repeat many ordinary calls
		leavesTime := func(q model.Requirement) bool {
			return q.Latency != nil && leastShare*q.Within <= seconds && seconds < q.Within
		}
		if seconds < d.site.value && slices.ContainsFunc(f.sys.Requirements, leavesTime) {
			r := Rung{To: writeTime(seconds), Factor: d.site.value / seconds}
			complete(&r)
			d.Rungs = append(d.Rungs, r)
		}
	}
	f.keep(d)
}
