package topology

import "testing"

// TestOptionalCallees checks whether an application and a proxy work without a callee, and whether that may send mail.
func TestOptionalCallees(t *testing.T) {
	for _, c := range []struct {
		callee           Service
		app, proxy, mail bool
	}{
		{callee: Service{Name: "cart"}},
		{callee: Service{Name: "flagd"}, app: true, proxy: true},
		{callee: Service{Name: "flags", Software: SoftwareOf("", "flagd")}, app: true, proxy: true},
		{callee: Service{Name: "feature-flags", Title: "PostgreSQL"}},
		{callee: Service{Name: "postfix"}, app: true, mail: true},
		{callee: Service{Name: "out", Title: amazonSES}, app: true, mail: true},
		{callee: Service{Name: "out", Host: "smtp.sendgrid.net:587"}, app: true, mail: true},
		{callee: Service{Name: "sendgrid.net"}, app: true, mail: true},
		{callee: Service{Name: "notsendgrid.net"}},
		{callee: Service{Name: "email-service"}, mail: true},
		{callee: Service{Name: "email-db"}},
		{callee: Service{Name: "email-login", Title: "Keycloak"}},
	} {
		app, proxy := Service{Name: "web"}, Service{Name: "traefik"}
		got := [3]bool{app.WorksWithout(&c.callee), proxy.WorksWithout(&c.callee), c.callee.MaySendMail()}
		if want := [3]bool{c.app, c.proxy, c.mail}; got != want {
			t.Errorf("%+v: got %v, want %v", c.callee, got, want)
		}
	}
}

func TestMarkOptionalCalls(t *testing.T) {
	for _, c := range []struct {
		call                        Call
		monitored, optional, defies bool
	}{
		{call: Call{To: "cart"}},
		{call: Call{To: "cart", Optional: true}, optional: true},
		{call: Call{To: "flagd"}, optional: true},
		{call: Call{To: "flagd"}, monitored: true},
		{call: Call{To: "flagd", Hits: 0.5}, defies: true},
		{call: Call{To: "out"}, optional: true, defies: true},
	} {
		top := Topology{
			Monitored: c.monitored,
			Services:  []Service{{Name: "web", Calls: []Call{c.call}}, {Name: "out", Title: amazonSES}},
		}
		top.MarkOptionalCalls()
		if got := top.Services[0].Calls[0]; got.Optional != c.optional || got.DefiesName != c.defies {
			t.Errorf("%+v: got %+v", c, got)
		}
	}
}
