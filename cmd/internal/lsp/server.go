// Package lsp is a server of the Language Server Protocol for model files: what is wrong while
// it is typed, what names mean, and how available what they name is.
//
// One goroutine has all that changes, and answers at once from it. Another one loads and evaluates one
// document after the other; the next change of a document ends that.
//
//	editor -> read -> server.answer -> write -> editor
//	                  |          ^
//	                  +-> check -+
package lsp

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"

	"nines/cmd/internal/lists"
	"nines/dsl"
	"nines/model"
)

// An opener reads a file that another one names, as in dsl.Options.
type opener = func(from, name string) (dsl.File, error)

// Serve answers an editor until it says `exit` or is gone. Files gives what reads those that models use;
// it is called for each state of a document.
func Serve(in io.Reader, out io.Writer, files func() opener) error {
	s := &server{out: out, files: files, documents: map[string]*document{}, evaluations: map[string]*evaluation{}, diagnostics: map[string][]model.Diagnostic{}}
	type arrival struct {
		*message
		error
	}
	messages, done := make(chan arrival), make(chan struct{})
	defer close(done)
	go func() {
		buffered := bufio.NewReader(in)
		for {
			m, err := read(buffered)
			select {
			case messages <- arrival{m, err}:
			case <-done:
				return
			}
			if bad := new(rpcError); err != nil && !errors.As(err, &bad) {
				return
			}
		}
	}()
	defer func() { s.stop() }()
	s.stop = func() {}
	for {
		s.start()
		select {
		case m := <-messages:
			bad := new(rpcError)
			switch {
			case errors.As(m.error, &bad):
				s.send(&message{ID: json.RawMessage("null"), Error: bad})
			case m.error != nil || m.Method == "exit":
				return s.failed
			default:
				s.answer(m.message)
			}
		case c := <-s.checks:
			if err := s.applyCheck(c); err != nil {
				s.notify("window/logMessage", object{"type": 1, "message": err.Error()})
			}
		}
		if s.failed != nil {
			return s.failed
		}
	}
}

// server is the state of a conversation.
type server struct {
	out         io.Writer
	failed      error // of writing
	files       func() opener
	folders     []string // that the editor works in
	started     bool
	ended       bool
	documents   map[string]*document          // by path
	evaluations map[string]*evaluation        // what was last evaluated of each
	diagnostics map[string][]model.Diagnostic // what was last said of each
	waiting     []string                      // paths of documents to check, the next one first
	checking    *document
	stop        context.CancelFunc
	checks      chan check
}

func (s *server) send(m *message) {
	m.Version = "2.0"
	text, err := json.Marshal(m)
	if err == nil {
		_, err = fmt.Fprintf(s.out, "Content-Length: %d\r\n\r\n%s", len(text), text)
	}
	s.failed = cmp.Or(s.failed, err)
}

func (s *server) notify(method string, params any) {
	text, err := json.Marshal(params)
	if err != nil {
		panic(err) // of types of ours
	}
	s.send(&message{Method: method, Params: text})
}

// answer does what a message asks for. Requests have an answer in any case.
func (s *server) answer(m *message) {
	result, err := s.do(m)
	if m.ID == nil || m.Method == "" { // a notification, or an answer to what was never asked
		return
	}
	reply := &message{ID: m.ID}
	bad := new(rpcError)
	switch {
	case errors.As(err, &bad):
		reply.Error = bad
	case err != nil:
		reply.Error = &rpcError{internalError, err.Error()}
	default:
		if reply.Result, err = json.Marshal(result); err != nil {
			panic(err) // of types of ours
		}
	}
	s.send(reply)
}

// methods are what can be asked about a place in a document.
var methods = map[string]func(*server, *document, *requestParams) (any, error){
	"textDocument/hover":          (*server).hover,
	"textDocument/completion":     (*server).complete,
	"textDocument/definition":     (*server).definition,
	"textDocument/references":     (*server).references,
	"textDocument/prepareRename":  (*server).prepareRename,
	"textDocument/rename":         (*server).rename,
	"textDocument/documentSymbol": (*server).symbols,
	"textDocument/formatting":     (*server).format,
	"textDocument/codeAction":     (*server).actions,
}

// requestParams has the parameters of all requests and notifications about a document.
type requestParams struct {
	TextDocument struct {
		URI     string `json:"uri"`
		Version int    `json:"version"`
		Text    string `json:"text"`
	} `json:"textDocument"`
	Position position `json:"position"`
	Range    span     `json:"range"`
	NewName  string   `json:"newName"`
	Context  struct {
		IncludeDeclaration bool `json:"includeDeclaration"`
	} `json:"context"`
	ContentChanges []struct {
		Text string `json:"text"`
	} `json:"contentChanges"`
}

func (s *server) do(m *message) (result any, err error) {
	defer model.Catch(&err)
	switch {
	case m.Method == "initialize":
		return s.initialize(m.Params)
	case !s.started:
		return nil, &rpcError{notStarted, "the first request must be initialize"}
	case s.ended:
		return nil, &rpcError{badRequest, "only exit is allowed after shutdown"}
	case m.Method == "shutdown":
		s.ended = true
		s.stop()
		return nil, nil
	}
	method := methods[m.Method]
	change := slices.Contains([]string{"textDocument/didOpen", "textDocument/didChange", "textDocument/didClose", "textDocument/didSave"}, m.Method)
	if method == nil && !change {
		return nil, &rpcError{unknownMethod, "unknown method " + m.Method}
	}
	at := &requestParams{}
	if err := json.Unmarshal(m.Params, at); err != nil {
		return nil, &rpcError{badParams, err.Error()}
	}
	d := s.documents[pathOf(at.TextDocument.URI)]
	switch {
	case m.Method == "textDocument/didOpen":
		s.change(at.TextDocument.URI, at.TextDocument.Version, at.TextDocument.Text)
	case d == nil:
		return nil, &rpcError{badParams, "the document " + at.TextDocument.URI + " is not open"}
	case method != nil:
		return method(s, d, at)
	case m.Method == "textDocument/didChange":
		if n := len(at.ContentChanges); n > 0 { // each is the whole text
			s.change(d.uri, at.TextDocument.Version, at.ContentChanges[n-1].Text)
		}
	case m.Method == "textDocument/didSave": // other files may have changed too
		s.recheck()
	case m.Method == "textDocument/didClose":
		delete(s.documents, d.path)
		delete(s.evaluations, d.path)
		delete(s.diagnostics, d.path)
		s.publish(d, nil)
		s.recheck()
	}
	return nil, nil
}

func (s *server) initialize(params json.RawMessage) (any, error) {
	var client struct {
		RootURI          string `json:"rootUri"`
		WorkspaceFolders []struct {
			URI string `json:"uri"`
		} `json:"workspaceFolders"`
	}
	if err := json.Unmarshal(params, &client); err != nil {
		return nil, &rpcError{badParams, err.Error()}
	}
	s.started = true
	for _, folder := range client.WorkspaceFolders {
		s.folders = append(s.folders, pathOf(folder.URI))
	}
	if s.folders == nil && client.RootURI != "" {
		s.folders = []string{pathOf(client.RootURI)}
	}
	return object{
		"serverInfo": object{"name": "nines"},
		"capabilities": object{
			"textDocumentSync":           object{"openClose": true, "change": 1, "save": object{}}, // 1: whole texts
			"hoverProvider":              true,
			"completionProvider":         object{"triggerCharacters": []string{".", " "}},
			"definitionProvider":         true,
			"referencesProvider":         true,
			"renameProvider":             object{"prepareProvider": true},
			"documentSymbolProvider":     true,
			"documentFormattingProvider": true,
			"codeActionProvider":         object{"codeActionKinds": []string{"quickfix"}},
		},
	}, nil
}

// change gives a document another text.
func (s *server) change(uri string, version int, text string) {
	path := pathOf(uri)
	delete(s.diagnostics, path)
	s.documents[path] = newDocument(uri, version, text, nil, s.documents[path])
	s.waiting = append([]string{path}, s.waiting...)
	s.recheck()
}

// recheck queues again the waiting documents and all that use other files.
func (s *server) recheck() {
	s.stop()
	if s.checking != nil {
		s.waiting = append(s.waiting, s.checking.path)
	}
	texts := map[string]string{}
	for path, d := range s.documents {
		texts[path] = d.text
	}
	for _, path := range slices.Sorted(maps.Keys(s.documents)) {
		d := s.documents[path]
		if slices.Contains(s.waiting, path) || len(d.source().Uses()) > 0 {
			s.documents[path] = newDocument(d.uri, d.version, d.text, s.opener(texts), d)
			if f := s.evaluations[path]; f != nil {
				f.old = true
			}
			s.waiting = append(s.waiting, path)
		}
	}
	s.waiting = slices.DeleteFunc(lists.Unique(s.waiting), func(path string) bool { return s.documents[path] == nil })
}
