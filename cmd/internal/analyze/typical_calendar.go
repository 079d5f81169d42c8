package analyze

import (
	"math"
	"slices"

	"nines/cmd/internal/judge"
	"nines/cmd/internal/summary"
	"nines/model"
)

// A calendar divides the failed requests in the timeline of a year among its days and its causes. It counts them as
// model.Target defines, and its requests are seconds times Target.Weight.
type calendar struct {
	target model.Target
	months [summary.YearMonths]monthTally

	now      float64
	failing  []loss  // the shares of the requests that fail now, the oldest first
	outage   float64 // the length of the current outage so far, within the service hours
	withheld []loss  // the failed requests of that outage, while it is too short to count
}

// A loss is a share or a number of failed requests, with the failure that began it.
type loss struct {
	cause  model.Event
	amount float64
}

// A monthTally counts the requests of a month.
type monthTally struct {
	days     [summary.MonthDays]summary.Day // with failed requests in place of the downtime
	open     float64                        // seconds
	requests float64
	failed   float64 // in all days
	errors   float64 // the requests that fail at random
	causes   []loss
}

// calendarOf counts a run of summary.YearLength that has one target.
func calendarOf(story *model.Story) *calendar {
	sum := story.Sums[0]
	c := newCalendar(sum.Target, story.Happenings, 0)
	// Only the total shows whether an outage that began before the run was long enough to count.
	if sum.Target.Over > 0 && c.lacksErrors(sum.Downtime) {
		counted := newCalendar(sum.Target, story.Happenings, math.Inf(1))
		if counted.lacksErrors(sum.Downtime*(1+2*rounding) + dateError) { // it does not exceed the total
			return counted
		}
	}
	return c
}

// newCalendar counts the happenings of t. An outage at their start has already lasted for age seconds.
func newCalendar(t model.Target, happenings []model.Happening, age float64) *calendar {
	c := &calendar{target: t, outage: age}
	for _, h := range happenings {
		for _, e := range h.Effects {
			c.advance(h.Time)
			c.setFailing(e.Failing, model.Event{Name: judge.GroupName(h.Name, h.Kind), Cause: h.Kind})
		}
	}
	c.advance(summary.YearLength)
	return c
}

func totalOf(losses []loss) (total float64) {
	for _, l := range losses {
		total += l.amount
	}
	return total
}

func addLoss(losses []loss, more loss) []loss {
	i := slices.IndexFunc(losses, func(l loss) bool { return l.cause == more.cause })
	if i < 0 {
		return append(losses, more)
	}
	losses[i].amount += more.amount
	return losses
}

// setFailing records the share of the requests that fail after an event of subject. A rise is charged to the subject. A
// fall relieves the subject first, and then the latest causes. An unchanged share says that the subject takes over
// from a cause that has ended.
func (c *calendar) setFailing(share float64, subject model.Event) {
	fall := totalOf(c.failing) - share
	if math.Abs(fall) <= model.UpTolerance {
		c.failing = []loss{{cause: subject, amount: share}}
		return
	}
	if fall < 0 {
		c.failing = addLoss(c.failing, loss{cause: subject, amount: -fall})
		return
	}
	relieve := func(l *loss) {
		relief := min(fall, l.amount)
		l.amount -= relief
		fall -= relief
	}
	if i := slices.IndexFunc(c.failing, func(l loss) bool { return l.cause == subject }); i >= 0 {
		relieve(&c.failing[i])
	}
	for i := range slices.Backward(c.failing) {
		relieve(&c.failing[i])
	}
	c.failing = slices.DeleteFunc(c.failing, func(l loss) bool { return l.amount <= model.UpTolerance })
}

// advance counts the time up to end, in steps within which neither the day nor the weight of a request changes.
func (c *calendar) advance(end float64) {
	const dayLength = judge.UsualWindow / summary.MonthDays
	for c.now < end {
		day := int(c.now / dayLength)
		until := min(end, float64(day+1)*dayLength)
		if c.target.Hours != nil {
			until = min(until, c.target.Hours.Next(c.now))
		}
		if c.target.Traffic != nil {
			_, change := c.target.Traffic.Rate(c.now)
			until = min(until, change)
		}
		if weight := c.target.Weight(c.now); weight > 0 {
			c.count(day, until-c.now, weight)
		}
		c.now = until
	}
}

// count adds some seconds within the service hours to a day. If only long outages count, the beginning of an outage
// belongs to the day on which it becomes long enough, as in the simulator's windows.
func (c *calendar) count(day int, seconds, weight float64) {
	month := &c.months[day/summary.MonthDays]
	today := &month.days[day%summary.MonthDays]
	today.IsOpen = true
	month.open += seconds
	month.requests += seconds * weight
	for _, l := range c.failing {
		c.withheld = addLoss(c.withheld, loss{cause: l.cause, amount: l.amount * seconds * weight})
	}
	if c.target.Over > 0 {
		if !c.isDown() {
			c.outage = 0
			c.withheld = nil
			return
		}
		c.outage += seconds
		if c.outage <= c.target.Over*(1+rounding) {
			return
		}
	}
	for _, l := range c.withheld {
		today.Downtime += l.amount
		month.failed += l.amount
		month.causes = addLoss(month.causes, l)
	}
	c.withheld = nil
}

// The errors of a sum of simulated times.
const (
	rounding   = 1e-9 // relative
	clockError = 1e-5 // in seconds, for thousands of events, each of whose times is exact to 1e-16 of a year
	dateError  = 1e-3 // in seconds, by which a warm-up may move maintenance into another day or into the service hours
)

func (c *calendar) isDown() bool {
	tolerated := 0.0
	if c.target.UpAt > 0 {
		tolerated = 1 - c.target.UpAt
	}
	return totalOf(c.failing) > tolerated+model.UpTolerance
}

// errorsIn returns the requests that c lacks up to the end of a month, given the downtime of the run until then.
func (c *calendar) errorsIn(month int, downtime float64) float64 {
	var open, requests, known float64
	for _, m := range c.months[:month+1] {
		open += m.open
		requests += m.requests
		known += m.failed + m.errors
	}
	if lacking := downtime - known*open/requests; lacking > max(rounding*downtime, clockError) {
		return lacking * requests / open
	}
	return 0
}

// lacksErrors reports whether the downtime of the whole run exceeds what its timeline shows.
func (c *calendar) lacksErrors(downtime float64) bool {
	return c.errorsIn(summary.YearMonths-1, downtime) > 0
}

// monthsOver counts the months in which more than a share of the requests fail, given the downtime of the whole run. It
// spreads random errors evenly.
func (c *calendar) monthsOver(share, downtime float64) (count int) {
	errors := c.errorsIn(summary.YearMonths-1, downtime) / summary.YearMonths
	for _, m := range c.months {
		if m.failed+errors > share*m.requests {
			count++
		}
	}
	return count
}

// inSeconds converts each share of the month's requests to that share of its service hours.
func (m *monthTally) inSeconds() summary.Month {
	perRequest := m.open / m.requests
	month := summary.Month{
		Days:     m.days,
		Open:     m.open,
		Downtime: (m.failed + m.errors) * perRequest,
		Errors:   m.errors * perRequest,
	}
	for i := range month.Days {
		month.Days[i].Downtime *= perRequest
		if month.Days[i].Downtime < dateError {
			month.Days[i].Downtime = 0
		}
	}
	for _, l := range m.causes {
		if downtime := l.amount * perRequest; downtime > month.CauseDowntime {
			month.Cause = l.cause
			month.CauseDowntime = downtime
		}
	}
	return month
}
