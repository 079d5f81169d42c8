package lsp

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"

	"nines/dsl"
)

// TestHostile sends malformed messages and impossible positions. The server must reply with an error or not at all,
// and then answer the next request.
func TestHostile(t *testing.T) {
	e := open(t, map[string]string{})
	e.write("didOpen", "shop.nines", shop)
	for _, m := range []string{
		"\r\n\r\n",
		"Content-Length: x\r\n\r\n{}",
		"Content-Length: -5\r\n\r\n",
		"Content-Length: 99999999999999999999\r\n\r\n",
		"Content-Length: 99999999999\r\n\r\n",
		"Content-Length: 2\r\n\r\n{\"method\":\"textDocument/hover\"}",
		"Content-Length: 0\r\n\r\n",
		strings.Repeat("x", 1<<20),
		"Content-Length: 4\r\n\r\nnull",
		"Content-Length: 2\r\n\r\n[]",
		"Content-Length: 1\r\n\r\n\xff",
	} {
		io.WriteString(e.out, m)
	}
	file := `{"textDocument":{"uri":"` + uriOf(e.folder) + `/shop.nines"},`
	for method := range methods {
		for _, at := range []string{
			`"position":{"line":-1,"character":-1}}`,
			`"position":{"line":9223372036854775807,"character":9223372036854775807},"newName":"a"}`,
			`"position":{"line":1e99}}`,
			`"position":null,"range":null}`,
			`"position":[]}`,
			`"range":{"start":{"line":99},"end":{"line":-99}}}`,
			`"newName":"` + strings.Repeat("x", 1<<16) + `"}`,
		} {
			if got := e.ask(method, file+at); strings.Contains(got, "runtime error") {
				t.Errorf("%s %s: %s", method, at, got)
			}
		}
		if got := e.ask(method, `{"textDocument":{"uri":"%zz://"}}`); !strings.Contains(got, "is not open") {
			t.Error(got)
		}
	}
	marked := strings.Replace(shop, "needs db", "needs d|b", 1)
	if got := e.at("definition", "shop.nines", marked, ""); !strings.Contains(got, `"line":1`) {
		t.Error(got)
	}
	e.send(`{"id":"x","method":"shutdown"}`)
	e.next()
	if got := e.ask("textDocument/hover", file+`"position":{}}`); got != "only exit is allowed after shutdown" {
		t.Error(got)
	}
	e.out.Close()
	if err := <-e.ended; err != nil {
		t.Error(err)
	}
}

// FuzzServe checks that the server stops at the end of any input, sends only valid messages, and has no internal error.
func FuzzServe(f *testing.F) {
	conversation := func(text string, requests ...string) string {
		var b strings.Builder
		for _, m := range append([]string{
			`{"id":1,"method":"initialize","params":{}}`,
			fmt.Sprintf(`{"method":"textDocument/didOpen","params":{"textDocument":{"uri":"a","text":%q}}}`, text),
		}, requests...) {
			fmt.Fprintf(&b, "Content-Length: %d\r\n\r\n%s", len(m), m)
		}
		return b.String()
	}
	for method := range methods {
		const params = `{"textDocument":{"uri":"a"},"position":{"line":1,"character":24},"newName":"x"}`
		f.Add(conversation(shop, `{"id":2,"method":"`+method+`","params":`+params+`}`))
	}
	const change = `{"id":2,"method":"textDocument/didChange",` +
		`"params":{"textDocument":{"uri":"a"},"contentChanges":[{"text":"x"}]}}`
	const unicodeModel = "component é { fails every 𝟙 }\r\nservice s { needs é }"
	f.Add(conversation(unicodeModel, change, `{"id":3,"method":"shutdown"}`))
	f.Fuzz(func(t *testing.T, input string) {
		var out bytes.Buffer
		noFiles := func(string, string) (dsl.File, error) { return dsl.File{}, errors.New("no files") }
		err := Serve(strings.NewReader(input), &out, func() opener { return noFiles })
		if err != nil && !errors.Is(err, ErrNoShutdown) {
			t.Fatal(err)
		}
		for in := bufio.NewReader(&out); ; {
			m, err := read(in)
			if errors.Is(err, io.EOF) {
				return
			}
			if err != nil || (m.Error != nil && m.Error.Code == internalError) || m.Method == "window/logMessage" {
				t.Fatalf("%v: %+v", err, m)
			}
		}
	})
}
