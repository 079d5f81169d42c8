package slo

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"nines/cmd/internal/importer/table"
	"nines/cmd/internal/importer/yaml"
)

// This file finds the signs that an SLO counts slow requests as failed. A sure sign leaves it unchecked. A hint only keeps
// it from passing, because a service that misses a target for its successes misses it for its fast successes too.

// bucketMatcher matches the PromQL that selects a bucket of a histogram, or a part of a native histogram.
var bucketMatcher = regexp.MustCompile(`[{,]\s*le\s*=|histogram_(fraction|quantile)`)

// allRequests matches the PromQL that selects the last bucket of a histogram, which counts every request.
var allRequests = regexp.MustCompile(`\ble\s*=~?\s*["']\\*\+?Inf["']`)

// isLatency reports whether an SLO seems to measure latency, given its indicator and its names. The word "duration"
// proves nothing, because the count of a histogram of durations is also the number of requests.
func isLatency(indicator *yaml.Node, names ...string) bool {
	return strings.Contains(strings.ToLower(strings.Join(names, " ")), "latency") ||
		bucketMatcher.MatchString(allRequests.ReplaceAllString(allText(indicator), ""))
}

const (
	comparingWords = `over|under|above|below|within|than`
	longerUnits    = `ms|secs?|seconds?`
)

var (
	// speedInName matches the words of a name that suggest a time limit.
	speedInName = regexp.MustCompile(`\b(?:latenc(?:y|ies)|duration|slow\w*|fast(?:er)?|quick(?:ly)?|speed|delay|lag|apdex|` +
		`ttfb|[fl]cp|responsive(?:ness)?|timel(?:y|iness)|p (?:50|75|9\d+)|` +
		`(?:load|loading|response|processing|render|wait|request) ?times?|time to)\b`)
	// limitInName matches a time in a name as it is written. A number at the end of a word belongs to that word, as in `k8s`
	// and `v2-s3`, unless the word compares or a longer unit follows at once.
	limitInName = regexp.MustCompile(`(?i:(?:^|[^a-z\d]|` + comparingWords + `)\d+[-_ .]?(?:s|` + longerUnits + `)|` +
		`\d(?:` + longerUnits + `))(?:[^a-z\d]|$)`)
	// timeInWords matches the words of such a time.
	timeInWords = regexp.MustCompile(`\d (?:s|` + longerUnits + `) `)
	// speedInMetric matches the words of a metric that counts slow or fast requests, or that adds up their times.
	speedInMetric = regexp.MustCompile(`\b(?:slow(?:er)?|fast(?:er)?|apdex|\d+ (?:ms|millis\w*)|` +
		`(?:` + comparingWords + `) \d+ (?:s|secs?|seconds?)|(?:latency|duration|ms|\w*seconds) sum)\b`)
	// histogramEnd matches the last word of a histogram of times, or of its series that counts all requests.
	histogramEnd = regexp.MustCompile(`\b(?:latency|ms|us|ns|millis|secs?|\w*seconds|histogram|count|bucket) $`)
	// speedInLabel matches the words of a label that sorts requests by their times.
	speedInLabel = regexp.MustCompile(`\b(?:latency|duration|response time)\b`)
	// limitInText matches a time limit in a sentence. Its groups are the number and the unit.
	limitInText = regexp.MustCompile(`(?i)(?:\b(?:within|under|below|(?:less|faster|slower|longer) than)|<=?)\s*` +
		`(\d*\.?\d+)\s*(?:(ms|msecs?|millis\w*)|s|secs?|seconds?)\b`)
	// otherNumber matches what only looks like such a limit: an error budget, or a class of HTTP statuses.
	otherNumber = regexp.MustCompile(`(?i)\b(?:responses|status(?:es)?|codes)\s+below\s+[45]00s\b|` +
		`\d\s*(?:s|secs?|seconds?)\s+(?:of\s+)?(?:downtime|outage|unavailab)|` +
		`\b(?:down(?:\s+for)?\s+|(?:downtime|unavailable|error budget):?\s+(?:(?:for|of|is|stays?|must|should|be|per \w+)\s+)*)` +
		`(?:under|below|less than|<=?)`)
	// verbWithDown matches a "down" that does not mean an outage.
	verbWithDown = regexp.MustCompile(`(?i)\b(?:slow|drill|drop|scroll|scal)\w*[\s-]+down\b`)
	// identifier matches the name of a metric, a label or a function.
	identifier = regexp.MustCompile(`\b[A-Za-z_][\w.]*`)
	// thresholdQuery matches Datadog's count of the values of a distribution below or above a limit.
	thresholdQuery = regexp.MustCompile(`\bcount\(\s*v\s*:`)
	// labelValue matches the value in a label matcher, which can be any name.
	labelValue = regexp.MustCompile(`[=~]\s*(?:"[^"]*"|'[^']*')|\w:[\w.-]+\s*[,}]`)
	// comparison matches a name that is compared with a number, as in `wait_seconds{job="a"} < bool 2` or `@time:<5ms`. Its
	// groups are the name, the number and any unit.
	comparison = regexp.MustCompile(`([\w.]+)(?:\{[^{}]*\}|\[[^\]]*\]|[\s):'"])*` +
		`(?:[<>]=?|(?i:between\s+[\d.]+\s+and))\s*(?:bool\s+)?(\d*\.?\d+)(m?s\b)?`)
)

// timeUnits has the words that make a name that of a time, with the unit that they imply, if any.
var timeUnits = map[string]string{
	"ms": "ms", "millis": "ms", "milliseconds": "ms", "sec": "s", "secs": "s", "seconds": "s",
	"latency": "", "duration": "", "time": "", "elapsed": "", "took": "", "delay": "", "lag": "", "ttfb": "", "rtt": "",
}

// findTimeLimit sets s.timeHint and s.timeLimit from the indicator, the description and the names of an SLO.
func (s *SLO) findTimeLimit(indicator *yaml.Node, description string, otherNames ...string) {
	query := allRequests.ReplaceAllString(allText(indicator), "")
	for _, m := range comparison.FindAllStringSubmatch(query, -1) {
		words, number, unit := table.Words(m[1]), m[2], m[3]
		isTime := unit != ""
		for _, word := range words {
			implied, isKnown := timeUnits[word]
			isTime = isTime || isKnown
			unit = cmp.Or(unit, implied)
		}
		isCount := strings.HasSuffix(m[1], "count") || strings.HasSuffix(m[1], "total") || strings.HasSuffix(m[1], "bucket")
		if isTime && !isCount && strings.Trim(number, "0.") != "" {
			s.timeHint = "indicator"
			if unit != "" {
				s.timeLimit = number + unit
			}
			return
		}
	}
	measuresSpeed := func(metric string) bool {
		words := s.wordsOf(metric)
		return speedInMetric.MatchString(words) || strings.Contains(words, " latency ") && !histogramEnd.MatchString(words)
	}
	selectsSpeed := func(matcher []string) bool { return speedInLabel.MatchString(s.wordsOf(matcher[1])) }
	names := strings.Join(append(otherNames, s.Name), " ")
	words := s.wordsOf(names)
	switch {
	case bucketMatcher.MatchString(query), thresholdQuery.MatchString(query),
		slices.ContainsFunc(identifier.FindAllString(labelValue.ReplaceAllString(query, " "), -1), measuresSpeed),
		slices.ContainsFunc(labelMatcher.FindAllStringSubmatch(query, -1), selectsSpeed):
		s.timeHint = "indicator"
	case speedInName.MatchString(words), timeInWords.MatchString(words) && limitInName.MatchString(names):
		s.timeHint = "name"
	}
	description = verbWithDown.ReplaceAllString(description, "_")
	if m := limitInText.FindStringSubmatch(otherNumber.ReplaceAllString(description, "_")); m != nil {
		s.timeHint = cmp.Or(s.timeHint, "description")
		s.timeLimit = m[1] + "s"
		if isMilliseconds := m[2] != ""; isMilliseconds {
			s.timeLimit = m[1] + "ms"
		}
	}
}

// wordsOf returns the words of a name, with spaces around each. It omits the services of s, which can be called `fast-api`.
func (s *SLO) wordsOf(name string) string {
	spaced := func(text string) string { return " " + strings.Join(table.Words(text), " ") + " " }
	words := spaced(name)
	for _, service := range s.labelNames() {
		words = strings.ReplaceAll(words, spaced(service), " ")
	}
	return words
}
