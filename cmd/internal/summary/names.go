package summary

import (
	"cmp"
	"slices"
	"strings"

	"nines/cmd/internal/judge"
	"nines/cmd/internal/words/lists"
	"nines/model"
)

// Names knows the titles in a model, and labels its services, components, events and causes with them.
type Names struct {
	titles       map[string]string // by the name without indexes
	isService    map[string]bool   // by the same name
	isGroup      map[string]bool   // by the same name: it is a redundant group, such as a standby or a quorum
	mayNotSwitch map[string]bool   // by the same name: it is a standby whose failovers can fail
	isTested     map[string]bool   // by the same name; see isOnlyTested
	groupOf      map[string]string // by the same name: the group or service that has created a replica
	partnerOf    map[string]string // by the name of a component: the one on the other side of its `else`
	keepsAges    map[string]bool   // by the name of a maintenance or its owner, without indexes; see model.System.KeepsAges
	isSole       map[string]bool   // by the same name; see SoleReplicas

	all      titleOwners
	services titleOwners
	top      titleOwners // the things that are declared outside any other
}

// titleOwners has, for each title, the declarations that have it.
type titleOwners map[string]map[string]bool

// add records a title. Copies and generated parts count as their declaration.
func (t titleOwners) add(name, title string) {
	if t[title] == nil {
		t[title] = map[string]bool{}
	}
	t[title][model.Unindexed(model.ParseName(name).Declared)] = true
}

// groupKinds are the kinds of node whose members stand in for each other.
var groupKinds = []model.NodeKind{model.Pool, model.Quorum, model.Vote, model.BFT, model.Standby}

// NamesIn returns the Names of some designs, which may be nil. If they give a name different titles, the last counts.
// It takes time in proportion to their size.
func NamesIn(systems ...*model.System) *Names {
	n := &Names{
		titles:       map[string]string{},
		isService:    map[string]bool{},
		isGroup:      map[string]bool{},
		isTested:     map[string]bool{},
		groupOf:      map[string]string{},
		mayNotSwitch: map[string]bool{},
		partnerOf:    map[string]string{},
		keepsAges:    map[string]bool{},
		isSole:       map[string]bool{},
		all:          titleOwners{},
		services:     titleOwners{},
		top:          titleOwners{},
	}
	systems = lists.Filter(systems, func(sys *model.System) bool { return sys != nil })
	n.AddSoleReplicas(SoleReplicas(systems...))
	for _, sys := range systems {
		for i := range sys.Parts {
			if p := &sys.Parts[i]; p.Kind == model.Component || p.Kind == model.Domain {
				n.add(p.Name, p.Title)
				n.setTitle(p.Template, p.Title)
				n.isTested[model.Unindexed(p.Name)] = isOnlyTested(p)
				if p.Group != "" {
					n.groupOf[model.Unindexed(p.Name)] = model.Unindexed(p.Group)
				}
			}
		}
		for i := range sys.Nodes {
			n.add(sys.Nodes[i].Name, sys.Nodes[i].Title)
			if node := &sys.Nodes[i]; node.Name != "" && slices.Contains(groupKinds, node.Kind) {
				n.isGroup[model.Unindexed(node.Name)] = true
			}
			if judge.MayNotSwitch(sys.Nodes[i]) {
				n.mayNotSwitch[model.Unindexed(sys.Nodes[i].Name)] = true
			}
		}
		n.addMaintenances(sys)
		n.addPartners(sys)
		for _, t := range sys.Targets {
			n.AddResult(t.Name, t.Title, nil)
		}
		for _, d := range sys.Deploys {
			if d.Title != "" {
				n.services.add(sys.Nodes[d.Service].Name, d.Title)
			}
		}
	}
	return n
}

// addMaintenances fills n.keepsAges. A Move names only the owner of a maintenance, so an owner is left out if another of its
// schedules renews.
func (n *Names) addMaintenances(sys *model.System) {
	owner := func(m model.Maintenance) string { return model.Unindexed(model.ParseName(m.Name).Declared) }
	for _, m := range sys.Maintenances {
		if !sys.KeepsAges(&m) {
			continue
		}
		n.keepsAges[model.Unindexed(m.Name)] = true
		renewsToo := func(other model.Maintenance) bool { return other.Renews && owner(other) == owner(m) }
		if !slices.ContainsFunc(sys.Maintenances, renewsToo) {
			n.keepsAges[owner(m)] = true
		}
	}
}

// addPartners records the two sides of each `else` between two components that nothing else uses.
func (n *Names) addPartners(sys *model.System) {
	partAt := func(node int) int {
		if node == model.None || sys.Nodes[node].Kind != model.Leaf {
			return model.None
		}
		return sys.Nodes[node].Part
	}
	uses := map[int]int{} // by part
	var pairs [][2]int
	for i := range sys.Nodes {
		node := &sys.Nodes[i]
		for _, child := range node.Children {
			if part := partAt(child); part != model.None {
				uses[part]++
			}
		}
		if node.Kind == model.Else && len(node.Children) == 2 {
			pairs = append(pairs, [2]int{partAt(node.Children[0]), partAt(node.Children[1])})
		}
	}
	for _, pair := range pairs {
		if uses[pair[0]] == 1 && uses[pair[1]] == 1 {
			first, second := sys.Parts[pair[0]].Name, sys.Parts[pair[1]].Name
			n.partnerOf[first] = second
			n.partnerOf[second] = first
		}
	}
}

// SoleReplicas returns the replicas that need no number, because their group has no other of their kind in any design.
func SoleReplicas(systems ...*model.System) (names []string) {
	isNumbered := map[string]bool{}
	for _, sys := range systems {
		for i := range sys.Parts {
			p := &sys.Parts[i]
			stem, isFirst := strings.CutSuffix(p.Name, "[1]")
			if isFirst && p.Kind == model.Component && p.Group != "" && oneReplica.MatchString(p.Name) {
				names = append(names, stem)
			} else if array := model.Array(p.Name); array != p.Name {
				isNumbered[array] = true
			}
		}
	}
	return slices.DeleteFunc(names, func(stem string) bool { return isNumbered[stem] })
}

// AddSoleReplicas makes the labels of some replicas omit their number.
func (n *Names) AddSoleReplicas(names []string) {
	for _, name := range names {
		n.isSole[name] = true
	}
}

// AddResult records the titles of a service and of its causes. A stored result has no other titles.
func (n *Names) AddResult(name, title string, causes []model.Cost) {
	n.add(name, title)
	n.isService[model.Unindexed(name)] = true
	n.services.add(name, cmp.Or(title, name))
	for _, c := range causes {
		if c.Title != "" {
			n.all.add(c.Name, c.Title)
		}
	}
}

// add records something that an output may show. Its name and its title may be "".
func (n *Names) add(name, title string) {
	if name != "" && title != "" {
		n.setTitle(name, title)
		n.all.add(name, title)
	}
}

// setTitle records the title of a name. Either may be "".
func (n *Names) setTitle(name, title string) {
	if name == "" || title == "" {
		return
	}
	n.titles[model.Unindexed(name)] = title
	if !strings.Contains(name, ".") {
		n.top.add(name, title)
	}
}

// MayNotSwitch reports whether name is that of a standby whose failovers can fail.
func (n *Names) MayNotSwitch(name string) bool { return n.mayNotSwitch[model.Unindexed(name)] }

// isShared reports whether the title of a declaration could mean another one. Only a service can be mistaken for a
// service, and a member may have the title of its group.
func (n *Names) isShared(name, title string) bool {
	if n.isService[name] {
		return len(n.services[title]) > 1
	}
	for other := range n.all[title] {
		if !strings.HasPrefix(name+".", other+".") && !strings.HasPrefix(other, name+".") {
			return true
		}
	}
	return false
}

// Title is like Label, for a sentence of advice, which stored results also contain. For example, it
// returns "Pod in Storefront" for web.pod. If numbered is set, it adds the index, as in "Availability zone 1".
func (n *Names) Title(name string, numbered bool) string {
	title := n.titles[model.Unindexed(name)]
	if parsed := model.ParseName(name); title == "" && parsed.Role != "" {
		parsed.Declared = n.Title(parsed.Declared, numbered)
		return parsed.String()
	}
	if title == "" {
		return name
	}
	// In the name zone[1].web[2], the last segment is web[2], its index is 2, and its container is zone[1].
	dot := strings.LastIndexByte(name, '.')
	if dot < 0 && len(n.top[title]) > 1 {
		title += " (" + model.Unindexed(model.ParseName(name).Declared) + ")"
	}
	if _, index, indexed := strings.Cut(name[dot+1:], "["); indexed && numbered {
		title += " " + strings.TrimSuffix(index, "]")
	}
	if dot > 0 {
		container := n.Title(name[:dot], true /* numbered */) // the container always keeps its index
		// "Kafka broker" needs no "in Kafka".
		if !strings.HasPrefix(strings.ToLower(title)+" ", strings.ToLower(container)+" ") {
			title += " in " + container
		}
	}
	return title
}

// isOnlyTested reports whether p has hidden failures, and periodic tests find all of them.
func isOnlyTested(p *model.Part) bool {
	hidden := lists.Filter(p.DeclaredModes(), func(m model.Mode) bool { return m.Detect != nil })
	return len(hidden) > 0 && !slices.ContainsFunc(hidden, func(m model.Mode) bool { return m.Inspection == nil })
}

// Move returns a copy of m that has titles in place of names.
func (n *Names) Move(m model.Move) *model.Move {
	m.Owners = slices.Clone(m.Owners)
	for i, name := range m.Owners {
		m.Owners[i] = n.Phrase(name)
	}
	return &m
}

// Fix returns a copy of fix that has titles in place of names. Its String is like "add a second PostgreSQL primary".
func (n *Names) Fix(fix model.Improvement) model.Improvement {
	if fix.Change == model.Adopt { // its subject is a scenario
		return fix
	}
	if fix.Change == model.HalfOften {
		subjects := append([]string{fix.Subject.Name}, fix.Subjects...)
		if fix.Move != nil {
			subjects = fix.Move.Owners
		}
		fix.KeepsAges = slices.ContainsFunc(subjects, func(name string) bool { return n.keepsAges[model.Unindexed(name)] })
	}
	if fix.Move != nil {
		fix.Move = n.Move(*fix.Move)
		return fix
	}
	if fix.Change == model.HalfRepair && fix.Subject.Cause == model.TakeoverCause && n.MayNotSwitch(fix.Subject.Name) {
		fix.Subject.Detail = "when it works" // The cause of downtime with that name includes the failed failovers.
	}
	if fix.Change == model.HalfDetect && n.isTested[model.Unindexed(fix.Subject.Name)] {
		fix.Inspected = true
	}
	if partner := n.partnerOf[fix.Subject.Name]; partner != "" && fix.Change == model.Fallback {
		fix.Subject.Detail = "besides " + n.Label(partner)
	}
	// The title has an index only if the fix changes one particular component and does not add another.
	numbered := fix.Parts == 1 && !fix.Change.Adds()
	subjects := strings.Split(fix.Subject.Name, " and ")
	for i, name := range subjects {
		subjects[i] = n.Title(name, numbered)
		if fix.Subject.Cause == model.TakeoverCause {
			name = withoutRoute(name)
			subjects[i] = n.Title(name, numbered)
			if namesFailover(subjects[i]) {
				subjects[i] = name
			}
		}
	}
	hasOwnTitle := fix.Subject.Title != "" && fix.Subject.Title != n.titles[model.Unindexed(fix.Subject.Name)]
	if fix.Subject.Cause == model.DeploysCause && hasOwnTitle { // It includes the label of the deploys.
		subjects = []string{fix.Subject.Title}
	}
	if dot := strings.LastIndexByte(fix.Subject.Name, '.'); dot > 0 && fix.InEachCopy {
		container := n.Title(fix.Subject.Name[:dot], true /* numbered */)
		if own, namesIt := strings.CutSuffix(subjects[0], " in "+container); namesIt { // as in "Database, in each copy of region"
			subjects[0] = own
			fix.Where += " of " + container
		}
	}
	fix.Subject.Name = strings.Join(subjects, " and ")
	fix.Names = slices.Clone(fix.Names)
	for i, name := range fix.Names {
		fix.Names[i] = n.Label(name)
	}
	fix.Where = n.Title(fix.Where, true /* numbered */)
	return fix
}
