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

// History returns what incidents tell as parts of a model, and the params by themselves, also
// those that have nothing to stand in yet.
func History(f *history.Fit) ([]byte, []Param) {
	var all []Param
	var text strings.Builder
	text.WriteString(comment(fmt.Sprintf("What incidents tell, from %s to %s. Ranges are 90 %% sure, by Jeffreys' prior.", f.From.Format(time.DateOnly), f.To.Format(time.DateOnly))))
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
		says := name + ": " + exposure(f, c)
		if c.Known {
			says += " and what was known before"
		}
		if c.ByDeploys > 0 {
			says += fmt.Sprintf(" (%d by deploys: --deploys tells them apart)", c.ByDeploys)
		}
		if c.Every.Value == 0 {
			block(says+", too short a time to tell how often", nil, "")
			continue
		}
		value, low, high := durations(c.Every)
		params := []Param{{name + "-fails", value, low, high, ""}}
		if guess := c.Failures == 0 && !c.Known; guess || c.Repair.Value == 0 {
			if guess {
				params = nil
			}
			block(fmt.Sprintf("%s: one every %s to %s; too little to tell more", says, low, high), params, "")
			continue
		}
		value, low, high = durations(c.Repair)
		params = append(params, Param{name + "-repair", value, low, high, "the mean"})
		_, low, high = durations(c.Downtime)
		each := ""
		if c.Units > 1 {
			each = "each "
		}
		says += fmt.Sprintf(", %sdown %s to %s a year", each, low, high)
		if c.Failures < fewFailures && !c.Known {
			says += ": too few to tell much, compare `nines known`"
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
		params := []Param{{"faulty", share(f.Bad.Value), share(f.Bad.Low), share(f.Bad.High), ""}}
		use := "# as in: deploys 1/w bad faulty"
		if f.Undo.Value > 0 {
			value, low, high := durations(f.Undo)
			params = append(params, Param{"undo", value, low, high, "the mean, from the harm to its end"})
			use += " detect undo rollback 0s"
		}
		if f.Harm.Value > 0 {
			params = append(params, Param{"harm", share(f.Harm.Value), share(f.Harm.Low), share(f.Harm.High), "of the requests that fail then"})
			use += " hits harm"
		}
		perWeek := significant(float64(f.Deploys)/f.To.Sub(f.From).Hours()*24*7, 2)
		block(fmt.Sprintf("deploys: %g a week of all services together, %d of %d were bad", perWeek, f.BadDeploys, f.Deploys), params, use)
	}
	return format([]byte(text.String())), all
}

// exposure says how often a component has failed, and in what time.
func exposure(f *history.Fit, c *history.Component) string {
	watched := f.To.Sub(f.From).Seconds()
	says := fmt.Sprintf("%d failures in %s", c.Failures, rounded(watched, 2))
	if c.Failures == 1 {
		says = strings.Replace(says, "failures", "failure", 1)
	}
	if c.Units > 1 {
		says += fmt.Sprintf(" of %d units, which is %s of one", c.Units, rounded(watched*float64(c.Units), 3))
	}
	if c.Outside > 0 {
		says += fmt.Sprintf(" (%d more began outside of that time)", c.Outside)
	}
	return says
}

// Exposures says of components that stand for several units what their figures rest on, a line each.
func Exposures(f *history.Fit) []string {
	var list []string
	for i := range f.Components {
		if c := &f.Components[i]; c.Units > 1 {
			list = append(list, oneLine(c.Name+": "+exposure(f, c)))
		}
	}
	return list
}

// durations writes an estimate with as many digits as tell its ends from its value, and the value with one more.
func durations(e history.Estimate) (value, low, high string) {
	for digits := 2; ; digits++ {
		value, low, high = rounded(e.Value, digits+1), rounded(e.Low, digits), rounded(e.High, digits)
		if (value != low || e.Value == e.Low) && (value != high || e.Value == e.High) || digits == 9 {
			return value, low, high
		}
	}
}

// rounded writes a time in the largest unit that it is one of at least.
func rounded(seconds float64, digits int) string {
	for _, u := range []struct {
		name string
		size float64
	}{{"y", model.Year}, {"d", 86400}, {"h", 3600}, {"m", 60}} {
		if x := significant(seconds/u.size, digits); x >= 1 {
			return strconv.FormatFloat(x, 'f', -1, 64) + u.name
		}
	}
	return strconv.FormatFloat(significant(seconds, digits), 'f', -1, 64) + "s"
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
			changes = append(changes, fmt.Sprintf("%s stays %s, which is no %s as %s is", p.Name, old, kindOf(nil, p.Value), p.Value))
		} else if old = string(text[from:to]); old != p.value() {
			edits = append(edits, edit{from, to, p.value()})
			changes = append(changes, fmt.Sprintf("%s is %s, was %s", p.Name, p.value(), old))
			for _, a := range assumptions {
				comment := slices.IndexFunc(file.Comments, func(c *syntax.Comment) bool { return c.Pos.Line == d.EndPos.Line && c.Text == "# "+a.says })
				if comment >= 0 { // it says where the old value was from
					c := file.Comments[comment]
					says, _, _ := strings.Cut(strings.TrimSuffix(a.says, " (guess)"), ": ")
					edits = append(edits, edit{c.Pos.Offset, c.EndPos.Offset, "# " + says + " (from incidents)"})
				}
			}
		}
		if p.Name == "undo" {
			for _, other := range besideUndo(file.Statements) {
				from, to := other.Extent().Pos, other.Extent().EndPos
				if old := string(text[from.Offset:to.Offset]); old != "0s" {
					edits = append(edits, edit{from.Offset, to.Offset, "0s"})
					changes = append(changes, fmt.Sprintf("undo is all of the time from the harm to its end, so line %d has 0s beside it, had %s", from.Line, old))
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
		return "time"
	case notShare == nil:
		return "share"
	}
	return ""
}
