package summary

import (
	"math"
	"strings"

	"nines/cmd/internal/words/quantity"
	"nines/model"
)

// A KeyNumber is a result that a page shows in large type, for people who do not know the model. It is written without
// scientific notation or references to notes.
type KeyNumber struct {
	Value  string // "99.9470 %"
	Label  string // "available"
	Detail string // "3.28 nines"; may be ""
}

// KeyNumbers are the main results of one service.
type KeyNumbers struct {
	// Numbers starts with the headline measure, which is usually the availability. All services have the same labels
	// for the same measure, so they can share a table.
	Numbers []KeyNumber
	Nines   float64 // of the headline measure; +Inf if the service never fails, and NaN if it is unknown
	Lines   []Line  // the likely range, the cost and other facts that only some services have
	Shown   []Shown // the values that appear in Numbers and Lines
	Sampled bool    // Lines include the likely range: the 90 % interval of a result, from samples of uncertain params
}

// KeyNumbersOf returns the key numbers of a service. m is the headline measure, as the function Measure returns it, and
// selects the numbers:
//   - Reliability: the chance of surviving the mission, the MTTF and the availability over the mission.
//   - Durability: the nines of durability, the time to data loss, the availability and the MTTF.
//   - Any other: the availability, the yearly downtime and the MTTF.
//
// The likely range, the cost and other facts that only some services have go into Lines.
func KeyNumbersOf(service *Service, m model.Measure, opts Options) KeyNumbers {
	// The builder collects the lines, and records which values are shown.
	known := service.asPrinted(quantity.Brief)
	b := &builder{service: &known}
	b.Measure = m
	var k KeyNumbers
	switch m {
	case model.Reliability:
		k = b.survivalNumbers()
		b.addLine("Downtime", noYearlyDowntime(*service))
	case model.Durability:
		k = b.durabilityNumbers()
	default:
		k = b.availabilityNumbers()
	}
	k.Sampled = b.addFacts(opts)
	k.Lines = b.Lines
	k.Shown = b.Shown
	return k
}

// survivalNumbers returns the Numbers and Nines of a service whose failures are permanent.
func (b *builder) survivalNumbers() KeyNumbers {
	survival, _ := b.service.finiteValue(model.Reliability)
	return KeyNumbers{
		Nines: ninesOf(survival),
		Numbers: []KeyNumber{
			b.shareNumber(model.Reliability, "chance of surviving the "+quantity.Period(survival.At)+" mission"),
			b.meanTimeNumber(model.MTTF, "average time to failure"),
			b.shareNumber(model.IntervalAvailability, "available over the mission"),
		},
	}
}

// durabilityNumbers returns the Numbers and Nines of a store that can lose data.
func (b *builder) durabilityNumbers() KeyNumbers {
	nines, period := b.headlineDurability()
	return KeyNumbers{
		Nines: nines.Value,
		Numbers: []KeyNumber{
			{Value: b.show(b.service, nines) + " nines", Label: "durability " + period},
			b.meanTimeNumber(model.MTTDL, "average time to data loss"),
			b.shareNumber(model.Availability, "available"),
			b.meanTimeNumber(model.MTTF, "average time to failure"),
		},
	}
}

// availabilityNumbers returns the Numbers and Nines of a service whose headline measure is the availability.
func (b *builder) availabilityNumbers() KeyNumbers {
	nines := math.NaN()
	if available, known := b.service.finiteValue(model.Availability); known {
		nines = ninesOf(available)
	}
	timeToFailure := b.meanTimeNumber(model.MTTF, "average time to failure")
	if timeToFailure.Detail == "" {
		timeToFailure.Detail = b.outageDetail()
	}
	return KeyNumbers{
		Nines:   nines,
		Numbers: []KeyNumber{b.shareNumber(model.Availability, "available"), b.downtimeNumber(), timeToFailure},
	}
}

// ninesOf returns the number of nines of a probability v near 1, which is -log10(1 - v).
func ninesOf(v model.Value) float64 { return math.Abs(math.Log10(v.Complement.Value)) }

// Times beyond these limits, in seconds, are not given in digits.
const (
	shortestDowntime = 1e-3
	longestMeanTime  = 0.999e12 * model.Year // 999 billion years
)

// Plainly writes a value for a sentence. To avoid an exponent, it writes a tiny positive downtime as "under 1 ms" and a
// huge time as "over 999 billion y". Any other value gets the usual format of a summary.
func Plainly(v model.Value) string {
	v = v.AsPrinted()
	// If a value has bounds, they must be beyond the limit too.
	highest := max(v.Value, v.High) // High is 0 if v has no bounds
	if v.Measure == model.Downtime && v.Value > 0 && highest < shortestDowntime {
		return "under 1 ms"
	}
	isHuge := v.Value >= longestMeanTime && (!v.Bounded || v.Low >= longestMeanTime)
	if v.Measure.Unit() == "s" && isHuge {
		return "over 999 billion y"
	}
	return inSentence(v, quantity.Brief)
}

// keyNumber returns the service's value of m with the given label, and adds the value to b.Shown. The result's Value is
// "Unknown" if the measure is missing or not finite.
func (b *builder) keyNumber(m model.Measure, label string) KeyNumber {
	v, known := b.service.finiteValue(m)
	if !known {
		n := KeyNumber{Value: "Unknown", Label: label}
		if len(b.service.tooWide) > 0 {
			n.Detail = "needs a longer simulation"
		}
		return n
	}
	b.recordShown(b.service, v)
	return KeyNumber{Value: Plainly(v), Label: label}
}

// shareNumber returns the key number for m, a probability near 1. Its detail gives the nines, unless they are unknown
// or infinite.
func (b *builder) shareNumber(m model.Measure, label string) KeyNumber {
	n := b.keyNumber(m, label)
	// The nines of the availability are a measure of their own, so they need not be calculated.
	if nines, known := b.service.finiteValue(model.Nines); known && m == model.Availability {
		n.Detail = b.show(b.service, nines) + " nines"
	} else if v, known := b.service.finiteValue(m); known && v.Complement.Value > 0 {
		// Calculate the nines from the complement, 1 - v. A complement of 0 would give infinitely many nines.
		n.Detail = b.show(b.service, quantity.InNines(v)) + " nines"
	}
	return n
}

// downtimeNumber returns the key number for the yearly downtime. Its detail says whether only service hours count, and
// whether the time is weighted by failed requests.
func (b *builder) downtimeNumber() KeyNumber {
	n := b.keyNumber(model.Downtime, "downtime per year")
	_, weighted := b.totalOutageTime() // the weighting is worth mentioning only if it changes the number
	switch {
	case b.service.ServiceHours && weighted:
		n.Detail = "during service hours, weighted by failed requests"
	case b.service.ServiceHours:
		n.Detail = "during service hours"
	case weighted:
		n.Detail = "weighted by failed requests"
	}
	n.Detail = commaList(n.Detail, strings.Join(b.assumedDowntime("outages"), " "))
	return n
}

// meanTimeNumber returns the key number for the mean time m. A finite value is shown as usual.
//
// Without a finite value, the key number gives the reason: the time is too long to write, the service never fails, or
// it may never fail. If none of these applies, it says "Unknown", and its detail names any components that lack a
// repair time.
func (b *builder) meanTimeNumber(m model.Measure, label string) KeyNumber {
	n := b.keyNumber(m, label)
	if _, known := b.service.finiteValue(m); known {
		return n
	}
	a := b.service.AbsenceOf(m) // why m has no value, or nil
	switch {
	case a != nil && a.Reason == model.TooLong: // the time is too large to represent, and the downtime may round to 0
		n.Value = "over 999 billion y"
	case a != nil && a.Infinite && b.service.isNeverDown():
		n.Value = "Never fails"
		n.Detail = "nothing in the model can take it down"
	case a != nil && a.Reason == model.MayNeverFail:
		n.Value = "No average"
		n.Detail = "it may never fail"
	case len(b.service.NoRepairTime) > 0:
		n.Detail = "the model has no repair time for " + model.JoinNames(b.service.NoRepairTime)
	}
	return n
}

// outageDetail says how often outages happen. It is "" if they are rarer than one per year, in which case the time to
// failure says it better, or if the count is unknown or incomplete.
func (b *builder) outageDetail() string {
	count, known := b.service.finiteValue(model.Outages)
	if !known || count.Value < 1 || len(b.service.NoRepairTime) > 0 {
		return ""
	}
	return b.show(b.service, count) + " outages per year"
}
