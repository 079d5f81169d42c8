package simulate

import (
	"io"
	"os"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"nines/cmd/internal/cli"
	"nines/cmd/internal/cli/build"
	"nines/cmd/internal/cli/exit"
	"nines/cmd/internal/input/record"
)

// TestOtherDevelopmentBuild changes the build in a part file and a checkpoint. Their states must not be used.
func TestOtherDevelopmentBuild(t *testing.T) {
	t.Chdir(t.TempDir())
	writeTestFile(t, "s.nines", "component a { fails every 30d repair 1h }\nsystem s = a\n")
	run := func(command string) (stderr string) {
		var messages strings.Builder
		p := cli.NewProgram(nil, io.Discard, &messages)
		root := &cobra.Command{}
		root.AddCommand(Command(p), MergeCommand(p))
		root.SetArgs(strings.Fields(command))
		if code := p.Run(root.Execute); code != exit.CodeOK {
			t.Fatalf("%s: exit code %d\n%s", command, code, &messages)
		}
		return messages.String()
	}
	run("simulate s.nines --runs 20 --shard 1/2 -o 1.part")
	run("simulate s.nines --runs 20 --shard 2/2 -o 2.part")
	run("simulate s.nines --runs 20 --checkpoint saved")
	version, _, _ := strings.Cut(build.Name(), ",")
	sameVersion := version + ", build 0123456789ab"
	for file, command := range map[string]string{
		"2.part": "merge 1.part 2.part",
		"saved":  "simulate s.nines --runs 20 --resume saved",
	} {
		if messages := run(command); messages != "" {
			t.Errorf("%s, with the same build: %s", command, messages)
		}
		for _, build := range []string{build.Version(), sameVersion} {
			r, err := record.Read(file)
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

func writeTestFile(t *testing.T, name, text string) {
	t.Helper()
	if err := os.WriteFile(name, []byte(text), 0o666); err != nil {
		t.Fatal(err)
	}
}
