package topology

import (
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
	"sync"
)

// A File is one that a reader is given.
type File struct {
	Name   string // in positions
	Data   []byte
	Stream io.Reader // in the place of Data, for a reader that takes files of any length
}

// Software is what a container runs, as far as the names of its service and of its image tell.
type Software struct {
	Title     string    // "PostgreSQL"; "" if it is not well known
	Store     bool      // it holds data that others ask it for
	Proxy     bool      // it hands requests on to others
	Pooler    bool      // it hands requests on to a store
	Agreement Agreement // of several instances
	Optional  bool      // callers go on without it, as all clients of feature flags do
	LeftOut   string    // why no request of a user needs it, as in LeftOut.Why; "" if one may
}

// Why a workload is left out.
const (
	Telemetry = "telemetry"
	Drives    = "load generator"
	Operators = "admin tool"
	Job       = "batch job"
	Cluster   = "cluster infrastructure"
)

// Takeover matches the images and settings by which a replica takes over from a primary that has failed: no
// PostgreSQL, MySQL or Redis does so by itself.
var Takeover = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`(?i)patroni|spilo|stolon|repmgr|pg.?auto.?failover|sentinel|cluster-enabled|orchestrator|wsrep|galera|group.?replication`)
})

// readers matches the names of replicas that are only read from.
var readers = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`-(read|readonly|ro|replicas?|secondary|slaves?)$`) })

// Replicate says how the instances of a store act together. Without a takeover those beside a primary are no
// help when it fails, so they do not count.
func (s *Service) Replicate(name string, a Agreement, takeover bool) {
	switch {
	case s.Instances < 2 || a == Primary && readers().MatchString(name):
	case a == Primary && !takeover:
		s.Remark = strings.TrimPrefix(fmt.Sprintf("%s; only the primary of %d replicas counts, because no automatic failover was found", s.Remark, s.Instances), "; ")
		s.Instances = 1
	default:
		s.Agreement = a
	}
}

// software is what is well known, by the names of images without registry, owner and tag. A
// name with a slash has the owner, for those that say nothing without.
var software = func() map[string]Software {
	all := map[string]Software{}
	add := func(s Software, names string) {
		for name := range strings.FieldsSeq(names) {
			all[name] = s
		}
	}
	store := func(title string, a Agreement, names string) {
		add(Software{Title: title, Store: true, Agreement: a}, names)
	}
	store("PostgreSQL", Primary, "postgres postgresql postgresql-ha postgis timescaledb timescaledb-ha pgvector spilo")
	store("MySQL", Primary, "mysql mysql-server percona percona-server")
	store("MariaDB", Primary, "mariadb")
	store("SQL Server", Primary, "mssql mssql/server azure-sql-edge")
	store("MongoDB", Majority, "mongo mongodb mongodb-community-server")
	store("Redis", Primary, "redis redis-stack redis-stack-server")
	store("Valkey", Primary, "valkey")
	store("Memcached", Independent, "memcached")
	store("Kafka", Majority, "kafka cp-kafka cp-server redpanda")
	store("RabbitMQ", Majority, "rabbitmq")
	store("NATS", Independent, "nats nats-streaming")
	store("Pulsar", Independent, "pulsar")
	store("ActiveMQ", Primary, "activemq activemq-classic activemq-artemis")
	store("ZooKeeper", Majority, "zookeeper cp-zookeeper")
	store("etcd", Majority, "etcd")
	store("Consul", Majority, "consul")
	store("Vault", Majority, "vault")
	store("Elasticsearch", Majority, "elasticsearch elasticsearch-oss")
	store("OpenSearch", Majority, "opensearch")
	store("Cassandra", Majority, "cassandra")
	store("ScyllaDB", Majority, "scylla")
	store("CockroachDB", Majority, "cockroach cockroachdb")
	store("Neo4j", Majority, "neo4j")
	store("ClickHouse", Independent, "clickhouse clickhouse-server")
	store("InfluxDB", Independent, "influxdb")
	store("CouchDB", Independent, "couchdb")
	store("MinIO", Majority, "minio")

	proxy := func(title, names string) { add(Software{Title: title, Proxy: true}, names) }
	proxy("nginx", "nginx nginx-unprivileged nginx-proxy openresty")
	proxy("Envoy", "envoy")
	proxy("HAProxy", "haproxy")
	proxy("Traefik", "traefik")
	proxy("Caddy", "caddy caddy-docker-proxy")
	proxy("Kong", "kong")
	proxy("Apache", "httpd")
	add(Software{Pooler: true}, "pgbouncer pgpool pgcat odyssey proxysql maxscale twemproxy")
	add(Software{Title: "Keycloak"}, "keycloak")
	add(Software{Optional: true}, "flagd unleash unleash-server flipt growthbook feature-flags feature-flag featureflags")

	add(Software{LeftOut: Telemetry}, `otel-collector otelcol otelcol-contrib opentelemetry-collector opentelemetry-collector-contrib
		opentelemetry-collector-k8s opentelemetry-collector-ebpf-profiler jaeger jaegertracing/all-in-one jaeger-query jaeger-collector
		jaeger-agent zipkin prometheus pushgateway alertmanager grafana grafana-oss loki promtail tempo mimir pyroscope alloy
		fluentd fluent-bit logstash filebeat metricbeat beats/heartbeat apm-server kibana opensearch-dashboards cadvisor telegraf chronograf
		statsd graphite-statsd datadog datadog/agent datadog-agent newrelic-infrastructure timberio/vector datalust/seq opamp-server telemetry-docs
		uptime-kuma kube-state-metrics healthchecksui otel-lgtm aspire-dashboard`)
	add(Software{LeftOut: Drives}, `load-generator loadgenerator loadgen load-gen load-test loadtest load-tester traffic-generator locust
		k6 jmeter gatling vegeta artillery wrk fortio virtual-customer virtual-worker`)
	add(Software{LeftOut: Operators}, `adminer phpmyadmin pgadmin pgadmin4 mongo-express redis-commander redisinsight kafka-ui kafdrop akhq
		cmak flagd-ui portainer portainer-ce dozzle watchtower autoheal mailhog mailpit maildev mailcatcher`)
	add(Software{LeftOut: Job}, `minio/mc flyway liquibase migrate/migrate migrate migration migrations db-migrate db-migration certbot setup backup docker-volume-backup postgres-backup-local restic`)
	add(Software{LeftOut: Cluster}, `coredns kube-controllers calico-kube-controllers cilium-operator operator-generic aws-ebs-csi-driver ebs-csi-controller
		local-path-provisioner cert-manager cert-manager-controller cert-manager-cainjector cert-manager-webhook cluster-autoscaler external-dns
		external-secrets karpenter keda keda-metrics-apiserver kyverno metrics-server reloader sealed-secrets-controller velero
		aws-load-balancer-controller cloudnative-pg strimzi/operator strimzi-cluster-operator elastic-operator eck-operator keda-operator
		prometheus-operator`)
	return all
}()

// stores are the titles of software that holds data.
var stores = func() map[string]bool {
	titles := map[string]bool{}
	for _, s := range software {
		titles[s.Title] = titles[s.Title] || s.Store && s.Title != ""
	}
	return titles
}()

// IsStore says whether others ask a service for its data.
func (s *Service) IsStore() bool {
	return stores[s.Title] || s.Title == "" && SoftwareOf(s.Name, "").Store
}

// SoftwareOf tells it from the name of a service and its image: the image as in
// "quay.io/owner/name:tag@digest" or "". What has an image of its own may still have a name
// that tells.
func SoftwareOf(service, image string) Software {
	image, _, _ = strings.Cut(image, "@")
	path := strings.Split(strings.ToLower(image), "/")
	last := len(path) - 1
	path[last], _, _ = strings.Cut(path[last], ":")
	service = strings.ReplaceAll(strings.ToLower(service), "_", "-")
	names := []string{strings.Join(path[max(0, last-1):], "/"), path[last], service}
	for _, name := range names {
		if s, known := software[name]; known {
			return s
		}
	}
	for _, name := range names {
		name = strings.ReplaceAll(name, "_", "-")
		if of, is := strings.CutSuffix(name, "-operator"); is && software[of].Title != "" { // unlike a tour-operator
			return Software{LeftOut: Cluster}
		}
		if of, is := strings.CutSuffix(name, "-exporter"); is {
			if _, known := software[of]; known || slices.Contains([]string{"node", "mysqld", "blackbox", "process", "snmp"}, of) {
				return Software{LeftOut: Telemetry}
			}
		}
	}
	if strings.HasSuffix(service, "db") || strings.HasSuffix(service, "database") {
		return Software{Store: true, Agreement: Primary}
	}
	return Software{}
}
