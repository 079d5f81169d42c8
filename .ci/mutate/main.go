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
const corpus = "examples/*.nines testdata/*.nines testdata/reference/*.*"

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
	exitOnError(err)
	folder, err := os.MkdirTemp("", "nines-mutate-")
	exitOnError(err)
	files := readCorpus()
	log.Printf("seed %d, %d files", *seed, len(files))
	c := &campaign{program: program, folder: folder, files: files, seed: *seed}
	c.tryAll(*count)
	for code := range c.exitCodes {
		if n := c.exitCodes[code].Load(); n > 0 {
			log.Printf("exit %d: %d", code, n)
		}
	}
	if n := c.failures.Load(); n > 0 {
		log.Fatalf("%d failed, see %s", n, folder)
	}
	exitOnError(os.Remove(folder))
}

// A campaign runs nines on many mutated models, and counts the outcomes.
type campaign struct {
	program string   // the path of nines
	folder  string   // the temporary folder for the mutated models
	files   []source // the corpus
	seed    uint64

	failures  atomic.Int64      // the number of commands that misbehaved
	exitCodes [256]atomic.Int64 // how often each exit code occurred
}

// tryAll tries the models with the numbers from 1 to count, on all cores.
func (c *campaign) tryAll(count int64) {
	var taken atomic.Int64 // the highest number that a worker has taken
	var workers sync.WaitGroup
	for range runtime.NumCPU() {
		workers.Go(func() {
			for number := taken.Add(1); number <= count; number = taken.Add(1) {
				c.try(number)
			}
		})
	}
	workers.Wait()
}

// try writes the mutated model with the given number, runs a random command on it, and counts the outcome. If the
// command misbehaves, try logs it and keeps the model. Otherwise it deletes the model.
func (c *campaign) try(number int64) {
	// Each model has its own generator, so it does not depend on which worker takes it.
	r := rand.New(rand.NewPCG(c.seed, uint64(number)))
	original := c.files[r.IntN(len(c.files))]
	model := filepath.Join(c.folder, strconv.FormatInt(number, 10)+filepath.Ext(original.name))
	exitOnError(os.WriteFile(model, mutated(r, original.tokens, c.files), 0o666))

	command := commands[r.IntN(len(commands))]
	args := strings.Fields(strings.Replace(command, "ORIGINAL", original.name, 1))
	args = append(args, model, "--timeout", timeout)
	code, complaint := run(c.program, args, model)
	c.exitCodes[code&255].Add(1) // A process that was killed has the code -1, which counts as 255.
	if complaint == "" {
		exitOnError(os.Remove(model))
		return
	}
	c.failures.Add(1)
	log.Printf("%s\n    nines %s", complaint, strings.Join(args, " "))
}

// exitOnError exits the program if err is not nil.
func exitOnError(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

// A source is a file of the corpus, cut into tokens.
type source struct {
	name   string
	tokens []string
}

// token matches one token.
var token = regexp.MustCompile(strings.Join([]string{
	`[A-Za-z_][\w-]*`,     // a name
	`\d[\d.]*(?:e-?\d+)?`, // a number with an optional exponent
	`"[^"\n]*"`,           // a quoted string
	`#[^\n]*`,             // a comment
	`\s+`,                 // white space
	`(?s:.)`,              // any other character
}, "|"))

// readCorpus reads and tokenizes all files of the corpus. It exits the program if there are none.
func readCorpus() []source {
	var files []source
	for _, pattern := range strings.Fields(corpus) {
		names, err := filepath.Glob(pattern)
		exitOnError(err)
		for _, name := range names {
			text, err := os.ReadFile(name)
			exitOnError(err)
			name, err = filepath.Abs(name)
			exitOnError(err)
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
		default: // replace it with a token from the same file, which is twice as likely as each other change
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
	exitOnError(err)
	code = c.ProcessState.ExitCode()
	cpu := c.ProcessState.UserTime() + c.ProcessState.SystemTime()
	var peakKiB int64 // the most physical memory that the program used, or 0 if that is unknown
	if usage, ok := c.ProcessState.SysUsage().(*syscall.Rusage); ok && usage != nil {
		peakKiB = int64(usage.Maxrss)
	}
	switch {
	case ctx.Err() != nil:
		complaint = "did not end"
	case code < 0 || code > 3:
		complaint = fmt.Sprintf("exit %d: %s", code, crashLine.FindString(stderr.String()))
	case cpu > maxCPU:
		complaint = fmt.Sprintf("took %v", cpu)
	case peakKiB*1024 > maxRSS:
		complaint = fmt.Sprintf("took %d MB", peakKiB/1024)
	case notANumber.MatchString(out.String()) && !notANumber.Match(text):
		// The output may quote a NaN or an infinity only if the model itself contains one.
		complaint = "printed " + notANumber.FindString(out.String())
	}
	return code, complaint
}
