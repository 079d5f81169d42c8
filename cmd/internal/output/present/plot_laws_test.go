package present

import (
	"bytes"
	"cmp"
	"encoding/xml"
	"fmt"
	"math"
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"nines/cmd/internal/input/compiled"
	"nines/cmd/internal/output/chart"
	"nines/cmd/internal/output/plots"
	"nines/cmd/internal/words/lists"
	"nines/model"
	"nines/model/modeltest"
)

// An svgPicture holds the elements of a drawn chart. Its y points down.
type svgPicture struct {
	Width  float64   `xml:"width,attr"`
	Height float64   `xml:"height,attr"`
	Texts  []svgText `xml:"text"`
	Paths  []svgPath `xml:"path"`
}

type svgText struct {
	X     float64 `xml:"x,attr"`
	Y     float64 `xml:"y,attr"`
	Size  float64 `xml:"font-size,attr"`
	Width float64 `xml:"textLength,attr"`
	Fill  string  `xml:"fill,attr"`
	Text  string  `xml:",chardata"`
}

type svgPath struct {
	D    string `xml:"d,attr"`
	Fill string `xml:"fill,attr"`
}

type svgBox struct{ left, top, right, bottom float64 }

func (a svgBox) overlaps(b svgBox) bool {
	return a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom
}

func (a svgBox) with(b svgBox) svgBox {
	return svgBox{left: min(a.left, b.left), top: min(a.top, b.top), right: max(a.right, b.right), bottom: max(a.bottom, b.bottom)}
}

func (w svgText) box() svgBox {
	return svgBox{left: w.X, top: w.Y - 0.73*w.Size, right: w.X + w.Width, bottom: w.Y + 0.15*w.Size}
}

var svgPoint = regexp.MustCompile(`(-?[\d.]+) (-?[\d.]+)`)

func (p svgPath) box() svgBox {
	all := svgBox{left: math.Inf(1), top: math.Inf(1), right: math.Inf(-1), bottom: math.Inf(-1)}
	for _, m := range svgPoint.FindAllStringSubmatch(p.D, -1) {
		x, _ := strconv.ParseFloat(m[1], 64)
		y, _ := strconv.ParseFloat(m[2], 64)
		all = all.with(svgBox{left: x, top: y, right: x, bottom: y})
	}
	return all
}

// checkLayout draws a chart at its default size and on a slide. No text may touch other text or a shape, or leave the
// picture.
func (p plotted) checkLayout(picture chart.Picture) {
	p.Helper()
	_, isStacked := picture.(*chart.Stacks)
	for _, size := range [][2]float64{{0, 0}, {1280, 720}} {
		var out bytes.Buffer
		var svg svgPicture
		err := chart.Write(&out, picture, chart.Options{Format: "svg", Theme: chart.ThemeOf("light"), Width: size[0], Height: size[1]})
		if err := cmp.Or(err, xml.Unmarshal(out.Bytes(), &svg)); err != nil || strings.Contains(out.String(), "NaN") {
			p.Fatalf("%s: %v\n%s", picture.Title(), err, &out)
		}
		var taken []svgBox
		for _, path := range svg.Paths[1:] { // the first is the background
			taken = append(taken, path.box())
		}
		for _, w := range svg.Texts {
			b := w.box()
			collides := func(other svgBox) bool {
				isOwnSegment := isStacked && w.Fill == "#111111" && other.with(b) == other
				return b.overlaps(other) && !isOwnSegment
			}
			if slices.ContainsFunc(taken, collides) || b.left < 0 || b.top < 0 || b.right > svg.Width || b.bottom > svg.Height {
				p.Errorf("%s at %v: %q overlaps something, or leaves the picture", picture.Title(), size, w.Text)
			}
			if cutValue.MatchString(w.Text) {
				p.Errorf("%s at %v: %q is cut", picture.Title(), size, w.Text)
			}
			taken = append(taken, b)
		}
		if table, isTable := picture.(*chart.Table); !isStacked && (!isTable || table.X != nil) {
			if labels := svg.axisLabels(); len(labels) < 3 || len(lists.Unique(labels)) < len(labels) {
				p.Errorf("%s at %v: the axis has the labels %q", picture.Title(), size, labels)
			}
		}
	}
}

var cutValue = regexp.MustCompile(`^([\d≈<]|meets|misses).*…$`)

var tickLabel = regexp.MustCompile(`^\d[\d. e-]*(%|\pL+)?$`)

// axisLabels returns the lowest line of gray numbers.
func (svg svgPicture) axisLabels() (labels []string) {
	ticks := lists.Filter(svg.Texts, func(w svgText) bool { return w.Fill == "#5b6675" && tickLabel.MatchString(w.Text) })
	for _, w := range ticks {
		if !slices.ContainsFunc(ticks, func(other svgText) bool { return other.Y > w.Y }) {
			labels = append(labels, w.Text)
		}
	}
	return labels
}

var writtenTime = regexp.MustCompile(`^(?:< )?([\d.]+) (ms|s|min|h|d)\b`)

// says checks that a text begins with a time, to three digits, or with a bound on it.
func (p plotted) says(text string, seconds float64) {
	p.Helper()
	m := writtenTime.FindStringSubmatch(text)
	if m == nil {
		p.Fatalf("%q is no time, want %g s", text, seconds)
	}
	x, _ := strconv.ParseFloat(m[1], 64)
	x *= map[string]float64{"ms": 1e-3, "s": 1, "min": 60, "h": 3600, "d": 86400}[m[2]]
	if isBound := text[0] == '<' && seconds < x; !isBound && math.Abs(x/seconds-1) > 0.005 {
		p.Errorf("got %q, want %g s", text, seconds)
	}
}

// randomOptions returns a design with three equal regions, and its scenarios. Each changes the repair time of a vendor.
func randomOptions(seed uint64) (text string, scenarios []string) {
	r := rand.New(rand.NewPCG(seed, 1))
	words := func(most int) string { return strings.Repeat(" wordy", r.IntN(most+1)) }
	text = `domain region[3] {
		fails every 1y repair 3h
		component lb "Load balancer" { fails every 20d repair 4h }
		service stack { needs lb }
	}
	`
	scenarios = []string{""}
	needs := "2 of region.stack"
	for i := range 2 + r.IntN(24) {
		text += fmt.Sprintf("param fix%d = 60m\n", i)
		text += fmt.Sprintf("component v%d \"Vendor %d%s\" { fails every %dd repair fix%[1]d costs 10/mo }\n", i, i, words(8), 30+r.IntN(900))
		text += fmt.Sprintf("service inner%d \"Inner %[1]d%s\" { needs v%[1]d }\n", i, words(8))
		needs += fmt.Sprintf(", inner%d", i)
		if i <= int(seed%6) {
			name := fmt.Sprint("option ", i, words(3))
			scenarios = append(scenarios, name)
			text += fmt.Sprintf("scenario %q { fix%d = %dm }\nslo inner%[2]d 99.97%%\n", name, i, 1+2*r.IntN(90))
		}
	}
	return text + fmt.Sprintf("service s \"Shop\" { needs %s  downtime costs 100/h }\nslo s 99.%d%%\n", needs, 5+r.IntN(5)), scenarios
}

// checkComparison checks the bars and the finding against the downtime of each design.
func (p plotted) checkComparison(g *chart.Stacks, downtimes []float64) {
	for i, total := range downtimes {
		bar := g.Bars[i]
		name, amount, changeText, verdict := bar.Heading[0].Text, bar.Heading[1].Text, bar.Heading[3].Text, bar.Heading[4]
		p.says(amount, total)
		p.says(amount, bar.Total)
		if change := total - downtimes[0]; i > 0 {
			p.says(changeText, math.Abs(change))
			if strings.HasSuffix(changeText, "less") != (change < 0) {
				p.Errorf("a change of %g s reads %q", change, changeText)
			}
		}
		isBest := total == slices.Min(downtimes)
		isMissed := bar.Limit.At > 0 && total > bar.Limit.At
		if isBest != strings.HasPrefix(g.Finding, "“"+name+"”") || isMissed != verdict.Missed {
			p.Errorf("the downtimes are %v, but the finding is %q, and bar %d is %+v", downtimes, g.Finding, i, bar)
		}
		sum := 0.0
		for _, segment := range bar.Segments {
			p.says(segment.Text, segment.Amount)
			sum += segment.Amount
		}
		if math.Abs(sum/total-1) > 1e-6 {
			p.Errorf("the causes of design %d add up to %g s, want %g s", i, sum, total)
		}
	}
}

// A database that becomes a standby pair keeps its series, with all its downtime. A changed verdict is listed.
func TestComparisonOfRedesign(t *testing.T) {
	const rest = "\nservice s { needs db }\nrequire s.mean_outage <= 10m"
	single := newPlotted(t, "component db { fails every 90d repair 1h }"+rest)
	pair := newPlotted(t, "component pg { fails every 90d repair 1h }\nstandby db { pg x 2 switch 1m }"+rest)
	picture, err := Plot(t.Context(), []*compiled.Model{single.model, pair.model}, []string{"a", "b"}, single.opts)
	if err != nil {
		t.Fatal(err)
	}
	g := picture.(*chart.Stacks)
	if len(g.Series) != 1 || g.Series[0].Name != "db" || !strings.Contains(fmt.Sprint(g.Bars[1].Heading), "now meets") {
		t.Fatalf("got %+v", g)
	}
	down, _ := pair.eval(model.Downtime, 0)
	pair.says(g.Bars[1].Segments[0].Text, down.Value)
}

// TestChartLaws checks the charts of random designs with many services, equal regions and several scenarios.
func TestChartLaws(t *testing.T) {
	for seed := range uint64(modeltest.Sample(modeltest.Cases(1, 2), 12)) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			text, scenarios := randomOptions(5 * seed)
			p := newPlotted(t, text, "s")
			var downtimes []float64
			for _, name := range scenarios {
				one := p
				one.model = p.model.Compile(t.Context(), compiled.Variant{Scenario: name})
				down, _ := one.eval(model.Downtime, 0)
				downtimes = append(downtimes, down.Value)
			}
			c := formulaCheck{plotted: p}
			p.checkComparison(c.picture(ninesKind, scenarios...).(*chart.Stacks), downtimes)
			p.checkComparison(c.picture(causesKind, scenarios...).(*chart.Stacks), downtimes)
			importance := c.plot(importanceKind, scenarios...)

			c.opts.Targets = nil
			c.plot(costKind, scenarios...)
			c.picture(ninesKind, scenarios...)
			nines := c.plot(ninesKind, "")
			for _, row := range slices.Concat(importance.Rows, nines.Rows) {
				if strings.Contains(row.Name, "region[2]") {
					t.Errorf("one of the equal regions has the row %q", row.Name)
				}
			}
			for i, row := range nines.Rows[1:] {
				if above := nines.Rows[i]; !row.Heading && !above.Heading && row.Dot.Value > above.Dot.Value*(1+1e-6) {
					t.Errorf("%s is less available than %s above it", row.Name, above.Name)
				}
			}
			if t.Failed() {
				t.Log(text)
			}
		})
	}
}

func TestManyDesigns(t *testing.T) {
	text := "param fix = 1h\nservice s { fails every 30d repair fix }\nslo s 99.95%\n"
	scenarios := []string{""}
	for i := 1; i < 14; i++ {
		scenarios = append(scenarios, fmt.Sprintf("Repair within %d minutes", 5*i))
		text += fmt.Sprintf("scenario %q { fix = %dm }\n", scenarios[i], 5*i)
	}
	c := formulaCheck{plotted: newPlotted(t, text, "s")}
	bars := c.picture(ninesKind, scenarios...).(*chart.Stacks).Shorter(2)
	if bars.Bars[1].Heading[0].Text != scenarios[1] || !strings.Contains(bars.Below, "12 more options") {
		t.Errorf("the comparison keeps %v, and says %q", bars.Bars, bars.Below)
	}
	g := c.plot(importanceKind, scenarios...).Narrower(2).Shorter(1)
	if g.Facets[1] != scenarios[1] || !strings.Contains(g.Below, "12 more options") {
		t.Errorf("the importance keeps %v, and says %q", g.Facets, g.Below)
	}
}

// simulatedDown returns an unavailability with an error of 1 %.
func simulatedDown(down float64) model.Value {
	v := model.Value{Measure: model.Unavailability, Method: model.Simulated, Value: down, Bounded: true, Confidence: 0.95}
	v.Low, v.High = 0.99*down, 1.01*down
	return v
}

// The steps of a random plan lead from the first total to the last, and its footer admits to any simulated value.
func TestPlanLaws(t *testing.T) {
	p := plotted{T: t}
	for seed := range uint64(modeltest.Sample(2, 80)) {
		r := rand.New(rand.NewPCG(seed, 3))
		down := math.Pow(10, -2-3*r.Float64())
		plan := &model.Plan{Before: model.Value{Measure: model.Unavailability, Method: model.Exact, Value: down}}
		var words plots.PlanWords
		for range 1 + r.IntN(24) {
			down *= 0.7 + 0.29*r.Float64()
			plan.Steps = append(plan.Steps, model.Step{Improvement: model.Improvement{Unavailability: down}})
			words.Actions = append(words.Actions, "add"+strings.Repeat(" a replica", 1+r.IntN(8)))
			words.Prices = append(words.Prices, "+1,200 EUR/mo")
		}
		plan.After = simulatedDown(down)
		plan.Allowed = 1.1 * down
		g := plots.Plan(plots.Design{}, plan, words)
		p.checkLayout(g)
		left := plan.Before.Value
		for _, row := range g.Rows[1 : len(g.Rows)-1] {
			saved := row.Bars[0].To - row.Bars[0].From
			left -= saved
			p.says(row.Texts[0], saved*model.Year)
			p.says(row.Texts[1], left*model.Year)
		}
		p.says(g.Rows[len(g.Rows)-1].Texts[1], left*model.Year)
		if !strings.Contains(g.Source, "simulated") {
			t.Errorf("seed %d has the footer %q", seed, g.Source)
		}
	}
}

// The axis of nines has enough labels wherever the services lie between the whole nines.
func TestAxisOfNines(t *testing.T) {
	for _, best := range []float64{3.1, 3.6, 4.2, 4.9, 5.2} {
		text := fmt.Sprintf(`service a "Search the whole history" { availability 2.9 nines repair 1h }
			service b { availability %g nines repair 1h }
			slo a 99.9%%
			slo b 99.97%%`, best)
		newPlotted(t, text).draw(ninesKind)
	}
}

// A histogram has no bars where there are no values: neither below the least, nor between two groups.
func TestNoInventedBars(t *testing.T) {
	p := newPlotted(t, "service s { fails a every 300d repair fixed(1h)  fails b every 400d repair fixed(3h) }", "s")
	sum := 0.0
	for _, b := range p.draw(outagesKind).(*chart.Distribution).Bins {
		holds := func(hours float64) bool { return b.From <= hours*3601 && hours*3599 <= b.To }
		if b.Share > 0 && !holds(1) && !holds(3) {
			t.Errorf("there is a bar %+v", b)
		}
		sum += b.Share
	}
	if sum < 0.98 {
		t.Errorf("the bars add up to %g", sum)
	}
}
