// Package record reads and encodes the saved states of simulations: checkpoints, and the part files of shards. It reads
// the formats of all earlier releases.
package record

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"nines/cmd/internal/input/load"
	"nines/cmd/internal/words/failure"
)

// A Record is the saved state of a simulation. It is either a checkpoint or a part file, which holds one shard. It has
// everything that the result depends on, including the source of the model, so it can be used on any machine.
type Record struct {
	Version string              `json:"nines"`  // the build that wrote it; see build.Name
	Files   []string            `json:"files"`  // the paths of the model, as the user gave them
	Texts   map[string][]byte   `json:"texts"`  // the content of each file that was read, by path
	Flags   map[string][]string `json:"flags"`  // the values of FlagNames, by name
	Shard   int                 `json:"shard"`  // counts from 1; 0 in a checkpoint
	Shards  int                 `json:"shards"` // the total number of shards; 0 in a checkpoint
	State   []byte              `json:"-"`      // the simulator's encoded state

	hasOldFormat bool
}

// IsCheckpoint reports whether r is a checkpoint rather than a part file.
func (r *Record) IsCheckpoint() bool { return r.Shard == 0 }

// IsFrom reports whether the named build of nines wrote r, in the current format. Only then can that build use its
// state.
func (r *Record) IsFrom(build string) bool { return !r.hasOldFormat && r.Version == build }

// FlagNames are the flags of simulate that the result depends on.
var FlagNames = []string{
	"set", "scenario", "system", "mission", "at", "horizon", "method", "window", "runs", "until", "confidence", "seed",
}

// Difference describes the first difference between the simulations of two checkpoints or part files, as a clause that
// calls r "the first" and other "the second". It returns "" if they are the same simulation.
func (r *Record) Difference(other *Record) string {
	r = r.withPaths(unixPath)
	other = other.withPaths(unixPath)
	switch {
	case !slices.Equal(r.Files, other.Files):
		return fmt.Sprintf("the model is %s in the first and %s in the second",
			strings.Join(r.Files, " "), strings.Join(other.Files, " "))
	case !maps.EqualFunc(r.Texts, other.Texts, bytes.Equal):
		return "the model, or a file that it reads, was edited in between"
	}
	for _, name := range FlagNames {
		if slices.Equal(r.Flags[name], other.Flags[name]) {
			continue
		}
		first := cmp.Or(strings.Join(r.Flags[name], ","), "not set")
		second := cmp.Or(strings.Join(other.Flags[name], ","), "not set")
		return fmt.Sprintf("--%s is %s in the first and %s in the second", name, first, second)
	}
	return ""
}

// The first line of a record's file is prefix followed by the number of the format.
const (
	prefix        = "nines record "
	currentFormat = 4
)

// Bytes returns the content of a checkpoint or part file, which has this layout:
//
//	nines record 4
//	<SHA-256 checksum of the rest>
//	<r as JSON>
//	<the simulator's state>
func (r *Record) Bytes() []byte {
	header, err := json.Marshal(r.withPaths(filepath.ToSlash))
	if err != nil {
		panic(err) // Numbers and strings can always be encoded.
	}
	body := slices.Concat(header, []byte("\n"), r.State)
	start := fmt.Appendf(nil, "%s%d\n%x\n", prefix, currentFormat, sha256.Sum256(body))
	return append(start, body...)
}

// Read reads a part file or a checkpoint in the current format or an older one. It returns an error if the file
// is not a record, has a newer format, or is damaged.
func Read(file string) (*Record, error) {
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, load.Unreadable(file, err)
	}
	text, isRecord := bytes.CutPrefix(text, []byte(prefix))
	if !isRecord {
		return nil, failure.Invalid("Use a file written by `nines simulate` with --shard or --checkpoint.",
			"%s is not a part file or a checkpoint of a simulation.", file)
	}
	formatText, text, _ := bytes.Cut(text, []byte("\n"))
	format, err := strconv.Atoi(string(formatText))
	if err != nil || format < 1 {
		return nil, failure.Invalid("Run the simulation that wrote it again.",
			"%s is damaged: its first line has no valid format number.", file)
	}
	if format > currentFormat {
		return nil, failure.Invalid("Upgrade nines to read it.",
			"%s was written by a newer version of nines. It has format %.20s, and this version reads formats 1 to %d.",
			file, formatText, currentFormat)
	}

	r, ok := decode(text, format)
	if !ok {
		return nil, failure.Invalid("Run the simulation that wrote it again.",
			"%s is damaged: its checksum does not match.", file)
	}
	return r, nil
}

// decode decodes what follows the first line of a record's file: the checksum, the JSON and the simulator's
// state. format is the number from that first line. ok is false if the text is damaged.
func decode(text []byte, format int) (r *Record, ok bool) {
	checksum, body, _ := bytes.Cut(text, []byte("\n"))
	if fmt.Sprintf("%x", sha256.Sum256(body)) != string(checksum) {
		return nil, false
	}
	header, state, _ := bytes.Cut(body, []byte("\n"))
	r = &Record{State: state}
	if err := json.Unmarshal(header, r); err != nil {
		return nil, false
	}
	if format == 1 {
		if err := r.readVersion1(header); err != nil {
			return nil, false
		}
	}
	r.hasOldFormat = format < currentFormat
	return r.forSeparator(filepath.Separator), true
}

// readVersion1 sets r.Flags from the JSON header of format 1, which had a field for each flag.
func (r *Record) readVersion1(header []byte) error {
	var old struct {
		Set        map[string]any
		Scenario   string
		Systems    []string
		Mission    float64
		At         float64
		Horizon    float64
		Method     string
		Window     float64
		Runs       int
		UntilText  string `json:"until_text"`
		Confidence struct{ P float64 }
		Seed       uint64
	}
	if err := json.Unmarshal(header, &old); err != nil {
		return err
	}
	r.Flags = map[string][]string{
		"system": old.Systems,
		"seed":   {strconv.FormatUint(old.Seed, 10)},
		// Twelve digits hide the rounding error of the multiplication.
		"confidence": {strconv.FormatFloat(100*old.Confidence.P, 'g', 12, 64) + "%"},
	}
	for _, name := range slices.Sorted(maps.Keys(old.Set)) {
		r.Flags["set"] = append(r.Flags["set"], fmt.Sprintf("%s=%v", name, old.Set[name]))
	}
	for name, text := range map[string]string{"scenario": old.Scenario, "method": old.Method, "until": old.UntilText} {
		if text != "" {
			r.Flags[name] = []string{text}
		}
	}
	durations := map[string]float64{"mission": old.Mission, "at": old.At, "horizon": old.Horizon, "window": old.Window}
	for name, seconds := range durations {
		if seconds > 0 {
			r.Flags[name] = []string{strconv.FormatFloat(seconds, 'g', -1, 64) + "s"}
		}
	}
	if old.Runs > 0 {
		r.Flags["runs"] = []string{strconv.Itoa(old.Runs)}
	}
	return nil
}
