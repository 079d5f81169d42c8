package montecarlo

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"
	"time"

	"nines/model"
	"nines/model/modeltest"
	"nines/montecarlo/internal/simtest"
	"nines/montecarlo/internal/stats"
)

// shards runs all n shards of a simulation, with varying numbers of workers, and returns their saved states.
func shards(t *testing.T, sys *model.System, o Options, n int) [][]byte {
	t.Helper()
	var states [][]byte
	for i := range n {
		o.Workers = 1 + i%2
		state, err := Shard(context.Background(), sys, o, i, n)
		if err != nil {
			t.Fatal(err)
		}
		states = append(states, state)
	}
	return states
}

// hopeful returns a system with one target that never fails and one that does, and options that ask for windows.
func hopeful() (*model.System, Options) {
	b := simtest.NewBuilder()
	b.Target("never", b.One(simtest.ByLaw(simtest.Fixed(100*hour), simtest.Fixed(hour))))
	b.Sys.Nodes[0].Part = b.Part(model.None)
	sys := b.Target("often", b.One(simtest.ByLaw(simtest.Fixed(100*hour), simtest.Fixed(hour))))
	return sys, Options{Runs: 300, Windows: []float64{day}}
}

// TestShards checks that merging shards in reverse order gives the same report as a single simulation.
func TestShards(t *testing.T) {
	never, some := hopeful()
	runs := modeltest.Cases(70, 333)
	for name, c := range map[string]struct {
		sys *model.System
		o   Options
	}{
		"cycles":    {microservices(), Options{Runs: modeltest.Sample(modeltest.Cases(16, 100), 300), Seed: 3}},
		"windows":   {zones(), Options{Runs: runs, Windows: []float64{30 * day, model.Year}, Horizon: 10 * day}},
		"coupled":   {standbys(), Options{Runs: 20, Windows: []float64{30 * day}}},
		"few":       {pair(day, hour, 1), Options{Runs: 3}},
		"some give": {never, some},
	} {
		want := simulate(t, c.sys, c.o)
		for t, n := range modeltest.Rows(t, 1, []int{3, 10, 1, 2}) {
			states := shards(t, c.sys, c.o, n)
			slices.Reverse(states)
			got, err := Merge(context.Background(), c.sys, c.o, states)
			if err != nil {
				t.Fatalf("%s, %d shards: %v", name, n, err)
			}
			if !reflect.DeepEqual(got, want) {
				t.Errorf("%s, %d shards: got\n%+v\nwant\n%+v", name, n, got, want)
			}
		}
	}
}

// TestMergeRefuses checks that Merge accepts only the complete set of shards of one simulation, and that Shard rejects
// unsuitable options.
func TestMergeRefuses(t *testing.T) {
	o := Options{Runs: 30}
	states, other := shards(t, threePods(), o, 3), shards(t, threePods(), Options{Runs: 40}, 3)
	short := bytes.Clone(states[0][:len(states[0])-8])
	for name, c := range map[string][][]byte{
		"none":       {},
		"missing":    states[:2],
		"twice":      {states[0], states[1], states[1]},
		"more":       {states[0], states[1], states[2], states[2]},
		"other runs": {states[0], states[1], other[2]},
		"too short":  {short, states[1], states[2]},
		"too long":   {append(bytes.Clone(states[0]), 0, 0, 0, 0, 0, 0, 0, 0), states[1], states[2]},
	} {
		if _, err := Merge(context.Background(), threePods(), o, c); !errors.Is(err, ErrState) {
			t.Errorf("%s: got %v, want %v", name, err, ErrState)
		}
	}
	if _, err := Merge(context.Background(), zones(), o, states); !errors.Is(err, ErrState) {
		t.Errorf("another model: got %v", err)
	}
	for _, o := range []Options{{}, {Runs: 10, Until: 0.1}, {Runs: 10, Time: time.Second}} {
		if _, err := Shard(context.Background(), threePods(), o, 0, 2); err == nil {
			t.Errorf("%+v: want an error", o)
		}
	}
	gone, cancel := context.WithCancel(context.Background())
	cancel()
	if _, err := Shard(gone, threePods(), o, 0, 2); !errors.Is(err, context.Canceled) {
		t.Errorf("interrupted: got %v", err)
	}
}

// TestDamagedState corrupts single bytes of a saved state. The state must be rejected or give plausible results.
func TestDamagedState(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	o := Options{Runs: 150, Windows: []float64{day}}
	state := shards(t, pair(day, hour, 1), o, 1)[0]
	refused := 0
	for range modeltest.Cases(100, 500) {
		damaged := bytes.Clone(state)
		damaged[r.IntN(len(state)/8)*8+r.IntN(8)] ^= byte(1 + r.IntN(255))
		s, chosen, err := prepare(context.Background(), pair(day, hour, 1), o)
		if err != nil {
			t.Fatal(err)
		}
		if s.restore(damaged) != nil {
			refused++
			continue
		}
		modeltest.Sound(t, s.system, o.At, s.conclude(chosen).Results)
	}
	if refused == 0 {
		t.Error("nothing was refused")
	}
}

// TestResume repeatedly interrupts and resumes a simulation. The report must equal that of an uninterrupted one.
func TestResume(t *testing.T) {
	for name, c := range map[string]struct {
		sys *model.System
		o   Options
	}{
		"runs":  {microservices(), Options{Runs: modeltest.Sample(modeltest.Cases(40, 300), 1500), Seed: 3}},
		"until": {zones(), Options{Until: 0.3, Windows: []float64{30 * day}, Horizon: 10 * day}},
	} {
		if name == "until" && !modeltest.Long() {
			continue
		}
		want := simulate(t, c.sys, c.o)
		stops := 0
		for {
			ctx, cancel := context.WithTimeout(context.Background(), 2*time.Millisecond<<stops)
			var saved []byte
			c.o.Save = func(state []byte) { saved = state }
			got, err := Simulate(ctx, c.sys, c.o)
			cancel()
			if err != nil {
				t.Fatal(err)
			}
			c.o.Resume = saved
			if got.Partial {
				stops++
				continue
			}
			if !reflect.DeepEqual(got, want) {
				t.Errorf("%s, after %d stops: got\n%+v\nwant\n%+v", name, stops, got, want)
			}
			break
		}
		if stops == 0 {
			t.Errorf("%s: was never stopped", name)
		}
	}
}

// TestPile checks that batchSums, which adds up the statistics of batches of runs, gives bitwise the same sums however
// the batches are split into three ranges.
func TestPile(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	chunks := make([]block, 100)
	for i := range chunks {
		var m stats.Moments
		for range 1 + r.IntN(3) {
			m.Add(&stats.Vector{stats.SimulatedTime: r.Float64(), stats.DownTime: r.Float64()})
		}
		chunks[i] = block{first: i, sums: []stats.Moments{m}}
	}
	part := func(from, to int) (p batchSums) {
		for i := from; i < to; i++ {
			p.push(block{first: i, sums: slices.Clone(chunks[i].sums)})
		}
		return p
	}
	want := part(0, 100)
	if len(want) != 3 { // 64 + 32 + 4
		t.Errorf("got %d blocks of a hundred, want 3", len(want))
	}
	for range 50 {
		i := r.IntN(101)
		j := i + r.IntN(101-i)
		var got batchSums
		for _, b := range slices.Concat(part(0, i), part(i, j), part(j, 100)) {
			got.push(b)
		}
		if fmt.Sprint(got) != fmt.Sprint(want) {
			t.Fatalf("cut at %d and %d: got another sum", i, j)
		}
	}
}
