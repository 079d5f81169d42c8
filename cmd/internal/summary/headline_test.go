package summary

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"nines/cmd/internal/judge"
	"nines/dsl"
	"nines/model"
)

func loadSystem(t *testing.T, text string) *model.System {
	t.Helper()
	sys, problems := dsl.Load("", []byte(text), dsl.Options{})
	if sys == nil {
		t.Fatalf("%s\n%v", text, problems)
	}
	return sys
}

// randomCalls returns a model of services that call each other, and the same model with retries and timeouts on some of
// these calls.
func randomCalls(r *rand.Rand) (plain, retried string) {
	pick := func(options ...string) string { return options[r.IntN(len(options))] }
	var texts [2]strings.Builder
	write := func(plain, retried string) {
		texts[0].WriteString(plain)
		texts[1].WriteString(retried)
	}
	writeBoth := func(text string) { write(text, text) }
	writeBoth("component pod { fails every 30d repair 5m  answers in 20ms }\n")
	writeBoth("component flaky { fails every 30d repair 5m  answers in 20ms  errors 1% }\n")
	size := 2 + r.IntN(4)
	for i := range size {
		writeBoth(fmt.Sprintf("service s%d { runs %s %s", i, pick("pod", "flaky", "flaky x 2"), pick("", "", "errors 2%")))
		for callee := range i {
			name := fmt.Sprintf(" s%d ", callee)
			switch r.IntN(8) {
			case 0:
				writeBoth(" needs" + name)
			case 1, 2:
				write(" needs"+name, " needs"+name+pick("retry 1", "retry 2"))
			case 3:
				write(" needs"+name, " calls"+name+pick("timeout 1s", "timeout 1s retry 1"))
			case 4:
				write(" needs"+name+"hits 50%", " needs"+name+"hits 50% retry 1")
			}
		}
		writeBoth(" }\n")
	}
	for range r.IntN(3) {
		statement := pick("slo s%d 99%%", "require s%d.mttf >= 1d", "# [public: s%d]")
		writeBoth(fmt.Sprintf(statement+"\n", r.IntN(size)))
	}
	if r.IntN(4) == 0 {
		writeBoth(fmt.Sprintf("system whole = s%d\n", r.IntN(size)))
	}
	return texts[0].String(), texts[1].String()
}

func TestRetriesChangeNoLead(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for range 40 {
		plain, retried := randomCalls(r)
		without := loadSystem(t, plain)
		with := loadSystem(t, retried)
		want := NewStory(without, nil, nil, nil)
		got := NewStory(with, nil, nil, nil)
		if got.Lead != want.Lead || !slices.Equal(got.Headline, want.Headline) {
			t.Errorf("%s\ngot the lead %s of %q, want %s of %q", retried, got.Lead, got.Headline, want.Lead, want.Headline)
		}
		if got.Compares != want.Compares {
			t.Errorf("%s\ngot Compares %t, want %t", retried, got.Compares, want.Compares)
		}
		if got, want := judge.Watched(judge.AsWritten(with), nil), judge.Watched(without, nil); !slices.Equal(got, want) {
			t.Errorf("%s\ngot the watched services %q, want %q", retried, got, want)
		}
	}
}
