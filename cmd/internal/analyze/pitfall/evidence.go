package pitfall

import (
	"bytes"
	"fmt"
	"maps"
	"slices"
	"strings"
	"unicode"

	"nines/cmd/internal/words/lists"
	"nines/cmd/internal/words/quantity"
	"nines/model"
)

// This file finds how much of the downtime of an imported model rests on inputs that nobody has checked. The import
// marks those inputs in comments.

// A basis is the weakest kind of input behind a cause of downtime.
type basis int

const (
	checked basis = iota
	guess
	sla
	unconfirmed
)

// basisNames names each basis in a message.
var basisNames = [...]string{guess: "guesses", sla: "SLAs", unconfirmed: "unconfirmed calls"}

// basisOf returns what the markers in a comment say about its line.
func basisOf(comment string) basis {
	has := func(marker string) bool { return strings.Contains(comment, marker) }
	switch {
	case has("[measured]"):
		return checked
	case has("[unconfirmed]"):
		return unconfirmed
	case has("[sla]"), has("[sla: "), has("its SLA [source: "), has("[source: a typical SLA"): // the last two are older
		return sla
	case has("[guess]"):
		return guess
	}
	return checked
}

// An Evidence holds the markers of a model.
type Evidence struct {
	sys    *model.System
	lines  map[string][]string // by file
	params map[string]basis    // the params with a marker, by their declared names
	calls  []model.Pos         // the keyword of each `needs` clause that is unconfirmed
}

// ReadEvidence returns the markers in the files of sys, or nil if there are none. The params in set have been given
// new values, so their markers do not count.
func ReadEvidence(sys *model.System, texts map[string][]byte, set map[string]string) *Evidence {
	e := &Evidence{sys: sys, lines: map[string][]string{}, params: map[string]basis{}}
	for _, file := range slices.Sorted(maps.Keys(texts)) {
		if !bytes.Contains(texts[file], []byte("# [import-record")) && !bytes.Contains(texts[file], []byte("[guess]")) {
			continue
		}
		e.lines[file] = strings.Split(string(texts[file]), "\n")
		for i, line := range e.lines[file] {
			code, comment, _ := strings.Cut(line, "#")
			words := wordsIn(code)
			switch b := basisOf(comment); {
			case b == checked || len(words) < 2:
			case words[0] == "param" && set[words[1]] == "":
				e.params[words[1]] = b
			case words[0] == "needs" && b == unconfirmed:
				column := 1 + strings.Index(code, "needs")
				e.calls = append(e.calls,
					model.Pos{File: file, Line: i + 1, Column: column, EndLine: i + 1, EndColumn: column + len("needs")})
			}
		}
	}
	if len(e.lines) == 0 {
		return nil
	}
	return e
}

// wordsIn returns the keywords, names and numbers in a line of code.
func wordsIn(code string) []string {
	return strings.FieldsFunc(code, func(c rune) bool {
		return !unicode.IsLetter(c) && !unicode.IsDigit(c) && c != '-' && c != '_'
	})
}

// Softened returns the edits that turn the unconfirmed calls into soft dependencies, or nil if there are none.
func (e *Evidence) Softened() []model.Edit {
	var edits []model.Edit
	for _, at := range e.calls {
		edits = append(edits, model.Edit{At: at, Text: "optional"})
	}
	return edits
}

// Note returns a note that says which shares of the downtime of r rest on SLAs, guesses and unconfirmed calls, and what
// to check first. confirmed is the model with the edits of Softened, or nil if there are none. The note uses
// r.Sensitivity if that is set. It returns nil if less than 1 % of the downtime rests on such inputs.
func (e *Evidence) Note(r *model.Result, confirmed *model.System) []model.Diagnostic {
	const leastShare = 0.01
	var shares [len(basisNames)]float64
	var groups []inputGroup
	inputs := inputPositions(e.sys)
	doubtful := onlyNeededIn(e.sys, confirmed, r.Target.Name)
	for _, cost := range r.Budget {
		positions := append(inputs[causeKey{name: cost.Subject(), deploys: cost.Cause == "deploys"}], cost.Pos)
		g := e.inputsAt(positions)
		if doubtful[cost.Subject()] {
			g.basis = unconfirmed
		}
		shares[g.basis] += cost.Share
		if g.basis == guess || g.basis == sla {
			g.name = cost.Subject()
			g.share = cost.Share
			groups = append(groups, g)
		}
	}
	var parts []string
	for _, b := range []basis{sla, guess, unconfirmed} {
		if shares[b] >= leastShare {
			parts = append(parts, fmt.Sprintf("%.0f %% on %s", 100*shares[b], basisNames[b]))
		}
	}
	if parts == nil {
		return nil
	}
	help := e.measureFirst(r, groups)
	if shares[unconfirmed] >= leastShare {
		help = strings.TrimSpace("Check the calls marked [unconfirmed]. " + help)
	}
	return []model.Diagnostic{{
		Severity: model.Note,
		Code:     "N239",
		Summary:  fmt.Sprintf("The downtime of %s rests %s.", r.Target.Name, lists.And(parts)),
		Help:     help,
	}}
}

// An inputGroup describes the inputs behind a cause of downtime.
type inputGroup struct {
	basis  basis
	params []string // those that have a marker
	name   string   // of the cause
	share  float64  // of the downtime
}

// inputsAt returns the weakest basis and the marked params of the lines at some positions.
func (e *Evidence) inputsAt(positions []model.Pos) inputGroup {
	var g inputGroup
	for _, at := range positions {
		lines := e.lines[at.File]
		if at.Line < 1 || at.Line > len(lines) {
			continue
		}
		code, comment, _ := strings.Cut(lines[at.Line-1], "#")
		if b := basisOf(comment); b != unconfirmed {
			g.basis = max(g.basis, b)
		}
		for _, word := range wordsIn(code) {
			if b := e.params[word]; b != checked && !slices.Contains(g.params, word) {
				g.basis = max(g.basis, b)
				g.params = append(g.params, word)
			}
		}
	}
	return g
}

// IsUnchecked reports whether the model marks the named param as an input that nobody has checked.
func (e *Evidence) IsUnchecked(param string) bool { return e.params[param] != checked }

// measureFirst returns the sentence that names the input to measure first. That is the marked param whose range moves
// the downtime most. Without sensitivities, it is the inputs of the causes with the most downtime.
func (e *Evidence) measureFirst(r *model.Result, groups []inputGroup) string {
	for _, s := range r.Sensitivity {
		if e.IsUnchecked(s.Param.Declared) {
			year := r.Target.Year()
			return fmt.Sprintf("Measure `%s` first: its range moves the yearly downtime from %s to %s.", s.Param.Declared,
				quantity.Duration(min(s.Low, s.High)*year), quantity.Duration(max(s.Low, s.High)*year))
		}
	}
	inputsOf := func(g inputGroup) string {
		if g.params == nil {
			return "the failures of `" + model.Unindexed(g.name) + "`"
		}
		var names []string
		for _, name := range g.params {
			names = append(names, "`"+name+"`")
		}
		return lists.And(names)
	}
	first := ""
	shares := map[string]float64{}
	for _, g := range groups {
		inputs := inputsOf(g)
		shares[inputs] += g.share
		if shares[inputs] > shares[first] {
			first = inputs
		}
	}
	if first == "" {
		return ""
	}
	return fmt.Sprintf("Measure %s first, on which %.0f %% of the downtime rests.", first, 100*shares[first])
}

// A causeKey identifies a cause of downtime. A service has the same name for its own failures and for its deploys.
type causeKey struct {
	name    string
	deploys bool
}

// inputPositions returns the positions of the clauses that give the numbers of each component and of the deploys of
// each service.
func inputPositions(sys *model.System) map[causeKey][]model.Pos {
	positions := map[causeKey][]model.Pos{}
	for i := range sys.Parts {
		key := causeKey{name: sys.Parts[i].Name}
		for _, m := range sys.Parts[i].DeclaredModes() {
			positions[key] = append(positions[key], m.Pos)
		}
	}
	for _, d := range sys.Deploys {
		positions[causeKey{name: sys.Nodes[d.Service].Name, deploys: true}] = []model.Pos{d.Pos}
	}
	return positions
}

// onlyNeededIn returns the names of the hard dependencies that a target has in sys, but not in other, which may be nil.
func onlyNeededIn(sys, other *model.System, target string) map[string]bool {
	if other == nil {
		return nil
	}
	names := hardDependencyNames(sys, target)
	for name := range hardDependencyNames(other, target) {
		delete(names, name)
	}
	return names
}

// hardDependencyNames returns the names of the components, failure domains, groups and services that a target needs.
func hardDependencyNames(sys *model.System, target string) map[string]bool {
	names := map[string]bool{}
	for _, t := range sys.Targets {
		if t.Name != target {
			continue
		}
		for _, part := range sys.Hard().Relevant([]model.Target{t}) {
			names[sys.Parts[part].Name] = true
		}
		for _, node := range sys.HardBelow(t.Node) {
			names[sys.Nodes[node].Name] = true
		}
	}
	return names
}
