package draft

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"nines/dsl/syntax"
	"nines/model/encoding/topology"
)

// slowProbe is from when on a probe is told apart from others, s.
const slowProbe = 120

// instance returns the component that the instances of a service are copies of.
func (d *drafter) instance(s *topology.Service) string {
	name, rest := map[topology.Platform]string{topology.Kubernetes: "pod", topology.Compose: "container", topology.Unknown: "instance", topology.Catalogue: "instance"}[d.topology.Platform], ""
	if s.Stateful {
		name = "stateful-" + name
	}
	in := d.sharedDomain()
	crash := fmt.Sprintf("fails restart every %s repair 20s  # crashes and is restarted", d.param("crash"))
	if s.StaysDown {
		name += "-not-restarted"
		crash = fmt.Sprintf("fails every %s repair %s  # crashes and has to be restarted by hand", d.param("crash"), d.param("noticed"))
	}
	if s.Alone {
		name += "-not-moved"
	}
	found, again := "", "20s"
	if s.StaysDown && d.topology.Platform == topology.Kubernetes {
		again = d.param("noticed") // a probe only ends it
	}
	switch {
	case s.Detect > 0:
		slow := s.Detect > slowProbe
		if slow {
			name += "-slowly-probed"
		}
		found, rest = seconds(d.detect[slow]), "  # hangs until the liveness probe restarts it"
	case s.Unready > 0:
		name += "-without-liveness"
		found = seconds(d.unready)
		again = d.param("noticed")
		rest = "  # hangs: the readiness probe stops its traffic, but only a person restarts it"
	default:
		found = d.param("noticed")
		rest = "  # hangs until a person notices"
		if d.topology.Platform == topology.Kubernetes {
			name += "-without-probe"
		}
	}
	declaration := fmt.Sprintf("component %s%s {\n%s\nfails silent every %s detect %s repair %s%s\n", name, in, crash, d.param("hang"), found, again, rest)
	if d.topology.Platform == topology.Kubernetes {
		declaration += fmt.Sprintf("fails every %s repair %s  # its node fails\n", d.param("node"), d.rescheduleTime(s))
	}
	return d.declareOnce(&d.runs, name, declaration+"}")
}

// rescheduleTime returns how long it takes until an instance of s runs again whose node is lost.
func (d *drafter) rescheduleTime(s *topology.Service) string {
	if s.Alone {
		return d.param("noticed")
	}
	if s.Stateful {
		return d.param("replaced")
	}
	return d.param("moved")
}

// place returns the zones that the instances of s are in, where they cannot go to others.
func (d *drafter) place(s *topology.Service) string {
	spread := func(s topology.Service) bool { return s.Spread == topology.OverZones && s.Instances > 1 }
	if !spread(*s) && !(s.Zonal && slices.ContainsFunc(d.topology.Services, spread)) {
		return ""
	}
	in := d.sharedDomain()
	return " in " + d.declareOnce(&d.domains, "zone", fmt.Sprintf("domain zone[3]%s { fails every 3y repair 2h }  %s",
		in, marker{tag: tagGuess}.after("one availability zone fails")))
}

// needed returns how many instances of a service must be there.
func needed(s *topology.Service) int {
	switch {
	case s.Agreement == topology.Majority:
		return s.Instances/2 + 1
	case s.Needed <= s.Instances:
		return max(s.Needed, 1)
	}
	return 1
}

// commonFailures returns the clauses for common failures of a service that has redundant instances.
func (d *drafter) commonFailures(s *topology.Service) string {
	text := ""
	imported := marker{tag: tagImported}
	if s.Agreement == topology.Primary && s.Instances > 1 {
		// A standby would tell more, but a dozen of them that share a cluster are too much for the exact engine.
		text = fmt.Sprintf("fails every %s repair %s  %s\n", d.param("crash"), d.param("failover"),
			imported.after("down during a failover of the primary"))
		if d.topology.Platform == topology.Kubernetes {
			text += fmt.Sprintf("fails every %s repair %s\n", d.param("node"), d.param("failover"))
		}
	}
	if d.topology.Platform == topology.Kubernetes && s.Spread == topology.Anywhere && s.Instances > needed(s) {
		text += fmt.Sprintf("fails every %s / %s repair %s  %s\n", d.param("node"), d.param("together"), d.rescheduleTime(s),
			imported.after("no spread rule, so the replicas may share a node"))
	}
	if s.Recreated && deployed(*s) {
		every := "1w"
		if releases := d.param("releases"); releases == "releases" {
			every = "1 / releases"
		}
		text += fmt.Sprintf("fails every %s repair 20s  %s\n", every,
			imported.after("each deploy stops all replicas before it starts new ones"))
	}
	return text
}

// resize writes how many instances a service has, unless people have changed the number, or model it in
// another way.
func (u *update) resize(b *block, was *recorded, s *topology.Service) {
	m, name, n := u.members(b), u.nameOf(s.Name), s.Instances
	if m == nil || m.Size == nil {
		if was != nil && was.instances > 0 {
			u.report("%s now has %s (was %d), but the model has no replica count for it. Update it by hand.",
				name, count(n, "replica"), was.instances)
		}
		return
	}
	size := u.cut(m.Size)
	if size == strconv.Itoa(n) {
		return
	}
	if was == nil || size != strconv.Itoa(was.instances) {
		u.report("%s has %s in the files, but `x %s` in the model. The model's value was kept.",
			name, count(n, "replica"), size)
		return
	}
	u.replace(m.Size, strconv.Itoa(n))
	u.report("%s now has %s (was %s).", name, count(n, "replica"), size)
	if m.K == nil && b.keyword == "service" && was.instances == 1 && needed(s) > 1 {
		u.edits = append(u.edits, edit{m.Pos.Offset, m.Pos.Offset, fmt.Sprintf("%d of ", needed(s))})
	}
	if k, ok := m.K.(*syntax.Number); ok {
		if needed, _ := strconv.Atoi(k.Text); needed > n {
			u.replace(k, strconv.Itoa(n))
			u.report("%s now requires %s to be up (was %s).", name, count(n, "replica"), k.Text)
		}
	}
}

// respread rewrites the common failures of a service whose number or spread of instances has changed.
func (u *update) respread(b *block, was *recorded, s *topology.Service) {
	if b == nil || b.keyword != "service" || was == nil || was.instances == 0 {
		return
	}
	before := *s
	before.Instances, before.Spread = was.instances, was.spread
	old, now := map[string]bool{}, map[string]bool{}
	for line := range strings.Lines(u.commonFailures(&before)) {
		old[lineKey(line)] = true
	}
	edits := len(u.edits)
	for line := range strings.Lines(u.commonFailures(s)) {
		now[lineKey(line)] = true
		if !old[lineKey(line)] {
			u.append(b, line)
		}
	}
	at := b.statement.Extent()
	for from := u.lineStart(at.Pos.Offset); from < at.EndPos.Offset; {
		to := min(u.lineEnd(from)+1, len(u.text))
		if line := lineKey(string(u.text[from:to])); old[line] && !now[line] {
			u.edits = append(u.edits, edit{from, to, ""})
			u.shorter = true
		}
		from = to
	}
	zones := func(s *topology.Service) bool { return s.Spread == topology.OverZones && s.Instances > 1 }
	if m := u.members(b); m != nil && m.Size != nil && m.Place == nil && b.around == nil && zones(s) && !zones(&before) {
		u.edits = append(u.edits, edit{m.EndPos.Offset, m.EndPos.Offset, u.place(s)})
	}
	if was.spread != s.Spread && min(was.instances, s.Instances) > 1 && len(u.edits) > edits {
		u.report("The replicas of %s are now %s. They were %s.", u.nameOf(s.Name), spreadNames[s.Spread], spreadNames[was.spread])
	}
}

var spreadNames = map[topology.Spread]string{
	topology.Anywhere:  "free to share a node",
	topology.OverHosts: "spread over nodes",
	topology.OverZones: "spread over zones",
}

// dropUnusedAssumptions removes the assumptions that are no longer used and were not edited.
func dropUnusedAssumptions(text []byte) []byte {
	u := newUpdate(text)
	uses := u.uses()
	for from := 0; from < len(text); {
		to := min(u.lineEnd(from)+1, len(text))
		for _, a := range assumptions {
			if uses[a.name] == 1 && lineKey(string(text[from:to])) == lineKey(a.text()) {
				u.edits = append(u.edits, edit{from, to, ""})
			}
		}
		from = to
	}
	return edited(u.file, text, u.edits)
}

// members returns the instances of a service or group, nil if it has none.
func (u *update) members(b *block) *syntax.Members {
	if b == nil {
		return nil
	}
	if s, ok := b.statement.(*syntax.Service); ok {
		for _, runs := range syntax.OfType[*syntax.Runs](s.Clauses) {
			return runs.Members
		}
		return u.members(u.find(b.name + "-members"))
	}
	members, _ := syntax.Group(b.statement)
	return members
}
