// Package traces reads which services call which, as those saw it that follow requests through
// a system. A file is recognised by what is in it:
//
//	OpenTelemetry  spans in JSON, as collectors write them to files, a line for each batch, and Tempo answers
//	Jaeger         the answer of /api/traces, or of /api/dependencies: {"data": [{"parent": "shop", "child": "cart", "callCount": 7}]}
//	Zipkin         the answers of /api/v2/traces and of /api/v2/dependencies: the list alone, with "errorCount" beside it
//	Prometheus     traces_service_graph_request_total and traces_service_graph_request_failed_total, which Tempo and
//	               the servicegraph connector of OpenTelemetry write, and istio_requests_total of Istio, as text or as
//	               the answer of /api/v1/query
//
// Of spans a call is that of a parent, or of a client, and its child in another service.
// Several files add up. Only calls are known: not how many instances there are, nor where.
package traces

import (
	"bytes"
	"cmp"
	"maps"
	"regexp"
	"strings"
	"unicode/utf8"

	"nines/model"
	"nines/model/encoding/topology"
)

// Files are data of strangers, so their size is bounded.
const (
	maxBytes = 64 << 20
	maxCalls = 100_000
)

// A call is all that was seen between two services.
type call struct {
	client, server string
	at             model.Pos
	seen           [2]float64 // calls, by clients and by servers, which may both have counted them
	total, failed  [2]float64 // of the sources that count failures
	direct         bool       // not only by messages that a broker keeps
	traced         bool       // the server sent traces too
}

// add adds a call that one span tells of.
func (c *call) add(failed bool) {
	c.seen[0]++
	c.total[0]++
	if failed {
		c.failed[0]++
	}
}

type decoder struct {
	model.Problems
	spans   spans
	seen    int    // entries that tell of calls
	refusal string // the error that a tool has answered with
	calls   map[[2]string]*call
	order   []*call
}

func (r *decoder) errorf(at model.Pos, help, format string, args ...any) {
	r.Report(model.Error, "E141", at, help, format, args...)
}

// Decode reads the calls of all files. A stream may be of any length: spans are counted while they come.
// The topology is nil if a diagnostic is an error.
func Decode(files ...topology.File) (*topology.Topology, []model.Diagnostic) {
	r := &decoder{calls: map[[2]string]*call{}}
	size := 0
	for _, file := range files {
		whole, before, spans := model.Pos{File: file.Name}, r.seen, r.spans.count
		text := uncommented(file.Data)
		size += len(text)
		switch start := bytes.TrimLeft(text, " \t\r\n"); {
		case size > maxBytes:
			r.errorf(whole, aggregateHelp, "The files are larger than the limit of %d MiB.", maxBytes>>20)
			return nil, r.Diagnostics
		case file.Stream != nil:
			r.json(whole, file.Stream, func(int) model.Pos { return whole })
		case !utf8.Valid(text):
			r.errorf(whole, "Export the data as JSON or as Prometheus text.", "The file is not UTF-8 text.")
		case len(start) > 0 && (start[0] == '{' || start[0] == '['):
			if place := placing(file.Name, text); r.wellFormed(text, place) {
				r.json(whole, bytes.NewReader(text), placing(file.Name, text))
			}
		default:
			r.metrics(file.Name, string(text))
		}
		if r.seen == before && r.spans.count == spans && !r.Failed && r.refusal != "" {
			r.errorf(whole, "Fix the query and export the data again.", "The file contains an error response instead of data: %.200s.", r.refusal)
		} else if r.seen == before && r.spans.count == spans && !r.Failed {
			r.errorf(whole, "Export JSON spans, Jaeger or Zipkin dependencies, or the metric "+total+" or "+istio+
				", for a period that had traffic.",
				"The file contains no calls between services.")
		}
	}
	if r.spans.count > 0 && !r.Failed { // those of a trace may be in several files
		at := model.Pos{File: files[0].Name}
		if r.spans.calls(r, at); r.seen == 0 && r.spans.unnamed() > 0 {
			r.errorf(at, ofService, "No calls were found: %d of %d spans have no service name.", r.spans.unnamed(), r.spans.count)
		} else if r.seen == 0 {
			r.errorf(at, "Export the traces of all services, for a period that had traffic.",
				"The spans (%d in all) show no call from one service to another.", r.spans.count)
		} else if n := r.spans.unnamed(); n > 0 {
			r.Report(model.Note, "N233", at, ofService,
				"Dependencies may be missing: %d of %d spans have no service name, so their calls were ignored.", n, r.spans.count)
		}
	}
	if r.Failed {
		return nil, r.Diagnostics
	}
	return r.topology(), r.Diagnostics
}

// Help texts that several diagnostics share.
const (
	ofService     = "Set `service.name` (OpenTelemetry) or `serviceName` (Jaeger, Zipkin) on every span."
	aggregateHelp = "Aggregate the metric before you export it, such as with `sum by (client, server)`."
	callHelp      = `Write each call like {"parent": "shop", "child": "cart", "callCount": 7}.`
)

func (r *decoder) call(at model.Pos, client, server string) *call {
	r.seen++
	key := [2]string{client, server}
	c := r.calls[key]
	if c == nil {
		if len(r.order) == maxCalls {
			r.errorf(at, "Export the calls of fewer services at a time.", "The files have calls between more than %d pairs of services.", maxCalls)
		}
		c = &call{client: client, server: server, at: at}
		r.calls[key] = c
		r.order = append(r.order, c)
	}
	return c
}

// topology puts the calls below those who make them.
func (r *decoder) topology() *topology.Topology {
	t := &topology.Topology{}
	short := r.shorten()
	index := map[string]int{} // of the services; -1: left out
	find := func(host string, at model.Pos) int {
		name := cmp.Or(short[host], host)
		i, known := index[name]
		if known {
			return i
		}
		software := topology.SoftwareOf(name, "")
		if software.LeftOut != "" {
			t.LeftOut = append(t.LeftOut, topology.LeftOut{Name: name, Why: software.LeftOut})
			index[name] = -1
			return -1
		}
		index[name] = len(t.Services)
		service := topology.Service{Name: name, Title: software.Title, Pos: at, External: true}
		if title := topology.Managed(host); title != "" {
			service.Title, service.Remark = title, host
		}
		t.Services = append(t.Services, service)
		return index[name]
	}
	called := map[string]bool{}
	for _, c := range r.order {
		called[c.server] = true
	}
	for _, c := range r.order {
		client, server := cmp.Or(short[c.client], c.client), cmp.Or(short[c.server], c.server)
		if client == server {
			continue // one instance asks another of the same service
		}
		user, from := c.client == "user" && !c.traced && !called["user"], -1 // what a client is called that sends no traces
		if !user {
			from = find(c.client, c.at)
		}
		to := find(c.server, c.at)
		if from >= 0 {
			t.Services[from].External = false
		}
		if to < 0 {
			continue
		}
		service := &t.Services[to]
		service.External = service.External && !c.traced && !user
		if from < 0 {
			if user || topology.SoftwareOf(client, "").LeftOut == topology.Drives {
				service.Entry = "calls from " + client
			}
			continue
		}
		made := topology.Call{To: server, Optional: !c.direct, Source: "traces", Pos: c.at}
		made.Seen = max(c.seen[0], c.seen[1])
		for by := range c.total {
			if c.total[by] > 0 {
				made.Failures = max(made.Failures, min(c.failed[by]/c.total[by], 1))
			}
		}
		t.Services[from].Calls = append(t.Services[from].Calls, made)
	}
	return t
}

var namespaced = regexp.MustCompile(`^([a-z0-9-]+)\.([a-z0-9-]+)$`)

// shorten gives the names as manifests have them: of cart.shop, as a service mesh writes it, the
// part without the namespace, and of the host of a provider the first part. One namespace has
// several services, and a name that occurs in two stays as it is.
func (r *decoder) shorten() map[string]string {
	short, services, names := map[string]string{}, map[string]int{}, map[string]int{}
	mesh := false
	managed := map[string]bool{} // by the short name
	for _, c := range r.order {
		for _, name := range []string{c.client, c.server} {
			if short[name] != "" {
				continue
			}
			if topology.Managed(name) != "" {
				short[name], _, _ = strings.Cut(name, ".")
				names[short[name]]++
				managed[short[name]] = true
				continue
			}
			parts := namespaced.FindStringSubmatch(name)
			if parts == nil || !c.traced {
				continue
			}
			short[name] = parts[1]
			names[parts[1]]++
			services[parts[2]]++
			mesh = mesh || services[parts[2]] > 1
		}
	}
	for _, c := range r.order {
		names[c.client]++
		names[c.server]++
	}
	maps.DeleteFunc(short, func(_, name string) bool { return !mesh && !managed[name] || names[name] > 1 })
	return short
}
