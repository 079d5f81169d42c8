// Package checks holds and writes the output of check, also for CI systems.
package checks
