package draft

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"nines/dsl"
	"nines/dsl/syntax"
	"nines/model"
	"nines/model/history"
)

// fewFailures are too few to tell much by themselves.
const fewFailures = 3

// lopsided is the ratio of an upper bound to its estimate from which the output explains the range.
const lopsided = 5

// History returns what incidents tell as parts of a model, and the params by themselves, also
// those that have nothing to stand in yet.
func History(f *history.Fit) ([]byte, []Param) {
	var all []Param
	var text strings.Builder
	text.WriteString(comment(fmt.Sprintf(
		"Fitted to the incidents from %s to %s. The true value of each param is 90 %% likely to be in its range.",
		f.From.Format(time.DateOnly), f.To.Format(time.DateOnly))))
	block := func(says string, params []Param, use string) {
		text.WriteString("\n" + comment(says))
		if all = append(all, params...); use != "" {
			for i := range params {
				text.WriteString(params[i].text())
			}
			text.WriteString(use + "\n")
		}
	}
	taken := map[string]bool{"faulty": true, "undo": true, "harm": true}
	for i := range f.Components {
		c := &f.Components[i]
		name := syntax.NameFor(c.Name)
		if !syntax.IsName(name) {
			name += "-part"
		}
		names := []string{name, name + "-fails", name + "-repair"}
		for n := 2; slices.ContainsFunc(names, func(name string) bool { return taken[name] }); n++ {
			base := name + strconv.Itoa(n)
			names = []string{base, base + "-fails", base + "-repair"}
		}
		for _, name := range names {
			taken[name] = true
		}
		name = names[0]
		says := exposure(name, f, c)
		if c.Known {
			says += " The estimate also uses a known value as its starting point."
		}
		if c.ByDeploys > 0 {
			says += fmt.Sprintf(" Deploys caused %d of the failures. Add --deploys N to fit those separately.", c.ByDeploys)
		}
		if c.Every.Value == 0 {
			block(says+" The period is too short to estimate a failure rate.", nil, "")
			continue
		}
		value, low, high := durations(c.Every)
		params := []Param{{Name: name + "-fails", Value: value, Low: low, High: high, Says: "mean time between failures"}}
		if guess := c.Failures == 0 && !c.Known; guess || c.Repair.Value == 0 {
			if guess {
				params = nil
			}
			block(fmt.Sprintf("%s It probably fails once every %s to %s, but there is too little data to write a component.",
				says, low, high), params, "")
			continue
		}
		value, low, high = durations(c.Repair)
		params = append(params, Param{Name: name + "-repair", Value: value, Low: low, High: high, Says: "mean time to repair"})
		_, low, high = durations(c.Downtime)
		each := ""
		if c.Units > 1 {
			each = " for each instance"
		}
		says += fmt.Sprintf(" Expect %s to %s of downtime per year%s.", low, high, each)
		if c.Widened && c.Longest > 0.5 {
			says += fmt.Sprintf(" One incident caused %.0f %% of the downtime, so the mean repair time is very uncertain.", 100*c.Longest)
		}
		if c.Failures < fewFailures && !c.Known {
			says += " So few failures give only a rough estimate. Compare it with `nines known`."
		}
		block(says, params, fmt.Sprintf("component %s { fails every %s-fails repair lognormal(mean %s-repair, sigma %.1f) }", name, name, name, max(c.Sigma, 0.1)))
	}
	if f.Deploys > 0 {
		share := func(x float64) string { // with two digits of what is missing to 0 or 100 %
			if x > 0.5 {
				return strconv.FormatFloat(significant(100-significant(100*(1-x), 2), 9), 'f', -1, 64) + "%"
			}
			return strconv.FormatFloat(significant(100*x, 2), 'f', -1, 64) + "%"
		}
		params := []Param{deployParam("faulty", share(f.Bad.Value), share(f.Bad.Low), share(f.Bad.High))}
		perWeek := significant(float64(f.Deploys)/f.To.Sub(f.From).Hours()*24*7, 2)
		use := "# For a single service: deploys " + strconv.FormatFloat(perWeek, 'f', -1, 64) + "/w bad faulty"
		if f.Undo.Value > 0 {
			value, low, high := durations(f.Undo)
			params = append(params, deployParam("undo", value, low, high))
			use += " detect undo rollback 0s"
		}
		if f.Harm.Value > 0 {
			params = append(params, deployParam("harm", share(f.Harm.Value), share(f.Harm.Low), share(f.Harm.High)))
			use += " hits harm"
		}
		says := fmt.Sprintf("%d of %s caused an incident. All services together had %g deploys per week.",
			f.BadDeploys, count(f.Deploys, "deploy"), perWeek)
		if f.Undo.High > lopsided*f.Undo.Value {
			says += " The range of undo is wide because a few incidents cannot rule out rare long ones."
		}
		block(says, params, use)
	}
	return format([]byte(text.String())), all
}

// deployParam returns a fitted value for one of the assumptions about deploys.
func deployParam(name, value, low, high string) Param {
	return Param{Name: name, Value: value, Low: low, High: high, Says: assumptionNamed(name).meaning}
}

// exposure describes how often a component failed and for how long it was observed.
func exposure(name string, f *history.Fit, c *history.Component) string {
	observed := f.To.Sub(f.From).Seconds()
	text := fmt.Sprintf("%s had %s in %s", oneLine(name), count(c.Failures, "failure"), rounded(observed, 2))
	if c.Units > 1 {
		text += fmt.Sprintf(" across %d instances (%s of observation in total)", c.Units, rounded(observed*float64(c.Units), 3))
	}
	if c.Outside > 0 {
		text += fmt.Sprintf(", not counting %d that began outside that period", c.Outside)
	}
	return text + "."
}

// Exposures returns a line for each component with several instances, which describes the data behind its estimates.
func Exposures(f *history.Fit) []string {
	var list []string
	for i := range f.Components {
		if c := &f.Components[i]; c.Units > 1 {
			list = append(list, exposure(c.Name, f, c))
		}
	}
	return list
}

// durations writes an estimate. The bounds are rounded outward to two digits, or to more if they would look like the
// value. The value has one digit more, and always lies between the bounds as they are written.
func durations(e history.Estimate) (value, low, high string) {
	// A bound that is nearly the value is moved a little, so that the range is never empty.
	e.Low = min(e.Low, e.Value*0.999)
	e.High = max(e.High, e.Value*1.001)
	for digits := 2; ; digits++ {
		value = rounded(e.Value, digits+1)
		low = roundedBy(math.Floor, e.Low, digits)
		high = roundedBy(math.Ceil, e.High, digits)
		v, _ := dsl.Duration(value)
		l, _ := dsl.Duration(low)
		h, _ := dsl.Duration(high)
		if l < v && v < h || digits == 9 {
			return value, low, high
		}
	}
}

// rounded writes a time with some significant digits, in the largest unit that gives a number of at least 1.
func rounded(seconds float64, digits int) string { return roundedBy(math.RoundToEven, seconds, digits) }

// roundedBy is like rounded, but uses round to get the last digit.
func roundedBy(round func(float64) float64, seconds float64, digits int) string {
	inUnit := func(size float64) float64 {
		x := seconds / size
		if x <= 0 {
			return 0
		}
		step := math.Pow(10, math.Floor(math.Log10(x))+1-float64(digits))
		steps := significant(x/step, 12) // without the noise that would round 20 up to 21
		return significant(round(steps)*step, digits)
	}
	for _, u := range []struct {
		name string
		size float64
	}{{"y", model.Year}, {"d", 86400}, {"h", 3600}, {"m", 60}} {
		if x := inUnit(u.size); x >= 1 {
			return strconv.FormatFloat(x, 'f', -1, 64) + u.name
		}
	}
	return strconv.FormatFloat(inUnit(1), 'f', -1, 64) + "s"
}

// significant rounds x to so many significant digits.
func significant(x float64, digits int) float64 {
	y, err := strconv.ParseFloat(strconv.FormatFloat(x, 'e', digits-1, 64), 64)
	if err != nil || math.IsInf(y, 0) {
		return x
	}
	return y
}

// Set gives params of a model new values and touches little else: where undo was one of two times of
// deploys it is now both, so the other one is 0s. It says what has changed, a line each, and what the
// model does not have.
func Set(text []byte, params []Param) (updated []byte, changes, absent []string) {
	file, _ := syntax.Parse("", text)
	declared := map[string]*syntax.Param{}
	for _, p := range syntax.OfType[*syntax.Param](file.Statements) {
		declared[p.Name.Text] = p
	}
	var edits []edit
	for _, p := range params {
		d := declared[p.Name]
		for _, name := range slices.Sorted(maps.Keys(declared)) {
			if d == nil && strings.EqualFold(name, p.Name) { // people write it in another way in tables
				d, p.Name = declared[name], name
			}
		}
		if d == nil {
			absent = append(absent, p.Name)
			continue
		}
		from, to := d.Value.Extent().Pos.Offset, d.Value.Extent().EndPos.Offset
		old := string(text[from:to])
		if d.Range != nil {
			to = d.Range.EndPos.Offset
		}
		if kind := kindOf(d.Value, old); kind != "" && kind != kindOf(nil, p.Value) {
			changes = append(changes, fmt.Sprintf("%s was not changed: it is a %s (%s), but the fitted value is a %s (%s).",
				p.Name, kind, old, kindOf(nil, p.Value), p.Value))
		} else if old = string(text[from:to]); old != p.value() {
			edits = append(edits, edit{from, to, p.value()})
			changes = append(changes, fmt.Sprintf("%s is now %s. It was %s.", p.Name, p.value(), old))
			for _, c := range file.Comments {
				if c.Pos.Line != d.EndPos.Line {
					continue
				}
				if meaning, m := trailingMarker(c.Text); m.isDefault() { // the marker describes the old value
					edits = append(edits, edit{from: c.Pos.Offset, to: c.EndPos.Offset, text: marker{tag: tagMeasured}.after(meaning)})
				}
			}
		}
		if p.Name == "undo" {
			for _, other := range besideUndo(file.Statements) {
				from, to := other.Extent().Pos, other.Extent().EndPos
				if old := string(text[from.Offset:to.Offset]); old != "0s" {
					edits = append(edits, edit{from.Offset, to.Offset, "0s"})
					changes = append(changes, fmt.Sprintf(
						"Changed %s to 0s on line %d, because undo now covers both detection and rollback.", old, from.Line))
				}
			}
		}
	}
	return edited(file, text, edits), changes, absent
}

// besideUndo returns, for deploys that use the param undo as their detection or rollback time, the other of the two
// times.
func besideUndo(statements []syntax.Statement) []syntax.Time {
	var list []syntax.Time
	add := func(deploys any) {
		isUndo := func(t syntax.Time) bool { name, ok := t.(*syntax.Name); return ok && name.Text == "undo" }
		if d, ok := deploys.(*syntax.Deploys); ok && isUndo(d.Detect) && d.Rollback != nil {
			list = append(list, d.Rollback)
		} else if ok && isUndo(d.Rollback) && d.Detect != nil {
			list = append(list, d.Detect)
		}
	}
	for _, s := range statements {
		add(s)
		if service, ok := s.(*syntax.Service); ok {
			for _, c := range service.Clauses {
				add(c)
			}
		} else if c, ok := s.(*syntax.Component); ok {
			list = append(list, besideUndo(c.Inside)...)
		}
	}
	return list
}

// kindOf classifies a quantity by its dimension, "" if that takes an evaluation.
func kindOf(q syntax.Quantity, text string) string {
	_, notTime := dsl.Duration(text)
	_, notShare := dsl.Probability(text)
	switch _, rate := q.(*syntax.Per); {
	case rate, strings.Contains(text, "/"):
		return "rate"
	case notTime == nil:
		return "duration"
	case notShare == nil:
		return "percentage"
	}
	return ""
}
