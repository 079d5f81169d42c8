package terraform

import (
	"fmt"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/txtar"

	"nines/cmd/internal/importer/tfconfig"
	"nines/cmd/internal/importer/topology"
)

// importText imports a plan, a state, or a configuration in which a semicolon stands for a line break. The variable
// `open` has no value. It also returns the claims of all questions.
func importText(t *testing.T, text string) (cloud *topology.Cloud, claims string) {
	t.Helper()
	file := txtar.File{Name: "plan.json", Data: []byte(text)}
	if !strings.HasPrefix(text, "{") {
		file = txtar.File{Name: "main.tf", Data: []byte("variable \"open\" {}\n" + strings.ReplaceAll(text, ";", "\n"))}
	}
	cloud, diagnostics := importFiles([]txtar.File{file})
	if cloud == nil {
		t.Fatalf("%s: %v", text, diagnostics)
	}
	for _, q := range cloud.Questions {
		claims += q.Subject + "\n"
	}
	return cloud, claims
}

// stateOf returns a state with resources of the form `TYPE.NAME "argument": value, ...`.
func stateOf(resources ...string) string {
	var list []string
	for _, r := range resources {
		address, values, _ := strings.Cut(r, " ")
		kind, name, _ := strings.Cut(address, ".")
		list = append(list, fmt.Sprintf(`{"mode": "managed", "type": %q, "name": %q, "values": {%s}}`, kind, name, values))
	}
	return `{"values": {"root_module": {"resources": [` + strings.Join(list, ",") + `]}}}`
}

// asksOnly reports whether there is one claim, which contains want, or none if want is "".
func asksOnly(claims, want string) bool {
	if want == "" {
		return claims == ""
	}
	return strings.Count(claims, "\n") == 1 && strings.Contains(claims, want)
}

func TestSchedules(t *testing.T) {
	group := func(schedules ...string) string {
		text := `resource "aws_autoscaling_group" "web" {; min_size = 3; availability_zones = ["a", "b"]; };`
		for i, s := range schedules {
			text += fmt.Sprintf(`resource "aws_autoscaling_schedule" "s%d" {
				autoscaling_group_name = aws_autoscaling_group.web.name; %s; };`, i, s)
		}
		return text
	}
	desiring := func(text string) string { return strings.Replace(text, "{;", "{; desired_capacity = 5;", 1) }
	const policy = `resource "aws_autoscaling_policy" "p" { autoscaling_group_name = aws_autoscaling_group.web.name }`
	const subnets = `resource "aws_subnet" "s" {; count = 2; availability_zone = ["a", "b"][count.index]; };`
	service := func(limits string) string {
		return subnets + `resource "aws_ecs_service" "web" {
			name = "web"; launch_type = "FARGATE"; network_configuration { subnets = aws_subnet.s[*].id }; }
		resource "aws_appautoscaling_target" "t" {; min_capacity = 3; resource_id = "service/shop/${aws_ecs_service.web.name}"; }
		resource "aws_appautoscaling_scheduled_action" "a" {
			resource_id = aws_appautoscaling_target.t.resource_id; scalable_target_action {;` + limits + `; }; }`
	}
	serviceState := func(cluster, limits string) string {
		return stateOf(`aws_subnet.a "id": "subnet-0000000a", "availability_zone": "a"`,
			`aws_subnet.b "id": "subnet-0000000b", "availability_zone": "b"`,
			`aws_ecs_service.web "name": "web", "launch_type": "FARGATE",
				"network_configuration": [{"subnets": ["subnet-0000000a", "subnet-0000000b"]}]`,
			`aws_appautoscaling_target.t "min_capacity": 3, "resource_id": "service/shop/web"`,
			`aws_appautoscaling_scheduled_action.a "resource_id": "service/`+cluster+`/web", "scalable_target_action": [{`+limits+`}]`)
	}
	const groupModule = `module "web" {
		source = "terraform-aws-modules/autoscaling/aws"; min_size = 3; availability_zones = ["a", "b"];`
	const serviceModule = subnets + `module "web" {; source = "terraform-aws-modules/ecs/aws//modules/service"
		desired_count = 3; autoscaling_min_capacity = 3; subnet_ids = aws_subnet.s[*].id;`
	const scheduled, zero, open = "a schedule can scale it in", "can scale to zero", "`open` has no value"
	for _, c := range []struct {
		files     string
		instances int
		claim     string
	}{
		{group("min_size = 3; desired_capacity = 3", "min_size = 5; desired_capacity = 5"), 3, ""},
		{group("min_size = 2; desired_capacity = 2", "min_size = 1; desired_capacity = 1"), 1, scheduled},
		{group("min_size = 1; desired_capacity = 1", "min_size = 2; desired_capacity = 2"), 1, scheduled},
		{group("min_size = 1; desired_capacity = 2"), 2, "runs 2 instances at all times"},
		{group("min_size = 1; desired_capacity = 2") + policy, 1, scheduled},
		{group("min_size = 1; desired_capacity = 1"), 1, "runs one instance at all times"},
		{desiring(group()), 5, ""},
		{desiring(group()) + policy, 3, ""},
		{desiring(group("min_size = 4; desired_capacity = 4")), 3, ""},
		{group("min_size = -1; desired_capacity = -1"), 3, ""},
		{group("min_size = -1; desired_capacity = 4") + policy, 3, ""},
		{group("desired_capacity = 4"), 3, ""},
		{group("desired_capacity = 4") + policy, 1, zero},
		{group("max_size = 0"), 1, zero},
		{group("min_size = var.open; desired_capacity = var.open"), 1, open},
		{service("min_capacity = 2"), 2, scheduled},
		{service("min_capacity = 4"), 3, ""},
		{service("max_capacity = 9"), 3, ""},
		{service("max_capacity = 0"), 1, zero},
		{service("min_capacity = var.open"), 1, open},
		{serviceState("shop", `"min_capacity": "1", "max_capacity": ""`), 1, scheduled},
		{serviceState("shop", `"min_capacity": "", "max_capacity": "9"`), 3, ""},
		{serviceState("test", `"min_capacity": "0"`), 3, ""},
		{stateOf(`aws_autoscaling_group.web "name": "web", "min_size": 3, "availability_zones": ["a", "b"]`,
			`aws_autoscaling_schedule.s "autoscaling_group_name": "web", "min_size": 1, "desired_capacity": -1`), 1, scheduled},
		{groupModule + "}", 3, ""},
		{groupModule + "schedules = { night = { min_size = 1, desired_capacity = 1 } }; }", 1, scheduled},
		{groupModule + "schedules = var.open; }", 1, open},
		{serviceModule + "}", 3, ""},
		{serviceModule + "autoscaling_scheduled_actions = { night = { min_capacity = 1 } }; }", 1, scheduled},
	} {
		cloud, claims := importText(t, c.files)
		if got := cloud.Parts[0].Instances; got != c.instances || !asksOnly(claims, c.claim) {
			t.Errorf("%s\ngot %d instances and %q, want %d and %q", c.files, got, claims, c.instances, c.claim)
		}
	}
}

// TestScheduleAdvice checks that the advice raises the schedule, and not the minimum that it replaces.
func TestScheduleAdvice(t *testing.T) {
	for limit, more := range map[string]string{"-1": "", "null": "", "1": ", max_size = 2", "2": ""} {
		config := tfconfig.LoadPlan("state.json", []byte(stateOf(
			`aws_autoscaling_group.web "name": "web", "min_size": 2, "availability_zones": ["a", "b"]`,
			`aws_autoscaling_schedule.s "autoscaling_group_name": "web", "min_size": 1, "desired_capacity": 1, "max_size": `+limit)))
		cloud, _ := Import(config)
		settings := Settings(config, cloud)
		if len(settings) != 1 || settings[0].Text != "min_size = 2, desired_capacity = 2"+more {
			t.Errorf("max_size %s: got %+v", limit, settings)
		}
	}
}
