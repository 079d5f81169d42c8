package lives

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"nines/cmd/internal/importer/history"
)

// TestRecurringUnits checks which tables of dates are suspected of listing outages. Each has a row every 60 days, in
// reverse order. In a row, # is its number.
func TestRecurringUnits(t *testing.T) {
	const day = 24 * time.Hour
	for _, c := range []struct {
		header, cells string
		length        time.Duration
		suspect       string // the column of the units
	}{
		{"node", "a", 14 * time.Minute, "node"},
		{"node", "a", 5 * day, "node"},
		{"node", "a", 6 * day, ""},
		{"node", "a", 59 * day, ""},
		{"node", "a#", 7 * day, ""},
		{"node", "", 7 * day, ""},
		{"id,host name,message", "#,a,text #", time.Hour, "host name"},
		{"id", "a", time.Hour, "id"},
		{"serial", "a", time.Hour, "serial"},
		{"serial,host", "s#,a", 7 * day, ""},
		{"model", "a", 59 * day, ""},
		{"component", "a", time.Hour, "component"},
		{"Anlage", "a", time.Hour, "Anlage"},
	} {
		text := c.header + ",first_seen,last_seen,status\n"
		for k := range 4 {
			start := time.Date(2025, 12, 1, 10, 0, 0, 0, time.UTC).AddDate(0, 0, -60*k)
			text += fmt.Sprintf("%s,%s,%s,failed\n", strings.ReplaceAll(c.cells, "#", fmt.Sprint(k)),
				start.Format(time.DateTime), start.Add(c.length).Format(time.DateTime))
		}
		records, problems := scan(text).Read(Options{})
		if (records == nil) != (c.suspect != "") || records == nil && !strings.Contains(problems[0].Summary, "same `"+c.suspect+"`") {
			t.Errorf("%+v gives %v", c, problems)
		}
		chosen := history.Reading{Columns: map[string]string{"installed": "first_seen"}}
		if records, problems := Scan("t.csv", []byte(text), chosen).Read(Options{}); records == nil {
			t.Errorf("%+v with a chosen column gives %v", c, problems)
		}
	}
}

// TestInstalledUnits checks that under the header `installed`, only a column that names units is suspect.
func TestInstalledUnits(t *testing.T) {
	if records, problems := scan("node,site,installed,removed,status|a,x,2025-01-01,2025-01-02,failed|" +
		"b,x,2025-03-01,2025-03-02,failed").Read(Options{}); records == nil {
		t.Errorf("different nodes give %v", problems)
	}
	for header, isSuspect := range map[string]bool{
		"operator": false, "operator name": false, "component": false, "node": true, "name": true, "serial": true,
	} {
		text := header + ",installed,removed,status\n"
		for month := 1; month <= 4; month++ {
			text += fmt.Sprintf("a,2025-%02d-01,2025-%02[1]d-03,failed\n", 2*month)
		}
		if records, problems := scan(text).Read(Options{}); (records == nil) != isSuspect {
			t.Errorf("%s gives %v", header, problems)
		}
	}
}

// TestShortSightings checks that short sightings are suspected of being outages, whatever the other columns are.
func TestShortSightings(t *testing.T) {
	for _, c := range []struct {
		header, row string // In a row, # is its month.
		isSuspect   bool
	}{
		{"first_seen,last_seen,status", "2025-0#-01 10:00,2025-0#-01 10:14,failed", true},
		{"model,first_seen,last_seen,status", "a,2025-0#-01 10:00,2025-0#-01 10:14,failed", true},
		{"first_seen,last_seen,status", "2025-0#-01 10:00,2025-0#-27 10:00,failed", false},
		{"first_seen,last_seen,status", "2025-0#-01 10:00,2026-0#-01 10:00,failed", false},
		{"message,first_seen,last_seen,status", "disk # is full,2025-0#-01 10:00,2025-0#-01 10:14,failed", true},
		{"message,first_seen,last_seen,status", "worn out #,2025-0#-01 10:00,2026-0#-01 10:00,failed", false},
		{"host description,first_seen,last_seen,status", "web #,2025-0#-01 10:00,2025-0#-01 10:14,failed", true},
		{"id,message,first_seen,last_seen,status", "#,timeout #,2025-0#-01 10:00,2025-0#-01 10:14,failed", true},
		{"id,first_seen,last_seen,status", "#,2025-01-01 0#:00,2025-01-01 0#:20,failed", true},
		{"id,first_seen,last_seen,status", "#,2025-01-01 0#:00,2025-01-02 0#:40,failed", false},
		{"serial,notes,first_seen,last_seen,status", "p#,leak #,2025-0#-01 10:00,2025-0#-01 10:14,failed", true},
		{"serial,first_seen,last_seen,status", "p#,2025-0#-01 10:00,2026-0#-01 10:00,failed", false},
		{"installed,removed,status", "2025-0#-01 10:00,2025-0#-01 10:14,failed", false},
	} {
		text := c.header + "\n"
		for _, month := range []string{"1", "3", "5", "7"} {
			text += strings.ReplaceAll(c.row, "#", month) + "\n"
		}
		if records, problems := scan(text).Read(Options{}); (records == nil) != c.isSuspect {
			t.Errorf("%+v gives %v", c, problems)
		}
	}
}

// A table is suspect if more than half of its rows are shorter than a tenth of the median gap.
func TestShortRowsAndMedianGap(t *testing.T) {
	for _, c := range []struct {
		name      string
		rows      [][2]int // the first and the last day of each row
		isSuspect bool
	}{
		{"three of four are short", [][2]int{{0, 1}, {51, 52}, {102, 103}, {153, 173}}, true},
		{"two of four are short", [][2]int{{0, 1}, {51, 52}, {102, 122}, {172, 192}}, false},
		{"just below a tenth", [][2]int{{0, 5}, {56, 61}, {112, 117}, {168, 173}}, true},
		{"exactly a tenth", [][2]int{{0, 5}, {55, 60}, {110, 115}, {165, 170}}, false},
		{"one long gap", [][2]int{{0, 1}, {2, 3}, {100, 101}, {102, 103}}, false},
		{"one short gap", [][2]int{{0, 1}, {50, 51}, {52, 53}, {102, 103}}, true},
	} {
		date := func(day int) string { return time.Date(2025, 1, 1+day, 0, 0, 0, 0, time.UTC).Format(time.DateOnly) }
		text := "node,installed,removed,status\n"
		for _, days := range c.rows {
			text += fmt.Sprintf("a,%s,%s,failed\n", date(days[0]), date(days[1]))
		}
		_, problems := scan(text).Read(Options{})
		if strings.Contains(fmt.Sprint(problems), "may be outages") != c.isSuspect {
			t.Errorf("%s: got %v", c.name, problems)
		}
	}
}

// Sightings that follow each other closely are suspect if they last less than an hour.
func TestSightingsOfAnHour(t *testing.T) {
	for length, isSuspect := range map[time.Duration]bool{59 * time.Minute: true, time.Hour: false} {
		text := "first_seen,last_seen,status\n"
		for hour := range 20 {
			start := time.Date(2025, 1, 1, hour, 0, 0, 0, time.UTC)
			text += start.Format(time.DateTime) + "," + start.Add(length).Format(time.DateTime) + ",failed\n"
		}
		if _, problems := scan(text).Read(Options{}); strings.Contains(fmt.Sprint(problems), "less than an hour") != isSuspect {
			t.Errorf("%v: got %v", length, problems)
		}
	}
}
