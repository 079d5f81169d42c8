package cmd

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"strings"
	"sync"

	"github.com/spf13/cobra"

	"nines/cmd/internal/live"
	"nines/cmd/internal/watch"
	"nines/model/encoding/textfile"
)

func (p *program) watchCommand() *cobra.Command {
	var silent, terminal bool
	c := &cobra.Command{
		Use:   "watch FILE",
		Short: "A page that shows the answer while you write the model",
		Long: `watch opens a page that shows how long the system is down, and why, and follows each
save of the file. The model can be changed on the page too: type, or drag a number
and watch the downtime. Only this machine can see the page.`,
		Example: `  nines watch shop.nines
  nines watch shop.nines --terminal`,
		Args: arguments(1, 1, "one model", "write nines watch FILE; nines init writes a first one"),
	}
	c.Flags().BoolVar(&silent, "no-browser", false, "print the address, and open no browser")
	c.Flags().BoolVar(&terminal, "terminal", false, "show what `nines eval` says in the terminal, and no page")
	c.RunE = func(_ *cobra.Command, files []string) error {
		file := files[0]
		if file == stdio {
			return usageError("", "nines watch follows a file, not standard input")
		}
		if _, err := p.read(file); err != nil {
			return err
		}
		if f := cmp.Or(p.looksLike(file), p.formatOf(file)); f != native {
			return usageError(f.importHint(file), "%s is not in the language of nines", file)
		}
		model := &watchedModel{file: file, used: map[string]bool{}}
		if terminal {
			watch.Follow(p.ctx, model.read, func([]byte) {
				const clear = "\x1b[H\x1b[2J\x1b[3J"
				fmt.Fprint(p.stdout, clear)
				evaluation := newProgram(nil, p.stdout, p.stderr)
				evaluation.ctx, evaluation.noColor = p.ctx, p.noColor
				c := evaluation.evalCommand()
				c.SetArgs([]string{file})
				c.SilenceErrors, c.SilenceUsage = true, true
				if err := c.Execute(); err != nil {
					p.printError(err)
				}
				model.noteUsedFiles(evaluation)
			})
			return nil
		}
		server := &watch.Server{
			File:  file,
			Read:  model.read,
			Write: model.write,
			Answer: func(ctx context.Context, text []byte) live.Answer {
				fresh, text := fromPage(file, text)
				defer model.noteUsedFiles(fresh)
				return live.Of(ctx, file, text, fresh.openBeside)
			},
			Plan: func(ctx context.Context, text []byte, target string) live.Plan {
				fresh, text := fromPage(file, text)
				return live.PlanOf(ctx, file, text, target, fresh.openBeside)
			},
		}
		return server.Serve(p.ctx, func(address string) {
			fmt.Fprintf(p.stdout, "%s\nshows %s until Ctrl-C\n", address, strings.TrimSpace(file))
			if !silent {
				watch.Browse(address)
			}
		})
	}
	return c
}

// watchedModel is the file that nines watch follows, with the files that it uses.
type watchedModel struct {
	file  string
	mutex sync.Mutex
	used  map[string]bool
	ends  string // of its lines
}

// noteUsedFiles remembers the files that p has read for the model.
func (f *watchedModel) noteUsedFiles(p *program) {
	f.mutex.Lock()
	defer f.mutex.Unlock()
	for name := range p.sources {
		f.used[name] = name != f.file
	}
}

// read returns the text of the model, and the current texts of the files that it uses, joined.
func (f *watchedModel) read() (text, others []byte, err error) {
	f.mutex.Lock()
	defer f.mutex.Unlock()
	for _, name := range slices.Sorted(maps.Keys(f.used)) {
		if f.used[name] {
			text, _ := os.ReadFile(name) // one that is gone says nothing
			others = append(append(others, text...), 0)
		}
	}
	fresh := newProgram(nil, io.Discard, io.Discard)
	if _, err = fresh.read(f.file); fresh.sources[f.file] != nil {
		err = nil // the page says what is wrong with it, even with a merge that was not finished
	}
	f.ends = fresh.lineEndings[f.file]
	return fresh.sources[f.file], others, err
}

// write saves the model with its original line endings.
func (f *watchedModel) write(text []byte) error {
	f.mutex.Lock()
	defer f.mutex.Unlock()
	return replaceFile(f.file, textfile.WithEnds(text, f.ends))
}

// fromPage normalizes a text from the page as if it were read from the file. It also returns a program with empty caches,
// which reads the files that the model uses anew.
func fromPage(file string, text []byte) (*program, []byte) {
	fresh := newProgram(nil, io.Discard, io.Discard)
	if normal, err := fresh.remember(file, text); err == nil {
		text = normal
	}
	return fresh, text
}
