package disk

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"time"

	"nines/cmd/internal/input/load"
)

// This file puts bytes on the disk. Commands go through output_guard.go, which decides whether they may.

const FilePermissions = 0o666 // before the umask

// FollowLinks returns the path that a write to file reaches, which need not exist yet. viaDescriptor says that the way
// leads through a file descriptor, as for /dev/stdout.
func FollowLinks(file string) (target string, viaDescriptor bool) {
	const mostLinks = 40 // as in Linux
	descriptor := regexp.MustCompile(`^/(dev|proc/.+)/fd/\d+$`)
	for range mostLinks {
		dir, name := filepath.Split(file) // filepath.Dir would cancel a link against a following ".."
		dir, err := filepath.EvalSymlinks(dir + ".")
		if err != nil {
			break
		}
		file = filepath.Join(dir, name)
		viaDescriptor = viaDescriptor || descriptor.MatchString(file)
		next, err := os.Readlink(file)
		if err != nil {
			break
		}
		if !filepath.IsAbs(next) {
			next = dir + string(filepath.Separator) + next
		}
		file = next
	}
	return file, viaDescriptor
}

// SamePlace reports whether writes to two paths reach the same file, which need not exist yet.
func SamePlace(a, b string) bool {
	a, _ = FollowLinks(a)
	b, _ = FollowLinks(b)
	dirA, _ := os.Stat(filepath.Dir(a))
	dirB, _ := os.Stat(filepath.Dir(b))
	return filepath.Base(a) == filepath.Base(b) && os.SameFile(dirA, dirB)
}

// IsStream reports whether output is added to a file instead of replacing it. That is so for devices, pipes, and the
// files that the shell has opened for nines.
func IsStream(file string) bool {
	info, err := os.Stat(file)
	if err != nil || info.IsDir() {
		return false
	}
	_, viaDescriptor := FollowLinks(file)
	return !info.Mode().IsRegular() || viaDescriptor || redirectedTo(file) != nil
}

// redirectedTo returns standard output or standard error if it goes to the given file or socket, and otherwise nil.
func redirectedTo(file string) *os.File {
	info, err := os.Stat(file)
	if err != nil || info.Mode().Type()&^fs.ModeSocket != 0 { // Windows cannot tell devices and pipes apart.
		return nil
	}
	for _, stream := range []*os.File{os.Stdout, os.Stderr} {
		if open, err := stream.Stat(); err == nil && os.SameFile(open, info) {
			return stream
		}
	}
	return nil
}

// IsStdout reports whether file is "-", or the name of the file to which the shell has redirected standard output.
func IsStdout(file string) bool {
	_, viaDescriptor := FollowLinks(file)
	return file == Stdio || !viaDescriptor && redirectedTo(file) == os.Stdout
}

// AppendToStream writes to a file for which isStream is true.
func AppendToStream(file string, text []byte) error {
	if stream := redirectedTo(file); stream != nil { // Opened again, the file would have a second write position.
		_, err := stream.Write(text)
		return err
	}
	stream, err := os.OpenFile(file, os.O_WRONLY|os.O_APPEND, 0)
	if err != nil {
		return err
	}
	_, err = stream.Write(text)
	return errors.Join(err, stream.Close())
}

// ReplaceFile writes a regular file atomically, through a temporary file beside it. It follows symbolic links, and keeps
// the mode and the owner of an existing file.
func ReplaceFile(file string, text []byte) error {
	file, _ = FollowLinks(file)
	old, err := os.Stat(file)
	exists := err == nil
	permissions := fs.FileMode(FilePermissions)
	if exists {
		permissions = 0o600 // until it has the old file's owner and mode
	}
	removeStaleTempFiles(filepath.Dir(file))
	temp, err := createBeside(file, permissions)
	if err != nil {
		return err
	}
	defer os.Remove(temp.Name())
	_, err = temp.Write(text)
	err = errors.Join(err, temp.Sync()) // Otherwise a crash could leave an empty file.
	hasOwner := true
	if exists {
		hasOwner = copyOwner(temp, old)
		err = errors.Join(err, temp.Chmod(old.Mode()))
	}
	if err := errors.Join(err, temp.Close()); err != nil {
		return err
	}
	// Only root can give a file away, so a colleague's file keeps its owner only if it is written in place. If that
	// fails halfway, the complete copy takes over.
	if !hasOwner && overwrite(file, text) == nil {
		return nil
	}
	return os.Rename(temp.Name(), file)
}

// overwrite changes the content of an existing file in place.
func overwrite(name string, text []byte) error {
	file, err := os.OpenFile(name, os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	_, err = file.Write(text)
	return errors.Join(err, file.Truncate(int64(len(text))), file.Sync(), file.Close())
}

// createBeside creates a temporary file in the folder of file.
func createBeside(file string, permissions fs.FileMode) (*os.File, error) {
	name := filepath.Join(filepath.Dir(file), fmt.Sprintf(".nines-%016x.tmp", rand.Uint64()))
	return os.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, permissions)
}

// CheckWritable returns an error if replaceFile is certain to fail.
func CheckWritable(file string) error {
	file, _ = FollowLinks(file)
	switch info, err := os.Stat(file); {
	case errors.Is(err, os.ErrNotExist):
	case err != nil:
		return err
	case info.IsDir():
		return errors.New("it is a directory")
	}
	temp, err := createBeside(file, FilePermissions)
	if err != nil {
		return err
	}
	return errors.Join(temp.Close(), os.Remove(temp.Name()))
}

// removeStaleTempFiles removes the temporary files that killed processes left in a folder more than an hour ago.
func removeStaleTempFiles(dir string) {
	names, _ := fs.Glob(os.DirFS(dir), ".nines-????????????????.tmp") // the 16 hex digits of createBeside
	for _, name := range names {
		file := filepath.Join(dir, name)
		if info, err := os.Stat(file); err == nil && time.Since(info.ModTime()) > time.Hour {
			os.Remove(file)
		}
	}
}

// HasContent reports whether file is a regular file that is not empty.
func HasContent(file string) bool {
	info, err := os.Stat(file)
	return err == nil && info.Mode().IsRegular() && info.Size() > 0
}

// HasText reports whether file is a regular file with just the given text, which must not be empty.
func HasText(file string, text []byte) bool {
	if !HasContent(file) {
		return false
	}
	current, _ := os.ReadFile(file)
	return bytes.Equal(current, text)
}

// NumberedName returns name n of STEM.EXT, STEM-2.EXT, ...
func NumberedName(stem, extension string, n int) string {
	if n == 1 {
		return stem + "." + extension
	}
	return fmt.Sprintf("%s-%d.%s", stem, n, extension)
}

// CreateNumbered writes the first of STEM.EXT, STEM-2.EXT, ... that does not exist yet, and returns its name.
func CreateNumbered(stem, extension string, text []byte, permissions fs.FileMode) (string, error) {
	for n := 1; ; n++ {
		name := NumberedName(stem, extension, n)
		reserved, err := os.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, permissions)
		if errors.Is(err, fs.ErrExist) {
			continue
		}
		if err != nil {
			return name, err
		}
		if err := errors.Join(reserved.Close(), ReplaceFile(name, text)); err != nil {
			os.Remove(name)
			return name, err
		}
		return name, nil
	}
}

// Stdio is the file name that means standard input or standard output.
const Stdio = load.Stdin
