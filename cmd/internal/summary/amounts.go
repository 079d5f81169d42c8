package summary

import (
	"fmt"
	"math"

	"nines/cmd/internal/judge"
	"nines/cmd/internal/words/quantity"
	"nines/model"
)

// causeAmount returns the yearly downtime of the cause. A calculated cause is as accurate as total, the downtime of the
// service, unless it is smaller than the error of total. Its error is then unknown. A simulated cause has its own
// confidence interval. It is marked as approximate if that interval is wide; see quantity.AsPartOf.
func causeAmount(c judge.Cause, total model.Value) model.Value {
	total = total.AsPrinted()
	rough := model.Value{Measure: model.Downtime, Method: model.Approximate, Value: c.Down}
	if !c.Simulated() {
		v := quantity.Derived(total, model.Downtime, c.Down)
		if v.Bounded && c.Down < (total.High-total.Low)/2 {
			return rough
		}
		return v
	}
	own := rough
	own.Method = model.Simulated
	own.Bounded = true
	own.Low, own.High = c.Low, c.High
	if part, ok := quantity.AsPartOf(own, total); ok {
		return part
	}
	return rough
}

// DerivedFrom returns a value that stands for all amounts that an output derives from total, the downtime of a service.
// It is not printed, but counts for the output's [Accuracy].
func DerivedFrom(total model.Value) Shown {
	const anyAmount = 1234.5 // seconds
	return Shown{Value: quantity.Derived(total, model.Downtime, anyAmount), Derived: true}
}

// CauseDowntime returns the yearly downtime of the cause. Its value is NaN if total, the downtime of the service, is not
// finite, has only one bound, or has bounds that are far apart.
func CauseDowntime(c judge.Cause, total model.Value) model.Value {
	const widest = 1.25 // ratio between the bounds of the total
	total = total.AsPrinted()
	form := quantity.FormOf(total)
	farApart := total.Bounded && total.High > widest*total.Low
	if form == quantity.Missing || form.IsBound() || farApart {
		return model.Value{Value: math.NaN()}
	}
	return causeAmount(c, total)
}

// CauseAmounts formats the yearly downtime of a cause and its share of total, which is the downtime of the service. The
// Downtime is "" if total is known too roughly.
func CauseAmounts(c judge.Cause, total model.Value) (downtime, share string) {
	if v := CauseDowntime(c, total); quantity.Finite(v.Value) {
		downtime = quantity.InProse(v)
	}
	switch v := causeAmount(c, total); {
	case v.Method == model.Exact:
		return downtime, Percent(c.Share)
	case downtime == "" && !v.Bounded && c.Share >= judge.SmallShare: // no downtime beside it has the mark
		return downtime, quantity.Approx(WholePercent(c.Share))
	}
	return downtime, WholePercent(c.Share)
}

// Percent writes a share of a whole with one decimal, or "< 0.1 %" if a positive share would round to 0.
func Percent(share float64) string {
	if share > 0 && share < judge.MinShare/2 {
		return "< 0.1 %"
	}
	return fmt.Sprintf("%.1f %%", 100*share)
}

// WholePercent writes an inexact share of a whole without decimals.
func WholePercent(share float64) string {
	if share > 0 && share < judge.SmallShare {
		return "< 1 %"
	}
	return fmt.Sprintf("%.0f %%", 100*share)
}

// A CauseTable holds the amounts of some causes as the columns of a table.
type CauseTable struct {
	Amounts []string // such as the downtime per year
	Shares  []string
	Shown   []Shown // the values behind the texts
}

// Tabulate formats the amounts of some causes, as [CauseAmounts] does. total is the downtime of the service.
func Tabulate(rows []judge.Cause, total model.Value) CauseTable {
	t := CauseTable{Shown: []Shown{DerivedFrom(total)}}
	for _, c := range rows {
		downtime, share := CauseAmounts(c, total)
		t.Amounts = append(t.Amounts, downtime)
		t.Shares = append(t.Shares, share)
		t.Shown = append(t.Shown, Shown{Value: CauseDowntime(c, total), Derived: true})
	}
	return t
}

// CauseInterval returns the confidence interval of the yearly downtime of a simulated cause, as in "12 min – 14 min". It is
// "" for other causes, and if a bound is negative or not finite. The interval of several entries is the sum of their
// intervals, which errs on the wide side.
func CauseInterval(c judge.Cause) string {
	if !c.Simulated() || !quantity.Finite(c.Low) || !quantity.Finite(c.High) || c.Low < 0 {
		return ""
	}
	return quantity.Duration(c.Low) + " – " + quantity.Duration(c.High)
}
