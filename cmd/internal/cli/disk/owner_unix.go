//go:build unix

package disk

import (
	"io/fs"
	"os"
	"syscall"
)

// copyOwner gives a new file the owner and group of an old one, and reports whether it has them now.
func copyOwner(file *os.File, old fs.FileInfo) bool {
	info, err := file.Stat()
	if err != nil {
		return false
	}
	has := info.Sys().(*syscall.Stat_t)
	wants := old.Sys().(*syscall.Stat_t)
	return has.Uid == wants.Uid && has.Gid == wants.Gid || file.Chown(int(wants.Uid), int(wants.Gid)) == nil
}
