package build

import (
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
