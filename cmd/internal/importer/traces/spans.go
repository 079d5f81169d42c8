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
	"url.full", "http.url",
}

// readTags returns the values in t by tag name. It keeps only the usedTags, such as "span.kind", and those that are
// named in more. It ignores malformed tags.
func readTags(t tags, more ...string) map[string]string {
	found := map[string]string{}
	set := func(name string, value json.RawMessage) {
		if !slices.Contains(usedTags, name) && !slices.Contains(more, name) {
			return
		}
		found[name] = tagText(value)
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

// tagText returns the text of a tag's value, which has the form {"stringValue": "b"} or is a plain JSON value.
func tagText(value json.RawMessage) string {
	// Most values have no escapes or spaces, and need no decoder.
	text, isCompact := bytes.CutPrefix(value, []byte(`{"stringValue":"`))
	if end := bytes.IndexAny(text, `"\`); isCompact && end > 0 && text[end] == '"' {
		return string(text[:end])
	}
	var typed struct{ StringValue string }
	if bytes.HasPrefix(value, []byte("{")) {
		json.Unmarshal(value, &typed) // leaves the field empty for any other form
	} else if bytes.ContainsRune(value, '\\') { // some encoders escape the slashes of a URL
		json.Unmarshal(value, &typed.StringValue)
	}
	if typed.StringValue != "" {
		return typed.StringValue
	}
	return strings.Trim(string(value), `"`)
}

// A spanRecord is the part of a span that is stored. It is small, because there can be millions.
type spanRecord struct {
	id, parent uint64 // results of hashID, which can be noID
	service    int32  // an index in spanStore.names
	trace      uint32 // a hash of the ID of its trace

	// For a span that sends, label is the index in spanStore.names of the system that it says it calls, or noPeer.
	// For any other span, it is a hash of the name of its operation.
	label int32

	kind    spanKind
	probe   probeKind
	failed  bool
	toStore bool // the peer is a database or a message broker
}

// hasPeer reports whether the label of x is the system that it calls.
func (x *spanRecord) hasPeer() bool { return x.kind.sends() && x.label != noPeer }

const (
	noID   = 0  // the hash of a missing ID, such as the parent of a root span
	noPeer = -1 // the peer of a span that names none
)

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
	if i := slices.Index(kindNames, name); i >= 0 {
		return spanKind(i)
	}
	return internal
}

// A spanStore holds the spans that have been read.
type spanStore struct {
	shards [256][]spanRecord // split by shardOf, so that no single slice grows very large
	names  []string          // the names of services; a name can appear more than once
	index  map[string]int32  // the index in names of each name that intern has added
	count  int               // the number of spans

	peers map[string]*peerName // by the result of foldHost

	sidecars    map[int32]bool   // by the index in names: its spans come from a proxy of Istio
	storeTitles map[int32]string // by the index in names: the result of storeTitle for a peer

	// By ID: a hash of the operation of each root span that sends. A spanRecord has no room for it.
	rootOperations map[uint64]int32

	hasSpans map[string]bool // the names of the services that have spans; set by countCalls
	profiles []*profile      // by the index in names; set by countCalls
}

// shardOf returns the index of the shard that holds the spans with the given ID. That is the top byte of the ID.
func shardOf(id uint64) uint8 { return uint8(id >> 56) }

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

// A peerName is the one entry in spanStore.names for all spellings of a peer.
type peerName struct {
	index   int32
	isNamed bool // an attribute other than a URL gave the spelling
}

// internPeer is like intern, but ignores case and a final dot. Stored drafts spell a peer as its attributes do, so a URL
// never changes the spelling. Among attributes, the plainest spelling counts.
func (s *spanStore) internPeer(text string, isInURL bool) int32 {
	key := foldHost(text)
	p := s.peers[key]
	if p == nil {
		if s.peers == nil {
			s.peers = map[string]*peerName{}
		}
		p = &peerName{index: int32(len(s.names))}
		s.peers[strings.Clone(key)] = p
		s.names = append(s.names, strings.Clone(text))
	}
	old := s.names[p.index]
	isPlainer := len(text) < len(old) || len(text) == len(old) && text > old // lower case sorts last
	if !isInURL && (!p.isNamed || isPlainer) {
		s.names[p.index] = strings.Clone(text)
		p.isNamed = true
	}
	return p.index
}

// hashID combines a trace ID and a span ID into a 64-bit hash. It returns noID if, and only if, the span ID is
// empty or all zeros, in hexadecimal or Base64.
func (s *spanStore) hashID(trace, id string) uint64 {
	id = foldHex(id)
	// An ID of zero consists of "0" in hexadecimal, and of "A" and the padding "=" in Base64.
	if strings.Trim(id, "0A=") == "" {
		return noID
	}
	h := fnv.New64a()
	io.WriteString(h, strings.TrimLeft(foldHex(trace), "0")) // ignore any zero padding of the trace ID
	io.WriteString(h, " ")
	io.WriteString(h, id)
	return max(h.Sum64(), noID+1)
}

// shortHash returns a 32-bit hash of a text.
func shortHash(text string) uint32 {
	h := fnv.New32a()
	h.Write([]byte(text))
	return h.Sum32()
}

// foldHex returns a hexadecimal ID in lower case. It keeps one in Base64, which ends in padding.
func foldHex(id string) string {
	if strings.HasSuffix(id, "=") {
		return id
	}
	return strings.ToLower(id)
}

// sameService reports whether two spans belong to services with the same name.
func (s *spanStore) sameService(a, b *spanRecord) bool {
	return s.names[a.service] == s.names[b.service]
}

// add stores x as a spanRecord. It does not count any calls; see countCalls.
//
// service is the index in s.names of the service that reported the span. A span from an Istio waypoint proxy is stored
// under the service behind the proxy instead.
func (s *spanStore) add(service int32, x *span) {
	if destination := behindWaypoint(x); destination != "" {
		service = s.intern(destination)
	}
	s.noteSidecar(service, x)
	parent := s.hashID(x.TraceID, x.parentID())
	var tag map[string]string
	if x.Tags != nil {
		tag = readTags(x.Tags, probeTags...)
	}
	record := spanRecord{
		id:      s.hashID(x.TraceID, cmp.Or(x.SpanID, x.ID)),
		parent:  parent,
		service: service,
		trace:   shortHash(strings.TrimLeft(foldHex(x.TraceID), "0")),
		label:   noPeer,
		kind:    parseKind(cmp.Or[any](x.Kind, tag["span.kind"])),
	}
	// Decoding the attributes doubles the time per span, so do it only if they can name a peer or show a probe.
	if x.Attributes != nil && record.kind.sends() {
		var more []string
		if parent == noID {
			more = probeTags
		}
		tag = readTags(x.Attributes, more...)
	}
	record.failed = spanFailed(x, tag)
	name := cmp.Or(x.Name, x.OperationName)
	if !record.kind.sends() {
		record.label = int32(shortHash(name))
	} else if parent == noID && tag["node_id"] == "" { // Envoy, which sets that tag, has no timers.
		if s.rootOperations == nil {
			s.rootOperations = map[uint64]int32{}
		}
		s.rootOperations[record.id] = int32(shortHash(name))
	}
	if parent != noID && record.kind != server && !strings.Contains(name, "/") {
		name = "" // It is no path, but the name of a function or a topic.
	}
	if parent == noID || !record.kind.sends() {
		record.probe = probeOf(name, tag)
	}
	if x.Attributes != nil && !record.kind.sends() && (record.probe != noProbe || mayShowProbe(x.Attributes)) {
		tag = readTags(x.Attributes, probeTags...)
		record.probe = probeOf(name, tag)
	}

	system := cmp.Or(tag["db.system.name"], tag["db.system"], tag["messaging.system"])
	record.toStore = system != ""
	peer := cmp.Or(
		identity(tag["service.peer.name"], tag["service.peer.namespace"]), // joins the two into one string
		x.RemoteEndpoint.ServiceName, tag["peer.service"], tag["server.address"], tag["net.peer.name"], system,
	)
	if record.toStore && isIPOrLocalhost(peer) { // "redis" is a better name than an IP address or localhost
		peer = system
	}
	isInURL := peer == ""
	if isInURL && record.kind.sends() {
		peer = hostInURL(cmp.Or(tag["url.full"], tag["http.url"]))
	}
	if peer != "" && record.kind.sends() {
		record.label = s.internPeer(peer, isInURL)
		if _, isKnown := s.storeTitles[record.label]; record.toStore && !isKnown {
			if s.storeTitles == nil {
				s.storeTitles = map[int32]string{}
			}
			s.storeTitles[record.label] = storeTitle(system, system != tag["messaging.system"])
		}
	}
	s.count++
	list := &s.shards[shardOf(record.id)]
	*list = append(*list, record)
}

// parentID returns the ID of the parent of x in any of the formats, or "" if it has none.
func (x *span) parentID() string {
	parent := cmp.Or(x.ParentSpanID, x.ParentID)
	// Jaeger lists the parent among the references. Use a FOLLOWS_FROM link only if there is no other.
	for _, reference := range x.References {
		if reference.RefType != "FOLLOWS_FROM" || parent == "" {
			parent = reference.SpanID
		}
	}
	return parent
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
	for i := range s.shards {
		for k := range s.shards[i] {
			if !yield(&s.shards[i][k]) {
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
	for i := range s.shards {
		slices.SortFunc(s.shards[i], func(a, b spanRecord) int {
			// Kinds are in decreasing order, because the constant client is greater than server.
			return cmp.Or(cmp.Compare(a.id, b.id), cmp.Compare(b.kind, a.kind))
		})
	}
}

// withID returns the spans that have the given ID. The store must be sorted.
func (s *spanStore) withID(id uint64) []spanRecord {
	list := s.shards[shardOf(id)]
	start, _ := slices.BinarySearchFunc(list, id, func(d spanRecord, id uint64) int { return cmp.Compare(d.id, id) })
	end := start
	for end < len(list) && list[end].id == id {
		end++
	}
	return list[start:end]
}

// parentOf returns the span that caused child, or nil if it is not in the store. The store must be sorted.
//
// In Zipkin, the two ends of a call share one ID. If shop calls cart, the client span in shop and the server span in
// cart have the same ID. The client span is then the parent of the server span, if their services differ.
//
// child.parent can be such a shared ID too. The parent is then the server span, unless child itself receives a request
// or message. In that case it is the client span.
func (s *spanStore) parentOf(child *spanRecord) *spanRecord {
	if child.kind.receives() && child.id != noID {
		shared := s.withID(child.id)
		if len(shared) > 1 && shared[0].kind == client && !s.sameService(&shared[0], child) {
			return &shared[0]
		}
	}
	if child.parent == noID {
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

// severalServices is used in place of a service name if more than one service answers the calls on a route.
const severalServices = ""

// countCalls adds to r the calls that the stored spans show. New calls get the given position.
//
// A span whose parent is in another service is a call between the two. A server span without a parent is a call from
// "user". A client or producer span without a child in another service is a call to the peer that it names.
func (s *spanStore) countCalls(r *decoder, at model.Pos) {
	firstNew := len(r.calls) // callBetween appends the new calls to this list
	s.sortByID()
	s.findProfiles()
	s.markForwardedProbes()
	answered, calleeOf := s.countAnswered(r, at)
	r.webhooks = s.findWebhooks(r, answered, calleeOf)
	s.countUnanswered(r, at, answered, calleeOf)

	// The spans are in the order of their hashes, so sort the new calls by name.
	slices.SortFunc(r.calls[firstNew:], func(a, b *call) int {
		return cmp.Or(cmp.Compare(a.client, b.client), cmp.Compare(a.server, b.server))
	})
}

// countAnswered adds to r the calls for which the callee has a span, and sets s.hasSpans.
//
// answered holds the IDs of the spans that have a child in another service. calleeOf maps each route to the service
// that answered there, or to severalServices.
func (s *spanStore) countAnswered(r *decoder, at model.Pos) (answered map[uint64]bool, calleeOf map[route]string) {
	answered = map[uint64]bool{}
	calleeOf = map[route]string{}
	s.hasSpans = map[string]bool{}
	for child := range s.all {
		service := s.names[child.service]
		s.hasSpans[service] = service != ""
		parent := s.parentOf(child)
		isInner := parent != nil && s.sameService(parent, child)
		if isInner && !child.kind.receives() {
			continue
		}
		request := s.requestOf(child)
		r.requests[service] = r.requests[service].add(request.seenBy(s.profiles[child.service]))
		if parent == nil && child.parent == noID && child.kind == server && service != "" {
			c := r.callBetween(at, untracedUser, service)
			c.countSpan(child.failed)
			if child.probe == certainProbe {
				c.probes++
			}
		}
		if parent == nil || isInner {
			continue
		}
		answered[parent.id] = true
		caller := s.names[parent.service]
		if caller == "" || service == "" {
			continue
		}
		c := r.callBetween(at, caller, service)
		c.serverTraced = true
		c.countSpan(child.failed)
		if child.kind != consumer {
			c.direct = true // without a message broker
			c.addRequest(request.seenBy(s.profiles[parent.service]), caller)
		}

		// If the client span names the address that it called, remember which service answered there.
		if parent.hasPeer() && parent.kind == client && !parent.toStore {
			to := route{caller: caller, peer: s.names[parent.label]}
			if other, known := calleeOf[to]; known && other != service {
				calleeOf[to] = severalServices
			} else {
				calleeOf[to] = service
			}
		}
	}
	return answered, calleeOf
}

// countUnanswered adds to r the calls for which only the caller has a span, such as the calls to a database. The last
// two arguments are the results of countAnswered.
//
// The callee is the service that answered other calls on the same route, or else the peer that the span names. If
// several services answered and the peer has no spans of its own, the call is only counted in r.ambiguousCalls. The
// receivers of webhooks get no calls.
func (s *spanStore) countUnanswered(r *decoder, at model.Pos, answered map[uint64]bool, calleeOf map[route]string) {
	for x := range s.all {
		if !x.hasPeer() || answered[x.id] {
			continue
		}
		service, peer := s.names[x.service], s.names[x.label]
		callee, known := calleeOf[route{caller: service, peer: peer}]
		severalAnswered := known && callee == severalServices
		if _, isWebhook := slices.BinarySearch(r.webhooks[service], peer); isWebhook {
			r.callRecords++
		} else if severalAnswered && !s.hasSpans[peer] {
			r.ambiguousCalls++
		} else if service != "" && service != peer {
			c := r.callBetween(at, service, cmp.Or(callee, peer))
			c.toStore = c.toStore || x.toStore
			if x.toStore {
				c.storeTitle = cmp.Or(c.storeTitle, s.storeTitles[x.label])
			}
			c.countSpan(x.failed)
			if x.kind != producer {
				c.direct = true
				c.addRequest(s.requestOf(x).seenBy(s.profiles[x.service]), service)
			}
		}
	}
}
