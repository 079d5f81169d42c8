package report

import (
	"slices"

	"nines/cmd/internal/words/lists"
	"nines/cmd/internal/words/safe"
	"nines/model"
)

// An Output is the result of a command. It is a struct with JSON tags, and all formats are written from that struct.
type Output interface{ Head() *Header }

// A Header begins every output in JSON.
type Header struct {
	FormatVersion string `json:"format_version" schema:"version"` // the version of this format, as MAJOR.MINOR
	Command       string `json:"command"`                         // the kind of output
}

// NewHeader returns the header for the output of a command, with the current format version.
func NewHeader(command string) Header { return Header{FormatVersion: FormatVersion, Command: command} }

// Head returns h itself. It implements Output for every struct that embeds a Header.
func (h *Header) Head() *Header { return h }

// An Input identifies the model file that was read, along with the scenario and params that were applied to it.
type Input struct {
	File     string    `json:"file"`               // the path as given on the command line, or - for standard input; in a diff, it includes any git revision as a prefix and is empty if the file did not exist
	Model    string    `json:"model"`              // title of the model
	Scenario string    `json:"scenario,omitempty"` // the selected scenario; absent for the model as written
	Set      []Setting `json:"set,omitempty"`      // params that were given on the command line

	GivenMission float64  `json:"given_mission,omitempty" schema:"positive"` // the value of --mission, in seconds
	Paths        []string `json:"-"`                                         // the files that File lists, of which a fault tree can have several; may be nil
	UsesFiles    bool     `json:"-"`                                         // a plan may change other files, which --write cannot save
}

// A Setting is one --set flag.
type Setting struct {
	Name  string `json:"name"`  // the name of the param
	Value string `json:"value"` // the value as written on the command line
}

// NewInput describes a system that was read from a file. set holds the overridden params by name. The result lists
// them in the order of the file.
func NewInput(file, scenario string, set map[string]string, sys *model.System) Input {
	in := Input{File: file, Model: sys.Title, Scenario: scenario}
	for _, p := range sys.Params {
		// A name without indexes, such as region.pods, sets the param in every copy.
		for _, name := range []string{p.Name, model.Unindexed(p.Name)} {
			text, isSet := set[name]
			s := Setting{Name: name, Value: text}
			if isSet && !slices.Contains(in.Set, s) {
				in.Set = append(in.Set, s)
			}
		}
	}
	return in
}

// Phrases returns the title of the model, if it has one, and its file, scenario and params, for the footer of a chart.
func (in Input) Phrases() []string {
	return append(lists.WithoutEmpty(safe.Text(in.Model)), in.InputPhrases()...)
}

// InputPhrases returns the phrases for a header line: the file name, the scenario, and each param that was set.
func (in Input) InputPhrases() []string {
	words := []string{FileName(in.File)}
	if in.Scenario != "" {
		words = append(words, "scenario "+safe.Text(in.Scenario))
	}
	for _, s := range in.Set {
		words = append(words, safe.Text(s.Name+" = "+s.Value))
	}
	return words
}
