package summary

import (
	"os/exec"
	"testing"
)

// TestShellWord checks that a real shell reads each quoted word as one argument with the original text.
func TestShellWord(t *testing.T) {
	if _, err := exec.LookPath("sh"); err != nil {
		t.Skip("there is no sh")
	}
	words := []string{"", "shop", "region[1].shop", "a b", "it's", "$HOME", "`pwd`", `a\b`, "*", "~", "#1", "a;b", "a\nb"}
	for _, word := range words {
		got, err := exec.Command("sh", "-c", "printf '<%s>' "+ShellWord(word)+" end").Output()
		if want := "<" + word + "><end>"; err != nil || string(got) != want {
			t.Errorf("sh read %s as %q (error %v), want %q", ShellWord(word), got, err, want)
		}
	}
}

// TestShellWordFile checks that plain names stay as they are, and that no name looks like a flag.
func TestShellWordFile(t *testing.T) {
	for name, want := range map[string]string{"shop.nines": "shop.nines", "-a.nines": "./-a.nines", "-a b": "'./-a b'"} {
		if got := ShellFile(name); got != want {
			t.Errorf("ShellFile(%q) = %s, want %s", name, got, want)
		}
	}
}
