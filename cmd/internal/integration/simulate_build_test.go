package integration_test

import (
	"io"
	"os"
	"strings"
	"testing"

	"nines/cmd"
	"nines/cmd/internal/cli/build"
	"nines/cmd/internal/cli/exit"
	"nines/cmd/internal/commands/simulate"
)

func writeTestFile(t *testing.T, name, text string) {
	t.Helper()
	if err := os.WriteFile(name, []byte(text), 0o666); err != nil {
		t.Fatal(err)
	}
}

// TestNameOfBuild checks that two different executables have the same name only if they are the same release.
func TestNameOfBuild(t *testing.T) {
	t.Chdir(t.TempDir())
	writeTestFile(t, "one", "one")
	writeTestFile(t, "copy", "one")
	writeTestFile(t, "other", "other")
	for version, isRelease := range map[string]bool{
		"v1.2.0":                               true,
		"v1.2.0-rc.1":                          true,
		"v1.2.0+dirty":                         false,
		"v1.2.1-0.20260102030405-0123456789ab": false,
		"(devel)":                              false,
	} {
		name := build.NameOfBuild(version, "one")
		if copied := build.NameOfBuild(version, "copy"); copied != name {
			t.Errorf("the same executable is called %q and %q", name, copied)
		}
		if other := build.NameOfBuild(version, "other"); (other == name) != isRelease {
			t.Errorf("two executables are called %q and %q", name, other)
		}
	}
	if first, second := build.NameOfBuild("(devel)", "none"), build.NameOfBuild("(devel)", "none"); first == second {
		t.Errorf("two unreadable executables are both called %q", first)
	}
}

// TestOtherDevelopmentBuild changes the build in a part file and a checkpoint. Their states must not be used.
func TestOtherDevelopmentBuild(t *testing.T) {
	t.Chdir(t.TempDir())
	writeTestFile(t, "s.nines", "component a { fails every 30d repair 1h }\nsystem s = a\n")
	run := func(command string) (stderr string) {
		var messages strings.Builder
		if code := cmd.Run(strings.Fields(command), strings.NewReader(""), io.Discard, &messages); code != exit.OK {
			t.Fatalf("%s: exit code %d\n%s", command, code, &messages)
		}
		return messages.String()
	}
	run("simulate s.nines --runs 20 --shard 1/2 -o 1.part")
	run("simulate s.nines --runs 20 --shard 2/2 -o 2.part")
	run("simulate s.nines --runs 20 --checkpoint saved")
	for file, command := range map[string]string{
		"2.part": "merge 1.part 2.part",
		"saved":  "simulate s.nines --runs 20 --resume saved",
	} {
		if messages := run(command); messages != "" {
			t.Errorf("%s, with the same build: %s", command, messages)
		}
		for _, build := range []string{build.Version(), build.NameOfBuild(build.Version(), "s.nines")} {
			r, err := simulate.ReadRecord(file)
			if err != nil {
				t.Fatal(err)
			}
			r.Version = build
			r.State = []byte("of no use to this build")
			writeTestFile(t, file, string(r.Bytes()))
			if messages := run(command); !strings.Contains(messages, "another version of nines") {
				t.Errorf("%s, with the build %q: %s", command, build, messages)
			}
		}
	}
}
