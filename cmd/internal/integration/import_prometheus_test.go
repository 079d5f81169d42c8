package integration_test

import (
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"nines/model/modeltest"
)

// during returns 1 in the given minutes, and otherwise 0.
func during(minute, start, length int) float64 {
	if minute >= start && minute < start+length {
		return 1
	}
	return 0
}

// monitoredShop has two days of data. web needs cache, needs cart for 40 % of its requests, and works without recs.
// Their own outages last 10, 30, 50 and 20 minutes. db never fails.
func monitoredShop() *fakePrometheus {
	call := func(client, server string, total float64, failing func(m int) float64) fakeCall {
		counts := func(m int) (float64, float64) { return total, total * failing(m) }
		return fakeCall{client: client, server: server, counts: counts}
	}
	cache := func(m int) float64 { return during(m, 500, 30) }
	cart := func(m int) float64 { return during(m, 900, 50) }
	return &fakePrometheus{
		minutes: 2880,
		probe:   func(int) float64 { return 1 },
		calls: []fakeCall{
			call("user", "web", 1000, func(m int) float64 { return during(m, 100, 10) + cache(m) + 0.4*cart(m) }),
			call("web", "cache", 1000, cache),
			call("web", "cart", 1000, cart),
			call("web", "recs", 1000, func(m int) float64 { return during(m, 1300, 20) }),
			call("cart", "db", 250, func(int) float64 { return 0 }),
		},
	}
}

// runOn runs a command with the arguments of a server at its end, checks the exit code, and returns all output.
func runOn(t *testing.T, server []string, want int, args ...string) string {
	t.Helper()
	code, stdout, stderr := run(slices.Concat(args, server)...)
	if code != want {
		t.Fatalf("%v: exit code %d, want %d\n%s%s", args, code, want, stdout, stderr)
	}
	return stdout + stderr
}

// wantPhrases checks that text has each phrase, whatever its spacing. A phrase that starts with "!" must be absent.
func wantPhrases(t *testing.T, text string, phrases ...string) {
	t.Helper()
	flat := strings.Join(strings.Fields(text), " ")
	for _, phrase := range phrases {
		if wanted, absent := strings.CutPrefix(phrase, "!"); strings.Contains(flat, wanted) == absent {
			t.Errorf("want %q in:\n%s", phrase, text)
		}
	}
}

func TestPrometheusImport(t *testing.T) {
	server := monitoredShop().start(t)
	file := filepath.Join(t.TempDir(), "shop.nines")
	// web loses 10 + 30 + 0.4 * 50 of 2,880 minutes.
	wantPhrases(t, runOn(t, server, 0, "import", "prometheus", "-o", file),
		"web 1 h 59.9 min", "1 hard, 1 partial, 1 soft and 1 unknown", "N285", "!warning")
	imported := read(t, file)
	wantPhrases(t, imported, "web-repair = 10m", "cache-service-repair = 30m", "cache-service-fails = 1.98d",
		"needs cache-service # [measured", "needs cart hits 40%", "optional recs", "the longest lasted 20 min",
		"needs db hits 25% # [observed", "[guess] no outage", "!db-fails", "![assumed", "!nines: ignore")
	wantPhrases(t, runOn(t, server, 0, "import", "prometheus", "--update", file), "No changes")
	wantPhrases(t, runOn(t, server, 0, "fit", "--update", file), "No changes")
	if read(t, file) != imported {
		t.Errorf("the same metrics changed the model:\n%s", read(t, file))
	}
	wantPhrases(t, runOn(t, server, 0, "replay", file, "--tolerance", "0.1%"), "4 faults", "3 outages explained")
	wantPhrases(t, runOn(t, server, 0, "replay", file, "--tolerance", "1%", "--from", "2025-06-02"), "0 faults")
	if !modeltest.Long() {
		return
	}

	// The metrics have no requests to the system, so they are about the service above it.
	above := strings.Replace(imported, "needs cache-service", "needs backend", 1) + "system backend = cache-service\n"
	wantPhrases(t, runOn(t, server, 0, "replay", reportModel(t, above), "--tolerance", "20%"), "3 outages explained")

	edited := reportModel(t, strings.Replace(imported, "needs cache-service", "optional cache-service", 1))
	runOn(t, server, 1, "replay", edited, "--tolerance", "20%")
	wantPhrases(t, runOn(t, server, 0, "import", "prometheus", "--update", edited), "value was kept", "W195")
	wantPhrases(t, runOn(t, server, 0, "import", "prometheus", "--map", "ca*=store", "--map", "x=y"), "4 services", "W197")
}

func TestPrometheusUpdatesOtherImports(t *testing.T) {
	file := reportModel(t, `component pod { fails every 60d repair 20s }
component cache-service "cache" { availability 99.98% repair 1h }
service web { runs pod x 3 needs cache-service, cart, recs, mail }
service cart { fails every 9d repair 1m }
service recs { runs pod x 2 }
service mail { runs pod x 2 }
# [import-record: kubernetes]
#   web x 3: cache-service, cart, mail, recs
#   cache-service, cart, recs x 2, mail x 2
`)
	server := monitoredShop().start(t)
	wantPhrases(t, runOn(t, server, 0, "import", "prometheus", "--update", file), "cart keeps the failures")
	updated := read(t, file)
	wantPhrases(t, updated, "runs pod x 3 needs mail", "optional recs", "needs cart hits 40%", "service db",
		"fails every web-fails", "fails every cache-service-fails", "!99.98%", "!cart-fails")
	// The second day has no outages, so it does not overrule the measurements.
	runOn(t, server, 0, "import", "prometheus", "--update", file, "--from", "2025-06-02")
	wantPhrases(t, read(t, file), "optional recs", "needs cart hits 40%", "web-repair = 10m", "!from 2025-06-01")
}

func TestPrometheusErrorRatio(t *testing.T) {
	file := reportModel(t, `param web-fails = 1y
param web-repair = 1h
param cart-fails = 1y
component redis "cache" { fails every 1y repair 1h }
component cart[2] { fails every cart-fails repair 1h }
service carts { runs cart }
service web { fails every web-fails repair web-repair needs redis, carts hits 40% }
`)
	server := append(monitoredShop().start(t), "--error-ratio", "ratio")
	wantPhrases(t, runOn(t, server, 0, "fit"), "component cache-and-web", "!W195")
	wantPhrases(t, runOn(t, server, 0, "fit", "--update", file), "web-repair is now 10m", "describes one replica")
	runOn(t, server, 0, "replay", file, "--tolerance", "0.1%")
	server[len(server)-1] = "1 - ratio"
	wantPhrases(t, runOn(t, server, 2, "fit", "--update", file), "share of successful requests")
}

// web fails by itself for 10 minutes, and for the 30 minutes in which both a and b are down.
func TestPrometheusFallback(t *testing.T) {
	web := func(m int) (float64, float64) { return 100, 100 * (during(m, 130, 30) + during(m, 900, 10)) }
	f := &fakePrometheus{minutes: 2880, calls: []fakeCall{
		{client: "user", server: "web", counts: web},
		{client: "web", server: "a", counts: func(m int) (float64, float64) { return 100, 100 * during(m, 100, 60) }},
		{client: "web", server: "b", counts: func(m int) (float64, float64) { return 100, 100 * during(m, 130, 60) }},
	}}
	server := f.start(t)
	wantPhrases(t, runOn(t, server, 0, "import", "prometheus"), "optional a", "optional b", "web-repair = 20m")
	commands := [][]string{{"fit"}, {"fit", "--error-ratio", "ratio"}, {"import", "prometheus"}}
	for t, command := range modeltest.Rows(t, 1, commands) {
		file := reportModel(t, `param web-repair = 1h
component a { fails every 1y repair 1h }
component b { fails every 1y repair 1h }
service web { fails every 1y repair web-repair needs a or b }
`)
		wantPhrases(t, runOn(t, server, 0, append(command, "--update", file)...), "web-repair is now 10m")
		wantPhrases(t, runOn(t, server, 0, "replay", file, "--tolerance", "0.1%"), "3 faults")
	}
}

func TestPrometheusLimits(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	// silent removes the requests of a call for some time.
	silent := func(c *fakeCall, start, length int) {
		counts := c.counts
		c.counts = func(m int) (float64, float64) {
			total, failed := counts(m)
			recorded := 1 - during(m, start, length)
			return recorded * total, recorded * failed
		}
	}
	tests := map[string]struct {
		change func(*fakePrometheus)
		want   []string
	}{
		"no probe": {
			change: func(f *fakePrometheus) {
				f.probe = nil
				silent(&f.calls[0], 100, 10)
			},
			want: []string{"[assumed", "2025-06-01 01:40 (10 min)", "shop.example/health", "!hunter2", "!web-fails"},
		},
		"probe": {
			change: func(f *fakePrometheus) {
				f.probe = func(m int) float64 { return 1 - during(m, 100, 10) }
				silent(&f.calls[0], 100, 10)
			},
			want: []string{"web-repair = 10m", "![assumed"},
		},
		"silence behind a gateway": {
			change: func(f *fakePrometheus) {
				f.calls[0].client = "gateway"
				silent(&f.calls[0], 2000, 30)
			},
			want: []string{"[assumed", "hardly any traffic at 2025-06-02 09:20 (30 min)"},
		},
		"scraped gateway": {
			change: func(f *fakePrometheus) {
				f.calls[0].client = "gateway"
				scrapes := func(int) (float64, float64) { return 4, 0 }
				f.calls = append(f.calls, fakeCall{client: "user", server: "gateway", counts: scrapes})
			},
			want: []string{"5 services", "!warning"},
		},
		"gap": { // 2,880 - 1,410 - 30 minutes are left
			change: func(f *fakePrometheus) { silent(&f.calls[1], 1400, 1410) },
			want:   []string{"cache-service-fails = 1d", "cache-service-repair = 30m"},
		},
		"new series": { // half of the requests fail in one minute; the large values are those of an old counter
			change: func(f *fakePrometheus) {
				first := func(m int) (float64, float64) {
					return 250*during(m, 2000, 1) + 1e6*during(m, 2500, 1), 250*during(m, 2000, 1) + 200*during(m, 2500, 1)
				}
				f.firstValues = []fakeCall{{client: "cart", server: "db", counts: first}}
			},
			want: []string{"db-repair = 30s", "db-fails = 2d"},
		},
		"vanished call": {
			change: func(f *fakePrometheus) { silent(&f.calls[1], 500, 30) },
			want:   []string{"failing: web → cache.", "peer.service"},
		},
		"unknown server": {
			change: func(f *fakePrometheus) { f.calls[1].server = "unknown" },
			want:   []string{"peer.service", "!service unknown"},
		},
		"no requests": {
			change: func(f *fakePrometheus) { f.calls = f.calls[1:] },
			want:   []string{"web unknown 1.65 h unknown", "outages of web are unknown", "[assumed"},
		},
		"warnings": {
			change: func(f *fakePrometheus) { f.warnings = []string{"eu2 is down"} },
			want:   []string{"eu2 is down", "[assumed", "1 warning"},
		},
		"recording rules": {
			change: func(f *fakePrometheus) { f.recorded = true },
			want:   []string{"5 services", "[entry]", "!service user", "!warning"},
		},
		"service named user": {
			change: func(f *fakePrometheus) { f.calls[1].server = "user" },
			want:   []string{"needs user", "user-repair = 30m", "!needs web", "!optional web", "!warning"},
		},
		"names that differ in case": {
			change: func(f *fakePrometheus) { f.calls[4].server = "Recs" },
			want:   []string{"recs-repair = 20m", "!Recs-repair"},
		},
		"odd name": {
			change: func(f *fakePrometheus) { f.calls[3].server = "a\" }\nuse \"x\x1b" },
			want:   []string{"repair = 20m", "5 services", "!\x1b"},
		},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			f := monitoredShop()
			test.change(f)
			wantPhrases(t, runOn(t, f.start(t), 0, "import", "prometheus"), test.want...)
		})
	}
}

func TestPrometheusCommonCause(t *testing.T) {
	zone := func(m int) (float64, float64) { return 100, 100 * during(m%700, 100, 10) }
	f := &fakePrometheus{minutes: 2880, calls: []fakeCall{
		{client: "gateway", server: "web", counts: zone},
		{client: "web", server: "a", counts: zone},
		{client: "web", server: "b", counts: zone},
	}}
	server := f.start(t)
	file := filepath.Join(t.TempDir(), "shop.nines")
	wantPhrases(t, runOn(t, server, 0, "import", "prometheus", "-o", file), "web 40 min 41.0 min", "!W195")
	wantPhrases(t, read(t, file), "needs a-and-b # [shared]")
	wantPhrases(t, runOn(t, server, 0, "import", "prometheus", "--update", file), "No changes")
	wantPhrases(t, runOn(t, server, 0, "replay", file, "--tolerance", "1%"), "!Possible common cause")
	independent := reportModel(t, "component a, b { fails every 1d repair 10m }\nservice web { needs a, b }\n")
	wantPhrases(t, runOn(t, server, 0, "replay", independent), "Possible common cause")
}

func TestPrometheusErrors(t *testing.T) {
	const text = "service web { fails every 1y repair 1h }\n"
	file := reportModel(t, text)
	f := monitoredShop()
	f.breaks = true
	server := f.start(t)
	wantPhrases(t, runOn(t, server, 3, "import", "prometheus", "--update", file), "HTTP 502")
	if read(t, file) != text {
		t.Error("a failed read changed the model")
	}
	wantPhrases(t, runOn(t, server, 2, "fit", "--from", "2025-06-20"), "no matching calls")
	wantPhrases(t, runOn(t, server, 2, "fit", "--from", "2025-08-01"), "The period must")
	wantPhrases(t, runOn(t, server, 2, "fit", "--header", "Bearer hunter2"), "NAME: VALUE", "!hunter2")
	wantPhrases(t, runOn(t, server, 2, "fit", "--deploys", "3"), "--deploys does not apply")
	wantPhrases(t, runOn(t, nil, 2, "fit", "log.csv", "--select", "a"), "--select applies only")
	withPassword := strings.Replace(server[0], "://", "://me:hunter2@", 1)
	wantPhrases(t, runOn(t, nil, 2, "replay", withPassword, file), "!hunter2")
}

// monitoredFleet returns 30 days of a system with five calls for each service. A third each of the calls are hard,
// partial and soft. Each service has two outages, and a failed request in every tenth minute.
func monitoredFleet(services int) *fakePrometheus {
	const leaves = 10
	f := &fakePrometheus{minutes: 30 * 1440}
	random := rand.New(rand.NewPCG(1, 1))
	failing := make([][]float32, services)
	add := func(client string, server int) {
		f.calls = append(f.calls, fakeCall{client: client, server: fmt.Sprint("s", server),
			counts: func(m int) (float64, float64) {
				total := float64(5000+m%997) + 0.125
				return total, max(total*float64(failing[server][m]), during(m%10, 0, 1))
			}})
	}
	called := map[int]bool{}
	for i := range services {
		failing[i] = make([]float32, f.minutes)
		for range 2 {
			copy(failing[i][random.IntN(f.minutes):], slices.Repeat([]float32{1}, 10))
		}
		if i < leaves {
			continue
		}
		for _, server := range random.Perm(i)[:5] {
			add(fmt.Sprint("s", i), server)
			called[server] = true
			hits := []float32{1, 0.4, 0}[random.IntN(3)]
			for m, share := range failing[server] {
				failing[i][m] += (1 - failing[i][m]) * hits * share
			}
		}
	}
	for i := range services {
		if !called[i] || i < leaves {
			add("gateway", i)
		}
	}
	return f
}

// BenchmarkImportPrometheus runs nines as a process of its own, so that its CPU time leaves out the server's.
func BenchmarkImportPrometheus(b *testing.B) {
	program := filepath.Join(programFolder(b), "nines")
	for _, services := range []int{50, 100, 200} {
		b.Run(fmt.Sprint(services), func(b *testing.B) {
			f := monitoredFleet(services)
			args := append([]string{"import", "prometheus", "--max-memory", "1GiB"}, f.start(b)...)
			var state *os.ProcessState
			for b.Loop() {
				c := exec.Command(program, args...)
				if output, err := c.CombinedOutput(); err != nil {
					b.Fatalf("%v\n%s", err, output[max(0, len(output)-1000):])
				}
				state = c.ProcessState
			}
			b.ReportMetric((state.UserTime() + state.SystemTime()).Seconds(), "cpu-s")
			b.ReportMetric(float64(len(f.calls)), "calls")
		})
	}
}
