package main

import (
	"bytes"
	"cmp"
	"compress/flate"
	"encoding/base64"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path"
	"path/filepath"
	"strings"
	"time"
)

// This file tests how the standalone page opens links and keeps the visitor's model.

// visit opens the standalone page in a new tab. link is the part of the address after #, if any.
func (t *trial) visit(link string) error {
	if link != "" {
		link = "#" + link
	}
	return errors.Join(t.newTab(), t.show(t.standalone+link))
}

// oldLink encodes a model as version 1.8 did.
func oldLink(text string) string {
	var compressed bytes.Buffer
	w, _ := flate.NewWriter(&compressed, flate.DefaultCompression) // The level is valid, and a Buffer takes every write.
	w.Write([]byte(text))
	w.Close()
	return base64.RawURLEncoding.EncodeToString(compressed.Bytes())
}

// testLinks opens old and new links that are whole, have punctuation after them, or are damaged.
func (t *trial) testLinks() error {
	old := oldLink(model)
	var link string // as the page writes it
	opens := func(link string) error { return errors.Join(t.visit(link), t.expectModel(model)) }
	isDamaged := func(link string) error {
		return errors.Join(t.visit(link), t.expectInView("This link is damaged"), t.expectModel(""))
	}
	return t.runSteps("links",
		func() error { return opens(old) },
		func() error { return isDamaged(old[:len(old)-10]) },
		func() error { return t.picture("damaged") },
		func() error { return opens(old + ".") },
		func() error {
			return wait("the address", "#eJ", func() (string, error) { // eJ is the header of zlib
				err := t.run(`return location.hash.slice(1)`, &link)
				return "#" + link, err
			})
		},
		func() error { return opens(link + `">),`) },
		func() error { return isDamaged(link[:len(link)-10]) },
		func() error { return isDamaged(link[:30] + strings.ToLower(link[30:40]) + link[40:]) },
		func() error { return isDamaged(link + "-_") },
		// In a tab that shows an example, a damaged link must not leave that example's verdict.
		func() error { return t.visit("") },
		func() error { return t.expect("verdict", "SLO met") },
		func() error { return t.show(t.standalone + "#" + link[:20]) },
		func() error { return t.expect("headline", "The model is empty") },
		func() error { return t.expectInView("This link is damaged") })
}

// testHostedEdits checks that the visitor's edits survive a reload, a new visit, an example and a link.
func (t *trial) testHostedEdits() error {
	const mine = model + "# mine"
	other := strings.Replace(model, "1h", "2h", 1)
	return t.runSteps("kept",
		func() error { return t.visit(oldLink(model)) },
		func() error { return t.expectModel(model) },
		func() error { return t.typeText("# mine") },
		t.reload,
		func() error { return t.expectModel(mine) },
		t.expectNoNotice,
		func() error { return t.visit("") },
		func() error { return t.expectModel(mine) },
		func() error { return t.expectDownload("model.nines", mine) },
		func() error { return t.pick("examples", "1") },
		func() error { return t.expectInView(`still in "Your models"`) },
		func() error { return t.visit(oldLink(other)) },
		func() error { return t.expectModel(other) },
		func() error { return t.typeText(undoKeys) },
		func() error { return t.expectModel(mine) },
		func() error { return t.typeText(redoKeys + toEnd + "# more") },
		func() error { return t.expectStored(other+"# more", mine) })
}

// expectStored waits until the page has stored exactly the given models, the latest first.
func (t *trial) expectStored(want ...string) error {
	return wait("the storage", fmt.Sprintf("%q", want), func() (string, error) {
		var models []string
		err := t.run(`return storedModels().reverse()`, &models)
		return fmt.Sprintf("%q", models), err
	})
}

// inMenu presses a button, "open" or "delete", of the entry in the menu of stored models that has the given text.
func (t *trial) inMenu(button, text string) error {
	const press = `const entry = [...$("models").children].find(item => item.innerText.includes(arguments[0]))
		entry.children[arguments[1] === "open" ? 0 : 1].click()
		$("models").hidePopover()`
	return errors.Join(t.clickOn("#yours"), pause(), t.expect("models", text), t.run(press, nil, text, button))
}

// testHostedVersions edits a model in two tabs. The next visit must show the last edit, and the menu both versions.
func (t *trial) testHostedVersions() error {
	const a, b = model + "# from A", model + "# from A\n# from B"
	return t.runSteps("versions",
		func() error { return t.visit(oldLink(model)) },
		func() error { return t.expectModel(model) },
		func() error { return t.typeText("# from A") },
		func() error {
			return t.inOtherTab(func() error {
				return errors.Join(t.show(t.standalone), t.expectModel(a), t.replaceModel(b), pause())
			})
		},
		t.reload,
		func() error { return t.expectModel(a) },
		func() error { return t.visit("") },
		func() error { return t.expectModel(b) },
		func() error { return t.inMenu("open", "4 lines") },
		func() error { return t.expectModel(a) },
		func() error { return t.typeText(undoKeys) },
		func() error { return t.expectStored(b, a) },
		func() error { return t.clickOn("#yours") },
		func() error { return t.pictureOnPhone("menu") },
		func() error { return t.clickOn("#yours") },
		func() error { return t.inMenu("delete", "4 lines") },
		func() error { return t.expectStored(b) },
		func() error { return t.press("Restore") },
		// A deleted model stays deleted, although two tabs show it.
		func() error {
			return t.inOtherTab(func() error {
				return errors.Join(t.show(t.standalone), t.expectModel(b), t.inMenu("delete", "# from B"), pause())
			})
		},
		t.reload,
		func() error { return t.expectModel(b) },
		func() error { return t.expectStored(a) })
}

// testHostedOverwriting pastes over a model and clears the editor in several ways. Each model must stay stored.
func (t *trial) testHostedOverwriting() error {
	const first, second = "service a { fails every 9d repair 1h }", "service b { fails every 9d repair 1h }"
	const third = "a model of many short words that go one by one"
	const deleteWord = "\ue009" + backspace + "\ue000" // with the Control key
	paste := func(text string) error {
		return errors.Join(t.typeText(selectAll), t.devtools("Input.insertText", object{"text": text}, nil))
	}
	return t.runSteps("overwriting",
		func() error { return t.visit("") },
		func() error { return t.expect("verdict", "SLO met") },
		func() error { return errors.Join(paste(first), paste(second)) },
		func() error { return t.expectStored(second, first) },
		func() error { return errors.Join(t.typeText(undoKeys), t.expectModel(first)) },
		func() error { return t.expectStored(second, first) },
		func() error { return errors.Join(t.typeText(selectAll+backspace), t.expectModel("")) },
		func() error { return t.typeText("# new") },
		func() error { return t.expectStored("# new", second, first) },
		func() error { return t.typeText(strings.Repeat(backspace, len("# new"))) }, // too short to be kept
		func() error { return errors.Join(t.expectModel(""), t.expectStored(second, first)) },
		func() error { return t.typeText(third + strings.Repeat(deleteWord, strings.Count(third, " ")+2)) },
		func() error { return t.expectModel("") },
		func() error { return t.expectStored(third, second, first) })
}

// testHostedDeleting deletes two models with double clicks on a phone, and restores both in their places.
func (t *trial) testHostedDeleting() error {
	doubleClick := func(row int) error {
		const findCenter = `const box = $("models").children[arguments[0]].lastChild.getBoundingClientRect()
			return [box.x + box.width / 2, box.y + box.height / 2]`
		var at [2]float64
		err := t.run(findCenter, &at, row)
		for count := 1; count <= 2; count++ {
			for _, kind := range []string{"mousePressed", "mouseReleased"} {
				event := object{"type": kind, "x": at[0], "y": at[1], "button": "left", "clickCount": count}
				err = errors.Join(err, t.devtools("Input.dispatchMouseEvent", event, nil))
			}
		}
		return err
	}
	return t.runSteps("deleting",
		func() error { return errors.Join(t.visit(""), t.resize(390, 844, "dark")) },
		func() error { return t.run(`storeModels(["# c", "# b", "# a"])`, nil) },
		func() error { return errors.Join(t.clickOn("#yours"), t.expect("models", "# c")) },
		func() error { return errors.Join(doubleClick(1), t.expectStored("# a", "# c")) },
		func() error { return errors.Join(doubleClick(0), t.expectStored("# c")) },
		func() error { return t.picture("deleted") },
		func() error { return errors.Join(doubleClick(1), t.expectStored("# b", "# c")) },
		func() error { return errors.Join(doubleClick(0), t.expectStored("# a", "# b", "# c")) })
}

// testHostedOwnLink edits a stored model until it equals an opened link. It must stay stored, unlike an unchanged link.
func (t *trial) testHostedOwnLink() error {
	return t.runSteps("own",
		func() error { return errors.Join(t.visit(oldLink(model)), t.expectModel(model)) },
		func() error { return errors.Join(t.typeText("#a"+undoKeys), t.expectStored()) },
		func() error { return errors.Join(t.typeText(redoKeys), t.expectStored(model+"#a")) },
		func() error { return errors.Join(t.visit(oldLink(model)), t.expectModel(model)) },
		func() error { return t.inMenu("open", "4 lines") },
		func() error { return t.typeText(toEnd + backspace + backspace) },
		func() error { return t.expectStored(model) })
}

// testHostedAddresses checks that / and /index.html share their models, including those that each has stored on its own.
func (t *trial) testHostedAddresses() error {
	folder := filepath.Dir(strings.TrimPrefix(t.standalone, "file://"))
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		// http.FileServer would redirect /index.html to /, which many web servers do not.
		name := cmp.Or(strings.TrimPrefix(path.Clean(r.URL.Path), "/"), "index.html")
		content, _ := os.ReadFile(filepath.Join(folder, name)) // The page asks for no missing file.
		http.ServeContent(w, r, name, time.Time{}, bytes.NewReader(content))
	}))
	defer server.Close()
	const storeApart = `localStorage["nines / models"] = JSON.stringify([arguments[0]])
		localStorage["nines /index.html models"] = JSON.stringify([arguments[1]])`
	return t.runSteps("addresses",
		func() error { return t.show(server.URL + "/page.css") },
		func() error { return t.run(storeApart, nil, model, pool) },
		func() error { return t.show(server.URL + "/index.html") },
		func() error { return t.expectModel(pool) },
		func() error { return t.typeText("# more") },
		t.newTab,
		func() error { return t.show(server.URL + "/") },
		func() error { return t.expectModel(pool + "# more") },
		func() error { return t.expectStored(pool+"# more", model) })
}

// testRefusedStorage checks that the page asks before it replaces a model that it could not store.
func (t *trial) testRefusedStorage() error {
	return t.runSteps("full",
		func() error { return t.visit(oldLink(model)) },
		func() error { return t.expectModel(model) },
		func() error { return t.run(`Storage.prototype.setItem = () => { throw new Error("full") }`, nil) },
		func() error { return t.typeText("# mine") },
		func() error { return t.expectAsksToLeave(true) },
		func() error { return t.pick("examples", "1") },
		func() error { return t.expectInView("Replace it with the example") },
		func() error { return t.press("Keep my model") },
		func() error { return t.show(t.standalone + "#" + oldLink(pool)) },
		func() error { return t.expectInView("with the model in the link") },
		func() error { return t.expectModel(model + "# mine") },
		func() error { return t.press("Replace") },
		func() error { return t.expectModel(pool) })
}

// expectAddressFollows waits until the address has the model in the editor.
func (t *trial) expectAddressFollows() error {
	return wait("the match of address and editor", "true", func() (matches string, err error) {
		err = t.run(`return fromLink(location.hash.slice(1)).then(model => String(model === text.value))`, &matches)
		return matches, err
	})
}

// testHostedTabs checks that a tab which edits an example and undoes that leaves the work of another tab.
func (t *trial) testHostedTabs() error {
	return t.runSteps("tabs",
		func() error { return t.visit("") },
		func() error { return t.expect("verdict", "SLO met") },
		func() error {
			return t.inOtherTab(func() error {
				return errors.Join(t.show(t.standalone), t.expect("verdict", "SLO met"), t.replaceModel(model), pause())
			})
		},
		func() error { return t.dragToMaximum("db: repair") },
		func() error { return t.expect("verdict", "SLO missed") },
		func() error { return t.press("Undo") },
		func() error { return t.visit("") },
		func() error { return t.expectModel(model) },
		// A tab that empties the editor leaves the model stored for the tab that still shows it.
		func() error {
			return t.inOtherTab(func() error {
				return errors.Join(t.show(t.standalone), t.expectModel(model), t.replaceModel(""), pause())
			})
		},
		func() error { return t.visit("") },
		func() error { return t.expectModel(model) })
}

// testHostedBack checks that a model which the Back button brings back still counts as the visitor's work.
func (t *trial) testHostedBack() error {
	const mine = model + "# mine"
	return t.runSteps("back",
		func() error { return t.visit(oldLink(model)) },
		func() error { return t.expectModel(model) },
		func() error { return t.typeText("# mine") },
		t.expectAddressFollows,
		func() error { return t.show(t.standalone + "#" + oldLink(pool)) },
		func() error { return t.expectModel(pool) },
		t.back,
		func() error { return t.expectModel(mine) },
		func() error { return t.pick("examples", "1") },
		func() error { return t.expect("bar", `still in "Your models"`) },
		func() error { return t.visit("") },
		func() error { return t.expectModel(mine) })
}

// testAfterDamagedLink checks that the page forgets a damaged link as soon as the visitor goes on.
func (t *trial) testAfterDamagedLink() error {
	const stopAddress = `updateAddress = () => {}` // as if the reload came before the address follows
	damaged := oldLink(model)[:20]
	return t.runSteps("damage",
		func() error { return t.visit(damaged) },
		func() error { return t.expect("bar", "This link is damaged") },
		pause,
		t.reload,
		func() error { return t.expect("bar", "This link is damaged") },
		func() error { return t.run(stopAddress, nil) },
		func() error { return t.pick("examples", "0") },
		t.reload,
		func() error { return t.expect("verdict", "SLO met") },
		t.expectNoNotice,
		func() error { return t.visit(damaged) },
		func() error { return t.expect("bar", "This link is damaged") },
		func() error { return t.pick("examples", "0") },
		func() error { return t.typeText("# mine") },
		t.expectNoNotice,
		t.expectAddressFollows)
}

func (t *trial) testHostedCount() error {
	return t.runSteps("count",
		func() error { return t.visit(oldLink(pool)) },
		func() error { return t.expect("headline", "available") },
		func() error { return t.dragToMaximum("shop: number needed") },
		func() error { return t.expectModel(strings.Replace(pool, "1 of", "4 of", 1)) })
}
