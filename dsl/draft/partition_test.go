package draft_test

import (
	"fmt"
	"strings"
	"testing"

	"nines/dsl/draft"
)

// kafkaServices returns a shop and a Kafka server for each role. Server n is named kafkaN.
func kafkaServices(roles ...string) string {
	text := "\n  shop: {image: shop, ports: ['80:80'], environment: {KAFKA_BROKERS: 'kafka1:9092'}}"
	for i, role := range roles {
		text += fmt.Sprintf(`
  kafka%d: {image: apache/kafka, restart: always, depends_on: [kafka1],
    environment: {KAFKA_DEFAULT_REPLICATION_FACTOR: 3, KAFKA_PROCESS_ROLES: '%s'}}`, i+1, role)
	}
	return text
}

const (
	broker     = "broker"
	controller = "controller"
	combined   = "broker,controller"
)

// TestDedicatedControllers checks that only brokers are replicas, and that every controller votes.
func TestDedicatedControllers(t *testing.T) {
	for _, c := range []struct{ roles, want []string }{
		{
			roles: []string{broker, broker, broker, controller},
			want:  []string{"{ 1 of container x 3 }", "needs kafka1-members, kafka4", "runs container x 1"},
		},
		{
			roles: []string{broker, controller, controller, controller},
			want:  []string{"runs container x 1", "needs kafka2", "quorum kafka2 { container x 3 }"},
		},
		{
			roles: []string{combined, combined, controller},
			want:  []string{"runs container x 2", "needs kafka3", "quorum kafka3 { container x 3 }"},
		},
		{roles: []string{combined, combined, combined}, want: []string{"quorum kafka1 { 2 of container x 3 }"}},
	} {
		checkModel(t, draft.New(decodeServices(t, kafkaServices(c.roles...))), nil, c.want)
	}
}

// TestControllersOfBareQuorum updates a model whose brokers can have no dependency. Their callers must get the results of
// a first import, and the members must keep their names.
func TestControllersOfBareQuorum(t *testing.T) {
	text := draft.New(decodeServices(t, kafkaServices(broker, broker, broker)))
	text = append(text, "require shop survives kafka1.container[3]\n"...)
	top := decodeServices(t, kafkaServices(broker, broker, broker, controller))
	text, changes := draft.Update(text, top)
	got, want := unavailabilities(t, text)["shop"], unavailabilities(t, draft.New(top))["shop"]
	if fmt.Sprintf("%.6g", got) != fmt.Sprintf("%.6g", want) || strings.Contains(fmt.Sprint(changes), "by hand") {
		t.Errorf("got %g, want %g, after %q in\n%s", got, want, changes, text)
	}
}

// TestClusterNamedAfterController divides a cluster whose name belongs to its only controller.
func TestClusterNamedAfterController(t *testing.T) {
	services := func(roles ...string) string { return strings.Replace(kafkaServices(roles...), "1:9092", "2:9092", 1) }
	text := draft.New(decodeServices(t, services(combined, combined, combined)))
	text, changes := draft.Update(text, decodeServices(t, services(controller, broker, broker)))
	checkModel(t, text, changes, []string{"needs kafka2", "needs kafka1", "kafka1 has only the controllers"})
	unavailabilities(t, text)
}
