package live

import (
	"regexp"
	"slices"
	"strings"
	"sync"
	"unicode/utf8"

	"nines/dsl"
	"nines/model"
)

// A Param is a number of the text that can be changed to see what happens: the value of a
// param, or any other that says how something is.
type Param struct {
	Place
	Name     string  `json:"name"` // "undo", "db: repair"
	Value    string  `json:"value"`
	Range    string  `json:"range"` // "10m to 90m", "" if none is given
	Declared bool    `json:"declared"`
	Share    float64 `json:"share"` // those that matter have more

	declared model.Pos // of the statement that it stands in
}

// maxParams is how many of them are listed.
const maxParams = 60

var (
	tokens = sync.OnceValue(func() *regexp.Regexp {
		return regexp.MustCompile(`#.*|"[^"]*"?|[\pL_][\pL\pN_-]*|\[?\d[\d.]*(?:e-?\d+)?[a-z%]*(?:/\d*[a-z]+)?`)
	})
	literal = sync.OnceValue(func() *regexp.Regexp {
		return regexp.MustCompile(`^\s*=\s*([\d.]+[a-z%]*(?:/\d*[a-z]+)?)\s*(?:\((.*)\))?\s*(?:#.*)?$`)
	})
	simple       = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`^[\d.]+[a-z%]*(?:/\d*[a-z]+)?$`) })
	unadjustable = []string{"require", "model", "mission", "scenario", "set", "use"} // is asked, not what is
)

// params lists the numbers of a text, those of params first.
func params(source *dsl.Source, text []byte) []Param {
	lines := strings.Split(string(text), "\n")
	declared, others := []Param{}, []Param{}
	for _, d := range source.Declarations() {
		if slices.Contains(unadjustable, d.Kind) {
			continue
		}
		for n := d.Pos.Line; n <= min(d.Pos.EndLine, len(lines)); n++ {
			line, column := lines[n-1], 1
			if n == d.Pos.EndLine {
				line = string([]rune(line)[:min(d.Pos.EndColumn-1, utf8.RuneCountInString(line))])
			}
			if n == d.Pos.Line {
				column = d.Pos.Column
				line = string([]rune(line)[column-1:])
			}
			add := func(list *[]Param, at int, p Param) {
				from := column + utf8.RuneCountInString(line[:at])
				p.declared = d.Pos
				p.Place = Place{n, from, n, from + utf8.RuneCountInString(p.Value)}
				*list = append(*list, p)
			}
			if d.Kind == "param" {
				equals := max(strings.IndexByte(line, '='), 0)
				if m := literal().FindStringSubmatchIndex(line[equals:]); m != nil {
					p := Param{Name: d.Name, Value: line[equals+m[2] : equals+m[3]], Declared: true}
					if m[4] >= 0 {
						p.Range = line[equals+m[4] : equals+m[5]]
					}
					add(&declared, equals+m[2], p)
				}
				continue
			}
			word := ""
			for _, at := range tokens().FindAllStringIndex(line, -1) {
				switch token := line[at[0]:at[1]]; {
				case strings.ContainsAny(token[:1], `#"[`):
				case simple().MatchString(token):
					add(&others, at[0], Param{Name: strings.TrimPrefix(d.Name+": "+word, ": "), Value: token})
				case token == "x":
					word = "number of " + word
				case token == "every":
					word += " every"
				default:
					word = token
				}
			}
		}
	}
	all := append(declared, others...)
	return all[:min(len(all), maxParams)]
}
