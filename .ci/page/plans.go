package main

import "errors"

// This file tests the fixes and the plan.

const enterKey = "\ue007"

// expectResult waits until a JavaScript expression has the given value.
func (t *trial) expectResult(expression, want string) error {
	return wait(expression, "«"+want+"»", func() (text string, err error) {
		err = t.run(`return "«" + (`+expression+`) + "»"`, &text)
		return text, err
	})
}

// testUnchecked checks that neither page looks like a pass while a requirement has an error.
func (t *trial) testUnchecked() error {
	const typo = model + "require shop.availability >= 99.95\n"
	check := func() error {
		return errors.Join(
			t.expect("top", "1 requirement not checked"), t.expect("verdict", "SLO met"),
			t.expectResult(`document.querySelectorAll("#top .pass").length`, "0"),
			t.expect("outcome", "is not checked"), t.picture("unchecked"),
			t.replaceModel(typo+"slo shop 99.9%"), t.expect("outcome", "leaves out a requirement"),
			t.expectNowhere("every requirement"),
			t.replaceModel(model+"slo shop 99%"), t.expectResult(`document.querySelectorAll("#top .pass").length`, "1"),
			t.expectNowhere("not checked"))
	}
	return t.runSteps("unchecked",
		func() error { return t.watch(typo + "slo shop 99%") },
		check,
		func() error { return t.visit(oldLink(typo + "slo shop 99%")) },
		check)
}

// testApplyOnce double-clicks on Apply, with new fixes between the clicks, and then applies by keyboard.
func (t *trial) testApplyOnce() error {
	click := func(count int) error {
		return t.run(`document.querySelector("#fixes button").dispatchEvent(new MouseEvent("click", { detail: arguments[0] }))`, nil, count)
	}
	pressEnterIn := func(list, undoSteps string) error {
		keys := []object{{"type": "keyDown", "value": enterKey}, {"type": "keyUp", "value": enterKey}}
		return errors.Join(
			t.run(`$(arguments[0]).querySelector("li > button").focus()`, nil, list),
			t.call("POST", "/actions", object{"actions": []object{{"type": "key", "id": "keyboard", "actions": keys}}}, nil),
			t.expectResult("undoSteps.length", undoSteps), pause(), t.expectIdle(),
			t.expectResult(`document.activeElement.closest("ul, ol")?.id`, list))
	}
	return t.runSteps("apply",
		func() error { return errors.Join(t.watch(model), t.expectIdle()) },
		func() error { return errors.Join(click(1), pause(), t.expectIdle(), click(2)) },
		func() error { return t.expectResult("undoSteps.length", "1") },
		func() error { return pressEnterIn("steps", "2") },
		func() error { return pressEnterIn("fixes", "3") })
}

// testPlanBars checks a step that adds downtime, and the bars beside a step that has no button.
func (t *trial) testPlanBars() error {
	const withUsedFile = `use "db.nines" as data
component web { fails every 30d repair 1h }
service shop { needs web, data.db }
slo shop 99.99%`
	// A search that finds such a plan takes half a minute.
	const addsFirst = `showPlan({ outcome: "", marks: "bars", allowed: 0.5, edits: [], steps: [
		{ text: "automate", effect: "adds 1 h", leaves: 1.25, edits: [] }, { text: "add", saves: "4 h", leaves: 0.25, edits: [] }] })`
	const barEnds = `[...document.querySelectorAll("#steps i")].map(({ className, style }) =>
		[className, style.getPropertyValue("--from"), style.getPropertyValue("--to")].join(" "))`
	const barsLineUp = `new Set([...document.querySelectorAll("#steps i")].map(bar => bar.offsetLeft + " " + bar.offsetWidth)).size`
	return t.runSteps("bars",
		func() error { return t.write("db.nines", "component db { fails every 30d repair 1h }") },
		func() error { return t.watch(withUsedFile) },
		func() error { return t.expect("steps", "db.nines") },
		func() error {
			return t.expectResult(`["i", "li > button"].map(kind => $("steps").querySelectorAll(kind).length)`, "2,1")
		},
		func() error { return errors.Join(t.expectResult(barsLineUp, "1"), t.picture("bars")) },
		func() error { return errors.Join(t.pictureOnPhone("bars-narrow"), t.expectResult(barsLineUp, "1")) },
		func() error { return errors.Join(t.expectIdle(), t.run(addsFirst, nil)) },
		func() error { return t.expect("steps", "adds 1 h") },
		func() error { return t.expectResult(barEnds, "adds 80% 100%, 20% 100%") })
}
