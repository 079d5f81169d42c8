package tfconfig

import (
	"maps"
	"slices"
	"strings"
)

// A token is one private-use character in a string. It stands for a Ref. Because it is text, it survives templates,
// jsonencode and most other functions. There are two kinds:
//
//   - An unknown token replaces a value that is not known, such as the endpoint of a database.
//   - An origin token follows a known value that identifies a resource, such as the name of a table. It adds nothing
//     to the text.
const (
	firstUnknown = 0xF0000  // the start of Unicode's plane 15
	firstOrigin  = 0x100000 // the start of plane 16
	maxTokens    = 0xFFFE   // the number of characters in each of these planes
)

// unknownValue is a value about which nothing is known, not even whether it is null.
const unknownValue = string(rune(firstUnknown))

// A Ref says where a value comes from. It is either an attribute of a resource, or a value that has a name in the
// language. The zero Ref stands for an expression that could not be evaluated.
type Ref struct {
	Resource  *Resource
	Attribute string // the attribute of Resource, or "" for the whole resource
	Name      string // such as "var.stage" or "local.url", if Resource is nil
}

// token returns the private-use character that stands for ref inside strings, and assigns one on first use. first is
// firstUnknown for a token that replaces an unknown value, or firstOrigin for one that marks where a known value
// comes from. If no tokens are left, it records an error and returns unknownValue.
func (c *Config) token(first rune, ref Ref) string {
	i, known := c.tokens[ref]
	if !known {
		i = len(c.refs)
		if i >= maxTokens {
			c.fail(codeTooLarge, c.current, tooLargeHelp,
				"The configuration is too large: it refers to more than %d different attributes.", maxTokens)
			return unknownValue
		}
		c.refs = append(c.refs, ref)
		c.tokens[ref] = i
	}
	return string(first + rune(i))
}

// refOf returns the resource attribute or named value that a token, a private-use character, stands for. It returns
// the zero Ref for a character that was never assigned, which a file may itself contain.
func (c *Config) refOf(token rune) Ref {
	i := int(token-firstUnknown) % (firstOrigin - firstUnknown) // the offset within either plane
	if i >= len(c.refs) {
		return Ref{}
	}
	return c.refs[i]
}

// isToken reports whether r is a token: a private-use character that stands for an unknown value, or that marks where
// a known value comes from.
func isToken(r rune) bool { return r >= firstUnknown }

// isOrigin reports whether r is an origin token: a private-use character that follows a known value and marks the
// resource that it comes from.
func isOrigin(r rune) bool { return r >= firstOrigin }

// isUnknown reports whether r is an unknown token: a private-use character that replaces a value that is not known.
func isUnknown(r rune) bool { return isToken(r) && !isOrigin(r) }

// without returns text without the characters for which drop is true.
func without(text string, drop func(rune) bool) string {
	return strings.Map(func(r rune) rune {
		if drop(r) {
			return -1
		}
		return r
	}, text)
}

// tokensIn returns the distinct tokens anywhere in the values as one string, in a fixed order. A resource or a module
// among the values counts as an unknown token.
func (c *Config) tokensIn(values ...any) string {
	var tokens []rune
	seen := map[rune]bool{}
	add := func(text string) {
		c.Spend(len(text) / bytesPerStep) // count the text against the work limit
		for _, r := range text {
			if isToken(r) && !seen[r] {
				seen[r] = true
				tokens = append(tokens, r)
			}
		}
	}
	var visit func(value any)
	visit = func(value any) {
		if !c.Spend(1) {
			return
		}
		switch v := value.(type) {
		case string:
			add(v)
		case failure: // the result of an invalid operation
			add(string(v))
		case more: // a placeholder for an unknown number of items
			add(string(v))
		case *Resource:
			add(c.token(firstUnknown, Ref{Resource: v}))
		case *module:
			add(unknownValue)
		case object:
			for _, key := range slices.Sorted(maps.Keys(v)) {
				add(key)
				visit(v[key])
			}
		default:
			items, _ := itemsOf(value)
			for _, item := range items {
				visit(item)
			}
		}
	}
	visit(values)
	return string(tokens)
}

// unknown returns an unknown value, as the result of an operation that cannot be carried out on the values. The
// result includes the tokens of the values, so it still shows what it depends on.
func (c *Config) unknown(values ...any) string {
	return c.tokensIn(unknownValue, values)
}

// isKnown reports whether a value has no unknown part.
func (c *Config) isKnown(value any) bool {
	return !strings.ContainsFunc(c.tokensIn(value), isUnknown)
}

// isUnknownText reports whether a value is a string with an unknown part. It may stand for a value of any type.
func isUnknownText(value any) bool {
	text, ok := value.(string)
	return ok && strings.ContainsFunc(text, isUnknown)
}

// isPresent reports whether a partly unknown text is certainly neither null nor empty. That is the case if it has a
// known part, or if every token in it stands for a resource or an attribute of one.
func (c *Config) isPresent(text string) bool {
	if without(text, isToken) != "" {
		return true
	}
	for _, r := range text {
		if c.refOf(r).Resource == nil {
			return false
		}
	}
	return true
}
