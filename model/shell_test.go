package model_test

import (
	"os/exec"
	"runtime"
	"testing"

	"nines/model"
)

// TestShellWord checks that a real shell reads each quoted word as one argument with the original text.
func TestShellWord(t *testing.T) {
	if _, err := exec.LookPath("sh"); err != nil || runtime.GOOS == "windows" {
		t.Skip("needs a Unix shell")
	}
	words := []string{"", "shop", "region[1].shop", "a b", "it's", "$HOME", "`pwd`", `a\b`, "*", "~", "#1", "a;b", "a\nb"}
	for _, word := range words {
		got, err := exec.Command("sh", "-c", "printf '<%s>' "+model.ShellWord(word)+" end").Output()
		if want := "<" + word + "><end>"; err != nil || string(got) != want {
			t.Errorf("sh read %s as %q (error %v), want %q", model.ShellWord(word), got, err, want)
		}
	}
}
