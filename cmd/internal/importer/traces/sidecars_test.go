package traces

import "testing"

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
