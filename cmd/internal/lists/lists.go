// Package lists has what the standard library lacks for slices.
package lists

import (
	"fmt"
	"slices"
	"strings"
)

// Filter returns the elements that are so.
func Filter[T any](list []T, is func(T) bool) (all []T) {
	for _, x := range list {
		if is(x) {
			all = append(all, x)
		}
	}
	return all
}

// Find returns the first element that is so, nil if there is none.
func Find[T any](list []T, is func(T) bool) *T {
	if i := slices.IndexFunc(list, is); i >= 0 {
		return &list[i]
	}
	return nil
}

// Map returns what f makes of each element; of none it is nil.
func Map[T, U any](list []T, f func(T) U) (all []U) {
	for _, x := range list {
		all = append(all, f(x))
	}
	return all
}

// Unique leaves out what has been there before.
func Unique[T comparable](list []T) []T {
	return UniqueBy(list, func(x T) T { return x })
}

// UniqueBy leaves out what has the key of one before.
func UniqueBy[T any, K comparable](list []T, key func(T) K) []T {
	all, seen := list[:0:0], map[K]bool{}
	for _, x := range list {
		if k := key(x); !seen[k] {
			all, seen[k] = append(all, x), true
		}
	}
	return all
}

// Few counts the rest of a list after the first few.
func Few(names []string, most int) []string {
	if more := len(names) - most; more > 1 {
		return append(slices.Clone(names[:most]), fmt.Sprintf("%d more", more))
	}
	return names
}

// Group divides a list by key, in the order in which the keys first occur.
func Group[T any, K comparable](list []T, key func(T) K) (groups [][]T) {
	index := map[K]int{}
	for _, x := range list {
		k := key(x)
		if _, seen := index[k]; !seen {
			index[k], groups = len(groups), append(groups, nil)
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

// Join writes the first few names with commas between them, and counts the rest.
func Join(names []string, most int) string { return strings.Join(Few(names, most), ", ") }
