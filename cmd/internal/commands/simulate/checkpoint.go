package simulate

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"nines/cmd/internal/cli"
	"nines/cmd/internal/cli/build"
	"nines/cmd/internal/cli/exit"
	"nines/cmd/internal/input/record"
	"nines/cmd/internal/output/excerpt"
	"nines/cmd/internal/words/failure"
	"nines/cmd/internal/words/safe"
)

// runWithCheckpoints is like run, but starts from the checkpoint of --resume, if any, and saves checkpoints as it goes.
// If the last checkpoint cannot be saved, it still writes the result, but then returns an error.
func (s *simulation) runWithCheckpoints() error {
	opts := s.options(s.analyzer.System)
	r := s.record() // the model and the flags, as a checkpoint stores them
	var err error
	opts.Resume, err = s.stateToResume(r)
	if err != nil {
		return err
	}
	saver := &checkpointSaver{simulation: s, file: cmp.Or(s.checkpoint, s.resume), checkpoint: r}
	opts.Save = saver.save
	if err := s.run(opts); err != nil {
		return err
	}
	if saver.lastFailed {
		return &exit.Error{Code: exit.CodeInvalid} // The error has been shown.
	}
	return nil
}

// A checkpointSaver writes the checkpoints of one simulation to a file.
type checkpointSaver struct {
	simulation *simulation
	file       string
	checkpoint *record.Record // the model and the flags; save adds the state
	lastFailed bool           // the latest checkpoint could not be saved
}

// save replaces the file with a checkpoint of the simulator's state. Of several failures in a row, it shows only the
// first.
func (c *checkpointSaver) save(state []byte) {
	c.checkpoint.State = state
	to := cli.Destination{File: c.file, Updates: c.simulation.resume}
	err := c.simulation.WriteCheckpoint(to, c.checkpoint.Bytes())
	if err != nil && !c.lastFailed {
		c.simulation.showSaveError(c.file, err)
	}
	c.lastFailed = err != nil
}

// stateToResume returns the simulator's state from the checkpoint of --resume. It returns an error unless that
// checkpoint describes the same simulation as current.
//
// The state is nil if the simulation must start from the beginning. That happens in three cases:
//   - There is no --resume.
//   - Another version of nines wrote the checkpoint.
//   - --resume and --checkpoint name the same file, and it does not exist yet.
func (s *simulation) stateToResume(current *record.Record) ([]byte, error) {
	if s.resume == "" {
		return nil, nil
	}
	_, err := os.Stat(s.resume)
	if errors.Is(err, os.ErrNotExist) && filepath.Clean(s.resume) == filepath.Clean(s.checkpoint) {
		return nil, nil
	}
	saved, err := record.Read(s.resume)
	if err != nil {
		return nil, err
	}
	if !saved.IsCheckpoint() {
		return nil, exit.Usage("Combine part files with `nines merge`.",
			"Cannot resume: %s is a part file from --shard, not a checkpoint.", s.resume)
	}
	if difference := saved.Difference(current); difference != "" {
		return nil, exit.Usage("Resume with the model and the flags that you started with.",
			"The checkpoint %s and this command describe different simulations: %s.", s.resume, difference)
	}
	if !saved.IsFrom(build.Name()) {
		fmt.Fprintf(s.Stderr, "The simulation starts over, because another version of nines wrote %s (%s).\n",
			s.resume, safe.Text(saved.Version))
		return nil, nil
	}
	return saved.State, nil
}

// showSaveError tells the user that a checkpoint could not be saved to a file.
func (s *simulation) showSaveError(file string, err error) {
	problem := fmt.Sprintf("Cannot save the checkpoint %s: %v.", file, failure.WithoutPath(err))
	consequence := "The previous checkpoint is intact."
	if _, err := os.Stat(file); err != nil {
		consequence = "Nothing has been saved yet."
	}
	excerpt.Failure(s.Stderr, problem, consequence+" The simulation continues.", s.Style(s.Stderr))
}
