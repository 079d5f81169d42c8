package checks

import (
	"bytes"
	"encoding/xml"
	"io"
	"slices"
	"strings"
	"testing"

	"nines/cmd/internal/output/report"
	"nines/model"
)

// TestJUnit writes checks as JUnit XML, with and without strict mode. The XML must follow the schema, and its totals
// of tests, failures and errors must match its test cases. In strict mode, the two warnings count as failed tests.
func TestJUnit(t *testing.T) {
	for _, strict := range []bool{false, true} {
		text := []byte(New(judged(strict), nil).JUnit())
		validateJUnit(t, text)
		var suites junitSuites
		if err := xml.Unmarshal(text, &suites); err != nil {
			t.Fatal(err)
		}
		var tests, failures, errors int
		for _, s := range suites.Suites {
			if s.Tests != len(s.Cases) {
				t.Errorf("%s counts %d tests, has %d", s.Name, s.Tests, len(s.Cases))
			}
			for _, c := range s.Cases {
				tests++
				if c.Failure != nil {
					failures++
				}
				if c.Error != nil {
					errors++
				}
				if c.Name == "" || c.Class == "" || (c.Failure != nil && c.Failure.Message == "") {
					t.Errorf("%+v lacks something", c)
				}
			}
		}
		warnings := 0 // that count as failed tests
		if strict {
			warnings = 2
		}
		totalsMatch := suites.Tests == tests && suites.Failures == failures && suites.Errors == errors
		if !totalsMatch || tests != 9+warnings || failures != 3+warnings || errors != 3 {
			t.Errorf("strict %v: %d tests, %d failures, %d errors; it says %d, %d, %d",
				strict, tests, failures, errors, suites.Tests, suites.Failures, suites.Errors)
		}
	}
}

// Each test has a name of its own, and a name that is unique anyway gets no addition.
func TestJUnitNames(t *testing.T) {
	var c Check
	for _, r := range [][2]string{{"a", "only"}, {"b", ""}, {"b", "orders"}, {"b", "pages"}, {"b", "pages"}, {"b", ""}} {
		c.Requirements = append(c.Requirements, report.Requirement{Text: r[0], SLO: r[1], Status: model.Pass})
	}
	c.Diagnostics = []model.Diagnostic{{Summary: "Wrong."}, {Summary: "Wrong."}}
	var suites junitSuites
	if err := xml.Unmarshal([]byte(New([]Check{c}, nil).JUnit()), &suites); err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, test := range suites.Suites[0].Cases {
		got = append(got, test.Name)
	}
	want := []string{"a", "b", "b (orders)", "b (pages)", "b (pages) #2", "b #2", "Wrong.", "Wrong. #2"}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestJUnitHasOnlyXMLCharacters(t *testing.T) {
	var c Check
	c.Diagnostics = []model.Diagnostic{{Summary: "a\uffffb\ufffec", Code: "E001"}}
	var suites junitSuites
	if err := xml.Unmarshal([]byte(New([]Check{c}, nil).JUnit()), &suites); err != nil {
		t.Fatal(err)
	}
	if got := suites.Suites[0].Cases[0].Error.Text; !strings.HasPrefix(got, "a\ufffdb\ufffdc") {
		t.Errorf("got %q", got)
	}
}

// validateJUnit checks the elements and attributes of text against version 10 of the Jenkins xUnit plugin's schema.
func validateJUnit(t *testing.T, text []byte) {
	t.Helper()
	// Each field is a list of names: the allowed children, the required attributes and the optional attributes.
	type element struct{ inside, must, may string }
	known := map[string]element{
		"":           {inside: "testsuites"},
		"testsuites": {"testsuite", "", "name time tests failures errors"},
		"testsuite": {"testsuite properties testcase system-out system-err", "name tests failures errors",
			"group time skipped timestamp hostname id package file log url"},
		"testcase":   {"skipped error failure system-out system-err", "name", "time classname group"},
		"failure":    {"", "", "type message"},
		"error":      {"", "", "type message"},
		"system-out": {}, "system-err": {},
	}
	stack := []string{""}
	d := xml.NewDecoder(bytes.NewReader(text))
	for {
		token, err := d.Token()
		if err == io.EOF {
			return
		} else if err != nil {
			t.Fatal(err)
		}
		switch e := token.(type) {
		case xml.EndElement:
			stack = stack[:len(stack)-1]
		case xml.StartElement:
			name, parent := e.Name.Local, stack[len(stack)-1]
			if !slices.Contains(strings.Fields(known[parent].inside), name) {
				t.Errorf("%s in %s", name, parent)
			}
			must := strings.Fields(known[name].must)
			for _, a := range e.Attr {
				i := slices.Index(must, a.Name.Local)
				if i >= 0 {
					must = slices.Delete(must, i, i+1)
				} else if !slices.Contains(strings.Fields(known[name].may), a.Name.Local) {
					t.Errorf("%s has %s", name, a.Name.Local)
				}
			}
			if len(must) > 0 {
				t.Errorf("%s lacks %v", name, must)
			}
			stack = append(stack, name)
		}
	}
}
