// Package build identifies the running program: its version for people, and its exact build for saved simulations.
package build

import (
	"crypto/rand"
	"crypto/sha256"
	"fmt"
	"io"
	"os"
	"regexp"
	"runtime/debug"
	"strings"
	"sync"
)

// Name identifies the running program in part files and checkpoints. Two builds may simulate the same model
// differently, so only the same build can use a saved state.
//
// Call it before a long simulation, because the executable file may be replaced in the meantime.
var Name = sync.OnceValue(func() string {
	executable, _ := os.Executable() // nameOf handles a missing file
	return nameOf(buildInfo().Main.Version, executable)
})

// pseudoVersion matches the time and the commit in the version that Go gives to a commit without a tag.
var pseudoVersion = regexp.MustCompile(`\d{14}-[0-9a-f]{12}`)

// nameOf returns the module version of a tagged release, which is the same on all platforms. Different development
// builds can have the same version, so it names them by a checksum of their executable file. If that file cannot be
// read, the name is unlike any other.
func nameOf(version, executable string) string {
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

// versionNumber is the version of nines. The release workflow checks that the tag agrees with it.
const versionNumber = "1.11.0"

// Version returns the version of the running program, such as "1.1.0 (commit 1a2b3c4d)".
func Version() string { return versionOf(buildInfo()) }

// versionOf returns the version number with the commit of a build. Go records a commit only in a git checkout.
func versionOf(info *debug.BuildInfo) string {
	settings := map[string]string{}
	for _, setting := range info.Settings {
		settings[setting.Key] = setting.Value
	}
	commit := settings["vcs.revision"]
	if commit == "" || info.Main.Path != "nines" { // a program that embeds nines has its own commit
		return versionNumber
	}
	if settings["vcs.modified"] == "true" {
		return fmt.Sprintf("%s (commit %.8s, modified)", versionNumber, commit)
	}
	return fmt.Sprintf("%s (commit %.8s)", versionNumber, commit)
}

// buildInfo returns what Go recorded about the running program, which may be nothing.
func buildInfo() *debug.BuildInfo {
	if info, ok := debug.ReadBuildInfo(); ok {
		return info
	}
	return &debug.BuildInfo{}
}
