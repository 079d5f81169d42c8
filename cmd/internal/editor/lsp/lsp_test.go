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
	"nines/model"
)

// An editor is a test client that waits for the response to each request.
type editor struct {
	*testing.T
	folder string
	out    io.WriteCloser // to the server
	in     chan *message  // from the server
	ended  chan error     // the result of Serve
	asked  int            // the ID of the last request
}

// open writes files to a temporary folder, starts a server for it, and returns an initialized client.
func open(t *testing.T, files map[string]string) *editor {
	e := &editor{T: t, folder: t.TempDir(), ended: make(chan error, 1)}
	for name, text := range files {
		if err := os.WriteFile(filepath.Join(e.folder, name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	in, toServer := io.Pipe()
	fromServer, out := io.Pipe()
	e.out = toServer
	e.in = make(chan *message, 1000)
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

// send sends the JSON text m to the server with a Content-Length header.
func (e *editor) send(m string) { fmt.Fprintf(e.out, "Content-Length: %d\r\n\r\n%s", len(m), m) }

// next returns the next message from the server. It fails the test if the server has stopped.
func (e *editor) next() *message {
	e.Helper()
	m, ok := <-e.in
	if !ok {
		e.Fatal("the server has ended")
	}
	return m
}

// ask sends a request and returns the JSON result, with URIs relative to the folder, or else the error message.
func (e *editor) ask(method, params string) string {
	e.Helper()
	e.asked++
	e.send(fmt.Sprintf(`{"jsonrpc":"2.0","id":%d,"method":%q,"params":%s}`, e.asked, method, params))
	for {
		m := e.next()
		switch {
		case string(m.ID) != fmt.Sprint(e.asked):
			continue // a notification, or the response to an earlier message
		case m.Error != nil:
			return m.Error.Message
		default:
			return strings.ReplaceAll(string(m.Result), uriOf(e.folder)+"/", "")
		}
	}
}

// write sends didOpen or didChange with the text of a file, and returns the diagnostics for that file as JSON.
func (e *editor) write(method, file, text string) string {
	e.Helper()
	uri, _ := json.Marshal(uriOf(filepath.Join(e.folder, file)))
	content, _ := json.Marshal(text)
	const format = `{"jsonrpc":"2.0","method":"textDocument/%s",` +
		`"params":{"textDocument":{"uri":%s,"version":1,"text":%[3]s},"contentChanges":[{"text":%[3]s}]}}`
	e.send(fmt.Sprintf(format, method, uri, content))
	for {
		m := e.next()
		if m.Method == "textDocument/publishDiagnostics" && strings.Contains(string(m.Params), string(uri)) {
			return string(m.Params)
		}
	}
}

// at sends a request about the position of "|" in text, and returns the result like ask. The text more is appended to
// the JSON parameters.
func (e *editor) at(method, file, text, more string) string {
	e.Helper()
	before, _, _ := strings.Cut(text, "|")
	row := before[strings.LastIndexByte(before, '\n')+1:]
	params := fmt.Sprintf(`{"textDocument":{"uri":%q},"position":{"line":%d,"character":%d}%s}`,
		uriOf(filepath.Join(e.folder, file)), strings.Count(before, "\n"), len(row), more)
	return e.ask("textDocument/"+method, params)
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

// withCursor returns the model shop with a "|" at the cursor. The argument is a piece of shop with the "|" inserted.
func withCursor(marked string) string {
	return strings.Replace(shop, strings.Replace(marked, "|", "", 1), marked, 1)
}

// TestEditor runs an editing session on a model that imports another. It covers every request, quick fixes, and
// diagnostics in both files.
func TestEditor(t *testing.T) {
	e := open(t, map[string]string{"payments.nines": payments, "shop.nines": shop})
	if said := e.write("didOpen", "shop.nines", shop); !strings.Contains(said, `"diagnostics":[]`) {
		t.Error(said)
	}
	for _, c := range []struct{ method, marked, more, want string }{
		{
			"definition",
			"payments.p|ay",
			"",
			`{"uri":"payments.nines","range":{"start":{"line":1,"character":8},"end":{"line":1,"character":11}}}`,
		},
		{"definition", "use \"pay|ments.nines\"", "", `{"uri":"payments.nines",`},
		{"prepareRename", "needs d|b", "", `"placeholder":"db"`},
		{
			"rename",
			"payments.p|ay",
			`,"newName":"cards"`,
			`"payments.nines":[{"range":{"start":{"line":1,"character":8},"end":{"line":1,"character":11}},"newText":"cards"}]`,
		},
		{"rename", "payments.p|ay", `,"newName":"bank"`, "The name bank is already used by the component on line 1."},
		{"rename", "needs d|b", `,"newName":"needs"`, "is a keyword"},
		{"rename", "needs d|b", `,"newName":"shop"`, "The name shop is already used"},
		{
			"references",
			"component d|b",
			`,"context":{"includeDeclaration":false}`,
			`[{"uri":"shop.nines","range":{"start":{"line":5,"character":8},"end":{"line":5,"character":10}}}]`,
		},
		{"completion", "fails every |", "", `"label":"often"`},
		{"completion", "fails every |", "", `"label":"weibull"`},
		{"completion", "fails |", "", `"label":"silent"`},
		{"completion", "payments.|pay", "", `"label":"bank"`},
		{"hover", "rep|air 1h", "", "how long the repair takes"},
		{"documentSymbol", "par|am", "", `"name":"shop"`},
		{"formatting", "par|am", "", `[]`},
		{"implementation", "par|am", "", "unknown method"},
	} {
		if got := e.at(c.method, "shop.nines", withCursor(c.marked), c.more); !strings.Contains(got, c.want) {
			t.Errorf("%s at %s: got %s, want %s", c.method, c.marked, got, c.want)
		}
	}
	for marked, want := range map[string]string{
		"component d|b": "99.861 % available on its own, with 12.1 h of downtime per year. " +
			"Causes 57.9 % of the downtime of shop.",
		"service sh|op": "99.760 % available, with 21.0 h of downtime per year.",
		"param of|ten":  "30d (10d to 90d). The true value is in this range with 90 % probability.",
	} {
		got := ""
		for strings.Count(got, "\\n") < 3 { // until it is evaluated
			got = e.at("hover", "shop.nines", withCursor(marked), "")
		}
		if !strings.Contains(got, want) {
			t.Errorf("%s: got %s, want %s", marked, got, want)
		}
	}

	e.write("didChange", "shop.nines", strings.Replace(shop, "every often", "every otfen", 1))
	secondLine := `"range":{"start":{"line":1,"character":0},"end":{"line":1,"character":0}}`
	params := `{"textDocument":{"uri":"` + uriOf(e.folder) + `/shop.nines"},` + secondLine + `}`
	if got := e.ask("textDocument/codeAction", params); !strings.Contains(got, `"newText":"often"`) {
		t.Error(got)
	}
	wrong := strings.Replace(shop, "needs db", "needs  dbb", 1)
	said := e.write("didChange", "shop.nines", wrong)
	if !strings.Contains(said, `"message":"`+"`dbb` is not declared") ||
		!strings.Contains(said, `"start":{"line":5,"character":9}`) {
		t.Error(said)
	}
	const formatted = `[{"range":{"start":{"line":5,"character":0},"end":{"line":6,"character":0}},` +
		`"newText":"  needs dbb, payments.pay\n"}]`
	if got := e.at("formatting", "shop.nines", "|", ""); !strings.Contains(got, formatted) {
		t.Error(got)
	}
	// An error in an imported file appears at its `use` statement, even before that file is saved.
	e.write("didChange", "shop.nines", shop)
	e.write("didOpen", "payments.nines", "servise pay { }")
	said = string(e.next().Params)
	if !strings.Contains(said, "payments.nines:1:1: ") || !strings.Contains(said, `"start":{"line":2,"character":4}`) {
		t.Error(said)
	}
	e.ask("shutdown", "null")
	e.send(`{"method":"exit"}`)
	if err := <-e.ended; err != nil {
		t.Error(err)
	}
}

// TestFormatTrailingLines checks that formatting removes the blank lines at the end of a document.
func TestFormatTrailingLines(t *testing.T) {
	result, err := new(server).format(newDocument("a", 1, "param a = 1\n\n\n", nil, nil), nil)
	want := edit{Range: span{Start: position{Line: 1}, End: position{Line: 3}}}
	if edits, _ := result.([]edit); err != nil || len(edits) != 1 || edits[0] != want {
		t.Errorf("got %+v and the error %v, want %+v", result, err, want)
	}
}

// TestPastedText checks that the editor accepts the spaces, dashes and line ends that the commands accept, and that its
// ranges refer to the text as it was typed.
func TestPastedText(t *testing.T) {
	e := open(t, nil)
	for _, end := range []string{"\n", "\r\n", "\r"} {
		text := "# pasted" + end + "component cafe\u0301 { fails every 30d repair 1h during mon\u2013fri }" + end +
			"service\u00a0s {\u200b needs cafe\u0301 }" + end
		if got := e.write("didOpen", "pasted.nines", text); !strings.Contains(got, `"diagnostics":[]`) {
			t.Errorf("%q: got %s", end, got)
		}
		got := e.at("rename", "pasted.nines", "\ncomponent ca|", `,"newName":"bar"`)
		if want := `{"start":{"line":2,"character":19},"end":{"line":2,"character":24}}`; !strings.Contains(got, want) {
			t.Errorf("%q: got %s, want an edit at %s", end, got, want)
		}
		result, _ := new(server).format(newDocument("a", 1, "param\u00a0a = 1"+end+"param b = 2"+end, nil, nil), nil)
		if edits, _ := result.([]edit); len(edits) != 1 || edits[0].NewText != "param a = 1"+end {
			t.Errorf("%q: formatting gives %+v", end, result)
		}
	}
}

// TestUnchanged checks that positions on unchanged lines map to the previous version until the new one is indexed.
func TestUnchanged(t *testing.T) {
	const oldText = "component a { never fails }\n\nservice s { needs a }\nservice t { needs a }\n"
	const newText = "# new\ncomponent a { never fails }\n\nservice s { needs a, a }\nservice t { needs a }\n"
	was := newDocument("a", 1, oldText, nil, nil)
	was.index()
	now := newDocument("a", 2, newText, nil, was)
	for line, want := range []int{-1, -1, -1, -1, 3, 4} { // the line in the old text, or -1 if it counts as changed
		known, at := now.mapToIndexed(position{Line: line, Character: 18})
		ok := known == now
		if want >= 0 {
			ok = known == was && at == position{Line: want, Character: 18}
		}
		if !ok {
			t.Errorf("line %d: got %v of state %d, want %d", line, at, known.version, want)
		}
	}
	now.index()
	if known, _ := now.mapToIndexed(position{Line: 4, Character: 18}); known != now {
		t.Error("the state before goes on being asked")
	}
}

// TestDetectionTime checks that the share of the downtime in a component's hover includes its detection time.
func TestDetectionTime(t *testing.T) {
	result := model.Result{Target: model.Target{Name: "shop"}, Budget: []model.Cost{
		{Name: "db", Share: 0.75},
		{Name: "db" + model.DetectionSuffix, Share: 0.25},
	}}
	got := sharesByDeclaration(&model.System{}, []model.Result{result})["db"]
	if len(got) != 1 || got[0].share != 1 {
		t.Errorf("got %v, want db to cause all of the downtime of shop", got)
	}
}

// TestPatience checks that the server reports a note when loading a model exceeds the time limit.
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

// TestOptionsNeedSupport checks that the server announces options only to a client that has asked for them.
func TestOptionsNeedSupport(t *testing.T) {
	for capabilities, want := range map[string]string{
		`{}`:                                    "true true",
		`{"rename": {"prepareSupport": false}}`: "true true",
		`{"rename": {"prepareSupport": true}}`:  "map[prepareProvider:true] true",
		`{"codeAction": {"codeActionLiteralSupport": {}}}`: "true map[codeActionKinds:[quickfix]]",
	} {
		result, err := new(server).initialize([]byte(`{"capabilities": {"textDocument": ` + capabilities + `}}`))
		if err != nil {
			t.Fatal(err)
		}
		announced := result.(object)["capabilities"].(object)
		if got := fmt.Sprintf("%v %v", announced["renameProvider"], announced["codeActionProvider"]); got != want {
			t.Errorf("%s: got %s, want %s", capabilities, got, want)
		}
	}
}
