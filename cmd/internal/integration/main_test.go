package integration_test

import (
	"flag"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"runtime/debug"
	"sync"
	"testing"

	"nines/model/modeltest"
)

// repo is the top folder of the repository, as seen from this package.
const repo = "../../.."

// builtFolder is the folder of the program that buildProgram builds, or "" if no test has needed it.
var builtFolder string

// scriptGOGC is the variable GOGC of the programs that scripts run.
var scriptGOGC = "100"

// TestMain runs the tests, and then removes the program if a test has built it.
func TestMain(m *testing.M) {
	flag.Parse()
	if flag.Lookup("test.bench").Value.String() == "" && !modeltest.Deep() {
		// Most tests have small heaps, so collecting garbage less often makes them quicker. Benchmarks
		// must measure the default, and the large samples need the memory.
		debug.SetGCPercent(400)
		scriptGOGC = "400"
	}
	m.Run()
	if builtFolder != "" {
		os.RemoveAll(builtFolder)
	}
}

// packageFolder is where the tests start. Some of them change the working directory.
var packageFolder, _ = os.Getwd()

var buildProgram = sync.OnceValue(func() (err error) {
	if builtFolder, err = os.MkdirTemp("", "nines-test"); err != nil {
		return err
	}
	build := exec.Command("go", "build", "-ldflags", "-s -w", "-o", builtFolder, "./testdata/nines")
	build.Dir = packageFolder
	if output, err := build.CombinedOutput(); err != nil {
		return fmt.Errorf("%w\n%s", err, output)
	}
	return nil
})

// skipUnlessUnix skips a test that needs a Unix shell, signals or permissions.
func skipUnlessUnix(t testing.TB) {
	t.Helper()
	if runtime.GOOS == "windows" {
		t.Skip("needs a Unix shell, signals or permissions")
	}
}

// programFolder returns a folder with the program testdata/nines in it, which is built once for all tests.
func programFolder(t testing.TB) string {
	t.Helper()
	if err := buildProgram(); err != nil {
		t.Fatal(err)
	}
	return builtFolder
}
