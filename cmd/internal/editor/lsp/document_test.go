package lsp

import (
	"cmp"
	"testing"
)

func TestFileURIs(t *testing.T) {
	for _, test := range []struct {
		goos, uri, path string
		canonical       string // the URI of path, if it is not uri
	}{
		{goos: "linux", uri: "file:///my%20models/a.nines", path: "/my models/a.nines"},
		{goos: "linux", uri: "file://host/a.nines", path: "/a.nines", canonical: "file:///a.nines"},
		{goos: "windows", uri: "file:///c:/a.nines", path: "c:/a.nines"},
		{goos: "windows", uri: "file://localhost/c%3A/a.nines", path: "c:/a.nines", canonical: "file:///c:/a.nines"},
		{goos: "windows", uri: "file://host/share/a%20b.nines", path: "//host/share/a b.nines"},
		{goos: "windows", uri: "file://wsl%24/os/a.nines", path: "//wsl$/os/a.nines", canonical: "file://wsl$/os/a.nines"},
	} {
		if got := slashPathOf(test.uri, test.goos); got != test.path {
			t.Errorf("%s on %s: got %s, want %s", test.uri, test.goos, got, test.path)
		}
		if got, want := fileURI(test.path), cmp.Or(test.canonical, test.uri); got != want {
			t.Errorf("%s: got %s, want %s", test.path, got, want)
		}
	}
	for _, uri := range []string{"untitled:Untitled-1", "git://host/a.nines", "file://%"} {
		if got := pathOf(uri); got != uri {
			t.Errorf("%s became %s", uri, got)
		}
	}
}
