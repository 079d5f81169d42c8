package integration_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"regexp"
	"slices"
	"testing"

	"nines/model/modeltest"
)

// keyPaths adds the path of each key in a JSON value to paths. The entries of results and requirements are told apart.
func keyPaths(value any, path string, paths map[string]bool) {
	switch value := value.(type) {
	case map[string]any:
		if path == ".results" || path == ".requirements" {
			path += fmt.Sprint("[", cmp.Or(value["text"], value["name"]), "]")
		}
		for key, inner := range value {
			paths[path+"."+key] = true
			keyPaths(inner, path+"."+key, paths)
		}
	case []any:
		for _, inner := range value {
			keyPaths(inner, path, paths)
		}
	}
}

// lostKeys returns the paths of the keys that the JSON text old has, and that the output of a command lacks.
func lostKeys(t *testing.T, old string, args ...string) []string {
	pathsOf := func(text string) map[string]bool {
		var value any
		if err := json.Unmarshal([]byte(text), &value); err != nil {
			t.Fatalf("%s: %v", args, err)
		}
		paths := map[string]bool{}
		keyPaths(value, "", paths)
		return paths
	}
	_, stdout, _ := run(append(args, "--format", "json")...)
	kept := pathsOf(stdout)
	return slices.DeleteFunc(slices.Sorted(maps.Keys(pathsOf(old))), func(path string) bool { return kept[path] })
}

// TestReleasedKeys checks that a result still has every key that a release wrote for the same model.
func TestReleasedKeys(t *testing.T) {
	versions := []string{"2", "2.1", "2.2", "2.3", "2.4", "2.5", "2.6", "2.6-1.2.0", "2.7", "2.8", "2.9", "2.10", "2.11", "2.12", "2.13", "2.14"}
	slices.Reverse(versions)
	for t, version := range modeltest.Rows(t, 2, versions) {
		for _, command := range []string{"eval", "check"} {
			folder := repo + "/testdata/released/" + version + "/"
			old, err := os.ReadFile(folder + command + ".json")
			if err != nil {
				t.Fatal(err)
			}
			if lost := lostKeys(t, string(old), command, folder+"shop.nines"); len(lost) > 0 {
				t.Errorf("%s of version %s has lost %q", command, version, lost)
			}
		}
	}
}

// TestUndecidedKeys checks that a missing repair time takes no value from the JSON of the requirements.
func TestUndecidedKeys(t *testing.T) {
	t.Chdir(t.TempDir())
	const requirements = "\nrequire shop.outages <= 99/y\nrequire shop recovers within 9h\nrequire shop.reliability(1h) >= 9%"
	for file, vendor := range map[string]string{"known.nines": "99.9% repair 1h", "unknown.nines": "99.9%"} {
		if err := os.WriteFile(file, []byte(withVendor(vendor)+requirements), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	_, known, _ := run("check", "known.nines", "--format", "json")
	isEssential := regexp.MustCompile(`\]\.(name|value|method|amount)$`)
	for _, path := range lostKeys(t, known, "check", "unknown.nines") {
		if isEssential.MatchString(path) {
			t.Errorf("%s is missing", path)
		}
	}
}
