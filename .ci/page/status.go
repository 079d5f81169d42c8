package main

import (
	"errors"
	"os"
	"strings"
)

// This file tests what the pages say about their results and their work.

// twoServices has two SLOs, which are both met.
const twoServices = `component db { fails every 100d repair 1h }
service shop { needs db }
service jobs { fails every 100d repair 1h }
require shop.availability >= 99.9%
require jobs.availability >= 99.9%
`

// expectIdle waits until the page has a current plan, and says that it does nothing.
func (t *trial) expectIdle() error {
	return wait("the status", "«» false", func() (text string, err error) {
		err = t.run(`return "«" + $("busy").textContent + "» " + $("plan").inert`, &text)
		return text, err
	})
}

// recordRequests makes the page of `nines watch` note the service of each request of one kind that it sends.
func (t *trial) recordRequests(kind string) error {
	return t.run(`window.requests = []
		const ask = engine.askNow
		engine.askNow = (kind, text, service, ...rest) => {
			if (kind === arguments[0]) requests.push(service)
			return ask.call(engine, kind, text, service, ...rest)
		}`, nil, kind)
}

// expectRequests waits until the recorded requests are for exactly the given services.
func (t *trial) expectRequests(services ...string) error {
	return wait("the list of requests", "«"+strings.Join(services, " ")+"»", func() (list string, err error) {
		err = t.run(`return "«" + requests.join(" ") + "»"`, &list)
		return list, err
	})
}

// testBusy checks that the page announces a simulation, a search and a save, and searches once for all services.
func (t *trial) testBusy() error {
	return t.runSteps("busy",
		t.allowDelays,
		func() error { return t.watch(twoServices) },
		t.expectIdle,
		func() error {
			return errors.Join(t.recordRequests("plan"), t.hold("complete"), t.hold("plan"), t.hold("save"))
		},
		func() error { return t.replaceModel(strings.ReplaceAll(twoServices, "100d", "10d")) },
		func() error { return t.expect("busy", "simulation") },
		func() error { return t.release("complete") },
		func() error { return t.expect("busy", "Searching for a plan") },
		func() error { return t.press("Save") },
		func() error { return t.expect("busy", "Saving") },
		pause,
		func() error { return t.picture("busy-wide") },
		func() error { return t.pictureOnPhone("busy-narrow") },
		func() error { return t.pick("service", "jobs") },
		func() error { return t.expect("headline", "jobs: ") },
		pause,
		func() error { return errors.Join(t.release("plan"), t.release("save")) },
		func() error { return t.expect("outcome", "every requirement is met") },
		func() error { return t.pick("service", "shop") },
		func() error { return t.expect("headline", "shop: ") },
		pause,
		t.expectIdle,
		func() error { return t.expectRequests("shop") },
		func() error { return t.clickOn("#all") },
		func() error { return t.expect("verdicts", "2 of 2 met") })
}

// testReturnToService leaves a service and returns to it, during and after its refinement, which must run only once.
func (t *trial) testReturnToService() error {
	turnTo := func(service string) error {
		return errors.Join(t.pick("service", service), t.expect("headline", service+": "))
	}
	return t.runSteps("return",
		t.allowDelays,
		func() error { return errors.Join(t.watch(twoServices), t.expectIdle()) },
		func() error { return errors.Join(t.recordRequests("complete"), t.hold("complete")) },
		func() error { return errors.Join(t.typeText("#"), t.expectRequests("shop")) },
		func() error { return errors.Join(turnTo("jobs"), turnTo("shop"), t.release("complete")) },
		func() error { return errors.Join(t.expect("verdict", "met on average"), t.expectIdle()) },
		func() error { return errors.Join(t.hold("complete"), turnTo("jobs"), t.expectRequests("shop", "jobs")) },
		func() error { return errors.Join(turnTo("shop"), t.expect("verdict", "met on average")) },
		func() error { return errors.Join(t.release("complete"), pause(), t.expectIdle()) },
		func() error { return t.expectRequests("shop", "jobs") })
}

// testHiddenTab hides a tab whose refinement does not end. It must give way to the tab in use, and start none until it is
// visible again.
func (t *trial) testHiddenTab() error {
	const stall = `const ask = engine.askNow
		window.stalls = true
		engine.askNow = (kind, text, service, signal, early) => kind === "complete" && stalls
			? new Promise((_, fail) => (signal.onabort = fail))
			: ask.call(engine, kind, text, service, signal, early)
		document.onvisibilitychange = () => (stalls = document.hidden)`
	var address string
	inFront := func() error {
		return errors.Join(
			t.show(address), t.expectIdle(), t.expect("verdict", "met on average"),
			t.write("shop.nines", model), t.expectModel(model), t.expect("goal", "Plan to reach"), pause(),
			t.typeText("slo shop 99%"), t.expect("verdict", "met on average"))
	}
	return t.runSteps("hidden",
		func() error { return errors.Join(t.watch(twoServices), t.expectIdle()) },
		func() error { return t.run(`return location.href`, &address) },
		func() error { return errors.Join(t.run(stall, nil), t.recordRequests("complete")) },
		func() error { return errors.Join(t.write("shop.nines", twoServices+"#"), t.expectRequests("shop")) },
		func() error { return t.inOtherTab(inFront) },
		func() error { return errors.Join(t.expectModel(model), t.expectIdle()) },
		func() error { return t.expectRequests("shop", "shop") })
}

// testOtherService moves a slider that breaks the SLO of a service that is not shown.
func (t *trial) testOtherService() error {
	return t.runSteps("other",
		func() error { return t.watch(twoServices) },
		func() error { return t.expect("headline", "shop: ") },
		func() error { return t.dragToMaximum("jobs: repair") },
		func() error { return t.expect("top", "SLO of jobs missed") },
		func() error { return t.expect("headline", "shop: ") },
		func() error { return t.press("Undo") },
		func() error { return t.expect("verdicts", "2 of 2 met") },
		func() error { return t.expectNowhere("SLO of jobs") })
}

// testSliderNames checks the value of a quotient, and moves one of two namesakes while its line changes.
func (t *trial) testSliderNames() error {
	const before = `param life = 1y / 0.00405
service shop {
  fails disk every life repair 1h
  fails power every 2y repair 2h
}
`
	return t.runSteps("names",
		t.allowDelays,
		func() error { return t.watch(before) },
		func() error {
			return wait("the first value", "1y / 0.00405", func() (value string, err error) {
				err = t.run(`return document.querySelector("#params output").textContent`, &value)
				return value, err
			})
		},
		func() error { return t.hold("answer") },
		func() error { return t.typeText(toStart + "#\n") },
		func() error { return t.dragToMaximum("shop: repair (line 4)") },
		func() error { return t.release("answer") },
		func() error { return t.expectModel("#\n" + strings.Replace(before, "2h", "20h", 1)) },
		func() error { return t.expect("params", "shop: repair (line 5)") },
		func() error { return t.picture("names") })
}

// testImportNotes checks that both pages have the warning and the notes of `nines eval` for an imported model.
func (t *trial) testImportNotes() error {
	text, err := os.ReadFile("examples/imported/measured.nines")
	if err != nil {
		return err
	}
	expectNotes := func() error {
		return errors.Join(
			t.expect("caveat", "May be wrong: see W195"), t.expect("problems", "W195"),
			t.expect("notes", "N232"), t.expect("notes", "N239"))
	}
	return t.runSteps("import",
		func() error { return t.watch(string(text)) },
		expectNotes,
		func() error { return t.visit(oldLink(string(text))) },
		expectNotes,
		func() error { return t.picture("import") })
}

// testMargins checks that the fixes and the diagram of a simulated model state their errors.
func (t *trial) testMargins() error {
	const simulated = `component queue { fails every weibull(shape 2, mean 20d) repair lognormal(median 1h, p99 5h) }
component db { fails every weibull(shape 2, mean 30d) repair lognormal(median 1h, p99 5h) }
crew ops x 1 { repairs db, queue }
service shop { needs db, queue tolerates 10m }
`
	return t.runSteps("margins",
		func() error { return t.watch(simulated) },
		func() error { return t.expect("legend", "imulated to within") },
		func() error { return t.expect("heat", "Simulated to within") },
		func() error { return t.expect("fixes", "±") },
		func() error { return t.expect("fixes", "simulated") },
		func() error { return t.picture("margins") })
}
