package main

import (
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
)

// reviewedShop is the model that the designs of testReview share. Each adds its own db.
const reviewedShop = `domain zone[3] { fails every 2y repair 2h }
component lb "Load balancer" { availability 99.999% repair 10m costs 25/mo }
component web "Web server" { fails every 30d repair 5m costs 60/mo }
service shop "Storefront" { runs 2 of web x 3 in zone  needs lb, db }
slo shop 99.95%
`

var reviewedDesigns = []struct{ file, db, cost string }{
	{"one-database.nines", `component db "Database" in zone[1] { fails every 180d repair 1h costs 300/mo }`, "505"},
	{"self-run-pair.nines", `component pg "Database" { fails every 180d repair 1h costs 300/mo }
standby db { pg x 2 in zone detect 30s switch 1m }`, "805"},
	{"managed.nines", `external db "Managed Postgres" { availability 99.95% repair 1h costs 900/mo }`, "1,105"},
	{"three-nodes.nines", `model "Three database nodes behind a proxy"
component node { fails every 90d repair 1h costs 250/mo }
component proxy { fails every 200d repair 1h costs 20/mo }
service db { runs 2 of node x 3 in zone  needs proxy  deploys 1/w bad 1% detect 5m rollback 5m }`, "975"},
	{"cache-and-queue.nines", `model "One database with a cache and a queue"
component pg, cache, queue { fails every 90d repair 1h costs 100/mo }
service db { needs pg, cache, queue }`, "505"},
}

// testReview checks the content and the layout of a report on five designs.
func (t *trial) testReview() error {
	nines, err := filepath.Abs(t.nines)
	if err != nil {
		return err
	}
	report := exec.Command(nines, "report", "--to", "99.99%", "-o", "review.html")
	report.Dir = t.dir
	for _, d := range reviewedDesigns {
		if err := t.write(d.file, reviewedShop+d.db); err != nil {
			return err
		}
		report.Args = append(report.Args, d.file)
	}
	if out, err := report.CombinedOutput(); err != nil {
		return fmt.Errorf("report: %w\n%s", err, out)
	}
	errs := []error{t.checkPictures(filepath.Join(t.dir, "review.html")), t.testPrintedReview(), t.testLongFileNames(nines)}
	for _, s := range []screen{laptop, phone} {
		for _, colors := range []string{"light", "dark"} {
			if err := t.testReviewOn(s, colors); err != nil {
				errs = append(errs, fmt.Errorf("%s at %d pixels:\n%w", colors, s.width, err))
			}
		}
	}
	return errors.Join(errs...)
}

// testPrintedReview checks that the conclusion, the table and the chart fit on the first page.
func (t *trial) testPrintedReview() error {
	paper := screen{width: 680, height: 942} // within the margins: as narrow as A4, and as short as US Letter
	return errors.Join(
		t.show("file://"+filepath.Join(t.dir, "review.html")),
		t.resize(paper.width, paper.height, "light"),
		t.devtools("Emulation.setEmulatedMedia", object{"media": "print"}, nil),
		t.expectOnFirstScreen(paper, ".conclusion", "header table", "header figure"))
}

func (t *trial) testReviewOn(s screen, colors string) error {
	if err := errors.Join(t.resize(s.width, s.height, colors), t.show("file://"+filepath.Join(t.dir, "review.html"))); err != nil {
		return err
	}
	errs := []error{
		t.picture(fmt.Sprint("review-", colors, "-", s.width)),
		t.expectOnFirstScreen(s, ".conclusion", map[screen]string{laptop: "header tbody tr:last-child", phone: "header tbody tr:nth-child(3)"}[s]),
		t.expectText(".conclusion", "For Storefront, self-run-pair.nines meets the target of 99.99 % today", "can meet it with their plans"),
		t.expectText("header tbody tr", "✗ missed", "✓ met", "505 → 805", "add a second Database"),
		t.expectText("header", "One database with a cache and a queue", "not like for like", "N242", "downtime of 5 options"),
	}
	for i, d := range reviewedDesigns {
		errs = append(errs, t.expectText(fmt.Sprint("#design-", i+1),
			d.file, d.cost+" per month", "is a single point of failure", "Plan to reach 99.99 %", "Color marks the largest causes"))
	}
	var width int
	var problems []string
	errs = append(errs,
		t.run(`for (const details of document.querySelectorAll("details")) details.open = true
			return document.documentElement.scrollWidth`, &width),
		t.run(findLayoutProblems, &problems))
	if width > s.width {
		problems = append(problems, fmt.Sprintf("the page is %d pixels wide", width))
	}
	for _, problem := range problems {
		errs = append(errs, errors.New(problem))
	}
	return errors.Join(errs...)
}

// expectText checks that the first element that matches a CSS selector contains each of some texts.
func (t *trial) expectText(selector string, wanted ...string) error {
	var text string
	if err := t.run(`return document.querySelector(arguments[0]).textContent.replace(/\s+/g, " ")`, &text, selector); err != nil {
		return err
	}
	for _, want := range wanted {
		if !strings.Contains(text, want) {
			return fmt.Errorf("%s lacks %q", selector, want)
		}
	}
	return nil
}
