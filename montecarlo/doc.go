// Package montecarlo estimates the measures of a model.System by discrete-event simulation.
//
// [Simulate] estimates measures with confidence intervals. [Decide] simulates until requirements are met or missed,
// [Compare] estimates the difference between two systems, and [Tell] narrates a single run. [Shard] and [Merge] divide
// a simulation among machines. Results depend on the seed, but not on the number of workers. METHODS.md in this folder
// gives the estimators, their sources and their errors.
//
// This package plans studies, runs them on workers, stops them, and reports measures. The packages in its folder
// internal do the rest: engine has the event loop, sampling and timeline choose what to simulate, graph evaluates a
// state, stats calculates confidence intervals, and random draws the numbers.
//
// A relay is a set of workers that take turns at the periods of one long history. Package timeline defines episodes.
//
// This package is meant for users. To get the same results as the nines command, start with nines/cmd/analysis.
package montecarlo

// From a system to its results
//
// Results are reported for targets, which are the systems and services of a model. A simulation (simulate.go) cuts the
// model into subsystems, each with some targets and their dependencies. It compiles each subsystem into a program, and
// plans one or more studies for it (study.go). A study is a number of independent runs of one kind. A run may be a
// mission, a piece of the steady state, or a life: the time from the start of a new system until the first outage of a
// target.
//
// A study runs on workers in stages (stages.go), and sums the statistics of its runs. measures.go turns their estimates
// into a model.Result.
