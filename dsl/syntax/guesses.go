package syntax

import "strings"

// Guesses calls f for each uncertain value (a Guess) in a declaration. The place argument describes
// where the value is, as in "pump: fails every". Statements nested in a domain are skipped. Guesses does nothing if s
// declares no name.
func Guesses(s Statement, f func(place string, g *Guess)) {
	_, name := Declares(s)
	if name == nil {
		return
	}
	var walk func(n Node, place string)
	walk = func(n Node, place string) {
		words := map[Node]string{} // the keyword before each child, such as "every"
		// The layout of a node lists its first words (head), and then each keyword with its child nodes (parts).
		for _, p := range canonicalLayout(n).parts {
			for _, node := range p.nodes {
				words[node] = p.word
			}
		}
		for _, c := range children(n) {
			switch c := c.(type) {
			case *Guess:
				f(strings.TrimSpace(place+" "+words[c]), c)
			case Clause:
				// A clause starts a new description, from its keyword and the label of a failure.
				head, _, _ := strings.Cut(canonicalLayout(c).head, " ")
				if fails, ok := c.(*Fails); ok && fails.Label != nil {
					head += " " + fails.Label.Text
				}
				walk(c, name.Text+": "+head)
			case Statement: // skip a statement that is nested in a domain
			default:
				walk(c, strings.TrimSpace(place+" "+words[c]))
			}
		}
	}
	walk(s, name.Text+":")
}
