package engine

import (
	"iter"
	"math/bits"
)

// A moduleSet is a set of modules with one bit for each, so that listing a few of many modules is quick.
type moduleSet []uint64

// newModuleSet returns an empty set for the given number of modules.
func newModuleSet(modules int) moduleSet { return make(moduleSet, (modules+63)/64) }

// set adds module to s if member is true, and removes it otherwise.
func (s moduleSet) set(module int32, member bool) {
	var bit uint64
	if member {
		bit = 1
	}
	word := &s[module>>6]
	shift := module & 63
	*word = *word&^(1<<shift) | bit<<shift
}

// all yields the members of s in ascending order.
func (s moduleSet) all() iter.Seq[int32] {
	return func(yield func(int32) bool) {
		for i, word := range s {
			for ; word != 0; word &= word - 1 {
				if !yield(int32(i*64 + bits.TrailingZeros64(word))) {
					return
				}
			}
		}
	}
}
