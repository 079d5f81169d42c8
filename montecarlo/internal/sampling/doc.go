// Package sampling makes rare events affordable. It chooses which failures to force, stratifies the runs, and keeps
// their weights. A new way of sampling belongs here, and method.go chooses among them.
//
// A reliable system spends most of a plain run idle, with no recovery under way. Rare-event simulation concentrates on
// the busy periods, which last from a failure until the system is idle again. It picks a failure that can begin a busy
// period, called an initiator (initiating.go). It simulates that busy period with importance sampling, and then undoes
// it. This is called a branch (branches.go).
//
// A [Plan] is an [engine.Program] together with the decisions about what to force, and all workers share it. A
// [Sampler] is an [engine.Process] that can follow such a plan. Each biased draw must update the likelihood ratio of
// its branch, so that the estimates stay unbiased.
//
// The package also chooses the members that are active at the start of a run, for standbys that rarely fail over
// (failovers.go).
package sampling
