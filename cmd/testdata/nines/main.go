// Command nines is the program as the scripts of the tests run it: it also keeps
// every JSON and JUnit that it prints in a folder, for them to be held against
// their schemas. The tests themselves would take twice as long to start.
package main

import (
	"bytes"
	"fmt"
	"io"
	"os"
	"strconv"

	"nines/cmd"
)

// folder is where the printed results are kept. If it is empty, they are not.
var folder = os.Getenv("PRINTED")

// A terminal stands in for standard output after "env TERMINAL=80" in a script.
type terminal struct {
	io.Writer
	columns int
}

func (t terminal) TerminalColumns() int { return t.columns }

func main() {
	var out bytes.Buffer
	stdout := io.MultiWriter(os.Stdout, &out)
	if columns, _ := strconv.Atoi(os.Getenv("TERMINAL")); columns > 0 {
		os.Setenv("NO_COLOR", "1")
		stdout = terminal{Writer: stdout, columns: columns}
	}
	code := cmd.Run(os.Args[1:], os.Stdin, stdout, os.Stderr)
	if bytes.HasPrefix(out.Bytes(), []byte("{")) || bytes.Contains(out.Bytes(), []byte("<testsuites")) {
		if err := keep(out.Bytes()); err != nil {
			fmt.Fprintln(os.Stderr, err)
			code = 99
		}
	}
	os.Exit(code)
}

// keep writes a file whose first line is the command.
func keep(said []byte) error {
	if folder == "" {
		return nil
	}
	file, err := os.CreateTemp(folder, "*")
	if err != nil {
		return err
	}
	defer file.Close()
	_, err = fmt.Fprintf(file, "%q\n%s", os.Args[1:], said)
	return err
}
