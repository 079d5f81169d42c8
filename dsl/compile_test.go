package dsl

import (
	"testing"

	"nines/model"
)

// The limit on parts is decided from both sides without creating any.
func TestPartsAreCountedFirst(t *testing.T) {
	const cells = "component c { fails every 30d repair 1h }\nservice shop { runs cell x 10 }\n"
	for text, isRefused := range map[string]bool{
		cells + "service cell { runs c x 99999 }":                     false, // each copy of cell is a domain too
		cells + "service cell { runs c x 100000 }":                    true,
		"domain d[10] { component c[99999] { availability 99% } }":    false,
		"domain d[10] { component c[100000] { availability 99% } }":   true,
		"domain d[9999] { component c[999999] { availability 99% } }": true,
	} {
		src := Parse("model", []byte(text))
		b := newBuilder(src, Options{})
		b.declare.DeclareModel("", nil)
		b.declare.ClassifyComponents()
		b.declare.CheckSize()
		if b.declare.Refused != isRefused {
			t.Errorf("%s: refused is %v", text, b.declare.Refused)
		}
		if b = newBuilder(src, Options{}); isRefused && (!b.compile(Options{}) || len(b.Sys.Parts) > 0 || !b.HasErrors()) {
			t.Errorf("%s: %d parts were created, and errors are %v", text, len(b.Sys.Parts), b.HasErrors())
		}
	}
}

func TestZeroSourceHasNoFiles(t *testing.T) {
	var src Source
	if got := src.Statements("shop.nines"); got != nil {
		t.Errorf("got the statements %v, want none", got)
	}
	if src.Ignores(model.Diagnostic{Code: "W141", Pos: model.Pos{File: "shop.nines", Line: 1}}) {
		t.Error("a source without comments ignores a warning")
	}
}
