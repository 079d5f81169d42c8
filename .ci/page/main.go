// Command page tries the page of `nines watch` in a headless Chromium: a model is typed, the
// answer changes, a mistake is shown at its line and mended, a number is dragged, and the file is
// followed and saved. Then it does the same in the folder that `go run ./cmd/page` has written,
// where there is no server, and no network. Last it looks at a report on screens of several widths.
//
//	go run ./.ci/page ./nines FOLDER [PICTURES]
//
// PICTURES is a folder for screenshots.
package main

import (
	"bufio"
	"errors"
	"fmt"
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"
)

// patience is how long anything may take.
const patience = 30 * time.Second

const model = `component web { fails every 30d repair 1h }
component db { fails every 120d repair 25m }
service shop { needs web, db }
`

func main() {
	log.SetFlags(0)
	if len(os.Args) < 3 {
		log.Fatal("go run ./.ci/page ./nines FOLDER [PICTURES]")
	}
	b, err := open()
	if err != nil {
		log.Fatal(err)
	}
	t := &trial{browser: b}
	if len(os.Args) > 3 {
		t.pictures = os.Args[3]
	}
	err = t.watch(os.Args[1])
	if err == nil {
		err = t.alone(os.Args[2])
	}
	if err == nil {
		err = t.report(os.Args[1])
	}
	b.close()
	if err != nil {
		log.Fatal(err)
	}
}

// A trial goes on until something is not as it should be.
type trial struct {
	*browser
	pictures string
}

// watch tries the page that follows a file.
func (t *trial) watch(nines string) error {
	dir, err := os.MkdirTemp("", "")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	file := filepath.Join(dir, "shop.nines")
	if err := os.WriteFile(file, []byte(model), 0o666); err != nil {
		return err
	}
	watch := exec.Command(nines, "watch", "--no-browser", file)
	out, err := watch.StdoutPipe()
	if err != nil {
		return err
	}
	if err := watch.Start(); err != nil {
		return err
	}
	defer watch.Wait()
	defer watch.Process.Kill()
	address, err := bufio.NewReader(out).ReadString('\n')
	if err != nil {
		return err
	}
	return t.take("watch",
		func() error { return t.show(strings.TrimSpace(address)) },
		func() error { return t.expect("headline", "shop is down 13 h 25 m a year") },
		func() error { return os.WriteFile(file, []byte(strings.Replace(model, "1h", "2h", 1)), 0o666) },
		func() error { return t.expect("headline", "shop is down 1 d 02 h a year") },
		func() error { return t.write("watch") },
		func() error { return os.WriteFile(file, []byte(model), 0o666) }, // what was typed is not thrown away
		func() error { return t.expect("changed", "The file has changed, and so have you") },
		func() error { return t.run(`document.getElementById("mine").click()`, nil) },
		func() error { return t.expect("headline", "shop is down 1 m 35 s a year") },
		func() error { return t.run(`document.getElementById("save").click()`, nil) },
		func() error {
			return wait("the file", "component db", func() (string, error) {
				saved, err := os.ReadFile(file)
				return string(saved), err
			})
		},
		func() error { return t.way("watch") })
}

// alone tries the page that needs no server.
func (t *trial) alone(dir string) error {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return err
	}
	link := "file://" + filepath.Join(dir, "index.html")
	address := func() (string, error) {
		err := t.run("return location.href", &link)
		return link, err
	}
	return t.take("alone",
		func() error { return t.show(link) },
		func() error { return t.expect("headline", "shop is down") },
		func() error { return t.write("alone") },
		func() error { return wait("the address", "#", address) },
		func() error { time.Sleep(time.Second); _, err := address(); return err }, // it follows what is typed a moment later
		func() error { return t.show("about:blank") },
		func() error { return t.show(link) },
		func() error { return t.expect("headline", "shop is down 1 m 35 s a year") },
		func() error { return t.way("alone") })
}

// report shows the page that `nines report` writes on the screens of a phone and of larger things.
// Nothing of it may stick out, and no table be cut.
func (t *trial) report(nines string) error {
	dir, err := os.MkdirTemp("", "")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	page := filepath.Join(dir, "report.html")
	if out, err := exec.Command(nines, "report", "examples/webshop.nines", "-o", page).CombinedOutput(); err != nil {
		return fmt.Errorf("report: %w\n%s", err, out)
	}
	if err := t.show("file://" + page); err != nil {
		return err
	}
	for _, width := range []int{320, 390, 768, 1280} {
		var shown struct{ Width, Cut int }
		err := errors.Join(t.resize(width, 900, "light"), t.run(`return {
			Width: document.documentElement.scrollWidth,
			Cut: [...document.querySelectorAll(".table")].filter(t => t.scrollWidth > t.clientWidth).length}`, &shown))
		if err != nil {
			return err
		}
		if err := t.picture(fmt.Sprint("report-", width)); err != nil {
			return err
		}
		if shown.Width > width || shown.Cut > 0 {
			return errors.Join(fmt.Errorf("report: %d pixels wide on a screen of %d, %d tables are cut", shown.Width, width, shown.Cut), t.picture("report-failed"))
		}
	}
	return nil
}

// take takes steps until one fails.
func (t *trial) take(name string, steps ...func() error) error {
	for i, step := range steps {
		if err := step(); err != nil {
			return errors.Join(fmt.Errorf("%s, step %d: %w", name, i+1, err), t.picture(name+"-failed"))
		}
	}
	return nil
}

// write types a model, makes a mistake, mends it, drags a number, and adds what the page offers.
func (t *trial) write(name string) error {
	const all = "\ue009a\ue000" // Ctrl-A
	return t.take(name+", the page",
		func() error { return t.resize(1280, 900, "light") },
		func() error {
			return t.keys(all + "component db { fails every 120d repair 25m }\nservice shop \"<b>Shop</b>\" { needs db }\n")
		},
		func() error { return t.expect("colours", `service shop "<b>Shop</b>" {`) }, // as text
		func() error { return t.expect("headline", "shop is down 1 h 16 m a year") },
		func() error { // who cannot show an answer asks again
			return t.run(`const draw = showGraph
				let times = 2
				showGraph = graph => { if (times-- > 0) throw new Error("on purpose"); draw(graph) }`, nil)
		},
		func() error { return t.keys("require shop.availability >= 99.9%\n") },
		func() error { return t.expect("requirements", "99.9855 %") },
		func() error { return t.keys("service admin { needs shpo }") },
		func() error { return t.expect("problems", "line 4: unknown name shpo") },
		func() error { return t.expect("colours", "service admin { needs shpo }  ← unknown name") },
		func() error { return t.expect("headline", "shop is down 1 h 16 m a year") },
		func() error { return t.expect("stale", "before the mistake in line 4") },
		func() error { return t.picture(name + "-mistake") },
		func() error { return t.run(`document.querySelector("#problems .fix").click()`, nil) },
		func() error { return t.expect("headline", "admin is down 1 h 16 m a year") },
		func() error {
			return t.run(`const drag = [...document.querySelectorAll("#params input")].find(i => i.ariaLabel === "db: repair")
				drag.value = drag.max
				drag.dispatchEvent(new Event("input"))`, nil)
		},
		func() error { return t.expect("headline", "admin is down 12 h 39 m a year") },
		func() error { return t.choose(1) },
		func() error { return t.expect("headline", "shop is down 24 m 24 s a year") },
		func() error { return t.picture(name + "-wide") },
		func() error { return errors.Join(t.resize(390, 844, "dark"), t.picture(name+"-narrow")) },
		func() error { return t.resize(1280, 900, "light") },
		func() error { return t.keys(all + "\ue003") },
		func() error { return t.expect("headline", "What do you want to run?") },
		func() error { return t.click("Database") },
		func() error { return t.expect("headline", "shop is down 3 h 02 m a year") },
		func() error { return t.expect("changes", "add a second db, taking over after 30 s") },
		func() error { return t.run(`document.querySelector("#changes button").click()`, nil) },
		func() error { return t.expect("headline", "shop is down 1 m 35 s a year") },
		func() error { return t.click("A promise of 99.9 %") },
		func() error { return t.expect("requirements", "holds: 99.99") })
}

// way follows the page to the next nine: by one of its changes, and then by all that are left.
func (t *trial) way(name string) error {
	const priced = `currency EUR
component db { fails every 60d repair 1h costs 420/mo }
component queue { fails every 90d repair 30m costs 30/mo }
service shop { needs db, queue  fails every 1y repair 80m }
require shop.availability >= 99.99%
`
	return t.take(name+", the way",
		func() error { return t.run(`put(arguments[0])`, nil, priced) },
		func() error {
			return t.expect("says", "With these 3 changes and 450 EUR a month more it is down 45 m 21 s a year")
		},
		func() error { return t.picture(name + "-way-wide") },
		func() error { return errors.Join(t.resize(390, 844, "dark"), t.picture(name+"-way-narrow")) },
		func() error { return t.resize(1280, 900, "light") },
		func() error { return t.run(`document.querySelector("#steps button").click()`, nil) },
		func() error { return t.expect("says", "With these 2 changes and 30 EUR a month more") },
		func() error { return t.run(`document.getElementById("all").click()`, nil) },
		func() error { return t.expect("headline", "shop is down 45 m 21 s a year") },
		func() error { return t.expect("goal", "The way to 99.999 %") })
}

// click adds what a button says.
func (t *trial) click(button string) error {
	return t.run(`[...document.querySelectorAll("#blocks button")].find(b => b.textContent === arguments[0]).click()`, nil, button)
}

// choose takes an example.
func (t *trial) choose(i int) error {
	return t.run(`const list = document.getElementById("examples")
		list.value = arguments[0]
		list.dispatchEvent(new Event("change"))`, nil, i)
}

// picture writes a screenshot, if they are wanted.
func (t *trial) picture(name string) error {
	if t.pictures == "" {
		return nil
	}
	return t.screenshot(filepath.Join(t.pictures, name+".png"))
}

// keys types into the model.
func (t *trial) keys(text string) error {
	var element map[string]string
	if err := t.call("POST", "/element", map[string]any{"using": "css selector", "value": "#text"}, &element); err != nil {
		return err
	}
	for _, id := range element {
		return t.call("POST", "/element/"+id+"/value", map[string]any{"text": text}, nil)
	}
	return errors.New("there is no text to write in")
}

// expect waits until an element of the page has a text in it.
func (t *trial) expect(id, want string) error {
	return wait(id, want, func() (text string, err error) {
		err = t.run("return document.getElementById(arguments[0]).innerText", &text, id)
		return text, err
	})
}

// wait waits until something has a text in it.
func wait(what, want string, read func() (string, error)) error {
	for deadline := time.Now().Add(patience); ; time.Sleep(20 * time.Millisecond) {
		switch text, err := read(); {
		case err != nil:
			return err
		case strings.Contains(text, want):
			return nil
		case time.Now().After(deadline):
			return fmt.Errorf("%s says %q, want %q", what, text, want)
		}
	}
}
