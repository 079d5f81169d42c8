package history

import (
	"slices"
	"testing"
)

// TestOmittedRows checks that rows that are not outages are left out, and that the notes give their lines.
func TestOmittedRows(t *testing.T) {
	h, notes := Read("i.csv", []byte(`cmdb_ci,opened_at,minutes,state,impact,type,resolution,mode
shop,2025-02-03,45,Closed,1 - High,Outage,Fixed,hang
shop,2025-03-03,4000,Canceled,2 - Medium,,,
shop,2025-04-03,4000,Closed,3,,Duplicate,
shop,2025-05-03,60,completed,maintenance,,,
shop,2025-06-03,60,Closed,,Planned Outage,,
shop,2025-07-03,60,resolved,none,,,
,2025-08-03,60,Closed,,,,
shop,2025-09-03,10,Closed,SEV-2,,,
shop,2025-10-03,10,Closed,2,,,
`), Reading{})
	if h == nil {
		t.Fatal(notes)
	}
	var lines []int
	for _, i := range h.Incidents() {
		lines = append(lines, i.Pos().Line)
		if i.Hits != 0 {
			t.Errorf("the rank on line %d was read as the share %g", i.Pos().Line, i.Hits)
		}
	}
	if !slices.Equal(lines, []int{2, 9, 10}) || h.Incidents()[0].Mode != "hang" {
		t.Errorf("got %+v", h.Incidents())
	}
	var got []string
	for _, note := range notes {
		got = append(got, note.Pos.String()+" "+note.Summary)
	}
	want := []string{
		"i.csv:3:1 2 rows (lines 3 and 4) were left out, because the ticket was canceled, rejected or a duplicate.",
		"i.csv:5:1 2 rows (lines 5 and 6) were left out, because scheduled maintenance is not a failure.",
		"i.csv:7:1 This row was left out, because a notice without impact is not an outage.",
		"i.csv:8:1 This row was left out, because the component is missing.",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %q", got)
	}
}

// TestSingleService checks that a table without a component column takes the component's name from Reading.Component,
// or else from the file name. A title line must not be mistaken for the header of such a table.
func TestSingleService(t *testing.T) {
	for _, c := range []struct {
		table, given, want string
		notes              int
	}{
		{table: "start,end\n2025-02-03,2025-02-04\nTotal,\n", want: "shop", notes: 2},
		{table: "start,end\n2025-02-03,2025-02-04\n", given: "api", want: "api"},
		{table: "From,2025-01-01\ncomponent,start\ndb,2025-02-03\n", want: "db"},
	} {
		h, notes := Read("logs/shop.csv.gz", []byte(c.table), Reading{Component: c.given})
		if h == nil || !slices.Equal(h.Components, []string{c.want}) || len(h.incidents) != 1 || len(notes) != c.notes {
			t.Errorf("%q: got %+v, %v", c.table, h, notes)
		}
	}
}

// Only the rows in the period decide whether notices are doubtful.
func TestDoubtfulNotices(t *testing.T) {
	const (
		notices = "2024-01-20,5,,informational\n2024-01-21,5,info,\n"
		outage  = "2025-01-14,5,major,\n"
	)
	for _, c := range []struct {
		rows, from, to string
		asks           bool
	}{
		{outage + notices, "2025-01-01", "2025-02-01", false},
		{outage + notices, "", "", true},
		{outage + outage + outage + notices, "", "", false},
		{outage + outage + outage + notices, "2024-01-01", "2024-02-01", true},
		{"2025-01-14,5,sev2,informational\n", "", "", true},
		{"2025-01-14,5,info,none\n", "", "", false},
		{"01/14/2025,5,major,\n02/01/2025,5,info,\n03/01/2025,5,info,\n", "2025-01-01", "2025-01-31", false},
		{"14/01/2025,5,major,\n02/01/2025,5,info,\n03/01/2025,5,info,\n", "2025-01-01", "2025-01-31", true},
	} {
		h, problems := Read("i.csv", []byte("start,minutes,severity,impact\n"+c.rows), Reading{Component: "a"})
		if h == nil {
			t.Fatal(problems)
		}
		var o Options
		o.From, _ = Time(c.from)
		o.To, _ = Time(c.to)
		if found := h.ReviewNotices(o); (found != nil) != c.asks {
			t.Errorf("%+v gives %v", c, found)
		}
	}
}
