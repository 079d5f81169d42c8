package load

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"
)

// acceptSpelling makes the disk accept another letter case for a name. Where it does not by itself, a link stands in.
func acceptSpelling(t *testing.T, name, other string) {
	t.Helper()
	if _, err := os.Stat(other); err != nil {
		if err := os.Symlink(name, other); err != nil {
			t.Skip(err)
		}
	}
}

func TestOldVersionInAnyLetterCase(t *testing.T) {
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip(err)
	}
	t.Chdir(t.TempDir())
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	git := func(args ...string) {
		t.Helper()
		_, err := runGit(".", withoutGitLocation(), append([]string{"-c", "user.name=n", "-c", "user.email=e"}, args...)...)
		check(err)
	}
	wantOld := func(revision, file, want string) {
		t.Helper()
		f := NewFiles(nil)
		name, err := f.ReadRevision(revision, file)
		if got := string(f.Texts[name]); err != nil || got != want {
			t.Errorf("%s:%s: got %q and %v, want %q", revision, file, got, err, want)
		}
	}
	check(os.Mkdir("models", 0o777))
	for _, name := range []string{"models/shop.nines", "blog.nines", "former.nines"} {
		check(os.WriteFile(name, []byte("# old "+name+"\n"), 0o666))
	}
	git("init", "-q")
	git("add", ".")
	git("commit", "-qm", "old")

	check(os.WriteFile("models/shop.nines", []byte("# new\n"), 0o666))
	acceptSpelling(t, "shop.nines", "models/Shop.nines")
	acceptSpelling(t, "models", "MODELS")
	for _, revision := range []string{"HEAD", ":0"} {
		wantOld(revision, "models/Shop.nines", "# old models/shop.nines\n")
		wantOld(revision, "MODELS/Shop.nines", "# old models/shop.nines\n")
	}

	git("mv", "former.nines", "renamed.nines")
	acceptSpelling(t, "renamed.nines", "Renamed.nines")
	wantOld("HEAD", "Renamed.nines", "# old former.nines\n")

	// If the disk tells the two names apart, the second file is new.
	if _, err := os.Stat("Blog.nines"); err != nil {
		check(os.WriteFile("Blog.nines", []byte("# new\n"), 0o666))
		wantOld("HEAD", "Blog.nines", "")
	}
}

func TestPathWithinAnyLetterCase(t *testing.T) {
	top := t.TempDir()
	folder := filepath.Join(top, "repo")
	if err := os.Mkdir(folder, 0o777); err != nil {
		t.Fatal(err)
	}
	acceptSpelling(t, "repo", filepath.Join(top, "REPO"))
	if got, isInside := pathWithin(folder, filepath.Join(top, "REPO", "a.nines")); got != "a.nines" || !isInside {
		t.Errorf("got %s and %v, want a.nines inside", got, isInside)
	}
	acceptSpelling(t, "repo", filepath.Join(top, "link"))
	for _, other := range []string{"REPO2", "link"} {
		if _, isInside := pathWithin(folder, filepath.Join(top, other, "a.nines")); isInside {
			t.Errorf("%s is taken for a spelling of repo", other)
		}
	}
}
