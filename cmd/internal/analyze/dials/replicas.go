package dials

import (
	"fmt"
	"slices"
	"strconv"

	"nines/dsl/syntax"
	"nines/model"
)

// This file makes the ladders for the number of replicas.

// addReplicas adds the dials for more and for fewer of the replicas m, which are part of the statement s.
func (f *Finder) addReplicas(m *syntax.Members, s syntax.Statement) {
	sizes := f.sitesOf(m.Size)
	if len(sizes) != 1 || m.Word == "all" || m.Part == nil {
		return
	}
	size := sizes[0]
	now := int(size.value)
	newDial := func() *Dial {
		kind := Kind{What: "number of " + syntax.Written(m.Part) + " replicas in", Rank: redundancy, MayHarm: true}
		return &Dial{Kind: kind, Use: m.Size.Extent().ModelPos(), From: writeCount(now)}
	}
	rungAt := func(n int) Rung {
		factor := float64(max(n, now)) / float64(min(n, now))
		return Rung{To: writeCount(n), Factor: factor, Raises: n > now, Edits: []model.Edit{countEdit(size, n)}}
	}
	needed := f.neededOf(m, s, now)
	store, isStore := s.(*syntax.Store)

	more := newDial()
	more.FirstSpare = needed == now && !isStore
	const mostAdded = 3 // or as many as there are
	for n := now + 1; n <= now+max(mostAdded, now) && (now > 1 || f.mayGrow(m)); n++ {
		r := rungAt(n)
		if isStore && !store.Fragments {
			f.keepOverlap(&r, store, now, n)
		}
		more.Rungs = append(more.Rungs, r)
	}
	f.keep(more)

	fewer := newDial()
	fewer.Removes = true
	for n := now - 1; n > needed && !isStore; n-- {
		fewer.Rungs = append(fewer.Rungs, rungAt(n))
	}
	f.keep(fewer)
}

// neededOf returns how many replicas must stay besides a spare. It is the whole size if that is unknown.
func (f *Finder) neededOf(m *syntax.Members, s syntax.Statement, size int) int {
	if k := f.valueOf(m.K); k >= 1 {
		return int(k)
	}
	const smallestMajority = 2
	switch s.(type) {
	case *syntax.Quorum, *syntax.Vote:
		return smallestMajority
	case *syntax.BFT:
		return smallestMajority + 1
	}
	if m.K != nil {
		return size
	}
	return 1
}

// mayGrow reports whether a single replica can simply become several. One that keeps state needs a standby instead.
func (f *Finder) mayGrow(m *syntax.Members) bool {
	changesCount := func(e model.Edit) bool { return e.At == m.Size.Extent().ModelPos() }
	return slices.ContainsFunc(f.text.Edits(model.OneMore, []model.Pos{m.Span.ModelPos()}), changesCount)
}

// keepOverlap adds to r the edits with which the quorums of a store still overlap when it grows from now to n copies.
func (f *Finder) keepOverlap(r *Rung, store *syntax.Store, now, n int) {
	reads, writes := f.sitesOf(store.Read), f.sitesOf(store.Write)
	if len(reads) != 1 || len(writes) != 1 {
		return
	}
	read, write := int(reads[0].value), int(writes[0].value)
	if read+write <= now || read+write > n {
		return
	}
	for read+write <= n {
		if read < write {
			read++
		} else {
			write++
		}
	}
	r.To.Words += fmt.Sprintf(", with read %d and write %d", read, write)
	for i, site := range []site{reads[0], writes[0]} {
		if count := []int{read, write}[i]; count != int(site.value) {
			r.Edits = append(r.Edits, countEdit(site, count))
		}
	}
}

func writeCount(n int) Value { return Value{Source: strconv.Itoa(n), Words: strconv.Itoa(n)} }

func countEdit(s site, n int) model.Edit { return s.edit(float64(n), strconv.Itoa(n)) }
