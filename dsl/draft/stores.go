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
// Only a service that is new to the model gets such a guess, because its owner has reviewed the others.

// hiddenDoubt ends the comment of such a call. It is read again, so it must never change.
const hiddenDoubt = " may hide its address, and no other application calls it"

func isHiddenCall(c topology.Call) bool { return strings.HasSuffix(c.Doubt, hiddenDoubt) }

// family turns the title of some software into that of the software which it can replace.
var family = strings.NewReplacer("MariaDB", "MySQL", "Valkey", "Redis", "OpenSearch", "Elasticsearch").Replace

// usualDatabases are the families that DATABASE_URL usually stands for, even if another setting names them. A store of any
// other family, as for MONGO_URL, is taken by the setting that names it.
var usualDatabases = []string{"PostgreSQL", "MySQL", "SQL Server"}

// familyOf returns the family of the software that s runs, or "" if that is unknown.
func familyOf(s *topology.Service) string {
	return family(cmp.Or(s.Title, topology.SoftwareOf(s.Name, "").Title))
}

// isGeneralDatabase reports whether a setting that names no software can lead to s. A search index needs to be named.
func isGeneralDatabase(s *topology.Service) bool {
	return s.IsDatabase() && familyOf(s) != "Elasticsearch"
}

// namedFamily returns the family of the store's software that a setting such as MYSQL_URL names, or "".
func namedFamily(setting string) string {
	for _, word := range slices.Concat(topology.Words(setting), strings.Fields(setting)) {
		if software := topology.SoftwareOf(word, ""); software.Store && software.Title != "" {
			return family(software.Title)
		}
	}
	return ""
}

// suggestsStore reports whether a setting is named after a store, as MYSQL_URL and DATABASE_URL are.
func suggestsStore(setting string) bool {
	return namedFamily(setting) != "" || hasWord(setting, (*topology.Service).IsDatabase)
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
	isTaken := map[string]bool{} // by family
	for _, q := range t.Questions {
		if q.Service != "" && suggestsStore(q.Subject) {
			hints = append(hints, databaseHint{Question: q, caller: o.nameOf(q.Service)})
		}
		if named := namedFamily(q.Subject); named != "" && q.Kind == topology.UnknownSetting && !q.IsReadable {
			isTaken[named] = !slices.Contains(usualDatabases, named)
		}
	}
	if hints == nil {
		return t, nil
	}
	_, _, callers := o.index()
	byName := map[string]*topology.Service{}
	t = renameCallees(t, nil)
	var inFiles []*topology.Service // the stores
	isUncalled := map[string]bool{}
	for i := range t.Services {
		s := &t.Services[i]
		name := o.nameOf(s.Name)
		byName[name] = s
		isOfTool := o.usedByTools[s.Name] || slices.ContainsFunc(s.Merged, func(member string) bool { return o.usedByTools[member] })
		if s.IsStore() && !s.External {
			inFiles = append(inFiles, s)
			isUncalled[name] = callers[name] == nil && !isOfTool
		}
	}
	for i, hint := range hints {
		// MYSQL_URL needs that software or a compatible one. DATABASE_URL can lead to any database that is not taken.
		fits := func(s *topology.Service) bool { return isGeneralDatabase(s) && !isTaken[familyOf(s)] }
		if named := namedFamily(hint.Subject); named != "" {
			fits = func(s *topology.Service) bool { return familyOf(s) == named }
		}
		isNew := u.recorded[hint.caller] == nil && u.blocks[hint.caller] == nil
		var stores []*topology.Service
		for _, s := range inFiles {
			name := o.nameOf(s.Name)
			hadCall := u.record.services[hint.caller].hasCall(name)
			mayCall := isUncalled[name] && (isNew || hadCall) || hadCall && u.hasGuess(hint.caller, name)
			if mayCall && fits(s) {
				stores = append(stores, s)
			}
		}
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
		if hasStore {
			continue
		}
		if store := o.nameOf(stores[0].Name); !isNew && u.reliesOn(hint.caller, store) {
			t.Questions = append(t.Questions, topology.Assume(caller.Name, hiddenClaim(hint.caller, store),
				"replace that dependency with what is behind "+hint.Subject+"."))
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

// hiddenClaim is the assumption for a dependency whose address has become hidden. The update keeps that dependency,
// because it looks just like a guess of release 1.5 that the user has confirmed. The text must never change.
func hiddenClaim(caller, store string) string {
	return caller + " still needs " + store + ", although the files hide its address"
}

// hiddenKey returns the key of the note with the hiddenClaim. The record has it for every guess, so that the user who
// confirms a guess is not asked again.
func hiddenKey(caller, store string) string {
	return noteKey(new(outline).noteFor(topology.Assume("", hiddenClaim(caller, store), "")))
}

// hiddenKeys returns the hiddenKey of each call from withHiddenStores.
func (d *drafter) hiddenKeys() (keys []string) {
	for _, s := range d.topology.Services {
		for _, c := range s.Calls {
			if isHiddenCall(c) {
				keys = append(keys, hiddenKey(d.nameOf(s.Name), d.nameOf(c.To)))
			}
		}
	}
	return keys
}

// hasGuess reports whether the address of a store was already hidden from its caller at the last import.
func (u *update) hasGuess(caller, store string) bool {
	return slices.Contains(u.record.notes, hiddenKey(caller, store)) || u.guessComment(caller, store) != nil
}

// guessComment returns the comment that marks the dependency of caller on store as a guess, or nil.
func (u *update) guessComment(caller, store string) *syntax.Comment {
	for _, clause := range u.clausesNaming(caller, store) {
		for _, c := range u.commentsAfter(clause.Extent().EndPos.Offset) {
			if strings.HasSuffix(c.Text, hiddenDoubt) {
				return c
			}
		}
	}
	return nil
}

// reliesOn reports whether caller has a dependency on store that is neither soft nor marked as a guess.
func (u *update) reliesOn(caller, store string) bool {
	return u.hasHardDependency(caller, store) && !u.isUnconfirmed(caller, store) && u.guessComment(caller, store) == nil
}

func (u *update) hasHardDependency(caller, callee string) bool {
	return u.hasDependency(u.find(caller), callee) && !syntax.Has[*syntax.Uses](u.clausesNaming(caller, callee))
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

// hasUneditedPlaceholder reports whether the model has the placeholder as an import wrote it: its line, its param and its
// open question, with no comment of the user's beside them.
func (u *update) hasUneditedPlaceholder() bool {
	b, param := u.find(unknownDatabase), u.find("managed")
	if b == nil || param == nil {
		return false
	}
	linesOf := func(b *block) string { // with the user's comments right above and below
		at := b.statement.Extent()
		from, to := u.lineStart(at.Pos.Offset), u.lineEnd(at.EndPos.Offset)
		for _, c := range u.commentsIn(u.lineStart(max(from-1, 0)), u.lineEnd(u.nextLineStart(to))) {
			if isBlank(u.text[u.lineStart(c.Pos.Offset):c.Pos.Offset]) && leadingMarker(c.Text).tag == "" {
				from, to = min(from, c.Pos.Offset), max(to, c.EndPos.Offset)
			}
		}
		return singleSpaced(string(u.text[from:to]))
	}
	remark, isGenerated := strings.CutPrefix(linesOf(b), externalText(unknownDatabase, unknownDatabaseTitle, "managed")+" # ")
	repeatsRemark := func(c *syntax.Comment) bool { return strings.Contains(c.Text, unknownDatabase+" is "+remark+".") }
	return isGenerated && slices.ContainsFunc(u.notes(), repeatsRemark) &&
		linesOf(param) == singleSpaced(assumptionNamed("managed").text())
}

// formerFileHints returns a hint for each caller of the placeholder that has none among hints, if some file is
// unread. Earlier releases took such a file for one of every service, and scenarios or edits may rely on the result.
func (u *update) formerFileHints(o *outline, hints []databaseHint) (former []databaseHint) {
	file := slices.IndexFunc(o.questions, func(q topology.Question) bool { return databaseHint{Question: q}.isFile() })
	if file < 0 || u.record.services[unknownDatabase] == nil {
		return nil
	}
	for _, name := range o.withoutData() {
		was := u.record.services[name]
		hasHint := slices.ContainsFunc(hints, func(h databaseHint) bool { return h.caller == name })
		if was != nil && was.hasCall(unknownDatabase) && !hasHint {
			former = append(former, databaseHint{Question: o.questions[file], caller: name})
		}
	}
	return former
}

// withoutPlaceholder returns the model without the placeholder for a database, if nothing refers to it any more and it
// is unedited.
func (u *update) withoutPlaceholder(text []byte) []byte {
	if u.record.services[unknownDatabase] == nil || u.topology.Find(unknownDatabase) != nil || !u.hasUneditedPlaceholder() {
		return text
	}
	next := newUpdate(text)
	if next.wordCounts()[unknownDatabase] != 1 {
		return text
	}
	at := next.find(unknownDatabase).statement.Extent()
	from := next.lineStart(at.Pos.Offset)
	next.deleteBytes(from, next.nextLineStart(at.EndPos.Offset))
	for _, c := range next.file.Comments {
		if m := leadingMarker(c.Text); m.tag == tagSettings && strings.HasPrefix(m.value, unknownDatabase+";") {
			next.removeComment(c)
		}
	}
	for _, c := range next.notes() {
		if at := strings.Index(c.Text, " "+unknownDatabase+" is "); at >= 0 { // The rest of its question may stay open.
			next.deleteBytes(c.Pos.Offset+at, c.EndPos.Offset)
		}
	}
	u.report("Removed %s, which is no longer used.", unknownDatabase)
	return applyEdits(next.file, text, next.edits)
}
