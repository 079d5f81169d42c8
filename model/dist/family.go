package dist

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
)

// Families is the table of laws, in the order of the language's reference. Its
// reader, its writer, its help and its lists of words loop over it: to add a
// law, write its file and name its family here.
var Families = []*Family{
	exponential, fixed, uniform, triangular, weibull, normal, lognormal, gamma, erlang, hyperexponential, empirical,
}

// A Family says all that is known of a law beside its functions.
type Family struct {
	Name       string
	About      string // describes the distribution in the manual and in editors
	Forms      []Form // ways to give the parameters, the last by Law.Parameters
	Continuity Continuity
	Shifted    *Family // the same laws after a failure-free time, nil for none
	// Interpolate reports for which parameters sampling from a table of quantiles would pay; nil: for none.
	//
	// Deprecated: no engine samples from such tables.
	Interpolate func(parameters []float64) bool

	breaks func(parameters []float64) []float64 // nil: as Breaks says
}

// A Form is one way to give the parameters of a law.
type Form struct {
	Parameters []Parameter
	law        func(values []float64) (Law, error) // of values that Family.New has checked by their Kind
}

// A Parameter is an argument as a model writes it.
type Parameter struct {
	Label string // "" for one that is known by its place
	Kind  Kind
}

// Kind is what stands for a parameter.
type Kind int

const (
	Number   Kind = iota // above 0
	Count                // 1, 2, 3, ...
	Duration             // s, above 0
	Time                 // s, 0 or more, and not before the parameter before
	Branches             // any number of probabilities, each with a duration: two values each
	Samples              // a file of times: any number of values
)

// Continuity tells how smooth the distribution function of a law is.
type Continuity int

const (
	Smooth   Continuity = iota // from the shortest time on
	Kinked                     // the density jumps or bends at the parameters
	Discrete                   // no density: each of the parameters is an atom, equally likely
)

var (
	shape  = Parameter{"shape", Number}
	scale  = Parameter{"scale", Duration}
	mean   = Parameter{"mean", Duration}
	median = Parameter{"median", Duration}
	after  = Parameter{"after", Time}
	time   = Parameter{"", Time}
)

// New returns the law of the given form and values, one for each parameter, or
// says what is wrong with them.
func (f *Family) New(form int, values ...float64) (Law, error) {
	last := 0.0
	for i, p := range f.Forms[form].Parameters {
		switch p.Kind {
		case Count:
			if v := values[i]; v != math.Trunc(v) {
				return nil, fmt.Errorf("%s needs a whole number, not %g", f.Name, v)
			}
		case Number, Duration:
			if v := values[i]; !(v > 0 && v <= math.MaxFloat64) {
				return nil, fmt.Errorf("the %s %s must be a finite number above 0, not %g", f.Name, p.Label, v)
			}
		case Time:
			if v := values[i]; !(v >= last && v <= math.MaxFloat64) {
				return nil, fmt.Errorf("the times of %s must be finite and in increasing order, but %g s comes after %g s", f.Name, v, last)
			}
			last = values[i]
		}
	}
	l, err := f.Forms[form].law(values)
	if err != nil {
		return nil, err
	}
	if m := l.Mean(); !(m > 0 || f.Continuity != Smooth) || math.IsInf(m, 1) {
		return nil, errors.New("its parameters are so extreme that its mean cannot be represented")
	}
	return l, nil
}

// Lookup returns the family of that name, nil if there is none.
func Lookup(name string) *Family {
	for _, f := range Families {
		if f.Name == name {
			return f
		}
	}
	return nil
}

// Words returns the names of the laws and the labels of their parameters.
func Words() (names, labels []string) {
	for _, f := range Families {
		names = append(names, f.Name)
		forms := f.Forms
		if f.Shifted != nil {
			forms = slices.Concat(forms, f.Shifted.Forms)
		}
		for _, form := range forms {
			for _, p := range form.Parameters {
				if p.Label != "" && !slices.Contains(labels, p.Label) {
					labels = append(labels, p.Label)
				}
			}
		}
	}
	return names, labels
}

// Usage shows how a model writes the law: D is a duration, N a number and P a
// probability.
func (f *Family) Usage() string {
	var usages []string
	for i, form := range f.Forms {
		first := form.Parameters[0]
		alike := func(other Form) bool { return other.Parameters[0] == first }
		if slices.ContainsFunc(f.Forms[:i], alike) {
			continue
		}
		var arguments []string
		for j := range form.Parameters {
			var ways []string
			for _, other := range f.Forms[i:] {
				if alike(other) && !slices.Contains(ways, other.Parameters[j].usage()) {
					ways = append(ways, other.Parameters[j].usage())
				}
			}
			arguments = append(arguments, strings.Join(ways, " or "))
		}
		usage := strings.Join(arguments, ", ")
		if f.Shifted != nil {
			usage += " [, " + after.usage() + "]"
		}
		usages = append(usages, f.Name+"("+usage+")")
	}
	return strings.Join(usages, " or ")
}

func (p Parameter) usage() string {
	return strings.TrimSpace(p.Label + " " + [...]string{"N", "N", "D", "D", "P: D, P: D, ...", `"file.csv"`}[p.Kind])
}

// Breaks returns the times that Integrate should know of an integrand made of
// l, unordered: atoms, kinks and ends of the support, or where l is smooth its
// quantiles from the one far tail through the bulk to the other. An empirical
// law has one for each sample.
func Breaks(l Law) []float64 {
	f := l.Family()
	switch {
	case f.breaks != nil:
		return f.breaks(l.Parameters())
	case f.Continuity != Smooth:
		return l.Parameters()
	}
	all := []float64{l.Quantile(0)}
	for _, p := range [...]float64{1e-300, 1e-100, 1e-30, 1e-10, 1e-3, 0.25} {
		all = append(all, l.Quantile(p), l.SurvivalQuantile(p))
	}
	return all
}

// Kinks returns the times at which the density of l may jump or bend, or atoms.
func Kinks(l Law) []float64 {
	if l.Family().Continuity == Smooth {
		return []float64{l.Quantile(0)}
	}
	return l.Parameters()
}

// allBreaks joins the breaks of several laws.
func allBreaks(laws []Law) []float64 {
	var all []float64
	for _, l := range laws {
		all = append(all, Breaks(l)...)
	}
	return all
}
