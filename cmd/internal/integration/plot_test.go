package integration_test

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"nines/model/modeltest"
)

// A picture of 250 services shows the least available ones in readable text, and counts the others.
func TestManyServices(t *testing.T) {
	const services = 250
	var text strings.Builder
	for i := 1; i <= services; i++ {
		fmt.Fprintf(&text, "service s%d { fails every %dd repair 1h }\n", i, 300-i)
	}
	file := filepath.Join(t.TempDir(), "many.nines")
	if err := os.WriteFile(file, []byte(text.String()), 0o600); err != nil {
		t.Fatal(err)
	}
	const omitted = `Not shown: (\d+) more services, at 99\.\d+ % or better`
	cases := []struct {
		command string
		note    string  // its group is the number of omitted services
		least   float64 // font size
	}{
		{command: "plot", note: omitted, least: 9},
		{command: "plot --size 1280x720", note: omitted, least: 13},
		{command: "plot --size 1280x720 --kind reliability --mission 30d", note: `\((\d+) omitted\)`, least: 13},
		{command: "graph --size 1280x720", least: 12},
	}
	for t, test := range modeltest.Rows(t, 1, cases) {
		code, svg, stderr := run(append(strings.Fields(test.command), file)...)
		if code != 0 {
			t.Fatalf("%s: exit code %d\n%s", test.command, code, stderr)
		}
		if !strings.Contains(svg, ">s250</text>") || strings.Contains(svg, ">s1</text>") {
			t.Errorf("%s does not show the least available services", test.command)
		}
		shown := len(regexp.MustCompile(`>s\d+</text>`).FindAllString(svg, -1))
		if test.note == "" {
			if note := fmt.Sprintf("Only %d of %d nodes", shown, services); !strings.Contains(svg, note) {
				t.Errorf("%s does not say %q", test.command, note)
			}
		} else if m := regexp.MustCompile(test.note).FindStringSubmatch(svg); m == nil || m[1] != strconv.Itoa(services-shown) {
			t.Errorf("%s shows %d services and says %q", test.command, shown, m)
		}
		for _, m := range regexp.MustCompile(`font-size="([\d.]+)"`).FindAllStringSubmatch(svg, -1) {
			if size, _ := strconv.ParseFloat(m[1], 64); size < test.least {
				t.Errorf("%s has text of size %g", test.command, size)
				break
			}
		}
	}
}
