package cmd

import (
	"bytes"
	"fmt"
	"io"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/spf13/cobra"

	"nines/cmd/internal/lists"
	"nines/dsl/write"
	"nines/model"
	"nines/model/analytic"
	"nines/model/encoding/backstage"
	"nines/model/encoding/compose"
	"nines/model/encoding/galileo"
	"nines/model/encoding/kubernetes"
	"nines/model/encoding/openpsa"
	"nines/model/encoding/topology"
	"nines/model/encoding/traces"
)

// A format is one that models are written in. To add one, write a package below
// model/encoding and its row here: then every command reads such files, and
// import and export know the name.
type format struct {
	name      string         // of import and export
	about     string         // what is written in it
	extension string         // of its files
	start     string         // how its files start; "": only the extension tells
	signature *regexp.Regexp // matches near the start of its files, and in no model
	faultTree bool           // the model has no time, and may be spread over several files
	header    string         // on top of what is imported from it
	decode    func(p *program, files []string, f *modelFlags) (*model.System, []model.Diagnostic)
	encode    func(w io.Writer, s *model.System) error

	// Formats that describe a deployment have topology in place of decode; they are imported as a draft.
	topology         func(p *program, files []topology.File) (*topology.Topology, []model.Diagnostic)
	streams          bool     // its files may be larger than what is kept in memory
	folderExtensions []string // extensions of the files that are read from a folder
	folderFiles      []string // the file that is read from a folder: the first of these
}

var formats = [...]format{
	{name: "nines", about: "nines models", extension: extension, decode: (*program).parse, encode: write.System},
	{name: "openpsa", about: "fault trees in the Open-PSA Model Exchange Format", extension: ".xml", start: "<", faultTree: true,
		signature: regexp.MustCompile(`<opsa-mef`),
		decode:    (*program).decodeFaultTree,
		encode:    func(w io.Writer, s *model.System) error { return openpsa.Encode(w, s, analytic.Down) }},
	{name: "galileo", about: "dynamic fault trees in the Galileo format (times in hours)", extension: ".dft", start: "toplevel",
		signature: regexp.MustCompile(`(?m)^toplevel\s[^;]+;`),
		header:    "# Times in a Galileo file have no unit. They were imported as hours.\n",
		decode:    (*program).decodeDynamicFaultTree},
	{name: "backstage", about: "Backstage catalog-info.yaml files, or folders of them", folderExtensions: []string{".yaml", ".yml"},
		signature: regexp.MustCompile(`(?m)^apiVersion\s*:\s*["']?backstage\.io/`), // which looks like a manifest, too
		topology: func(_ *program, files []topology.File) (*topology.Topology, []model.Diagnostic) {
			return backstage.Decode(files...)
		}},
	{name: "kubernetes", about: "Kubernetes manifests, or folders of them", folderExtensions: []string{".yaml", ".yml", ".json"},
		signature: regexp.MustCompile(`(?m)^[\s{]*["']?apiVersion["']?\s*:`),
		topology: func(_ *program, files []topology.File) (*topology.Topology, []model.Diagnostic) {
			return kubernetes.Decode(files...)
		}},
	{name: "compose", about: "a Docker Compose file, with its .env and included files", folderFiles: compose.MainFiles,
		signature: regexp.MustCompile(`(?m)^["']?services["']?\s*:`),
		topology: func(p *program, files []topology.File) (*topology.Topology, []model.Diagnostic) {
			return compose.Decode(siblingFiles{p}, files...)
		}},
	{name: "traces", about: "OpenTelemetry, Jaeger or Zipkin traces or service graphs,\nor Istio metrics", streams: true,
		signature: regexp.MustCompile(`"(?i:traceID|resourceSpans|callCount)"|traces_service_graph_request_total|(?:istio_requests_total|destination_workload)\b`),
		topology: func(_ *program, files []topology.File) (*topology.Topology, []model.Diagnostic) {
			return traces.Decode(files...)
		}},
}

// native is the language of nines, the only format with params, scenarios and requirements.
var native = &formats[0]

// expectsParams returns an error if the file is in a format without params. what is the command or flag that needs them.
func (p *program) expectsParams(what, file string) error {
	if f := p.formatOf(file); f != native {
		return usageError(f.importHint(file),
			"%s needs a model with params, but %s is in the %s format, which has none.", what, file, f.name)
	}
	return nil
}

// formatOf returns the format of a file that has been read, by its extension or its first bytes.
func (p *program) formatOf(file string) *format {
	text := bytes.TrimSpace(p.sources[file])
	for i := range formats[1:] {
		if f := &formats[1+i]; f.decode != nil && extensionOf(file) == f.extension || f.start != "" && bytes.HasPrefix(text, []byte(f.start)) {
			return f
		}
	}
	return native
}

// extensionOf returns the extension of a file name in lower case, ignoring .gz.
func extensionOf(file string) string {
	return filepath.Ext(strings.TrimSuffix(strings.ToLower(file), ".gz"))
}

// explainWrongFormat replaces the parser's errors by one clear one if the file is empty, binary, or in another format
// than wanted.
func (p *program) explainWrongFormat(wanted *format, files []string, said []model.Diagnostic) []model.Diagnostic {
	if len(files) > 1 {
		return said
	}
	file := files[0]
	text := p.sources[file]
	because := func(help, format string, args ...any) []model.Diagnostic {
		return []model.Diagnostic{{Summary: fmt.Sprintf("%s "+format, append([]any{file}, args...)...), Help: help}}
	}
	switch {
	case len(bytes.TrimSpace(text)) == 0:
		return because("", "is empty.")
	case onlyComments.Match(text):
		return because("", "contains only comments.")
	case bytes.IndexByte(text, 0) >= 0 && !utf8.Valid(text):
		return because("Unpack it, or save it as UTF-8 text.", "is not a text file.")
	}
	start := text[:min(len(text), 100)]
	switch found := p.looksLike(file); {
	case wanted == native && bytes.Contains(start, []byte(`"format_version"`)):
		return because("To show it, run `nines render "+file+"`.", "is a saved result, not a model.")
	case wanted == native && extensionOf(file) == ".csv":
		return because("If it lists incidents, run `nines fit "+file+"`.", "is a CSV table, not a model.")
	case found == nil || found == wanted:
		return said
	case wanted == native:
		return because(found.importHint(file), "is not a nines model.")
	default:
		help := fmt.Sprintf("Did you mean `nines import %s %s`?", found.name, file)
		return because(help, "is not in the %s format.", wanted.name)
	}
}

// looksLike guesses from its content the format that a file should be imported from; nil if it has no sign of one.
func (p *program) looksLike(file string) *format {
	text := p.sources[file]
	for i := range formats {
		if f := &formats[i]; extensionOf(file) != extension && f.signature != nil && f.signature.Match(text[:min(len(text), 64<<10)]) {
			return f
		}
	}
	return nil
}

// importHint names the command that imports a file.
func (f *format) importHint(file string) string {
	converted := strings.TrimSuffix(filepath.Base(file), filepath.Ext(file)) + extension
	return fmt.Sprintf("Convert it with `nines import %s %s -o %s`.", f.name, file, converted)
}

// onlyComments matches files of comments.
var onlyComments = regexp.MustCompile(`^(?:\s|#[^\n]*(?:\n|$)|---\n)*$`)

// oneFaultTree reports whether all files have the extension of one fault tree format.
func oneFaultTree(files []string) bool {
	return slices.ContainsFunc(formats[:], func(f format) bool {
		other := func(file string) bool { return extensionOf(file) != f.extension }
		return f.faultTree && len(files) > 0 && !slices.ContainsFunc(files, other)
	})
}

// extensions of the files that models are in.
func extensions() []string {
	return lists.Filter(lists.Map(formats[:], func(f format) string { return f.extension }), func(e string) bool { return e != "" })
}

// foreignFormats are the formats of import or export, by name.
type foreignFormats map[string]*format

func importFormats() foreignFormats {
	all := foreignFormats{}
	for i := range formats[1:] {
		all[formats[1+i].name] = &formats[1+i]
	}
	return all
}

// help lists the formats for the help text.
func (all foreignFormats) help() string {
	var list strings.Builder
	for _, name := range slices.Sorted(maps.Keys(all)) {
		about := strings.ReplaceAll(all[name].about, "\n", "\n             ")
		fmt.Fprintf(&list, "\n  %-10s %s", name, about)
	}
	return list.String()
}

// arguments accepts the name of a format followed by files.
func (all foreignFormats) arguments(c *cobra.Command, args []string) error {
	names := slices.Sorted(maps.Keys(all))
	switch {
	case len(args) == 0:
		return usageError("Choose from "+strings.Join(names, ", ")+".",
			"`%s` needs a format as its first argument.", c.CommandPath())
	case !slices.Contains(names, args[0]):
		return usageError(didYouMean(args[0], names), "`%s` has no format named `%s`.", c.CommandPath(), args[0])
	case len(args) == 1:
		return usageError(fmt.Sprintf("Run `%s %s FILE`. Use - as FILE to read standard input.", c.CommandPath(), args[0]),
			"`%s %s` needs a file to read.", c.CommandPath(), args[0])
	}
	return nil
}

// complete offers the shell the formats, then files.
func (all foreignFormats) complete(c *cobra.Command, args []string, to string) ([]string, cobra.ShellCompDirective) {
	if len(args) > 0 {
		return completeFile(c, args, to)
	}
	return slices.Sorted(maps.Keys(all)), cobra.ShellCompDirectiveNoFileComp
}

// decodeFaultTree reads one in the Open-PSA format.
func (p *program) decodeFaultTree(files []string, f *modelFlags) (*model.System, []model.Diagnostic) {
	texts := lists.Map(files, func(file string) openpsa.File { return openpsa.File{Name: file, Data: p.sources[file]} })
	return openpsa.Decode(openpsa.Options{Mission: f.mission.seconds, Open: func(from, name string) (openpsa.File, error) {
		place := filepath.Join(filepath.Dir(from), name)
		for _, given := range texts {
			if filepath.Clean(given.Name) == place {
				return given, nil
			}
		}
		file, err := p.openBeside(from, name)
		return openpsa.File{Name: place, Data: file.Text}, err
	}}, texts...)
}

// decodeDynamicFaultTree reads one in the Galileo format, which is a file.
func (p *program) decodeDynamicFaultTree(files []string, f *modelFlags) (*model.System, []model.Diagnostic) {
	if len(files) > 1 {
		return nil, []model.Diagnostic{{
			Summary: fmt.Sprintf("A Galileo fault tree must be a single file, but you gave %d files.", len(files)),
			Help:    "Run the command once for each file.",
		}}
	}
	return galileo.Decode(files[0], p.sources[files[0]], f.mission.seconds)
}
