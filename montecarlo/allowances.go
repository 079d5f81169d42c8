package montecarlo

import "nines/montecarlo/internal/stats"

// This file divides the effort of a simulation among its studies.

// An allowance is a budget of effort, in events of a small system, and the studies that share it.
type allowance struct {
	budget  float64
	studies []*study
}

// The kinds of allowance, in the order in which their studies run.
const (
	mainAllowance = iota
	livesAllowance
	missionsAllowance
	numAllowances
)

// allowances divides the studies of s by the limit on events that applies to them.
func (s *simulation) allowances() (all [numAllowances]allowance) {
	all[mainAllowance].budget = s.budget()
	all[livesAllowance].budget = s.budget() / 2
	if s.isSide && s.SideLifeEvents > 0 {
		all[livesAllowance].budget = float64(s.SideLifeEvents)
	}
	all[missionsAllowance].budget = float64(s.MissionEvents)
	for _, study := range s.studies {
		a := &all[s.allowanceKind(study)]
		a.studies = append(a.studies, study)
	}
	return all
}

func (s *simulation) allowanceKind(study *study) int {
	switch {
	case s.MissionEvents != 0 && study.isOfMissions():
		return missionsAllowance
	case s.livesApart && study.isOfLives():
		return livesAllowance
	}
	return mainAllowance
}

// isOfLives reports whether the study serves only the time to failure.
func (s *study) isOfLives() bool {
	return (s.kind == stats.Lifetime || s.kind == stats.Restarts) && !s.program.IsStoreData
}

// allowanceOf returns the allowance that includes study.
func (s *simulation) allowanceOf(study *study) allowance {
	return s.allowances()[s.allowanceKind(study)]
}

// isOfMissions reports whether s only serves the measures of a service over the mission time.
func (s *study) isOfMissions() bool {
	return (s.kind == stats.Mission || s.kind == stats.FreshBranches) && !s.program.IsStoreData
}

// nextStudy returns the study to continue, or nil if there is none.
func (s *simulation) nextStudy() *study {
	for _, a := range s.allowances() {
		if next := a.nextStudy(); next != nil {
			return next
		}
	}
	return nil
}

// nextStudy returns the study to continue. A study with an unfinished stage comes first. Otherwise it picks the study
// that is furthest behind its share of the effort. It returns nil if all studies are done. It also returns nil once
// the budget is spent, unless the picked study has had no runs yet.
func (a allowance) nextStudy() *study {
	var furthestBehind *study
	for _, study := range a.studies {
		if study.inStage() {
			return study
		}
		if study.done {
			continue
		}
		if furthestBehind == nil || study.weightedEffort() < furthestBehind.weightedEffort() {
			furthestBehind = study
		}
	}
	if furthestBehind == nil {
		return nil
	}
	if furthestBehind.runs > 0 && totalEffort(a.studies) >= a.budget {
		return nil
	}
	return furthestBehind
}

// share returns the effort that study may still spend. The remaining budget is divided among the unfinished studies,
// each with the weight 1/effortDivisor.
func (a allowance) share(study *study) float64 {
	totalWeight := 0.0
	for _, other := range a.studies {
		if !other.done {
			totalWeight += 1 / other.effortDivisor()
		}
	}
	return (a.budget - totalEffort(a.studies)) / totalWeight / study.effortDivisor()
}

// weightedEffort returns the effort of s so far, scaled so that studies of all kinds can be compared. For example, a
// study of missions gets a quarter of the effort of a study of the steady state, so its effort counts four times.
func (s *study) weightedEffort() float64 { return s.effort() * s.effortDivisor() }

// effort returns the cost of all studies so far.
func (s *simulation) effort() float64 { return totalEffort(s.studies) }

// totalEffort returns the cost of the studies so far, in events of a small system.
func totalEffort(studies []*study) float64 {
	total := 0.0
	for _, study := range studies {
		total += study.effort()
	}
	return total
}
