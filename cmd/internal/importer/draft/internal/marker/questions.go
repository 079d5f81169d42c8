package marker

import "strings"

// UnreadFile begins the subject of a question about a file that could not be read.
const UnreadFile = "the file "

// WholeSystem takes the place of the name of a service in a marker.
const WholeSystem = "*"

// SplitQuestion returns the parts of the value of a [question] marker.
func SplitQuestion(m Marker) (topic Topic, service, rest string) {
	first, rest, _ := strings.Cut(m.Value, ", ")
	service, rest, _ = strings.Cut(rest, ", ")
	return Topic(first), service, rest
}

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
	AboutMail         Topic = "mail"         // whether a service that may only send mail is a hard dependency
	AboutAvailability Topic = "availability" // how available a placeholder is
	AboutAssumption   Topic = "assumption"   // whether an assumption is right
)
