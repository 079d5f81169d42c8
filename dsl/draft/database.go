package draft

import (
	"cmp"
	"slices"
	"strings"

	"nines/model/encoding/topology"
)

// This file adds a placeholder for a database that the files hint at, but do not show.

// unknownDatabase is the name of that placeholder. It is read again, so it must never change.
const unknownDatabase = "unknown-database"

const unknownDatabaseTitle = "Unknown database"

// A databaseHint is a setting or host that is taken to lead to the placeholder.
type databaseHint struct {
	topology.Question
	caller string // as the model names it
}

// unreadFile begins the subject of a question about a file that could not be read.
const unreadFile = "the file "

func (h databaseHint) isFile() bool { return strings.HasPrefix(h.Subject, unreadFile) }

// databaseHints returns the open settings that may hide the data of a service that users call, and that reaches no
// database. These are the settings that are named like a database, or else the first that names nothing else.
//
// Unless the last import had the placeholder, a service gets no hints if the key of its question is among asked, because
// the user may have answered that.
func (o *outline) databaseHints(asked []string, hadPlaceholder bool) (hints []databaseHint) {
	members := map[string]member{}
	for _, m := range o.members {
		members[m.name] = m
	}
	for _, name := range o.withoutData() {
		below := reachable([]string{name}, func(name string) []string { return members[name].callees })
		isKnown := !hadPlaceholder && slices.Contains(asked, noteKey(questionNote(AboutData, "", name)))
		for callee := range below {
			isKnown = isKnown || members[callee].name != callee // it is from other files, and may have the data
		}
		if isKnown {
			continue
		}
		var likely, possible []databaseHint
		for _, q := range slices.Concat(o.questions, o.hosts) {
			hint := databaseHint{Question: q, caller: name}
			if q.Service != "" {
				hint.caller = o.nameOf(q.Service)
			}
			isSetting := q.Kind == topology.UnknownSetting
			isAddress := q.Kind == topology.UnreadItem && q.Service != ""
			if !below[hint.caller] || !members[hint.caller].isApplication || !isSetting && !isAddress {
				continue
			}
			namesOther := func(s *topology.Service) bool {
				isOneSetting := !strings.Contains(q.Subject, " ")
				return s.IsStore() || isOneSetting && s.Name != hint.caller && members[s.Name].isApplication
			}
			if hasWord(q.Subject, (*topology.Service).IsDatabase) {
				likely = append(likely, hint)
			} else if isSetting && !hasWord(q.Subject, namesOther) {
				possible = append(possible, hint)
			}
		}
		if likely == nil && possible != nil {
			likely = possible[:1]
		}
		// A file that several services name stands for one database, which the service that users call then needs.
		isOwn := func(h databaseHint) bool { return h.caller == name }
		for i, h := range likely {
			isSame := func(other databaseHint) bool { return other.Subject == h.Subject && isOwn(other) }
			if h.isFile() && slices.ContainsFunc(slices.Concat(likely, possible), isSame) {
				likely[i].caller = name
			}
		}
		hints = append(hints, likely...)
	}
	return hints
}

// hasWord reports whether a service that is named after some word of the text would pass the test.
func hasWord(text string, test func(*topology.Service) bool) bool {
	words := slices.Concat(topology.Words(text), strings.Fields(text))
	return slices.ContainsFunc(words, func(word string) bool { return test(&topology.Service{Name: word}) })
}

// useHints returns the callers of the placeholder, its remark, and the questions that remain.
func useHints(hints []databaseHint, questions []topology.Question) (callers []string, remark string, rest []topology.Question) {
	var subjects []string
	rest = slices.Clone(questions)
	for _, hint := range hints {
		if slices.Contains(callers, hint.caller) { // a further setting may lead to another database
			continue
		}
		callers = append(callers, hint.caller)
		subjects = append(subjects, hint.Subject)
		if hint.Service != "" && !hint.isFile() { // an unread file can hide more than a database
			rest = slices.DeleteFunc(rest, func(q topology.Question) bool { return q == hint.Question })
		}
	}
	slices.Sort(subjects)
	remark = "a placeholder for what is behind " + listOf(slices.Compact(subjects))
	if len(callers) == 1 && hints[0].Service != "" && !hints[0].isFile() && hints[0].Why != "" {
		remark += " (" + hints[0].Why + ")"
	}
	return callers, remark, rest
}

// withUnknownDatabase returns t, with the placeholder if it needs one. unfitted is from withHiddenStores.
func (u *update) withUnknownDatabase(t *topology.Topology, o *outline, unfitted []databaseHint) *topology.Topology {
	predatesQuestions := u.record.exists() && u.record.notes == nil
	hints := o.databaseHints(u.record.notes, u.record.services[unknownDatabase] != nil)
	for _, hint := range unfitted {
		if !slices.Contains(hints, hint) {
			hints = append(hints, hint)
		}
	}
	hints = append(hints, u.formerFileHints(o, hints)...)
	if hints == nil || predatesQuestions || !t.Platform.Counts() || t.Find(unknownDatabase) != nil {
		return t
	}
	t = renameCallees(t, nil)
	_, remark, questions := useHints(hints, t.Questions)
	t.Questions = questions
	for i := range t.Services {
		s := &t.Services[i]
		first := slices.IndexFunc(hints, func(h databaseHint) bool { return h.caller == o.nameOf(s.Name) })
		if first < 0 {
			continue
		}
		// The placeholder represents the hosts in its setting, so they get no question of their own.
		isReplaced := func(c topology.Call) bool { return c.Source == hints[first].Subject && t.Find(c.To) == nil }
		s.Calls = append(slices.DeleteFunc(s.Calls, isReplaced), topology.Call{To: unknownDatabase})
	}
	t.Services = append(t.Services,
		topology.Service{Name: unknownDatabase, Title: unknownDatabaseTitle, Instances: 1, External: true, Remark: remark})
	return t
}

// cloudWithUnknownDatabase returns c, with the placeholder if it needs one. last is the record of the last import.
func cloudWithUnknownDatabase(c *topology.Cloud, last *cloudRecord) *topology.Cloud {
	o := newCloudDrafter(c).outline()
	hints := o.databaseHints(last.notes, last.byName[unknownDatabase] != nil)
	if hints == nil || slices.ContainsFunc(c.Parts, func(p topology.Part) bool { return p.Name == unknownDatabase }) {
		return c
	}
	callers, remark, questions := useHints(hints, c.Questions)
	database := topology.Part{Name: unknownDatabase, Kind: topology.Hosted, Title: unknownDatabaseTitle, Remark: remark}
	cloud := *c
	cloud.Questions = questions
	cloud.Parts = slices.Clone(c.Parts)
	for i := range cloud.Parts {
		if p := &cloud.Parts[i]; slices.Contains(callers, o.nameOf(p.Name)) {
			p.Calls = append(slices.Clip(p.Calls), topology.Call{To: unknownDatabase})
			database.Region = cmp.Or(database.Region, p.Region)
		}
	}
	cloud.Parts = append(cloud.Parts, database)
	return &cloud
}

// hasUnknownDatabase reports whether the model has the placeholder, and the user has not given its availability.
func (u *update) hasUnknownDatabase() bool {
	b := u.find(unknownDatabase)
	return b != nil && b.words["managed"]
}

// askAboutUnknownDatabase asks what the placeholder represents. databases are those in the files.
func (in *inquiry) askAboutUnknownDatabase(text, service string, databases []string) {
	text += " Delete the param `managed` if your answer leaves it unused."
	q := &Question{Topic: AboutData, Text: text, callers: []string{service}}
	if len(databases) > 0 {
		q.Steps = []Step{{
			Action: "If it is in the files, delete " + unknownDatabase + ", and write in its place",
			Lines:  []string{"needs " + databases[0]},
		}}
	}
	q.Steps = append(q.Steps, Step{
		Action: "If you know the availability of " + unknownDatabase + ", replace its `availability managed`, as in",
		Lines:  []string{"availability " + exampleAvailability},
	})
	in.ask(q)
}
