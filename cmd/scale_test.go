package cmd

import (
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// architecture returns a model of a company with the given number of services, in teams of 25, on three zones. Each
// service depends on some services of its team, on some of 20 shared services, and perhaps on a database. With zoned, the
// services have fallbacks, and pods that can fail silently. With wide, they depend on any service of the layers below.
func architecture(services int, zoned, wide bool) string {
	const team, shared, layers = 25, 20, 6
	var b strings.Builder
	r := rand.New(rand.NewPCG(uint64(services), 1))
	among := func(list ...int) int { return list[r.IntN(len(list))] }
	fmt.Fprintln(&b, "domain zone[3] { fails every 3y repair 2h }")
	fmt.Fprintln(&b, "component pod { fails restart every 20d repair 30s  fails silent every 1y detect 2m repair 1m }")
	databases := max(1, services/team)
	for i := range databases {
		for k, name := range []string{"db", "replica"} {
			fmt.Fprintf(&b, "component %s%d in zone[%d] { fails every %dd repair %dm }\n",
				name, i, (i+k)%3+1, among(90, 120, 180, 365), among(5, 10, 12, 20))
		}
	}
	for i := range services {
		var needs []string
		for range 2 + r.IntN(4) {
			below := min(i, shared)
			switch {
			case wide:
				// This is about the number of services in the layers below that of service i.
				below = i * layers / services * services / layers
			case i%team > 0 && r.IntN(5) > 0:
				needs = append(needs, fmt.Sprint("s", i/team*team+r.IntN(i%team)))
				continue
			}
			if below > 0 {
				needs = append(needs, fmt.Sprint("s", r.IntN(below)))
			}
		}
		if zoned && len(needs) > 2 && needs[0] != needs[1] && r.IntN(3) == 0 {
			needs = append(needs[2:], needs[0]+" else "+needs[1]+" covers 80%")
		}
		if r.IntN(5) < 2 {
			needs = append(needs, fmt.Sprintf("db%d else replica%[1]d covers 80%%", i/team%databases))
		}
		fmt.Fprintf(&b, "service s%d {\n", i)
		if zoned {
			fmt.Fprintf(&b, "  runs %d of pod x %d in zone retry 1\n", among(1, 2), among(3, 4))
		} else {
			fmt.Fprintf(&b, "  fails every %dd repair %dm\n", among(30, 60, 90, 180), among(5, 10, 30))
		}
		if needs != nil {
			fmt.Fprintf(&b, "  needs %s\n", strings.Join(needs, ", "))
		}
		fmt.Fprintln(&b, "}")
	}
	fmt.Fprintf(&b, "system shop = series(s%d, s%d, s%d)\n", services-3, services-2, services-1)
	return b.String()
}

// BenchmarkScale runs whole commands on architectures of growing size. The time per service should hardly grow.
func BenchmarkScale(b *testing.B) {
	for _, command := range []string{"check", "eval", "graph", "report", "simulate --runs 1"} {
		for _, services := range []int{250, 1000, 5000, 20_000} {
			benchmarkCommand(b, command, services, false, false)
		}
	}
	benchmarkCommand(b, "eval", 250, true, false)
	benchmarkCommand(b, "eval", 250, true, true)
	benchmarkCommand(b, "simulate --runs 100", 250, true, false)
}

// benchmarkCommand times a command on a generated model with the given number of services, and reports the time per
// service. With zoned, the services have fallbacks and pods that can fail silently. With wide, they depend on any
// service of the layers below.
func benchmarkCommand(b *testing.B, command string, services int, zoned, wide bool) {
	b.Run(fmt.Sprintf("%s/%d zoned %v wide %v", command, services, zoned, wide), func(b *testing.B) {
		file := filepath.Join(b.TempDir(), "company.nines")
		if err := os.WriteFile(file, []byte(architecture(services, zoned, wide)), 0o600); err != nil {
			b.Fatal(err)
		}
		args := append(strings.Fields(command), file)
		if format := map[string]string{"graph": ".svg", "report": ".html"}[command]; format != "" {
			args = append(args, "-o", file+format)
		}
		for b.Loop() {
			if code := Run(args, nil, io.Discard, io.Discard); code != 0 {
				b.Fatalf("exit %d", code)
			}
		}
		b.ReportMetric(float64(b.Elapsed().Microseconds())/float64(b.N*services), "µs/service")
	})
}
