// Package random provides the simulator's reproducible random numbers.
//
// A [Stream] depends only on the seed and on the numbers of the study and the run, so results do not depend on the
// number of workers. [Alias] draws from a fixed list of weights in constant time, and [PowerTable] speeds up Weibull
// draws. The package knows nothing about systems or time.
package random
