package cmd

import (
	"cmp"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"nines/dsl/draft"
	"nines/dsl/write"
	"nines/model"
	"nines/model/encoding/topology"
)

func (p *program) importCommand() *cobra.Command {
	f := &modelFlags{}
	out := &outputFlags{}
	formats := importFormats()
	c := &cobra.Command{
		Use:   "import FORMAT FILE...",
		Short: "A model file from one of another format",
		Long: `import makes a model file, to read and to keep. From a fault tree it is one that
gives the same figures. From what a team has in its repository it is a first draft:
services, instances and calls, and params for what no file says. With --update what has
changed in the files since then is carried over into the model, and all that people
wrote stays.
The formats:` + formats.help(),
		Example: `  nines import kubernetes deploy/ -o shop.nines
  helm template . | nines import kubernetes - --update shop.nines
  nines import compose compose.yaml -o shop.nines
  nines import traces dependencies.json --update shop.nines
  nines import openpsa gates.xml events.xml -o fault-tree.nines`,
		Args:              formats.arguments,
		ValidArgsFunction: formats.complete,
	}
	f.bindMission(c)
	out.bindFile(c)
	update := ""
	c.Flags().StringVar(&update, "update", "", "carry over into the model `FILE` what has changed")
	c.RunE = func(_ *cobra.Command, args []string) error {
		files, format := args[1:], formats[args[0]]
		if format.topology != nil {
			return p.importTopology(format, files, out, update)
		}
		if update != "" {
			return usageError("write the model anew with --output", "nines import %s has no --update", format.name)
		}
		for _, file := range files {
			if _, err := p.read(file); err != nil {
				return err
			}
		}
		sys, diagnostics := format.decode(p, files, f)
		if sys == nil {
			return p.refuseImport(format, files, diagnostics)
		}
		p.showDiagnostics(p.redact(files, diagnostics), model.Note)
		return p.encode(out.file, sys, func(w io.Writer, sys *model.System) error {
			io.WriteString(w, format.header)
			return write.System(w, sys)
		})
	}
	return c
}

// importTopology drafts a model from manifests, traces or the like, or updates one.
func (p *program) importTopology(format *format, args []string, out *outputFlags, update string) error {
	for i, arg := range args {
		for _, name := range slices.Backward(format.folderFiles) {
			if _, err := os.Stat(filepath.Join(arg, name)); err == nil {
				args[i] = filepath.Join(arg, name)
			}
		}
	}
	files, err := filesIn(args, format.folderExtensions...)
	if err != nil {
		return err
	}
	if err := checkFile("output", out.file, files); err != nil {
		return err
	}
	if len(files) == 0 {
		wanted := "file that ends in " + strings.Join(format.folderExtensions, ", ")
		if format.folderExtensions == nil {
			wanted = cmp.Or(strings.Join(format.folderFiles, ", "), "file to read")
		}
		return usageError("", "there is no %s in %s", wanted, strings.Join(args, ", "))
	}
	if update == "" && out.file != stdio {
		if _, err := os.Stat(out.file); err == nil {
			return usageError("write --update "+out.file+" to keep what people wrote", "%s is there already", out.file)
		}
	}
	if update == stdio && slices.Contains(files, stdio) {
		return usageError("give the file of one of them", "standard input cannot be both the model and what it is updated from")
	}
	var texts []topology.File
	size := 0
	for _, file := range files {
		if format.streams {
			f, end, err := p.stream(file)
			defer end()
			if err != nil {
				return err
			}
			texts = append(texts, f)
			continue
		}
		text, err := p.read(file)
		if err != nil {
			return err
		}
		if size += len(text); size > maxFile {
			return usageError("read the files of one application at a time", "%s and the files before it are larger than %d MiB", file, maxFile>>20)
		}
		texts = append(texts, topology.File{Name: file, Data: text})
	}
	t, diagnostics := format.topology(p, texts)
	if t == nil {
		return p.refuseImport(format, files, diagnostics)
	}
	if alone := t.Unconnected(); update == "" && len(alone) > 0 {
		diagnostics = append(diagnostics, model.Diagnostic{Severity: model.Warning, Code: "W166",
			Summary: "no file says what calls, or is called by, " + strings.Join(alone, ", "),
			Help:    "nines import traces adds what monitoring has seen"})
	}
	p.showDiagnostics(p.redact(files, diagnostics), model.Note)
	if update == "" {
		return p.write(out.file, draft.New(t))
	}
	text, err := p.readForUpdate(update)
	if err != nil {
		return err
	}
	if format := draft.Newer(text); format != "" {
		return usageError("update nines", "a newer nines has updated %s last: its record of the files is in format %s, this one reads format 1", update, format)
	}
	updated, changes := draft.Update(text, t)

	return p.writeUpdated(update, out.file, updated, changes)
}

// refuseImport shows why files cannot be imported, and ends the command.
func (p *program) refuseImport(from *format, files []string, diagnostics []model.Diagnostic) error {
	p.showDiagnostics(p.redact(files, p.explainWrongFormat(from, files, diagnostics)), model.Note)
	return &exitError{code: exitWrong}
}
