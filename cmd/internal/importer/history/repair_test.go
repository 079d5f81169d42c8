package history

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"testing"
	"time"
)

// TestOpenAmongMany checks that an open incident adds only its time to the mean of many very different repairs.
func TestOpenAmongMany(t *testing.T) {
	for seed := range uint64(3) {
		random := rand.New(rand.NewPCG(seed, 164))
		n := manyRepairs * (1 + 5*int(seed))
		text := "start,seconds\n"
		sum := 600.0
		for k := range n {
			length := math.Round(60 + math.Exp(min(8+3*random.NormFloat64(), 13)))
			text += fmt.Sprintf("%d,%g\n", k*1e6, length)
			sum += length
		}
		h, _ := Read("db.csv", fmt.Appendf(nil, "%s%d,", text, n*1e6), Reading{})
		f, err := h.Fit(Options{To: Origin.Add(time.Duration(n*1e6+600) * time.Second)})
		got := f.Components[0].Repair
		if err != nil || math.Abs(got.Value*float64(n)/sum-1) > 1e-9 || got.Low > got.Value || got.High < got.Value {
			t.Errorf("got %v and %v for %d repairs, want %g", got, err, n, sum/float64(n))
		}
	}
}

// The repair times add up to the lost time of the table, however short they are. Only an incident without a length gets
// half of the table's precision.
func TestShortOutages(t *testing.T) {
	for _, c := range []struct {
		seconds []float64
		hits    float64
		want    float64 // the total length
	}{
		{[]float64{5, 11, 5}, 1, 21},
		{[]float64{0.2, 0.4}, 1, 0.6},
		{[]float64{300, 300}, 0.03, 600},
		{[]float64{0, 0}, 1, 60},
		{[]float64{0, 120}, 1, 150},
		{[]float64{0, 120}, 0.1, 150},
		{[]float64{0, 5, 11}, 1, 16.5},
		{[]float64{0, 30, 90}, 1, 135},
	} {
		text := "start,seconds,hits,cause\n"
		for k, length := range c.seconds {
			text += fmt.Sprintf("%d,%g,%g%%,deploy\n", 1000*(k+1), length, 100*c.hits)
		}
		h, _ := Read("db.csv", []byte(text), Reading{})
		n := float64(len(c.seconds))
		o := Options{From: Origin, To: Origin.Add(oneDay)}
		if f, _ := h.Fit(o); math.Abs(f.Components[0].Repair.Value*n/c.hits/c.want-1) > 1e-6 {
			t.Errorf("%+v: the repair time is %v", c, f.Components[0].Repair)
		}
		o.Deploys = 100
		if f, _ := h.Fit(o); math.Abs(f.Undo.Value*n/c.want-1) > 1e-6 {
			t.Errorf("%+v: a rollback takes %v", c, f.Undo)
		}
	}
}

// fitSeconds fits one incident every 5,000 s with the given cells for the columns seconds and hits.
func fitSeconds(cells ...string) Component {
	text := "start,seconds,hits\n"
	for k, row := range cells {
		text += fmt.Sprintf("%d,%s\n", 5000*(k+1), row)
	}
	h, _ := Read("db.csv", []byte(text), Reading{})
	f, _ := h.Fit(Options{From: Origin, To: Origin.Add(oneDay)})
	return f.Components[0]
}

// Incidents without a length lower the mean and its range, and leave sigma as it is.
func TestRoundedLengthsHaveNoSpread(t *testing.T) {
	for _, cells := range [][]string{{"1801,", "3605,", "2400,", "1207,"}, {"60,", "120,"}} {
		want := fitSeconds(cells...)
		for range 2 {
			cells = append(cells, "0,")
			got := fitSeconds(cells...)
			if e := got.Repair; got.Sigma != want.Sigma || e.High >= want.Repair.High || e.Low > e.Value || e.Value > e.High {
				t.Errorf("%v: got %v and sigma %g, against %v and %g", cells, e, got.Sigma, want.Repair, want.Sigma)
			}
		}
	}
}

// If most incidents have no length, the one that has does not set the range alone.
func TestMostLengthsRounded(t *testing.T) {
	if e := fitSeconds("61,", "0,", "0,", "0,", "0,").Repair; e.High > 10*e.Value {
		t.Errorf("got %v", e)
	}
}

// A tiny time among long ones widens the range no more than 30 s do. Times that are all short keep their spread.
func TestTinyTimes(t *testing.T) {
	want := fitSeconds("30,", "1800,", "3600,", "1200,")
	for _, tiny := range []string{"600,0.1%", "600,0.001%", "1,"} {
		got := fitSeconds(tiny, "1800,", "3600,", "1200,")
		if math.Abs(got.Repair.High/want.Repair.High-1) > 1e-9 || got.Repair.Value >= want.Repair.Value {
			t.Errorf("%s: got %v, against %v", tiny, got.Repair, want.Repair)
		}
	}
	short, long := fitSeconds("2,", "5,", "20,"), fitSeconds("200,", "500,", "2000,")
	if math.Abs(short.Sigma/long.Sigma-1) > 1e-9 {
		t.Errorf("sigma is %g for short times, and %g for long ones", short.Sigma, long.Sigma)
	}
}

// Only the lengths that are known show the precision of a table.
func TestUnseenLength(t *testing.T) {
	lasting := func(s float64) Incident { return Incident{Start: Origin, End: Origin.Add(seconds(s))} }
	guessed := lasting(7)
	guessed.guessed = true
	for want, incidents := range map[float64][]Incident{
		30:  {lasting(3600), guessed, {Start: Origin}},
		5:   {lasting(20), lasting(90)},
		0.5: {lasting(0.25)},
	} {
		near(t, fmt.Sprint(incidents), unseenLength(incidents), want, 0)
	}
}

func logsOf(times ...float64) (logs []float64) {
	for _, x := range times {
		logs = append(logs, math.Log(x))
	}
	return logs
}

// TestKindsOfRepairs checks which times count as observations, as rounded and as unfinished.
func TestKindsOfRepairs(t *testing.T) {
	const unseen = 30
	type times = []float64
	for name, c := range map[string]struct {
		prior                   float64
		finished, guessed, open times
		want                    [3]times
	}{
		"half rounded":     {finished: times{60, 0}, want: [3]times{{60}, {unseen}}},
		"most rounded":     {finished: times{60, 0, 0}, want: [3]times{{60, unseen, unseen}}},
		"known mean":       {prior: 90, finished: times{0}, guessed: times{50}, want: [3]times{nil, {unseen}}},
		"longest guess":    {guessed: times{50, 70, 60}, want: [3]times{{70}}},
		"guess of nothing": {guessed: times{0}, want: [3]times{{unseen}}},
		"needless guess":   {finished: times{60}, guessed: times{70}, want: [3]times{{60}}},
		"unfinished":       {open: times{0, 80}, want: [3]times{nil, nil, {80}}},
	} {
		r := repairTimes{prior: c.prior}
		for kind, list := range []times{c.finished, c.guessed, c.open} {
			for _, x := range list {
				r.addTime(outage{guessed: kind == 1, open: kind == 2}, x, unseen)
			}
		}
		r.fallBackOnGuess()
		for i, got := range []times{r.logs, r.rounded, r.open} {
			if !slices.Equal(got, logsOf(c.want[i]...)) {
				t.Errorf("%s: got %+v", name, r)
			}
		}
	}
}

// A time counts as at least 30 s or a tenth of the mean, whichever is less, unless a monitor has measured it.
func TestPosteriorOfTwoTimes(t *testing.T) {
	for _, c := range []struct {
		short, long, countsAs float64
		precise               bool
	}{
		{short: 100, long: 900, countsAs: 100},
		{short: 2, long: 998, countsAs: 30},
		{short: 2, long: 198, countsAs: 10},
		{short: 2, long: 998, countsAs: 2, precise: true},
	} {
		p := (&repairTimes{logs: logsOf(c.short, c.long), precise: c.precise}).posterior()
		squares := math.Pow(math.Log(c.long/c.countsAs), 2) / 2
		near(t, fmt.Sprint("mu of ", c), p.mu, math.Log(c.long*c.countsAs)/2, 1e-12)
		near(t, fmt.Sprint("variance of ", c), p.variance, (4*1.2*1.2+squares)/5, 1e-12)
	}
}

// Each possible mean is the average of the rounded times and of the mean that the measured ones give.
func TestPosteriorWithRoundedTimes(t *testing.T) {
	r := repairTimes{logs: logsOf(600, 900, 1500)}
	measured := r.posteriorMeans()
	r.rounded = logsOf(30, 20)
	all := r.posteriorMeans()
	for _, i := range []int{0, len(all) / 2, len(all) - 1} {
		near(t, fmt.Sprint("value ", i), all[i].value, (3*measured[i].value+30+20)/5, 1e-12)
	}
	r.logs = slices.Repeat(logsOf(600, 900), 4) // With the rounded times, these are manyRepairs.
	r.open = logsOf(450)
	e, _ := r.estimateMean(r.posteriorMeans())
	near(t, "the time per finished repair", e.Value, (4*1500+30+20+450)/10, 1e-12)
}
