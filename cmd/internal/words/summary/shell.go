package summary

import "strings"

// special lists the characters that a shell may split a word at, expand or otherwise interpret.
const special = " \t\r\n\"'`$&|<>;()*?[]{}#~\\!"

// ShellWord returns word in a form that a shell reads as one argument with exactly that text. It adds single quotes only
// if the word is empty or has special characters.
func ShellWord(word string) string {
	if word != "" && !strings.ContainsAny(word, special) {
		return word
	}
	// A quote in the word becomes '\'', which ends the quoting, adds a quote, and starts the quoting again.
	return "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
}

// ShellFile is like ShellWord for the name of a file. It puts "./" before a leading dash, which would start a flag.
// The name "-", which means standard input, stays as it is.
func ShellFile(name string) string {
	if strings.HasPrefix(name, "-") && name != "-" {
		name = "./" + name
	}
	return ShellWord(name)
}
