package integration

import (
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"testing"

	"nines/dsl"
	"nines/model"
	"nines/model/modeltest"
)

// A model that is loaded with its own requirements has the same requirements as after a plain Load.
func TestRestatingOwnRequirements(t *testing.T) {
	open := func(from, name string) (dsl.File, error) {
		path := filepath.Join(filepath.Dir(from), name)
		text, err := os.ReadFile(path)
		return dsl.File{Name: path, Text: text}, err
	}
	opts := dsl.Options{Open: open}
	top, _ := filepath.Glob("../../../examples/*.nines")
	nested, _ := filepath.Glob("../../../examples/*/*.nines")
	compared := 0
	for i, path := range append(top, nested...) {
		if i%6 > 0 && !modeltest.Long() {
			continue
		}
		file, err := open(".", path)
		if err != nil {
			t.Fatal(err)
		}
		src := dsl.Parse(path, file.Text)
		want, _ := src.Load(opts)
		if want == nil || want.Requirements == nil {
			continue
		}
		got, problems := src.LoadWithRequirementsOf(src, opts, opts)
		same := func(a, b model.Requirement) bool {
			a.Text = b.Text // it may have gained a subject
			return reflect.DeepEqual(a, b)
		}
		if got == nil || problems != nil || !slices.EqualFunc(got.Requirements, want.Requirements, same) {
			t.Errorf("%s: the requirements differ: %v", path, problems)
		}
		compared++
	}
	if compared == 0 {
		t.Error("no example has a requirement")
	}
}

func TestRestatingRequirementsOfUsedFile(t *testing.T) {
	const service = "component db { fails every 30d repair 1h }\nservice pay { needs db }\n"
	using := func(text string) dsl.Options {
		return dsl.Options{Open: func(_, name string) (dsl.File, error) {
			return dsl.File{Name: name, Text: []byte(text)}, nil
		}}
	}
	text := []byte(`use "pay.nines" as team`)
	sys, problems := dsl.Parse("shop.nines", text).LoadWithRequirementsOf(dsl.Parse("shop.nines", text),
		using(service+"param goal = 3\nrequire nines >= goal"), using(service+"slo pay 90%"))
	if sys == nil || len(sys.Requirements) != 1 {
		t.Fatalf("want one requirement, got the problems %v", problems)
	}
	if q := sys.Requirements[0]; q.Bound.P != 3 || sys.Targets[q.Target].Name != "team.pay" {
		t.Errorf("got %+v", q)
	}
}
