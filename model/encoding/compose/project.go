package compose

import (
	"cmp"
	"iter"
	"maps"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"nines/model"
	"nines/model/encoding/topology"
	"nines/model/encoding/yaml"
)

// A project is the context in which the values of a Compose file are interpreted.
type project struct {
	file     string     // relative paths start from the folder of this file
	values   variables  // for interpolation
	services *yaml.Node // the "services" section
}

// resolveHelp is the help for a file that the project refers to but that cannot be read.
const resolveHelp = "Let Docker merge the files: `docker compose config | nines import compose -`."

// maxExtended limits the length of a chain of services that extend each other.
const maxExtended = 50

// MainFiles are the names that Compose looks for in a folder, in order of preference.
var MainFiles = []string{"compose.yaml", "compose.yml", "docker-compose.yaml", "docker-compose.yml"}

// overrideFiles are the names of the file that overrides a main file, in order of preference.
var overrideFiles = []string{
	"compose.override.yaml", "compose.override.yml",
	"docker-compose.override.yaml", "docker-compose.override.yml",
}

// isEnvFile reports whether a file name is that of an environment file, such as .env, prod.env or .env.prod.
func isEnvFile(file string) bool {
	base := filepath.Base(file)
	return filepath.Ext(base) == ".env" || strings.HasPrefix(base, ".env.")
}

// load reads the given files and any files that they include, and adds their services to r. It reports an error if
// none of the given files is a Compose file.
//
// The variables come from the environment files among the given files or, if there are none, from the .env next to the
// first Compose file. COMPOSE_PROFILES sets the active profiles. If the only Compose file has a standard name, load
// also reads the files that Compose would merge with it, such as compose.override.yaml.
func (r *decoder) load(files []topology.File) {
	var composeFiles []topology.File
	values := variables{}
	for _, f := range files {
		if !isEnvFile(f.Name) {
			composeFiles = append(composeFiles, f)
			continue
		}
		// The variables are kept in file order, so later files override earlier ones.
		r.givenVariables = append(r.givenVariables, r.parseEnvFile(f, values)...)
		for _, v := range r.givenVariables {
			values[v.name] = v.value
		}
	}
	if len(composeFiles) == 0 {
		r.errorf(model.Pos{}, "Add compose.yaml to the files to import.",
			"Only environment files were given, but no Compose file.")
		return
	}
	first := composeFiles[0].Name
	if r.givenVariables == nil { // no environment file set a variable, so fall back to .env
		values = r.withDotEnv(first, values)
	}
	if len(composeFiles) == 1 && slices.Contains(MainFiles, filepath.Base(first)) {
		composeFiles = append(composeFiles, r.companionFiles(first, values)...)
	}
	r.profiles = strings.Split(values["COMPOSE_PROFILES"], ",")
	// Mark all these files as read first, so that an "include" does not add one of them again.
	for _, f := range composeFiles {
		r.addedFiles[f.Name] = true
	}
	for _, f := range composeFiles {
		r.addFile(f, first, values)
	}
}

// companionFiles returns the files that Compose merges with the main file. These are the other files in
// COMPOSE_FILE if that lists the main file, and otherwise the override file, if there is one. If a file
// in COMPOSE_FILE cannot be read, it reports an error and returns nil.
func (r *decoder) companionFiles(main string, values variables) []topology.File {
	var list []topology.File
	names := strings.Split(values["COMPOSE_FILE"], cmp.Or(values["COMPOSE_PATH_SEPARATOR"], ":"))
	isMain := func(name string) bool { return path.Clean(name) == filepath.Base(main) }
	if slices.ContainsFunc(names, isMain) {
		for _, name := range names {
			if isMain(name) {
				continue
			}
			f, err := r.open(main, name)
			if err != nil {
				r.errorf(model.Pos{File: main}, resolveHelp,
					"Cannot read %.100q, which is listed in COMPOSE_FILE: %v.", name, err)
				return nil
			}
			list = append(list, f)
		}
		return list
	}
	for _, name := range overrideFiles {
		if f, found := r.openIfPresent(main, name); found {
			return []topology.File{f}
		}
	}
	return nil
}

// withDotEnv returns the known variables together with those of the .env file in the same folder as
// file. The known variables take precedence.
func (r *decoder) withDotEnv(file string, known variables) variables {
	f, found := r.openIfPresent(file, ".env")
	if !found {
		return known
	}
	return known.withDefaults(r.parseEnvFile(f, known))
}

// withDefaults returns a copy of known with the variables in list added. Variables in known keep their values.
func (known variables) withDefaults(list []variable) variables {
	values := variables{}
	for _, v := range list {
		values[v.name] = v.value
	}
	maps.Copy(values, known)
	return values
}

// addFile adds the services in the Compose file f. Relative paths in f start from the folder of the file base.
//
// addFile also adds the files that f includes, and records the project's name, its configs, and any overlay network,
// which implies Docker Swarm. It reports an error for a Kubernetes manifest and for version 1 of the format.
func (r *decoder) addFile(f topology.File, base string, values variables) {
	for _, document := range r.Read(f.Name, f.Data) {
		if document.Get("kind") != nil && document.Get("apiVersion") != nil {
			r.errorf(document.Pos(), "Use `nines import kubernetes`.",
				"This is a Kubernetes manifest, not a Compose file.")
			return
		}
		if name := version1Service(document); name != nil {
			r.errorf(name.Pos(), "Move the services under a top-level `services:` key.",
				"This file uses version 1 of the Compose format, which is no longer supported.")
			return
		}
		p := &project{file: base, values: values, services: document.Get("services")}
		if title := document.Get("name"); title != nil {
			r.title = r.interpolate(p, title)
		}
		for name, n := range document.Get("configs").Entries() {
			r.declaredConfigs[name.Text()] = projectNode{Node: n, project: p}
		}
		for _, network := range entriesOf(document.Get("networks")) {
			if network.IsMap() && network.Get("driver").Text() == "overlay" {
				r.swarmSetting = network.Get("driver")
			}
		}
		r.include(document.Get("include"), p)
		for name, n := range p.services.Entries() {
			r.addDefinition(name, projectNode{Node: n, project: p})
		}
	}
}

// version1Service returns the name of the first service that a document defines at its top level, as version 1 of the
// format does. It returns nil if there is none, or if the document has a "services" section.
func version1Service(document *yaml.Node) *yaml.Node {
	if document.Get("services") != nil {
		return nil
	}
	for name, n := range document.Entries() {
		if n.IsMap() && (n.Get("image") != nil || n.Get("build") != nil) {
			return name
		}
	}
	return nil
}

// addDefinition appends def to the definitions of the named service, and creates the service if it is new. A service
// has several definitions if several files define it, or if it extends another service. The definitions that def
// extends go before def.
//
// If def has the tag !override, it replaces the earlier definitions. If it has the tag !reset, the service is removed.
func (r *decoder) addDefinition(name *yaml.Node, def projectNode) {
	s := r.byName[name.Text()]
	if def.Tag() == "!reset" {
		delete(r.byName, name.Text())
		r.services = slices.DeleteFunc(r.services, func(other *service) bool { return other == s })
		return
	}
	if s == nil {
		s = &service{Service: topology.Service{Name: name.Text(), Pos: name.Pos()}}
		r.byName[s.Name] = s
		r.services = append(r.services, s)
	}
	if def.Tag() == "!override" {
		s.definitions = nil
	}
	s.definitions = append(s.definitions, r.withBases(def, 0)...) // the chain of "extends" starts at depth 0
}

// include adds the files in the "include" list of the project p. The list can be nil. It skips files that
// have already been added, and reports an error for files that cannot be read.
func (r *decoder) include(list *yaml.Node, p *project) {
	for _, item := range list.Items() {
		r.includeItem(item, p)
	}
}

// includeItem adds the files of one item in the "include" list of the project p. The item is a path, or a map with
// one or more paths. These files form one project, and the first of them determines its folder and variables.
func (r *decoder) includeItem(item *yaml.Node, p *project) {
	paths := item
	var folder, envFiles *yaml.Node
	if item.IsMap() {
		paths = item.Get("path")
		folder = item.Get("project_directory")
		envFiles = item.Get("env_file")
	}
	var base string // relative paths start from the folder of this file, which need not exist
	var values variables
	for _, n := range oneOrMany(paths) {
		f, found := r.openRequired(p, n)
		if !found || r.addedFiles[f.Name] {
			continue
		}
		r.addedFiles[f.Name] = true
		if isFirst := base == ""; isFirst {
			base = f.Name
			if folder != nil {
				parentFolder := filepath.ToSlash(filepath.Dir(p.file))
				base = path.Join(parentFolder, r.interpolate(p, folder), "compose.yaml")
			}
			values = r.includedVariables(p, base, envFiles)
		}
		r.addFile(f, base, values)
	}
}

// includedVariables returns the variables of a project that p includes. These are the variables of p,
// with defaults from envFiles. If envFiles is nil, the defaults come from the .env file next to the file
// base.
func (r *decoder) includedVariables(p *project, base string, envFiles *yaml.Node) variables {
	if envFiles == nil {
		return r.withDotEnv(base, p.values)
	}
	values := p.values
	for _, n := range oneOrMany(envFiles) {
		if f, found := r.openRequired(p, n); found {
			values = values.withDefaults(r.parseEnvFile(f, values))
		}
	}
	return values
}

// openRequired opens the file whose path is the value of n in the project p. If that fails, it reports
// an error and returns false.
func (r *decoder) openRequired(p *project, n *yaml.Node) (topology.File, bool) {
	name := r.interpolate(p, n)
	if name == "" {
		if !r.Failed { // after an error, every value is empty
			r.errorf(n.Pos(), "Write the name of a file, or set its variables in .env.", "This file name is empty.")
		}
		return topology.File{}, false
	}
	f, err := r.open(p.file, name)
	if err != nil {
		r.errorf(n.Pos(), resolveHelp, "Cannot read %.100q: %v.", name, err)
	}
	return f, err == nil
}

// withBases follows the chain of "extends" from the service definition def. It returns the definitions in that chain,
// with def last. depth is the length of the chain so far.
//
// It reports an error if a base is missing, if the chain is too long, or if the size limit of the import is exceeded.
// The result is then incomplete.
func (r *decoder) withBases(def projectNode, depth int) []projectNode {
	extends := def.Get("extends")
	if extends == nil {
		return []projectNode{def}
	}
	if withinLimit := r.chargeSize(bytesPerItem, extends.Pos()); !withinLimit {
		return []projectNode{def}
	}
	name := extends
	from := def.project
	if extends.IsMap() {
		name = extends.Get("service")
		if file := extends.Get("file"); file != nil {
			from = r.extendedProject(def.project, file)
		}
	}
	if from == nil || r.Failed {
		return nil
	}
	base := from.services.Get(r.interpolate(def.project, name))
	switch {
	case base == nil:
		r.errorf(extends.Pos(), "Correct the service name in `extends`.",
			"%s has no service %.60q to extend.", from.file, r.interpolate(def.project, name))
		return nil
	case depth > maxExtended:
		r.errorf(extends.Pos(), "Remove one `extends` from the chain.",
			"This service extends itself, or its chain of `extends` is longer than %d services.", maxExtended)
		return nil
	}
	return append(r.withBases(projectNode{Node: base, project: from}, depth+1), def)
}

// extendedProject loads the file that an "extends" entry in p refers to, without adding its services. Each file is
// parsed only once, and keeps the variables of the first project that extends it. It reports an error and returns nil
// if the file cannot be read.
func (r *decoder) extendedProject(p *project, file *yaml.Node) *project {
	f, found := r.openRequired(p, file)
	if !found {
		return nil
	}
	if r.extendedFiles[f.Name] == nil {
		other := &project{file: f.Name, values: p.values}
		for _, document := range r.Read(f.Name, f.Data) {
			other.services = document.Get("services")
		}
		r.extendedFiles[f.Name] = other
	}
	return r.extendedFiles[f.Name]
}

// oneOrMany returns the items of n if it is a list, n alone if it is any other value, and nil if it is missing.
func oneOrMany(n *yaml.Node) []*yaml.Node {
	switch {
	case n == nil:
		return nil
	case n.IsList():
		return n.Items()
	}
	return []*yaml.Node{n}
}

// entriesOf yields the entries of the map n, except those with the tag !reset. It yields none if n has that tag.
func entriesOf(n *yaml.Node) iter.Seq2[*yaml.Node, *yaml.Node] {
	return func(yield func(key, value *yaml.Node) bool) {
		if !n.IsMap() || n.Tag() == "!reset" {
			return
		}
		for key, value := range n.Entries() {
			if value.Tag() != "!reset" && !yield(key, value) {
				return
			}
		}
	}
}

// interpolate returns the text of the scalar n, with the variables of the project p substituted.
func (r *decoder) interpolate(p *project, n *yaml.Node) string {
	return r.expand(p.values, n.Text(), n.Pos())
}

// valuesAt returns the value at a path of keys in each definition of the service s that has one, starting with the
// earliest. A value with the tag !override discards the earlier ones, and the tag !reset also discards the value
// itself.
func (s *service) valuesAt(keys ...string) []projectNode {
	var list []projectNode
	for _, def := range s.definitions {
		n := def.Node
		for _, key := range keys {
			n = n.Get(key)
			switch n.Tag() {
			case "!override":
				list = nil
			case "!reset":
				list = nil
				n = nil
			}
		}
		if n != nil {
			list = append(list, projectNode{Node: n, project: def.project})
		}
	}
	return list
}

// lastValueAt returns the effective value at a path of keys in the service s. Several Compose files can define s, and
// the last definition that has a value wins. The boolean is false if none has one.
func (s *service) lastValueAt(keys ...string) (projectNode, bool) {
	list := s.valuesAt(keys...)
	if len(list) == 0 {
		return projectNode{}, false
	}
	return list[len(list)-1], true
}

// setting returns the text of the effective value at a path of keys in the service s, with its variables substituted.
// It returns "" if there is no such value.
func (r *decoder) setting(s *service, keys ...string) string {
	value, found := s.lastValueAt(keys...)
	if !found {
		return ""
	}
	return r.interpolate(value.project, value.Node)
}
