package cli

import (
	"bytes"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/spf13/cobra"
)

// A picture is never printed to a terminal unless -o - asks for it, and no existing file is replaced instead.
func TestPictureOnTerminal(t *testing.T) {
	t.Chdir(t.TempDir())
	const svg, binary = "<svg/>", "\x89PNG"
	for _, test := range []struct {
		args     []string
		model    string
		picture  string
		terminal bool
		file     string // that is written, or "" for standard output
		refused  bool
	}{
		{model: "models/shop.nines", picture: svg},
		{model: "models/shop.nines", picture: svg, terminal: true, file: "shop-budget.svg"},
		{model: "models/shop.nines", picture: "<svg>second</svg>", terminal: true, file: "shop-budget-2.svg"},
		{model: "-", args: []string{"--format", "png"}, picture: binary, terminal: true, file: "model-budget.png"},
		{model: "shop.nines", args: []string{"-o", "-"}, picture: svg, terminal: true},
		{model: "shop.nines", args: []string{"-o", "-", "--format", "png"}, picture: binary, terminal: true, refused: true},
	} {
		c := &cobra.Command{}
		f := &PictureFlags{}
		f.Bind(c)
		if err := c.ParseFlags(test.args); err != nil {
			t.Fatal(err)
		}
		if err := f.InferFormat(); err != nil {
			t.Fatal(err)
		}
		f.SetDefaultName(c, test.model, "budget")
		var stdout, stderr bytes.Buffer
		p := NewProgram(nil, &stdout, &stderr)
		err := p.writePicture([]byte(test.picture), f, test.terminal)
		switch {
		case test.refused:
			if err == nil || stdout.Len() > 0 {
				t.Errorf("%+v: got the error %v and the output %q", test, err, &stdout)
			}
		case err != nil:
			t.Errorf("%+v: %v", test, err)
		case test.file == "":
			if stdout.String() != test.picture || stderr.Len() > 0 {
				t.Errorf("%+v: got the output %q and the message %q", test, &stdout, &stderr)
			}
		default:
			written, _ := os.ReadFile(test.file)
			if string(written) != test.picture || stdout.Len() > 0 || !strings.Contains(stderr.String(), "Wrote "+test.file) {
				t.Errorf("%+v: got the file %q, the output %q and the message %q", test, written, &stdout, &stderr)
			}
		}
	}
	if first, _ := os.ReadFile("shop-budget.svg"); string(first) != svg {
		t.Errorf("the first file was replaced by %q", first)
	}
}

// TestSizeLimits checks that --size accepts a side at its limit, and refuses the next one.
func TestSizeLimits(t *testing.T) {
	for last, refused := range map[string]string{"100x500": "99x500", "500x4000": "500x4001"} {
		if err := new(pictureSize).Set(last); err != nil {
			t.Errorf("%s is refused: %v", last, err)
		}
		if err := new(pictureSize).Set(refused); !strings.Contains(fmt.Sprint(err), "from 100 to 4000") {
			t.Errorf("%s: got %v", refused, err)
		}
	}
}
