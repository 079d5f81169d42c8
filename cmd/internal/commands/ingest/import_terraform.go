package ingest

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"nines/cmd/internal/cli"
	"nines/cmd/internal/cli/exit"
	"nines/cmd/internal/input/load"
	"nines/cmd/internal/input/terraform"
	"nines/cmd/internal/input/tfconfig"
	"nines/cmd/internal/words/lists"
	"nines/cmd/internal/words/summary"
	"nines/dsl/draft"
	"nines/model"
)

// terraformFlags holds the flags of `nines import terraform`.
type terraformFlags struct {
	variables []variableFlag // in the order of the command line
}

// A variableFlag is one use of --var or --var-file.
type variableFlag struct {
	isFile bool
	text   string // the name of the file, or NAME=VALUE
}

// bind adds --var and --var-file to c. Each use of either flag appends to f.variables.
func (f *terraformFlags) bind(c *cobra.Command) {
	c.Flags().Func("var", "set a Terraform variable, as `NAME=VALUE`", func(assignment string) error {
		f.variables = append(f.variables, variableFlag{text: assignment})
		return nil
	})
	c.Flags().Func("var-file", "read Terraform variables from `FILE`", func(file string) error {
		f.variables = append(f.variables, variableFlag{isFile: true, text: file})
		return nil
	})
}

// importTerraform drafts or updates a model from a root module or a plan.
func importTerraform(p *cli.Program, args []string, f *importFlags) error {
	if len(args) > 1 {
		folder := filepath.Dir(args[0])
		return exit.Usage("Name the folder of the root module, as in `nines import terraform "+summary.ShellFile(folder)+"`.",
			"`nines import terraform` reads one folder or one plan, but you gave %d arguments.", len(args))
	}
	if err := checkOneStdin(args, f.update); err != nil {
		return err
	}
	files := p.Files.Unquoted() // Terraform files can hold secrets.
	source := args[0]
	var config *tfconfig.Config
	var origins []string // where the values of the variables came from
	info, err := os.Stat(source)
	if err == nil && info.IsDir() {
		top, inside := repositoryOf(source)
		repository, err := os.OpenRoot(top)
		if err != nil {
			return load.Unreadable(source, err)
		}
		defer repository.Close() // The evaluation is lazy, so files are read until the import ends.
		tree := workTree{root: repository, files: files}
		config, origins, err = readRootModule(files, moduleSource(tree, inside, source), source, &f.terraform)
		if err != nil {
			return err
		}
	} else {
		config, err = readPlan(files, source, &f.terraform)
		if err != nil {
			return err
		}
		origins = []string{"the plan"}
		if config.IsState {
			origins = []string{"the state"}
		}
	}
	cloud, diagnostics := terraform.Import(config)
	p.ShowDiagnostics(diagnostics, model.Note)
	if cloud == nil {
		return &exit.Error{Code: exit.CodeInvalid}
	}
	cloud.Inputs = origins
	cloud.Headline = f.entry
	settings := terraform.Settings(config, cloud)
	if f.update == "" {
		text, _ := draft.AdviseCloud(draft.NewCloud(cloud), cloud, settings)
		return writeImported(p, f, text, nil)
	}

	text, err := readImported(p, f.update)
	if err != nil {
		return err
	}
	updated, changes, err := draft.UpdateCloud(text, cloud)
	switch {
	case errors.Is(err, draft.ErrNotFromTerraform):
		return exit.Usage("Import Terraform into a new file with -o first. Then add other sources to it with --update.",
			"%s cannot be updated: it has no comment [import-record: terraform].", f.update)
	case err != nil:
		return exit.Usage("Import this root module into a file of its own with -o, and combine the two with `use`.",
			"%s cannot be updated: it was imported from a root module that has no service in common with %s.",
			f.update, source)
	}
	updated, sentence := draft.AdviseCloud(updated, cloud, settings)
	if changes == nil && sentence != "" {
		changes = []string{sentence}
	}
	return writeImported(p, f, updated, changes)
}

// planCommands returns the shell commands that write a plan as JSON. tool is "terraform" or "terragrunt".
func planCommands(tool string) string {
	return "`" + tool + " plan -out tfplan && " + tool + " show -json tfplan > plan.json`"
}

// readPlan reads a plan or a state from a JSON file. It returns a usage error if the file is a Terraform source file,
// or if f sets variables. If the file is not valid, the field Err of the returned Config says so instead.
func readPlan(files *load.Files, file string, f *terraformFlags) (*tfconfig.Config, error) {
	text, err := files.Read(file)
	switch {
	case err != nil:
		return nil, err
	case tfconfig.IsConfigFile(filepath.Base(file)):
		return nil, exit.Usage("Name its folder: `nines import terraform "+summary.ShellFile(filepath.Dir(file))+"`.",
			"%s is only one file of a module.", file)
	case len(f.variables) > 0:
		return nil, exit.Usage("Give the variables to `terraform plan` instead.",
			"--var and --var-file have no effect on a plan or a state, whose values are already set.")
	}
	return tfconfig.LoadPlan(file, text), nil
}

// moduleSource returns the Source for the module at the path inside in a repository. folder is the same module as the
// user typed it. File names in messages start with folder.
func moduleSource(repository workTree, inside, folder string) tfconfig.Source {
	nameInMessages := func(file string) string {
		// Rel cannot fail, because both paths are relative and inside has no "..".
		relative, _ := filepath.Rel(filepath.FromSlash(inside), filepath.FromSlash(file))
		return filepath.Join(folder, relative)
	}
	return tfconfig.Source{FS: repository, Root: inside, Name: nameInMessages}
}

// readRootModule reads the configuration in source, which the user named as folder. origins says where the values of
// its variables came from, as in "prod.tfvars" or "--var stage". It returns an error if the folder has no Terraform
// files or uses Terragrunt, or if a --var or --var-file is invalid.
func readRootModule(
	files *load.Files, source tfconfig.Source, folder string, f *terraformFlags,
) (config *tfconfig.Config, origins []string, err error) {
	if !hasFile(source.FS, source.Root, tfconfig.IsConfigFile) || hasFile(source.FS, source.Root, isTerragrunt) {
		return nil, nil, noRootModule(source, folder)
	}
	inputs, varFlags, err := f.readVariables(files)
	if err != nil {
		return nil, nil, err
	}
	config = tfconfig.Load(source, inputs)
	for _, file := range config.VarFiles {
		origins = append(origins, filepath.Base(file))
	}
	return config, append(origins, varFlags...), nil
}

// readVariables returns one input for each --var and --var-file, in order. varFlags lists each --var without its
// value, as in "--var stage". It returns an error if a file cannot be read or a --var has no value.
func (f *terraformFlags) readVariables(files *load.Files) (inputs []tfconfig.Input, varFlags []string, err error) {
	for _, v := range f.variables {
		if v.isFile {
			text, err := files.Read(v.text)
			if err != nil {
				return nil, nil, err
			}
			inputs = append(inputs, tfconfig.Input{File: v.text, Text: text})
			continue
		}
		name, value, isPair := strings.Cut(v.text, "=")
		if !isPair {
			return nil, nil, exit.Usage("Write it as in `--var stage=prod`.", "--var needs a name and a value.")
		}
		inputs = append(inputs, tfconfig.Input{Variable: name, Text: []byte(value)})
		varFlags = append(varFlags, "--var "+name)
	}
	return inputs, varFlags, nil
}

// repositoryOf takes the folder of a root module. It returns top, the folder whose files the module may read, and
// inside, the path of the module within top. The first of these that exists becomes top:
//
//   - the nearest folder with .git
//   - the working directory, if it contains the module
//   - the module's own folder
func repositoryOf(folder string) (top, inside string) {
	absolute, err := filepath.Abs(folder)
	if err == nil {
		absolute, err = filepath.EvalSymlinks(absolute)
	}
	if err != nil {
		return folder, "."
	}
	top, found := nearestGitFolder(absolute)
	if !found {
		// These errors need no check: top is then a relative path, which makes Rel fail below.
		workingDir, _ := os.Getwd()
		top, _ = filepath.EvalSymlinks(workingDir)
	}
	inside, err = filepath.Rel(top, absolute)
	if err != nil || !filepath.IsLocal(inside) {
		return absolute, "."
	}
	return top, filepath.ToSlash(inside)
}

// nearestGitFolder returns the innermost folder that contains .git, among dir and the folders above it. It does not
// look in the root of the file system.
func nearestGitFolder(dir string) (folder string, found bool) {
	for ; dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if _, err := os.Lstat(filepath.Join(dir, ".git")); err == nil {
			return dir, true
		}
	}
	return "", false
}

// A workTree gives access to the files of a repository, except those of git itself, which can hold credentials.
type workTree struct {
	root  *os.Root
	files *load.Files // learns which files are inputs
}

// check returns fs.ErrPermission if name is not a valid path within the repository (see fs.ValidPath), or if it leads
// into a folder named .git once symbolic links are followed. Otherwise it returns nil.
func (w workTree) check(name string) error {
	// If the links cannot be followed, opening the file fails too.
	target, _ := filepath.EvalSymlinks(filepath.Join(w.root.Name(), name))
	inside, _ := filepath.Rel(w.root.Name(), target)
	segments := strings.Split(strings.ToLower(filepath.ToSlash(inside)), "/")
	if !fs.ValidPath(name) || slices.Contains(segments, ".git") {
		return fs.ErrPermission
	}
	return nil
}

// Open opens a file or a folder of the repository. It returns fs.ErrPermission for a path that is invalid or leads
// into a .git folder.
func (w workTree) Open(name string) (fs.File, error) {
	if err := w.check(name); err != nil {
		return nil, err
	}
	w.files.MarkInput(filepath.Join(w.root.Name(), name))
	return w.root.FS().Open(name)
}

// Stat describes a file without opening it, which would block for a pipe.
func (w workTree) Stat(name string) (fs.FileInfo, error) {
	if err := w.check(name); err != nil {
		return nil, err
	}
	return w.root.Stat(name)
}

// hasFile reports whether a folder has a file with a wanted name.
func hasFile(files fs.FS, folder string, wanted func(name string) bool) bool {
	entries, _ := fs.ReadDir(files, folder)
	return slices.ContainsFunc(entries, func(e fs.DirEntry) bool { return !e.IsDir() && wanted(e.Name()) })
}

// isTerragrunt reports whether a file configures Terragrunt.
func isTerragrunt(name string) bool { return name == "terragrunt.hcl" }

// noRootModule returns the usage error for a folder that is not a root module. The error names the root modules below
// that folder. If it finds Terragrunt, it asks for a plan instead.
func noRootModule(source tfconfig.Source, folder string) error {
	roots, terragrunt := findRootModules(source)
	if terragrunt {
		return exit.Usage("Import a plan instead. Create it with "+planCommands("terragrunt")+".",
			"%s uses Terragrunt, whose files nines cannot read.", folder)
	}
	if roots == nil {
		return exit.Usage("Name a folder with .tf files, or a plan from "+planCommands("terraform")+".",
			"Found no Terraform files in %s.", folder)
	}
	help := "Run `nines import terraform " + summary.ShellFile(roots[0]) + "`."
	const mostAlternatives = 10
	if len(roots) > mostAlternatives {
		const named = mostAlternatives - 1 // The last alternative counts the rest.
		roots = append(roots[:named], fmt.Sprintf("one of %d others", len(roots)-named))
	}
	return exit.Usage(help, "%s is not a root module. Choose %s.", folder, lists.Or(roots))
}

// findRootModules searches source.Root and its subfolders for root modules, which are the modules that no other module
// calls. It returns their names for messages, and whether any of the folders uses Terragrunt.
func findRootModules(source tfconfig.Source) (roots []string, terragrunt bool) {
	const mostFolders = 2000 // the limit on the number of folders to search
	var modules []string
	called := map[string]bool{}
	searched := 0
	fs.WalkDir(source.FS, source.Root, func(dir string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.IsDir() {
			return nil
		}
		searched++
		hidden := dir != source.Root && strings.HasPrefix(entry.Name(), ".") // such as .terraform
		if hidden || searched > mostFolders {
			return fs.SkipDir
		}
		terragrunt = terragrunt || hasFile(source.FS, dir, isTerragrunt)
		if hasFile(source.FS, dir, tfconfig.IsConfigFile) {
			modules = append(modules, dir)
			for _, other := range tfconfig.CalledFolders(tfconfig.Source{FS: source.FS, Root: dir, Name: path.Clean}) {
				called[other] = true
			}
		}
		return nil
	})
	for _, dir := range modules {
		if !called[dir] {
			roots = append(roots, source.Name(dir))
		}
	}
	return roots, terragrunt
}
