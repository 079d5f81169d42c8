package terraform

import (
	"slices"
	"strings"

	"nines/cmd/internal/tfconfig"
	"nines/model/encoding/topology"
)

// This file finds dependencies in settings. A setting is a value that a program gets, such as an environment variable
// or a startup script. It is resolved once we can tell what it refers to, even if that is nothing.
//
// A node is a resource that can appear in the generated model. node.assume records a guess about it for a warning, in
// which "%s" is its name. The graph importer.forwards says where a request to each resource goes next.
//
// Config.Spend counts work against the limit of the import, and returns false if the import must stop.

// A call is a dependency of a node. It is on another node, or else on the host in To.
type call struct {
	topology.Call
	callee *node
}

// addCall records that n needs callee, and marks callee as called. A doubt that is not empty says why the call may not
// exist. A certain call replaces a doubtful one. A call to n itself is ignored.
func (n *node) addCall(callee *node, doubt string) {
	// Charge the search of n.calls below to the work limit of the import, at one step for ten comparisons.
	if callee == n || !n.config.Spend(len(n.calls)/10) {
		return
	}
	callee.called = true
	i := slices.IndexFunc(n.calls, func(c call) bool { return c.callee == callee })
	if i < 0 {
		n.calls = append(n.calls, call{Call: topology.Call{Doubt: doubt}, callee: callee})
	} else if doubt == "" {
		n.calls[i].Doubt = ""
	}
}

// findCalls finds the dependencies of all services in their settings, their sources of events and their permissions.
func (im *importer) findCalls() {
	consumed := im.graphOf(func(p *provider) []link { return p.consumers }) // by resource: its sources of events
	// Events for an alias or a URL of a Lambda function are consumed by the function itself.
	for _, r := range im.ofTypes("aws_lambda_alias aws_lambda_function_url") {
		for _, n := range im.reach(im.forwards, r) {
			consumed[n.resource] = append(consumed[n.resource], consumed[r]...)
		}
	}
	for _, n := range slices.Clone(im.nodes) { // a scan can add nodes
		if !n.runsCode() || n.leftOut != "" {
			continue
		}
		s := &scan{node: n, visited: map[*tfconfig.Resource]bool{}}
		for _, r := range n.members {
			s.readResource(r, "")
		}
		for _, queue := range im.reach(im.forwards, consumed[n.resource]...) {
			n.addCall(queue, "")
		}
		for _, callee := range im.reach(im.grants, im.grants[n.resource]...) {
			if callee.kind.role == hosted || callee.kind.role == store {
				n.addCall(callee, "only a permission suggests this dependency")
			}
		}
	}
	// A service without dependencies is plausible behind another service, but rarely at the top of a system. Warn
	// about it there.
	for _, n := range im.nodes {
		isDependency := func(c call) bool { return c.callee == nil || c.callee.kind.role != gateway }
		if n.runsCode() && !n.called && !n.hasUnresolved && !slices.ContainsFunc(n.calls, isDependency) {
			n.assume(nil, "%s calls nothing, as its settings show no address")
		}
	}
}

// A scan searches the settings of one node for its dependencies.
type scan struct {
	*node
	// visited has the resources that carry settings and have been read, with the result of readResource.
	visited  map[*tfconfig.Resource]bool
	inScript bool // the setting that is being read is a startup script
}

// scriptPaths lists the settings that are startup scripts.
var scriptPaths = strings.Fields("custom_data metadata_startup_script part.content user_data user_data_base64")

// readResource searches the settings of r, such as environment variables, for addresses, and adds them as dependencies
// of the scanned service. name is the setting that refers to r, or "". It reports whether any setting was resolved,
// which means that its destination is known or that it needs none. Each resource is read only once.
func (s *scan) readResource(r *tfconfig.Resource, name string) bool {
	if found, done := s.visited[r]; done {
		return found
	}
	s.visited[r] = false // ends a cycle
	found := false
	for path := range strings.FieldsSeq(kindOf(r.Type).settings) {
		values := []tfconfig.Value{r.Get(path)}
		if path == "container_definitions" {
			values = s.containerSettings(r.Get(path))
		}
		wasInScript := s.inScript
		s.inScript = wasInScript || slices.Contains(scriptPaths, path)
		for _, value := range values {
			found = s.read(name, value) || found
		}
		s.inScript = wasInScript
	}
	s.visited[r] = found
	return found
}

// containerSettings returns the environment, the secrets and the command of each container that an ECS task needs. For
// a definition that is unknown, it returns the definition itself and records an assumption.
func (s *scan) containerSettings(definitions tfconfig.Value) []tfconfig.Value {
	var settings []tfconfig.Value
	for _, container := range containersOf(definitions) {
		if !container.IsObject() {
			s.assume(container.Unknowns(), "%s has no further dependencies in its container definitions")
			settings = append(settings, container)
			continue
		}
		settings = append(settings, container.Get("environment"), container.Get("secrets"), container.Get("command"))
	}
	return settings
}

// read searches value for addresses, and adds them as dependencies of the scanned service. value is one setting with
// the given name, or a collection of settings. read reports whether any setting was resolved, which means that its
// destination is known or that it needs none.
func (s *scan) read(name string, value tfconfig.Value) bool {
	found := false
	for _, item := range value.Decoded().Items() {
		if item.IsObject() {
			found = s.readObject(item) || found
		} else {
			found = s.readText(name, item) || found
		}
	}
	return found
}

// readObject adds the addresses in an object as dependencies of the scanned service. The object is either one setting,
// as in { name = "DB_HOST", value = ... }, or a map of settings. It reports whether any setting was resolved, which
// means that its destination is known or that it needs none.
func (s *scan) readObject(object tfconfig.Value) bool {
	name, hasName := object.Get("name").Text()
	isOneSetting := hasName && hasValueField(object)
	found := false
	if !isOneSetting {
		for key, field := range object.Fields() {
			found = s.readSetting(key, field) || found
		}
		return found
	}
	for key, field := range object.Fields() {
		if key != "name" && key != "type" {
			found = s.read(name, field) || found
		}
	}
	if !found {
		s.reportUnresolved(name, object)
	}
	return found
}

// hasValueField reports whether an object has one of the fields that give the value of a named setting.
func hasValueField(setting tfconfig.Value) bool {
	for _, field := range []string{"value", "valueFrom", "value_from", "value_source"} {
		if setting.Get(field).IsSet() {
			return true
		}
	}
	return false
}

// readSetting adds the addresses in the named setting as dependencies of the scanned service. It reports whether the
// setting was resolved, which means that its destination is known or that it needs none. If an unresolved setting is
// named like an address, it records the assumption that the setting adds no dependency.
func (s *scan) readSetting(name string, value tfconfig.Value) bool {
	found := s.read(name, value)
	if !found && value.IsSet() {
		s.reportUnresolved(name, value)
	}
	return found
}

// reportUnresolved handles a setting whose destination is unknown. If the setting is named like an address, it records
// the assumption that the setting adds no dependency to the scanned service. Otherwise it does nothing.
func (s *scan) reportUnresolved(name string, value tfconfig.Value) {
	// With a dummy value, only the name of the setting decides the result. Ask means that it is used for requests.
	addresses := topology.Addresses(name, "any-host")
	if len(addresses) > 0 && addresses[0].For == topology.Ask && addresses[0].Certain && !isNotAddress(name) {
		s.ignoreSetting(name, value.Unknowns())
	}
}

// ignoreSetting records the assumption that the named setting, which holds an address, adds no dependency to the
// scanned service. causes are the unknown values that would decide that.
func (s *scan) ignoreSetting(name string, causes []tfconfig.Ref) {
	s.hasUnresolved = true
	s.assume(causes, "the setting "+strings.ReplaceAll(name, "%", "%%")+" adds no dependency to %s")
}

// These words classify the name of a setting or of an attribute.
var (
	// credentialWords end the name of a value that is about a dependency, but is not its address.
	credentialWords = strings.Fields("pass passwd password port pwd region user username")
	// sideWords mark a value that no request needs.
	sideWords = strings.Fields(`appinsights applicationinsights backup backups dlq kms log logs role security`)
	// addressWords end the name of an attribute that is the address of its resource.
	addressWords = strings.Fields("address endpoint endpoints fqdn host hostname uri url")
)

// isNotAddress reports whether the name of a setting shows that its value is not the address of a hard dependency.
func isNotAddress(name string) bool {
	words := topology.Words(name)
	if len(words) > 0 && slices.Contains(credentialWords, words[len(words)-1]) {
		return true
	}
	// With a dummy URL, only the name of the setting decides the result. Ask means that it is used for requests.
	addresses := topology.Addresses(name, "http://any-host")
	return len(addresses) == 0 || addresses[0].For != topology.Ask ||
		slices.ContainsFunc(words, func(word string) bool { return slices.Contains(sideWords, word) })
}

// readText adds dependencies to the scanned service for the resources and hosts that the text of the named setting
// refers to. It reports whether the setting was resolved, which means that its destination is known or that it needs
// none, as with a password.
func (s *scan) readText(name string, value tfconfig.Value) bool {
	if isNotAddress(name) {
		return true
	}
	text := value.Spell(placeholder) // the text, with a fixed word in place of each unknown part
	refs := value.Refs()
	// A text without references counts as resolved, unless it is an ARN or a reference to a secret.
	found := len(refs) == 0 && !strings.HasPrefix(text, "arn:") && !strings.HasPrefix(text, "@Microsoft.KeyVault")
	// First follow the references to resources, except those to credentials and the like.
	for _, ref := range refs {
		if ref.Resource != nil && !isNotAddress(ref.Attribute) && !strings.Contains(ref.Attribute, "master_user_secret") {
			found = s.follow(name, ref, map[*tfconfig.Resource]bool{}) || found
		}
	}
	// Then look for a resource whose name the text repeats.
	if store := s.storeNamed(name, value); store != nil {
		s.addCall(store, "")
	}
	if secret := s.secretNamed(name, value); secret != nil {
		found = s.follow(name, tfconfig.Ref{Resource: secret}, map[*tfconfig.Resource]bool{}) || found
	}
	// If a whole collection of settings is unknown, record an assumption. A value that a plan leaves to the provider
	// does not count, because the user did not set it.
	isProvidersChoice := len(refs) == 1 && refs[0].Resource != nil && refs[0].Attribute == ""
	isUnknownCollection := name == "" && len(refs) > 0 && value.Spell("") == "" // no name and no known text
	if !found && isUnknownCollection && !isProvidersChoice {
		s.hasUnresolved = true
		s.assume(value.Unknowns(), "the unknown settings of %s add no dependency")
	}
	// Finally, look for host names in the text.
	const bytesPerStep = 4
	if !s.config.Spend(len(text) / bytesPerStep) {
		return false
	}
	return s.readHosts(name, text, len(refs) > 0, found)
}

// readHosts adds the hosts in the text of the named setting as dependencies of the scanned service. hasRefs says
// whether the text is derived from references to other resources. found says whether the setting is already resolved.
// readHosts returns true if it was, or if a host was recognized.
func (s *scan) readHosts(name, text string, hasRefs, found bool) bool {
	isScript := strings.Contains(strings.TrimSpace(text), "\n") || name == ""
	for _, a := range topology.Addresses(name, text) {
		if a.For != topology.Ask { // the host is not used for requests
			continue
		}
		if resources := s.resolve(a.Host); resources != nil {
			s.callNodes(name, s.reach(s.forwards, resources...))
			found = true
			continue
		}
		// The files do not declare the host, so it counts only if it is fully known and certainly an address.
		if strings.Contains(a.Host, placeholder) || !a.Certain {
			continue
		}
		if isScript && topology.Managed(a.Host) == "" { // in a script, only the hosts of cloud services count
			continue
		}
		// The known name of a resource, as in `host = aws_db_instance.main.identifier`, is not an outside host.
		mayNameResource := hasRefs && (found || !strings.Contains(a.Host, "."))
		if !mayNameResource {
			s.callHost(name, a)
		}
		found = true
	}
	return found
}

// follow adds what ref, a Terraform reference in the named setting, leads to as a dependency of the scanned service.
// It reports whether ref leads to anything known. It adds a node for a dependency that has none yet, such as a
// database that is managed elsewhere. seen holds the resources that have already been followed.
func (s *scan) follow(name string, ref tfconfig.Ref, seen map[*tfconfig.Resource]bool) bool {
	r := ref.Resource
	if seen[r] || !s.config.Spend(1) {
		return false
	}
	seen[r] = true
	switch {
	case s.nodeOf[r] != nil:
		s.callNodes(name, []*node{s.nodeOf[r]})
		return true
	case kindOf(r.Type).settings != "":
		return s.readResource(r, name)
	case s.forwards[r] != nil:
		found := false
		for _, next := range s.forwards[r] {
			found = s.follow(name, tfconfig.Ref{Resource: next}, seen) || found
		}
		return found
	}
	// A data source for a product or a database stands for one that is managed elsewhere.
	if k := kindOf(strings.TrimPrefix(r.Type, "data.")); k.role == hosted || k.role == store {
		if k.role == store { // its redundancy is unknown, so model it by an SLA, like a hosted product
			k = kind{role: hosted, title: k.title, noun: k.noun}
		}
		n := s.newNode(r, k)
		if k.figure == "" { // the catalog has no SLA for it
			n.assume(nil, "%s has a typical SLA, because it is managed elsewhere")
		}
		s.addCall(n, "")
		return true
	}
	// A resource of a type that the tables lack is a dependency if the setting holds its address.
	words := topology.Words(ref.Attribute)
	isAddress := len(words) > 0 && slices.Contains(addressWords, words[len(words)-1])
	canBeCalled := !strings.HasPrefix(r.Type, "data.") && !slices.Contains(neverCalled, r.Type)
	if isAddress && canBeCalled && !isOwnAddress(name) {
		n := s.newNode(r, kind{role: hosted, title: r.Type, noun: "external"})
		if r.Type == tfconfig.UnreadModule {
			n.Title = ""
			n.assume(nil, "%s has a typical SLA, because its module was not read")
		} else {
			n.assume(nil, "%s has a typical SLA, because nines does not know the type "+r.Type)
		}
		s.addCall(n, "")
		return true
	}
	return false
}

// neverCalled lists the types of resources that have an address, but that no request needs.
var neverCalled = strings.Fields("aws_ecr_repository aws_prometheus_workspace azurerm_container_registry")

// isOwnAddress reports whether the name of a setting suggests that it holds the address of the program itself.
func isOwnAddress(name string) bool {
	// With a dummy URL, only the name of the setting decides whether the address is certainly a dependency.
	addresses := topology.Addresses(name, "http://any-host")
	return len(addresses) > 0 && !addresses[0].Certain
}

// callNodes adds calls for the named setting, which holds the address of the nodes. The address of a gateway stands for
// the services behind it.
//
// If the address leads to several services, the calls are doubtful. If the setting is named after some of them, as
// CART_URL is after "cart", only those are called. In any other case, an address that leads to the caller itself is its
// own URL, and adds no call.
func (s *scan) callNodes(name string, nodes []*node) {
	targets := s.behind(nodes)
	words := topology.Words(name)
	var named []*node // the other targets that the setting is named after
	for _, target := range targets {
		isNamed := func(word string) bool { return slices.Contains(words, word) }
		if target != s.node && slices.ContainsFunc(topology.Words(target.shortName()), isNamed) {
			named = append(named, target)
		}
	}
	doubt := ""
	if len(targets) > 1 {
		doubt = "the address in " + name + " leads to several services"
	}
	if len(named) > 0 && len(targets) > 1 {
		targets = named
	} else if slices.Contains(targets, s.node) {
		return
	}
	for _, target := range targets {
		if s.inScript && target.kind.noun == "bucket" { // most scripts only download their program from it
			s.addCall(target, "only a startup script suggests this dependency")
			continue
		}
		if target.kind.role == cluster || target.routesTo(s.node) { // the caller does not need the router in front of it
			continue
		}
		// Even a setting that is named like the caller's own address cannot mean that if it leads to data.
		isData := target.kind.role == store || target.kind.role == hosted
		if isData || !isOwnAddress(name) {
			s.addCall(target, doubt)
		}
	}
}

// routesTo reports whether n is a router in front of another node.
func (n *node) routesTo(other *node) bool {
	return slices.ContainsFunc(n.routes, func(r route) bool { return slices.Contains(r.targets, other) })
}

// callHost adds a call to a host that the files do not declare. A data store becomes a part with a typical SLA. A name
// without a dot is never printed, because it could be a secret that only looks like a host.
func (s *scan) callHost(name string, a topology.Address) {
	if !strings.Contains(a.Host, ".") {
		s.ignoreSetting(name, []tfconfig.Ref{{Name: "its host"}})
		return
	}
	if software := a.Software(); software != "" {
		s.addCall(s.outsideStore(a.Host, software), "")
		return
	}
	if slices.ContainsFunc(s.calls, func(c call) bool { return c.To == a.Host }) {
		return
	}
	if !s.config.Spend(len(s.calls) / 10) { // the work of the search above
		return
	}
	c := topology.Call{To: a.Host, Source: name}
	if s.hasSingleNAT() {
		c.Doubt = "the only NAT gateway is in one zone, so calls to the outside fail with that zone"
	}
	s.calls = append(s.calls, call{Call: c})
}

// outsideStore adds and returns a node for a data store that the files only give the host name of. Later uses of the
// host resolve to that node.
func (im *importer) outsideStore(host, software string) *node {
	name, _, _ := strings.Cut(host, ".")
	r := im.config.Outside(name)
	n := im.newNode(r, kind{role: hosted, title: software, noun: "external"})
	n.Remark = host + " is not in the Terraform files"
	im.hosts[host] = n.members
	return n
}

// hasSingleNAT reports whether the region of n has exactly one NAT gateway.
func (n *node) hasSingleNAT() bool {
	count := 0
	for _, r := range n.ofTypes("aws_nat_gateway") {
		if n.config.Spend(1) && regionOf(r) == n.Region {
			count++
		}
	}
	return count == 1
}
