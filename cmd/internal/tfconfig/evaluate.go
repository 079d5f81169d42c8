package tfconfig

import (
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/hashicorp/hcl/v2"
	"github.com/hashicorp/hcl/v2/hclsyntax"
	"github.com/zclconf/go-cty/cty"
)

// Besides an ordinary value, an expression can have these results (see value.go and token.go):
//
//   - An unknown value is a string with tokens, which are special characters that say what the value depends on.
//     c.unknown makes one from its operands.
//   - A failure is the result of an invalid operation. Terraform's function try can catch it.
//   - A value of the type `more` is an item of a collection that stands for an unknown number of further items. An
//     object holds it under moreKey.
//
// c.settle converts the last two to unknown values. c.Spend counts work, and returns false if evaluation must stop.

// A scope gives the names in an expression their values.
type scope struct {
	module   *module
	bindings *binding
}

// A binding is a local name, such as each, count or the variable of a `for`. Bindings form a linked list.
type binding struct {
	name  string
	value any
	outer *binding
}

// splatItem is the name of the binding for the current item of a splat expression. No file can spell it.
const splatItem = "*"

// A namespace is the value of the start of a dotted name, such as "var", "data.aws_subnet" or "aws_lb".
type namespace string

// with returns a copy of s in which name has the given value.
func (s scope) with(name string, value any) scope {
	return scope{module: s.module, bindings: &binding{name: name, value: value, outer: s.bindings}}
}

// name returns the value of the first part of a dotted name. If s binds the name, as it does for `each` or the
// variable of a `for`, that is the innermost bound value. Otherwise it is the name itself as a namespace, such as
// "var".
func (s scope) name(name string) any {
	for b := s.bindings; b != nil; b = b.outer {
		if b.name == name {
			return b.value
		}
	}
	return namespace(name)
}

// value evaluates an expression. If that fails, the result is unknown.
func (s scope) value(e hclsyntax.Expression) any {
	return s.module.config.settle(s.evaluate(e))
}

// argument evaluates the attribute or the nested blocks of b that have a name. It returns nil if there are none.
func (s scope) argument(b *block, name string) any {
	if e := b.attributes[name]; e != nil {
		return s.value(e)
	}
	var blocks []any
	for _, inner := range b.blocks {
		if inner.argument() != name {
			continue
		}
		if inner.isDynamic() {
			blocks = append(blocks, s.dynamicBlocks(inner)...)
		} else {
			blocks = append(blocks, s.body(inner))
		}
	}
	if blocks == nil {
		return nil
	}
	return blocks
}

// body evaluates all attributes and nested blocks of b.
func (s scope) body(b *block) object {
	fields := object{}
	for _, name := range slices.Sorted(maps.Keys(b.attributes)) {
		fields[name] = s.argument(b, name)
	}
	for _, inner := range b.blocks {
		if _, done := fields[inner.argument()]; !done {
			fields[inner.argument()] = s.argument(b, inner.argument())
		}
	}
	return fields
}

// dynamicBlocks evaluates the blocks that the dynamic block b generates, one for each entry of its for_each. Unknown
// entries give a value of the type `more`.
func (s scope) dynamicBlocks(b *block) []any {
	c := s.module.config
	iterator := literalText(b.attributes["iterator"])
	if iterator == "" {
		iterator = b.labels[0]
	}
	var blocks []any
	for _, e := range c.entriesOrUnknown(s.argument(b, "for_each")) {
		for _, content := range b.blocks {
			inner := s.with(iterator, object{"key": c.settle(e.key), "value": c.settle(e.value)})
			var value any = inner.body(content)
			if isMore(e.value) {
				value = more(c.unknown(e.value, value))
			}
			if !c.Spend(1) {
				return nil
			}
			blocks = append(blocks, value)
		}
	}
	return blocks
}

// An entry is an item of a collection with its key. The key of an item of a set is the item.
type entry struct{ key, value any }

// entriesOf returns the entries of a list, a set or an object in Terraform's order, and nil for any other value.
func entriesOf(collection any) []entry {
	var entries []entry
	switch v := collection.(type) {
	case []any:
		for i, item := range v {
			entries = append(entries, entry{key: float64(i), value: item})
		}
	case set:
		for _, item := range v {
			entries = append(entries, entry{key: item, value: item})
		}
	case object:
		for _, key := range slices.Sorted(maps.Keys(v)) {
			entries = append(entries, entry{key: key, value: v[key]})
		}
	}
	return entries
}

// entriesOrUnknown returns the keys and values of a list, a set or an object. An unknown collection gives one entry
// whose key and value have the type `more`. Other values give nil.
func (c *Config) entriesOrUnknown(collection any) []entry {
	switch collection.(type) {
	case string, *Resource, *module: // an unknown value is a string; the attributes of the other two cannot be listed
		rest := more(c.unknown(collection))
		return []entry{{key: rest, value: rest}}
	}
	entries := entriesOf(collection)
	c.Spend(len(entries))
	return entries
}

// evaluate returns the value of an expression, which may be a failure. It counts the work and the nesting against their
// limits, and returns an unknown value once the configuration has an error.
func (s scope) evaluate(e hclsyntax.Expression) any {
	c := s.module.config
	if c.depth >= maxDepth {
		c.failTooDeep(c.current)
	}
	if !c.Spend(1) {
		return unknownValue
	}
	// Finding the range of a chain of operators takes time, so only these two kinds of expression keep the position.
	switch e.(type) {
	case *hclsyntax.ScopeTraversalExpr, *hclsyntax.FunctionCallExpr:
		if !s.module.folder.isStandIn { // a position in a built-in module would not help the user
			c.current = e.Range()
		}
	}
	c.depth++
	value := s.evaluateByKind(e)
	c.depth--
	if _, incomplete := value.(namespace); incomplete { // a name such as `var` alone is not a value
		return failure("")
	}
	return value
}

// evaluateByKind evaluates e according to its type of syntax node, without the checks of evaluate. The result is
// unknown for a type of node that is not supported.
func (s scope) evaluateByKind(e hclsyntax.Expression) any {
	switch e := e.(type) {
	case *hclsyntax.LiteralValueExpr:
		return fromCty(e.Val)
	case *hclsyntax.ParenthesesExpr:
		return s.evaluate(e.Expression)
	case *hclsyntax.TemplateWrapExpr:
		return s.evaluate(e.Wrapped)
	case *hclsyntax.TemplateExpr:
		return s.module.config.concatenate(s.evaluateAll(e.Parts))
	case *hclsyntax.TemplateJoinExpr:
		return s.module.config.concatenate(s.evaluate(e.Tuple))
	case *hclsyntax.ScopeTraversalExpr:
		return s.traverse(s.name(e.Traversal.RootName()), e.Traversal[1:])
	case *hclsyntax.RelativeTraversalExpr:
		return s.traverse(s.evaluate(e.Source), e.Traversal)
	case *hclsyntax.IndexExpr:
		return s.index(s.evaluate(e.Collection), s.evaluate(e.Key))
	case *hclsyntax.AnonSymbolExpr:
		return s.name(splatItem)
	case *hclsyntax.SplatExpr:
		return s.splat(e)
	case *hclsyntax.TupleConsExpr:
		return s.evaluateAll(e.Exprs)
	case *hclsyntax.ObjectConsExpr:
		return s.object(e)
	case *hclsyntax.ObjectConsKeyExpr:
		if name := hcl.ExprAsKeyword(e.Wrapped); name != "" && !e.ForceNonLiteral {
			return name
		}
		return s.evaluate(e.Wrapped)
	case *hclsyntax.ForExpr:
		return s.comprehension(e)
	case *hclsyntax.ConditionalExpr:
		return s.conditional(e)
	case *hclsyntax.UnaryOpExpr:
		return s.unary(e)
	case *hclsyntax.BinaryOpExpr:
		return s.binary(e)
	case *hclsyntax.FunctionCallExpr:
		return s.call(e)
	}
	return unknownValue
}

// evaluateAll returns the values of the expressions as a []any, or a failure if any of them fails.
func (s scope) evaluateAll(expressions []hclsyntax.Expression) any {
	values := make([]any, len(expressions))
	for i, e := range expressions {
		values[i] = s.evaluate(e)
	}
	if slices.ContainsFunc(values, isFailure) {
		return failure(s.module.config.tokensIn(values))
	}
	return values
}

// undecided returns the result of an operation whose operands do not have the types that it needs. That result is
// unknown if an operand is, and a failure otherwise.
func (c *Config) undecided(operands ...any) any {
	if slices.ContainsFunc(operands, isFailure) || c.isKnown(operands) {
		return failure(c.tokensIn(operands))
	}
	return c.unknown(operands)
}

// concatenate joins the parts of a template into a string. If parts is a failure or any other value than a list, it is
// returned unchanged.
func (c *Config) concatenate(parts any) any {
	items, ok := itemsOf(parts)
	if !ok {
		return parts
	}
	var joined strings.Builder
	for _, item := range items {
		text, ok := textOf(item)
		if !ok {
			text = c.unknown(item)
		}
		if !c.Spend(len(text) / bytesPerStep) {
			return unknownValue
		}
		joined.WriteString(text)
	}
	return joined.String()
}

// traverse applies attribute names and constant indexes to a value.
func (s scope) traverse(value any, steps hcl.Traversal) any {
	for _, step := range steps {
		switch step := step.(type) {
		case hcl.TraverseAttr:
			value = s.index(value, step.Name)
		case hcl.TraverseIndex:
			value = s.index(value, fromCty(step.Key))
		}
	}
	return value
}

// index returns an item or an attribute of a value, or a failure if there is none with the key. Any part of an unknown
// value is that same unknown value.
func (s scope) index(collection, key any) any {
	c := s.module.config
	name, ok := keyOf(key)
	if !ok || isFailure(collection) {
		return failure(c.tokensIn(collection, key))
	}
	if isUnknownText(collection) {
		return collection
	}
	if fields, ok := collection.(object); ok {
		if value, present := fields[name]; present {
			return c.settle(value)
		}
	}
	if isUnknownText(name) {
		return c.unknown(key, collection)
	}
	switch v := collection.(type) {
	case namespace:
		return s.member(v, name)
	case *Resource:
		return v.attribute(name)
	case *module:
		return v.output(name)
	case object:
		if v[moreKey] != nil {
			return c.unknown(v[moreKey])
		}
		if name == "0" { // JSON writes a nested block as an object, but expressions index it like a list
			return v
		}
	case []any:
		i, ok := numberOf(key)
		rest := slices.IndexFunc(v, isMore) // from this position on, the items are unknown
		c.Spend(len(v) / bytesPerStep)
		if ok && rest >= 0 && i >= float64(rest) {
			return c.unknown(v[rest:])
		}
		if ok && i >= 0 && i < float64(len(v)) {
			return v[int(i)]
		}
	}
	return failure("")
}

// member returns the value of a name in a namespace, such as "size" in "var". The value of a name in "data" is another
// namespace, such as "data.aws_subnet". A name in "path" gives the folder of this module or of the root module. The
// workspace is unknown unless an input sets it. Any other name is looked up in the module, and fails if undeclared.
func (s scope) member(in namespace, name string) any {
	c := s.module.config
	address := string(in) + "." + name
	switch {
	case in == "data":
		return namespace(address)
	case address == "path.module":
		return rootPrefix + s.module.folder.path
	case in == "path":
		return rootPrefix + c.source.Root
	case address == Workspace && c.given[Workspace] != nil:
		return c.given[Workspace]
	case address == Workspace:
		return c.token(firstUnknown, Ref{Name: Workspace})
	}
	return s.module.lookUp(address)
}

// splat evaluates an expression such as aws_subnet.inner[*].id to a list with one result for each item of the source.
// Null counts as an empty list, and a single value as a list of one. A source that is unknown or a failure is returned
// as it is. The result is a failure if any item fails.
func (s scope) splat(e *hclsyntax.SplatExpr) any {
	c := s.module.config
	source := s.evaluate(e.Source)
	if isFailure(source) || isUnknownText(source) {
		return source
	}
	items, isList := itemsOf(source)
	if !isList && source != nil {
		items = []any{source}
	}
	results := make([]any, len(items))
	for i, item := range items {
		results[i] = item
		if !isMore(item) {
			results[i] = s.with(splatItem, item).evaluate(e.Each)
		}
	}
	if slices.ContainsFunc(results, isFailure) {
		return failure(c.tokensIn(results))
	}
	return results
}

// object evaluates an expression such as { name = "web" }. The result is a failure if a value fails, or if a key is not
// a string, a number or a bool.
func (s scope) object(e *hclsyntax.ObjectConsExpr) any {
	fields := object{}
	failed := false
	for _, item := range e.Items {
		key, ok := keyOf(s.evaluate(item.KeyExpr))
		fields[key] = s.evaluate(item.ValueExpr)
		failed = failed || !ok || isFailure(fields[key])
	}
	if failed {
		return failure(s.module.config.tokensIn(fields))
	}
	return fields
}

// comprehension evaluates a `for` expression to a list or an object. An item whose condition is unknown is kept. The
// result then also has an item of the type `more`, to show that its size is uncertain.
func (s scope) comprehension(e *hclsyntax.ForExpr) any {
	c := s.module.config
	collection := s.evaluate(e.CollExpr)
	if collection == nil || isFailure(collection) {
		return failure(c.tokensIn(collection))
	}
	list := []any{}
	fields := object{}
	var rest []any // what the unknown items are derived from
	for _, item := range c.entriesOrUnknown(collection) {
		inner := s.with(e.KeyVar, c.settle(item.key)).with(e.ValVar, c.settle(item.value))
		if e.CondExpr != nil {
			condition := inner.evaluate(e.CondExpr)
			keep, known := boolOf(condition)
			if isFailure(condition) {
				return condition
			}
			if known && !keep {
				continue
			}
			if !known {
				rest = append(rest, condition)
			}
		}
		value := inner.evaluate(e.ValExpr)
		switch {
		case isFailure(value) || c.Err != nil:
			return value
		case isMore(item.value):
			rest = append(rest, item.value, value)
		case e.KeyExpr == nil:
			list = append(list, value)
		default:
			key, _ := keyOf(inner.value(e.KeyExpr))
			if e.Group { // with `...` after the value, each key collects a list of values
				group, _ := fields[key].([]any)
				value = append(group, value)
			}
			fields[key] = value
		}
	}
	if rest != nil {
		list = append(list, more(c.unknown(rest)))
		fields[moreKey] = more(c.unknown(rest))
	}
	if e.KeyExpr == nil {
		return list
	}
	return fields
}

// conditional evaluates an expression of the form a ? b : c. If a is unknown, so is the result, unless b equals c.
func (s scope) conditional(e *hclsyntax.ConditionalExpr) any {
	c := s.module.config
	condition := s.evaluate(e.Condition)
	if truth, known := boolOf(condition); known && truth {
		return s.evaluate(e.TrueResult)
	} else if known {
		return s.evaluate(e.FalseResult)
	}
	if isFailure(condition) {
		return condition
	}
	a, b := s.value(e.TrueResult), s.value(e.FalseResult)
	if c.equal(a, b) == true { // equal can also return an unknown value
		return a
	}
	return c.unknown(condition, a, b)
}

// unary evaluates !a and -a. The result is unknown if a is, and a failure if a has the wrong type.
func (s scope) unary(e *hclsyntax.UnaryOpExpr) any {
	operand := s.evaluate(e.Val)
	if truth, ok := boolOf(operand); ok && e.Op == hclsyntax.OpLogicalNot {
		return !truth
	}
	if n, ok := numberOf(operand); ok && e.Op == hclsyntax.OpNegate {
		return -n
	}
	return s.module.config.undecided(operand)
}

// binary evaluates an operator with two operands. An unknown operand makes the result unknown, unless the rest decides
// it, as in `unknown && false`.
func (s scope) binary(e *hclsyntax.BinaryOpExpr) any {
	c := s.module.config
	if e.Op == hclsyntax.OpLogicalAnd || e.Op == hclsyntax.OpLogicalOr {
		return s.logical(e)
	}
	left := s.evaluate(e.LHS)
	right := s.evaluate(e.RHS)
	// A comparison such as length(x) > 0 can be decided if x is unknown, but certainly not empty.
	comparesWithZero := e.Op.Type == cty.Bool && right == 0.0
	if comparesWithZero && isUnknownText(left) && s.isLengthOfNonEmpty(e.LHS) {
		left = 1.0 // any positive length compares with 0 in the same way
	}
	if e.Op == hclsyntax.OpEqual || e.Op == hclsyntax.OpNotEqual {
		result := c.equal(left, right)
		if same, known := result.(bool); known {
			return same == (e.Op == hclsyntax.OpEqual)
		}
		return result
	}
	a, aKnown := numberOf(left)
	b, bKnown := numberOf(right)
	if !aKnown || !bKnown {
		return c.undecided(left, right)
	}
	return arithmetic(e.Op, a, b)
}

// logical evaluates && or ||. It evaluates the right operand only if the left one does not decide the result.
func (s scope) logical(e *hclsyntax.BinaryOpExpr) any {
	decisive := e.Op == hclsyntax.OpLogicalOr // one operand with this value decides: true for ||, and false for &&
	left := s.evaluate(e.LHS)
	a, aKnown := boolOf(left)
	if aKnown && a == decisive {
		return decisive
	}
	right := s.evaluate(e.RHS)
	b, bKnown := boolOf(right)
	if bKnown && b == decisive {
		return decisive
	}
	if aKnown && bKnown {
		return !decisive
	}
	return s.module.config.undecided(left, right)
}

// isLengthOfNonEmpty reports whether an expression is the length of a text that is unknown, but certainly not empty.
func (s scope) isLengthOfNonEmpty(e hclsyntax.Expression) bool {
	call, ok := e.(*hclsyntax.FunctionCallExpr)
	if !ok || call.Name != "length" || len(call.Args) != 1 {
		return false
	}
	text, ok := s.evaluate(call.Args[0]).(string)
	return ok && s.module.config.isPresent(text)
}

// arithmetic applies an arithmetic or ordering operator. It fails if the result is not a finite number.
func arithmetic(op *hclsyntax.Operation, a, b float64) any {
	var result float64
	switch op {
	case hclsyntax.OpGreaterThan:
		return a > b
	case hclsyntax.OpGreaterThanOrEqual:
		return a >= b
	case hclsyntax.OpLessThan:
		return a < b
	case hclsyntax.OpLessThanOrEqual:
		return a <= b
	case hclsyntax.OpAdd:
		result = a + b
	case hclsyntax.OpSubtract:
		result = a - b
	case hclsyntax.OpMultiply:
		result = a * b
	case hclsyntax.OpDivide:
		result = a / b
	case hclsyntax.OpModulo:
		result = math.Mod(a, b)
	}
	return finite(result)
}

// finite returns n, or a failure if it is infinite or not a number.
func finite(n float64) any {
	if math.IsInf(n, 0) || math.IsNaN(n) {
		return failure("")
	}
	return n
}

// equal evaluates a == b, ignoring the tokens that only mark where a known value comes from. The result is a bool, or a
// failure if a or b is one. It is unknown if a or b has an unknown part. The exception is a comparison with null or "",
// which is false for a value that is certainly not empty.
func (c *Config) equal(a, b any) any {
	if isFailure(a) || isFailure(b) {
		return failure(c.tokensIn(a, b))
	}
	// Move null or "" to a, so that one case below covers both orders.
	if b == nil || b == "" {
		a, b = b, a
	}
	if a == nil || a == "" { // this comparison can be decided for many values that are partly unknown
		text, isText := b.(string)
		switch {
		case !isText:
			return a == nil && b == nil
		case !isUnknownText(text):
			return a == without(text, isOrigin)
		case c.isPresent(text): // certainly neither null nor empty
			return false
		}
	}
	if !c.isKnown([]any{a, b}) {
		return c.unknown(a, b)
	}
	return c.fingerprint(a) == c.fingerprint(b)
}
