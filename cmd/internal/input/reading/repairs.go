package reading

import (
	"fmt"
	"slices"

	"nines/cmd/internal/words/lists"
	"nines/cmd/internal/words/written"
	"nines/dsl"
	"nines/dsl/syntax"
	"nines/model"
)

// needAfterRepair finds `repair 5m needs registry` in a replicated component, which reads as if only the repair needed
// the registry.
func (f *finder) needAfterRepair() {
	for failure, needs := range neighbors[*syntax.Fails, *syntax.Needs](f) {
		ref, isName := needs.Items[0].X.(*syntax.Ref)
		if !isName || failure.Repair == nil || needs.Items[0].Said() {
			continue
		}
		if needed, ok := f.declaration(ref).(*syntax.Component); !ok || needed.Kind == "domain" {
			continue
		}
		for _, c := range syntax.OfType[*syntax.Component](f.statements) {
			if c.Kind == "domain" || !contains(c, posOf(needs)) || len(f.parts[c.Name.Text]) < 2 {
				continue
			}
			name := syntax.Written(ref)
			f.add(c.Name, after(ref, " to start")).
				means("`needs %s` takes every `%s` down whenever `%[1]s` is down, not only its repair.", name, c.Name.Text).
				otherwise("If they need it only to restart").
				help("For a restart only, write `needs %s to start`.", name).
				confirm("put `needs` on a line of its own")
		}
	}
}

// crewOfVendor finds the `crew` of a service that needs a component with an `availability`. The crew repairs that
// component too, so its outages last longer than the stated availability allows.
func (f *finder) crewOfVendor() {
	uses := f.crewedNeeds()
	for _, first := range lists.UniqueBy(uses, func(u crewedNeed) string { return lastName(u.ref) }) {
		name := lastName(first.ref)
		var edits []model.Edit
		for i, u := range uses {
			switch {
			case lastName(u.ref) != name:
			case u.isOnlyTask:
				edits = append(edits, replace(u.crew, ""))
			default: // A crew does not reach through a `let`.
				alias := fmt.Sprintf("%s-without-crew-%d", name, i)
				declaration := fmt.Sprintf("let %s = %s\n", alias, f.typed(u.ref))
				edits = append(edits, replace(u.ref, alias), before(u.service, declaration))
			}
		}
		r := f.add(first.crew, edits...).
			means("The crew of `%s` also repairs `%s`, so `%[2]s` is down for longer than its `availability` says.",
				first.service.Name.Text, name).
			otherwise("If `%s` never waits for the crew", name).
			help("Replace this clause with a list of what the crew repairs, as in `crew NAME x 1 { repairs ... }`.")
		r.Note.Second = posOf(first.crew)
	}
}

// A crewedNeed is a reference from a service with a crew to a component with an `availability`.
type crewedNeed struct {
	service    *syntax.Service
	crew       *syntax.RepairedBy
	ref        *syntax.Ref
	isOnlyTask bool // the clause gives the crew nothing else to repair
}

// crewedNeeds leaves out replicas, such as `pod x 3`, because they are the service's own.
func (f *finder) crewedNeeds() (all []crewedNeed) {
	for s, crew := range clauses[*syntax.RepairedBy](f) {
		service, isService := s.(*syntax.Service)
		if !isService || crew.OneFailure {
			continue
		}
		needed := written.All[*syntax.Ref](syntax.OfType[*syntax.Needs](service.Clauses)...)
		var vendors []*syntax.Ref
		tasks := 0
		syntax.Dependencies(s, func(ref *syntax.Ref, copied *syntax.Members) {
			if c, ok := f.declaration(ref).(*syntax.Component); ok && c.Kind == "component" {
				tasks++
				if copied == nil && slices.Contains(needed, ref) && syntax.Has[*syntax.Availability](c.Clauses) {
					vendors = append(vendors, ref)
				}
			}
		})
		isOnlyTask := tasks == 1 && !syntax.Has[*syntax.Runs](service.Clauses)
		for _, ref := range vendors {
			all = append(all, crewedNeed{service: service, crew: crew, ref: ref, isOnlyTask: isOnlyTask})
		}
	}
	return all
}

// commonRepairs finds a `common cause` whose replicas have a random repair time each.
func (f *finder) commonRepairs() {
	if slices.ContainsFunc(f.reported, func(d model.Diagnostic) bool { return d.Code == dsl.SeparateRepairs }) {
		return
	}
	for _, s := range f.sys.Shocks {
		if !s.Common || len(s.Parts) < 2 {
			continue
		}
		failures := slices.DeleteFunc(f.failuresOf(s.Parts), func(c *syntax.Fails) bool { return isLaw(c.Repair) })
		if len(failures) == 0 {
			continue
		}
		var edits []model.Edit
		for _, c := range failures {
			edits = append(edits, asFixed(c.Repair))
		}
		r := f.add(failures[0], edits...).
			means("After a `common cause`, each replica has its own random repair time, so the first is back in much less than %s.",
				syntax.Written(failures[0].Repair)).
			otherwise("If they all take that long").
			help("If the replicas come back together, write `repair %s`.", edits[0].Text)
		r.Note.Pos = s.Pos
		// The first of n replicas is back after 1/n of the repair time.
		m, _ := f.modeOf(failures[0])
		for _, strike := range s.Strikes {
			r.MostAdded += m.Repair.Mean() / strike.Every.Mean() * (1 - 1/float64(len(s.Parts)))
		}
	}
}

// shockRepairs finds a `shock` whose victims recover one by one, although a power cut ends for all of them at once.
func (f *finder) shockRepairs() {
	for _, s := range everywhere[*syntax.Shock](f) {
		i := slices.IndexFunc(f.sys.Shocks, func(shock model.Shock) bool { return contains(s, shock.Pos) && len(shock.Parts) > 1 })
		if i < 0 || s.Repair == nil || isLaw(s.Repair) {
			continue
		}
		edit := asFixed(s.Repair)
		r := f.add(s, edit).
			means("After the `shock`, each component recovers by itself, in a random time with a mean of %s.", syntax.Written(s.Repair)).
			otherwise("If they all return together after that time").
			help("If they return together, write `repair %s` in the `shock`.", edit.Text)
		for _, strike := range f.sys.Shocks[i].Strikes {
			r.MostAdded += f.sys.Shocks[i].Repair.Mean() / strike.Every.Mean()
		}
	}
}
