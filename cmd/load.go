package cmd

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"nines/cmd/internal/lists"
	"nines/cmd/internal/report"
	"nines/cmd/internal/uncertainty"
	"nines/dsl"
	"nines/dsl/draft"
	"nines/model"
	"nines/model/encoding/textfile"
	"nines/model/encoding/topology"
)

const (
	extension = ".nines"
	stdio     = "-" // the name of standard input and output
	maxFile   = 64 << 20
	maxModel  = 16 << 20 // of that many lines of comments, say, a GB is made
)

// modelFlags are those of commands that read a model and report on it.
type modelFlags struct {
	set         assignments
	scenario    string
	systems     []string
	at, mission duration

	choice uncertainty.Choice // of params with ranges
}

func (f *modelFlags) bind(c *cobra.Command) {
	f.bindModel(c)
	f.bindScenario(c)
	f.bindMission(c)
	c.Flags().Var(&f.at, "at", "ask for reliability at time `T` (default the mission)")
}

// bindModel binds the flags that say which model is meant, and what of it.
func (f *modelFlags) bindModel(c *cobra.Command) {
	f.set = assignments{}
	c.Flags().Var(f.set, "set", "`NAME=VALUE` for a param of the file (repeatable)")
	c.Flags().StringArrayVar(&f.systems, "system", nil, "report the system or service `NAME` alone (repeatable)")
}

func (f *modelFlags) bindScenario(c *cobra.Command) {
	c.Flags().StringVar(&f.scenario, "scenario", "", "apply the scenario `NAME` of the file")
}

func (f *modelFlags) bindMission(c *cobra.Command) {
	c.Flags().Var(&f.mission, "mission", "let the mission last `T`")
}

// inScenario returns a copy of the flags with another scenario.
func (f modelFlags) inScenario(name string) *modelFlags {
	f.scenario = name
	return &f
}

// timed says whether a time was asked for.
func (f *modelFlags) timed() bool { return f.at.seconds > 0 || f.mission.seconds > 0 }

// targets names what is to be reported: what was asked for, else the systems, else
// all services.
func (f *modelFlags) targets(sys *model.System) []string {
	if f.systems != nil {
		return f.systems
	}
	if systems := lists.Filter(sys.Targets, func(t model.Target) bool { return t.Kind == "system" }); systems != nil {
		return targetNames(systems)
	}
	return targetNames(sys.Targets)
}

// target is the one to report; what of, where there is room for one.
func (f *modelFlags) target(sys *model.System, what string) (string, error) {
	names := f.targets(sys)
	if len(names) != 1 {
		return "", wrong("--system NAME picks one, there are "+strings.Join(names, ", "), "%s of one system or service, got %d", what, len(names))
	}
	return names[0], nil
}

// newReport returns a report on a model, without results.
func (p *program) newReport(command string, files []string, f *modelFlags, sys *model.System) report.Report {
	r := report.New(command, report.NewInput(strings.Join(files, " "), f.scenario, f.set, sys), sys)
	r.FaultTree = p.formatOf(files[0]).faultTree
	return r
}

// load reads a model, in one file or a fault tree in several. Errors are shown
// and end the command, warnings are shown; all that is no error is returned.
func (p *program) load(files []string, f *modelFlags) (*model.System, []model.Diagnostic, error) {
	sys, diagnostics, err := p.open(files, f)
	if err != nil {
		return nil, nil, err
	}
	p.show(diagnostics, model.Warning)
	if sys == nil {
		return nil, nil, &failure{code: exitWrong}
	}
	f.systems = copiesOf(sys, f.systems)
	return sys, diagnostics, checkTargets(sys, f.systems)
}

// open reads a model and shows nothing; the system is nil if it is wrong.
func (p *program) open(files []string, f *modelFlags) (*model.System, []model.Diagnostic, error) {
	for _, file := range files {
		if _, err := p.read(file); err != nil {
			return nil, nil, err
		}
	}
	if len(f.set) > 0 || f.scenario != "" {
		if err := p.expectsParams("--set and --scenario expect", files[0]); err != nil {
			return nil, nil, err
		}
	}
	format := p.formatOf(files[0])
	if format == native && len(p.sources[files[0]]) > maxModel {
		return nil, nil, wrong("describe what is alike once, as in `node x 1000`", "model %s is larger than %d MiB", files[0], maxModel>>20)
	}
	sys, diagnostics := format.decode(p, files, f)
	if err := p.ctx.Err(); sys == nil && err != nil {
		return nil, nil, err
	}
	if sys == nil {
		diagnostics = p.instead(format, files, diagnostics)
	}
	return sys, p.redact(files, diagnostics), nil
}

// redact says nothing of what is in a file that is a link out of its folder
// and no model: a stranger may have made it, to a file that others must not see.
// What the system links, as /dev/stdin, is nobody's trap.
func (p *program) redact(files []string, list []model.Diagnostic) []model.Diagnostic {
	if !slices.ContainsFunc(list, func(d model.Diagnostic) bool { return d.Severity == model.Error }) {
		return list
	}
	for _, file := range files {
		place, _ := filepath.Abs(file)
		dir, err := filepath.EvalSymlinks(filepath.Dir(place))
		to, err2 := filepath.EvalSymlinks(place)
		if err != nil || err2 != nil || strings.HasPrefix(place, "/dev/") {
			continue
		}
		if inside, err := filepath.Rel(dir, to); err != nil || !filepath.IsLocal(inside) {
			return []model.Diagnostic{{Summary: fmt.Sprintf("%s is a link out of its folder, and no sound model", file), Help: "name " + to + " to see what is wrong with it"}}
		}
	}
	return list
}

// parse reads a model in the language of nines. Several may be read at once from
// a file of which one was read before.
func (p *program) parse(files []string, f *modelFlags) (*model.System, []model.Diagnostic) {
	file := files[0]
	opts := dsl.Options{Set: f.set, Scenario: f.scenario, Quantiles: f.choice, Context: p.ctx, Open: p.openBeside}
	source := p.parsed[file]
	if source == nil {
		source = dsl.Parse(file, p.sources[file])
		p.parsed[file], p.unknown[file] = source, draft.Unknown(file, p.sources[file])
	}
	sys, diagnostics := source.Load(opts)
	if sys != nil && f.mission.seconds > 0 {
		sys.Mission = f.mission.seconds
	}
	return sys, append(diagnostics, p.unknown[file]...)
}

// openBeside reads a file that another one names, from git where that is from there.
// It lies in the folder of the other or below it, and no link leads out. A model may
// lie anywhere in the repository: the nearest folder with .git, or else that of the
// first file.
func (p *program) openBeside(from, name string) (dsl.File, error) {
	ref, old := p.revisions[from]
	place := filepath.Join(filepath.Dir(from), name)
	if old {
		place = ref + ":" + filepath.Join(filepath.Dir(strings.TrimPrefix(from, ref+":")), name)
	}
	text, known := p.sources[place]
	if known {
		return dsl.File{Name: place, Text: text}, nil
	}
	var err error
	if old {
		if text, err = gitShow(ref, strings.TrimPrefix(place, ref+":")); err != nil {
			return dsl.File{}, err
		}
		p.revisions[place] = ref
	} else {
		folder := filepath.Dir(from)
		if extensionOf(name) == extension {
			folder = p.repository(from)
			p.folders[place] = folder
		}
		if text, err = readInside(folder, place); err != nil {
			return dsl.File{}, withoutPath(err)
		}
	}
	if text, err = p.keep(place, text); err != nil {
		return dsl.File{}, err
	}
	return dsl.File{Name: place, Text: text}, nil
}

// beside opens what files name for readers of other formats.
type beside struct{ *program }

func (b beside) Open(from, name string) (topology.File, error) {
	file, err := b.openBeside(from, name)
	return topology.File{Name: file.Name, Data: file.Text}, err
}

// List names the files in a folder beside another and in those right below it, of many the first.
func (b beside) List(from, folder string) []string {
	const many = 100
	root, err := os.OpenRoot(filepath.Dir(from))
	if err != nil {
		return nil
	}
	defer root.Close()
	var list []string
	for _, pattern := range []string{"*", "*/*"} {
		found, _ := fs.Glob(root.FS(), path.Join(path.Clean(filepath.ToSlash(folder)), pattern))
		for _, name := range found[:min(len(found), many)] {
			if info, err := root.Stat(name); err == nil && info.Mode().IsRegular() {
				list = append(list, name)
			}
		}
	}
	return list
}

// repository is the folder that the models which a file uses lie in.
func (p *program) repository(file string) string {
	if folder, known := p.folders[file]; known {
		return folder
	}
	folder := filepath.Dir(file)
	if absolute, err := filepath.Abs(folder); err == nil {
		for at := absolute; ; at = filepath.Dir(at) {
			if _, err := os.Lstat(filepath.Join(at, ".git")); err == nil {
				return at
			}
			if at == filepath.Dir(at) {
				break
			}
		}
	}
	return folder
}

// readInside reads a regular file in a folder or below it, where no link leads out,
// nor to a file of another kind.
func readInside(folder, place string) ([]byte, error) {
	absolute, err := filepath.Abs(place)
	if err != nil {
		return nil, err
	}
	if folder, err = filepath.Abs(folder); err != nil {
		return nil, err
	}
	name, err := filepath.Rel(folder, absolute)
	if err != nil || !filepath.IsLocal(name) {
		return nil, errors.New("it is outside of the repository")
	}
	root, err := os.OpenRoot(folder)
	if err != nil {
		return nil, err
	}
	defer root.Close()
	in, err := root.Stat(name)
	if err != nil {
		return nil, err
	}
	to, err := filepath.EvalSymlinks(absolute)
	switch {
	case err != nil:
		return nil, err
	case !in.Mode().IsRegular() || filepath.Ext(to) != filepath.Ext(name):
		return nil, errors.New("it is no regular file")
	case in.Size() > maxFile:
		return nil, fmt.Errorf("it is larger than %d MiB", maxFile>>20)
	}
	return root.ReadFile(name)
}

// copiesOf puts the names of all copies in the place of the one that they have in common:
// region.shop.
func copiesOf(sys *model.System, names []string) []string {
	var list []string
	for _, name := range names {
		copies := lists.Filter(sys.Targets, func(t model.Target) bool { return t.Name == name || model.Unindexed(t.Name) == name })
		if list = append(list, targetNames(copies)...); copies == nil {
			list = append(list, name) // for checkTargets
		}
	}
	return list
}

// checkTargets refuses names that are not those of systems and services of the model.
func checkTargets(sys *model.System, names []string) error {
	all := targetNames(sys.Targets)
	for _, name := range names {
		if !slices.Contains(all, name) {
			return wrong(didYouMean(name, all), "--system %s is neither a system nor a service of the model", name)
		}
	}
	return nil
}

func targetNames(list []model.Target) []string {
	return lists.Map(list, func(t model.Target) string { return t.Name })
}

// read gives the text of a file, of standard input for "-". It reads each once.
func (p *program) read(file string) ([]byte, error) {
	if text, known := p.sources[file]; known {
		return text, nil
	}
	data, err := p.bytes(file)
	if err != nil {
		return nil, err
	}
	return p.keep(file, data)
}

// stream reads a file of any length: a short one as read does, of JSON the rest comes when it is wanted.
func (p *program) stream(file string) (f topology.File, end func(), err error) {
	const short = 8 << 20
	in, end, err := p.unpacked(file)
	if err != nil {
		return f, end, unreadable(file, err)
	}
	head, err := io.ReadAll(io.LimitReader(in, short+1))
	if err != nil {
		return f, end, unreadable(file, err)
	}
	f.Name = file
	if start := bytes.TrimLeft(bytes.TrimPrefix(head, []byte("\ufeff")), " \t\r\n"); len(head) > short && bytes.IndexAny(start, "[{") == 0 {
		f.Stream = io.MultiReader(bytes.NewReader(start), in)
		return f, end, nil
	}
	data, err := atMost(file, io.MultiReader(bytes.NewReader(head), in))
	if err == nil {
		f.Data, err = p.keep(file, data)
	}
	return f, end, err
}

// unpacked opens a file, of which gzip may have made a smaller one.
func (p *program) unpacked(file string) (in io.Reader, end func(), err error) {
	in, end = p.stdin, func() {}
	if file != stdio {
		opened, err := os.Open(file)
		if err != nil {
			return nil, end, err
		}
		in, end = opened, func() { opened.Close() }
	}
	buffered := bufio.NewReader(in)
	if start, _ := buffered.Peek(len(zipped)); string(start) != zipped {
		return buffered, end, nil
	}
	p.packed[file] = true
	in, err = gzip.NewReader(buffered)
	return in, end, err
}

// zipped is how the files of gzip begin.
const zipped = "\x1f\x8b\x08"

// keep remembers the text that the bytes of a file stand for, whatever has saved it.
func (p *program) keep(file string, data []byte) ([]byte, error) {
	source, ends := textfile.Read(data)
	if extensionOf(file) == extension {
		source = textfile.Dashes(source)
	}
	p.sources[file], p.ends[file] = source, ends
	if i := bytes.Index(source, []byte("<<<<<<< ")); i >= 0 && merging.Match(source) {
		at := bytes.Count(source[:i], []byte("\n")) + 1
		return nil, wrong("choose what stays, and take out the lines <<<<<<<, ======= and >>>>>>>", "a merge was not finished in line %d of %s", at, file)
	}
	return source, nil
}

// merging matches what git leaves where two have changed the same lines.
var merging = regexp.MustCompile(`(?ms)^<<<<<<< .*^=======$.*^>>>>>>> `)

// bytes gives what is in a file as it is.
func (p *program) bytes(file string) ([]byte, error) {
	in, end, err := p.unpacked(file)
	defer end()
	if err != nil {
		return nil, unreadable(file, err)
	}
	return atMost(file, in)
}

func atMost(file string, in io.Reader) ([]byte, error) {
	text, err := io.ReadAll(io.LimitReader(in, maxFile+1))
	switch {
	case err != nil:
		return nil, unreadable(file, err)
	case len(text) > maxFile:
		return nil, wrong("", "%s is larger than %d MiB", file, maxFile>>20)
	}
	return text, nil
}

// unreadable explains why a file cannot be read and offers a name like it.
func unreadable(file string, err error) error {
	err = withoutPath(err)
	hint := ""
	if errors.Is(err, fs.ErrNotExist) {
		var beside []string
		for _, extension := range extensions() {
			found, _ := filepath.Glob(filepath.Join(filepath.Dir(file), "*"+extension))
			beside = append(beside, found...)
		}
		if extensionOf(file) == extension {
			hint = "nines init writes a first one"
		}
		hint = nearestOr(hint, filepath.Clean(file), beside)
	}
	return wrong(hint, "cannot read %s: %v", file, err)
}

// refuse shows what is wrong with files, which ends the command.
func (p *program) refuse(files []string, mistakes ...model.Diagnostic) error {
	p.show(p.redact(files, mistakes), model.Error)
	return &failure{code: exitWrong}
}

// show writes the diagnostics that are at least so severe to standard error.
func (p *program) show(list []model.Diagnostic, least model.Severity) {
	list = slices.DeleteFunc(slices.Clone(list), func(d model.Diagnostic) bool { return d.Severity > least })
	p.line.Load().end()
	report.Diagnostics(p.stderr, list, func(file string) []byte { return p.sources[file] }, p.style(p.stderr))
}
