package main

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
)

const (
	releaseSeconds = 2 // the CPU time that the release gets for one command
	maxSlowdown    = 4 // the candidate gets this many times as much
)

// A comparison runs two versions of nines, and reports their differences.
type comparison struct {
	released, candidate string // the paths of the programs
	work                string // the temporary folder
	keep                string // the folder for the inputs of findings, if any

	compared, refused, tooSlow atomic.Int64 // numbers of commands
	evaluated                  atomic.Int64 // the number of models whose results were compared
	unevaluated                atomic.Int64 // the number of drafts whose downtime is unknown

	mu       sync.Mutex
	known    map[string]bool // the IDs of the findings that are accepted or already reported
	findings int
}

// compareScripts compares the scripts one at a time, because some have a --timeout.
func (c *comparison) compareScripts() {
	for _, line := range slices.Concat(scripts, subjectScripts) {
		releaseFolder := newFolder(c.work)
		candidateFolder := newFolder(c.work)
		for name, text := range scriptFiles {
			writeFile(releaseFolder, name, text)
			writeFile(candidateFolder, name, text)
		}
		c.compare(input{origin: "script", text: line}, line, releaseFolder, candidateFolder)
		if strings.Contains(line, " -o ") { // A second run meets the files of the first.
			c.compare(input{origin: "script, run again", text: line}, line, releaseFolder, candidateFolder)
		}
	}
}

// compareInputs compares models, tables and imports on all cores.
func (c *comparison) compareInputs(inputs []input) {
	queue := make(chan input)
	var workers sync.WaitGroup
	for range runtime.NumCPU() {
		workers.Go(func() {
			for in := range queue {
				switch {
				case in.format != "":
					c.compareImport(in)
				case filepath.Ext(in.file) == ".csv":
					c.compareCommand(in, "fit")
				default:
					c.compareModel(in)
				}
			}
		})
	}
	for _, in := range inputs {
		queue <- in
	}
	close(queue)
	workers.Wait()
}

// compareModel compares the warnings, the verdicts and the results of a model.
func (c *comparison) compareModel(in input) {
	checked := c.compareCommand(in, "check --strict")
	if checked.code == exitRefused || checked.code == exitKilled {
		return
	}
	if checked.code == exitMissed && strings.HasPrefix(checked.message, "warning") { // The warning hides the verdict.
		c.compareCommand(in, "check")
	}
	evaluated := c.compareCommand(in, "eval --format json")
	if evaluated.code != exitOK {
		return
	}
	c.evaluated.Add(1)
	if requirements := easyRequirements(evaluated.stdout); requirements != "" {
		in.text += "\n" + requirements
		in.file = writeFile(newFolder(c.work), "easy.nines", in.text)
		c.compareCommand(in, "check")
	}
}

// easyRequirements returns requirements that a service in the JSON of eval meets three times over, so that no new doubt
// may leave them undecided. It returns "" if no service has the measures for them.
func easyRequirements(evaluated string) string {
	var report struct {
		Results []struct {
			Name, Kind string
			Measures   struct{ Downtime, MTTF struct{ Value float64 } }
		}
	}
	exitOnError(json.Unmarshal([]byte(evaluated), &report))
	for _, r := range report.Results {
		downtime := r.Measures.Downtime.Value
		mttf := r.Measures.MTTF.Value
		if r.Kind == "service" && downtime > 0 && mttf > 0 {
			return fmt.Sprintf("require %s.downtime <= %fs/y\n", r.Name, 3*downtime) +
				fmt.Sprintf("require %s.mttf >= %fs\n", r.Name, mttf/3) +
				fmt.Sprintf("require %s recovers within 1y with 50%%\n", r.Name)
		}
	}
	return ""
}

// compareCommand compares a command that only reads the file of an input. It returns the outcome of the release.
func (c *comparison) compareCommand(in input, command string) outcome {
	folder, name := filepath.Split(in.file)
	return c.compare(in, "nines "+command+" "+quote("./"+name), folder, folder)
}

// compare runs a shell line with both programs, and reports a difference. It returns the outcome of the release.
func (c *comparison) compare(in input, line, releaseFolder, candidateFolder string) outcome {
	before := c.run(c.released, line, releaseFolder, releaseSeconds)
	switch {
	case before.code == exitKilled:
		c.tooSlow.Add(1)
	case before.code == exitRefused && in.file != "":
		c.refused.Add(1)
	default:
		c.compared.Add(1)
		after := c.run(c.candidate, line, candidateFolder, maxSlowdown*releaseSeconds)
		if in.file == "" && !strings.Contains(line, "--timeout") { // What a stopped command leaves depends on the clock.
			before.files = filesIn(releaseFolder)
			after.files = filesIn(candidateFolder)
		}
		if problem := regression(before, after); problem != "" {
			c.report(in, line, problem)
		}
	}
	return before
}

// regression describes how a changed outcome could break a user's script, or returns "".
func regression(before, after outcome) string {
	if after.code == exitKilled {
		return fmt.Sprintf("over %d times as slow", maxSlowdown)
	}
	isNewAnswer := after.answered() && !before.answered()
	if after.code != before.code && !isNewAnswer {
		return strings.TrimSpace(fmt.Sprintf("exit %d -> %d %.130s", before.code, after.code, after.message))
	}
	if lost := lostFields(before.stdout, after.stdout); len(lost) > 0 {
		return fmt.Sprintf("fields gone (%d): %s", len(lost), strings.Join(lost[:min(3, len(lost))], " "))
	}
	if changed := changedFiles(before.files, after.files); len(changed) > 0 && !isNewAnswer {
		return "other files: " + strings.Join(changed, " ")
	}
	return ""
}

// report prints a finding, unless it is known. Its ID depends only on the command and the text of the input, so it
// stays the same when a test moves.
func (c *comparison) report(in input, line, problem string) {
	command := strings.Fields(line)[1]
	id := fmt.Sprintf("%.4x", sha256.Sum256([]byte(in.text+command)))
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.known[id] {
		return
	}
	c.known[id] = true
	c.findings++
	fmt.Printf("%s %s: %s: %s\n", id, in.origin, line, problem)
	if c.keep != "" && in.file != "" {
		writeFile(c.keep, id+filepath.Ext(in.file), in.text)
	}
}
