package montecarlo_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"nines/model/analytic"
	"nines/model/markov"
	"nines/model/modeltest"
	"nines/montecarlo"
	"nines/montecarlo/internal/simtest"
)

// everyday returns a random model whose components fail often. Each model has some of these features: non-exponential
// distributions, inspections, maintenance, crews, standbys, domains, deploys, timeouts and static components.
func everyday(r *rand.Rand) string {
	var text strings.Builder
	write := func(format string, args ...any) { fmt.Fprintf(&text, format+"\n", args...) }
	pick := func(options ...string) string { return options[r.IntN(len(options))] }
	minutes := func(low, high int) int { return low + r.IntN(high-low) }
	time := func(low, high int) string { return fmt.Sprintf("%dm", minutes(low, high)) }
	aged := r.IntN(3) == 0
	law := func(low, high int) string { // a distribution whose mean is roughly in this range of minutes
		mean := minutes(low, high)
		if !aged || r.IntN(2) == 0 {
			return fmt.Sprintf("%dm", mean)
		}
		fill := strings.NewReplacer("M", fmt.Sprint(mean, "m"), "T", fmt.Sprint(mean/3, "m"), "L", fmt.Sprint(3*mean, "m"))
		return fill.Replace(pick(
			"normal(mean M, sd T)", "weibull(shape 2, mean M, after T)", "weibull(shape 0.8, mean M)", "lognormal(median M, p99 L)",
			"exponential(mean M, after T)", "erlang(3, mean M)", "gamma(shape 2.5, mean M)", "uniform(T, M)",
			"fixed(M)", "lognormal(mean M, cv 1, after T)"))
	}
	dates := func() string { return "every " + pick("1d", "1d", "2d", "36h") + pick("", " from "+time(100, 1400)) }
	inspected := func() string {
		// No fixed time: the solver's phase-type approximation is poor for one that ends on a scheduled date.
		repair := pick("%s", "erlang(2, mean %s)")
		return fmt.Sprintf("fails %s every %s detect %s repair "+repair,
			pick("silent", "silent", "byzantine"), law(2000, 9000), dates(), time(30, 300))
	}
	fails := func() string {
		return pick("fails every "+law(2000, 9000)+" repair "+law(30, 600),
			"fails silent every "+law(2000, 9000)+" detect "+law(30, 300)+" repair "+law(30, 300),
			inspected(), inspected(), inspected()+" fails every "+time(3000, 9000)+" repair "+time(30, 300),
			"fails restart every "+time(2000, 9000)+" repair "+time(5, 60)+" resync "+time(5, 200),
			"availability 95% repair "+time(30, 600))
	}
	write("mission %s", pick("9d", "3d", "25h"))
	place := ""
	if r.IntN(2) == 0 {
		write("domain zone[2] { fails every %s repair %s }", time(9000, 20000), time(60, 600))
		place = "in zone"
	}
	things := []string{"a[1]", "b"}
	write("component a[%d] %s { %s }", 2+r.IntN(2), place, fails())
	write("component b { %s }", fails())
	write("component c { fails every %s repair %s }", time(2000, 9000), time(30, 600))
	if r.IntN(2) == 0 { // an inspected component with any distributions
		write("component f { fails silent every %s detect %s repair %s }",
			law(2000, 9000), dates(), pick(law(30, 900), "fixed("+time(30, 900)+")"))
		things = append(things, "f")
	}
	lists := []string{"a", "a, b", "b, a[1]", "b"}
	if place != "" {
		lists = append(lists, "zone")
	}
	if r.IntN(2) == 0 {
		write("component d { unavailability %s }", pick("10%", "20%", "30%"))
		things = append(things, "d")
	}
	switch r.IntN(7) {
	case 0:
		write("pool pair { c x 2 retry %d }", r.IntN(2))
	case 1:
		write("standby pair { c x 2 %s switch 5m }", pick("hot", "cold", "warm 30%"))
	case 2:
		write("standby pair { c x 2 %s detect 10m }", pick("hot", "cold"))
	case 3:
		write("quorum pair { c x 3 elect 10m }")
	case 4:
		write("component start { unavailability 20%% }\ncomponent main { %s }\nstandby pair { (main, start) switch 5m }",
			fails())
	case 5:
		write("component e[2] { %s }\nstandby pair { e switch 5m }", fails())
	case 6:
		write("component e[3] { %s }\nvote pair { e }", fails())
	}
	things = append(things, "pair")
	if !strings.Contains(text.String(), "start") {
		lists = append(lists, "pair")
	}
	options := func() string {
		return pick("", "", "from "+time(100, 1400)) + " " + pick("", "anyway") + " " +
			pick("", "", "2 at a time", "all at a time") + " " + pick("", "", "announced")
	}
	if r.IntN(3) == 0 {
		taken := pick(lists...)
		write("maintenance m { takes %s every 1d for %s %s }",
			taken, pick(time(10, 200), "fixed("+time(10, 100)+")"), options())
		if r.IntN(2) == 0 { // for the same components, because rounds for other targets would delay the first one
			write("maintenance n { takes %s every %s for %s %s }", taken, pick("2d", "36h", "1d"), time(10, 200), options())
		}
	}
	if r.IntN(4) == 0 {
		write("crew ops x 1 { repairs a, b }")
	}
	if r.IntN(3) == 0 {
		write("component db { fails every %s repair %s answers in %s }",
			time(4000, 9000), time(30, 300),
			pick("lognormal(median 80ms, sigma 1)", "normal(mean 80ms, sd 90ms)",
				"weibull(shape 1, mean 100ms, after 40ms)", "lognormal(median 80ms, p99 900ms)"))
		write("network wan { loss 2%% delay %s }", pick("20ms", "fixed(20ms)", "uniform(10ms, 100ms)"))
		write("service api { calls db timeout %s retry %d %s uses a[2] %s }",
			pick("200ms", "500ms", "100ms"), r.IntN(3), pick("", "over wan"), pick("", "up at 50%"))
		things = append(things, "api")
	}
	if r.IntN(4) == 0 {
		write("service web { needs b else a[1] covers 60%% deploys 2/d bad 20%% detect %s rollback %s hits 30%% %s }",
			time(10, 100), time(10, 100), pick("", "up at 50%"))
		things = append(things, "web")
	}
	write("system first = series(any of a, pair)")
	write("system most  = %d of (%s)", 1+r.IntN(len(things)), strings.Join(things, ", "))
	write("system both  = parallel(series(%s, b), %s)", things[r.IntN(len(things))], things[r.IntN(len(things))])
	return text.String()
}

// TestEveryday compares the simulator with the solver on random models from everyday. Intervals from few runs sometimes
// miss a rare event, so a miss counts only if it recurs with eight times as many runs.
func TestEveryday(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	compared := 0
	for seed := range uint64(modeltest.Sample(modeltest.Cases(2, 3), 100)) {
		text := everyday(rand.New(rand.NewPCG(seed, 7)))
		sys := simtest.Load(t, text)
		_, _, err := analytic.Evaluate(t.Context(), sys, analytic.Options{LongRun: true, MaxStates: 1000})
		if errors.Is(err, markov.ErrSize) || errors.Is(err, markov.ErrWork) {
			continue
		}
		opts := montecarlo.Options{Runs: modeltest.Sample(40, 100), Confidence: 0.999, Seed: seed}
		all, missed := agreement(t, fmt.Sprint("seed ", seed), []byte(text), opts)
		compared += all
		if missed > 0 {
			opts.Runs *= 8
			opts.Seed = seed + 1
			if _, missed = agreement(t, fmt.Sprint("seed ", seed, " again"), []byte(text), opts); missed > 0 {
				t.Errorf("%d targets differ:\n%s", missed, text)
			}
		}
	}
	t.Logf("%d values", compared)
	if compared == 0 {
		t.Error("nothing was compared")
	}
}

// TestMaintained compares the simulator with the solver on maintenance that waits for another component, overlaps a
// multi-stage repair, takes out a component that answers wrongly, or takes out one member of a quorum.
func TestMaintained(t *testing.T) {
	for name, text := range map[string]string{
		"late": `component a[2] { fails every 3d repair 8h }
			maintenance m { takes a every 1d for fixed(38m) all at a time }
			system s = any of a`,
		"stages": `component a { fails silent every 3d detect every 2d repair erlang(2, mean 3h) }
			component b { fails every 4d repair 6h }
			maintenance m { takes a every 1d for fixed(1h) anyway }
			system s = any of (a, b)`,
		"wrong": `component a { fails byzantine every 6d detect every 36h repair 2h }
			component b { fails every 2d repair 4h }
			maintenance m { takes a every 1d for 85m anyway announced }
			system s = any of (a, b)`,
		"of three": `component a { fails every 20d repair 8h }
			quorum q { a x 3 }
			maintenance m { takes q every 1w for 2h anyway }
			system s = q`,
	} {
		t.Run(name, func(t *testing.T) {
			opts := montecarlo.Options{Runs: modeltest.Sample(modeltest.Cases(15, 50), 100), Seed: 1, Confidence: 0.9999}
			if compared, missed := agreement(t, name+".nines", []byte(text), opts); compared == 0 || missed > 0 {
				t.Errorf("%d of %d measures differ", missed, compared)
			}
		})
	}
}
