package analyze

import (
	"cmp"
	"context"
	"slices"
	"time"

	"nines/cmd/internal/judge"
	"nines/cmd/internal/summary"
	"nines/cmd/internal/words/lists"
	"nines/model"
	"nines/montecarlo"
)

// This file chooses a typical one of several simulated runs. Each is the first run of its own seed, so it can be simulated
// again, and only its totals have to be kept.

// Unless the user chooses the number of runs, they get typicalEvents events in all, within these limits. Of 81 runs,
// the median lies between the 39th and the 61st percentile with a probability of 95 %.
const (
	minTypicalRuns = 21
	maxTypicalRuns = 81
	typicalEvents  = 500_000
)

// seedStride separates the seeds of the runs, so that neighboring seeds of the user share none. It is 2^64 divided by
// the golden ratio.
const seedStride = 0x9e3779b97f4a7c15

// A medianRun is a run whose downtime is near the median.
type medianRun struct {
	*model.Story
	opts      SimulateOptions // simulate it again
	downtimes []float64       // of all runs, in ascending order
}

// StartsSteady reports whether a typical run of length seconds comes from the steady state. A year does, if all hard
// dependencies of the service are repaired. Any other mission starts with a new system.
func (a *Analyzer) StartsSteady(service string, length float64) bool {
	if length != summary.YearLength && length != model.Year {
		return false
	}
	i := slices.IndexFunc(a.System.Targets, func(t model.Target) bool { return t.Name == service })
	return len(judge.FactsOf(a.System, a.System.Targets[i]).Unrepaired) == 0
}

// TypicalRun simulates a service opts.Runs times, or as often as it can afford if that is 0. It returns the timeline of
// a run near the median downtime. No further run begins after opts.Time.
func (a *Analyzer) TypicalRun(ctx context.Context, service string, opts SimulateOptions) (*model.Story, error) {
	median, err := a.medianRun(ctx, service, opts)
	return median.Story, err
}

func (a *Analyzer) medianRun(ctx context.Context, service string, asked SimulateOptions) (medianRun, error) {
	target, err := a.asInSLO(ctx, service)
	if err != nil {
		return medianRun{}, err
	}
	a.Progress().Begin("simulating")
	first := SimulateOptions{Targets: []string{target}, At: cmp.Or(asked.At, a.System.Mission, model.Year), Seed: asked.Seed}
	first.StartsSteady = a.StartsSteady(service, first.At)
	optionsOf := func(run int) SimulateOptions {
		opts := first
		opts.Seed += uint64(run) * seedStride
		return opts
	}
	budget := monthlyBudget(a.System, target)
	var downtimes []float64
	var missed []int // months
	runs := asked.Runs
	start := time.Now()
	for run := 0; run < max(runs, 1); run++ {
		story, err := montecarlo.Tell(ctx, a.System, optionsOf(run))
		if err != nil {
			return medianRun{}, err
		}
		sum := story.Sums[0]
		downtimes = append(downtimes, sum.Downtime)
		missed = append(missed, 0)
		if budget > 0 && story.Length == summary.YearLength {
			missed[run] = calendarOf(story).monthsOver(budget, sum.Downtime)
		}
		if runs == 0 {
			affordable := typicalEvents / max(1, len(story.Happenings))
			runs = min(max(affordable, minTypicalRuns), maxTypicalRuns) | 1 // an odd number has a middle
		}
		if asked.Time > 0 && time.Since(start) >= asked.Time {
			runs = len(downtimes)
		}
	}
	middle := mostTypical(downtimes, missed)
	story, err := montecarlo.Tell(ctx, a.System, optionsOf(middle))
	if err != nil {
		return medianRun{}, err
	}
	story.Run = middle
	story.Runs = runs
	slices.Sort(downtimes)
	return medianRun{Story: story, opts: optionsOf(middle), downtimes: downtimes}, nil
}

// mostTypical chooses from the fifth of the runs that are nearest to the median downtime. It returns the run that is
// closest to the median number of missed months.
func mostTypical(downtimes []float64, missed []int) int {
	order := lists.Indexes(len(downtimes))
	slices.SortStableFunc(order, func(i, j int) int { return cmp.Compare(downtimes[i], downtimes[j]) })
	middle := len(order) / 2
	near := []int{order[middle]}
	for step := 1; step <= len(order)/10; step++ {
		near = append(near, order[middle+step], order[middle-step])
	}
	usual := slices.Sorted(slices.Values(missed))[middle]
	distance := func(run int) int { return max(missed[run]-usual, usual-missed[run]) }
	return slices.MinFunc(near, func(i, j int) int { return cmp.Compare(distance(i), distance(j)) })
}

// monthlyBudget returns the share of the requests to a target that may fail in a month, or 0 if no SLO says so.
func monthlyBudget(sys *model.System, target string) float64 {
	var ofWindows, ofAverage float64
	for _, q := range sys.Requirements {
		switch share, isSLO := q.ErrorBudget(&sys.Targets[q.Target]); {
		case !isSLO || sys.Targets[q.Target].Name != target:
		case q.Confidence.P == 0:
			ofAverage = min(share, cmp.Or(ofAverage, share))
		case q.Window == judge.UsualWindow:
			ofWindows = min(share, cmp.Or(ofWindows, share))
		}
	}
	return cmp.Or(ofWindows, ofAverage)
}

// asInSLO returns the target that counts the downtime of a service as its SLO does. If its SLOs count different outages,
// that is the first one that the Story misses. Otherwise it is the service itself, unless all count only long outages.
func (a *Analyzer) asInSLO(ctx context.Context, service string) (string, error) {
	targetOf := func(q *model.Requirement) string {
		t := a.System.Targets[q.Target]
		if judge.IsSLO(a.System, q) && (t.Name == service || t.Over > 0 && judge.ViewOf(a.System, t) == service) {
			return t.Name
		}
		return ""
	}
	var targets []string
	for _, q := range a.System.Requirements {
		targets = append(targets, targetOf(&q))
	}
	targets = lists.Unique(lists.WithoutEmpty(targets...))
	if len(targets) > 1 {
		story, err := a.Story(ctx)
		if err != nil && (!IsLimit(err) || ctx.Err() != nil) {
			return "", err
		}
		for _, v := range story.Missed() {
			if missed := targetOf(v.Requirement); missed != "" {
				return missed, nil
			}
		}
	}
	if len(targets) == 0 || slices.Contains(targets, service) {
		return service, nil
	}
	return targets[0], nil
}

// TypicalYear divides the TypicalRun of twelve months into months and days.
func (a *Analyzer) TypicalYear(ctx context.Context, service string, runs int) (*summary.Year, error) {
	median, err := a.medianRun(ctx, service, SimulateOptions{At: summary.YearLength, Runs: runs, Seed: a.Seed})
	if err != nil {
		return nil, err
	}
	sum := median.Sums[0]
	c := calendarOf(median.Story)
	median.Story = nil // frees its events for those of the next run

	year := &summary.Year{Target: sum.Target, Downtime: sum.Downtime, Downtimes: median.downtimes, IsFirst: !median.opts.StartsSteady}

	// A timeline leaves out random errors, whose rate can change with every failure. But the totals of a run have them,
	// and a shorter run with the same seed is the beginning of the longer one.
	if c.lacksErrors(sum.Downtime) {
		for month := range summary.YearMonths {
			median.opts.At = float64(month+1) * judge.UsualWindow
			beginning, err := montecarlo.Tell(ctx, a.System, median.opts)
			if err != nil {
				return nil, err
			}
			c.months[month].errors = c.errorsIn(month, beginning.Sums[0].Downtime)
		}
	}
	for i := range year.Months {
		year.Months[i] = c.months[i].inSeconds()
	}
	return year, nil
}
