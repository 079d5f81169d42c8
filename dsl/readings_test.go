package dsl

import (
	"context"
	"math"
	"slices"
	"strings"
	"testing"

	"nines/model"
	"nines/model/derive"
)

// either returns the first or the second choice in each «first|second» of text.
func either(text string, choice int) string {
	var out strings.Builder
	for i, piece := range strings.FieldsFunc(text, func(r rune) bool { return r == '«' || r == '»' }) {
		if i%2 == 1 {
			piece = strings.Split(piece, "|")[choice]
		}
		out.WriteString(piece)
	}
	return out.String()
}

const readingParts = "component a, b, c, d { fails every 30d repair 1h }\n"

// countReadings includes the combinations.
func countReadings(sys *model.System) (count int) {
	for _, r := range sys.Readings {
		count += 1 + countReadings(r.Compile())
	}
	return count
}

// TestReadingsAreTheirSpellings checks that all readings of a model together are the model in which all is spelled out.
func TestReadingsAreTheirSpellings(t *testing.T) {
	const (
		office = " hours mon-fri 08:00-16:24 " // a quarter of the week
		bad    = " bad 2% detect 5m rollback 10m "
	)
	for _, c := range []struct {
		text     string
		readings int
	}{
		{"service s { deploys «5/w|20/w»" + bad + office + "}", 1},
		{"service s { runs a x 2  deploys «5/w|20/w» drops 5s" + office + "}", 1},
		{"service s { deploys «5/w|20/w» downtime 20s" + office + "}", 1},
		{"service s { deploys «2/w + 3/w|20/w» bad 2% detect 2 * 5m rollback 10m" + office + "}", 1},
		{"param teams = 5\nservice s { deploys «1/w * teams|20/w»" + bad + office + "}", 1},
		{"deploys «5/w|20/w»" + bad + "\nservice back { needs a }\nservice s { needs back" + office + "}", 1},
		{"service back { deploys 1/w * 1" + bad + "}\nservice s { needs back  deploys «5/w|20/w»" + bad + office + "}", 1},

		{"service s { needs a  maintenance every 1w «|from 8h» for 1h" + office + "}", 1},
		{"service s { needs a  maintenance every 1d «|from 8h» for 1h  hours tue-fri 08:00-18:00 }", 1},
		{"service s { needs a  maintenance every 1d «|from 8h» for 1h  hours mon-fri 08:00-18:00, sat 00:00-02:00 }", 1},
		{"service s { needs a  maintenance every 12h «|from 1h» for 1h  hours 13:00-17:00 }", 1},
		{"service s { needs a  maintenance every 1w «|from 32h» for 1h  hours tue-fri 08:00-18:00 }", 1},
		{"maintenance m { takes a every 1w «|from 8h» for 1h }\nmaintenance n { takes b every 1w «|from 8h» for 1h }\n" +
			"service s { needs a or b" + office + "}", 1},

		{"service s { needs a  hours «mon-fri 08:00-17:00|mon-fri 00:00-09:00» }\nrequire s.reliability(9h) >= 99%", 1},
		{"service s { needs a  hours «22:00-06:00|00:00-08:00» }\nrequire s.reliability(9h) >= 99%", 1},
		{"component e { fails every 30d repair 1h during «10:00-12:00|02:00-04:00»  maintenance every 1d «09:00|01:00» for 1h }\n" +
			"service s { needs e  hours «08:00-17:00|00:00-09:00» }\nrequire s.failures(9h) <= 1", 1},

		{"service s { needs a  hours mon« | 10:00-16:00», wed« | 10:00-16:00», fri 10:00-16:00, sun }", 1},
		{"param shift = sat« | 10:00-16:00», sun 10:00-16:00\ncomponent e { fails every 30d repair 1h oncall shift }\nservice s { needs e }", 1},
		{"component e { fails every 30d repair 1h capacity 10 rps }\n" +
			"service s { runs e x 2  demand 15 rps sat« | 10:00-16:00», sun 10:00-16:00 else 5 rps }", 1},

		{"service s { needs «a and b|(a and b)» or c }", 1},
		{"service s { needs a or «b and c|(b and c)» }", 1},
		{"service s { needs «a and b or c and d|(a and b) or (c and d)» }", 1},
		{"service s { needs «a and b and c|(a and b and c)» or d, a and b }", 1},
		{"service s { needs a  «sla 99.9%|» }", 1},

		{"service s { needs a  deploys «5/w|20/w»" + bad + "maintenance every 1w «|from 8h» for 1h" + office + "}", 3},
		{"service s { needs «a and b|(a and b)» or c  «sla 99.9%|»  deploys «5/w|20/w»" + bad + office + "}", 7},
	} {
		sys, target := compiledWithS(t, readingParts+either(c.text, 0))
		index := slices.IndexFunc(sys.Targets, func(t model.Target) bool { return t.Name == target.Name })
		if got := countReadings(sys); got != c.readings {
			t.Errorf("%s: got %d readings, want %d", c.text, got, c.readings)
			continue
		}
		for sys.Readings != nil && slices.Contains(sys.Readings[0].Targets, index) {
			sys = sys.Readings[0].Compile()
		}
		spelled, same := compiledWithS(t, readingParts+either(c.text, 1))
		if derive.Fingerprints(sys)[index] != derive.FingerprintOf(spelled, *same) {
			t.Errorf("%s: the reading is not the second spelling", c.text)
		}
	}
}

// TestSettledStatementsHaveNoReading checks each way to confirm the usual reading, and the defaults that are not open.
func TestSettledStatementsHaveNoReading(t *testing.T) {
	const (
		office  = " hours mon-fri 08:00-18:00 "
		deploys = "deploys 5/w bad 2% detect 5m rollback 10m"
	)
	for _, text := range []string{
		"service s { " + deploys + " }",
		"service s { deploys 5/w * 1 bad 2% detect 5m rollback 10m" + office + "}",
		"service s { deploys 5/w * (168 / 50) bad 2% detect 5m rollback 10m" + office + "}",
		"service back { " + deploys + " } # nines: ignore N324\nservice s { needs back " + deploys + office + "}",
		"service other { " + deploys + " }\nservice s { needs a" + office + "}",

		"service s { needs a  maintenance every 1w for 1h }",
		"service s { needs a  maintenance every 1w for 1h" + office + "} # nines: ignore N333",
		"service s { needs a  maintenance every 1w from 1w for 1h" + office + "}",
		"service s { needs a  maintenance every sat for 1h" + office + "}",
		"service s { needs a  maintenance every 1w 02:00 for 1h" + office + "}",
		"service s { needs a  maintenance every 1w for 1h announced" + office + "}",
		"service s { needs a  maintenance every 25h for 1h" + office + "}",
		"service s { needs a  maintenance every 12h for 1h" + office + "}",
		"service s { needs a  maintenance every 1d for 1h  hours sat-sun }",
		"service other { needs b  maintenance every 1w for 1h }\nservice s { needs a" + office + "}",
		"service s { needs a  maintenance every 1w for 1h  demand 9 rps 18:00-22:00 else 1 rps }",

		"service s { needs a" + office + "}\nrequire s.reliability(1w) >= 9%",
		"service s { needs a" + office + "}\nrequire s.reliability(9h) >= 9% # nines: ignore N336",
		"service s { needs a  hours mon-fri }\nrequire s.reliability(9h) >= 9%",
		"service s { needs a" + office + "}\nrequire s.point_availability(9h) >= 9%",

		"service s { needs a  hours sat, sun 10:00-16:00 } # nines: ignore W170",
		"service s { needs a  hours sat, 10:00-16:00 }",
		"service s { needs a and b or c } # nines: ignore W170",
		"service s { needs a, b or c }",
		"service s { needs a  sla 99.9% } # nines: ignore W170",
		"service s { needs a  sla 99.9% repair 1h }",
	} {
		if sys, _ := compiledWithS(t, readingParts+text); sys.Readings != nil {
			t.Errorf("%s: got a reading because %s", text, sys.Readings[0].Reason)
		}
	}
}

// TestReadingConcernsItsTargets has services with different hours, each of which gets its own rate of deploys.
func TestReadingConcernsItsTargets(t *testing.T) {
	sys, _ := compiledWithS(t, `service back { deploys 5/w bad 2% detect 5m rollback 10m }
		service s { needs back  hours 00:00-06:00 }
		service twin { needs back  hours 00:00-06:00 }
		service half { needs back  hours 00:00-12:00 }`)
	factors := map[string]float64{}
	for _, r := range sys.Readings {
		for _, target := range r.Targets {
			factors[sys.Targets[target].Name] = r.Compile().Deploys[0].Rate / sys.Deploys[0].Rate
		}
	}
	if len(sys.Readings) != 2 || len(factors) != 3 || factors["s"] != 4 || factors["twin"] != 4 || factors["half"] != 2 {
		t.Errorf("got %d readings with the factors %v", len(sys.Readings), factors)
	}
}

// TestReadingKeepsItsFiles compiles a reading after a used file has changed, and after the load was canceled.
func TestReadingKeepsItsFiles(t *testing.T) {
	used := "service back { deploys 5/w bad 2% detect 5m rollback 10m }"
	ctx, cancel := context.WithCancel(t.Context())
	open := func(_, name string) (File, error) { return File{Name: name, Text: []byte(used)}, nil }
	sys, _ := Load("model.nines", []byte("use \"back.nines\" as b\nservice s { needs b.back  hours 00:00-12:00 }"), Options{Open: open, Context: ctx})
	cancel()
	used = "service back { never fails }"
	if other := sys.Readings[0].Compile(); other == nil || other.Deploys[0].Rate != 2*sys.Deploys[0].Rate {
		t.Errorf("got %+v, want twice the deploys", other)
	}
}

// TestMonthlyRoundsAtMidnight checks that the rounds of a month, which is no whole number of days, keep their time of day.
func TestMonthlyRoundsAtMidnight(t *testing.T) {
	for _, every := range []string{"1mo", "3mo"} {
		sys, _ := compiledWithS(t, readingParts+"service s { needs a  maintenance every "+every+" 00:00 for 4h  hours mon-fri 08:00-18:00 }")
		for _, m := range sys.Maintenances {
			if math.Mod(m.First, 86400) != 0 || math.Mod(m.Every, 86400) != 0 {
				t.Errorf("every %s: a round is due after %g h, and then every %g h", every, m.First/3600, m.Every/3600)
			}
		}
	}
}
