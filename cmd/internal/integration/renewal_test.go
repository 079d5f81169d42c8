package integration_test

import (
	"io"
	"strings"
	"testing"

	"nines/cmd"
)

// BenchmarkRenewals evaluates models with scheduled replacements, and checks one with rare outages. Each should take less
// than 3 CPU seconds.
func BenchmarkRenewals(b *testing.B) {
	const wear = "fails every weibull(shape 2.5, scale 1000h) repair "
	single := func(failures, manner string) string {
		return "component c { " + failures + " maintenance every 500h for 2h renews " + manner + " }\nservice s { needs c }"
	}
	cases := []struct{ name, command, text string }{
		{"wear-out", "eval", single(wear+"10h", "")},
		{"two modes", "eval", single(wear+"10h fails every 3000h repair 20h", "")},
		{"announced", "eval", single(wear+"10h", "announced")},
		{"fails young", "eval", single("fails every weibull(shape 0.6, scale 1000h) repair 10h", "")},
		{"no aging", "eval", single("fails every 1000h repair 10h", "")},
		{"long repair", "eval", single(wear+"500h", "")},
		{"two of three", "eval", "component c[3] { " + wear + "40h maintenance every 500h for 2h anyway renews }\n" +
			"service s { needs 2 of c }"},
		{"nightly restarts", "check", "component pod { fails restart every weibull(shape 3, mean 5d) repair 5m }\n" +
			"service web { runs pod x 3  maintenance 03:00 for 30s rolling renews  slo 99.99% }"},
	}
	for _, c := range cases {
		b.Run(c.name, func(b *testing.B) {
			for b.Loop() {
				var stderr strings.Builder
				if code := cmd.Run([]string{c.command, "-"}, strings.NewReader(c.text), io.Discard, &stderr); code != 0 {
					b.Fatalf("exit code %d: %s", code, stderr.String())
				}
			}
		})
	}
}
