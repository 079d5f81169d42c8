package explain

import (
	"maps"
	"slices"

	"nines/model"
)

// A failure may overload one dependency by day and another by night. This file repeats an analysis for each peak.

// atPeaks returns what find gives for each of targets at each of its PeakTimes. find gets sys with the loads of one
// time, and returns a result for each chosen index of targets.
func atPeaks[T any](
	sys *model.System, targets []model.Target, find func(peak *model.System, chosen []int) ([]T, error),
) ([][]T, error) {
	results := make([][]T, len(targets))
	times := make([][]float64, len(targets))
	byTime := map[float64][]int{}
	for i, t := range targets {
		times[i] = sys.PeakTimes(t)
		results[i] = make([]T, len(times[i]))
		for _, at := range times[i] {
			byTime[at] = append(byTime[at], i)
		}
	}
	for _, at := range slices.Sorted(maps.Keys(byTime)) {
		found, err := find(sys.LoadsAt(at), byTime[at])
		if err != nil {
			return nil, err
		}
		for k, i := range byTime[at] {
			results[i][slices.Index(times[i], at)] = found[k]
		}
	}
	return results, nil
}

// worstOutline returns the first of a target's outlines with the most single points of failure, and adds those of the
// other peaks.
func worstOutline(byPeak []model.Explanation) model.Explanation {
	worst := slices.MaxFunc(byPeak, func(a, b model.Explanation) int { return len(a.Singles) - len(b.Singles) })
	isListed := map[string]bool{}
	for _, single := range worst.Singles {
		isListed[single.Label()] = true
	}
	for _, x := range byPeak {
		for _, single := range x.Singles {
			if !isListed[single.Label()] {
				isListed[single.Label()] = true
				worst.Singles = append(worst.Singles, single)
			}
		}
	}
	return worst
}

// worstLosses returns the worst loss of each domain at any peak.
func worstLosses(byPeak [][]model.Loss) []model.Loss {
	losses := byPeak[0]
	for _, other := range slices.Concat(byPeak[1:]...) {
		i := slices.IndexFunc(losses, func(l model.Loss) bool { return l.Domain.Name == other.Domain.Name })
		if i < 0 {
			losses = append(losses, other)
		} else if other.Answered < losses[i].Answered {
			losses[i] = other
		}
	}
	return losses
}
