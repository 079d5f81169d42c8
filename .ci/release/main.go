// Command release runs a released nines and a candidate on the same inputs, so it needs no expected values. It prints
// one line for each command that the candidate ends with another exit code, whose JSON or CSV lacks a field or the name
// of a service, or that leaves another set of files. It also prints one for each file whose first import, or whose
// update of the release's draft, has less downtime than that draft.
//
//	go run ./.ci/release [-accept FILE] [-keep FOLDER] [-imports FOLDER] RELEASED CANDIDATE PATH...
//
// The inputs are typical lines of users' scripts, and the models, tables and files to import in the given files and
// folders. Every new error comes with a test that triggers it, so the best files are the tests that have changed since
// the release.
// Inputs that the release refuses, or needs too long for, are left out.
package main

import (
	"errors"
	"flag"
	"fmt"
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

func main() {
	log.SetFlags(0)
	accept := flag.String("accept", "", "leave out the findings whose ID starts a line of `FILE`")
	keep := flag.String("keep", "", "save the input of each finding in `FOLDER`, named after its ID")
	imports := flag.String("imports", "", "add the files to import that are in `FOLDER`, but not its other inputs")
	flag.Parse()
	if flag.NArg() < 3 {
		log.Fatal("usage: release [-accept FILE] [-keep FOLDER] [-imports FOLDER] RELEASED CANDIDATE PATH...")
	}
	c := &comparison{
		released:  findProgram(flag.Arg(0)),
		candidate: findProgram(flag.Arg(1)),
		keep:      *keep,
		known:     readAccepted(*accept),
		work:      newFolder(""),
	}
	inputs := findInputs(flag.Args()[2:], c.work)
	if *imports != "" {
		inputs = withImports(inputs, findInputs([]string{*imports}, c.work))
	}
	c.compareScripts()
	c.compareInputs(inputs)
	exitOnError(os.RemoveAll(c.work))
	fmt.Printf("Compared %d commands on %d scripts and %d inputs. The release refused %d more, and was too slow for %d.\n",
		c.compared.Load(), len(scripts)+len(subjectScripts), len(inputs), c.refused.Load(), c.tooSlow.Load())
	if n := c.unevaluated.Load(); n > 0 {
		fmt.Printf("Could not evaluate %d drafts.\n", n)
	}
	exitOnError(c.verdict())
}

// verdict returns an error if the comparison has found a difference, or had no model to find one in.
func (c *comparison) verdict() error {
	if c.findings > 0 {
		return fmt.Errorf("differences from the release: %d", c.findings)
	}
	if c.evaluated.Load() == 0 {
		return errors.New("the release evaluated none of the inputs")
	}
	return nil
}

// findProgram returns the absolute path of a program.
func findProgram(name string) string {
	path, err := exec.LookPath(name)
	exitOnError(err)
	path, err = filepath.Abs(path)
	exitOnError(err)
	return path
}

// readAccepted returns the first word of each line of a file. The empty name represents an empty file.
func readAccepted(file string) map[string]bool {
	ids := map[string]bool{}
	if file == "" {
		return ids
	}
	for line := range strings.Lines(readFile(file)) {
		if words := strings.Fields(line); len(words) > 0 {
			ids[words[0]] = true
		}
	}
	return ids
}

// newFolder creates a folder in parent, or among the temporary files if parent is empty.
func newFolder(parent string) string {
	folder, err := os.MkdirTemp(parent, "nines-release-")
	exitOnError(err)
	return folder
}

func readFile(path string) string {
	text, err := os.ReadFile(path)
	exitOnError(err)
	return string(text)
}

// writeFile writes a file below a folder, creates the folders that it needs, and returns its path.
func writeFile(folder, name, text string) string {
	path := filepath.Join(folder, name)
	exitOnError(os.MkdirAll(filepath.Dir(path), 0o777))
	exitOnError(os.WriteFile(path, []byte(text), 0o666))
	return path
}

func exitOnError(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
