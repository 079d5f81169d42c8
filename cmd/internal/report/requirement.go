package report

import (
	"cmp"
	"fmt"
	"math"
	"math/big"
	"slices"
	"strconv"
	"strings"

	"nines/cmd/internal/chart"
	"nines/cmd/internal/lists"
	"nines/cmd/internal/quantity"
	"nines/model"
)

// A requirement is one as it came out. The value is held against the bound
// in the same unit; of downtime `with` a share of windows both are such shares,
// and the limit is what a window may have.
type requirement struct {
	Text string `json:"text"`
	Name string `json:"name"` // of the result
	position
	Status     model.Status `json:"status" schema:"status"`
	Measured   string       `json:"measured"`                     // the answer in words
	Details    []string     `json:"details,omitempty"`            // by how much it fails, what would help, why it is undecided
	Measure    string       `json:"measure,omitempty"`            // absent where something is to be survived
	At         float64      `json:"at,omitempty" schema:"amount"` // seconds, the time that the measure is asked at
	Operator   string       `json:"operator,omitempty" schema:">= <="`
	Bound      *float64     `json:"bound,omitempty" schema:"amount"` // in the unit of the value
	Unit       string       `json:"unit,omitempty" schema:"unit"`
	Window     float64      `json:"window,omitempty" schema:"amount"`          // downtime: seconds of the window that the file speaks of
	Limit      *float64     `json:"limit,omitempty" schema:"amount"`           // downtime with a share of windows: seconds that a window may be down; value and bound are shares of windows
	Value      *float64     `json:"value,omitempty" schema:"amount"`           // absent where it is not known or infinite
	Complement *float64     `json:"complement,omitempty" schema:"probability"` // 1 - value of a share that is usually near 1, computed as itself
	Missing    *float64     `json:"missing,omitempty" schema:"probability"`    // the same, by its name in version 1
	Low        *float64     `json:"low,omitempty"`
	High       *float64     `json:"high,omitempty"`
	Method     model.Method `json:"method,omitempty" schema:"method"`
	Confidence float64      `json:"confidence,omitempty" schema:"probability"` // of the interval at this look, above that of the verdict
	Runs       int          `json:"runs,omitempty" schema:"number"`
	Note       string       `json:"note,omitempty"`   // what was assumed
	Reason     string       `json:"reason,omitempty"` // why it is undecided
	Broken     [][]string   `json:"broken,omitempty"` // survives: some sets of parts that break it
	Ways       *big.Int     `json:"ways,omitempty"`   // how many such sets there are; absent where they are not counted
	Remedy     *remedy      `json:"remedy,omitempty"`
	Together   []step       `json:"together,omitempty"`                    // up to three changes with which it holds, where the remedy is not enough
	Cases      *float64     `json:"cases,omitempty" schema:"probability"`  // share of what the params with ranges may be in which it holds
	Wanted     float64      `json:"wanted,omitempty" schema:"probability"` // --sure: the share of cases that decides
}

type remedy struct {
	Action         string       `json:"action"`  // what to change first, in words
	Subject        string       `json:"subject"` // the first of the parts
	Parts          int          `json:"parts" schema:"number"`
	Change         model.Change `json:"change" schema:"change"`
	Where          string       `json:"where,omitempty"`
	Unavailability *float64     `json:"unavailability,omitempty" schema:"probability"` // with the change; absent where something is to be survived and this takes long
	Value          *float64     `json:"value,omitempty" schema:"amount"`               // of what is required, with the change; absent of availability and what follows from it
	Enough         bool         `json:"enough"`                                        // with it the requirement holds
	Edits          []edit       `json:"edits,omitempty"`                               // that make it
}

// A edit replaces a stretch of a file, from the first character to before the last, by a text.
type edit struct {
	File      string `json:"file"`
	Line      int    `json:"line" schema:"number"`
	Column    int    `json:"column" schema:"number"`
	EndLine   int    `json:"end_line" schema:"number"`
	EndColumn int    `json:"end_column" schema:"number"`
	Text      string `json:"text"`
}

func newEdits(edits []model.Edit) []edit {
	return lists.Map(edits, func(e model.Edit) edit {
		return edit{e.At.File, e.At.Line, e.At.Column, e.At.EndLine, e.At.EndColumn, e.Text}
	})
}

func newRequirements(verdicts []model.Verdict, sys *model.System) []requirement {
	return nonNil(lists.Map(verdicts, func(v model.Verdict) requirement { return newRequirement(&v, sys) }))
}

func newRequirement(v *model.Verdict, sys *model.System) requirement {
	q := v.Requirement
	r := requirement{
		Text: q.Text, Name: sys.Targets[q.Target].Name, position: position(q.Pos),
		Status: v.Status, Measured: measured(v), Details: details(v), Reason: v.Reason, Broken: v.Broken, Ways: v.Ways, Cases: v.Cases, Wanted: v.Wanted,
	}
	if q.Survives == nil {
		r.Measure, r.At, r.Unit, r.Operator = string(q.Measure), q.At, q.Measure.Unit(), "<="
		if q.AtLeast {
			r.Operator = ">="
		}
		switch b := q.Bound.P; {
		case q.Confidence.P > 0:
			r.Window, r.Limit, r.Bound, r.Unit = q.Window, &b, &q.Confidence.P, "1"
		case q.Measure.Unit() == "s/y":
			b *= model.Year / q.Window
			r.Window, r.Bound = q.Window, &b
		default:
			r.Bound = &b
		}
	} else if v.Status != model.Undecided {
		r.Method = model.Exact
	}
	if x := v.Value; x != nil {
		if math.IsNaN(x.Value) {
			panic("a verdict on what is no number")
		}
		r.Method, r.Confidence, r.Runs, r.Note, r.Value = x.Method, x.Confidence, x.Runs, x.Note, ifFinite(x.Value)
		if x.Bounded {
			r.Low, r.High = ifFinite(x.Low), ifFinite(x.High)
		}
		if x.Measure.NearOne() {
			r.Complement, r.Missing = &x.Complement.Value, &x.Complement.Value
		}
		r.At = cmp.Or(r.At, x.At)
	}
	if i := v.Remedy; i != nil {
		r.Remedy = &remedy{chart.Clean(i.String()), i.Subject.String(), i.Parts, i.Change, i.Where, ifFinite(i.Unavailability), nil, v.Enough, newEdits(i.Edits)}
		if i.Value != nil {
			r.Remedy.Value = ifFinite(i.Value.Value)
		}
	}
	if v.Together != nil {
		r.Together = newSteps(v.Together)
	}
	return r
}

// required is the text of the requirement without its keyword.
func (r *requirement) required() string { return required(r.Text, r.Name) }

// required is the text of a requirement of the given target without its keyword. One
// that several copies have to meet, or that stands in a file that is used, names the
// target by its full name.
func required(text, target string) string {
	text = strings.TrimPrefix(text, "require ")
	target, _, _ = strings.Cut(target, " over ") // which the text says
	subject, _, survives := strings.Cut(text, " survives ")
	if !survives {
		subject, _, _ = strings.Cut(text, " ")
		subject, _, _ = strings.Cut(subject, "(")
		subject = subject[:max(0, strings.LastIndexByte(subject, '.'))]
	}
	if subject != "" {
		text = target + text[len(subject):]
	}
	return chart.Clean(text)
}

// answer is what was measured, and then what is to be said of it.
func (r *requirement) answer() []string {
	return lists.Map(append([]string{r.Measured}, r.Details...), chart.Clean)
}

// sentence tells all of it, for formats that have one place for it.
func (r *requirement) sentence(scenario string) string {
	text := r.required() + ": " + strings.Join(r.answer(), "; ")
	if scenario != "" {
		text = "in scenario " + chart.Clean(scenario) + ": " + text
	}
	return text
}

// measured says what a requirement was held against.
func measured(v *model.Verdict) string {
	switch q := v.Requirement; {
	case len(v.Broken) > 0:
		return broken(*v)
	case v.Status == model.Undecided && v.Value == nil:
		return "not known"
	case v.Value == nil && q.Survives != nil:
		return "stays up"
	case v.Value == nil, q.Measure == model.Availability && v.Value.Complement.Value == 0 && v.Value.Method == model.Exact:
		return "never down"
	case math.IsInf(v.Value.Value, 1):
		return "without end"
	case v.Value.Measure == model.Met:
		all := "windows of " + quantity.Period(q.Window)
		if name := windowName(q.Window); name != "" {
			all = name + "s"
		}
		return fmt.Sprintf("in %s of %s", met(v), all)
	case q.Measure.Unit() == "s/y":
		return sharp(v) + " " + each(q.Window)
	case q.Measure == model.Outages:
		return sharp(v) + " a year"
	case q.Measure.Unit() == "money/mo":
		return quantity.Shown(*v.Value) + " a month"
	case q.Measure == model.Nines:
		return sharp(v) + " nines"
	}
	return sharp(v)
}

// windowName names a window that a bound on downtime may be for, "" if it has no
// name.
func windowName(window float64) string {
	for name, seconds := range map[string]float64{"year": model.Year, "month": model.Year / 12, "week": 7 * 86400, "day": 86400} {
		if quantity.Same(window, seconds) {
			return name
		}
	}
	return ""
}

// each says how often a window comes: "a year".
func each(window float64) string {
	if name := windowName(window); name != "" {
		return "a " + name
	}
	return "in " + quantity.Period(window)
}

// met is the share of windows that hold; of bounds the one that decides.
func met(v *model.Verdict) string {
	missed := v.Value.Complement
	low, high := quantity.AtLeast(model.Prob{P: v.Value.Low, Q: missed.High}), quantity.AtMost(model.Prob{P: v.Value.High, Q: missed.Low})
	switch {
	case v.Value.Method != model.Approximate:
		return sharp(v)
	case v.Status == model.Pass:
		return "at least " + low
	case v.Status == model.Fail:
		return "at most " + high
	}
	return low + " to " + high
}

// inUnitOfBound gives the figure of a verdict, in the unit of its bound.
func inUnitOfBound(v *model.Verdict) model.Value {
	x := *v.Value
	if x.Measure.Unit() == "s/y" {
		scale := v.Requirement.Window / model.Year
		x.Value, x.Low, x.High = x.Value*scale, x.Low*scale, x.High*scale
	}
	return x
}

// boundAsValue gives the bound as a figure would be given.
func boundAsValue(v *model.Verdict) model.Value {
	if v.Value.Measure == model.Met {
		return model.Share(model.Met, v.Requirement.Confidence)
	}
	return model.Share(v.Value.Measure, v.Requirement.Bound)
}

// sharp writes the figure of a verdict, in nines if these are required. Where
// it looks like the bound and is not, it has as many digits as it takes to see that.
func sharp(v *model.Verdict) string {
	x, b, unit := inUnitOfBound(v), boundAsValue(v), ""
	if x.Measure.NearOne() && x.Complement.Value > 0 && strings.HasSuffix(v.Requirement.Text, " nines") {
		x, b, unit = quantity.InNines(x), quantity.InNines(b), " nines"
	}
	const mostDigits = 13 // of which rounding leaves no trace
	text := told(x)
	switch {
	case x.Method == model.Approximate && x.Bounded:
		for more := range mostDigits {
			if closer := quantity.Between(x, more); closer != quantity.Between(with(x, b), more) {
				return closer + unit
			}
		}
		return text + unit
	case x.Method != model.Exact || text != told(b):
		return text + unit
	}
	for digits := 4; digits < mostDigits; digits++ {
		if closer := precise(x, b.Value, digits); closer != precise(b, b.Value, digits) {
			return closer + unit
		}
	}
	return text + unit
}

// with gives x bounds that hold another figure too.
func with(x, other model.Value) model.Value {
	x.Low, x.High = min(x.Low, other.Value), max(x.High, other.Value)
	x.Complement.Low, x.Complement.High = min(x.Complement.Low, other.Complement.Value), max(x.Complement.High, other.Complement.Value)
	return x
}

// told writes a figure as shown does, unavailability as the share it is.
func told(x model.Value) string {
	if x.Measure == model.Unavailability && x.Method != model.Approximate {
		return quantity.Low(x)
	}
	return quantity.Shown(x)
}

// precise writes a figure with so many significant digits, and a time in the
// unit of the bound.
func precise(x model.Value, bound float64, digits int) string {
	switch m, q := x.Measure, x.Complement.Value; {
	case m.NearOne() && q < quantity.Tiny:
		return "1 - " + quantity.Significant(q, digits)
	case m.NearOne() && q < 0.5:
		p := new(big.Float).SetPrec(200).Sub(big.NewFloat(100), big.NewFloat(100*q))
		return p.Text('f', quantity.Decimals(100*q, digits)) + " %"
	case m.Unit() == "s" || m.Unit() == "s/y":
		name, unit := quantity.TimeUnit(bound)
		return quantity.Significant(x.Value/unit, digits) + " " + name
	case m.Unit() == "1" && m != model.Nines && x.Value >= quantity.Small:
		return quantity.Significant(100*x.Value, digits) + " %"
	}
	return quantity.Significant(x.Value, digits)
}

// details say by how much a requirement fails and what would help, or why it
// is undecided.
func details(v *model.Verdict) []string {
	if v.Status == model.Undecided {
		return []string{v.Reason}
	}
	var lines []string
	if v.Cases != nil {
		wanted := ""
		if v.Wanted > 0 {
			wanted = ", " + quantity.ShortShare(model.ProbOf(v.Wanted)) + " wanted"
		}
		lines = append(lines, fmt.Sprintf("holds in %s of the cases, as far as the params are known%s", percent(*v.Cases), wanted))
	}
	if v.Status == model.Fail && v.Value != nil && v.Wanted == 0 {
		lines = append(lines, shortfall(v))
	}
	if v.Value != nil && v.Value.Method == model.Exact && v.Value.Note != "" {
		lines = append(lines, v.Value.Note)
	}
	if v.Remedy == nil {
		return lines
	}
	remedy := "to change first: " + chart.Clean(v.Remedy.String())
	if v.Requirement.Survives != nil {
		if v.Enough {
			remedy = "would fix it: " + chart.Clean(v.Remedy.String())
		}
		return append(lines, remedy)
	}
	reached := quantity.Share(model.ProbOf(v.Remedy.Unavailability).Not())
	if v.Remedy.Value != nil {
		reached = measured(&model.Verdict{Requirement: v.Requirement, Status: v.Status, Value: v.Remedy.Value})
	}
	switch {
	case v.Together != nil:
		remedy = fmt.Sprintf("would fix it together: %s (%s)", inOneLine(v.Together), quantity.Share(model.ProbOf(v.Together.After.Value).Not()))
		if len(v.Together.Steps) == 1 { // a scenario, or what explain does not try
			remedy = strings.Replace(remedy, " together", "", 1)
		}
	case v.Enough:
		remedy = fmt.Sprintf("would fix it: %s (%s)", chart.Clean(v.Remedy.String()), reached)
	case v.Value != nil && (v.Remedy.Value != nil || overDown(v.Value.Measure) || v.Value.Measure == model.Downtime):
		remedy = fmt.Sprintf("helps most, but is not enough: %s (%s)", chart.Clean(v.Remedy.String()), reached)
		if v.Requirement.Confidence.P == 0 && (overDown(v.Value.Measure) || v.Value.Measure == model.Downtime) {
			remedy += "; nines improve says what would be"
		}
	}
	if i := v.Remedy; i.Value != nil && i.Change == model.OneMore && i.Parts == 1 && i.Takeover == 0 && model.CountsOutages(i.Value.Measure) {
		remedy += ", if it takes over at once"
	}
	return append(lines, remedy)
}

// shortfall says by how much a requirement fails.
func shortfall(v *model.Verdict) string {
	x, b := inUnitOfBound(v), boundAsValue(v)
	about := ""
	switch {
	case x.Method == model.Approximate && x.Measure == model.Met:
		about, x.Value, x.Complement.Value = "at least ", x.High, x.Complement.Low
	case x.Method != model.Exact && !x.Bounded || x.Method == model.Simulated:
		about = "about "
	}
	// size writes how large something is that follows from the figure and what is missing to 1
	size := func(like model.Measure, write func(float64) string, of func(x, lacks float64) float64) string {
		if x.Method != model.Approximate || about != "" {
			return write(math.Abs(of(x.Value, x.Complement.Value)))
		}
		low, high := math.Abs(of(x.Low, x.Complement.High)), math.Abs(of(x.High, x.Complement.Low))
		return quantity.Between(model.Value{Measure: like, Low: min(low, high), High: max(low, high)}, 0)
	}
	by := func(x, _ float64) float64 { return x - b.Value }
	switch m := x.Measure; {
	case m == model.Availability:
		by = func(_, lacks float64) float64 { return lacks - b.Complement.Value }
	case m == model.Nines:
		by = func(x, _ float64) float64 { return math.Pow(10, -x) - math.Pow(10, -b.Value) }
	case m.NearOne() && b.Value > 0.5:
		by = func(_, lacks float64) float64 { return b.Complement.Value - lacks }
	}
	excess := func(much, little string) string {
		if by(x.Value, x.Complement.Value) > 0 {
			return " " + much
		}
		return " " + little
	}
	switch m := x.Measure; {
	case overDown(m):
		down := size(model.Downtime, quantity.Duration, func(x, lacks float64) float64 {
			switch m {
			case model.Nines:
				return math.Pow(10, -x) * model.Year
			case model.Unavailability:
				return x * model.Year
			}
			return lacks * model.Year
		})
		over := size(model.Downtime, quantity.Duration, func(x, lacks float64) float64 { return by(x, lacks) * model.Year })
		return about + down + " of downtime a year, " + over + excess("too much", "less than wanted")
	case m.Unit() == "s/y":
		return about + size(m, quantity.Duration, by) + " " + each(v.Requirement.Window) + excess("too much", "less than wanted")
	case m.Unit() == "s":
		return about + size(m, quantity.Duration, by) + excess("too long", "too short")
	case m.Unit() == "1/y":
		return about + size(m, quantity.Number, by) + " a year" + excess("too many", "too few")
	case m.Unit() == "money/mo":
		return about + size(m, quantity.Money, by) + " a month" + excess("too much", "less than wanted")
	case math.Abs(by(x.Value, x.Complement.Value)) < quantity.Small:
		return about + size(model.Outages, quantity.Number, by) + excess("too much", "too little")
	}
	points := quantity.Number
	if about != "" {
		points = func(x float64) string { return quantity.Significant(x, 2) }
	}
	return about + size(model.Outages, points, func(x, lacks float64) float64 { return 100 * by(x, lacks) }) + " percentage points" + excess("too much", "too little")
}

// overDown says whether m is another way to tell the share of time down.
func overDown(m model.Measure) bool {
	return m == model.Availability || m == model.Unavailability || m == model.Nines
}

// broken says what happens while what breaks a requirement is down.
func broken(v model.Verdict) string {
	ways, most := "without "+requirementCutSets(v), ""
	always := slices.ContainsFunc(v.Broken, func(names []string) bool { return len(names) == 0 })
	if always {
		ways = "with everything up"
	}
	switch {
	case v.AtBest <= model.UpTolerance:
		return "down " + ways
	case always && v.AtBest > v.Answered+model.UpTolerance:
		return "some requests fail " + ways
	case v.Answered <= model.UpTolerance:
		return "some or all requests fail " + ways
	case v.AtBest > v.Answered+model.UpTolerance:
		most = "up to "
	}
	accepted := strconv.FormatFloat(math.Floor(1000*v.Answered+1e-9)/10, 'f', -1, 64) // percent, rounded down
	return fmt.Sprintf("%s%s of the requests fail %s (`up at %s%%` accepts that)", most, percent(1-v.Answered), ways, accepted)
}

// requirementCutSets lists what breaks a requirement.
func requirementCutSets(v model.Verdict) string {
	ways := lists.Map(v.Broken, func(names []string) string { return chart.Clean(strings.Join(lists.Few(names, mostNames), " and ")) })
	if v.Ways == nil {
		ways = append(ways, "and others")
	} else if more := new(big.Int).Sub(v.Ways, big.NewInt(int64(len(ways)))); more.Sign() > 0 {
		ways = append(ways, more.String()+" more")
	}
	if slices.ContainsFunc(v.Broken, func(names []string) bool { return len(names) != len(v.Broken[0]) }) {
		return strings.Join(ways, "; ")
	}
	return strings.Join(ways, ", ")
}
