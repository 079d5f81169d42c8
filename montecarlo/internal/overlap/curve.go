package overlap

import (
	"math"

	"nines/model/dist"
)

// points is the length of a curve. It is derived from the range: 0, and then 1 ms to centuries. The step of √2 was guessed.
const points = 88

// times holds the seconds of the points of a curve, and of one more.
var times = func() (all [points + 1]float64) {
	for k := 1; k < len(all); k++ {
		all[k] = 1e-3 * math.Exp2(float64(k-1)/2)
	}
	return all
}()

// A Curve holds, for a series of times t, the probability that something is down and stays down for at least t longer.
// Curves of independent things combine like unavailabilities.
type Curve [points]float64

// Add adds other, multiplied by factor, to c.
func (c *Curve) Add(other *Curve, factor float64) {
	for k := range c {
		c[k] += factor * other[k]
	}
}

// Unavailability returns the probability of being down.
func (c *Curve) Unavailability() float64 { return c[0] }

// Rate returns the outages per second, which is the slope of c at 0.
func (c *Curve) Rate() (rate float64) {
	for k := 1; k < points; k++ {
		if fall := c[0] - c[k]; fall > 1e-9*c[0] { // A guess: a smaller fall may be rounding.
			rate = max(rate, fall/times[k])
		}
	}
	return rate
}

// MedianLeft returns about the median time that an outage still lasts, seen from a random moment of downtime.
func (c *Curve) MedianLeft() float64 {
	k := 1
	for k < points && c[k] > c[0]/2 {
		k++
	}
	return times[k]
}

// Longest returns the share of time that the longest outages take, if only as many of them count as occur at the given
// rate. That is the minimum over t of c(t) + rate·t, because c(t) is the downtime beyond the first t seconds of each
// outage. The result is never above the unavailability, and falls to 0 with the rate.
func (c *Curve) Longest(rate float64) float64 {
	least := min(1, rate*times[points])
	for k := range c {
		least = min(least, c[k]+rate*times[k])
	}
	return least
}

// at returns the value of c at any time, by interpolating its logarithm.
func (c *Curve) at(t float64) float64 {
	if t <= times[1] {
		return c[0]
	}
	k := 1 + int(min(points, 2*math.Log2(t/times[1])))
	if k+1 >= points || c[k] == 0 {
		return 0
	}
	share := (t - times[k]) / (times[k+1] - times[k])
	if c[k+1] == 0 {
		return c[k] * max(0, 1-share)
	}
	return c[k] * math.Pow(c[k+1]/c[k], share)
}

// shifted returns c for outages that first lose the seconds tolerated. Those that are left gain the seconds prolonged.
func (c *Curve) shifted(tolerated, prolonged float64) (result Curve) {
	left := *c
	for k := 0; k < points && tolerated > 0; k++ {
		left[k] = c.at(times[k] + tolerated)
	}
	if prolonged == 0 {
		return left
	}
	rate := left.Rate()
	for k := range result {
		result[k] = min(1, left.at(times[k]-prolonged)+rate*max(0, prolonged-times[k]))
	}
	return result
}

// recoveryCurve returns the curve of something that fails at the given rate, and then needs the seconds wait and a
// repair.
func recoveryCurve(rate, wait float64, repair dist.Law) (c Curve) {
	// Integrate the survival function from the right, and then make the mean exact. The two cutoffs, beyond which
	// the function counts as 0 or 1, were guessed.
	mean := repair.Mean()
	last := wait + repair.SurvivalQuantile(1e-15)
	var sums Curve
	sum := 0.0
	for k := points - 1; k >= 0; k-- {
		from, to := times[k], min(last, times[k+1])
		if middle := (from+to)/2 - wait; from < to && middle < mean/1000 {
			sum += to - from
		} else if from < to {
			sum += (to - from) * repair.Survival(middle)
		}
		sums[k] = sum
	}
	if sum > 0 {
		c.Add(&sums, rate*(wait+mean)/sum)
	}
	return c
}

// Deep is the number of failures from which the layers of a curve do not tell them apart. It is derived: the trials
// of package sampling cover up to three.
const Deep = 4

// layers splits a curve by the number of failures that it takes, up to Deep. That number is the index of a layer, plus
// irregular if one of the failures is; see Layer.
type layers [2 * irregular]Curve

const irregular = Deep + 1

// layerOf returns the layer for the failures of two layers together.
func layerOf(a, b int) int { return min(a%irregular+b%irregular, Deep) + max(a, b)/irregular*irregular }

func (l *layers) add(other *layers, factor float64) {
	for i := range l {
		if other[i][0] > 0 {
			l[i].Add(&other[i], factor)
		}
	}
}

func (l *layers) unavailability() (sum float64) {
	for i := range l {
		sum += l[i][0]
	}
	return sum
}

func (l *layers) sum() (sum Curve) {
	for i := range l {
		if l[i][0] > 0 {
			sum.Add(&l[i], 1)
		}
	}
	return sum
}

// addProduct adds the case that a and b are both down.
func (l *layers) addProduct(a, b *layers) {
	for i := range a {
		for j := 0; j < len(b) && a[i][0] > 0; j++ {
			if b[j][0] == 0 {
				continue
			}
			to := &l[layerOf(i, j)]
			for k := 0; k < points && b[j][k] > 0; k++ {
				to[k] += a[i][k] * b[j][k]
			}
		}
	}
}

// exclude multiplies l by the complement of other.
func (l *layers) exclude(other *Curve) {
	for i := range l {
		for k := 0; k < points && l[i][k] > 0; k++ {
			l[i][k] *= max(0, 1-other[k])
		}
	}
}
