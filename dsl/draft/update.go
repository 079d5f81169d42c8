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

// Update brings an imported model up to date with the files that it was imported from. text is the model, which must
// have no errors, and t describes the files as they are now. Update returns the new text and a sentence for each
// change.
//
//   - A new service is added, with the components that it needs.
//   - A new call is added, unless the service already has that dependency, directly or through a system or group.
//   - The share of requests that traces show for a call is applied, alone or in a mix, unless the user has edited the
//     dependency.
//   - A changed number of instances is written into the model, unless the user has changed it there.
//   - A changed placement of replicas is applied, along with the failures that take them all down at once.
//   - A change of the zone that replicas are pinned to is applied, and so is a change of whether a deploy stops them
//     all.
//   - Changed probes and recovery settings are applied, unless the user has changed those values.
//   - A call that is gone is removed if it still has the form in which it was imported.
//
// Nothing else is changed, and neither a param nor anything that the user wrote is deleted. Services that are gone, and
// changes that have no clear place in the model, are only reported.
//
// A correction of nines that would break a reference of the user's is only reported. So is a new kind of question, if
// nothing else changes.
//
// The previous state of the files comes from the record at the end of the model. In a model without a record, any name
// that appears anywhere, even in a comment, counts as already known.
func Update(text []byte, t *topology.Topology) (updated []byte, changes []string) {
	t = withKeptTools(text, t)
	updated, changes = withSafeCorrections(text, func(kept []string) outcome { return updateKeeping(text, t, kept) })
	if !hasTracedShares(t) {
		return updated, changes
	}
	return withMixes(updated, text, t, changes)
}

// updateKeeping is Update without the corrections of the kept services.
func updateKeeping(original []byte, t *topology.Topology, kept []string) outcome {
	text := original
	var changes []string
	if hasTracedShares(t) || !t.Monitored && t.Platform == topology.Unknown && hasObservedShares(text) {
		text, changes = withStrengths(text, t)
	}
	t = withWholeClusters(text, keepPools(text, t))
	if t.Platform == topology.Compose {
		text, changes = withoutStaleAliases(text, t)
	}
	u := newUpdate(text)
	u.changes = changes
	u.uncorrected = kept
	t = u.prepare(t)
	added := u.markNewServices(t)
	u.reconstruct()
	for i := range t.Services {
		if s := &t.Services[i]; !u.added[u.nameOf(s.Name)] {
			u.updateService(s)
		}
	}
	u.mergeShared()
	u.addServices(added)
	if u.cloud != nil || u.params != nil {
		u.addPodDefaults(added)
	}
	if u.addedCall {
		u.updateUnknownCalls()
	}
	u.handleRemoved()
	u.saveSettings()
	// A model without notes gets them only along with other changes, so that a new release is no reason to rewrite it.
	var notes, keys []string
	if u.record.notes != nil || !u.record.exists() || u.changes != nil || t.Headline != "" {
		notes = u.currentNotes()
		keys = u.noteKeys(notes)
	}
	waiting := u.outline().waitingKeys(notes, u.record.notes)
	waiting = append(waiting, u.unrecordedGuesses(notes)...)
	if waiting != nil && bytes.Equal(text, original) && u.staysAsItIs(without(keys, waiting)) {
		changes := slices.Clone(u.changes)
		u.changes = append(changes, waitingQuestions(u.withNotes(text, notes, keys), waiting)...)
		return u.outcomeWith(text)
	}
	return u.outcomeWith(u.finish(notes, keys))
}

// finish returns the model with the edits so far, the given notes, and the record, suppressions and advice that follow.
func (u *update) finish(notes, keys []string) []byte {
	u.insertRecord(keys)
	updated := u.dropObsolete(applyEdits(u.file, u.text, u.edits))
	updated = u.withoutPlaceholder(updated)
	updated = u.withNotes(updated, notes, keys)
	if !bytes.Equal(updated, u.text) {
		next := newUpdate(updated)
		next.markUnusedParams(u)
		u.changes = append(u.changes, next.changes...)
		u.updateRemarks(next)
		updated = applyEdits(next.file, updated, next.edits)
	}
	if u.changes != nil && u.isDraft() {
		updated = u.withSuppressions(updated)
	}
	predatesRestarts := u.topology.Platform == topology.Compose && u.record.notes == nil // its advice lacks restart policies
	if bytes.Equal(updated, u.text) && (!hasAdvice(u.text) || predatesRestarts) {
		return updated
	}
	updated, adviceChanged := u.withAdvice(updated)
	if adviceChanged && u.changes == nil {
		u.report(adviceUpdated)
	}
	return updated
}

// outcomeWith returns the outcome of an update that ends with the given text.
func (u *update) outcomeWith(text []byte) outcome {
	return outcome{text: text, changes: append(u.changes, u.omissions...), corrected: u.corrected}
}

// prepare reads the model's records and sets up u.drafter for importing t. It returns a version of t whose services and
// callees have the names that the model uses.
func (u *update) prepare(t *topology.Topology) *topology.Topology {
	// Traces and service catalogs, which give no replica counts, often spell the names of services differently.
	if givesReplicaCounts := t.Platform.Counts(); !givesReplicaCounts {
		t = u.matchNames(t)
	}
	t, resources := u.joinCloud(t) // connects calls to the resources of a model from Terraform
	u.readAllRecords(t)
	t, others := u.joinOtherFiles(t) // connects calls to services that were imported from other files
	u.settings = u.readSettings(t.Platform)
	t = u.reading(t)
	u.setDrafter(t, slices.Concat(others, resources))
	if u.isDraft() {
		linked, unfitted := u.withHiddenStores(t, u.currentOutline())
		u.setDrafter(linked, slices.Concat(others, resources))
		t = u.withUnknownDatabase(linked, u.currentOutline(), unfitted)
		u.setDrafter(t, slices.Concat(others, resources))
	}
	return t
}

// setDrafter sets up u.drafter for t. inOtherFiles names the callees that other imports have declared.
func (u *update) setDrafter(t *topology.Topology, inOtherFiles []string) {
	u.drafter = newDrafter(t)
	u.earlierRules = u.hasEarlierRules()
	u.instantNodes = u.earlierRules || u.hasInstantNodes()
	u.untitled = u.hasUntitledInstances()
	u.hadZones = u.find("zone") != nil
	if t.Platform == topology.Kubernetes {
		u.cloud = u.placeInCloud()
		u.canAddParams = u.cloud != nil // a model from Terraform lacks the params for pods
	}
	// Treat services from other files as defined, so that calls to them become dependencies.
	for _, name := range inOtherFiles {
		u.services[name] = &topology.Service{Name: name}
	}
	// Tell the drafter which top-level names are taken, and by what.
	for name := range u.blocks {
		if b := u.find(name); b != nil && b.parent == nil {
			u.declared[name] = b.keyword
			if b.keyword == "domains" { // an array counts as a domain, because `in` accepts either
				u.declared[name] = "domain"
			}
		}
	}
}

// markNewServices returns the services of t that the model does not know yet, and adds their names to u.added.
// The model knows a service that it declares or that one of its records lists. A model without records knows every
// name that it mentions.
func (u *update) markNewServices(t *topology.Topology) []*topology.Service {
	var added []*topology.Service
	for i := range t.Services {
		s := &t.Services[i]
		name := u.nameOf(s.Name)
		knownByMention := len(u.recorded) == 0 && u.mentioned[name]
		known := u.recorded[name] != nil || u.blocks[name] != nil || knownByMention
		if !known {
			u.added[name] = true
			added = append(added, s)
		}
	}
	return added
}

// An update holds an existing model and collects the edits to it. The text itself does not change until applyEdits.
type update struct {
	*drafter // generates the text of new declarations; set only by Update

	// The model.
	text      []byte
	code      []byte // text with blanks in place of comments and strings
	file      *syntax.File
	blocks    map[string][]*block // its declarations, by name
	mentioned map[string]bool     // the words in its code and comments; see countsAsMention

	// Its records. A record is a comment that lists the services and calls in one set of imported files.
	record     *record                     // the record of the files that are being imported
	recorded   map[string]*recordedService // the services in all records, by name
	elsewhere  map[string]otherRecord      // by name: the services in other records
	otherCalls map[callPair]bool           // the calls in other records
	otherNotes []string                    // the keys of the notes in other records

	// The settings of its services. See merge.go.
	settings      map[string]savedSettings // by name
	before, after *drafter                 // previews of the files at the last import and now

	// The corrections of what earlier releases wrote. See corrections.go.
	uncorrected []string // the names that must stay as they are
	corrected   []string // the names that are corrected
	omissions   []string // a sentence for each correction that is not made

	// The changes so far.
	edits           []edit
	changes         []string        // sentences for the user
	added           map[string]bool // the names of new services
	removedComments map[*syntax.Comment]bool
	addedCall       bool // a call was added
	removedClauses  bool // clauses were removed, so some components may now be unused
}

// An otherRecord describes the records of other files that list a service.
type otherRecord struct {
	sameKind bool // one of them is for the same kind of files as this import
}

// A callPair identifies a call by the names of its two services in the model.
type callPair struct{ caller, callee string }

// An edit replaces the bytes text[from:to] of a model.
type edit struct {
	from, to int
	text     string
}

// applyEdits returns text with the edits applied, which must not overlap. The argument file is the parsed text. If text
// was formatted as by `nines fmt`, so is the result.
func applyEdits(file *syntax.File, text []byte, edits []edit) []byte {
	if len(edits) == 0 {
		return text
	}
	if bytes.Equal(syntax.Print(file), text) {
		return format(splice(text, edits))
	}
	return splice(text, edits)
}

// splice is like applyEdits, but never formats the result.
func splice(text []byte, edits []edit) []byte {
	slices.SortStableFunc(edits, func(a, b edit) int { return cmp.Compare(a.from, b.from) })
	var out bytes.Buffer
	at := 0
	for _, e := range edits {
		out.Write(text[at:e.from])
		out.WriteString(e.text)
		at = e.to
	}
	out.Write(text[at:])
	return out.Bytes()
}

// newUpdate returns an update, which collects edits to the model text. It parses the model and indexes its
// declarations and words. It ignores syntax errors.
func newUpdate(text []byte) *update {
	u := &update{
		text:            text,
		code:            bytes.Clone(text),
		blocks:          map[string][]*block{},
		added:           map[string]bool{},
		removedComments: map[*syntax.Comment]bool{},
	}
	u.file, _ = syntax.Parse("", text)
	blank := func(from, to int) {
		for i := from; i < to; i++ {
			u.code[i] = ' '
		}
	}
	for _, c := range u.file.Comments {
		blank(c.Pos.Offset, c.EndPos.Offset)
	}
	for _, at := range stringPattern().FindAllIndex(u.code, -1) {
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

// title returns the title of the model, or "" if it has none.
func (u *update) title() string {
	// Only the first `model` statement counts.
	for _, m := range syntax.OfType[*syntax.Model](u.file.Statements) {
		return m.Title.Value()
	}
	return ""
}

// updateService applies the changes in the calls, replica count and placement of a service that is not new. It reports
// a service that the model does not declare, and calls that it cannot write.
func (u *update) updateService(s *topology.Service) {
	name := u.nameOf(s.Name)
	b := u.find(name)
	was := u.recorded[name]
	if b == nil && was == nil {
		u.report("%s is in %s, but the model does not declare it. Add it if requests depend on it.",
			name, u.topology.Source())
		return
	}
	inSimilarImport := u.elsewhere[name].sameKind
	if inSimilarImport && u.record.services[name] == nil && !s.External { // report it only when it first appears here
		u.report("%s was also imported from another set of files. The model treats the two as one service.", name)
	}
	var calls []*topology.Call // the new ones
	for _, c := range u.declaredCalls(s) {
		to := u.nameOf(c.To)
		recorded := was != nil && slices.Contains(was.calls, to)
		switch {
		case recorded || u.hasDependency(b, to):
		case c.Source == factSentinel && was != nil: // An edited call to the sentinels would count both them and the store.
		case u.bypassesEdit(name, c):
			u.report("%s reaches %s through a dependency that you have edited. Add a direct one if requests need it.", name, to)
		default:
			calls = append(calls, c)
		}
	}
	u.updateInstances(b, was, s)
	if b != nil && b.keyword == "service" {
		u.addCalls(b, u.writableCalls(name, b.parent, calls))
		return
	}
	for _, c := range calls {
		u.report("%s now calls %s, but the model has no service named %s. Add the dependency by hand.",
			name, u.nameOf(c.To), name)
	}
}

// hasDependency reports whether the declaration b already accounts for a call to the given name. It does if the name
// appears in b, or in a group or system that b refers to. In a model without a record of an earlier import, a mention
// in the comments of b also counts. It returns false if b is nil.
func (u *update) hasDependency(b *block, name string) bool {
	if b == nil {
		return false
	}
	if u.mentions(b, name, map[*block]bool{}) {
		return true
	}
	return len(u.recorded) == 0 && b.commentWords[name]
}

// addServices inserts the declarations of new services after the last service of the model. It inserts the components
// and domains that the update needs after the last component.
func (u *update) addServices(added []*topology.Service) {
	var declarations strings.Builder
	for _, s := range added {
		declarations.WriteString(u.declaration(u.withWritableCalls(s)))
		u.report("Added service %s.", u.nameOf(s.Name))
	}
	for _, a := range u.newAliases() {
		declarations.WriteString(a.text())
		u.report("Added %s as another name of %s.", a.name, a.service)
	}
	servicesAt, componentsAt, hasServices := u.insertionPoints()
	components := string(format([]byte(u.declarations())))
	text := string(format([]byte(declarations.String())))
	if components != "" {
		u.insertLines(componentsAt, components)
	}
	if !hasServices {
		text += "\n" // separate the services from what follows
	}
	if declarations.Len() > 0 {
		u.insertLines(servicesAt, text)
	}
}

// withWritableCalls returns a copy of the new service s without the calls that cannot be written in the model, and
// reports each of those calls. A new service is declared at the top level, and some services cannot be referred to from
// there. Calls to unknown hosts stay, and become comments.
func (u *update) withWritableCalls(s *topology.Service) *topology.Service {
	var topLevel *block // a nil domain means the top level
	writable := u.writableCalls(u.nameOf(s.Name), topLevel, u.declaredCalls(s))
	trimmed := *s
	trimmed.Calls = slices.DeleteFunc(slices.Clone(s.Calls), func(c topology.Call) bool {
		isWritable := slices.ContainsFunc(writable, func(w *topology.Call) bool { return w.To == c.To })
		return u.services[c.To] != nil && !isWritable
	})
	return &trimmed
}

// insertLines adds an edit that starts a new line at a byte offset, and inserts text there.
func (u *update) insertLines(at int, text string) {
	// Avoid an extra blank line where the existing text already ends the line.
	if at == len(u.text) || u.text[at] == '\n' {
		text = strings.TrimSuffix(text, "\n")
	}
	u.insert(at, "\n"+text)
}

// insertionPoints returns the offsets at which to insert new services and new components.
//
// Services go after the last service, quorum or standby, and hasServices reports whether there is one. If not, they go
// before the record, or else at the end. Components go after the last component, or else where the services go.
func (u *update) insertionPoints() (servicesAt, componentsAt int, hasServices bool) {
	servicesAt = len(u.text)
	if u.record.exists() {
		servicesAt = u.record.comments[0].Pos.Offset
	}
	hasComponents := false
	for _, s := range u.file.Statements {
		switch s.(type) {
		case *syntax.Component:
			componentsAt = u.offsetAfter(s)
			hasComponents = true
		case *syntax.Service, *syntax.Quorum, *syntax.Standby:
			servicesAt = u.offsetAfter(s)
			hasServices = true
		}
	}
	if !hasComponents {
		componentsAt = servicesAt
	}
	return servicesAt, componentsAt, hasServices
}

// report adds a sentence to the list of changes that the user sees.
func (u *update) report(format string, args ...any) {
	u.changes = append(u.changes, fmt.Sprintf(format, args...))
}
