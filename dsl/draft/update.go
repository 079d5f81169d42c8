package draft

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"nines/dsl/syntax"
	"nines/model/encoding/topology"
)

// Update carries over into a model what has changed in the files of its system, and says what
// that is, a line each:
//
//   - a service that the files have now and had not is added, with what it needs;
//   - so is a call, unless the service needs it already, itself or through a system or group;
//   - a number of instances that is another one than it was is written into the model, unless
//     people have changed it there;
//   - so is what keeps them apart, with the failures that take down several at once;
//   - a call that the files do not have any more is taken back where it stands as it was written.
//
// Nothing else is changed, and nothing that people wrote is deleted: services that the files do not have any more are only
// said, and so is what has no place in the model that is sure to be right. What they said before
// stands in the record at the end of the model, see record. In a model without one, what is
// mentioned anywhere is taken for known.
//
// The text must have no errors.
func Update(text []byte, t *topology.Topology) (updated []byte, changes []string) {
	u := newUpdate(text)
	if !t.Platform.Counts() {
		t = u.matchNames(t)
	}
	u.readAllRecords(t)
	t, others := u.joinOtherFiles(t)
	u.drafter = newDrafter(t)
	for _, name := range others {
		u.services[name] = &topology.Service{Name: name}
	}
	for name := range u.blocks {
		if b := u.find(name); b != nil && b.around == nil {
			u.declared[name] = strings.Replace(b.keyword, "domains", "domain", 1) // instances may be in either
		}
	}
	var added []*topology.Service
	for i := range t.Services {
		s := &t.Services[i]
		if name := u.nameOf(s.Name); u.before[name] == nil && u.blocks[name] == nil && (len(u.before) > 0 || !u.mentioned[name]) {
			u.added[name] = true
			added = append(added, s)
		}
	}
	for i := range t.Services {
		if s := &t.Services[i]; !u.added[u.nameOf(s.Name)] {
			u.service(s)
		}
	}
	u.add(added)
	if u.connected {
		u.updateUnknownCalls()
	}
	u.reportRemoved()
	u.insertRecord()
	updated = edited(u.file, text, u.edits)
	if u.shorter {
		updated = dropUnusedAssumptions(updated)
	}
	return updated, u.changes
}

type update struct {
	*drafter
	text      []byte
	code      []byte // the text with blanks in place of comments and titles
	file      *syntax.File
	record    *record
	before    map[string]*recorded // what all files said, by name
	elsewhere map[string]bool      // names that other files said; true if those are of the same kind
	seen      map[[2]string]bool   // calls that other files tell of
	blocks    map[string][]*block  // by name
	mentioned map[string]bool      // all words of the text, but for those of our own comments
	added     map[string]bool      // names of new services
	removed   map[*syntax.Comment]bool
	edits     []edit
	changes   []string
	connected bool // a call was added
	shorter   bool // clauses were taken out
}

// An edit puts a text in the place of another.
type edit struct {
	from, to int
	text     string
}

// edited makes edits of a model without errors. What was in canonical form stays so.
func edited(file *syntax.File, text []byte, edits []edit) []byte {
	if len(edits) == 0 {
		return text
	}
	slices.SortStableFunc(edits, func(a, b edit) int { return cmp.Compare(a.from, b.from) })
	var out bytes.Buffer
	at := 0
	for _, e := range edits {
		out.Write(text[at:e.from])
		out.WriteString(e.text)
		at = e.to
	}
	out.Write(text[at:])
	if bytes.Equal(syntax.Print(file), text) {
		return format(out.Bytes())
	}
	return out.Bytes()
}

func newUpdate(text []byte) *update {
	u := &update{text: text, code: bytes.Clone(text), blocks: map[string][]*block{}, added: map[string]bool{}, removed: map[*syntax.Comment]bool{}}
	u.file, _ = syntax.Parse("", text)
	blank := func(from, to int) {
		for i := from; i < to; i++ {
			u.code[i] = ' '
		}
	}
	for _, c := range u.file.Comments {
		blank(c.Pos.Offset, c.EndPos.Offset)
	}
	for _, at := range quotes().FindAllIndex(u.code, -1) {
		blank(at[0], at[1])
	}
	u.readBlocks(u.file.Statements, nil)
	u.mentioned = wordsOf(u.code)
	for _, c := range u.file.Comments {
		if countsAsMention(c.Text) {
			maps.Copy(u.mentioned, wordsOf([]byte(c.Text)))
		}
	}
	return u
}

// readAllRecords reads the records of all files. A number of instances counts only if it comes from the same files or no record
// has one; otherwise it is 0, as the service may run elsewhere with a different number.
func (u *update) readAllRecords(t *topology.Topology) {
	u.record, u.before, u.elsewhere, u.seen = &record{}, map[string]*recorded{}, map[string]bool{}, map[[2]string]bool{}
	names := namesOf(t.Services)
	for _, kind := range []topology.Platform{topology.Kubernetes, topology.Compose, topology.Unknown, topology.Catalogue} {
		for _, r := range readRecords(u.file.Comments, kind) {
			same := kind == t.Platform && (kind == topology.Unknown || r.about(names, t.Title != "" && t.Title == u.title()))
			for name, s := range r.services {
				was := u.before[name]
				if was == nil {
					was = &recorded{name: name}
					u.before[name] = was
				}
				if same || !kind.Counts() && was.instances == 0 {
					was.instances, was.spread = s.instances, s.spread
				}
				was.calls = append(was.calls, s.calls...)
				if !same {
					u.elsewhere[name] = u.elsewhere[name] || kind == t.Platform
					for _, to := range s.calls {
						u.seen[[2]string{name, to}] = true
					}
				}
			}
			if same { // branches that were merged may leave several
				r.comments = append(u.record.comments, r.comments...)
				u.record = r
			}
		}
	}
}

// title returns that of the model.
func (u *update) title() string {
	for _, m := range syntax.OfType[*syntax.Model](u.file.Statements) {
		return m.Title.Value()
	}
	return ""
}

// joinOtherFiles resolves calls to services that other files declare, and lists those.
func (u *update) joinOtherFiles(t *topology.Topology) (all *topology.Topology, others []string) {
	names, own := map[string]string{}, namesOf(t.Services)
	for _, s := range t.Services {
		for _, c := range s.Calls {
			host, namespace, _ := strings.Cut(c.To, ".")
			name := nameFor(host)
			if _, said := u.elsewhere[name]; said && own[c.To]+own[host] == "" && !strings.Contains(namespace, ".") && u.find(name) != nil {
				names[c.To] = name
				others = append(others, name)
			}
		}
	}
	return renameCallees(t, names), others
}

// renameCallees returns a topology in which the called services are renamed.
func renameCallees(t *topology.Topology, names map[string]string) *topology.Topology {
	all := *t
	all.Services = slices.Clone(t.Services)
	for i := range all.Services {
		s, called := &all.Services[i], map[string]bool{}
		s.Calls = nil
		for _, c := range t.Services[i].Calls {
			if to := names[c.To]; to != "" {
				c.To, c.Doubt = to, ""
			}
			if !called[c.To] {
				s.Calls = append(s.Calls, c)
			}
			called[c.To] = true
		}
	}
	return &all
}

// matchNames renames services to their names in the model where traces spell them differently: "cart-service",
// "CartService" and "cart" are the same.
func (u *update) matchNames(of *topology.Topology) *topology.Topology {
	plain := func(name string) string {
		name = strings.ToLower(strings.NewReplacer("-", "", "_", "", ".", "").Replace(name))
		return cmp.Or(strings.TrimSuffix(strings.TrimSuffix(name, "service"), "svc"), name)
	}
	known := map[string][]string{}
	for name := range u.blocks {
		if b := u.find(name); b != nil && answers(b.keyword) {
			known[plain(name)] = append(known[plain(name)], name)
		}
	}
	names := map[string]string{}
	t := renameCallees(of, names)
	for i := range t.Services {
		s := &t.Services[i]
		if same := known[plain(s.Name)]; u.blocks[nameFor(s.Name)] == nil && len(same) == 1 && nameFor(same[0]) == same[0] && t.Find(same[0]) == nil {
			names[s.Name] = same[0]
			s.Name = same[0]
		}
	}
	return renameCallees(t, names)
}

// service carries over what has changed of one that is known.
func (u *update) service(s *topology.Service) {
	name := u.nameOf(s.Name)
	b, was := u.find(name), u.before[name]
	if b == nil && was == nil {
		u.report("%s is in %s, but the model does not declare it. Add it if requests depend on it.",
			name, u.topology.Source())
		return
	}
	if u.elsewhere[name] && u.record.services[name] == nil && !s.External {
		u.report("%s was also imported from another set of files. The model treats the two as one service.", name)
	}
	var calls []*topology.Call // new ones
	for i := range s.Calls {
		c := &s.Calls[i]
		to := u.nameOf(c.To)
		if u.services[c.To] != nil && (was == nil || !slices.Contains(was.calls, to)) &&
			(b == nil || !u.mentions(b, to, map[*block]bool{}) && (len(u.before) > 0 || !b.remarks[to])) {
			calls = append(calls, c)
		}
	}
	u.respread(b, was, s)
	if s.Instances > 0 && (was == nil || was.instances != s.Instances) {
		u.resize(b, was, s)
	}
	if b != nil && b.keyword == "service" {
		u.connect(b, u.writableCalls(name, b.around, calls))
		return
	}
	for _, c := range calls {
		u.report("%s now calls %s, but the model has no service named %s. Add the dependency by hand.",
			name, u.nameOf(c.To), name)
	}
}

// add puts new services behind the last one, and what they are made of behind the last component.
func (u *update) add(added []*topology.Service) {
	var declarations strings.Builder
	for _, s := range added {
		possible := u.writableCalls(u.nameOf(s.Name), nil, u.declaredCalls(s))
		s := *s
		s.Calls = slices.DeleteFunc(slices.Clone(s.Calls), func(c topology.Call) bool {
			return u.services[c.To] != nil && !slices.ContainsFunc(possible, func(p *topology.Call) bool { return p.To == c.To })
		})
		declarations.WriteString(u.declaration(&s))
		u.report("Added service %s.", u.nameOf(s.Name))
	}
	services, parts := len(u.text), -1
	if u.record.known() {
		services = u.record.comments[0].Pos.Offset
	}
	found := false
	for _, s := range u.file.Statements {
		switch s.(type) {
		case *syntax.Component:
			parts = u.behind(s)
		case *syntax.Service, *syntax.Quorum, *syntax.Standby:
			services, found = u.behind(s), true
		}
	}
	made, text := string(format([]byte(u.declarations()))), string(format([]byte(declarations.String())))
	if parts < 0 {
		parts = services
	}
	insert := func(at int, text string) {
		if at == len(u.text) || u.text[at] == '\n' {
			text = strings.TrimSuffix(text, "\n")
		}
		u.edits = append(u.edits, edit{at, at, "\n" + text})
	}
	if made != "" {
		insert(parts, made)
	}
	if !found {
		text += "\n"
	}
	if len(added) > 0 {
		insert(services, text)
	}
}

// insertRecord writes what the files say now.
func (u *update) insertRecord() {
	text := u.record.text(u.drafter)
	if !u.record.known() {
		u.edits = append(u.edits, edit{len(u.text), len(u.text), "\n" + text + "\n"})
		return
	}
	// The first line is not compared, so that a change of its wording does not change the user's file.
	var was []string
	for _, c := range u.record.comments[1:] {
		was = append(was, c.Text)
	}
	if _, now, _ := strings.Cut(text, "\n"); strings.Join(was, "\n") == now {
		return
	}
	u.replace(u.record.comments[0], text)
	for _, c := range u.record.comments[1:] {
		u.remove(c)
	}
}

func (u *update) report(format string, args ...any) {
	u.changes = append(u.changes, fmt.Sprintf(format, args...))
}
