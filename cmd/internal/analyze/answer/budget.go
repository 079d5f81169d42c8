package answer

// This file divides the events of an evaluation. The shares are fixed, and an unused share is not passed on. Otherwise a
// value would depend on what else a command shows.

// budget is the most events for the downtime of a main service, or for a verdict. A simulation stops earlier once it is
// precise.
const budget = 4_000_000

// followUpShare is for a measure that a summary shows, and that is still missing after the main simulation.
const followUpShare = budget / 2

// Side values complete a table or a note. Together they get less than one budget, however many a model has: all values
// of a kind divide its share, and get a wider interval if that is too little.
const (
	windowsShare   = budget / 5  // the missed windows and the pages of the SLOs
	periodShare    = budget / 8  // the measures over a period; once for simulated services, and once for solved ones
	lossesShare    = budget / 8  // the rates of lost writes
	livesShare     = budget / 16 // the times to failure of simulated inner services
	firstYearShare = budget / 16 // the first year of aging components
)

// sideWork is the number of the solver's steps that take about as long as periodShare.
const sideWork = StepsPerEvent * periodShare
