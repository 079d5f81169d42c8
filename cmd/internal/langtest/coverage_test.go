package langtest

import (
	"go/ast"
	"go/parser"
	"go/token"
	"maps"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"nines/dsl/syntax"
	"nines/model"
	"nines/model/modeltest"
)

// A clause is named after the field of the syntax tree that holds it, as in "Standby.Switch". If a word selects the
// meaning, that word follows, as in "Fails.Mode silent".

// choices lists the words that select a meaning, by field.
var choices = map[string][]string{
	"Fails.Mode":        append(model.ModeNames(), string(syntax.Hang)),
	"Availability.Kind": {"availability", "unavailability"},
	"Component.Kind":    {"component", "domain"},
	"Shift.Word":        {"during", "oncall"},
	"Manner.Word":       {"anyway", "announced", "rolling", "renews"},
	"Waiting.Mode":      {"cold", "warm"},
	"Priority.Level":    {"high", "low"},
	"Timing.Model":      {"asynchronous", "synchronous", "partial"},
	"Law.Name": {
		"exponential", "fixed", "uniform", "triangular", "weibull", "normal", "lognormal", "gamma", "erlang",
		"hyperexponential", "empirical",
	},
}

// leftOut lists the types and fields of the syntax tree that need not be generated, by reason.
var leftOut = map[string]string{
	"they have no effect on a number": "File Comment Name String Label Model Currency Fails.Label Deploys.Label " +
		"Component.Title Service.Title Pool.Title Quorum.Title Vote.Title BFT.Title Standby.Title Crew.Title " +
		"Maintenance.Title Network.Title Detector.Title Store.Title Cache.Title System.Title Let.Title",
	"the compiler turns them into plain numbers or declarations": "Param Range Guess Scenario Set Setting Use Binary " +
		"Negative Call ParenQuantity Per Number Hours.Param Service.Like Service.Inside",
	"they are other spellings of generated clauses": "Replicas Optional Need.Optional Component.More Component.Spread " +
		"Spread.First Members.HasRoles GroupClause.ToStart Partition.At",
	"clausesOf does not see them":                                       "Segment Maintenance.Whole",
	"they only compare a number with a limit, or have no second engine": "Require Measure Survives Within",
	"they describe edits and errors":                                    "Edit Override",
}

// TestEveryClause fails if the generator never writes a clause that affects a number. With LONG=all, it reads 3,000
// models, and logs the pairs of clauses that occur together in none of them.
func TestEveryClause(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	wanted := clausesOfLanguage(t)
	together := map[[2]string]bool{}
	isMissing := func(clause string) bool { return !together[[2]string{clause, clause}] }
	for seed := uint64(0); seed < 3000 && (modeltest.Deep() || slices.ContainsFunc(wanted, isMissing)); seed++ {
		clauses := clausesOf(Draft(seed))
		clauses = slices.DeleteFunc(clauses, func(c string) bool { return !slices.Contains(wanted, c) })
		for i, a := range clauses {
			for _, b := range clauses[i:] {
				together[[2]string{a, b}] = true
			}
		}
	}
	var apart []string
	for i, a := range wanted {
		if isMissing(a) {
			t.Errorf("No model has the clause %s. Generate it, or add it to leftOut.", a)
		}
		for _, b := range wanted[i+1:] {
			if !together[[2]string{a, b}] {
				apart = append(apart, a+" with "+b)
			}
		}
	}
	if modeltest.Deep() {
		pairs := len(wanted) * (len(wanted) - 1) / 2
		t.Logf("%d clauses, %d of %d pairs. No model has:\n%s", len(wanted), pairs-len(apart), pairs, strings.Join(apart, "\n"))
	}
}

// clausesOf returns the sorted clauses of a model.
func clausesOf(text string) []string {
	file, _ := syntax.Parse("random.nines", []byte(text))
	found := map[string]bool{}
	syntax.Replace(file, func(n syntax.Node) syntax.Node {
		node := reflect.Indirect(reflect.ValueOf(n))
		for field, value := range node.Fields() {
			if !field.IsExported() || value.IsZero() {
				continue
			}
			clause := node.Type().Name() + "." + field.Name
			found[clause] = true
			if name, isName := value.Interface().(*syntax.Name); isName {
				found[clause+" "+name.Text] = true
			} else if value.Kind() == reflect.String {
				found[clause+" "+value.String()] = true
			}
		}
		return n
	})
	return slices.Sorted(maps.Keys(found))
}

// clausesOfLanguage reads the types of the syntax tree from the source, and returns the sorted clauses that are not left
// out. A field holds a clause unless its type is a plain string, a number or a way to print it.
func clausesOfLanguage(t *testing.T) (clauses []string) {
	files, err := filepath.Glob("../../../dsl/syntax/*.go")
	if err != nil {
		t.Fatal(err)
	}
	skipped := strings.Fields(strings.Join(slices.Collect(maps.Values(leftOut)), " "))
	for _, name := range files {
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		for n := range ast.Preorder(file) {
			if spec, isType := n.(*ast.TypeSpec); isType && spec.Name.IsExported() && !slices.Contains(skipped, spec.Name.Name) {
				clauses = append(clauses, clausesOfType(spec)...)
			}
		}
	}
	for field, words := range choices {
		for _, word := range words {
			clauses = append(clauses, field+" "+word)
		}
	}
	slices.Sort(clauses)
	return slices.DeleteFunc(clauses, func(c string) bool { return slices.Contains(skipped, c) })
}

// clausesOfType returns the clauses of a type, or nil if it is not a node of the syntax tree.
func clausesOfType(spec *ast.TypeSpec) (clauses []string) {
	body, isStruct := spec.Type.(*ast.StructType)
	if !isStruct || len(body.Fields.List) == 0 || !isOneOf(body.Fields.List[0], "Span", "clauseNode", "statementNode") {
		return nil
	}
	for _, field := range body.Fields.List {
		for _, name := range field.Names {
			if name.IsExported() && !isOneOf(field, "string", "int", "float64", "Form") {
				clauses = append(clauses, spec.Name.Name+"."+name.Name)
			}
		}
	}
	return clauses
}

// isOneOf reports whether the type of a field has one of the names.
func isOneOf(field *ast.Field, names ...string) bool {
	name, isNamed := field.Type.(*ast.Ident)
	return isNamed && slices.Contains(names, name.Name)
}
