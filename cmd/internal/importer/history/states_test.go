package history

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

// TestTablesAreUnderstood checks the failures, lost minutes and minutes of uptime of each component, or a diagnostic.
// In the tables, @ is a date and a space.
func TestTablesAreUnderstood(t *testing.T) {
	for _, c := range []struct{ name, table, want string }{
		{"UptimeRobot", "Event,Monitor,Date-Time,Reason,Duration,Duration (in mins.)\n" +
			"Up,a,@01:05,OK,\"0 hrs, 55 mins\",55\nDown,a,@01:00,Timeout,\"0 hrs, 5 mins\",5\nStarted,a,@00:00,,,60",
			"a 1 5 115"},
		{"Uptime Kuma", "monitor_id,status,time,duration,end_time\n" +
			"7,1,@00:00,0,@00:00\n7,2,@00:09,60,@00:09\n7,0.0,@00:10,60,@00:10\n7,0,@00:11,60,@00:11\n7,1,@00:12,60,@00:12",
			"7 1 2 10"},
		{"a later monitor and a pause", "url,timestamp,state\n" +
			"a,@00:00,up\nb,@00:30,up\na,@00:40,down\na,@00:45,paused\na,@00:55,up\nb,@01:00,up", "a 1 5 45 b 0 0 30"},
		{"a separate time", "date,time,up\n@,00:00,true\n@,00:10,false\n@,00:30,true", "i 1 20 10"},
		{"an unknown state", "time,status\n@00:00,up\n@00:10,meh", "`meh` is not a known state"},
		{"an empty state", "time,status\n@00:00,up\n@00:10,", "this row has no state"},
		{"never up", "time,url,status\n@00:00,a,DOWN\n@00:10,a,DOWN", "always `down`"},
		{"one unknown state", "time,status\n@00:00,kaputt", "always `kaputt`"},
		{"a title above unknown names", "Outages,,\nof 2025,,\n,,\nwhen,back,what\n@00:00,@00:10,a", "columns: `when`, `back`"},
		{"numeric severities", "start,end,status\n@00:00,@00:01,0\n@00:10,@00:11,1", "i 1 2 9"},
		{"tickets that are ok", "start,end,status\n@00:00,@00:01,ok\n@00:10,@00:11,ok", "i 1 2 9"},
		{"separate days", "start date,start time,end date,end time\n@,01:00,2025-01-02,02:00", "i 0 1500 0"},
		{"months", "start,duration\n@00:00,1M 2d 1h", "i 0 46140 0"},
		{"no end", "service,start,back\na,@00:00,@00:10", "columns: `service`, `start`, `back`"},
		{"no start", "Outages\nwhen;duration;cause\n@00:00;5m;",
			"Add `start`, or give that name to one of the table's columns: `when`"},
		{"no header", "Down,@00:00,5m", "looks like data"},
		{"an unknown length", "date,lost\n@,45", "Name a column of lengths"},
		{"a date beside a timestamp", "timestamp,date,status\n@00:00,@,up\n@00:10,@,down\n@00:30,@,up", "i 1 20 10"},
		{"an incident with both", "date,timestamp,end\n@,@10:00,@11:00", "i 0 60 0"},
		{"a form that was filled in later", "timestamp,date,end\n2025-01-09 10:00,@,@01:00", "i 0 60 0"},
		{"the times of a ticket", "created,outage start,outage end,closed\n@00:30,@00:00,@01:00,@09:00", "i 0 60 0"},
		{"days and a duration", "start,end,minutes\n@,2025-01-02,90", "i 0 90 0"},
		{"days and a number", "start,end,duration\n@,2025-01-02,1", "i 0 1440 0"},
		{"only days", "start,end\n@,@\n2025-01-09,2025-01-10", "without a time of day"},
		{"twice in a day", "date,minutes\n@,10\n@,20", "i 1 30 "},
		{"more than a day", "date,hours\n@,10\n@,20", "without a time of day"},
		{"the durations of checks", "time,status,duration\n@00:00,up,1s\n@00:10,down,5s\n@00:20,up,1s", "times each check"},
		{"servers", "server,time,status\na,@00:00,up\na,@00:10,down\nb,@00:11,up\na,@00:30,up", "a 1 20 10"},
		{"a record", "ci,start,minutes\n\"{'link': 'x', 'value': 'y'}\",@00:00,5", "'x', 'value': 'y'} 0 5 0"},
		{"states with details", "time,status\n@00:00,ONLINE (200)\n@00:10,OFFLINE\n@00:30,ONLINE (200)", "i 1 20 10"},
		{"periods in service", "start,minutes,status\n@00:00,5,Running\n@09:00,5,Tripped", "`running` or `tripped`"},
		{"a list within a name", "service,start,minutes\n\"API (EU, US), db\",@00:00,5", "API (EU, US) 0 5 0 db 0 5 0"},
		{"only unknown words for up", "time,status\n@00:00,CONNECTED\n@00:10,OFFLINE\n@00:30,CONNECTED",
			"`CONNECTED` is not a known state"},
		{"tickets without an end", "service,start,back,status\na,@00:00,@00:10,new\nb,@01:00,,new\nc,@02:00,,closed",
			"Add `end`"},
		{"filled", "start,duration\n@00:00,50m\n@01:00,40m", "fill 90 %"},
		{"minor", "start,duration,impact\n@00:00,40m,minor\n@00:30,10m,major\n@09:00,10m,major", "60 % of the downtime"},
		{"unknown severities", "start,duration,severity\n@00:00,1m,red\n@09:00,1m,amber", "whatever their `severity`"},
	} {
		h, found := Read("i.csv", []byte(strings.ReplaceAll(c.table, "@", "2025-01-01 ")), Reading{})
		got := ""
		if h != nil {
			found, _ = h.Review(Options{})
			if f, err := h.Fit(Options{}); err == nil {
				for _, c := range f.Components {
					got += fmt.Sprintf("%s %d %g %g ", c.Name, c.Failures, c.Lost/60, c.Up/60)
				}
			}
		}
		for _, d := range found {
			got += d.Summary + d.Help
		}
		if !strings.Contains(got, c.want) {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}

// TestInvertedStates logs two components for an hour. Each is down from the start for some minutes.
func TestInvertedStates(t *testing.T) {
	for _, c := range []struct {
		name, column string
		downA, downB int
		want         string // or "" for no error
	}{
		{"one is mostly down", "state", 40, 10, ""},
		{"half of the time", "state", 20, 40, ""},
		{"most of the time", "state", 50, 22, "down for 60 % of the time"},
		{"a header that says what 1 means", "up", 50, 22, ""},
	} {
		log := fmt.Sprintf("url,timestamp,%s\na,@00:00,0\na,@00:%02d,1\na,@01:00,1\nb,@00:00,0\nb,@00:%02d,1\nb,@01:00,1",
			c.column, c.downA, c.downB)
		h, found := Read("i.csv", []byte(strings.ReplaceAll(log, "@", "2025-01-01 ")), Reading{})
		if h == nil {
			t.Fatal(c.name, found)
		}
		got := ""
		for _, d := range h.CheckStates(time.Time{}, time.Time{}) {
			got += d.Summary
		}
		if (got == "") != (c.want == "") || !strings.Contains(got, c.want) {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}

// TestChosenUp checks the minutes down and up in a log that has a state every ten minutes.
func TestChosenUp(t *testing.T) {
	for _, c := range []struct {
		column, states string
		chosen         []string
		down, up       float64
		isUsed         bool
	}{
		{"status", "0 1 2 3 0 0", []string{"0"}, 20, 20, true},
		{"status", "0.0 1.0 0.0 0.0", []string{"0"}, 10, 20, true},
		{"status", "0 ok critical 0", []string{"0.0"}, 10, 20, true},
		{"status", "200 503 301 200", []string{"200", "301"}, 10, 20, true},
		{"status", "false true false false", []string{"false"}, 10, 20, true},
		{"status", "CONNECTED offline online connected", []string{" Connected"}, 10, 20, true},
		{"status", "1 0 2 1", []string{"7"}, 10, 20, false},
		{"up", "1 0 1 1", []string{"0"}, 10, 20, false},
		{"up", "1 0 2 1", []string{"1"}, 20, 10, true},
	} {
		log := "timestamp," + c.column + "\n"
		for i, state := range strings.Fields(c.states) {
			log += fmt.Sprintf("2025-01-01 00:%d0,%s\n", i, state)
		}
		h, found := Read("i.csv", []byte(log), Reading{Up: c.chosen})
		if h == nil {
			t.Errorf("%+v: %v", c, found)
			continue
		}
		f, err := h.Fit(Options{})
		if err != nil {
			t.Fatal(err)
		}
		if got := f.Components[0]; got.Lost != 60*c.down || got.Up != 60*c.up || h.UsesUp() != c.isUsed {
			t.Errorf("%+v: got %g s down and %g s up, and UsesUp is %v", c, got.Lost, got.Up, h.UsesUp())
		}
	}
}

// TestInvertedStatesInPeriod logs a component that has the state 0 for the first 40 minutes of an hour.
func TestInvertedStatesInPeriod(t *testing.T) {
	const log = "timestamp,status\n2025-01-01 00:00,0\n2025-01-01 00:40,2\n2025-01-01 00:45,1\n2025-01-01 01:00,1"
	minute := func(m int) time.Time { return time.Date(2025, 1, 1, 0, m, 0, 0, time.UTC) }
	for _, c := range []struct {
		from, to int
		chosen   []string
		want     string // or "" for no error
	}{
		{0, 50, nil, "down for 80 %"},
		{10, 60, nil, "down for 60 %"},
		{30, 60, nil, ""},
		{0, 60, nil, "add `--up 0`. Otherwise add `--up 1 --up 2`."},
		{0, 60, []string{"1", "2"}, ""},
	} {
		h, found := Read("i.csv", []byte(log), Reading{Up: c.chosen})
		if h == nil {
			t.Fatal(found)
		}
		got := ""
		for _, d := range h.CheckStates(minute(c.from), minute(c.to)) {
			got += d.Summary + d.Help
		}
		if (got == "") != (c.want == "") || !strings.Contains(got, c.want) {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}
