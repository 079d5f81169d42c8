package syntax

import (
	"slices"
	"strings"
	"testing"

	"nines/model/modeltest"
)

// TestNext calls Next on sources that break off at the cursor. It checks against a table which kind of name Next
// expects there, and that certain keywords are offered and others are not.
func TestNext(t *testing.T) {
	// The keywords in some must be offered, and the keywords in none must not.
	cases := []struct{ src, names, some, none string }{
		{"", "", "component service system use", "fails needs"},
		{"component ", "", "", "component fails series"},
		{"component db ", "", "in x", "fails"},
		{"component db in ", "domain", "", "series"},
		{"component db { ", "", "fails availability never needs maintenance crew", "component"},
		{"component db { fails ", "", "silent restart every at", "weibull"},
		{"component db { fails every ", "param", "weibull max", "repair silent"},
		{"component db { fails every 30d ", "", "repair loses fails", "every"},
		{"domain zone { ", "", "fails component service", "model"},
		{"service s { ", "", "needs runs deploys", "component"},
		{"service s { needs ", "part", "series any", "weibull"},
		{"service s { needs a ", "", "else via needs", "repair"},
		{"service s { needs a via ", "cache", "", "series"},
		{"component a { never fails }\nsystem s = ", "part",
			"series parallel mix not connected all any", "component max"},
		{"standby db { pg x 2 ", "", "hot detect switch fenced", "runs"},
		{"quorum q { pg x 3 over ", "network", "", ""},
		{"shock every 1y hits a ", "", "each repair", "runs"},
		{"require s ", "", "survives recovers answers", "fails"},
		{"standby db { pg x 2 backup every 6h ", "", "restore", "answers"},
		{"service s { # needs ", "", "", "series"},
	}
	for t, c := range modeltest.Rows(t, 8, cases) {
		next := Next(c.src)
		if next.Names != c.names {
			t.Errorf("%q: got names %q, want %q", c.src, next.Names, c.names)
		}
		for _, word := range strings.Fields(c.some) {
			if !slices.Contains(next.Words, word) {
				t.Errorf("%q: %s is missing in %v", c.src, word, next.Words)
			}
		}
		for _, word := range strings.Fields(c.none) {
			if slices.Contains(next.Words, word) {
				t.Errorf("%q: unexpected %s", c.src, word)
			}
		}
	}
}

// BenchmarkNext measures one completion request.
func BenchmarkNext(b *testing.B) {
	for b.Loop() {
		Next("service s { needs ")
	}
}
