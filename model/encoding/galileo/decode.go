package galileo

import (
	"cmp"
	"slices"
	"unicode/utf8"

	"nines/model"
)

// hour is the unit of time in a file, in seconds.
const hour = 3600.0

// An event is a gate or a basic event of the fault tree.
//
// A fault tree describes failure, but a model describes success. Each event therefore becomes a node of the model
// that is up until the event occurs.
type event struct {
	name      string
	at        model.Pos
	gate      string   // the gate type, such as "or" or "vote"; "" for a basic event
	threshold int      // the number of failed inputs at which a vote gate fails
	inputs    []*event // the inputs of a gate
	triggers  []*event // the events that cause this one through an fdep (functional dependency) gate
	basic

	spareGates   []*event // the spare gates that have this event as an input
	ordinaryGate *event   // a gate other than a spare or fdep gate that has this event as an input, or nil
	needsStandby bool     // this spare gate becomes a model.Standby, because plain redundancy cannot express it
	domains      []*event // the triggers of this event that are modeled as failure domains around it

	part  model.Element // the component or domain of a basic event
	node  model.Element // the node that is up until the event occurs
	state buildState
}

// A buildState says how far the node of an event has been built.
type buildState uint8

const (
	notBuilt buildState = iota
	building
	built
)

// A decoder holds the state of one call to Decode.
type decoder struct {
	model.Problems
	file       string
	events     map[string]*event   // by name
	all        []*event            // in file order
	inputNames map[*event][]token  // the names of each gate's inputs
	top        token               // the name of the top event
	hasRepairs bool                // some basic event has a repair rate
	effects    map[*event][]*event // the events that each event can directly cause; built on first use
	steps      int                 // the number of events that isRedundantTrigger has visited so far
	cycles     map[*event]*cycle   // the cycle that each event belongs to, if any
	builder    model.Builder
}

// Decode converts a dynamic fault tree to a system. The file name is used in diagnostics. The mission
// time is in seconds, and 0 means one hour, which is one unit of the file's time. The system is nil if
// any diagnostic is an error.
func Decode(file string, text []byte, mission float64) (*model.System, []model.Diagnostic) {
	r := &decoder{file: file, events: map[string]*event{}, inputNames: map[*event][]token{}}
	if !utf8.Valid(text) {
		r.errorf("E121", model.Pos{File: file}, "Save it with UTF-8 encoding.", "The file is not UTF-8 text.")
		return nil, r.Diagnostics
	}
	for _, s := range splitStatements(r.scan(file, string(text))) {
		r.parseStatement(s)
	}
	r.resolve()
	if !r.Failed {
		r.analyzeSpares()
	}
	if r.Failed {
		return nil, r.Diagnostics
	}
	top := r.events[r.top.text]
	r.findCycles(top)
	works := r.buildNode(top, 0) // no gates are above the top event
	r.checkUnconnectedSpareGates()
	r.placeInDomains()
	if r.Failed {
		return nil, r.Diagnostics
	}
	r.builder.Mission = cmp.Or(mission, hour)
	r.builder.Report(top.name, works) // make this node the target, whose results are reported
	system, err := r.builder.System()
	if err != nil {
		r.errorf("E121", top.at, "", "The fault tree cannot be converted to a model: %v.", err)
	}
	return system, r.Diagnostics
}

// checkUnconnectedSpareGates reports an error for each spare gate that shares spares but is not below the top event.
// Such a gate is never built, so it could not compete for the shared spares. The top event must have been built.
func (r *decoder) checkUnconnectedSpareGates() {
	for _, g := range r.all {
		if g.needsStandby && g.state != built && slices.ContainsFunc(g.inputs, isShared) {
			r.errorf("E125", g.at, "Remove the gate, or connect it to the top event.",
				"%q is not connected to the top event, but it shares spares with other gates.", g.name)
		}
	}
}

// isBasic reports whether e is a basic event, as opposed to a gate.
func (e *event) isBasic() bool { return e.gate == "" }

// resolve links each gate to its inputs, converts the seq gates to cold spare gates, and links each dependent event
// of an fdep gate to its triggers. It reports an error for a missing top event, an undefined name, a gate without
// inputs, and an fdep that is the top event or an input. An fdep under an or gate is silently dropped from its inputs.
func (r *decoder) resolve() {
	if r.top.text == "" {
		r.errorf("E121", model.Pos{File: r.file}, "Add `toplevel \"NAME\";`.", "The file has no top event.")
		return
	}
	r.find(r.top) // reports an error if the top event is not defined
	for _, e := range r.all {
		r.resolveInputs(e)
	}
	if r.Failed {
		return
	}
	r.convertSequences()
	for _, e := range r.all {
		for _, below := range e.inputs {
			if e.gate != "fdep" && !e.isSpareGate() {
				below.ordinaryGate = e
			}
		}
	}
	if r.events[r.top.text].gate == "fdep" {
		r.errorf("E122", r.top.at, "Name another gate in `toplevel`.",
			"%q is an `fdep`, which has no output, so it cannot be the top event.", r.top.text)
	}
	r.addTriggers()
}

// resolveInputs looks up the names of the inputs of e, and appends those events to e.inputs. It reports an error for an
// undefined name, for an fdep as an input, and for a gate without inputs.
func (r *decoder) resolveInputs(e *event) {
	for _, name := range r.inputNames[e] {
		input := r.find(name)
		switch {
		case input == nil:
			// find has reported the error.
		case input.gate != "fdep":
			e.inputs = append(e.inputs, input)
		case e.gate == "or":
			// An fdep has no output. Files may list it under an or gate, but only to connect it to the tree.
		default:
			r.errorf("E122", name.at, "Remove it from the inputs. An `fdep` takes effect without being an input.",
				"%q is an `fdep`, which has no output, so it cannot be an input of %q.", name.text, e.name)
		}
	}
	if !e.isBasic() && len(e.inputs) == 0 && !r.Failed {
		r.errorf("E122", e.at, "List its inputs after the gate type.", "%q has no inputs.", e.name)
	}
}

// addTriggers adds the first input of each fdep gate to the triggers of its other inputs, the dependent
// events. It leaves out duplicates, and the triggers that isRedundantTrigger proves to have no effect on
// the top event. It reports an error if the tree has both an fdep gate and repairs, or if a dependent
// event is a gate.
func (r *decoder) addTriggers() {
	type dependency struct{ trigger, dependent *event }
	known := map[dependency]bool{}
	for _, e := range r.all {
		if e.gate != "fdep" {
			continue
		}
		if r.hasRepairs {
			r.errorf("E124", e.at, "Remove the repair rates to calculate the unreliability without repairs.",
				"%q is an `fdep`, which is not supported in a tree with repairs. "+
					"The format does not define whether dependent events recover with their trigger.", e.name)
			return
		}
		trigger := e.inputs[0]
		for _, d := range e.inputs[1:] {
			if !d.isBasic() {
				r.errorf("E124", e.at, "Combine the trigger and that gate with an `or` gate instead.",
					"%q has the gate %q as a dependent event, but only basic events are supported there.",
					e.name, d.name)
				continue
			}
			pair := dependency{trigger: trigger, dependent: d}
			if !known[pair] && !r.isRedundantTrigger(trigger, d) {
				known[pair] = true
				d.triggers = append(d.triggers, trigger)
			}
		}
	}
}

// find returns the event with the given name. If there is none, it reports an error and returns nil.
func (r *decoder) find(name token) *event {
	e := r.events[name.text]
	if e == nil && !r.Full() { // Full means that the limit on errors is reached
		const maxCandidates = 1000 // for the spelling suggestion
		var names []string
		for _, e := range r.all[:min(len(r.all), maxCandidates)] {
			names = append(names, e.name)
		}
		help := "Define it as a gate or a basic event."
		if near := model.Nearest(name.text, names); near != "" {
			help = "Did you mean " + near + "?"
		}
		r.errorf("E122", name.at, help, "%q is not defined.", name.text)
	}
	return e
}

// buildNode returns the node that is up until e or one of its triggers occurs, and builds it on the first call. The
// events of a cycle in r.cycles share one node. The depth is the number of gates above e. It reports an error if e
// depends on itself in any other way, or is nested too deeply.
func (r *decoder) buildNode(e *event, depth int) model.Element {
	switch {
	case e.state == built || r.Failed:
		return e.node
	case r.cycles[e] != nil && e.state == notBuilt:
		r.buildCycle(r.cycles[e], depth)
		return e.node
	case e.state == building:
		r.errorf("E122", e.at, "Remove an input to break the cycle.", "%q depends on itself.", e.name)
		return e.node
	case depth > maxDepth:
		r.errorf("E121", e.at, "Merge nested gates of the same type.",
			"Gates are nested more than %d levels deep.", maxDepth)
		return e.node
	}
	e.state = building
	switch {
	case e.isBasic():
		e.node = r.partOf(e)
	case e.needsStandby:
		e.node = r.buildStandby(e)
	default:
		e.node = r.buildStaticGate(e, depth)
	}
	if len(e.triggers) > 0 {
		// The event has not occurred as long as its own node and all its triggers are up.
		all := []model.Element{e.node}
		for _, t := range e.triggers {
			all = append(all, r.buildNode(t, depth+1))
		}
		e.node = r.builder.Series(all...)
	}
	e.state = built
	return e.node
}

// buildStandby builds and returns the standby group for the spare gate e. Its members are the inputs of e, with the
// primary first. Idle spares fail at their normal rate times the dormancy factor of the first spare.
func (r *decoder) buildStandby(e *event) model.Element {
	members := make([]model.Element, len(e.inputs))
	for i, m := range e.inputs {
		members[i] = r.partOf(m)
	}
	name := e.name
	if e == r.events[r.top.text] { // the target already has this name
		name += ".spares"
	}
	// All spares have the same dormancy factor, which scales their failure rate while they are idle.
	firstSpare := e.inputs[1]
	waiting := &model.Waiting{Rate: firstSpare.dormancy}
	return r.builder.Gate(model.Node{Kind: model.Standby, Name: name, Pos: e.at, Waiting: waiting}, members...)
}

// buildStaticGate builds the nodes of the inputs of the gate e, and returns a node that is up until e fails. An "or"
// gate needs all inputs up, and a vote gate needs fewer than e.threshold down. An "and" gate, or a spare gate that
// needs no standby group, needs one input up. The depth is the number of gates above e.
func (r *decoder) buildStaticGate(e *event, depth int) model.Element {
	inputs := make([]model.Element, len(e.inputs))
	for i, input := range e.inputs {
		inputs[i] = r.buildNode(input, depth+1)
	}
	switch e.gate {
	case "or":
		return r.builder.Series(inputs...)
	case "vote":
		// The gate is up while fewer than threshold inputs have failed.
		return r.builder.AtLeast(len(inputs)-e.threshold+1, inputs...)
	}
	return r.builder.AtLeast(1, inputs...) // an and gate is up while any input is
}

// placeInDomains puts each dependent event into the failure domains of its triggers. A component can be
// directly in only one domain, so several triggers are nested, and the one with the most dependent
// events is outermost. It reports an error if the triggers cannot be nested.
//
// For example, if the trigger "power" takes down A and B, and "fan" takes down only A, then the domain "power" contains
// B and the domain "fan", which contains A.
func (r *decoder) placeInDomains() {
	dependents := map[*event]int{}
	for _, e := range r.all {
		for _, trigger := range e.domains {
			dependents[trigger]++
		}
	}
	outermostFirst := func(a, b *event) int {
		return cmp.Or(
			cmp.Compare(dependents[b], dependents[a]),
			// On a tie, a trigger that the tree also uses directly goes first, because it cannot be nested (see
			// below). Only such a trigger has the state built, which is the largest buildState.
			cmp.Compare(b.state, a.state),
			cmp.Compare(a.at.Line, b.at.Line),
			cmp.Compare(a.at.Column, b.at.Column),
		)
	}

	parents := map[*event]*event{} // the enclosing domain of each placed domain, or nil
	for _, e := range r.all {
		slices.SortStableFunc(e.domains, outermostFirst)
		var outer *event
		for _, trigger := range e.domains {
			parent, placed := parents[trigger]
			placedElsewhere := placed && parent != outer
			// A trigger that the tree also uses directly cannot be nested. It would then fail with the outer
			// domain, which would change the tree's result.
			usedInTree := outer != nil && trigger.state == built
			if placedElsewhere || usedInTree {
				r.errorf("E125", e.at, "Combine the triggers into one event with the same dependent events.",
					"%q depends on %q and on other triggers whose dependent events only partly overlap, "+
						"which is not supported.", e.name, trigger.name)
				return
			}
			if !placed && outer != nil {
				r.builder.Place(r.partOf(outer), r.partOf(trigger))
			}
			parents[trigger] = outer
			outer = trigger
		}
		if outer != nil {
			r.builder.Place(r.partOf(outer), r.partOf(e))
		}
	}
}
