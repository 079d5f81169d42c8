package history

import (
	"slices"
	"strings"
	"testing"
	"time"
)

// TestUnitsInNames checks how long a 2 is under some names. 0 means that the column gives no length.
func TestUnitsInNames(t *testing.T) {
	const day = 24 * time.Hour
	for header, want := range map[string]time.Duration{
		"downtime_h": time.Hour, "DowntimeHours": time.Hour, "Dauer (Std.)": time.Hour, "durée h": time.Hour,
		"Duration (in mins.)": time.Minute, "duration_m": time.Minute, "durationminutes": time.Minute,
		"Duration(s)": time.Second, "seconds to resolve": time.Second, "downtime [days]": day,
		"Lost (min)": time.Minute, "outage minute(s)": time.Minute, "time_to_repair_hrs": time.Hour, "duration_days": day,
		"duration_hrs,team": time.Hour, "unplanned_downtime_min": time.Minute, "impact_minutes": time.Minute,
		"mttr_h":                   time.Hour,
		"duration_hrs,id,severity": time.Hour, "downtime_h,warranty_days": time.Hour,

		"downtimes": 0, "start day": 0, "uptime_h": 0, "age (days)": 0, "hours to failure": 0, "time to failure (h)": 0,
		"lost_h,stop_h": 0, "service_h,failed": 0, "time_to_respond_minutes": 0, "warranty_days": 0, "length_m": 0,
		"rtt_s": 0, "time_h": 0, "duration_secs,result": 0, "days,outcome": 0, "repair_h,censored": 0,
		"days": 0, "hrs": 0, "planned_downtime_min": 0, "time_since_outage_h": 0, "mttr_h,mtbf_h": 0,
	} {
		h, problems := Read("stops.csv", []byte("component,date,"+header+"\ndb,2025-04-01 10:00,2"), Reading{})
		if h == nil {
			t.Fatal(header, problems)
		}
		if i := h.Incidents()[0]; i.endOr(i.Start).Sub(i.Start) != 2*want {
			t.Errorf("%s: the incident ends at %v", header, i.End)
		}
	}
	if IsSeries([]byte("timestamp,downtime_h\n2025-04-01 10:00,2")) {
		t.Error("a table with downtimes counts as a series")
	}
	// Any other name counts only if nothing else ends an incident.
	h, _ := Read("stops.csv", []byte("start,end,lost_h\n2025-04-01 10:00,,2"), Reading{})
	if !h.Incidents()[0].isOpen() {
		t.Error("lost_h was read beside an end")
	}
}

// TestGuessedLengthChangesNothing checks that a further name with a unit neither changes the incidents of a table that
// has ends, lengths or states, nor gives lengths to checks or lives.
func TestGuessedLengthChangesNothing(t *testing.T) {
	outcome := func(lines []string) (lengths string) {
		h, _ := Read("t.csv", []byte(strings.Join(lines, "\n")), Reading{})
		if h == nil {
			return ""
		}
		for _, i := range h.Incidents() {
			if !i.isOpen() {
				lengths += i.End.Sub(i.Start).String() + " "
			}
		}
		return lengths
	}
	names := []string{"duration_secs", "duration_second", "elapsed_s", "length_m", "days", "service_days", "duration_days"}
	for text, more := range map[string][]string{
		"timestamp,status|@00:00,1|@01:00,0|@02:00,1":         {"downtime_s"},
		"timestamp,status|@00:00,up|@01:00,down|@02:00,up":    {"downtime_s"},
		"timestamp,status|@00:00,200|@01:00,503|@02:00,200":   {"downtime_s"},
		"date,status|@00:00,200|@01:00,503":                   {"downtime_s"},
		"date,result|@00:00,pass|@01:00,fail":                 nil,
		"date,http_code|@00:00,503|@01:00,200":                nil,
		"id,start,broken|a,@00:00,1|b,@01:00,0":               nil,
		"host,start,reason|a,@00:00,seal|b,@01:00,running":    nil,
		"host,start,cause|a,@00:00,seal|b,@01:00,Preventive":  nil,
		"timestamp,service|@00:00,web|@01:00,web":             nil,
		"serial,start_date,status|a,@00:00,failed|b,@01:00,S": {"repair_h"},
		"component,start,duration_h|pipe,@00:00,4":            {"downtime_min", "downtime_h", "downtime_days"},
		"component,start,duration_min|pipe,@00:00,240":        {"downtime_min", "downtime_s"},
		"component,start,end|pipe,@00:00,@01:00|pipe,@05:00,": {"downtime_min"},
	} {
		lines := strings.Split(strings.ReplaceAll(text, "@", "2025-01-01 "), "|")
		for _, name := range append(more, names...) {
			wider := []string{name + "," + lines[0]}
			for _, line := range lines[1:] {
				wider = append(wider, "2,"+line)
			}
			if got, want := outcome(wider), outcome(lines); got != want {
				t.Errorf("%s with %s: got the lengths %q, want %q", text, name, got, want)
			}
		}
	}
}

// TestYesOrNoIsNoEnd checks which values in a column `resolved` only say whether an incident is over.
func TestYesOrNoIsNoEnd(t *testing.T) {
	const date = "2025-01-01 10:00"
	for _, c := range []struct {
		start  string
		values []string
		want   bool
	}{
		{date, []string{"Yes", "no"}, true},
		{date, []string{"", "true"}, true},
		{date, []string{"1", "0"}, true},
		{"0", []string{"1", "0"}, false}, // These are seconds.
		{date, []string{"1", "2"}, false},
		{date, []string{"no", date}, false},
		{date, []string{date, "no"}, false},
		{date, []string{"", ""}, false},
		{date, append(slices.Repeat([]string{"yes"}, 500), date), true}, // Only the first 8 KiB count.
	} {
		text := "start,resolved\n" + c.start + "," + strings.Join(c.values, "\n"+c.start+",") + "\n"
		got := false
		for _, column := range withoutYesOrNo([]byte(text), Reading{}.columnSet()) {
			got = got || column.Name == yesOrNo && column.Chosen == "resolved"
		}
		if got != c.want {
			t.Errorf("%s with %q: got %v", c.start, c.values[:2], got)
		}
	}
}

// Beside a timestamp, a guessed length must be in minutes or hours, because checks take seconds and lives take days.
func TestGuessedLengthBesideTimestamp(t *testing.T) {
	for header, want := range map[string]time.Duration{
		"duration_mins": time.Minute, "duration_hrs": time.Hour, "duration_secs": 0, "duration_days": 0,
	} {
		var got time.Duration
		if h, _ := Read("stops.csv", []byte("component,timestamp,"+header+"\ndb,2025-04-01 10:00,2"), Reading{}); h != nil {
			i := h.Incidents()[0]
			got = i.endOr(i.Start).Sub(i.Start)
		}
		if got != 2*want {
			t.Errorf("%s: got %v, want %v", header, got, 2*want)
		}
	}
}
