package integration_test

import (
	"encoding/json"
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

func writeFiles(t *testing.T, files map[string]string) {
	t.Helper()
	for name, text := range files {
		if err := os.MkdirAll(filepath.Dir(name), 0o777); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(name, []byte(text), 0o666); err != nil {
			t.Fatal(err)
		}
	}
}

// shell runs a script in which git needs no configuration.
func shell(t *testing.T, script string) {
	t.Helper()
	skipUnlessUnix(t)
	const git = `git() { command git -c user.name=n -c user.email=e -c protocol.file.allow=always "$@"; }; `
	if output, err := exec.Command("sh", "-ec", git+script).CombinedOutput(); err != nil {
		t.Fatalf("%s: %v\n%s", script, err, output)
	}
}

// comparisonDiffers reports whether the full comparison of a model with HEAD finds a difference, or cannot tell.
func comparisonDiffers(t *testing.T, file string) bool {
	code, stdout, _ := run("diff", "--against", "HEAD", file, "--format", "json", "--fail-if", "availability drops")
	if code != 0 {
		return true
	}
	var diff struct{ Results, Changes []struct{ Change string } }
	if err := json.Unmarshal([]byte(stdout), &diff); err != nil || diff.Results == nil {
		t.Fatalf("%v\n%s", err, stdout)
	}
	all := slices.Concat(diff.Results, diff.Changes)
	return slices.ContainsFunc(all, func(c struct{ Change string }) bool { return c.Change != "unchanged" })
}

// TestNameOnlyListsEveryChange edits a repository at random. Each edit makes some models differ, and leaves others alone.
func TestNameOnlyListsEveryChange(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip("git is not installed")
	}
	t.Chdir(t.TempDir())
	user := func(file string) string { return fmt.Sprintf("use %q as u\nservice shop { needs u.db }\n", file) }
	writeFiles(t, map[string]string{
		"lib/db.nines":        goodDB,
		"repo/plain.nines":    goodDB + shopSLO,
		"repo/v1/db.nines":    goodDB,
		"repo/v2/db.nines":    badDB,
		"repo/direct.nines":   user("v1/db.nines"),
		"repo/middle.nines":   "use \"v2/db.nines\" as v\nservice db { needs v.db }\n",
		"repo/a/deep.nines":   user("../middle.nines"),
		"repo/by-file.nines":  user("file.nines"),
		"repo/by-link.nines":  user("folder/db.nines"),
		"repo/by-sub.nines":   user("sub/db.nines"),
		"repo/slos.nines":     goodDB + "service api { needs db }\nslo api 99.9%\n",
		"repo/by-slos.nines":  user("slos.nines"),
		"repo/times.txt":      "10m\n20m\n",
		"repo/measured.nines": "component db { fails every 30d repair empirical(\"times.txt\") }\n" + plainShop,
		"repo/slo.yaml":       "version: prometheus/v1\nservice: shop\nslos: [{name: a, objective: 99.9}]\n",
	})
	shell(t, `cd lib; git init -q; git add .; git commit -qm 1; cd ../repo; git init -q; git submodule add -q ../lib sub
		ln -s v1/db.nines file.nines; ln -s v1 folder; ln -s plain.nines alias.nines; git add .; git commit -qm 1`)
	t.Chdir("repo")
	replace := func(file, old, changed string) string {
		return fmt.Sprintf("sed 's/%s/%s/' %s >edited; cat edited >%[3]s; rm edited", old, changed, file)
	}
	edits := []string{
		replace("plain.nines", "10m", "1h"),
		replace("v1/db.nines", "10m", "1h"),
		replace("v2/db.nines", "10m", "2h"),
		replace("slos.nines", "99.9", "99.99"),
		replace("slo.yaml", "99.9", "99.99"),
		replace("sub/db.nines", "10m", "1h"),
		replace("sub/db.nines", "30d", "9d") + "; git -C sub commit -qam 2",
		"echo 3h >>times.txt",
		"ln -sf v2/db.nines file.nines",
		"rm folder; ln -s v2 folder",
		"ln -sf direct.nines alias.nines",
		"cp plain.nines new.nines",
		"rm middle.nines",
	}
	models := []string{
		"plain.nines", "alias.nines", "direct.nines", "a/deep.nines", "by-file.nines", "by-link.nines", "by-sub.nines",
		"by-slos.nines", "measured.nines", "new.nines",
	}
	r := rand.New(rand.NewPCG(5, 0))
	for round := range modeltest.Sample(1, 6) {
		for chosen := range slices.Chunk(r.Perm(len(edits)), 2+round%2) {
			script := ""
			for _, i := range chosen {
				script += edits[i] + "\n"
			}
			shell(t, script)
			code, stdout, stderr := run("diff", "--against", "HEAD", "--name-only", ".")
			if code != 0 {
				t.Fatalf("after %s: exit code %d\n%s", script, code, stderr)
			}
			for _, file := range models {
				if _, err := os.Stat(file); err != nil {
					continue
				}
				if isListed := slices.Contains(strings.Fields(stdout), file); isListed != comparisonDiffers(t, file) {
					t.Errorf("after %s%s is listed: %v", script, file, isListed)
				}
			}
			shell(t, "git reset -q --hard; git clean -qf; git submodule update -q --force")
		}
	}
}
