package model

import (
	"cmp"
	"strings"
)

// This file builds and parses the names of generated parts, nodes and events. Stored results have only these strings,
// so they must not be reworded. All other code asks a Name for its fields.

const (
	// DetectionSuffix marks undetected failures among the causes of downtime, as in "db: not noticed".
	DetectionSuffix = ": not noticed"

	// DropsSuffix marks requests dropped during deploys among the causes of downtime, as in "shop: drops".
	DropsSuffix = ": drops"

	// RoutingPrefix begins the name of a generated standby. For example, the standby "requests of east" moves the
	// requests of the active member east to the other members.
	RoutingPrefix = RouteRole + roleSeparator

	// ModeSeparator joins the names of a service and of a failure that hits only some of its requests, as in
	// "shop: traffic spike". Such a failure is a cause of downtime with that name.
	ModeSeparator = ": "

	roleSeparator   = " of "
	windowSeparator = " over "
	waitingFor      = " waiting for " // between the two halves of the name of a WaitingEvent
)

// These are the values of Name.Role for generated standbys and members.
const (
	RouteRole  = "requests" // see Waiting.Route
	StartRole  = "start"    // it starts a component with `fails to start` on demand
	MemberRole = "member"   // it is in a pool, in place of the part that it is in; see Part.IsComponent
)

// A Name is the name of a part, a node, a target or an event, divided into the declared name and what nines has added.
type Name struct {
	Role       string // what was generated, as in "restore of db"; for the slot of a maintenance, that maintenance
	Declared   string // the full name in the model, such as "region[1].db"
	Window     string // of a target that counts only longer outages, as in "shop over 5m"
	Label      string // of a failure or of deploys, as in "shop: traffic spike"; it can be any text
	Drops      bool   // the requests that deploys or a maintenance drop
	Undetected bool   // the time until a failure is detected
}

// ParseName is the inverse of Name.String. The String of the result is always text.
func ParseName(text string) Name {
	var n Name
	text, n.Undetected = strings.CutSuffix(text, DetectionSuffix)
	text, n.Drops = strings.CutSuffix(text, DropsSuffix)
	// The label goes first, because it may contain the other separators.
	if before, label, _ := strings.Cut(text, ModeSeparator); label != "" {
		text = before
		n.Label = label
	}
	if before, window, _ := strings.Cut(text, windowSeparator); window != "" {
		text = before
		n.Window = window
	}
	// The name of a maintenance can have a role of its own, and so can the member of a route.
	end := strings.LastIndex(text, roleSeparator)
	if strings.HasPrefix(text, RoutingPrefix) {
		end = len(RouteRole)
	}
	if end > 0 {
		n.Role = text[:end]
		text = text[end+len(roleSeparator):]
	}
	n.Declared = text
	return n
}

// String returns the name as systems and stored results have it.
func (n Name) String() string {
	text := n.Declared
	if n.Role != "" {
		text = n.Role + roleSeparator + text
	}
	if n.Window != "" {
		text += windowSeparator + n.Window
	}
	if n.Label != "" {
		text += ModeSeparator + n.Label
	}
	if n.Drops {
		text += DropsSuffix
	}
	if n.Undetected {
		text += DetectionSuffix
	}
	return text
}

// Owner returns the name of the part, node or maintenance that n belongs to. It keeps only the role and the declared
// name, so the owner of "maintenance of db: drops" is "maintenance of db".
func (n Name) Owner() string { return Name{Role: n.Role, Declared: n.Declared}.String() }

// Subject returns e.Name without DetectionSuffix, as Cost.Subject does.
func (e Event) Subject() string { return strings.TrimSuffix(e.Name, DetectionSuffix) }

// Subject returns c.Name without DetectionSuffix. For example, the subject of both "db" and "db: not noticed" is "db".
func (c Cost) Subject() string { return Event{Name: c.Name}.Subject() }

// IsRoute reports whether n moves the requests of a member away from it (see Waiting.Route). A program can also mark
// such a standby by a name that begins with RoutingPrefix.
func (n *Node) IsRoute() bool {
	return n.Waiting != nil && n.Waiting.Route || strings.HasPrefix(n.Name, RoutingPrefix)
}

// MaintenanceOfSlot returns the name of a scheduled maintenance, given the name of one of its slots. For the slot
// "patching of db", the result is "patching". A name without " of " is returned unchanged.
func MaintenanceOfSlot(slot string) string {
	name, _, _ := strings.Cut(slot, roleSeparator)
	return name
}

// eventFormats maps an Event.Cause to the format of the event's identifier, in which %s is the event's name. For other
// causes, the identifier is just the name.
var eventFormats = map[string]string{
	ItselfCause:    "%s itself",
	DeploysCause:   "deploys of %s",
	TakeoverCause:  "takeover of %s",
	SharedCause:    "common cause among %s",
	ShockCause:     "shock of %s",
	LinkCause:      "link %s",
	PartitionCause: "partition of %s",
	MessagesCause:  "messages lost on %s",
	ErrorsCause:    "errors of %s",
	TimeoutCause:   "late answers of %s",
	DemandCause:    "more demand than %s can carry",
	RecoveryCause:  "recovery after %s",
}

// String returns the identifier of the event, such as "pg" or "deploys of api", followed by e.How if that is set.
// Programs read the identifier in stored results, so its wording must not change. Use Label to show an event to people.
func (e Event) String() string {
	if e.Cause == ModuleCause && e.How != "" { // e.How lists the failed components, so the name is not needed
		return e.How
	}
	name := e.Name
	if name == "" && e.Cause == DeploysCause { // the deploys of several services have no name
		return e.Cause
	}
	if format := eventFormats[e.Cause]; format != "" {
		name = strings.Replace(format, "%s", name, 1)
	}
	return strings.TrimSuffix(name+" "+e.How, " ")
}

// ParseEvent returns the Name and the Cause in the identifier of an event (see Event.String). The Cause is "" if the
// identifier does not show it. How is "lost" for an undetected failure. Any other How remains part of the Name.
func ParseEvent(identifier string) Event {
	e := Event{Name: identifier}
	if name, found := strings.CutSuffix(identifier, " lost"); found {
		e.Name = name
		e.How = "lost"
	}
	for cause, format := range eventFormats { // no prefix begins with another, so the order does not matter
		prefix, suffix, _ := strings.Cut(format, "%s")
		if name, found := strings.CutPrefix(e.Name, prefix); found && prefix != "" {
			e.Name = strings.TrimSuffix(name, suffix)
			e.Cause = cause
			return e
		}
	}
	if name, found := strings.CutSuffix(e.Name, " itself"); found {
		e.Name = name
		e.Cause = ItselfCause
	}
	return e
}

// eventKinds has the words that follow the name of an event in its label. Components and failure domains need none.
var eventKinds = map[string]string{
	ItselfCause:      "own failures",
	DeploysCause:     "bad deploys",
	TakeoverCause:    "failover time",
	SharedCause:      "common cause",
	ShockCause:       "shock",
	LinkCause:        "link failures",
	PartitionCause:   "network partitions",
	MaintenanceCause: "scheduled maintenance",
	MessagesCause:    "lost messages",
	ErrorsCause:      "random errors",
	TimeoutCause:     "timeouts",
	DemandCause:      "overload",
	CrewCause:        "waiting for a repairer",
	StartCause:       "waiting to start",

	RestoreCause:        "restore from backup",
	ColdStartCause:      "cold start",
	ReducedServiceCause: "reduced service",
}

// generatedPrefixes has, for each kind of cause, the words that precede a declared name in the name of a generated
// part or standby, as in "restore of db".
var generatedPrefixes = map[string][]string{
	RestoreCause:        {"restore of "},
	ColdStartCause:      {"cold start of "},
	ReducedServiceCause: {"reduced service of "},
	TakeoverCause:       {RoutingPrefix, StartRole + roleSeparator},
}

// Label returns the name of the event for people, as in "pg", "api (bad deploys)" or "web[1] (failed undetected)".
func (e Event) Label() string {
	detail := cmp.Or(e.Detail, e.How)
	if e.Cause == ModuleCause && detail != "" { // detail lists the failed components, so the name is not needed
		return detail
	}
	name, kind := e.NameAndKind()
	if service, title, found := strings.Cut(name, ModeSeparator); found && e.Cause == ItselfCause { // a failure with `hits`
		name = service
		kind = title
		if detail == title {
			detail = ""
		}
	}
	if kind != "" && detail != "" {
		kind += ", "
	}
	description := kind + detail
	unnamed := name == "" || (name == "maintenance" && e.Cause == MaintenanceCause) // the model gives it no name
	switch {
	case description == "":
		return name
	case unnamed:
		return description
	}
	return name + " (" + description + ")"
}

// NameAndKind returns the two halves of the label of e, as in "api" and "bad deploys". The kind is "" for a component
// or a failure domain. A generated part, such as the timer of a restore, gets the name of its declaration.
func (e Event) NameAndKind() (name, kind string) {
	// These kinds have no Cause of their own. A suffix of the name marks them.
	if name, found := strings.CutSuffix(e.Name, DetectionSuffix); found {
		return name, "detection time"
	}
	if e.Cause == ItselfCause { // the rest of the name is a label, which can be any text
		return e.Name, eventKinds[e.Cause]
	}
	if name, found := strings.CutSuffix(e.Name, DropsSuffix); found {
		return name, "requests dropped by deploys"
	}
	if name, found := strings.CutSuffix(e.Name, ", in part"); found { // of a dependency with `tolerates`
		return name, "partial outages"
	}
	if e.Cause == RecoveryCause {
		withoutHow := Event{Name: e.Name, Cause: e.Cause}
		return withoutHow.String(), "" // "recovery after db"
	}
	if name, dependency, found := strings.Cut(e.Name, waitingFor); found && e.Cause == StartCause {
		return name, "waiting for " + dependency
	}
	if e.Cause == MaintenanceCause {
		return withoutRepeatedOwner(e.Name), eventKinds[e.Cause]
	}
	name = e.Name
	for _, prefix := range generatedPrefixes[e.Cause] {
		name = strings.TrimPrefix(name, prefix)
	}
	return name, eventKinds[e.Cause]
}

// withoutRepeatedOwner shortens "maintenance of db of db" to "maintenance of db". A maintenance that is declared inside
// db has the name "maintenance of db". Its event appends " of db" again, to say which part is out of service.
func withoutRepeatedOwner(name string) string {
	last := strings.LastIndex(name, " of ")
	if last < 0 {
		return name
	}
	maintenance, ofPart := name[:last], name[last:] // "maintenance of db" and " of db"
	if strings.HasSuffix(maintenance, ofPart) {
		return maintenance
	}
	// A copy of a service has a longer name than its declaration, as in "maintenance of cell of saas.cell[1]".
	work, owner, found := strings.Cut(maintenance, " of ")
	if found && strings.Contains("."+Unindexed(name[last+len(" of "):])+".", "."+owner+".") {
		return work + ofPart
	}
	return name
}

// withoutLabel removes a label from each name in a list such as "api: bad config and web: bad config".
func withoutLabel(names, label string) string {
	return strings.ReplaceAll(names, ModeSeparator+label, "")
}
