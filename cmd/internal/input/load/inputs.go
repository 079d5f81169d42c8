package load

import (
	"crypto/sha256"
	"io/fs"
	"os"
)

// A checksum identifies the content of a file before it was decoded.
type checksum = [sha256.Size]byte

// MarkInput records that a file is an input, for a caller that reads it without f.
func (f *Files) MarkInput(file string) { f.inputs[file] = true }

// Unquoted returns an empty set for files that can hold secrets. They count as inputs of f, but f does not get their
// texts, so diagnostics cannot quote them.
func (f *Files) Unquoted() *Files {
	unquoted := NewFiles(f.stdin)
	unquoted.inputs = f.inputs
	return unquoted
}

// addInput is Add for data that was read from the disk or from standard input.
func (f *Files) addInput(file string, data []byte) ([]byte, error) {
	f.MarkInput(file)
	f.checksums[file] = sha256.Sum256(data)
	return f.Add(file, data)
}

// IsInput reports whether path leads to a regular file that was read, under any name.
func (f *Files) IsInput(path string) bool {
	for input := range f.inputs {
		if f.IsAt(input, path) {
			return true
		}
	}
	return false
}

// IsAt reports whether an input, which may be standard input, is the regular file that path leads to.
func (f *Files) IsAt(input, path string) bool {
	wanted, err := os.Stat(path)
	if err != nil || !wanted.Mode().IsRegular() {
		return false
	}
	var info fs.FileInfo
	if redirected, ok := f.stdin.(*os.File); ok && input == Stdin {
		info, err = redirected.Stat()
	} else {
		info, err = os.Stat(input)
	}
	return err == nil && os.SameFile(info, wanted)
}

// Differs reports whether f has read an input, and found other content than data.
func (f *Files) Differs(input string, data []byte) bool {
	read, known := f.checksums[input]
	return known && read != sha256.Sum256(data)
}
