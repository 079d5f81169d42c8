// Package lsp is a Language Server Protocol server for model files. It reports errors as the user types, completes and
// renames names, and shows the availability of a component or service on hover.
//
// The goroutine that runs [Serve] owns all mutable state and answers each request at once. A background goroutine
// loads and evaluates one document at a time, and sends back its diagnostics and results. Any edit cancels that check
// and queues it again.
//
//	editor -> read -> server.handle -> server.send -> editor
//	                  |            ^
//	                  +-> runCheck +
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

	"nines/cmd/internal/words/lists"
	"nines/dsl"
	"nines/model"
)

// An opener reads an imported file, like dsl.Options.Open. from is the importing file, and name is the path it gives.
type opener = func(from, name string) (dsl.File, error)

// ErrNoShutdown means that the editor sent `exit` without `shutdown`. The protocol then requires the exit code 1.
var ErrNoShutdown = errors.New("exit without shutdown")

// Serve runs a language server on in and out until the editor sends `exit` or closes the input. It returns
// ErrNoShutdown or an error from writing. For each version of a document, it calls newOpener to get a function that
// reads imported files.
func Serve(in io.Reader, out io.Writer, newOpener func() opener) error {
	s := &server{
		out:         out,
		newOpener:   newOpener,
		documents:   map[string]*document{},
		evaluations: map[string]*evaluation{},
		diagnostics: map[string][]model.Diagnostic{},
		cancelCheck: func() {},
	}
	defer func() { s.cancelCheck() }() // a closure, because each check replaces s.cancelCheck
	inputs := make(chan input)
	done := make(chan struct{})
	defer close(done)
	go readAll(bufio.NewReader(in), inputs, done)

	for s.writeErr == nil {
		s.startCheck()
		select {
		case next := <-inputs:
			var malformed *rpcError
			switch {
			case errors.As(next.err, &malformed):
				s.send(&message{ID: json.RawMessage("null"), Error: malformed})
			case next.err != nil: // the input has ended
				return nil
			case next.message.Method == "exit" && s.shutDown:
				return nil
			case next.message.Method == "exit":
				return ErrNoShutdown
			default:
				s.handle(next.message)
			}
		case c := <-s.checks:
			if err := s.applyCheck(c); err != nil {
				const errorType = 1 // the protocol's MessageType for an error
				s.notify("window/logMessage", object{"type": errorType, "message": err.Error()})
			}
		}
	}
	return s.writeErr
}

// An input is the result of one call of read.
type input struct {
	message *message
	err     error
}

// readAll sends every message from in to inputs, until in fails or done is closed. It continues after a malformed
// message.
func readAll(in *bufio.Reader, inputs chan<- input, done <-chan struct{}) {
	for {
		m, err := read(in)
		select {
		case inputs <- input{message: m, err: err}:
		case <-done:
			return
		}
		var malformed *rpcError
		if err != nil && !errors.As(err, &malformed) {
			return
		}
	}
}

// A server holds the state of one editor session.
type server struct {
	out         io.Writer
	writeErr    error         // the first error from writing to out
	newOpener   func() opener // returns a new reader for imported files on disk
	folders     []string      // the editor's workspace folders
	initialized bool
	shutDown    bool

	// These maps are keyed by path.
	documents   map[string]*document
	evaluations map[string]*evaluation        // the latest results
	diagnostics map[string][]model.Diagnostic // the latest published diagnostics

	waiting     []string  // queue of the paths of documents to check
	checking    *document // the document of the running check, or nil
	cancelCheck context.CancelFunc
	checks      chan checkMessage // results of the running check
}

// send writes a message to the editor, and records any error in s.writeErr.
func (s *server) send(m *message) {
	m.Version = "2.0"
	text, err := json.Marshal(m)
	if err == nil {
		_, err = fmt.Fprintf(s.out, "Content-Length: %d\r\n\r\n%s", len(text), text)
	}
	s.writeErr = cmp.Or(s.writeErr, err)
}

// notify sends a notification to the editor.
func (s *server) notify(method string, params any) {
	s.send(&message{Method: method, Params: mustMarshal(params)})
}

// mustMarshal returns v as JSON. It panics on failure, which cannot happen with the types of this package.
func mustMarshal(v any) json.RawMessage {
	text, err := json.Marshal(v)
	if err != nil {
		panic(err)
	}
	return text
}

// handle processes one message from the editor. If it is a request, handle replies with a result or an error.
func (s *server) handle(m *message) {
	result, err := s.dispatch(m)
	if m.ID == nil || m.Method == "" { // a notification, or an unexpected response
		return
	}
	reply := &message{ID: m.ID}
	var rpcErr *rpcError
	switch {
	case err == nil:
		reply.Result = mustMarshal(result)
	case errors.As(err, &rpcErr):
		reply.Error = rpcErr
	default:
		reply.Error = errorf(internalError, "%v", err)
	}
	s.send(reply)
}

// syncMethods are the notifications with which the editor keeps the server's documents up to date.
var syncMethods = []string{
	"textDocument/didOpen", "textDocument/didChange", "textDocument/didClose", "textDocument/didSave",
}

// methods holds the handler for each request about an open document.
var methods = map[string]func(*server, *document, *requestParams) (any, error){
	"textDocument/hover":          (*server).hover,
	"textDocument/completion":     (*server).complete,
	"textDocument/definition":     (*server).definition,
	"textDocument/references":     (*server).references,
	"textDocument/prepareRename":  (*server).prepareRename,
	"textDocument/rename":         (*server).rename,
	"textDocument/documentSymbol": (*server).symbols,
	"textDocument/formatting":     (*server).format,
	"textDocument/codeAction":     (*server).codeActions,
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

// dispatch runs the handler for a request or notification and returns its result. It also keeps the open documents up
// to date when the editor opens, changes, saves or closes one. It returns an error before `initialize`, after
// `shutdown`, for an unknown method or invalid params, and for a document that is not open. A panic is returned as an
// error.
func (s *server) dispatch(m *message) (result any, err error) {
	defer model.Catch(&err)
	switch {
	case m.Method == "initialize":
		return s.initialize(m.Params)
	case !s.initialized:
		return nil, errorf(notStarted, "the first request must be initialize")
	case s.shutDown:
		return nil, errorf(badRequest, "only exit is allowed after shutdown")
	case m.Method == "shutdown":
		s.shutDown = true
		s.cancelCheck()
		return nil, nil
	}
	method := methods[m.Method]
	if method == nil && !slices.Contains(syncMethods, m.Method) {
		return nil, errorf(unknownMethod, "unknown method %s", m.Method)
	}
	params := &requestParams{}
	if err := json.Unmarshal(m.Params, params); err != nil {
		return nil, errorf(badParams, "%v", err)
	}
	if m.Method == "textDocument/didOpen" {
		s.setText(params.TextDocument.URI, params.TextDocument.Version, params.TextDocument.Text)
		return nil, nil
	}
	d := s.documents[pathOf(params.TextDocument.URI)]
	if d == nil {
		return nil, errorf(badParams, "the document %s is not open", params.TextDocument.URI)
	}
	if method != nil {
		return method(s, d, params)
	}
	s.syncDocument(m.Method, d, params)
	return nil, nil
}

// syncDocument handles a notification that the open document d was changed, saved or closed.
func (s *server) syncDocument(method string, d *document, params *requestParams) {
	switch method {
	case "textDocument/didChange":
		if n := len(params.ContentChanges); n > 0 { // each change holds the whole text
			s.setText(d.uri, params.TextDocument.Version, params.ContentChanges[n-1].Text)
		}
	case "textDocument/didSave": // other files may have changed too
		s.recheck()
	case "textDocument/didClose":
		delete(s.documents, d.path)
		delete(s.evaluations, d.path)
		delete(s.diagnostics, d.path)
		s.publish(d, nil) // clears its diagnostics in the editor
		s.recheck()
	}
}

// initialize handles the protocol's first request. It records the workspace folders and returns the server's
// capabilities.
func (s *server) initialize(params json.RawMessage) (any, error) {
	var client struct {
		RootURI          string `json:"rootUri"`
		WorkspaceFolders []struct {
			URI string `json:"uri"`
		} `json:"workspaceFolders"`
		Capabilities struct {
			TextDocument struct {
				Rename struct {
					PrepareSupport bool `json:"prepareSupport"`
				} `json:"rename"`
				CodeAction struct {
					Literals any `json:"codeActionLiteralSupport"`
				} `json:"codeAction"`
			} `json:"textDocument"`
		} `json:"capabilities"`
	}
	if err := json.Unmarshal(params, &client); err != nil {
		return nil, errorf(badParams, "%v", err)
	}
	s.initialized = true
	for _, folder := range client.WorkspaceFolders {
		s.folders = append(s.folders, pathOf(folder.URI))
	}
	if s.folders == nil && client.RootURI != "" {
		s.folders = []string{pathOf(client.RootURI)}
	}
	// The protocol allows these options only for a client that has asked for them.
	var rename, codeAction any = true, true
	if client.Capabilities.TextDocument.Rename.PrepareSupport {
		rename = object{"prepareProvider": true}
	}
	if client.Capabilities.TextDocument.CodeAction.Literals != nil {
		codeAction = object{"codeActionKinds": []string{"quickfix"}}
	}
	const syncWholeText = 1 // the protocol's TextDocumentSyncKind with which each change sends the whole text
	return object{
		"serverInfo": object{"name": "nines"},
		"capabilities": object{
			"textDocumentSync":           object{"openClose": true, "change": syncWholeText, "save": object{}},
			"hoverProvider":              true,
			"completionProvider":         object{"triggerCharacters": []string{".", " "}},
			"definitionProvider":         true,
			"referencesProvider":         true,
			"renameProvider":             rename,
			"documentSymbolProvider":     true,
			"documentFormattingProvider": true,
			"codeActionProvider":         codeAction,
		},
	}, nil
}

// setText stores a new version of a document and puts it first in the queue of checks.
func (s *server) setText(uri string, version int, text string) {
	path := pathOf(uri)
	delete(s.diagnostics, path)
	var noOpener opener // recheck supplies the real one
	s.documents[path] = newDocument(uri, version, text, noOpener, s.documents[path])
	s.waiting = append([]string{path}, s.waiting...)
	s.recheck()
}

// recheck cancels the running check and queues it again, along with every document that imports other files. It marks
// the results of all queued documents as stale. Their next check sees the editor's current text of each imported file.
func (s *server) recheck() {
	s.cancelCheck()
	if s.checking != nil {
		s.waiting = append(s.waiting, s.checking.path)
	}
	texts := s.openTexts()
	for _, path := range slices.Sorted(maps.Keys(s.documents)) {
		d := s.documents[path]
		if slices.Contains(s.waiting, path) || d.hasImports() {
			// Replace d by a copy that reads its imports from texts. applyCheck then drops any late results for d.
			s.documents[path] = newDocument(d.uri, d.version, d.text, s.openerFor(texts), d)
			if e := s.evaluations[path]; e != nil {
				e.stale = true
			}
			s.waiting = append(s.waiting, path)
		}
	}
	isClosed := func(path string) bool { return s.documents[path] == nil }
	s.waiting = slices.DeleteFunc(lists.Unique(s.waiting), isClosed)
}

// openTexts returns a snapshot of the texts of the open documents, by path.
func (s *server) openTexts() map[string]string {
	texts := map[string]string{}
	for path, d := range s.documents {
		texts[path] = d.text
	}
	return texts
}
