// Package overlap estimates, from the structure of a system alone, how often enough failures overlap to take a
// redundant group down, and how long such outages last. It draws no random numbers.
//
// The estimates only tell a simulation what it may not have seen. They are never reported, and are not bounds: they
// leave out failover times and shocks, and have only the leading terms for crews, maintenance and cold spares.
package overlap
