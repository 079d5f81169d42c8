// Command mutate looks for models that crash nines. It randomly changes tokens and bytes of the examples, and runs a
// random command of the given program on each result. The command must exit with code 0, 1, 2 or 3, stay within its
// time and memory limits, and print no NaN or infinity. Models that fail are left in a temporary folder.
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

// Limits for each command.
const (
	timeout   = "1s" // passed as --timeout; a command that times out may take a second longer
	maxCPU    = 3 * time.Second
	maxRSS    = 1 << 30 // bytes
	killAfter = time.Minute
)

// corpus holds glob patterns for the files to mutate.
const corpus = "examples/*.nines testdata/*.nines testdata/reference/*"

// commands lists the commands to pick from. A repeated line is picked more often. ORIGINAL becomes the path of the
// unchanged file.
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

// main tries -n mutated models on all cores. It logs each command that misbehaved and how often each exit code
// occurred. It exits with 1 if any command misbehaved.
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
	files := readCorpus()
	log.Printf("seed %d, %d files", *seed, len(files))
	var next, failures atomic.Int64
	var codes [256]atomic.Int64 // how often each exit code occurred
	var workers sync.WaitGroup
	for range runtime.NumCPU() {
		workers.Go(func() {
			// Each model has its own generator, so it does not depend on which worker takes it.
			for number := next.Add(1); number <= *count; number = next.Add(1) {
				r := rand.New(rand.NewPCG(*seed, uint64(number)))
				from := files[r.IntN(len(files))]
				model := filepath.Join(folder, strconv.FormatInt(number, 10)+filepath.Ext(from.name))
				check(os.WriteFile(model, mutated(r, from.tokens, files), 0o666))
				args := strings.Fields(strings.Replace(commands[r.IntN(len(commands))], "ORIGINAL", from.name, 1))
				args = append(args, model, "--timeout", timeout)
				code, complaint := run(program, args, model)
				codes[code&255].Add(1) // A process that was killed has the code -1, which counts as 255.
				if complaint == "" {
					check(os.Remove(model))
					continue
				}
				failures.Add(1)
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
	if n := failures.Load(); n > 0 {
		log.Fatalf("%d failed, see %s", n, folder)
	}
	check(os.Remove(folder))
}

// check exits the program if err is not nil.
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

// token matches one token. Its alternatives are, in order, a name, a number with an optional exponent, a quoted
// string, a comment, white space and any other character.
var token = regexp.MustCompile(`[A-Za-z_][\w-]*|\d[\d.]*(?:e-?\d+)?|"[^"\n]*"|#[^\n]*|\s+|(?s:.)`)

// readCorpus reads and tokenizes all files of the corpus. It exits the program if there are none.
func readCorpus() []source {
	var files []source
	for _, pattern := range strings.Fields(corpus) {
		names, err := filepath.Glob(pattern)
		check(err)
		for _, name := range names {
			text, err := os.ReadFile(name)
			check(err)
			name, err = filepath.Abs(name)
			check(err)
			files = append(files, source{name: name, tokens: token.FindAllString(string(text), -1)})
		}
	}
	if len(files) == 0 {
		log.Fatal("no files to begin with: run it at the top of the project")
	}
	return files
}

// numbers holds replacements for numeric tokens. Most of them leave a model valid.
var numbers = strings.Fields(`1 1 2 2 3 3 4 5 6 8 12 20 100 1000 0 1.5 0.5 0.001 99999 1000000
	1e-300 1e-30 1e-9 1e9 1e30 1e300 0.999999999999`)

// mutated returns the text of tokens after one to four random changes. Two times in three it changes only numbers,
// which usually leaves the model valid. Otherwise it deletes, repeats or replaces arbitrary tokens.
func mutated(r *rand.Rand, tokens []string, files []source) []byte {
	tokens = slices.Clone(tokens)
	pick := func(from []string) string { return from[r.IntN(len(from))] }
	var numeric []int // indexes of the numbers
	var words []int   // indexes of all tokens except white space and comments
	for i, t := range tokens {
		if _, err := strconv.ParseFloat(t, 64); err == nil {
			numeric = append(numeric, i)
		}
		if strings.TrimSpace(t) != "" && t[0] != '#' {
			words = append(words, i)
		}
	}
	onlyNumbers := r.IntN(3) != 0 && len(numeric) > 0
	for range 1 + r.IntN(4) {
		if onlyNumbers {
			tokens[numeric[r.IntN(len(numeric))]] = pick(numbers)
			continue
		}
		at := words[r.IntN(len(words))]
		switch r.IntN(7) {
		case 0: // delete the token
			tokens[at] = ""
		case 1: // repeat it
			tokens[at] += " " + tokens[at]
		case 2: // replace it with a token from any file
			tokens[at] = pick(files[r.IntN(len(files))].tokens)
		case 3: // insert a copy of a line
			lines := strings.Split(strings.Join(tokens, ""), "\n")
			tokens[at] += "\n" + pick(lines) + "\n"
		case 4: // append a random byte
			tokens[at] += string([]byte{byte(r.IntN(256))})
		default: // replace it with a token from the same file
			tokens[at] = pick(tokens)
		}
	}
	return []byte(strings.Join(tokens, ""))
}

var (
	notANumber = regexp.MustCompile(`\bNaN\b|[+-]Inf\b`)
	// crashLine matches the line of standard error that says why the program crashed.
	crashLine = regexp.MustCompile(`(?m)^(.*bug in nines|panic|fatal).*$`)
)

// run runs the program with args on one core, and returns its exit code. The complaint says how the program
// misbehaved, and is "" if it did not. A program misbehaves if it
//
//   - has to be killed, or exits with a code outside 0 to 3
//   - exceeds maxCPU or maxRSS
//   - prints a NaN or an infinity, unless the model file contains one
func run(program string, args []string, model string) (code int, complaint string) {
	ctx, cancel := context.WithTimeout(context.Background(), killAfter)
	defer cancel()
	c := exec.CommandContext(ctx, program, args...)
	c.Env = append(os.Environ(), "GOMAXPROCS=1")
	var out, stderr bytes.Buffer
	c.Stdout, c.Stderr = &out, &stderr
	if err := c.Run(); c.ProcessState == nil { // The program did not even start.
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
		complaint = fmt.Sprintf("exit %d: %s", code, crashLine.FindString(stderr.String()))
	case cpu > maxCPU:
		complaint = fmt.Sprintf("took %v", cpu)
	case usage != nil && usage.Maxrss<<10 > maxRSS: // Maxrss is in KiB
		complaint = fmt.Sprintf("took %d MB", usage.Maxrss>>10)
	case notANumber.MatchString(out.String()) && !notANumber.Match(text):
		// The output may quote a NaN or an infinity only if the model itself contains one.
		complaint = "printed " + notANumber.FindString(out.String())
	}
	return code, complaint
}
