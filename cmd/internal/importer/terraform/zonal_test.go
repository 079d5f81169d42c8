package terraform

import (
	"math"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/txtar"
)

// mustImportText returns the model for one file, with single spaces. A semicolon stands for a line break.
func mustImportText(t *testing.T, file string) (text []byte, flat string) {
	t.Helper()
	main := "variable \"open\" {}\n" + strings.ReplaceAll(file, ";", "\n")
	_, text, _ = mustImport(t, []txtar.File{{Name: "main.tf", Data: []byte(main)}})
	return text, strings.Join(strings.Fields(string(text)), " ")
}

// TestZoneRedundancyNeedsEvidence checks which functions and managed products fail with a zone.
func TestZoneRedundancyNeedsEvidence(t *testing.T) {
	functionApp := func(plan, replication string) string {
		return `resource "azurerm_service_plan" "p" {;` + plan + `; }
		resource "azurerm_storage_account" "s" { account_replication_type = "` + replication + `" }
		resource "azurerm_linux_function_app" "it" {
		  service_plan_id = azurerm_service_plan.p.id; storage_account_name = azurerm_storage_account.s.name
		}`
	}
	lambda := func(subnets string) string {
		return `resource "aws_subnet" "a" { availability_zone = "a" }
		resource "aws_subnet" "b" { availability_zone = "b" }
		resource "aws_lambda_function" "it" {; vpc_config { subnet_ids = ` + subnets + ` }; }`
	}
	called := func(resourceType, arguments string) string {
		return `resource "` + resourceType + `" "p" {;` + arguments + `; }
		resource "aws_lambda_function" "it" {; environment { variables = { URL = ` + resourceType + `.p.id } }; }`
	}
	balancer := func(resourceType, arguments string) string {
		return `resource "` + resourceType + `" "p" {;` + arguments + `; }
		resource "aws_autoscaling_group" "it" {
		  min_size = 3; availability_zones = ["a", "b", "c"]; load_balancers = [` + resourceType + `.p.id]
		}`
	}
	gateway := func(arguments string) string {
		return `resource "azurerm_application_gateway" "p" {
		  ` + arguments + `; backend_address_pool { fqdns = [aws_lambda_function.it.id] }
		}
		resource "aws_lambda_function" "it" {}`
	}
	const balanced = `sku_name = "EP1"; zone_balancing_enabled = true`
	const version2 = `sku { tier = "WAF_v2" }`
	const withZones, withoutZones = `location = "West Europe";`, `location = "West Central US";`
	for _, c := range []struct {
		file    string
		isZonal bool
	}{
		{functionApp(balanced, "ZRS"), false},
		{functionApp(balanced, "GRS"), true},
		{functionApp(`sku_name = "EP1"`, "ZRS"), true},
		{functionApp(`sku_name = "EP1"; zone_balancing_enabled = var.open`, "ZRS"), true},
		{functionApp(`sku_name = "Y1"; zone_balancing_enabled = true`, "ZRS"), true},
		{`resource "azurerm_windows_function_app" "it" { service_plan_id = var.open }`, true},
		{lambda("[]"), false},
		{lambda("[aws_subnet.a.id, aws_subnet.b.id]"), false},
		{lambda("[aws_subnet.a.id]"), true},
		{lambda("var.open"), true},
		{balancer("aws_lb", "subnets = var.open"), false},
		{balancer("aws_lb", `subnets = var.open; load_balancer_type = "network"`), true},
		{balancer("aws_elb", `availability_zones = ["a", "b"]`), false},
		{balancer("aws_elb", "subnets = var.open"), true},
		{called("azurerm_key_vault", withZones), false},
		{called("azurerm_key_vault", withoutZones), true},
		{called("azurerm_servicebus_namespace", withZones), false},
		{called("azurerm_servicebus_namespace", "location = var.open"), true},
		{gateway(withZones + version2), false},
		{gateway(withZones + version2 + `; zones = ["1"]`), true},
		{gateway(withZones + `sku { tier = "WAF" }`), true},
		{gateway(withoutZones + version2), true},
	} {
		if text, flat := mustImportText(t, c.file); strings.Contains(flat, "zone[1]") != c.isZonal {
			t.Errorf("%s: want zonal = %t, got\n%s", c.file, c.isZonal, text)
		}
	}
}

// TestDesignTargetIncludesRegion checks that Cloud Run and its region together have Google's design target of 99.99 %.
func TestDesignTargetIncludesRegion(t *testing.T) {
	text, _ := mustImportText(t, `resource "google_cloud_run_v2_service" "it" {}`)
	text = append(text, "system platform = gcp-cloud-run\n"...)
	const rounding = 0.5e-6 // the param has four decimals in percent
	if got := unavailability(t, text, "platform"); math.Abs(got-1e-4) > rounding {
		t.Errorf("the unavailability is %g\n%s", got, text)
	}
}

// TestCosmosWriteLocation checks that the order of the locations does not matter.
func TestCosmosWriteLocation(t *testing.T) {
	location := func(region, priority, redundant string) string {
		return `geo_location {; location = "` + region + `"; failover_priority = ` + priority + "; zone_redundant = " + redundant + "; };"
	}
	for _, c := range []struct {
		a, b   string
		zonal  bool
		region string
		claim  string
	}{
		{location("westeurope", "0", "false"), location("northeurope", "1", "true"), true, "westeurope", ""},
		{location("westeurope", "1", "false"), location("North Europe", "0", "true"), false, "northeurope", ""},
		{location("westeurope", "0", "null"), location("northeurope", "var.open", "true"), true, "westeurope", ""},
		{location("westeurope", "0", "var.open"), "", true, "westeurope", "one zone, because the variable `open`"},
		{location("uksouth", "var.open", "false"), location("northeurope", "var.open", "true"), true, "westeurope", "`open`"},
		{location("uksouth", "var.open", "true"), location("northeurope", "var.open", "true"), false, "westeurope", ""},
	} {
		for _, blocks := range []string{c.a + c.b, c.b + c.a} {
			cloud, claims := importText(t, `resource "azurerm_cosmosdb_account" "db" {; location = "westeurope";`+blocks+`}
				resource "azurerm_container_app" "web" {
					template {; min_replicas = 1; container {; env {; name = "URL"; value = azurerm_cosmosdb_account.db.endpoint; }; }; }
				}`)
			if db := cloud.Parts[0]; db.Zonal != c.zonal || db.Region != c.region || !asksOnly(claims, c.claim) {
				t.Errorf("%s: got %t, %s and %q", blocks, db.Zonal, db.Region, claims)
			}
		}
	}
}
