package stats

// A Kind says what each run of a study simulates.
//
// Some kinds use branches, which are the rare-event method of sampling/branches.go. A branch starts while no recovery
// is under way, forces some failures, and follows the recoveries from them.
type Kind uint8

const (
	SteadyBranches Kind = iota // the steady state, by branches
	SteadyPlain                // an interval of the steady state, without forced failures
	Lifetime                   // a "life": a new system until every target has failed once
	Mission                    // a new system until a given time
	Windows                    // consecutive windows of the steady state, each with its own statistics
	FreshBranches              // a mission, with branches that start during it
	Restarts                   // the mttf, by branches from each choice of the standbys' active members
)

// Method returns the name under which reports list k: "excursions" for SteadyBranches and "plain" for SteadyPlain. It
// returns "" for the other kinds, which do not give the steady-state measures.
func (k Kind) Method() string {
	switch k {
	case SteadyBranches:
		return "excursions"
	case SteadyPlain:
		return "plain"
	}
	return ""
}

// IsSteadyState reports whether k is one of the two kinds of study that give the steady-state measures.
func (k Kind) IsSteadyState() bool { return k == SteadyBranches || k == SteadyPlain }

// Auxiliary reports whether k is FreshBranches or restarts, whose results are reported through another study.
func (k Kind) Auxiliary() bool { return k == FreshBranches || k == Restarts }
