// Package events holds the outputs that follow single failures through time. A [Story] lists the events of one
// simulated run, for `nines simulate --story`. A [Replay] compares the outages that a model predicts for a log of real
// faults with the observed outages, for `nines replay`.
package events
