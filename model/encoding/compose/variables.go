package compose

import (
	"maps"
	"regexp"
	"strings"
	"unicode/utf8"

	"nines/model"
	"nines/model/encoding/topology"
)

// Texts may name variables whose values name others, and services share settings, so that a few
// lines stand for much.
const (
	maxExpanded = 16 << 20 // bytes, of all texts and settings
	overhead    = 100      // bytes, of a setting beside its text
	maxNested   = 50       // defaults in defaults
)

// A variable of a container or of a file beside it.
type variable struct {
	name, value string
	at          model.Pos
}

// variables are the values that texts of a file may name.
type variables map[string]string

var variableName = regexp.MustCompile(`^[A-Za-z_][A-Za-z0-9_]*`)

// expand puts the values of variables into a text, as compose does: $NAME or ${NAME}, with
// another text if it is not set (-), set (+), or not set or empty (:-, :+). $$ is a dollar.
func (r *decoder) expand(values variables, text string, at model.Pos) string {
	var out strings.Builder
	r.expandTo(&out, values, text, at, 0)
	return out.String()
}

func (r *decoder) expandTo(out *strings.Builder, values variables, text string, at model.Pos, depth int) {
	write := func(s string) {
		if r.spend(len(s), at) {
			out.WriteString(s)
		}
	}
	for !r.Failed {
		before, rest, found := strings.Cut(text, "$")
		write(before)
		if !found {
			return
		}
		name := variableName.FindString(rest)
		switch {
		case name != "":
			write(r.value(values, name, at))
			text = rest[len(name):]
			continue
		case strings.HasPrefix(rest, "$"):
			write("$")
			text = rest[1:]
			continue
		case !strings.HasPrefix(rest, "{"):
			write("$") // compose refuses it
			text = rest
			continue
		}
		end := closing(rest)
		if end < 0 || depth > maxNested {
			r.errorf(at, "Write it like `${NAME}` or `${NAME:-default}`, or use `$$` for a literal dollar sign.",
				"This value contains an invalid variable reference.")
			return
		}
		inner := rest[1:end]
		text = rest[end+1:]
		name = variableName.FindString(inner)
		other := inner[len(name):]
		value, set := values[name]
		if strings.HasPrefix(other, ":") {
			other, set = other[1:], value != ""
		}
		switch {
		case name == "" || other != "" && !strings.ContainsRune("-+?", rune(other[0])):
			r.errorf(at, "Write it like `${NAME}` or `${NAME:-default}`, or use `$$` for a literal dollar sign.",
				"This value contains an invalid variable reference.")
			return
		case other != "" && other[0] == '+':
			if set {
				r.expandTo(out, values, other[1:], at, depth+1)
			}
		case set:
			write(value)
		case other != "" && other[0] == '-':
			r.expandTo(out, values, other[1:], at, depth+1)
		default:
			write(r.value(values, name, at))
		}
	}
}

// spend counts bytes of what the files stand for, and says whether there may be more.
func (r *decoder) spend(bytes int, at model.Pos) bool {
	if r.expanded += bytes; r.expanded > maxExpanded && !r.Failed {
		r.errorf(at, "Import fewer services at a time.",
			"The files are larger than %d MiB after their variables and shared settings are expanded.", maxExpanded>>20)
	}
	return r.expanded <= maxExpanded
}

// closing is where the brace ends that a text starts with, or -1.
func closing(text string) int {
	open := 0
	for i := range len(text) {
		switch {
		case text[i] == '{' && (i == 0 || text[i-1] == '$'):
			open++
		case text[i] == '}':
			if open--; open == 0 {
				return i
			}
		}
	}
	return -1
}

// value is that of a variable. One is remembered that has none, and could be an address.
func (r *decoder) value(values variables, name string, at model.Pos) string {
	value, set := values[name]
	if set || r.known[name] {
		return value
	}
	r.known[name] = true
	if like := topology.Addresses(name, "host"); len(like) > 0 && like[0].Certain {
		r.unset = append(r.unset, name)
		if len(r.unset) == 1 {
			r.unsetAt = at
		}
	}
	return ""
}

// variablesIn reads a file of lines NAME=value. Values may name variables that are known, or
// set above.
func (r *decoder) variablesIn(file topology.File, known variables) []variable {
	if !utf8.Valid(file.Data) {
		r.errorf(model.Pos{File: file.Name}, "Save it with UTF-8 encoding.", "The file is not UTF-8 text.")
		return nil
	}
	var list []variable
	values := maps.Clone(known)
	text := string(file.Data)
	for number := 1; text != "" && !r.Failed; number++ {
		line, rest, _ := strings.Cut(text, "\n")
		at := model.Pos{File: file.Name, Line: number, Column: 1 + len(line) - len(strings.TrimLeft(line, " \t"))}
		sign := strings.IndexAny(line, "=:")
		name := strings.TrimSpace(strings.TrimPrefix(strings.TrimSpace(line[:max(0, sign)]), "export "))
		start := sign + 1 + len(line[sign+1:]) - len(strings.TrimLeft(line[sign+1:], " \t"))
		switch trimmed := strings.TrimSpace(line); {
		case trimmed == "" || trimmed[0] == '#' || sign < 0: // a name alone has the value that it has for whoever starts compose
			text = rest
			continue
		case name == "" || strings.ContainsAny(name, " \t\"'"):
			r.errorf(at, "Write it as `NAME=value`.", "This line does not begin with a valid variable name.")
			return nil
		}
		value, quote := line[start:], byte(0)
		if start < len(line) && (line[start] == '"' || line[start] == '\'') {
			quote = line[start]
			end := start + 1
			for end < len(text) && text[end] != quote {
				if text[end] == '\\' {
					end++
				}
				end++
			}
			if end >= len(text) {
				r.errorf(at, "", "This value has no closing quotation mark.")
				return nil
			}
			value = text[start+1 : end]
			number += strings.Count(value, "\n")
			_, rest, _ = strings.Cut(text[end:], "\n")
		}
		text = rest
		switch quote {
		case '\'':
			value = strings.ReplaceAll(value, `\'`, "'")
		case '"':
			value = r.expand(values, escapes.Replace(value), at)
		default:
			value, _, _ = strings.Cut(" "+value, " #")
			value = r.expand(values, strings.TrimSpace(value), at)
		}
		values[name] = value
		list = append(list, variable{name, value, at})
	}
	return list
}

var escapes = strings.NewReplacer(`\\`, `\`, `\"`, `"`, `\$`, "$$", `\n`, "\n", `\r`, "\r", `\t`, "\t")
