package dials

import (
	"math"
	"slices"
	"strconv"
	"strings"

	"nines/dsl"
	"nines/dsl/edit"
	"nines/dsl/syntax"
	"nines/model"
)

// This file reads the numbers of a model, and decides where each is changed.
//
// A param with one use changes where it gets its value, unless a scenario or --set overrides it. Any other param stays,
// and its use becomes, for example, `min(mttr, 20m)`. A plain number in its place could leave the param unused.

// A Finder finds the dials of one model.
type Finder struct {
	text  *edit.Text
	sys   *model.System
	index *dsl.Index
	trees []*syntax.File // the main file first

	params map[*dsl.Name]*param
	heirs  map[string][]string // by full name: the services that are like it
	found  []*Dial
}

// A param is the declaration of a param, and what overrides it.
type param struct {
	*syntax.Param
	settings   []*syntax.Setting // in `use` and `set` statements
	isVaried   bool              // by a scenario or by --set
	isProvider bool              // an import has marked it as a time that only the cloud provider can change
}

// NewFinder returns the finder for sys, which is loaded from the file name with the overrides in set.
func NewFinder(name string, index *dsl.Index, text *edit.Text, sys *model.System, set map[string]string) *Finder {
	f := &Finder{text: text, sys: sys, index: index, params: map[*dsl.Name]*param{}, heirs: map[string][]string{}}
	for names := []string{name}; len(names) > len(f.trees); {
		next := names[len(f.trees)]
		file, _ := syntax.Parse(next, []byte(index.Text(next)))
		f.trees = append(f.trees, file)
		eachNode(file, func(n syntax.Node) {
			switch n := n.(type) {
			case *syntax.Param:
				f.addParam(n, file, set)
			case *syntax.Use:
				if used := f.fileOf(n); used != "" && !slices.Contains(names, used) {
					names = append(names, used)
				}
			}
		})
	}
	for _, file := range f.trees {
		eachNode(file, f.addReference)
	}
	return f
}

// fileOf returns the name of the model file that a `use` statement reads, or "".
func (f *Finder) fileOf(use *syntax.Use) string {
	if use.Name == nil {
		return ""
	}
	for _, inner := range f.index.Declared(use.Pos.Filename, f.lookUp(use.Name.Span)) {
		return inner.Places[0].File
	}
	return ""
}

func (f *Finder) addParam(p *syntax.Param, file *syntax.File, set map[string]string) {
	name := f.lookUp(p.Name.Span)
	if name == nil {
		return
	}
	marksProvider := func(c *syntax.Comment) bool {
		return c.Pos.Line == p.Pos.Line && strings.HasPrefix(c.Text, "# [provider]")
	}
	f.params[name] = &param{Param: p, isProvider: slices.ContainsFunc(file.Comments, marksProvider)}
	for path := range set {
		if model.Unindexed(path) == name.Full {
			f.params[name].isVaried = true
		}
	}
}

// addReference records the params that n overrides, or the service that it is like.
func (f *Finder) addReference(n syntax.Node) {
	last := func(ref *syntax.Ref) *dsl.Name { return f.lookUp(ref.Path[len(ref.Path)-1].Span) }
	switch n := n.(type) {
	case *syntax.Scenario:
		for _, s := range n.Settings {
			if p := f.params[last(s.Param)]; p != nil {
				p.isVaried = true
			}
		}
	case *syntax.Setting:
		if p := f.params[last(n.Param)]; p != nil {
			p.settings = append(p.settings, n)
		}
	case *syntax.Service:
		if n.Like != nil && last(n.Like) != nil {
			base := last(n.Like).Full
			f.heirs[base] = append(f.heirs[base], f.namesOf(n)...)
		}
	}
}

// lookUp returns the name that starts at a span, or nil.
func (f *Finder) lookUp(at syntax.Span) *dsl.Name {
	name, _ := f.index.At(at.Pos.Filename, at.Pos.Line, at.Pos.Column)
	return name
}

func (f *Finder) sourceOf(n syntax.Node) string {
	at := n.Extent()
	return f.index.Text(at.Pos.Filename)[at.Pos.Offset:at.EndPos.Offset]
}

// definition returns the value of the param that ref names, followed by the bounds of its range, if it has one. isOwn says
// that a plan may change them. The result is nil if ref names no param, or one of a provider.
func (f *Finder) definition(ref *syntax.Name) (values []syntax.Quantity, isOwn bool) {
	name := f.lookUp(ref.Span)
	p := f.params[name]
	if p == nil || p.isProvider {
		return nil, false
	}
	uses := len(name.Places) - 1 - len(p.settings) // The first place is the declaration.
	isOwn = uses == 1 && !p.isVaried && len(p.settings) <= 1
	switch {
	case isOwn && p.settings != nil:
		return []syntax.Quantity{p.settings[0].Value}, true
	case p.Range != nil:
		return []syntax.Quantity{p.Value, p.Range.Low, p.Range.High}, isOwn
	}
	return []syntax.Quantity{p.Value}, isOwn
}

// valueOf returns a number in seconds or without a unit. It is NaN for anything else, such as a distribution or a rate.
func (f *Finder) valueOf(q syntax.Quantity) float64 {
	switch q := q.(type) {
	case *syntax.Number:
		return literalValue(q)
	case *syntax.ParenQuantity:
		return f.valueOf(q.X)
	case *syntax.Guess:
		return f.valueOf(q.X)
	case *syntax.Name:
		if values, _ := f.definition(q); values != nil {
			return f.paramValue(f.lookUp(q.Span).Full)
		}
	case *syntax.Binary:
		x, y := f.valueOf(q.X), f.valueOf(q.Y)
		if result, known := map[string]float64{"+": x + y, "-": x - y, "*": x * y, "/": x / y}[q.Op]; known {
			return result
		}
	case *syntax.Call:
		choose := map[string]func(x, y float64) float64{"min": math.Min, "max": math.Max}[q.Func.Text]
		if choose != nil && len(q.Args) == 2 {
			return choose(f.valueOf(q.Args[0]), f.valueOf(q.Args[1]))
		}
	}
	return math.NaN()
}

// paramValue returns the value that the named param has in the model. It is NaN if its copies differ.
func (f *Finder) paramValue(full string) float64 {
	value := math.NaN()
	for _, p := range f.sys.Params {
		if model.Unindexed(p.Name) != full {
			continue
		}
		if p.Value != value && !math.IsNaN(value) {
			return math.NaN()
		}
		value = p.Value
	}
	return value
}

func literalValue(n *syntax.Number) (sum float64) {
	for _, term := range n.Terms() {
		x, err := strconv.ParseFloat(term.Digits, 64)
		if term.Unit != "" {
			i := slices.IndexFunc(syntax.Units, func(u syntax.Unit) bool { return u.Name == term.Unit && u.Time >= 0 })
			if i < 0 {
				return math.NaN()
			}
			size, _ := syntax.Units[i].Worth().Float64()
			x *= size
		}
		if err != nil {
			return math.NaN()
		}
		sum += x
	}
	return sum
}

// A site is a piece of source that states one number.
type site struct {
	at    model.Pos
	value float64
	kept  string // the text of the site, if it names a param and so must stay
}

// edit returns the edit that gives the site a new value, which is written as text.
func (s site) edit(value float64, text string) model.Edit {
	switch {
	case s.kept != "" && value < s.value:
		text = "min(" + s.kept + ", " + text + ")"
	case s.kept != "":
		text = "max(" + s.kept + ", " + text + ")"
	}
	return model.Edit{At: s.at, Text: text}
}

// sitesOf returns the site of the number q, followed by those of its range. It returns nil if q cannot be changed.
func (f *Finder) sitesOf(q syntax.Quantity) []site {
	var parts []syntax.Quantity
	switch q := q.(type) {
	case nil:
		return nil
	case *syntax.Inspections:
		parts = append(parts, q.Every)
	case *syntax.Guess:
		parts = append(parts, q.X, q.Range.Low, q.Range.High)
	case *syntax.Name:
		if values, isOwn := f.definition(q); isOwn {
			parts = values
		}
	case *syntax.Number:
		// The parser also derives numbers from other text, such as the period of `maintenance sun 02:00`.
		if source := f.sourceOf(q); source != q.Text && source != q.Written {
			return nil
		}
	}
	if parts != nil {
		return f.sitesOfAll(parts)
	}
	s := site{at: q.Extent().ModelPos(), value: f.valueOf(q)}
	if math.IsNaN(s.value) {
		return nil
	}
	syntax.References(q, func([]syntax.Segment) { s.kept = f.sourceOf(q) })
	return []site{s}
}

func (f *Finder) sitesOfAll(list []syntax.Quantity) (sites []site) {
	for _, q := range list {
		more := f.sitesOf(q)
		if more == nil {
			return nil
		}
		sites = append(sites, more...)
	}
	return sites
}

// KeepParams returns a fix that lowers numbers, such as a canary, with edits that leave no param unused.
func (f *Finder) KeepParams(fix model.Improvement) model.Improvement {
	if fix.Change != model.Canary && fix.Change != model.Automate {
		return fix
	}
	fix.Edits = slices.Clone(fix.Edits)
	for i, e := range fix.Edits {
		name, at := f.index.At(e.At.File, e.At.Line, e.At.Column)
		if p := f.params[name]; p != nil && at == e.At && !math.IsNaN(f.paramValue(name.Full)) {
			fix.Edits[i].Text = "min(" + name.Text + ", " + e.Text + ")"
		}
	}
	return fix
}
