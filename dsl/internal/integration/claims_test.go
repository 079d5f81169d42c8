package integration

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"nines/dsl"
	"nines/model"
)

// firstWithCode returns the first diagnostic with a code in a valid model, or nil.
func firstWithCode(t *testing.T, code, text string) *model.Diagnostic {
	t.Helper()
	sys, diagnostics := dsl.Load("m.nines", []byte(text), dsl.Options{})
	if sys == nil {
		t.Fatalf("%s\n%v", text, diagnostics)
	}
	if i := slices.IndexFunc(diagnostics, func(d model.Diagnostic) bool { return d.Code == code }); i >= 0 {
		return &diagnostics[i]
	}
	return nil
}

// W123 names the fewest failure domains with which the warning goes away.
func TestAdvisedDomainsSuffice(t *testing.T) {
	advice := regexp.MustCompile(`at least (\d+) failure domains`)
	for _, group := range []string{
		"service s { runs %d of a x %d in rack }",
		"store s { fragments %d of a x %d in rack }",
		"quorum q { %d of a x %d in rack } system s = q",
	} {
		for size := 3; size <= 8; size++ {
			for k := (size+1)/2 + 1; k < size; k++ {
				warning := func(racks int) *model.Diagnostic {
					const parts = "domain rack[%d] { fails every 2y repair 3h } component a { fails every 1y repair 1d }\n"
					return firstWithCode(t, "W123", fmt.Sprintf(parts+group, racks, k, size))
				}
				racks, _ := strconv.Atoi(advice.FindStringSubmatch(warning(2).Help)[1])
				if warning(racks) != nil || warning(racks-1) == nil {
					t.Errorf(group+": %d racks are not the fewest that suffice", k, size, racks)
				}
			}
		}
	}
}

// The advice on a group's size must not lead to a warning that advises the opposite.
func TestAdviceOnSizesSettles(t *testing.T) {
	const parts = "component a { fails every 1y repair 1d loses data }\n"
	for _, c := range []struct{ code, text, help, edited string }{
		{
			code: "W119", text: "store s { fragments 4 of a x 4 }",
			help: "Add a member for parity.", edited: "store s { fragments 4 of a x 5 }",
		},
		{code: "W119", text: "quorum q { a x 1 }", help: "Use 3 members.", edited: "quorum q { a x 3 }"},
		{code: "W119", text: "quorum q { a x 2 }", help: "Use 3 members.", edited: "quorum q { a x 3 }"},
		{
			code: "W116", text: "store s { a x 3 read 1 write 2 }",
			help: "`read 2 write 2`", edited: "store s { a x 3 read 2 write 2 }",
		},
	} {
		if d := firstWithCode(t, c.code, parts+c.text); d == nil || !strings.Contains(d.Help, c.help) {
			t.Errorf("%s\ngot %+v, want the help %q", c.text, d, c.help)
		}
		for _, code := range []string{"W113", "W116", "W119"} {
			if d := firstWithCode(t, code, parts+c.edited); d != nil {
				t.Errorf("%s\ngot %+v", c.edited, d)
			}
		}
	}
}

func TestAdviceKeepsExternalShared(t *testing.T) {
	const text = "external db { availability 99.9% } service cell { needs db } service s { runs cell x 2 }"
	if d := firstWithCode(t, "W136", text); d == nil || strings.Contains(d.Help, "`db`") {
		t.Errorf("got %+v, want help that leaves db alone", d)
	}
}

func TestMinorWarnings(t *testing.T) {
	const parts = `param n = 1
domain zone[2] { fails every 2y repair 3h }
component a, b { fails every 30d repair 1h loses data }
component db { availability 99.9% repair 1h }
external psp { availability 99.9% repair 1h }
`
	const sites = "service live { runs a x 2 in zone[1] } service dr { runs b x 2 in zone[2] }\n"
	for _, c := range []struct {
		code, text string
		minor      bool
	}{
		{code: "W103", text: sites + "standby s { live, dr switch 5m }", minor: true},
		{code: "W103", text: sites + "service near { runs b x 2 in zone[1] } standby s { live, near switch 5m }"},
		{code: "W103", text: sites + "service near { needs live } standby s { 2 of (live, near, dr) switch 5m }"},
		{code: "W103", text: sites + "service s { runs 2 of (live, dr) }"},
		{code: "W103", text: sites + "service s { needs live, dr }"},
		{code: "W103", text: "standby s { a x 2 in zone[1] }"},
		{code: "W103", text: "service s { runs a x 3 in zone[1] health check every 10s fall 3 }"},
		{code: "W108", text: "system s = (a and psp) else (b and psp)", minor: true},
		{code: "W108", text: "system s = (a and db) else (b and db)"},
		{code: "W108", text: "system s = (a and db and psp) else (b and db and psp)"},
		{code: "W116", text: "store s { a x 2 read 1 write 1 }", minor: true},
		{code: "W116", text: "store s { a x 3 read 1 write 1 }"},
		{code: "W119", text: "service s { needs 1 of a x n }", minor: true},
		{code: "W119", text: "pool p { a x n } system s = p", minor: true},
		{code: "W119", text: "store s { a x n read 1 write 1 }", minor: true},
		{code: "W119", text: "service s { needs 1 of a x 1 }"},
		{code: "W119", text: "service s { needs 1 of a x 1  runs b x n }"},
		{code: "W119", text: "service s { needs 1 of a x n, 1 of b x 1 }"},
		{code: "W119", text: "service s { needs 1 of a x n, 1 of b x n }", minor: true},
		{code: "W119", text: "param m = 2 service s { runs 2 of a x m }"},
	} {
		if d := firstWithCode(t, c.code, parts+c.text); d == nil || d.Minor != c.minor {
			t.Errorf("%s\ngot %+v, want %s with Minor %v", c.text, d, c.code, c.minor)
		}
	}
}

func TestReplicationLeadsToStore(t *testing.T) {
	_, diagnostics := dsl.Load("m.nines", []byte("service s { replication 3 }"), dsl.Options{})
	if len(diagnostics) == 0 || !strings.Contains(diagnostics[0].Help, "`nines help store`") {
		t.Errorf("got %v", diagnostics)
	}
}
