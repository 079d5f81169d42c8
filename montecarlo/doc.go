// Package montecarlo estimates the measures of a model.System by discrete-event simulation.
//
// [Simulate] estimates measures with confidence intervals. [Decide] simulates until requirements are met or missed,
// [Compare] estimates the difference between two systems, and [Tell] narrates a single run. [Shard] and [Merge] divide
// a simulation among machines. Results depend on the seed, but not on the number of workers. METHODS.md in this folder
// gives the estimators, their sources and their errors.
//
// This package is meant for users. To get the same results as the nines command, start with nines/cmd/analysis.
package montecarlo

// From a system to its results
//
// Results are reported for targets, which are the systems and services of a model. A simulation (simulate.go) cuts the
// model into subsystems, each with some targets and their dependencies (subsystem.go). It compiles each subsystem into
// a program (program.go), and plans one or more studies for it (study.go). A study is a number of independent runs of
// one kind. A run may be a mission, a piece of the steady state, or a life: the time from the start of a new system
// until the first outage of a target.
//
// A run produces one vector of statistics for each target (observer.go). Constants such as downTime are the indexes of
// that vector. A study sums the vectors into moments, from which estimate.go computes confidence intervals. measures.go
// turns these into a model.Result.
//
// Inside a run
//
// Each worker has a process (process.go), which holds the changing state of a program during a run. A program consists
// of independent state machines, called modules (modules.go). A module usually simulates one [model.Part]: a component,
// a failure domain or a link. Components that interact in time, such as the members of a standby, share a module. They
// are called a set ([model.Coupled]). A static part has only a probability of being up, and never changes in a run.
//
// Each pending transition of a module, such as a failure or a repair, is a clock with a number and a distribution. If
// the distribution is not exponential, the process must store when the clock expires. Such a clock is called a timer.
// A wear-out failure is not exponential either, but has a usable hazard rate. A variable named transitionID is an
// index of process.transitions.
//
// When a module changes state, an evaluator follows the change up through the dependency graph to the targets
// (evaluator.go). answers.go caches what all targets deliver, in one row for each state.
//
// Rare events
//
// A plain run simulates events in order, without any bias (run.go). A reliable system spends most of such a run idle,
// with no recovery under way. Rare-event simulation concentrates on the busy periods, which last from a failure until
// the system is idle again. It picks a failure that can begin a busy period, called an initiator (initiating.go). It
// simulates that busy period with importance sampling, and then undoes it. This is called a branch (branches.go).
