package integration_test

import (
	"encoding/xml"
	"errors"
	"html"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"nines/model/modeltest"
)

// page runs `nines report` with the given arguments and returns the HTML. It fails the test if the command fails.
func page(t *testing.T, args ...string) string {
	t.Helper()
	code, text, stderr := run(append([]string{"report"}, args...)...)
	if code != 0 {
		t.Fatalf("report %s: exit code %d\n%s", args, code, stderr)
	}
	return text
}

// reportModel writes a model to a temporary file and returns its path.
func reportModel(t *testing.T, text string) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "model.nines")
	if err := os.WriteFile(file, []byte(text), 0o666); err != nil {
		t.Fatal(err)
	}
	return file
}

// titledShop misses its SLO. Every component has a title.
const titledShop = `model "Corner shop"
domain zone "Availability zone" [2] { fails every 3y repair 2h }
component lb "Load balancer" { availability 99.99% repair 10m }
component db "Database" in zone[1] { fails every 90d repair 1h }
component web "Web server" { fails every 30d repair 20m }
service shop "Storefront" {
  runs 2 of web x 3
  needs lb, db
}
require shop.mttf >= 7d
require shop.availability >= 99.95%
`

// TestReportSectionOrder checks the order of the sections, and that technical details appear only in the appendix.
func TestReportSectionOrder(t *testing.T) {
	text := page(t, reportModel(t, titledShop))
	var titles []string
	for _, match := range regexp.MustCompile(`<h2[^>]*>(.*)</h2>`).FindAllStringSubmatch(text, -1) {
		titles = append(titles, match[1])
	}
	want := []string{
		"Requirements", "Causes of downtime", "Plan to meet the requirements", "Architecture", "All services", "Risk over time",
		"Inputs and assumptions", "Appendix",
	}
	if !slices.Equal(titles, want) {
		t.Errorf("the sections are %q, want %q", titles, want)
	}
	if missed := strings.Index(text, `<tr class="fail">`); missed < 0 || missed > strings.Index(text, `<tr class="pass">`) {
		t.Error("the missed requirement does not come first")
	}
	_, causes, _ := strings.Cut(text, `<section id="causes"`)
	if !strings.Contains(causes, "<dd>37.7 d on average (MTTF)</dd>") {
		t.Error("the causes of downtime do not repeat the time to failure of the first screen")
	}
	body, appendix, _ := strings.Cut(text, `<section id="appendix"`)
	if strings.Contains(body, "cut set") || strings.Contains(body, `class="source"`) {
		t.Error("cut sets or the source appear before the appendix")
	}
	for _, title := range []string{"Minimal cut sets", "How the results were calculated", "Model source (11 lines)"} {
		if !strings.Contains(appendix, "<details>\n<summary>"+title+"</summary>") {
			t.Errorf("the appendix has no collapsed part %q", title)
		}
	}
}

// TestReportMethods checks that the appendix gives the method of each finite value, for every service.
func TestReportMethods(t *testing.T) {
	const services = "service shop { fails every 99h repair 1h }\nservice blog { fails every 999h repair 1h }\n"
	for _, c := range []struct{ model, want, unwanted string }{ // regular expressions
		{
			model: services + "slo shop 98%\nslo blog 99%",
			want: `Requirements: exact .* shop availability 99.00 % exact .* point availability \(1 y\) 99.00 % exact ` +
				`.* blog availability 99.900 % exact .* time to failure 41.6 d exact`,
			unwanted: `simulated`,
		},
		{
			model:    "component rock { never fails }\nservice wall { needs rock }",
			want:     `Results: .* Note N205: .* wall availability 100 % exact`,
			unwanted: `Requirements:|ASSUMPTION .*time to failure`,
		},
	} {
		_, methods, _ := strings.Cut(page(t, reportModel(t, c.model)), "<summary>How the results were calculated")
		methods, _, _ = strings.Cut(methods, "</details>")
		methods = withoutMarkup(methods)
		if !regexp.MustCompile(c.want).MatchString(methods) || regexp.MustCompile(c.unwanted).MatchString(methods) {
			t.Errorf("got %q, want %q and no %q", methods, c.want, c.unwanted)
		}
	}
}

// firstScreen returns the text at the top of a page, without markup and without the line that names the file.
func firstScreen(page string) string {
	_, header, _ := strings.Cut(page, "<header>")
	header, _, _ = strings.Cut(header, "</header>")
	header = regexp.MustCompile(`</h1>\n.*`).ReplaceAllString(header, "")
	return withoutMarkup(header)
}

func withoutMarkup(fragment string) string {
	words := strings.Fields(regexp.MustCompile(`<[^>]*>`).ReplaceAllString(fragment, " "))
	return html.UnescapeString(strings.Join(words, " "))
}

// TestReportFirstScreen checks the summary at the top of the page for several kinds of model. It must have no jargon.
func TestReportFirstScreen(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	tests := []struct {
		name  string
		model string
		flags []string
		want  []string // regular expressions
	}{
		{name: "service", model: titledShop, want: []string{
			`^Corner shop: Storefront SLO of 99.95 % missed\. 1.22 h a year over budget\. Missed in about \d+ % of months\.`,
			`To meet it: add a second Database, in Availability zone 2\.`,
			`99.9361 % available 3.19 nines 5.60 h downtime per year 37.7 d average time to failure`,
			`✗ 1 of 2 requirements missed`,
			`Largest causes of downtime Per year Database 4.05 h Load balancer 52.. min Availability zone \(zone\[1\]\) (39.9|40.0) min Web server × 3`,
			`This is a prediction from estimated failure rates, not measured uptime\. `,
			`Exact for these inputs\. The share of missed windows is simulated\.$`,
		}},
		{name: "nothing missed", model: strings.Replace(titledShop, "99.95%", "99.9%", 1), want: []string{
			`Best fixes Saves per year Add a second Database, in Availability zone 2 4.68 h`,
			`This fix reaches 99.9895 % availability\.`,
			`A second, independent instance of Load balancer would save 49.9 min per year\.`,
		}},
		{name: "simulated", model: titledShop, flags: []string{"--max-nodes", "2"}, want: []string{
			`99\.93\d+ % available`,
			`Simulated to within \d %\. The share`,
		}},
		{
			name:  "simulated time to failure",
			model: "component db { fails every 10h repair 1s }\nservice shop { hours 08:00-18:00  needs db }",
			want:  []string{`during service hours 1\.[01]\d* d average time to failure`, `to within \d %\.$`},
		},
		{
			name: "fixes that remove the same downtime",
			model: `component primary { fails every 30d repair 1h }
component backup { fails every 30d repair 1h }
service shop { needs primary else backup }`,
			want: []string{`Saves per year Add a second \w+ 1.00 min This fix reaches`},
		},
		{
			name: "comparison",
			model: `component server { fails every 9d repair 1d }
system one "One server" = all of server x 1
system pair "Two servers" = any of server x 2`,
			want: []string{
				`99.00 % available Highest: Two servers 90.0 % available Lowest: One server`,
				`One server 1.00 nines 90.0 % 36.5 d 9 d Two servers 2.00 nines 99.00 % 3.65 d 54 d`,
			},
		},
		{
			name:  "mission",
			model: "mission 90d\ncomponent computer \"Computer\" { fails every 3y }\nsystem pair = any of computer x 2",
			want: []string{
				`99.377 % chance of surviving the 90 d mission`,
				`4.50 y average time to failure`,
				`Causes of failure within 90 d Share Computer × 2 100.0 %`,
				`This fix reaches a 99.9509 % chance of survival\.`,
			},
		},
		{
			name:  "no repair times",
			model: "component cdn { availability 99.9% }\nservice app { needs cdn }",
			want:  []string{`8.76 h downtime per year Unknown average time to failure the model has no repair time for cdn`},
		},
		{
			name:  "extreme values",
			model: "component node { fails every 1y repair 1m }\nsystem all-six = any of node x 6",
			want: []string{
				`over 99.9999999999 % available`,
				`under 1 ms downtime per year over 999 billion y average time to failure`,
				`May be optimistic\. Results above 9 nines`,
			},
		},
		{name: "durability", flags: []string{repo + "/examples/erasure-coding.nines", "--system", "vault"}, want: []string{
			`10.55 nines durability per year 34.0 billion y average time to data loss`,
			`May be optimistic\.`,
		}},
		{name: "ranges and unknown calls", flags: []string{repo + "/examples/imported/shop.nines"}, want: []string{
			`May be optimistic\. Downtime may be too low`,
			`Likely range about \d\.\d h to \d\d h of downtime`,
		}},
		{name: "cost", flags: []string{repo + "/examples/money.nines"}, want: []string{`Cost 1,957 EUR per month`}},
	}
	technical := regexp.MustCompile(`line \d|cut set|\de[-+]?\d|--[a-z]|nines (check|eval|explain|improve|simulate)|[NW]\d\d\d`)
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			args := test.flags
			if test.model != "" {
				args = append([]string{reportModel(t, test.model)}, args...)
			}
			screen := firstScreen(page(t, args...))
			for _, want := range test.want {
				if !regexp.MustCompile(want).MatchString(screen) {
					t.Errorf("no match for %q in\n%s", want, screen)
				}
			}
			if found := technical.FindString(screen); found != "" {
				t.Errorf("%q does not belong on the first screen:\n%s", found, screen)
			}
		})
	}
}

// hostile has titles and comments that would become markup, script or style if they were not escaped.
const hostile = `model "</title><script>alert(1)</script>\"'&amp;]]>"
param x = 2 # </code><img src=x onerror=alert(1)>
component db "</text></svg><style>*{display:none}</style>" { fails every 30d repair 1h }
component web "javascript:alert(1) {{.}} --> <!--" { fails every 90d repair 25m }
domain zone "` + "\u202e" + `]]></svg>" [2] { fails every 2y repair 2h }
component app in zone[1] { fails every 9d repair 5m }
system shop "<b onmouseover=alert(1)>" = series(db, any of web x x, app)
require shop.availability >= 99.9999%
scenario "</style><script>" { x = 3 }
`

// TestReportPage generates HTML reports for examples and for models with markup in their titles. Each page must pass
// sound: it is well formed, has no scripts or external links, and has no broken internal links.
func TestReportPage(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	for _, args := range [][]string{
		{reportModel(t, hostile)},
		{reportModel(t, hostile+"system other \"<i>\" = series(db)\nrequire other.mttf >= 1d\n")},
		{repo + "/examples/network.nines"},
		{repo + "/examples/nonrepairable.nines"},
		{repo + "/examples/silent-failures.nines", "--simulate", "--runs", "100"},
	} {
		if err := sound(page(t, args...)); err != nil {
			t.Errorf("%s: %v", args[0], err)
		}
	}
}

// sound returns an error for the first defect of an HTML page, or nil. The defects are malformed XML, an element that
// is not on the allowlist (elements), an event handler, a src attribute, an external link, a duplicate id, and a link
// to a missing id.
func sound(text string) error {
	ids := map[string]bool{}
	var wanted []string                          // the ids that links refer to
	open := 0                                    // elements
	d := xml.NewDecoder(strings.NewReader(text)) // the page is XML too, so that all of it can be checked
	for {
		token, err := d.Token()
		switch {
		case err == io.EOF && open == 0:
			for _, id := range wanted {
				if !ids[id] {
					return errors.New("a link has no target: " + id)
				}
			}
			return nil
		case err != nil:
			return err
		}
		switch e := token.(type) {
		case xml.EndElement:
			open--
		case xml.StartElement:
			open++
			if !elements[e.Name.Local] {
				return errors.New("unexpected element " + e.Name.Local)
			}
			for _, a := range e.Attr {
				name := a.Name.Local
				value := a.Value
				switch {
				case strings.HasPrefix(name, "on") || name == "src" || name == "href" && !strings.HasPrefix(value, "#"):
					return errors.New("unexpected attribute " + name + "=" + value)
				case name == "id" && ids[value]:
					return errors.New("duplicate id " + value)
				case name == "id":
					ids[value] = true
				case name == "href":
					wanted = append(wanted, value[1:])
				}
			}
		}
	}
}

// elements lists the elements that a page may have.
var elements = func() map[string]bool {
	all := map[string]bool{}
	for _, name := range strings.Fields(`html head meta title style body header nav main section footer div span p h1 h2 h3 ul ol li a b br
		dl dt dd strong small code table caption thead tbody tr th td figure details summary svg path text`) {
		all[name] = true
	}
	return all
}()

// TestSound checks that sound finds defects.
func TestSound(t *testing.T) {
	for _, text := range []string{
		"<p><b></p>", "<script></script>", `<a href="https://x"></a>`, `<p id="a"></p><p id="a"></p>`,
		`<a href="#a"></a>`, `<p onclick="x"></p>`, "<p>",
	} {
		if sound(text) == nil {
			t.Errorf("sound accepts %s", text)
		}
	}
}
