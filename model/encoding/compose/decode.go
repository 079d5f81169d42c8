// Package compose reads what compose files tell of a system: which services there are, how many
// instances each has, and which calls which.
//
// Files are put together as compose does: several in their order, compose.override.yaml beside
// a single one, include, extends, env_file and the variables of .env, which files called like it
// replace. The environment of whoever runs this is not looked at. Whatever is written in another
// way can be read from `docker compose config`.
//
// # Calls
//
// Order of starting says nothing about who needs whom, addresses do. They are looked for in the
// environment, the command, the entrypoint, configuration files from beside the compose file, also in
// folders that are mounted, and in what a Dockerfile sets and copies, by the rule of
// topology.Addresses. Without one, a service is taken to call the stores that it
// waits for and what it has a link to. So is one that users reach, and of which no call is sure,
// or a proxy, with all that it waits for. These calls are marked as doubtful.
//
// Stores of the same software that name each other are replicas, and one service.
//
// The resource attribute service.criticality of OpenTelemetry says what others can do without:
// what is of medium or low criticality.
//
// # What compose does not do
//
// It notices no instance that hangs: health checks only decide when others start. And it starts
// again what has ended only where restart says so.
package compose

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"nines/model"
	"nines/model/encoding/topology"
	"nines/model/encoding/yaml"
)

type decoder struct {
	yaml.Reader
	title    string
	open     func(from, name string) (topology.File, error)
	folder   func(from, name string) []string
	read     map[string]bool       // files whose services run
	others   map[string]*project   // files whose services are extended
	files    map[string][]variable // that env_file names
	given    []variable            // of the files that replace .env; nil if there are none
	declared map[string]layer      // what the files call configs
	configs  map[string]*config    // by the names of their files
	services []*service
	index    map[string]*service   // by name
	hosts    map[string][]*service // by the names that others call them by
	outside  []*service            // that somebody else runs
	routed   []*service            // that a proxy learns of by their labels or variables
	profiles []string              // that are asked for
	expanded int                   // bytes of texts with their variables put in
	known    map[string]bool       // variables in unset
	unset    []string
	unsetAt  model.Pos
}

func (r *decoder) errorf(at model.Pos, help, format string, args ...any) {
	r.Report(model.Error, "E142", at, help, format, args...)
}

// An Opener reads what a file names.
type Opener interface {
	Open(from, name string) (topology.File, error)
	List(from, folder string) []string // the files in a folder and below it, as from would name them
}

// nothing is an Opener that opens nothing.
type nothing struct{}

func (nothing) Open(string, string) (topology.File, error) {
	return topology.File{}, errors.New("reading other files is disabled")
}

func (nothing) List(string, string) []string { return nil }

// once remembers what it has read: many services may name one file.
func once(open func(from, name string) (topology.File, error)) func(from, name string) (topology.File, error) {
	type link struct{ from, name string }
	files, errs := map[link]topology.File{}, map[link]error{}
	return func(from, name string) (topology.File, error) {
		to := link{from, name}
		if _, known := files[to]; !known {
			files[to], errs[to] = open(from, name)
		}
		return files[to], errs[to]
	}
}

// Decode reads the files of a project, and with an opener, unless it is nil, those that they name. The
// topology is nil if a diagnostic is an error.
func Decode(opener Opener, files ...topology.File) (*topology.Topology, []model.Diagnostic) {
	if opener == nil {
		opener = nothing{}
	}
	r := &decoder{open: once(opener.Open), folder: opener.List, read: map[string]bool{}, others: map[string]*project{}, files: map[string][]variable{},
		declared: map[string]layer{}, configs: map[string]*config{}, index: map[string]*service{}, hosts: map[string][]*service{}, known: map[string]bool{}}
	r.load(files)
	if len(r.services) == 0 && !r.Failed {
		r.errorf(model.Pos{File: files[0].Name}, "Import the file that has the `services:` section, usually compose.yaml.",
			"There is nothing to import: the files define no services.")
	}
	for _, step := range []func(){r.findServices, r.findCalls, r.findRoutes, r.joinReplicas, r.reportUnset} {
		if !r.Failed {
			step()
		}
	}
	if r.Failed {
		return nil, r.Diagnostics
	}
	t := &topology.Topology{Title: r.title, Platform: topology.Compose}
	for _, s := range r.services { // a page that shows whether the others are there
		called := func(other *service) bool { _, calls := other.calls[s.Name]; return calls }
		if s.watched > 1 && len(s.Calls) == 0 && s.leftOut == "" && !slices.ContainsFunc(r.services, called) {
			s.leftOut = topology.Operators
		}
	}
	for _, s := range slices.Concat(r.services, r.outside) {
		if s.leftOut != "" {
			t.LeftOut = append(t.LeftOut, topology.LeftOut{Name: s.Name, Why: s.leftOut})
		} else if !s.joined {
			s.Replicate(s.Name, s.agreement, s.takeover)
			t.Services = append(t.Services, s.Service)
		}
	}
	t.AdoptStores()
	return t, r.Diagnostics
}

// reportUnset tells of variables without a value.
func (r *decoder) reportUnset() {
	const most = 10
	names := strings.Join(r.unset[:min(len(r.unset), most)], ", ")
	switch {
	case len(r.unset) == 0:
		return
	case len(r.unset) > most:
		names += fmt.Sprintf(" and %d more", len(r.unset)-most)
	}
	r.Report(model.Warning, "W165", r.unsetAt, "Also import a file with the values: `nines import compose compose.yaml .env.example`.",
		"Dependencies may be missing: no value is set for %s.", names)
}
