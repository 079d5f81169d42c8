package summary

import (
	"fmt"
	"math"
	"slices"
	"strconv"

	"nines/cmd/internal/words/quantity"
	"nines/model"
)

// A Summary answers the first questions about a service.
type Summary struct {
	Subject string // "shop (Browse and buy)"
	Answer  string // "99.9470 % available, 3.28 nines"
	Lines   []Line
	Measure model.Measure // the measure that Answer is about; see the function Measure

	// Shown lists the values that appear in the text, and Missing lists the measures that the text calls unknown.
	// The caller uses both to decide which marks, such as "≈", and which notes the output needs.
	Shown   []Shown
	Missing []Shown

	detail    quantity.Detail
	manyNines bool // the service has more than nine nines of availability or durability
	causeLine int  // where AddCause inserts its line
}

// A Shown is a value of a service that appears in some output.
type Shown struct {
	Service string
	model.Value
	Detail  quantity.Detail // how the output writes the value
	Derived bool            // the value was calculated from another value that is shown; see quantity.Derived
	Pos     model.Pos       // of the requirement that shows the value, if any

	isWindowShare    bool // see WindowShare
	statesAssumption bool // it is in a summary that names the assumed outages
}

// SimulatedLabel marks a simulated value in an output that also has calculated values. The "±" is not enough of a mark,
// because a value with an asymmetric interval is printed without it.
const SimulatedLabel = " (simulated)"

// WindowShare stands for a simulated share of windows in words, as in "about 15 % of months". The words give its
// precision, so the [Accuracy] of an output does not cover it.
func WindowShare() Shown { return Shown{Derived: true, isWindowShare: true} }

// Form returns the form in which the value is written.
func (v Shown) Form() quantity.Form { return v.Detail.FormOf(v.Value) }

func (v Shown) isSimulated() bool { return v.Method == model.Simulated }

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
	Timed  bool // the user asked about a period, or the model has a mission
	Detail quantity.Detail

	OnlyMachines bool // see CountsOnlyMachines
}

// Of returns the summary of one service. The headline and the first lines are about reliability, durability or
// availability, whichever [Measure] chooses. Optional lines follow, such as the likely range and the cost.
func Of(service Service, opts Options) Summary {
	service = service.asPrinted(opts.Detail)
	b := &builder{service: &service}
	b.manyNines = ExceedsNineNines(&service.Result)
	b.detail = opts.Detail
	b.Subject = service.Label()
	b.Measure = Measure(service)
	switch b.Measure {
	case model.Reliability:
		b.describeSurvival()
	case model.Durability:
		b.describeDurability()
	default:
		b.Answer = b.availabilityText()
		b.addTimeToFailure()
		b.addDowntime()
		b.addOutages()
		b.addMissingDurability()
	}
	b.addFacts(opts)
	return b.Summary
}

// addFacts adds the lines that follow the main results in every output. It reports whether they include a likely range.
func (b *builder) addFacts(opts Options) (sampled bool) {
	b.addMissionResults(opts)
	sampled = b.addLikelyRange()
	b.addWrongAnswersAndMaintenance()
	b.causeLine = len(b.Lines)
	b.addUncounted(opts)
	b.addCost()
	b.addAssumption()
	return sampled
}

// AddCause adds the line that replaces a table with only one cause.
func (s *Summary) AddCause(text ...string) {
	s.Lines = slices.Insert(s.Lines, s.causeLine, Line{Label: "Cause", Text: text})
}

// A builder writes the summary of one service.
type builder struct {
	Summary
	service *Service
}

// addLine appends a line with the given label and text to the summary, and returns it. The pointer is valid until the
// next line is added.
func (s *Summary) addLine(label string, text ...string) *Line {
	s.Lines = append(s.Lines, Line{Label: label, Text: text})
	return &s.Lines[len(s.Lines)-1]
}

// recordShown adds the value v of a service to s.Shown, the values that appear in the summary.
func (s *Summary) recordShown(service *Service, v model.Value) {
	s.Shown = append(s.Shown, Shown{Service: service.Target.Name, Value: v, Detail: s.detail})
}

// recordMissing adds the measure m of a service to s.Missing, the measures whose absence a note must explain. A
// missing repair time needs no note, because the summary names it.
func (s *Summary) recordMissing(service *Service, m model.Measure) {
	if service.withoutRepairTime(m) != nil {
		return
	}
	s.Missing = append(s.Missing, Shown{Service: service.Target.Name, Value: model.Value{Measure: m}})
}

// show returns the value v of a service, formatted for a sentence. It also records v as shown.
func (s *Summary) show(service *Service, v model.Value) string {
	s.recordShown(service, v)
	return inSentence(v, s.detail)
}

// showMeasure returns the service's value of m, formatted for a sentence. It adds the value to b.Shown, the values that
// appear in the summary. It returns "" if the value is unknown or not finite.
func (b *builder) showMeasure(m model.Measure) string {
	v, known := b.service.finiteValue(m)
	if !known {
		return ""
	}
	return b.show(b.service, v)
}

// minChance is the smallest probability that a sentence gives in digits.
const minChance = 1e-4

// inSentence writes a value for a sentence, without exponents where it can. Simulated nines that are not quiet get
// their confidence interval. A probability such as availability that is extremely close to 0 or 1 becomes a limit, with
// "under" or "over".
func inSentence(v model.Value, detail quantity.Detail) string {
	v = v.AsPrinted()
	if v.Measure == model.Nines && detail.FormOf(v) == quantity.Simulated && quantity.Bounded(v) {
		return writeSimulatedNines(v)
	}
	if v.Measure.NearOne() { // a probability such as availability
		almostZero := v.Value > 0 && max(v.Value, v.High) < minChance
		if almostZero {
			return "under " + quantity.ShortShare(model.ProbOf(minChance))
		}
		almostOne := v.Complement.Value > 0 && max(v.Complement.Value, v.Complement.High) < quantity.Tiny
		if almostOne {
			return "over " + quantity.ShortShare(model.ProbOf(quantity.TwelveNines).Not())
		}
	}
	return detail.InProse(v)
}

// writeSimulatedNines writes the confidence interval of a number of nines, rounded outward, or its only known bound.
// Nines are a logarithm, so "±" would mislead.
func writeSimulatedNines(v model.Value) string {
	if sign, _ := quantity.Bound(v); sign != "" { // only one bound is known, as when no failure was observed
		return quantity.InProse(v)
	}
	return quantity.Nines(math.Floor(100*v.Low)/100) + " – " + quantity.Nines(math.Ceil(100*v.High)/100)
}

// showUnknown adds the measure m of a service to s.Missing. It returns "unknown", followed by how to get a value or
// by the code of the note that explains why, if there is one.
func (s *Summary) showUnknown(service *Service, m model.Measure) string {
	s.recordMissing(service, m)
	if action := service.howToGet(m); action != "" {
		return "unknown (" + action + ")"
	}
	if a := service.AbsenceOf(m); a != nil && a.Reason.Code() != "" {
		return "unknown (see " + a.Reason.Code() + ")"
	}
	return "unknown"
}

// availabilityText writes the availability and, if they are finite, its nines. If the service has no availability, it
// returns a text that says so and records the measure as missing.
func (b *builder) availabilityText() string {
	available := b.showMeasure(model.Availability)
	if available == "" {
		b.recordShown(b.service, model.Value{Measure: model.Availability, Value: math.NaN()}) // for the header
		return "availability " + b.showUnknown(b.service, model.Availability)
	}
	if nines := b.showMeasure(model.Nines); nines != "" {
		return available + " available, " + nines + " nines"
	}
	return available + " available"
}

// describeSurvival writes the summary of a service whose failures are permanent. The headline is the chance of
// surviving the mission, a period that starts with everything up. The lines give the MTTF, the availability over the
// mission, and the reason why there is no yearly downtime.
func (b *builder) describeSurvival() {
	reliability, _ := b.service.finiteValue(model.Reliability)
	mission := quantity.Period(reliability.At)
	b.Answer = b.show(b.service, reliability) + " chance of surviving the " + mission + " mission"
	b.addTimeToFailure()
	average, known := b.service.finiteValue(model.IntervalAvailability)
	ninesAreFinite := average.Complement.Value > 0 // the complement is the unavailability
	if known && ninesAreFinite {
		nines := b.show(b.service, quantity.InNines(average))
		b.addLine("Availability", b.show(b.service, average)+",", nines+" nines", "over the mission")
	}
	b.addLine("Downtime", noYearlyDowntime(*b.service))
}

// PermanentFailure returns a clause which says that the named components are never repaired.
func PermanentFailure(names []string) string {
	return "without a `repair` time, a failure of " + model.JoinNames(names) + " is permanent"
}

// noYearlyDowntime says why a service with components that are never repaired has no downtime per year.
func noYearlyDowntime(s Service) string {
	if s.Repaired {
		return "no yearly value: " + PermanentFailure(s.Unrepaired)
	}
	return "no yearly value, because nothing is repaired"
}

// addMissingDurability adds a line that calls the durability unknown if the solver could not calculate it but a
// simulation might. It adds nothing if the result has no values at all.
func (b *builder) addMissingDurability() {
	absence := b.service.AbsenceOf(model.Durability)
	if absence == nil {
		return
	}
	simulationMayHelp, hasNoValuesAtAll := absence.Open, absence.Limit
	if simulationMayHelp && !hasNoValuesAtAll {
		b.addLine("Durability", b.showUnknown(b.service, model.Durability))
	}
}

// describeDurability writes the summary of a store that can lose data. The headline is the nines of durability over the
// mission, or else per year. The lines give the time to data loss, the time to failure and the availability.
func (b *builder) describeDurability() {
	nines, period := b.headlineDurability()
	b.Answer = b.show(b.service, nines) + " nines of durability " + period
	b.addMeanTime("Time to data loss", model.MTTDL, "on average (MTTDL)")
	b.addTimeToFailure()
	b.addLine("Availability", b.availabilityText())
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

// TimeToFailureLabel is the Label of the Line for the MTTF.
const TimeToFailureLabel = "Time to failure"

// addTimeToFailure adds the line for the MTTF, if that is defined for the service.
func (b *builder) addTimeToFailure() {
	if !b.service.Target.Defines(model.MTTF) {
		return
	}
	suffix := "on average (MTTF)"
	first, isKnown := b.service.finiteValue(model.MTTF)
	outages, _ := b.service.finiteValue(model.Outages)
	const clearlyMore = 1.5
	if isKnown && first.Bounds().Low*outages.Bounds().Low > clearlyMore*model.Year {
		suffix += "; later outages come sooner"
	}
	b.addMeanTime(TimeToFailureLabel, model.MTTF, suffix)
}

// addMeanTime adds a line with the mean time m and suffix. If m is unknown or infinite, the line explains why instead.
func (b *builder) addMeanTime(label string, m model.Measure, suffix string) {
	if text := b.showMeasure(m); text != "" {
		b.addLine(label, text, suffix)
		return
	}
	b.addLine(label, b.explainNoMeanTime(b.service, m))
}

// explainNoMeanTime explains why a service has no finite value for the mean time m: the time is over 1e300 years, the
// service never fails, or it may never fail. In any other case it returns "unknown" and records m as missing.
func (s *Summary) explainNoMeanTime(service *Service, m model.Measure) string {
	a := service.AbsenceOf(m) // why m has no value, or nil
	switch {
	case a != nil && a.Reason == model.TooLong: // it can fail, even if its downtime rounds to 0
		return "over 1e300 y"
	case a != nil && a.Infinite && service.isNeverDown():
		return "never, because nothing in the model can take it down"
	case a != nil && a.Reason == model.MayNeverFail:
		return "no average, because it may never fail"
	}
	return s.showUnknown(service, m)
}

// totalOutageTime returns the total length of the outages in a year, and whether it differs from the downtime. The two
// can differ because downtime is weighted by failed requests: a one-hour outage in which 10 % of requests fail adds
// only 6 minutes. differs is false if a value is missing or the confidence intervals overlap.
func (b *builder) totalOutageTime() (total model.Value, differs bool) {
	const noticeable = 0.01                                  // the relative difference above which the two differ
	timeUp, hasTimeUp := b.service.finiteValue(model.TimeUp) // the share of time outside outages
	unavailability, hasUnavailability := b.service.finiteValue(model.Unavailability)
	downtime, hasDowntime := b.service.finiteValue(model.Downtime)
	if !hasTimeUp || !hasUnavailability || !hasDowntime || unavailability.Value == 0 {
		return model.Value{}, false
	}
	// Downtime is the unavailability times the seconds that count in a year. With service hours, not all seconds count.
	countedYear := downtime.Value / unavailability.Value
	total = scaled(timeUp.Not(), countedYear)
	total.Measure = model.Downtime
	overlap := total.Bounded && downtime.Bounded && total.Low <= downtime.High && downtime.Low <= total.High
	if overlap {
		return total, false
	}
	return total, math.Abs(total.Value-downtime.Value) > noticeable*downtime.Value
}

// scaled multiplies a value and its bounds by a positive factor. It clears the complement, which no longer applies.
func scaled(v model.Value, factor float64) model.Value {
	v.Value *= factor
	v.Low *= factor
	v.High *= factor
	v.Complement = model.Estimate{}
	return v
}

// addDowntime adds the line for the yearly downtime, and says so if that is weighted by failed requests.
func (b *builder) addDowntime() {
	text := b.showMeasure(model.Downtime)
	if text == "" {
		b.addLine("Downtime", b.showUnknown(b.service, model.Downtime))
		return
	}
	text += " per year"
	if b.service.ServiceHours {
		text += " during service hours"
	}
	if _, differs := b.totalOutageTime(); !differs {
		b.addLine("Downtime", text)
	} else {
		b.addLine("Downtime", text+",", "weighted by failed requests")
	}
	if phrases := b.assumedDowntime("they"); phrases != nil {
		phrases[0] = "(" + phrases[0]
		phrases[len(phrases)-1] += ")"
		b.addLine("", phrases...)
	}
}

// smallestRate is the lowest number of outages per year that needs no exponent.
const smallestRate = 1e-4

// addOutages adds the line for the frequency and the length of outages. If the frequency is unknown, it records the
// measure as missing instead. It does nothing for a service that has neither outages nor failed requests.
func (b *builder) addOutages() {
	count, known := b.service.finiteValue(model.Outages)
	if !known && slices.ContainsFunc(b.service.tooWide, func(v model.Value) bool { return v.Measure == model.Outages }) {
		b.addLine("Outages", b.showUnknown(b.service, model.Outages))
		return
	}
	if !known {
		b.recordMissing(b.service, model.Outages)
		return
	}
	total, differs := b.totalOutageTime() // differs: the total length of the outages is not the downtime
	if count.Value == 0 && count.Method == model.Exact && !differs {
		return
	}
	if names := b.service.NoRepairTime; len(names) > 0 {
		if count.Bounds().Low >= smallestRate {
			b.addLine("Outages", "at least "+b.show(b.service, count)+" per year", "(not counting "+model.JoinNames(names)+")")
		}
		return
	}
	phrases := []string{b.outageRate(count)}
	if length := b.showMeasure(model.MeanOutage); length != "" {
		phrases = append(phrases, length+" each on average")
		if differs {
			phrases = append(phrases, b.show(b.service, total)+" per year in total")
			b.Shown[len(b.Shown)-1].Derived = true // It is not the downtime.
		}
	}
	for i := range len(phrases) - 1 { // all but the last phrase end in a comma
		phrases[i] += ","
	}
	line := b.addLine("Outages", phrases...)
	if differs {
		line.Definitions = b.outageDefinitions()
	}
}

// outageRate writes how often outages happen. Below one per year it adds the time between them, and for very rare
// outages it gives only that time.
func (b *builder) outageRate(count model.Value) string {
	rate := b.show(b.service, count) + " per year"
	mayBeZero := count.Value == 0 || (count.Bounded && count.Low <= 0) // the time between outages would be infinite
	const aboutOne = 0.95
	if count.Value >= aboutOne || mayBeZero {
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

// outageDefinitions returns the remarks that tell the user what counts as an outage of the service. With `up at 99%`,
// over 1 % of the requests must fail. Without `up at`, any share is enough. If the service has random errors, a second
// remark says that they are not outages.
func (b *builder) outageDefinitions() []string {
	definitions := []string{"(an outage is when any share of requests fails)"}
	if upAt := b.service.UpAt; upAt > 0 && upAt < 1 {
		const format = "(an outage is when over %s %% of requests fail: up at %s%%)"
		definitions[0] = fmt.Sprintf(format, inPercent(1-upAt), inPercent(upAt))
	}
	if b.service.RandomErrors {
		definitions = append(definitions, "(random errors add downtime but are not outages)")
	}
	return definitions
}

// inPercent writes 100 times share without trailing zeros or a percent sign, such as "99.5" for 0.995. It rounds to 8
// decimals, which hides rounding errors.
func inPercent(share float64) string {
	return strconv.FormatFloat(math.Round(1e10*share)/1e8, 'f', -1, 64)
}

// addWrongAnswersAndMaintenance adds a line for the share of wrong answers if it is certainly above 0, and a line for
// the yearly downtime from announced maintenance if there is any.
func (b *builder) addWrongAnswersAndMaintenance() {
	wrong, known := b.service.finiteValue(model.WrongShare)
	certainlyPositive := wrong.Value > 0 && (!wrong.Bounded || wrong.Low > 0)
	if known && certainlyPositive {
		b.addLine("Wrong answers", b.show(b.service, wrong)+" of requests", "(included in the downtime)")
	}
	if v, known := b.service.finiteValue(model.Planned); known && v.Value > 0 {
		b.addLine("Planned downtime", b.show(b.service, v)+" per year", "(announced, and not included above)")
	}
}

// addUncounted adds the line for what the result leaves out, if anything.
func (b *builder) addUncounted(opts Options) {
	var items [][]string // the phrases of each
	if b.service.Instant != "" && b.Measure == model.Availability {
		items = append(items, []string{b.service.Instant})
	}
	if b.service.Optional != nil {
		items = append(items, []string{"outages of " + model.JoinNames(b.service.Optional), "(optional)"})
	}
	if _, known := b.service.Find(model.Unavailability); known && opts.OnlyMachines && b.Measure == model.Availability {
		items = append(items, []string{"bad deploys and other incidents, which often take hours"})
	}
	if items == nil {
		return
	}
	for _, phrases := range items[:len(items)-1] {
		phrases[len(phrases)-1] += ";"
	}
	b.addLine("Not counted", slices.Concat(items...)...)
}

// addCost adds the line for the monthly cost of running the service and of its downtime, if either is known.
func (b *builder) addCost() {
	currency := ""
	if b.service.Currency != "" {
		currency = " " + b.service.Currency
	}
	first := len(b.Shown)
	total := b.showMeasure(model.TotalCost)
	running := b.showMeasure(model.RunningCost)
	lost := b.showMeasure(model.DowntimeCost)
	switch {
	case total != "":
		b.addLine("Cost", total+currency+" per month:", running+" to run,", lost+" lost to downtime")
	case running != "":
		b.addLine("Cost", running+currency+" per month to run")
	case lost != "":
		b.addLine("Cost", lost+currency+" per month lost to downtime")
	}
	if running == "" || len(b.service.Unpriced) == 0 {
		return
	}
	line := &b.Lines[len(b.Lines)-1]
	line.Text = append(line.Text, "(no price for "+model.JoinNames(b.service.Unpriced)+")")
	for i := first; i < len(b.Shown); i++ {
		if b.Shown[i].NoteCode() == model.AssumptionCode { // The note would repeat the line.
			b.Shown[i].Note = ""
		}
	}
}
