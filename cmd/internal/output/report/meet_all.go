package report

import (
	"path/filepath"
	"strings"

	"nines/cmd/internal/words/safe"
	"nines/cmd/internal/words/summary"
	"nines/model"
)

// MeetAllCommand returns the command that saves a version of the model that meets all requirements. The file is saved, or
// better.nines beside the model if that is "". flags are further flags, quoted for a shell.
func (in Input) MeetAllCommand(saved string, flags ...string) string {
	if saved == "" {
		saved = filepath.Join(filepath.Dir(in.File), "better.nines")
		if filepath.Base(in.File) == filepath.Base(saved) {
			saved = filepath.Join(filepath.Dir(in.File), "better-2.nines")
		}
	}
	words := []string{"nines improve", summary.ShellFile(in.File), "--meet-all"}
	if in.Scenario != "" {
		words = append(words, "--scenario", model.ShellWord(in.Scenario))
	}
	for _, s := range in.Set {
		words = append(words, "--set", model.ShellWord(s.Name+"="+s.Value))
	}
	words = append(append(words, flags...), "--write", summary.ShellFile(saved))
	return safe.Text(strings.Join(words, " "))
}
