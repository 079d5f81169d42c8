package traces

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"unicode/utf8"

	"nines/model"
)

// placing returns a function for the places of offsets, which only grow.
func placing(file string, text []byte) func(offset int) model.Pos {
	line, column, counted := 1, 1, 0
	return func(offset int) model.Pos {
		offset += len(text[offset:]) - len(bytes.TrimLeft(text[offset:], ", \t\r\n"))
		for ; counted < offset; counted++ {
			if column++; text[counted] == '\n' {
				line, column = line+1, 1
			} else if !utf8.RuneStart(text[counted]) {
				column--
			}
		}
		return model.Pos{File: file, Line: line, Column: column}
	}
}

// uncommented is a text without the remarks that people put above JSON, which has none, and without the marks that a chat
// has around it.
func uncommented(text []byte) []byte {
	rest := bytes.TrimLeft(text, " \t\n")
	for bytes.HasPrefix(rest, []byte("//")) || bytes.HasPrefix(rest, []byte("#")) || bytes.HasPrefix(rest, []byte("```")) {
		_, rest, _ = bytes.Cut(rest, []byte("\n"))
		rest = bytes.TrimLeft(rest, " \t\n")
	}
	above := text[:len(text)-len(rest)]
	if !bytes.ContainsAny(above, "/#`") || bytes.IndexAny(rest, "[{") != 0 {
		return text
	}
	blank := bytes.Map(func(r rune) rune {
		if r == '\n' {
			return r
		}
		return ' '
	}, above) // so that places stay
	return append(blank, bytes.TrimSuffix(bytes.TrimRight(rest, " \t\n"), []byte("```"))...)
}

// wellFormed says whether a text is JSON, which may be several values, a line each.
func (r *decoder) wellFormed(text []byte, place func(int) model.Pos) bool {
	in := json.NewDecoder(bytes.NewReader(text))
	for {
		start := int(in.InputOffset())
		var syntax *json.SyntaxError
		err := in.Decode(new(json.RawMessage))
		if err == io.EOF {
			return true
		} else if err != nil && errors.As(json.Unmarshal(text[start:], new(json.RawMessage)), &syntax) {
			at, help := min(max(start+int(syntax.Offset)-1, 0), len(text)), ""
			if bytes.HasSuffix(bytes.TrimRight(text[:at], " \t\n"), []byte(",")) {
				help = "Remove the comma before this point, or add the missing value."
			}
			r.errorf(place(at), help, "This is not valid JSON: %v.", syntax)
			return false
		}
	}
}

// An entry is one of a list: an observation of calls, a trace, a span, or a metric.
type entry struct {
	Parent, Child string
	CallCount     float64
	ErrorCount    float64

	Metric map[string]string
	Value  []any   // time and value
	Values [][]any // the same over time

	span
	Spans     []span // of Jaeger, which names their services beside them
	Processes map[string]struct{ ServiceName string }

	trace []span // of Zipkin, whose traces are lists
}

func (e *entry) UnmarshalJSON(text []byte) error {
	if text[0] == '[' {
		return json.Unmarshal(text, &e.trace)
	}
	type plain entry
	return json.Unmarshal(text, (*plain)(e))
}

// json reads lists, alone or below the keys that answers of tools have around them.
func (r *decoder) json(whole model.Pos, text io.Reader, place func(offset int) model.Pos) {
	in := json.NewDecoder(text)
	for !r.Failed {
		if _, err := r.value(in, "", place, 0); err == io.EOF {
			return
		} else if err != nil {
			r.errorf(whole, "", "This is not valid JSON: %v.", err)
		}
	}
}

// around are the keys of objects that lists are below.
var around = strings.Fields("data result trace traces batches resourceSpans resource_spans")

// value reads one, below a key, and says whether it was a list or an object.
func (r *decoder) value(in *json.Decoder, key string, place func(offset int) model.Pos, depth int) (inner bool, err error) {
	const deepest = 10
	opening, err := in.Token()
	switch {
	case err != nil:
		return false, err
	case opening == json.Delim('{'):
		for in.More() {
			key, err := in.Token()
			if err != nil {
				return false, err
			}
			name, _ := key.(string)
			if slices.Contains(around, name) && depth < deepest {
				_, err = r.value(in, name, place, depth+1)
			} else if depth == 0 && strings.HasPrefix(name, "error") {
				var said json.RawMessage
				if err = in.Decode(&said); err == nil && len(said) > len("null") {
					r.refusal = string(said)
				}
			} else {
				err = skip(in)
			}
			if err != nil {
				return false, err
			}
		}
	case opening == json.Delim('['):
		for in.More() && !r.Failed {
			if key == "batches" || strings.HasPrefix(key, "resource") {
				err = r.resource(in)
			} else {
				at := place(int(in.InputOffset()))
				var e entry
				if err = in.Decode(&e); err == nil || errors.As(err, new(*json.UnmarshalTypeError)) {
					r.entry(at, &e, err, key == "data")
					err = nil
				}
			}
			if err != nil {
				return false, err
			}
		}
		if r.Failed {
			return true, nil
		}
	default:
		return false, nil
	}
	_, err = in.Token()
	return true, err
}

// skip passes over a value without keeping it.
func skip(in *json.Decoder) error {
	for depth := 0; ; {
		t, err := in.Token()
		switch {
		case err != nil:
			return err
		case t == json.Delim('{'), t == json.Delim('['):
			depth++
		case t == json.Delim('}'), t == json.Delim(']'):
			depth--
		}
		if depth == 0 {
			return nil
		}
	}
}

// resource reads the spans of one service, as OpenTelemetry groups them, one at a time.
func (r *decoder) resource(in *json.Decoder) error {
	service := int32(len(r.spans.names)) // which is named when that is read
	r.spans.names = append(r.spans.names, "")
	var walk func(key string) error
	walk = func(key string) error {
		opening, err := in.Token()
		if err != nil {
			return err
		}
		for in.More() {
			switch {
			case opening == json.Delim('['):
				if key == "spans" {
					var x span
					if err = in.Decode(&x); err == nil {
						r.spans.add(service, &x)
					}
				} else {
					err = walk("")
				}
			case opening == json.Delim('{'):
				var name json.Token
				if name, err = in.Token(); err != nil {
					return err
				}
				switch name {
				case "resource":
					var about struct {
						Attributes []struct {
							Key   string
							Value struct{ StringValue string }
						}
					}
					err = in.Decode(&about)
					for _, a := range about.Attributes {
						if a.Key == "service.name" {
							r.spans.names[service] = a.Value.StringValue
						}
					}
				case "scopeSpans", "scope_spans", "instrumentationLibrarySpans", "spans":
					err = walk(name.(string))
				default:
					err = skip(in)
				}
			}
			if err != nil {
				return err
			}
		}
		if opening == json.Delim('[') || opening == json.Delim('{') {
			_, err = in.Token()
		}
		return err
	}
	return walk("")
}

// entry adds what an entry of a list tells. Jaeger does not count errors.
func (r *decoder) entry(at model.Pos, e *entry, wrong error, jaeger bool) {
	switch {
	case wrong != nil:
		r.errorf(at, callHelp, "This entry cannot be read as a call or a span: one of its values has the wrong type.")
	case e.trace != nil:
		for i := range e.trace {
			r.spans.add(r.spans.name(e.trace[i].LocalEndpoint.ServiceName), &e.trace[i])
		}
	case e.Spans != nil:
		for i := range e.Spans {
			r.spans.add(r.spans.name(e.Processes[e.Spans[i].ProcessID].ServiceName), &e.Spans[i])
		}
	case e.TraceID != "":
		r.spans.add(r.spans.name(e.LocalEndpoint.ServiceName), &e.span)
	case e.Metric != nil:
		if len(e.Values) > 0 {
			e.Value = e.Values[len(e.Values)-1]
		}
		if len(e.Value) != 2 {
			r.errorf(at, "Import the unchanged response of Prometheus's /api/v1/query.", "This metric needs a timestamp and a value.")
			return
		}
		r.metric(at, e.Metric, fmt.Sprint(e.Value[1]))
	case e.Parent == "" || e.Child == "":
		r.errorf(at, callHelp, "This call needs both a `parent` and a `child`.")
	case !(e.CallCount >= 0 && e.ErrorCount >= 0):
		r.errorf(at, "", "`callCount` and `errorCount` cannot be negative.")
	default:
		c := r.call(at, e.Parent, e.Child)
		c.direct, c.traced = true, true
		c.seen[0] += e.CallCount
		if !jaeger {
			c.total[0] += e.CallCount
			c.failed[0] += e.ErrorCount
		}
	}
}
