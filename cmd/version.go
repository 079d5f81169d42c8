package cmd

import (
	"fmt"
	"runtime"
	"runtime/debug"

	"github.com/spf13/cobra"
)

// versionNumber is the version of nines. The release workflow checks that the tag agrees with it.
const versionNumber = "1.3.0"

// versionCommand defines `nines version`.
func (p *program) versionCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "version",
		Short: "Print the version",
		Args:  noArguments,
		Run: func(*cobra.Command, []string) {
			fmt.Fprintf(p.stdout, "nines %s\n%s %s/%s\n", version(), runtime.Version(), runtime.GOOS, runtime.GOARCH)
		},
	}
}

// version returns the version of the running program, such as "1.1.0 (commit 1a2b3c4d)".
func version() string { return versionOf(buildInfo()) }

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
