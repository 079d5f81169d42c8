package integration_test

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"strings"
	"testing"

	"nines/cmd/internal/cli/exit"
	"nines/cmd/internal/commands"
	"nines/model/modeltest"
)

// writeTeams writes n models that share a file. Some have a warning, an error, a missed SLO or a scenario.
func writeTeams(t *testing.T, n int) {
	files := map[string]string{"shared.nines": goodDB, "times.txt": "10m\n20m\n"}
	for i := range n {
		more := []string{
			"component idle { fails every 1y repair 1h }",
			"slo shop 99.999%",
			"scenario \"slow\" { wait = 1h }\ncomponent log { fails every 1y repair empirical(\"times.txt\") }",
			"service broken { needs nothing }",
		}[i%4]
		files[fmt.Sprintf("m%02d.nines", i)] = fmt.Sprintf("use \"shared.nines\" as s\nparam wait = %dm\n"+
			"component pod { fails every 30d repair wait }\nservice shop { runs pod x 2 needs s.db }\nslo shop 99%%\n%s\n", i+1, more)
	}
	writeFiles(t, files)
}

// TestCheckIgnoresWorkersUnlessInterrupted expects the same bytes from any number of workers.
func TestCheckIgnoresWorkersUnlessInterrupted(t *testing.T) {
	t.Chdir(t.TempDir())
	writeTeams(t, modeltest.Cases(4, 16))
	for t, flags := range modeltest.Rows(t, 1, []string{"--scenario all", "--format json --strict", "--system broken"}) {
		output := func(workers string) string {
			return fmt.Sprint(run(strings.Fields("check . " + flags + " --workers " + workers)...))
		}
		alone := output("1")
		if !strings.Contains(alone, "W101") {
			t.Fatalf("%s: got no warning:\n%s", flags, alone)
		}
		for t, workers := range modeltest.Rows(t, 1, []string{"3", "8"}) {
			if got := output(workers); got != alone {
				t.Errorf("%s: got with %s workers:\n%s\nand with one:\n%s", flags, workers, got, alone)
			}
		}
	}
}

// An interrupter ends a context when the first message arrives.
type interrupter struct {
	bytes.Buffer
	cancel func()
}

func (w *interrupter) Write(text []byte) (int, error) {
	w.cancel()
	return w.Buffer.Write(text)
}

func (w *interrupter) WriteString(text string) (int, error) { return w.Write([]byte(text)) }

// TestInterruptedCheck presses Ctrl-C at the warning of the first model, while others are being analyzed.
func TestInterruptedCheck(t *testing.T) {
	t.Chdir(t.TempDir())
	writeTeams(t, 1)
	files := map[string]string{}
	for i := 1; i <= 8; i++ { // Each takes seconds, because it is too close to call.
		files[fmt.Sprintf("m%02d.nines", i)] = goodDB + plainShop + "slo shop 99.976857%\n"
	}
	writeFiles(t, files)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	stderr := &interrupter{cancel: cancel}
	args := []string{"check", ".", "--workers", "3", "--simulate", "--exit-zero"}
	code := commands.Run(ctx, args, nil, io.Discard, stderr)
	_, skipped, _ := strings.Cut(stderr.String(), "Not checked:")
	if code != exit.CodeInterrupted || !strings.Contains(skipped, "m08.nines") || strings.Contains(skipped, "m00.nines") {
		t.Errorf("got exit code %d and:\n%s", code, stderr)
	}
}
