package disk

import (
	"bytes"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
)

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

// IsStdout reports whether file names the file to which the shell has redirected standard output.
func IsStdout(file string) bool {
	_, viaDescriptor := FollowLinks(file)
	return !viaDescriptor && redirectedTo(file) == os.Stdout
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
