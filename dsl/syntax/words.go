package syntax

import (
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"nines/model"
	"nines/model/dist"
)

var (
	functions = []string{"min", "max", "ceil", "floor"}
	wordUnits = []string{"nines", "FIT", "rps"}
	timings   = []string{"asynchronous", "synchronous", "partial"} // the timing models of a network

	// These are the keywords of the options that are parsed by hand.
	failsOptions       = strings.Fields("every at detect repair resync to start")
	deploysOptions     = strings.Fields("bad detect rollback drops hits canary downtime")
	maintenanceOptions = strings.Fields("takes every from for drops rolling announced renews")

	// These are words such as "weibull" and "shape".
	distributionNames, parameterNames = dist.Words()

	// clauseWords are the keywords that continue a clause or statement after an expression.
	clauseWords = wordSet(`every at detect repair resync loses data retry bad rollback hits via over elect
		hot warm cold switch succeeds fenced returns for anyway announced
		each among heartbeat timeout read write hit before from with except survives`)
	// operators are the keywords that follow an operand in an expression of dependencies, as in "a else b".
	operators = wordSet("else covers reaches connected of x in")
	// reserved are the remaining keywords that IsName rejects.
	reserved = wordSet("all any series parallel mix not repairs takes")
)

// wordSet returns the set of the space-separated words in a string.
func wordSet(words string) map[string]bool {
	set := map[string]bool{}
	for _, w := range strings.Fields(words) {
		set[w] = true
	}
	return set
}

// isFunction reports whether word is the name of a function, such as "min".
func isFunction(word string) bool { return slices.Contains(functions, word) }

// isDistribution reports whether word is the name of a probability distribution, such as "weibull".
func isDistribution(word string) bool { return slices.Contains(distributionNames, word) }

// isParameterName reports whether word is the name of a distribution's parameter, such as "shape".
func isParameterName(word string) bool { return slices.Contains(parameterNames, word) }

// isTimeUnit reports whether word is an abbreviated unit of time, such as "h".
func isTimeUnit(word string) bool { return slices.Contains(timeUnits, word) }

// isWordUnit reports whether word is a unit that is written as a separate word, such as "rps".
func isWordUnit(word string) bool { return slices.Contains(wordUnits, word) }

// isUnitWord reports whether word is a unit of time, either abbreviated or spelled out.
func isUnitWord(word string) bool { return isTimeUnit(word) || spelledOutUnit(word) != "" }

// isClauseWord reports whether word is a keyword that starts or continues a clause, and so ends any
// expression before it.
func isClauseWord(word string) bool { return clauseStarts[word] || clauseWords[word] }

// IsName reports whether text can be used as a name in every position. It must have the form of a name
// and must not be a keyword, because a keyword used as a name sometimes needs parentheses.
func IsName(text string) bool {
	if text == "" || nameLength(text) != len(text) || len(text) > maxName {
		return false
	}
	isKeyword := isStatement(text) || isClauseWord(text) || operators[text] || reserved[text] ||
		isFunction(text) || isDistribution(text) || isParameterName(text) || isWordUnit(text)
	return !isKeyword
}

// nonNameCharacters matches a series of characters other than letters, digits, combining marks and underscores.
var nonNameCharacters = lazyRegexp(`[^\pL\p{Nd}\pM_]+`)

// NameFor turns arbitrary text into a well-formed name, by replacing invalid characters with hyphens.
// The result is short enough for a numeric suffix to be added. It can still be a keyword. A leading digit gets an
// underscore before it. If the text has no usable characters, the result is "g".
func NameFor(text string) string {
	const maxBytes = 200
	name := nonNameCharacters().ReplaceAllString(text, "-")
	// A name cannot start with a hyphen or a combining mark.
	name = strings.TrimLeftFunc(name, func(r rune) bool { return r == '-' || unicode.IsMark(r) })
	// Shorten the name, and drop a character that was cut in half.
	name = strings.ToValidUTF8(name[:min(len(name), maxBytes)], "")
	name = strings.TrimRight(name, "-")
	if name == "" {
		return "g"
	}
	if r, _ := utf8.DecodeRuneInString(name); unicode.IsDigit(r) {
		return "_" + name
	}
	return name
}

// abbreviations maps the common words for units of time to the units of the language.
var abbreviations = map[string]string{
	"sec": "s", "second": "s",
	"min": "m", "minute": "m",
	"hr": "h", "hour": "h",
	"day": "d",
	"wk":  "w", "week": "w",
	"month": "mo",
	"yr":    "y", "year": "y",
}

// Abbreviate returns the unit of time that a word stands for, such as "d" for "Days" or "mo" for "M". It
// returns "" for any other word.
func Abbreviate(word string) string {
	if word == "M" { // minutes would be written "m"
		return "mo"
	}
	return spelledOutUnit(word)
}

// spelledOutUnit returns the unit for a spelled-out unit of time in any case, singular or plural, such
// as "d" for "Days". It returns "" for any other word.
func spelledOutUnit(word string) string {
	return abbreviations[strings.TrimSuffix(strings.ToLower(word), "s")]
}

// Period returns the unit of time that a word implies, or "" if it implies none. rate is true if the word means once
// per unit. For example:
//
//	month    "mo", false
//	sunday   "w", false
//	quarter  "3mo", false
//	monthly  "mo", true
func Period(word string) (unit string, rate bool) {
	if unit, ok := frequencyAdverbs[word]; ok {
		return unit, true
	}
	if slices.Contains(dayNames, word) {
		return "w", false
	}
	if word == "quarter" {
		return frequencyAdverbs["quarterly"], false // "3mo"
	}
	return abbreviations[word], false
}

// frequencyAdverbs maps words such as "daily" to the unit of time in which the event happens once.
var frequencyAdverbs = map[string]string{
	"hourly":      "h",
	"daily":       "d",
	"nightly":     "d",
	"weekly":      "w",
	"fortnightly": "2w",
	"monthly":     "mo",
	"quarterly":   "3mo",
	"yearly":      "y",
	"annually":    "y",
	"annual":      "y",
}

// nearestWord returns the element of words that got is most likely a misspelling of, or "" if none is close.
// It never returns got itself.
func nearestWord(got string, words []string) string {
	return model.Nearest(got, slices.DeleteFunc(slices.Clone(words), func(word string) bool { return word == got }))
}

// Correction returns the candidate that can safely replace a misspelled word. It returns "" if no candidate is near,
// or if two are equally near.
func Correction(typed string, candidates []string) string {
	// If several candidates are equally near, nearestWord returns the first. So ask in both orders, and compare.
	reversed := slices.Clone(candidates)
	slices.Reverse(reversed)
	if word := nearestWord(typed, candidates); word == nearestWord(typed, reversed) {
		return word
	}
	return ""
}

// joinWithOr joins words for a sentence: "a, b or c".
func joinWithOr(words []string) string { return joinWords(words, "or") }

// joinWords joins words with commas, and with a conjunction before the last one.
func joinWords(words []string, conjunction string) string {
	last := len(words) - 1
	if last < 1 {
		return strings.Join(words, "")
	}
	return strings.Join(words[:last], ", ") + " " + conjunction + " " + words[last]
}
