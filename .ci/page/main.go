// Command page tests the page of `nines watch` in headless Chromium. It types a model, makes and fixes an error, drags
// a slider, applies fixes, and changes and saves the file. It repeats this with the standalone page that
// `go run ./cmd/page` wrote to FOLDER, and checks that neither page loses work or shows an old result. Finally it checks
// the layout of HTML reports on screens of several widths, and their pictures on screens and on paper.
//
//	go run ./.ci/page [-run TEST] ./nines FOLDER [PICTURES]
//
// PICTURES is a folder for screenshots. With -run, only the tests whose names contain TEST run.
package main

import (
	"bufio"
	"errors"
	"flag"
	"fmt"
	"log"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"
)

// stepTimeout is how long a step waits for the browser or the page.
const stepTimeout = 30 * time.Second

// WebDriver's codes for keys: \ue009 presses Ctrl, \ue008 presses Shift, and \ue000 releases them.
const (
	selectAll = "\ue009a\ue000"
	saveKeys  = "\ue009s\ue000"
	undoKeys  = "\ue009z\ue000"
	redoKeys  = "\ue009\ue008z\ue000"
	toStart   = "\ue009\ue011\ue000"
	toEnd     = "\ue009\ue010\ue000"
	backspace = "\ue003"
)

// model is the file that `nines watch` starts with.
const model = `component web { fails every 30d repair 1h }
component db { fails every 120d repair 25m }
service shop { needs web, db }
`

// main runs all tests in one browser, each in a new tab. It exits with 1 if one fails.
func main() {
	log.SetFlags(0)
	only := flag.String("run", "", "run only the tests whose names contain this text")
	flag.Parse()
	if flag.NArg() < 2 {
		log.Fatal("go run ./.ci/page [-run TEST] ./nines FOLDER [PICTURES]")
	}
	standalone, err := filepath.Abs(filepath.Join(flag.Arg(1), "index.html"))
	if err != nil {
		log.Fatal(err)
	}
	b, err := openBrowser()
	if err != nil {
		log.Fatal(err)
	}
	t := &trial{browser: b, nines: flag.Arg(0), standalone: "file://" + standalone, pictures: flag.Arg(2)}
	failed := false
	for _, test := range tests {
		if !strings.Contains(test.name, *only) {
			continue
		}
		start := time.Now()
		if err := t.runTest(test.run); err != nil {
			failed = true
			log.Printf("FAIL %s: %v", test.name, err)
		} else {
			log.Printf("ok   %s (%.0f s)", test.name, time.Since(start).Seconds())
		}
	}
	b.close()
	if failed {
		os.Exit(1)
	}
}

var tests = []struct {
	name string
	run  func(*trial) error
}{
	{"review", (*trial).testReview},
	{"watch", (*trial).testWatch},
	{"standalone", (*trial).testStandalone},
	{"used file", (*trial).testUsedFile},
	{"stopped server", (*trial).testStoppedServer},
	{"quick saves", (*trial).testQuickSaves},
	{"refused save", (*trial).testRefusedSave},
	{"deleted file", (*trial).testDeletedFile},
	{"missing used file", (*trial).testMissingUsedFile},
	{"ended conflict", (*trial).testEndedConflict},
	{"save of waiting changes", (*trial).testSaveOfWaitingChanges},
	{"undo", (*trial).testUndo},
	{"random undo", (*trial).testRandomUndo},
	{"slider drag", (*trial).testDrag},
	{"slider with range", (*trial).testSliderWithRange},
	{"slider after typing", (*trial).testSliderAfterTyping},
	{"slider of whole quantity", (*trial).testSliderOfWholeQuantity},
	{"slider of count", (*trial).testSliderOfCount},
	{"slider of timeout", (*trial).testSliderOfTimeout},
	{"slider that waits", (*trial).testWaitingSlider},
	{"slider with focus", (*trial).testFocusedSlider},
	{"missing parts", (*trial).testMissingParts},
	{"chosen service", (*trial).testChosenService},
	{"line on phone", (*trial).testLineOnPhone},
	{"kept edits", (*trial).testKeptEdits},
	{"many tabs", (*trial).testManyTabs},
	{"busy", (*trial).testBusy},
	{"busy with another service", (*trial).testReturnToService},
	{"busy in a hidden tab", (*trial).testHiddenTab},
	{"other service", (*trial).testOtherService},
	{"slider names", (*trial).testSliderNames},
	{"notes of an import", (*trial).testImportNotes},
	{"unchecked requirement", (*trial).testUnchecked},
	{"apply once", (*trial).testApplyOnce},
	{"bars of a plan", (*trial).testPlanBars},
	{"file on disk", (*trial).testFileOnDisk},
	{"margins", (*trial).testMargins},
	{"hosted links", (*trial).testLinks},
	{"hosted edits", (*trial).testHostedEdits},
	{"hosted tabs", (*trial).testHostedTabs},
	{"hosted versions", (*trial).testHostedVersions},
	{"hosted overwriting", (*trial).testHostedOverwriting},
	{"hosted deleting", (*trial).testHostedDeleting},
	{"hosted own link", (*trial).testHostedOwnLink},
	{"hosted addresses", (*trial).testHostedAddresses},
	{"hosted without storage", (*trial).testRefusedStorage},
	{"hosted back", (*trial).testHostedBack},
	{"hosted after damage", (*trial).testAfterDamagedLink},
	{"hosted count", (*trial).testHostedCount},
	{"reports", (*trial).testReports},
	{"pictures", (*trial).testPictures},
}

// A trial is one run of the tests.
type trial struct {
	*browser
	nines      string // the program
	standalone string // the URL of the standalone page
	pictures   string // folder for screenshots, or "" for none

	dir    string    // a temporary folder for the current test
	server *exec.Cmd // its `nines watch`, or nil
}

// runTest runs a test in a new tab on a desktop screen, with an empty folder and nothing stored in the browser.
func (t *trial) runTest(test func(*trial) error) (err error) {
	if t.dir, err = os.MkdirTemp("", ""); err != nil {
		return err
	}
	defer os.RemoveAll(t.dir)
	defer t.stopServer()
	if err := errors.Join(t.newTab(), t.useDesktopScreen()); err != nil {
		return err
	}
	return errors.Join(test(t), t.run(`if (location.protocol === "file:") localStorage.clear()`, nil))
}

// watch writes a model to shop.nines, starts `nines watch` on it, opens its page, and waits for the first results.
func (t *trial) watch(text string) error {
	if err := t.write("shop.nines", text); err != nil {
		return err
	}
	server := exec.Command(t.nines, "watch", "--no-browser", filepath.Join(t.dir, "shop.nines"))
	out, err := server.StdoutPipe()
	if err != nil {
		return err
	}
	if err := server.Start(); err != nil {
		return err
	}
	t.server = server
	address, err := bufio.NewReader(out).ReadString('\n') // The first line is the URL of the page.
	if err != nil {
		return err
	}
	return errors.Join(t.show(strings.TrimSpace(address)), t.expect("headline", "available"))
}

func (t *trial) stopServer() error {
	if t.server != nil {
		t.server.Process.Kill()
		t.server.Wait()
		t.server = nil
	}
	return nil
}

// write replaces a file in the test's folder in one step, so that the page never sees a part of it.
func (t *trial) write(name, text string) error {
	file := filepath.Join(t.dir, name)
	return errors.Join(os.WriteFile(file+".new", []byte(text), 0o666), os.Rename(file+".new", file))
}

// expectFile waits until a file in the test's folder has exactly the given text.
func (t *trial) expectFile(name, want string) error {
	return wait(name, "«"+want+"»", func() (string, error) {
		text, _ := os.ReadFile(filepath.Join(t.dir, name)) // It may not exist yet.
		return "«" + string(text) + "»", nil
	})
}

// expectDownload presses Download, and waits for the file.
func (t *trial) expectDownload(name, want string) error {
	if err := errors.Join(t.downloadTo(filepath.Join(t.dir, "downloads")), t.press("Download")); err != nil {
		return err
	}
	return t.expectFile("downloads/"+name, want)
}

// testWatch starts `nines watch` on a temporary model, and runs testEditing and testPlan on its page. It also checks
// that a change on disk updates the downtime, that such a change does not discard unsaved edits, and that the save
// button writes those edits to the file.
func (t *trial) testWatch() error {
	var edits string
	return t.runSteps("watch",
		func() error { return t.watch(model) },
		func() error { return t.expectDowntime("shop", "13.4 h") },
		// A change on disk must reach the page: web now takes twice as long to repair.
		func() error { return t.write("shop.nines", strings.Replace(model, "1h", "2h", 1)) },
		func() error { return t.expectDowntime("shop", "1.06 d") },
		func() error { return t.testEditing("watch") },
		func() error { return t.readModel(&edits) },
		func() error { return t.write("shop.nines", model) }, // must not discard the unsaved edits
		func() error { return t.expect("bar", "The file changed on disk") },
		func() error { return t.expectAsksToLeave(true) },
		// Until the user has chosen a version, neither the button nor Ctrl-S may save.
		func() error { return t.clickOn("#save") },
		func() error { return t.typeText(saveKeys) },
		func() error { return t.expect("bar", "Not saved: first choose") },
		func() error { return t.expectFile("shop.nines", model) },
		func() error { return t.press("Keep my edits") },
		func() error { return t.expectDowntime("shop", "1.58 min") },
		func() error { return t.clickOn("#save") },
		func() error { return t.expectFile("shop.nines", edits) },
		func() error { return t.expectAsksToLeave(false) },
		func() error { return t.testPlan("watch") },
		func() error { return t.testOrder("watch") },
		t.testWatchLayout)
}

// expectAsksToLeave waits until the page does or does not object to a reload. It sends the event itself, because
// WebDriver answers the browser's question unseen.
func (t *trial) expectAsksToLeave(want bool) error {
	return wait("the objection to a reload", fmt.Sprint(want), func() (asks string, err error) {
		err = t.run(`return String(!dispatchEvent(new Event("beforeunload", { cancelable: true })))`, &asks)
		return asks, err
	})
}

// testStandalone runs testEditing and testPlan on the standalone page. It also checks that the page's URL gives another
// visitor the edited model.
func (t *trial) testStandalone() error {
	link := t.standalone
	// updateLink stores the browser's current URL in link and returns it. The page keeps the model after the URL's "#".
	updateLink := func() (string, error) {
		err := t.run("return location.href", &link)
		return link, err
	}
	return t.runSteps("alone",
		func() error { return t.show(link) },
		func() error { return t.expect("headline", "shop: ") },
		func() error { return t.testEditing("alone") },
		func() error { return wait("the address", "#", updateLink) },
		func() error {
			time.Sleep(time.Second) // the address is updated with a delay
			_, err := updateLink()
			return err
		},
		func() error { return t.run("localStorage.clear()", nil) },
		t.newTab,
		func() error { return t.show(link) },
		func() error { return t.expectDowntime("shop", "1.58 min") },
		func() error { return t.testPlan("alone") },
		func() error { return t.testOrder("alone") })
}

// runSteps runs steps until one fails. It then takes a screenshot and returns the error with the step's number.
func (t *trial) runSteps(name string, steps ...func() error) error {
	for i, step := range steps {
		if err := step(); err != nil {
			return errors.Join(fmt.Errorf("%s, step %d: %w", name, i+1, err), t.picture(name+"-failed"))
		}
	}
	return nil
}

// testEditing types a model, makes and fixes an error, drags a slider, and uses the buttons that add to the model.
// name is the prefix for error messages and screenshots.
func (t *trial) testEditing(name string) error {
	return t.runSteps(name+", the page",
		t.useDesktopScreen,

		// Type a model whose title contains HTML tags.
		func() error {
			return t.typeText(selectAll + "component db { fails every 120d repair 25m }\n" +
				"service shop \"<b>Shop</b>\" { needs db }\n")
		},
		// The element "colors" holds the syntax-highlighted model. It must show HTML tags as plain text.
		func() error { return t.expect("colors", `service shop "<b>Shop</b>" {`) },
		func() error { return t.expectDowntime("shop", "1.27 h") },
		func() error { return t.expect("headline", "shop (<b>Shop</b>): 99.9855 % available") },
		func() error { return t.expect("lines", "120 d on average (MTTF)") },

		// Make the page's script throw exceptions while a requirement is typed. The page must recover.
		t.breakGraphTwice,
		func() error { return t.typeText("require shop.availability >= 99.9%\n") },
		func() error { return t.expect("requirements", "uses 14 % of budget") },

		// Make a typo. The page must show the error, and keep the last results but mark them as stale.
		func() error { return t.typeText("service admin { needs shpo }") },
		func() error { return t.expect("problems", "line 4: shpo is not declared") },
		func() error { return t.expect("colors", "service admin { needs shpo }  ← `shpo` is not declared") },
		func() error { return t.expectDowntime("shop", "1.27 h") },
		func() error { return t.expect("stale", "before the error on line 4") },
		func() error { return t.picture(name + "-mistake") },

		// Apply the suggested correction. shop has the requirement, so it keeps the headline until admin is picked.
		func() error { return t.clickOn("#problems .fix") },
		func() error { return t.expect("service", "admin") },
		func() error { return t.expectDowntime("shop", "1.27 h") },
		func() error { return t.pick("service", "admin") },
		func() error { return t.expectDowntime("admin", "1.27 h") },

		// Try a longer repair time.
		func() error { return t.dragToMaximum("db: repair") },
		func() error { return t.expectDowntime("admin", "12.1 h") },

		// A slider moves the range of its param.
		func() error {
			return t.replaceModel("param fix = 25m (10m to 40m)\nservice site { fails every 120d repair fix }\n")
		},
		func() error { return t.expectDowntime("site", "1.27 h") },
		func() error { return t.dragToMaximum("fix") },
		func() error { return t.expectDowntime("site", "12.1 h") },

		// A slider follows a typed value, so its range is around that value.
		func() error { return t.replaceModel("param fix = 50m\nservice site { fails every 120d repair fix }\n") },
		func() error { return t.expectDowntime("site", "2.53 h") },
		func() error { return t.expect("params", "50m") },

		// Load one of the page's example models.
		func() error { return t.pick("examples", "1") },
		func() error { return t.expectDowntime("shop", "24.4 min") },
		func() error { return t.picture(name + "-wide") },
		func() error { return t.pictureOnPhone(name + "-narrow") },
		t.useDesktopScreen,

		// Delete everything, and build a model with buttons alone.
		func() error { return t.typeText(selectAll + backspace) },
		func() error { return t.expect("headline", "The model is empty") },
		func() error { return t.press("Database") },
		func() error { return t.expectDowntime("shop", "3.04 h") },
		func() error { return t.expect("fixes", "add a second Database") },
		func() error { return t.clickOn(`#fixes button[aria-label*="add a second Database"]`) },
		func() error { return t.expectDowntime("shop", "1.58 min") },
		func() error { return t.press("SLO") },
		func() error { return t.expect("verdicts", "Requirements: 1 of 1 met") })
}

// testPlan tests the page's plan, a list of changes that reach the required availability. It applies one change and
// then the remaining ones. Last, it loads a model that needs simulation and waits for the confidence interval.
func (t *trial) testPlan(name string) error {
	const priced = `currency EUR
component db { fails every 60d repair 1h costs 420/mo }
component queue { fails every 90d repair 30m costs 30/mo }
service shop { needs db, queue  fails every 1y repair 80m }
require shop.availability >= 99.99%
`
	const officeHours = `component db { fails every 10d repair 1h }
service teller { needs db  hours mon-fri 08:00-18:00 }
`
	return t.runSteps(name+", the plan",
		func() error { return t.replaceModel(priced) },
		func() error {
			return t.expect("outcome", "With these 3 changes, downtime is 50.3 min per year")
		},
		func() error { return t.expect("outcome", "450 EUR more per month") },
		func() error { return t.picture(name + "-plan-wide") },
		func() error { return t.pictureOnPhone(name + "-plan-narrow") },
		t.useDesktopScreen,
		func() error { return t.clickOn(`#steps button[aria-label^="Apply"]`) }, // applies the first change
		func() error { return t.expect("outcome", "With these 2 changes, downtime is 50.3 min") },
		func() error { return t.clickOn("#all") }, // applies the remaining changes
		func() error { return t.expectDowntime("shop", "50.3 min") },
		func() error { return t.expect("goal", "Plan to reach 99.999 %") },
		func() error { return t.replaceModel(officeHours) },
		func() error { return t.expect("legend", "other values within") })
}

// testOrder checks that the page shows a simulated verdict before the likely range, and looks for a plan only then.
func (t *trial) testOrder(name string) error {
	const uncertain = `component db { fails every 30d repair 1h (30m to 2h) }
service teller { needs db  hours mon-fri 08:00-18:00 }
require teller.mttf >= 1y
`
	const record = `window.shown = []
		const show = showRequirements
		showRequirements = found => {
			show(found)
			shown.push(found.verdicts + ($("lines").innerText.includes(" h to ") ? " with range" : ""))
		}
		const start = planning.start
		planning.start = () => { shown.push("plan"); start() }`
	shown := func() (text string, err error) {
		err = t.run(`return shown.join("; ")`, &text)
		return text, err
	}
	const want = "0 of 1 met, 1 undecided; 1 of 1 missed; plan; 1 of 1 missed with range"
	return t.runSteps(name+", the order",
		func() error { return t.run(record, nil) },
		func() error { return t.replaceModel(uncertain) },
		func() error { return wait("the page", want, shown) })
}

// useDesktopScreen switches to a wide screen with the light color scheme.
func (t *trial) useDesktopScreen() error { return t.resize(1280, 900, "light") }

// pictureOnPhone switches to a phone's screen with the dark color scheme, and saves a screenshot like picture.
func (t *trial) pictureOnPhone(name string) error {
	return errors.Join(t.resize(390, 844, "dark"), t.picture(name))
}

// replaceModel replaces the whole text in the editor, as pasting over it does.
func (t *trial) replaceModel(text string) error {
	return t.run(`const editor = document.getElementById("text")
		editor.focus()
		editor.select()
		document.execCommand("insertText", false, arguments[0])`, nil, text)
}

func (t *trial) readModel(text *string) error {
	return t.run(`return document.getElementById("text").value`, text)
}

// expectModel waits until the editor has exactly the given text.
func (t *trial) expectModel(want string) error {
	return wait("the editor", "«"+want+"»", func() (text string, err error) {
		err = t.readModel(&text)
		return "«" + text + "»", err
	})
}

// breakGraphTwice makes the next two calls of the page's JavaScript function showGraph throw an exception.
func (t *trial) breakGraphTwice() error {
	return t.run(`const draw = showGraph
		let times = 2
		showGraph = graph => { if (times-- > 0) throw new Error("on purpose"); draw(graph) }`, nil)
}

func (t *trial) dragToMaximum(label string) error { return t.drag(label, math.MaxInt32) }

// drag moves the slider with the given label by some stops, or to its end, and fires its events.
func (t *trial) drag(label string, stops int) error {
	return t.run(`const sliders = [...document.querySelectorAll("#params input")]
		const slider = sliders.find(input => input.ariaLabel === arguments[0])
		slider.value = slider.valueAsNumber + arguments[1]
		slider.dispatchEvent(new Event("input"))
		slider.dispatchEvent(new Event("change"))`, nil, label, stops)
}

// clickOn clicks the first element that matches a CSS selector.
func (t *trial) clickOn(selector string) error {
	return t.run(`document.querySelector(arguments[0]).click()`, nil, selector)
}

// press clicks the last button with the given text.
func (t *trial) press(button string) error {
	return t.run(`[...document.querySelectorAll("button")].findLast(b => b.textContent === arguments[0]).click()`, nil, button)
}

// pick sets the menu with the given element ID to value, and fires its change event.
func (t *trial) pick(id, value string) error {
	return t.run(`const list = document.getElementById(arguments[0])
		list.value = arguments[1]
		list.dispatchEvent(new Event("change"))`, nil, id, value)
}

// picture saves a screenshot as name.png, if a folder for screenshots was given.
func (t *trial) picture(name string) error {
	if t.pictures == "" {
		return nil
	}
	return t.screenshot(filepath.Join(t.pictures, name+".png"))
}

// typeText types text into the page's model editor.
func (t *trial) typeText(text string) error {
	var element map[string]string
	if err := t.call("POST", "/element", object{"using": "css selector", "value": "#text"}, &element); err != nil {
		return err
	}
	// The response has a single entry, whose value is the ID of the element.
	for _, id := range element {
		return t.call("POST", "/element/"+id+"/value", object{"text": text}, nil)
	}
	return errors.New("the page has no editor")
}

// expectDowntime waits until the page's headline contains service and its result lines contain downtime, followed by
// " per year". It returns an error if either takes longer than stepTimeout.
func (t *trial) expectDowntime(service, downtime string) error {
	if err := t.expect("headline", service); err != nil {
		return err
	}
	return t.expect("lines", downtime+" per year")
}

// expect waits until the element with the given ID contains want. No-break spaces count as ordinary spaces.
func (t *trial) expect(id, want string) error {
	return wait(id, want, func() (text string, err error) {
		err = t.run("return document.getElementById(arguments[0])?.innerText", &text, id)
		return strings.ReplaceAll(text, "\u00a0", " "), err
	})
}

// wait polls read until its result contains want. After stepTimeout, it returns an error that names what was read.
func wait(what, want string, read func() (string, error)) error {
	deadline := time.Now().Add(stepTimeout)
	for {
		text, err := read()
		switch {
		case err != nil:
			return err
		case strings.Contains(text, want):
			return nil
		case time.Now().After(deadline):
			return fmt.Errorf("%s says %q, want %q", what, text, want)
		}
		time.Sleep(20 * time.Millisecond)
	}
}
