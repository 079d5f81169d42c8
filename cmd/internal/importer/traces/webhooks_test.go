package traces

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

// withURLs returns a trace in which shop calls each URL, which is the value of an attribute. more has other resources.
func withURLs(attribute string, urls []string, more ...string) string {
	spans := []string{"server 1 0"}
	for i, url := range urls {
		spans = append(spans, fmt.Sprintf("client c%d 1 %s", i, url))
	}
	shop := strings.ReplaceAll(resource("shop", spans...), "peer.service", attribute)
	return `{"resourceSpans":[` + strings.Join(append(more, shop), ",") + `]}`
}

func TestURLs(t *testing.T) {
	const shop = "[calls from user]shop>"
	for _, c := range []struct {
		url, want string
		more      []string
		notes     int
	}{
		{url: "https://secret:secret@Pay.example.com:8443/secret?secret#secret", want: shop + "pay.example.com (pay.example.com)"},
		{url: `https:\/\/pay.example.com?secret`, want: shop + "pay.example.com (pay.example.com)"},
		{url: "http://stock-internal/items", more: []string{resource("stock", "server 9 c0")}, want: shop + "stock stock>"},
		{url: "/relative", want: shop},
		{url: "http://[fd00::1]:80/secret", want: shop, notes: 1},
		{url: "https://secret:secret/secret@pay.example.com", want: shop, notes: 1},
		{url: "https://secret/secret=@pay.example.com/v1", want: shop, notes: 1},
		{url: "https://secret.secret:123/secret@pay.example.com", want: shop, notes: 1},
		{url: "https://secret?secret@pay.example.com", want: shop, notes: 1},
		{url: "https://secret:#secret@pay.example.com", want: shop, notes: 1},
		{url: "https://secret@secret.com:1/secret@pay.example.com", want: shop, notes: 1},
		{url: "https://pay.example.com/users/secret@secret.com", want: shop + "pay.example.com (pay.example.com)"},
		{url: "http://pay/users/secret%40secret.com", want: shop + "pay (pay)"},
		{url: "http://pay:8080/find?mail=secret@secret.com", want: shop + "pay (pay)"},
		{url: "https://pay.example.dev/@secret/x", want: shop + "pay.example.dev (pay.example.dev)"},
		{url: "https://secret/@pay.example.com", want: shop, notes: 1},
		{url: "https://secret.dev/secret@pay.example.com", want: shop, notes: 1},
		{url: "http://pay.shop.svc/users/secret@secret.com", want: shop + "pay.shop.svc (pay.shop.svc)"},
		{url: "https://secret@secret/secret?secret@pay.example.com", want: shop, notes: 1},
		{url: "https://secret/secret@pay.example.com?secret", want: shop, notes: 1},
		{url: "/users/secret@secret.com", want: shop},
	} {
		for _, attribute := range []string{"url.full", "http.url"} {
			top, problems := Decode(file(withURLs(attribute, []string{c.url}, c.more...)))
			if got := summary(top); got != c.want || len(problems) != c.notes {
				t.Errorf("%s: got %s and %v, want %s", c.url, got, problems, c.want)
			}
			if all := fmt.Sprint(*top, problems); strings.Contains(all, "secret") {
				t.Errorf("%s leaks into %s", c.url, all)
			}
		}
	}
}

// requestsTo returns a resource with the given number of root spans, which call nothing.
func requestsTo(service, kind string, n int) string {
	var spans []string
	for i := range n {
		spans = append(spans, fmt.Sprintf("%s e%d 0", kind, i))
	}
	return resource(service, spans...)
}

// TestWebhooks checks that many rare hosts give one question, and that the other callees stay beside them.
func TestWebhooks(t *testing.T) {
	for _, c := range []struct{ hosts, calls, ignored, questions int }{
		{hosts: fewestWebhooks - 1, calls: fewestWebhooks - 1},
		{hosts: fewestWebhooks, ignored: fewestWebhooks, questions: 1},
		{hosts: mostListedHosts, ignored: mostListedHosts, questions: 1},
		{hosts: 3 * mostListedHosts, ignored: mostListedHosts + 1, questions: 1},
	} {
		urls := []string{"//pay.example.com", "//pay.example.com", "//pay.example.com"}
		urls = append(urls, "//cart", "//stock.shop.svc", "//files.s3.amazonaws.com")
		const others = 4
		for i := range c.hosts {
			urls = append(urls, fmt.Sprintf("https://hooks%d.example.%s/in", i, []string{"com", "de", "cloud"}[i%3]))
		}
		top, _ := Decode(file(withURLs("url.full", urls, requestsTo("shop", "server", fewestWebhooks-1))))
		calls := len(top.Find("shop").Calls) - others
		if calls != c.calls || len(top.Ignored) != c.ignored || len(top.Questions) != c.questions {
			t.Errorf("%d hosts: got %d calls, %d ignored items and %v", c.hosts, calls, len(top.Ignored), top.Questions)
		}
	}
}

// A larger sample of the same system gives the same dependencies.
func TestWebhooksInLargerSamples(t *testing.T) {
	const hosts = 200
	for _, requests := range []int{hosts / 4, hosts, 10 * hosts} {
		var spans []string
		for i := range requests {
			spans = append(spans, fmt.Sprintf("server a%d 0", i), fmt.Sprintf("client b%d a%[1]d //in.shop%d.example.com", i, i%hosts))
			if i%10 == 0 {
				spans = append(spans, fmt.Sprintf("client c%d a%[1]d //pay.example.com", i))
			}
		}
		text := `{"resourceSpans":[` + resource("shop", spans...) + `]}`
		if top, _ := Decode(file(strings.ReplaceAll(text, "//", ""))); requests > hosts && len(top.Find("shop").Calls) != hosts+1 {
			t.Errorf("hosts that an attribute names, and that get ten calls each, must stay: got %s", summary(top))
		}
		top, _ := Decode(file(strings.ReplaceAll(text, "peer.service", "url.full")))
		if calls := top.Find("shop").Calls; len(calls) != 1 || calls[0].To != "pay.example.com" || len(top.Questions) != 1 {
			t.Errorf("%d requests: got %d calls and %v", requests, len(calls), top.Questions)
		}
	}
}

func TestHostsOfTools(t *testing.T) {
	top, _ := Decode(file(withURLs("http.url", []string{
		"https://o1.ingest.us.sentry.io/api", "http://metadata.google.internal/token", "https://notsentry.io",
	})))
	if calls := top.Find("shop").Calls; len(calls) != 1 || len(top.LeftOut) != 2 {
		t.Errorf("got %s, without %v", summary(top), top.LeftOut)
	}
}

// Hosts stay dependencies if they may be private, or if the sample is too small to show that few requests need them.
func TestNoWebhooks(t *testing.T) {
	many := requestsTo("shop", "server", minRequests)
	for _, c := range []struct{ domain, others string }{
		{"default", many},
		{"corp.internal", many},
		{"corp.lan", many},
		{"search.prod", many},
		{"shop.svc.example.com", many},
		{"example.com", requestsTo("shop", "server", 0)},
		{"example.com", requestsTo("shop", "server", fewestWebhooks-2)},
		{"example.com", requestsTo("shop", "consumer", minRequests)},
	} {
		var hosts []string
		for i := range fewestWebhooks {
			hosts = append(hosts, fmt.Sprintf("app%d.%s", i, c.domain))
		}
		top, _ := Decode(file(withURLs("server.address", hosts, c.others)))
		if len(top.Find("shop").Calls) != len(hosts) || top.Ignored != nil {
			t.Errorf("%s: got %s, without %v", c.domain, summary(top), top.Ignored)
		}
	}
}

// All spellings of a host are one dependency, in any order. It keeps the name that stored drafts have from an attribute.
func TestSpellingsOfHost(t *testing.T) {
	for _, c := range []struct {
		named []string
		want  string
	}{
		{nil, "pay.example.com"},
		{[]string{"Pay.Example.com"}, "Pay.Example.com"},
		{[]string{"Pay.Example.com", "pay.example.com."}, "Pay.Example.com"},
		{[]string{"PAY.example.com", "Pay.example.com"}, "Pay.example.com"},
		{[]string{"PAY.example.com", "pay.example.com.", "pay.example.com"}, "pay.example.com"},
	} {
		spans := []string{strings.ReplaceAll(
			resource("shop", "server 1 0", "client 2 1 //Pay.Example.com", "client 3 1 //pay.example.com."),
			"peer.service", "http.url")}
		for i, name := range c.named {
			spans = append(spans, resource("shop", fmt.Sprintf("client c%d 1 %s", i, name)))
		}
		for range 2 {
			top, _ := Decode(file(`{"resourceSpans":[` + strings.Join(spans, ",") + `]}`))
			if calls := top.Find("shop").Calls; len(calls) != 1 || calls[0].To != c.want {
				t.Errorf("%v: got %s", c.named, summary(top))
			}
			slices.Reverse(spans)
		}
	}
}

func TestDefaultNames(t *testing.T) {
	for name, notes := range map[string]int{"unknown": 1, "unknown_service": 1, "unknown_service:java": 1, "unknown-words": 0} {
		top, problems := Decode(file(jaegerCalls("gate>" + name + " " + name + ">orders")))
		if len(problems) != notes || len(top.Find(name).Calls) != 1 {
			t.Errorf("%s: got %s and %v", name, summary(top), problems)
		}
	}
}

// TestRareCalls checks whether one more host counts among the receivers of webhooks, in a sample of 300 requests.
func TestRareCalls(t *testing.T) {
	const host = "x.example.com"
	var hooks []string
	for i := range fewestWebhooks {
		hooks = append(hooks, fmt.Sprintf("//hooks%d.example.com", i))
	}
	requests := requestsTo("shop", "server", 299)
	for _, c := range []struct {
		kind, attribute string
		calls           int
		other           string
		isWebhook       bool
	}{
		{kind: "client", attribute: "peer.service", calls: 2, isWebhook: true},
		{kind: "client", attribute: "peer.service", calls: 3},
		{kind: "client", attribute: "url.full", calls: 3, isWebhook: true},
		{kind: "client", attribute: "url.full", calls: 4},
		{kind: "producer", attribute: "peer.service", calls: 1},
		{kind: "client", attribute: "db.system", calls: 1},
		{kind: "client", attribute: "peer.service", calls: 2, other: resource("stock", "server 9 d0")},
		{kind: "client", attribute: "peer.service", calls: 1, other: resource(host, "server 9 0")},
	} {
		peer := host
		if c.attribute == "url.full" {
			peer = "//" + host
		}
		var spans []string
		for i := range c.calls {
			spans = append(spans, fmt.Sprintf("%s d%d e%[2]d %s", c.kind, i, peer))
		}
		more := []string{requests, strings.ReplaceAll(resource("shop", spans...), "peer.service", c.attribute)}
		if c.other != "" {
			more = append(more, c.other)
		}
		top, _ := Decode(file(withURLs("url.full", hooks, more...)))
		if isListed := len(top.Ignored) > fewestWebhooks; isListed != c.isWebhook || (len(top.Find("shop").Calls) == 0) != c.isWebhook {
			t.Errorf("%+v: got %s, without %v", c, summary(top), top.Ignored)
		}
	}
}

// The hosts beyond the list are counted. A tool that is left out gets neither the list nor the question.
func TestListOfWebhooks(t *testing.T) {
	var hooks []string
	for i := range mostListedHosts + 7 {
		hooks = append(hooks, fmt.Sprintf("//hooks%d.example.com", i))
	}
	text := withURLs("url.full", hooks, requestsTo("shop", "server", fewestWebhooks), resource("web", "server 7 0", "client 8 7 db"))
	if top, _ := Decode(file(text)); !strings.Contains(fmt.Sprint(top.Ignored[mostListedHosts]), " 7 more") {
		t.Errorf("got %v", top.Ignored)
	}
	if top, _ := Decode(file(strings.ReplaceAll(text, `"shop"`, `"grafana"`))); top.Ignored != nil || top.Questions != nil {
		t.Errorf("got %v and %v", top.Ignored, top.Questions)
	}
}

func TestHasPublicDomain(t *testing.T) {
	for host, want := range map[string]bool{
		"example.io": true, "Example.COM.": true, "example.x": false, "cart.prod": false, "10.0.0.12": false, "cart.shop.svc": false,
	} {
		if hasPublicDomain(host) != want {
			t.Errorf("%s: want %t", host, want)
		}
	}
}

func TestEscapedURLInTag(t *testing.T) {
	top, _ := Decode(file(`[[{"traceId":"a","id":"1","kind":"CLIENT","localEndpoint":{"serviceName":"shop"},
		"tags":{"http.url":"https:\/\/pay.example.com\/v1"}}]]`))
	if top == nil || top.Find("pay.example.com") == nil {
		t.Errorf("got %+v", top)
	}
}

// Only a callee that its caller needs gets a share of the requests.
func TestNoShareForOptionalCallee(t *testing.T) {
	for callee, hasShare := range map[string]bool{"cart": true, "flagd": false} {
		var spans []string
		for i := range minRequests / 2 {
			spans = append(spans, fmt.Sprintf("client c%d e%[1]d %s", i, callee))
		}
		top, _ := Decode(file(`{"resourceSpans":[` + requestsTo("shop", "server", minRequests) + "," + resource("shop", spans...) + `]}`))
		if call := top.Find("shop").Calls[0]; (call.Hits > 0) != hasShare {
			t.Errorf("got %+v", call)
		}
	}
}
