// Package dsl turns the text of a model file into a *model.System: names
// resolved, groups unrolled, quantities in base units, everything checked.
// Package dsl/write goes the other way. What is loaded is for analytic.Evaluate,
// which calculates, and for montecarlo.Simulate, which simulates.
//
// The language reference is in docs/language. The grammar
// is in dsl/syntax; this package gives it meaning. Nothing stops at the first
// mistake: each statement is checked by itself, a name whose declaration
// failed still counts as known, and all diagnostics come back in one list.
//
// What cannot be read is reported and left at its zero value (a law that is nil,
// a quantity without a value, a number 0), which those who use it leave alone. A
// system in which there is such a thing is never given away.
package dsl

import (
	"context"
	"regexp"
	"slices"
	"sync"

	"nines/dsl/syntax"
	"nines/model"
	"nines/model/dist"
)

// Options say how a file is to be read. The zero value reads it as written.
type Options struct {
	Set      map[string]string // values of params, over those of the file
	Scenario string            // the scenario to apply; "" for none

	// Quantiles give params with a range other values than those of the file: that which so large a
	// share of what they may be lies below. The names are those of model.Param.Declared.
	Quantiles map[string]float64

	Context context.Context // when it ends, so does the loading, without a system; nil: it never does

	// Open reads a file that another one names, by `use` or empirical(...); nil: there
	// are none. The name starts at the folder of the file from, which is named as in
	// Parse and File.
	Open func(from, name string) (File, error)

	verifying bool // the text is loaded to verify a suggested edit
}

// A File is a text and its name in positions, which is the same for the same
// file.
type File struct {
	Name string
	Text []byte
}

// A Source is a text that was parsed once and may be loaded several times, with
// other values of its params, also at once.
type Source struct {
	name string
	text []byte
	file *syntax.File
	errs []syntax.Error

	reading sync.Mutex
	used    map[string]*Source // the files that it uses, by what it calls them
}

// Parse parses src, which is called name in positions.
func Parse(name string, src []byte) *Source {
	file, errs := syntax.Parse(name, src)
	return &Source{name: name, text: src, file: file, errs: errs}
}

// Load is Source.Load of what is parsed for this once.
func Load(name string, src []byte, opts Options) (*model.System, []model.Diagnostic) {
	return Parse(name, src).Load(opts)
}

// builder makes the System of a file.
type builder struct {
	*evaluator
	sys            *model.System
	root           *space
	statements     []scopedStatement
	outside        []*syntax.Setting                      // from outside of the files
	shared         map[string]*symbol                     // the first use of each file that is used unchanged
	lone           map[string]bool                        // the components of the file, false for arrays: what runs a single one makes it
	crewed         map[syntax.Span]syntax.Span            // by the name of a service: its clause `crew`
	groups         func(component string) [][]*syntax.Ref // of copies of a component
	opened         int                                    // statements in all copies of domains and files
	templates      []templateUse
	copied         map[*syntax.Members]bool // those that stand for new parts
	copies         map[copying]span         // the parts of each `P x n`
	misplaced      bool                     // the place of some part could not be read
	spaces         []*space                 // in which each node was made
	byName         map[string]*symbol       // by the full names, for warnings
	leaves         []int                    // node of each part, None without
	networks       map[*symbol]*network
	detectors      map[*symbol]int // index of System.Detectors
	roles          map[int]*symbol // the group in which each part stands by, or is elected
	listed         []bool          // the parts of the list that is read
	shocks         []shock
	traffic        traffic
	cached         map[int]cachedNeed
	capacityShares map[string]*capacityShare // the share of the requests that one of a component can answer
	timed          []timedCall
	errors         map[string]model.Prob // share of the answers, by the name of a component or service
	hours          map[int]*model.Hours  // of services, by their nodes
	bareCalls      []int                 // calls without a network or a timeout
	watched        map[int]bool          // nodes that only tell a switch how a member is
	targets        map[int]int           // index of each node that is reported
	reported       map[reportedAs][]int  // the same by what declares them
	mentions       int                   // of parts and nodes in lists
	full           bool                  // a limit is reached and reported
}

// reportedAs groups targets by the space and the kind of their declaration.
type reportedAs struct {
	in   *space
	kind kind
}

// Load reads the model. The System is nil if any diagnostic is an error.
// Diagnostics are sorted by position.
func (src *Source) Load(opts Options) (*model.System, []model.Diagnostic) {
	r, root := newReporter(src), &space{source: src}
	b := &builder{
		evaluator: &evaluator{scope: &scope{reporter: r, here: root, broken: map[string]bool{}}, openFile: opts.Open, samples: map[[2]string]dist.Law{}, quantiles: opts.Quantiles},
		sys:       &model.System{Mission: model.Year}, root: root, shared: map[string]*symbol{},
		copied: map[*syntax.Members]bool{}, copies: map[copying]span{}, networks: map[*symbol]*network{}, detectors: map[*symbol]int{},
		roles: map[int]*symbol{}, targets: map[int]int{}, reported: map[reportedAs][]int{}, cached: map[int]cachedNeed{}, capacityShares: map[string]*capacityShare{},
		traffic: traffic{demand: map[int]float64{}, needs: map[edge][]float64{}, capacity: map[int]float64{}, whole: map[int]bool{}, weekly: map[int]*model.Traffic{}},
		errors:  map[string]model.Prob{}, hours: map[int]*model.Hours{}, watched: map[int]bool{},
	}
	b.findBroken(src)
	sound := func(pass func()) func() {
		return func() {
			if !r.failed() {
				pass()
			}
		}
	}
	// Each pass needs those before it: values, parts, structure, what is said
	// about both, and what is doubtful about a model without mistakes.
	for _, pass := range []func(){
		func() { b.expand(root, b.desugar(src.file), b.overrides(root, src.file.Statements, opts)) },
		b.findUses, b.setParams, b.readDetectors, b.makeParts, b.makeCopies, b.readTopology, b.buildNodes, sound(func() { b.readTimeouts(opts.Context) }), sound(b.propagateErrors), b.checkCalls, sound(b.propagateDemand),
		b.readStatements, sound(b.settleFailedTakeovers),
		sound(b.checkCycles), sound(b.checkTolerated), sound(b.warn),
	} {
		if pass(); opts.Context != nil && opts.Context.Err() != nil {
			return nil, nil
		}
	}
	r.ignore()
	if r.failed() {
		return nil, src.verifyEdits(r.sorted(), opts)
	}
	return b.sys, src.verifyEdits(r.sorted(), opts)
}

// findBroken notes the names whose declarations may be among what could not be
// read.
func (b *builder) findBroken(src *Source) {
	if len(src.errs) > 0 {
		for _, m := range declaration().FindAllSubmatch(src.text, -1) {
			b.broken[string(m[1])] = true
		}
	}
}

// declaration matches text that looks like a declaration. It finds the names declared in statements with syntax errors,
// so that their uses are not reported as unknown.
var declaration = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`\b(?:param|component|domain|service|pool|quorum|vote|bft|standby|crew|maintenance|network|detector|store|cache|system)\s+([\pL_][\pL\pN\pM_-]*)`)
})

// readStatements reads the statements that declare no name, and the crews.
func (b *builder) readStatements() {
	var title *syntax.Model
	var mission *syntax.Mission
	for _, s := range b.statements {
		b.here = s.in
		switch s := s.Statement.(type) {
		case *syntax.Model:
			if title == nil {
				title, b.sys.Title = s, s.Title.Value()
			} else {
				b.report("E020", s.Span, "The file has more than one `model` title.").
					related(b.pos(title.Span), "the first one is here").
					help("Keep only one of them.")
			}
		case *syntax.Mission:
			if mission == nil {
				mission, b.sys.Mission = s, b.positive(s.Horizon, "`mission`", duration)
			} else {
				b.report("E020", s.Span, "The file has more than one `mission`.").
					related(b.pos(mission.Span), "the first one is here").
					help("Keep only one of them.")
			}
		case *syntax.CommonCause:
			b.commonCause(s)
		case *syntax.Shock:
			b.shock(s)
		case *syntax.Require:
			b.inRequirement = true
			b.require(s)
			b.inRequirement = false
		}
	}
	b.here = b.root
	b.joinFailures()
	b.crews() // after the shocks, which give them work
	b.maintenances()
	b.readCosts()
}

// Format returns the canonical text of a model file, or nil and the reasons if
// it does not parse.
func Format(name string, src []byte) ([]byte, []model.Diagnostic) {
	source := Parse(name, src)
	if len(source.errs) > 0 {
		reasons := newReporter(source).sorted()
		for i := range reasons {
			reasons[i].Severity = model.Error
		}
		return nil, reasons
	}
	return syntax.Print(source.file), nil
}

// Scenarios lists the names of the scenarios of a file in its order.
func Scenarios(name string, src []byte) []string {
	file, _ := syntax.Parse(name, src)
	var names []string
	for _, s := range file.Statements {
		if s, ok := s.(*syntax.Scenario); ok && !slices.Contains(names, s.Title.Value()) {
			names = append(names, s.Title.Value())
		}
	}
	return names
}
