package cmd

import (
	"crypto/rand"
	"crypto/sha256"
	"fmt"
	"io"
	"os"
	"regexp"
	"strings"
	"sync"
)

// buildName identifies the running program in part files and checkpoints. Two builds may simulate the same model
// differently, so only the same build can use a saved state.
//
// Call it before a long simulation, because the executable file may be replaced in the meantime.
var buildName = sync.OnceValue(func() string {
	executable, _ := os.Executable() // nameOfBuild handles a missing file
	return nameOfBuild(buildInfo().Main.Version, executable)
})

// pseudoVersion matches the time and the commit in the version that Go gives to a commit without a tag.
var pseudoVersion = regexp.MustCompile(`\d{14}-[0-9a-f]{12}`)

// nameOfBuild returns the module version of a tagged release, which is the same on all platforms. Different development
// builds can have the same version, so it names them by a checksum of their executable file. If that file cannot be
// read, the name is unlike any other.
func nameOfBuild(version, executable string) string {
	hasLocalEdits := strings.HasSuffix(version, "+dirty")
	if strings.HasPrefix(version, "v") && !hasLocalEdits && !pseudoVersion.MatchString(version) {
		return version
	}
	hash := sha256.New()
	file, err := os.Open(executable)
	if err == nil {
		defer file.Close()
		_, err = io.Copy(hash, file)
	}
	if err != nil {
		io.WriteString(hash, rand.Text())
	}
	return fmt.Sprintf("%s, build %.6x", versionNumber, hash.Sum(nil))
}
