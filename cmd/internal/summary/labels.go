package summary

import (
	"cmp"
	"fmt"
	"regexp"
	"strings"

	"nines/cmd/internal/judge"
	"nines/cmd/internal/words/lists"
	"nines/model"
)

// This file decides what every output calls a service, a component, an event and a cause of downtime.

// A label has the pieces of a text such as "RDS × 2 (orders, failover time)". All may be missing.
type label struct {
	subject string // the title, or else the name
	copies  int
	name    string // set if the title alone is ambiguous
	kind    string
	replica string // the name of a replica that the subject numbers, for a column that is too narrow for the subject
}

func (l label) String() string {
	subject := l.subject
	if l.copies > 1 {
		subject = fmt.Sprintf("%s × %d", subject, l.copies)
	}
	detail := commaList(l.name, l.kind)
	if subject == "" {
		return detail
	}
	return judge.WithDetail(subject, detail)
}

// commaList joins the items that are not empty.
func commaList(items ...string) string {
	return strings.Join(lists.Filter(items, func(item string) bool { return item != "" }), ", ")
}

// Label returns the title of a service, component or failure domain, or its name if it has no title. The name follows
// a title that something else has too, as in "RDS (orders)" or, for a copy, "Zone (az[2])". A replica has its number
// instead, as in "Controller 2" or "Pod 2 in Storefront", and all replicas are "Pod in Storefront".
func (n *Names) Label(name string) string { return n.labelOf(name, "").String() }

// Phrase is like Label, for a sentence. It quotes a title of several words, which could be read as part of the sentence.
func (n *Names) Phrase(name string) string {
	l := n.labelOf(name, "")
	if l.subject != name && strings.Contains(l.subject, " ") {
		l.subject = "“" + l.subject + "”"
	}
	return l.String()
}

// NameAndTitle returns a heading for a service whose name the reader may have to type, as in "shop (Browse and buy)".
// A title that only repeats the name stands alone.
func NameAndTitle(name, title string) string {
	if strings.EqualFold(name, title) {
		return title
	}
	return judge.WithDetail(name, title)
}

// anyIndex matches the index of a copy, and those of several, such as [1..3] or [1,4].
var anyIndex = regexp.MustCompile(`\[[\d.,]+\]`)

// oneReplica matches a name such as control.cpu[2], and captures its owner and its number.
var oneReplica = regexp.MustCompile(`^([^\[]+)\.[^.\[]+\[(\d+)\]$`)

// takesNumber reports whether a number can follow a title. It cannot follow "Postgres 16" or "Shop: config".
func takesNumber(title string) bool {
	return strings.TrimRight(title, "0123456789") == title && model.ParseName(title).Label == ""
}

// labelOf returns the label for a declared or generated name. If title is "", it looks the title up.
func (n *Names) labelOf(name, title string) label {
	name = poolName(name)
	parsed := model.ParseName(name)
	if stem := strings.TrimSuffix(parsed.Declared, "[1]"); n.isSole[stem] {
		parsed.Declared = stem
		name = parsed.String()
	}
	declared := parsed.Declared
	general := anyIndex.ReplaceAllString(declared, "")
	if title == "" {
		title = n.titles[general]
	} else {
		parsed.Label = "" // The given title includes it.
	}
	isCopy := general != declared
	repeatsName := strings.EqualFold(title, general)
	if title == "" || isCopy && repeatsName {
		return label{subject: name}
	}
	if match := oneReplica.FindStringSubmatch(declared); match != nil && takesNumber(title) {
		parsed.Declared = title + " " + match[2]
		if n.isShared(general, title) {
			parsed.Declared += " in " + n.Label(match[1])
		}
		return label{subject: parsed.String(), replica: declared}
	}
	if owner := ownerOf(declared); !isCopy && owner != "" && n.isShared(general, title) && n.isOnlyIn(owner, title) {
		parsed.Declared = title + " in " + n.Label(owner)
		return label{subject: parsed.String()}
	}
	parsed.Declared = title
	l := label{subject: parsed.String()}
	if isCopy || n.isShared(general, title) && !repeatsName {
		l.name = declared
	}
	return l
}

// poolName names a group without a name of its own after its replicas, so that "(api.pod[1], api.pod[2])" becomes
// "api.pod". Any other name is unchanged. Stored results have only that text of [model.System.NameOf].
func poolName(name string) string {
	list, isGroup := strings.CutPrefix(name, "(")
	if !isGroup {
		return name
	}
	var members []model.Cost
	for member := range strings.SplitSeq(strings.TrimSuffix(list, ")"), ", ") {
		if member != "..." {
			members = append(members, model.Cost{Name: member})
		}
	}
	if len(lists.UniqueBy(members, func(c model.Cost) string { return model.Unindexed(c.Name) })) != 1 {
		return name
	}
	return judge.CommonName(members)
}

// ShownFix is like Fix, whose wording is fixed because stored results contain it. It also names a pool after its replicas.
func (n *Names) ShownFix(fix model.Improvement) model.Improvement {
	if fix.Change == model.Retry {
		fix.Subject.Name = poolName(fix.Subject.Name)
	}
	return n.Fix(fix)
}

// ownerOf returns the service or group in a name such as "web.pod", or "".
func ownerOf(name string) string { return name[:max(0, strings.LastIndexByte(name, '.'))] }

// isOnlyIn reports whether no more than one member of owner has the title.
func (n *Names) isOnlyIn(owner, title string) bool {
	members := 0
	for name := range n.all[title] {
		if name == owner || ownerOf(name) == owner {
			members++
		}
	}
	return members <= 1
}

// Event labels a failure, as in "Shop API (bad deploys)" or "Web server (web[1], failed undetected)".
func (n *Names) Event(e model.Event) string {
	detail := cmp.Or(e.Detail, e.How)
	if e.Cause == model.ModuleCause { // its name or its detail lists the components
		return e.Label()
	}
	name, kind := e.NameAndKind()
	switch parsed := model.ParseName(name); {
	case e.Cause == model.ItselfCause && parsed.Label != "": // a failure with `hits`
		name = parsed.Owner()
		kind = parsed.Label
	case e.Cause == model.MaintenanceCause && parsed.Role == judge.UnnamedMaintenance:
		name = parsed.Declared
	}
	l := n.subjectOf(e, name)
	l.kind = commaList(lists.Unique([]string{kind, detail})...)
	return l.String()
}

// subjectOf returns the label of what fails in e, without the kind. name is its name, or that of several copies.
func (n *Names) subjectOf(e model.Event, name string) label {
	parsed := model.ParseName(e.Name)
	switch title := model.ParseName(e.Title); {
	case e.Cause == model.MaintenanceCause && name == judge.UnnamedMaintenance:
		return label{}
	case e.Cause == model.MaintenanceCause:
		return n.labelOf(name, "")
	case e.Cause == model.RecoveryCause:
		recovery := model.ParseEvent(name)
		l := n.labelOf(recovery.Name, e.Title)
		recovery.Name = l.subject
		l.subject = recovery.String()
		return l
	case e.Cause == model.DeploysCause && title.Label != "" && title.Declared == parsed.Declared:
		// The deploys have a label, but their service has no title.
		return label{subject: model.Name{Declared: name, Label: title.Label}.String()}
	case e.Cause == model.ItselfCause && model.ParseName(name).Label == "":
		// The title of a failure with `hits` ends with its label, which becomes the kind.
		return n.labelOf(name, strings.TrimSuffix(e.Title, model.Name{Label: parsed.Label}.String()))
	}
	return n.labelOf(name, e.Title)
}

// Cause labels a row of causes, as in "Shop API (bad deploys)", "Web server × 3" or "Bad deploys of 5 services".
func (n *Names) Cause(c judge.Cause) string {
	return n.CauseWithin(c, func(text string) string { return text })
}

// CauseWithin is like Cause, for a narrow column. shorten cuts a title or a name that is too wide.
func (n *Names) CauseWithin(c judge.Cause, shorten func(string) string) string {
	l := n.causeLabel(c)
	switch whole := judge.WithDetail(l.subject, l.name); {
	case c.IsWholeKind():
		l.subject = strings.ToUpper(l.subject[:1]) + l.subject[1:]
	case l.name != "" && shorten(whole) != whole: // Only the name tells the rows apart.
		l.subject = shorten(l.name)
		l.name = ""
	case l.replica != "" && shorten(whole) != whole: // The number would be cut off.
		l.subject = shorten(l.replica)
	default:
		l.subject = shorten(l.subject)
	}
	return l.String()
}

// CausePhrase is like Cause, for the middle of a sentence.
func (n *Names) CausePhrase(c judge.Cause) string { return n.causeLabel(c).String() }

func (n *Names) causeLabel(c judge.Cause) label {
	switch {
	case c.IsUnranked && len(c.Entries) > 1:
		return label{subject: c.Name(), kind: c.Kind()}
	case c.IsWholeKind():
		return kindLabel(c)
	}
	e := model.Event{Name: c.Cost.Name, Title: c.Title, Cause: c.Cause}
	if len(lists.UniqueBy(c.Entries, judge.DeploysLabel)) > 1 {
		e.Title = ""
	}
	var l label
	switch copies := lists.UniqueBy(c.Entries, judge.CauseName); {
	case c.Cause == model.MaintenanceCause && c.Name() == judge.UnnamedMaintenance && !c.Own:
		l = n.maintained(c)
	case c.Cause == model.MaintenanceCause:
		l = n.subjectOf(e, c.Name())
	case len(copies) <= 1:
		l = n.subjectOf(e, judge.CauseName(c.Cost))
	case c.IsSubset:
		l = n.subjectOf(e, judge.SubsetName(copies))
	default:
		l = n.subjectOf(e, judge.CommonName(copies))
		if !c.IsUncounted {
			l.copies = len(copies)
		}
	}
	l.kind = c.Kind()
	if c.Cause == model.TakeoverCause && c.Modes == nil && n.MayNotSwitch(c.Cost.Name) {
		l.kind += " and failed failovers"
	}
	return l
}

// maintained labels the dependencies whose unnamed maintenance is the cause c.
func (n *Names) maintained(c judge.Cause) label {
	const maxNames = 2
	var owners []string
	for _, entry := range c.Entries {
		owners = append(owners, n.Label(model.Unindexed(model.ParseName(entry.Name).Declared)))
	}
	return label{subject: lists.And(lists.Few(lists.Unique(owners), maxNames))}
}

// kindLabel labels a row for all causes of one kind. The copies of a declaration count once.
func kindLabel(c judge.Cause) label {
	counted := fmt.Sprintf("%d %s", c.Declarations(), c.CountedNoun())
	kind := c.Kind()
	switch {
	case c.Mode() != "" || c.Cause == model.StartCause: // These kinds need not be nouns.
		return label{subject: counted, kind: kind}
	case c.Cause == model.LinkCause:
		kind = "failures"
	}
	return label{subject: kind + " of " + counted}
}

// Others labels the row that adds up count rows.
func Others(count int) string {
	if count == 1 {
		return "1 other"
	}
	return fmt.Sprintf("%d others", count)
}

// BareTitle returns the title of a declaration or of its copies, or "". It is for a box whose frame tells it apart.
func (n *Names) BareTitle(name string) string { return n.titles[anyIndex.ReplaceAllString(name, "")] }

// InputName returns the name of an uncertain input for people. A bare range is named after its declaration and its
// clause, as in "db: repair". In the declaration of a param, no clause follows the colon.
func InputName(p model.Param) string { return strings.TrimSuffix(p.Declared, ":") }
