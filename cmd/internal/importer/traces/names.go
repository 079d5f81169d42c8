package traces

import (
	"cmp"
	"net"
	"net/netip"
	"net/url"
	"path"
	"slices"
	"strings"

	"nines/model"
)

// This file decides which names and addresses in the data refer to the same service.

// identity joins the name of a service and its namespace with a NUL byte. It returns just the name if either is "".
// The client and the server of each call are such identities until resolveNames has run.
func identity(name, namespace string) string {
	if name == "" || namespace == "" {
		return name
	}
	return name + "\x00" + namespace
}

// splitIdentity is the inverse of identity.
func splitIdentity(id string) (name, namespace string) {
	name, namespace, _ = strings.Cut(id, "\x00")
	return name, namespace
}

// hostOf returns an address without its port.
func hostOf(address string) string {
	if host, _, err := net.SplitHostPort(address); err == nil {
		return host
	}
	return address
}

// foldHost returns the form that all spellings of a host share.
func foldHost(host string) string { return strings.ToLower(strings.TrimSuffix(host, ".")) }

// hasPublicDomain reports whether a host ends like most public ones, in two or three letters. The names of namespaces and
// private domains, such as "default" or "internal", are mostly longer.
func hasPublicDomain(host string) bool {
	ending := path.Ext(foldHost(host))
	return (len(ending) == len(".io") || len(ending) == len(".com")) && !isIPOrLocalhost(host) && !hasClusterDomain(host)
}

// hasClusterDomain reports whether a host is the full name of a Kubernetes Service or of one of its pods.
func hasClusterDomain(host string) bool { return strings.Contains(host+".", ".svc.") }

// hostInURL returns the host of a URL, or "" if it has none. The other parts may be secret. If the URL is malformed or
// its host may be secret too, it returns an address that identifies no service, so that the call is reported as ignored.
func hostInURL(text string) string {
	u, err := url.Parse(text)
	if err != nil || mayBeCredential(u) {
		return netip.IPv4Unspecified().String()
	}
	return foldHost(u.Hostname())
}

// mayBeCredential reports whether the host of u may be a piece of a credential that has an unescaped "/", "?" or "#", as
// in "https://to/ken@example.com". A dot proves nothing, because tokens and user names have dots too.
func mayBeCredential(u *url.URL) bool {
	rest := u.EscapedPath() + u.EscapedFragment()
	if u.Path == "" || u.User != nil { // After a path, a query often has an email address.
		rest += u.RawQuery
	}
	if u.Host == "" || !strings.Contains(rest, "@") {
		return false
	}
	host := u.Hostname()
	startsSegment := strings.Count(rest, "@") == strings.Count(rest, "/@") // as in "/@scope/package"
	isUsual := slices.Contains([]string{".com", ".net", ".org", ".io"}, path.Ext(foldHost(host))) || hasClusterDomain(host)
	return u.User != nil || !isUsual && !(startsSegment && hasPublicDomain(host))
}

// isIPOrLocalhost reports whether an address is an IP address or localhost, which does not show what runs there.
func isIPOrLocalhost(address string) bool {
	host := hostOf(address)
	_, err := netip.ParseAddr(strings.Trim(host, "[]"))
	return err == nil || host == "localhost"
}

// A directory lists the services that report data themselves: for each name, the set of its namespaces.
type directory map[string]map[string]bool

// add records the name and the namespace, if any, of the service with the given identity.
func (d directory) add(id string) {
	name, namespace := splitIdentity(id)
	if d[name] == nil {
		d[name] = map[string]bool{}
	}
	if namespace != "" {
		d[name][namespace] = true
	}
}

// nameOf returns the name in the model for the service with the given identity. That is the plain name, such as
// "cart", unless d lists the name in several namespaces. Then the service's namespace, if it has one, is added:
// "cart-shop".
func (d directory) nameOf(id string) string {
	name, namespace := splitIdentity(id)
	if namespace != "" && len(d[name]) > 1 {
		return name + "-" + namespace
	}
	return name
}

// serviceAt returns the identity of the service in d that server refers to, or "" if d has no such service. Both
// arguments are identities. In place of a name, server has an address such as "cart:80" or "cart.shop.svc".
func (d directory) serviceAt(server, client string) string {
	address, namespace := splitIdentity(server)
	_, clientNamespace := splitIdentity(client)
	host := hostOf(address)
	if d[host] != nil {
		// A bare name refers to the client's own namespace, if the service exists there.
		if namespace == "" && d[host][clientNamespace] {
			namespace = clientNamespace
		}
		return identity(host, namespace)
	}
	return d.serviceAtClusterHost(host, clientNamespace)
}

// serviceAtClusterHost returns the identity of the service in d that a Kubernetes host name refers to, or "" if there
// is none. The host has the form "service.namespace", or "[pod.]service.namespace.svc" with an optional cluster domain.
func (d directory) serviceAtClusterHost(host, clientNamespace string) string {
	local, _, hasSvcSuffix := strings.Cut(host+".", ".svc.") // the added dot also finds ".svc" at the end
	labels := strings.Split(strings.TrimSuffix(local, "."), ".")
	isClusterHost := len(labels) == 2 || (len(labels) > 2 && hasSvcSuffix)
	if !isClusterHost {
		return ""
	}
	name, namespace := labels[len(labels)-2], labels[len(labels)-1]
	namespaces, known := d[name]
	isUnambiguous := known && len(namespaces) < 2
	// A host with two labels, such as "stripe.com", may be on the internet and only share its name with a service.
	looksInternal := hasSvcSuffix || namespace == clientNamespace
	switch {
	case d[name+"."+namespace] != nil: // some service meshes report "cart.shop" as the name of the service
		return name + "." + namespace
	case namespaces[namespace]: // "cart" is known in the namespace "shop"
		return identity(name, namespace)
	case isUnambiguous && looksInternal: // it is not known in "shop", but there is only one "cart"
		return name
	}
	return ""
}

// resolveNames gives the clients and servers their final names, and adds up the calls that then connect the same pair.
// A server that is known only by its address becomes the service at that address. Calls to other IP addresses are
// dropped, with a note at the given position.
func (r *decoder) resolveNames(at model.Pos) {
	for _, c := range r.calls {
		c.client = r.serviceOfClient(c.client)
	}
	services := r.tracedServices()
	requests := map[string]requestSet{}
	for id, set := range r.requests {
		name := services.nameOf(r.serviceOfClient(id))
		r.serviceNames[id] = name
		requests[name] = set.withAll(requests[name])
	}
	r.requests = requests

	// Start a new list of calls, and add the old ones to it under their final names.
	calls := r.calls
	r.calls = nil
	clear(r.callsByPair)
	dropped := 0.0
	for _, c := range calls {
		mayBeServiceAddress := !c.serverTraced && !c.toStore
		// Service graphs call a client without traces "user". Keep its server unresolved. Resolving marks the server
		// as traced, and a "user" that calls a traced server is later taken for a real service with that name.
		fromUntracedUser := c.client == untracedUser
		if mayBeServiceAddress && !fromUntracedUser {
			if service := services.serviceAt(c.server, c.client); service != "" {
				c.server = service
				c.serverTraced = true
			}
		}
		if !c.serverTraced && isIPOrLocalhost(c.server) {
			dropped += c.requests()
			continue
		}
		sum := r.callBetween(c.at, services.nameOf(c.client), services.nameOf(c.server))
		c.resolved = sum
		sum.direct = sum.direct || c.direct
		sum.serverTraced = sum.serverTraced || c.serverTraced
		sum.storeTitle = cmp.Or(sum.storeTitle, c.storeTitle)
		sum.byClient.add(c.byClient)
		sum.byServer.add(c.byServer)
		sum.madeBy = c.madeBy.withAll(sum.madeBy)
		sum.detached += c.detached
		sum.probes += c.probes
	}
	dropped += float64(r.ambiguousCalls) // calls to an address that several services share
	switch {
	case len(r.calls) == 0 && dropped > 0:
		r.errorf(at, peerNameHelp, "No calls were found, except to addresses that do not identify a service.")
	case dropped > 0:
		r.Report(model.Note, "N233", at, peerNameHelp,
			"Dependencies may be missing: calls to addresses that do not identify a service were ignored "+
				"(%.0f in all).", dropped)
	}
}

// serviceOfClient returns the identity of a client. In data from Istio, a client is a workload, which counts as its
// Service or else as its application.
func (r *decoder) serviceOfClient(client string) string {
	return cmp.Or(r.serviceOfWorkload[client], r.callerNames[client], client)
}

// tracedServices returns the directory of the services that report data themselves. These are all clients, the traced
// servers, and the services that have spans.
func (r *decoder) tracedServices() directory {
	services := directory{}
	for _, c := range r.calls {
		services.add(c.client)
		if c.serverTraced {
			services.add(c.server)
		}
	}
	for _, name := range r.spans.names {
		if r.spans.hasSpans[name] {
			services.add(name)
		}
	}
	return services
}
