package traces

import (
	"fmt"
	"strings"
	"testing"
)

// A sidecar is part of its application. A service that only has such a name is not.
func TestSidecars(t *testing.T) {
	for tag, isJoined := range map[string]bool{"istio.canonical_service=x": true, "node_id=sidecar~10.0.0.1": true, "component=x": false} {
		top, problems := Decode(file(otelSpan("tickets.venue", 1, 0, "SERVER", tag) + otelSpan("tickets", 2, 1, "SERVER") +
			otelSpan("tickets", 3, 2, "CLIENT") + otelSpan("tickets.venue", 4, 3, "CLIENT", tag) +
			otelSpan("seats.venue", 5, 4, "SERVER", tag)))
		if top == nil {
			t.Fatal(problems)
		}
		if (len(top.Services) == 2) != isJoined || (len(top.Sidecars) == 1) != isJoined ||
			isJoined && (top.Find("seats") == nil || len(top.Find("tickets").Calls) != 1) {
			t.Errorf("%s gives %s", tag, summary(top))
		}
	}
}

// The sidecar of a service in another namespace stays a dependency, with or without a sidecar that sends the call.
func TestSidecarOfANamesake(t *testing.T) {
	const tag = "istio.canonical_service=web"
	application := otelSpan("web", 2, 1, "SERVER") + otelSpan("web", 3, 2, "CLIENT")
	for _, spans := range []string{
		otelSpan("web.shop", 1, 0, "SERVER", tag) + otelSpan("web.shop", 4, 3, "CLIENT", tag) + otelSpan("web.billing", 5, 4, "SERVER", tag),
		otelSpan("web", 1, 0, "SERVER") + otelSpan("web.billing", 5, 3, "SERVER", tag),
	} {
		top, problems := Decode(file(application + spans))
		if top == nil {
			t.Fatal(problems)
		}
		if len(top.Services) != 2 || top.Find("web.billing") == nil || len(top.Find("web").Calls) != 1 {
			t.Errorf("%s\ngives %s", spans, summary(top))
		}
	}
}

// However the spans are linked, sidecars add no service and no call. Where the spans cannot tell, there is a question.
func TestSidecarsCountOnceOrAsk(t *testing.T) {
	proxy := func(name string, id, parent int, kind string, more ...string) string {
		return otelSpan(name, id, parent, kind, append(more, "istio.canonical_service=x")...)
	}
	caller := func(namespace string, n int, peer ...string) string {
		return proxy("web."+namespace, n+1, 0, "SERVER") + otelSpan("web", n+2, n+1, "SERVER") +
			otelSpan("web", n+3, n+2, "CLIENT", peer...) + proxy("web."+namespace, n+4, n+3, "CLIENT")
	}
	call := caller("shop", 0, "server.address=api.shop") + proxy("api.shop", 5, 4, "SERVER")
	const once = "web>api:1 api>"
	for name, c := range map[string]struct{ spans, want, question string }{
		"child":           {spans: call + otelSpan("api", 6, 5, "SERVER"), want: once},
		"sibling":         {spans: call + otelSpan("api", 6, 4, "SERVER"), want: once},
		"past both":       {spans: call + otelSpan("api", 6, 3, "SERVER"), want: once},
		"shared ID":       {spans: call + otelSpan("api", 5, 4, "SERVER"), want: once},
		"namespace":       {spans: call + otelSpan("shop/api", 6, 3, "SERVER"), want: once},
		"no spans":        {spans: call, want: once},
		"outside":         {spans: caller("shop", 0, "peer.service=pay"), want: "web>pay:1 pay>"},
		"only outbound":   {spans: otelSpan("web", 3, 0, "CLIENT") + proxy("web.shop", 4, 3, "CLIENT", "peer.service=pay"), want: "web>pay:1 pay>"},
		"other namespace": {spans: call + otelSpan("api", 6, 5, "SERVER") + proxy("api.old", 7, 4, "SERVER"), want: "web>api:1 web>api.old:1 api> api.old>"},
		"two namespaces": {
			spans: caller("prod", 0, "peer.service=pay") + caller("test", 10, "peer.service=pay"), want: "web>pay:2 pay>",
			question: "web is one service, although it has the sidecars web.prod and web.test",
		},
		"no link": {
			spans: call + otelSpan("shop/api", 6, 0, "SERVER"), want: "api> web>api.shop:1 api.shop>",
			question: "api.shop is a service of its own, and not the sidecar of api",
		},
		"other name": {
			spans: call + otelSpan("backend", 6, 5, "SERVER"), want: "api>backend:1 backend> web>api:1",
			question: "api is a service of its own, and not the sidecar of backend",
		},
	} {
		top, problems := Decode(file(c.spans))
		if top == nil {
			t.Fatal(name, problems)
		}
		var got, questions []string
		for _, s := range top.Services {
			if s.Calls == nil {
				got = append(got, s.Name+">")
			}
			for _, call := range s.Calls {
				got = append(got, fmt.Sprintf("%s>%s:%g", s.Name, call.To, call.Seen))
			}
		}
		for _, q := range top.Questions {
			questions = append(questions, q.Subject)
		}
		if strings.Join(got, " ") != c.want || strings.Join(questions, "; ") != c.question {
			t.Errorf("%s: got %q with the questions %q, want %s with %q", name, got, questions, c.want, c.question)
		}
	}
}

// A store behind a sidecar keeps the kind that the span of the application gives it.
func TestStoreBehindSidecar(t *testing.T) {
	top, problems := Decode(file(otelSpan("web", 1, 0, "CLIENT", "server.address=x1", "db.system=postgresql") +
		otelSpan("web.shop", 2, 1, "CLIENT", "istio.canonical_service=web")))
	if top == nil || top.Find("x1") == nil || top.Find("x1").Title != "PostgreSQL" {
		t.Errorf("got %+v, %v", top, problems)
	}
}
