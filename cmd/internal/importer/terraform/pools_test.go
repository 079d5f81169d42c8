package terraform

import (
	"strings"
	"testing"
)

func TestNodePools(t *testing.T) {
	eks := func(groups ...string) string {
		text := `resource "aws_eks_cluster" "c" {}
			resource "aws_subnet" "s" { availability_zone = "a" };`
		for i, group := range groups {
			text += `resource "aws_eks_node_group" "g` + strings.Repeat("x", i) + `" {
				cluster_name = aws_eks_cluster.c.id; subnet_ids = [aws_subnet.s.id]
				scaling_config { desired_size = 1 };` + group + "; };"
		}
		return text
	}
	eksModule := func(inputs string) string {
		return `resource "aws_subnet" "s" { availability_zone = "a" }
			module "c" {; source = "terraform-aws-modules/eks/aws"; subnet_ids = [aws_subnet.s.id];` + inputs + "; }"
	}
	gke := func(cluster, pool string) string {
		text := `resource "google_container_cluster" "c" {; location = "europe-west1";` + cluster + "; };"
		if pool != "" {
			text += `resource "google_container_node_pool" "p" {; cluster = google_container_cluster.c.id;` + pool + "; }"
		}
		return text
	}
	const removed = "remove_default_node_pool = true; initial_node_count = 1"
	twoPools := func(first, second string) string {
		return gke(removed, `node_locations = ["europe-west1-b", "europe-west1-c"];`+first) + `
			resource "google_container_node_pool" "q" {
				cluster = google_container_cluster.c.id; node_locations = ["europe-west1-d"];` + second + "; }"
	}
	gkeState := func(cluster, pool string) string {
		return stateOf(`google_container_cluster.c "location": "europe-west1", "initial_node_count": 0, ` +
			cluster + `"node_pool": [{` + pool + `}]`)
	}
	aks := func(pool string) string {
		return `resource "azurerm_kubernetes_cluster" "c" {; default_node_pool { node_count = 1 }; }
			resource "azurerm_kubernetes_cluster_node_pool" "p" {
				kubernetes_cluster_id = azurerm_kubernetes_cluster.c.id; node_count = 1;` + pool + "; }"
	}
	const fewer, mixed, singly = "fewer nodes than zones", "also has other nodes", "one at a time"
	for _, c := range []struct {
		files string
		zones int
		spot  bool
		claim string
	}{
		{eks(""), 1, false, ""},
		{eks(`capacity_type = "ON_DEMAND"`), 1, false, ""},
		{eks(`capacity_type = "SPOT"`), 1, true, ""},
		{eks(`capacity_type = "SPOT"`, `capacity_type = "SPOT"`), 1, true, singly},
		{eks(`capacity_type = "SPOT"`, ""), 1, true, mixed},
		{eks(`capacity_type = var.open`), 1, true, "`open` has no value"},
		{eksModule(`eks_managed_node_groups = { a = {} }`), 1, false, ""},
		{eksModule(`eks_managed_node_groups = { a = { capacity_type = "SPOT" } }`), 1, true, ""},
		{eksModule(`eks_managed_node_groups = { a = {} }; eks_managed_node_group_defaults = { capacity_type = "SPOT" }`), 1, true, ""},
		{eksModule(`self_managed_node_groups = { a = { instance_market_options = { market_type = "spot" } } }`), 1, true, ""},
		{aks(`priority = "Regular"`), 1, false, ""},
		{aks(`priority = "Spot"`), 1, false, ""},
		{aks(`priority = var.open`), 1, true, "`open` has no value"},
		{strings.Replace(aks(`priority = "Spot"`), "{ node_count = 1 }", "{; node_count = 1; only_critical_addons_enabled = true; }", 1),
			1, true, mixed},
		{gke(removed, "node_count = 1; node_config { spot = false }"), 3, false, ""},
		{gke(removed, "node_count = 1; node_config { spot = true }"), 3, true, singly},
		{gke("initial_node_count = 1", "node_config { spot = true }"), 3, true, mixed},
		{gke("initial_node_count = 1; node_config { preemptible = true }", ""), 3, true, singly},
		{gke("initial_node_count = 1; node_config { spot = true };remove_default_node_pool = true", "node_count = 1"), 3, false, ""},

		{gke("", ""), 3, false, ""},
		{gke("", "autoscaling { total_min_node_count = 2 }"), 2, false, fewer},
		{gke(removed, "node_count = 0"), 1, false, fewer},
		{twoPools("node_count = 1", "node_count = 0"), 2, false, fewer},
		{twoPools("node_count = 0", "autoscaling { min_node_count = 2 }"), 2, false, fewer},
		{twoPools("node_count = 1", "node_count = 1"), 3, false, ""},
		{twoPools("node_count = 1", "node_count = var.open"), 3, false, "`node_count` of c is 1"},
		{twoPools("node_count = 0", ""), 3, false, ""},
		{gke(removed, "autoscaling { min_node_count = 1 }"), 3, false, ""},
		{gke(removed, "autoscaling { min_node_count = 0 }"), 1, false, fewer},
		{gke(removed, "autoscaling { total_min_node_count = 1 }"), 1, false, fewer},
		{gke(removed, "autoscaling { total_min_node_count = 2 }"), 2, false, fewer},
		{gke(removed, "autoscaling { total_min_node_count = 3 }"), 3, false, ""},
		{gke(removed, "initial_node_count = 1; autoscaling { total_max_node_count = 6 }"), 1, false, fewer},
		{gke("initial_node_count = 1", "autoscaling { total_min_node_count = 1 }"), 3, false, ""},
		{gke("node_pool {; autoscaling { total_min_node_count = 1 }; }", ""), 1, false, fewer},
		{gkeState("", `"autoscaling": [{"min_node_count": 1, "total_min_node_count": 0}]`), 3, false, ""},
		{gkeState("", `"autoscaling": [{"min_node_count": 0, "total_min_node_count": 2}]`), 2, false, fewer},
		{gkeState("", `"autoscaling": [], "node_count": 1, "node_config": [{"spot": true}]`), 3, true, singly},
		{gkeState(`"enable_autopilot": true,`, `"autoscaling": [{"min_node_count": 0}]`), 3, false, ""},
		{`{"planned_values": {"root_module": {"resources": [
			{"mode": "managed", "type": "google_container_cluster", "name": "c",
				"values": {"location": "europe-west1", "initial_node_count": 1}}]}},
		  "resource_changes": [{"address": "google_container_cluster.c",
			"change": {"after_unknown": {"node_config": true, "node_pool": true}}}]}`, 3, false, ""},
	} {
		cloud, claims := importText(t, c.files)
		if p := cloud.Parts[0]; p.Zones != c.zones || p.Spot != c.spot || !asksOnly(claims, c.claim) {
			t.Errorf("%s\ngot %d zones, spot %t and %q, want %d, %t and %q", c.files, p.Zones, p.Spot, claims, c.zones, c.spot, c.claim)
		}
	}
}
