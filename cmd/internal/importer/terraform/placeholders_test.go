package terraform

import (
	"strings"
	"testing"
)

// A reserved address and a global cluster are only other names of what holds them.
func TestOtherNamesOfAStore(t *testing.T) {
	caller := func(address string) string {
		return `resource "aws_lambda_function" "app" {; environment {; variables = { DB_HOST = ` + address + ` }; }; };`
	}
	const (
		address = `resource "google_compute_address" "ip" {};`
		holder  = `resource "google_sql_database_instance" "ledger" {};
			resource "google_compute_forwarding_rule" "rule" {; ip_address = google_compute_address.ip.self_link
			target = google_sql_database_instance.ledger.psc_service_attachment_link; };`
		machine = `resource "google_compute_instance" "api" {; network_interface {
			access_config { nat_ip = google_compute_address.ip.address }; }; };`
		global = `resource "aws_rds_global_cluster" "world" {};
			resource "aws_rds_cluster" "away" {; global_cluster_identifier = aws_rds_global_cluster.world.id; };
			resource "aws_rds_cluster" "home" {; global_cluster_identifier = aws_rds_global_cluster.world.id; master_username = "a"; };`
	)
	for _, c := range []struct{ text, callee, question string }{
		{address + holder + caller("google_compute_address.ip.address"), "ledger", ""},
		{address + caller("google_compute_address.ip.address"), "ip", ""},
		{address + machine + caller("google_compute_address.ip.address"), "api", ""},
		{strings.Replace(global, `master_username = "a"`, "", 1) + caller("aws_rds_global_cluster.world.endpoint"), "away", "away is the primary"},
		{global + caller("aws_rds_cluster.home.endpoint"), "home", ""},
		{global + caller("aws_rds_global_cluster.world.endpoint"), "home", ""},
	} {
		cloud, claims := importText(t, c.text)
		callees := ""
		for _, p := range cloud.Parts {
			for _, call := range p.Calls {
				if p.Name == "app" {
					callees += call.To
				}
			}
		}
		if callees != c.callee || !strings.Contains(claims, c.question) || strings.Contains(claims, "global_cluster") ||
			c.question == "" && strings.Contains(claims, "is the primary") {
			t.Errorf("%s\ngives the callees %q and the questions %q", c.text, callees, claims)
		}
	}
}
