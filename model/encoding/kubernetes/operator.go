package kubernetes

import (
	"slices"
	"strings"

	"nines/model"
	"nines/model/encoding/topology"
	"nines/model/encoding/yaml"
)

// operators run well-known software for a custom resource: its kind, the group of its API, the
// software by the name of its image, where it says how many instances there are, and what keeps
// them apart if nothing else is said.
var operators = []struct {
	kind, group, software string
	instances             []string
	spread                topology.Spread
}{
	{"Cluster", "postgresql.cnpg.io", "postgresql", []string{"instances"}, topology.OverHosts},
	{"postgresql", "acid.zalan.do", "postgresql", []string{"numberOfInstances"}, topology.Anywhere},
	{"PostgresCluster", "postgres-operator.crunchydata.com", "postgresql", []string{"instances", "replicas"}, topology.OverHosts},
	{"InnoDBCluster", "mysql.oracle.com", "mysql", []string{"instances"}, topology.Anywhere},
	{"MariaDB", "k8s.mariadb.com", "mariadb", []string{"replicas"}, topology.Anywhere},
	{"MongoDBCommunity", "mongodbcommunity.mongodb.com", "mongodb", []string{"members"}, topology.Anywhere},
	{"PerconaXtraDBCluster", "pxc.percona.com", "mysql", []string{"pxc", "size"}, topology.Anywhere},
	{"PerconaServerMySQL", "ps.percona.com", "mysql", []string{"mysql", "size"}, topology.Anywhere},
	{"PerconaPGCluster", "pgv2.percona.com", "postgresql", []string{"instances", "replicas"}, topology.Anywhere},
	{"PerconaServerMongoDB", "psmdb.percona.com", "mongodb", []string{"replsets", "size"}, topology.Anywhere},
	{"Elasticsearch", "elasticsearch.k8s.elastic.co", "elasticsearch", []string{"nodeSets", "count"}, topology.OverHosts},
	{"RabbitmqCluster", "rabbitmq.com", "rabbitmq", []string{"replicas"}, topology.Anywhere},
	{"Kafka", "kafka.strimzi.io", "kafka", []string{"kafka", "replicas"}, topology.Anywhere},
	{"RedisFailover", "databases.spotahome.com", "redis", []string{"redis", "replicas"}, topology.Anywhere},
	{"CrdbCluster", "crdb.cockroachlabs.com", "cockroachdb", []string{"nodes"}, topology.Anywhere},
	{"EtcdCluster", "etcd.database.coreos.com", "etcd", []string{"size"}, topology.Anywhere},
}

// customResource reads one without a pod template.
func (d *decoder) customResource(o object) {
	for _, operator := range operators {
		if o.kind == operator.kind && o.group == operator.group {
			software := topology.SoftwareOf("", operator.software)
			p := &pool{namespace: o.namespace, order: o.order}
			p.Pos, p.Title, p.Instances = o.Pos(), software.Title, max(1, total(within(o.Node, "spec"), operator.instances), d.inPools(o))
			if p.Instances > 1 {
				p.Agreement, p.Spread = software.Agreement, operator.spread
			}
			p.Detect, p.Stateful, p.Zonal = 30, true, true // operators give their pods probes and disks
			d.pools = append(d.pools, p)
			d.operated = append(d.operated, &service{object: o, pools: []*pool{p}})
			return
		}
	}
	if o.kind == "Rollout" || o.kind == "KafkaNodePool" { // of a Deployment or a Kafka, which is read
		return
	}
	if why := topology.SoftwareOf(o.kind, "").LeftOut; why != "" {
		d.leaveOut(o.name, why)
		return
	}
	spec := within(o.Node, "spec")
	runs := slices.ContainsFunc(strings.Fields("replicas instances size image chart source"), func(key string) bool { return within(spec, key) != nil })
	if runs && within(spec, "partitions") == nil { // a topic of Kafka has replicas, too
		d.Report(model.Warning, "W163", o.Pos(), "If requests depend on it, add it to the model as a service.",
			"A service may be missing: %s %s (%s) seems to run pods, but nines does not know this custom resource.", o.kind, o.name, o.group)
	}
}

// inPools is how many brokers a cluster of Kafka has in its node pools, where Strimzi keeps them.
func (d *decoder) inPools(kafka object) int {
	sum := 0
	for _, o := range d.of("KafkaNodePool") {
		broker := slices.ContainsFunc(within(o.Node, "spec", "roles").Items(), func(role *yaml.Node) bool { return role.Text() == "broker" })
		if broker && kafka.kind == "Kafka" && o.namespace == kafka.namespace && within(o.Node, "metadata", "labels", "strimzi.io/cluster").Text() == kafka.name {
			sum += within(o.Node, "spec", "replicas").Int(1)
		}
	}
	return sum
}

// total adds up the numbers at a path, over the items of lists on the way.
func total(n *yaml.Node, path []string) int {
	if n.IsList() {
		sum := 0
		for _, item := range n.Items() {
			sum += total(item, path)
		}
		return sum
	}
	if len(path) == 0 {
		return n.Int(1)
	}
	return total(within(n, path[0]), path[1:])
}
