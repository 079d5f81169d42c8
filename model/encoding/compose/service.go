package compose

import (
	"cmp"
	"errors"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"nines/model"
	"nines/model/encoding/topology"
	"nines/model/encoding/yaml"
)

// A service is a Compose service, with the facts that are needed to infer its calls.
type service struct {
	topology.Service
	layers      []layer // its definitions; later ones override earlier ones
	environment []variable
	configs     []configUse
	image       image               // the contents of its Dockerfile
	dependsOn   []startDependency   // the entries in depends_on
	startIndex  map[string]int      // the index in dependsOn, by name
	links       map[string]*service // the services in links, by the host name that only this service uses
	linked      []*service          // the same services, in file order
	network     *service            // the service whose network it shares, or nil
	route       variable            // the label or variable by which a proxy discovers it

	store     bool               // it is a data store
	proxy     bool               // it forwards requests
	pooler    bool               // it forwards requests to a data store
	agreement topology.Agreement // how the replicas of its software work together
	failsOver bool               // it is configured for automatic failover
	optional  bool               // its callers can do without it
	joined    bool               // it has been merged into another service as a replica
	leftOut   string             // why the model omits it, such as topology.Job; "" if requests may need it
	maybeJob  bool               // it is left out only because its name or command suggests a job

	calls   map[string]int  // the index in Calls, by the name of the callee
	routes  map[string]bool // the callees in its unshared configuration files, except load-balanced servers
	watched int             // the number of addresses that it only uses for health checks
}

// A startDependency is an entry in the depends_on list of a service.
type startDependency struct {
	name     string
	at       model.Pos
	optional bool // it has "required: false"
	shared   bool // other services have the same entry, through a YAML anchor or "extends"
}

// A layer is one file's definition of a service, or a value within it. Its project has the variables and the base
// path that apply to it. s.valuesAt returns the value at a path of keys from each layer of s that has one.
type layer struct {
	*yaml.Node
	*project
}

// findServices describes each service, and registers its host names and aliases. It sets leftOut for the services
// that no request needs: those with only inactive profiles, known tools such as monitoring, jobs, and those with 0
// replicas. If only the name, image or command suggests a job, it also sets maybeJob.
func (r *decoder) findServices() {
	jobs := r.readDependsOn()
	isActive := func(profile string) bool {
		return slices.Contains(r.profiles, profile) || slices.Contains(r.profiles, "*")
	}
	for _, s := range r.services {
		r.describe(s)
		profiles := r.settingList(s, "profiles")
		isKnownTool := s.leftOut != "" && s.leftOut != topology.Job // describe has set leftOut from the software
		switch {
		case len(profiles) > 0 && !slices.ContainsFunc(profiles, isActive):
			s.leftOut = "only runs with the profile " + profiles[0]
		case isKnownTool:
		// Keep that reason.
		case jobs[s.Name] || strings.HasSuffix(r.setting(s, "deploy", "mode"), "-job"):
			// Another service waits for s to finish, or its mode is "replicated-job" or "global-job".
			s.leftOut = topology.Job
		case s.Instances < 1:
			s.leftOut = "scaled to 0 replicas"
		case s.leftOut == topology.Job || r.runsMigrations(s):
			s.leftOut = topology.Job
			s.maybeJob = true
		}
		r.hosts[strings.ToLower(s.Name)] = []*service{s}
	}
	r.shareNetworks()
	for _, s := range r.services {
		r.addAliases(s)
	}
}

// readDependsOn fills in the dependsOn list of each service from all its layers. An entry is optional if it has
// "required: false", and shared if several services get it from the same place in a file. It returns the names of the
// jobs, which are the services that another one waits for with the condition service_completed_successfully. A layer
// is one file's definition of a service.
func (r *decoder) readDependsOn() (jobs map[string]bool) {
	jobs = map[string]bool{}
	users := map[model.Pos]int{}
	for _, s := range r.services {
		s.startIndex = map[string]int{}
		for _, on := range s.valuesAt("depends_on") {
			r.readDependsOnLayer(s, on, jobs)
		}
		for _, d := range s.dependsOn {
			users[d.at]++
		}
	}
	for _, s := range r.services {
		for i := range s.dependsOn {
			s.dependsOn[i].shared = users[s.dependsOn[i].at] > 1
		}
	}
	return jobs
}

// readDependsOnLayer adds the depends_on entries from one file's definition (layer) of the service to s. They are a
// list of names, or a map from names to options. It marks in jobs the services that must complete before s starts.
func (r *decoder) readDependsOnLayer(s *service, on layer, jobs map[string]bool) {
	if !on.IsMap() {
		for _, name := range on.Items() {
			s.setStartDependency(startDependency{name: name.Text(), at: name.Pos()})
		}
		return
	}
	for key, options := range on.Entries() {
		name := key.Text()
		if options.Tag() == "!reset" {
			if i, known := s.startIndex[name]; known {
				s.dependsOn[i] = startDependency{} // blank the entry, so that the other indexes stay valid
			}
			continue
		}
		optional := r.interpolate(on.project, options.Get("required")) == "false"
		s.setStartDependency(startDependency{name: name, at: key.Pos(), optional: optional})
		if !jobs[name] && options.Get("condition").Text() == "service_completed_successfully" {
			jobs[name] = true
		}
	}
}

// setStartDependency adds the entry d to the depends_on list of s. It replaces an earlier entry with the same name.
func (s *service) setStartDependency(d startDependency) {
	if i, known := s.startIndex[d.name]; known {
		s.dependsOn[i] = d
		return
	}
	s.startIndex[d.name] = len(s.dependsOn)
	s.dependsOn = append(s.dependsOn, d)
}

// startDependency returns the entry for the named service in the depends_on list of s. The boolean is false if there is
// none.
func (s *service) startDependency(name string) (startDependency, bool) {
	i, known := s.startIndex[name]
	if !known || s.dependsOn[i].name != name { // the names differ if !reset has blanked the entry
		return startDependency{}, false
	}
	return s.dependsOn[i], true
}

// migration matches a command line that ends in a database migration, such as "./migrate.sh" or "rails db:migrate".
// No other command may follow, because it could start a server. The pattern has these parts:
//
//   - the start of the text, a space, a slash or a colon
//   - "migrate", "migration" or "migrations", with an optional file extension
//   - any number of the arguments "up", "deploy" and "run", and of flags such as "--force"
//   - an optional closing quote
var migration = regexp.MustCompile(`(?i)(^|[\s/:])migrat(e|ions?)(\.\w+)?(\s+(up|deploy|run|--[\w=-]+))*["']?$`)

// runsMigrations reports whether s seems to only migrate a database and then exit. That is so if its command ends in
// a migration, such as "rails db:migrate", users cannot reach it, and its restart policy is neither "always" nor
// "unless-stopped".
func (r *decoder) runsMigrations(s *service) bool {
	commands := s.valuesAt("command")
	restart := r.setting(s, "restart")
	if commands == nil || s.Entry != "" || restart == "always" || restart == "unless-stopped" {
		return false
	}
	last := commands[len(commands)-1]
	var words []string
	for _, n := range oneOrMany(last.Node) {
		words = append(words, n.Text())
	}
	return migration.MatchString(strings.TrimSpace(strings.Join(words, " ")))
}

// shareNetworks handles "network_mode: service:NAME", with which a service uses the network of the service NAME, the
// owner. The ports that the owner publishes are meant for the services that use its network. These services therefore
// take over the owner's Entry, which says how users reach it.
func (r *decoder) shareNetworks() {
	entries := map[*service]string{}
	for _, s := range r.services {
		s.network = r.index[strings.TrimPrefix(r.setting(s, "network_mode"), "service:")]
		if s.network != nil {
			entries[s.network] = s.network.Entry
		}
	}
	for owner := range entries {
		owner.Entry = ""
	}
	for _, s := range r.services {
		s.Entry = cmp.Or(s.Entry, entries[s.network])
	}
}

// addAliases registers the additional host names of s in r.hosts, in lower case. It skips an alias that is the name
// of a service, or that 10 services already share. It also records the services that s links to in s.linked, and by
// their link names in s.links.
func (r *decoder) addAliases(s *service) {
	const maxPerHost = 10
	for _, host := range r.aliases(s) {
		host = strings.ToLower(host)
		// An alias cannot hide the name of a service, but several services can share an alias.
		named := r.hosts[host]
		isServiceName := r.index[host] != nil
		if !isServiceName && len(named) < maxPerHost && !slices.Contains(named, s) {
			r.hosts[host] = append(named, s)
		}
	}
	for _, link := range r.settingList(s, "links") {
		name, alias, _ := strings.Cut(link, ":")
		if to := r.index[name]; to != nil {
			s.links[strings.ToLower(cmp.Or(alias, name))] = to
			s.linked = append(s.linked, to)
		}
	}
}

// lowCriticality matches the OpenTelemetry resource attributes of a service that its callers can do without.
var lowCriticality = regexp.MustCompile(`(^|,)\s*service\.criticality=(medium|low)\s*(,|$)`)

// virtualHost is the variable by which nginx-proxy discovers a service.
const virtualHost = "VIRTUAL_HOST"

// describe sets the fields of s that do not depend on other services: its software, replica count (1 by default),
// restart policy, environment and configuration files. It reports an invalid replica count.
//
// A published port makes s an entry point for users, unless s is a data store. A low OpenTelemetry criticality makes
// s optional. If a Traefik label or VIRTUAL_HOST lets a proxy discover s, describe appends s to r.routed.
func (r *decoder) describe(s *service) {
	software := topology.SoftwareOf(s.Name, r.setting(s, "image"))
	s.Title = software.Title
	s.store = software.Store
	s.proxy = software.Proxy
	s.pooler = software.Pooler
	s.agreement = software.Agreement
	s.leftOut = software.LeftOut
	s.optional = software.Optional
	s.links = map[string]*service{}
	s.calls = map[string]int{}
	s.routes = map[string]bool{}

	text := cmp.Or(r.setting(s, "deploy", "replicas"), r.setting(s, "scale"), "1")
	count, err := strconv.ParseInt(text, 10, 32)
	if err != nil || count > topology.MaxInstances {
		r.errorf(s.Pos, "Correct `deploy.replicas` or `scale`.",
			"The replica count of %.60q must be a whole number up to %d, but it is %.40q.",
			s.Name, topology.MaxInstances, text)
	}
	s.Instances = int(count)
	if port := r.publishedPort(s); port != "" && !s.store {
		s.Entry = "port " + port
	}
	// Compose does not restart a container by default, but Docker Swarm does.
	byDefault := "no"
	if r.swarm != nil {
		byDefault = "any"
	}
	restart := cmp.Or(r.setting(s, "deploy", "restart_policy", "condition"), r.setting(s, "restart"), byDefault)
	s.StaysDown = restart == "no" || restart == "none"

	s.image = r.imageOf(s)
	s.environment = r.environment(s)
	// The name of the image or of a variable can show a failover tool, such as Patroni.
	namesFailoverTool := topology.Takeover().MatchString
	s.failsOver = namesFailoverTool(r.setting(s, "image")) ||
		slices.ContainsFunc(s.environment, func(v variable) bool { return namesFailoverTool(v.name) })
	if !s.store {
		s.configs = r.configsOf(s)
	}

	for _, v := range s.environment {
		switch v.name {
		case "OTEL_RESOURCE_ATTRIBUTES":
			s.optional = s.optional || lowCriticality.MatchString(v.value)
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

// settingList returns the texts under key in all definitions of the service s together. Several Compose files can
// define s, and each definition can have one value or a list.
func (r *decoder) settingList(s *service, key string) []string {
	var all []string
	for _, l := range s.valuesAt(key) {
		for _, n := range oneOrMany(l.Node) {
			all = append(all, r.interpolate(l.project, n))
		}
	}
	return all
}

// aliases returns the host names of s other than its service name: its container name, its hostname and
// its network aliases. Names that are not set are "".
func (r *decoder) aliases(s *service) []string {
	all := []string{r.setting(s, "container_name"), r.setting(s, "hostname")}
	for _, l := range s.valuesAt("networks") {
		if networks := l.Node; networks.IsMap() {
			for _, network := range entriesOf(networks) {
				for _, alias := range network.Get("aliases").Items() {
					all = append(all, r.interpolate(l.project, alias))
				}
			}
		}
	}
	return all
}

// publishedPort returns the first fixed port on the host that s is published on, or "" if there is none.
func (r *decoder) publishedPort(s *service) string {
	for _, l := range s.valuesAt("ports") {
		for _, n := range l.Items() {
			if n.IsMap() {
				if published := n.Get("published"); published != nil {
					return r.interpolate(l.project, published)
				}
				continue
			}
			text, _, _ := strings.Cut(r.interpolate(l.project, n), "/") // drop a protocol, such as "/tcp"
			parts := strings.Split(text, ":")                           // [address:][host port:]container port
			if len(parts) < 2 {
				continue
			}
			if published := parts[len(parts)-2]; published != "" {
				return published
			}
		}
	}
	return ""
}

// environment returns the environment variables of s. The "environment" section overrides the env_file
// entries, which override the Dockerfile.
func (r *decoder) environment(s *service) []variable {
	var list []variable
	index := map[string]int{}
	set := func(v variable) {
		if i, known := index[v.name]; known {
			list[i] = v
			return
		}
		index[v.name] = len(list)
		list = append(list, v)
	}
	for _, v := range s.image.environment {
		set(v)
	}
	for _, l := range s.valuesAt("env_file") {
		for _, n := range oneOrMany(l.Node) {
			for _, v := range r.readEnvFile(l.project, n) {
				// spend charges the variable to the size limit of the import. overhead is a fixed cost in bytes.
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

// pairs returns the names and values at a path of keys in all definitions (layers) of the service s. Each layer has a
// map, or a list of texts of the form NAME=value. A name without a value takes the value of the project's variable of
// that name. It returns nil if the size limit of the import is exceeded.
func (r *decoder) pairs(s *service, keys ...string) []variable {
	var list []variable
	for _, l := range s.valuesAt(keys...) {
		n := l.Node
		if !n.IsMap() {
			for _, item := range n.Items() {
				if !r.spend(overhead, item.Pos()) {
					return nil
				}
				name, value, given := strings.Cut(r.interpolate(l.project, item), "=")
				if !given {
					value = r.lookUp(l.values, name, item.Pos())
				}
				list = append(list, variable{name: name, value: value, at: item.Pos()})
			}
			continue
		}
		for name, item := range n.Entries() {
			if !r.spend(overhead, name.Pos()) {
				return nil
			}
			v := variable{name: name.Text(), at: name.Pos()}
			if item != nil { // the name has a value
				v.value = r.interpolate(l.project, item)
			} else {
				v.value = r.lookUp(l.values, v.name, v.at)
			}
			list = append(list, v)
		}
	}
	return list
}

// readEnvFile returns the variables in the file that the env_file entry n refers to. A missing .env is
// replaced by the environment files that were passed to Decode. Any other missing file gives a warning,
// unless it is optional and does not exist.
func (r *decoder) readEnvFile(p *project, n *yaml.Node) []variable {
	from := n
	if n.IsMap() {
		from = n.Get("path")
	}
	name := r.interpolate(p, from)
	f, err := r.open(p.file, name)
	if err != nil {
		if r.given != nil && path.Base(name) == ".env" { // r.given has the variables of the files passed to Decode
			return r.given
		}
		optional := !n.IsText() && n.Get("required").Text() == "false"
		harmless := optional && errors.Is(err, fs.ErrNotExist)
		if !harmless {
			r.Report(model.Warning, "W165", n.Pos(),
				"Create the file, or import the output of `docker compose config`.",
				"Dependencies may be missing, because %.100q cannot be read: %v.", name, err)
		}
		return nil
	}
	key := envFile{name: f.Name, raw: n.IsMap() && n.Get("format").Text() == "raw"}
	if list, known := r.envFiles[key]; known {
		return list
	}
	if key.raw {
		r.envFiles[key] = parseRawEnvFile(f)
	} else {
		r.envFiles[key] = r.parseEnvFile(f, p.values)
	}
	return r.envFiles[key]
}

// An envFile identifies an environment file and the format in which it is read.
type envFile struct {
	name string
	raw  bool
}
