package lsp

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"nines/dsl"
)

// editor is a client that waits for each answer.
type editor struct {
	*testing.T
	folder string
	out    io.WriteCloser
	in     chan *message
	ended  chan error
	asked  int
	told   map[string]string // by method and URI: what the server said last
}

// open starts a server for a folder with files.
func open(t *testing.T, files map[string]string) *editor {
	e := &editor{T: t, folder: t.TempDir(), ended: make(chan error, 1), told: map[string]string{}}
	for name, text := range files {
		if err := os.WriteFile(filepath.Join(e.folder, name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	in, toServer := io.Pipe()
	fromServer, out := io.Pipe()
	e.out, e.in = toServer, make(chan *message, 1000)
	go func() {
		defer close(e.in)
		for buffered := bufio.NewReader(fromServer); ; {
			m, err := read(buffered)
			if err != nil {
				return
			}
			e.in <- m
		}
	}()
	go func() {
		e.ended <- Serve(in, out, func() opener {
			return func(from, name string) (dsl.File, error) {
				path := filepath.Join(filepath.Dir(from), name)
				text, err := os.ReadFile(path)
				return dsl.File{Name: path, Text: text}, err
			}
		})
		out.Close()
	}()
	e.ask("initialize", `{"rootUri": "`+uriOf(e.folder)+`"}`)
	return e
}

func (e *editor) send(m string) { fmt.Fprintf(e.out, "Content-Length: %d\r\n\r\n%s", len(m), m) }

// next waits for a message.
func (e *editor) next() *message {
	e.Helper()
	m, ok := <-e.in
	if !ok {
		e.Fatal("the server has ended")
	}
	return m
}

// ask returns the answer to a request.
func (e *editor) ask(method, params string) string {
	e.Helper()
	e.asked++
	e.send(fmt.Sprintf(`{"jsonrpc":"2.0","id":%d,"method":%q,"params":%s}`, e.asked, method, params))
	for {
		m := e.next()
		switch {
		case string(m.ID) != fmt.Sprint(e.asked):
			e.told[m.Method] = string(m.Params)
		case m.Error != nil:
			return m.Error.Message
		default:
			return strings.ReplaceAll(string(m.Result), uriOf(e.folder)+"/", "")
		}
	}
}

// write opens a file or changes it, and gives what is wrong with it.
func (e *editor) write(method, file, text string) string {
	e.Helper()
	uri, _ := json.Marshal(uriOf(filepath.Join(e.folder, file)))
	content, _ := json.Marshal(text)
	e.send(fmt.Sprintf(`{"jsonrpc":"2.0","method":"textDocument/%s","params":{"textDocument":{"uri":%s,"version":1,"text":%[3]s},"contentChanges":[{"text":%[3]s}]}}`, method, uri, content))
	for {
		if m := e.next(); m.Method == "textDocument/publishDiagnostics" && strings.Contains(string(m.Params), string(uri)) {
			return string(m.Params)
		}
	}
}

// at asks about the place of "|" in a text.
func (e *editor) at(method, file, text, more string) string {
	e.Helper()
	before, _, _ := strings.Cut(text, "|")
	row := before[strings.LastIndexByte(before, '\n')+1:]
	return e.ask("textDocument/"+method, fmt.Sprintf(`{"textDocument":{"uri":%q},"position":{"line":%d,"character":%d}%s}`,
		uriOf(filepath.Join(e.folder, file)), strings.Count(before, "\n"), len(row), more))
}

const payments = "component bank { availability 99.9% repair 1h }\nservice pay { needs bank }\n"

const shop = `param often = 30d (10d to 90d)
component db { fails every often repair 1h }
use "payments.nines" as payments
service shop {
  fails every 1y repair 5m
  needs db, payments.pay
}
`

func TestEditor(t *testing.T) {
	e := open(t, map[string]string{"payments.nines": payments, "shop.nines": shop})
	if said := e.write("didOpen", "shop.nines", shop); !strings.Contains(said, `"diagnostics":[]`) {
		t.Error(said)
	}
	for _, c := range []struct{ method, marked, more, want string }{
		{"definition", "payments.p|ay", "", `{"uri":"payments.nines","range":{"start":{"line":1,"character":8},"end":{"line":1,"character":11}}}`},
		{"definition", "use \"pay|ments.nines\"", "", `{"uri":"payments.nines",`},
		{"prepareRename", "needs d|b", "", `"placeholder":"db"`},
		{"rename", "payments.p|ay", `,"newName":"cards"`, `"payments.nines":[{"range":{"start":{"line":1,"character":8},"end":{"line":1,"character":11}},"newText":"cards"}]`},
		{"rename", "payments.p|ay", `,"newName":"bank"`, "The name bank is already used by the component on line 1."},
		{"rename", "needs d|b", `,"newName":"needs"`, "is a keyword"},
		{"rename", "needs d|b", `,"newName":"shop"`, "The name shop is already used"},
		{"references", "component d|b", `,"context":{"includeDeclaration":false}`, `[{"uri":"shop.nines","range":{"start":{"line":5,"character":8},"end":{"line":5,"character":10}}}]`},
		{"completion", "fails every |", "", `"label":"often"`},
		{"completion", "fails every |", "", `"label":"weibull"`},
		{"completion", "fails |", "", `"label":"silent"`},
		{"completion", "payments.|pay", "", `"label":"bank"`},
		{"hover", "rep|air 1h", "", "how long the repair takes"},
		{"documentSymbol", "par|am", "", `"name":"shop"`},
		{"formatting", "par|am", "", `[]`},
		{"implementation", "par|am", "", "unknown method"},
	} {
		at := strings.Replace(shop, strings.Replace(c.marked, "|", "", 1), c.marked, 1)
		if got := e.at(c.method, "shop.nines", at, c.more); !strings.Contains(got, c.want) {
			t.Errorf("%s at %s: got %s, want %s", c.method, c.marked, got, c.want)
		}
	}
	for marked, want := range map[string]string{
		"component d|b": "99.861 % available on its own, with 12 h 09 m of downtime per year. Causes 57.9 % of the downtime of shop.",
		"service sh|op": "99.760 % available, with 20 h 59 m of downtime per year.",
		"param of|ten":  "30d (10d to 90d). The true value is in this range with 90 % probability.",
	} {
		got := ""
		for strings.Count(got, "\\n") < 3 { // until it is evaluated
			got = e.at("hover", "shop.nines", strings.Replace(shop, strings.Replace(marked, "|", "", 1), marked, 1), "")
		}
		if !strings.Contains(got, want) {
			t.Errorf("%s: got %s, want %s", marked, got, want)
		}
	}

	e.write("didChange", "shop.nines", strings.Replace(shop, "every often", "every otfen", 1))
	secondLine := `"range":{"start":{"line":1,"character":0},"end":{"line":1,"character":0}}`
	if got := e.ask("textDocument/codeAction", `{"textDocument":{"uri":"`+uriOf(e.folder)+`/shop.nines"},`+secondLine+`}`); !strings.Contains(got, `"newText":"often"`) {
		t.Error(got)
	}
	wrong := strings.Replace(shop, "needs db", "needs  dbb", 1)
	if said := e.write("didChange", "shop.nines", wrong); !strings.Contains(said, `"message":"`+"`dbb` is not declared") || !strings.Contains(said, `"start":{"line":5,"character":9}`) {
		t.Error(said)
	}
	if got := e.at("formatting", "shop.nines", "|", ""); !strings.Contains(got, `[{"range":{"start":{"line":5,"character":0},"end":{"line":6,"character":0}},"newText":"  needs dbb, payments.pay\n"}]`) {
		t.Error(got)
	}
	// What is wrong in another file stands where that is used, also before it is stored.
	e.write("didChange", "shop.nines", shop)
	e.write("didOpen", "payments.nines", "servise pay { }")
	if said := string(e.next().Params); !strings.Contains(said, "payments.nines:1:1: ") || !strings.Contains(said, `"start":{"line":2,"character":4}`) {
		t.Error(said)
	}
	e.ask("shutdown", "null")
	e.send(`{"method":"exit"}`)
	if err := <-e.ended; err != nil {
		t.Error(err)
	}
}

// While a new state is read, lines that are the same have the answers of the one before.
func TestUnchanged(t *testing.T) {
	was := newDocument("a", 1, "component a { never fails }\n\nservice s { needs a }\nservice t { needs a }\n", nil, nil)
	was.index()
	now := newDocument("a", 2, "# new\ncomponent a { never fails }\n\nservice s { needs a, a }\nservice t { needs a }\n", nil, was)
	for line, want := range []int{-1, -1, -1, -1, 3, 4} {
		known, at := now.mapToIndexed(position{line, 18})
		if want < 0 && known != now || want >= 0 && (known != was || at != position{want, 18}) {
			t.Errorf("line %d: got %v of state %d, want %d", line, at, known.version, want)
		}
	}
	now.index()
	if known, _ := now.mapToIndexed(position{4, 18}); known != now {
		t.Error("the state before goes on being asked")
	}
}

// A model that takes too long to load says so.
func TestPatience(t *testing.T) {
	defer func(was time.Duration) { maxTime = was }(maxTime)
	maxTime = 0
	e := open(t, nil)
	if said := e.write("didOpen", "shop.nines", shop); !strings.Contains(said, "stopped checking this model after 0s") {
		t.Error(said)
	}
	e.ask("shutdown", "null")
	e.send(`{"method":"exit"}`)
	if err := <-e.ended; err != nil {
		t.Error(err)
	}
}
