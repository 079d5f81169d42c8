package analyze

import (
	"fmt"
	"os"
	"strings"
	"testing"
)

// unevenText returns the note on a comparison of the service shop in some models, or "". The files are a.nines, b.nines and so on.
// They can use lib.nines, which has a db with an SLA.
func unevenText(t *testing.T, texts ...string) string {
	t.Helper()
	t.Chdir(t.TempDir())
	if err := os.WriteFile("lib.nines", []byte("component db { availability 99.9% repair 1h }"), 0o666); err != nil {
		t.Fatal(err)
	}
	var designs []Design
	for i, text := range texts {
		file := fmt.Sprintf("%c.nines", 'a'+i)
		if err := os.WriteFile(file, []byte(text), 0o666); err != nil {
			t.Fatal(err)
		}
		a := analyzerOf(t, file, "")
		e, err := a.Evaluate(t.Context(), EvaluateOptions{Brief: true, OneRow: true})
		if err != nil {
			t.Fatal(err)
		}
		designs = append(designs, Design{Analyzer: a, Evaluation: e})
	}
	rows, err := CompareDesigns(t.Context(), designs, "shop")
	if err != nil {
		t.Fatal(err)
	}
	var notes []string
	for _, d := range UnevenNotes(t.Context(), designs, rows) {
		notes = append(notes, d.Summary, d.Help)
	}
	return strings.Join(notes, " ")
}

// TestUnevenNotes checks which comparisons are uneven. Each limit follows from the formulas for series and parallel.
func TestUnevenNotes(t *testing.T) {
	const (
		shop    = "\nservice shop { needs db }"
		selfRun = "component db { fails every 9999h repair 1h }" + shop // down for 1e-4 of the time
		managed = "component db { availability 99.9% repair 1h }" + shop
		withCDN = "\ncomponent cdn { availability 99.95% }\nservice shop { needs db, cdn }"
		above   = "b.nines would beat a.nines if the availability of db were above about 99.99 %."
	)
	for name, c := range map[string]struct {
		texts []string
		want  string // "" for no note
	}{
		"worse":          {[]string{selfRun, managed}, above},
		"no repair time": {[]string{selfRun, "component db { availability 99.9% }" + shop}, above},
		"unavailability": {[]string{selfRun, "component db { unavailability 1e-3 repair 1h }" + shop}, above},
		"param":          {[]string{selfRun, "param sla = 99.9% (99% to 99.99%)\ncomponent db { availability sla }" + shop}, above},
		"service":        {[]string{selfRun, "service db { availability 99.9% repair 1h }" + shop}, above},
		"inner service":  {[]string{selfRun, managed + "\nservice edge { needs shop }\nservice top { needs edge }"}, above},
		"better": {
			[]string{"component db { availability 99.999% }" + shop, selfRun},
			"b.nines would beat a.nines if the availability of db were below about 99.99 %.",
		},
		"pair": {
			[]string{selfRun, "component db { availability 90% }\nservice shop { needs any of db x 2 }"}, "db were above about 99 %.",
		},
		"in domains": {
			[]string{selfRun, "domain zone[2] { never fails\ncomponent db { availability 90% } }\nservice shop { needs any of zone.db }"},
			"zone.db were above about 99 %.",
		},
		"one line for two": {
			[]string{selfRun, "component db, mq { availability 99.9% }\nservice shop { needs db, mq }"}, "db and mq were above about 99.995 %.",
		},
		"no limit": {
			[]string{selfRun, "component db { availability 99.9% }\nservice shop { fails every 4999h repair 1h  needs db }"},
			"b.nines has more downtime than a.nines at any availability of db.",
		},
		"behind a shared SLA": {
			[]string{"component db { fails every 9999h repair 1h }" + withCDN, "component db { availability 99.9% }" + withCDN}, above,
		},
		"behind a renamed SLA": {
			[]string{
				"component db { fails every 9999h repair 1h }" + strings.ReplaceAll(withCDN, "cdn", "edge"),
				"component db { availability 99.9% }" + withCDN,
			},
			above,
		},
		"two SLAs like the shared one": {
			[]string{"component db { fails every 9999h repair 1h }" + withCDN, "component db { availability 99.95% }" + withCDN}, above,
		},
		"another SLA as large": {
			[]string{"component db { fails every 499h repair 1h }" + withCDN, "component db { availability 99.95% }" + shop},
			"db were below about 99.75",
		},
		"only a renamed SLA": {
			[]string{
				"component db { fails every 9999h repair 1h }" + strings.ReplaceAll(withCDN, "cdn", "edge"),
				"component db { fails every 99h repair 1h }" + withCDN,
			},
			"",
		},
		"used file": {[]string{selfRun, `use "lib.nines" as l  service shop { needs l.db }`}, "of l.db were above about 99.99 %."},
		"file used twice": {
			[]string{selfRun, `use "lib.nines" as x  use "lib.nines" as y[1]  service shop { needs x.db, y[1].db }`},
			"of x.db and y.db were above about 99.995 %.",
		},
		"three designs": {
			[]string{selfRun, managed, "component db { fails every 99999h repair 1h }" + shop},
			"b.nines would beat c.nines if the availability of db were above about 99.999 %.",
		},
		"two SLAs":      {[]string{managed, "component db { availability 99.99% }" + shop}, ""},
		"two providers": {[]string{managed, "component rds { availability 99.99% }\nservice shop { needs rds }"}, ""},
		"no SLA":        {[]string{selfRun, "component db { fails every 99h repair 1h }" + shop}, ""},
		"minor SLA":     {[]string{selfRun, "component db { fails every 99h repair 1h }" + withCDN}, ""},
		"only a shared SLA": {
			[]string{"component db { fails every 9999h repair 1h }" + withCDN, "component db { fails every 99h repair 1h }" + withCDN}, "",
		},
		"never repaired": {[]string{"component db { fails every 1y }" + shop, managed}, ""},
	} {
		got := unevenText(t, c.texts...)
		if !strings.Contains(got, c.want) || c.want == "" && got != "" || strings.Count(got, "uneven") > 1 {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
