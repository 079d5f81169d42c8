package compose

import (
	"cmp"
	"maps"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"nines/model"
	"nines/model/encoding/topology"
	"nines/model/encoding/yaml"
)

// A project is a file with what its texts refer to.
type project struct {
	file     string // beside it are the files that it names
	values   variables
	services *yaml.Node
}

// resolveHelp is the way out when a file that the project refers to cannot be read.
const resolveHelp = "Let Docker merge the files: `docker compose config | nines import compose -`."

const maxExtended = 50 // services that extend each other

// MainFiles are the names that compose looks for in a folder: the first of these.
var MainFiles = strings.Fields("compose.yaml compose.yml docker-compose.yaml docker-compose.yml")

var overrideFiles = strings.Fields("compose.override.yaml compose.override.yml docker-compose.override.yaml docker-compose.override.yml")

// isVariables says whether a file has variables by its name: .env, prod.env, .env.prod.
func isVariables(file string) bool {
	base := filepath.Base(file)
	return filepath.Ext(base) == ".env" || strings.HasPrefix(base, ".env.")
}

// load reads all files, those that compose looks for beside them, and what they include.
func (r *decoder) load(files []topology.File) {
	var composed []topology.File
	values := variables{}
	for _, f := range files {
		if !isVariables(f.Name) {
			composed = append(composed, f)
			continue
		}
		r.given = append(r.given, r.variablesIn(f, values)...)
		for _, v := range r.given {
			values[v.name] = v.value
		}
	}
	if len(composed) == 0 {
		r.errorf(model.Pos{}, "Add compose.yaml to the files to import.", "Only environment files were given, but no Compose file.")
		return
	}
	first := composed[0].Name
	if r.given == nil {
		values = r.beside(first, values)
	}
	if len(composed) == 1 && slices.Contains(MainFiles, filepath.Base(first)) {
		composed = append(composed, r.added(first, values)...)
	}
	r.profiles = strings.Split(values["COMPOSE_PROFILES"], ",")
	for _, f := range composed {
		r.read[f.Name] = true
	}
	for _, f := range composed {
		r.add(f, first, values)
	}
}

// added are the files that compose takes together with the main one: those that COMPOSE_FILE lists beside it, or
// the one that overrides it.
func (r *decoder) added(main string, values variables) []topology.File {
	var list []topology.File
	names := strings.Split(values["COMPOSE_FILE"], cmp.Or(values["COMPOSE_PATH_SEPARATOR"], ":"))
	if slices.ContainsFunc(names, func(name string) bool { return path.Clean(name) == filepath.Base(main) }) {
		for _, name := range names {
			if path.Clean(name) == filepath.Base(main) {
				continue
			}
			f, err := r.open(main, name)
			if err != nil {
				r.errorf(model.Pos{File: main}, resolveHelp, "Cannot read %.100q, which is listed in COMPOSE_FILE: %v.", name, err)
				return nil
			}
			list = append(list, f)
		}
		return list
	}
	for _, name := range overrideFiles {
		if f, err := r.open(main, name); err == nil {
			return []topology.File{f}
		}
	}
	return nil
}

// beside are the variables of the file .env beside another, below those that are known.
func (r *decoder) beside(file string, known variables) variables {
	f, err := r.open(file, ".env")
	if err != nil {
		return known
	}
	return known.over(r.variablesIn(f, known))
}

// over are some variables with others below them.
func (known variables) over(list []variable) variables {
	values := variables{}
	for _, v := range list {
		values[v.name] = v.value
	}
	maps.Copy(values, known)
	return values
}

// add reads a file over what is there already. The files that it names are beside base.
func (r *decoder) add(f topology.File, base string, values variables) {
	for _, document := range r.Read(f.Name, f.Data) {
		if document.Get("kind") != nil && document.Get("apiVersion") != nil {
			r.errorf(document.Pos(), "Use `nines import kubernetes`.", "This is a Kubernetes manifest, not a Compose file.")
			return
		}
		if document.Get("services") == nil {
			for name, n := range document.Entries() {
				if n.IsMap() && (n.Get("image") != nil || n.Get("build") != nil) {
					r.errorf(name.Pos(), "Move the services under a top-level `services:` key.",
						"This file uses version 1 of the Compose format, which is no longer supported.")
					return
				}
			}
		}
		p := &project{file: base, values: values, services: document.Get("services")}
		if title := document.Get("name"); title != nil {
			r.title = r.text(p, title)
		}
		for name, n := range document.Get("configs").Entries() {
			r.declared[name.Text()] = layer{n, p}
		}
		r.include(document.Get("include"), p)
		for name, n := range p.services.Entries() {
			s := r.index[name.Text()]
			if s == nil {
				s = &service{Service: topology.Service{Name: name.Text(), Pos: name.Pos()}}
				r.index[s.Name] = s
				r.services = append(r.services, s)
			}
			s.layers = append(s.layers, r.extended(layer{n, p}, 0)...)
		}
	}
}

// include reads files with their own variables and files beside them.
func (r *decoder) include(list *yaml.Node, p *project) {
	if list == nil {
		return
	}
	for _, item := range list.Items() {
		paths, folder, env := item, (*yaml.Node)(nil), (*yaml.Node)(nil)
		if item.IsMap() {
			paths, folder, env = item.Get("path"), item.Get("project_directory"), item.Get("env_file")
		}
		base, values := "", p.values
		for _, n := range each(paths) {
			f, found := r.named(p, n)
			if !found || r.read[f.Name] {
				continue
			}
			r.read[f.Name] = true
			if base == "" {
				base = f.Name
				if folder != nil {
					base = path.Join(filepath.ToSlash(filepath.Dir(p.file)), r.text(p, folder), "compose.yaml")
				}
				if env == nil {
					values = r.beside(base, values)
				}
				for _, n := range each(env) {
					if f, found := r.named(p, n); found {
						values = values.over(r.variablesIn(f, values))
					}
				}
			}
			r.add(f, base, values)
		}
	}
}

// named opens the file that a text names. All that it says would be missing.
func (r *decoder) named(p *project, n *yaml.Node) (topology.File, bool) {
	name := r.text(p, n)
	f, err := r.open(p.file, name)
	if err != nil {
		r.errorf(n.Pos(), resolveHelp, "Cannot read %.100q: %v.", name, err)
	}
	return f, err == nil
}

// extended is a layer above those of the service that it extends.
func (r *decoder) extended(l layer, depth int) []layer {
	extends := l.Get("extends")
	if extends == nil || !r.spend(overhead, extends.Pos()) {
		return []layer{l}
	}
	name, from := extends, l.project
	if extends.IsMap() {
		name = extends.Get("service")
		if file := extends.Get("file"); file != nil {
			from = r.other(l.project, file)
		}
	}
	if from == nil || r.Failed {
		return nil
	}
	base := from.services.Get(r.text(l.project, name))
	switch {
	case base == nil:
		r.errorf(extends.Pos(), "Correct the service name in `extends`.", "%s has no service %.60q to extend.", from.file, r.text(l.project, name))
		return nil
	case depth > maxExtended:
		r.errorf(extends.Pos(), "Remove one `extends` from the chain.",
			"This service extends itself, or its chain of `extends` is longer than %d services.", maxExtended)
		return nil
	}
	return append(r.extended(layer{base, from}, depth+1), l)
}

// other is a file whose services are extended, and not run.
func (r *decoder) other(p *project, file *yaml.Node) *project {
	f, found := r.named(p, file)
	if !found {
		return nil
	}
	if r.others[f.Name] == nil {
		other := &project{file: f.Name, values: p.values}
		for _, document := range r.Read(f.Name, f.Data) {
			other.services = document.Get("services")
		}
		r.others[f.Name] = other
	}
	return r.others[f.Name]
}

// each lists what may be one value or a list of them.
func each(n *yaml.Node) []*yaml.Node {
	switch {
	case n == nil:
		return nil
	case n.IsList():
		return n.Items()
	}
	return []*yaml.Node{n}
}

// text is n with the values of its variables.
func (r *decoder) text(p *project, n *yaml.Node) string { return r.expand(p.values, n.Text(), n.Pos()) }

// values are what the layers of a service have at a path, those before first. A later layer may
// take back what is before it (!reset), or replace it (!override).
func (s *service) values(keys ...string) []layer {
	var list []layer
	for _, l := range s.layers {
		n, reset := l.Node, false
		for _, key := range keys {
			if n = n.Get(key); n.Tag() == "!reset" || n.Tag() == "!override" {
				list, reset = nil, reset || n.Tag() == "!reset"
			}
			if reset {
				break
			}
		}
		if n != nil && !reset {
			list = append(list, layer{n, l.project})
		}
	}
	return list
}

// last is the text that the last layer has of those that have one, else "".
func (r *decoder) last(s *service, keys ...string) string {
	if list := s.values(keys...); list != nil {
		last := list[len(list)-1]
		return r.text(last.project, last.Node)
	}
	return ""
}
