package render

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"math/big"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"
	"unicode"

	"nines/cmd/internal/output/report"
	"nines/cmd/internal/output/report/checks"
	"nines/cmd/internal/output/report/diffs"
	"nines/cmd/internal/output/report/events"
	"nines/cmd/internal/output/report/explained"
	"nines/cmd/internal/output/report/listings"
	"nines/cmd/internal/output/report/plans"
	"nines/cmd/internal/output/report/reporttest"
	"nines/cmd/internal/output/report/sweeps"
	"nines/model"
)

// TestSchema checks that schema.json matches the schema generated from the output types. UPDATE=1 rewrites the file.
func TestSchema(t *testing.T) {
	s := &schema{comments: fieldComments(t), seen: map[string]bool{}}
	empty := report.Report{System: &model.System{}}
	var kinds []string
	for _, kind := range []struct {
		name     string
		of       reflect.Type
		commands string
	}{
		{"report", reflect.TypeFor[report.Report](), "eval simulate"},
		{"designs", reflect.TypeFor[report.Designs](), "eval"},
		{"check", reflect.TypeFor[checks.Check](), "check"},
		{"checks", reflect.TypeFor[checks.Checks](), "check"},
		{"explanation", reflect.TypeOf((&explained.Explained{Report: empty}).JSONForm()), "explain"},
		{"improved", reflect.TypeOf((&plans.Improved{Report: empty}).JSONForm()), "improve"},
		{"diff", reflect.TypeFor[diffs.Diff](), "diff"},
		{"sweep", reflect.TypeFor[sweeps.Sweep](), "sweep"},
		{"story", reflect.TypeFor[events.Story](), "story"},
		{"replay", reflect.TypeFor[events.Replay](), "replay"},
		{"nines", reflect.TypeFor[listings.Equivalents](), "nines"},
		{"known", reflect.TypeFor[listings.Figures](), "known"},
	} {
		s.seen[kind.name] = true
		s.define(kind.name, kind.of, kind.commands)
		kinds = append(kinds, fmt.Sprintf(`{"$ref": "#/$defs/%s"}`, kind.name))
	}
	s.measures()
	text := fmt.Sprintf(`{
  "$schema": "https://json-schema.org/draft/2020-12/schema",
  "title": "What nines writes with --format json",
  "description": "Times are seconds, rates per second, downtime is seconds per year, outages are per year. A measure that does not apply is absent and a diagnostic says why. Minor versions only add.",
  "anyOf": [%s],
  "$defs": {
%s
  }
}
`, strings.Join(kinds, ", "), strings.Join(s.defs, ",\n"))
	reporttest.Golden(t, "../report/schema.json", text)
}

// A schema collects the definitions of a JSON Schema.
type schema struct {
	comments map[string]string // by package, type and field
	defs     []string
	seen     map[string]bool
}

// rules holds the constraint for each value of the struct tag `schema`. Any other tag is a list of allowed words.
var rules = map[string]string{
	"version":     `"type": "string", "pattern": "^2\\.[0-9]+$"`,
	"probability": `"type": "number", "minimum": 0, "maximum": 1`,
	"amount":      `"type": "number", "minimum": 0`,
	"positive":    `"type": "number", "exclusiveMinimum": 0`,
	"count":       `"type": "integer", "minimum": 0`,
	"number":      `"type": "integer", "minimum": 1`,
	"code":        `"type": "string", "pattern": "^([EWN][0-9]{3})?$"`,
	"line":        `"type": "string", "pattern": "^[-+] "`,
	"kind":        words("system service store standby quorum"),
	"unit":        words("1 s s/y 1/y outages money/mo"),
	"method":      words("exact approximate simulated"),
	"status":      words("pass fail undecided"),
	"severity":    words("error warning note"),
	"timing":      words("asynchronous synchronous partial"),
	"change": words("perfect half_repair half_detect half_bad half_rate half_often careful singly one_more two_more several_more " +
		"fallback retry capacity adopt half_failed half_check spread add_domain add_repairer optional tolerate canary automate add_check " +
		"all_hours no_downtime drain tolerate_longer add_site copy_each unpin share_volume moved"),
	"cause": words("component domain itself deploys takeover common_cause shock link partition maintenance messages " +
		"timeout errors demand crew module start cold_start recovery reduced_service restore"),
	"measure": words(strings.Trim(fmt.Sprint(model.ResultMeasures()), "[]")),
}

// words returns a constraint that allows only the words in a space-separated list.
func words(list string) string {
	return fmt.Sprintf(`"enum": ["%s"]`, strings.Join(strings.Fields(list), `", "`))
}

// define adds the definition of a struct type. For a top-level output, commands lists the values of its "command".
func (s *schema) define(name string, of reflect.Type, commands string) {
	var required, members []string
	for _, f := range reflect.VisibleFields(of) {
		member, options, _ := strings.Cut(f.Tag.Get("json"), ",")
		if f.Anonymous || member == "" || member == "-" {
			continue
		}
		if options == "" {
			required = append(required, `"`+member+`"`)
		}
		rule := s.rule(f.Type, f.Tag.Get("schema"), name+"_"+member)
		if member == "command" {
			rule = words(commands)
		}
		if f.Type == reflect.TypeFor[*uint64]() {
			rule = `"type": ["integer", "null"], "minimum": 0`
		}
		owner := of.FieldByIndex(f.Index[:len(f.Index)-1]).Type
		if len(f.Index) == 1 {
			owner = of
		}
		if comment := s.comments[owner.String()+"."+f.Name]; comment != "" {
			rule += fmt.Sprintf(`, "description": %q`, comment)
		}
		members = append(members, fmt.Sprintf("        %q: {%s}", member, rule))
	}
	s.defs = append(s.defs, fmt.Sprintf("    %q: {\n      \"type\": \"object\",\n      \"required\": [%s],\n      \"properties\": {\n%s\n      }%s\n    }",
		name, strings.Join(required, ", "), strings.Join(members, ",\n"), conditions[name]))
}

// conditions holds extra constraints that the Go types cannot express, by definition name.
var conditions = map[string]string{
	"value": `,
      "allOf": [
        {"if": {"properties": {"method": {"const": "approximate"}}}, "then": {"required": ["note"]}},
        {"if": {"properties": {"method": {"const": "simulated"}}}, "then": {"required": ["confidence", "runs"]}}
      ]`,
}

// publishedNames are the definitions whose names are not those of their types.
var publishedNames = map[string]string{
	"simulation":     "verification",
	"quantile_range": "range",
	"measure_value":  "value",
}

// rule returns the constraint for a field with the given type and `schema` tag. It defines any structs in the type, and
// uses inline as the name of an anonymous one.
func (s *schema) rule(of reflect.Type, tag, inline string) string {
	switch {
	case of == reflect.TypeFor[*big.Int]():
		return rules["count"]
	case of == reflect.TypeFor[report.Params]():
		return `"type": "object", "additionalProperties": {"type": "number"}`
	case of == reflect.TypeFor[report.Measures]():
		return `"$ref": "#/$defs/measures"`
	case of == reflect.TypeFor[report.Diagnostics]():
		return s.rule(reflect.TypeFor[[]report.Diagnostic](), tag, inline)
	case of == reflect.TypeFor[time.Time]():
		return `"type": "string", "format": "date-time"`
	case tag == "nullable":
		return fmt.Sprintf(`"anyOf": [{%s}, {"type": "null"}]`, s.rule(of, "", inline))
	case of.Kind() == reflect.Pointer:
		return s.rule(of.Elem(), tag, inline)
	case of.Kind() == reflect.Slice:
		return fmt.Sprintf(`"type": "array", "items": {%s}`, s.rule(of.Elem(), tag, inline))
	case of.Kind() == reflect.Struct:
		name := inline
		if of.Name() != "" {
			name = ""
			for _, c := range strings.TrimPrefix(of.Name(), "json") {
				if unicode.IsUpper(c) && name != "" {
					name += "_"
				}
				name += string(unicode.ToLower(c))
			}
		}
		name = cmp.Or(publishedNames[name], name)
		if !s.seen[name] {
			s.seen[name] = true
			s.define(name, of, "")
		}
		return fmt.Sprintf(`"$ref": "#/$defs/%s"`, name)
	case rules[tag] != "":
		return rules[tag]
	case tag != "":
		return words(tag)
	}
	return fmt.Sprintf(`"type": %q`, map[reflect.Kind]string{
		reflect.String:  "string",
		reflect.Bool:    "boolean",
		reflect.Float64: "number",
		reflect.Int:     "integer",
		reflect.Uint64:  "integer",
	}[of.Kind()])
}

// measures adds the definition of each measure. A measure that is usually near 1 must also have the complements of
// its value and bounds, because only they have enough digits.
func (s *schema) measures() {
	var members []string
	for _, m := range model.ResultMeasures() {
		rule := fmt.Sprintf(`{"$ref": "#/$defs/value"}, {"properties": {"unit": {"const": %q}}}`, m.Unit())
		if m.Unit() == "1" && m != model.Nines {
			rule += `, {"properties": {"value": {"maximum": 1}}}`
		}
		if m.NearOne() {
			rule += `, {"$ref": "#/$defs/near_one"}`
		}
		if m.TakesTime() {
			rule += `, {"required": ["at"]}`
		}
		members = append(members, fmt.Sprintf("        %q: {\"allOf\": [%s]}", m, rule))
	}
	s.defs = append(s.defs, "    \"measures\": {\n      \"type\": \"object\",\n      \"properties\": {\n"+strings.Join(members, ",\n")+"\n      }\n    }", `    "near_one": {
      "required": ["complement"],
      "allOf": [
        {"if": {"required": ["low"]}, "then": {"required": ["complement_high"]}},
        {"if": {"required": ["high"]}, "then": {"required": ["complement_low"]}}
      ]
    }`)
}

// fieldComments returns the trailing comment of every struct field in package report and its subpackages, keyed by
// "package.Type.Field".
func fieldComments(t *testing.T) map[string]string {
	var files []string
	err := filepath.WalkDir("../report", func(file string, _ fs.DirEntry, err error) error {
		if strings.HasSuffix(file, ".go") && !strings.HasSuffix(file, "_test.go") {
			files = append(files, file)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	comments := map[string]string{}
	for _, file := range files {
		parsed, err := parser.ParseFile(token.NewFileSet(), file, nil, parser.ParseComments)
		if err != nil {
			t.Fatal(err)
		}
		ast.Inspect(parsed, func(n ast.Node) bool {
			if spec, is := n.(*ast.TypeSpec); is {
				if of, is := spec.Type.(*ast.StructType); is {
					for _, f := range of.Fields.List {
						for _, name := range f.Names {
							key := parsed.Name.Name + "." + spec.Name.Name + "." + name.Name
							comments[key] = strings.TrimSpace(f.Comment.Text())
						}
					}
				}
			}
			return true
		})
	}
	return comments
}
