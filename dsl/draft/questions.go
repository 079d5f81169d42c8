package draft

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"nines/dsl/syntax"
	"nines/model"
	"nines/model/encoding/topology"
)

// This file reads the open questions from the comments of an imported model. A question is closed if the model has its
// answer, or if the user has deleted its comment.

// A Topic says what a question is about. Topics appear in [question] comments, so they must never change.
type Topic string

// These are the topics.
const (
	AboutHeadline     Topic = "headline"     // which service users call
	AboutData         Topic = "data"         // where a service keeps its data
	AboutCallees      Topic = "callees"      // whether a service calls the applications that have no caller
	AboutNamesake     Topic = "namesake"     // whether a service uses the replicated store with a similar name
	AboutSetting      Topic = "setting"      // what is behind a setting
	AboutUnread       Topic = "unread"       // whether requests need something that could not be read
	AboutUncalled     Topic = "uncalled"     // whether requests need a service that has no caller
	AboutHost         Topic = "host"         // whether requests need a host that the files do not define
	AboutCall         Topic = "call"         // whether an unconfirmed call is a hard dependency
	AboutCache        Topic = "cache"        // whether a cache is a hard dependency
	AboutAvailability Topic = "availability" // how available a placeholder is
	AboutAssumption   Topic = "assumption"   // whether an assumption is right
)

// A Question is something that an import has left open, and that can affect the headline.
type Question struct {
	Topic Topic
	Text  string
	Lines []int  // the lines of its comments; nil for AboutHeadline
	Steps []Step // the answer that differs from the draft

	// Trial returns a model that shows how far the answer could move the results. It is nil if the answer could change
	// all of the downtime.
	Trial func() []byte

	subject    string   // the setting or item in its marker
	dependency string   // the dependency that the answer adds, or ""
	callers    []string // the services that get that dependency
}

// A Step is an instruction with the lines to paste.
type Step struct {
	Action string
	Lines  []string
}

// Questions returns the open questions of an imported model: the question about the headline, and then the others in
// the order of their comments. sys is the compiled text, and headline has the services that get its headline.
func Questions(text []byte, sys *model.System, headline []string) []*Question {
	u := newUpdate(text)
	questions := u.openQuestions(headline)
	if q := u.headlineQuestion(sys, headline); q != nil {
		return slices.Insert(questions, 0, q)
	}
	return questions
}

// An inquiry collects the open questions of a model.
type inquiry struct {
	*update
	headline     []string
	reached      map[string]bool // the names that the headline depends on
	imported     map[string]bool // the names in the records
	main         string          // the first service of the headline
	questions    []*Question
	byDependency map[string]*Question
	calleesOf    map[string]*Question // the questions of askForCalls, by the caller
	aboutStore   map[string]*Question // the questions of askAboutHiddenStore, by the store
	comment      *syntax.Comment      // the comment that is being read
}

// openQuestions returns the open questions in the comments that can affect the given services.
func (u *update) openQuestions(headline []string) []*Question {
	in := &inquiry{
		update:       u,
		headline:     headline,
		reached:      u.below(headline...),
		imported:     map[string]bool{},
		byDependency: map[string]*Question{},
		calleesOf:    map[string]*Question{},
		aboutStore:   map[string]*Question{},
	}
	for _, name := range slices.Concat(headline, u.servicesFromTop()) {
		if in.isReachedService(name) {
			in.main = name
			break
		}
	}
	for _, c := range u.file.Comments {
		if strings.HasPrefix(c.Text, recordLinePrefix) {
			maps.Copy(in.imported, wordsOf([]byte(c.Text)))
		}
	}
	for _, c := range u.file.Comments {
		in.comment = c
		in.read(c)
	}
	for _, q := range in.byDependency {
		u.answerByAdding(q)
	}
	return in.questions
}

func (in *inquiry) isReachedService(name string) bool {
	b := in.find(name)
	return in.reached[name] && b != nil && b.keyword == "service"
}

func (in *inquiry) ask(q *Question) {
	q.Lines = []int{in.comment.Pos.Line}
	_, _, q.subject = splitQuestion(leadingMarker(in.comment.Text))
	in.questions = append(in.questions, q)
}

// read asks the questions that the comment c leaves open.
func (in *inquiry) read(c *syntax.Comment) {
	text := strings.TrimSpace(textAfterMarker(c.Text))
	switch m := leadingMarker(c.Text); m.tag {
	case tagQuestion:
		in.readQuestion(m, text)
	case tagAssumed:
		in.readAssumption(text)
	case tagNotModeled:
		caller := serviceAround(in.file.Statements, c)
		text := fmt.Sprintf("Does %s need %s? The files have its address, but do not define it.", caller, m.value)
		in.askToAdd(AboutHost, text, caller, nameFor(m.value))
	case tagUncalled, tagUnknownCalls:
		names := strings.Split(m.value, ", ")
		mayListMain := slices.Contains(names, in.main) || in.main != "" && strings.HasSuffix(m.value, moreSuffix)
		if m.tag == tagUnknownCalls && mayListMain && !in.isConnected(in.main) {
			text := "Which services does " + in.main + " call? The files show none, so the addresses may be in its code."
			in.askForCalls(AboutUncalled, text, in.main, nil)
			return
		}
		for _, name := range names {
			if (m.tag == tagUncalled || in.isStore(name)) && in.isVisible(name, nil) && !in.otherServiceMentions(name) {
				in.askToAdd(AboutUncalled, "Do requests need "+name+"? The files show no calls to it.", in.main, name)
			}
		}
	case tagUnconfirmed:
		caller := serviceAround(in.file.Statements, c)
		if !in.isReachedService(caller) {
			return
		}
		for _, needs := range in.needsOf(caller) {
			for _, need := range needs.Items {
				switch name := in.codeOf(need); {
				case needs.EndPos.Line != c.Pos.Line || !isPlainNeed(need):
				case strings.HasSuffix(text, hiddenDoubt):
					in.askAboutHiddenStore(caller, name, text)
				default:
					text := fmt.Sprintf("Does %s work while %s is down? The call is unconfirmed: %s.", caller, name, text)
					in.askToSoften(AboutCall, text, []string{caller}, name)
				}
			}
		}
	}
}

// askForCalls asks which of the services without a caller a service calls. It offers a public service only if
// that is among the backends.
func (in *inquiry) askForCalls(topic Topic, text, caller string, backends []string) {
	if q := in.calleesOf[caller]; q != nil {
		q.Lines = append(q.Lines, in.comment.Pos.Line)
		return
	}
	uses := in.wordCounts()
	public := in.markedNames(tagPublic)
	callees := slices.DeleteFunc(in.servicesFromTop(), func(name string) bool {
		isOnlyForUsers := slices.Contains(public, name) && !slices.Contains(backends, name)
		return uses[name] > 1 || isOnlyForUsers || in.below(name)[caller]
	})
	if len(callees) == 0 {
		return
	}
	step := Step{Action: "Add this inside " + caller + ", without those that requests do not need"}
	const namesPerLine = 4
	for names := range slices.Chunk(callees, namesPerLine) {
		step.Lines = append(step.Lines, "needs "+strings.Join(names, ", "))
	}
	q := &Question{
		Topic: topic,
		Text:  text,
		Steps: []Step{step},
		Trial: func() []byte {
			return in.tryEdits(func(u *update) { u.appendClauses(u.find(caller), asLines(step.Lines)) })
		},
		callers: []string{caller},
	}
	in.calleesOf[caller] = q
	in.ask(q)
}

// askAboutNamesake asks whether a service really uses a store, as long as it has that hard dependency.
func (in *inquiry) askAboutNamesake(text, caller, store string) {
	if !slices.Contains(in.hardCallers(store), caller) {
		return
	}
	other := store + "-external"
	in.ask(&Question{
		Topic: AboutNamesake,
		Text:  text,
		Steps: []Step{
			{Action: "If not, replace its `needs` line in " + caller + " with", Lines: []string{"needs " + other}},
			declarePlaceholder(other),
		},
	})
}

// readQuestion asks the question of a [question] comment, unless the model answers it.
func (in *inquiry) readQuestion(m marker, text string) {
	topic, service, subject := splitQuestion(m)
	switch topic {
	case AboutData:
		databases := strings.FieldsFunc(subject, func(c rune) bool { return c == ',' || c == ' ' })
		name := "database"
		if len(databases) > 0 {
			name = databases[0]
			text += " The files have " + listOf(databases) + "."
		}
		switch {
		case !slices.Contains(in.headline, service):
		case in.hasUnknownDatabase() && in.below(service)[unknownDatabase]:
			in.askAboutUnknownDatabase(text, service, databases)
		case !in.reachesData(service, databases):
			in.askToAdd(topic, text, service, name)
		}
	case AboutCallees:
		if !slices.Contains(in.headline, service) || !in.isReachedService(service) {
			return
		}
		backends := strings.Split(subject, ", ")
		below := in.below(service)
		if !slices.ContainsFunc(backends, func(name string) bool { return below[name] }) {
			in.askForCalls(topic, text, service, backends)
		}
	case AboutNamesake:
		in.askAboutNamesake(text, service, subject)
	case AboutSetting, AboutUnread:
		name := in.dependencyName(topic, service, subject)
		if settingsFile.MatchString(subject) {
			in.askAboutFile(text, service)
		} else if service != wholeSystem {
			in.askToAdd(topic, text, service, name)
		} else if !in.reached[name] {
			in.askToAdd(topic, text, in.main, name)
		}
	case AboutCache:
		in.askToSoften(topic, text, in.hardCallers(service), service)
	case AboutAvailability:
		b := in.find(service)
		if b == nil || !in.reached[service] || !b.words["managed"] || !in.hasDefault("managed") {
			return
		}
		line := strings.Replace(in.codeOf(b.statement), "availability managed", "availability "+exampleAvailability, 1)
		const action = "Replace its declaration, with your own number. Delete the param `managed` once it is unused"
		in.ask(&Question{
			Topic: topic,
			Text:  text,
			Steps: []Step{{Action: action, Lines: []string{line}}},
			Trial: func() []byte { return in.softened(in.hardCallers(service), service) },
		})
	}
}

// settingsFile matches the subject of a question about something that holds settings, and is no dependency itself.
var settingsFile = regexp.MustCompile(`^(Secret|ConfigMap|the file) `)

// askAboutFile asks about settings that the import could not read. Those of one service rank last.
func (in *inquiry) askAboutFile(text, service string) {
	q := &Question{Topic: AboutSetting, Text: text + " If it has addresses, import a readable copy with the other files."}
	if service != wholeSystem {
		q.Trial = func() []byte { return in.text }
	}
	if service == wholeSystem || in.reached[service] {
		in.ask(q)
	}
}

// isStore reports whether the model declares name as a data store, or as another outside resource.
func (u *update) isStore(name string) bool {
	b := u.find(name)
	return b != nil && (b.keyword != "service" || (&topology.Service{Name: name, Title: b.title()}).IsStore())
}

// hasDefault reports whether the named param has the value that the import gave it.
func (u *update) hasDefault(name string) bool {
	b := u.find(name)
	if b == nil {
		return false
	}
	p, isParam := b.statement.(*syntax.Param)
	return isParam && u.codeOf(p.Value) == assumptionNamed(name).value
}

// reachesData reports whether a service depends on one of the databases, on something that is named like a database, or
// on something whose failures the user has described.
func (in *inquiry) reachesData(service string, databases []string) bool {
	for name := range in.below(service) {
		b := in.find(name)
		if b == nil || name == service || !canBeNeeded(b.keyword) || b.keyword == "domain" {
			continue
		}
		isStandIn := b.words["managed"] || b.words[name+uptimeSuffix]
		isUsers := !in.imported[name] && !reservedName.MatchString(name) && !isStandIn
		named := topology.Service{Name: name}
		if isUsers || slices.Contains(databases, name) || named.IsDatabase() {
			return true
		}
	}
	return false
}

// dependencyName returns a name for what is behind a setting or an unread item. For example, CART_URL gives "cart", and
// "GraphStore ledger" gives "ledger". Only a single setting can suggest something that was imported.
func (in *inquiry) dependencyName(topic Topic, caller, subject string) string {
	name := subject[strings.LastIndexAny(subject, " /")+1:]
	if topic == AboutUnread {
		name = strings.ToLower(name[strings.LastIndex(name, ".")+1:])
	} else {
		name = strings.ToLower(strings.ReplaceAll(name, "_", "-"))
		if i := strings.LastIndex(name, "-"); i > 0 && topology.MayHoldAddress(name[i:]) {
			name = name[:i]
		}
	}
	if name == "db" {
		name = "database"
	}
	name = nameFor(name)
	isOneSetting := topic == AboutSetting && !strings.Contains(subject, " ")
	mayBeCallee := isOneSetting && name != caller && in.isVisible(name, nil)
	if in.imported[name] && !mayBeCallee {
		name += "-external"
	}
	return name
}

// readAssumption asks about the claim of an [assumed] comment that says what it is about.
func (in *inquiry) readAssumption(text string) {
	claim, rest, found := strings.Cut(text, aboutPrefix)
	if !found {
		return
	}
	name, _, _ := strings.Cut(rest, "]")
	q := &Question{Topic: AboutAssumption, Text: "The draft assumes that " + claim + ". Is that right?"}
	b := cmp.Or(in.find(name), in.find(in.main))
	if b == nil {
		return
	}
	var code syntax.Node = b.statement
	if s, isService := b.statement.(*syntax.Service); isService {
		for _, runs := range syntax.OfType[*syntax.Runs](s.Clauses) {
			code = runs
			q.Trial = func() []byte { return in.tryEdits(func(u *update) { u.replace(runs, "") }) }
		}
	} else {
		q.Trial = func() []byte { return in.softened(in.hardCallers(name), name) }
	}
	if q.Trial == nil && !in.reached[b.name] {
		q.Trial = func() []byte { return in.text }
	}
	if _, answer, found := strings.Cut(rest, answerPrefix); strings.HasSuffix(answer, ".") { // a sentence, with nothing to paste
		q.Text += " If not, " + answer
	} else if found {
		q.Steps = []Step{{Action: "If not, import again with", Lines: []string{answer}}}
	} else {
		in.answerByEditing(q, claim, b.name, code)
	}
	in.ask(q)
}

// askToAdd asks whether a service has a dependency, unless the model says so. Questions about the same dependency
// become one.
func (in *inquiry) askToAdd(topic Topic, text, caller, dependency string) {
	if !in.isReachedService(caller) || in.find(caller).words[dependency] {
		return
	}
	q := in.byDependency[dependency]
	switch {
	case q == nil:
		q = &Question{Topic: topic, Text: text, dependency: dependency}
		in.byDependency[dependency] = q
		in.ask(q)
	case topic == AboutData && q.Topic != AboutData:
		q.Topic = topic
		q.Text = text
	case (topic == AboutSetting || topic == AboutUnread) && q.Topic == AboutData && caller == q.callers[0]:
		q.Text += " " + text
	}
	if !slices.Contains(q.Lines, in.comment.Pos.Line) && topic != AboutUncalled { // that comment lists other services too
		q.Lines = append(q.Lines, in.comment.Pos.Line)
	}
	if !slices.Contains(q.callers, caller) {
		q.callers = append(q.callers, caller)
	}
}

// askToSoften asks whether some services work without one of their hard dependencies.
func (in *inquiry) askToSoften(topic Topic, text string, callers []string, dependency string) {
	line := "optional " + dependency
	isAsked := slices.ContainsFunc(in.questions, func(q *Question) bool {
		return q.Topic == AboutCache && q.Steps[0].Lines[0] == line
	})
	if len(callers) == 0 || isAsked {
		return
	}
	action := "If so, take it out of the `needs` of " + strings.Join(callers, ", ") + ", and add there"
	in.ask(&Question{
		Topic: topic,
		Text:  text,
		Steps: []Step{{Action: action, Lines: []string{line}}},
		Trial: func() []byte { return in.softened(callers, dependency) },
	})
}

// hardCallers returns the services below the headline that have name as a plain hard dependency.
func (in *inquiry) hardCallers(name string) (callers []string) {
	isName := func(n *syntax.Need) bool { return in.codeOf(n) == name }
	hasName := func(needs *syntax.Needs) bool { return slices.ContainsFunc(needs.Items, isName) }
	for _, s := range syntax.OfType[*syntax.Service](in.file.Statements) {
		caller := s.Name.Text
		if in.isReachedService(caller) && in.find(caller).words[name] && slices.ContainsFunc(in.needsOf(caller), hasName) {
			callers = append(callers, caller)
		}
	}
	return callers
}

// questionNote describes the open [question] comments that may hide a dependency of the services that users call. It
// returns nil if there are none.
func (u *update) questionNote(headline []string) *model.Diagnostic {
	var gaps []string
	line := 0
	for _, q := range u.openQuestions(headline) {
		switch q.Topic {
		case AboutData:
			gaps = append(gaps, "the data of "+q.callers[0])
		case AboutCallees:
			gaps = append(gaps, "the calls of "+q.callers[0])
		case AboutSetting, AboutUnread, AboutNamesake:
			gaps = append(gaps, q.subject)
		default:
			continue
		}
		line = cmp.Or(line, q.Lines[0])
	}
	if gaps == nil {
		return nil
	}
	return &model.Diagnostic{
		Pos:     model.Pos{Line: line, Column: 1},
		Summary: "Downtime may be too low: the import has open questions about " + listOf(gaps) + ".",
		Help:    fmt.Sprintf("Add any missing dependencies, then delete the [question] comments from line %d on.", line),
	}
}
