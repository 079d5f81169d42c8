// Package montecarlo estimates the measures of a model.System by discrete-event simulation.
//
// [Simulate] estimates measures with confidence intervals. [Decide] simulates until requirements are met or missed,
// [Compare] estimates the difference between two systems, and [Tell] narrates a single run. [Shard] and [Merge] divide
// a simulation among machines. Results depend on the seed, but not on the number of workers. METHODS.md in this folder
// gives the estimators, their sources and their errors.
//
// This package is meant for users. To get the same results as the nines command, start with nines/cmd/analysis.
package montecarlo

// The path of data
//
// A simulation (simulate.go) cuts the system into subsystems, each with some targets and what they depend on
// (subsystem.go). It compiles each subsystem into a program (program.go), and plans one or more studies for it
// (study.go). A study is a number of independent runs of one kind, such as missions or pieces of the steady state.
//
// Each worker has a process (process.go), which holds the changing state of a program during a run. A program consists
// of independent state machines, called modules (modules.go). When a module changes state, an evaluator follows the
// change up through the dependency graph to the targets (evaluator.go). answers.go caches the result for each state.
//
// A run produces one vector of statistics for each target (observer.go). A study sums the vectors into moments, from
// which estimate.go computes confidence intervals. measures.go turns these into a model.Result.
//
// Terms used in this package
//
//   - A part is a model.Part: a component, a failure domain or a link. A static part has only a probability of being
//     up.
//   - A target is a system or service for which results are reported.
//   - A clock is a pending transition of a module, such as a failure or a repair. It has a number and a distribution.
//   - A timer is a running clock whose distribution is not exponential, so that its expiry time must be stored.
//   - A wear-out failure is a failure whose time is not exponential, but has a usable hazard rate.
//   - A set is a model.Coupled: components that interact in time, such as the members of a standby.
//   - The system is idle while no recovery is under way. A busy period lasts from a failure until it is idle again.
//   - A plain run simulates events in order, without any bias (run.go).
//   - A branch is a busy period that is simulated with importance sampling, and then undone (branches.go).
//   - An initiator is a failure that can begin a busy period (initiating.go).
//   - A row is a cached list of what all targets deliver in a state (answers.go).
//   - A vector holds the statistics of one run for one target. Constants such as downTime are its indexes.
//   - A transitionID is an index of process.transitions.
//   - A life is the time from the start of a new system until the first outage of a target.
//   - A model.Prob holds a probability P and its complement Q.
