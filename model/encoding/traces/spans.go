package traces

import (
	"bytes"
	"cmp"
	"encoding/json"
	"hash/fnv"
	"io"
	"slices"
	"strings"

	"nines/model"
)

// A span is the work that one service did for one request, as decoded from JSON. It has the fields of
// all three formats. JSON keys match without regard to case, so TraceID matches both traceId and
// traceID.
type span struct {
	// OpenTelemetry. The other formats share some of these.
	TraceID, SpanID, ParentSpanID string
	Name                          string
	Kind                          any // such as 3, "SPAN_KIND_CLIENT" or "CLIENT"
	Attributes                    tags
	Status                        struct{ Code any }

	// Jaeger.
	ProcessID     string
	OperationName string
	References    []struct{ RefType, SpanID string }
	Tags          tags // also in Zipkin

	// Zipkin.
	ID, ParentID                  string
	LocalEndpoint, RemoteEndpoint struct{ ServiceName string }
}

// tags holds the attributes of a span in one of three forms: {"a": "b"}, [{"key": "a", "value": "b"}] or
// [{"key": "a", "value": {"stringValue": "b"}}].
type tags = json.RawMessage

// usedTags are the tags that give the kind of a span, its outcome, or the system that it calls.
var usedTags = []string{
	"span.kind", "error", "otel.status_code", "service.namespace", "service.peer.name", "service.peer.namespace",
	"peer.service", "db.system", "db.system.name", "messaging.system", "server.address", "net.peer.name", "node_id",
}

// readTags returns the values in t by tag name. It keeps only the usedTags, such as "span.kind", and ignores malformed
// tags.
func readTags(t tags) map[string]string {
	found := map[string]string{}
	set := func(name string, value json.RawMessage) {
		if !slices.Contains(usedTags, name) {
			return
		}
		// Try the form {"stringValue": "b"}. If that fails, use the value itself, without its quotes.
		var typed struct{ StringValue string }
		json.Unmarshal(value, &typed)
		if typed.StringValue == "" {
			typed.StringValue = strings.Trim(string(value), `"`)
		}
		found[name] = typed.StringValue
	}
	if bytes.HasPrefix(t, []byte("{")) {
		var named map[string]json.RawMessage
		json.Unmarshal(t, &named)
		for name, value := range named {
			set(name, value)
		}
		return found
	}
	var list []struct {
		Key   string
		Value json.RawMessage
	}
	json.Unmarshal(t, &list)
	for _, tag := range list {
		set(tag.Key, tag.Value)
	}
	return found
}

// A spanRecord is the part of a span that is stored. It is small, because there can be millions.
type spanRecord struct {
	id, parent uint64 // results of hashID; 0 means none
	service    int32  // an index in spanStore.names
	peer       int32  // the index in spanStore.names of the system that the span says it calls, or -1
	kind       spanKind
	failed     bool
	toStore    bool // the peer is a database or a message broker
}

// A spanKind is the role of a span in a call. The values are in the order that OpenTelemetry uses.
type spanKind uint8

const (
	internal spanKind = iota
	server
	client
	producer
	consumer
)

// kindNames are the names of the span kinds, in order.
var kindNames = []string{"internal", "server", "client", "producer", "consumer"}

// sends reports whether a span of this kind makes a request or publishes a message.
func (k spanKind) sends() bool { return k == client || k == producer }

// receives reports whether a span of this kind handles a request or a message.
func (k spanKind) receives() bool { return k == server || k == consumer }

// parseKind converts the kind of a span from JSON, where it is a name or a number that counts from 1. An
// unknown kind is internal.
func parseKind(value any) spanKind {
	if number, ok := value.(float64); ok && number >= 1 && number <= 5 { // there are five kinds
		return spanKind(number - 1)
	}
	text, _ := value.(string)
	text = strings.TrimSpace(text)
	if len(text) == 1 && text >= "1" && text <= "5" { // the number written as a string
		return spanKind(text[0] - '1')
	}
	name := strings.ToLower(strings.TrimPrefix(text, "SPAN_KIND_"))
	return spanKind(max(0, slices.Index(kindNames, name))) // -1 for an unknown name becomes internal
}

// A spanStore holds the spans that have been read.
type spanStore struct {
	lists [256][]spanRecord // split by the top byte of the ID, so that no single slice grows very large
	names []string          // the names of services; a name can appear more than once
	index map[string]int32  // the index in names of each name that intern has added
	count int               // the number of spans

	senders map[string]bool // the names of the services that have spans; set by countCalls
}

// intern returns the index of a service name in s.names, and adds the name if it is new.
func (s *spanStore) intern(text string) int32 {
	i, known := s.index[text]
	if !known {
		if s.index == nil {
			s.index = map[string]int32{}
		}
		i = int32(len(s.names))
		s.index[strings.Clone(text)] = i
		s.names = append(s.names, strings.Clone(text))
	}
	return i
}

// hashID combines a trace ID and a span ID into a nonzero 64-bit hash. It returns 0 if the span ID is
// empty or all zeros, in hexadecimal or Base64.
func (s *spanStore) hashID(trace, id string) uint64 {
	// An ID of zero consists of "0" in hexadecimal, and of "A" and the padding "=" in Base64.
	if strings.Trim(id, "0A=") == "" {
		return 0
	}
	h := fnv.New64a()
	io.WriteString(h, strings.TrimLeft(trace, "0")) // ignore any zero padding of the trace ID
	io.WriteString(h, " ")
	io.WriteString(h, id)
	return max(1, h.Sum64())
}

// sameService reports whether two spans belong to services with the same name.
func (s *spanStore) sameService(a, b *spanRecord) bool {
	return s.names[a.service] == s.names[b.service]
}

// add stores a compact record of the span x: its hashed ID and parent, its kind, and whether its status or tags show
// an error. For a client or producer span, it also stores the peer that the span names, and whether that is a database
// or message broker. The span belongs to the service with the given index in s.names, unless it comes from an Istio
// waypoint proxy. It then belongs to the service behind the proxy. No calls are counted until countCalls.
func (s *spanStore) add(service int32, x *span) {
	if destination := behindWaypoint(x); destination != "" {
		service = s.intern(destination)
	}
	parent := cmp.Or(x.ParentSpanID, x.ParentID)
	// Jaeger lists the parent among the references. Use a FOLLOWS_FROM link only if there is no other.
	for _, r := range x.References {
		if r.RefType != "FOLLOWS_FROM" || parent == "" {
			parent = r.SpanID
		}
	}
	tag := map[string]string{}
	if x.Tags != nil {
		tag = readTags(x.Tags)
	}
	record := spanRecord{
		id:      s.hashID(x.TraceID, cmp.Or(x.SpanID, x.ID)),
		parent:  s.hashID(x.TraceID, parent),
		service: service,
		peer:    -1,
		kind:    parseKind(cmp.Or[any](x.Kind, tag["span.kind"])),
	}
	// Decoding the attributes doubles the time per span, so do it only if they can name a peer.
	if x.Attributes != nil && record.kind.sends() {
		tag = readTags(x.Attributes)
	}

	record.failed = spanFailed(x, tag)

	system := cmp.Or(tag["db.system.name"], tag["db.system"], tag["messaging.system"])
	record.toStore = system != ""
	peer := cmp.Or(
		identity(tag["service.peer.name"], tag["service.peer.namespace"]), // joins the two into one string
		x.RemoteEndpoint.ServiceName, tag["peer.service"], tag["server.address"], tag["net.peer.name"], system,
	)
	if record.toStore && isNameless(peer) { // "redis" is a better name than an IP address or localhost
		peer = system
	}
	if peer != "" && record.kind.sends() {
		record.peer = s.intern(peer)
	}
	s.count++
	list := &s.lists[record.id>>56] // the top byte of the ID
	*list = append(*list, record)
}

// spanFailed reports whether the status of x, or its decoded tags, show an error.
func spanFailed(x *span, tag map[string]string) bool {
	// In OpenTelemetry, the status code 2 means an error.
	if code := x.Status.Code; code == 2.0 || code == "2" || code == "STATUS_CODE_ERROR" {
		return true
	}
	if tag["otel.status_code"] == "ERROR" {
		return true
	}
	value, hasErrorTag := tag["error"]
	if bytes.HasPrefix(x.Tags, []byte("{")) { // Zipkin's format, in which the tag's value does not matter
		return hasErrorTag
	}
	return value != "" && value != "false"
}

// all yields every stored span.
func (s *spanStore) all(yield func(*spanRecord) bool) {
	for i := range s.lists {
		for k := range s.lists[i] {
			if !yield(&s.lists[i][k]) {
				return
			}
		}
	}
}

// countUnnamed returns the number of spans whose service has no name.
func (s *spanStore) countUnnamed() int {
	n := 0
	for x := range s.all {
		if s.names[x.service] == "" {
			n++
		}
	}
	return n
}

// sortByID sorts the stored spans by their ID, so that withID can search them. If a client and a server span share an
// ID, the client comes first.
func (s *spanStore) sortByID() {
	for i := range s.lists {
		slices.SortFunc(s.lists[i], func(a, b spanRecord) int {
			// Kinds are in decreasing order, because the constant client is greater than server.
			return cmp.Or(cmp.Compare(a.id, b.id), cmp.Compare(b.kind, a.kind))
		})
	}
}

// withID returns the spans that have the given ID. The store must be sorted.
func (s *spanStore) withID(id uint64) []spanRecord {
	list := s.lists[id>>56] // the top byte of the ID
	start, _ := slices.BinarySearchFunc(list, id, func(d spanRecord, id uint64) int { return cmp.Compare(d.id, id) })
	end := start
	for end < len(list) && list[end].id == id {
		end++
	}
	return list[start:end]
}

// parentOf returns the span that caused child, or nil if it is not in the store. The store must be sorted.
//
// In Zipkin, the client span and the server span of one call share an ID. This leads to two special rules:
//   - If child is such a server span, its parent is the client span, provided that is in another service.
//   - If child.parent is such a shared ID, the parent is normally the server span. But if child itself receives a
//     request or message, the parent is the client span.
func (s *spanStore) parentOf(child *spanRecord) *spanRecord {
	if child.kind.receives() && child.id != 0 {
		shared := s.withID(child.id)
		if len(shared) > 1 && shared[0].kind == client && !s.sameService(&shared[0], child) {
			return &shared[0]
		}
	}
	if child.parent == 0 {
		return nil
	}
	parents := s.withID(child.parent)
	switch {
	case len(parents) == 0:
		return nil
	case child.kind.receives():
		return &parents[0] // the client, if two spans share the ID
	}
	return &parents[len(parents)-1] // the server, if two spans share the ID
}

// A route is a calling service together with an address that it calls.
type route struct{ caller, peer string }

// countCalls adds to r the calls that the stored spans show. New calls get the given position.
//
// A span whose parent is in another service is a call between the two. A server span without a parent is a call from
// "user". A client or producer span without a child in another service is a call to the peer that it names.
func (s *spanStore) countCalls(r *decoder, at model.Pos) {
	firstNew := len(r.order) // r.order lists the calls, and callBetween appends new ones to it
	s.sortByID()
	answered, answering := s.countAnswered(r, at)
	s.countUnanswered(r, at, answered, answering)

	// The spans are in the order of their hashes, so sort the new calls by name.
	slices.SortFunc(r.order[firstNew:], func(a, b *call) int {
		return cmp.Or(cmp.Compare(a.client, b.client), cmp.Compare(a.server, b.server))
	})
}

// countAnswered adds to r the calls for which the callee has a span, and sets s.senders. It returns the IDs of the
// spans that have a child in another service. It also returns the service that answered each route, which is "" if
// several did.
func (s *spanStore) countAnswered(r *decoder, at model.Pos) (answered map[uint64]bool, answering map[route]string) {
	answered = map[uint64]bool{}
	answering = map[route]string{}
	s.senders = map[string]bool{}
	for child := range s.all {
		service := s.names[child.service]
		s.senders[service] = service != ""
		parent := s.parentOf(child)
		if parent == nil {
			if child.parent == 0 && child.kind == server && service != "" {
				r.callBetween(at, "user", service).add(child.failed)
			}
			continue
		}
		if s.sameService(parent, child) {
			continue
		}
		answered[parent.id] = true
		caller := s.names[parent.service]
		if caller == "" || service == "" {
			continue
		}
		c := r.callBetween(at, caller, service)
		c.traced = true // the callee sends traces itself
		c.add(child.failed)
		c.direct = c.direct || child.kind != consumer // direct means without a message broker

		// If the client span names the address that it called, remember which service answered there.
		if parent.peer >= 0 && parent.kind == client && !parent.toStore {
			to := route{caller: caller, peer: s.names[parent.peer]}
			if other, known := answering[to]; known && other != service {
				answering[to] = ""
			} else {
				answering[to] = service
			}
		}
	}
	return answered, answering
}

// countUnanswered adds to r the calls for which only the caller has a span, such as the calls to a database. The last
// two arguments are the results of countAnswered.
//
// The callee is the service that answered other calls on the same route, or else the peer that the span names. If
// several services answered and the peer has no spans of its own, the call is only counted in r.unassigned.
func (s *spanStore) countUnanswered(r *decoder, at model.Pos, answered map[uint64]bool, answering map[route]string) {
	for x := range s.all {
		if x.peer < 0 || answered[x.id] {
			continue
		}
		service, peer := s.names[x.service], s.names[x.peer]
		callee, known := answering[route{caller: service, peer: peer}]
		severalAnswered := known && callee == ""
		if severalAnswered && !s.senders[peer] {
			r.unassigned++
		} else if service != "" && service != peer {
			c := r.callBetween(at, service, cmp.Or(callee, peer))
			c.store = c.store || x.toStore
			c.add(x.failed)
			c.direct = c.direct || x.kind != producer
		}
	}
}
