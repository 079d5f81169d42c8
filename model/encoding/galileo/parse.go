package galileo

import (
	"regexp"
	"strconv"
	"strings"
	"sync"
)

// unsupportedGates maps each gate type that a model cannot express to advice on how to replace it.
var unsupportedGates = map[string]string{
	"pand":  "Replace it with `and` to get an upper bound on the failure probability.",
	"por":   "Replace it with its first input to get an upper bound on the failure probability.",
	"mutex": "Remove it, which usually gives an upper bound on the failure probability.",
	"pdep":  "Replace it with `fdep` to get an upper bound on the failure probability.",
	"insp":  "Give the events a repair rate instead, such as `repair=0.1`.",
}

// votePattern matches the two spellings of a vote gate. For "2of3", groups 1 and 2 capture the threshold and the
// number of inputs. For "vot2", group 3 captures the threshold.
var votePattern = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`^(?:(\d{1,7})of(\d{1,7})|vot(\d{1,7}))$`)
})

// unsupportedPattern matches the unsupportedGates and their variants, such as "pand-excl" and "2insp4". Group 1
// captures the gate type with any number before it, and group 2 captures the suffix of the variant.
var unsupportedPattern = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`^(pand|por|mutex|pdep|\d*insp)([-<\d].*)?$`)
})

// gateKind returns the type of gate that word names, in lower case and without parameters. For example,
// it returns "vote" for "2of3". The boolean is false if word is not a gate type.
func gateKind(word string) (kind string, ok bool) {
	word = strings.ToLower(word)
	switch word {
	case "or", "and", "csp", "wsp", "hsp", "spare", "fdep", "seq":
		return word, true
	}
	if votePattern().MatchString(word) {
		return "vote", true
	}
	if m := unsupportedPattern().FindStringSubmatch(word); m != nil {
		return strings.TrimLeft(m[1], "0123456789"), true // "2insp" becomes "insp"
	}
	return "", false
}

// parseStatement reads the tokens of one statement, which names the top event or defines an event. It
// reports an error if the statement is invalid.
func (r *decoder) parseStatement(s []token) {
	name := s[0]
	switch {
	case name.is("toplevel"):
		if len(s) != 2 || r.top.text != "" {
			r.errorf("E121", name.at, "Write `toplevel \"NAME\";` once.", "The file must name exactly one top event.")
			return
		}
		r.top = s[1]
	case name.is("param") && len(s) == 2:
		r.errorf("E121", name.at, "Replace each use of the parameter with a number.",
			"Symbolic parameters are not supported.")
	case name.text == "" || name.is("="):
		r.errorf("E121", name.at, "", "This statement must begin with the name of an event.")
	case len(s) == 1 || s[1].quoted:
		r.errorf("E121", name.at,
			"After the name, write a gate such as `and \"A\" \"B\"`, or a failure rate such as `lambda=0.001`.",
			"%q has neither a gate type nor attributes.", name.text)
	default:
		r.parseEvent(name, s[1:])
	}
}

// parseEvent defines the event with the given name. The body is either a gate type followed by the
// names of the inputs, or the attributes of a basic event. It reports a duplicate name, an unsupported
// gate type, and an invalid body.
func (r *decoder) parseEvent(name token, body []token) {
	e := &event{name: name.text, at: name.at, basic: basic{dormancy: noDormancy}}
	if first := r.events[e.name]; first != nil {
		r.errorf("E122", name.at, "Rename or remove one of the two.",
			"%q is already defined on line %d.", e.name, first.at.Line)
		return
	}
	r.events[e.name] = e
	r.all = append(r.all, e)

	kind, isGate := gateKind(body[0].text)
	if !isGate {
		r.parseAttributes(e, body)
		return
	}
	if help, unsupported := unsupportedGates[kind]; unsupported {
		r.errorf("E124", body[0].at, help, "%q has the gate type `%s`, which is not supported.", e.name, kind)
		return
	}
	inputs := body[1:]
	e.gate = kind
	r.inputNames[e] = inputs
	if kind == "vote" {
		r.parseThreshold(e, body[0], len(inputs))
	}
	if kind == "fdep" && len(inputs) < 2 {
		r.errorf("E122", name.at, "Write it like `fdep \"TRIGGER\" \"DEPENDENT\"`.",
			"%q needs a trigger and at least one dependent event.", e.name)
	}
}

// parseThreshold sets the threshold of the vote gate e from its type, such as "2of3". It reports an
// error if the type does not agree with the number of inputs.
func (r *decoder) parseThreshold(e *event, gateType token, inputs int) {
	m := votePattern().FindStringSubmatch(strings.ToLower(gateType.text))
	threshold, outOf, votThreshold := m[1], m[2], m[3]
	declared := inputs      // the number of inputs according to the gate type
	if votThreshold != "" { // "vot2" does not declare the number of inputs
		e.threshold, _ = strconv.Atoi(votThreshold)
	} else { // "2of3"
		e.threshold, _ = strconv.Atoi(threshold)
		declared, _ = strconv.Atoi(outOf)
	}
	if declared != inputs {
		r.errorf("E122", gateType.at, "Correct the gate type or the list of inputs.",
			"%q is a %s gate, but its number of inputs is %d.", e.name, gateType.text, inputs)
	} else if e.threshold < 1 || e.threshold > inputs {
		r.errorf("E122", gateType.at, "Use a threshold between 1 and the number of inputs.",
			"%q has an impossible threshold: %d failures out of %d.", e.name, e.threshold, inputs)
	}
}
