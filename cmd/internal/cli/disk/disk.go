// Package disk replaces files atomically, and recognizes links, pipes and redirected streams. Commands write through
// package cli, which decides whether they may.
package disk

import (
	"errors"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"time"
)

// FilePermissions are the permissions of a new file, before the umask.
const FilePermissions = 0o666

// AppendToStream writes to a file for which IsStream is true.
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

// ReplaceFile writes a regular file atomically, through a temporary file beside it. It follows symbolic links, and
// keeps the mode and the owner of an existing file.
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

// CheckWritable returns an error if ReplaceFile is certain to fail.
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
