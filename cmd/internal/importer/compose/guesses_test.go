package compose

import (
	"slices"
	"strings"
	"testing"

	"nines/cmd/internal/importer/topology"
)

// TestOnlyDatabaseIsRequired checks which calls `required: false` makes optional.
func TestOnlyDatabaseIsRequired(t *testing.T) {
	const others = `
  db: {image: postgres}
  standby: {image: postgres, environment: {PRIMARY_HOST: db}}
  mongo: {image: mongo}
  cache: {image: redis}
  index: {image: elasticsearch}
  search: {image: opensearch}
  pool: {image: pgbouncer, environment: {DB_HOST: db}}`
	for _, c := range []struct{ callee, addresses, want string }{
		{callee: "db", addresses: "A_HOST: db", want: "asked"},
		{callee: "db", addresses: "A_HOST: db, B_HOST: cache", want: "asked"},
		{callee: "db", addresses: "A_HOST: db, B_HOST: standby", want: "asked"},
		{callee: "db", addresses: "A_HOST: db, B_HOST: pool", want: "asked"},
		{callee: "pool", addresses: "A_HOST: pool", want: "asked"},
		{callee: "db", addresses: "A_HOST: db, B_HOST: mongo", want: "optional"},
		{callee: "db", addresses: "A_HOST: db, B_URL: 'mysql://elsewhere/shop'", want: "optional"},
		{callee: "db", addresses: "A_HOST: db, B_HOST: cache, C_HOST: index", want: "asked"},
		{callee: "index", addresses: "A_HOST: db, B_HOST: index", want: "optional"},
		{callee: "index", addresses: "A_HOST: index", want: "asked"},
		{callee: "index", addresses: "A_HOST: index, B_HOST: search", want: "optional"},
		{callee: "pool", addresses: "A_HOST: pool, B_HOST: mongo", want: "optional"},
		{callee: "db", want: "optional"},
		{callee: "cache", addresses: "A_HOST: cache", want: "optional"},
		{callee: "cache", addresses: "A_HOST: cache, B_HOST: db", want: "optional"},
	} {
		web := mustDecode(t, "services:\n  web: {environment: {"+c.addresses+"}, depends_on: {"+c.callee+": {required: false}}}"+others).Find("web")
		call := web.Calls[slices.IndexFunc(web.Calls, func(call topology.Call) bool { return call.To == c.callee })]
		if call.Optional != (c.want == "optional") || strings.Contains(call.Doubt, "required: false") != (c.want == "asked") {
			t.Errorf("%+v: got %+v", c, call)
		}
	}
}

// TestRunsOnce checks which services count as jobs, and that the advice to restart a possible job has a condition.
func TestRunsOnce(t *testing.T) {
	for _, c := range []struct{ name, settings, address, dependsOn, want string }{
		{name: "seeder", want: "job"},
		{name: "api-init", want: "job"},
		{name: "data", settings: "command: ./bin/seed", want: "job"},
		{name: "data", settings: "command: [rails, 'db:seed']", want: "job"},
		{name: "data", settings: "command: ./fill", want: "either"},
		{name: "data", settings: "command: ./node --seed", want: "either"},
		{name: "linseed", want: "either"},
		{name: "seeder", settings: "labels: [traefik.enable=true]", want: "either"},
		{name: "seeder", settings: "ports: ['81:80']", want: "server"},
		{name: "seeder", address: "PEER_HOST: seeder", want: "server"},
		{name: "seeder", dependsOn: "seeder", want: "asked"},
		{name: "data", settings: "command: ./bin/seed", dependsOn: "data", want: "asked"},
		{name: "ring-seed", address: "CONTACT_POINTS: ring-seed", want: "asked"},
		{name: "data", settings: "command: [rails, 'db:migrate']", dependsOn: "data", want: "job"},
		{name: "data", settings: "command: sh -c './wait && ./migrate'", want: "job"},
		{name: "data", settings: "command: sh -c './server & ./migrate'", want: "either"},
		{name: "data", settings: "command: 'npm run start:seed'", want: "either"},
		{name: "data", settings: "command: ./server --config /etc/app --migrations-dir /app/migrations", want: "either"},
		{name: "data", settings: "command: ./server --dir=/app/migrations --quiet", want: "either"},
		{name: "data", settings: "command: ./start.sh -d ./migrations", want: "either"},
		{name: "data", settings: "command: [--mode, seed]", want: "either"},
		{name: "data", settings: "command: sh -c './migrate --force; ./server'", want: "either"},
		{name: "data", settings: "command: sh -c './migrate --force && ./server'", want: "either"},
		{name: "data", settings: `command: [sh, -c, "./migrate --force\n./server"]`, want: "either"},
		{name: "data", settings: "command: ./migrate --dir /app/migrations --force", want: "job"},
		{name: "data", settings: "command: flyway -user=app migrate", want: "job"},
		{name: "data", settings: "command: ./wait db -t 5 -- ./migrate", want: "job"},
		{name: "data", settings: "command: [/bin/bash, -ec, ./migrate.sh]", want: "job"},
		{name: "data", settings: "command: [-c, ./migrate.sh]", want: "job"},
		{name: "data", settings: "command: python3 -u migrate.py", want: "job"},
		{name: "account-setup", settings: "expose: [8080]", want: "either"},
		{name: "account-setup", settings: "ports: [8080]", want: "either"},
		{name: "account-setup", settings: "healthcheck: {test: [CMD, check]}", want: "either"},
		{name: "account-setup", settings: "healthcheck: {test: [CMD, check], disable: true}", want: "job"},
		{name: "account-setup", settings: "expose: []", want: "job"},
		{name: "setup-api", want: "either"},
		{name: "data", settings: "command: ./migrate, ports: ['81:80']", want: "server"},
		{name: "seed", settings: "image: cassandra", want: "server"},
	} {
		top := mustDecode(t, "services:\n  web: {restart: always, environment: {"+c.address+"}, depends_on: ["+c.dependsOn+"]}\n  "+
			c.name+": {restart: on-failure, "+c.settings+"}")
		got := "job"
		if top.Find(c.name) != nil {
			got = "server"
		}
		if slices.ContainsFunc(top.Questions, func(q topology.Question) bool { return strings.Contains(q.Answer, "only once") }) {
			got = "either"
		}
		if slices.ContainsFunc(top.Questions, func(q topology.Question) bool { return strings.Contains(q.Subject, "suggests a job") }) {
			got = "asked"
		}
		if got != c.want {
			t.Errorf("%+v: got %s", c, got)
		}
	}
}

// TestPublicHostOfAnother checks that a host which a proxy serves gives a question about the service behind it.
func TestPublicHostOfAnother(t *testing.T) {
	for more, want := range map[string]int{"": 1, "UI_URL: 'http://ui'": 0} {
		top := mustDecode(t, `services:
  api: {image: api, environment: {BASE_URL: "https://www.shop.example", `+more+`}}
  ui: {image: ui, environment: {VIRTUAL_HOST: www.shop.example, BASE_URL: "https://www.shop.example"}}`)
		if len(top.Questions) != want || len(top.Find("api").Calls) != 1-want || top.Find("ui").Calls != nil {
			t.Errorf("got %+v and %+v", top.Services, top.Questions)
		} else if want == 1 && top.Questions[0].Answer != "add `needs ui` to api." {
			t.Errorf("got %+v", top.Questions)
		}
	}
}

// A service that is always restarted is no job, whatever its name or command says.
func TestRestartedIsNoJob(t *testing.T) {
	for policy, isJob := range map[string]bool{"always": false, "unless-stopped": false, "'no'": true} {
		top := mustDecode(t, "services:\n  web: {restart: always}\n  seeder: {restart: "+policy+"}\n"+
			"  data: {command: ./migrate, restart: "+policy+"}")
		for _, name := range []string{"seeder", "data"} {
			if (top.Find(name) == nil) != isJob {
				t.Errorf("%s with restart: %s: got %+v", name, policy, top.Find(name))
			}
		}
	}
}
