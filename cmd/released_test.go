package cmd_test

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"nines/cmd"
)

// TestReleased opens what earlier versions have written, and builds programs that were written against their packages: a
// folder for each version of the results.
func TestReleased(t *testing.T) {
	folders, err := filepath.Glob("../testdata/released/*")
	if err != nil || len(folders) < 2 {
		t.Fatalf("%d folders, %v", len(folders), err)
	}
	for _, folder := range folders {
		t.Run(filepath.Base(folder), func(t *testing.T) {
			dir := t.TempDir()
			if err := os.CopyFS(dir, os.DirFS(folder)); err != nil {
				t.Fatal(err)
			}
			program := exec.Command("go", "build", "-ldflags", "-s -w", "-o", filepath.Join(dir, "program.exe"), ".")
			program.Dir = folder
			if text, err := program.CombinedOutput(); err != nil {
				t.Fatalf("%v\n%s", err, text)
			}
			t.Chdir(dir)
			if text, err := exec.Command("./program.exe").CombinedOutput(); err != nil || !strings.HasPrefix(string(text), "shop 0.9999605\n") {
				t.Errorf("%v\n%s", err, text)
			}
			for _, test := range []struct{ command, says string }{
				{"eval shop.nines", "shop       99.99605 %   4.40  20 m 47 s"},
				{"check shop.nines --strict", "requirements met"},
				{"render eval.json", "shop       99.99605 %   4.40  20 m 47 s"},
				{"render eval.json --format json", `"value": 0.9999604667397`},
				{"render check.json", "requirements met"},
				{"render check.json --format json", `"status": "pass"`},
				{"render diff.json", "shop: 4 m 30 s more downtime per year (99.99605 % → 99.99519 %)"},
				{"render diff.json --format json", `"change": "changed"`},
				{"render sweep.json", " undo "},
				{"render sweep.json --format json", `"undo"`},
				{"render simulate.json", "shop: averages and percentiles"},
				{"render simulate.json --format json", `"distributions"`},
				{"merge all.part", "60 runs"},
				{"simulate shop.nines --runs 20 --resume half.checkpoint", "60 runs"},
				{"import kubernetes manifests.yaml --update imported.nines", "No changes to apply."},
			} {
				args := strings.Fields(test.command)
				if _, err := os.Stat(args[len(args)-1]); args[0] == "import" && err != nil {
					continue // there was no import then
				}
				var out, errors bytes.Buffer
				if code := cmd.Run(args, strings.NewReader(""), &out, &errors); code != 0 || !strings.Contains(out.String(), test.says) {
					t.Errorf("%s: exit code %d\n%s%s", test.command, code, &out, &errors)
				}
				if strings.HasSuffix(test.command, "json") && strings.Contains(test.command, "--format") {
					if err := meetsSchema(out.Bytes()); err != nil {
						t.Errorf("%s: %v", test.command, err)
					}
				}
			}
		})
	}
}

// TestNewer checks that a file from a later version of nines is reported as such.
func TestNewer(t *testing.T) {
	t.Chdir(t.TempDir())
	for name, text := range map[string]string{
		"result.json": `{"format_version": "3.0", "command": "eval"}`,
		"all.part":    "nines record 9\n0\n{}\n",
		"k8s.yaml":    "apiVersion: v1\nkind: Pod\nmetadata: {name: web}\nspec: {containers: [{name: web, image: web}]}\n",
		"model.nines": "service web { never fails }\n\n# What the Kubernetes manifests said last, for `nines import --update` (format 2):\n#   web\n",
	} {
		if err := os.WriteFile(name, []byte(text), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	newer := regexp.MustCompile(`(?i)a newer (version of )?nines`)
	for _, command := range []string{"render result.json", "merge all.part", "simulate model.nines --resume all.part", "import kubernetes k8s.yaml --update model.nines"} {
		var out, errors bytes.Buffer
		if code := cmd.Run(strings.Fields(command), strings.NewReader(""), &out, &errors); code != 2 || !newer.MatchString(errors.String()) {
			t.Errorf("%s: exit code %d\n%s%s", command, code, &out, &errors)
		}
	}
}
