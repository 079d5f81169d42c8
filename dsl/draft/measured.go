package draft

import (
	"fmt"
	"slices"
	"strings"

	"nines/dsl/syntax"
	"nines/model/history"
)

// Measured returns a model that was made from files what incidents tell of it. Its params are about all services
// together, so a service that has failed gets some of its own: for its one instance in the place of the guesses,
// or for an outage of all instances at once. How often each service is deployed follows from the number of all
// deploys. Other models stay as they are.
func Measured(text []byte, f *history.Fit) (updated []byte, changes []string) {
	u := newUpdate(text)
	isRecord := func(c *syntax.Comment) bool { return leadingMarker(c.Text).tag == tagRecord }
	if !slices.ContainsFunc(u.file.Comments, isRecord) {
		return text, nil
	}
	_, params := History(f)
	var replaced []string // what services ran before
	for i := range f.Components {
		c := &f.Components[i]
		name := syntax.NameFor(c.Name)
		for other := range u.blocks {
			if u.blocks[name] == nil && strings.EqualFold(other, name) {
				name = other
			}
		}
		own := func(suffix string) *Param {
			i := slices.IndexFunc(params, func(p Param) bool { return strings.EqualFold(p.Name, name+suffix) })
			if i < 0 || u.mentioned[name+suffix] {
				return nil
			}
			params[i].Name = name + suffix
			return &params[i]
		}
		b, fails, repair := u.find(name), own("-fails"), own("-repair")
		if b == nil || b.keyword != "service" || b.around != nil || fails == nil || repair == nil {
			continue
		}
		if c.ByDeploys > 0 {
			u.report("%s was not changed: deploys caused %d of its failures. Add --deploys N to fit those separately.",
				name, c.ByDeploys)
			continue
		}
		if of := u.measure(b, fails, repair, fmt.Sprintf("fails every %s repair lognormal(mean %s, sigma %.1f)", fails.Name, repair.Name, max(c.Sigma, 0.1))); of != "" {
			replaced = append(replaced, of)
		}
	}
	if updated = edited(u.file, text, u.edits); u.shorter {
		updated = dropUnusedAssumptions(keepUnused(updated, replaced))
	}
	return updated, u.changes
}

// keepUnused keeps unused components, which the user may have edited, and suppresses the warning about them.
func keepUnused(text []byte, replaced []string) []byte {
	u := newUpdate(text)
	uses := u.uses()
	for _, name := range replaced {
		if b := u.find(name); b != nil && uses[name] == 1 && !u.added[name] {
			u.added[name] = true
			at := u.lineStart(b.statement.Extent().Pos.Offset)
			u.edits = append(u.edits, edit{at, at, "# nines: ignore W101 the services that ran this component now use measured values\n"})
		}
	}
	return edited(u.file, text, u.edits)
}

// measure lets a service fail as its incidents tell. It returns the component whose guesses it takes the place of.
func (u *update) measure(b *block, fails, repair *Param, law string) (replaced string) {
	declared := fails.text() + repair.text()
	instance := b.name + "-instance"
	m := u.members(b)
	single := m != nil && m.Part != nil && m.Size != nil && u.cut(m.Size) == "1" && m.Place == nil && m.Spread == nil
	if single && !u.mentioned[instance] && reservedName.MatchString(u.cut(m.Part)) {
		declared += fmt.Sprintf("component %s { %s }  %s\n", instance, law,
			marker{tag: tagMeasured}.after("incidents of all causes"))
		u.report("%s now fails every %s for %s, based on its incidents. This replaces the defaults of %s.",
			b.name, fails.value(), repair.value(), u.cut(m.Part))
		replaced = u.cut(m.Part)
		u.replace(m.Part, instance)
		u.shorter = true
	} else {
		u.append(b, law+"  "+marker{tag: tagMeasured}.after("outages of the whole service")+"\n")
		u.report("%s now also fails as a whole every %s for %s, based on its incidents.",
			b.name, fails.value(), repair.value())
	}
	at := u.lineStart(b.statement.Extent().Pos.Offset)
	u.edits = append(u.edits, edit{at, at, declared})
	return replaced
}

// Releases is how often each service of a model is deployed, of which there is one param for all; nil if the model has
// none, or nobody has counted.
func Releases(text []byte, f *history.Fit) *Param {
	file, _ := syntax.Parse("", text)
	services, all := 0, false
	for _, s := range file.Statements {
		switch s := s.(type) {
		case *syntax.Deploys:
			name, is := s.Rate.(*syntax.Name)
			all = is && name.Text == "releases"
		case *syntax.Service:
			if !syntax.Has[*syntax.Deploys](s.Clauses) && !syntax.Has[*syntax.NoDeploys](s.Clauses) {
				services++
			}
		}
	}
	if !all || services == 0 || f.Deploys == 0 {
		return nil
	}
	weeks := f.To.Sub(f.From).Seconds() / (7 * 86400)
	return &Param{Name: "releases", Value: fmt.Sprintf("%g/w", significant(float64(f.Deploys)/float64(services)/weeks, 2))}
}
