package summary

import (
	"fmt"
	"strings"
	"testing"
)

// TestDisplayed has a chain of services, in which each needs the one before.
func TestDisplayed(t *testing.T) {
	for _, c := range []struct {
		services       int
		selected, want string
	}{
		{services: FewServices},
		{services: FewServices + 1, want: "s3 s11"},
		{services: FewServices + 1, selected: "s2", want: "s2"},
	} {
		text := "require s3.mttf >= 1d\nservice s1 { fails every 9d repair 1h }\n"
		for i := 2; i <= c.services; i++ {
			text += fmt.Sprintf("service s%d { needs s%d }\n", i, i-1)
		}
		if got := Displayed(loadSystem(t, text), strings.Fields(c.selected)); strings.Join(got, " ") != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}
