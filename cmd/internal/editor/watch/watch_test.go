package watch

import (
	"bufio"
	"context"
	"encoding/json"
	"io"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"nines/cmd/internal/editor/live"
	"nines/dsl"
)

// TestStart checks that the examples and snippets of the page load without diagnostics, and that the examples are
// formatted.
func TestStart(t *testing.T) {
	check := func(name string, text []byte) {
		if sys, list := dsl.Load(name, text, dsl.Options{}); sys == nil || len(list) > 0 {
			t.Errorf("%s: %+v", name, list)
		}
	}
	err := fs.WalkDir(files, "examples", func(name string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		text, err := files.ReadFile(name)
		check(name, text)
		if canonical, _ := dsl.Format(name, text); string(canonical) != string(text) {
			t.Errorf("%s is not in canonical form:\n%s", name, canonical)
		}
		return err
	})
	if err != nil {
		t.Error(err)
	}
	for _, b := range blocks {
		service := "\ncomponent site { fails every 1y repair 1h }\nservice shop {\n  needs site\n  " + b.Needs + "\n}\n"
		check(b.Name, []byte(b.Declares+service))
	}
}

// serve writes a model to a temporary file and starts a server for it, which stops when the test ends. It returns the
// server's address and the path of the file.
func serve(t testing.TB, text string) (address, file string) {
	file = filepath.Join(t.TempDir(), "shop.nines")
	if err := os.WriteFile(file, []byte(text), 0o666); err != nil {
		t.Fatal(err)
	}
	s := &Server{
		File: file,
		Read: func() (text, others []byte, err error) {
			text, err = os.ReadFile(file)
			return text, nil, err
		},
		Write:   func(text []byte) error { return os.WriteFile(file, text, 0o666) },
		Request: func(text []byte) live.Request { return live.Request{File: file, Text: text} },
	}
	ctx, cancel := context.WithCancel(context.Background())
	ready := make(chan string, 1)
	done := make(chan error, 1)
	go func() { done <- s.Serve(ctx, func(address string) { ready <- address }) }()
	t.Cleanup(func() {
		cancel()
		if err := <-done; err != nil {
			t.Error(err)
		}
	})
	return <-ready, file
}

const shop = "component db { fails every 120d repair 25m }\nservice shop { needs db }\n"

// TestServer checks each endpoint, and that requests without the token or with a foreign Host or Origin are refused.
func TestServer(t *testing.T) {
	address, file := serve(t, shop)
	host := strings.SplitAfter(address, "/")[2]
	for _, test := range []struct {
		method, address, body, header, value string
		want                                 int
		says                                 string
	}{
		{"GET", address, "", "", "", 200, "<title>nines</title>"},
		{"GET", address + "engine.js", "", "", "", 200, "EventSource"},
		{"GET", address + "../server.go", "", "", "", 404, ""},
		{"GET", "http://" + host, "", "", "", 403, ""},
		{"GET", "http://" + host + "0123456789abcdef0123456789abcdef/", "", "", "", 403, ""},
		{"GET", address, "", "Host", "shop.example", 403, ""},
		{"POST", address + "answer", shop, "Origin", "http://shop.example", 403, ""},
		{"POST", address + "answer", shop, "Origin", "null", 403, ""},
		{"POST", address + "answer", shop, "Origin", "http://" + strings.TrimSuffix(host, "/"), 200, "1.27 h per year"},
		{
			"POST",
			address + "answer?service=db-only",
			shop + "service db-only { needs db }",
			"",
			"",
			200,
			`"service":"db-only"`,
		},
		{"POST", address + "complete", shop, "", "", 200, `"120 d","on average (MTTF)"`},
		{"POST", address + "plan?service=shop", shop, "", "", 200, "Plan to reach 99.99 %"},
		{"POST", address + "answer", shop + strings.Repeat("#", 4<<20-len(shop)), "", "", 200, "1.27 h per year"},
		{"POST", address + "answer", strings.Repeat(" ", maxText+1), "", "", 413, ""},
		{"POST", address + "save", `{"text": "new", "before": "else"}`, "", "", 409, "has changed"},
		{
			"POST",
			address + "save",
			`{"text": "new", "before": "component db { fails every 120d repair 25m }\nservice shop { needs db }\n"}`,
			"",
			"",
			200,
			"",
		},
	} {
		r, err := http.NewRequest(test.method, test.address, strings.NewReader(test.body))
		if err != nil {
			t.Fatal(err)
		}
		r.Host = r.URL.Host
		if test.header == "Host" {
			r.Host = test.value
		} else if test.header != "" {
			r.Header.Set(test.header, test.value)
		}
		response, err := http.DefaultClient.Do(r)
		if err != nil {
			t.Fatal(err)
		}
		text, _ := io.ReadAll(response.Body)
		response.Body.Close()
		uncached := response.Header.Get("Cache-Control") == "no-store"
		if response.StatusCode != test.want || !strings.Contains(string(text), test.says) || !uncached {
			t.Errorf("%s %s %s: %d %.300s", test.method, test.address, test.value, response.StatusCode, text)
		}
	}
	if text, _ := os.ReadFile(file); string(text) != "new" {
		t.Errorf("the file says %q", text)
	}
}

// TestEarlyAnswerIsSent checks that the server sends the pending answer before it calculates the complete one.
func TestEarlyAnswerIsSent(t *testing.T) {
	s := &Server{Request: func([]byte) live.Request { return live.Request{} }}
	response := httptest.NewRecorder()
	evaluate(s, response, httptest.NewRequest("POST", "/", nil), func(_ context.Context, r live.Request) string {
		r.Early(live.Answer{Verdicts: "1 of 2 missed"})
		if sent := response.Body.String(); !response.Flushed || !strings.Contains(sent, "1 of 2 missed") {
			t.Errorf("the page has only received %q", sent)
		}
		return "complete"
	})
	if lines := strings.Split(response.Body.String(), "\n"); len(lines) != 3 || lines[1] != `"complete"` {
		t.Errorf("got the lines %q", lines)
	}
}

// BenchmarkSave measures the time from a save of the web shop until the page has its new answer.
func BenchmarkSave(b *testing.B) {
	text, err := os.ReadFile("../../../../examples/webshop.nines")
	if err != nil {
		b.Fatal(err)
	}
	address, file := serve(b, string(text))
	response, err := http.Get(address + "events")
	if err != nil {
		b.Fatal(err)
	}
	defer response.Body.Close()
	events := bufio.NewReader(response.Body)
	next := func() (event struct{ Text string }) {
		line, err := events.ReadString('\n')
		if err == nil && line == "\n" {
			line, err = events.ReadString('\n')
		}
		if err == nil {
			err = json.Unmarshal([]byte(strings.TrimPrefix(line, "data: ")), &event)
		}
		if err != nil {
			b.Fatal(err)
		}
		return event
	}
	next()
	for b.Loop() {
		text = append(text, '#')
		if err := os.WriteFile(file, text, 0o666); err != nil {
			b.Fatal(err)
		}
		for next().Text != string(text) {
			// Skip the events for earlier versions.
		}
	}
}
