package core

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"sync"

	"github.com/spf13/cobra"

	"nines/cmd/internal/cli"
	"nines/cmd/internal/cli/disk"
	"nines/cmd/internal/cli/exit"
	"nines/cmd/internal/cli/flagtype"
	"nines/cmd/internal/editor/live"
	"nines/cmd/internal/editor/watch"
	"nines/cmd/internal/input/load"
	"nines/dsl"
	"nines/dsl/draft"
)

// WatchCommand defines `nines watch`.
func WatchCommand(p *cli.Program) *cobra.Command {
	var noBrowser, terminal bool
	c := &cobra.Command{
		Use:   "watch FILE",
		Short: "Edit a model in the browser and see the results as you type",
		Long: `watch opens a page in your browser with the model next to its availability, time
to failure, causes of downtime and possible fixes. The page updates whenever you
save the file in your editor.

You can also edit the model on the page, or drag a slider to try another value.
The file changes only when you click Save. The page is served to this machine
only, until you press Ctrl-C.`,
		Example: `  nines watch shop.nines
  nines watch shop.nines --terminal`,
		Args: flagtype.ExactArguments(1, "one model file", "Run `nines watch FILE`, or create a first model with `nines init`."),
	}
	c.Flags().BoolVar(&noBrowser, "no-browser", false, "print the page's address without opening a browser")
	c.Flags().BoolVar(&terminal, "terminal", false, "rerun nines eval in the terminal instead of serving a page")
	c.RunE = func(_ *cobra.Command, files []string) error {
		if err := checkWatchable(p, files[0]); err != nil {
			return err
		}
		p.Stop.IsExpected = true
		watched := &WatchedModel{File: files[0], Used: map[string]bool{}}
		if terminal {
			// Follow calls the function whenever the model or a file that it uses changes.
			watch.Follow(p.Ctx, watched.Read, func([]byte) { rerunEval(p, watched) })
			return nil
		}
		return servePage(p, watched, !noBrowser)
	}
	return c
}

// checkWatchable returns an error unless file is a readable file in the nines language.
func checkWatchable(p *cli.Program, file string) error {
	if file == disk.Stdio {
		return exit.Usage("Save the model to a file, then run `nines watch FILE`.",
			"`nines watch` cannot watch standard input.")
	}
	if _, err := p.Files.Read(file); err != nil {
		return err
	}
	// Recognize other formats by their content, or else by their extension. Native is the nines language.
	if format := cmp.Or(p.Files.GuessFormat(file), p.Files.FormatOf(file)); format != load.Native {
		return exit.Usage(format.ImportHint(file), "%s is not a nines model, so it cannot be watched.", file)
	}
	return nil
}

// rerunEval clears the terminal and runs `nines eval` on the current version of a model. It prints any error, and adds
// the files that the model uses to the watched files.
func rerunEval(p *cli.Program, watched *WatchedModel) {
	const clearScreen = "\x1b[H\x1b[2J\x1b[3J" // moves the cursor home, then erases the screen and the scrollback
	fmt.Fprint(p.Stdout, clearScreen)
	// A new program has no cached files, so it reads the current ones.
	fresh := cli.NewProgram(nil /* stdin */, p.Stdout, p.Stderr)
	fresh.Ctx = p.Ctx
	fresh.NoColor = p.NoColor
	c := EvalCommand(fresh)
	c.SetArgs([]string{watched.File})
	c.SilenceErrors = true
	c.SilenceUsage = true
	if err := c.Execute(); err != nil {
		p.PrintError(err)
	}
	watched.noteUsedFiles(fresh.Files)
}

// servePage serves the web page that shows the live results of a model, and prints its address. It runs until the
// command is interrupted. With openBrowser, it also opens the page in a browser.
func servePage(p *cli.Program, watched *WatchedModel, openBrowser bool) error {
	server := &watch.Server{
		File:    watched.File,
		Read:    watched.Read,
		Write:   watched.Write,
		Request: watched.Request,
	}
	return server.Serve(p.Ctx, func(address string) {
		fmt.Fprintf(p.Stdout, "%s\nWatching %s. Press Ctrl-C to stop.\n", address, strings.TrimSpace(watched.File))
		if openBrowser {
			watch.Browse(address)
		}
	})
}

// A WatchedModel is the file that nines watch follows, with the files that it uses.
type WatchedModel struct {
	File string

	mutex    sync.Mutex      // guards the fields below
	Used     map[string]bool // the other files that were read for the model
	lastRead *load.Files     // has file as it was last read
}

// noteUsedFiles adds the files that have been read so far to f.used. It skips the model's own file.
func (f *WatchedModel) noteUsedFiles(files *load.Files) {
	f.mutex.Lock()
	defer f.mutex.Unlock()
	for name := range files.Texts {
		if name != f.File {
			f.Used[name] = true
		}
	}
}

// Read returns the text of the model. others holds the current texts of the files that it uses, joined by zero bytes,
// so that the caller can notice when one of them changes.
func (f *WatchedModel) Read() (text, others []byte, err error) {
	f.mutex.Lock()
	defer f.mutex.Unlock()
	for _, name := range slices.Sorted(maps.Keys(f.Used)) {
		usedText, _ := os.ReadFile(name) // a missing file counts as empty
		others = append(others, usedText...)
		others = append(others, 0)
	}
	fresh := load.NewFiles(nil /* stdin */) // has nothing cached, so it reads from disk
	_, err = fresh.Read(f.File)
	if fresh.Texts[f.File] != nil {
		// The file was read, so any error is about its text, such as merge conflict markers. The page reports those.
		err = nil
	}
	f.lastRead = fresh
	return fresh.Texts[f.File], others, err
}

// Write saves the model unless it has changed since the last call of read.
func (f *WatchedModel) Write(text []byte) error {
	f.mutex.Lock()
	defer f.mutex.Unlock()
	return cli.Destination{File: f.File, Updates: f.File}.SaveEdit(f.lastRead, text)
}

// Request returns a request to evaluate text, a version of the model from the page. It normalizes text as if it came
// from the file. Evaluating the request rereads the files that text includes with `use`, and adds them to f.used.
func (f *WatchedModel) Request(text []byte) live.Request {
	fresh := load.NewFiles(nil /* stdin */)
	if normal, err := fresh.Add(f.File, text); err == nil {
		text = normal
	}
	open := func(from, name string) (dsl.File, error) {
		defer f.noteUsedFiles(fresh)
		return fresh.OpenUsed(from, name)
	}
	notes := append(draft.Disagreement(f.File, text), draft.Unknown(f.File, text)...)
	return live.Request{File: f.File, Text: text, Open: open, Notes: notes}
}
