// Package integration holds the tests that need the whole program: scripts, examples, the manual, the files of earlier
// releases, and the agreement between commands. It also checks the rules of the repository, such as the order of
// imports. They share one package because each test binary with all commands takes seconds to link.
package integration
