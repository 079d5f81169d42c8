package integration_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// installSnippets are the passages that tell a reader how to get nines. Each has one text for an empty .github/address,
// and one for a project that has an address.
var installSnippets = []struct{ file, without, with string }{
	{
		repo + "/README.md", `
In a clone of this repository or an unpacked archive of it:

`, `
    curl -fsSL ADDRESS/releases/latest/download/install.sh | sh

installs the latest release, ` + "`docker run --rm -v \"$PWD:/models\" -w /models IMAGE eval shop.nines`" + ` needs no installation, and this
needs Go 1.26 and nothing else:

    git clone ADDRESS nines
    cd nines
`,
	},
	{repo + "/examples/ci/github.yml", localAction, "      - uses: actions/checkout@v7\n      - uses: PROJECT/.github/action@v1\n"},
	{repo + "/examples/ci/manifests.yml", localAction, "      - uses: actions/checkout@v7\n      - uses: PROJECT/.github/action@v1\n"},
	{repo + "/examples/ci/terraform.yml", localAction, "      - uses: actions/checkout@v7\n      - uses: PROJECT/.github/action@v1\n"},
	{
		repo + "/examples/ci/gitlab.yml", `  image: golang:1.26
  variables:
    GIT_SUBMODULE_STRATEGY: recursive # the nines repository is a submodule in .nines
    GIT_DEPTH: 0
    MODEL: shop.nines
  cache: # nines is built again only when the submodule changes
    key: nines
    paths: [.nines-bin]
    when: always
  before_script:
    - export BIN="$PWD/.nines-bin/$(git -C .nines rev-parse HEAD)"
    - test -x "$BIN/nines" || { rm -rf .nines-bin; .nines/.github/install.sh; }
    - export PATH="$BIN:$PATH"
`, `  image:
    name: IMAGE:1
    entrypoint: [""] # a shell
  variables:
    GIT_DEPTH: 0
    MODEL: shop.nines
`,
	},
}

const localAction = `      - uses: actions/checkout@v7
        with:
          submodules: true # the nines repository is a submodule in .nines
      - uses: ./.nines/.github/action
`

// TestAddress checks that the installation instructions match .github/address. With UPDATE=1 it rewrites them.
func TestAddress(t *testing.T) {
	address := strings.TrimSpace(read(t, repo+"/.github/address"))
	project, public := strings.CutPrefix(address, "https://github.com/")
	if address != "" && (!public || !regexp.MustCompile(`^[\w.-]+/[\w.-]+$`).MatchString(project)) {
		t.Fatalf(".github/address: expected https://github.com/NAME/REPOSITORY or nothing, got %s", address)
	}
	filled := strings.NewReplacer("ADDRESS", address, "PROJECT", project, "IMAGE", "ghcr.io/"+strings.ToLower(project))
	unfilled := strings.NewReplacer("ADDRESS", `\S+?`, "PROJECT", `\S+?`, "IMAGE", `\S+?`)
	for _, snippet := range installSnippets {
		want := snippet.without
		if public {
			want = filled.Replace(snippet.with)
		}
		text := read(t, snippet.file)
		either := regexp.MustCompile(regexp.QuoteMeta(snippet.without) + "|" + unfilled.Replace(regexp.QuoteMeta(snippet.with)))
		if found := either.FindAllString(text, -1); len(found) != 1 {
			t.Errorf("%s: %d places tell how to get nines, want 1", snippet.file, len(found))
			continue
		}
		compare(t, snippet.file, text, either.ReplaceAllLiteralString(text, want))
	}
}

// TestNobodyElse checks that the files that readers copy from name no other nines repository, and have no placeholder
// such as OWNER/nines.
func TestNobodyElse(t *testing.T) {
	address := strings.TrimSpace(read(t, repo+"/.github/address"))
	project := strings.ToLower(strings.TrimPrefix(address, "https://github.com/"))
	named := regexp.MustCompile(`(?:github\.com/|ghcr\.io/|uses: |repo: )([\w.-]+/nines)\b` +
		`|\b((?:OWNER|USER|ORG|YOUR[\w-]*)/[\w.-]+)`)
	seen := 0
	roots := strings.Fields("README.md CONTRIBUTING.md .github .goreleaser.yaml .pre-commit-hooks.yaml examples cmd")
	for _, root := range roots {
		err := filepath.WalkDir(filepath.Join(repo, root), func(file string, d os.DirEntry, err error) error {
			isForeign := strings.Contains(file, "testdata") || strings.Contains(file, "node_modules")
			if err != nil || d.IsDir() || isForeign || filepath.Ext(file) == ".go" {
				return err
			}
			seen++
			for _, found := range named.FindAllStringSubmatch(read(t, file), -1) {
				if name := strings.ToLower(found[1] + found[2]); name != project {
					t.Errorf("%s: %s is not the project's", file, found[0])
				}
			}
			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	// Guard against a walk or a pattern that is broken and so finds nothing.
	if seen < 50 || !named.MatchString("uses: OWNER/nines/.github/action@v1") ||
		!named.MatchString("https://github.com/somebody/nines/releases") {
		t.Errorf("%d files were read", seen)
	}
}
