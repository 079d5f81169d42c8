package draft

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"nines/dsl/syntax"
	"nines/model"
	"nines/model/encoding/topology"
)

// Compare says what a change to the imported files hides from the results of the headline services. before and after
// are two versions of a model, and file is the name of the second.
//
// notes describe the questions that the change has opened. lost names the data stores and workloads that the headline
// had, and that the import has lost or swapped, or to which it finds no route. The results of the versions are then not
// comparable.
func Compare(file string, before, after []byte, headline []string) (notes []model.Diagnostic, lost []string) {
	if !bytes.Contains(after, []byte("["+tagRecord)) {
		return nil, nil
	}
	was, now := newUpdate(before), newUpdate(after)
	wasOpen := map[string]bool{}
	for _, q := range was.openQuestions(headline) {
		wasOpen[q.Text] = true
	}
	opened := slices.DeleteFunc(now.openQuestions(headline), func(q *Question) bool { return wasOpen[q.Text] })
	note := func(line int, summary, help string) {
		at := model.Pos{File: file, Line: line, Column: min(line, 1)}
		notes = append(notes, model.Diagnostic{Severity: model.Note, Code: "N232", Pos: at, Summary: summary, Help: help})
	}
	hiding := slices.DeleteFunc(slices.Clone(opened), func(q *Question) bool {
		return !slices.Contains([]Topic{AboutData, AboutSetting, AboutUnread, AboutHost}, q.Topic)
	})
	renamed := renames(was, now, headline)
	lost = slices.Concat(
		lostRoutes(was, now, headline),
		lostServices(was, now, headline, renamed),
		lostAddresses(was, now, headline),
		lostWorkloads(was, now, headline),
		lostDependencies(was, now, headline, renamed, hiding),
		lostEvidence(was, now, headline, hiding),
	)
	slices.Sort(lost)
	lost = slices.Compact(lost)
	if len(lost) > 0 {
		note(0, "The import no longer finds "+listOf(lost)+" on the path of a request.",
			"Correct the files, or restore the dependency with `needs`. If this is intended, review the results by hand.")
	}
	const mostQuestions = 3
	for i, q := range opened[:min(len(opened), mostQuestions)] {
		help := fmt.Sprintf("Correct the model if needed, then delete the comment on line %d.", q.Lines[0])
		if more := len(opened) - mostQuestions; more > 0 && i == mostQuestions-1 {
			help += " The other comments have " + pluralize(more, "more new question") + "."
		}
		note(q.Lines[0], "The change opens a question. "+q.Text, help)
	}
	return notes, lost
}

// importedCalls maps each name in the records of the model to its callees at the last import.
func (u *update) importedCalls() map[string][]string {
	calls := map[string][]string{}
	for kind := range recordKinds {
		for _, r := range readRecords(u.file.Comments, kind) {
			for name, s := range r.services {
				calls[name] = append(calls[name], s.calls...)
			}
		}
	}
	for _, e := range u.readCloudRecord().entries {
		calls[e.name] = append(calls[e.name], namePattern().FindAllString(strings.Join(e.needs, " "), -1)...)
	}
	return calls
}

// lostRoutes returns the headline services that users could call, and no longer can. A port of Compose may have been
// only for debugging, so there it is enough that requests still reach the service through another.
func lostRoutes(was, now *update, headline []string) (lost []string) {
	wasEntry, isEntry := was.withFact(factEntry), now.withFact(factEntry)
	if was.hasNote(tagPublic) && now.hasNote(tagPublic) && len(wasEntry) == 0 { // Terraform saves no facts
		wasEntry, isEntry = setOf(was.markedNames(tagPublic)), setOf(now.markedNames(tagPublic))
	}
	var entries []string
	for name, is := range isEntry {
		if is {
			entries = append(entries, name)
		}
	}
	reached := now.below(entries...)
	inKubernetes := now.readSettings(topology.Kubernetes)
	imported := now.importedCalls()
	for _, name := range headline {
		_, isImported := imported[name]
		isRouted := inKubernetes[name].comment != nil
		if isImported && wasEntry[name] && !isEntry[name] && (isRouted || !reached[name]) {
			lost = append(lost, name)
		}
	}
	return lost
}

func setOf(names []string) map[string]bool {
	set := map[string]bool{}
	for _, name := range names {
		set[name] = true
	}
	return set
}

// lostServices returns the workloads below the headline whose callers still have the old address, although the files
// no longer have a Kubernetes Service of that name.
func lostServices(was, now *update, headline []string, renamed map[string]string) (lost []string) {
	reached := now.below(headline...)
	before, after := was.readSettings(topology.Kubernetes), now.readSettings(topology.Kubernetes)
	for caller, callees := range was.importedCalls() {
		newCaller := cmp.Or(renamed[caller], caller)
		for _, callee := range callees {
			newCallee := cmp.Or(renamed[callee], callee)
			if !reached[newCaller] || !reached[newCallee] || !slices.Contains(after[newCaller].facts, factNoService+newCallee) {
				continue
			}
			// Earlier releases saved no such fact, and only marked the dependency.
			if !slices.Contains(before[caller].facts, factNoService+callee) && !was.isUnconfirmed(caller, callee) {
				lost = append(lost, callee)
			}
		}
	}
	return lost
}

// isUnconfirmed reports whether caller needs callee in a clause that is marked [unconfirmed].
func (u *update) isUnconfirmed(caller, callee string) bool {
	isMarked := func(c syntax.Clause) bool { return u.markerAfter(c).tag == tagUnconfirmed }
	return slices.ContainsFunc(u.clausesNaming(caller, callee), isMarked)
}

// lostAddresses returns the stores below the headline whose address the change has hidden, as long as the question
// about that is open.
func lostAddresses(was, now *update, headline []string) (lost []string) {
	isOpened := map[string]bool{}
	for _, c := range now.notes() {
		isOpened[noteKey(c.Text)] = true
	}
	for _, c := range was.notes() {
		delete(isOpened, noteKey(c.Text))
	}
	reached := now.below(headline...)
	for caller, callees := range now.importedCalls() {
		for _, callee := range callees {
			if reached[caller] && isOpened[hiddenKey(caller, callee)] {
				lost = append(lost, callee)
			}
		}
	}
	return lost
}

// lostWorkloads returns the workloads below the headline that the files no longer run or route requests to, although
// the model still has their replicas.
func lostWorkloads(was, now *update, headline []string) (lost []string) {
	reached := now.below(headline...)
	imported := now.importedCalls()
	wasExternal, isExternal := was.withFact(factExternal), now.withFact(factExternal)
	wasUnselected, isUnselected := was.withFact(factUnselected), now.withFact(factUnselected)
	wasChecked := was.withFact(factRules) // earlier releases did not save factUnselected
	for name := range was.importedCalls() {
		_, isImported := imported[name]
		isGone := !isImported || isExternal[name] && !wasExternal[name]
		isCutOff := isUnselected[name] && wasChecked[name] && !wasUnselected[name]
		if (isGone || isCutOff) && reached[name] && now.instancesOf(now.find(name)) != nil {
			lost = append(lost, name)
		}
	}
	return lost
}

// lostDependencies returns the callees that the import has taken away from the headline. It leaves out a renamed
// callee, and one whose placeholder the user has described. It also leaves out one that is clearly retired: it has left
// the files along with the call, it has no database, and neither another callee nor one of the hiding questions can have
// taken its place.
func lostDependencies(was, now *update, headline []string, renamed map[string]string, hiding []*Question) (lost []string) {
	had, has := was.below(headline...), now.below(headline...)
	calls := now.importedCalls()
	isSentinel := now.withFact(factSentinel)
	newNames := slices.Collect(maps.Values(renamed))
	for caller, callees := range was.importedCalls() {
		gained := without(without(calls[caller], callees), newNames)
		gained = slices.DeleteFunc(gained, func(name string) bool { return now.find(name) == nil })
		isAnswered := len(gained) > 0 && !slices.ContainsFunc(gained, func(name string) bool { return !now.isDescribed(name) })
		for _, callee := range without(callees, calls[caller]) {
			if !had[caller] || !had[callee] || has[callee] || was.find(callee) == nil {
				continue
			}
			_, isInFiles := calls[callee]
			isRetired := !isInFiles && len(gained) == 0 && !was.hasDatabase(was.below(callee), has)
			isFound := callee == unknownDatabase && now.hasDatabase(has, had) ||
				isSentinel[callee] && slices.ContainsFunc(calls[callee], func(store string) bool { return has[store] })
			if len(hiding) > 0 || !isAnswered && !isRetired && !isFound && renamed[callee] == "" {
				lost = append(lost, callee)
			}
		}
	}
	return lost
}

// isDescribed reports whether name is a placeholder whose availability the user has given.
func (u *update) isDescribed(name string) bool {
	isPlaceholder := name == unknownDatabase || u.withFact(factExternal)[name]
	return isPlaceholder && !u.find(name).words["managed"]
}

// lostEvidence returns what a model from Terraform now has only by assumption: a workload without instances, or a
// database whose address has given way to one of the hiding questions.
func lostEvidence(was, now *update, headline []string, hiding []*Question) (lost []string) {
	if !was.hasNote(tagPublic) { // its release asked no questions, so all of them are new
		return nil
	}
	// An earlier release may have listed the same setting as ignored.
	isChange := func(q *Question) bool { return !was.hasIgnored(q.subject) }
	hasMoved := slices.ContainsFunc(hiding, isChange)
	reached := now.below(headline...)
	last := was.readCloudRecord()
	for _, e := range now.readCloudRecord().entries {
		before := last.byName[e.name]
		if before == nil || !reached[e.name] {
			continue
		}
		if e.stopped != "" && before.stopped == "" && !slices.Contains(last.notes, e.stopped) {
			lost = append(lost, e.name)
		}
		for _, database := range without(e.guesses, before.guesses) {
			if hasMoved && reached[database] && slices.Contains(before.needs, database) {
				lost = append(lost, database)
			}
		}
	}
	return lost
}

// hasIgnored reports whether an [ignored] comment lists a setting.
func (u *update) hasIgnored(setting string) bool {
	return slices.ContainsFunc(u.file.Comments, func(c *syntax.Comment) bool {
		return leadingMarker(c.Text).tag == tagIgnored && strings.Contains(strings.ReplaceAll(c.Text, ",", ""), " "+setting+" ")
	})
}

// hasDatabase reports whether one of the names, apart from the excepted ones, is declared as a database or with a disk.
func (u *update) hasDatabase(names, except map[string]bool) bool {
	hasDisk := u.withFact(factZonal)
	backedUp := u.markedNames(tagBackup)
	return slices.ContainsFunc(slices.Collect(maps.Keys(names)), func(name string) bool {
		b := u.find(name)
		if b == nil || except[name] || !canBeNeeded(b.keyword) {
			return false
		}
		s := topology.Service{Name: name, Title: b.title()}
		return s.IsDatabase() || hasDisk[name] && !s.IsCache() || slices.Contains(backedUp, name)
	})
}

// title returns the title of a service or component, or "".
func (b *block) title() string {
	var title *syntax.String
	switch s := b.statement.(type) {
	case *syntax.Service:
		title = s.Title
	case *syntax.Component:
		title = s.Title
	}
	if title == nil {
		return ""
	}
	return title.Value()
}

// withFact returns the services whose [import-settings] comment has the given fact.
func (u *update) withFact(fact string) map[string]bool {
	names := map[string]bool{}
	for _, platform := range []topology.Platform{topology.Kubernetes, topology.Compose} {
		for name, saved := range u.readSettings(platform) {
			names[name] = names[name] || slices.Contains(saved.facts, fact)
		}
	}
	return names
}
