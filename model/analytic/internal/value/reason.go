package value

// A Reason says why a result is absent. In its texts, %s stands for the subject, such as the part that is to blame.
type Reason struct {
	Code    string // of the diagnostic
	Because string
	Help    string // may be empty
	Open    bool   // the measure exists, but this engine cannot compute it
}

// Present is the zero Reason: the result is not absent.
var Present Reason

const useSimulation = "`nines simulate` gives it"

// The reasons.
var (
	NoDynamics = Reason{"N201", "only a probability is known of %s, not how often it fails", "give %s a `repair` time", false}
	OverDraws  = Reason{"N201", "parts known by a probability alone are up or down from the start, so that mean times have no meaning", "", false}
	NeverDown  = Reason{"N202", "nothing can take it down", "", false}
	NoOutages  = Reason{"N203", "there are no passages from up to down in the long run", "", false}
	OtherLaws  = Reason{"N204", "the bad deploys or dropped requests of %s are too many at once, or their duration is not exponential; " + useSimulation, "", true}
	NeverEnds  = Reason{"N205", "it may stay up for ever", "", false}
	Undivided  = Reason{"N207", "not all of the down time is due to parts that fail", "", false}
	TooRare    = Reason{"N208", "its unavailability is below 1e-308, the least that is told from 0", "", false}
	TooLarge   = Reason{"N209", "it has too many states, " + useSimulation, "ask for less with --system NAME, or allow more with --max-states", true}
	TooLong    = Reason{"N210", "it is above 1e308 s", "", false}
	NeverLost  = Reason{"N214", "nothing that fails loses its data", "", false}
	Ages       = Reason{"N215", "it depends on parts that age; " + useSimulation, "", true}
	NoNumber   = Reason{"N216", "rounding leaves no number of it; " + useSimulation, "", true}
	InDomains  = Reason{"N219", "of many groups in the same domains, and of large stacks, only the long run is known; " + useSimulation, "", true}
	ByCalendar = Reason{"N220", "it depends on the dates of planned work or inspections; " + useSimulation, "", true}
	ByTime     = Reason{"N220", "it depends on the time of the week or the length of outages; " + useSimulation, "", true}
)
