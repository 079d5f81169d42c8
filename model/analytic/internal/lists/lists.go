// Package lists has the operations on slices that the standard library lacks. All keep the order of the elements, so that results do not
// vary from run to run.
package lists

import "slices"

// Tabulate returns f(0), f(1), ..., f(n-1).
func Tabulate[T any](n int, f func(i int) T) []T {
	all := make([]T, n)
	for i := range all {
		all[i] = f(i)
	}
	return all
}

// Map returns the result of f for each element.
func Map[T, U any](list []T, f func(T) U) []U {
	return Tabulate(len(list), func(i int) U { return f(list[i]) })
}

// FlatMap concatenates the results of f for each element. It returns nil if all are empty.
func FlatMap[T, U any](list []T, f func(T) []U) []U { return slices.Concat(Map(list, f)...) }

// Filter returns the elements for which keep holds, or nil if there are none.
func Filter[T any](list []T, keep func(T) bool) (kept []T) {
	for _, x := range list {
		if keep(x) {
			kept = append(kept, x)
		}
	}
	return kept
}

// Range returns 0, 1, ..., n-1.
func Range(n int) []int { return Tabulate(n, func(i int) int { return i }) }

// Where returns the indexes below n for which is holds, or nil if there are none.
func Where(n int, is func(i int) bool) []int { return Filter(Range(n), is) }

// Sum adds up the results of f for each element.
func Sum[T any, N int | float64](list []T, f func(T) N) (total N) {
	for _, x := range list {
		total += f(x)
	}
	return total
}

// Max returns the largest result of f for any element, and at least 0.
func Max[T any, N int | float64](list []T, f func(T) N) N { return slices.Max(append(Map(list, f), 0)) }

// Group divides a list by key. The groups are in the order in which their keys first occur.
func Group[T any, K comparable](list []T, key func(T) K) (groups [][]T) {
	index := map[K]int{}
	for _, x := range list {
		k := key(x)
		if _, known := index[k]; !known {
			index[k], groups = len(groups), append(groups, nil)
		}
		groups[index[k]] = append(groups[index[k]], x)
	}
	return groups
}

// Unique returns a list without the repetitions of earlier elements.
func Unique[T comparable](list []T) []T {
	seen := map[T]bool{}
	return Filter(list, func(x T) bool {
		isNew := !seen[x]
		seen[x] = true
		return isNew
	})
}

// Set returns the set of the elements.
func Set[T comparable](list []T) map[T]bool {
	set := make(map[T]bool, len(list))
	for _, x := range list {
		set[x] = true
	}
	return set
}

// Pick returns the elements at the given indexes.
func Pick[T any](list []T, indexes []int) []T { return Map(indexes, func(i int) T { return list[i] }) }

// Positions returns the index of each element.
func Positions[T comparable](list []T) map[T]int {
	index := make(map[T]int, len(list))
	for i, x := range list {
		index[x] = i
	}
	return index
}
