package compose

import (
	"cmp"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"nines/model"
	"nines/model/encoding/topology"
	"nines/model/encoding/yaml"
)

// A service is what the files say of it. Those of a later layer go before those of an earlier.
type service struct {
	topology.Service
	layers      []layer
	environment []variable
	configs     []use
	waits       []string            // services that have to be there when it starts
	links       map[string]*service // by the names that it alone calls them by
	linked      []*service          // in the order of the file
	route       variable            // the label or variable by which a proxy knows it
	calls       map[string]int      // where they are in Calls, by the service that is called
	store       bool                // others ask it for its data
	agreement   topology.Agreement  // of stores like it
	takeover    bool                // one of them takes over from another
	joined      bool                // it is an instance of another one
	proxy       bool                // it hands requests on
	pooler      bool                // it hands them on to a store
	watched     int                 // addresses that it only looks at
	routes      map[string]bool     // of a proxy: the services that its own settings tell apart
	optional    bool                // others can do without
	network     *service            // whose network it has; nil for its own
	image       image               // that it builds
	leftOut     string              // why no request needs it; "" if one may
}

type layer struct {
	*yaml.Node
	*project
}

// findServices reads what each service says of itself, and which of them no request needs.
func (r *decoder) findServices() {
	jobs := map[string]bool{} // others wait until they have ended
	for _, s := range r.services {
		for _, on := range s.values("depends_on") {
			if !on.IsMap() {
				for _, name := range on.Items() {
					s.waits = append(s.waits, name.Text())
				}
				continue
			}
			for name, how := range on.Entries() {
				s.waits = append(s.waits, name.Text())
				jobs[name.Text()] = jobs[name.Text()] || how.Get("condition").Text() == "service_completed_successfully"
			}
		}
	}
	for _, s := range r.services {
		r.describe(s)
		profiles := r.list(s, "profiles")
		asked := func(profile string) bool {
			return slices.Contains(r.profiles, profile) || slices.Contains(r.profiles, "*")
		}
		switch {
		case len(profiles) > 0 && !slices.ContainsFunc(profiles, asked):
			s.leftOut = "only runs with the profile " + profiles[0]
		case s.leftOut != "":
		case jobs[s.Name] || strings.HasSuffix(r.last(s, "deploy", "mode"), "-job"):
			s.leftOut = topology.Job
		case s.Instances < 1:
			s.leftOut = "scaled to 0 replicas"
		}
		r.hosts[strings.ToLower(s.Name)] = []*service{s}
	}
	entries := map[*service]string{} // what is published for a network that others share is theirs
	for _, s := range r.services {
		if s.network = r.index[strings.TrimPrefix(r.last(s, "network_mode"), "service:")]; s.network != nil {
			entries[s.network] = s.network.Entry
		}
	}
	for owner := range entries {
		owner.Entry = ""
	}
	for _, s := range r.services {
		s.Entry = cmp.Or(s.Entry, entries[s.network])
	}
	const most = 10 // services of one name
	for _, s := range r.services {
		for _, host := range r.names(s) {
			host = strings.ToLower(host)
			if named := r.hosts[host]; r.index[host] == nil && len(named) < most && !slices.Contains(named, s) {
				r.hosts[host] = append(named, s)
			}
		}
		for _, link := range r.list(s, "links") {
			name, alias, _ := strings.Cut(link, ":")
			if to := r.index[name]; to != nil {
				s.links[strings.ToLower(cmp.Or(alias, name))] = to
				s.linked = append(s.linked, to)
			}
		}
	}
}

// criticality is what a service has that others can do without.
var criticality = regexp.MustCompile(`(^|,)\s*service\.criticality=(medium|low)\s*(,|$)`)

const virtualHost = "VIRTUAL_HOST" // of what nginx-proxy hands on to a service

// describe reads what a service says of itself alone.
func (r *decoder) describe(s *service) {
	software := topology.SoftwareOf(s.Name, r.last(s, "image"))
	s.Title, s.store, s.proxy, s.leftOut = software.Title, software.Store, software.Proxy, software.LeftOut
	s.pooler = software.Pooler
	s.agreement = software.Agreement
	s.links, s.calls, s.routes = map[string]*service{}, map[string]int{}, map[string]bool{}
	text := cmp.Or(r.last(s, "deploy", "replicas"), r.last(s, "scale"), "1")
	count, err := strconv.ParseInt(text, 10, 32)
	if err != nil || count > topology.MaxInstances {
		r.errorf(s.Pos, "Correct `deploy.replicas` or `scale`.",
			"The replica count of %.60q must be a whole number up to %d, but it is %.40q.", s.Name, topology.MaxInstances, text)
	}
	s.Instances = int(count)
	if port := r.port(s); port != "" && !s.store {
		s.Entry = "port " + port
	}
	restart := cmp.Or(r.last(s, "deploy", "restart_policy", "condition"), r.last(s, "restart"), "no")
	s.StaysDown = restart == "no" || restart == "none"
	s.image = r.imageOf(s)
	s.environment = r.environment(s)
	s.takeover = topology.Takeover().MatchString(r.last(s, "image")) ||
		slices.ContainsFunc(s.environment, func(v variable) bool { return topology.Takeover().MatchString(v.name) })
	if !s.store {
		s.configs = r.configsOf(s)
	}
	for _, v := range s.environment {
		switch v.name {
		case "OTEL_RESOURCE_ATTRIBUTES":
			s.optional = criticality.MatchString(v.value)
		case virtualHost:
			s.route = v
		}
	}
	for _, label := range slices.Concat(r.pairs(s, "labels"), r.pairs(s, "deploy", "labels")) {
		if strings.HasPrefix(label.name, "traefik.") && label.value != "false" {
			s.route = label
		}
	}
	if s.route.name != "" {
		r.routed = append(r.routed, s)
	}
}

// list has the texts of all layers.
func (r *decoder) list(s *service, key string) []string {
	var all []string
	for _, l := range s.values(key) {
		for _, n := range each(l.Node) {
			all = append(all, r.text(l.project, n))
		}
	}
	return all
}

// names are those that others call s by, beside its own.
func (r *decoder) names(s *service) []string {
	all := []string{r.last(s, "container_name"), r.last(s, "hostname")}
	for _, l := range s.values("networks") {
		if networks := l.Node; networks.IsMap() {
			for _, network := range networks.Entries() {
				for _, alias := range network.Get("aliases").Items() {
					all = append(all, r.text(l.project, alias))
				}
			}
		}
	}
	return all
}

// port is the first that users reach s at: one of the host that the file chooses.
func (r *decoder) port(s *service) string {
	for _, l := range s.values("ports") {
		for _, n := range l.Items() {
			if n.IsMap() {
				if published := n.Get("published"); published != nil {
					return r.text(l.project, published)
				}
				continue
			}
			text, _, _ := strings.Cut(r.text(l.project, n), "/")
			parts := strings.Split(text, ":") // of the host, of the container; before them may be an address
			if published := parts[max(0, len(parts)-2)]; len(parts) > 1 && published != "" {
				return published
			}
		}
	}
	return ""
}

// environment are the variables of the containers, those of files first.
func (r *decoder) environment(s *service) []variable {
	var list []variable
	index := map[string]int{}
	set := func(v variable) {
		i, known := index[v.name]
		if !known {
			i = len(list)
			index[v.name] = i
			list = append(list, v)
		}
		list[i] = v
	}
	for _, v := range s.image.environment {
		set(v)
	}
	for _, l := range s.values("env_file") {
		for _, n := range each(l.Node) {
			for _, v := range r.variablesOf(l.project, n) {
				if r.spend(len(v.value)+overhead, v.at) {
					set(v)
				}
			}
		}
	}
	for _, v := range r.pairs(s, "environment") {
		set(v)
	}
	return slices.DeleteFunc(list, func(v variable) bool { return v.name == "" })
}

// pairs are names with values: in a map, or in a list of texts NAME=value. Without a value it is
// that of a variable.
func (r *decoder) pairs(s *service, keys ...string) []variable {
	var list []variable
	for _, l := range s.values(keys...) {
		n := l.Node
		if !n.IsMap() {
			for _, item := range n.Items() {
				if !r.spend(overhead, item.Pos()) {
					return nil
				}
				name, value, given := strings.Cut(r.text(l.project, item), "=")
				if !given {
					value = r.value(l.values, name, item.Pos())
				}
				list = append(list, variable{name, value, item.Pos()})
			}
			continue
		}
		for name, item := range n.Entries() {
			if !r.spend(overhead, name.Pos()) {
				return nil
			}
			v := variable{name.Text(), "", name.Pos()}
			if item != nil {
				v.value = r.text(l.project, item)
			} else {
				v.value = r.value(l.values, v.name, v.at)
			}
			list = append(list, v)
		}
	}
	return list
}

// variablesOf reads what env_file names.
func (r *decoder) variablesOf(p *project, n *yaml.Node) []variable {
	from := n
	if n.IsMap() {
		from = n.Get("path")
	}
	name := r.text(p, from)
	f, err := r.open(p.file, name)
	if err != nil {
		if r.given != nil && path.Base(name) == ".env" {
			return r.given
		} else if n.IsText() || n.Get("required").Text() != "false" {
			r.Report(model.Warning, "W165", n.Pos(), "Create the file, or import the output of `docker compose config`.",
				"Dependencies may be missing, because %.100q cannot be read: %v.", name, err)
		}
		return nil
	}
	if _, known := r.files[f.Name]; !known {
		r.files[f.Name] = r.variablesIn(f, p.values)
	}
	return r.files[f.Name]
}
