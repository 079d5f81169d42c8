package build

import (
	"os"
	"runtime/debug"
	"testing"
)

func TestVersionOf(t *testing.T) {
	const commit = "1a2b3c4d5e6f1a2b3c4d5e6f1a2b3c4d5e6f1a2b"
	for _, test := range []struct{ module, commit, modified, suffix string }{
		{module: "nines"},
		{module: "nines", commit: commit, modified: "false", suffix: " (commit 1a2b3c4d)"},
		{module: "nines", commit: commit, modified: "true", suffix: " (commit 1a2b3c4d, modified)"},
		{module: "example.com/capacity", commit: commit, modified: "false"},
	} {
		got := versionOf(&debug.BuildInfo{
			Main: debug.Module{Path: test.module},
			Settings: []debug.BuildSetting{
				{Key: "vcs.revision", Value: test.commit},
				{Key: "vcs.modified", Value: test.modified},
			},
		})
		if want := versionNumber + test.suffix; got != want {
			t.Errorf("%+v: got %q, want %q", test, got, want)
		}
	}
}

// TestNameOfBuild checks that two different executables have the same name only if they are the same release.
func TestNameOfBuild(t *testing.T) {
	t.Chdir(t.TempDir())
	for name, text := range map[string]string{"one": "one", "copy": "one", "other": "other"} {
		if err := os.WriteFile(name, []byte(text), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	for version, isRelease := range map[string]bool{
		"v1.2.0":                               true,
		"v1.2.0-rc.1":                          true,
		"v1.2.0+dirty":                         false,
		"v1.2.1-0.20260102030405-0123456789ab": false,
		"(devel)":                              false,
	} {
		name := nameOf(version, "one")
		if copied := nameOf(version, "copy"); copied != name {
			t.Errorf("the same executable is called %q and %q", name, copied)
		}
		if other := nameOf(version, "other"); (other == name) != isRelease {
			t.Errorf("two executables are called %q and %q", name, other)
		}
	}
	if first, second := nameOf("(devel)", "none"), nameOf("(devel)", "none"); first == second {
		t.Errorf("two unreadable executables are both called %q", first)
	}
}
