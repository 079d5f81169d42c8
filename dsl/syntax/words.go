package syntax

import (
	"regexp"
	"slices"
	"strings"
	"sync"
	"unicode"
	"unicode/utf8"

	"nines/model"
	"nines/model/dist"
)

var (
	functions = []string{"min", "max", "ceil", "floor"}
	wordUnits = []string{"nines", "FIT", "rps"}
	timings   = []string{"asynchronous", "synchronous", "partial"}

	laws, labels = dist.Words() // labels: of their parameters

	// clauseWords are those with which a clause or statement goes on after an expression.
	clauseWords = set("every at detect repair resync loses data retry bad rollback hits via over elect hot warm cold switch succeeds fenced returns for anyway announced " +
		"each among heartbeat timeout read write hit before from with except survives")
	// operators stand after an operand inside an expression.
	operators = set("else covers reaches connected of x in")
	// reserved are the other words that are no names.
	reserved = set("all any series parallel mix not repairs takes")
)

func set(words string) map[string]bool {
	set := map[string]bool{}
	for _, w := range strings.Fields(words) {
		set[w] = true
	}
	return set
}

func isFunction(word string) bool { return slices.Contains(functions, word) }
func isLaw(word string) bool      { return slices.Contains(laws, word) }
func isLabel(word string) bool    { return slices.Contains(labels, word) }
func isDuration(word string) bool { return slices.Contains(durations, word) }
func isWordUnit(word string) bool { return slices.Contains(wordUnits, word) }

// isClauseWord reports whether word can follow an expression.
func isClauseWord(word string) bool { return clauseStarts[word] || clauseWords[word] }

// IsName reports whether text can name something wherever a name can stand: it has the
// form of a name and is no word of the language, which would need parentheses
// here and there.
func IsName(text string) bool {
	form := text != "" && nameLength(text) == len(text) && len(text) <= maxName
	return form && !isStatement(text) && !isClauseWord(text) && !operators[text] && !reserved[text] &&
		!isFunction(text) && !isLaw(text) && !isLabel(text) && !isWordUnit(text)
}

// foreign matches what a name cannot have.
var foreign = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`[^\pL\p{Nd}\pM_]+`) })

// NameFor returns the name that is nearest to a text. It may still be a word of the language,
// and leaves room for a number behind it.
func NameFor(text string) string {
	const most = 200 // bytes
	name := strings.TrimLeftFunc(foreign().ReplaceAllString(text, "-"), func(r rune) bool { return r == '-' || unicode.IsMark(r) })
	name = strings.TrimRight(strings.ToValidUTF8(name[:min(len(name), most)], ""), "-")
	if name == "" {
		return "g"
	}
	if r, _ := utf8.DecodeRuneInString(name); unicode.IsDigit(r) {
		return "_" + name
	}
	return name
}

// abbreviations are the units of time for the words that people write for them.
var abbreviations = map[string]string{
	"sec": "s", "second": "s", "min": "m", "minute": "m", "hr": "h", "hour": "h", "day": "d", "week": "w", "month": "mo", "yr": "y", "year": "y",
}

// Abbreviate returns the unit of time for the word that people write for it, "d"
// for "Days", and "" if there is none.
func Abbreviate(word string) string {
	if word == "M" { // of minutes one writes m
		return "mo"
	}
	return writtenOut(word)
}

// writtenOut returns the unit of time that is written out, "" for another word.
func writtenOut(word string) string {
	return abbreviations[strings.TrimSuffix(strings.ToLower(word), "s")]
}

// Period returns the unit of time of which a word stands for one, as "month" or "sunday", or for one in each, as "monthly"; ""
// for another word.
func Period(word string) (unit string, rate bool) {
	if unit, ok := adverbs[word]; ok {
		return unit, true
	}
	if slices.Contains(days, word) {
		return "w", false
	}
	return abbreviations[word], false
}

// adverbs say how often something is done, once in a unit of time.
var adverbs = map[string]string{"hourly": "h", "daily": "d", "weekly": "w", "monthly": "mo", "yearly": "y", "annually": "y"}

// suggest returns the word that was probably meant by another, "" for none.
func suggest(got string, words []string) string {
	return model.Nearest(got, slices.DeleteFunc(slices.Clone(words), func(word string) bool { return word == got }))
}

// Correction returns the candidate that can safely replace a misspelled word. It returns "" if no candidate is near,
// or if two are equally near.
func Correction(typed string, candidates []string) string {
	// Nearest prefers the first of equally near candidates, so a tie shows when their order is reversed.
	reversed := slices.Clone(candidates)
	slices.Reverse(reversed)
	if word := suggest(typed, candidates); word == suggest(typed, reversed) {
		return word
	}
	return ""
}

// either joins words for a sentence: "a, b or c".
func either(words []string) string { return joinWords(words, "or") }

// joinWords joins words with commas, and with a conjunction before the last one.
func joinWords(words []string, conjunction string) string {
	last := len(words) - 1
	if last < 1 {
		return strings.Join(words, "")
	}
	return strings.Join(words[:last], ", ") + " " + conjunction + " " + words[last]
}
