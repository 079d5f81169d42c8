package draft

import (
	"fmt"
	"slices"
	"strings"

	"nines/dsl/syntax"
	"nines/model/history"
)

// Fitted writes everything that was fitted into a model, with Measured, Releases and Set. In a model that was not
// imported, it adds the incidents of a service to that service. It returns the new text, a sentence for each change,
// and the fitted params that the model lacks.
func Fitted(text []byte, f *history.Fit) (updated []byte, changes, absent []string) {
	u := newUpdate(text)
	named := u.withModelNames(f)
	_, params := History(named)
	if deployRate := Releases(text, f); deployRate != nil {
		params = append(params, *deployRate)
	}
	updated, serviceChanges := Measured(text, named)
	var additions []string
	if !u.isImported() {
		updated, additions = withIncidents(text, named)
	}
	updated, paramChanges, absent := Set(updated, params)
	updated, sharedChanges := withShared(updated, f)
	if serviceChanges != nil { // drop the advice about the defaults that were replaced
		updated, _ = withAdvice(updated, nil, func(string) bool { return false })
	}
	return updated, slices.Concat(u.changes, serviceChanges, additions, paramChanges, sharedChanges), absent
}

// Estimates returns a sentence with the fitted value for each of the params that Fitted has reported as absent.
func Estimates(text []byte, f *history.Fit, absent []string) []string {
	_, params := History(newUpdate(text).withModelNames(f))
	var sentences []string
	for _, p := range params {
		if slices.Contains(absent, p.Name) {
			sentences = append(sentences, fmt.Sprintf("The estimate for %s (%s) is %s.", p.Name, p.Says, p.valueWithRange()))
		}
	}
	return sentences
}

// withModelNames returns the components of f that the model can take, under the names that the model has for them.
func (u *update) withModelNames(f *history.Fit) *history.Fit {
	var logged []string
	for _, c := range f.Components {
		logged = append(logged, c.Name)
	}
	names := u.modelNames(logged)
	named := *f
	named.Components = nil
	for _, c := range f.Components {
		c.Name = names[c.Name]
		if u.canTake(&c, f.Monitored) {
			named.Components = append(named.Components, c)
		}
	}
	return &named
}

// canTake reports whether the estimates for c suit the params that the model has for it. It reports params that keep
// an old value, and failures that would count twice.
func (u *update) canTake(c *history.Component, monitored bool) bool {
	param := u.failsParam(c.Name)
	if param == "" {
		return true
	}
	if c.Failures == 0 && !c.Known {
		u.report("%s was not changed, because %s had no outage of its own.", param, c.Name)
		return true
	}
	b := u.find(c.Name)
	if !monitored || b == nil {
		return true
	}
	if s, isService := b.statement.(*syntax.Service); isService && u.hasDeploys(s) {
		u.report("The bad deploys of %s count twice, because its measured outages include them. "+
			"Give it `no deploys` instead.", c.Name)
	}
	if u.describesReplicas(param) {
		u.report("%s was not changed: it describes one replica, but the metrics show outages of all of %s.",
			param, c.Name)
		return false
	}
	return true
}

// hasDeploys reports whether s has its own `deploys` clause, or gets the default of the file.
func (u *update) hasDeploys(s *syntax.Service) bool {
	hasDefault := syntax.Has[*syntax.Deploys](u.file.Statements) && !syntax.Has[*syntax.NoDeploys](s.Clauses)
	return hasDefault || syntax.Has[*syntax.Deploys](s.Clauses)
}

// describesReplicas reports whether a param appears in an array, or in a component of which there are several replicas.
func (u *update) describesReplicas(param string) bool {
	for _, blocks := range u.blocks {
		for _, b := range blocks {
			if b.keyword == "components" && b.words[param] {
				return true
			}
			m := u.instancesOf(b)
			if m == nil || m.Part == nil || m.Size == nil || u.sourceOf(m.Size) == "1" {
				continue
			}
			if replica := u.find(u.sourceOf(m.Part)); replica != nil && replica.words[param] {
				return true
			}
		}
	}
	return false
}

// failsParam returns the model's param for the time between failures of a component, or "" if it has none.
func (u *update) failsParam(component string) string {
	name := u.declaredSpelling(takeComponentName(component, map[string]bool{}) + "-fails")
	owner := strings.TrimSuffix(name, "-fails")
	belongsToOther := owner != component && u.blocks[owner] != nil && u.blocks[component] != nil
	if u.blocks[name] == nil || belongsToOther {
		return ""
	}
	return name
}

// ModelNames maps names from a log or from metrics to the declarations of a model. A name can match a title, or the
// spelling that an import gives it. A name without a match of its own maps to itself.
func ModelNames(text []byte, names []string) map[string]string {
	return newUpdate(text).modelNames(names)
}

// modelNames implements ModelNames.
func (u *update) modelNames(names []string) map[string]string {
	byTitle := map[string][]string{}
	byStem := map[string][]string{}
	for name := range u.blocks {
		b := u.find(name)
		if b == nil || !canBeNeeded(b.keyword) {
			continue
		}
		if title := titleOf(b.statement); title != nil {
			key := strings.ToLower(title.Value())
			byTitle[key] = append(byTitle[key], name)
		}
		byStem[normalizeName(name)] = append(byStem[normalizeName(name)], name)
	}
	fitted, _ := fittedNames(names)
	// The rules are in order of preference. Each returns the candidates for a name.
	rules := []func(name string) []string{
		func(name string) []string { return []string{name} },
		func(name string) []string { return []string{u.declaredSpelling(name)} },
		func(name string) []string { return byTitle[strings.ToLower(oneLine(name))] },
		func(name string) []string { return []string{u.declaredSpelling(nameFor(name))} },
		func(name string) []string { return []string{u.declaredSpelling(syntax.NameFor(name))} },
		func(name string) []string { return byStem[normalizeName(name)] },
		func(name string) []string { return []string{fitted[slices.Index(names, name)]} },
	}
	result := map[string]string{}
	taken := map[string]bool{}
	for _, rule := range rules {
		for _, name := range names {
			found := rule(name)
			if result[name] != "" || len(found) != 1 || taken[found[0]] {
				continue
			}
			b := u.find(found[0])
			// An import renames a service that has the name of a generated declaration, such as "instance".
			isGenerated := reservedName.MatchString(found[0]) && u.blocks[nameFor(found[0])] != nil
			losesParam := u.failsParam(name) != "" && u.failsParam(found[0]) == ""
			if b != nil && b.keyword != "param" && !isGenerated && !losesParam {
				result[name] = b.name
				taken[b.name] = true
			}
		}
	}
	for _, name := range names {
		if result[name] == "" {
			result[name] = name
		}
	}
	return result
}
