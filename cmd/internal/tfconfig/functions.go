package tfconfig

import (
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/hashicorp/hcl/v2"
	"github.com/hashicorp/hcl/v2/hclsyntax"
)

// The functions in this file are those that have a useful result when parts of their arguments are unknown. Package
// stdlib of go-cty provides the others. See library.go.
//
// An unknown value is a string with tokens, which are special characters that say what the value depends on. A failure
// is the result of an invalid operation. A value of the type `more` stands for an unknown number of further items in a
// collection, and an object has it under moreKey. See value.go and token.go.
//
// c.settle turns a failure or a `more` into an unknown value. c.undecided returns an unknown value if one of its
// arguments is unknown, and otherwise a failure. c.Spend counts work, and returns false if evaluation must stop.

// call evaluates a call of a Terraform function. The result is a failure if the arguments do not fit, or if one of them
// fails outside try and can. It is unknown if unknown arguments leave it open, or if the function is not supported.
func (s scope) call(e *hclsyntax.FunctionCallExpr) any {
	c := s.module.config
	if e.Name == "try" || e.Name == "can" {
		return s.try(e)
	}
	evaluated := s.evaluateAll(e.Args)
	args, ok := evaluated.([]any)
	if !ok {
		return evaluated
	}
	if e.ExpandFinal && len(args) > 0 { // as in max(list...)
		last := len(args) - 1
		items, isList := itemsOf(args[last])
		if !isList {
			return c.undecided(args...)
		}
		args = slices.Clip(args[:last])
		for _, item := range items {
			args = append(args, c.settle(item))
		}
	}
	if f, ok := library[e.Name]; ok {
		return c.callLibrary(f, args)
	}
	if len(args) == 0 {
		return withoutArguments(e.Name)
	}
	if items, ok := itemsOf(args[0]); ok && !c.Spend(len(items)/bytesPerStep) {
		return unknownValue
	}
	result, ok := s.builtIn(e.Name, args)
	if !ok {
		return c.undecided(args...)
	}
	return result
}

// withoutArguments returns the result of a function that is called without arguments: an empty object for merge, and
// an unknown value for any other.
func withoutArguments(name string) any {
	if name == "merge" {
		return object{}
	}
	return unknownValue
}

// try evaluates a call of try or can. For try, it returns the first argument that does not fail, or else a failure.
// For can, it returns whether the argument does not fail, or an unknown value if that cannot be decided.
func (s scope) try(e *hclsyntax.FunctionCallExpr) any {
	for _, arg := range e.Args {
		value := s.evaluate(arg)
		if e.Name == "can" {
			if isUnknownText(value) && !s.module.config.isPresent(value.(string)) { // nothing shows that it exists
				return value
			}
			return !isFailure(value)
		}
		if !isFailure(value) {
			return value
		}
	}
	return failure("")
}

// builtIn calls one of the Terraform functions that this package implements itself, such as merge, lookup or
// jsondecode, with at least one argument. Encoding functions such as base64encode return their argument unchanged.
// builtIn returns false if the arguments do not fit, or are too uncertain to decide the result. The result of a
// function that it does not know is unknown.
func (s scope) builtIn(name string, args []any) (any, bool) {
	c := s.module.config
	first := args[0]
	var second any
	if len(args) > 1 {
		second = args[1]
	}
	switch name {
	case "sensitive", "nonsensitive", "tomap", "abspath":
		return first, true
	case "base64encode", "base64decode", "base64gzip", "textencodebase64", "urlencode":
		return first, true // the text stays readable, so that the addresses in it are found
	case "tostring":
		if first == nil {
			return nil, true
		}
		return textOf(first)
	case "tonumber":
		return numberOf(first)
	case "tobool":
		return boolOf(first)
	case "merge":
		return c.merge(args)
	case "concat":
		return c.concat(args)
	case "coalesce", "coalescelist":
		return c.coalesce(args)
	case "lookup":
		value := s.index(first, second)
		if isFailure(value) && len(args) > 2 && first != nil {
			return args[2], true
		}
		return value, true
	case "length":
		return lengthOf(first)
	case "keys", "values":
		return keysOrValues(first, name == "keys")
	case "jsonencode", "yamlencode": // JSON is also YAML
		return c.encodeJSON(first), true
	case "jsondecode", "yamldecode":
		text, ok := first.(string)
		whollyUnknown := isUnknownText(text) && without(text, isToken) == ""
		if !ok || whollyUnknown {
			return nil, false
		}
		if name == "yamldecode" {
			return c.decodeYAML(text), true
		}
		return c.decodeJSON(text), true
	case "file", "filebase64":
		return c.fileContent(first), true
	case "fileexists":
		content := c.fileContent(first)
		return !isFailure(content), !isUnknownText(content) // whether it exists, and whether that is known
	case "templatefile":
		return s.render(c.fileContent(first), second), true
	case "templatestring":
		return s.render(first, second), true
	case "startswith", "endswith", "strcontains":
		a, _ := keyOf(first)
		b, _ := keyOf(second)
		test := map[string]func(a, b string) bool{
			"startswith":  strings.HasPrefix,
			"endswith":    strings.HasSuffix,
			"strcontains": strings.Contains,
		}
		return test[name](a, b), c.isKnown(args)
	case "cidrsubnets": // only the number of subnets matters
		return slices.Repeat([]any{unknownValue}, len(args)-1), true
	}
	if f := listFunctions[name]; f != nil {
		items, ok := itemsOf(first)
		if !ok {
			// tolist and toset pass null through. For any other function, the argument does not fit.
			passesNull := name == "tolist" || name == "toset"
			return nil, first == nil && passesNull
		}
		return f(c, items, args[1:])
	}
	return c.unknown(args), true
}

// merge implements Terraform's merge: it joins objects, and later fields win. Unknown arguments leave a placeholder
// under moreKey, which shows that the result may have further fields. The second result is always true.
func (c *Config) merge(args []any) (any, bool) {
	merged := object{}
	for _, arg := range args {
		fields, ok := arg.(object)
		if !ok && arg != nil {
			fields = object{moreKey: arg}
		}
		c.Spend(len(fields))
		rest := merged[moreKey] // Copy may overwrite the tokens of earlier unknown arguments
		maps.Copy(merged, fields)
		if merged[moreKey] != nil {
			merged[moreKey] = more(c.unknown(rest, merged[moreKey]))
		}
	}
	return merged, true
}

// concat joins lists. An unknown argument becomes one item of the type `more`. It returns false if any other argument
// is not a list.
func (c *Config) concat(args []any) (any, bool) {
	joined := []any{}
	for _, arg := range args {
		items, ok := itemsOf(arg)
		if isUnknownText(arg) {
			items = []any{more(arg.(string))}
		} else if !ok {
			return nil, false
		}
		if !c.Spend(len(items)) {
			return unknownValue, true
		}
		joined = append(joined, items...)
	}
	return joined, true
}

// coalesce returns the first argument that is not null, an empty string or an empty list, and false if there is none.
// The result is unknown if an unknown argument that could be empty comes first.
func (c *Config) coalesce(args []any) (any, bool) {
	for i, arg := range args {
		if isUnknownText(arg) && !c.isPresent(arg.(string)) {
			return c.unknown(args[i:]), true
		}
		items, isList := itemsOf(arg)
		isEmpty := arg == nil || arg == "" || (isList && len(items) == 0)
		if !isEmpty {
			return arg, true
		}
	}
	return nil, false
}

// lengthOf returns the number of items in a collection, or of characters in a string. It returns false if that number
// is unknown, or if the value has another type.
func lengthOf(value any) (any, bool) {
	switch v := value.(type) {
	case string:
		return float64(len([]rune(without(v, isOrigin)))), !isUnknownText(v)
	case object:
		return float64(len(v)), v[moreKey] == nil
	}
	items, ok := itemsOf(value)
	return float64(len(items)), ok && !slices.ContainsFunc(items, isMore)
}

// keysOrValues returns the keys of an object if keys is true, and otherwise its values, in the order of the keys. It
// returns false if the value is not an object.
func keysOrValues(value any, keys bool) (any, bool) {
	list := []any{}
	_, ok := value.(object)
	for _, e := range entriesOf(value) {
		if keys && !isMore(e.value) { // unknown further fields stay a placeholder in both lists
			list = append(list, e.key)
		} else {
			list = append(list, e.value)
		}
	}
	return list, ok
}

// listFunctions holds the functions whose first argument is a list or a set. Each gets its items and the other
// arguments, and returns false if they do not fit.
var listFunctions = map[string]func(c *Config, items, args []any) (any, bool){
	"tolist":   func(_ *Config, items, _ []any) (any, bool) { return items, true },
	"toset":    func(c *Config, items, _ []any) (any, bool) { return c.toSet(items), true },
	"distinct": func(c *Config, items, _ []any) (any, bool) { return c.distinct(items), true },
	"flatten":  func(c *Config, items, _ []any) (any, bool) { return c.flatten([]any{}, items), true },
	"compact": func(_ *Config, items, _ []any) (any, bool) {
		return slices.DeleteFunc(slices.Clone(items), func(item any) bool { return item == nil || item == "" }), true
	},
	"one": func(c *Config, items, _ []any) (any, bool) {
		if len(items) == 0 {
			return nil, true
		}
		return c.settle(items[0]), len(items) == 1
	},
	"alltrue":  func(_ *Config, items, _ []any) (any, bool) { return decide(items, false) },
	"anytrue":  func(_ *Config, items, _ []any) (any, bool) { return decide(items, true) },
	"contains": (*Config).contains,
	"element":  (*Config).element,
	"index":    (*Config).position,
	"slice":    (*Config).slice,
	"sum":      (*Config).sum,
	"zipmap":   (*Config).zipmap,
}

// distinct returns the items without repetitions.
func (c *Config) distinct(items []any) []any {
	list := []any{}
	seen := map[string]bool{}
	for _, item := range items {
		if key := c.fingerprint(item); !seen[key] {
			seen[key] = true
			list = append(list, item)
		}
	}
	return list
}

// toSet returns the distinct items, with strings in ascending order.
func (c *Config) toSet(items []any) set {
	list := c.distinct(items)
	slices.SortStableFunc(list, func(a, b any) int {
		x, _ := a.(string)
		y, _ := b.(string)
		return strings.Compare(x, y)
	})
	return list
}

// flatten appends the items to list, and replaces nested lists by their items.
func (c *Config) flatten(list, items []any) []any {
	for _, item := range items {
		if !c.Spend(1) {
			break
		}
		if inner, ok := itemsOf(item); ok {
			list = c.flatten(list, inner)
		} else {
			list = append(list, item)
		}
	}
	return list
}

// decide implements anytrue, for which true is decisive, and alltrue, for which false is. It returns the decisive
// value if any item has it, and otherwise its opposite. The second result is false if unknown items leave the answer
// open.
func decide(items []any, decisive bool) (any, bool) {
	allKnown := true
	for _, item := range items {
		truth, known := boolOf(item)
		if known && truth == decisive {
			return decisive, true
		}
		allKnown = allKnown && known
	}
	return !decisive, allKnown
}

// contains returns whether an item equals the single argument. The second result is false if that cannot be decided.
func (c *Config) contains(items, args []any) (any, bool) {
	if len(args) != 1 {
		return nil, false
	}
	var comparisons []any
	for _, item := range items {
		comparisons = append(comparisons, c.equal(c.settle(item), args[0]))
	}
	return decide(comparisons, true) // like anytrue
}

// position returns the index of the first item that equals the single argument, and false if there is none.
func (c *Config) position(items, args []any) (any, bool) {
	for i, item := range items {
		if len(args) == 1 && c.fingerprint(item) == c.fingerprint(args[0]) {
			return float64(i), true
		}
	}
	return nil, false
}

// indexes converts the arguments to whole numbers that are not negative. It returns false unless there are exactly n
// arguments and all of them convert.
func indexes(args []any, n int) ([]int, bool) {
	var list []int
	for _, arg := range args {
		if number, ok := numberOf(arg); ok && number >= 0 && number < 1<<31 {
			list = append(list, int(number))
		}
	}
	return list, len(args) == n && len(list) == n
}

// element returns the item at the index in the single argument, which wraps around. It returns false if the index is
// invalid, or if the list is empty or has an unknown length.
func (c *Config) element(items, args []any) (any, bool) {
	at, ok := indexes(args, 1)
	if !ok || len(items) == 0 || slices.ContainsFunc(items, isMore) {
		return nil, false
	}
	return items[at[0]%len(items)], true
}

// slice returns a copy of the items from the index args[0] up to, but not including, args[1]. It returns false if the
// indexes are not a valid range.
func (c *Config) slice(items, args []any) (any, bool) {
	at, ok := indexes(args, 2)
	if !ok || at[0] > at[1] || at[1] > len(items) {
		return nil, false
	}
	return slices.Clone(items[at[0]:at[1]]), true
}

// sum adds up the items. It returns false if one of them is not a known number.
func (c *Config) sum(items, _ []any) (any, bool) {
	total := 0.0
	for _, item := range items {
		n, ok := numberOf(item)
		if !ok {
			return nil, false
		}
		total += n
	}
	return finite(total), true
}

// zipmap returns an object with the items as its keys, and the items of the single argument as its values. It returns
// false unless that argument is a list of the same length and every key is a string, a number or a bool.
func (c *Config) zipmap(items, args []any) (any, bool) {
	if len(args) != 1 {
		return nil, false
	}
	values, ok := itemsOf(args[0])
	if !ok || len(values) != len(items) || !c.Spend(len(items)) {
		return nil, false
	}
	fields := object{}
	for i, item := range items {
		key, ok := keyOf(item)
		if !ok {
			return nil, false
		}
		fields[key] = c.settle(values[i])
	}
	return fields, true
}

// rootPrefix begins the values of path.module and path.root. The rest of such a value is a path in Source.FS.
const rootPrefix = "/repository/"

// fileContent returns the text of the file with a name, which is relative to the root module unless it begins with
// rootPrefix. The result is unknown if the name is, and a failure if the file cannot be read.
func (c *Config) fileContent(name any) any {
	file, ok := keyOf(name)
	if !ok || isUnknownText(file) {
		return c.undecided(name)
	}
	file, fromRoot := strings.CutPrefix(file, rootPrefix)
	if !fromRoot && !path.IsAbs(file) { // Source.FS refuses an absolute path
		file = path.Join(c.source.Root, file)
	}
	text, err := c.readFile(path.Clean(file))
	if err != nil {
		return failure("")
	}
	return string(text)
}

// render evaluates the text of a template with the fields of an object as its variables. The result is a failure if
// the template is not valid, and unknown if its text is.
func (s scope) render(template, variables any) any {
	c := s.module.config
	text, isText := template.(string)
	fields, isObject := variables.(object)
	const stepsPerByte = 1 // parsing is much slower than copying
	fits := isText && (isObject || variables == nil)
	if !fits || isUnknownText(text) {
		return c.undecided(template, variables)
	}
	// Give up on a text that is too long or too deeply nested.
	if !c.Spend(stepsPerByte*len(text)) || !c.checkNesting("", []byte(text), hclsyntax.LexTemplate) {
		return c.undecided(template, variables)
	}
	e, problems := hclsyntax.ParseTemplate([]byte(text), "", hcl.InitialPos)
	if problems.HasErrors() {
		return failure(c.tokensIn(variables))
	}
	inside := scope{module: s.module}
	for name, value := range fields {
		inside = inside.with(name, value)
	}
	at := c.current // positions in the template have no file name, so restore this one afterward
	result := inside.evaluate(e)
	c.current = at
	if isFailure(result) {
		return failure(c.tokensIn(variables))
	}
	return result
}
