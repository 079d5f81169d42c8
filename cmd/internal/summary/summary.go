package summary

import (
	"fmt"
	"math"
	"slices"
	"strconv"

	"nines/cmd/internal/lists"
	"nines/cmd/internal/quantity"
	"nines/model"
)

// A mission is a period that starts with everything up. The likely range of a result is its 90 % interval, given the
// uncertainty of the params. In a model.Value, Complement is 1 minus a probability, and Bounded says that Low and High
// hold an interval.

// A Summary answers the first questions about a service, or about several that are compared.
type Summary struct {
	Subject string // "shop (Browse and buy)" or "7 systems"
	Answer  string // "99.9470 % available, 3.28 nines"
	Lines   []Line
	Measure model.Measure // the measure that Answer is about; see the function Measure

	// Shown lists the values that appear in the text, and Missing the measures that are said to be unknown.
	// The marks in the header and the notes below a summary depend on them.
	Shown   []Shown
	Missing []Shown
	Sampled bool // Lines include the likely range, which is estimated from samples of the params

	manyNines bool // one of the services has more than nine nines of availability or durability
}

// A Shown is a value of a service that appears in some output.
type Shown struct {
	Service string
	model.Value
}

// Headline returns the first line, as in "shop: 99.9437 % available, 3.25 nines".
func (s *Summary) Headline() string { return s.Subject + ": " + s.Answer }

// A Line is one fact below the headline.
type Line struct {
	Label       string   // "Time to failure"
	Text        []string // phrases to join with spaces; a line may break between them
	Definitions []string // explanations in parentheses, each on a line of its own
}

// Options say which optional lines a summary has.
type Options struct {
	Timed           bool // the user asked about a period, so the chance of no outage in it is shown
	UncertainParams int  // the number of params that have a range
}

// Of returns the summary of one service, or the comparison of several. There must be at least one.
func Of(services []Service, opts Options) Summary {
	var s Summary
	if len(services) > 1 {
		s = compare(services, opts)
	} else {
		s = describeOne(services, opts)
	}
	for i := range services {
		s.manyNines = s.manyNines || ExceedsNineNines(&services[i].Result)
	}
	return s
}

// describeOne returns the summary of the only service in services. Its headline is about the chance of surviving the
// mission, durability or availability, as Measure chooses, and that determines the first lines. Lines for the period
// that the user asked about, the likely range, wrong answers, planned downtime and cost follow where they apply.
func describeOne(services []Service, opts Options) Summary {
	b := &builder{service: &services[0]}
	b.Subject = b.service.Label()
	b.Measure = Measure(services...)
	switch b.Measure {
	case model.Reliability:
		b.survival()
	case model.Durability:
		b.durability()
	default:
		b.Answer = b.availability()
		b.timeToFailure()
		b.downtime()
		b.outages()
		b.earlyLife()
		b.missingDurability()
	}
	if opts.Timed && b.Measure != model.Reliability {
		b.noOutage()
	}
	b.likelyRange(opts.UncertainParams)
	b.sideEffects()
	b.cost()
	return b.Summary
}

// A builder writes the summary of one service.
type builder struct {
	Summary
	service *Service
}

// add appends a line with the given label and text to the summary, and returns it. The pointer is valid until the next
// line is added.
func (s *Summary) add(label string, text ...string) *Line {
	s.Lines = append(s.Lines, Line{Label: label, Text: text})
	return &s.Lines[len(s.Lines)-1]
}

// show returns the value v of a service, formatted for a sentence. It adds v to s.Shown, the values that appear in the
// summary.
func (s *Summary) show(service *Service, v model.Value) string {
	s.Shown = append(s.Shown, Shown{Service: service.Target.Name, Value: v})
	return write(v)
}

// text returns the service's value of m, formatted for a sentence. It adds the value to b.Shown, the values that
// appear in the summary. It returns "" if the value is unknown or not finite.
func (b *builder) text(m model.Measure) string {
	v, known := b.service.value(m)
	if !known {
		return ""
	}
	return b.show(b.service, v)
}

// minChance is the smallest probability that a sentence gives in digits.
const minChance = 1e-4

// write writes a value for a sentence, without exponents where it can. Simulated nines get their confidence interval.
// A probability such as availability that is extremely close to 0 or 1 becomes a limit, with "under" or "over".
func write(v model.Value) string {
	if v.Measure == model.Nines && v.Method == model.Simulated && quantity.Bounded(v) {
		return writeSimulatedNines(v)
	}
	if v.Measure.NearOne() { // a probability such as availability
		almostZero := v.Value > 0 && max(v.Value, v.High) < minChance
		if almostZero {
			return "under " + quantity.ShortShare(model.ProbOf(minChance))
		}
		almostOne := v.Complement.Value > 0 && max(v.Complement.Value, v.Complement.High) < quantity.Tiny
		if almostOne {
			return "over " + quantity.ShortShare(model.ProbOf(quantity.Tiny).Not())
		}
	}
	return quantity.InProse(v)
}

// writeSimulatedNines writes a number of nines with its confidence interval, or as a bound if only one bound is known.
func writeSimulatedNines(v model.Value) string {
	if sign, _ := quantity.Bound(v); sign != "" { // only one bound is known, as when no failure was observed
		return quantity.InProse(v)
	}
	return quantity.Interval(v.Value, v.Low, v.High)
}

// unknown adds the measure m of a service to s.Missing. It returns "unknown", followed by the code of the note that
// explains why, if there is one.
func (s *Summary) unknown(service *Service, m model.Measure) string {
	s.Missing = append(s.Missing, Shown{Service: service.Target.Name, Value: model.Value{Measure: m}})
	if a := service.AbsenceOf(m); a != nil && a.Reason.Code() != "" {
		return "unknown (see " + a.Reason.Code() + ")"
	}
	return "unknown"
}

// availability writes the availability and, if they are finite, its nines. If the service has no availability, it
// returns a text that says so and records the measure as missing.
func (b *builder) availability() string {
	available := b.text(model.Availability)
	if available == "" {
		return "availability " + b.unknown(b.service, model.Availability)
	}
	if nines := b.text(model.Nines); nines != "" {
		return available + " available, " + nines + " nines"
	}
	return available + " available"
}

// survival writes the summary of a service whose failures are permanent. The headline is the chance of surviving the
// mission. The lines give the MTTF, the availability over the mission, and the reason why there is no yearly downtime.
func (b *builder) survival() {
	// The mission lasts v.At seconds.
	v, _ := b.service.value(model.Reliability)
	b.Answer = b.show(b.service, v) + " chance of surviving the " + quantity.Period(v.At) + " mission"
	b.timeToFailure()
	// A complement of 0 would be infinitely many nines.
	if over, known := b.service.value(model.IntervalAvailability); known && over.Complement.Value > 0 {
		nines := b.show(b.service, quantity.InNines(over))
		b.add("Availability", b.show(b.service, over)+",", nines+" nines", "over the mission")
	}
	b.add("Downtime", noYearlyDowntime(*b.service))
}

// noYearlyDowntime says why services with components that are never repaired have no downtime per year.
func noYearlyDowntime(services ...Service) string {
	var unrepaired []string
	for _, s := range services {
		unrepaired = append(unrepaired, s.Unrepaired...)
	}
	if slices.ContainsFunc(services, func(s Service) bool { return s.Repaired }) {
		names := model.JoinNames(lists.Unique(unrepaired))
		return "no yearly value: without a `repair` time, a failure of " + names + " is permanent"
	}
	return "no yearly value, because nothing is repaired"
}

// earlyLife adds the availability over the mission for a service that has components without repair. In the steady
// state, which the other lines describe, all of those components have failed.
func (b *builder) earlyLife() {
	if v, known := b.service.value(model.IntervalAvailability); known && len(b.service.Unrepaired) > 0 {
		line := b.add("First "+quantity.Period(v.At), b.show(b.service, v)+" available")
		line.Definitions = []string{"(yearly values assume that unrepaired components are dead)"}
	}
}

// missingDurability adds a line that calls the durability unknown if the solver could not calculate it but a simulation
// might. It adds nothing if the result has no values at all.
func (b *builder) missingDurability() {
	// a.Open says that a simulation may estimate the value. a.Limit says that the result has no values at all.
	if a := b.service.AbsenceOf(model.Durability); a != nil && a.Open && !a.Limit {
		b.add("Durability", b.unknown(b.service, model.Durability))
	}
}

// durability writes the summary of a store that can lose data. The headline is the nines of durability per year. The
// lines give the time to data loss, the time to failure and the availability.
func (b *builder) durability() {
	loss, _ := b.service.value(model.DataLoss)
	b.Answer = b.show(b.service, ninesOfDurability(loss)) + " nines of durability per year"
	b.meanTime("Time to data loss", model.MTTDL, "on average (MTTDL)")
	b.timeToFailure()
	b.add("Availability", b.availability())
}

// ninesOfDurability converts the yearly probability of data loss, with its bounds, to nines. If the probability is 0,
// the value is the lower bound of the nines.
func ninesOfDurability(loss model.Value) model.Value {
	v := loss
	v.Measure = model.Nines
	v.Value = -math.Log10(loss.Value)
	v.Low = -math.Log10(loss.High)
	v.High = -math.Log10(loss.Low)
	if loss.Value == 0 { // a simulation saw no loss, so only the lower bound is known
		v.Value = v.Low
	}
	return v
}

// timeToFailure adds the line for the MTTF, if that is defined for the service.
func (b *builder) timeToFailure() {
	if b.service.Target.Defines(model.MTTF) {
		b.meanTime("Time to failure", model.MTTF, "on average (MTTF)")
	}
}

// meanTime adds a line with the mean time m and suffix. If m is unknown or infinite, the line explains why instead.
func (b *builder) meanTime(label string, m model.Measure, suffix string) {
	if text := b.text(m); text != "" {
		b.add(label, text, suffix)
		return
	}
	b.add(label, b.noMeanTime(b.service, m))
}

// noMeanTime explains why a service has no finite value for the mean time m: the time is over 1e300 years, the service
// never fails, or it may never fail. In any other case it returns "unknown" and records m as missing.
func (s *Summary) noMeanTime(service *Service, m model.Measure) string {
	down, known := service.value(model.Unavailability)
	neverDown := known && down.Value == 0 && down.Method == model.Exact
	a := service.AbsenceOf(m) // why m has no value, or nil
	switch {
	case a != nil && a.Reason == model.TooLong: // it can fail, even if its downtime rounds to 0
		return "over 1e300 y"
	case a != nil && a.Infinite && neverDown:
		return "never, because nothing in the model can take it down"
	case a != nil && a.Reason == model.MayNeverFail:
		return "no average, because it may never fail"
	}
	return s.unknown(service, m)
}

// clockTime returns the total length of the outages in a year, and whether it differs from the downtime. The two can
// differ because downtime is weighted by failed requests: a one-hour outage in which 10 % of requests fail adds only 6
// minutes. differs is false if a value is missing or the confidence intervals overlap.
func (b *builder) clockTime() (total model.Value, differs bool) {
	const noticeable = 0.01 // the relative difference above which the two differ
	up, hasUp := b.service.value(model.TimeUp)
	share, hasShare := b.service.value(model.Unavailability)
	down, hasDown := b.service.value(model.Downtime)
	if !hasUp || !hasShare || !hasDown || share.Value == 0 {
		return model.Value{}, false
	}
	countedYear := down.Value / share.Value // in seconds; less than a year if only service hours count
	total = scaled(up.Not(), countedYear)   // up.Not() is the share of time in outages
	total.Measure = model.Downtime
	if total.Bounded && down.Bounded && total.Low <= down.High && down.Low <= total.High {
		return total, false
	}
	return total, math.Abs(total.Value-down.Value) > noticeable*down.Value
}

// scaled multiplies a value and its bounds by a positive factor. It clears the complement, which no longer applies.
func scaled(v model.Value, factor float64) model.Value {
	v.Value *= factor
	v.Low *= factor
	v.High *= factor
	v.Complement = model.Estimate{}
	return v
}

// downtime adds the line for the yearly downtime, and says so if that is weighted by failed requests.
func (b *builder) downtime() {
	text := b.text(model.Downtime)
	if text == "" {
		b.add("Downtime", b.unknown(b.service, model.Downtime))
		return
	}
	text += " per year"
	if b.service.ServiceHours {
		text += " during service hours"
	}
	if _, differs := b.clockTime(); !differs {
		b.add("Downtime", text)
		return
	}
	line := b.add("Downtime", text+",", "weighted by failed requests")
	line.Definitions = []string{"(an hour with 10 % of requests failing counts as 6 min)"}
}

// outages adds the line for the frequency and the length of outages. If the frequency is unknown, it only records that.
// It also adds no line if the service has neither outages nor failed requests.
func (b *builder) outages() {
	count, known := b.service.value(model.Outages)
	if !known {
		b.unknown(b.service, model.Outages)
		return
	}
	total, differs := b.clockTime() // differs: the total length of the outages is not the downtime
	if count.Value == 0 && count.Method == model.Exact && !differs {
		return
	}
	phrases := []string{b.outageRate(count)}
	if length := b.text(model.MeanOutage); length != "" {
		phrases = append(phrases, length+" each on average")
		if differs {
			phrases = append(phrases, b.show(b.service, total)+" in total")
		}
	}
	for i := range len(phrases) - 1 {
		phrases[i] += ","
	}
	if names := b.service.NoRepairTime; len(names) > 0 {
		phrases = append(phrases, "(not counting "+model.JoinNames(names)+")")
	}
	line := b.add("Outages", phrases...)
	if differs {
		line.Definitions = b.outageDefinitions()
	}
}

// outageRate writes how often outages happen. Below one per year it adds the time between them, and for very rare
// outages it gives only that time.
func (b *builder) outageRate(count model.Value) string {
	const smallestRate = 1e-4 // per year; smaller ones would need an exponent
	rate := b.show(b.service, count) + " per year"
	mayBeZero := count.Value == 0 || (count.Bounded && count.Low <= 0) // the time between outages would be infinite
	if count.Value >= 1 || mayBeZero {
		return rate
	}
	between := count
	between.Measure = model.MTBF
	between.Value = model.Year / count.Value
	if count.Bounded {
		between.Low = model.Year / count.High
		between.High = model.Year / count.Low
	}
	switch {
	case !quantity.Finite(between.Value):
		return rate
	case count.Value < smallestRate:
		return "one every " + b.show(b.service, between)
	}
	return rate + " (one every " + b.show(b.service, between) + ")"
}

// outageDefinitions returns the remarks that define an outage of the service: any failing share of requests, or a share
// above what its `up at` allows. If the service has random errors, a second remark says that they are not outages.
func (b *builder) outageDefinitions() []string {
	// percent rounds to 8 decimals, which hides rounding errors, and writes no trailing zeros.
	percent := func(share float64) string { return strconv.FormatFloat(math.Round(1e10*share)/1e8, 'f', -1, 64) }
	definitions := []string{"(an outage is when any share of requests fails)"}
	if upAt := b.service.UpAt; upAt > 0 && upAt < 1 {
		const format = "(an outage is when over %s %% of requests fail: up at %s%%)"
		definitions[0] = fmt.Sprintf(format, percent(1-upAt), percent(upAt))
	}
	if b.service.RandomErrors {
		definitions = append(definitions, "(random errors add downtime but are not outages)")
	}
	return definitions
}

// noOutage adds a line with the chance of no outage in the period that the user asked about, if that chance is known.
func (b *builder) noOutage() {
	if v, known := b.service.value(model.Reliability); known {
		b.add("No outage in "+quantity.Period(v.At), b.show(b.service, v)+" chance")
	}
}

// likelyRange adds the 90 % interval that follows from the ranges of the params. params is how many have a range. It
// adds nothing if the downtime has no range or the headline is about a mission.
func (b *builder) likelyRange(params int) {
	down, known := b.service.value(model.Downtime)
	if !known || down.Range == nil || down.Range.Low == down.Range.High || b.Measure == model.Reliability {
		return
	}
	var phrases []string
	if nines, known := b.service.value(model.Nines); known && nines.Range != nil {
		span := quantity.Nines(nines.Range.Low) + " to " + quantity.Nines(nines.Range.High)
		phrases = append(phrases, quantity.Approx(span+" nines,"))
	}
	times := quantity.ProseDuration(down.Range.Low) + " to " + quantity.ProseDuration(down.Range.High)
	phrases = append(phrases, quantity.Approx(times+" of downtime"))
	source := "the ranges of the params"
	if params == 1 {
		source = "the range of 1 param"
	} else if params > 1 {
		source = fmt.Sprintf("the ranges of %d params", params)
	}
	b.add("Likely range", phrases...).Definitions = []string{"(90 % interval, from " + source + ")"}
	b.Sampled = true
}

// sideEffects adds a line for the share of wrong answers if it is certainly above 0, and a line for the yearly downtime
// from announced maintenance if there is any.
func (b *builder) sideEffects() {
	// Wrong answers are mentioned only if their share is certainly above 0.
	if v, known := b.service.value(model.WrongShare); known && v.Value > 0 && (!v.Bounded || v.Low > 0) {
		b.add("Wrong answers", b.show(b.service, v)+" of requests", "(included in the downtime)")
	}
	if v, known := b.service.value(model.Planned); known && v.Value > 0 {
		b.add("Planned downtime", b.show(b.service, v)+" per year", "(announced, and not included above)")
	}
}

// cost adds the line for the monthly cost of running the service and of its downtime, if either is known.
func (b *builder) cost() {
	currency := ""
	if b.service.Currency != "" {
		currency = " " + b.service.Currency
	}
	total := b.text(model.TotalCost)
	running := b.text(model.RunningCost)
	lost := b.text(model.DowntimeCost)
	switch {
	case total != "":
		b.add("Cost", total+currency+" per month:", running+" to run,", lost+" lost to downtime")
	case running != "":
		b.add("Cost", running+currency+" per month to run")
	case lost != "":
		b.add("Cost", lost+currency+" per month lost to downtime")
	}
}
