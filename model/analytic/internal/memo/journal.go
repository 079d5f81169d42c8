package memo

import (
	"context"
	"errors"
	"sync"

	"nines/model/internal/effort"
)

// A Journal records how calculations have ended, so that [Repeat] need not do them again. Unlike a Memo, it saves only
// time, and never counted steps. So calculations that must not influence each other can share one, in any order. It is
// safe for concurrent use.
type Journal struct {
	endings Memo[attempt, ending]

	mutex    sync.Mutex
	underWay map[Key]chan struct{} // closed at the end of the calculation
}

// An attempt identifies an ending. Where a calculation fails may depend on the steps that it had left.
type attempt struct {
	key  Key
	left int64 // or enough
}

// enough stands for any number of steps that lets a calculation succeed.
const enough = -1

type ending struct {
	value any
	err   error
	steps int64
	bytes int
}

// NewJournal returns an empty journal that keeps about 64 MB.
func NewJournal() *Journal {
	const bytesPerEntry = 300
	j := &Journal{underWay: map[Key]chan struct{}{}}
	j.endings.Most = 64 << 20
	j.endings.Size = func(e ending) int { return bytesPerEntry + e.bytes }
	return j
}

type journalKey struct{}

// Attach returns a copy of ctx under which Repeat uses j.
func (j *Journal) Attach(ctx context.Context) context.Context {
	return context.WithValue(ctx, journalKey{}, j)
}

// Repeat returns what find returns, and charges ctx the same steps. It does not call find if the Journal of ctx knows the
// result, and waits if another goroutine is finding it. The value must not be changed. bytes returns its size.
//
// key must cover all inputs of find, which must not use a Memo or Repeat. The limit of ctx may make find fail, but must
// have no other effect on it.
func Repeat[V any](ctx context.Context, key Key, bytes func(V) int, find func(context.Context) (V, error)) (V, error) {
	j, _ := ctx.Value(journalKey{}).(*Journal)
	if j == nil || !j.begin(ctx, key) {
		return find(ctx)
	}
	defer j.end(key)
	this := attempt{key: key, left: effort.Left(ctx)}
	if e, known := j.lookUp(this); known {
		effort.Spend(ctx, int(e.steps))
		return e.value.(V), e.err
	}
	metered := Metered(ctx)
	v, err := find(metered)
	e := ending{value: v, err: err, steps: effort.Spent(metered), bytes: bytes(v)}
	ranOut := e.steps > this.left && errors.Is(effort.Err(ctx), effort.ErrSpent)
	if err == nil && !ranOut {
		this.left = enough
	}
	if size := j.endings.Size(e); (ranOut || ctx.Err() == nil) && size <= j.endings.Most {
		j.endings.store(entry[attempt, ending]{key: this, size: size, value: e})
	}
	return v, err
}

// lookUp returns the ending that an attempt would have.
func (j *Journal) lookUp(a attempt) (_ ending, known bool) {
	shared := context.Background() // The calls of effort.Parallel need not keep anything to themselves.
	e, known := j.endings.lookUp(shared, attempt{key: a.key, left: enough})
	if !known || e.value.steps > a.left {
		e, known = j.endings.lookUp(shared, a)
	}
	return e.value, known
}

// begin waits until the caller is the only one to work on key. It reports false if ctx ends first.
func (j *Journal) begin(ctx context.Context, key Key) bool {
	for ctx.Err() == nil {
		j.mutex.Lock()
		done, isTaken := j.underWay[key]
		if !isTaken {
			j.underWay[key] = make(chan struct{})
		}
		j.mutex.Unlock()
		if !isTaken {
			return true
		}
		select {
		case <-done:
		case <-ctx.Done():
		}
	}
	return false
}

func (j *Journal) end(key Key) {
	j.mutex.Lock()
	defer j.mutex.Unlock()
	close(j.underWay[key])
	delete(j.underWay, key)
}
