// Package help has the help, shell completion, and the hints for mistyped commands and flags.
package help
