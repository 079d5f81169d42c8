package main

import (
	_ "embed"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

//go:embed pictures.js
var findPictureProblems string

// A medium is a screen, or the area within the margins of a sheet of paper.
type medium struct {
	name string
	screen
	page string // for paper, the value of the CSS property "page" that selects it
}

// media has the screens and both orientations of A4, with the margins of 15 mm that a report asks for.
var media = []medium{
	{name: "1280 pixels", screen: laptop},
	{name: "390 pixels", screen: phone},
	{name: "upright A4", screen: screen{width: 680, height: 1009}, page: "auto"},
	{name: "turned A4", screen: screen{width: 1009, height: 680}, page: "turned"},
}

const wordy = ".ci/page/testdata/wordy.nines"

// crowded names the examples with the largest pictures, the longest labels and the most kinds of charts.
var crowded = strings.Fields(
	"cache failure-modes metastable microservices money nonrepairable on-call partition scale webshop")

// testPictures checks that no text of a chart or a diagram is cut off or smaller than 6 points, on any medium. It uses
// the reports of the crowded examples, or of all with LONG=all, and of a model with long names.
func (t *trial) testPictures() error {
	examples, _ := filepath.Glob("examples/*.nines") // The pattern is valid.
	if os.Getenv("LONG") != "all" {
		examples = nil
		for _, name := range crowded {
			examples = append(examples, "examples/"+name+".nines")
		}
	}
	var reports [][]string
	for _, file := range append(examples, wordy) {
		args := []string{file}
		if file == "examples/webshop.nines" || file == wordy {
			args = append(args, "--simulate", "--runs", "100")
		}
		reports = append(reports, args)
	}

	// The reports take as long to write as to check, so both happen at once.
	type written struct {
		name, page string
		err        error
	}
	pages := make(chan written, len(reports))
	go func() {
		defer close(pages)
		for _, args := range reports {
			w := written{name: strings.TrimSuffix(filepath.Base(args[0]), ".nines")}
			w.page = filepath.Join(t.dir, w.name+".html")
			report := exec.Command(t.nines, append([]string{"report", "-o", w.page}, args...)...)
			report.Stderr = os.Stderr
			w.err = report.Run()
			pages <- w
		}
	}()
	var errs []error
	for w := range pages {
		if w.err == nil {
			w.err = t.checkPictures(w.page)
		}
		if w.err != nil {
			errs = append(errs, fmt.Errorf("the report of %s:\n%w", w.name, w.err))
		}
	}
	return errors.Join(errs...)
}

// checkPictures returns the problems with the pictures of a report on all media.
func (t *trial) checkPictures(page string) error {
	errs := []error{t.show("file://" + page)}
	for _, m := range media {
		limits := object{"leastPoints": 6}
		errs = append(errs, t.resize(m.width, m.height, "light"))
		if m.page != "" {
			limits["page"] = m.page
			limits["pageHeight"] = m.height
			errs = append(errs,
				t.devtools("Emulation.setEmulatedMedia", object{"media": "print"}, nil),
				t.run(`document.documentElement.style.scrollbarWidth = "none"`, nil))
		}
		var problems []string
		errs = append(errs, t.run(findPictureProblems, &problems, limits))
		for _, problem := range problems {
			errs = append(errs, fmt.Errorf("on %s, %s", m.name, problem))
		}
	}
	return errors.Join(errs...)
}
