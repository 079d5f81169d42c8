package integration_test

import (
	"encoding/json"
	"fmt"
	"math"
	"math/bits"
	"math/rand/v2"
	"strings"
	"testing"

	"gonum.org/v1/gonum/mat"

	"nines/model/modeltest"
)

// This file checks that each outage is split among the failures that it needs. The right shares come from enumerating the
// states of four parts. A state has one bit for each failed part.

const (
	fourParts = "abcd"
	allStates = 1 << len(fourParts)
)

// A shape is a system of the four parts, with its minimal cut sets.
type shape struct {
	text string
	cuts []string
}

var shapes = []shape{
	{"series(a, b, c, d)", []string{"a", "b", "c", "d"}},
	{"series(a or b, c, d)", []string{"ab", "c", "d"}},
	{"series(a or b, c or d)", []string{"ab", "cd"}},
	{"series(any of (a, b, c), d)", []string{"abc", "d"}},
	{"series(2 of (a, b, c), d)", []string{"ab", "ac", "bc", "d"}},
	{"any of (series(a, b), series(c, d))", []string{"ac", "ad", "bc", "bd"}},
	{"series(a or b, b or c, d)", []string{"ab", "bc", "d"}},
	{"any of (a, series(b, c or d))", []string{"ab", "acd"}},
}

func (s shape) isDown(state int) bool {
	for _, cut := range s.cuts {
		if !strings.ContainsFunc(cut, func(part rune) bool { return state>>(part-'a')&1 == 0 }) {
			return true
		}
	}
	return false
}

// addOutages adds the outages that begin in a state to the Shapley values of its failures. flow is how often each part
// fails in that state.
func (s shape) addOutages(shares *[4]float64, state int, flow func(part int) float64) {
	factorial := func(n int) float64 { return math.Gamma(float64(n + 1)) }
	for trigger := range fourParts {
		after := state | 1<<trigger
		if s.isDown(state) || !s.isDown(after) {
			continue
		}
		n := bits.OnesCount(uint(after))
		for others := range allStates {
			for part := range fourParts {
				if with := others | 1<<part; with&^after == 0 && s.isDown(with) && !s.isDown(others) {
					k := bits.OnesCount(uint(others))
					shares[part] += flow(trigger) * factorial(k) * factorial(n-1-k) / factorial(n)
				}
			}
		}
	}
}

// A lifeOfPart has times in days. repair is 0 for a part that is never repaired.
type lifeOfPart struct{ shape, scale, repair float64 }

// chanceOf returns the probability of a state of independent parts.
func chanceOf(state int, failed func(part int) float64) float64 {
	chance := 1.0
	for part := range fourParts {
		if state>>part&1 == 1 {
			chance *= failed(part)
		} else {
			chance *= 1 - failed(part)
		}
	}
	return chance
}

// inSteadyState splits all outages of parts that are repaired.
func (s shape) inSteadyState(parts [4]lifeOfPart) (shares [4]float64) {
	for state := range allStates {
		chance := chanceOf(state, func(i int) float64 { return parts[i].repair / (parts[i].scale + parts[i].repair) })
		s.addOutages(&shares, state, func(i int) float64 { return chance / parts[i].scale })
	}
	return shares
}

// untilFirstOutage splits the first outage of parts that do not age, by the mean time spent in each state before it.
func (s shape) untilFirstOutage(t *testing.T, parts [4]lifeOfPart) (shares [4]float64) {
	balance := mat.NewDense(allStates, allStates, nil)
	for state := range allStates {
		if s.isDown(state) {
			balance.Set(state, state, 1)
			continue
		}
		for i, part := range parts {
			rate := 1 / part.scale
			if state>>i&1 == 1 {
				if part.repair == 0 {
					continue
				}
				rate = 1 / part.repair
			}
			balance.Set(state, state, balance.At(state, state)+rate)
			if next := state ^ 1<<i; !s.isDown(next) {
				balance.Set(next, state, -rate)
			}
		}
	}
	start := mat.NewVecDense(allStates, nil)
	start.SetVec(0, 1)
	var stays mat.VecDense
	if err := stays.SolveVec(balance, start); err != nil {
		t.Fatal(err)
	}
	for state := range allStates {
		s.addOutages(&shares, state, func(i int) float64 { return stays.AtVec(state) / parts[i].scale })
	}
	return shares
}

// withinYear splits the failures in the first year, if no part is repaired before the first outage.
func (s shape) withinYear(parts [4]lifeOfPart) (shares [4]float64) {
	const steps = 1000
	hazard := func(i int, step float64) float64 {
		return math.Pow(365*math.Pow(step/steps, 4)/parts[i].scale, parts[i].shape)
	}
	for step := 0.0; step < steps; step++ {
		for state := range allStates {
			chance := chanceOf(state, func(i int) float64 { return -math.Expm1(-hazard(i, step+0.5)) })
			s.addOutages(&shares, state, func(i int) float64 { return chance * (hazard(i, step+1) - hazard(i, step)) })
		}
	}
	return shares
}

// neededCase returns a random model with the given number, and the right shares up to a factor.
func neededCase(t *testing.T, number int) (text string, right [4]float64) {
	random := rand.New(rand.NewPCG(uint64(number), 143))
	between := func(low, high float64) float64 { return low * math.Pow(high/low, random.Float64()) }
	s := shapes[number/3%len(shapes)]
	isSeries := len(s.cuts) == len(fourParts) && len(s.cuts[0]) == 1
	var parts [4]lifeOfPart
	for i := range parts {
		parts[i] = lifeOfPart{shape: 1, scale: between(30, 1000), repair: between(0.2, 20)}
		if i == 3 && !isSeries { // A single point of failure must not hide the rest.
			parts[i].scale *= 30
		}
		switch {
		case number%3 == 2:
			parts[i].shape = between(0.6, 3)
			parts[i].scale = 3*parts[i].scale + 300
			if !isSeries {
				parts[i].repair = 0
			}
		case number%3 == 1 && random.IntN(3) == 0:
			parts[i].scale *= 10
			parts[i].repair = 0
		}
		every := fmt.Sprintf("%fd", parts[i].scale)
		if parts[i].shape != 1 {
			every = fmt.Sprintf("weibull(shape %f, scale %s)", parts[i].shape, every)
		}
		repair := fmt.Sprintf("repair %fd", parts[i].repair)
		if parts[i].repair == 0 {
			repair = "no repair"
		}
		text += fmt.Sprintf("component %c { fails every %s %s }\n", fourParts[i], every, repair)
	}
	text += "mission 1y\nsystem s = " + s.text + "\n"
	switch number % 3 {
	case 0:
		return text + "require s.outages <= 0.0000001/y", s.inSteadyState(parts)
	case 1:
		return text + "require s.mttf >= 10000000y", s.untilFirstOutage(t, parts)
	}
	return text + "require s.reliability >= 99.9999999%", s.withinYear(parts)
}

func TestOutagesAreSplitAmongNeededFailures(t *testing.T) {
	const lastDigit = 2.5e-4
	var simulated, outside, unsplit int
	models := modeltest.Cases(2, modeltest.Sample(48, 144))
	for number := range models {
		text, right := neededCase(t, number)
		_, stdout, stderr := run("eval", saveModel(t, text), "--format", "json")
		var output struct{ Focus savedFocus }
		if err := json.Unmarshal([]byte(stdout), &output); err != nil || len(output.Focus.Causes) == 0 {
			t.Errorf("no causes (%v) for\n%s\n%s", err, text, stderr)
			continue
		}
		f := output.Focus
		if f.Needed == nil {
			f.Needed = f.Causes
		}
		if f.Unsplit > 0.05 {
			unsplit++
		}
		for _, c := range f.Needed {
			want := right[c.Name[0]-'a'] / (right[0] + right[1] + right[2] + right[3])
			stated := f.ShareError
			if c.High > 0 {
				simulated++
				stated = max(c.High-c.Share, c.Share-c.Low)
				if want < c.Low-f.Unsplit-lastDigit || want > c.High+f.Unsplit+lastDigit {
					outside++
				}
				stated *= 2 // about four standard errors
			}
			if math.Abs(c.Share-want) > stated+f.Unsplit+lastDigit {
				t.Errorf("%+v, want %g, in %+v of\n%s", c, want, f, text)
			}
		}
	}
	t.Logf("%d of %d simulated shares miss their interval, and %d of %d models stay unsplit", outside, simulated, unsplit, models)
	if expected := 0.05 * float64(simulated); float64(outside) > expected+3*math.Sqrt(expected) {
		t.Error("too many shares miss their interval")
	}
	if unsplit > models/10 {
		t.Error("too many models stay unsplit")
	}
}

// TestSplitOfGroups checks the split where parts interact, or one of them has no failure rate.
func TestSplitOfGroups(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	const pair = "component a { fails every 10d repair 1d }\ncomponent b { fails every 100d repair 1h }\n"
	const limit = "\nrequire s.outages <= 0.0001/y"
	const slow = "standby g { a, b  switch 10s  returns }\nsystem s = g"
	for text, ofB := range map[string]float64{
		pair + slow + limit + " counting outages over 10m":                                                                                0.5,
		pair + "service s { needs a else b covers 80%  up at 80% }" + limit:                                                               0.5,
		pair + "component c { fails every 90y repair 1h }\nstandby g { c, b  switch 1m  returns }\nservice s { needs g, a or b }" + limit: 0.49,
		pair + "system s = a or b" + limit:                                                                                                0.5,
		pair + "standby g { a, b }\nsystem s = g" + limit:                                                                                 0.5,
		pair + "component c { fails every 10d repair 1d }\nsystem s = any of (series(a, c), b)\ncrew ops x 1 { repairs a, b, c }" + limit: 0.5,
		"component a { fails every 50y }\ncomponent b { unavailability 1% }\nsystem s = a or b\nrequire s.reliability >= 99.999%":         0.5,
	} {
		_, stdout, stderr := run("eval", saveModel(t, text), "--format", "json")
		var output struct{ Focus savedFocus }
		if err := json.Unmarshal([]byte(stdout), &output); err != nil {
			t.Fatalf("%v in\n%s\n%s", err, text, stderr)
		}
		share := 0.0
		for _, c := range output.Focus.Needed {
			if c.Name == "b" {
				share += c.Share
			}
		}
		if math.Abs(share-ofB) > 0.05 {
			t.Errorf("b has the share %g, want %g in\n%s", share, ofB, text)
		}
	}
}
