package lsp

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"regexp"
	"strconv"
	"sync"
)

// maxMessage bounds the bytes of a message: a model of the largest size, escaped.
const maxMessage = 64 << 20

// A message is a request, a notification or an answer of JSON-RPC 2.0.
type message struct {
	Version string          `json:"jsonrpc"`
	ID      json.RawMessage `json:"id,omitempty"` // a number or a text; none: no answer is wanted
	Method  string          `json:"method,omitempty"`
	Params  json.RawMessage `json:"params,omitempty"`
	Result  json.RawMessage `json:"result,omitempty"`
	Error   *rpcError       `json:"error,omitempty"`
}

// A rpcError is why there is no result.
type rpcError struct {
	Code    int    `json:"code"`
	Message string `json:"message"`
}

func (p *rpcError) Error() string { return p.Message }

// The codes of JSON-RPC and of the protocol.
const (
	badJSON       = -32700
	badRequest    = -32600
	unknownMethod = -32601
	badParams     = -32602
	internalError = -32603
	notStarted    = -32002
	requestFailed = -32803
)

// header matches Content-Length anywhere in a line, so that it is also found behind the rest of a message whose length
// was too small.
var header = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`(?i).*content-length:\s*(\S+)`) })

// read returns the next message. It skips garbage between messages, so that a wrong length loses only one or two. The
// error is that of in, or an rpcError.
func read(in *bufio.Reader) (*message, error) {
	length := 0
	for {
		line, err := in.ReadSlice('\n')
		switch {
		case errors.Is(err, bufio.ErrBufferFull): // no header is so long
			continue
		case err != nil:
			return nil, err
		}
		if said := header().FindSubmatch(line); said != nil {
			length, _ = strconv.Atoi(string(said[1]))
		} else if length > 0 && len(bytes.TrimSpace(line)) == 0 {
			break
		}
		if length > maxMessage {
			return nil, &rpcError{badRequest, fmt.Sprintf("the message has %d bytes, but the limit is %d", length, maxMessage)}
		}
	}
	text, err := io.ReadAll(io.LimitReader(in, int64(length))) // grows with what comes, not with what is said to come
	if err != nil || len(text) < length {
		return nil, io.ErrUnexpectedEOF
	}
	m := &message{}
	if err := json.Unmarshal(text, m); err != nil {
		return nil, &rpcError{badJSON, "the message is not valid JSON-RPC: " + err.Error()}
	}
	return m, nil
}
