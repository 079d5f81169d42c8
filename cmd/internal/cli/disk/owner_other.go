//go:build !unix

package disk

import (
	"io/fs"
	"os"
)

// copyOwner does nothing on this system, where a new file inherits its access rights from its folder.
func copyOwner(*os.File, fs.FileInfo) bool { return true }
