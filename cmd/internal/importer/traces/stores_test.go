package traces

import "testing"

// The spans decide the kind of a store, whatever its host is called.
func TestKindOfStore(t *testing.T) {
	for _, c := range []struct {
		system, host, title string
		isDatabase          bool
	}{
		{"db.system=postgresql", "primary.venue.internal", "PostgreSQL", true},
		{"db.system.name=oracle.db", "primary", "Database", true},
		{"db.system=postgresql", "redis", "PostgreSQL", true},
		{"db.system=mysql", "mariadb", "MariaDB", true},
		{"db.system=redis", "orders-db", "Redis", false},
		{"db.system=elasticache", "orders-db", "Cache", false},
		{"messaging.system=kafka", "events-db", "Kafka", false},
		{"messaging.system=other", "events", "", false},
	} {
		top, problems := Decode(file(otelSpan("shop", 1, 0, "CLIENT", c.system, "server.address="+c.host)))
		if top == nil {
			t.Fatal(problems)
		}
		if s := top.Find(c.host); s.Title != c.title || s.IsDatabase() != c.isDatabase {
			t.Errorf("%+v gives the title %q", c, s.Title)
		}
	}
}
