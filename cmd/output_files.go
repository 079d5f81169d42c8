package cmd

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"time"
)

const filePermissions = 0o666 // before the umask

// replaceFile writes a file atomically, through a temporary file beside it. It keeps the permissions of an existing
// file, and follows a symbolic link. A device or a pipe is written directly.
func replaceFile(file string, text []byte) (err error) {
	if target, err := filepath.EvalSymlinks(file); err == nil {
		file = target
	}
	old, err := os.Stat(file)
	exists := err == nil
	if exists && !old.Mode().IsRegular() {
		return os.WriteFile(file, text, filePermissions)
	}
	removeStaleTempFiles(filepath.Dir(file))
	temp, err := createBeside(file)
	if err != nil {
		return err
	}
	defer func() {
		if err != nil {
			os.Remove(temp.Name())
		}
	}()
	_, err = temp.Write(text)
	err = errors.Join(err, temp.Sync()) // Otherwise a crash could leave an empty file.
	if exists {
		err = errors.Join(err, temp.Chmod(old.Mode().Perm()))
	}
	err = errors.Join(err, temp.Close())
	if err != nil {
		return err
	}
	return os.Rename(temp.Name(), file)
}

// createBeside creates a temporary file in the folder of file.
func createBeside(file string) (*os.File, error) {
	name := filepath.Join(filepath.Dir(file), fmt.Sprintf(".nines-%016x.tmp", rand.Uint64()))
	return os.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, filePermissions)
}

// checkWritable returns an error if replaceFile is certain to fail. It does not open a device or a pipe.
func checkWritable(file string) error {
	if target, err := filepath.EvalSymlinks(file); err == nil {
		file = target
	}
	switch info, err := os.Stat(file); {
	case errors.Is(err, os.ErrNotExist):
	case err != nil:
		return err
	case info.IsDir():
		return errors.New("it is a directory")
	case !info.Mode().IsRegular():
		return nil
	}
	temp, err := createBeside(file)
	if err != nil {
		return err
	}
	return errors.Join(temp.Close(), os.Remove(temp.Name()))
}

// removeStaleTempFiles removes the temporary files that killed processes left in a folder more than an hour ago.
func removeStaleTempFiles(dir string) {
	files, _ := filepath.Glob(filepath.Join(dir, ".nines-????????????????.tmp")) // the 16 hex digits of createBeside
	for _, file := range files {
		if info, err := os.Stat(file); err == nil && time.Since(info.ModTime()) > time.Hour {
			os.Remove(file)
		}
	}
}

// interrupted reports whether Ctrl-C or SIGTERM has stopped the command.
func (p *program) interrupted() bool { return errors.Is(p.ctx.Err(), context.Canceled) }

// hasContent reports whether file is a regular file that is not empty.
func hasContent(file string) bool {
	info, err := os.Stat(file)
	return err == nil && info.Mode().IsRegular() && info.Size() > 0
}

// writeBeside saves the text of an interrupted command as FILE.partial instead of file, and returns the error that ends
// the command. It saves nothing if the command was editing one of its inputs.
func (p *program) writeBeside(file string, text []byte) error {
	e := &exitError{code: exitInterrupted, err: sentence("Interrupted, so %s was not replaced.", file)}
	if _, isInput := p.files.Texts[file]; isInput {
		return e
	}
	beside, err := reserveFile(file, "partial")
	if err == nil && replaceFile(beside, text) == nil {
		e.hint = "The results so far are in " + beside + "."
	}
	return e
}
