package draft

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"nines/dsl/syntax"
	"nines/model/encoding/topology"
)

// This file connects a setting whose address is hidden with the only store in the files that fits it and has no caller.

// hiddenDoubt ends the comment of such a call. It is read again, so it must never change.
const hiddenDoubt = " may hide its address, and nothing else calls it"

// storeTest returns the test for the stores to which a setting can lead, or nil if its name suggests no store. MYSQL_URL
// needs that software or a compatible one, while DATABASE_URL can lead to any database.
func storeTest(setting string) func(*topology.Service) bool {
	family := strings.NewReplacer("MariaDB", "MySQL", "Valkey", "Redis", "OpenSearch", "Elasticsearch").Replace
	for _, word := range slices.Concat(topology.Words(setting), strings.Fields(setting)) {
		if software := topology.SoftwareOf(word, ""); software.Store && software.Title != "" {
			return func(s *topology.Service) bool {
				return family(cmp.Or(s.Title, topology.SoftwareOf(s.Name, "").Title)) == family(software.Title)
			}
		}
	}
	if hasWord(setting, (*topology.Service).IsDatabase) {
		return (*topology.Service).IsDatabase
	}
	return nil
}

// withHiddenStores returns t with an unconfirmed call in place of each question about a setting that can lead to only one
// store. o is the outline of t. unfitted has the settings that name another database, for which the placeholder stays.
func (u *update) withHiddenStores(t *topology.Topology, o *outline) (_ *topology.Topology, unfitted []databaseHint) {
	predatesQuestions := u.record.exists() && u.record.notes == nil
	if predatesQuestions || !t.Platform.Counts() {
		return t, nil
	}
	// A setting that names no store counts only where a service would otherwise get the placeholder.
	hints := o.databaseHints(nil, true)
	forPlaceholder := len(hints)
	for _, q := range t.Questions {
		if q.Service != "" && storeTest(q.Subject) != nil {
			hints = append(hints, databaseHint{Question: q, caller: o.nameOf(q.Service)})
		}
	}
	if hints == nil {
		return t, nil
	}
	_, _, callers := o.index()
	byName := map[string]*topology.Service{}
	t = renameCallees(t, nil)
	var uncalled []*topology.Service
	for i := range t.Services {
		s := &t.Services[i]
		name := o.nameOf(s.Name)
		byName[name] = s
		if s.IsStore() && !s.External && callers[name] == nil {
			uncalled = append(uncalled, s)
		}
	}
	for i, hint := range hints {
		fits := storeTest(hint.Subject)
		if fits == nil {
			fits = (*topology.Service).IsDatabase
		}
		stores := slices.DeleteFunc(slices.Clone(uncalled), func(s *topology.Service) bool { return !fits(s) })
		caller := byName[hint.caller]
		isHidden := hint.Kind == topology.UnknownSetting && !hint.IsReadable
		if !isHidden || len(stores) != 1 || caller == nil || caller.IsStore() {
			if i < forPlaceholder && (!u.record.exists() || u.record.services[unknownDatabase] != nil) {
				unfitted = append(unfitted, hint)
			}
			continue
		}
		hasStore := slices.ContainsFunc(caller.Calls, func(c topology.Call) bool {
			callee := byName[o.nameOf(c.To)]
			return callee != nil && fits(callee)
		})
		if hasStore || u.hasAnswered(o, hint, o.nameOf(stores[0].Name)) {
			continue
		}
		caller.Calls = append(caller.Calls, topology.Call{
			To:     stores[0].Name,
			Source: hint.Subject,
			Doubt:  hint.Subject + hiddenDoubt,
		})
		if !settingsFile.MatchString(hint.Subject) { // a file can hide more than one address
			t.Questions = slices.DeleteFunc(t.Questions, func(q topology.Question) bool { return q == hint.Question })
		}
	}
	return t, unfitted
}

// hasAnswered reports whether the user has already said what is behind the setting of a hint, so that the import must
// not guess that it is the store.
func (u *update) hasAnswered(o *outline, hint databaseHint, store string) bool {
	was := u.record.services[hint.caller]
	if was == nil || was.hasCall(store) {
		return false
	}
	if u.hasDependency(u.find(hint.caller), store) {
		return true
	}
	if was.hasCall(unknownDatabase) {
		return !u.hasUnknownDatabase() || !u.hasDependency(u.find(hint.caller), unknownDatabase)
	}
	key := noteKey(o.noteFor(hint.Question))
	isOpen := slices.ContainsFunc(u.notes(), func(c *syntax.Comment) bool { return noteKey(c.Text) == key })
	return slices.Contains(u.record.notes, key) && !isOpen
}

// askAboutHiddenStore asks whether a service needs the store that withHiddenStores gave it. All callers of a store share
// one question.
func (in *inquiry) askAboutHiddenStore(caller, store, doubt string) {
	q := in.aboutStore[store]
	if q == nil {
		q = &Question{Topic: AboutCall}
		q.Trial = func() []byte { return in.softened(q.callers, store) }
		in.aboutStore[store] = q
		in.ask(q)
	} else {
		q.Lines = append(q.Lines, in.comment.Pos.Line)
	}
	q.callers = append(q.callers, caller)
	q.Text = fmt.Sprintf("Do the requests of %s need %s? The call is unconfirmed: %s.", listOf(q.callers), store, doubt)
	const action = "If not, replace its `needs` line with the real dependency, or with"
	q.Steps = []Step{{Action: action, Lines: []string{"optional " + store}}}
}

// withoutPlaceholder returns the model without the placeholder for a database, if nothing refers to it any more and it
// still has its default.
func (u *update) withoutPlaceholder(text []byte) []byte {
	if u.record.services[unknownDatabase] == nil || u.topology.Find(unknownDatabase) != nil || !u.hasUnknownDatabase() {
		return text
	}
	next := newUpdate(text)
	if next.wordCounts()[unknownDatabase] != 1 {
		return text
	}
	at := next.find(unknownDatabase).statement.Extent()
	from := next.lineStart(at.Pos.Offset)
	if !isBlank(next.code[from:at.Pos.Offset]) || !isBlank(next.code[at.EndPos.Offset:next.lineEnd(at.EndPos.Offset)]) {
		return text
	}
	next.deleteBytes(from, next.nextLineStart(at.EndPos.Offset))
	for _, c := range next.file.Comments {
		if m := leadingMarker(c.Text); m.tag == tagSettings && strings.HasPrefix(m.value, unknownDatabase+";") {
			next.removeComment(c)
		}
	}
	u.removedClauses = true
	u.report("Removed %s, which is no longer used.", unknownDatabase)
	return applyEdits(next.file, text, next.edits)
}
