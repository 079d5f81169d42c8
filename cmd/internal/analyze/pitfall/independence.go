package pitfall

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"nines/cmd/internal/judge"
	"nines/cmd/internal/summary"
	"nines/cmd/internal/words/lists"
	"nines/model"
)

// Independence returns a note for results above nine nines of availability or durability. Such results rest on the
// assumption that redundant components fail independently, and the note names those components. It returns nil if there
// are no such results or no such components.
func Independence(sys *model.System, results []model.Result) []model.Diagnostic {
	var services, components []string
	help := ""
	for i := range results {
		r := &results[i]
		if !summary.ExceedsNineNines(r) {
			continue
		}
		// Skip views of another target, such as the reads of a store, unless there is no other result.
		if len(results) > 1 && judge.ViewOf(sys, r.Target) != "" {
			continue
		}
		for _, p := range assumedIndependent(sys, r) {
			services = append(services, r.Target.Name)
			components = append(components, declaredName(p))
			help = cmp.Or(help, commonCauseHelp(p))
		}
	}
	if services == nil {
		return nil
	}
	return []model.Diagnostic{{
		Severity: model.Note,
		Code:     summary.IndependenceCode,
		Summary: fmt.Sprintf("Results above 9 nines (%s) are probably optimistic: "+
			"they assume that the replicas of %s fail independently.",
			model.JoinNames(lists.Unique(services)), model.JoinNames(lists.Unique(components))),
		Help: help,
	}}
}

// assumedIndependent returns the parts that must fail independently for r to exceed nine nines. For availability, these
// are the parts that cause at least 5 % of the downtime and have fewer than nine nines by themselves. If only the
// durability exceeds nine nines, they are the parts that can lose data.
func assumedIndependent(sys *model.System, r *model.Result) []*model.Part {
	down, _ := r.Find(model.Unavailability)
	const nineNines = summary.Believable // as an unavailability
	if onlyDurability := down.Value >= nineNines; onlyDurability {
		return partsThatLoseData(sys, r.Target)
	}
	var parts []*model.Part
	const leastShare = 0.05
	for _, c := range r.Budget { // the causes of downtime
		isMajorCause := c.Share >= leastShare // false for NaN
		if !isMajorCause {
			continue
		}
		part := slices.IndexFunc(sys.Parts, func(p model.Part) bool { return p.Name == c.Subject() })
		if part >= 0 && needsRedundancy(&sys.Parts[part]) {
			parts = append(parts, &sys.Parts[part])
		}
	}
	return parts
}

// partsThatLoseData returns the parts inside a target that have a failure which can destroy their data.
func partsThatLoseData(sys *model.System, t model.Target) []*model.Part {
	var parts []*model.Part
	for _, part := range sys.Inside(t.Node) {
		if p := &sys.Parts[part]; slices.ContainsFunc(p.Modes, losesData) {
			parts = append(parts, p)
		}
	}
	return parts
}

// losesData reports whether a failure can destroy the data of its component.
func losesData(m model.Mode) bool { return m.Loses.P > 0 }

// commonCauseHelp says how to declare that the replicas of p can fail together: with a `common cause` statement of its
// own if p is a failure domain, and otherwise with a clause in the declaration of p.
func commonCauseHelp(p *model.Part) string {
	name := declaredName(p)
	if p.IsFailureDomain() {
		return fmt.Sprintf("If 5 %% of failures hit them all at once, add the line `common cause 5%% among %s`.", name)
	}
	return fmt.Sprintf("If 5 %% of failures hit them all at once, add `common cause 5%%` to the declaration of %s.", name)
}

// declaredName returns the name of a part as the model file declares it, without the services or domains around it.
func declaredName(p *model.Part) string {
	// Template is the full declared name, such as "region[1].db".
	return model.Unindexed(p.Template[strings.LastIndexByte(p.Template, '.')+1:])
}

// needsRedundancy reports whether a part has fewer than nine nines by itself. That is so if its fixed availability is
// lower, or if any one of its failure modes is never repaired or keeps it down for more than a billionth of the time.
func needsRedundancy(p *model.Part) bool {
	if p.Static != nil { // it has a fixed availability instead of failure modes
		return p.Static.Q > summary.Believable // Q is the probability that it is down.
	}
	// The unavailability from one failure mode is about its repair time divided by its time to failure (Every).
	return slices.ContainsFunc(p.Modes, func(m model.Mode) bool {
		return m.Repair == nil || m.Repair.Mean() > summary.Believable*m.Every.Mean()
	})
}
