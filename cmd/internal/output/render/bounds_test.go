package render

import (
	"bytes"
	"html"
	"math"
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"

	"nines/cmd/internal/judge"
	"nines/cmd/internal/output/layout"
	"nines/cmd/internal/output/report"
	"nines/cmd/internal/output/report/checks"
	"nines/cmd/internal/output/report/diffs"
	"nines/cmd/internal/output/report/explained"
	"nines/cmd/internal/output/report/webpage"
	"nines/cmd/internal/words/quantity"
	"nines/model"
	"nines/model/modeltest"
)

// bounded returns a result whose unavailability is known to lie between low and high.
func bounded(low, high float64) model.Result {
	u := (low + high) / 2
	between := func(m model.Measure, x, low, high float64) model.Value {
		return model.Value{Measure: m, Value: x, Low: low, High: high, Bounded: true, Method: model.Approximate}
	}
	r := model.Result{Target: model.Target{Name: "shop", Kind: "service"}, Values: []model.Value{
		between(model.Availability, 1-u, 1-high, 1-low), between(model.Unavailability, u, low, high),
		between(model.Nines, -math.Log10(u), -math.Log10(high), -math.Log10(low)),
	}}
	r.Values[0].Complement = model.Estimate{Value: u, Low: low, High: high}
	r.Conclude()
	return r
}

// TestSameDigitsEverywhere checks that every text format writes a value with random bounds with the digits that
// package quantity gives it, and never rounds it to 100 % or 0.
func TestSameDigitsEverywhere(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 1))
	spaces := regexp.MustCompile(`[\s\x{a0}]+`)
	for range modeltest.Cases(12, 60) {
		low := math.Pow(10, -1-13*random.Float64())
		r := bounded(low, min(0.9, low*(1+math.Pow(10, 1-9*random.Float64()))))
		before := bounded(low/50, low/49)
		sys := &model.System{Targets: []model.Target{r.Target}}
		q := &model.Requirement{
			Text:    "require shop.availability >= 99.99999999999999%",
			Measure: model.Availability,
			AtLeast: true,
			Bound:   model.Prob{P: 1, Q: 1e-16},
		}
		side := func(r model.Result) checks.Check {
			c := checks.Check{Report: report.New("check", report.Input{File: "shop.nines"}, sys)}
			c.SetResults([]model.Result{r})
			c.SetVerdicts([]model.Verdict{q.Judge(&r)})
			return c
		}
		answer := side(r).Report
		explanation := model.Explanation{Result: r, Down: r.Values[1].Value}
		why := &explained.Explained{Report: answer, Explanations: []model.Explanation{explanation}}
		var page bytes.Buffer
		content := &webpage.Page{Answer: &answer, Explained: why, Required: checks.New([]checks.Check{side(r)}, nil)}
		if err := content.HTML(&page); err != nil {
			t.Fatal(err)
		}
		wide := layout.NewStyle(layout.MaxWidth, false)
		changes := &judge.Changes{Before: &judge.Version{}, After: &judge.Version{}}
		texts := map[string]string{
			"html":    html.UnescapeString(page.String()),
			"eval":    Render(&answer, "text", wide),
			"explain": Render(why, "text", wide),
			"check":   checks.New([]checks.Check{side(r)}, nil).Text(wide),
			"diff":    diffs.New(new(side(before)), new(side(r)), nil, changes).Text(wide),
		}
		unescape := strings.NewReplacer("&lt;", "<", `\>`, ">")
		for name, o := range map[string]report.Output{"eval": &answer, "explain": why} {
			texts["markdown of "+name] = unescape.Replace(Render(o, "markdown", wide))
		}
		for format, text := range texts {
			text = spaces.ReplaceAllString(text, " ")
			want := quantity.Of(&r, model.Availability)
			if strings.HasSuffix(format, "explain") && r.Values[1].High < quantity.Tiny {
				// A summary has no exponents, so the nines carry the digits.
				want = "over 99.9999999999 % available, " + quantity.Of(&r, model.Nines) + " nines"
			}
			if !strings.Contains(text, want) {
				t.Errorf("%s: an availability of %s is not shown:\n%s", format, want, text)
			}
			if strings.Contains(text, " 100 %") || strings.Contains(text, "≈ 0 ") {
				t.Errorf("%s: %g to %g is shown as zero:\n%s", format, r.Values[1].Low, r.Values[1].High, text)
			}
		}
	}
}
