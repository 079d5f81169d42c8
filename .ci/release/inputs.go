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

// An input is a model, a table of incidents, a file to import or a script.
type input struct {
	origin string // where a contributor finds it
	file   string // holds the text, beside any files that it uses; empty for a script
	text   string
	format string // the format of a file to import; otherwise empty
}

// findInputs returns the distinct inputs in the given files and folders. Those that are part of another file are
// unpacked below the folder work.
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
	case strings.HasSuffix(file, ".txtar"):
		return unpackArchive(file, newFolder(work))
	case strings.HasSuffix(file, ".md"):
		return unpackSnippets(file, codeBlocks(readFile(file)), newFolder(work))
	case strings.HasSuffix(file, "_test.go"):
		return unpackSnippets(file, stringLiterals(readFile(file)), newFolder(work))
	}
	return asInput(file, file)
}

// asInput returns the input that a file is, or nil.
func asInput(origin, file string) []input {
	switch filepath.Ext(file) {
	case ".nines", ".csv":
		return []input{{origin: origin, file: file, text: readFile(file)}}
	case ".yaml", ".yml", ".json", ".tf":
		text := readFile(file)
		if format, _ := importFormat(text); format != "" {
			return []input{{origin: origin, file: file, text: text, format: format}}
		}
	}
	return nil
}

// unpackArchive writes all files of a txtar archive into a folder, and returns the inputs among them.
func unpackArchive(archive, folder string) []input {
	var inputs []input
	for _, member := range txtar.Parse([]byte(readFile(archive))).Files {
		file := writeFile(folder, strings.ReplaceAll(member.Name, "..", "_"), string(member.Data))
		inputs = append(inputs, asInput(archive+":"+member.Name, file)...)
	}
	return inputs
}

// A snippet is quoted text that may be a model or a file to import.
type snippet struct {
	line int
	text string
}

var wholeModel = regexp.MustCompile(`(?s)\b(component|external|domain) .*\b(service|system|standby|quorum|store) `)

// unpackSnippets writes the snippets that look like whole models or files to import below a folder, and returns them.
// Each gets its own folder, because Terraform reads a whole one.
func unpackSnippets(source string, snippets []snippet, folder string) []input {
	var inputs []input
	for i, s := range snippets {
		_, extension := importFormat(s.text)
		if extension == "" && wholeModel.MatchString(s.text) {
			extension = ".nines"
		}
		if extension != "" {
			file := writeFile(folder, fmt.Sprintf("%d/%[1]d%s", i, extension), s.text)
			inputs = append(inputs, asInput(fmt.Sprintf("%s:%d", source, s.line), file)...)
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
