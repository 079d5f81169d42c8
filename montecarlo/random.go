package montecarlo

import (
	"math"
	"math/bits"
	"math/rand/v2"

	"nines/model"
	"nines/model/dist"
)

// A stream is the source of random numbers of one run. It depends on the seed,
// the study and the number of the run alone, so it does not matter which
// worker does which run.
type stream struct {
	*rand.Rand
	source *generator
}

// A generator gives random numbers: wyrand of Wang Yi (2019), whose state steps by an odd constant and is scattered by
// a multiplication of twice its length.
type generator struct{ state uint64 }

func (g *generator) Uint64() uint64 {
	g.state += 0xa0761d6478bd642f
	high, low := bits.Mul64(g.state, g.state^0xe7037ed1a0b428db)
	return high ^ low
}

func newStream() stream {
	source := &generator{}
	return stream{rand.New(source), source}
}

// Float64 is a uniform number of [0, 1).
func (s *stream) Float64() float64 { return float64(s.source.Uint64()>>11) * 0x1p-53 }

// start begins the stream of a run.
func (s *stream) start(seed, study, run uint64) {
	s.source.state = mix(mix(seed^mix(study)) + run)
}

// mix is the output function of splitmix64 after one step from x: a bijection
// that scatters neighbouring numbers (Steele, Lea, Flood, Fast splittable
// pseudorandom number generators, OOPSLA 2014; constants of Stafford's
// variant 13).
func mix(x uint64) uint64 {
	x += 0x9e3779b97f4a7c15
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return x ^ x>>31
}

// positive is a uniform number of (0, 1].
func (s *stream) positive() float64 { return 1 - s.Float64() }

// fine is a uniform number of [0, 1) that is as fine near 0 as a float64 can
// hold, for chances far below 2^-53.
func (s *stream) fine() float64 {
	for scale := 1.0; ; scale /= 1 << 20 {
		if x := s.Float64(); x >= 1.0/(1<<20) || scale < 1e-300 {
			return x * scale
		}
	}
}

// comes says whether something comes true, however small its chance or that of the
// opposite.
func (s *stream) comes(p model.Prob) bool {
	if p.P < p.Q {
		return s.fine() < p.P
	}
	return s.fine() >= p.Q
}

// comesBy draws by its own chance or by another one, and multiplies a ratio by how much likelier the outcome is by the other.
func (s *stream) comesBy(own, other model.Prob, otherwise bool, ratio *float64) bool {
	if otherwise && s.comes(other) || !otherwise && s.comes(own) {
		*ratio *= other.P / own.P
		return true
	}
	*ratio *= other.Q / own.Q
	return false
}

// An alias table draws an index with given odds in constant time (Walker
// 1977, in the numerically safe form of Vose 1991).
type alias struct {
	keep  []float64 // P that column i stands for i
	other []int32   // what it stands for otherwise
}

// newAlias makes the table for weights that are finite, not negative, and not
// all zero.
func newAlias(weights []float64) alias {
	n := len(weights)
	a := alias{make([]float64, n), make([]int32, n)}
	total := sum(weights)
	var small, large []int32
	for i, w := range weights {
		a.keep[i] = w / total * float64(n)
		if a.keep[i] < 1 {
			small = append(small, int32(i))
		} else {
			large = append(large, int32(i))
		}
	}
	for len(small) > 0 && len(large) > 0 {
		s, l := small[len(small)-1], large[len(large)-1]
		small = small[:len(small)-1]
		a.other[s] = l
		a.keep[l] += a.keep[s] - 1
		if a.keep[l] < 1 {
			large = large[:len(large)-1]
			small = append(small, l)
		}
	}
	for _, i := range append(small, large...) {
		a.keep[i], a.other[i] = 1, i
	}
	return a
}

// draw uses one uniform number for the column and for what it stands for.
func (a *alias) draw(s *stream) int32 {
	x := s.Float64() * float64(len(a.keep))
	i := int32(x)
	if x-float64(i) < a.keep[i] {
		return i
	}
	return a.other[i]
}

// A timedLaw is that of a clock with a memory.
type timedLaw struct {
	dist.Law
	table *table // nil where the law itself is as quick
	wears bool   // failures by it have a hazard that is known
}

// draw is a time from as-new to the ring.
func (l *timedLaw) draw(s *stream) float64 {
	if l.table != nil {
		return l.table.draw(s)
	}
	return l.Sample(s.Rand)
}

// drawAged is the rest of the time to the ring for a clock that has run for
// the time age and has not rung.
func drawAged(law dist.Law, age float64, s *stream) float64 {
	switch l := law.(type) {
	case dist.Exponential:
		return l.MeanTime * s.ExpFloat64()
	case dist.Fixed:
		return max(0, l.Time-age)
	}
	return max(0, law.SurvivalQuantile(s.positive()*law.Survival(age))-age)
}

// A table draws from a law by its quantiles: the time that is fallen short of,
// or outlived, with a uniform chance x of (0, 1/2].
//
// A bin holds the chances that share their exponent and the first five bits of
// their mantissa, and there the quantile is a cubic in the rest of the mantissa,
// which agrees with the law at the four Chebyshev points. It is made when it is
// first asked for. A bin in which it
// is off by more than tableError somewhere between asks the law, as does the last
// of the tails, one draw in a million.
type table struct {
	law    dist.Law
	short  [tableBins]*cubic // by the chance to fall short
	beyond [tableBins]*cubic // by the chance to outlive
}

// A cubic is its coefficients, the constant first, which is NaN where there is
// none.
type cubic [4]float64

const (
	tableBits    = 5 // of the mantissa
	tableOctaves = 20
	tableBins    = tableOctaves << tableBits
	tableLow     = 1.0 / 2 / (1 << tableOctaves) // the least chance
	tableError   = 1e-8                          // relative
	tableRest    = 52 - tableBits                // bits of the rest of the mantissa
)

// smooth says whether cubics follow the quantiles of a law nearly everywhere,
// and to draw from it in its own way is slow.
func smooth(law dist.Law) bool {
	interpolate := law.Family().Interpolate
	return interpolate != nil && interpolate(law.Parameters())
}

// chanceAt is the chance in a bin at the share s of its width.
func chanceAt(bin int, s float64) float64 {
	at := float64(bin&(1<<tableBits-1)) + s
	return math.Ldexp(tableLow*(1+at/(1<<tableBits)), bin>>tableBits)
}

// fit finds the cubic of a bin.
func fit(bin int, quantile func(float64) float64) *cubic {
	c, at := new(cubic), cubic{} // first of the Newton form, by divided differences
	for i := range c {
		at[i] = (1 - math.Cos((float64(i)+0.5)*math.Pi/4)) / 2
		c[i] = quantile(chanceAt(bin, at[i]))
	}
	for n := 1; n < 4; n++ {
		for i := 3; i >= n; i-- {
			c[i] = (c[i] - c[i-1]) / (at[i] - at[i-n])
		}
	}
	for n := 2; n >= 0; n-- {
		for i := n; i < 3; i++ {
			c[i] -= at[n] * c[i+1]
		}
	}
	for _, s := range [...]float64{0, at[0] / 2, (at[0] + at[1]) / 2, 0.5, (at[2] + at[3]) / 2, 1} {
		want := quantile(chanceAt(bin, s))
		if got := c.at(s); !(math.Abs(got-want) <= tableError*want) {
			c[0] = math.NaN()
		}
	}
	return c
}

func (c *cubic) at(s float64) float64 { return c[0] + s*(c[1]+s*(c[2]+s*c[3])) }

// draw is a time.
func (t *table) draw(s *stream) float64 {
	word := s.source.Uint64()
	const top = 1 << 53
	return t.time(float64(word>>11+1)/(2*top), word&1 == 0)
}

// time is the quantile of the chance x to fall short, or to outlive.
func (t *table) time(x float64, short bool) float64 {
	word := math.Float64bits(x)
	bin := word>>tableRest - math.Float64bits(tableLow)>>tableRest
	side := &t.beyond
	if short {
		side = &t.short
	}
	if bin < tableBins {
		if side[bin] == nil {
			side[bin] = fit(int(bin), t.quantile(short))
		}
		const unit = 1 << tableRest
		if time := side[bin].at(float64(word&(unit-1)) / unit); !math.IsNaN(time) {
			return time
		}
	}
	return t.quantile(short)(x)
}

func (t *table) quantile(short bool) func(float64) float64 {
	if short {
		return t.law.Quantile
	}
	return t.law.SurvivalQuantile
}
