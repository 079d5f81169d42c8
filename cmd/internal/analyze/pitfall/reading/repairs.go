package reading

import (
	"slices"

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
