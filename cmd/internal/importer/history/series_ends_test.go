package history

import (
	"strings"
	"testing"
	"time"
)

// Jitter is at most a second or a hundredth of the row, and less than half of the row.
func TestIsJitter(t *testing.T) {
	const s, ms = time.Second, time.Millisecond
	for _, c := range []struct {
		overlap, length time.Duration
		want            bool
	}{
		{s, 10 * s, true},
		{s + ms, 10 * s, false},
		{36 * s, time.Hour, true},
		{36*s + ms, time.Hour, false},
		{499 * ms, s, true},
		{500 * ms, s, false},
	} {
		if isJitter(c.overlap, c.length) != c.want {
			t.Errorf("%+v", c)
		}
	}
}

func TestBeginsWithEndName(t *testing.T) {
	for name, want := range map[string]bool{
		"finished_at": true, "window_end_ms": true, "End (CET)": true, "utc_stop": true,
		"finished": false, "finished_jobs": false, "exported_at": false, "query_end": false,
	} {
		if beginsWithEndName(name) != want {
			t.Errorf("%s: want %t", name, want)
		}
	}
}

// Numbers are ends if their rows have a positive total length, and are equally long or fill at most 1.5 periods.
func TestNumbersAreTimes(t *testing.T) {
	for rows, want := range map[string]bool{
		"1000-1100 1050-1100": true,
		"1000-1100 1049-1100": false,
		"50-100 0-100":        true,
		"0-100 50-90":         true,
		"0-100 10-110 20-120": true,
		"0-100 10-111 20-120": false,
		"0-100 10-109 20-120": false,
		"0-30 100-90":         true,
		"0-10 100-90":         false,
		"100-70 200-210":      false,
		"0-100 100-40":        false,
		"0.5-10.5 20-x x-5":   true,
		"1773500400-1773501":  false,
	} {
		r := seriesReader{reader: reader{decimalMark: '.'}}
		var c endColumn
		for row := range strings.FieldsSeq(rows) {
			start, end, _ := strings.Cut(row, "-")
			r.counts = append(r.counts, countRow{texts: [3]string{timeColumn: start}})
			c.ends = append(c.ends, &countEnd{cell: cell{text: end}})
		}
		if r.numbersAreTimes(c) != want {
			t.Errorf("%s: want %t", rows, want)
		}
	}
}

// A doubtful column counts if exactly half of its rows meet the next one. A row may lack its cell.
func TestHalfOfRowsMeet(t *testing.T) {
	s, problems := ReadSeries("sli.csv", []byte("time,total,failed,slot_end\n0,9,1,4\n10,9,1,20\n20,9,1\n"), Reading{})
	if problems != nil || s.Samples[0].End != 4 {
		t.Errorf("got %+v and %v", s, problems)
	}
}
