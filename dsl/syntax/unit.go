package syntax

import "math/big"

// A Unit is a unit of measurement in the language. The base units are the second and the request.
type Unit struct {
	Name           string
	num, den       int64 // the unit equals num/den base units
	Time, Requests int   // the exponents of the base units; for example, requests per second has -1 and 1
}

// Worth returns the exact size of u in the base units, which are the second and the request. It is 3600 for "h".
func (u Unit) Worth() *big.Rat { return big.NewRat(u.num, u.den) }

// secondsPerDay is the length of a day in seconds.
const secondsPerDay = 24 * 3600

// Units lists the units, starting with the units of time from the shortest to the longest. A year has
// 365 days, and a month is a twelfth of a year. "nines" is not listed, because it is not a scale factor.
var Units = []Unit{
	{Name: "ns", num: 1, den: 1e9, Time: 1},
	{Name: "us", num: 1, den: 1e6, Time: 1},
	{Name: "ms", num: 1, den: 1e3, Time: 1},
	{Name: "s", num: 1, den: 1, Time: 1},
	{Name: "m", num: 60, den: 1, Time: 1},
	{Name: "h", num: 3600, den: 1, Time: 1},
	{Name: "d", num: secondsPerDay, den: 1, Time: 1},
	{Name: "w", num: 7 * secondsPerDay, den: 1, Time: 1},
	{Name: "mo", num: 365 * secondsPerDay, den: 12, Time: 1},
	{Name: "y", num: 365 * secondsPerDay, den: 1, Time: 1},
	{Name: "%", num: 1, den: 100},
	{Name: "FIT", num: 1, den: 1e9 * 3600, Time: -1}, // failures per billion hours
	{Name: "rps", num: 1, den: 1, Time: -1, Requests: 1},
}

// MaxExponent is the largest supported power of ten in a number.
const MaxExponent = 300

// timeUnits lists the names of the units of time, from the shortest to the longest.
var timeUnits = func() []string {
	var names []string
	for _, u := range Units {
		if u.Time == 1 { // a duration
			names = append(names, u.Name)
		}
	}
	return names
}()
