package kubernetes

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"nines/model/encoding/internal/kraft"
	"nines/model/encoding/topology"
	"nines/model/encoding/yaml"
)

// partitionOf returns the replication settings of a workload that runs Kafka.
func (d *decoder) partitionOf(w *workload) *topology.Partition {
	p := &topology.Partition{}
	for _, setting := range d.settingsOf(w, w.main) {
		p.Read(setting)
	}
	return p
}

// settingsOf returns the settings of a container in texts such as "NAME=value". Later ones override earlier ones.
func (d *decoder) settingsOf(w *workload, container *yaml.Node) (settings []string) {
	env := environment{values: map[string]string{}, configs: d.configsOf(w, container)}
	for _, volume := range w.podSpec.Get("volumes").Items() { // an init container may pass these on
		env.configs = append(env.configs, d.mountedConfig(w, "ConfigMap", volume.Get("configMap"), "name")...)
	}
	for _, use := range env.configs {
		for _, key := range slices.Sorted(maps.Keys(use.values)) {
			settings = append(settings, key+"="+use.values[key])
		}
	}
	for _, entry := range container.Get("env").Items() {
		name := entry.Get("name").Text()
		env.values[name], _ = d.valueOf(w, entry, env)
		settings = append(settings, name+"="+env.values[name])
	}
	for _, argument := range slices.Concat(container.Get("command").Items(), container.Get("args").Items()) {
		settings = append(settings, env.expand(argument.Text()))
	}
	return settings
}

// strimziPartition returns the replication settings of a Strimzi cluster with a number of brokers. If the files have
// topics for it, the topic with the fewest spare replicas counts, and among those the one that needs the most.
func (d *decoder) strimziPartition(kafka object, brokers int) *topology.Partition {
	spec := tryGet(kafka.Node, "spec", "kafka")
	defaults := topology.Partition{HasRacks: tryGet(spec, "rack") != nil}
	readKafkaConfig(&defaults, tryGet(spec, "config"))
	if combined, dedicated, _ := d.strimziControllers(kafka); combined > 0 {
		defaults.Controllers = combined + dedicated
	}
	weakest := &defaults
	fewest, most := brokers, 0 // its spare replicas, and all of them
	for _, o := range d.objectsOf("KafkaTopic") {
		if strimziCluster(o) != kafka.name || !namespacesMatch(o.namespace, kafka.namespace) {
			continue
		}
		topic := defaults
		topic.Topic = o.name
		if replicas := tryGet(o.Node, "spec", "replicas"); replicas.IsText() {
			topic.Read("default.replication.factor=" + replicas.Text())
		}
		readKafkaConfig(&topic, tryGet(o.Node, "spec", "config"))
		needed, replicas := topic.Size(brokers)
		if cmp.Or(replicas-needed-fewest, most-replicas) < 0 {
			most = replicas
			weakest = &topic
			fewest = replicas - needed
		}
	}
	return weakest
}

// strimziControllers counts the controllers of a Strimzi cluster that are brokers too, and the dedicated ones. It also
// returns the node pools of the latter.
func (d *decoder) strimziControllers(kafka object) (combined, dedicated int, pools []object) {
	for _, o := range d.objectsOf("KafkaNodePool") {
		roles := tryGet(o.Node, "spec", "roles").Items()
		has := func(role string) bool {
			return slices.ContainsFunc(roles, func(n *yaml.Node) bool { return n.Text() == role })
		}
		if strimziCluster(o) == kafka.name && o.namespace == kafka.namespace && has("controller") {
			replicas := tryGet(o.Node, "spec", "replicas").Int(1)
			if has("broker") {
				combined += replicas
			} else if replicas > 0 {
				dedicated += replicas
				pools = append(pools, o)
			}
		}
	}
	return combined, dedicated, pools
}

// addStrimziControllers adds a pool for the quorum of a cluster that has dedicated controllers, and returns it or nil.
func (d *decoder) addStrimziControllers(kafka object, brokers *pool) *pool {
	_, controllers, dedicated := d.strimziControllers(kafka)
	if dedicated == nil {
		return nil
	}
	p := &pool{namespace: brokers.namespace, fileOrder: brokers.fileOrder}
	p.Service = topology.Service{
		Title:     topology.Kafka,
		Pos:       dedicated[0].Pos(),
		Instances: controllers,
		Detect:    brokers.Detect,
		Stateful:  true,
		Zonal:     true,
		Node:      brokers.Node,
	}
	p.Replicate("", topology.Majority, true)
	if controllers > 1 && p.Node == "" {
		p.Spread = topology.OverZones
		for _, o := range dedicated { // The template of a node pool replaces that of its cluster.
			rules := cmp.Or(tryGet(o.Node, "spec", "template"), tryGet(kafka.Node, "spec", "kafka"))
			p.Spread = min(p.Spread, widestSpreadIn(rules, controllers))
		}
	}
	d.assignName(p, brokers.Name+"-controllers")
	d.pools = append(d.pools, p)
	return p
}

// kafkaRole returns the role of w, or the zero value if it does not run Kafka.
func (d *decoder) kafkaRole(w *workload) (server kraft.Server) {
	if w.software.Title == topology.Kafka {
		server.Read(strings.Join(d.settingsOf(w, w.main), "\n"))
	}
	return server
}

// withBrokers adds to dedicated controllers the workloads that share their Services, so that the controllers do not take
// the name of the brokers.
func (d *decoder) withBrokers(workloads []*workload, services []string) []*workload {
	if !d.kafkaRole(workloads[0]).IsDedicated() {
		return workloads
	}
	for _, name := range services {
		for _, s := range d.services[name] {
			if slices.Contains(s.workloads, workloads[0]) {
				workloads = slices.Concat(workloads, s.workloads)
			}
		}
	}
	return workloads
}

// connectControllers makes the brokers of Kafka need their dedicated controllers. Brokers that have no address of a
// controller get the only ones in their namespace.
func (d *decoder) connectControllers() {
	for _, resource := range d.operatedResources {
		if brokers := resource.pools[0]; brokers.Partition != nil {
			if quorum := d.addStrimziControllers(resource.object, brokers); quorum != nil {
				d.addCall(brokers, quorum.Name, topology.Call{Source: "KafkaNodePool", Pos: quorum.Pos})
			}
		}
	}
	quorums := map[string][]*pool{} // by namespace
	var brokers []*pool
	for _, w := range d.workloads {
		if role := d.kafkaRole(w); role.IsDedicated() && w == w.pool.workloads[0] {
			quorums[w.namespace] = append(quorums[w.namespace], w.pool)
		} else if role.IsBroker && !role.IsController {
			brokers = append(brokers, w.pool)
		}
	}
	for _, p := range brokers {
		if found := quorums[p.namespace]; len(found) == 1 && len(p.Calls) == 0 {
			call := topology.Call{Source: "process.roles", Doubt: "no other controllers are in its namespace", Pos: p.Pos}
			d.addCall(p, found[0].Name, call)
		}
	}
}

// readKafkaConfig applies a map of Kafka's properties to p.
func readKafkaConfig(p *topology.Partition, config *yaml.Node) {
	if !config.IsMap() {
		return
	}
	for key, value := range config.Entries() {
		if value.IsText() {
			p.Read(key.Text() + "=" + value.Text())
		}
	}
}

// strimziCluster returns the name of the Kafka cluster that a topic or a node pool belongs to.
func strimziCluster(o object) string {
	return tryGet(o.Node, "metadata", "labels", "strimzi.io/cluster").Text()
}
