package chart

import (
	"strings"
	"testing"
)

func TestFit(t *testing.T) {
	font := Font{Size: labelSize}
	for room, want := range map[string]string{"mmm mmm": "mmm mmm", "mmm m…": "mmm m…", "mmm …": "mmm…", "": "m…"} {
		if got := font.Fit("mmm mmm", font.Width(room)); got != want {
			t.Errorf("in the room of %q: got %q, want %q", room, got, want)
		}
	}
}

func TestWrapLabel(t *testing.T) {
	font := Font{Size: labelSize}
	for _, c := range []struct{ text, room, want string }{
		{"mm  mm", "mm  mm", "mm  mm"},
		{"   ", "", "   "},
		{"mm mm mm mm", "mm…", "mm|mm|mm|mm"},
		{"mm mm mm mm mm", "mm…", "mm|mm|mm|mm…"},
		{"mm.mmm", "mm.mm", "mm.|mmm"},
		{"mm.1mm", "mm.1m", "mm.1m|m"},
		{"mm(mmm", "mm(mm", "mm|(mmm"},
	} {
		if got := strings.Join(font.WrapLabel(c.text, font.Width(c.room)), "|"); got != c.want {
			t.Errorf("%q: got %q, want %q", c.text, got, c.want)
		}
	}
	if got := font.breakWord("mm", 0); len(got) != 2 || got[0] != "m" {
		t.Errorf("without room, got the pieces %q, want one for each letter", got)
	}
}
