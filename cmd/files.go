package cmd

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"nines/cmd/internal/lists"
	"nines/model/encoding/textfile"
	"nines/model/encoding/topology"
)

// read returns the text of a file, of standard input for "-". It reads each once.
func (p *program) read(file string) ([]byte, error) {
	if text, known := p.sources[file]; known {
		return text, nil
	}
	in, end, err := p.openUnzipped(file)
	defer end()
	if err != nil {
		return nil, unreadable(file, err)
	}
	data, err := readLimited(file, in)
	if err != nil {
		return nil, err
	}
	return p.remember(file, data)
}

// stream opens a file of any length. A short one is read whole; a long one in JSON is returned as a stream.
func (p *program) stream(file string) (f topology.File, end func(), err error) {
	const short = 8 << 20
	in, end, err := p.openUnzipped(file)
	if err != nil {
		return f, end, unreadable(file, err)
	}
	head, err := io.ReadAll(io.LimitReader(in, short+1))
	if err != nil {
		return f, end, unreadable(file, err)
	}
	f.Name = file
	if start := bytes.TrimLeft(bytes.TrimPrefix(head, []byte("\ufeff")), " \t\r\n"); len(head) > short && bytes.IndexAny(start, "[{") == 0 {
		f.Stream = io.MultiReader(bytes.NewReader(start), in)
		return f, end, nil
	}
	data, err := readLimited(file, io.MultiReader(bytes.NewReader(head), in))
	if err == nil {
		f.Data, err = p.remember(file, data)
	}
	return f, end, err
}

// openUnzipped opens a file or standard input, and decompresses it if it is gzipped.
func (p *program) openUnzipped(file string) (in io.Reader, end func(), err error) {
	in, end = p.stdin, func() {}
	if file != stdio {
		opened, err := os.Open(file)
		if err != nil {
			return nil, end, err
		}
		in, end = opened, func() { opened.Close() }
	}
	buffered := bufio.NewReader(in)
	if start, _ := buffered.Peek(len(gzipMagic)); string(start) != gzipMagic {
		return buffered, end, nil
	}
	p.gzipped[file] = true
	in, err = gzip.NewReader(buffered)
	return in, end, err
}

// gzipMagic is how the files of gzip begin.
const gzipMagic = "\x1f\x8b\x08"

// remember decodes the bytes of a file, caches the text and its line endings, and refuses an unfinished git merge.
func (p *program) remember(file string, data []byte) ([]byte, error) {
	source, ends := textfile.Read(data)
	if extensionOf(file) == extension {
		source = textfile.Dashes(source)
	}
	p.sources[file], p.lineEndings[file] = source, ends
	if i := bytes.Index(source, []byte("<<<<<<< ")); i >= 0 && conflictMarkers.Match(source) {
		at := bytes.Count(source[:i], []byte("\n")) + 1
		return nil, usageError("Keep the version you want, and delete the <<<<<<<, ======= and >>>>>>> lines.",
			"%s has an unresolved merge conflict on line %d.", file, at)
	}
	return source, nil
}

// conflictMarkers matches what git leaves in a file after a merge conflict.
var conflictMarkers = regexp.MustCompile(`(?ms)^<<<<<<< .*^=======$.*^>>>>>>> `)

func readLimited(file string, in io.Reader) ([]byte, error) {
	text, err := io.ReadAll(io.LimitReader(in, maxFile+1))
	switch {
	case err != nil:
		return nil, unreadable(file, err)
	case len(text) > maxFile:
		return nil, usageError("", "%s is too large to read. The limit is %d MiB.", file, maxFile>>20)
	}
	return text, nil
}

// unreadable returns the error for a file that cannot be read, and suggests a similar name.
func unreadable(file string, err error) error {
	err = withoutPath(err)
	hint := ""
	if errors.Is(err, fs.ErrNotExist) {
		var beside []string
		for _, extension := range extensions() {
			found, _ := filepath.Glob(filepath.Join(filepath.Dir(file), "*"+extension))
			beside = append(beside, found...)
		}
		if extensionOf(file) == extension {
			hint = fmt.Sprintf("Check the path, or create the model with `nines init %s`.", file)
		}
		hint = nearestOr(hint, filepath.Clean(file), beside)
	}
	return usageError(hint, "Cannot read %s: %v.", file, err)
}

// readTable reads a CSV file, which a spreadsheet may have saved in a Windows encoding.
func (p *program) readTable(file string) ([]byte, error) {
	text, err := p.read(file)
	if err == nil {
		text = textfile.FromWindows(text)
		p.sources[file] = text
	}
	return text, err
}

// filesIn expands glob patterns and folders into a list of files without duplicates. From folders it takes the files
// with one of the extensions, sorted by name.
func filesIn(args []string, extensions ...string) ([]string, error) {
	var files []string
	for _, arg := range args {
		if arg == stdio {
			files = append(files, arg)
			continue
		}
		found, _ := filepath.Glob(arg)
		if found == nil {
			found = []string{arg}
		}
		for _, root := range found {
			err := filepath.WalkDir(root, func(name string, d fs.DirEntry, err error) error {
				switch {
				case err != nil:
					return unreadable(name, err)
				case d.IsDir() && name != root && strings.HasPrefix(d.Name(), "."):
					return fs.SkipDir
				case !d.IsDir() && (name == root || slices.Contains(extensions, strings.ToLower(filepath.Ext(name))) && !isPipe(name)):
					files = append(files, name)
				}
				return nil
			})
			if err != nil {
				return nil, err
			}
		}
	}
	return lists.UniqueBy(files, filepath.Clean), nil
}

// isPipe reports whether a file exists and is not regular, so that reading it might block for ever.
func isPipe(name string) bool {
	info, err := os.Stat(name)
	return err == nil && !info.Mode().IsRegular()
}

// withoutPath returns the cause of an error with a file, without the name.
func withoutPath(err error) error {
	if path, is := errors.AsType[*fs.PathError](err); is {
		return path.Err
	}
	return err
}

// replaceFile writes a file atomically, through a temporary file beside it. A device or a pipe is written directly.
func replaceFile(file string, text []byte) (err error) {
	const readable = 0o666 // before umask
	if real, err := filepath.EvalSymlinks(file); err == nil {
		file = real
	}
	old, missing := os.Stat(file)
	if missing == nil && !old.Mode().IsRegular() {
		return os.WriteFile(file, text, readable)
	}
	// Remove old temporary files of processes that were killed.
	left, _ := filepath.Glob(filepath.Join(filepath.Dir(file), ".nines-????????????????.tmp"))
	for _, file := range left {
		if in, err := os.Stat(file); err == nil && time.Since(in.ModTime()) > time.Hour {
			os.Remove(file)
		}
	}
	name := filepath.Join(filepath.Dir(file), fmt.Sprintf(".nines-%016x.tmp", rand.Uint64()))
	temp, err := os.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, readable)
	if err != nil {
		return err
	}
	defer func() {
		if err != nil {
			os.Remove(name)
		}
	}()
	_, err = temp.Write(text)
	err = errors.Join(err, temp.Sync()) // or a crash could leave the new name with nothing in it
	if missing == nil {
		err = errors.Join(err, temp.Chmod(old.Mode().Perm()))
	}
	if err = errors.Join(err, temp.Close()); err != nil {
		return err
	}
	return os.Rename(name, file)
}
