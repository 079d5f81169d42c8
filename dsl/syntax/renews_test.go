package syntax

import "testing"

// The word "renews" is an option only where it cannot be a label or the name of a batch size.
func TestRenewsAsOptionOrName(t *testing.T) {
	for clause, isOption := range map[string]bool{
		"maintenance renews every 500h for 2h":                  false,
		"maintenance every 500h for 2h renews at a time":        false,
		"maintenance every 500h for 2h renews":                  true,
		"maintenance renews every 500h for 2h renews":           true,
		"maintenance every 500h for 2h renews renews at a time": true,
	} {
		file, errs := Parse("f", []byte("component c { "+clause+" }"))
		if errs != nil {
			t.Errorf("%s: %v", clause, errs)
			continue
		}
		m := file.Statements[0].(*Component).Clauses[0].(*Maintenance)
		if got := len(m.Manner) > 0; got != isOption {
			t.Errorf("%s: has the option is %v, want %v", clause, got, isOption)
		}
	}
}

// A word that resembles "renews" can describe the work, but one that resembles another option is a mistake.
func TestLabelsThatResembleOptions(t *testing.T) {
	for label, isValid := range map[string]bool{"renewal": true, "reviews": true, "roling": false, "anounced": false} {
		_, errs := Parse("f", []byte("component c { maintenance "+label+" every 500h for 2h }"))
		if (errs == nil) != isValid {
			t.Errorf("%s: got %v", label, errs)
		}
	}
}
