package terraform

import (
	"slices"
	"strings"
	"testing"
)

// TestPrivateNames declares one host name in the stacks a and b, and lists what the service web of each stack calls.
func TestPrivateNames(t *testing.T) {
	const network = `resource "aws_vpc" "X" {}; resource "aws_subnet" "X" { vpc_id = aws_vpc.X.id };`
	const inSubnet = `network_configuration { subnets = [aws_subnet.X.id] }`
	const inRegion = `region = "eu-X-1"`
	services := func(host, web, stock string) string {
		return `resource "aws_ecs_service" "stock_X" {;` + stock + `; }
			resource "aws_ecs_service" "web_X" {; task_definition = aws_ecs_task_definition.X.arn;` + web + `; }
			resource "aws_ecs_task_definition" "X" {
				container_definitions = jsonencode([{ environment = [{ name = "BACKEND_URL", value = "http://` + host + `" }] }])
			};`
	}
	cloudMap := func(namespace, web string) string {
		return `resource "aws_service_discovery_private_dns_namespace" "X" {; name = "shop.internal";` + namespace + `; }
			resource "aws_service_discovery_service" "X" {
				name = "stock"; dns_config { namespace_id = aws_service_discovery_private_dns_namespace.X.id }
			};` + services("stock.shop.internal", web, "service_registries { registry_arn = aws_service_discovery_service.X.arn }")
	}
	route53 := func(zone, record, web string) string {
		return network + `resource "aws_route53_zone" "X" {; name = "shop.internal";` + zone + `; }
			resource "aws_route53_record" "X" {
				name = "stock"; zone_id = aws_route53_zone.X.id; records = [aws_instance.stock_X.private_ip];` + record + `
			}
			resource "aws_instance" "stock_X" {}
			resource "aws_lambda_function" "web_X" {
				environment { variables = { BACKEND_URL = "http://stock.shop.internal" } };` + web + "; };"
	}
	connect := func(host string) string {
		const member = "service_connect_configuration {; namespace = aws_service_discovery_http_namespace.X.arn;"
		return `resource "aws_service_discovery_http_namespace" "X" { name = "X.local" };` +
			services(host, member+"}", member+`service { port_name = "stock" }; }`)
	}
	const private, inVPC = "vpc { vpc_id = aws_vpc.X.id }", "vpc_config { subnet_ids = [aws_subnet.X.id] }"
	const module = `module "X" {; source = "terraform-aws-modules/vpc/aws"; azs = ["a"]; private_subnets = ["10.0.0.0/24"]; };`
	for _, c := range []struct {
		stack   string
		isClear bool
	}{
		{network + cloudMap("vpc = aws_vpc.X.id", inSubnet), true},
		{network + cloudMap("vpc = aws_vpc.X.id;"+inRegion, inRegion), true},
		{network + cloudMap("vpc = aws_vpc.X.id", ""), false},
		{network + cloudMap("vpc = aws_vpc.X.id;"+inRegion, "region = var.open"), false},
		{module + cloudMap("vpc = module.X.vpc_id", "network_configuration { subnets = module.X.private_subnets }"), true},
		{route53(private, "", inVPC), true},
		{route53(private, `set_identifier = "X"; weighted_routing_policy { weight = 1 }`, inVPC), true},
		{route53(inRegion, "", inRegion), false},
		{connect("stock"), true},
		{connect("stock.X.local"), true},
	} {
		cloud, _ := importText(t, strings.ReplaceAll(c.stack, "X", "a")+strings.ReplaceAll(c.stack, "X", "b"))
		callers := 0
		for _, p := range cloud.Parts {
			stack, isWeb := strings.CutPrefix(p.Name, "web")
			if !isWeb {
				continue
			}
			callers++
			var got []string
			for _, call := range p.Calls {
				if (call.Doubt == "") == c.isClear {
					got = append(got, strings.TrimPrefix(call.To, "stock")[1:])
				}
			}
			want := []string{"a", "b"}
			if c.isClear {
				want = []string{stack[1:]}
			}
			if !slices.Equal(got, want) || len(p.Calls) != len(want) {
				t.Errorf("%s\n%s calls %+v", c.stack, p.Name, p.Calls)
			}
		}
		if callers != 2 {
			t.Errorf("%s\ngot %d callers", c.stack, callers)
		}
	}
}

// A caller outside all networks finds the private names that may be in its region. Only a local domain can be omitted.
func TestPrivateNamesByRegion(t *testing.T) {
	stack := func(name, region string) string {
		return strings.ReplaceAll(`resource "aws_ecs_service" "X" {;`+region+`
			service_connect_configuration {; service { port_name = "stock" }; }; };`, "X", name)
	}
	stacks := stack("a", `region = "eu-a-1"`) + stack("b", `region = "eu-b-1"`) + stack("c", "")
	for _, c := range []struct{ region, host, want string }{
		{`region = "eu-a-1"`, "stock", "a c"},
		{`region = "eu-b-1"`, "stock.shop.local", "b c"},
		{"", "stock", "a b c"},
		{"", "stock.example.com", ""},
	} {
		cloud, _ := importText(t, stacks+`resource "aws_lambda_function" "web" {;`+c.region+`
			environment { variables = { BACKEND_URL = "http://`+c.host+`" } }; }`)
		var got []string
		for _, p := range cloud.Parts {
			for _, call := range p.Calls {
				if slices.Contains([]string{"a", "b", "c"}, call.To) {
					got = append(got, call.To)
				}
			}
		}
		if strings.Join(got, " ") != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}
