package terraform

import (
	"slices"
	"strings"

	"nines/cmd/internal/importer/tfconfig"
)

// googleZones is the number of zones that Google's regional products use by default.
const googleZones = 3

// google returns the tables that tell the importer how to model each Terraform resource type of Google Cloud, and
// which arguments link resources. A string in them may list several resource types or argument paths, separated by
// spaces. See types.go for the meaning of each column.
func google() *provider {
	const (
		runVersion1 = "template.spec.containers.env template.spec.containers.args template.metadata.annotations"
		runVersion2 = "template.containers.env template.containers.args template.volumes"
		startup     = "metadata metadata_startup_script"
	)
	return &provider{
		kinds: map[string]kind{
			"google_compute_instance_group_manager google_compute_region_instance_group_manager": {
				role: workload, noun: "app", instance: "vm", settings: "version.instance_template", read: readInstanceGroup,
			},
			"google_compute_instance": {
				role: workload, noun: "server", instance: "vm", isMachine: true,
				settings: startup, read: readMachines("zone"),
			},
			"google_cloud_run_service google_cloud_run_v2_service": {
				role: function, title: "Cloud Run", noun: "app", figure: "gcp.cloud-run",
				settings: runVersion1 + " " + runVersion2,
			},
			"google_cloudfunctions_function google_cloudfunctions2_function": {
				role: function, title: "Cloud Functions", noun: "function", figure: "gcp.functions",
				settings: `environment_variables secret_environment_variables
					service_config.environment_variables service_config.secret_environment_variables`,
			},
			"google_container_cluster": {role: cluster, title: "GKE", noun: "gke", read: readGKE},

			"google_sql_database_instance": {
				role: store, title: "Cloud SQL", noun: "db", figure: "gcp.cloudsql.failover",
				hostTemplates: "*:{name}", read: readCloudSQL,
				backups: []backup{
					{path: "settings.backup_configuration.point_in_time_recovery_enabled", every: pointInTime},
					{path: "settings.backup_configuration.binary_log_enabled", every: pointInTime},
					{path: "settings.backup_configuration.enabled", every: daily},
				},
			},
			"google_redis_instance": {
				role: store, title: "Memorystore", noun: "redis", figure: "gcp.memorystore.failover", read: readMemorystore,
			},

			"google_storage_bucket": {
				role: hosted, title: "Cloud Storage", noun: "bucket", figure: "gcp.storage", shared: true,
			},
			"google_pubsub_topic": {
				role: hosted, title: "Pub/Sub", noun: "topic", figure: "gcp.pubsub", shared: true,
			},
			"google_filestore_instance": {role: hosted, title: "Filestore", noun: "files", read: readFilestore},
			"google_firestore_database": {
				role: hosted, title: "Firestore", noun: "db", figure: "gcp.firestore", shared: true,
			},

			"google_compute_global_forwarding_rule google_compute_forwarding_rule": {
				role: gateway, title: "Load balancer", noun: "balancer", figure: "gcp.gce.region", read: readForwardingRule,
			},

			"google_compute_instance_template google_compute_region_instance_template": {settings: startup},
			"google_secret_manager_secret_version":                                     {settings: "secret_data"},
		},
		forwards: []link{
			{types: "google_compute_global_forwarding_rule google_compute_forwarding_rule", to: "target backend_service"},
			{types: "google_compute_global_forwarding_rule google_compute_forwarding_rule", from: "ip_address"},
			{types: "google_compute_instance", from: "network_interface.access_config.nat_ip network_interface.network_ip"},
			{
				types: `google_compute_target_http_proxy google_compute_target_https_proxy
					google_compute_region_target_http_proxy google_compute_region_target_https_proxy`,
				to: "url_map",
			},
			{types: "google_compute_url_map google_compute_region_url_map", to: "default_service path_matcher"},
			{types: "google_compute_backend_service google_compute_region_backend_service", to: "backend.group"},
			{types: "google_compute_instance_group google_compute_target_pool", to: "instances"},
			{types: "google_compute_instance_group_manager google_compute_region_instance_group_manager", from: "target_pools"},
			{types: "google_compute_backend_bucket", to: "bucket_name"},
			{types: "google_compute_region_network_endpoint_group", to: "cloud_run.service cloud_function.function"},
			{types: "google_pubsub_subscription", to: "topic"},
			{types: "google_sql_database", to: "instance"},
			{types: "google_dns_record_set", to: "rrdatas"},
			{types: "google_secret_manager_secret_version", from: "secret"}, // from a secret to its version
		},
		consumers: []link{
			{types: "google_pubsub_subscription", from: "push_config.push_endpoint", to: "topic"},
			{
				types: "google_cloudfunctions_function google_cloudfunctions2_function",
				to:    "event_trigger.resource event_trigger.pubsub_topic",
			},
		},
		secretTypes: "google_secret_manager_secret",
		helperTypes: "google_compute_autoscaler google_compute_region_autoscaler google_container_node_pool",
		unsupportedTypes: `google_app_engine_flexible_app_version google_app_engine_standard_app_version
			google_firebase_hosting_site`,
	}
}

// isGoogleZone reports whether a location is a zone, such as "europe-north1-a", as opposed to a region.
func isGoogleZone(location string) bool {
	endsInOneLetter := strings.LastIndexByte(location, '-') == len(location)-len("-a")
	return strings.Count(location, "-") == 2 && endsInOneLetter
}

// readInstanceGroup sets the size and the zones of a managed instance group, and its detection time from the health
// check for auto-healing. A regional group that lists no zones has 3 (googleZones).
func readInstanceGroup(n *node) {
	r := n.resource
	autoscalers := n.referring("google_compute_autoscaler google_compute_region_autoscaler", "target")
	n.setScaledSize(r, "target_size", autoscalers, "autoscaling_policy.min_replicas")
	isRegional := r.Type == "google_compute_region_instance_group_manager"
	spreads := textIsNot(r, "distribution_policy_target_shape", "ANY", "ANY_SINGLE_ZONE")
	if isRegional && n.Instances > 1 && n.proves(oneZone, spreads) {
		n.Zones = googleZones
		if isSet(r, "distribution_policy_zones") {
			n.setZones(n.members, "distribution_policy_zones")
		}
	}
	n.setSpot(slices.ContainsFunc(referenced(r, "version.instance_template"), n.isSpotMachine))
	for _, check := range referenced(r, "auto_healing_policies.health_check") {
		const interval, checks = 5, 2 // the defaults of the provider
		n.setDetection(
			n.numberOr(check, "check_interval_sec", interval),
			n.numberOr(check, "unhealthy_threshold", checks))
	}
}

// readGKE sets the zones and the nodes of a GKE cluster. It counts the node_locations of the node pools. If no pool lists
// any, it counts the node_locations of the cluster, plus the cluster's location if that is a zone. A regional cluster
// that lists no zones has 3 (googleZones).
func readGKE(n *node) {
	pools := n.referring("google_container_node_pool", "cluster")
	location, known := n.resource.Get("location").Text()
	z := zonesOf(pools, "node_locations")
	if len(z.names) == 0 {
		z = zonesOf(n.members, "node_locations")
		if isGoogleZone(location) {
			z.names[location] = true
		}
	}
	switch {
	case len(z.names) > 0:
		n.Zones = len(z.names)
	case known && z.unknown == nil: // the location is a region
		n.Zones = googleZones
	default:
		causes := slices.Concat(z.unknown, n.resource.Get("location").Unknowns())
		n.proves(oneZone, condition{missing: "the files do not show its zones", causes: causes})
	}
	if !flagIs(n.resource, "enable_autopilot", true, false).met { // Autopilot manages its own pools
		all := gkePools(n.resource, pools)
		n.setNodes(all, n.gkePoolSize)
		n.setSpotNodes(all)
	}
}

// gkePools returns the pools of a GKE cluster: the separate ones, or else its node_pool blocks, which a state fills with
// all pools. The cluster itself stands for its default pool.
func gkePools(cluster *tfconfig.Resource, separate []*tfconfig.Resource) []nodePool {
	if len(separate) > 0 {
		keepsDefault := flagIs(cluster, "remove_default_node_pool", false, false).met
		if keepsDefault && positiveOr(cluster.Get("initial_node_count"), 0) > 0 {
			return append(poolsOf(separate...), poolsOf(cluster)...)
		}
		return poolsOf(separate...)
	}
	if !isSet(cluster, "node_pool") {
		return poolsOf(cluster)
	}
	var pools []nodePool
	for _, block := range cluster.Get("node_pool").Items() {
		pools = append(pools, nodePool{Value: block, owner: cluster})
	}
	return pools
}

// gkePoolSize returns the lowest number of nodes in all zones of a pool of GKE. Every size but total_min_node_count is
// per zone. Of the two minimums of an autoscaler, the one that is not used is omitted or 0.
func (n *node) gkePoolSize(pool nodePool) (int, bool) {
	zones := n.Zones
	if own := pool.Get("node_locations"); own.IsSet() && own.IsKnown() {
		zones = len(own.Items())
	}
	if !pool.has("autoscaling") {
		perZone, found := n.poolSize(pool, "node_count", "initial_node_count")
		return perZone * zones, found
	}
	if total, _ := n.poolSize(pool, "autoscaling.total_min_node_count"); total > 0 {
		return total, true
	}
	perZone, _ := n.poolSize(pool, "autoscaling.min_node_count")
	return perZone * zones, true
}

// readCloudSQL gives a regional instance of Cloud SQL a standby in a second zone. It leaves out a read replica.
func readCloudSQL(n *node) {
	if isSet(n.resource, "master_instance_name") {
		n.leftOut = readReplica
	}
	if n.textOr(n.resource, "settings.availability_type", "ZONAL") == "REGIONAL" {
		n.setStandby(2 /* instances */, 2 /* zones */)
	}
}

// readMemorystore gives an instance of Memorystore for Redis a standby in a second zone if its tier is STANDARD_HA.
func readMemorystore(n *node) {
	if n.textOr(n.resource, "tier", "BASIC") == "STANDARD_HA" {
		n.setStandby(2 /* instances */, 2 /* zones */)
	}
}

// readFilestore puts an instance of Filestore into one zone, unless it has one of the two regional tiers.
func readFilestore(n *node) {
	tier := n.textOr(n.resource, "tier", "ZONAL")
	n.Zonal = tier != "REGIONAL" && tier != "ENTERPRISE"
}
