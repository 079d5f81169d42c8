package terraform

import (
	"slices"
	"strings"

	"nines/cmd/internal/tfconfig"
)

// A node is a resource that can appear in the generated model. A path is the dotted name of an argument, such as
// "settings.tier". Config.Spend counts work against the limit of the import, and returns false if the import must stop.

// A graph gives the resources that each resource leads to.
type graph map[*tfconfig.Resource][]*tfconfig.Resource

// ofTypes returns the resources of the types in a list that is separated by spaces.
func (im *importer) ofTypes(types string) []*tfconfig.Resource {
	var list []*tfconfig.Resource
	for name := range strings.FieldsSeq(types) {
		list = append(list, im.resources[name]...)
	}
	return list
}

// referenced returns the distinct resources that r refers to in the arguments at the space-separated paths. Without
// paths, it returns r itself.
func referenced(r *tfconfig.Resource, paths string) []*tfconfig.Resource {
	if paths == "" {
		return []*tfconfig.Resource{r}
	}
	var list []*tfconfig.Resource
	seen := map[*tfconfig.Resource]bool{r: true, nil: true} // skip r itself, and references that are not to a resource
	for path := range strings.FieldsSeq(paths) {
		for _, ref := range r.Get(path).Refs() {
			if !seen[ref.Resource] {
				seen[ref.Resource] = true
				list = append(list, ref.Resource)
			}
		}
	}
	return list
}

// addLink adds the connections of a link to g. Each resource of the types l.types connects the resources that it refers
// to at the paths l.from with those at the paths l.to.
func (im *importer) addLink(g graph, l link) {
	for _, r := range im.ofTypes(l.types) {
		targets := referenced(r, l.to)
		for _, from := range referenced(r, l.from) {
			if im.config.Spend(len(targets)) {
				g[from] = append(g[from], targets...)
			}
		}
	}
}

// graphOf returns the connections between resources that one kind of link gives, for all cloud providers together.
// table selects that kind of link from a provider, such as the links along which requests are forwarded.
func (im *importer) graphOf(table func(*provider) []link) graph {
	g := graph{}
	for _, p := range providers() {
		for _, l := range table(p) {
			im.addLink(g, l)
		}
	}
	return g
}

// inverse returns g with its connections reversed. It keeps only those that start at one of the given resources.
func (g graph) inverse(resources []*tfconfig.Resource) graph {
	inverse := graph{}
	for _, from := range resources {
		for _, to := range g[from] {
			inverse[to] = append(inverse[to], from)
		}
	}
	return inverse
}

// nameOf returns the name that the files give a resource in the cloud, or "" if it is not known.
func nameOf(r *tfconfig.Resource) string {
	for _, path := range []string{"name", "bucket", "cluster_identifier", "secret_id"} {
		if name, known := r.Get(path).Text(); known {
			return name
		}
	}
	return ""
}

// referring returns the resources of the types that refer to n at a path. If none does, it returns those that repeat
// the name of n there, alone or after a slash. For example, resource_id = "service/shop/web" names the service "web".
func (n *node) referring(types, path string) []*tfconfig.Resource {
	list := n.referringTo(n.resource, types, path)
	name := nameOf(n.resource)
	if list != nil || name == "" {
		return list
	}
	isSameType := func(r *tfconfig.Resource) bool { return r.Type == n.resource.Type }
	for _, r := range n.ofTypes(types) {
		// A resource that refers to another resource of n's type belongs to that one, even if the name matches.
		endsInName := strings.HasSuffix("/"+r.Get(path).Spell(placeholder), "/"+name)
		if endsInName && !slices.ContainsFunc(referenced(r, path), isSameType) {
			list = append(list, r)
		}
	}
	return list
}

// referringTo returns the resources of the types that refer to r at a path. It caches them for all values of r at once.
func (im *importer) referringTo(r *tfconfig.Resource, types, path string) []*tfconfig.Resource {
	l := link{types: types, from: path} // without `to`, the link leads from r back to each resource that refers to it
	if im.referrers[l] == nil {
		im.referrers[l] = graph{}
		im.addLink(im.referrers[l], l)
	}
	return im.referrers[l][r]
}

// reach returns the distinct nodes that g leads to from the resources. The search stops at each resource that has a
// node. It ends early if the import exceeds its work limit.
func (im *importer) reach(g graph, from ...*tfconfig.Resource) []*node {
	var nodes []*node
	seen := map[*tfconfig.Resource]bool{}
	queue := slices.Clone(from)
	for i := 0; i < len(queue) && im.config.Spend(1); i++ {
		r := queue[i]
		if seen[r] {
			continue
		}
		seen[r] = true
		n := im.nodeOf[r]
		if n == nil {
			queue = append(queue, g[r]...)
			continue
		}
		const comparisonsPerStep = 100 // converts the search in nodes to steps of the work limit
		if !slices.Contains(nodes, n) && im.config.Spend(len(nodes)/comparisonsPerStep) {
			nodes = append(nodes, n)
		}
	}
	return nodes
}
