package galileo

import (
	"math"
	"slices"
	"strconv"
	"strings"

	"nines/model"
	"nines/model/dist"
)

// basic holds the attributes of a basic event.
type basic struct {
	failure       dist.Law // the time to failure; nil if the event has no failure rate
	repair        dist.Law // the time to repair; nil if the failure is permanent
	failedAtStart float64  // the probability of being failed from the start
	dormancy      float64  // the dormancy factor, which scales an idle spare's failure rate; from 0 to 1, or noDormancy
	isDomain      bool     // the event becomes a failure domain, which takes down the components in it
}

// noDormancy is the value of basic.dormancy if the file gives none.
const noDormancy = -1

// failureAttributes are the attributes that define when a basic event occurs.
var failureAttributes = []string{"lambda", "phases", "rate", "shape", "mean", "stddev", "prob"}

// otherAttributes are the remaining attributes of a basic event. The last three are accepted only with the values
// that have no effect: cov=1, res=0 and repl=1.
var otherAttributes = []string{"dorm", "repair", "mu", "cov", "res", "repl"}

// parseAttributes reads a list of NAME=VALUE attributes into the basic event e. It reports an error for an unknown or
// repeated attribute, and for a value that is out of range or not supported. Only if all attributes are valid does it
// set the failure and repair distributions of e.
func (r *decoder) parseAttributes(e *event, list []token) {
	values := map[string]float64{}
	before := len(r.Diagnostics)
	const tokensPerAttribute = 3 // the name, "=" and the value
	for attribute := range slices.Chunk(list, tokensPerAttribute) {
		if len(attribute) < tokensPerAttribute || attribute[0].quoted || !attribute[1].is("=") {
			r.errorf("E121", attribute[0].at,
				"Write a gate type such as `and`, `or`, `2of3` or `wsp`, or an attribute such as `lambda=0.001`.",
				"%q is neither a gate type nor an attribute with a value.", attribute[0].text)
			return
		}
		key, number := attribute[0], attribute[2]
		values[strings.ToLower(key.text)] = r.parseAttribute(e, key, number, values)
	}
	if len(r.Diagnostics) > before { // some attribute was invalid
		return
	}
	if problem, help := r.setDistributions(e, values); problem != "" {
		r.errorf("E123", e.at, help, "%q %s.", e.name, problem)
	}
}

// parseAttribute returns the value of the attribute key=number of the basic event e, and reports an error if the
// attribute is invalid. earlier holds the attributes before it, by name. A valid "dorm" is also stored in e.
func (r *decoder) parseAttribute(e *event, key, number token, earlier map[string]float64) float64 {
	name := strings.ToLower(key.text)
	value, err := strconv.ParseFloat(number.text, 64)
	finite := err == nil && !math.IsInf(value, 0) && !math.IsNaN(value)
	validSign := value >= 0 || name == "mean" // "mean" is the mean of a logarithm, so it can be negative
	_, twice := earlier[name]
	switch {
	case !slices.Contains(failureAttributes, name) && !slices.Contains(otherAttributes, name):
		r.errorf("E123", key.at,
			"Remove it, or use a supported attribute such as `lambda`, `prob`, `dorm` or `repair`.",
			"The attribute `%s` is not supported.", name)
	case twice:
		r.errorf("E123", key.at, "Remove one of them.", "%q has two values for `%s`.", e.name, name)
	case !finite || !validSign:
		r.errorf("E123", number.at, "",
			"`%s` of %q must be a number that is 0 or more, but it is %q.", name, e.name, number.text)
	case name == "prob" && value > 1:
		r.errorf("E123", number.at, "", "`%s` of %q must be at most 1, but it is %s.", name, e.name, number.text)
	case name == "cov" && value != 1:
		r.errorf("E123", key.at, "Model the uncovered failures as a separate event that causes the top event.",
			"%q has a coverage factor (`cov`), which is not supported.", e.name)
	case name == "res" && value != 0:
		r.errorf("E123", key.at, "Remove `res`, and lower `lambda` to leave out the transient failures.",
			"%q has a restoration factor (`res`), which is not supported.", e.name)
	case name == "repl" && value != 1:
		r.errorf("E123", key.at, "Write a separate event for each replica.",
			"%q has a replication count (`repl`), which is not supported.", e.name)
	case name == "dorm":
		e.dormancy = value
	}
	return value
}

// maxPhases limits the number of phases of an Erlang distribution.
const maxPhases = 1000

// setDistributions sets the failure and repair distributions of e from its attributes v, whose unit of time is the
// hour. The attributes that are present choose the time to failure:
//
//	lambda           exponential; a lambda of 0 never fails
//	lambda, phases   Erlang
//	rate, shape      Weibull
//	mean, stddev     lognormal
//	prob             none; it only sets e.failedAtStart
//
// A repair rate gives an exponential repair, and sets r.hasRepairs. If the attributes are invalid, setDistributions
// returns the problem and a way to fix it. Otherwise both results are "".
func (r *decoder) setDistributions(e *event, v map[string]float64) (problem, help string) {
	var given []string
	for _, name := range failureAttributes {
		if _, ok := v[name]; ok {
			given = append(given, name)
		}
	}
	var err error
	// The file gives rates per hour, and package dist takes times in seconds.
	switch form := strings.Join(given, " "); {
	case form == "prob":
		e.failedAtStart = v["prob"]
	case (form == "lambda" || form == "lambda phases") && v["lambda"] == 0:
		// The event never occurs.
	case form == "lambda":
		e.failure, err = dist.NewExponential(hour / v["lambda"])
	case form == "lambda phases" && v["phases"] <= maxPhases:
		phases := v["phases"]
		if phases != math.Trunc(phases) {
			return "has a fractional number of phases", "Set `phases` to a whole number."
		}
		mean := phases * hour / v["lambda"] // lambda is the rate of each phase
		e.failure, err = dist.NewErlang(int(phases), mean)
	case form == "rate shape":
		e.failure, err = dist.NewWeibull(v["shape"], v["rate"]*hour) // despite its name, "rate" is the scale
	case form == "mean stddev":
		e.failure, err = dist.NewLognormal(math.Exp(v["mean"])*hour, v["stddev"]) // exp(mean) is the median
	default:
		return "has no supported failure distribution (its parameters are [" + form + "])",
			"Give it `lambda` (with up to 1000 `phases`), `rate` and `shape`, `mean` and `stddev`, or `prob`."
	}
	if err != nil {
		return "has an invalid failure distribution: " + err.Error(), ""
	}
	if v["repair"] > 0 && v["mu"] > 0 {
		return "has two repair rates", "Remove `repair` or `mu`, which mean the same."
	}
	if rate := v["repair"] + v["mu"]; rate > 0 { // these are two names for the repair rate
		if e.failure == nil {
			return "has a repair rate but no failure rate", "Give it a `lambda` above 0, or remove the repair rate."
		}
		r.hasRepairs = true
		e.repair, err = dist.NewExponential(hour / rate)
		if err != nil {
			return "has an invalid repair rate: " + err.Error(), ""
		}
	}
	return "", ""
}

// hasAgeDependentRate reports whether b has a time to failure that is not exponential. For such an event, the
// format does not define the meaning of a dormancy factor between 0 and 1.
func (b *basic) hasAgeDependentRate() bool {
	return b.failure != nil && !dist.Memoryless(b.failure)
}

// partOf returns the element of the model for the basic event e, and creates it on the first call. If e.isDomain is
// set, that is a failure domain. If e has a fixed probability, it is a static component, whose state never changes.
// Otherwise it is a component with the failure and repair distributions of e.
func (r *decoder) partOf(e *event) model.Element {
	if created := e.part != (model.Element{}); created {
		return e.part
	}
	var modes []model.Mode
	if e.failure != nil {
		modes = append(modes, model.Mode{Every: e.failure, Repair: e.repair, Pos: e.at})
	}
	switch {
	case e.isDomain:
		e.part = r.builder.Domain(e.name, modes...)
	case e.failedAtStart > 0:
		availability := model.Prob{P: 1 - e.failedAtStart, Q: e.failedAtStart} // up with P, down with Q
		e.part = r.builder.Static(e.name, availability)
	default:
		e.part = r.builder.Component(e.name, modes...)
	}
	return e.part
}
