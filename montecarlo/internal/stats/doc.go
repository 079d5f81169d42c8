// Package stats turns the sums of simulation runs into estimates, confidence intervals and quantiles.
//
// A run produces one [Vector] of statistics for each target, and constants such as [DownTime] are its indexes.
// [Moments] sums the vectors of many runs. The methods of [Sample], in estimate.go, calculate an [Estimate] with its
// confidence interval from these sums. quantile.go does the same for quantiles. The package does not know how the
// runs were simulated, apart from their [Kind].
package stats
