// Command mutate looks for models that bring nines down: it changes tokens and
// bytes of the examples and runs a command on each. Whatever the model, the
// command must end with exit code 0, 1, 2 or 3, in its time and memory, and print
// no figure that is none. It takes the program and leaves the models that fail in
// a folder.
//
//	go run ./.ci/mutate -n 1500 ./nines
package main

import (
	"bytes"
	"context"
	"flag"
	"fmt"
	"log"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
)

// Bounds on each command. One that is given up may take a second more.
const (
	timeout = "1s"
	mostCPU = 3 * time.Second
	mostRSS = 1 << 30
	patient = time.Minute
)

// corpus is what is changed.
const corpus = "examples/*.nines testdata/*.nines testdata/reference/*"

// commands to run on a model, the most telling several times.
var commands = strings.Split(`eval
eval
eval --format json
explain
explain --format json
check
check --format json
simulate --runs 50
simulate --runs 20 --window 30d
simulate --story
graph --format dot
graph --view domains
plot --kind nines
plot --kind budget
report
export openpsa
fmt
diff ORIGINAL`, "\n")

func main() {
	log.SetFlags(0)
	seed := flag.Uint64("seed", 1, "seed `N` of the random numbers")
	count := flag.Int64("n", 1500, "try `N` models, the same on every machine")
	flag.Parse()
	if flag.NArg() != 1 {
		log.Fatal("usage: mutate [-n 1500] [-seed 1] NINES")
	}
	program, err := filepath.Abs(flag.Arg(0))
	check(err)
	folder, err := os.MkdirTemp("", "nines-mutate-")
	check(err)
	files := read()
	log.Printf("seed %d, %d files", *seed, len(files))
	var next, bad atomic.Int64
	var codes [256]atomic.Int64
	var workers sync.WaitGroup
	for range runtime.NumCPU() {
		workers.Go(func() {
			for number := next.Add(1); number <= *count; number = next.Add(1) {
				r := rand.New(rand.NewPCG(*seed, uint64(number)))
				from := files[r.IntN(len(files))]
				model := filepath.Join(folder, strconv.FormatInt(number, 10)+filepath.Ext(from.name))
				check(os.WriteFile(model, mutated(r, from.tokens, files), 0o666))
				args := strings.Fields(strings.Replace(commands[r.IntN(len(commands))], "ORIGINAL", from.name, 1))
				args = append(args, model, "--timeout", timeout)
				code, complaint := run(program, args, model)
				if codes[code&255].Add(1); complaint == "" {
					check(os.Remove(model))
					continue
				}
				bad.Add(1)
				log.Printf("%s\n    nines %s", complaint, strings.Join(args, " "))
			}
		})
	}
	workers.Wait()
	for code := range codes {
		if n := codes[code].Load(); n > 0 {
			log.Printf("exit %d: %d", code, n)
		}
	}
	if n := bad.Load(); n > 0 {
		log.Fatalf("%d failed, see %s", n, folder)
	}
	check(os.Remove(folder))
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

// A source is a file of the corpus, cut into tokens.
type source struct {
	name   string
	tokens []string
}

var token = regexp.MustCompile(`[A-Za-z_][\w-]*|\d[\d.]*(?:e-?\d+)?|"[^"\n]*"|#[^\n]*|\s+|(?s:.)`)

func read() []source {
	var files []source
	for _, pattern := range strings.Fields(corpus) {
		names, err := filepath.Glob(pattern)
		check(err)
		for _, name := range names {
			text, err := os.ReadFile(name)
			check(err)
			name, err = filepath.Abs(name)
			check(err)
			files = append(files, source{name, token.FindAllString(string(text), -1)})
		}
	}
	if len(files) == 0 {
		log.Fatal("no files to begin with: run it at the top of the project")
	}
	return files
}

// numbers to put in the place of others; most make a model.
var numbers = strings.Fields("1 1 2 2 3 3 4 5 6 8 12 20 100 1000 0 1.5 0.5 0.001 99999 1000000 1e-300 1e-30 1e-9 1e9 1e30 1e300 0.999999999999")

// mutated is a text with some changes: of two in three only the numbers, after
// which it is a model more often than not.
func mutated(r *rand.Rand, tokens []string, files []source) []byte {
	tokens = slices.Clone(tokens)
	pick := func(from []string) string { return from[r.IntN(len(from))] }
	var figures, words []int // places of numbers, and of all that is no space or comment
	for i, t := range tokens {
		if _, err := strconv.ParseFloat(t, 64); err == nil {
			figures = append(figures, i)
		}
		if strings.TrimSpace(t) != "" && t[0] != '#' {
			words = append(words, i)
		}
	}
	rough := r.IntN(3) == 0 || len(figures) == 0
	for range 1 + r.IntN(4) {
		if !rough {
			tokens[figures[r.IntN(len(figures))]] = pick(numbers)
			continue
		}
		at := words[r.IntN(len(words))]
		switch r.IntN(7) {
		case 0:
			tokens[at] = ""
		case 1:
			tokens[at] += " " + tokens[at]
		case 2:
			tokens[at] = pick(files[r.IntN(len(files))].tokens)
		case 3: // a line twice
			lines := strings.Split(strings.Join(tokens, ""), "\n")
			tokens[at] += "\n" + pick(lines) + "\n"
		case 4:
			tokens[at] += string([]byte{byte(r.IntN(256))})
		default:
			tokens[at] = pick(tokens)
		}
	}
	return []byte(strings.Join(tokens, ""))
}

var (
	figure = regexp.MustCompile(`\bNaN\b|[+-]Inf\b`)
	fault  = regexp.MustCompile(`(?m)^(.*fault of nines|panic|fatal).*$`)
)

// run gives the exit code of a command, and what is wrong.
func run(program string, args []string, model string) (code int, complaint string) {
	ctx, cancel := context.WithTimeout(context.Background(), patient)
	defer cancel()
	c := exec.CommandContext(ctx, program, args...)
	c.Env = append(os.Environ(), "GOMAXPROCS=1")
	var out, said bytes.Buffer
	c.Stdout, c.Stderr = &out, &said
	if err := c.Run(); c.ProcessState == nil {
		log.Fatal(err)
	}
	text, err := os.ReadFile(model)
	check(err)
	code = c.ProcessState.ExitCode()
	cpu := c.ProcessState.UserTime() + c.ProcessState.SystemTime()
	usage, _ := c.ProcessState.SysUsage().(*syscall.Rusage)
	switch {
	case ctx.Err() != nil:
		complaint = "did not end"
	case code < 0 || code > 3:
		complaint = fmt.Sprintf("exit %d: %s", code, fault.FindString(said.String()))
	case cpu > mostCPU:
		complaint = fmt.Sprintf("took %v", cpu)
	case usage != nil && usage.Maxrss<<10 > mostRSS:
		complaint = fmt.Sprintf("took %d MB", usage.Maxrss>>10)
	case figure.MatchString(out.String()) && !figure.Match(text):
		complaint = "printed " + figure.FindString(out.String())
	}
	return code, complaint
}
