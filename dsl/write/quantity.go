package write

import (
	"fmt"
	"math"
	"math/big"
	"slices"
	"strconv"
	"strings"

	"nines/dsl/syntax"
	"nines/model"
	"nines/model/dist"
)

func count(n int) *syntax.Number { return &syntax.Number{Text: fmt.Sprint(n)} }

// optional returns a number that is left out where it is 0.
func optional(n int) syntax.Count {
	if n == 0 {
		return nil
	}
	return count(n)
}

// shortest is x in the fewest digits that give it back, and the value that these
// digits have.
func shortest(x float64) (string, *big.Rat) {
	text := strconv.FormatFloat(x, 'g', -1, 64)
	if mantissa, exponent, found := strings.Cut(text, "e"); found {
		e, _ := strconv.Atoi(exponent)
		text = mantissa + "e" + strconv.Itoa(e)
	}
	value, ok := new(big.Rat).SetString(text)
	if !ok {
		panic("write: no number: " + text)
	}
	return text, value
}

// number writes a number that is not below 0. Beyond the exponents that are read
// it is a product.
func number(x float64, unit string) syntax.Quantity {
	text, _ := shortest(x)
	mantissa, exponent, _ := strings.Cut(text, "e")
	if e, _ := strconv.Atoi(exponent); e > syntax.MaxExponent || e < -syntax.MaxExponent {
		half := e / 2
		return &syntax.Binary{
			Op: "*", X: &syntax.Number{Text: mantissa + "e" + strconv.Itoa(half)}, Y: &syntax.Number{Text: "1e" + strconv.Itoa(e-half) + unit},
		}
	}
	return &syntax.Number{Text: text + unit}
}

// inUnit writes x as a multiple of a unit, "" if that is 0, takes an exponent or
// does not give x back.
func inUnit(x float64, unit *big.Rat) string {
	multiple, _ := new(big.Rat).Quo(new(big.Rat).SetFloat64(x), unit).Float64()
	text, value := shortest(multiple)
	if back, _ := value.Mul(value, unit).Float64(); back != x || text == "0" || strings.Contains(text, "e") {
		return ""
	}
	return text
}

// period writes a duration of so many seconds in the unit in which it is
// shortest.
func period(s float64) syntax.Quantity {
	best := ""
	for _, u := range syntax.Units {
		if u.Time != 1 || u.Name == "w" || u.Name == "mo" {
			continue
		}
		if text := inUnit(s, u.Worth()); text != "" && (best == "" || len(text+u.Name) <= len(best)) {
			best = text + u.Name
		}
	}
	if best == "" {
		return number(s, "s")
	}
	return &syntax.Number{Text: best}
}

// frequency writes a rate of so many per second.
func frequency(perSecond float64) syntax.Quantity {
	for _, u := range syntax.Units {
		if text := inUnit(perSecond, new(big.Rat).Inv(u.Worth())); u.Time == 1 && text != "" && len(text) <= 6 {
			return &syntax.Per{X: &syntax.Number{Text: text}, Unit: name(u.Name)}
		}
	}
	return &syntax.Per{X: number(perSecond, ""), Unit: name("s")}
}

// probability writes a share so that it and its complement are given back: as a
// percentage, a number, or 1 less a number.
func probability(p model.Prob) syntax.Quantity {
	direct, value := share(p.P)
	complement, _ := value.Sub(big.NewRat(1, 1), value).Float64()
	if p.P <= p.Q || math.Abs(complement-p.Q) <= 1e-15*p.Q {
		return direct
	}
	return &syntax.Binary{Op: "-", X: count(1), Y: number(p.Q, "")}
}

// share writes a share as a percentage if that gives it back and is no longer
// than the number, and gives the value that is written.
func share(p float64) (syntax.Quantity, *big.Rat) {
	text, value := shortest(p)
	percent, hundredth := shortest(100 * p)
	hundredth.Quo(hundredth, big.NewRat(100, 1))
	if back, _ := hundredth.Float64(); back == p && len(percent) <= len(text) && p >= 0.001 {
		return &syntax.Number{Text: percent + "%"}, hundredth
	}
	return number(p, ""), value
}

// shares writes shares that add up to 1 exactly: if they do not by themselves,
// the largest is what the others leave.
func shares(list []float64) []syntax.Quantity {
	out := make([]syntax.Quantity, len(list))
	var left syntax.Quantity = count(1)
	sum, largest := new(big.Rat), slices.Index(list, slices.Max(list))
	for i, p := range list {
		q, value := share(p)
		sum.Add(sum, value)
		if out[i] = q; i != largest {
			left = &syntax.Binary{Op: "-", X: left, Y: q}
		}
	}
	if sum.Cmp(big.NewRat(1, 1)) != 0 {
		out[largest] = left
	}
	return out
}

// time writes a law of the thing called host, nil for none.
func (w *writer) time(law dist.Law, at model.Pos, host string) syntax.Time {
	switch l := law.(type) {
	case nil:
		return nil
	case dist.Exponential:
		return period(l.MeanTime)
	case dist.Fixed:
		if l.Time == 0 {
			return &syntax.Number{Text: "0s"}
		}
	}
	family, values := law.Family(), law.Parameters()
	written := &syntax.Law{Name: name(family.Name)}
	for i, p := range family.Forms[len(family.Forms)-1].Parameters {
		arg := &syntax.Arg{}
		if p.Label != "" {
			arg.Label = name(p.Label)
		}
		switch p.Kind {
		case dist.Number, dist.Count:
			arg.Value = number(values[i], "")
		case dist.Duration, dist.Time:
			arg.Value = period(values[i])
		case dist.Branches:
			var chances []float64
			for j := 0; j < len(values); j += 2 {
				chances = append(chances, values[j])
			}
			for j, p := range shares(chances) {
				written.Args = append(written.Args, &syntax.Arg{Share: p, Value: period(values[2*j+1])})
			}
			continue
		case dist.Samples:
			w.refuse(at, "cannot write %s: it uses an empirical distribution, whose samples need a separate file", host)
			return period(math.MaxInt32)
		}
		written.Args = append(written.Args, arg)
	}
	return written
}

// detection writes a time to notice: the detector that does, or a law.
func (w *writer) detection(law dist.Law, by string, at model.Pos, host string) syntax.Time {
	for i, d := range w.system.Detectors {
		if by == d.Name {
			return name(w.detectors[i].name)
		}
	}
	return w.time(law, at, host)
}
