package traces

import (
	"fmt"
	"io"
	"math/rand/v2"
	"runtime"
	"strings"
	"testing"

	"nines/model"
	"nines/model/encoding/topology"
)

// resource writes spans of a service as OpenTelemetry does: "client 1 0 peer" is a client span 1 without a
// parent, "server! 2 1" one that failed.
func resource(service string, spans ...string) string {
	var list []string
	for _, s := range spans {
		f := append(strings.Fields(s), "", "")
		kind, failed := strings.CutSuffix(f[0], "!")
		number := map[string]int{"internal": 1, "server": 2, "client": 3, "producer": 4, "consumer": 5}[kind]
		more := ""
		if failed {
			more = `,"status":{"code":2}`
		}
		if f[3] != "" {
			more += `,"attributes":[{"key":"http.status_code","value":{"intValue":"200"}},{"key":"peer.service","value":{"stringValue":"` + f[3] + `"}}]`
		}
		list = append(list, fmt.Sprintf(`{"traceId":"a","spanId":%q,"parentSpanId":%q,"kind":%d%s}`, f[1], strings.TrimPrefix(f[2], "0"), number, more))
	}
	return `{"resource":{"attributes":[{"key":"service.name","value":{"stringValue":"` + service + `"}}]},"scopeSpans":[{"scope":{},"spans":[` + strings.Join(list, ",") + `]}]}`
}

func TestSpans(t *testing.T) {
	shop := []string{
		resource("shop", "server 1 0", "internal 2 1", "client 3 2", "client 4 2 pay.example.com", "producer 5 1", "server 9 0"),
		resource("cart", "server! 13 3", "client 14 13 redis", "server 15 3"), resource("mail", "consumer 16 5"),
	}
	const want = "cart>redis (redis) [calls from user]shop>cart 50% ?mail pay.example.com mail>(pay.example.com)"
	tests := []struct{ name, text, want string }{
		{"OpenTelemetry", `{"resourceSpans":[` + strings.Join(shop, ",") + `]}`, want},
		{"a line for each batch", `{"resourceSpans":[` + strings.Join(shop, "]}\n{\"resourceSpans\":[") + "]}\n", want},
		{"the last first", `{"resourceSpans":[` + shop[2] + "," + shop[1] + "," + shop[0] + `]}`, want},
		{"numbers as text", "\n" + strings.NewReplacer(`"kind":3`, `"kind":"3"`, `"kind":2`, `"kind":" 2"`, `"code":2`, `"code":"2"`).Replace(`{"resourceSpans":[`+strings.Join(shop, ",")+`]}`), want},
		{"below a remark", "// of Tuesday\n# {\n\n{\"resourceSpans\":[" + strings.Join(shop, ",") + `]}`, want},
		{"from a chat", "```json\n{\"resourceSpans\":[" + strings.Join(shop, ",") + "]}\n```\n", want},
		{"Tempo", `{"batches":[` + strings.ReplaceAll(strings.Join(shop, ","), `"kind":3`, `"kind":"SPAN_KIND_CLIENT"`) + `]}`, want},
		{"Jaeger", `{"data":[{"traceID":"a1","spans":[{"traceID":"a1","spanID":"1","references":[],"processID":"p1"},
			{"traceID":"a1","spanID":"2","references":[{"refType":"CHILD_OF","traceID":"a1","spanID":"1"}],"processID":"p2","tags":[{"key":"error","type":"bool","value":true}]},
			{"traceID":"a1","spanID":"3","references":[{"refType":"CHILD_OF","traceID":"a1","spanID":"2"}],"processID":"p2","tags":[{"key":"span.kind","value":"client"},{"key":"db.system","value":"redis"}]}],
			"processes":{"p1":{"serviceName":"shop"},"p2":{"serviceName":"cart"}}}],"total":0}`, "cart>redis (redis) shop>cart 100%"},
		{"Zipkin", `[[{"traceId":"a","id":"1","kind":"SERVER","localEndpoint":{"serviceName":"shop"}},
			{"traceId":"a","id":"2","parentId":"1","kind":"CLIENT","localEndpoint":{"serviceName":"shop"},"remoteEndpoint":{"serviceName":"other-name"}},
			{"traceId":"a","id":"2","parentId":"1","kind":"SERVER","shared":true,"localEndpoint":{"serviceName":"cart"}},
			{"traceId":"a","id":"3","parentId":"2","kind":"CLIENT","localEndpoint":{"serviceName":"cart"},"remoteEndpoint":{"serviceName":"redis"},"tags":{"error":"timeout"}}]]`,
			"cart>redis 100% (redis) [calls from user]shop>cart"},
		{"a client alone", `[[{"traceId":"a","id":"1","kind":"CLIENT","localEndpoint":{"serviceName":"shop"},"remoteEndpoint":{"serviceName":"cart"}}]]`, "shop>cart (cart)"},
		{"Istio", `{"data":{"result":[{"metric":{"source_workload":"shop","destination_workload":"cart-v1","destination_service_name":"cart"},"value":[1,"7"]}]}}`, "shop>cart cart>"},
		{"Istio, by both sides", "istio_requests_total{reporter=\"source\",source_workload=\"shop\",destination_workload=\"cart\",response_code=\"200\"} 6\n" +
			"istio_requests_total{reporter=\"source\",source_workload=\"shop\",destination_workload=\"cart\",response_code=\"503\"} 2\n" +
			"istio_requests_total{reporter=\"destination\",source_workload=\"shop\",destination_workload=\"cart\",response_code=\"200\"} 6\n" +
			"istio_requests_total{reporter=\"source\",source_workload=\"shop\",destination_workload=\"unknown\"} 6\n", "shop>cart 25% cart>"},
	}
	for _, test := range tests {
		top, problems := Decode(file(test.text))
		if len(problems) > 0 {
			t.Errorf("%s: %v", test.name, problems)
		} else if got := written(top); got != test.want {
			t.Errorf("%s\n got %s\nwant %s", test.name, got, test.want)
		}
	}
	if top, problems := Decode(file(`{"resourceSpans":[`+shop[0]+`]}`), file(`{"resourceSpans":[`+shop[1]+","+shop[2]+`]}`)); top == nil || written(top) != want {
		t.Errorf("in two files: %v", problems)
	}
	top, _ := Decode(file(tests[0].text))
	if seen := top.Find("shop").Calls[0].Seen; seen != 2 {
		t.Errorf("%g calls were seen", seen)
	}
	for _, alone := range []string{`{"resourceSpans":[` + resource("shop", "server 1 7") + `]}`, `{"data":[{"spans":[{"spanID":"1","processID":"p1"}],"processes":{"p1":{"serviceName":"shop"}}}]}`} {
		if _, problems := Decode(file(alone)); len(problems) != 1 || problems[0].Summary != "The spans (1 in all) show no call from one service to another." {
			t.Errorf("%v", problems)
		}
	}
	partly := `{"resourceSpans":[` + strings.Join(shop, ",") + "," + resource("", "server 17 4", "client 18 17", "server 19 18") + `]}`
	if top, problems := Decode(file(partly)); top == nil || len(problems) != 1 || problems[0].Severity != model.Note ||
		problems[0].Summary != "Dependencies may be missing: 3 of 13 spans have no service name, so their calls were ignored." {
		t.Errorf("%v", problems)
	}
	nameless := `{"data":[{"spans":[{"spanID":"1","processID":"p1","tags":[{"key":"span.kind","value":"server"}]}],"processes":{"p1":{"serviceName":null}}}]}`
	if top, problems := Decode(file(nameless)); top != nil || problems[0].Summary != "No calls were found: 1 of 1 spans have no service name." {
		t.Errorf("%v %v", top, problems)
	}
}

// endless is a stream of spans: n requests of a shop to a cart.
type endless struct {
	requests int
	left     []byte
	random   *rand.Rand
}

func (e *endless) Read(to []byte) (int, error) {
	if len(e.left) == 0 {
		if e.requests--; e.requests < 0 {
			return 0, io.EOF
		}
		id := e.random.Uint64()
		line := resource("shop", fmt.Sprintf("client %x 0", id)) + "," + resource("cart", fmt.Sprintf("server %x %x", id+1, id))
		e.left = []byte(`{"resourceSpans":[` + line + "]}\n")
	}
	n := copy(to, e.left)
	e.left = e.left[n:]
	return n, nil
}

// TestStream reads more than is kept.
func TestStream(t *testing.T) {
	const requests = 30_000
	var before, after runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&before)
	top, problems := Decode(topology.File{Name: "f", Stream: &endless{requests: requests, random: rand.New(rand.NewPCG(1, 1))}})
	if len(problems) > 0 || written(top) != "shop>cart cart>" || top.Services[0].Calls[0].Seen != requests {
		t.Fatalf("%v %+v", problems, top)
	}
	runtime.ReadMemStats(&after)
	if kept := after.HeapSys - min(before.HeapSys, after.HeapSys); kept > 60<<20 {
		t.Errorf("%d MB for %d spans", kept>>20, 2*requests)
	}
	if _, problems := Decode(topology.File{Name: "f", Stream: strings.NewReader("{\"resourceSpans\":[{")}); len(problems) == 0 {
		t.Error("half a file is read")
	}
}

// BenchmarkSpans reads spans as a collector writes them.
func BenchmarkSpans(b *testing.B) {
	attributes := `"attributes":[{"key":"http.request.method","value":{"stringValue":"GET"}},{"key":"url.path","value":{"stringValue":"/api/v1/things/12345"}},{"key":"http.response.status_code","value":{"intValue":"200"}},{"key":"server.address","value":{"stringValue":"10.0.0.1"}}],"startTimeUnixNano":"1544712660000000000","endTimeUnixNano":"1544712661000000000",`
	text := ""
	for i := range 1000 {
		text += `{"resourceSpans":[` + resource("shop", fmt.Sprintf("server %d 0", 3*i+1), fmt.Sprintf("client %d %d", 3*i+2, 3*i+1)) + "," + resource("cart", fmt.Sprintf("server %d %d", 3*i+3, 3*i+2)) + "]}\n"
	}
	text = strings.ReplaceAll(text, `"kind"`, attributes+`"kind"`)
	b.SetBytes(int64(len(text)))
	for b.Loop() {
		if top, problems := Decode(topology.File{Name: "f", Stream: strings.NewReader(text)}); top == nil {
			b.Fatal(problems)
		}
	}
}
