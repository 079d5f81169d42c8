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
//
// Several files can define the same service, and a service can extend another. Each of these definitions is a layer
// of the service, and later layers override earlier ones. The type layer pairs a YAML value with its project.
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
		// r.given collects the variables of all environment files among files, in order. It stays nil if they set no
		// variable. Copying it to values in that order lets later files override earlier ones.
		r.given = append(r.given, r.parseEnvFile(f, values)...)
		for _, v := range r.given {
			values[v.name] = v.value
		}
	}
	if len(composeFiles) == 0 {
		r.errorf(model.Pos{}, "Add compose.yaml to the files to import.",
			"Only environment files were given, but no Compose file.")
		return
	}
	first := composeFiles[0].Name
	if r.given == nil { // no environment file set a variable, so fall back to .env
		values = r.withDotEnv(first, values)
	}
	if len(composeFiles) == 1 && slices.Contains(MainFiles, filepath.Base(first)) {
		composeFiles = append(composeFiles, r.companionFiles(first, values)...)
	}
	r.profiles = strings.Split(values["COMPOSE_PROFILES"], ",")
	// Mark all these files as read first, so that an "include" does not add one of them again.
	for _, f := range composeFiles {
		r.read[f.Name] = true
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

// withDefaults returns a new map with the known variables, and with those in list that are not known.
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
			r.declared[name.Text()] = layer{Node: n, project: p}
		}
		for _, network := range entriesOf(document.Get("networks")) {
			if network.IsMap() && network.Get("driver").Text() == "overlay" {
				r.swarm = network.Get("driver")
			}
		}
		r.include(document.Get("include"), p)
		for name, n := range p.services.Entries() {
			r.addDefinition(name, layer{Node: n, project: p})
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

// addDefinition appends l, one file's definition of the named service, to the service's list of definitions (layers).
// Any definitions that l extends go before it. It creates the service if it is new. If l has the tag !override, the
// service loses its earlier layers. If l has the tag !reset, the service is removed.
func (r *decoder) addDefinition(name *yaml.Node, l layer) {
	s := r.index[name.Text()]
	if l.Tag() == "!reset" {
		delete(r.index, name.Text())
		r.services = slices.DeleteFunc(r.services, func(other *service) bool { return other == s })
		return
	}
	if s == nil {
		s = &service{Service: topology.Service{Name: name.Text(), Pos: name.Pos()}}
		r.index[s.Name] = s
		r.services = append(r.services, s)
	}
	if l.Tag() == "!override" {
		s.layers = nil
	}
	s.layers = append(s.layers, r.withBases(l, 0)...) // the chain of "extends" starts at depth 0
}

// include adds the files in the "include" list of the project p. The list can be nil. It skips files that
// have already been added, and reports an error for files that cannot be read.
func (r *decoder) include(list *yaml.Node, p *project) {
	for _, item := range list.Items() {
		paths := item
		var folder, envFiles *yaml.Node
		if item.IsMap() {
			paths = item.Get("path")
			folder = item.Get("project_directory")
			envFiles = item.Get("env_file")
		}
		// The files of one item form a project. The first of them determines its folder and variables.
		var base string
		var values variables
		for _, n := range oneOrMany(paths) {
			f, found := r.openRequired(p, n)
			if !found || r.read[f.Name] {
				continue
			}
			r.read[f.Name] = true
			if base == "" {
				base = f.Name
				if folder != nil {
					// Only the folder of base matters, so this file need not exist.
					base = path.Join(filepath.ToSlash(filepath.Dir(p.file)), r.interpolate(p, folder), "compose.yaml")
				}
				values = r.includedVariables(p, base, envFiles)
			}
			r.addFile(f, base, values)
		}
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

// withBases returns the layers of the services that l extends, directly or indirectly, followed by l itself. The depth
// is the length of the chain so far. It reports an error if a base is missing or the chain is too long, and the result
// is then incomplete. A layer is one file's definition of a service.
func (r *decoder) withBases(l layer, depth int) []layer {
	extends := l.Get("extends")
	if extends == nil {
		return []layer{l}
	}
	// The expanded input may not exceed maxExpanded bytes. Each "extends" counts as a fixed number of bytes (overhead).
	// Past the limit, spend has recorded an error, so stop following the chain and return l without its bases.
	if withinLimit := r.spend(overhead, extends.Pos()); !withinLimit {
		return []layer{l}
	}
	name := extends
	from := l.project
	if extends.IsMap() {
		name = extends.Get("service")
		if file := extends.Get("file"); file != nil {
			from = r.extendedProject(l.project, file)
		}
	}
	if from == nil || r.Failed {
		return nil
	}
	base := from.services.Get(r.interpolate(l.project, name))
	switch {
	case base == nil:
		r.errorf(extends.Pos(), "Correct the service name in `extends`.",
			"%s has no service %.60q to extend.", from.file, r.interpolate(l.project, name))
		return nil
	case depth > maxExtended:
		r.errorf(extends.Pos(), "Remove one `extends` from the chain.",
			"This service extends itself, or its chain of `extends` is longer than %d services.", maxExtended)
		return nil
	}
	return append(r.withBases(layer{Node: base, project: from}, depth+1), l)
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

// valuesAt returns the value at a path of keys in each definition (layer) of the service s that has one, starting with
// the earliest. A value with the tag !override discards the earlier ones, and the tag !reset also discards the value
// itself.
func (s *service) valuesAt(keys ...string) []layer {
	var list []layer
	for _, l := range s.layers {
		n := l.Node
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
			list = append(list, layer{Node: n, project: l.project})
		}
	}
	return list
}

// setting returns the effective text at a path of keys in the service s. Several Compose files can define s, and the
// last definition that has a value wins. It returns "" if none has one.
func (r *decoder) setting(s *service, keys ...string) string {
	if list := s.valuesAt(keys...); list != nil {
		last := list[len(list)-1]
		return r.interpolate(last.project, last.Node)
	}
	return ""
}
