package history

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math"
	"slices"
	"strconv"
	"time"
	"unicode/utf8"

	"nines/model"
)

// A promResponse is the answer of the Prometheus HTTP API to /api/v1/query_range.
type promResponse struct {
	Status, Error string
	Warnings      []string
	IsPartial     bool // from a cluster of VictoriaMetrics
	Data          struct {
		ResultType string
		Result     json.RawMessage
	}
}

// A promSeries is one series of a range query. Each value is a Unix time and a number in a string.
type promSeries struct {
	Values []json.RawMessage
}

// A promPoint is a value of a series, with the offset of its text in the file.
type promPoint struct {
	time   float64 // the Unix time in milliseconds
	share  float64 // the share of requests that failed, or NaN if there were no requests
	offset int
}

// errorRatioQuery is an example of a suitable query. A counter of errors may not exist until the first error. Without
// `or vector(0)`, the ratio then has no points for the times at which the service was healthy.
const errorRatioQuery = "(sum(rate(errors[2m])) or vector(0)) / sum(rate(requests[2m]))"

// queryHelp is the help text for a file that is not the result of a suitable query.
const queryHelp = "Save the response of /api/v1/query_range for an error ratio, " +
	"such as the query " + errorRatioQuery + "."

// readPrometheus parses the results of range queries for an error ratio. It infers the step of the queries from the
// distances between the points. With a step of one minute, each point describes the minute that ends at its time. The
// result is meaningless if an error was reported.
func (r *seriesReader) readPrometheus(text []byte) *Series {
	r.serverWarnings = map[string]bool{}
	points := r.readPoints(text)
	if r.Failed {
		return nil
	}
	slices.SortStableFunc(points, func(a, b promPoint) int { return cmp.Compare(a.time, b.time) })
	var distances []float64
	for i := 1; i < len(points) && !r.Full(); i++ { // Full means that the limit on errors is reached
		a, b := points[i-1], points[i]
		if b.time > a.time {
			distances = append(distances, b.time-a.time)
		} else if cmp.Compare(a.share, b.share) != 0 { // unlike !=, this treats two NaNs as equal
			r.invalid(r.position(text, b.offset), "Use the same query for all results in the file.",
				"The file has two different values for the time %.0f.", b.time/1000)
		}
	}
	points = slices.CompactFunc(points, func(a, b promPoint) bool { return a.time == b.time })
	points = slices.DeleteFunc(points, func(p promPoint) bool { return math.IsNaN(p.share) }) // there were no requests
	if len(points) == 0 || distances == nil {
		r.invalid(model.Pos{File: r.file},
			"Query a period in which the service had requests, and make the window of `rate` at least twice "+
				"the scrape interval.",
			"The series needs at least two points, and one of them must be a number.")
		return nil
	}
	// Gaps make some distances longer than the step, and the joints between results can make a few shorter. So take
	// the 10th percentile of the distances as the step.
	slices.Sort(distances)
	step := distances[len(distances)/10]
	r.reportGaps(distances, step)
	return r.seriesOf(points, step)
}

// reportGaps warns if points are missing, and says for how much of the period. A point that is NaN is not missing,
// because it shows that there were no requests.
func (r *seriesReader) reportGaps(distances []float64, step float64) {
	const leastGap = 1.5 // in steps; a shorter distance is a joint between two results
	period := step
	missing := 0.0
	for _, distance := range distances {
		period += distance
		if distance >= leastGap*step {
			missing += distance - step
		}
	}
	if missing == 0 {
		return
	}
	r.Report(model.Warning, "W169", model.Pos{File: r.file},
		"If the gaps are times without errors, query `"+errorRatioQuery+"`.",
		"The series has no data for %s of the time from its first point to its last. The results leave out these gaps.",
		roughPercent(missing/period))
}

// roughPercent formats a share that is neither 0 nor 1.
func roughPercent(share float64) string {
	switch text := fmt.Sprintf("%.0f %%", 100*share); text {
	case "0 %":
		return "less than 1 %"
	case "100 %":
		return "more than 99 %"
	default:
		return text
	}
}

// readPoints returns the points of all query results in text. A file can hold several results one after another,
// because Prometheus limits the points of each. It stops at the first error, which it reports.
func (r *seriesReader) readPoints(text []byte) []promPoint {
	var points []promPoint
	in := json.NewDecoder(bytes.NewReader(text))
	for !r.Failed {
		start := int(in.InputOffset())
		var document json.RawMessage
		err := in.Decode(&document)
		if err == io.EOF {
			break
		}
		if err != nil {
			at := r.position(text, syntaxErrorOffset(text, start))
			r.invalid(at, queryHelp, "The file is not valid JSON: %v.", err)
			break
		}
		offset := int(in.InputOffset()) - len(document)
		points = r.appendPoints(points, text, offset, document)
	}
	return points
}

// syntaxErrorOffset returns the offset in text of the first JSON syntax error from start on, or len(text) if it finds
// none.
func syntaxErrorOffset(text []byte, start int) int {
	err := json.Unmarshal(text[start:], new(any))
	if invalid, ok := errors.AsType[*json.SyntaxError](err); ok {
		return start + max(0, int(invalid.Offset)-1) // Offset includes the offending byte
	}
	return len(text)
}

// seriesOf converts the points of a Prometheus error ratio to a Series with one sample for each point. A sample ends
// at its point's time, and starts one step earlier, but not before the previous point. The points' times and step are
// in milliseconds.
func (r *seriesReader) seriesOf(points []promPoint, step float64) *Series {
	origin := points[0].time - step
	s := &Series{Origin: time.UnixMilli(int64(origin)).UTC()}
	previous := origin
	for _, p := range points {
		start := max(previous, p.time-step)
		s.Samples = append(s.Samples, Sample{
			Start:  (start - origin) / 1000,
			End:    (p.time - origin) / 1000,
			Failed: p.share,
		})
		previous = p.time
	}
	return s
}

// decodeSeries returns the series in one JSON document, which begins at an offset of text. The document is a response
// of the HTTP API, or the bare list of series that promtool prints. If it is neither, or if it is an error response,
// decodeSeries reports that and ok is false.
func (r *seriesReader) decodeSeries(text []byte, offset int, document []byte) (all []promSeries, ok bool) {
	const notRangeQuery = "This JSON is not the result of a Prometheus range query."
	list := document
	if isResponse := document[0] != '['; isResponse {
		var response promResponse
		err := json.Unmarshal(document, &response)
		switch {
		case err == nil && response.Status == "error":
			r.invalid(r.position(text, offset), "Correct the query, and save its result again.",
				"The file holds an error from Prometheus: %s.", response.Error)
			return nil, false
		case err != nil || response.Data.ResultType != "matrix":
			r.invalid(r.position(text, offset), queryHelp, notRangeQuery)
			return nil, false
		}
		r.reportWarnings(response.Warnings)
		if response.IsPartial {
			r.reportWarnings([]string{"some storage nodes did not answer (isPartial)"})
		}
		list = response.Data.Result
	}
	if err := json.Unmarshal(list, &all); err != nil {
		r.invalid(r.position(text, offset), queryHelp, notRangeQuery)
		return nil, false
	}
	return all, true
}

// reportWarnings passes on the warnings of a response, unless an earlier response had them too.
func (r *seriesReader) reportWarnings(warnings []string) {
	for _, warning := range warnings {
		if !r.serverWarnings[warning] {
			r.serverWarnings[warning] = true
			r.Report(model.Warning, "W160", model.Pos{File: r.file}, "Run the query again when the server has all its data.",
				"The series may be incomplete, because the server warned: %.300s.", warning)
		}
	}
}

// appendPoints appends the points of one JSON document, which begins at an offset of text. If the document is invalid
// or has several series, it reports an error and returns nil.
func (r *seriesReader) appendPoints(points []promPoint, text []byte, offset int, document []byte) []promPoint {
	all, ok := r.decodeSeries(text, offset, document)
	if !ok {
		return nil
	}
	if len(all) > 1 {
		r.invalid(r.position(text, offset), "Add up the series with `sum(...)` before you divide them.",
			"The result has %d series, but it must have one.", len(all))
		return nil
	}
	for _, series := range all {
		for _, value := range series.Values {
			offset += max(0, bytes.Index(text[offset:], value)) // find the value in the file, for error positions
			p, problem := parsePoint(value)
			if problem != "" {
				r.invalid(r.position(text, offset), queryHelp, "%s", problem)
				return nil
			}
			p.offset = offset
			points = append(points, p)
		}
	}
	return points
}

// parsePoint parses a value such as [1767225600, "0.01"]. If it is invalid, problem is a sentence that says why.
func parsePoint(value []byte) (p promPoint, problem string) {
	const maxUnixTime = 7e9 // in the 2190s
	const maxShare = 1.001  // a ratio of two rates can exceed 1 slightly
	inner := bytes.TrimSuffix(bytes.TrimPrefix(value, []byte("[")), []byte("]"))
	timeText, shareText, _ := bytes.Cut(inner, []byte(","))
	seconds, timeErr := strconv.ParseFloat(string(bytes.TrimSpace(timeText)), 64)
	share, shareErr := strconv.ParseFloat(string(bytes.Trim(shareText, "\" \t\r\n")), 64)
	validTime := timeErr == nil && seconds >= 0 && seconds < maxUnixTime
	switch {
	case !validTime || shareErr != nil:
		return p, "This value is not a Unix time with a number."
	case share < 0 || share > maxShare:
		return p, "This value is not an error ratio, which is from 0 to 1."
	}
	return promPoint{time: math.Round(1000 * seconds), share: min(share, 1)}, ""
}

// position returns the position of a byte of the file.
func (r *seriesReader) position(text []byte, offset int) model.Pos {
	before := text[:min(offset, len(text))]
	line := before[bytes.LastIndexByte(before, '\n')+1:]
	return model.Pos{File: r.file, Line: 1 + bytes.Count(before, []byte("\n")), Column: 1 + utf8.RuneCount(line)}
}
