// Command nines is the program that the script tests run. It also saves all JSON and JUnit output in a folder, so that
// a test can validate it against the schemas. It is a separate program because the test binary takes twice as long to
// start.
package main

import (
	"bytes"
	"fmt"
	"io"
	"os"
	"strconv"

	"nines/cmd"
)

// folder is where the output is saved. If it is empty, nothing is saved.
var folder = os.Getenv("PRINTED")

// A terminal makes standard output look like a terminal. A script selects it with "env TERMINAL=80".
type terminal struct {
	io.Writer
	columns int
}

// TerminalColumns returns the width of the terminal. Having this method makes package cli treat t as a terminal.
func (t terminal) TerminalColumns() int { return t.columns }

// main runs nines and exits with its exit code. If the variable TERMINAL is a positive number, standard output acts as
// a terminal of that width without colors. JSON or JUnit output is also saved, and the exit code is 99 if that fails.
func main() {
	var out bytes.Buffer
	stdout := io.MultiWriter(os.Stdout, &out)
	if columns, _ := strconv.Atoi(os.Getenv("TERMINAL")); columns > 0 {
		os.Setenv("NO_COLOR", "1")
		stdout = terminal{Writer: stdout, columns: columns}
	}
	code := cmd.Run(os.Args[1:], os.Stdin, stdout, os.Stderr)
	if bytes.HasPrefix(out.Bytes(), []byte("{")) || bytes.Contains(out.Bytes(), []byte("<testsuites")) {
		if err := save(out.Bytes()); err != nil {
			fmt.Fprintln(os.Stderr, err)
			code = 99
		}
	}
	os.Exit(code)
}

// save writes output to a new file in the directory that the global variable folder names, after a line with the
// command's arguments. It does nothing if folder is "".
func save(output []byte) error {
	if folder == "" {
		return nil
	}
	file, err := os.CreateTemp(folder, "*")
	if err != nil {
		return err
	}
	defer file.Close()
	_, err = fmt.Fprintf(file, "%q\n%s", os.Args[1:], output)
	return err
}
