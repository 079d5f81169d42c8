package integration

import (
	"fmt"
	"io"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"nines/dsl"
	"nines/dsl/internal/dsltest"
	"nines/model"
	"nines/model/analytic"
	"nines/model/encoding/openpsa"
	"nines/model/modeltest"
	"nines/montecarlo"
)

// In the texts of this file, FAILS is the failure of a server, and ZONE that of a domain.
var failureWords = strings.NewReplacer("FAILS", "fails every 10d repair 10h", "ZONE", "fails every 50d repair 5h")

var usedFiles = map[string]string{
	"one.nines":     "component vm { FAILS }",
	"three.nines":   "component vm[3] { FAILS }",
	"service.nines": "service web { FAILS }",
}

// The written-out declarations of three servers.
const (
	threeServers = "component a, b, c { FAILS }"
	threeInZones = `domain z1, z2, z3 { ZONE }
		component a in z1 { FAILS }  component b in z2 { FAILS }  component c in z3 { FAILS }`
	threeInCell = `domain z1, z2, z3, cell { ZONE }
		component a in cell { needs z1  FAILS }  component b in cell { needs z2  FAILS }
		component c in cell { needs z3  FAILS }`
)

// A memberForm is a shorthand for the members `a, b, c` of writtenOut.
type memberForm struct {
	declarations string
	members      string
	components   string // the name of the servers in statements such as `shock`
	writtenOut   string
}

var componentForms = []memberForm{
	{"component vm { FAILS }", "vm x 3", "vm", threeServers},
	{"param n = 3  component vm { FAILS }", "vm x n", "vm", threeServers},
	{"component vm[3] { FAILS }", "vm", "vm", threeServers},
	{"domain eu { component vm[3] { FAILS } }", "eu.vm", "eu.vm", threeServers},
	{`use "one.nines" as lib`, "lib.vm x 3", "lib.vm", threeServers},
	{`use "three.nines" as lib`, "lib.vm", "lib.vm", threeServers},
	{`use "one.nines" as lib[3]`, "lib.vm", "lib.vm", threeServers},
	{"domain zone[3] { ZONE }  component vm { FAILS }", "vm x 3 in zone", "vm", threeInZones},
	{"domain zone[3] { ZONE }  component vm in zone { FAILS }", "vm x 3", "vm", threeInZones},
	{"domain zone[3] { ZONE  component vm { FAILS } }", "zone.vm", "zone.vm", threeInZones},
	{"domain eu { domain zone[3] { ZONE  component vm { FAILS } } }", "eu.zone.vm", "eu.zone.vm", threeInZones},
	{"domain zone[3] { ZONE }  domain cell { ZONE  component vm[3] in zone { FAILS } }", "cell.vm", "cell.vm", threeInCell},
}

var serviceForms = []memberForm{
	{"component vm { FAILS }  service web { needs vm }", "web x 3", "vm", threeServers},
	{"component vm { FAILS }  template web { needs vm }", "web x 3", "vm", threeServers},
	{"component vm { FAILS }  let web = vm", "web x 3", "vm", threeServers},
	{"domain zone[3] { ZONE  component vm { FAILS }  service web { needs vm } }", "zone.web", "zone.vm", threeInZones},
}

// The places that take members, which are written as @.
var (
	placesForAny = []string{
		"system s = parallel(@)", "system s = series(@)", "system s = 2 of (@)", "system s = 2 of @",
		"system s = any of (@)", "system s = all of (@)", "system s = majority of (@)",
		"let g = parallel(@)  service s { needs g }", "service s { needs 2 of (@) }",
		"service s { runs @ }", "service s { runs 2 of @ }", "service s { runs 2 of (@) }", "service s { runs all of @ }",
		"template t { runs @ }  service s like t", "template t { needs 2 of (@) }  service s like t",
	}
	placesForComponents = []string{
		"pool g { @ }  system s = g", "pool g { 2 of (@) }  system s = g", "pool g { @ }  system s = 2 of g",
		"domain d { pool g { @ } }  system s = 2 of d.g",
		"quorum s { @ }", "standby s { @ switch 1h }", "vote g { @ }  system s = g", "bft g { @ }  system s = g",
		"store s { @ read 2 write 2 }",
		"component db { FAILS }  cache g { @ hit 90% before db }  service s { needs db via g }",
	}
	placesWithClauses = []string{
		"service s { runs @ crew 1 }", "service s { needs 2 of (@) crew 1 }", "service s { runs @ common cause 10% }",
		"service s { runs 2 of @ maintenance every 1w for 1h rolling }",
	}
)

// statementsOnMembers are statements that list the servers as #.
var statementsOnMembers = []string{
	"", "crew ops x 1 { repairs # }", "shock every 100d hits # each 50% repair 4h", "common cause 10% among #",
	"maintenance m { takes # every 1w for 1h }",
}

// memberTexts returns a model in shorthand and written out.
func memberTexts(form memberForm, place, statement string) [2]string {
	short := strings.NewReplacer("@", form.members, "#", form.components)
	long := strings.NewReplacer("runs @", "runs 1 of (a, b, c)", "of @", "of (a, b, c)", "@", "a, b, c", "#", "a, b, c")
	return [2]string{
		lines(form.declarations, short.Replace(lines(place, statement, "require s survives any #"))),
		lines(form.writtenOut, long.Replace(lines(place, statement)), "require s survives a"),
	}
}

// TestShorthandForMembers checks the law that every way to name members equals the written-out list, in every place.
func TestShorthandForMembers(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	var pairs [][2]string
	add := func(forms []memberForm, places, statements []string) {
		for _, form := range forms {
			for _, place := range places {
				if strings.HasPrefix(form.declarations, "use") && strings.Contains(place, "(@) crew") {
					continue // the crew of a service repairs no dependency from another file
				}
				for _, statement := range statements {
					pairs = append(pairs, memberTexts(form, place, statement))
				}
			}
		}
	}
	add(componentForms, slices.Concat(placesForAny, placesForComponents), statementsOnMembers)
	add(componentForms, placesWithClauses, []string{""})
	add(serviceForms, placesForAny, statementsOnMembers)
	order := rand.New(rand.NewPCG(1, 2)).Perm(len(pairs))
	known := map[string]outcomes{} // many pairs share their written-out form
	for _, i := range order[:modeltest.Sample(60, len(pairs))] {
		short, long := pairs[i][0], pairs[i][1]
		if _, ok := known[long]; !ok {
			known[long] = outcomesOf(t, long)
		}
		checkOutcomes(t, short, known[long])
	}
}

// TestShorthandInSpecialPlaces checks the same law for the forms that do not fit every place.
func TestShorthandInSpecialPlaces(t *testing.T) {
	const zonal = "domain zone[3] { ZONE  component vm { FAILS } }\n"
	const spread = "domain zone[3] { ZONE }  component vm { FAILS }\n"
	const regional = "domain zone[3] { ZONE  service web { FAILS } }\n"
	const twoInZone = "domain z { ZONE }  component a, b in z { FAILS }  system s = a or b"
	for _, pair := range [][2]string{
		{regional + "service s { runs zone[2].web x 2 }", twoInZone},
		{regional + "service s { runs zone.web x 3 }", threeInZones + "system s = a or b or c"},
		{regional + "service pair { runs zone[2].web x 2 }  system s = pair x 1", twoInZone},
		{regional + "domain cell { ZONE  service pair { runs zone[2].web x 2 } }  system s = cell.pair", twoInZone},
		{zonal + "service pair { runs zone[2].vm x 2 }  system s = pair x 1", twoInZone},
		{"domain eu { ZONE  component vm { FAILS } }  service pair { runs eu.vm x 2 }  system s = pair x 1", twoInZone},
		{"domain lib { never fails  service web { FAILS } }  service s { runs lib.web x 3 }", threeServers + "system s = a or b or c"},
		{zonal + "service s { runs zone[2].vm  needs zone[1] }  require s survives any zone.vm",
			threeInZones + "service s { needs b, z1 }  require s survives b"},
		{zonal + "service s { needs 2 of zone.vm crew 1 }", threeInZones + "service s { needs 2 of (a, b, c) crew 1 }"},
		{zonal + "service s { needs 2 of zone.vm crew 1 }  crew own x 3 { repairs zone.vm }",
			threeInZones + "service s { needs 2 of (a, b, c) }"},
		{zonal + "service s { needs 2 of zone.vm crew 1 }  service other { needs any of zone.vm crew 1 }",
			threeInZones + "service s { needs 2 of (a, b, c) }"},
		{zonal + "domain cell { ZONE  service web { runs zone[2].vm } }  system s = cell.web and zone[1]",
			threeInCell + "system s = b and z1"},
		{zonal + "domain cell { ZONE  service web { runs zone[2].vm x 1 } }  system s = cell.web",
			threeInZones + "system s = a"},
		{"domain zone[2] { ZONE  component vm { FAILS }  service web { runs zone[1].vm } }  system s = zone[2].web",
			threeInZones + "system s = b"},
		{"domain zone[3] { component vm { FAILS } }  service s { runs zone.vm x 3 }  require s survives any zone",
			threeServers + "system s = a or b or c  require s survives a"},
		{`use "one.nines" as lib[2]  service s { runs lib.vm x 3 }`, threeServers + "system s = a or b or c"},
		{"domain zone[3] { ZONE }  domain team[2] { component vm in zone { FAILS } }  service s { runs team.vm x 3 }",
			threeInZones + "system s = a or b or c"},
		{"component vm[3] { FAILS }  service s { runs vm[2] }", threeServers + "system s = a"},
		{threeServers + "system s = parallel(a x 2, c x 1)", threeServers + "system s = (a and b) or c"},
		{threeServers + "service s { runs 2 of (a x 2, c x 1) }", threeServers + "system s = 2 of (a, b, c)"},
		{"component vm { FAILS capacity 50% }  service s { runs 1 of (vm x 3) }",
			"component a, b, c { FAILS capacity 50% }  service s { runs 1 of (a, b, c) }"},
		{spread + "domain cell { ZONE  quorum g { vm x 3 in zone } }  system s = cell.g  require s survives cell",
			threeInCell + "system s = 2 of (a, b, c)  require s survives cell"},
		{spread + "service web { needs vm }  domain cell { ZONE  let g = 2 of web x 3 in zone }  system s = cell.g",
			threeInCell + "system s = 2 of (a, b, c)"},
		{spread + `domain cell { ZONE  use "one.nines" as lib in zone[1] }  system s = cell.lib.vm`,
			threeInCell + "system s = a"},
		{spread + `domain cell { ZONE  use "service.nines" as lib in zone[1] }  system s = cell.lib.web`,
			threeInCell + "system s = a"},
	} {
		checkOutcomes(t, pair[0], outcomesOf(t, pair[1]))
	}
}

// TestDiagnosticsOfMembers checks the errors and warnings for some ways to name members.
func TestDiagnosticsOfMembers(t *testing.T) {
	const spread = "domain zone[3] { ZONE  component vm { FAILS } }  service s { runs zone.vm x 6 in zone }\n"
	for text, want := range map[string][]string{
		spread + "crew ops x 1 { repairs zone.vm }":    nil,
		spread + "crew ops x 1 { repairs zone[1].vm }": {"E021"},
		spread + "crew ops x 1 { repairs zone[2].vm }": {"E021"},

		spread + "service other { runs zone[1].vm x 2 in zone }": nil,
		"component vm[4] { FAILS }  system s = 3 out of 4 vm":    nil,
	} {
		_, diagnostics := dsl.Load("m.nines", []byte(failureWords.Replace(text)), dsl.Options{})
		var got []string
		for _, d := range diagnostics {
			if d.Severity != model.Note {
				got = append(got, d.Code)
			}
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s\ngot %v, want %v", text, diagnostics, want)
		}
	}
}

// outcomes holds the results of s, and the verdict of each `survives`.
type outcomes struct {
	model.Result
	verdicts []model.Status
}

var comparedMeasures = []model.Measure{model.Unavailability, model.Outages, model.MTTF}

func loadWithFiles(t *testing.T, text string) *model.System {
	t.Helper()
	open := func(_, name string) (dsl.File, error) {
		return dsl.File{Name: name, Text: []byte(failureWords.Replace(usedFiles[name]))}, nil
	}
	return dsltest.Load(t, failureWords.Replace(text), dsl.Options{Open: open})
}

// outcomesOf solves a model, and simulates the measures that the solver leaves out.
func outcomesOf(t *testing.T, text string) outcomes {
	t.Helper()
	sys := loadWithFiles(t, text)
	results, _, err := analytic.Evaluate(t.Context(), sys, analytic.Options{Targets: []string{"s"}, Measures: comparedMeasures})
	if err != nil {
		t.Fatalf("%s\n%v", text, err)
	}
	o := outcomes{Result: results[0]}
	for _, measure := range comparedMeasures {
		if _, solved := o.Find(measure); !solved {
			o.Values = append(o.Values, simulatedValue(t, sys, measure))
		}
	}
	for i := range sys.Requirements {
		verdict, err := analytic.Survives(t.Context(), sys, &sys.Requirements[i], analytic.Options{})
		if err != nil {
			t.Fatalf("%s\n%v", text, err)
		}
		o.verdicts = append(o.verdicts, verdict.Status)
	}
	return o
}

func simulatedValue(t *testing.T, sys *model.System, measure model.Measure) model.Value {
	t.Helper()
	report, err := montecarlo.Simulate(t.Context(), sys, montecarlo.Options{
		Targets:    []string{"s"},
		Measures:   []model.Measure{measure},
		Runs:       200,
		Horizon:    model.Year,
		Confidence: 0.9999,
		Workers:    1,
	})
	if err != nil {
		t.Fatal(err)
	}
	value, found := report.Results[0].Find(measure)
	if !found {
		t.Fatalf("the simulation gives no %s", measure)
	}
	return value
}

func checkOutcomes(t *testing.T, text string, expected outcomes) {
	t.Helper()
	actual := outcomesOf(t, text)
	for _, measure := range comparedMeasures {
		got, _ := actual.Find(measure)
		want, _ := expected.Find(measure)
		if !modeltest.AtMost(got, want) || !modeltest.AtMost(want, got) {
			t.Errorf("%s\n%s is %s, but %s when written out", text, measure, modeltest.Text(got), modeltest.Text(want))
		}
	}
	if !slices.Equal(actual.verdicts, expected.verdicts) {
		t.Errorf("%s\nthe verdicts are %v, but %v when written out", text, actual.verdicts, expected.verdicts)
	}
}

// TestCellsAcrossZones compares both engines with a formula, for two cells that share three zones.
func TestCellsAcrossZones(t *testing.T) {
	const text = `domain zone[3] { ZONE }
		component pod { FAILS }
		domain cell[2] { FAILS  service web { runs 2 of pod x 3 in zone } }
		system s = any of cell.web
		require s survives any zone
		require s survives any cell
		require s survives any 2 of zone
		require s survives any 2 of cell`
	const up, zone = 240.0 / 250, 1200.0 / 1205
	eitherCell := func(pods float64) float64 { return 1 - math.Pow(1-up*pods, 2) }
	want := 1 - zone*zone*zone*eitherCell(up*up*(3-2*up)) - 3*zone*zone*(1-zone)*eitherCell(up*up)

	o := outcomesOf(t, text)
	if got, _ := o.Find(model.Unavailability); math.Abs(got.Value/want-1) > 1e-9 {
		t.Errorf("solved: got %g, want %g", got.Value, want)
	}
	if low, high := modeltest.Ends(simulatedValue(t, loadWithFiles(t, text), model.Unavailability)); want < low || want > high {
		t.Errorf("simulated: got %g to %g, want %g", low, high, want)
	}
	if want := []model.Status{model.Pass, model.Pass, model.Fail, model.Fail}; !slices.Equal(o.verdicts, want) {
		t.Errorf("got the verdicts %v, want %v", o.verdicts, want)
	}
}

// TestSilentSecondDomain checks that a pool's members have undetected failures whichever of their domains has them.
func TestSilentSecondDomain(t *testing.T) {
	for _, places := range []string{"in feed { needs rack", "in rack { needs feed"} {
		sys := loadWithFiles(t, fmt.Sprintf(`domain rack { ZONE }
			domain feed[2] { fails silent every 1y detect 1h repair 1h }
			component vm[2] %s  FAILS }
			service s { runs vm }`, places))
		err := openpsa.Encode(io.Discard, sys, nil)
		if err == nil || !strings.Contains(err.Error(), "members with undetected failures") {
			t.Errorf("%s: got %v, want the export to refuse the pool", places, err)
		}
	}
}

// TestNoteOnChains checks that the note on `a x 2` beside other entries gives the spelling of each meaning.
func TestNoteOnChains(t *testing.T) {
	for expression, want := range map[string]string{
		"parallel(a x 2, b)":   "`any of a x 2`",
		"a x 2 or b":           "`any of a x 2`",
		"parallel(web x 2, b)": "`any of web x 2`",
		"2 of (a x 2, b)":      "`component a[2]`",
		"2 of (web x 2, b)":    "`runs`",
	} {
		text := fmt.Sprintf("component a, b { FAILS }  service web { FAILS }  system s = %s", expression)
		_, diagnostics := dsl.Load("m.nines", []byte(failureWords.Replace(text)), dsl.Options{})
		explains := func(d model.Diagnostic) bool {
			return d.Code == "N307" && strings.Contains(d.Help, "`all of ") && strings.Contains(d.Help, want)
		}
		if !slices.ContainsFunc(diagnostics, explains) {
			t.Errorf("%s: got %v, want a note with %s", expression, diagnostics, want)
		}
	}
}
