package compose

import (
	"strings"
	"testing"
)

// TestEasilyMisread imports Compose projects with settings that are easy to overlook, such as `required: false`,
// `!reset`, raw environment files and batch jobs. It compares a summary of the diagnostics, services and calls with
// the expected text.
func TestEasilyMisread(t *testing.T) {
	for _, c := range []struct{ name, archive, want string }{
		{name: "not required", archive: `
services:
  web: {restart: always, environment: {CACHE_HOST: cache}, depends_on: {cache: {required: false}}}
  cache: {restart: always}
`, want: `
web x1
  cache by CACHE_HOST, optional
cache x1`},
		{name: "reset and override", archive: `
-- compose.yaml --
services:
  web: {restart: always, depends_on: [db]}
  api: {scale: 3}
  db: {restart: always}
  debugger: {}
-- compose.prod.yaml --
services:
  debugger: !reset null
  api: !override {restart: always}
  web: {depends_on: {db: !reset null}, networks: {back: !reset null}}
`, want: `
web x1
api x1
db x1`},
		{name: "raw environment file", archive: `
-- compose.yaml --
services:
  web: {restart: always, env_file: [{path: web.env, format: raw}]}
  api: {restart: always}
-- beside --
-- web.env --
GREETING="hello ${
API_HOST=api
`, want: `
web x1
  api by API_HOST
api x1`},
		{name: "swarm", archive: `
services:
  web: {deploy: {replicas: 3, placement: {max_replicas_per_node: 1}}}
`, want: `
compose.yaml:3:42 W168 Downtime may be too high: this looks like a Swarm stack, but the model runs everything on one machine.
web x3`},
		{name: "jobs", archive: `
services:
  web: {restart: always, environment: {BACKUP_URL: "http://backup"}, depends_on: [schema]}
  backup: {restart: always, environment: {API_HOST: api}}
  api: {restart: on-failure, command: sh -c "./migrate.sh && ./serve"}
  schema: {restart: on-failure, command: [rails, "db:migrate"]}
  migrator: {}
`, want: `
web x1
  backup by BACKUP_URL
backup x1
  api by API_HOST
api x1
asks for something starts api after Docker or its host restarts, which the policy on-failure does not: 
without schema: batch job
without migrator: batch job`},
		{name: "nothing else calls it", archive: `
services:
  gate: {restart: always, environment: {API_HOST: api}, depends_on: [ledger]}
  ledger: {restart: always, depends_on: [api]}
  api: {restart: always}
`, want: `
gate x1
  api by API_HOST
  ledger by depends_on? listed in depends_on, but no setting has its address
ledger x1
api x1`},
		{name: "shared file and anchor", archive: `
-- compose.yaml --
x-app: &app {restart: always, volumes: ["./conf:/etc/app"], depends_on: [db, smtp]}
services:
  web: *app
  worker: *app
  db: {restart: always}
  smtp: {restart: always}
-- beside --
-- conf/app.yml --
database.host: db
mail.host: smtp
`, want: `
web x1
  db by app.yml
  smtp by app.yml? found in app.yml, which 2 services share
worker x1
  db by app.yml
  smtp by app.yml? found in app.yml, which 2 services share
db x1
smtp x1`},
		{name: "unreadable files", archive: `
services:
  web: {restart: always, build: web, volumes: ["./nginx.conf:/etc/nginx/nginx.conf"]}
  api: {restart: always, build: {dockerfile_inline: "ENV WEB_HOST=web"}}
`, want: `
web x1
api x1
  web by WEB_HOST
asks for the file web/Dockerfile: it cannot be read: no such file
asks for the file ./nginx.conf: it cannot be read: no such file
`},
		{name: "no error with an empty name", archive: "include: [a.yaml, b.yaml]", want: `
compose.yaml:1:11 E142 Cannot read "a.yaml": no such file.`},
	} {
		if got := strings.TrimSpace(summary(decode(c.archive))); got != strings.TrimSpace(c.want) {
			t.Errorf("%s: got\n%s\nwant%s", c.name, got, c.want)
		}
	}
}
