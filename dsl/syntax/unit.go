package syntax

import "math/big"

// A Unit is a unit of the language and what one of it is worth in base units:
// seconds, requests, 1.
type Unit struct {
	Name           string
	num, den       int64
	Time, Requests int // powers of the base units
}

// Worth returns the value of one, exactly.
func (u Unit) Worth() *big.Rat { return big.NewRat(u.num, u.den) }

const day = 24 * 3600

// Units lists the units, durations in the order of their length. A month is a
// twelfth of a year and a year has 365 days. `nines`, which is no factor, is not
// among them.
var Units = []Unit{
	{"ns", 1, 1e9, 1, 0},
	{"us", 1, 1e6, 1, 0},
	{"ms", 1, 1e3, 1, 0},
	{"s", 1, 1, 1, 0},
	{"m", 60, 1, 1, 0},
	{"h", 3600, 1, 1, 0},
	{"d", day, 1, 1, 0},
	{"w", 7 * day, 1, 1, 0},
	{"mo", 365 * day, 12, 1, 0},
	{"y", 365 * day, 1, 1, 0},
	{"%", 1, 100, 0, 0},
	{"FIT", 1, 1e9 * 3600, -1, 0},
	{"rps", 1, 1, -1, 1},
}

// MaxExponent bounds the power of ten of a number.
const MaxExponent = 300

// durations are the units of time.
var durations = func() []string {
	var names []string
	for _, u := range Units {
		if u.Time == 1 {
			names = append(names, u.Name)
		}
	}
	return names
}()
