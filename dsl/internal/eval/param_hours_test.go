package eval_test

import (
	"reflect"
	"strings"
	"testing"

	"nines/dsl"
	"nines/model"
	"nines/model/modeltest"
)

// hoursIn loads a model, and returns all the hours of the week that it uses.
func hoursIn(t *testing.T, text string, opts dsl.Options) (hours []*model.Hours) {
	t.Helper()
	sys, diagnostics := dsl.Load("", []byte(text), opts)
	if sys == nil {
		t.Fatalf("%s\n%v", text, diagnostics)
	}
	for _, m := range sys.Parts[0].Modes {
		if m.Shift != nil {
			hours = append(hours, m.Shift.Hours)
		}
	}
	if target := sys.Targets[0]; target.Hours != nil {
		hours = append(hours, target.Hours)
	} else if target.Traffic != nil {
		hours = append(hours, target.Traffic.Hours)
	}
	return hours
}

// TestHoursParams checks that hours mean the same in a param, a scenario and a setting as they do in a clause.
func TestHoursParams(t *testing.T) {
	uses := []string{
		"component a { fails every 9d repair 1h oncall § } service s { needs a }",
		"component a { fails every 9d during § repair 1h } service s { needs a }",
		"component a { fails every 9d repair 1h } crew ops x 1 { repairs a  hours § } service s { needs a }",
		"component a { fails every 9d repair 1h } service s { needs a\n hours §\n}",
		"component a { fails every 9d repair 1h } service s { needs a  demand 9 rps § else 1 rps }",
	}
	values := []string{
		"mon-fri 08:00-18:00", "mon-fri 8-18, sat 9am-1pm", "22:00-06:00", "sat-sun", "weekdays", "mon to thu",
		"mon, wed", "daily 06:00-22:00", "24/7", "24x7",
	}
	for i, use := range uses {
		for j, value := range values {
			if j%len(uses) != i && !modeltest.Long() {
				continue
			}
			isAllWeek := strings.HasPrefix(value, "24")
			var want []*model.Hours
			if !isAllWeek {
				want = hoursIn(t, strings.Replace(use, "§", value, 1), dsl.Options{})
			}
			if (want == nil) != isAllWeek {
				t.Fatalf("%s with %s has no hours", use, value)
			}
			withParam := "\n" + strings.Replace(use, "§", "cover", 1)
			for _, c := range []struct {
				params string
				opts   dsl.Options
			}{
				{params: "param cover = " + value},
				{params: "param cover = other param other = " + value},
				{params: "param cover = tue", opts: dsl.Options{Set: map[string]string{"cover": value}}},
				{
					params: `param cover = 24/7 param sun = 1 scenario "x" { cover = ` + value + ", sun = 2 }",
					opts:   dsl.Options{Scenario: "x"},
				},
			} {
				formatted, _ := dsl.Format("", []byte(c.params+withParam))
				for _, text := range []string{c.params + withParam, string(formatted)} {
					if got := hoursIn(t, text, c.opts); !reflect.DeepEqual(got, want) {
						t.Errorf("%s\nwith %+v has the hours %v, want %v", text, c.opts, got, want)
					}
				}
			}
		}
	}
}
