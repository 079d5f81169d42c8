package history

import (
	"fmt"
	"math"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"nines/model"
)

// wantSamples is what every spelling of the series in TestSeriesSpellings means.
var wantSamples = []Sample{
	{Start: 0, End: 60, Requests: 1200, Failed: 0},
	{Start: 60, End: 180, Requests: 2400, Failed: 0.25},
	{Start: 180, End: 300, Requests: 10, Failed: 1},
}

// TestSeriesSpellings checks that request counts mean the same however their times and numbers are written. The first
// cases take the quick parsers, and the others take the general rules.
func TestSeriesSpellings(t *testing.T) {
	dated := time.Date(2026, 3, 14, 15, 0, 0, 0, time.UTC)
	for _, c := range []struct {
		text   string
		origin time.Time
	}{
		{"time,total,failed\n0,1200,0\n60,2400,600\n180,10,10\n", Origin},
		{"time,total,failed\n1773500400,1200,0\n1773500460,2400,600\n1773500580,10,10\n", dated},
		{"time,total,failed\n1773500400000,1200,0\n1773500460000,2400,600\n1773500580000,10,10\n", dated},
		{"time,total,failed\n2026-03-14 15:00,1200,0\n2026-03-14 15:01,2400,600\n2026-03-14 15:03,10,10\n", dated},
		{"time,total,failed\n2026-03-14T16:00:00+01:00,1200,0\n2026-03-14T15:01:00Z,2400,600\n" +
			"2026-03-14T15:03:00Z,10,10\n", dated},
		{"```csv\ntime,total,failed\n0,１２００,0\n6.0E+01,2400,600\n1.8e2,10,10\n```\n", Origin},
		{"time,total,failed\n180,10,10\n60,2400,600\n0,1200,0\nTotal,3610,610\n", Origin},
		{"SLI\n\nZeit;Anfragen;Fehler\n14.03.2026 15:00;1.200,0;0\n14.03.2026 15:01;2.400;600\n" +
			"14.03.2026 15:03;10;10\n", dated},
		{"start,end,requests,5xx\n0,60,1200,0\n60,180,2400,600\n180,300,10,10\n", Origin},
		{"start,end,requests,5xx\n180,300,10,10\n60,180,2400,600\n0,60,1200,0\n", Origin},
		{"Timestamp\tErrors\tRequests\n0,0\t0\t1 200\n60,0\t600\t2,4E+03\n180,0\t10\t10\n", Origin},
	} {
		s, problems := ReadSeries("sli.csv", []byte(c.text), Reading{})
		if s == nil || !s.Counts || !s.Origin.Equal(c.origin) || !reflect.DeepEqual(s.Samples, wantSamples) {
			t.Errorf("%s\ngot %+v %v", c.text, s, problems)
		}
		if slices.ContainsFunc(problems, func(d model.Diagnostic) bool { return d.Severity != model.Note }) {
			t.Errorf("%s\ngot the problems %v", c.text, problems)
		}
		if !IsSeries([]byte(c.text)) {
			t.Errorf("%s\nis not recognized as a series", c.text)
		}
	}
	for _, text := range []string{"start,end\n1,2\n", "component,start,end,requests\ndb,1,2,5%\n", ""} {
		if IsSeries([]byte(text)) {
			t.Errorf("%q is taken for a series", text)
		}
	}
	// These lack a column. The error must name that column, and not one of an incident table.
	for _, text := range []string{"date,total,good\n1,2,2\n", "start,errors\n1,2\n"} {
		if !IsSeries([]byte(text)) {
			t.Errorf("%q is not recognized as a series", text)
		}
	}
}

// TestSeriesEnds checks the start and the end of each sample in seconds. In the rows, @ is a date and a space.
func TestSeriesEnds(t *testing.T) {
	for rows, want := range map[string]string{
		"0,60|600,630":                "0-60 600-630",
		"600,630|0,60":                "0-60 600-630",
		"0,60|120,180":                "0-60 120-180",
		"0,61|60,120":                 "0-60 60-120",
		"0,3630|3600,7200":            "0-3600 3600-7200",
		"0,60":                        "0-60",
		"0,|60,90|600,NULL|700,701":   "0-60 60-90 600-700 700-701",
		"0,59|60,119|600,659":         "0-60 60-120 600-660",
		"0,58|60,118":                 "0-58 60-118",
		"0,30|600,659|660,719":        "0-31 600-660 660-720",
		"@10:00,@10:03|@10:05,@10:08": "0-180 300-480",
		"1.3.2026 00:00,2.3.2026 00:00|3.3.2026 00:00,4.3.2026 00:00": "0-86400 172800-259200",
		"@10:00,@10:04|@10:05,@10:09":                                 "0-300 300-600",
		"@10:00,@10:04:00|@10:05,10:09":                               "0-240 300-540",
		"@10:00,10:05|@23:55,00:00":                                   "0-300 50100-50400",
		"1.3.2026,1.3.2026|2.3.2026,3.3.2026":                         "0-86400 86400-259200",
		"0,1|1,2|2,3|3,4|4,5|5,6|6,7|7,9000|9000,9001":                "0-1 1-2 2-3 3-4 4-5 5-6 6-7 7-9000 9000-9001",
	} {
		text := "start,end,total,failed\n" + strings.NewReplacer("|", ",10,1\n", "@", "2026-03-14 ").Replace(rows+"|")
		s, problems := ReadSeries("sli.csv", []byte(text), Reading{})
		if problems != nil {
			t.Errorf("%s: %v", rows, problems)
			continue
		}
		var got []string
		for _, x := range s.Samples {
			got = append(got, fmt.Sprintf("%g-%g", x.Start, x.End))
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%s: got %v, want %s", rows, got, want)
		}
	}
}

// TestColumnOfEnds checks which columns give the ends of two rows that begin at 10:00 and 10:30.
func TestColumnOfEnds(t *testing.T) {
	for _, c := range []struct {
		header, first, second string
		seconds               float64 // of the first row
	}{
		{"to", "10:10", "10:40", 600},
		{"stop", "2026-03-14 10:10", "2026-03-14 10:40", 600},
		{"until", "2026-03-14 10:10", "", 600},
		{"window_end", "10:10", "10:40", 600},
		{"time_end", "2026-03-14 10:10", "2026-03-14 10:40", 600},
		{"end_ts", "2026-03-14 10:10", "2026-03-14 10:40", 600},
		{"endUTC", "10:10", "10:40", 600},
		{"query_end,stop_ts", "10:01,10:10", "10:31,10:40", 600},
		{"to_time", "10:10", "10:40", 600},
		{"closed_at", "10:10", "10:40", 600},
		{"front_end,end_time", "web,10:10", "app,10:40", 600},
		{"front_end,time_end", "web,10:10", "app,10:40", 600},
		{"to,end_ts", "web,10:10", "app,10:40", 600},
		{"_stop,end_ts", "12:00,10:10", "12:00,10:40", 600},
		{"front_end", "web", "app", 1800},
		{"exported_at", "2026-03-14 10:31", "2026-03-14 11:01", 1800},
		{"to", "shop", "shop", 1800},
		{"to", "api-v2", "10.0.0.1", 1800},
		{"to", "8080", "8081", 1800},
		{"_stop", "2026-03-15 00:00", "2026-03-15 00:00", 1800},
	} {
		text := fmt.Sprintf("time,%s,total,failed\n2026-03-14 10:00,%s,9,1\n2026-03-14 10:30,%s,9,1\n", c.header, c.first, c.second)
		if s, problems := ReadSeries("sli.csv", []byte(text), Reading{}); problems != nil || s.Samples[0].End != c.seconds {
			t.Errorf("%+v gives %+v %v", c, s, problems)
		}
	}
}

// TestNumbersAsEnds checks that numbers beside Unix times are ends only if they are later.
func TestNumbersAsEnds(t *testing.T) {
	for ends, want := range map[[2]int]float64{{1773500410, 1773500470}: 10, {250, 310}: 60} {
		text := fmt.Sprintf("time,to,total,failed\n1773500400,%d,9,1\n1773500460,%d,9,1\n", ends[0], ends[1])
		if s, problems := ReadSeries("sli.csv", []byte(text), Reading{}); problems != nil || s.Samples[0].End != want {
			t.Errorf("%v gives %+v %v", ends, s, problems)
		}
	}
}

// The times and the ends can be Unix times in different units.
func TestEndsInOtherUnits(t *testing.T) {
	for _, zeros := range [][2]string{{"", "000"}, {"000", ""}, {"000", "000"}} {
		text := fmt.Sprintf("time,stop,total,failed\n1773500400%s,1773500410%s,9,1\n1773500460%[1]s,1773500480%[2]s,9,1\n",
			zeros[0], zeros[1])
		if s, problems := ReadSeries("sli.csv", []byte(text), Reading{}); problems != nil || s.Samples[0].End != 10 {
			t.Errorf("%q gives %+v %v", zeros, s, problems)
		}
	}
}

// countTable returns request counts with a row every 10 seconds from first, and the given columns after the time.
func countTable(header string, first, rows int, cells func(k, start int) string) []byte {
	text := []byte("time," + header + "\n")
	for k := range rows {
		text = fmt.Appendf(text, "%d,%s\n", first+10*k, cells(k, first+10*k))
	}
	return text
}

// A column of counts or latencies changes nothing, whatever its name and the length of the table.
func TestMeasurementsAreNoEnds(t *testing.T) {
	for _, name := range []string{"completed", "end_to_end_ms", "finished", "closed", "resolved", "to"} {
		for _, first := range []int{0, 1773500400} {
			for _, rows := range []int{2, 30, 100, 500} {
				text := countTable(name+",total,failed", first, rows, func(k, _ int) string { return fmt.Sprint(500+k*37%23, ",9,1") })
				s, problems := ReadSeries("sli.csv", text, Reading{})
				if problems != nil || slices.ContainsFunc(s.Samples, func(x Sample) bool { return x.End-x.Start != 10 }) {
					t.Errorf("%s from %d in %d rows: %v", name, first, rows, problems)
				}
			}
		}
	}
}

// Times under a name that could be the end of anything are ends only if the rows meet. Otherwise nines asks,
// unless they only repeat the starts. A chosen column always gives the ends.
func TestDoubtfulEnds(t *testing.T) {
	for _, c := range []struct {
		name          string
		length, first int // of the other rows, and of the first
		want          float64
		code          string
	}{
		{"slot_end", 10, 4, 4, ""},
		{"slot_end", 9, 3, 4, ""},
		{"finished_at", 3, 3, 3, ""},
		{"completed_at", 3, 3, 3, ""},
		{"slot_end", 3, 3, 0, "E154"},
		{"slot_end", 1, 1, 0, "E154"},
		{"query_finished", 1, 1, 10, "W150"},
		{"query_finished", 3, 10, 0, "E154"},
		{"query_finished", 300, 300, 0, "E154"},
		{"end_ts", 3, 3, 3, ""},
		{"period_end_time", 3, 3, 3, ""},
		{"window_end_utc", 3, 3, 3, ""},
		{"interval_end_ts", 3, 3, 3, ""},
		{"bucket_end_ms", 3, 3, 3, ""},
		{"end_ms", 3, 3, 3, ""},
		{"End (CET)", 3, 3, 3, ""},
		{"EndTimeUnixNano", 3, 3, 3, ""},
		{"query_end_time", 3, 3, 0, "E154"},
		{"to", 300, 300, 0, "E154"},
	} {
		text := countTable(c.name+",total,failed", 0, 5, func(k, start int) string {
			if k == 0 {
				return fmt.Sprint(c.first, ",9,1")
			}
			return fmt.Sprint(start+c.length, ",9,1")
		})
		s, problems := ReadSeries("sli.csv", text, Reading{})
		if (problems == nil) != (c.code == "") || problems != nil && problems[0].Code != c.code || s != nil && s.Samples[0].End != c.want {
			t.Errorf("%+v gives %+v %v", c, s, problems)
		}
		s, problems = ReadSeries("sli.csv", text, Reading{Columns: map[string]string{"end": c.name}})
		if c.length <= 3 && (problems != nil || s.Samples[0].End != float64(c.first)) {
			t.Errorf("%+v gives %+v %v if the column is chosen", c, s, problems)
		}
	}
}

// Counts per interval get no warning, even if the load rises. Their running totals get an objection, also after a restart.
func TestRunningTotals(t *testing.T) {
	const rows = 40
	for seed := range uint64(30) {
		random := rand.New(rand.NewPCG(seed, 205))
		var plain, running [rows][2]int
		outage, restart := 1+random.IntN(rows/2), rows-5+random.IntN(10)
		for k := range plain {
			total := []int{400, 400 + 10*k, 100 + random.IntN(900)}[seed%3]
			plain[k] = [2]int{total, random.IntN(2) * int(seed%2)}
			if k == outage {
				plain[k][1] = total
			}
			running[k] = plain[k]
			if k > 0 && k != restart {
				running[k] = [2]int{running[k-1][0] + total, running[k-1][1] + plain[k][1]}
			}
		}
		for want, counts := range [][rows][2]int{plain, running} {
			text := countTable("total,failed", 0, rows, func(k, _ int) string { return fmt.Sprint(counts[k][0], ",", counts[k][1]) })
			if s, problems := ReadSeries("sli.csv", text, Reading{}); s == nil && want == 0 || len(problems) != want {
				t.Errorf("%s\ngot %v, want %d objections", text, problems, want)
			}
		}
	}
}

// Counts that may be running totals are refused, with or without ends, until the user chooses their column.
func TestRefusedRunningTotals(t *testing.T) {
	for name, failed := range map[string]func(k int) int{
		"counter after an outage": func(k int) int { return 70 * min(k, 3) },
		"steady growth":           func(k int) int { return 5 + 2*k },
		"load beyond a capacity":  func(k int) int { return 100 * max(k-20, 0) },
		"one failing probe":       func(int) int { return 1 },
	} {
		for _, end := range []string{"other", "end"} {
			text := countTable("requests,failed,"+end, 0, 30, func(k, start int) string {
				return fmt.Sprint(100*(k+1), ",", failed(k), ",", start+10)
			})
			s, problems := ReadSeries("sli.csv", text, Reading{})
			if s != nil || len(problems) != 1 || !strings.Contains(problems[0].Help, "`--column total=requests`") {
				t.Errorf("%s, with the column %s: got %v", name, end, problems)
			}
			s, problems = ReadSeries("sli.csv", text, Reading{Columns: map[string]string{Total: "requests"}})
			if problems != nil || s.Samples[29].Requests != 3000 {
				t.Errorf("%s, with the column %s and confirmed: got %v", name, end, problems)
			}
		}
	}
}

// The counters of a quiet service stand still in most rows. Steady counts and a load that rises in steps are not refused.
func TestQuietRunningTotals(t *testing.T) {
	for _, c := range []struct {
		counts func(k int) (total, failed int)
		errors int
	}{
		{func(k int) (int, int) { return 1000 + 40*(k/3), 2 + 40*(k/30) }, 1},
		{func(k int) (int, int) { return 1000 + k/10, 2 }, 1},
		{func(k int) (int, int) { return 1000, 2 }, 0},
		{func(k int) (int, int) { return 1000 + k%2, 2 }, 0},
		{func(k int) (int, int) { return 1000 * (1 + k/30), 2 }, 0},
		{func(k int) (int, int) { return 1000 * (1 + k/3), 5 * (1 + k/3) }, 0},
	} {
		text := countTable("total,failed", 0, 60, func(k, _ int) string {
			total, failed := c.counts(k)
			return fmt.Sprint(total, ",", failed)
		})
		if s, problems := ReadSeries("sli.csv", text, Reading{}); (s == nil) != (c.errors > 0) || len(problems) != c.errors {
			t.Errorf("%s\ngot %v, want %d errors", text, problems, c.errors)
		}
	}
}

// Whichever form unknown columns are taken for, the error names the columns of all forms.
func TestObservedFormsInHelp(t *testing.T) {
	for _, header := range []string{"time,error ratio", "timestamp,type,sent,lost", "when,sent", "start,errors"} {
		text := []byte(header + "\n0,1\n")
		_, problems := ReadOutages("sli.csv", text, Reading{})
		if IsSeries(text) {
			_, problems = ReadSeries("sli.csv", text, Reading{})
		}
		for _, want := range []string{"`time`, `total` and `failed`", "`start`, and `end`"} {
			if len(problems) != 1 || !strings.Contains(problems[0].Help, want) {
				t.Errorf("%s: got %+v, want %s", header, problems, want)
			}
		}
	}
}

// matrix returns a response of Prometheus with one series that has the given values.
func matrix(values string) string {
	return `{"status":"success","data":{"resultType":"matrix","result":[{"metric":{},"values":[` + values + `]}]}}`
}

// TestPrometheus checks that each point covers the step before it, that missing points and NaN are gaps, and that
// several results and the output of promtool can be read.
func TestPrometheus(t *testing.T) {
	const first = `[1773500460,"0"],[1773500520,"0.5"],[1773500580,"NaN"]`
	const second = `[1773500580,"NaN"],[1773500760,"1"]`
	want := []Sample{{Start: 0, End: 60}, {Start: 60, End: 120, Failed: 0.5}, {Start: 300, End: 360, Failed: 1}}
	for _, text := range []string{
		matrix(first + "," + second),
		matrix(second) + "\n" + matrix(first),
		`[{"metric": {"job": "shop"}, "values": [` + first + ",\n  " + second + `]}]`,
	} {
		s, problems := ReadSeries("sli.json", []byte(text), Reading{})
		warnsOfGap := len(problems) == 1 && problems[0].Code == "W169"
		if s == nil || !warnsOfGap || s.Counts || s.Origin.Unix() != 1773500400 || !reflect.DeepEqual(s.Samples, want) {
			t.Errorf("%s\ngot %+v %v", text, s, problems)
		}
	}
}

// TestSeriesProblems checks the code, the line and the wording of the first problem in some bad files.
func TestSeriesProblems(t *testing.T) {
	const header = "time,total,failed\n0,10,0\n"
	for _, c := range []struct{ text, want string }{
		{header, "E154 0 at least two rows"},
		{header + "60,10,11\n", "E154 3 more failed requests"},
		{header + "60,ten,1\n", "E154 3 `ten` is not a number"},
		{header + "60,10,-1\n", "E154 3 `-1` is not a number"},
		{header + "60,10,\n", "E154 3 no number in the column `failed`"},
		{header + "60,1e99,1\n", "E154 3 too large"},
		{header + ",10,1\n", "E154 3 no time"},
		{header + "0,10,1\n", "E154 3 also the time of the row on line 2"},
		{header + "#N/A,10,1\n60,10,1\n", "E153 3 not in a known date format"},
		{header + "soon,10,1\n", "E153 3 not in a known date format"},
		{"time;total;failed\n0;2,400;0\n60;10;0\n", "E153 2 ambiguous"},
		{"start,end,total,failed\n0,62,10,0\n60,120,10,0\n", "E154 2 overlaps the row on line 3"},
		{"start,end,total,failed\n0,2,10,0\n1,3,10,0\n", "E154 2 overlaps the row on line 3"},
		{"start,to,total,failed\n0,soon,10,0\n60,120,10,0\n", "E153 2 not in a known date format"},
		{"start,end,total,failed\n0,60,10,0\n60,60,10,0\n", "E154 3 does not end after it begins"},
		{"start,end,total,failed\n0,soon,10,0\n60,120,10,0\n", "E153 2 not in a known date format"},
		{"time,value\n0,0.1\n", "E151 1 no `total` column"},
		{"{\n\"status\": ,}", "E154 2 not valid JSON"},
		{`{"status":"error","error":"bad step"}`, "E154 1 bad step"},
		{`{"status":"success","data":{"resultType":"vector","result":[]}}`, "E154 1 not the result of a Prometheus range"},
		{`[{"values":[]},{"values":[]}]`, "E154 1 has 2 series"},
		{`[]`, "E154 0 at least two points"},
		{matrix("[60,\"0\"],\n[120,\"5\"]"), "E154 2 not an error ratio"},
		{matrix("[60,\"0\"],\n\n[120]"), "E154 3 not a Unix time"},
		{matrix("[60,\"0\"],\n[60,\"1\"],[120,\"0\"]"), "E154 2 two different values"},
	} {
		_, problems := ReadSeries("sli", []byte(c.text), Reading{})
		want := strings.SplitN(c.want, " ", 3)
		if problems == nil || problems[0].Code != want[0] || fmt.Sprint(problems[0].Pos.Line) != want[1] ||
			!strings.Contains(problems[0].Summary, want[2]) {
			t.Errorf("%s\ngot %v, want %s", c.text, problems, c.want)
		}
	}
}

// FuzzReadSeries checks that any text gives either an error or samples that are in order and have valid numbers.
func FuzzReadSeries(f *testing.F) {
	f.Add("time,total,failed\n0,1200,0\n60,2400,600\n180,10,10\n")
	f.Add("start,end,total,failed\n2026-03-14 15:00,15:04,9,0\n2026-03-14 15:05,,9,1\n2026-03-15,2026-03-16,1,1\n")
	f.Add("Zeit;Anfragen;Fehler\n14.03.2026 15:00;1.200,0;0\n14.03.2026 15:01;2.400;600\n")
	f.Add("time,total,failed\n2026-03-14T16:00:00+01:00,1,0\n2026-03-14T15:01:00.5Z,,\n")
	f.Add(matrix(`[1773500460,"0"],[1773500520.5,"0.5"],[1773500580,"NaN"]`) + `[{"values":[[60,"1"]]}]`)
	f.Fuzz(func(t *testing.T, text string) {
		IsSeries([]byte(text))
		s, problems := ReadSeries("sli", []byte(text), Reading{})
		if s == nil {
			if problems == nil {
				t.Fatal("there is neither a series nor an error")
			}
			return
		}
		previous := 0.0
		for _, x := range s.Samples {
			inOrder := x.Start >= previous && x.End > x.Start && !math.IsInf(x.End, 0)
			if !(inOrder && x.Failed >= 0 && x.Failed <= 1 && x.Requests >= 0) {
				t.Fatalf("invalid sample %+v after %g", x, previous)
			}
			previous = x.End
		}
		s.Period()
	})
}

// TestSpreadsheetSeconds checks that a table in plain seconds can have exponents, full-width digits and a row of totals.
func TestSpreadsheetSeconds(t *testing.T) {
	const text = "component,start,end,hits\ndb,6.05E+01,１２０,５０%\nTotal,60.5,120,\n"
	h, problems := Read("log.csv", []byte(text), Reading{})
	if h == nil || len(h.incidents) != 1 {
		t.Fatalf("got %v %v, want one incident", h, problems)
	}
	if i := h.incidents[0]; i.End.Sub(i.Start).Seconds() != 59.5 || i.Hits != 0.5 {
		t.Errorf("got %+v", i)
	}
}
