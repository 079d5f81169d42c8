// Command bench measures the tables of docs/performance.md, and prints them as Markdown. It runs each command once, on
// one core, and reports its CPU time and peak memory. Run it in the top folder of the repository:
//
//	go build ./cmd/nines
//	go run ./.ci/bench ./nines scaling
//
// It can also print one of its generated models:
//
//	go run ./.ci/bench model teams 2500
package main

import (
	"cmp"
	"context"
	"fmt"
	"log"
	"maps"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"
)

// killAfter is the time after which a command counts as giving no answer.
const killAfter = 2 * time.Minute

func main() {
	log.SetFlags(0)
	maps.Copy(families, replicaFamilies)
	args := os.Args[1:]
	switch {
	case len(args) == 3 && args[0] == "model" && families[args[1]] != nil:
		n, err := strconv.Atoi(args[2])
		if err != nil || n < 1 {
			log.Fatalf("%s is not a positive whole number", args[2])
		}
		fmt.Print(families[args[1]](n))
	case len(args) == 2 && tables[args[1]] != nil:
		folder, err := os.MkdirTemp("", "bench")
		if err != nil {
			log.Fatal(err)
		}
		defer os.RemoveAll(folder)
		tables[args[1]](bench{program: args[0], folder: folder})
	default:
		log.Fatalf("usage: bench PROGRAM %s\n       bench model %s NUMBER", choices(tables), choices(families))
	}
}

// choices lists the keys of m for a usage message.
func choices[V any](m map[string]V) string { return strings.Join(slices.Sorted(maps.Keys(m)), "|") }

// A bench runs the commands of one program.
type bench struct {
	program string
	folder  string // for generated models and for reports

	patience time.Duration // if not 0, a command that takes longer is stopped, and costs +Inf seconds
}

// generate writes model n of a family to a file, and returns its path.
func (b bench) generate(family string, n int) string {
	path := filepath.Join(b.folder, fmt.Sprintf("%s-%d.nines", family, n))
	if err := os.WriteFile(path, []byte(families[family](n)), 0o600); err != nil {
		log.Fatal(err)
	}
	return path
}

// A cost is what one command took.
type cost struct {
	seconds   float64 // of CPU time
	megabytes int64   // the peak of the resident memory
}

// String returns c as a cell of a table.
func (c cost) String() string { return fmt.Sprintf("%.2f s, %d MB", c.seconds, c.megabytes) }

// run measures a command, such as "simulate --runs 1", on a model file. It ends the program if there is no answer.
func (b bench) run(command, model string) cost {
	args := append(strings.Fields(command), model)
	switch args[0] {
	case "improve":
		args = append(args, "--to", "99.99%")
	case "report":
		args = append(args, "-o", filepath.Join(b.folder, "report.html"))
	}
	ctx, cancel := context.WithTimeout(context.Background(), cmp.Or(b.patience, killAfter))
	defer cancel()
	cmd := exec.CommandContext(ctx, b.program, args...)
	cmd.Env = append(os.Environ(), "GOMAXPROCS=1")
	var stderr strings.Builder
	cmd.Stderr = &stderr
	err := cmd.Run()
	if b.patience > 0 && ctx.Err() != nil {
		return cost{seconds: math.Inf(1)}
	}
	const missed, undecided = 1, 3 // these exit codes are answers too
	if code := cmd.ProcessState.ExitCode(); err != nil && code != missed && code != undecided {
		log.Fatalf("%v: %v\n%s", cmd.Args, err, stderr.String())
	}
	return cost{
		seconds:   (cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()).Seconds(),
		megabytes: cmd.ProcessState.SysUsage().(*syscall.Rusage).Maxrss / 1024, // Linux counts in kilobytes
	}
}
