package draft

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"nines/dsl/syntax"
	"nines/model"
	"nines/model/encoding/topology"
)

// WithEntry returns the model with the comment that gives the named service the headline, in place of any earlier
// choice. The name may be that of a Compose service that was merged into another. If the model has no such service, it
// returns nil and the names of its services.
func WithEntry(text []byte, name string) (updated []byte, services []string) {
	u := newUpdate(text)
	if !u.hasResult(name) {
		name = nameFor(name)
	}
	if !u.hasResult(name) {
		name = u.mergedNames()[name]
	}
	if !u.hasResult(name) {
		return nil, u.servicesFromTop()
	}
	name = cmp.Or(u.declaredIn(nil, name).aliasOf, name)
	if slices.Equal(u.markedNames(tagEntry), []string{name}) {
		return text, nil
	}
	headerEnd, _ := u.noteOffsets()
	u.insert(headerEnd, entryComment(name)+" This service gets the headline.\n")
	for _, c := range u.file.Comments {
		if m := leadingMarker(c.Text); m.tag == tagEntry && m.value != "" {
			u.removeComment(c)
		}
	}
	return applyEdits(u.file, text, u.edits), nil
}

// forEntry returns the reading of the files that has the chosen service and its callees. The name is that of the files
// or of the model, or "" for none.
func forEntry(t *topology.Topology, name string) *topology.Topology {
	read := t.ForEntry
	settled := *t
	settled.ForEntry = nil // It keeps the decoded files in memory.
	if name == "" || read == nil {
		return &settled
	}
	for _, left := range t.LeftOut {
		if nameFor(left.Name) == name && t.Find(name) == nil {
			name = left.Name
		}
	}
	kept := read(name)
	if kept == nil || len(kept.Services) == len(t.Services) {
		return &settled
	}
	kept.Headline = t.Headline
	return kept
}

// withKeptTools returns t with the services that only the choice of the headline keeps from being left out. A model
// gets them with a new choice, and then keeps them.
func withKeptTools(text []byte, t *topology.Topology) *topology.Topology {
	if t.ForEntry == nil {
		return t
	}
	u := newUpdate(text)
	imported := u.importedCalls()
	hasTools := slices.ContainsFunc(t.LeftOut, func(left topology.LeftOut) bool {
		_, isImported := imported[nameFor(left.Name)]
		return isImported
	})
	if u.changesHeadline(t.Headline) {
		return forEntry(t, t.Headline)
	}
	if chosen := u.markedNames(tagEntry); chosen != nil && (hasTools || t.Find(chosen[0]) == nil) {
		return forEntry(t, chosen[0])
	}
	return t
}

func entryComment(name string) string { return "# " + marker{tag: tagEntry, value: name}.String() }

// hasResult reports whether name is a top-level declaration that can get the headline.
func (u *update) hasResult(name string) bool {
	b := u.declaredIn(nil, name)
	return b != nil && slices.Contains([]string{"service", "system", "store", "standby", "quorum"}, b.keyword)
}

// markedNames returns the names that the markers with the given tag list.
func (u *update) markedNames(tag string) []string {
	var names []string
	for _, c := range u.file.Comments {
		if m := leadingMarker(c.Text); m.tag == tag {
			names = append(names, strings.Fields(strings.ReplaceAll(m.value, ",", " "))...)
		}
	}
	return names
}

// markedServices is like markedNames, without the names that cannot get the headline.
func (u *update) markedServices(tag string) (names []string) {
	for _, name := range u.markedNames(tag) {
		if u.hasResult(name) {
			names = append(names, name)
		}
	}
	return names
}

// below returns the given names, and the words in all declarations that they refer to, directly or not.
func (u *update) below(names ...string) map[string]bool {
	return reachable(names, func(name string) []string {
		if b := u.find(name); b != nil {
			return slices.Collect(maps.Keys(b.words))
		}
		return nil
	})
}

// servicesFromTop returns the names of the top-level services, starting with those that the fewest others refer to.
// It leaves out the aliases.
func (u *update) servicesFromTop() []string {
	var names []string
	for _, s := range syntax.OfType[*syntax.Service](u.file.Statements) {
		if u.aliasedBy(s) == "" {
			names = append(names, s.Name.Text)
		}
	}
	uses := u.wordCounts()
	slices.SortStableFunc(names, func(a, b string) int { return cmp.Compare(uses[a], uses[b]) })
	return names
}

// headlineQuestion returns the question of which service users call, or nil if the files or the user have settled that.
// headline has the services of sys that get the headline now.
func (u *update) headlineQuestion(sys *model.System, headline []string) *Question {
	hasSystem := slices.ContainsFunc(sys.Targets, func(t model.Target) bool { return t.Kind == "system" })
	isChosen := u.markedServices(tagEntry) != nil || hasSystem || (len(sys.Requirements) > 0 && len(headline) == 1)
	if isChosen || !u.hasNote(tagPublic) {
		return nil
	}
	candidates := headline
	text := "Which service matters most to your users? They can call "
	if u.markedServices(tagPublic) == nil {
		candidates = u.servicesFromTop()
		text = "Which service do your users call? The files mark none of "
	}
	if len(candidates) < 2 {
		return nil
	}
	const mostCandidates = 30
	return &Question{
		Topic: AboutHeadline,
		Text:  text + firstFew(candidates, mostCandidates) + ".",
		Steps: []Step{{Action: "Add its name to the model", Lines: []string{entryComment(candidates[0])}}},
	}
}

// unknownEntryNote reports an [entry] comment that names no service. It returns nil if there is none.
func (u *update) unknownEntryNote() *model.Diagnostic {
	for _, name := range u.markedNames(tagEntry) {
		if !u.hasResult(name) {
			return &model.Diagnostic{
				Summary: "The headline may be wrong: the [entry] comment names " + oneLine(name) + ", which is not a service.",
				Help:    "Correct the name, or delete the comment.",
			}
		}
	}
	return nil
}
