package elimination

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"nines/model/modeltest"
)

// TestSum compares Sum and Slopes on random tables with an enumeration of all terms.
func TestSum(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	widest := 0
	for round := range modeltest.Cases(12, 50) {
		n := 2 + rng.IntN(14)
		var scopes [][]int
		var tables [][]float64
		for covered := map[int]bool{}; len(covered) < n || rng.IntN(30) > 0; {
			scope := rng.Perm(n)[:1+rng.IntN(min(n, 5))]
			slices.Sort(scope)
			table := make([]float64, 1<<len(scope))
			for i := range table {
				table[i] = rng.Float64()
			}
			scopes = append(scopes, scope)
			tables = append(tables, table)
			for _, v := range scope {
				covered[v] = true
			}
		}
		kept := rng.IntN(n)
		order, found := NewSearch(n, scopes, kept).Draw(math.Inf(1), uint64(round))
		if !found {
			t.Fatal("no order")
		}
		plan := NewPlan(scopes, order)
		for _, s := range plan.steps {
			widest = max(widest, s.width)
		}

		want := make([]float64, 2)
		slopes := make([][]float64, len(tables))
		for i := range tables {
			slopes[i] = make([]float64, len(tables[i]))
		}
		for setting := range 1 << n {
			term := 1.0
			at := make([]int, len(tables))
			for i, scope := range scopes {
				for k, v := range scope {
					// Bit k of the table index is the value of the variable v.
					at[i] |= setting >> v & 1 << k
				}
				term *= tables[i][at[i]]
			}
			want[setting>>kept&1] += term
			for i := range tables {
				slopes[i][at[i]] += float64(setting>>kept&1) * term / tables[i][at[i]]
			}
		}

		near := func(got, want float64) {
			if math.Abs(got-want) > 1e-12*want {
				t.Errorf("round %d: %v, want %v", round, got, want)
			}
		}
		got, err := plan.Sum(t.Context(), tables)
		if err != nil {
			t.Fatal(err)
		}
		near(got[0], want[0])
		near(got[1], want[1])
		first := rng.IntN(len(tables) + 1)
		sum, by, err := plan.Slopes(t.Context(), tables, 1, first)
		if err != nil {
			t.Fatal(err)
		}
		near(sum, want[1])
		for i := range first {
			for k, slope := range by[i] {
				near(slope, slopes[i][k])
			}
		}
	}
	if widest <= blockWidth {
		t.Errorf("no table has more than %d variables", widest)
	}
}

// TestOrder checks that the orders for a chain and a grid need tables only as large as the graph's width, and that Draw
// respects its limit.
func TestOrder(t *testing.T) {
	const long, short = 30, 4
	var chain, grid [][]int
	for i := range long - 1 {
		chain = append(chain, []int{i, i + 1})
	}
	for i := range long {
		for j := range short {
			if j+1 < short {
				grid = append(grid, []int{i*short + j, i*short + j + 1})
			}
			if i+1 < long {
				grid = append(grid, []int{i*short + j, (i+1)*short + j})
			}
		}
	}
	if o, found := NewSearch(long, chain, 0).Draw(1e9, 1); !found || o.Cost > 8*long {
		t.Errorf("a chain costs %v", o.Cost)
	}
	o, found := NewSearch(long*short, grid, 0).Draw(1e9, 1)
	if !found || o.Cost > long*short*math.Exp2(short+2) {
		t.Errorf("a grid costs %v", o.Cost)
	}
	if _, found := NewSearch(long*short, grid, 0).Draw(o.Cost, 1); found {
		t.Error("an order is given at the limit")
	}
}
