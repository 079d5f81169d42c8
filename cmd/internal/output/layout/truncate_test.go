package layout

import "testing"

// TestShortened checks that text is cut by columns, and not by bytes or characters.
func TestShortened(t *testing.T) {
	for text, want := range map[string]string{"cache": "cache", "caches": "cach…", "größe": "größe", "界界界": "界界…"} {
		if got := Shortened(text, 5); got != want {
			t.Errorf("%q in 5 columns is %q, want %q", text, got, want)
		}
	}
}
