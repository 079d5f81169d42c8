package draft

import (
	"fmt"
	"slices"
	"strings"

	"nines/dsl/syntax"
	"nines/model/encoding/topology"
)

// The record of an import has only services, replica counts and calls. Everything else that shapes the model of a
// service is saved in a comment of its own, as a list of facts:
//
//	# [import-settings: web; required 2; zone eu-west-1a; liveness 30s; recreated]
//
// From these facts, an update reconstructs the service as it was at the last import. Earlier releases saved only the
// zone, the eviction settings and `recreated`. Their comments have no fact `required`.

// These facts are a file format and must never change.
const (
	factCompose    = "compose" // the comment is about Compose files, and not about Kubernetes manifests
	factRequired   = "required %d"
	factZone       = "zone "
	factNode       = "node "
	factMovedAfter = "moved after %gs"
	factDownAfter  = "down after %gs"
	factLiveness   = "liveness %gs"
	factReadiness  = "readiness every %gs timeout %gs fall %d rise %d delay %gs"
	factUnready    = "unready %gs"
	factRules      = "rules 2" // see update.hasEarlierRules
	factOwnDisks   = "own disks"
	factUnselected = "unselected"
	factZonal      = "zonal"
	factExternal   = "external"
	factOptional   = "optional "
	factNoService  = "no Service for "
	factMember     = "with "    // a service in the files that is merged into this one
	factSentinel   = "sentinel" // also the Source of its call to the store
	factEntry      = "entry"
	factNoDeploys  = "no deploys"
)

// agreementFacts names the kinds of replication other than the default.
var agreementFacts = map[topology.Agreement]string{
	topology.Majority: "majority",
	topology.Primary:  "primary",
	topology.InSync:   "in sync",
}

// A flagFact is a fact that is listed if a field of a service is true.
type flagFact struct {
	name   string
	field  *bool
	always bool // earlier releases saved it too
}

func flagFacts(s *topology.Service) []flagFact {
	return []flagFact{
		{name: "never evicted", field: &s.NeverEvicted, always: true},
		{name: "recreated", field: &s.Recreated, always: true},
		{name: "not restarted", field: &s.StaysDown},
		{name: "not moved", field: &s.Alone},
		{name: "stateful", field: &s.Stateful},
		{name: factZonal, field: &s.Zonal},
		{name: factOwnDisks, field: &s.OwnDisks},
		{name: factUnselected, field: &s.Unselected},
		{name: "behind ingress", field: &s.Behind},
		{name: factExternal, field: &s.External},
	}
}

// settingsComment returns the [import-settings] comment for s.
func (d *drafter) settingsComment(s *topology.Service) string {
	facts := []string{d.nameOf(s.Name)}
	add := func(applies bool, fact string) {
		if applies {
			facts = append(facts, fact)
		}
	}
	add(d.topology.Platform == topology.Compose, factCompose)
	facts = append(facts, fmt.Sprintf(factRequired, requiredInstances(s)))
	add(s.Agreement != topology.Independent, agreementFacts[s.Agreement])
	add(s.Zone != "", factZone+zoneKey(s.Zone))
	add(s.Node != "", factNode+zoneKey(s.Node))
	add(s.MovedAfter > 0, fmt.Sprintf(factMovedAfter, s.MovedAfter))
	add(s.DownAfter > 0, fmt.Sprintf(factDownAfter, s.DownAfter))
	add(s.Detect > 0, fmt.Sprintf(factLiveness, s.Detect))
	p := s.Readiness
	add(p.Period == 0 && s.Unready > 0, fmt.Sprintf(factUnready, s.Unready))
	add(p.Period > 0, fmt.Sprintf(factReadiness, p.Period, p.Timeout, p.Failures, p.Successes, p.InitialDelay))
	for _, f := range flagFacts(s) {
		add(*f.field, f.name)
	}
	add(s.Entry != "", factEntry)
	add(slices.ContainsFunc(s.Calls, func(c topology.Call) bool { return c.Source == factSentinel }), factSentinel)
	add(!s.External && !hasDeploys(*s), factNoDeploys)
	for _, c := range d.declaredCalls(s) {
		add(c.Optional, factOptional+d.nameOf(c.To))
		add(c.NoService, factNoService+d.nameOf(c.To))
	}
	for _, member := range s.Merged {
		facts = append(facts, factMember+nameFor(member))
	}
	add(!d.earlierRules, factRules)
	return "# " + marker{tag: tagSettings, value: strings.Join(facts, "; ")}.String()
}

// settingsComments returns the [import-settings] comments of a new model, one on each line.
func (d *drafter) settingsComments() string {
	if !d.topology.Platform.Counts() {
		return ""
	}
	var text strings.Builder
	for i := range d.topology.Services {
		text.WriteString(d.settingsComment(&d.topology.Services[i]) + "\n")
	}
	return text.String()
}

// savedSettings is an [import-settings] comment in the model. The zero value means that there is none.
type savedSettings struct {
	comment *syntax.Comment
	facts   []string
}

// readSettings returns the [import-settings] comments about one kind of files, by service.
func (u *update) readSettings(of topology.Platform) map[string]savedSettings {
	all := map[string]savedSettings{}
	for _, c := range u.file.Comments {
		m := leadingMarker(c.Text)
		facts := strings.Split(m.value, "; ")
		name, facts := facts[0], facts[1:]
		if m.tag == tagSettings && slices.Contains(facts, factCompose) == (of == topology.Compose) {
			all[name] = savedSettings{comment: c, facts: facts}
		}
	}
	return all
}

// scan reads the values of the fact with the given format, and reports whether there is such a fact.
func (saved savedSettings) scan(format string, values ...any) bool {
	for _, fact := range saved.facts {
		if _, err := fmt.Sscanf(fact, format, values...); err == nil {
			return true
		}
	}
	return false
}

// isComplete reports whether all settings were saved. Earlier releases saved only some.
func (saved savedSettings) isComplete() bool { return saved.scan(factRequired, new(int)) }

func (saved savedSettings) agreement() topology.Agreement {
	for agreement, fact := range agreementFacts {
		if slices.Contains(saved.facts, fact) {
			return agreement
		}
	}
	return topology.Independent
}

func (saved savedSettings) healthCheck() (p topology.Probe) {
	saved.scan(factReadiness, &p.Period, &p.Timeout, &p.Failures, &p.Successes, &p.InitialDelay)
	return p
}

// restore returns s with the saved settings. Settings that were not saved keep their current values.
func (d *drafter) restore(s topology.Service, saved savedSettings) topology.Service {
	has := func(fact string) bool { return slices.Contains(saved.facts, fact) }
	complete := saved.isComplete()
	s.Zone = ""
	saved.scan(factZone+"%s", &s.Zone)
	s.Node = ""
	saved.scan(factNode+"%s", &s.Node)
	s.MovedAfter = 0
	saved.scan(factMovedAfter, &s.MovedAfter)
	s.DownAfter = 0
	saved.scan(factDownAfter, &s.DownAfter)
	for _, f := range flagFacts(&s) {
		if complete || f.always {
			*f.field = has(f.name)
		}
	}
	if !complete {
		return s
	}
	saved.scan(factRequired, &s.Needed)
	s.Agreement = saved.agreement()
	s.Detect = 0
	saved.scan(factLiveness, &s.Detect)
	s.Readiness = saved.healthCheck()
	s.Unready = s.Readiness.Period
	saved.scan(factUnready, &s.Unready)
	// Of the entry and the title, only their presence affects the results.
	s.Entry = ""
	if has(factEntry) {
		s.Entry = factEntry
	}
	s.Title = ""
	if has(factNoDeploys) {
		s.Title = s.Name
	}
	s.Calls = slices.Clone(s.Calls)
	for i, c := range s.Calls {
		s.Calls[i].Optional = has(factOptional + d.nameOf(c.To))
	}
	return s
}

// saveSettings adds or replaces the [import-settings] comment of each service. New comments go above the import's
// record, or at the end of the file if it has none. A model from an earlier release gets them only along with other
// changes, so that a new release of nines is no reason to rewrite it.
func (u *update) saveSettings() {
	if !u.topology.Platform.Counts() {
		return
	}
	var added strings.Builder
	for i := range u.topology.Services {
		s := &u.topology.Services[i]
		saved := u.settings[u.nameOf(s.Name)]
		if u.isFromEarlierRelease(s) && len(u.changes) == 0 {
			continue
		}
		toSave := *s
		if saved.comment != nil && saved.members() == nil && len(u.changes) == 0 { // earlier releases saved no members
			toSave.Merged = nil
		}
		if needsMajorityOf(s, s.Instances) && saved.agreement() == topology.Majority && len(u.changes) == 0 { // nor did they know InSync
			toSave.Agreement = topology.Majority
		}
		if now := u.settingsComment(&toSave); saved.comment == nil {
			added.WriteString(now + "\n")
		} else if leadingMarker(saved.comment.Text) != leadingMarker(now) {
			u.replace(saved.comment, now)
			u.reportMissingServices(s, saved)
		}
	}
	if added.Len() == 0 {
		return
	}
	if u.record.exists() {
		u.insert(u.record.comments[0].Pos.Offset, added.String())
	} else {
		u.insert(len(u.text), "\n"+added.String())
	}
}

// reportMissingServices reports the addresses of s that have no Kubernetes Service, unless the saved settings list them.
func (u *update) reportMissingServices(s *topology.Service, saved savedSettings) {
	for _, c := range u.declaredCalls(s) {
		if callee := u.nameOf(c.To); c.NoService && !slices.Contains(saved.facts, factNoService+callee) {
			u.report("%s has the address of %s, but no Service routes it to the pods.", u.nameOf(s.Name), callee)
		}
	}
}

// isFromEarlierRelease reports whether s was imported from these files by a release that did not save all its settings.
func (u *update) isFromEarlierRelease(s *topology.Service) bool {
	name := u.nameOf(s.Name)
	return u.record.services[name] != nil && !u.settings[name].isComplete()
}
