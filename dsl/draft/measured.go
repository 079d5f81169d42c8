package draft

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"nines/dsl/syntax"
	"nines/model/history"
)

// Measured applies fitted incident data to the services and managed databases of an imported model. It returns the new
// source and a sentence for each change. A model that was not imported is returned unchanged.
//
// In an imported model, all services share the default params. So Measured gives each service with incidents its own
// params, such as shop-fails and shop-repair. If deploys caused some failures of a service, Measured reports that and
// leaves the service unchanged.
func Measured(text []byte, f *history.Fit) (updated []byte, changes []string) {
	u := newUpdate(text)
	if !u.isImported() {
		return text, nil
	}
	var replaced []string // the components that services ran before
	for i := range f.Components {
		c := &f.Components[i]
		name := u.declaredSpelling(syntax.NameFor(c.Name))
		b := u.find(name)
		fails, repair := u.newParams(f, c, name)
		if b == nil || b.parent != nil || fails == nil || repair == nil {
			continue
		}
		managed := u.defaultAvailability(b)
		if b.keyword != "service" && managed == nil {
			continue
		}
		if c.ByDeploys > 0 {
			u.reportDeployFailures(name, c)
			continue
		}
		clause := fittedFailure(fails.Name, repair.Name, c.Sigma)
		switch {
		case f.Monitored && b.keyword == "service":
			if u.applyAllCauses(b, clause) {
				u.declareMeasured(b, fails, repair)
			} else {
				u.report("%s keeps the failures and deploys that you wrote. In the metrics, it fails every %s for %s.",
					name, fails.Value, repair.Value)
			}
		case managed != nil:
			u.replace(managed, clause)
			u.removedClauses = true
			u.declareMeasured(b, fails, repair)
		default:
			if component := u.applyMeasured(b, fails, repair, clause); component != "" {
				replaced = append(replaced, component)
			}
		}
	}
	updated = applyEdits(u.file, text, u.edits)
	if u.removedClauses {
		if f.Monitored {
			updated = dropUnusedDefaults(updated)
		}
		updated = u.withUnusedParams(suppressUnusedWarnings(updated, replaced))
	}
	return updated, u.changes
}

// isImported reports whether the model has the record comment that every import leaves.
func (u *update) isImported() bool {
	isRecord := func(c *syntax.Comment) bool { return leadingMarker(c.Text).tag == tagRecord }
	return slices.ContainsFunc(u.file.Comments, isRecord)
}

// newParams returns the fitted params of c, for the declaration with the given name. A param is nil if there is too
// little data for it, or if the model already mentions its name.
func (u *update) newParams(f *history.Fit, c *history.Component, name string) (fails, repair *Param) {
	// Take only the params of c, because the name of another component may differ from its name only in case.
	alone := *f
	alone.Groups = nil
	alone.Components = []history.Component{*c}
	_, params := History(&alone)
	return u.claimParam(params, name+"-fails"), u.claimParam(params, name+"-repair")
}

// reportDeployFailures reports that the named service keeps its failures, because c includes bad deploys.
func (u *update) reportDeployFailures(name string, c *history.Component) {
	u.report("%s was not changed: deploys caused %d of its failures. Add --deploys N to fit those separately.",
		name, c.ByDeploys)
}

// defaultAvailability returns the clause that an import gives a managed service, or nil if b does not have it.
func (u *update) defaultAvailability(b *block) syntax.Clause {
	clauses, ok := clausesOf(b)
	managed := assumptionNamed("managed")
	for _, c := range syntax.OfType[*syntax.Availability](clauses) {
		value := u.sourceOf(c.Value)
		if ok && (value == managed.name || value == managed.value) && c.Repair != nil && u.sourceOf(c.Repair) == "1h" {
			return c
		}
	}
	return nil
}

// declareMeasured declares the fitted params of b above it and its comments, and reports them.
func (u *update) declareMeasured(b *block, fails, repair *Param) {
	text := "\n"
	for _, p := range []Param{*fails, *repair} {
		p.Says += " " + marker{tag: tagMeasured}.String()
		text += p.text()
	}
	u.insert(u.startWithComments(b), text)
	u.report("%s now fails every %s for %s.", b.name, fails.valueWithRange(), repair.valueWithRange())
}

// startWithComments returns the offset of the first line of b, or of the comment lines directly above it.
func (u *update) startWithComments(b *block) int {
	at := u.lineStart(b.statement.Extent().Pos.Offset)
	for at > 0 && u.text[u.lineStart(at-1)] == '#' {
		at = u.lineStart(at - 1)
	}
	return at
}

// claimParam returns a pointer to the element of params with the given name, ignoring case. It renames that param to
// the exact name: if name is "Shop-fails", the param "shop-fails" becomes "Shop-fails". It returns nil if there is no
// such param, or if the model already mentions the name.
func (u *update) claimParam(params []Param, name string) *Param {
	i := slices.IndexFunc(params, func(p Param) bool { return strings.EqualFold(p.Name, name) })
	if i < 0 || u.mentioned[name] {
		return nil
	}
	params[i].Name = name
	return &params[i]
}

// declaredSpelling returns name if the model declares it. Otherwise it returns a declared name that differs only in
// case, or name itself if there is none.
func (u *update) declaredSpelling(name string) string {
	if u.blocks[name] != nil {
		return name
	}
	for _, other := range slices.Sorted(maps.Keys(u.blocks)) {
		if strings.EqualFold(other, name) {
			return other
		}
	}
	return name
}

// suppressUnusedWarnings returns text with a comment that suppresses the warning about each unused component among the
// given names. The components are not deleted, because the user may have edited them.
func suppressUnusedWarnings(text []byte, replaced []string) []byte {
	u := newUpdate(text)
	uses := u.wordCounts()
	handled := map[string]bool{} // several services may have run the same component
	for _, name := range replaced {
		// A name that appears only once appears only in its declaration.
		if b := u.find(name); b != nil && uses[name] == 1 && !handled[name] {
			handled[name] = true
			at := u.lineStart(b.statement.Extent().Pos.Offset)
			u.insert(at, "# nines: ignore W101 the services that ran this component now use measured values\n")
		}
	}
	return applyEdits(u.file, text, u.edits)
}

// applyMeasured declares the params fails and repair, and adds clause to the service b. The clause is a `fails` clause
// that uses the two params.
//
// If the service runs a single instance of a generated component, as in `runs pod x 1`, the clause goes into a new
// component that replaces pod in this service. applyMeasured then returns "pod". Otherwise the clause becomes a failure
// of the whole service, and applyMeasured returns "".
func (u *update) applyMeasured(b *block, fails, repair *Param, clause string) (replaced string) {
	declared := fails.text() + repair.text()
	instance := b.name + "-instance"
	members := u.instancesOf(b)
	// In `pod x 1`, members.Part is pod. An import names the components that it generates with reserved names.
	runsOneGenerated := u.isSingleInstance(members) && reservedName.MatchString(u.sourceOf(members.Part))
	if runsOneGenerated && !u.mentioned[instance] {
		replaced = u.sourceOf(members.Part)
		comment := marker{tag: tagMeasured}.suffixComment("incidents of all causes")
		declared += fmt.Sprintf("component %s { %s }  %s\n", instance, clause, comment)
		u.report("%s now fails every %s for %s, based on its incidents. This replaces the defaults of %s.",
			b.name, fails.valueWithRange(), repair.valueWithRange(), replaced)
		u.replace(members.Part, instance)
		u.removedClauses = true
	} else {
		u.appendClauses(b, clause+"  "+marker{tag: tagMeasured}.suffixComment("outages of the whole service")+"\n")
		u.report("%s now also fails as a whole every %s for %s, based on its incidents.",
			b.name, fails.valueWithRange(), repair.valueWithRange())
	}
	at := u.lineStart(b.statement.Extent().Pos.Offset)
	u.insert(at, declared)
	return replaced
}

// isSingleInstance reports whether m has the form `pod x 1`, without `in`. m may be nil.
func (u *update) isSingleInstance(m *syntax.Members) bool {
	if m == nil || m.Part == nil || m.Size == nil {
		return false
	}
	hasIn := m.Place != nil || m.Spread != nil
	return !hasIn && u.sourceOf(m.Size) == "1"
}

// Releases returns the fitted value of the param `releases`: the counted deploys per week, divided by the number of
// services that use the default `deploys`. It returns nil if that default does not use the param, if no service uses
// it, or if no deploys were counted.
func Releases(text []byte, f *history.Fit) *Param {
	file, _ := syntax.Parse("", text)
	services := 0
	usesParam := false
	for _, s := range file.Statements {
		switch s := s.(type) {
		case *syntax.Deploys:
			name, is := s.Rate.(*syntax.Name)
			usesParam = is && name.Text == "releases"
		case *syntax.Service:
			if !syntax.Has[*syntax.Deploys](s.Clauses) && !syntax.Has[*syntax.NoDeploys](s.Clauses) {
				services++
			}
		}
	}
	if !usesParam || services == 0 || f.Deploys == 0 {
		return nil
	}
	const secondsPerWeek = 7 * 86400
	weeks := f.To.Sub(f.From).Seconds() / secondsPerWeek // the length of the observed period
	perWeek := significant(float64(f.Deploys)/float64(services)/weeks, 2)
	return &Param{Name: "releases", Value: fmt.Sprintf("%g/w", perWeek)}
}
