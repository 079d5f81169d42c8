package model

import (
	"runtime"
	"strings"
)

// shellSpecial lists the characters that a shell may split a word at, expand or otherwise interpret.
const shellSpecial = " \t\r\n\"'`$&|<>;()*?[]{}#~\\!"

// windowsSpecial is shellSpecial for cmd.exe and PowerShell. PowerShell also takes a curly apostrophe for a quote.
const windowsSpecial = " \t\r\n\"'`$&|<>;()*?[]{}#!^,@‘’‚‛"

// ShellWord returns word in a form that a shell reads as one argument with exactly that text. It is for commands in
// messages, and adds quotes only if the word is empty or has special characters. They are double quotes on Windows, and
// single quotes elsewhere.
func ShellWord(word string) string {
	if runtime.GOOS == "windows" {
		return windowsWord(word)
	}
	if word != "" && !strings.ContainsAny(word, shellSpecial) {
		return word
	}
	// A quote in the word becomes '\'', which ends the quoting, adds a quote, and starts the quoting again.
	return "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
}

// windowsWord quotes a word for cmd.exe and PowerShell. They have no common way to protect a double quote, a backtick
// or a variable such as $x or %x%. A double quote is written for cmd.exe.
func windowsWord(word string) string {
	if word != "" && !strings.ContainsAny(word, windowsSpecial) {
		return word
	}
	pieces := strings.Split(word, `"`)
	for i, piece := range pieces { // Backslashes are doubled only before a quote.
		pieces[i] += piece[len(strings.TrimRight(piece, `\`)):]
	}
	return `"` + strings.Join(pieces, `\"`) + `"`
}
