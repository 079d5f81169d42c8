package edit_test

import (
	"slices"
	"strings"
	"testing"

	"nines/dsl"
	"nines/dsl/edit"
)

// The change replaces `old` with `new` in the service. Each «first|second» shows what is removed then.
func TestWithoutLeftovers(t *testing.T) {
	const one = "{ fails every 9d repair 1h }"
	for _, text := range []string{
		"«component old " + one + "|»",
		"# above\n«component old " + one + " # its own|»\n# below",
		"«component old " + one + "|» param spare = 1 # of the param",
		"«param life = 9d|»\n«component old { fails every life repair 1h }|»",
		"component idle " + one + "\n«component old " + one + "|»",
		"component old " + one + "\nsystem other = old",
		"component old, kept " + one + "\nsystem other = kept",
	} {
		before, want := beforeAndAfter(text + "\ncomponent new " + one + "\nsystem used = new\nservice s { needs old }\n")
		change := strings.NewReplacer("needs old", "needs new").Replace
		got := edit.New("m.nines", []byte(before), dsl.Options{}).WithoutLeftovers([]byte(change(before)))
		if !slices.Equal(strings.Fields(string(got)), strings.Fields(change(want))) {
			t.Errorf("got\n%s\nwant\n%s", got, change(want))
		}
	}
}
