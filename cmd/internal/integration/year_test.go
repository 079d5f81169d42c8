package integration_test

import (
	"encoding/json"
	"fmt"
	"html"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"nines/model/modeltest"
)

const (
	yearHour  = 3600
	yearMonth = 30 * 24 * yearHour
)

// A drawnYear holds the texts of the picture of a year.
type drawnYear []string

func drawYear(t *testing.T, flags ...string) (texts drawnYear) {
	t.Helper()
	code, svg, stderr := run(append([]string{"plot", "m.nines", "--kind", "year"}, flags...)...)
	if code != 0 {
		t.Fatalf("exit code %d\n%s", code, stderr)
	}
	for _, match := range regexp.MustCompile(`>([^<]*)</text>`).FindAllStringSubmatch(svg, -1) {
		texts = append(texts, html.UnescapeString(match[1]))
	}
	return texts
}

// month returns the share of failed requests in a row, counted from 0, and the verdict of a missed month.
func (y drawnYear) month(t *testing.T, i int) (down float64, miss string) {
	t.Helper()
	row := y[slices.Index(y, fmt.Sprintf("Month %d", i+1))+1:]
	if strings.Contains(row[0], ": ") {
		miss = row[0]
		row = row[1:]
	}
	if limit, isBelow := strings.CutPrefix(row[0], "< "); isBelow {
		row[0] = limit
	}
	percent, err := strconv.ParseFloat(strings.TrimSuffix(row[0], " %"), 64)
	if err != nil {
		t.Fatal(err)
	}
	return 1 - percent/100, miss
}

// A failingSpan is a time in which a constant share of the requests fail.
type failingSpan struct{ from, to, share float64 }

// timeline runs the command in the footnote of the picture, and returns all spans of its year.
func (y drawnYear) timeline(t *testing.T) []failingSpan {
	t.Helper()
	command := regexp.MustCompile(`simulate m\.nines( --\S+ \S+)*`).FindString(strings.Join(y, " "))
	_, text, stderr := run(append(fields(command), "--format", "json")...)
	var story struct {
		Length     float64
		Happenings []struct {
			Time    float64
			Effects []struct{ Failing float64 }
		}
	}
	if err := json.Unmarshal([]byte(text), &story); err != nil {
		t.Fatalf("%s: %v\n%s", command, err, stderr)
	}
	spans := []failingSpan{{to: story.Length}}
	for _, h := range story.Happenings {
		for _, e := range h.Effects {
			spans[len(spans)-1].to = h.Time
			spans = append(spans, failingSpan{from: h.Time, to: story.Length, share: e.Failing})
		}
	}
	return spans
}

// onWorkdays returns a weight that is inside from 8:00 to 18:00 on Monday to Friday, and outside at all other times.
func onWorkdays(inside, outside float64) func(hour int) float64 {
	return func(hour int) float64 {
		if hour/24%7 < 5 && hour%24 >= 8 && hour%24 < 18 {
			return inside
		}
		return outside
	}
}

// TestYearIsItsTimeline recomputes the twelve availabilities of a picture from the timeline that its footnote names.
func TestYearIsItsTimeline(t *testing.T) {
	const app = "component app { fails every 5d repair 1h capacity 500 rps }\n"
	const slo = "\nrequire shop.availability >= 99.2%\n"
	for name, c := range map[string]struct {
		model  string
		flags  []string
		weight func(hour int) float64 // of a request
		errors float64                // the share that fails at random
		over   float64
		cause  string
	}{
		"plain": {model: app + "service shop { needs app }" + slo, cause: "missed: app, "},
		"flags": {
			model: "param r = 1m\ncomponent app \"Till\" { fails every 5d repair r }\n" +
				"service shop { needs app }\nservice other { needs shop }" + slo,
			flags: []string{"--set", "r=1h", "--seed", "7", "--system", "shop"},
			cause: "missed: Till, ",
		},
		"hours": {
			model:  app + "service shop { needs app  hours mon-fri 08:00-18:00 }" + slo,
			weight: onWorkdays(1, 0),
			cause:  "missed: app, ",
		},
		"announced": {
			model: app + "maintenance patch { takes app every 1w for fixed(9h) announced }\nservice shop { needs app }" + slo,
			cause: "missed: app, ",
		},
		"partial outages at the peak": {
			model:  app + "service shop { runs app x 2  demand 1000 rps mon-fri 08:00-18:00 else 100 rps }" + slo,
			weight: onWorkdays(10, 1),
			cause:  "missed: shop.app, ",
		},
		"overload from the start": {
			model: app + "service shop { runs app  demand 600 rps }" + slo,
			cause: "missed: shop (overload), ",
		},
		"random errors": {
			model:  "component app { fails every 5d repair 10m errors 1% }\nservice shop { needs app }" + slo,
			errors: 0.01,
			cause:  "missed: random errors, 7.",
		},
		"random errors and traffic": {
			model: "component app { fails every 5d repair 1h errors 0.1% }\n" +
				"service shop { needs app  demand 9 rps mon-fri 08:00-18:00 else 1 rps }" + slo,
			weight: onWorkdays(9, 1),
			errors: 0.001,
			cause:  "missed: app, ",
		},
		"long outages": {
			model: app + "service shop { needs app }\nrequire shop.availability >= 99.2% counting outages over 1h\n",
			over:  yearHour,
		},
	} {
		t.Run(name, func(t *testing.T) {
			if name != "plain" && name != "random errors and traffic" {
				modeltest.SkipUnlessLong(t)
			}
			t.Chdir(t.TempDir())
			writeTestFile(t, "m.nines", c.model)
			if c.weight == nil {
				c.weight = onWorkdays(1, 1)
			}
			picture := drawYear(t, append(c.flags, "--runs", "5")...)
			var failed, requests [12]float64
			for _, s := range picture.timeline(t) {
				share := 1 - (1-s.share)*(1-c.errors)
				if s.to-s.from <= c.over {
					share = 0
				}
				for hour := int(s.from / yearHour); float64(hour*yearHour) < s.to; hour++ {
					seconds := min(s.to, float64((hour+1)*yearHour)) - max(s.from, float64(hour*yearHour))
					requests[hour*yearHour/yearMonth] += seconds * c.weight(hour)
					failed[hour*yearHour/yearMonth] += seconds * c.weight(hour) * share
				}
			}
			misses := 0
			for i := range failed {
				want := failed[i] / requests[i]
				got, miss := picture.month(t, i)
				if math.Abs(got-want) > 0.005*want { // three digits are printed
					t.Errorf("month %d: %g of the requests fail, want %g", i+1, got, want)
				}
				if (miss != "") != (want > 0.008) || miss != "" && !strings.HasPrefix(miss, c.cause) {
					t.Errorf("month %d, in which %g fail: the verdict is %q", i+1, want, miss)
				}
				if miss != "" {
					misses++
				}
			}
			if finding := fmt.Sprintf("in %d of 12 months", misses); !strings.Contains(strings.Join(picture, " "), finding) {
				t.Errorf("%q is missing from %q", finding, picture)
			}
		})
	}
}

// TestYearMissesAsWindows compares the missed months in the years of many seeds with `simulate --window 30d`.
func TestYearMissesAsWindows(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	const parts = "component app { fails every 10d repair 1h }\n"
	const slo = "\nrequire shop.availability >= 99.5%"
	models := []string{
		parts + "service shop { needs app }" + slo,
		parts + "service shop { needs app }" + slo + " counting outages over 1h",
		parts + "component spare { fails every 1y repair 1h errors 90% }\nservice shop { needs app else spare }" + slo,
	}
	const years = 60
	for _, text := range models {
		t.Chdir(t.TempDir())
		writeTestFile(t, "m.nines", text)
		missed := 0.0
		for seed := range years {
			picture := drawYear(t, "--runs", "1", "--seed", strconv.Itoa(seed))
			for i := range 12 {
				if _, miss := picture.month(t, i); miss != "" {
					missed++
				}
			}
		}
		want := missedWindows(t)
		months := float64(12 * years)
		if got := missed / months; want < 0.1 || math.Abs(got-want) > 4*math.Sqrt(want*(1-want)*(1/months+1.0/windowRuns)) {
			t.Errorf("%s\n%.3f of the months are missed, want %.3f", text, got, want)
		}
	}
}

const windowRuns = 4000

// missedWindows returns the share of months that are less than 99.5 % available.
func missedWindows(t *testing.T) float64 {
	t.Helper()
	_, text, stderr := run("simulate", "m.nines", "--window", "30d", "--runs", strconv.Itoa(windowRuns), "--format", "json")
	var report struct {
		Results []struct {
			Distributions struct {
				Windows []struct {
					Limits []struct {
						Availability float64
						Exhausted    struct{ Value float64 }
					}
				}
			}
		}
	}
	if err := json.Unmarshal([]byte(text), &report); err != nil {
		t.Fatalf("%v\n%s", err, stderr)
	}
	judged := report.Results[len(report.Results)-2] // The result for the requirement itself follows it.
	for _, l := range judged.Distributions.Windows[0].Limits {
		if l.Availability == 0.995 {
			return l.Exhausted.Value
		}
	}
	t.Fatalf("no missed windows in %s", text)
	return 0
}
