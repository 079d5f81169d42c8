package draft

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"nines/model/encoding/topology"
)

// This file writes the notes that every import has: the services that users call, the questions, and the ignored items.
// The record has a key for each note, so an update does not restore a note that the user has deleted.

// These tags begin a note.
const (
	tagPublic   = "public"   // the value lists the services that users can call; package dsl reads it
	tagQuestion = "question" // the value is a Topic, a service or wholeSystem, and further names
	tagIgnored  = "ignored"  // the value is the service that refers to the listed items
)

// These texts are read again, so they must never change.
const (
	wholeSystem  = "*"          // in place of the name of a service
	aboutPrefix  = " [about: "  // follows the claim in an [assumed] comment
	answerPrefix = "] If not: " // follows the name after aboutPrefix
)

// longestNote is the most characters in the text of a note.
const longestNote = 400

// An outline is what the notes need to know about the imported files.
type outline struct {
	members   []member
	headline  string // the service that the user has chosen, or ""
	questions []topology.Question
	hosts     []topology.Question // the settings with hosts that the files do not define, as unread items
	ignored   []topology.Ignored
	nameOf    func(inFiles string) string

	usedByTools map[string]bool // by name in the files: the stores in which a left-out service may keep its own data
}

// A member is a service, data store or product, with the names that the model uses.
type member struct {
	name          string
	remark        string
	callees       []string
	guesses       []string // the callees for which the files have no evidence of a call
	namesakes     []string // the replicated stores among the callees that only a similar name suggests
	isPublic      bool     // users can call it
	isApplication bool     // it needs a database to keep data
	hasService    bool     // it expects calls
	isDatabase    bool
	isCache       bool
	isPlaceholder bool
}

// outline returns the outline of the topology.
func (d *drafter) outline() *outline {
	t := d.topology
	o := &outline{headline: t.Headline, questions: t.Questions, nameOf: d.nameOf, usedByTools: map[string]bool{}}
	isLeftOut := map[topology.LeftOut]bool{}
	for _, tool := range t.LeftOut {
		isLeftOut[tool] = true
	}
	for _, item := range t.Ignored {
		switch {
		case !isLeftOut[topology.LeftOut{Name: item.Service, Why: item.Why}]:
			o.ignored = append(o.ignored, item)
		case item.Why != topology.Job && item.Why != topology.Operators: // These work on the data of others.
			o.usedByTools[item.Name] = true
		}
	}
	isController := map[string]bool{}
	for _, s := range t.Services {
		if slices.ContainsFunc(s.Merged, func(name string) bool { return name == t.Headline || nameFor(name) == t.Headline }) {
			o.headline = s.Name
		}
		for _, c := range s.Calls {
			if s.Behind && c.Source == s.Entry {
				isController[c.To] = true
			}
		}
	}
	for i := range t.Services {
		s := &t.Services[i]
		serves := !s.External && !s.IsStore() && !isController[s.Name]
		m := member{name: d.nameOf(s.Name), remark: s.Remark, isPublic: serves && s.Entry != ""}
		if !t.Monitored { // measurements already include the effect of every dependency
			m.isApplication = serves
			m.hasService = s.HasService
			m.isDatabase = s.IsDatabase() && s.Name != unknownDatabase
			m.isCache = s.IsCache()
			m.isPlaceholder = s.External
		}
		for _, c := range s.Calls {
			if d.services[c.To] == nil {
				q := topology.Question{Kind: topology.UnreadItem, Service: s.Name, Subject: c.Source}
				q.Why = "the files do not define " + c.To
				o.hosts = append(o.hosts, q)
			}
		}
		for _, c := range d.declaredCalls(s) {
			m.callees = append(m.callees, d.nameOf(c.To))
			if c.Source == topology.SourceName || isHiddenCall(*c) {
				m.guesses = append(m.guesses, d.nameOf(c.To))
			}
			if c.Source == topology.SourceName && c.Doubt != "" && d.services[c.To].Instances > 1 {
				m.namesakes = append(m.namesakes, d.nameOf(c.To))
			}
		}
		o.members = append(o.members, m)
	}
	return o
}

// outline returns the outline of the cloud.
func (d *cloudDrafter) outline() *outline {
	nameOf := func(part string) string { return cmp.Or(d.names[part], nameFor(part)) }
	o := &outline{headline: d.Headline, questions: d.Questions, ignored: d.Ignored, nameOf: nameOf}
	isRoutedTo := map[string]bool{}
	for _, p := range d.Parts {
		m := member{
			name:          d.names[p.Name],
			remark:        p.Remark,
			isApplication: p.Kind == topology.Workload || p.Kind == topology.Function || p.Kind == topology.Router,
			isDatabase:    p.Database,
			isCache:       p.Cache,
			isPlaceholder: p.Kind == topology.Hosted && p.Figure == "",
		}
		m.isPublic = m.isApplication && !p.Background && (p.Public || p.Entry != "" || p.Kind == topology.Router)
		for _, c := range p.Calls {
			m.callees = append(m.callees, d.names[c.To])
			if c.Doubt != "" {
				m.guesses = append(m.guesses, d.names[c.To])
			}
		}
		for _, route := range p.Routes {
			for _, part := range route.Parts {
				m.callees = append(m.callees, d.names[part])
				isRoutedTo[d.names[part]] = true
			}
		}
		o.members = append(o.members, m)
	}
	for i := range o.members {
		if m := &o.members[i]; isRoutedTo[m.name] { // users call its router
			m.isPublic = false
		}
	}
	return o
}

// index returns the services that users can call, the databases, and the callers of each name.
func (o *outline) index() (public, databases []string, callers map[string][]string) {
	callers = map[string][]string{}
	for _, m := range o.members {
		if m.isPublic {
			public = append(public, m.name)
		}
		if m.isDatabase {
			databases = append(databases, m.name)
		}
		for _, callee := range m.callees {
			callers[callee] = append(callers[callee], m.name)
		}
	}
	return public, databases, callers
}

// mayBeHeadline reports whether m is an application that may get the headline. The other arguments are from index.
func (o *outline) mayBeHeadline(m member, public []string, callers map[string][]string) bool {
	isChosen := o.headline != "" && (m.name == o.headline || m.name == o.nameOf(o.headline))
	return m.isApplication && (m.isPublic || isChosen || public == nil && callers[m.name] == nil)
}

// withoutData returns the applications that may get the headline, and that reach no database.
func (o *outline) withoutData() (names []string) {
	public, databases, callers := o.index()
	hasData := reachable(databases, func(name string) []string { return callers[name] })
	for _, m := range o.members {
		if o.mayBeHeadline(m, public, callers) && !hasData[m.name] {
			names = append(names, m.name)
		}
	}
	return names
}

// aboveWithoutGuesses returns the given names, and the members that reach one of them without a guessed call.
func (o *outline) aboveWithoutGuesses(names []string) map[string]bool {
	callers := map[string][]string{}
	for _, m := range o.members {
		for _, callee := range without(m.callees, m.guesses) {
			callers[callee] = append(callers[callee], m.name)
		}
	}
	return reachable(names, func(name string) []string { return callers[name] })
}

// structureNotes returns the [public] note, and the questions that follow from the members and their calls.
func (o *outline) structureNotes() []string {
	public, databases, callers := o.index()
	slices.Sort(public)
	text := "Users can call these services. An `[entry: NAME]` comment chooses the headline."
	if public == nil {
		text = "The files do not show which service users call. An `[entry: NAME]` comment names it."
	}
	notes := []string{marker{tag: tagPublic, value: strings.Join(public, ", ")}.prefixComment(text)}

	callersOf := func(name string) []string { return callers[name] }
	hasData := reachable(databases, callersOf)
	showsData := o.aboveWithoutGuesses(databases)
	// A database without a caller is the most likely answer.
	slices.SortStableFunc(databases, func(a, b string) int { return cmp.Compare(len(callers[a]), len(callers[b])) })
	const mostDatabases = 10
	databases = databases[:min(len(databases), mostDatabases)]
	var uncalled []member               // the applications without a caller that have a Service or data
	inOtherFiles := maps.Clone(callers) // the callees that another import has declared, which may have data
	delete(inOtherFiles, "")            // an outside host
	for _, m := range o.members {
		delete(inOtherFiles, m.name)
		if m.isApplication && callers[m.name] == nil && (m.hasService && !m.isPublic || hasData[m.name]) {
			uncalled = append(uncalled, m)
		}
	}
	reachesOtherFiles := reachable(slices.Collect(maps.Keys(inOtherFiles)), callersOf)
	withoutData := o.withoutData()
	placeholder := slices.IndexFunc(o.members, func(m member) bool { return m.name == unknownDatabase })
	hasPlaceholder := reachable([]string{unknownDatabase}, callersOf)
	for _, m := range o.members {
		isCalled := callers[m.name] != nil
		if slices.Contains(withoutData, m.name) {
			text := "Where does " + m.name + " keep its data? "
			if placeholder >= 0 && hasPlaceholder[m.name] {
				text += unknownDatabase + " is " + o.members[placeholder].remark + "."
			} else {
				text += "It reaches no database."
			}
			notes = append(notes, questionNote(AboutData, text, m.name, databases...))
		}
		if o.mayBeHeadline(m, public, callers) {
			lacksData := !showsData[m.name] && !reachesOtherFiles[m.name]
			if callees := possibleCallees(uncalled, reachable([]string{m.name}, callersOf), lacksData); callees != nil {
				text := "Which services does " + m.name + " call? The files show no caller of " + listOf(callees) + "."
				notes = append(notes, questionNote(AboutCallees, text, m.name, callees...))
			}
		}
		for _, store := range m.namesakes {
			text := "Does " + m.name + " use " + store + " and its replicas? Only the similar names suggest that."
			notes = append(notes, questionNote(AboutNamesake, text, m.name, store))
		}
		if m.isCache && isCalled {
			text := "Do requests succeed while " + m.name + " is down? It may be only a cache."
			notes = append(notes, questionNote(AboutCache, text, m.name))
		}
		if m.isPlaceholder && isCalled && m.name != unknownDatabase {
			text := "How available is " + m.name + "? It is a placeholder with a typical value."
			notes = append(notes, questionNote(AboutAvailability, text, m.name))
		}
	}
	return notes
}

// possibleCallees returns the first few uncalled applications that a service may call without the files showing it.
// A Kubernetes Service shows that an application expects calls. Any other one may be a worker, so it counts only for a
// caller that lacks data. above holds the caller and the services that depend on it.
func possibleCallees(uncalled []member, above map[string]bool, lacksData bool) (names []string) {
	const most = 10
	for _, m := range uncalled {
		if !above[m.name] && (m.hasService && !m.isPublic || lacksData) {
			names = append(names, m.name)
		}
		if len(names) == most {
			break
		}
	}
	return names
}

// reachable returns the names in start, and all names to which next leads from them.
func reachable(start []string, next func(name string) []string) map[string]bool {
	reached := map[string]bool{}
	queue := slices.Clone(start)
	for i := 0; i < len(queue); i++ {
		if name := queue[i]; !reached[name] {
			reached[name] = true
			queue = append(queue, next(name)...)
		}
	}
	return reached
}

// questionNote returns a [question] comment about a service.
func questionNote(topic Topic, text, service string, names ...string) string {
	value := strings.Join(append([]string{string(topic), service}, names...), ", ")
	return marker{tag: tagQuestion, value: value}.prefixComment(oneLineUpTo(text, longestNote))
}

// reportedNotes returns a note for each question that the importer has reported.
func (o *outline) reportedNotes() []string {
	var notes []string
	index := map[string]int{} // in notes, by key
	for _, q := range o.questions {
		note := o.noteFor(q)
		key := noteKey(note)
		if i, isSeen := index[key]; !isSeen {
			index[key] = len(notes)
			notes = append(notes, note)
		} else if notes[i] != note && strings.HasPrefix(q.Subject, unreadFile) { // several services name it
			q.Service = ""
			notes[i] = o.noteFor(q)
		}
	}
	return notes
}

func (o *outline) noteFor(q topology.Question) string {
	service := wholeSystem
	subject := q.Subject
	if q.Service != "" {
		service = o.nameOf(q.Service)
		subject += " of " + service
	}
	why := ""
	if q.Why != "" {
		why = ", because " + q.Why
	}
	switch q.Kind {
	case topology.UnknownSetting:
		text := fmt.Sprintf("What is behind %s? It adds no dependency%s.", subject, why)
		return questionNote(AboutSetting, text, service, oneLine(q.Subject))
	case topology.UnreadItem:
		text := fmt.Sprintf("Do requests need %s? It is not modeled%s.", q.Subject, why)
		return questionNote(AboutUnread, text, service, oneLine(q.Subject))
	}
	note := marker{tag: tagAssumed}.prefixComment(oneLineUpTo(q.Subject, longestNote)) + aboutPrefix + service
	if q.Answer == "" {
		return note + "]"
	}
	return note + answerPrefix + oneLine(q.Answer)
}

// credentialName matches the name of a setting that holds a password or a key.
var credentialName = regexp.MustCompile(`(?i)(pass(word|wd)?|pwd|secret|token|key([_-]?(id|base))?)s?$`)

// ignoredNotes returns the notes that list the ignored items, by service and reason. Credentials are not listed.
func (o *outline) ignoredNotes() []string {
	var groups []topology.Ignored // without their names
	names := map[topology.Ignored][]string{}
	for _, item := range o.ignored {
		if credentialName.MatchString(item.Name) {
			continue
		}
		group := topology.Ignored{Service: item.Service, Why: item.Why}
		if names[group] == nil {
			groups = append(groups, group)
		}
		names[group] = append(names[group], oneLine(item.Name))
	}
	var notes []string
	for _, group := range groups {
		m := marker{tag: tagIgnored}
		if group.Service != "" {
			m.value = o.nameOf(group.Service)
		}
		slices.Sort(names[group])
		for _, line := range fillLines(slices.Compact(names[group])) {
			notes = append(notes, m.prefixComment(line+" ("+oneLine(group.Why)+")"))
		}
	}
	return notes
}

// asLines returns each of the notes on a line of its own.
func asLines(notes []string) string {
	if len(notes) == 0 {
		return ""
	}
	return strings.Join(notes, "\n") + "\n"
}

// noteKey returns the checksum that identifies a note in a record. It does not depend on the wording of a question, so
// that a later release does not ask again.
func noteKey(comment string) string {
	switch m := leadingMarker(comment); m.tag {
	case tagPublic:
		comment = m.String()
	case tagQuestion:
		comment = m.value
		switch topic, service, subject := splitQuestion(m); {
		case topic == AboutData || topic == AboutCallees: // whatever it suggests
			comment = string(topic) + ", " + service
		case topic == AboutSetting && strings.HasPrefix(subject, unreadFile): // whichever service names it
			comment = string(topic) + ", " + wholeSystem + ", " + subject
		}
	case tagAssumed:
		comment, _, _ = strings.Cut(comment, aboutPrefix)
	}
	return checksum([]byte(comment))
}

// splitQuestion returns the parts of the value of a [question] marker.
func splitQuestion(m marker) (topic Topic, service, rest string) {
	first, rest, _ := strings.Cut(m.value, ", ")
	service, rest, _ = strings.Cut(rest, ", ")
	return Topic(first), service, rest
}

// hostKey identifies the [not-modeled] comment about a call in a record.
func hostKey(caller, host string) string { return checksum([]byte(caller + " calls " + host)) }

// noteKeys returns the keys of the notes, the guessed stores and the [not-modeled] comments, for the record.
func (d *drafter) noteKeys(notes []string) []string {
	keys := d.hiddenKeys()
	for _, note := range notes {
		keys = append(keys, noteKey(note))
	}
	for _, s := range d.topology.Services {
		for _, c := range s.Calls {
			if d.services[c.To] == nil {
				keys = append(keys, hostKey(d.nameOf(s.Name), c.To))
			}
		}
	}
	slices.Sort(keys)
	return slices.Compact(keys)
}
