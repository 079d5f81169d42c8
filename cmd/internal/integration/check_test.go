package integration_test

import (
	"fmt"
	"io"
	"math/rand/v2"
	"strings"
	"testing"

	"nines/cmd"
)

// services returns a model of n services in six layers. Each service runs three pods in three zones, has bad deploys and
// a requirement, and depends on up to three services of the layer below. The pods can fail silently.
func services(n int) string {
	const layers = 6
	var b strings.Builder
	rng := rand.New(rand.NewPCG(1, 2))
	fmt.Fprintln(&b, `domain zone[3] { fails every 3y repair 2h }
component db  { fails every 90d repair 1h }
component pod { fails restart every 20d repair 30s  fails silent every 1y detect 2m repair 1m }`)
	// first returns the index of the first service in a layer.
	first := func(layer int) int { return (layer*n + layers - 1) / layers }
	for i := range n {
		needs := "db"
		if layer := i * layers / n; layer > 0 {
			for range 1 + rng.IntN(3) {
				needs += fmt.Sprint(", s", first(layer-1)+rng.IntN(first(layer)-first(layer-1)))
			}
		}
		fmt.Fprintf(&b, `service s%d {
  runs 2 of pod x 3 in zone retry 1
  deploys 5/w bad 2%% detect 4m rollback 6m hits 10%%
  needs %s
  fails every %dd repair 10m
}
require s%d.availability >= 90%%
`, i, needs, 30+i%60, i)
	}
	return b.String()
}

// BenchmarkCheck checks the requirements of 2,000 services.
func BenchmarkCheck(b *testing.B) {
	text := services(2000)
	for b.Loop() {
		var out strings.Builder
		code := cmd.Run([]string{"check", "-"}, strings.NewReader(text), &out, io.Discard)
		if code != 0 || !strings.HasSuffix(out.String(), "2000 of 2000 requirements met\n") {
			b.Fatalf("exit code %d: %s", code, out.String())
		}
	}
}

// BenchmarkRanges times `nines eval --ranges` on a model of thirty services with two uncertain params.
func BenchmarkRanges(b *testing.B) {
	text := "param bad = 2% (1% to 5%)\nparam undo = 6m (2m to 30m)\n" +
		strings.NewReplacer("bad 2%", "bad bad", "rollback 6m", "rollback undo").Replace(services(30))
	for b.Loop() {
		if code := cmd.Run([]string{"eval", "--ranges", "-"}, strings.NewReader(text), io.Discard, io.Discard); code != 0 {
			b.Fatalf("exit code %d", code)
		}
	}
}
