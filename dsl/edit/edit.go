// Package edit turns the fixes that nines suggests into edits of a model file.
//
// A Text holds the file and the files that it uses. Text.Edits finds the syntax at the positions that a model.System
// records, and returns the edits for one kind of change. Text.Load then loads the edited model, so that the effect of a
// fix is always that of the text that the user would get.
//
// This package is not meant for users. It stays public only so that existing programs keep compiling.
package edit

import (
	"maps"
	"slices"
	"strings"

	"nines/dsl"
	"nines/dsl/syntax"
	"nines/model"
)

// A Text is a model file together with the files that it uses. It is not safe for concurrent use.
type Text struct {
	// Takeover is the failover time of an added standby, as a model file writes it. If it is "", an added replica is
	// always active instead.
	Takeover string

	name  string            // of the main file
	files map[string][]byte // by the file names that positions use
	opts  dsl.Options

	parser dsl.Parser // for the edited versions of the main file

	// parseFiles sets these.
	at       map[start]syntax.Node    // by position: the statements and clauses that can be changed
	bad      map[start]bool           // the positions where a param is used as the share of bad deploys
	votes    map[*syntax.Members]bool // the groups that need a majority, whatever their size
	trees    []*syntax.File           // of all files
	main     *syntax.File             // the tree of the main file
	services []*syntax.Service        // of all files

	hard  []dependency // the hard dependencies of all services; nil until dependencies is called
	names *dsl.Index   // nil until index is called

	// The system that was last loaded only to check some edits. Load is usually asked for the same edits next.
	checkedEdits []model.Edit
	checked      *model.System
}

// A start is the position where something begins in a file.
type start struct {
	file         string
	line, column int
}

// startOf returns the file, line and column at which the source range p begins, for use as a map key.
func startOf(p model.Pos) start { return start{file: p.File, line: p.Line, column: p.Column} }

// Takeover is the default failover time of an added standby. Zero would overstate the saving.
const Takeover = "30s"

// New returns a Text, which turns recommended changes into edits of a model file and the files that it uses. The
// arguments are the file's name and content, and the options for loading it.
func New(name string, src []byte, opts dsl.Options) *Text {
	return &Text{Takeover: Takeover, name: name, files: map[string][]byte{name: src}, opts: opts}
}

// Load loads the model with some edits applied. It returns nil if the edited model has errors.
// Some edits, such as those that add a standby, are loaded when they are made, to check them. If Load gets the edits
// that were checked last, it returns the system from that check. It does so only once.
func (t *Text) Load(edits []model.Edit) *model.System {
	if sys := t.checked; sys != nil && slices.Equal(edits, t.checkedEdits) {
		t.checked = nil // the caller may change it
		return sys
	}
	changed := t.Apply(edits)
	opts := t.opts
	opts.Open = func(from, name string) (dsl.File, error) {
		file, err := t.open(from, name)
		if text, known := changed[file.Name]; known {
			file.Text = text
		}
		return file, err
	}
	text, known := changed[t.name]
	if !known {
		text = t.files[t.name]
	}
	sys, _ := t.parser.Parse(t.name, text).Load(opts)
	return sys
}

// open reads the file with the given name through t.opts.Open, and stores its text in t.files. The argument from is the
// file that refers to it. It returns errNoFiles if t.opts.Open is nil.
func (t *Text) open(from, name string) (dsl.File, error) {
	if t.opts.Open == nil {
		return dsl.File{}, errNoFiles
	}
	file, err := t.opts.Open(from, name)
	if err == nil {
		t.files[file.Name] = file.Text
	}
	return file, err
}

// Apply returns the new text of each file that the edits change, by its name. It does not change t.
func (t *Text) Apply(edits []model.Edit) map[string][]byte {
	byFile := map[string][]model.Edit{}
	for _, e := range edits {
		byFile[e.At.File] = append(byFile[e.At.File], e)
	}
	changed := map[string][]byte{}
	for file, edits := range byFile {
		changed[file] = dsl.Apply(t.files[file], edits)
	}
	return changed
}

// Edits returns the edits that apply a change to the declarations at the given places. The places are positions from
// the loaded model.System, such as the position of a component, a failure mode or a group. The result is nil if the
// text cannot express the change.
func (t *Text) Edits(change model.Change, places []model.Pos) []model.Edit {
	if t.at == nil {
		t.parseFiles()
	}
	var edits []model.Edit
	for _, place := range places {
		for _, e := range t.editsAt(change, place) {
			if !slices.Contains(edits, e) {
				edits = append(edits, e)
			}
		}
	}
	return edits
}

// editsAt returns the edits that apply a change to the declaration at one place, or nil if the change does not apply.
func (t *Text) editsAt(change model.Change, place model.Pos) []model.Edit {
	n := t.at[startOf(place)]
	switch change {
	case model.Optional, model.Tolerate:
		return t.softenAt(change, place)
	case model.SpreadOut:
		return t.spreadOut(n)
	}
	return t.edits(change, n)
}

// edits returns the edits that make a change to the syntax node n, or nil if n cannot be changed.
// Each kind of node handles a few values of change specially. For all other values it makes its default change.
// The default for a failure, deploy, standby or quorum is to halve the time to recover. The default for a group, crew
// or component is to add a member, and the default for a call is to add a retry.
func (t *Text) edits(change model.Change, n syntax.Node) []model.Edit {
	switch n := n.(type) {
	case *syntax.Fails:
		if change == model.HalfDetect {
			return t.scaled(half, n.Detect)
		}
		return t.scaled(half, n.Repair)
	case *syntax.Need:
		return t.scaled(half, n.Recovers)
	case *syntax.ColdStart:
		return t.scaled(half, n.Takes)
	case *syntax.Serves:
		return t.scaled(half, n.For)
	case *syntax.Partition:
		return t.scaled(half, n.Repair)
	case *syntax.Shock:
		return t.scaled(half, n.Repair)
	case *syntax.Deploys:
		switch change {
		case model.HalfDetect:
			return t.scaled(half, n.Detect)
		case model.HalfBad:
			return t.scaled(half, t.badShareSource(n.Bad)...)
		}
		return t.scaled(half, n.Rollback)
	case *syntax.Standby:
		switch change {
		case model.Capacity: // the capacity is declared with the members
			return nil
		case model.HalfFailed:
			return t.halveFailedFailovers(n)
		}
		if n.Check != nil {
			return t.scaled(half, n.Check.Every, n.Switch)
		}
		return t.scaled(half, n.Detect, n.Switch)
	case *syntax.Pool:
		return t.poolEdits(change, n.Members, n.Check, n.Retry)
	case *syntax.Runs:
		return t.poolEdits(change, n.Members, n.Check, n.Retry)
	case *syntax.Quorum:
		return t.scaled(half, n.Elect)
	case *syntax.Maintenance:
		return t.maintenanceEdits(change, n)
	case *syntax.Crew:
		return t.addToCount(n.Size, 1)
	case *syntax.RepairedBy:
		return t.addToCount(n.Size, 1)
	case *syntax.Calls:
		if n.Retry == nil {
			return insert(n.X.Extent().EndPos, " retry 1")
		}
		return t.addToCount(n.Retry, 1)
	case *syntax.Members:
		return t.membersEdits(change, n)
	case *syntax.Component:
		switch {
		case change == model.Capacity:
			return t.removeCapacity(n.Clauses)
		case change == model.TwoMore:
			return t.addToCount(n.Size, 2)
		case n.Size != nil:
			return t.addToCount(n.Size, 1)
		}
		return t.duplicate(n)
	case *syntax.Service:
		return t.removeCapacity(n.Clauses)
	}
	return nil
}

// membersEdits returns the edits that make a change to replicas such as `2 of pod x 3`, or nil if the change does not
// apply. The change model.Capacity deletes the capacity limit of the component. The change model.TwoMore adds two
// replicas to a group that needs a majority. Any other change adds one spare replica.
func (t *Text) membersEdits(change model.Change, n *syntax.Members) []model.Edit {
	switch {
	case change == model.Capacity: // the capacity is declared with the component
		return t.edits(change, t.declarationOf(n.Part))
	case change == model.TwoMore: // two more members let a majority survive one more failure
		if !t.votes[n] {
			return nil
		}
		return t.addToCount(n.Size, 2)
	case n.Word == "all": // `all of pod x 1` becomes `any of pod x 2`
		keyword := syntax.Span{Pos: n.Pos, EndPos: n.Pos}
		keyword.EndPos.Column += len("all")
		required := "any"
		if n.Size != nil && t.text(n.Size) != "1" { // `all of pod x 3` becomes `3 of pod x 4`
			required = t.text(n.Size)
		}
		return append(t.addToCount(n.Size, 1), model.Edit{At: keyword.ModelPos(), Text: required})
	}
	return t.addToCount(n.Size, 1)
}

// maintenanceEdits returns the edits that make a change to a maintenance schedule, or nil if the change does not apply.
// The changes are:
//
//   - HalfRepair halves the length of the work.
//   - HalfOften doubles its period.
//   - Singly deletes `N at a time`.
//   - Careful deletes `anyway`.
func (t *Text) maintenanceEdits(change model.Change, n *syntax.Maintenance) []model.Edit {
	switch change {
	case model.HalfRepair:
		return t.scaled(half, n.For)
	case model.HalfOften:
		return t.halfAsOften(n)
	case model.Singly:
		if n.Together != nil { // delete `N at a time`, so that one component is taken out at a time
			return []model.Edit{{At: n.Together.Span.ModelPos()}}
		}
	case model.Careful:
		for _, m := range n.Manner {
			if m.Word == "anyway" { // delete it, so that the maintenance waits while another replica is down
				return []model.Edit{{At: m.Span.ModelPos()}}
			}
		}
	}
	return nil
}

// removeCapacity returns the edit that deletes the `capacity` among some clauses, or nil if there is none.
func (t *Text) removeCapacity(clauses []syntax.Clause) []model.Edit {
	// An edit without Text is a deletion.
	for _, c := range syntax.OfType[*syntax.Capacity](clauses) {
		return []model.Edit{{At: c.Span.ModelPos()}}
	}
	return nil
}

// parseFiles parses all files of the model, and records where the things are that can be changed.
func (t *Text) parseFiles() {
	t.at = map[start]syntax.Node{}
	t.bad = map[start]bool{}
	t.votes = map[*syntax.Members]bool{}
	t.index() // adds the used files to t.files
	for _, name := range slices.Sorted(maps.Keys(t.files)) {
		if strings.HasSuffix(name, ".nines") || name == t.name {
			file, _ := syntax.Parse(name, t.files[name])
			t.trees = append(t.trees, file)
			if name == t.name {
				t.main = file
			}
			t.recordStatements(file.Statements)
		}
	}
}

// record stores the syntax node n in t.at, with the start of the given span as its key. If n is a `deploys` clause
// whose share of bad deploys is a param, it also adds the position of that name to t.bad.
func (t *Text) record(at syntax.Span, n syntax.Node) {
	t.at[startOf(at.ModelPos())] = n
	if d, ok := n.(*syntax.Deploys); ok {
		if name, ok := d.Bad.(*syntax.Name); ok {
			t.bad[startOf(name.Span.ModelPos())] = true
		}
	}
}

// recordStatements stores in t.at, by position, the statements, clauses and replica lists that a fix can change. It
// includes the statements nested in failure domains and services. It also appends each service to t.services, and
// notes in t.votes which replica lists need a majority.
func (t *Text) recordStatements(list []syntax.Statement) {
	for _, s := range list {
		syntax.Structures(s, func(x syntax.Expr) {
			if m, ok := x.(*syntax.Members); ok && m.Size != nil { // replicas, as in `K of pod x Size`
				t.record(m.Span, m)
				t.votes[m] = needsMajority(m, s)
			}
		})
		_, groupClauses := syntax.Group(s)
		for _, c := range groupClauses {
			t.recordClauses([]syntax.Clause{c.Clause})
		}
		switch s := s.(type) {
		case *syntax.Shock:
			t.record(s.Span, s)
		case *syntax.Component:
			t.record(s.Name.Span, s)
			// `component a, b { ... }` declares several components. Record a copy of it for each further name.
			for _, name := range s.More {
				one := *s
				one.Name = name
				t.record(name.Span, &one)
			}
			t.recordClauses(s.Clauses)
			t.recordStatements(s.Inside)
		case *syntax.Service:
			t.record(s.Name.Span, s)
			t.recordClauses(s.Clauses)
			t.services = append(t.services, s)
			t.recordStatements(s.Inside)
		case *syntax.Crew:
			t.record(s.Name.Span, s)
		case *syntax.Network:
			t.recordClauses(s.Clauses)
		case *syntax.Standby:
			t.record(s.Name.Span, s)
			if s.Serves != nil {
				t.record(s.Serves.Span, s.Serves)
			}
		case *syntax.Pool:
			t.record(s.Name.Span, s)
		case *syntax.Quorum:
			t.record(s.Name.Span, s)
		case *syntax.Maintenance:
			t.record(s.Name.Span, s)
		case *syntax.Deploys:
			t.record(s.Span, s)
		case *syntax.Param:
			t.record(s.Name.Span, s)
		}
	}
}

// needsMajority reports whether the members m of the statement s need a majority to be up. They do if they begin with
// `majority of` or `quorum of`, or if s is a quorum and they have no `K of`.
func needsMajority(m *syntax.Members, s syntax.Statement) bool {
	if k, isName := m.K.(*syntax.Name); isName {
		return k.Text == "majority" || k.Text == "quorum"
	}
	_, isQuorum := s.(*syntax.Quorum)
	return isQuorum && m.K == nil
}

// recordClauses stores in t.at, by position, the clauses in list that a fix can change, such as `fails`, `deploys` and
// `runs`. It includes the clauses of network links. Of a `needs` clause, it stores only the items with a recovery
// time.
func (t *Text) recordClauses(list []syntax.Clause) {
	for _, c := range list {
		switch c := c.(type) {
		case *syntax.Fails, *syntax.Deploys, *syntax.Calls, *syntax.Partition, *syntax.Maintenance, *syntax.RepairedBy:
			t.record(c.Extent(), c)
		case *syntax.Needs:
			for _, need := range c.Items {
				if need.Recovers != nil {
					t.record(need.Recovers.Extent(), need)
				}
			}
		case *syntax.Runs:
			t.record(c.Span, c)
		case *syntax.ColdStart:
			t.record(c.Span, c)
		case *syntax.Link:
			t.recordClauses(c.Clauses)
		}
	}
}

// index returns the index of the names in all files of the model. The first call builds it, and reads the used files
// into t.files.
func (t *Text) index() *dsl.Index {
	if t.names == nil {
		t.names = dsl.Parse(t.name, t.files[t.name]).Index(t.open)
	}
	return t.names
}

// insert returns the edit that inserts text at a position.
func insert(at syntax.Position, text string) []model.Edit {
	return []model.Edit{{At: syntax.Span{Pos: at, EndPos: at}.ModelPos(), Text: text}}
}

// text returns the source text of n.
func (t *Text) text(n syntax.Node) string {
	at := n.Extent()
	return string(t.files[at.Pos.Filename][at.Pos.Offset:at.EndPos.Offset])
}
