package openpsa

import (
	"bytes"
	"fmt"
)

// A formula is a Boolean expression in an exported fault tree. It is true when something has failed.
//
// The constructors in this file keep to what the fault tree tool SCRAM 0.16 accepts. An "and" or an "or"
// has at least two distinct arguments. An "atleast" has more arguments than its minimum. A constant never
// appears as an argument.
type formula struct {
	op   string // "or", "and", "not", "atleast", "gate", "basic-event" or "constant"
	name string // the name of a gate or basic event, or "true" or "false" for a constant
	min  int    // the minimum of an atleast
	args []formula
}

// These are the constant formulas.
var (
	never  = formula{op: "constant", name: "false"}
	always = formula{op: "constant", name: "true"}
)

// isCompound reports whether f has a connective and arguments. Otherwise it is a gate, a basic event or a constant.
func (f formula) isCompound() bool { return f.name == "" }

// key returns a string that identifies a gate, a basic event or a constant. It returns "" for a compound formula.
func (f formula) key() string {
	if f.isCompound() {
		return ""
	}
	return f.op + " " + f.name
}

// is reports whether f is the same gate, basic event or constant as g, which must be one of these.
func (f formula) is(g formula) bool { return f.key() == g.key() }

// collectNames adds to set the names of the gates, events and constants that appear anywhere in f. It does not look
// into the definitions of those gates. A compound formula, such as an "and", has the name "", which is added too.
func (f formula) collectNames(set map[string]bool) {
	set[f.name] = true
	for _, arg := range f.args {
		arg.collectNames(set)
	}
}

// write appends f to b as XML, with one tag per line and each line starting with indent.
func (f formula) write(b *bytes.Buffer, indent string) {
	switch f.op {
	case "gate", "basic-event":
		fmt.Fprintf(b, "%s<%s name=%q/>\n", indent, f.op, f.name)
		return
	case "constant":
		fmt.Fprintf(b, "%s<constant value=%q/>\n", indent, f.name)
		return
	case "atleast":
		fmt.Fprintf(b, "%s<atleast min=\"%d\">\n", indent, f.min)
	default:
		fmt.Fprintf(b, "%s<%s>\n", indent, f.op)
	}
	for _, arg := range f.args {
		arg.write(b, indent+"  ")
	}
	fmt.Fprintf(b, "%s</%s>\n", indent, f.op)
}

// distinct returns a copy of args without repeated gates, basic events and constants. It keeps all
// compound formulas.
func distinct(args []formula) []formula {
	seen := map[string]bool{}
	kept := make([]formula, 0, len(args))
	for _, f := range args {
		if f.isCompound() || !seen[f.key()] {
			seen[f.key()] = true
			kept = append(kept, f)
		}
	}
	return kept
}

// or returns the simplified formula that is true if any of args is true.
func or(args ...formula) formula { return atLeastOf(1, distinct(args)) }

// and returns the simplified formula that is true if all of args are true.
func and(args ...formula) formula {
	args = distinct(args)
	return atLeastOf(len(args), args)
}

// negation returns the simplified formula that is true if f is false.
func negation(f formula) formula {
	switch {
	case f.is(never):
		return always
	case f.is(always):
		return never
	case f.op == "not":
		return f.args[0]
	}
	return formula{op: "not", args: []formula{f}}
}

// atLeastOf returns the simplest formula that is true if at least k of args are true. The arguments must
// be distinct.
func atLeastOf(k int, args []formula) formula {
	var variable []formula // the arguments that are not constants
	for _, f := range args {
		switch {
		case f.is(always):
			k--
		case !f.is(never):
			variable = append(variable, f)
		}
	}
	switch n := len(variable); {
	case k <= 0:
		return always
	case k > n:
		return never
	case n == 1:
		return variable[0]
	case k == 1:
		return formula{op: "or", args: variable}
	case k == n:
		return formula{op: "and", args: variable}
	}
	return formula{op: "atleast", min: k, args: variable}
}
