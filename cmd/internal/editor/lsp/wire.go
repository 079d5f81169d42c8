package lsp

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strconv"
)

// maxMessage is the size limit for a message, in bytes. It leaves room for the largest model with JSON escapes.
const maxMessage = 64 << 20

// A message is a JSON-RPC 2.0 request, notification or response.
type message struct {
	Version string          `json:"jsonrpc"`
	ID      json.RawMessage `json:"id,omitempty"` // a number or a string; absent in a notification
	Method  string          `json:"method,omitempty"`
	Params  json.RawMessage `json:"params,omitempty"`
	Result  json.RawMessage `json:"result,omitempty"`
	Error   *rpcError       `json:"error,omitempty"`
}

// An rpcError is the error object of a JSON-RPC response.
type rpcError struct {
	Code    int    `json:"code"`
	Message string `json:"message"`
}

// Error returns the message, without the code.
func (p *rpcError) Error() string { return p.Message }

// errorf returns an rpcError with the given code and a formatted message.
func errorf(code int, format string, args ...any) *rpcError {
	return &rpcError{Code: code, Message: fmt.Sprintf(format, args...)}
}

// Error codes of JSON-RPC and of the Language Server Protocol.
const (
	badJSON       = -32700
	badRequest    = -32600
	unknownMethod = -32601
	badParams     = -32602
	internalError = -32603
	notStarted    = -32002
	requestFailed = -32803
)

// lengthHeader matches a Content-Length header, even in the middle of a line. That is where the header ends up if the
// previous message was longer than it claimed to be.
var lengthHeader = lazyRegexp(`(?i).*content-length:\s*(\S+)`)

// read returns the next message. It skips garbage between messages, so that a wrong length loses only one or two of
// them. The error is an *rpcError if the message is malformed. Any other error means that the input has ended.
func read(in *bufio.Reader) (*message, error) {
	length, err := readHeaders(in)
	if err != nil {
		return nil, err
	}
	// Allocate as the data arrives, because the declared length may be wrong.
	text, err := io.ReadAll(io.LimitReader(in, int64(length)))
	if err != nil || len(text) < length {
		return nil, io.ErrUnexpectedEOF
	}
	m := &message{}
	if err := json.Unmarshal(text, m); err != nil {
		return nil, errorf(badJSON, "the message is not valid JSON-RPC: %v", err)
	}
	return m, nil
}

// readHeaders reads up to the first empty line after a positive Content-Length, and returns that length. It returns an
// *rpcError if the length exceeds maxMessage.
func readHeaders(in *bufio.Reader) (length int, err error) {
	for {
		line, err := in.ReadSlice('\n')
		switch {
		case errors.Is(err, bufio.ErrBufferFull): // too long to be a header
			continue
		case err != nil:
			return 0, err
		}
		if match := lengthHeader().FindSubmatch(line); match != nil {
			length, _ = strconv.Atoi(string(match[1])) // a text that is not a number gives 0
		} else if length > 0 && len(bytes.TrimSpace(line)) == 0 {
			return length, nil
		}
		if length > maxMessage {
			return 0, errorf(badRequest, "the message has %d bytes, but the limit is %d", length, maxMessage)
		}
	}
}
