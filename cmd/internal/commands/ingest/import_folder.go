package ingest

import (
	"path/filepath"
	"slices"

	"nines/cmd/internal/cli"
	"nines/cmd/internal/input/load"
	"nines/model"
	"nines/model/encoding/topology"
	"nines/model/encoding/yaml"
)

// readAroundUnreadable is like readTopology, but asks about the files of a folder that cannot be read as YAML, such as
// encrypted secrets. A file that args names must be readable, and the other files must give a topology.
func readAroundUnreadable(p *cli.Program, format *load.Format, files, args []string) (*topology.Topology, []model.Diagnostic, error) {
	t, diagnostics, err := readTopology(p, format, files, args)
	if t != nil || format.FolderExtensions == nil {
		return t, diagnostics, err
	}
	var readable []string
	var questions []topology.Question
	totalSize := 0
	for _, file := range files {
		text, readErr := p.Files.Read(file)
		if totalSize += len(text); totalSize > load.MaxFileSize {
			return nil, diagnostics, err
		}
		var reader yaml.Reader
		reader.Read(file, text)
		if slices.Contains(args, file) || readErr == nil && !reader.Failed {
			readable = append(readable, file)
			continue
		}
		questions = append(questions, topology.Question{
			Kind:    topology.UnknownSetting,
			Subject: "the file " + filepath.Base(file),
			Why:     "it cannot be read as YAML. Import it alone to see the error",
		})
	}
	if questions != nil {
		if t, warnings, _ := readTopology(p, format, readable, args); t != nil {
			t.Questions = append(t.Questions, questions...)
			if t.Former != nil {
				t.Former.Questions = append(t.Former.Questions, questions...)
			}
			return t, warnings, nil
		}
	}
	return nil, diagnostics, err
}
