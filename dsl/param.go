package dsl

import (
	"fmt"
	"maps"
	"math"
	"math/big"
	"slices"
	"strings"

	"nines/dsl/syntax"
	"nines/model"
)

// param is a named value, evaluated when it is first wanted.
type param struct {
	declared syntax.Quantity
	within   *syntax.Range   // where the declared value probably lies; nil: it is known
	override syntax.Quantity // by `set`, a scenario or --set; nil: none
	from     *space          // where that is written
	state    progress
	value    quantity
	low      quantity // ends of the range, if there is one
	high     quantity
	guessed  bool // it, or a param that it follows from, has a range
}

type progress uint8

const (
	unevaluated progress = iota
	running
	done
)

// maxChain bounds how many params can be stacked on each other.
const maxChain = 1000

// param returns the value of a param: as declared and, over it, its override,
// which must be of the same dimension.
func (v *evaluator) param(sym *symbol) quantity {
	p := sym.param
	switch {
	case p.state == running:
		cycle, at := v.pending[slices.Index(v.pending, sym):], sym.name.Span
		for _, s := range cycle {
			s.param.state = done
			if s.param.override != nil && v.files[s.param.override.Extent().Pos.Filename] != nil {
				at = s.param.override.Extent() // in a scenario
			}
		}
		v.report("E037", at,
			"Param `%s` is defined in terms of itself: %s.",
			sym.name.Text, namesOf(append(slices.Clone(cycle), sym), " -> ")).
			help("Give one of these params a plain value.")
	case p.state == unevaluated && len(v.pending) == maxChain:
		v.report("E037", sym.name.Span,
			"More than %d params are defined in terms of each other in one chain.", maxChain).
			help("Give some of them plain values.")
		p.state = done
	case p.state == unevaluated:
		v.pending = append(v.pending, sym)
		p.state = running
		defer v.within(sym.space)()
		ranged := v.ranged
		value := v.eval(p.declared)
		if value.value != nil && !slices.Contains([]dimension{number, duration, rate, requestRate}, value.dim) {
			v.report("E032", p.declared.Extent(),
				"Param `%s` must be a number, a duration, a rate or a probability, but it is %s.",
				sym.name.Text, value.dim).
				help("Check the units in the calculation.")
			value = quantity{}
		}
		switch {
		case value.value != nil && p.override != nil:
			v.here, v.ranged = p.from, ranged
			value = v.setting(sym, p.override, value.dim)
		case value.value != nil && p.within != nil:
			value = v.sampleRange(sym, value)
			v.ranged++
		}
		p.guessed = v.ranged > ranged
		v.pending = v.pending[:len(v.pending)-1]
		if p.state == running {
			p.value, p.state = value, done
		}
	}
	if p.value.value == nil {
		v.errorCount++
	}
	if p.guessed {
		v.ranged++
	}
	return p.value
}

// declareGuess turns an inline range into a param, named after the clause that it stands in.
func (b *builder) declareGuess(s *space, place string, g *syntax.Guess) {
	unique := place
	for n := 2; ; n++ {
		if _, taken := s.names[unique]; !taken {
			break
		}
		unique = fmt.Sprintf("%s %d", place, n)
	}
	if b.guessed == nil {
		b.guessed = map[*syntax.Guess]string{}
	}
	b.guessed[g] = unique
	value := g.X
	if value == nil {
		value = &syntax.Call{Span: g.Span, Func: &syntax.Name{Span: g.Span, Text: middle}, Args: []syntax.Quantity{g.Range.Low, g.Range.High}}
	}
	name := &syntax.Name{Span: g.Span, Text: unique}
	b.name(s, paramKind, name, &syntax.Param{Name: name, Value: value, Range: g.Range})
}

// middle is the function that gives the value of a range alone.
const middle = "the middle of"

// guess returns the value of an inline range.
func (v *evaluator) guess(q *syntax.Guess) quantity {
	if sym := v.here.lookup(v.guessed[q]); sym != nil {
		sym.used = true
		return v.param(sym)
	}
	v.report("E092", q.Span, "An uncertainty range is not allowed here.").help("Write a single value.")
	return quantity{}
}

// sampleRange checks the range of a param and returns the quantile that Options.Quantiles asks for, or else value.
func (v *evaluator) sampleRange(sym *symbol, value quantity) quantity {
	p := sym.param
	low, high := v.eval(p.within.Low), v.eval(p.within.High)
	problem := func(format string, args ...any) *diagnostic {
		return v.report("E092", p.within.Span, format, args...)
	}
	one := big.NewRat(1, 1)
	switch {
	case low.value == nil || high.value == nil:
		return quantity{}
	case low.dim != value.dim || high.dim != value.dim:
		problem("Both bounds of the range of `%s` must be %s, like its value.", sym.name.Text, value.kind()).
			help("Use the same kind of unit throughout, such as `30m (10m to 90m)`.")
		return quantity{}
	case low.value.Cmp(high.value) >= 0:
		problem("The range of `%s` must go from a lower value to a higher one.", sym.name.Text).
			help("Write the lower bound first, such as `30m (10m to 90m)`.")
		return quantity{}
	case low.value.Cmp(value.value) > 0 || high.value.Cmp(value.value) < 0:
		problem("The value %s is outside its uncertainty range, %s to %s.", value, low, high).
			help("Change the value, or widen the range to include it.")
		return quantity{}
	case low.value.Sign() <= 0 || value.share && high.value.Cmp(one) >= 0:
		problem("An uncertainty range cannot have %s as a bound. "+
			"Its bounds are the 5th and 95th percentiles, not hard limits.",
			map[bool]quantity{true: low, false: high}[low.value.Sign() <= 0]).
			help("Use bounds above zero, and below 100%% for a probability.")
		return quantity{}
	}
	p.low, p.high = low, high
	if share, drawn := v.quantiles[model.Unindexed(sym.full)]; drawn {
		value.value = quantile(low.value, high.value, share, value.dim == number && high.value.Cmp(one) < 0)
	}
	return value
}

// quantile returns a quantile of the distribution with the given 5 % and 95 % quantiles. It is log-normal; for a
// probability, the odds are.
func quantile(low, high *big.Rat, share float64, probability bool) *big.Rat {
	one := big.NewRat(1, 1)
	log := func(x *big.Rat) float64 {
		if probability {
			x = new(big.Rat).Quo(x, new(big.Rat).Sub(one, x))
		}
		f, _ := x.Float64()
		return math.Log(f)
	}
	const end = 1.6448536269514722 // of the standard normal distribution
	a, b := log(low), log(high)
	x := (a+b)/2 + (b-a)/2*math.Sqrt2*math.Erfinv(2*share-1)/end
	value := new(big.Rat)
	switch {
	case !probability:
		return value.SetFloat64(math.Exp(x))
	case x > 0: // the complement has the digits
		return value.Sub(one, value.SetFloat64(1/(1+math.Exp(x))))
	}
	return value.SetFloat64(1 / (1 + math.Exp(-x)))
}

// setting evaluates a new value of a param of dimension dim.
func (v *evaluator) setting(sym *symbol, q syntax.Quantity, dim dimension) quantity {
	value := v.eval(q)
	if value.value != nil && value.dim != dim {
		v.report("E071", q.Extent(), "Param `%s` is %s, so it cannot be set to %s.", sym.name.Text, dim, value.kind()).
			related(v.declared(sym)).
			help("%s", dimensions[dim].hint)
		return quantity{}
	}
	return value
}

func namesOf(symbols []*symbol, between string) string {
	names := make([]string, len(symbols))
	for i, sym := range symbols {
		names[i] = sym.name.Text
	}
	return strings.Join(names, between)
}

// overrides returns the assignments of the selected scenario, followed by those of Options.Set, which override them.
func (b *builder) overrides(root *space, statements []syntax.Statement, opts Options) []assignment {
	scenarios := map[string]*syntax.Scenario{}
	for _, s := range syntax.OfType[*syntax.Scenario](statements) {
		name := s.Title.Value()
		if first := scenarios[name]; first != nil {
			b.report("E020", s.Title.Span, "Scenario %q is declared twice.", name).
				related(b.pos(first.Title.Span), "first declared here").
				help("Rename or delete one of them.")
			continue
		}
		scenarios[name] = s
	}
	var given []assignment
	switch chosen := scenarios[opts.Scenario]; {
	case opts.Scenario == "":
	case chosen == nil:
		names := slices.Sorted(maps.Keys(scenarios))
		d := b.report("E070", syntax.Span{}, "The model has no scenario %q.", opts.Scenario)
		d.help("Declare it, such as `scenario %q { PARAM = VALUE }`.", opts.Scenario)
		if near := model.Nearest(opts.Scenario, names); near != "" {
			d.help("Did you mean %q?", near)
		} else if len(names) > 0 {
			d.help("Choose one of its scenarios: %s.", strings.Join(names, ", "))
		}
	default:
		for _, set := range chosen.Settings {
			given = append(given, assignment{set.Param.Path, set.Value, root})
		}
	}
	for _, name := range slices.Sorted(maps.Keys(opts.Set)) {
		outside := "--set " + name
		at := syntax.Span{Pos: syntax.Position{Filename: outside}}
		path, errs := syntax.Parse(outside, []byte("set "+name+" = 0"))
		if len(errs) > 0 || len(path.Statements) != 1 {
			b.unknownParam(name, at)
			continue
		}
		file, errs := syntax.Parse(outside, []byte("param value = "+opts.Set[name]))
		if len(errs) == 0 && len(file.Statements) == 1 {
			param := path.Statements[0].(*syntax.Set).Setting.Param
			given = append(given, assignment{param.Path, file.Statements[0].(*syntax.Param).Value, root})
			b.outside = append(b.outside, &syntax.Setting{Span: at, Param: param, Value: given[len(given)-1].value})
			continue
		}
		b.report("E072", at, "Param `%s` cannot be set to `%s`, which is not a valid value.", name, opts.Set[name]).
			help("Write one value, such as `4`, `99.9%%` or `30m`.")
	}
	return given
}

// setParams evaluates the params and checks all their overrides, including those in scenarios that are not selected.
func (b *builder) setParams() {
	for sym := range b.all() {
		if sym.kind != paramKind {
			continue
		}
		if q := b.param(sym); q.value != nil {
			param := model.Param{Name: sym.full, Value: b.real(q, sym.param.declared), Worth: q.String()}
			if sym.param.low.value != nil {
				param.Declared = model.Unindexed(sym.full)
				written := sym.space.file().source.text[sym.param.declared.Extent().Pos.Offset:sym.param.within.EndPos.Offset]
				param.Text = strings.Join(strings.Fields(string(written)), " ")
				param.Low, param.High = b.real(sym.param.low, sym.param.declared), b.real(sym.param.high, sym.param.declared)
			}
			b.sys.Params = append(b.sys.Params, param)
		}
	}
	for sym := range b.all() {
		if use, ok := sym.decl.(*syntax.Use); ok && len(sym.inner) > 0 {
			b.checkSettings(use.Settings, sym.inner[0], " in this `use`")
		}
	}
	b.here = b.root
	for _, set := range b.outside {
		b.checkSettings([]*syntax.Setting{set}, b.root, "")
	}
	sets := map[*space][]*syntax.Setting{}
	for _, s := range b.statements {
		switch set := s.Statement.(type) {
		case *syntax.Scenario:
			b.checkSettings(set.Settings, b.root, " in this scenario")
		case *syntax.Set:
			sets[s.in] = append(sets[s.in], set.Setting)
		}
	}
	for _, s := range b.statements { // in order
		if list := sets[s.in]; list != nil {
			delete(sets, s.in)
			restore := b.within(s.in)
			b.checkSettings(list, s.in, "")
			restore()
		}
	}
}

// checkSettings checks values that params of a space, and of what is in it, are given.
func (b *builder) checkSettings(settings []*syntax.Setting, in *space, where string) {
	seen := map[string]*syntax.Setting{}
	for _, set := range settings {
		name := refText(set.Param)
		if first := seen[name]; first != nil {
			b.report("E055", set.Span, "`%s` is set twice%s.", name, where).
				related(b.pos(first.Span), "first set here").
				help("Keep only one of the two values.")
			continue
		}
		seen[name] = set
		at := set.Param.Span
		if b.files[at.Pos.Filename] == nil {
			at = set.Span
		}
		switch sym, rest := in.declaration(set.Param.Path); {
		case sym != nil && !sym.known: // a domain of an unknown size
			b.errorCount++
		case sym != nil && len(rest) == 1 && sym.kind == paramKind:
			if sym.param.override != set.Value && sym.param.value.value != nil {
				b.setting(sym, set.Value, sym.param.value.dim)
			}
		case sym != nil && b.files[at.Pos.Filename] != nil && !b.broken[name]:
			b.report("E071", at, "`%s` is a %s, but only params can be set.", name, sym.kind).
				related(b.declared(sym)).
				help("Declare a param for the value that you want to change, and set that param.")
		default:
			b.unknownParam(name, at)
		}
	}
}

func (b *builder) unknownParam(name string, at syntax.Span) {
	if b.broken[name] {
		return
	}
	d := b.report("E071", at, "The model has no param `%s`.", name)
	if b.spellingSearches++; b.spellingSearches > maxSpellingSearches {
		return
	}
	var names []string
	for sym := range b.all() {
		if sym.kind == paramKind {
			names = append(names, sym.full)
		}
	}
	d.help("Declare it with `param %s = VALUE` where it is used.", name[strings.LastIndex(name, ".")+1:])
	b.suggestName(d, name, names)
}
