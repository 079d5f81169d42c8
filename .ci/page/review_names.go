package main

import (
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
)

// testLongFileNames checks that the table of a review shows whole file names, which may differ only at their ends.
func (t *trial) testLongFileNames(nines string) error {
	report := exec.Command(nines, "report", "-o", "names.html")
	report.Dir = t.dir
	for _, d := range reviewedDesigns {
		file := strings.Repeat("checkout_platform_", 5) + d.file
		if err := t.write(file, reviewedShop+d.db); err != nil {
			return err
		}
		report.Args = append(report.Args, file)
	}
	if out, err := report.CombinedOutput(); err != nil {
		return fmt.Errorf("report: %w\n%s", err, out)
	}
	for _, s := range []screen{laptop, phone} {
		var hidden int
		err := errors.Join(
			t.resize(s.width, s.height, "light"),
			t.show("file://"+filepath.Join(t.dir, "names.html")),
			t.run(`const table = document.querySelector("header .table")
				return table.scrollWidth - table.clientWidth`, &hidden))
		if err != nil {
			return err
		}
		if hidden > 0 {
			return fmt.Errorf("long file names hide %d pixels of the table at %d pixels", hidden, s.width)
		}
	}
	return nil
}
