package draft

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"

	"nines/dsl/syntax"
	"nines/model/encoding/topology"
)

// This file merges changed settings into a model. Each value has three versions: the one that the files gave at the
// last import, the one that they give now, and the one in the model. If the files have changed the value, the update
// applies the change where the model still has the old version, and reports it otherwise.

// reconstruct sets u.before and u.after, which generate the model of the files at the last import and now.
func (u *update) reconstruct() {
	previous := *u.topology
	previous.Services = nil
	for _, s := range u.topology.Services {
		name := u.nameOf(s.Name)
		if u.added[name] {
			continue
		}
		if was := u.recorded[name]; was != nil && was.instances > 0 {
			if previous.Platform.Counts() {
				s = u.previousSettings(s)
			}
			s.Instances = was.instances
			s.Spread = was.spread
		}
		previous.Services = append(previous.Services, s)
	}
	u.before = u.preview(&previous)
	u.after = u.preview(u.topology)
}

// previousSettings returns s with the settings that it had at the last import.
func (u *update) previousSettings(s topology.Service) topology.Service {
	name := u.nameOf(s.Name)
	before := u.restore(s, u.settings[name])
	if b := u.find(name); b != nil && !u.settings[name].isComplete() {
		// Some releases did not record that a deploy stops all replicas. They only wrote a `fails` line for it, so look
		// for that line. If the user has edited the line, its rate still identifies it.
		hasEditedLine := s.Recreated && strings.Contains(u.sourceOf(b.statement), "every 1 / releases")
		const noStartDelay = ""
		before.Recreated = before.Recreated || hasEditedLine || u.hasLine(b, u.deployOutage(noStartDelay))
	}
	return before
}

// preview returns a drafter that has generated all services of t for this model, without adding anything to the model.
func (u *update) preview(t *topology.Topology) *drafter {
	d := newDrafter(t)
	d.names = u.names
	d.declared = maps.Clone(u.declared)
	d.cloud = u.cloud
	d.canAddParams = u.canAddParams
	d.earlierRules = u.earlierRules
	d.instantNodes = u.instantNodes
	d.untitled = u.untitled
	d.hadZones = u.hadZones
	d.shared = map[string]string{}
	for i := range t.Services {
		d.declaration(&t.Services[i])
	}
	return d
}

// A mergedValue holds the three versions of a value, as model text. An absent value is "".
type mergedValue struct {
	label             string // such as "health check"
	was, now, inModel string
	locked            bool // the user's other edits rule out a change
}

// merge reports what happens to a value of the service s, and returns whether the caller must write v.now into the
// model.
func (u *update) merge(s *topology.Service, v mergedValue) (apply bool) {
	show := func(text string) string {
		if text == "" {
			return "none"
		}
		return "`" + text + "`"
	}
	name := u.nameOf(s.Name)
	switch {
	case v.inModel == v.now:
	case v.was != v.now && v.inModel == v.was && !v.locked:
		u.report("The %s of %s is now %s (was %s).", v.label, name, show(v.now), show(v.was))
		return true
	// Without saved settings, a change in the files cannot be told from an edit of the model.
	case v.was != v.now || u.isFromEarlierRelease(s):
		u.report("The %s of %s is %s in the files, but %s in the model. The model's value was kept.",
			v.label, name, show(v.now), show(v.inModel))
	}
	return false
}

// mergeRequired updates the k in `k of pod x n`. m is the replicas of the declaration b, and size is their number after
// the update, or 0 if that is not a plain number.
func (u *update) mergeRequired(b *block, m *syntax.Members, size int, before, s *topology.Service) {
	required := requiredInstances(s)
	v := mergedValue{
		label:   "number of required replicas",
		was:     strconv.Itoa(requiredInstances(before)),
		now:     strconv.Itoa(required),
		inModel: cmp.Or(m.Word, "1"),
		locked:  required > size,
	}
	if m.K != nil {
		v.inModel = u.sourceOf(m.K)
	} else if u.runsOf(b) == nil && m.Word == "" { // a group, which has its own default
		if s.Agreement == topology.Majority {
			return
		}
		v.inModel = "majority"
		if s.Agreement == topology.InSync && size == s.Instances && (v.was != v.now || before.Instances != size) {
			v.inModel = strconv.Itoa(size/2 + 1) // an earlier release wrote no number
			v.was = v.inModel
		} else if needsMajorityOf(s, size) {
			return
		}
	}
	k, _ := strconv.Atoi(v.inModel)
	switch {
	case size > 0 && k > size && (v.inModel != v.was || v.locked || v.was == v.now):
		u.replace(m.K, strconv.Itoa(size))
		u.report("%s now requires %s to be up (was %d).", b.name, pluralize(size, "replica"), k)
	case !u.merge(s, v):
	case m.K == nil:
		u.insert(m.Pos.Offset, v.now+" of ")
	case required == 1 && u.runsOf(b) != nil:
		u.deleteBytes(m.Pos.Offset, m.Part.Extent().Pos.Offset)
		u.dropPairComment(m)
	default:
		u.replace(m.K, v.now)
	}
}

// dropPairComment deletes the pairComment after the replicas m, if they have one.
func (u *update) dropPairComment(m *syntax.Members) {
	end := m.EndPos.Offset
	line, _, _ := strings.Cut(string(u.text[end:]), "\n")
	if before, _, found := strings.Cut(line, pairComment); found {
		u.deleteBytes(end+len(strings.TrimRight(before, " ")), end+len(before)+len(pairComment))
	}
}

// mergeComponent updates the name of the component that the replicas m are copies of. The name follows from the probes
// and from how an instance recovers. It reports whether m then has the component that the files call for.
func (u *update) mergeComponent(m *syntax.Members, before, s *topology.Service) bool {
	v := mergedValue{
		label:   "component",
		was:     u.before.instanceComponent(before),
		now:     u.after.instanceComponent(s),
		inModel: u.sourceOf(m.Part),
	}
	// Another component would lack the user's edits, and would break references such as web.pod.
	v.locked = !u.isUnedited(v.was) || strings.Contains(string(u.code), u.nameOf(s.Name)+"."+v.was)
	if u.merge(s, v) {
		u.replace(m.Part, u.instanceComponent(s))
		return true
	}
	if component := u.find(v.now); component != nil && v.inModel == v.now && s.Detect > 0 && u.isFromEarlierRelease(s) {
		detect := u.after.livenessDetection(s)
		_, rest, _ := strings.Cut(u.codeOf(component.statement), " detect ")
		inModel, _, _ := strings.Cut(rest, " repair ")
		u.merge(s, mergedValue{label: "time to detect a hang", was: detect, now: detect, inModel: inModel})
	}
	return v.inModel == v.now
}

// mergePlacement updates the text after the number of the replicas m, such as "in zone".
func (u *update) mergePlacement(b *block, m *syntax.Members, before, s *topology.Service) {
	from, to := m.Size.Extent().EndPos.Offset, m.EndPos.Offset
	v := mergedValue{
		label:   "placement",
		was:     strings.TrimSpace(u.before.zonePlacement(before)),
		now:     strings.TrimSpace(u.after.zonePlacement(s)),
		inModel: singleSpaced(string(u.code[from:to])),
		locked:  b.parent != nil,
	}
	if u.merge(s, v) {
		u.edits = append(u.edits, edit{from: from, to: to, text: u.zonePlacement(s)})
	}
}

// mergeHealthCheck updates the text after the replicas in a `runs` clause.
func (u *update) mergeHealthCheck(runs *syntax.Runs, before, s *topology.Service) {
	from, to := runs.Members.EndPos.Offset, runs.EndPos.Offset
	v := mergedValue{
		label:   "readiness probe",
		was:     strings.TrimSpace(healthCheck(before)),
		now:     strings.TrimSpace(healthCheck(s)),
		inModel: singleSpaced(string(u.code[from:to])),
	}
	if u.merge(s, v) {
		u.edits = append(u.edits, edit{from: from, to: to, text: healthCheck(s)})
	}
}

// mergeShared updates the lines of the components and failure domains that services share, such as the line with the
// time that a liveness probe takes.
func (u *update) mergeShared() {
	for _, name := range slices.Sorted(maps.Keys(u.after.shared)) {
		was, now := codeLines(u.before.shared[name]), codeLines(u.after.shared[name])
		b := u.find(name)
		if b == nil || len(was) != len(now) {
			continue
		}
		for i := range now {
			if was[i] == now[i] || strings.Contains(u.codeOf(b.statement), now[i]) {
				continue
			}
			if u.replaceLine(b, was[i], now[i]) {
				u.report("%s now has `%s`.", name, now[i])
			} else {
				u.report("%s has `%s` in the files, but you have edited it. The model's value was kept.", name, now[i])
			}
		}
	}
}

// replaceLine replaces the code of the line in b that reads was, and reports whether there is such a line.
func (u *update) replaceLine(b *block, was, now string) bool {
	at := b.statement.Extent()
	for from := u.lineStart(at.Pos.Offset); from < at.EndPos.Offset; from = u.nextLineStart(from) {
		line := string(u.code[from:u.lineEnd(from)])
		code := strings.TrimSpace(line)
		start := from + strings.Index(line, code)
		if singleSpaced(string(u.text[start:start+len(code)])) == was {
			u.edits = append(u.edits, edit{from: start, to: start + len(code), text: now})
			return true
		}
	}
	return false
}

// reportRole reports the changes that make s another kind of service, or change the kind of its dependencies.
func (u *update) reportRole(before, s *topology.Service) {
	name := u.nameOf(s.Name)
	report := func(was, now bool, ifTrue, ifFalse string) {
		if now && !was {
			u.report("%s %s. Change the model by hand.", name, ifTrue)
		} else if was && !now {
			u.report("%s %s. Change the model by hand.", name, ifFalse)
		}
	}
	if before.External != s.External {
		report(before.External, s.External, "is now an external service", "is no longer an external service")
		return
	}
	report(u.needsLoadBalancer(before), u.needsLoadBalancer(s),
		"now needs a load balancer", "no longer needs a load balancer")
	report(hasDeploys(*before), hasDeploys(*s), "now has deploys", "is now third-party software with `no deploys`")
	for i, c := range s.Calls {
		if to := u.nameOf(c.To); slices.Contains(u.recorded[name].calls, to) {
			report(callKeyword(&before.Calls[i]) == "optional", callKeyword(&c) == "optional",
				"can now work without "+to, "can no longer work without "+to)
		}
	}
}

// isUnedited reports whether the model declares a shared component or failure domain as the last import wrote it.
func (u *update) isUnedited(name string) bool {
	b := u.find(name)
	generated := stringPattern().ReplaceAllString(strings.Join(codeLines(u.before.shared[name]), " "), "")
	return b != nil && u.codeOf(b.statement) == singleSpaced(generated)
}

// dropObsolete returns the updated text without the unedited components and failure domains that only the previous
// files called for, unless the model still refers to them.
func (u *update) dropObsolete(text []byte) []byte {
	var obsolete []string
	for _, name := range slices.Sorted(maps.Keys(u.before.shared)) {
		if u.after.shared[name] == "" && u.isUnedited(name) {
			obsolete = append(obsolete, name)
		}
	}
	if obsolete == nil {
		return text
	}
	next := newUpdate(text)
	uses := next.wordCounts()
	for _, name := range obsolete {
		if uses[name] != 1 {
			continue
		}
		at := next.find(name).statement.Extent()
		from, to := next.lineStart(at.Pos.Offset), next.nextLineStart(at.EndPos.Offset)
		// Comparing whole lines keeps a declaration that the user has commented on.
		if singleSpaced(string(text[from:to])) == singleSpaced(u.before.shared[name]) {
			next.deleteBytes(from, to)
			u.report("Removed %s, which is no longer used.", name)
		}
	}
	text = applyEdits(next.file, text, next.edits)
	if next.edits != nil { // a component may have been the last user of a domain
		return u.dropObsolete(text)
	}
	return text
}

// codeLines returns the lines of a generated declaration, without comments and with single spaces.
func codeLines(declaration string) []string {
	var lines []string
	for line := range strings.Lines(declaration) {
		code, _, _ := strings.Cut(line, "  #")
		lines = append(lines, singleSpaced(code))
	}
	return lines
}

func singleSpaced(text string) string { return strings.Join(strings.Fields(text), " ") }
