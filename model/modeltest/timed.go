package modeltest

import (
	"fmt"
	"math/rand/v2"
	"strings"
)

// timedConstructs are what goes by the length of outages, by demands or by the week. Each gives clauses of a service.
var timedConstructs = []func(w *writer) string{
	(*writer).tolerates, (*writer).starts, (*writer).errors, (*writer).drops, (*writer).shifts, (*writer).hours, (*writer).traffic, (*writer).threshold,
}

// TimedConstructs is how many kinds of timed models there are.
var TimedConstructs = len(timedConstructs)

// RandomTimed writes a small model whose service "s" has what goes by time, and a contract. Its parts fail every few days, so that
// a short simulation tells much. The first TimedConstructs seeds have one construct each, those after that two.
func RandomTimed(seed uint64) string {
	w := &writer{Rand: rand.New(rand.NewPCG(seed, 2))}
	n := len(timedConstructs)
	first, apart := int(seed)%n, int(seed)/n%n
	clauses := []string{"needs " + w.subsystem(), timedConstructs[first](w)}
	if apart > 0 {
		clauses = append(clauses, timedConstructs[(first+apart)%n](w))
	}
	w.statement("service s {\n  %s\n}", strings.Join(clauses, "\n  "))
	w.statement("require s.downtime <= 100h/y counting outages over %s", w.time(w.between(5*minute, 3*hour)))
	w.statement("require s.failures(30d) <= 100")
	return strings.Join(w.statements, "\n") + "\n"
}

// soon is a time between failures.
func (w *writer) soon() string { return w.time(w.between(5*day, 40*day)) }

// brief is how long something takes to recover.
func (w *writer) brief() string { return w.time(w.between(10*minute, 5*hour)) }

// busy is a new component with some more clauses.
func (w *writer) busy(more string) string {
	c := w.new("c")
	w.statement("component %s { fails every %s repair %s %s }", c, w.soon(), w.brief(), more)
	return c
}

// subsystem is something new that has outages of some law.
func (w *writer) subsystem() string {
	name := w.new("a")
	switch w.IntN(7) {
	case 0:
		law := []string{"fixed(%s)", "lognormal(median %s, sigma 1)", "erlang(3, mean %s)"}[w.IntN(3)]
		w.statement("component %s { fails every %s repair %s }", name, w.soon(), fmt.Sprintf(law, w.brief()))
	case 1:
		w.statement("service %s { needs %s, %s }", name, w.busy(""), w.busy("fails silent every "+w.soon()+" detect "+w.brief()+" repair "+w.brief()))
	case 2:
		w.statement("service %s { runs 2 of %s x 3 }", name, w.busy("fails silent every "+w.soon()+" detect "+w.brief()+" repair "+w.brief()))
	case 3:
		w.statement("standby %s { %s x 2 detect %s switch %s }", name, w.busy(""), w.time(w.between(minute, hour)), w.time(w.between(minute, hour)))
	case 4:
		w.statement("service %s { needs %s  deploys 1/d bad 10%% detect %s rollback %s hits %s }", name, w.busy(""), w.brief(), w.brief(), w.percent(10, 100))
	case 5:
		w.statement("service %s { needs %s else %s covers %s }", name, w.busy(""), w.busy(""), w.percent(10, 100))
	default:
		return w.busy("")
	}
	return name
}

func (w *writer) tolerates() string {
	x := w.subsystem()
	if w.IntN(4) == 0 { // in the same zones as the rest
		zone, inner := w.new("z"), w.new("a")
		w.statement("domain %s[2] { fails every %s repair %s }", zone, w.soon(), w.brief())
		w.statement("service %s { runs %s x %d in %s  needs %s }", inner, w.busy(""), 1+w.IntN(2), zone, x)
		return fmt.Sprintf("runs %s x 2 in %s  needs %s tolerates %s", w.busy(""), zone, inner, w.time(w.between(5*minute, hour)))
	}
	if w.IntN(3) == 0 { // one within another, and a part in common
		inner, common := w.new("a"), w.busy("")
		w.statement("service %s { needs %s, %s tolerates %s }", inner, common, x, w.time(w.between(5*minute, hour)))
		return fmt.Sprintf("needs %s, %s tolerates %s", common, inner, w.time(w.between(5*minute, hour)))
	}
	return fmt.Sprintf("needs %s tolerates %s", x, w.time(w.between(5*minute, 3*hour)))
}

func (w *writer) starts() string {
	g, spare := w.new("g"), w.new("c")
	repair := []string{"", " repair " + w.brief()}[w.IntN(2)]
	w.statement("component %s { fails to start %s%s  fails every %s while running repair %s }", spare, w.percent(2, 40), repair, w.time(w.between(5*hour, 5*day)), w.brief())
	members := []string{w.busy("") + ", " + spare, spare + " x 2", w.busy("") + ", " + spare + " x 2"}[w.IntN(3)]
	w.statement("standby %s { %s switch %s }", g, members, w.time(w.between(minute, 10*minute)))
	return "needs " + g
}

func (w *writer) errors() string {
	name := w.new("a")
	w.statement("service %s { runs %s x 2 }", name, w.busy("errors "+w.percent(1, 20)))
	return fmt.Sprintf("calls %s retry %d", name, 1+w.IntN(2))
}

func (w *writer) drops() string {
	name := w.new("a")
	w.statement("service %s { runs %s x 3  deploys 1/d drops %s }", name, w.busy(""), w.time(w.between(minute, 10*minute)))
	return "needs " + name
}

// week is some hours of it.
func (w *writer) week() string {
	return []string{"mon-fri 08:00-18:00", "8:00-22:00", "22:00-06:00", "tue-sat", "mon-fri 9:00-17:00, sat 9:00-13:00"}[w.IntN(5)]
}

func (w *writer) shifts() string {
	return fmt.Sprintf("needs %d of %s x 2", 1+w.IntN(2), w.busy([]string{"during ", "oncall "}[w.IntN(2)]+w.week()))
}

func (w *writer) hours() string { return "hours " + w.week() }

func (w *writer) traffic() string {
	return fmt.Sprintf("demand 900 rps %s else 100 rps  runs %s x 2", w.week(), w.busy([]string{"", "capacity 500 rps"}[w.IntN(2)]))
}

func (w *writer) threshold() string {
	g, stacks := w.new("g"), []string{w.new("a"), w.new("a")}
	for _, name := range stacks {
		w.statement("service %s { needs %s, %s }", name, w.busy(""), w.busy(""))
	}
	w.statement("standby %s { %s detect %s switch %s %s }", g, strings.Join(stacks, ", "), w.time(w.between(5*minute, hour)), w.time(w.between(minute, hour)), []string{"", "fails 20%"}[w.IntN(2)])
	return "needs " + g
}
