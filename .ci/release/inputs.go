package main

import (
	"fmt"
	"go/scanner"
	"go/token"
	"io/fs"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"

	"github.com/rogpeppe/go-internal/txtar"
)

// An input is a model, a table of incidents or a script.
type input struct {
	origin string // where a contributor finds it
	file   string // holds the text, beside any files that it uses; empty for a script
	text   string
}

// findInputs returns the distinct models and tables in the given files and folders. Those that are part of another
// file are unpacked below the folder work.
func findInputs(paths []string, work string) []input {
	var inputs []input
	seen := map[string]bool{}
	for _, path := range paths {
		err := filepath.WalkDir(path, func(file string, entry fs.DirEntry, err error) error {
			if err != nil || entry.IsDir() {
				return err
			}
			for _, in := range inputsIn(file, work) {
				if !seen[in.text] {
					seen[in.text] = true
					inputs = append(inputs, in)
				}
			}
			return nil
		})
		exitOnError(err)
	}
	return inputs
}

func inputsIn(file, work string) []input {
	switch {
	case isInput(file):
		return []input{{origin: file, file: file, text: readFile(file)}}
	case strings.HasSuffix(file, ".txtar"):
		return unpackArchive(file, newFolder(work))
	case strings.HasSuffix(file, ".md"):
		return unpackModels(file, codeBlocks(readFile(file)), newFolder(work))
	case strings.HasSuffix(file, "_test.go"):
		return unpackModels(file, stringLiterals(readFile(file)), newFolder(work))
	}
	return nil
}

func isInput(file string) bool {
	return strings.HasSuffix(file, ".nines") || strings.HasSuffix(file, ".csv")
}

// unpackArchive writes all files of a txtar archive into a folder, and returns the models and tables among them.
func unpackArchive(archive, folder string) []input {
	var inputs []input
	for _, member := range txtar.Parse([]byte(readFile(archive))).Files {
		text := string(member.Data)
		file := writeFile(folder, strings.ReplaceAll(member.Name, "..", "_"), text)
		if isInput(file) {
			inputs = append(inputs, input{origin: archive + ":" + member.Name, file: file, text: text})
		}
	}
	return inputs
}

// A snippet is quoted text that may be a model.
type snippet struct {
	line int
	text string
}

var wholeModel = regexp.MustCompile(`(?s)\b(component|external|domain) .*\b(service|system|standby|quorum|store) `)

// unpackModels writes the snippets that look like whole models into a folder, and returns them.
func unpackModels(source string, snippets []snippet, folder string) []input {
	var inputs []input
	for i, s := range snippets {
		if wholeModel.MatchString(s.text) {
			inputs = append(inputs, input{
				origin: fmt.Sprintf("%s:%d", source, s.line),
				file:   writeFile(folder, fmt.Sprintf("%d.nines", i), s.text),
				text:   s.text,
			})
		}
	}
	return inputs
}

var codeBlock = regexp.MustCompile("(?s)```nines.*?\n(.*?)```")

// codeBlocks returns the blocks of a Markdown page that are marked as nines.
func codeBlocks(page string) []snippet {
	var snippets []snippet
	for _, match := range codeBlock.FindAllStringSubmatchIndex(page, -1) {
		line := strings.Count(page[:match[0]], "\n") + 1
		snippets = append(snippets, snippet{line: line, text: page[match[2]:match[3]]})
	}
	return snippets
}

// stringLiterals returns the strings of a Go file.
func stringLiterals(source string) []snippet {
	file := token.NewFileSet().AddFile("", -1, len(source))
	var tokens scanner.Scanner
	tokens.Init(file, []byte(source), nil, 0)
	var snippets []snippet
	for {
		switch pos, kind, literal := tokens.Scan(); kind {
		case token.EOF:
			return snippets
		case token.STRING:
			text, err := strconv.Unquote(literal)
			exitOnError(err)
			snippets = append(snippets, snippet{line: file.Line(pos), text: text})
		}
	}
}
