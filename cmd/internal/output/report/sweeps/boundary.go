package sweeps

import (
	"fmt"
	"math"
	"strconv"

	"nines/cmd/internal/words/quantity"
	"nines/cmd/internal/words/safe"
)

// A Boundary is where the verdict on a service flips, between two neighboring points of a sweep over one param.
type Boundary struct {
	Name   string     `json:"name"`            // the name of the service or system
	Met    ParamValue `json:"met"`             // the boundary: the closest value found at which it meets all its requirements
	Missed ParamValue `json:"missed"`          // the closest value found at which it misses one
	Rough  bool       `json:"rough,omitempty"` // true if the search stopped early, at an undecided verdict, an invalid value or its limit on work
}

// A ParamValue is one value of a varied param.
type ParamValue struct {
	Value   float64 `json:"value"`   // in base units (such as seconds)
	Written string  `json:"written"` // as text, for --set
}

// isOfCounts reports whether b lies between neighboring whole numbers.
func (b Boundary) isOfCounts() bool {
	_, err := strconv.Atoi(b.Met.Written)
	return err == nil && math.Abs(b.Met.Value-b.Missed.Value) == 1
}

// boundaryLines returns a sentence for each of the first boundaries, or for all if the table has all services.
func (s *Sweep) boundaryLines() (lines []string) {
	const maxLines = 4
	names := s.pooled().Names()
	for i, b := range s.Boundaries {
		if i == maxLines && !s.Complete && s.System != nil {
			more := len(s.Boundaries) - i
			return append(lines, quantity.Plural(more, "1 more boundary: see --all", "%d more boundaries: see --all"))
		}
		form := "%s meets its %s from %s = %s (missed at %s)."
		switch {
		case b.Rough:
			form = "%s stops meeting its %s somewhere between %s = %s and %s."
		case b.isOfCounts(): // A quorum of 5 can pass where those of 4 and 6 do not.
			form = "%s meets its %s with %s = %s, but not with %s."
		case b.Met.Value < b.Missed.Value:
			form = "%s meets its %s up to %s = %s (missed at %s)."
		}
		goal := s.Points[0].verdictOn(b.Name).goal()
		line := fmt.Sprintf(form, names.Phrase(b.Name), goal, s.Varied[0].Name, b.Met.Written, b.Missed.Written)
		lines = append(lines, safe.Text(line))
	}
	return lines
}
