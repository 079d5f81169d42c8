package history

import (
	"fmt"
	"math"
	"math/rand/v2"
	"testing"
	"time"

	"nines/model/modeltest"
)

func readDates(t *testing.T, rows string) *History {
	t.Helper()
	h, problems := Read("stops.csv", []byte("date,component,minutes\n"+rows), Reading{})
	if h == nil {
		t.Fatal(problems)
	}
	return h
}

func fitApril(t *testing.T, h *History) *Fit {
	t.Helper()
	from := time.Date(2025, 4, 1, 0, 0, 0, 0, time.UTC)
	f, err := h.Fit(Options{From: from, To: from.AddDate(0, 1, 0), CanShare: func(string) bool { return true }})
	if err != nil {
		t.Fatal(err)
	}
	return f
}

// TestDatesAddUp checks that each component loses the sum of its rows, up to a day for each date, and shares no failure.
func TestDatesAddUp(t *testing.T) {
	for seed := range uint64(modeltest.Cases(3, 6)) {
		random := rand.New(rand.NewPCG(seed, 152))
		minutes := map[string]*[4]int{"press": {}, "lathe": {}}
		rows := ""
		for range 20 {
			name := []string{"press", "lathe"}[random.IntN(2)]
			day := random.IntN(4)
			length := []int{10, 10, 30, 500, 900}[random.IntN(3+int(seed%3))]
			minutes[name][day] += length
			rows += fmt.Sprintf("2025-04-0%d,%s,%d\n", day+1, name, length)
		}
		f := fitApril(t, readDates(t, rows))
		for _, c := range f.Components {
			want := 0
			for _, sum := range minutes[c.Name] {
				want += 60 * min(sum, 24*60)
			}
			if math.Abs(c.Lost/float64(want)-1) > 1e-6 || f.Groups != nil {
				t.Errorf("%s loses %g s, want %d s, and shares %v, in\n%s", c.Name, c.Lost, want, f.Groups, rows)
			}
		}
	}
}

// TestDatesBesideTimes checks that a row without a time does not hide behind one that begins at midnight.
func TestDatesBesideTimes(t *testing.T) {
	h := readDates(t, "2025-04-02 00:05,press,60\n2025-04-02,press,30\n2025-04-02,press,30\n")
	if c := fitApril(t, h).Components[0]; c.Failures != 3 || c.Lost != 7200 {
		t.Errorf("got %d failures and %g s", c.Failures, c.Lost)
	}
	if rows := h.Incidents(); !rows[1].Start.Equal(rows[2].Start) {
		t.Errorf("a replay gets invented times: %v", rows)
	}
}

// TestOnlyOneRowProvesOverlap checks shared and inherited failures.
func TestOnlyOneRowProvesOverlap(t *testing.T) {
	const rows = "2025-04-02,web,5\n2025-04-02,db,5\n2025-04-02,\"web, db\",30\n"
	if groups := fitApril(t, readDates(t, rows)).Groups; len(groups) != 1 || groups[0].Failures != 1 {
		t.Errorf("got the shared failures %v", groups)
	}
	h := readDates(t, rows)
	h.RemoveInherited(map[string][]string{"web": {"db"}}, 10*time.Minute)
	if web := fitApril(t, h).Components[0]; web.Lost != 300 {
		t.Errorf("web loses %g s by itself", web.Lost)
	}
}
