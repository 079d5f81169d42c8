package kubernetes

import (
	"maps"
	"slices"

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
// topics for it, the topic with the fewest spare replicas counts.
func (d *decoder) strimziPartition(kafka object, brokers int) *topology.Partition {
	spec := tryGet(kafka.Node, "spec", "kafka")
	defaults := topology.Partition{HasRacks: tryGet(spec, "rack") != nil}
	readKafkaConfig(&defaults, tryGet(spec, "config"))
	defaults.Controllers = d.controllersAmongBrokers(kafka)
	weakest := &defaults
	fewest := brokers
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
		if needed, replicas := topic.Size(brokers); replicas-needed < fewest {
			weakest = &topic
			fewest = replicas - needed
		}
	}
	return weakest
}

// controllersAmongBrokers returns the number of the controllers of a Strimzi cluster, if some of them are brokers too.
// Otherwise it returns 0.
func (d *decoder) controllersAmongBrokers(kafka object) (controllers int) {
	areBrokers := false
	for _, o := range d.objectsOf("KafkaNodePool") {
		roles := tryGet(o.Node, "spec", "roles").Items()
		has := func(role string) bool {
			return slices.ContainsFunc(roles, func(n *yaml.Node) bool { return n.Text() == role })
		}
		if strimziCluster(o) == kafka.name && o.namespace == kafka.namespace && has("controller") {
			controllers += tryGet(o.Node, "spec", "replicas").Int(1)
			areBrokers = areBrokers || has("broker")
		}
	}
	if !areBrokers {
		return 0
	}
	return controllers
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
