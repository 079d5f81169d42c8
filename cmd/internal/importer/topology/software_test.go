package topology

import "testing"

// TestSoftware checks which software is recognized from the names of services and images.
func TestSoftware(t *testing.T) {
	tests := []struct {
		service, image string
		want           Software
	}{
		{"o1.ingest.sentry.io", "", Software{LeftOut: Telemetry}},
		{"notsentry.io", "", Software{}},
		{"db", "postgres", Software{Title: "PostgreSQL", Store: true, Agreement: Primary}},
		{"valkey-cart", "ghcr.io/valkey-io/valkey:9.0.4-alpine3.23",
			Software{Title: "Valkey", Store: true, Agreement: Primary}},
		{"sql", "mcr.microsoft.com/mssql/server:2022-latest",
			Software{Title: "SQL Server", Store: true, Agreement: Primary}},
		{"broker", "localhost:5000/cp-kafka@sha256:00", Software{Title: "Kafka", Store: true, Agreement: Majority}},
		{"Kafka", "example.com/shop:1-kafka", Software{Title: "Kafka", Store: true, Agreement: Majority}},
		{"kafka-consumer", "example.com/shop/kafka-consumer", Software{}},
		{"web", "nginx:1.27-alpine", Software{Title: "nginx", Proxy: true}},
		{"server", "example.com/shop/server", Software{}},
		{"orders-db", "example.com/shop/orders", Software{Store: true, Agreement: Primary}},
		{"tracing", "jaegertracing/all-in-one:1", Software{LeftOut: Telemetry}},
		{"metrics", "oliver006/redis_exporter", Software{LeftOut: Telemetry}},
		{"report-exporter", "example.com/report-exporter", Software{}},
		{"load_generator", "example.com/shop:load", Software{LeftOut: Drives}},
		{"admin", "mongo-express", Software{LeftOut: Operators}},
		{"events", "quay.io/strimzi/kafka-operator:1", Software{LeftOut: Cluster}},
		{"tour-operator", "example.com/travel/tour-operator", Software{}},
		{"feature-flags", "example.com/shop/flags", Software{Optional: true}},
		{"", "", Software{}},
	}
	for _, test := range tests {
		if got := SoftwareOf(test.service, test.image); got != test.want {
			t.Errorf("%s, %s: %+v, want %+v", test.service, test.image, got, test.want)
		}
	}
}
