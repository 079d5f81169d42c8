// Package disk replaces files safely. Commands write through package cli, which decides whether they may.
package disk
