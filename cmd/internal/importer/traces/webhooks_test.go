package traces

import (
	"fmt"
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

// TestWebhooks checks that many rare hosts give one question, and that the other callees stay beside them.
func TestWebhooks(t *testing.T) {
	for _, c := range []struct{ hosts, calls, ignored, questions int }{
		{hosts: fewestWebhooks - 1, calls: fewestWebhooks - 1},
		{hosts: fewestWebhooks, ignored: fewestWebhooks, questions: 1},
		{hosts: 3 * mostListedHosts, ignored: mostListedHosts + 1, questions: 1},
	} {
		urls := []string{"//pay.example.com", "//pay.example.com", "//pay.example.com"}
		urls = append(urls, "//cart", "//stock.shop.svc", "//files.s3.amazonaws.com")
		const others = 4
		for i := range c.hosts {
			urls = append(urls, fmt.Sprintf("https://hooks.customer%d.example/in", i))
		}
		top, _ := Decode(file(withURLs("url.full", urls)))
		calls := len(top.Find("shop").Calls) - others
		if calls != c.calls || len(top.Ignored) != c.ignored || len(top.Questions) != c.questions {
			t.Errorf("%d hosts: got %d calls, %d ignored items and %v", c.hosts, calls, len(top.Ignored), top.Questions)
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
