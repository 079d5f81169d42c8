package cmd

import (
	"context"
	"errors"
	"slices"

	"github.com/spf13/cobra"

	"nines/cmd/internal/answer"
	"nines/cmd/internal/lists"
	"nines/cmd/internal/report"
	"nines/dsl/edit"
	"nines/model"
	"nines/model/analytic"
	"nines/model/markov"
	"nines/montecarlo"
)

// decideFlags control how requirements are decided.
type decideFlags struct {
	limitFlags
	simulate   bool
	confidence share
	time       duration
	seed       uint64
	workers    int

	verdictsOnly bool // values only need to be precise enough for a verdict
}

// decideConfidence is the default confidence of a simulated verdict.
var decideConfidence = share{model.ProbOf(0.99), "99%"}

func (f *decideFlags) bind(c *cobra.Command) {
	f.confidence = decideConfidence
	flags := c.Flags()
	flags.BoolVar(&f.simulate, "simulate", false, "simulate even the requirements that can be calculated")
	flags.Var(&f.confidence, "confidence", "confidence level `P` of simulated verdicts")
	flags.Var(&f.time, "time", "simulate each model for at most `T` (default: a fixed amount of work, a few seconds)")
	flags.Uint64Var(&f.seed, "seed", 1, "random seed `N` for the simulation")
	flags.IntVar(&f.workers, "workers", 0, "simulate on `N` cores, which does not change the result (default: all)")
	f.limitFlags.bind(c)
}

// A decision is the state of deciding the requirements of one model.
type decision struct {
	*program
	*decideFlags
	sys      *model.System
	text     *edit.Text      // the source of sys; nil if it cannot be edited
	verdicts []model.Verdict // in the order of the file
	results  []model.Result

	crossCheck bool // a short simulation must agree with an estimate before it decides anything
}

// decide returns the verdicts on the requirements of a model, or of the named systems: exact where a method applies,
// otherwise simulated. A requirement without an answer stays undecided, with a reason. The results and the simulation
// behind the verdicts go into m.
func (p *program) decide(ctx context.Context, m *report.Check, systems []string, f *decideFlags, text *edit.Text) ([]model.Verdict, error) {
	d := &decision{program: p, decideFlags: f, sys: m.System, text: text, crossCheck: true}
	for i := range m.System.Requirements {
		q := &m.System.Requirements[i]
		if len(systems) == 0 || slices.Contains(systems, m.System.Targets[q.Target].Name) {
			d.verdicts = append(d.verdicts, model.Verdict{Requirement: q, Status: model.Undecided, Open: true})
		}
	}
	slices.SortStableFunc(d.verdicts, func(a, b model.Verdict) int { return a.Requirement.Pos.Line - b.Requirement.Pos.Line })
	p.showProgress("checking")
	var all []*model.Verdict
	for i := range d.verdicts {
		all = append(all, &d.verdicts[i])
	}
	limited, err := d.decideExactly(ctx, all, answer.Work(m.System))
	if err != nil {
		m.Wrong = true
		m.Diagnostics = append(m.Diagnostics, model.Diagnostic{
			Summary: "The model cannot be evaluated: " + err.Error() + ".",
			Help:    unsettledHint,
			Pos:     model.Pos{File: m.File},
		})
		return nil, nil
	}
	var open []*model.Verdict // left for the simulation
	var list []*model.Requirement
	for i := range d.verdicts {
		if v := &d.verdicts[i]; v.Open && v.Requirement.Survives == nil {
			open = append(open, v)
			list = append(list, v.Requirement)
		}
	}
	if list != nil && ctx.Err() == nil {
		opts := montecarlo.Options{Time: clockTime(f.time.seconds), Confidence: f.confidence.p.P, Seed: f.seed, Workers: f.workers}
		opts.Progress = p.simulationProgress("", stoppingRule{time: opts.Time})
		found, done, failed := montecarlo.Decide(ctx, d.sys, list, opts)
		if failed != nil {
			err = p.leaveOpen(failed, open...)
		} else {
			m.SetSimulation(p.describeSimulation(done, opts))
		}
		for i := range found {
			switch v := open[i]; {
			case found[i].Value != nil || v.Value == nil && v.Reason == "":
				*v = found[i]
			case v.Value != nil:
				v.Reason = found[i].Reason
			case found[i].Reason != "":
				v.Reason += ", and " + found[i].Reason
			}
		}
	}
	tight := lists.Filter(limited, func(v *model.Verdict) bool { return v.Status == model.Undecided })
	if tight != nil && ctx.Err() == nil && err == nil { // the simulation could not decide them: try without a limit of work
		_, err = d.decideExactly(ctx, tight, 0)
	}
	d.addRemedies(ctx)
	m.SetResults(d.results)
	m.Partial = errors.Is(ctx.Err(), context.Canceled)
	return d.verdicts, err
}

// optionsFor returns the options with which the exact engine evaluates some requirements.
func (d *decision) optionsFor(of []*model.Verdict) analytic.Options {
	opts := d.decideFlags.options(nil)
	opts.Measures = []model.Measure{}
	for _, v := range of {
		q := v.Requirement
		opts.At = q.At
		opts.Targets = append(opts.Targets, d.sys.Targets[q.Target].Name)
		opts.Measures = append(opts.Measures, q.Measure)
		if d.verdictsOnly {
			opts.Deciding = append(opts.Deciding, q)
		}
	}
	opts.Targets = lists.Unique(opts.Targets)
	opts.Measures = lists.Unique(opts.Measures)
	return opts
}

// decideExactly decides requirements with the exact engine, in half of the remaining time and with at most work steps
// (0: no limit). It returns those that ran out of steps. An error means that the model is invalid. A failure of the
// engine only leaves requirements undecided.
func (d *decision) decideExactly(ctx context.Context, of []*model.Verdict, work int64) (limited []*model.Verdict, err error) {
	whole := ctx
	ctx, stop := answer.HalfTime(ctx)
	defer stop()
	var measured []*model.Verdict
	for _, v := range of {
		switch {
		case v.Requirement.Survives != nil:
			found, err := analytic.Survives(ctx, d.sys, v.Requirement, d.optionsFor(nil))
			if err == nil {
				*v = found
			} else if err = d.leaveOpen(err, v); err != nil {
				return nil, err
			}
		case !d.decideFlags.simulate:
			measured = append(measured, v)
		}
	}
	for _, group := range lists.Group(measured, func(v *model.Verdict) float64 { return v.Requirement.At }) {
		opts := d.optionsFor(group)
		opts.Work = work
		results, _, err := answer.Calculate(ctx, d.sys, opts)
		if err == nil && d.crossCheck {
			err = answer.CrossCheck(whole, d.sys, results, montecarlo.Options{At: opts.At, Measures: opts.Measures, Seed: d.seed, Workers: d.workers})
		}
		if err != nil {
			if errors.Is(err, markov.ErrWork) {
				limited = append(limited, group...)
			}
			if err := d.leaveOpen(err, group...); err != nil {
				return nil, err
			}
			continue
		}
		open := answer.Unanswered(results)
		for i := range results {
			r := &results[i]
			for _, v := range group {
				if d.sys.Targets[v.Requirement.Target].Name != r.Target.Name {
					continue
				}
				if slices.Contains(open, r.Target.Name) {
					limited = append(limited, v)
				}
				if found := v.Requirement.Judge(r); found.Status != model.Undecided || v.Value == nil {
					*v = found
				}
			}
			before := lists.Find(d.results, func(before model.Result) bool { return before.Target.Name == r.Target.Name })
			if before == nil {
				d.results = append(d.results, *r)
				continue
			}
			for _, v := range r.Values {
				if _, known := before.Find(v.Measure); !known {
					before.Values = append(before.Values, v)
				}
			}
		}
	}
	return limited, nil
}

// leaveOpen records err as the reason why requirements are undecided. It returns err if the model is at fault.
func (p *program) leaveOpen(err error, open ...*model.Verdict) error {
	if errors.Is(err, model.ErrUnsettled) {
		return err
	}
	for _, v := range open {
		v.Reason = p.describeError(err).Error()
	}
	return nil
}
