package integration

import (
	"strings"
	"testing"

	"nines/dsl"
)

// TestCopyBesideOriginal checks that a service that is both used and copied draws no warning about hidden names.
func TestCopyBesideOriginal(t *testing.T) {
	const text = `
component app { availability 99.95% }
service stack { needs app }
system one = stack
system two = any of stack x 2`
	_, diagnostics := dsl.Load("", []byte(text), dsl.Options{})
	for _, d := range diagnostics {
		if d.Code[0] != 'N' {
			t.Errorf("%s: %s", d.Code, d.Summary)
		}
	}
}

// TestCopiesInsideDomain checks that `web x 2` in a domain array gives two copies in each domain and none outside,
// although web is declared outside. The copies may be placed in domains that only the inside can name.
func TestCopiesInsideDomain(t *testing.T) {
	for _, place := range []string{"", "in zone"} {
		text := `
service web { fails every 99h repair 1h }
domain region[2] {
	domain zone[2] { fails every 3y repair 2h }
	service front { runs 1 of web x 2 ` + place + ` }
}
system s = any of region.front`
		sys, diagnostics := dsl.Load("", []byte(text), dsl.Options{})
		if sys == nil {
			t.Fatalf("with %q: %v", place, diagnostics)
		}
		var copies []string
		for _, target := range sys.Targets {
			if strings.Contains(target.Name, "web") {
				copies = append(copies, target.Name)
			}
		}
		if len(copies) != 4 {
			t.Errorf("with %q: got the copies %v, want 4", place, copies)
		}
	}
}
