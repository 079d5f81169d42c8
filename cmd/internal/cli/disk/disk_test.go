package disk

import (
	"os"
	"testing"
)

// TestCreateNumbered checks that each text gets a new file, and that no temporary file stays behind.
func TestCreateNumbered(t *testing.T) {
	t.Chdir(t.TempDir())
	names := []string{"shop.svg", "shop-2.svg", "shop-3.svg"}
	for _, want := range names {
		if got, err := CreateNumbered("shop", "svg", []byte(want), FilePermissions); got != want || err != nil {
			t.Errorf("got %s, %v, want %s", got, err, want)
		}
	}
	for _, name := range names {
		if !HasText(name, []byte(name)) {
			t.Errorf("%s has lost its text", name)
		}
	}
	if entries, err := os.ReadDir("."); len(entries) != len(names) {
		t.Errorf("the folder has %v, %v", entries, err)
	}
}

// TestSamePlace checks that a link leads to its target even before that file exists.
func TestSamePlace(t *testing.T) {
	t.Chdir(t.TempDir())
	if err := os.Symlink("result", "link"); err != nil {
		t.Skip(err)
	}
	for path, want := range map[string]bool{"result": true, "./result": true, "../result": false, "other": false} {
		if got := SamePlace("link", path); got != want {
			t.Errorf("SamePlace(link, %s) = %v", path, got)
		}
	}
}
