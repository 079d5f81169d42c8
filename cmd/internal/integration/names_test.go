package integration_test

import (
	"go/ast"
	"go/types"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"nines/model/modeltest"
)

// generatedWords matches the source of an expression that has words of a generated name, or of an event's identifier.
var generatedWords = regexp.MustCompile(`RoutingPrefix|DetectionSuffix|DropsSuffix|ModeSeparator|RouteRole|StartRole|` +
	`"([a-z ]* of | over | itself|: drops|: not noticed)"`)

// TestOnlyModelParsesNames checks that no file but model/names.go searches a string for the words of a generated name.
func TestOnlyModelParsesNames(t *testing.T) {
	searches := regexp.MustCompile(`^strings\.(Cut|Has|Trim[PS]|Contains|Index|LastIndex|Split|Replace)\w*$`)
	for file, parsed := range parsedSources(t) {
		if file == "model/names.go" {
			continue
		}
		for node := range ast.Preorder(parsed) {
			call, isCall := node.(*ast.CallExpr)
			if !isCall || len(call.Args) < 2 || !searches.MatchString(types.ExprString(call.Fun)) {
				continue
			}
			text, sought := types.ExprString(call.Args[0]), types.ExprString(call.Args[1])
			cutsLabel := strings.Contains(strings.ToLower(text), "name") && strings.Contains(sought, `": "`)
			if cutsLabel || generatedWords.MatchString(sought) {
				t.Errorf("%s: use model.ParseName instead of %s", file, types.ExprString(call))
			}
		}
	}
}

// TestLabelsAreOnlyText gives failures labels that look like generated names. Each output must have the
// same words and numbers as with a plain label.
func TestLabelsAreOnlyText(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	const design = `domain zone[2] { fails "LABEL" every 2y repair 2h }
		component vm { fails "LABEL" every 30d repair 1h  fails silent every 1y detect 5m repair 1h }
		standby db { vm x 2 in zone switch 1m }
		service power { fails "LABEL" every 1y repair 3h hits 30% }
		service shop {
			needs db, power
			fails "LABEL" every 1y repair 1h hits 50%
			deploys 1/w bad 2% detect 5m rollback 5m
			deploys config 1/w bad 5% detect 5m rollback 5m
		}
		require shop.availability >= 99.99%`
	t.Chdir(t.TempDir())
	wordsOf := func(label string) []string {
		if err := os.WriteFile("shop.nines", []byte(strings.ReplaceAll(design, "LABEL", label)), 0o644); err != nil {
			t.Fatal(err)
		}
		text := ""
		for _, command := range []string{"eval", "explain", "check"} {
			code, stdout, stderr := run(command, "shop.nines", "--format", "markdown")
			if code > 1 {
				t.Fatalf("%s exits with %d: %s", command, code, stderr)
			}
			text += stdout
		}
		if !strings.Contains(text, label) {
			t.Errorf("%q does not appear in\n%s", label, text)
		}
		return strings.Fields(strings.ReplaceAll(text, label, "LABEL"))
	}
	labels := []string{"loss of power", "requests of x: y", "load over 5m", "deploys of db", "start of day"}
	for _, label := range labels {
		got, want := wordsOf(label), wordsOf(strings.Repeat("q", len(label)))
		if !slices.Equal(got, want) {
			t.Errorf("the label %q gives\n%s\nwant\n%s", label, got, want)
		}
	}
}
