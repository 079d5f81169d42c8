package pitfall

import (
	"strings"
	"testing"

	"nines/dsl"
	"nines/model"
)

// TestExtrapolations checks which requirements and results get the note of an [early-failures] comment.
func TestExtrapolations(t *testing.T) {
	const base = `# [early-failures: disk-shape 200d] Use a constant rate.
		param disk-shape = 0.6
		component hdd { fails every weibull(shape disk-shape, scale 900y) repair 1d }
		component other { fails every weibull(shape 0.7, scale 900y) repair 1d }
		system s = hdd
		system u = other
		`
	for _, c := range []struct {
		more, result string
		old, new     string
		want         bool
	}{
		{more: "slo s 99%", want: true},
		{more: "require s.mttf >= 100y", want: true},
		{more: "require s.reliability(201d) >= 90%", want: true},
		{more: "mission 1y\nrequire s.reliability >= 90%", want: true},
		{result: "s", want: true},

		{more: "require s.reliability(200d) >= 90%"},
		{more: "mission 30d\nrequire s.reliability >= 90%"},
		{more: "require s survives other"},
		{more: "slo u 99%", result: "u"},
		{result: "s", old: "= 0.6", new: "= 1.2"},
		{result: "s", old: "weibull(shape disk-shape, scale 900y)", new: "50y"},
		{result: "s", old: " 200d]", new: "]"},
	} {
		text := []byte(strings.Replace(base, c.old, c.new, 1) + c.more)
		source := dsl.Parse("m.nines", text)
		sys, problems := source.Load(dsl.Options{})
		if sys == nil {
			t.Fatal(problems)
		}
		subject := Subject{System: sys, Source: source, Texts: map[string][]byte{"m.nines": text}}
		subject.Results = []model.Result{{Target: model.Target{Name: c.result}}}
		var requirements []*model.Requirement
		for i := range sys.Requirements {
			requirements = append(requirements, &sys.Requirements[i])
		}
		notes := Extrapolations(subject, requirements)
		if (notes != nil) != c.want {
			t.Errorf("%+v: got %v", c, notes)
		}
		for _, d := range notes {
			if d.Severity != model.Note || d.Pos.Line != 1 || !strings.Contains(d.Summary, "of hdd") || d.Help != "Use a constant rate." {
				t.Errorf("%+v: got %+v", c, d)
			}
		}
	}
}
