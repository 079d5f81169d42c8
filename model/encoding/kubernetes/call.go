package kubernetes

import (
	"cmp"
	"encoding/base64"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"nines/model"
	"nines/model/encoding/topology"
	"nines/model/encoding/yaml"
)

// An address is one that a setting names.
type address struct {
	topology.Address
	source string // the name of the setting
	at     model.Pos
	key    string // in its ConfigMap or Secret
}

// A config is a ConfigMap or a Secret.
type config struct {
	object
	values           map[string]string
	variables, lines []address // taken over into the environment, mounted as files
	users            int       // workloads that take over all of it
}

// config reads a ConfigMap or a Secret, nil if it is not in the files.
func (d *decoder) config(kind, name, namespace string) *config {
	o, found := d.find(kind, name, namespace)
	if !found || !d.spend(o.Pos(), len(d.known[reference{kind, name}])/100) {
		return nil
	}
	c := d.configs[o.order]
	if c != nil {
		return c
	}
	c = &config{object: o, values: map[string]string{}}
	d.configs[o.order] = c
	for _, part := range []string{"data", "stringData"} {
		for key, value := range o.Get(part).Entries() {
			text := value.Text()
			if kind == "Secret" && part == "data" {
				decoded, _ := base64.StdEncoding.DecodeString(text)
				text = string(decoded)
			}
			c.values[key.Text()] = text
			for _, a := range topology.Addresses(key.Text(), text) {
				c.variables = append(c.variables, address{a, key.Text(), value.Pos(), key.Text()})
			}
			for _, a := range topology.AddressesIn(text) {
				c.lines = append(c.lines, address{a, kind + " " + name, value.Pos(), key.Text()})
			}
		}
	}
	return c
}

// A use is that a container takes over all of a ConfigMap or Secret.
type use struct {
	*config
	addresses []address
}

// uses are those of a container.
func (d *decoder) uses(w *workload, container *yaml.Node) []use {
	var list []use
	add := func(n *yaml.Node, kind, key string, files bool) {
		c := d.config(kind, n.Get(key).Text(), w.namespace)
		switch {
		case c == nil:
		case !files:
			list = append(list, use{c, c.variables})
		case n.Get("items") == nil:
			list = append(list, use{c, c.lines})
		default: // some of its files
			keys := map[string]bool{}
			for _, item := range n.Get("items").Items() {
				keys[item.Get("key").Text()] = true
			}
			some := slices.DeleteFunc(slices.Clone(c.lines), func(a address) bool { return !keys[a.key] })
			list = append(list, use{c, some})
		}
	}
	for _, from := range container.Get("envFrom").Items() {
		add(from.Get("configMapRef"), "ConfigMap", "name", false)
		add(from.Get("secretRef"), "Secret", "name", false)
	}
	mounted := map[string]bool{}
	for _, mount := range container.Get("volumeMounts").Items() {
		mounted[mount.Get("name").Text()] = true
	}
	for _, volume := range w.pod.Get("volumes").Items() {
		if mounted[volume.Get("name").Text()] {
			add(volume.Get("configMap"), "ConfigMap", "name", true)
			add(volume.Get("secret"), "Secret", "secretName", true)
			for _, source := range volume.Get("projected", "sources").Items() {
				add(source.Get("configMap"), "ConfigMap", "name", true)
				add(source.Get("secret"), "Secret", "name", true)
			}
		}
	}
	return list
}

// containers are those that run while w answers, but for telemetry.
func (w *workload) containers() []*yaml.Node {
	var list []*yaml.Node
	for _, c := range w.pod.Get("containers").Items() {
		if c == w.main || !isSidecar(c) && topology.SoftwareOf("", c.Get("image").Text()).LeftOut == "" {
			list = append(list, c)
		}
	}
	for _, c := range w.pod.Get("initContainers").Items() {
		if c.Get("restartPolicy").Text() == "Always" {
			list = append(list, c)
		}
	}
	return list
}

// An unseen setting is a setting that probably names what is called, in a file that was not given.
type unseen struct {
	what string
	at   model.Pos
}

// reportUnseen tells of them in one sentence: Secrets are as a rule kept elsewhere.
func (d *decoder) reportUnseen() {
	if len(d.unseen) == 0 {
		return
	}
	subject := d.unseen[0].what + " comes"
	if len(d.unseen) > 1 {
		subject = fmt.Sprintf("%s and %d more come", d.unseen[0].what, len(d.unseen)-1)
	}
	d.Report(model.Warning, "W164", d.unseen[0].at,
		"Import the Secrets and ConfigMaps too, or add the dependencies to the model by hand.",
		"Dependencies may be missing: %s from a Secret or ConfigMap that is not in the files.", subject)
}

func (d *decoder) findCalls() {
	for _, w := range d.workloads {
		users := map[*config]bool{}
		for _, c := range w.containers() {
			for _, use := range d.uses(w, c) {
				if !users[use.config] {
					users[use.config] = true
					use.users++
				}
			}
		}
	}
	for _, w := range d.workloads {
		for _, c := range w.containers() {
			if !w.pool.leftOut && !d.Failed {
				d.readContainer(w, c)
			}
		}
	}
	d.readUnmounted()
}

var (
	variable = regexp.MustCompile(`\$\(([A-Za-z0-9_.-]+)\)`)
	cloudSQL = regexp.MustCompile(`(?:^|=)(?:[a-z0-9.-]+:)?[a-z0-9-]+:[a-z0-9-]+:([a-z0-9-]+)`) // project:region:instance
)

// readContainer finds calls in the environment and in the arguments of a container.
func (d *decoder) readContainer(w *workload, container *yaml.Node) {
	uses := d.uses(w, container)
	values := map[string]string{}
	expand := func(text string) string {
		length := len(text)
		return variable.ReplaceAllStringFunc(text, func(name string) string {
			name = name[2 : len(name)-1]
			value, set := values[name]
			for _, use := range uses {
				if !set {
					value, set = use.values[name]
				}
			}
			if service, is := strings.CutSuffix(name, "_SERVICE_HOST"); is && !set { // Kubernetes sets it
				value = strings.ToLower(strings.ReplaceAll(service, "_", "-"))
			}
			if length += len(value); length > 1000 {
				return ""
			}
			return value
		})
	}
	for _, v := range container.Get("env").Items() {
		name, value := v.Get("name").Text(), expand(v.Get("value").Text())
		for _, from := range [][2]string{{"configMapKeyRef", "ConfigMap"}, {"secretKeyRef", "Secret"}} {
			key := v.Get("valueFrom", from[0])
			if c := d.config(from[1], key.Get("name").Text(), w.namespace); c != nil {
				value = c.values[key.Get("key").Text()]
			} else if like := topology.Addresses(name, "any-host"); key != nil && len(like) > 0 && like[0].For == topology.Ask { // its name says that it has an address
				d.unseen = append(d.unseen, unseen{name + " of " + w.name, v.Pos()})
			}
		}
		values[name] = value
		for _, a := range topology.Addresses(name, value) {
			d.call(w, address{Address: a, source: name, at: v.Pos()}, "")
		}
	}
	flag := ""
	for _, argument := range slices.Concat(container.Get("command").Items(), container.Get("args").Items()) {
		text := expand(argument.Text())
		name, _, pair := strings.Cut(text, "=")
		if !strings.HasPrefix(text, "-") || strings.ContainsAny(name, " \n") {
			name = flag
		}
		for _, a := range topology.Addresses(flag, text) {
			a.Certain = false // it may be the name of anything
			d.call(w, address{Address: a, source: cmp.Or(name, "arguments"), at: argument.Pos()}, "")
		}
		if flag = ""; strings.HasPrefix(text, "-") && !pair {
			flag = name
		}
		if image := container.Get("image").Text(); strings.Contains(image, "cloud-sql-proxy") || strings.Contains(image, "gce-proxy") {
			if m := cloudSQL.FindStringSubmatch(text); m != nil {
				database := d.external(m[0], m[1], "Cloud SQL", "", argument.Pos())[0]
				d.add(w.pool, database.Name, topology.Call{Source: "Cloud SQL proxy", Pos: argument.Pos()})
			}
		}
	}
	for _, use := range uses {
		d.readConfig(w, use)
	}
}

// readUnmounted finds calls in ConfigMaps that nothing mounts and that have the names of workloads: programs may
// read theirs from the cluster, as Spring does.
func (d *decoder) readUnmounted() {
	for _, w := range d.workloads {
		if c := d.config("ConfigMap", w.name, w.namespace); c != nil && c.users == 0 && !w.pool.leftOut {
			for _, a := range append(slices.Clone(c.variables), c.lines...) {
				if a.Certain = false; a.For == topology.Ask {
					d.call(w, a, "found in ConfigMap "+c.name+", which has this workload's name but is not mounted")
				}
			}
		}
	}
}

// readConfig finds calls in a ConfigMap or Secret that w takes over as a whole. One that says where
// to find several services, and that many workloads share or that names w itself, is for all of them.
// If those are very many, they say nothing of w.
func (d *decoder) readConfig(w *workload, use use) {
	const many = 20
	if use.users > 2 && len(use.addresses) > many {
		d.Report(model.Warning, "W164", use.Pos(), "Add the dependencies by hand, or import them with `nines import traces`.",
			"Dependencies may be missing: the addresses in %s %s were ignored. It lists %d addresses for %d workloads, "+
				"and does not show which workload calls which.",
			use.kind, use.name, len(use.addresses), use.users)
		return
	}
	if !d.spend(use.Pos(), 10*len(use.addresses)) {
		return
	}
	others, itself := map[*pool]bool{}, false
	for _, a := range use.addresses {
		for _, p := range d.resolve(a.Host, w.namespace) {
			itself = itself || p == w.pool
			others[p] = p != w.pool
		}
	}
	doubt := ""
	if len(others) > 1 && (itself || use.users > 2) {
		doubt = fmt.Sprintf("found in %s %s, which %d workloads share", use.kind, use.name, use.users)
	}
	for _, a := range use.addresses {
		d.call(w, a, doubt)
	}
}

// call adds that w calls what is behind an address.
func (d *decoder) call(w *workload, a address, doubt string) {
	pools := d.resolve(a.Host, w.namespace)
	call := topology.Call{Source: a.source, Doubt: doubt, Pos: a.at, Group: a.Group}
	switch a.For {
	case topology.Watch:
		w.pool.watched++
		return
	case topology.Tell:
		call.Doubt = cmp.Or(doubt, "it may only receive telemetry")
	case topology.Mention:
		pools = slices.DeleteFunc(slices.Clone(pools), func(p *pool) bool { return !p.IsStore() })
		call.Doubt = cmp.Or(doubt, "a setting mentions its name, but not as an address")
	}
	if len(pools) > 1 {
		call.Doubt = cmp.Or(doubt, a.Host+" resolves to several services")
	}
	if pools == nil {
		host, namespace, _ := strings.Cut(a.Host, ".")
		for _, kind := range []string{"Deployment", "StatefulSet", "DaemonSet", "Rollout"} {
			namespace, _, _ := strings.Cut(namespace, ".")
			if o, found := d.find(kind, host, cmp.Or(namespace, w.namespace)); found && d.byOrder[o.order] != nil && pools == nil {
				pools, call.Doubt = []*pool{d.byOrder[o.order].pool}, "the address matches "+kind+" "+host+", but no Service"
			}
		}
	}
	for _, p := range pools {
		if !p.leftOut && p != w.pool {
			d.add(w.pool, p.Name, call)
		}
	}
	if pools != nil || !a.Certain {
		return
	}
	if software := a.Software(); software != "" {
		name, _, _ := strings.Cut(a.Host, ".")
		for _, p := range d.external(a.Host, name, software, topology.NotHere(topology.Kubernetes), a.at) {
			d.add(w.pool, p.Name, call)
		}
		return
	}
	name, _, _ := strings.Cut(a.Host, ".svc")
	if short, _, _ := strings.Cut(name, "."); short == "kubernetes" || topology.SoftwareOf(short, "").LeftOut != "" {
		return
	}
	if d.names[name] != nil { // in another namespace
		name += "." + cmp.Or(w.namespace, "default")
	}
	call.Doubt = "not defined in the files"
	d.add(w.pool, name, call)
}

// add adds a call, or what else is known of one that is there.
func (d *decoder) add(from *pool, to string, call topology.Call) {
	call.To = to
	if callee := d.names[to]; callee != nil {
		callee.called = true
	}
	if from.calls == nil {
		from.calls = map[string]int{}
	}
	if i, there := from.calls[to]; !there {
		from.calls[to] = len(from.Calls)
		from.Calls = append(from.Calls, call)
	} else if from.Calls[i].Doubt != "" && call.Doubt == "" {
		from.Calls[i] = call
	}
}
