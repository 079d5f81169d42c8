package draft

import (
	"strings"

	"nines/dsl/internal/markers"
)

// A marker is the machine-readable part of a generated comment, written as [tag] or [tag: value]. The text around it is
// for people and may be reworded freely. Tags are a file format and must never change.
//
// Comments written before markers existed are translated in legacy.go.
type marker struct {
	tag   string
	value string
}

// These tags begin a comment.
const (
	tagRecord       = markers.Record      // starts the list of what the last import found; the value is the kind of files
	tagSettings     = markers.Settings    // the value is a service and its settings at the last import; see settings.go
	tagNotModeled   = "not-modeled"       // the value is a host that is called, but that the files do not define
	tagUnknownCalls = "unknown-calls"     // the value lists the services whose calls the files do not show
	tagEntry        = markers.Entry       // the service receives user traffic; or the value gets the headline
	tagUnconfirmed  = markers.Unconfirmed // the dependency may not be real
	tagObserved     = "observed"          // call counts from traces
	tagSLA          = markers.SLA         // the range of a param starts at an SLA; the value is its key in the catalog
	tagProvider     = markers.Provider    // only the cloud provider can shorten the time in this param
	tagAdvice       = markers.Advice      // a setting in the files, and its effect on the model; see package advice
)

// These tags end a comment, and say where its line came from.
const (
	tagGuess    = markers.Guess    // a default without evidence
	tagSource   = "source"         // a default; the value is its source
	tagImported = "imported"       // a clause that an update removes when the files no longer call for it
	tagMeasured = markers.Measured // a value fitted to incidents
)

// String returns m as it appears in a comment: "[tag: value]", or "[tag]" if it has no value. Square brackets in the
// value become parentheses.
func (m marker) String() string {
	if m.value == "" {
		return "[" + m.tag + "]"
	}
	return "[" + m.tag + ": " + strings.NewReplacer("[", "(", "]", ")").Replace(m.value) + "]"
}

// prefixComment returns a comment that begins with m: "# [tag] text".
func (m marker) prefixComment(text string) string { return "# " + m.String() + " " + text }

// suffixComment returns a comment that ends with m: "# text [tag]".
func (m marker) suffixComment(text string) string { return "# " + text + " " + m.String() }

// leadingMarker returns the marker at the start of a comment, or the zero marker if there is none. It also recognizes
// generated comments from releases without markers, and returns the equivalent marker.
func leadingMarker(comment string) marker {
	m := markers.Leading(comment)
	hasValue := m.Value != "" && !strings.Contains(m.Value, "[") && strings.HasPrefix(comment, "# ["+m.Tag+": "+m.Value+"]")
	if hasValue || m.Tag != "" && strings.HasPrefix(comment, "# ["+m.Tag+"]") { // Any other form is the user's own.
		return marker{tag: m.Tag, value: m.Value}
	}
	return legacyLeadingMarker(comment)
}

// textAfterMarker returns the rest of a comment that begins with a marker.
func textAfterMarker(comment string) string {
	_, text, _ := strings.Cut(comment, "]")
	return text
}

// trailingMarker splits a comment into its text and the marker at its end. Both are zero if there is no marker. It also
// recognizes generated comments from releases without markers, and returns the equivalent text and marker.
func trailingMarker(comment string) (text string, _ marker) {
	for _, m := range markers.All(comment) {
		last := marker{tag: m.Tag, value: m.Value}
		text = strings.TrimSuffix(strings.TrimPrefix(m.Before, "# "), " ")
		if last.suffixComment(text) == comment {
			return text, last
		}
	}
	return legacyTrailingMarker(comment)
}

// isDefault reports whether m is [guess], [source] or [imported]. These mark a line that still has the value that the
// import gave it.
func (m marker) isDefault() bool {
	return m.tag == tagGuess || m.tag == tagSource || m.tag == tagImported
}

// countsAsMention reports whether a service name in the comment shows that the model's author knows about the service.
// It returns false for the comments in which an import lists services by itself.
func countsAsMention(comment string) bool {
	switch leadingMarker(comment).tag {
	case tagSettings, tagNotModeled, tagUnknownCalls, tagEntry, tagUnconfirmed, tagAdvice,
		tagPublic, tagQuestion, tagIgnored:
		return false
	}
	return true
}

// lineKey normalizes a line for comparison with a generated line. It collapses spaces, and drops the text of a comment
// that marks a default. A line therefore keeps its key if it is realigned or if that comment is reworded.
// It gets a different key if the user edits its code or replaces its comment.
func lineKey(line string) string {
	line = strings.Join(strings.Fields(line), " ")
	code, comment, _ := strings.Cut(line, "#")
	if _, m := trailingMarker("#" + comment); m.isDefault() {
		return code + "#"
	}
	return line
}
