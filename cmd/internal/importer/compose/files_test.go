package compose

import (
	"strings"
	"testing"
)

// TestMerging checks that each project equals the single file that compose-go's rules make of it.
func TestMerging(t *testing.T) {
	web := func(settings string) string { return "services: {web: {" + settings + "}, a: {}, b: {}}" }
	const override = "compose.override.yaml"
	type files = map[string]string
	for name, c := range map[string]struct {
		main, want string
		title      string // the top-level setting that precedes want
		others     files
	}{
		"order of COMPOSE_FILE": {main: web("scale: 2"), want: "scale: 2",
			others: files{".env": "COMPOSE_FILE=x.yaml:compose.yaml", "x.yaml": web("scale: 3"), override: web("scale: 4")}},
		"COMPOSE_FILE of Windows": {main: web("scale: 2"), want: "scale: 3",
			others: files{".env": "COMPOSE_FILE=compose.yaml;x.yaml", "x.yaml": web("scale: 3"), override: web("scale: 4")}},
		"COMPOSE_PATH_SEPARATOR": {main: web("scale: 2"), want: "scale: 3",
			others: files{".env": "COMPOSE_PATH_SEPARATOR=:\nCOMPOSE_FILE=compose.yaml:x;y.yaml", "x;y.yaml": web("scale: 3")}},
		"a named file beats COMPOSE_FILE": {main: web("scale: 2"), want: "scale: 2",
			others: files{".env": "COMPOSE_FILE=x.yaml", "x.yaml": web("scale: 3")}},
		"two override files": {main: web(""), want: "scale: 2",
			others: files{"compose.override.yml": web("scale: 2"), override: web("scale: 3")}},
		"profiles": {main: web("profiles: [q]"), others: files{".env": "COMPOSE_PROFILES=p, q"}},
		"env_file of include": {main: "include: [{path: x.yaml, env_file: [a.env, /dev/null, b.env]}]", want: "scale: 2",
			others: files{"x.yaml": "name: x\n" + web("scale: $N"), ".env": "M=2", "a.env": "N=3", "b.env": "M=4\nN=$M"}},
		"two includes": {main: "include: [x.yaml, y.yaml]", want: "scale: 2",
			others: files{"x.yaml": web("scale: 2"), "y.yaml": web("scale: 3")}},
		"an include beats extends": {main: "include: [x.yaml]\n" + web("extends: {file: y.yaml, service: web}"), want: "scale: 2",
			others: files{"x.yaml": web("scale: 2"), "y.yaml": web("scale: 3")}},
		"extends an included service": {main: "include: [x.yaml]\nservices: {web: {extends: a}}", others: files{"x.yaml": web("")}},
		"references in env_file": {main: web("env_file: [a.env, b.env, a.env]"), want: "environment: {X_HOST: b, Y_HOST: a}",
			others: files{".env": "Y_HOST=a", "a.env": "N=b\nX_HOST=a", "b.env": "X_HOST=$N\nY_HOST"}},
		"reset variable": {main: web("env_file: a.env, environment: {X_HOST: b}"), want: "environment: {X_HOST: a}",
			others: files{"a.env": "X_HOST=a", override: web("environment: {X_HOST: !reset null}")}},
		"build": {main: web("build: app"), want: "environment: {X_HOST: a}",
			others: files{override: web("build: {target: prod}"), "app/Dockerfile": "ENV X_HOST=a"}},
		"mounts": {main: web("volumes: ['./a.conf:/etc/x.conf:ro']"),
			others: files{override: web("volumes: ['./b.conf:/etc/x.conf']"), "a.conf": "proxy_pass http://a;", "b.conf": ""}},
		"project name": {main: "name: b\n" + web("environment: {X_HOST: $COMPOSE_PROJECT_NAME}"), want: "environment: {X_HOST: a}",
			others: files{override: "name: ${N:-a}"}, title: "name: a"},
		"project name in .env": {main: "name: b\n" + web("environment: {X_HOST: $COMPOSE_PROJECT_NAME}"),
			want: "environment: {X_HOST: a}", others: files{".env": "COMPOSE_PROJECT_NAME=a"}, title: "name: b"},
		"project name in an include": {main: "name: a\ninclude: [x.yaml]", want: "environment: {X_HOST: a}",
			others: files{"x.yaml": "name: b\n" + web("environment: {X_HOST: $COMPOSE_PROJECT_NAME}")}, title: "name: a"},
		"null command": {main: web("command: --url=http://a"), others: files{override: web("command: null")}},
		"depends_on": {main: web("depends_on: {a: {required: false, condition: service_completed_successfully}}"),
			want:   "depends_on: {a: {required: false}}",
			others: files{override: web("depends_on: {a: {condition: service_started}}")}},
	} {
		var archive strings.Builder
		archive.WriteString("-- compose.yaml --\n" + c.main + "\n-- beside --\n")
		for file, text := range c.others {
			archive.WriteString("-- " + file + " --\n" + text + "\n")
		}
		if got, want := summary(decode(archive.String())), summary(decode(c.title+"\n"+web(c.want))); got != want {
			t.Errorf("%s: got\n%swant\n%s", name, got, want)
		}
	}
}
