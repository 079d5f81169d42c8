// Package lists has slice helpers that the standard library lacks: removing duplicates, grouping by key, and joining
// a list of names for a message.
package lists

import (
	"fmt"
	"slices"
	"strings"
)

// Unique returns a copy of list without duplicates. It keeps the first occurrence of each element, in order.
func Unique[T comparable](list []T) []T {
	return UniqueBy(list, func(x T) T { return x })
}

// UniqueBy returns a copy of list with only the first element for each key, in order. It returns nil if list is nil.
func UniqueBy[T any, K comparable](list []T, key func(T) K) []T {
	unique := list[:0:0] // has no capacity, so appending does not overwrite list
	seen := map[K]bool{}
	for _, x := range list {
		k := key(x)
		if !seen[k] {
			seen[k] = true
			unique = append(unique, x)
		}
	}
	return unique
}

// Few keeps the first limit names, and replaces the rest with a count such as "3 more". It never writes "1 more": a
// list of up to limit+1 names is returned unchanged.
func Few(names []string, limit int) []string {
	more := len(names) - limit
	if more > 1 {
		return append(slices.Clone(names[:limit]), fmt.Sprintf("%d more", more))
	}
	return names
}

// Group divides list into groups of elements that have the same key. The groups are in the order in which their keys
// first occur, and each keeps the order of its elements.
func Group[T any, K comparable](list []T, key func(T) K) (groups [][]T) {
	index := map[K]int{}
	for _, x := range list {
		k := key(x)
		if _, seen := index[k]; !seen {
			index[k] = len(groups)
			groups = append(groups, nil)
		}
		groups[index[k]] = append(groups[index[k]], x)
	}
	return groups
}

// Indexes returns 0, 1, ..., n-1.
func Indexes(n int) []int {
	list := make([]int, n)
	for i := range list {
		list[i] = i
	}
	return list
}

// Join shortens names as [Few] does and joins them with commas, as in "a, b, 3 more".
func Join(names []string, limit int) string { return strings.Join(Few(names, limit), ", ") }

// And joins words for a sentence, as in "a, b and c".
func And(words []string) string { return conjoin(words, "and") }

// Or joins words for a sentence, as in "a, b or c".
func Or(words []string) string { return conjoin(words, "or") }

// conjoin joins words with commas, and with a conjunction before the last one.
func conjoin(words []string, conjunction string) string {
	last := len(words) - 1
	if last < 1 {
		return strings.Join(words, "")
	}
	return strings.Join(words[:last], ", ") + " " + conjunction + " " + words[last]
}
