package syntax

import "testing"

// Days without times are doubtful only directly before days with times.
func TestWholeDays(t *testing.T) {
	for text, want := range map[string][2]string{
		"sat, sun":                  {},
		"sat 10:00-16:00, sun":      {},
		"sat, 10:00-16:00":          {},
		"sat, sun 10:00-16:00":      {"sat", "sat 10:00-16:00, sun 10:00-16:00"},
		"mon, wed, fri 10:00-16:00": {"mon", "mon 10:00-16:00, wed 10:00-16:00, fri 10:00-16:00"},

		"mon 08:00-09:00, wed 10:00-16:00":           {},
		"mon 08:00-09:00, wed, fri 10:00-16:00, sun": {"wed", "mon 08:00-09:00, wed 10:00-16:00, fri 10:00-16:00, sun"},
	} {
		file, errs := Parse("f", []byte("service s { hours "+text+" }"))
		if errs != nil {
			t.Fatalf("%s: %v", text, errs)
		}
		var got [2]string
		Replace(file.Statements[0], func(n Node) Node {
			if h, ok := n.(*Hours); ok {
				got = [2]string{h.WholeDays, h.EachDay}
			}
			return n
		})
		if got != want {
			t.Errorf("%s: got %q, want %q", text, got, want)
		}
	}
}
