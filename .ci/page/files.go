package main

import (
	_ "embed"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"
)

// This file tests how the page of `nines watch` follows and saves files.

//go:embed delay.js
var delayScript string

// allowDelays lets hold and release work on the pages that the tab loads from now on.
func (t *trial) allowDelays() error {
	return t.devtools("Page.addScriptToEvaluateOnNewDocument", object{"source": delayScript}, nil)
}

func (t *trial) hold(kind string) error    { return t.run(`hold(arguments[0])`, nil, kind) }
func (t *trial) release(kind string) error { return t.run(`release(arguments[0])`, nil, kind) }

// pause gives the server time to notice a change of the file, and the page time to do what it should not.
func pause() error {
	time.Sleep(500 * time.Millisecond)
	return nil
}

// expectInView waits until the screen shows a text that contains want, and nothing covers it.
func (t *trial) expectInView(want string) error {
	const visibleText = `return [...document.querySelectorAll("body *")].filter(element => {
			const box = element.getClientRects()[0]
			return box && element.contains(document.elementFromPoint(box.left + 2, box.top + box.height / 2))
		}).flatMap(element => [...element.childNodes].map(node => node.nodeValue)).join(" ")`
	return wait("the screen", want, func() (text string, err error) {
		err = t.run(visibleText, &text)
		return text, err
	})
}

// expectNowhere checks that the page does not contain a text.
func (t *trial) expectNowhere(unwanted string) error {
	var text string
	if err := t.run(`return document.body.innerText`, &text); err != nil || !strings.Contains(text, unwanted) {
		return err
	}
	return fmt.Errorf("the page says %q", unwanted)
}

func (t *trial) scrollDown() error {
	return t.run(`scrollTo(0, document.documentElement.scrollHeight)`, nil)
}

// testUsedFile checks that a change to a used file outdates the verdict and brings a new one, despite unsaved edits.
func (t *trial) testUsedFile() error {
	const shop = "use \"pay.nines\" as pay\nservice shop { needs pay.db }\nrequire shop.availability >= 99.9%\n"
	return t.runSteps("used",
		t.allowDelays,
		func() error { return t.write("pay.nines", "component db { fails every 1y repair 1h }\n") },
		func() error { return t.watch(shop) },
		func() error { return t.typeText("# unsaved") },
		pause,
		func() error { return t.expect("verdict", "SLO met") },
		func() error { return t.write("pay.nines", "component db { fails every 10d repair 1h }\n") },
		func() error { return t.expect("verdict", "SLO missed") },
		func() error { return t.expect("steps", "pay.nines, line 1") },
		func() error { return t.hold("answer") },
		func() error { return t.write("pay.nines", "component db { fails every 1y repair 1h }\n") },
		func() error { return t.expectInView("Out of date") },
		func() error { return t.picture("out-of-date") },
		func() error { return t.release("answer") },
		func() error { return t.expect("verdict", "SLO met") },
		func() error { return t.expectNowhere("Out of date") },
		func() error { return t.expectModel(shop + "# unsaved") })
}

// testStoppedServer checks that edits can be rescued after `nines watch` has ended.
func (t *trial) testStoppedServer() error {
	return t.runSteps("stopped",
		func() error { return t.watch(model) },
		func() error { return t.typeText("# édition") },
		t.stopServer,
		func() error { return t.typeText(saveKeys) },
		t.scrollDown,
		func() error { return t.expectInView("download the model") },
		func() error { return t.expectInView("Not saved") },
		func() error { return t.expect("stale", "out of date") },
		func() error { return t.picture("stopped") },
		func() error { return t.expectDownload("shop.nines", model+"# édition") },
		func() error { return t.expectAsksToLeave(true) })
}

// testQuickSaves checks that the page knows its own saves, however late it hears of them. The server reads a no-break
// space as an ordinary one, so its echo even differs from what the page has sent.
func (t *trial) testQuickSaves() error {
	steps := []func() error{t.allowDelays, func() error { return t.watch(model) }}
	typed := model
	for _, late := range []string{"events", "save"} {
		typed += "#1\u00a0#2#3"
		want := typed
		steps = append(steps,
			func() error { return t.hold(late) },
			func() error { return t.typeText("#1\u00a0" + saveKeys) },
			pause,
			func() error { return t.typeText("#2" + saveKeys) },
			pause,
			func() error { return t.typeText("#3") },
			func() error { return t.release(late) },
			pause,
			func() error { return t.expectNowhere("changed on disk") },
			func() error { return t.expectModel(want) },
			func() error { return t.expectFile("shop.nines", strings.TrimSuffix(want, "#3")) })
	}
	return t.runSteps("saves", steps...)
}

// testRefusedSave checks that a conflict and a refused save are in view, and that loading the file can be undone.
func (t *trial) testRefusedSave() error {
	return t.runSteps("refused",
		func() error { return t.resize(phone.width, phone.height, "light") },
		func() error { return t.watch(model) },
		func() error { return t.typeText("# mine") },
		func() error { return t.write("shop.nines", model+"# theirs") },
		func() error { return t.expect("changed", "The file changed on disk") },
		func() error { return t.typeText(saveKeys) },
		t.scrollDown,
		func() error { return t.expectInView("Not saved") },
		func() error { return t.expectInView("The file changed on disk") },
		func() error { return t.expectInView("available") },
		func() error { return t.picture("refused") },
		func() error { return t.press("Load the file") },
		func() error { return t.expectModel(model + "# theirs") },
		func() error { return t.expectNowhere("Not saved") },
		func() error { return t.press("Undo") },
		func() error { return t.expectModel(model + "# mine") })
}

// testKeptEdits checks that the user can read the version on disk before overwriting it, and can get it back afterward.
func (t *trial) testKeptEdits() error {
	return t.runSteps("keep",
		func() error { return t.watch(model) },
		func() error { return t.typeText("# mine") },
		func() error { return t.write("shop.nines", model+"# theirs") },
		func() error { return t.expectInView("Show the file on disk") },
		func() error { return t.clickOn("#changed summary") },
		func() error { return t.expectInView("# theirs") },
		func() error { return t.picture("on-disk-wide") },
		func() error { return t.pictureOnPhone("on-disk-narrow") },
		func() error { return t.press("Keep my edits") },
		func() error { return t.press("Save") },
		func() error { return t.expectFile("shop.nines", model+"# mine") },
		func() error { return t.press("Undo") },
		func() error { return t.expectModel(model + "# theirs") },
		func() error { return t.expectAsksToLeave(true) },
		func() error { return t.press("Redo") },
		func() error { return t.expectModel(model + "# mine") })
}

// testManyTabs saves from the last of more tabs than a browser has connections to a server. That tab must follow the
// file, also after the others have been closed.
func (t *trial) testManyTabs() error {
	var address, first string
	if err := errors.Join(t.watch(model), t.run(`return location.href`, &address), t.call("GET", "/window", nil, &first)); err != nil {
		return err
	}
	const more = 6
	tabs := []string{first}
	for range more {
		tab, err := t.addTab()
		if err := errors.Join(err, t.switchTo(tab), t.show(address), t.expect("headline", "available")); err != nil {
			return err
		}
		tabs = append(tabs, tab)
	}
	closeOthers := func() (err error) {
		for _, tab := range tabs[:more] {
			err = errors.Join(err, t.switchTo(tab), t.closeTab())
		}
		return errors.Join(err, t.switchTo(tabs[more]))
	}
	return t.runSteps("many",
		func() error { return t.typeText("# mine" + saveKeys) },
		func() error { return t.expectFile("shop.nines", model+"# mine") },
		func() error { return t.write("shop.nines", model+"# second") },
		func() error { return t.expectModel(model + "# second") },
		closeOthers,
		func() error { return t.write("shop.nines", model+"# third") },
		func() error { return t.expectModel(model + "# third") },
		t.expectNoNotice)
}

// testDeletedFile checks that the page reports a deleted file, and still follows and saves it after a download.
func (t *trial) testDeletedFile() error {
	return t.runSteps("deleted",
		func() error { return t.watch(model) },
		func() error { return os.Remove(filepath.Join(t.dir, "shop.nines")) },
		func() error { return t.expectInView("has been deleted") },
		func() error { return t.expectAsksToLeave(true) },
		func() error { return t.expectDownload("shop.nines", model) },
		func() error { return t.press("Save") },
		func() error { return t.expectFile("shop.nines", model) },
		func() error { return t.expectAsksToLeave(false) },
		func() error { return t.expectNowhere("has been deleted") },
		func() error { return t.write("shop.nines", model+"# later") },
		func() error { return t.expectModel(model + "# later") })
}

// testMissingUsedFile creates a file after the model has tried to use it.
func (t *trial) testMissingUsedFile() error {
	return t.runSteps("created",
		func() error { return t.watch(model) },
		func() error { return t.replaceModel("use \"lib.nines\" as lib\nservice site { needs lib.db }\n") },
		func() error { return t.expect("problems", "lib.nines") },
		pause,
		func() error { return t.write("lib.nines", "component db { fails every 120d repair 25m }\n") },
		func() error { return t.expectDowntime("site", "1.27 h") })
}

// testEndedConflict checks that a refusal goes away with the buttons that it names.
func (t *trial) testEndedConflict() error {
	return t.runSteps("ended",
		func() error { return t.watch(model) },
		func() error { return t.typeText("# mine") },
		func() error { return t.write("shop.nines", model+"# theirs") },
		func() error { return t.expect("bar", "The file changed on disk") },
		func() error { return t.typeText(saveKeys) },
		func() error { return t.expect("bar", "Not saved") },
		func() error { return t.write("shop.nines", model) },
		t.expectNoNotice,
		func() error { return t.expectAsksToLeave(true) },
		func() error { return t.typeText(saveKeys) },
		func() error { return t.expectFile("shop.nines", model+"# mine") })
}

// testFileOnDisk changes the file while a slider waits. The page must keep the move, and mark what has changed on disk.
func (t *trial) testFileOnDisk() error {
	const before = "component web { fails every 30d repair 1h }\nservice shop {\n  runs web x 2\n}\nservice jobs {\n  needs web\n}\n"
	after := "# theirs\n" + strings.Replace(before, "service jobs {\n  needs web\n}\n", "", 1)
	linesIn := func(tag string) string {
		return `[...document.querySelectorAll("#bar ` + tag + `")].map(line => line.textContent).join("|")`
	}
	return t.runSteps("disk",
		t.allowDelays,
		func() error { return errors.Join(t.watch(before), t.hold("sliders")) },
		func() error { return t.typeText("#" + backspace) },
		func() error { return t.drag("shop: number of web", 1) },
		func() error { return t.expectResult("hasWaiting() && text.value === unedited", "true") },
		func() error { return t.write("shop.nines", after) },
		func() error { return t.expect("bar", "The file changed on disk") },
		func() error { return t.expectResult(linesIn("del"), "service jobs {|  needs web|}") },
		func() error { return t.expectResult(linesIn("mark"), "# theirs") },
		func() error { return errors.Join(t.release("sliders"), t.clickOn("#bar summary")) },
		func() error { return t.expectModel(strings.Replace(before, "x 2", "x 3", 1)) },
		func() error { return t.picture("disk") })
}

// expectNoNotice waits until the bar is empty.
func (t *trial) expectNoNotice() error {
	return wait("the bar", "«»", func() (text string, err error) {
		err = t.run(`return "«" + document.getElementById("bar").innerText + "»"`, &text)
		return text, err
	})
}

// testSaveOfWaitingChanges saves and downloads while a slider or an Add button waits for an answer.
func (t *trial) testSaveOfWaitingChanges() error {
	moved := strings.Replace(model, "1h", "10h", 1) + "#1"
	var added string
	return t.runSteps("waiting",
		t.allowDelays,
		func() error { return t.watch(model) },
		func() error { return t.downloadTo(filepath.Join(t.dir, "downloads")) },
		func() error { return t.hold("answer") },
		func() error { return t.typeText("#1") },
		func() error { return t.dragToMaximum("web: repair") },
		func() error { return t.typeText(saveKeys) },
		func() error { return t.press("Download") },
		func() error { return t.expectFile("shop.nines", model+"#1") },
		func() error { return t.expectAsksToLeave(true) },
		func() error { return t.release("answer") },
		func() error { return t.expectFile("shop.nines", moved) },
		func() error { return t.expectFile("downloads/shop.nines", moved) },

		func() error { return t.hold("answer") },
		func() error { return t.typeText("#2") },
		func() error { return t.press("Deploys") },
		func() error { return t.typeText(saveKeys) },
		func() error { return t.release("answer") },
		func() error { return t.expect("colors", "deploys") },
		func() error { return t.readModel(&added) },
		func() error { return t.expectFile("shop.nines", added) },

		// An example that is loaded after the save must not reach the file.
		func() error { return t.hold("answer") },
		func() error { return t.typeText(toEnd + "#3") },
		func() error { return t.dragToMaximum("db: repair") },
		func() error { return t.typeText(saveKeys) },
		func() error { return t.pick("examples", "0") },
		func() error { return t.release("answer") },
		func() error { return t.expect("verdict", "SLO met") },
		pause,
		func() error { return t.expectFile("shop.nines", added+"#3") })
}
