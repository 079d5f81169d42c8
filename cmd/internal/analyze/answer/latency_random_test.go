package answer

import (
	"fmt"
	"math"
	"math/rand/v2"
	"strings"
	"testing"

	"nines/model"
	"nines/model/modeltest"
)

// A sampledDesign is a random model, with code that sends single requests through it. The code uses no part of nines.
// Times are in milliseconds.
type sampledDesign struct {
	r     *rand.Rand
	text  strings.Builder
	names []string         // of its components, and then of its services
	sends []func() outcome // by name
	known map[int]outcome  // by name: the outcome for the current request
}

// An outcome says whether a request succeeds, and draws the time until it succeeds or fails.
type outcome struct {
	ok   bool
	time func() float64
}

func noTime() float64 { return 0 }

// followedBy returns the outcome of a request that goes on to next.
func (o outcome) followedBy(next outcome) outcome {
	return outcome{ok: next.ok, time: func() float64 { return o.time() + next.time() }}
}

const (
	sampledComponents = 4
	sampledErrors     = 0.05 // of the first component
)

func (d *sampledDesign) send(name int) outcome {
	if _, ok := d.known[name]; !ok {
		d.known[name] = d.sends[name]()
	}
	return d.known[name]
}

func (d *sampledDesign) declare(name, text string, send func() outcome) {
	d.text.WriteString(text + "\n")
	d.names = append(d.names, name)
	d.sends = append(d.sends, send)
}

func (d *sampledDesign) addComponent() {
	name := fmt.Sprint("c", len(d.names))
	percent := 85 + d.r.IntN(15)
	scale := float64(10 + d.r.IntN(50))
	law := fmt.Sprintf("%gms", scale)
	draw := func() float64 { return scale * d.r.ExpFloat64() }
	switch d.r.IntN(3) {
	case 0:
		law = fmt.Sprintf("fixed(%gms)", scale)
		draw = func() float64 { return scale }
	case 1:
		law = fmt.Sprintf("lognormal(median %gms, sigma 0.8)", scale)
		draw = func() float64 { return scale * math.Exp(0.8*d.r.NormFloat64()) }
	}
	if len(d.names) == 0 {
		law += fmt.Sprintf(" errors %g%%", 100*sampledErrors)
	}
	text := fmt.Sprintf("component %s { availability %d%% repair 1h  answers in %s }", name, percent, law)
	d.declare(name, text, func() outcome {
		if d.r.IntN(100) >= percent {
			return outcome{time: noTime}
		}
		return outcome{ok: true, time: draw}
	})
}

// call returns a `calls` clause for the first component.
func (d *sampledDesign) call() (string, func() outcome) {
	timeout := float64(70 + d.r.IntN(60))
	retry := d.r.IntN(3)
	attempt := func(latency func() float64) (time float64, ok bool) {
		for range retry + 1 {
			roundTrip := 5*d.r.ExpFloat64() + latency() + 5*d.r.ExpFloat64()
			if isLost := d.r.Float64() > 0.95*0.95; isLost || roundTrip > timeout {
				time += timeout
				continue
			}
			time += roundTrip
			if d.r.Float64() >= sampledErrors {
				return time, true
			}
		}
		return time, false
	}
	return fmt.Sprintf("calls c0 timeout %gms retry %d over wan", timeout, retry), func() outcome {
		callee := d.send(0)
		if !callee.ok {
			return callee
		}
		_, succeeds := attempt(callee.time)
		return outcome{ok: succeeds, time: func() float64 {
			for {
				if time, ok := attempt(callee.time); ok == succeeds {
					return time
				}
			}
		}}
	}
}

// dependency returns a clause for a hard dependency on the names so far.
func (d *sampledDesign) dependency() (string, func() outcome) {
	order := d.r.Perm(len(d.names) - 1)
	a, b := order[0]+1, order[1]+1
	switch d.r.IntN(5) {
	case 0:
		return d.call()
	case 1:
		return fmt.Sprintf("needs %s else %s covers 80%%", d.names[a], d.names[b]), func() outcome {
			first := d.send(a)
			if first.ok || d.r.Float64() >= 0.8 {
				return first
			}
			return first.followedBy(d.send(b))
		}
	case 2:
		return fmt.Sprintf("needs mix(30%% %s, 70%% %s)", d.names[a], d.names[b]), func() outcome {
			if d.r.Float64() < 0.3 {
				return d.send(a)
			}
			return d.send(b)
		}
	case 3:
		return fmt.Sprintf("needs %s hits 40%%", d.names[a]), func() outcome {
			if d.r.Float64() < 0.4 {
				return d.send(a)
			}
			return outcome{ok: true, time: noTime}
		}
	}
	last := len(d.names) - 1
	return "needs " + d.names[last], func() outcome { return d.send(last) }
}

func (d *sampledDesign) addService() {
	name := fmt.Sprint("s", len(d.names))
	firstText, first := d.dependency()
	secondText, second := d.dependency()
	if isRepeat(firstText, secondText) {
		firstText, secondText = secondText, firstText
		first = second
	}
	d.declare(name, fmt.Sprintf("service %s { %s  %s }", name, firstText, secondText), func() outcome {
		a := first()
		if !a.ok || isRepeat(secondText, firstText) {
			return a
		}
		return a.followedBy(second())
	})
}

// isRepeat reports whether a clause adds no request to a plain `needs`.
func isRepeat(clause, plain string) bool {
	return len(strings.Fields(plain)) == 2 && (clause == plain || clause == plain+" hits 40%")
}

// TestAnswersWithinAgainstSampling compares random models with the requests that it sends through them.
func TestAnswersWithinAgainstSampling(t *testing.T) {
	models := modeltest.Sample(modeltest.Cases(2, 6), 60)
	requests := modeltest.Sample(40_000, 200_000)
	for seed := range models {
		d := &sampledDesign{r: rand.New(rand.NewPCG(uint64(seed), 0)), known: map[int]outcome{}}
		d.text.WriteString("network wan { loss 5%  delay 5ms }\n")
		for range sampledComponents {
			d.addComponent()
		}
		for range 2 + seed%2 {
			d.addService()
		}
		top := len(d.names) - 1
		limit := float64(60 + d.r.IntN(150))
		fmt.Fprintf(&d.text, "require %s answers within %gms with 1%%", d.names[top], limit)
		v := decideLatency(t, d.text.String(), DecideOptions{Effort: SolverOnly})
		if v.Value == nil {
			t.Errorf("seed %d: %s in\n%s", seed, v.Reason, &d.text)
			continue
		}
		inTime := 0.0
		for range requests {
			clear(d.known)
			if o := d.send(top); o.ok && o.time() <= limit {
				inTime++
			}
		}
		share := inTime / float64(requests)
		noise := 4 * math.Sqrt(share*(1-share)/float64(requests))
		low, high := v.Value.Low, v.Value.High
		if v.Value.Method == model.Exact {
			low, high = v.Value.Value, v.Value.Value
		}
		if share < low-noise-1e-9 || share > high+noise+1e-9 || high-low > 0.01 {
			t.Errorf("seed %d: got %g to %g, but sampled %g ± %g in\n%s", seed, low, high, share, noise, &d.text)
		}
	}
}
