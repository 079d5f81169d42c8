// Command nines computes the availability of distributed systems from a
// description of their components.
package main

import (
	"os"

	"nines/cmd"
)

// main runs the command line with the standard streams, and exits with its exit code.
func main() {
	os.Exit(cmd.Run(os.Args[1:], os.Stdin, os.Stdout, os.Stderr))
}
