package summary

import (
	"testing"

	"nines/model"
)

// TestShellWordFile checks that plain names stay as they are, and that no name looks like a flag.
func TestShellWordFile(t *testing.T) {
	for name, want := range map[string]string{
		"shop.nines": "shop.nines", "-a.nines": "./-a.nines", "-a b": model.ShellWord("./-a b"),
	} {
		if got := ShellFile(name); got != want {
			t.Errorf("ShellFile(%q) = %s, want %s", name, got, want)
		}
	}
}
