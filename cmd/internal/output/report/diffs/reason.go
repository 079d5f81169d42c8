package diffs

import (
	"fmt"
	"maps"
	"math"
	"regexp"
	"slices"
	"strings"

	"nines/cmd/internal/judge"
	"nines/cmd/internal/output/layout"
	"nines/cmd/internal/summary"
	"nines/cmd/internal/words/lists"
	"nines/cmd/internal/words/quantity"
	"nines/model"
)

// reason returns a sentence in Markdown that says why the results change: what was edited, and what that does to the
// single points of failure. It is "" for a new model, and if no named statement was edited.
func (d *Diff) reason() string {
	const maxEdits = 3
	var edits []string
	for _, c := range d.Changes {
		// The changes without a name are mostly requirements, which have their own table.
		if c.Name != "" && !c.changesOnlyTitles() {
			edits = append(edits, c.sentence())
		}
	}
	if len(edits) == 0 || d.Old.File == "" {
		return ""
	}
	if more := len(edits) - (maxEdits - 1); more > 1 {
		edits = append(edits[:maxEdits-1], fmt.Sprintf("%d more statements change", more))
	}
	if effect := d.singlePointEffect(); effect != "" {
		return lists.And(edits) + ", so " + effect + "."
	}
	return lists.And(edits) + "."
}

// titlePattern matches a title or a label, with the space before it.
var titlePattern = regexp.MustCompile(` ?"(\\.|[^"\\])*"`)

// untitledLines returns the removed and the added lines of a change without their titles, which have no effect on any
// result. It leaves out the lines that are then the same in both versions.
func (c Change) untitledLines() (removed, added []string) {
	for _, line := range c.Lines {
		text := strings.TrimSpace(line[1:])
		file := "" // the only text in quotes that is no title
		if strings.HasPrefix(text, "use ") {
			file = titlePattern.FindString(text)
		}
		text = titlePattern.ReplaceAllStringFunc(text, func(quoted string) string {
			if quoted == file {
				return quoted
			}
			return ""
		})
		switch {
		case text == "":
		case line[0] == '+':
			added = append(added, text)
		default:
			removed = append(removed, text)
		}
	}
	for _, text := range slices.Clone(removed) {
		if i := slices.Index(added, text); i >= 0 {
			added = slices.Delete(added, i, i+1)
			k := slices.Index(removed, text)
			removed = slices.Delete(removed, k, k+1)
		}
	}
	return removed, added
}

// changesOnlyTitles reports whether a statement differs only in its titles and labels.
func (c Change) changesOnlyTitles() bool {
	removed, added := c.untitledLines()
	hasTitle := func(line string) bool { return titlePattern.MatchString(line) }
	return c.How == howChanged && len(removed)+len(added) == 0 && slices.ContainsFunc(c.Lines, hasTitle)
}

// sentence describes the edit of a named statement in Markdown, as in "`payments` now needs `fraud`".
func (c Change) sentence() string {
	removed, added := c.untitledLines()
	name := inlineCode(c.Name)
	switch {
	case c.How == howAdded:
		return name + " is new"
	case c.How == howRemoved:
		return name + " is removed"
	case len(added) > 1 || len(removed) > 1 || len(added)+len(removed) == 0:
		return name + " is edited"
	case len(removed) == 0:
		return name + " now has " + inlineCode(added[0])
	case len(added) == 0:
		return name + " no longer has " + inlineCode(removed[0])
	}
	if dependency, isHard := strings.CutPrefix(added[0], "needs "); isHard && removed[0] == "optional "+dependency {
		return name + " now needs " + inlineCode(dependency)
	}
	if gained := furtherNeeds(removed[0], added[0]); gained != nil {
		return name + " now needs " + lists.And(gained)
	}
	if lost := furtherNeeds(added[0], removed[0]); lost != nil {
		return name + " no longer needs " + lists.And(lost)
	}
	was, is := differingWords(removed[0], added[0], c.Name)
	oldValue, wasValue := strings.CutPrefix(was, "= ")
	newValue, isValue := strings.CutPrefix(is, "= ")
	switch {
	case wasValue && isValue && was != is:
		return name + " is now " + inlineCode(newValue) + " instead of " + inlineCode(oldValue)
	case was == is:
		return name + " is edited"
	case was == "":
		return name + " now has " + inlineCode(is)
	case is == "":
		return name + " no longer has " + inlineCode(was)
	default:
		return name + " now has " + inlineCode(is) + " instead of " + inlineCode(was)
	}
}

// needsPattern matches a clause with a plain list of hard dependencies. Its first group is the list.
var needsPattern = regexp.MustCompile(`(?:^|\{ )needs ((?:[^\s,(){}]+(?: (?:hits|tolerates) [^\s,]+)*(?:, )?)+)(?: \})?$`)

// furtherNeeds returns, as Markdown, the hard dependencies that only the longer of two lines lists. It returns nil if
// the lines differ in any other way.
func furtherNeeds(shorter, longer string) []string {
	few := needsPattern.FindStringSubmatch(shorter)
	many := needsPattern.FindStringSubmatch(longer)
	if few == nil || many == nil || strings.TrimSuffix(shorter, few[0]) != strings.TrimSuffix(longer, many[0]) {
		return nil
	}
	unmatched := strings.Split(few[1], ", ")
	var further []string
	for _, dependency := range strings.Split(many[1], ", ") {
		if i := slices.Index(unmatched, dependency); i >= 0 {
			unmatched = slices.Delete(unmatched, i, i+1)
		} else {
			further = append(further, inlineCode(dependency))
		}
	}
	if len(unmatched) > 0 {
		return nil
	}
	return further
}

// differingWords returns the parts of two lines that differ, each from the keyword or name that it belongs to, as in
// "repair 2h". A part is "" if the other one adds something right after a brace or the declared name.
func differingWords(before, after, declared string) (was, is string) {
	a, b := strings.Fields(before), strings.Fields(after)
	start := 0 // the number of equal words at the start
	for start < min(len(a), len(b)) && a[start] == b[start] {
		start++
	}
	end := 0 // the number of equal words at the end
	for start+end < min(len(a), len(b)) && a[len(a)-1-end] == b[len(b)-1-end] {
		end++
	}
	for start > 0 && a[start-1] != "{" && (start != 2 || a[1] != declared) {
		start--
		if !continuesClause(a[start]) {
			break
		}
	}
	isCutOff := func(words []string) bool { return start < len(words)-end && expectsMore(words[len(words)-end-1]) }
	for end > 0 && (isCutOff(a) || isCutOff(b)) {
		end--
	}
	part := func(words []string) string {
		return strings.TrimSuffix(strings.Join(words[start:len(words)-end], " "), ",")
	}
	return part(a), part(b)
}

// expectsMore reports whether a word means little without the word after it.
func expectsMore(word string) bool {
	return slices.Contains([]string{"needs", "optional", "runs", "fails", "of", "else", "or", "and", "every", "in", "="}, word)
}

// continuesClause reports whether a word means little without the words before it: a value, or a word such as "every".
func continuesClause(word string) bool {
	isValue := word[0] >= '0' && word[0] <= '9'
	return isValue || slices.Contains([]string{"x", "of", "in", "every", "at", "for", "="}, word)
}

// singlePointEffect describes in Markdown a single point of failure that appears, vanishes or affects another share of
// the requests, in the same direction as the service at the top of the comment. It is "" if there is none. If another
// single point of failure contributes more to the change in downtime, it describes that one instead.
func (d *Diff) singlePointEffect() string {
	ranked := d.rankedResults() // the main services first
	i := slices.IndexFunc(ranked, func(c *resultChange) bool { return d.worsening(c) != 0 })
	if i < 0 || ranked[i].isRedefined(model.Downtime) {
		return ""
	}
	service := ranked[i]
	isWorse := d.worsening(service) > 0
	largest, seconds := largestShift(d.shifts[service.Name], isWorse)
	effect := ""
	for _, c := range d.changedSinglePoints() {
		if c.Name != service.Name || len(c.Events) == 0 || c.Like != "" || c.isForTheWorse() != isWorse {
			continue
		}
		if math.Abs(d.shifts[service.Name][c.Events[0]]) < seconds*(1-judge.Rounding) {
			effect = shiftText(largest, seconds, isWorse)
			continue
		}
		event := eventPhrase(c.Events[0])
		if d.hasChangedReplicas(c) {
			event = replicaPhrase(c.Events[0])
		}
		switch {
		case c.Before != nil:
			return fmt.Sprintf("%s now affects %s of requests instead of %s",
				event, quantity.ShortShare(model.ProbOf(c.Failing)), quantity.ShortShare(model.ProbOf(*c.Before)))
		case c.How == howAppears:
			return event + " is a new " + c.noun()
		}
		return event + " is no longer a " + c.noun()
	}
	return effect
}

// hasChangedReplicas reports whether the single point of failure in c is one of several replicas with that kind of change.
func (d *Diff) hasChangedReplicas(c cutChange) bool {
	return slices.ContainsFunc(d.Cuts, func(other cutChange) bool {
		isReplica := len(other.Events) == 1 && other.Events[0] != c.Events[0] &&
			model.Unindexed(other.Events[0]) == model.Unindexed(c.Events[0])
		return isReplica && other.Name == c.Name && other.How == c.How
	})
}

// singlePointShifts returns, by the identifier of each single point of failure, how many more seconds of downtime per
// year it would cause on its own in the new version. It returns nil unless all their probabilities are known, and
// both downtimes are precise enough to print.
func singlePointShifts(was, is *model.Explanation) map[string]float64 {
	if summary.HasUnknownDowntime(was.Result) || summary.HasUnknownDowntime(is.Result) {
		return nil
	}
	shifts := map[string]float64{}
	for _, s := range is.Singles {
		shifts[s.String()] += s.Probability * s.Failing * is.Target.Year()
	}
	for _, s := range was.Singles {
		shifts[s.String()] -= s.Probability * s.Failing * was.Target.Year()
	}
	if slices.ContainsFunc(slices.Collect(maps.Values(shifts)), math.IsNaN) {
		return nil
	}
	return shifts
}

// largestShift returns the event in shifts that adds the most downtime or, unless isWorse is set, saves the most. seconds
// is that amount, or 0 if there is no such event.
func largestShift(shifts map[string]float64, isWorse bool) (event string, seconds float64) {
	for _, e := range slices.Sorted(maps.Keys(shifts)) {
		if shift := shifts[e]; (shift > 0) == isWorse && math.Abs(shift) > seconds {
			event = e
			seconds = math.Abs(shift)
		}
	}
	return event, seconds
}

// shiftText says in Markdown how much more or less downtime per year an event causes.
func shiftText(event string, seconds float64, isWorse bool) string {
	direction := "less"
	if isWorse {
		direction = "more"
	}
	subject := eventPhrase(event) + " causes"
	if e := model.ParseEvent(event); e.Cause == model.DeploysCause {
		subject = "bad deploys of " + inlineCode(e.Name) + " cause"
	}
	return fmt.Sprintf("%s about %s %s downtime per year", subject, quantity.Duration(seconds), direction)
}

// eventPhrase turns the identifier of an event (see model.Event.String) into Markdown for a sentence.
func eventPhrase(event string) string {
	e := model.ParseEvent(event)
	name, _ := e.NameAndKind()
	switch {
	case e.Cause == model.DeploysCause:
		return "a bad deploy of " + inlineCode(e.Name)
	case e.Cause == model.TakeoverCause:
		return "a failover of " + inlineCode(name)
	case e.How != "":
		return "an undetected failure of " + inlineCode(e.Name)
	case e.Cause == model.ItselfCause:
		return inlineCode(e.Name)
	}
	return inlineCode(event)
}

// replicaPhrase is like eventPhrase, but stands for any of the replicas that are like the one in the event.
func replicaPhrase(event string) string {
	return strings.Replace(eventPhrase(model.Unindexed(event)), "`", "any one `", 1)
}

// inlineCode returns text as a short code span outside a table, where a bar needs no backslash.
func inlineCode(text string) string {
	const widest = 48
	return strings.ReplaceAll(layout.CodeSpan(layout.Shortened(text, widest)), `\|`, "|")
}
