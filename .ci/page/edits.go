package main

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
)

// This file tests undo, the sliders, and the buttons that change the model or lead into it.

// testUndo checks that undo passes back through a slider, an example and typing, and that redo returns.
func (t *trial) testUndo() error {
	var example, moved string
	return t.runSteps("undo",
		func() error { return t.watch(model) },
		func() error { return t.typeText("# mine") },
		func() error { return t.pick("examples", "0") },
		func() error { return t.expect("verdict", "SLO met") },
		func() error { return t.readModel(&example) },
		func() error { return t.dragToMaximum("db: repair") },
		func() error { return t.expect("verdict", "SLO missed") },
		func() error { return t.readModel(&moved) },
		func() error { return t.typeText(undoKeys) },
		func() error { return t.expectModel(example) },
		func() error { return t.typeText(undoKeys) },
		func() error { return t.expectModel(model + "# mine") },
		func() error { return t.typeText(redoKeys + redoKeys) },
		func() error { return t.expectModel(moved) },
		// Typing over a selection is a step of its own, even directly after other typing.
		func() error { return t.typeText(toEnd + "# more" + selectAll + "x" + undoKeys) },
		func() error { return t.expectModel(moved + "# more") })
}

// testRandomUndo makes random changes, some before the answer to the last one has arrived. Undoing them must pass only
// through texts that the editor had, and end at the first. Redoing them must end at the last.
func (t *trial) testRandomUndo() error {
	const first = model + "param t = 1h (30m to 3h)\ncomponent q { fails 2/y repair t }\nservice jobs { needs q, shop }\n"
	const clickAny = `const all = document.querySelectorAll(arguments[0])
		all[arguments[1] % all.length]?.click()`
	const moveAny = `const all = document.querySelectorAll("#params input")
		const slider = all[arguments[0] % all.length]
		slider.value = slider.valueAsNumber + arguments[1]
		slider.dispatchEvent(new Event("input"))
		slider.dispatchEvent(new Event("change"))`
	const pressAll = `const button = document.getElementById(arguments[0])
		const texts = [document.getElementById("text").value]
		while (!button.disabled) {
			button.click()
			texts.push(document.getElementById("text").value)
		}
		return texts`
	const record = `window.versions = []
		const draw = window.paint
		window.paint = () => { window.versions.push(document.getElementById("text").value); draw() }`
	if err := errors.Join(t.watch(first), t.run(record, nil)); err != nil {
		return err
	}
	random := rand.New(rand.NewPCG(1, 2))
	const changes = 60
	for i := range changes {
		var err error
		switch n := random.IntN(1000); random.IntN(7) {
		case 0:
			err = t.typeText(fmt.Sprintf("%s# é %d\n", toStart, i))
		case 1:
			err = t.typeText(fmt.Sprintf("%s\n# %dxy%s", toEnd, i, backspace))
		case 2, 3, 4:
			err = t.run(moveAny, nil, n, 1+random.IntN(2))
		case 5:
			err = errors.Join(t.expectCurrent(), t.run(clickAny, nil, "#fixes button", n))
		case 6:
			err = t.run(clickAny, nil, "#blocks button", n)
		}
		if err == nil && random.IntN(2) == 0 {
			err = t.expectCurrent()
		}
		if err != nil {
			return fmt.Errorf("change %d: %w", i, err)
		}
	}
	var versions, undone, redone []string
	err := errors.Join(t.expectCurrent(), t.run(`return window.versions`, &versions),
		t.run(pressAll, &undone, "undo"), t.run(pressAll, &redone, "redo"))
	if err != nil {
		return err
	}
	if len(undone) < changes/2 || undone[len(undone)-1] != first {
		return fmt.Errorf("%d steps of undo end at\n%s", len(undone)-1, undone[len(undone)-1])
	}
	for _, text := range undone[:len(undone)-1] {
		if !slices.Contains(versions, text) {
			return fmt.Errorf("undo gives a text that the editor never had:\n%s", text)
		}
	}
	if slices.Reverse(redone); !slices.Equal(redone, undone) {
		return errors.New("redo does not retrace undo")
	}
	return nil
}

// expectCurrent waits until the page has the answer for the text in the editor, and no slider waits.
func (t *trial) expectCurrent() error {
	return wait("the wait for an answer", "false", func() (waits string, err error) {
		err = t.run(`return String(document.querySelector("main").classList.contains("waiting") || hasWaiting())`, &waits)
		return waits, err
	})
}

// testDrag drags a slider with the mouse, slowly enough for answers to arrive on the way. That is one step to undo.
func (t *trial) testDrag() error {
	const before = "service shop { fails every 1y repair 1h }\n"
	drag := func() error {
		var slider object
		if err := t.run(`return document.querySelectorAll("#params input")[1]`, &slider); err != nil {
			return err
		}
		actions := []object{{"type": "pointerMove", "origin": slider, "x": 0, "y": 0}, {"type": "pointerDown", "button": 0}}
		for range 4 {
			actions = append(actions,
				object{"type": "pointerMove", "origin": "pointer", "x": 40, "y": 0}, object{"type": "pause", "duration": 200})
		}
		mouse := object{"type": "pointer", "id": "mouse", "actions": append(actions, object{"type": "pointerUp", "button": 0})}
		return t.call("POST", "/actions", object{"actions": []object{mouse}}, nil)
	}
	return t.runSteps("drag",
		func() error { return t.watch(before) },
		drag,
		func() error { return t.expectModel(strings.Replace(before, "1h", "10h", 1)) },
		func() error { return t.press("Undo") },
		func() error { return t.expectModel(before) })
}

func (t *trial) testSliderWithRange() error {
	const service = "\nservice shop { fails every 1y repair t }\n"
	return t.runSteps("range",
		func() error { return t.watch("param t = 1h (30m to 3h)" + service) },
		func() error { return t.dragToMaximum("t") },
		func() error { return t.expectModel("param t = 10h (5h to 1.25d)" + service) },
		func() error { return t.expectDowntime("shop", "9.99 h") })
}

// testSliderAfterTyping moves sliders before the page has the answer for the last change.
func (t *trial) testSliderAfterTyping() error {
	const before = "component aa { fails every 30d repair 1h }\ncomponent bb { fails every 30d repair 2h }\n" +
		"service shop { needs aa, bb }\n"
	moved := "#\n" + strings.Replace(before, "2h", "20h", 1)
	return t.runSteps("typing",
		t.allowDelays,
		func() error { return t.watch(before) },
		func() error { return t.hold("answer") },
		func() error { return t.typeText(toStart + "#\n") },
		func() error { return t.dragToMaximum("bb: repair") },
		func() error { return t.release("answer") },
		func() error { return t.expectModel(moved) },
		// The first move makes the line longer, and so shifts the second number.
		func() error { return t.hold("answer") },
		func() error { return t.dragToMaximum("aa: fails every") },
		func() error { return t.dragToMaximum("aa: repair") },
		func() error { return t.expectModel(strings.Replace(moved, "30d repair 1h", "300d repair 10h", 1)) },
		func() error { return t.release("answer") })
}

// testSliderOfWholeQuantity moves a duration with two units. Before it is a character that the server removes.
func (t *trial) testSliderOfWholeQuantity() error {
	const before = "service shop { fails every 1y repair 1h30m  hours mon-fri 08:00-18:00 }\n"
	after := strings.Replace(before, "1h30m", "15h", 1)
	return t.runSteps("whole",
		func() error { return t.watch(before) },
		func() error { return t.dragToMaximum("shop: repair") },
		func() error { return t.expectModel(after) },
		func() error {
			return wait("the sliders", "«shop: fails every,shop: repair»", func() (names string, err error) {
				err = t.run(`return "«" + [...document.querySelectorAll("#params input")].map(s => s.ariaLabel) + "»"`, &names)
				return names, err
			})
		},
		func() error { return t.replaceModel("\u200b" + before) },
		func() error { return t.expect("params", "1h30m") },
		func() error { return t.dragToMaximum("shop: repair") },
		func() error { return t.expectModel(after) })
}

// pool is a model with two counts that limit each other.
const pool = "component web { fails every 30d repair 1h }\nservice shop { runs 1 of web x 4 }\n"

// testSliderOfCount checks that a count stops where the model would become invalid, whatever has changed the other one.
func (t *trial) testSliderOfCount() error {
	const size, needed = "shop: number of web", "shop: number needed"
	with := func(members string) string { return strings.Replace(pool, "1 of web x 4", members, 1) }
	return t.runSteps("count",
		t.allowDelays,
		func() error { return t.watch(pool) },
		func() error { return t.drag(size, -1) },
		func() error { return t.expectModel(with("1 of web x 3")) },
		func() error { return t.replaceModel(with("3 of web x 3")) },
		t.expectCurrent,
		func() error { return t.drag(size, -1) },
		t.expectCurrent,
		func() error { return t.expectModel(with("3 of web x 3")) },
		func() error { return t.replaceModel(with("3 of web x 5")) },
		func() error { return t.expectLastStop(needed, "5") },
		func() error { return t.hold("sliders") },
		func() error { return t.drag(size, -1) },
		func() error { return t.dragToMaximum(needed) },
		pause,
		func() error { return t.expectModel(with("3 of web x 4")) },
		func() error { return t.release("sliders") },
		func() error { return t.expectModel(with("4 of web x 4")) })
}

// testSliderOfTimeout checks that a timeout stops at the largest delay of a synchronous network.
func (t *trial) testSliderOfTimeout() error {
	const before = `domain zone[2] { never fails }
component pg { fails every 60d repair 30m }
network lan { nodes zone  delay uniform(1ms, 2s)  timing synchronous 2s }
detector watch { heartbeat 1s timeout 5s over lan }
standby db { pg x 2 in zone detect watch switch 1s fenced }
service shop { needs db }
`
	return t.runSteps("timeout",
		t.allowDelays,
		func() error { return t.watch(before) },
		func() error { return t.hold("sliders") },
		func() error { return t.typeText("#") },
		func() error { return t.drag("watch: timeout", -99) },
		func() error { return t.release("sliders") },
		func() error { return t.expectModel(strings.Replace(before, "5s", "2s", 1) + "#") })
}

// testWaitingSlider checks that a move which waits for the engine can be saved, and is one step to undo.
func (t *trial) testWaitingSlider() error {
	return t.runSteps("waits",
		t.allowDelays,
		func() error { return t.watch(model) },
		func() error { return t.hold("answer") },
		func() error { return t.typeText("#1" + saveKeys) },
		func() error { return t.expectAsksToLeave(false) },
		func() error { return t.dragToMaximum("web: repair") },
		func() error { return t.press("Undo") },
		func() error { return t.expectAsksToLeave(false) },
		func() error { return t.expectModel(model + "#1") },
		func() error { return t.dragToMaximum("db: repair") },
		func() error { return t.press("Save") },
		func() error { return t.release("answer") },
		func() error { return t.expectFile("shop.nines", strings.Replace(model, "25m", "4h", 1)+"#1") })
}

// testFocusedSlider goes to a slider before the answer to some typing has arrived. The slider must keep the focus.
func (t *trial) testFocusedSlider() error {
	const focus = `document.querySelector('#params input[aria-label="db: repair"]').focus()`
	focused := func() (label string, err error) {
		err = t.run(`return String(document.activeElement.ariaLabel)`, &label)
		return label, err
	}
	steps := []func() error{t.allowDelays, func() error { return t.watch(model) }}
	for _, typed := range []string{"#\n", "param spare = 1h\n"} {
		steps = append(steps,
			func() error { return t.hold("answer") },
			func() error { return t.typeText(toEnd + typed) },
			func() error { return t.run(focus, nil) },
			func() error { return t.release("answer") },
			t.expectCurrent,
			func() error { return wait("the focus", "db: repair", focused) })
	}
	return t.runSteps("focus", steps...)
}

// expectLastStop waits until the slider with the given label ends at a value.
func (t *trial) expectLastStop(label, want string) error {
	const last = `return "«" + [...sliders.values()].find(s => s.input.ariaLabel === arguments[0])?.stops.at(-1).value + "»"`
	return wait("the end of "+label, "«"+want+"»", func() (value string, err error) {
		err = t.run(last, &value, label)
		return value, err
	})
}

// testMissingParts checks that the page says why it has no plan or no diagram, or adds nothing, and that fixes have groups.
func (t *trial) testMissingParts() error {
	const provider = "external psp { availability 99.9% repair 1h }\nservice pay { needs psp }\n"
	return t.runSteps("missing",
		func() error { return t.watch(provider) },
		func() error { return t.expect("fixes", "only with another provider:") },
		func() error { return t.expect("steps", "only with another provider:") },
		func() error { return t.replaceModel("service shop { never fails }\n") },
		func() error { return t.expect("plan", "there is no next nine") },
		func() error { return t.expect("needs", "no dependencies") },
		func() error { return t.typeText("service {") },
		func() error { return t.press("Database") },
		func() error { return t.expectInView("Nothing was added") },
		func() error { return t.replaceModel("component c { fails every 30d repair 1h }\nsystem s = c\n") },
		func() error { return t.press("Database") },
		func() error { return t.expect("bar", "s is a system") },
		func() error { return t.picture("nothing-added") })
}

// testChosenService checks that the page stays on a service whose SLO a fix has met, although another SLO is missed.
func (t *trial) testChosenService() error {
	const two = `component db { fails every 10d repair 1h }
service shop { needs db }
service jobs { fails every 100d repair 3h }
require shop.availability >= 99.9%
require jobs.availability >= 99.9%
`
	return t.runSteps("chosen",
		func() error { return t.watch(two) },
		func() error { return t.expect("headline", "shop: ") },
		func() error { return t.clickOn(`#fixes button[aria-label*="add a second"]`) },
		func() error { return t.expect("verdict", "SLO met") },
		func() error { return t.typeText(saveKeys) },
		func() error { return t.expectAsksToLeave(false) },
		t.reload,
		func() error { return t.expect("verdict", "SLO met") },
		func() error { return t.expect("headline", "shop: ") })
}

// testLineOnPhone checks that the link to a line brings that line onto a phone's screen.
func (t *trial) testLineOnPhone() error {
	long := "#\n#\n#\n#\n#\n#\n#\n" + model + "require shop.availability >= 99.99%\n" + strings.Repeat("#\n", 60)
	return t.runSteps("line",
		func() error { return t.resize(phone.width, phone.height, "light") },
		func() error { return t.watch(long) },
		func() error { return t.expect("steps", "line 8") },
		func() error { return t.run(`document.getElementById("text").scrollTop = 9999`, nil) },
		t.scrollDown,
		func() error { return t.press("line 8") },
		func() error { return t.expectInView(" 8 9 ") }) // the line numbers
}
