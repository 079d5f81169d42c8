package tfconfig

import (
	"bytes"
	"encoding/json"
	"errors"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/hashicorp/hcl/v2"

	"nines/model"
)

// A plan holds plain values, which do not say where they come from. This file recovers that information and records it
// as tokens (see token.go). For example, if an environment variable holds the endpoint of a database, the variable gets
// a token that refers to the database.

// A plan is the output of `terraform show -json` for a saved plan.
type plan struct {
	state                      // the file may be a state instead
	PlannedValues *stateValues `json:"planned_values"`
	Errored       bool         `json:"errored"`
	Complete      *bool        `json:"complete"` // nil before Terraform 1.8
	PriorState    struct {
		Values stateValues `json:"values"`
	} `json:"prior_state"`
	ResourceChanges []struct {
		Address string `json:"address"`
		Change  struct {
			AfterUnknown any `json:"after_unknown"`
		} `json:"change"`
	} `json:"resource_changes"`
	Variables map[string]struct {
		Value any `json:"value"`
	} `json:"variables"`
	Configuration struct {
		Providers map[string]struct {
			Expressions map[string]any `json:"expressions"`
		} `json:"provider_config"`
		Root *jsonModuleCode `json:"root_module"`
	} `json:"configuration"`
}

// stateValues holds the resources of a plan or of the state before it.
type stateValues struct {
	Root jsonModule `json:"root_module"`
}

// A jsonModule is the JSON form of the resources of one instance of a module.
type jsonModule struct {
	Address   string         `json:"address"`
	Resources []jsonResource `json:"resources"`
	Children  []jsonModule   `json:"child_modules"`
}

// A jsonResource is the JSON form of one instance of a resource.
type jsonResource struct {
	Mode    string         `json:"mode"`
	Type    string         `json:"type"`
	Name    string         `json:"name"`
	Index   any            `json:"index"`
	Deposed string         `json:"deposed_key"` // set for an instance that has been replaced, but not yet destroyed
	Values  map[string]any `json:"values"`
}

// jsonModuleCode is what a plan keeps of the source of a module. An expression is reduced to a constant or to a list of
// the names that it refers to.
type jsonModuleCode struct {
	Resources []struct {
		Address     string         `json:"address"`
		Provider    string         `json:"provider_config_key"`
		Expressions map[string]any `json:"expressions"`
	} `json:"resources"`
	Outputs map[string]struct {
		Expression any `json:"expression"`
	} `json:"outputs"`
	Calls map[string]*struct {
		Source      string          `json:"source"`
		Expressions map[string]any  `json:"expressions"`
		Module      *jsonModuleCode `json:"module"`
	} `json:"module_calls"`
}

// A planModule is one instance of a module in a plan, joined with its code and linked to the modules around it.
type planModule struct {
	address   string
	path      []Step
	remote    bool            // it is, or is part of, a module whose source is not a local path
	code      *jsonModuleCode // never nil
	inputs    map[string]any  // the expressions of its call, by the name of the variable
	parent    *planModule
	children  map[string][]*planModule // by the name of the call
	resources map[string][]*Resource   // by the address of the block in the module
}

// A planReader converts a plan to resources.
type planReader struct {
	*Config
	plan      plan
	file      string
	modules   []*planModule
	byAddress map[string]*planModule // by address
	seen      map[string]bool        // the addresses of the resources so far
	byValue   map[string][]Ref       // the attributes that identify a resource, by their values
	resolved  map[planName]string    // the results of resolve
}

// A planName is a name in an expression of a plan.
type planName struct {
	module *planModule
	name   string
	step   Step // the instance that the expression belongs to; set only if it uses count.index or each.key
}

// LoadPlan reads the JSON form of a plan or a state, and records which resources its values refer to. The name of the
// file is used only in diagnostics. Errors are reported in the Err of the result.
func LoadPlan(file string, text []byte) *Config {
	p := &planReader{
		Config:    newConfig(),
		file:      file,
		byAddress: map[string]*planModule{},
		seen:      map[string]bool{},
		byValue:   map[string][]Ref{},
		resolved:  map[planName]string{},
	}
	p.currentRange = hcl.Range{Filename: file}
	if !p.decode(text) {
		return p.Config
	}
	if p.plan.PlannedValues == nil {
		p.readState()
		return p.Config
	}
	p.IsPartial = p.plan.Complete != nil && !*p.plan.Complete
	p.addModule(p.plan.PlannedValues.Root, nil /* parent */, allResources)
	// The data sources that were read during the plan are only in the prior state.
	p.addModule(p.plan.PriorState.Values.Root, nil /* parent */, onlyDataSources)
	p.addTokens()
	return p.Config
}

// decode fills p.plan from JSON text. It records an error and returns false if the text is neither a plan nor a state.
func (p *planReader) decode(text []byte) bool {
	const help = "Create the file with `terraform plan -out tfplan && terraform show -json tfplan > plan.json`, " +
		"or with `terraform show -json > state.json`."
	err := json.Unmarshal(text, &p.plan)
	syntaxError, isSyntaxError := errors.AsType[*json.SyntaxError](err)
	isState := p.plan.Values != nil || p.plan.Version == stateVersion
	switch {
	case isSyntaxError:
		beforeError := text[:max(0, syntaxError.Offset-1)]
		p.currentRange.Start = hcl.Pos{Line: 1 + bytes.Count(beforeError, []byte("\n")), Column: 1}
		p.fail(codeInvalid, p.currentRange, help, "%s is not valid JSON, so it cannot be read as a plan or a state.", p.file)
	case p.plan.Errored:
		p.fail(codeInvalid, noRange, "Fix the error that `terraform plan` reports, and create the plan again.",
			"%s may lack resources, because planning failed: it has `errored: true`.", p.file)
	case p.plan.Lineage != "" && !isState:
		p.fail(codeInvalid, noRange, help, "%s is a state that is encrypted, or has a format that nines cannot read.", p.file)
	case err != nil || p.plan.PlannedValues == nil && !isState:
		p.fail(codeInvalid, noRange, help,
			"%s is not a Terraform plan or state: it has no valid `planned_values` or `values`.", p.file)
	}
	return p.Err == nil
}

// addTokens marks where the values of all resources come from, and sets the regions of their providers.
func (p *planReader) addTokens() {
	unknowns := map[string]any{} // by the address of a resource: which of its values are unknown
	for _, change := range p.plan.ResourceChanges {
		unknowns[change.Address] = change.Change.AfterUnknown
	}
	// Add the tokens in three passes: for known addresses, for references in expressions, and for the remaining
	// unknowns.
	for _, r := range p.planned {
		p.addOrigins(r, r.planned)
	}
	for _, m := range p.modules {
		for _, code := range m.code.Resources {
			for _, r := range m.resources[code.Address] {
				r.region = p.providerRegion(code.Provider)
				r.planned, _ = p.addReferences(m, r, r.planned, code.Expressions).(object)
			}
		}
	}
	for _, r := range p.planned {
		r.planned, _ = p.addUnknowns(r, r.planned, unknowns[addressOf(r)]).(object)
	}
}

// addressOf returns the address of an instance as a plan writes it.
func addressOf(r *Resource) string {
	last := r.Path[len(r.Path)-1]
	return strings.TrimSuffix(r.Block(), last.Name) + last.String()
}

// namePart matches one part of a dotted name, such as `app["web"]` or `web[0]`. It captures the name and the first
// index, if there is one.
var namePart = sync.OnceValue(func() *regexp.Regexp {
	const (
		name           = `([^.\[\]"]+)`      // no dots, brackets or quotes
		quoted         = `"(?:\\.|[^"\\])*"` // a string, which may have escapes
		firstIndex     = `(?:\[(\d+|` + quoted + `)\])?`
		furtherIndexes = `(?:\[[^\]]*\])*`
	)
	return regexp.MustCompile(name + firstIndex + furtherIndexes)
})

// stepsOf splits a name such as `module.app["web"].url` into its parts.
func stepsOf(name string) []Step {
	var steps []Step
	for _, match := range namePart().FindAllStringSubmatch(name, -1) {
		partName, index := match[1], match[2]
		step := Step{Name: partName, Repeated: index != ""}
		// The index is either a number or a quoted key, so at most one of these conversions succeeds.
		step.Index, _ = strconv.Atoi(index)
		step.Key, _ = strconv.Unquote(index)
		steps = append(steps, step)
	}
	return steps
}

// A resourceFilter says which resources addModule adds.
type resourceFilter int

// These are the filters.
const (
	allResources resourceFilter = iota
	onlyDataSources
)

// addModule adds the resources of a module and of its children to p.planned, and indexes their addresses and IDs. It
// skips resources that have been added before.
func (p *planReader) addModule(values jsonModule, parent *planModule, filter resourceFilter) {
	m := p.byAddress[values.Address]
	if m == nil {
		m = p.newModule(values.Address, parent)
	}
	for _, v := range values.Resources {
		step := Step{Name: v.Name, Repeated: v.Index != nil, Foreign: m.remote}
		step.Key, _ = v.Index.(string) // the index is a string for for_each, and a number for count
		if index, ok := v.Index.(float64); ok {
			step.Index = int(index)
		}
		r := &Resource{
			Type:   v.Type,
			Path:   append(slices.Clone(m.path), step),
			Pos:    model.Pos{File: p.file},
			config: p.Config,
		}
		if v.Mode == "data" {
			r.Type = "data." + v.Type
		}
		isFilteredOut := filter == onlyDataSources && v.Mode != "data"
		if isFilteredOut || v.Deposed != "" || p.seen[addressOf(r)] {
			continue
		}
		if !p.addInstances(1, p.currentRange) { // the plan exceeds a limit
			continue
		}
		p.seen[addressOf(r)] = true
		r.planned, _ = p.fromJSON(v.Values).(object)
		p.planned = append(p.planned, r)
		blockAddress := r.Type + "." + v.Name
		m.resources[blockAddress] = append(m.resources[blockAddress], r)
		p.indexValues(r)
	}
	for _, child := range values.Children {
		p.addModule(child, m, filter)
	}
}

// newModule creates and returns the module with an address, and registers it in p and in parent, which is nil for the
// root. Its code and inputs come from its call in the plan's configuration. The code is empty if the plan lacks it.
func (p *planReader) newModule(address string, parent *planModule) *planModule {
	m := &planModule{
		address:   address,
		code:      p.plan.Configuration.Root,
		parent:    parent,
		children:  map[string][]*planModule{},
		resources: map[string][]*Resource{},
	}
	if steps := stepsOf(address); parent != nil && len(steps) > 0 {
		step := steps[len(steps)-1]
		step.Foreign = parent.remote
		m.path = append(slices.Clone(parent.path), step)
		m.code = nil // replace the code of the root module
		if call := parent.code.Calls[step.Name]; call != nil {
			m.code = call.Module
			m.inputs = call.Expressions
			m.remote = parent.remote || !strings.HasPrefix(call.Source, ".")
		}
		parent.children[step.Name] = append(parent.children[step.Name], m)
	}
	if m.code == nil {
		m.code = &jsonModuleCode{}
	}
	p.modules = append(p.modules, m)
	p.byAddress[address] = m
	return m
}

// addressAttributes lists the attributes whose known values identify a resource when they appear in other values.
var addressAttributes = strings.Fields(`address arn configuration_endpoint_address connection_name default_hostname
	dns_name endpoint fqdn host hostname id invoke_arn primary_endpoint_address private_ip private_ip_address
	public_ip_address reader_endpoint reader_endpoint_address self_link uri url vault_uri`)

// wordPatterns match the parts of a text that may be an address: whole words, the starts of ARNs, and host names.
var wordPatterns = sync.OnceValue(func() []*regexp.Regexp {
	return []*regexp.Regexp{
		regexp.MustCompile(`[^\s",;=]+`),
		regexp.MustCompile(`arn:[\w:.-]+(?:/[\w.-]+)?`),
		regexp.MustCompile(`[\w.-]+`),
	}
})

// generatedID matches an ID that AWS has generated, such as "subnet-0a1b2c3d".
var generatedID = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`^[a-z]+-[0-9a-f]{8,}$`) })

// indexValues adds the known values of the attributes that identify r, such as its ARN, ID or endpoint, to p.byValue.
// That map finds a resource from such a value. It takes only values that contain ".", ":" or "/", or that look like
// an ID that AWS has generated.
func (p *planReader) indexValues(r *Resource) {
	for _, name := range addressAttributes {
		text, _ := r.planned[name].(string)
		// An ID that is a plain word, such as the name of a table, could appear anywhere by coincidence.
		if strings.ContainsAny(text, ".:/") || generatedID().MatchString(text) {
			p.byValue[text] = append(p.byValue[text], Ref{Resource: r, Attribute: name})
		}
	}
}

// addOrigins finds the ARNs, IDs and endpoints of other resources in value, a planned value of r. It returns value
// with an origin token after each. It changes lists and objects in place.
func (p *planReader) addOrigins(r *Resource, value any) any {
	switch v := value.(type) {
	case string:
		if !p.Spend(1 + len(v)/bytesPerStep) {
			return v
		}
		for _, pattern := range wordPatterns() {
			v = pattern.ReplaceAllStringFunc(v, func(word string) string { return word + p.originsOf(word, r) })
		}
		return v
	case []any:
		for i := range v {
			v[i] = p.addOrigins(r, v[i])
		}
	case object:
		for _, name := range slices.Sorted(maps.Keys(v)) {
			v[name] = p.addOrigins(r, v[name])
		}
	}
	return value
}

// originsOf returns an origin token for each resource other than self that a word identifies, such as by its ARN.
func (p *planReader) originsOf(word string, self *Resource) string {
	origins := ""
	for _, ref := range p.byValue[knownPart(word)] {
		if ref.Resource != self && p.Spend(1) {
			origins += p.originToken(ref)
		}
	}
	return origins
}

// addUnknowns returns value, a planned value of r, with an unknown token in each null that the plan marks as unknown.
// marks has the same shape as value, and is true in those places. Lists and objects are changed in place.
func (p *planReader) addUnknowns(r *Resource, value, marks any) any {
	switch m := marks.(type) {
	case bool:
		if m && value == nil {
			return p.unknownToken(Ref{Resource: r})
		}
	case []any:
		items, _ := value.([]any)
		for i := range min(len(items), len(m)) {
			items[i] = p.addUnknowns(r, items[i], m[i])
		}
	case map[string]any:
		if fields, ok := value.(object); ok {
			for _, name := range slices.Sorted(maps.Keys(m)) {
				fields[name] = p.addUnknowns(r, fields[name], m[name])
			}
		}
	}
	return value
}

// referencesOf returns the names that an expression refers to. The plan also lists each name's prefixes, which are
// dropped. It returns false if the argument is not an expression, but a block or a list of blocks.
func referencesOf(expression any) (names []string, isExpression bool) {
	fields, _ := expression.(map[string]any)
	_, isConstant := fields["constant_value"]
	list, hasReferences := fields["references"].([]any)
	previous := ""
	for _, item := range list {
		name, _ := item.(string)
		// A prefix follows its longer name, as in "aws_lb.door.arn", "aws_lb.door".
		isPrefix := strings.HasPrefix(previous, name+".") || strings.HasPrefix(previous, name+"[")
		if !isPrefix {
			names = append(names, name)
		}
		previous = name
	}
	return names, isConstant || hasReferences
}

// addReferences returns value, a planned value of r in the module m, with tokens added for the names that its
// expression refers to. The expression may also be a block or a list of blocks, with the same shape as the value.
func (p *planReader) addReferences(m *planModule, r *Resource, value, expression any) any {
	if names, ok := referencesOf(expression); ok {
		return p.withTokens(value, p.resolveAll(m, names, r.Path[len(r.Path)-1]))
	}
	switch e := expression.(type) {
	case map[string]any: // a block
		fields, ok := value.(object)
		if !ok && value != nil {
			return value
		}
		if fields == nil {
			fields = object{}
		}
		for _, name := range slices.Sorted(maps.Keys(e)) {
			fields[name] = p.addReferences(m, r, fields[name], e[name])
		}
		return fields
	case []any: // a list of blocks
		items, _ := value.([]any)
		for i, blockExpression := range e {
			at := matchingBlock(items, blockExpression, i)
			if at == len(items) {
				items = append(items, nil)
			}
			p.Spend(len(items))
			items[at] = p.addReferences(m, r, items[at], blockExpression)
		}
		return items
	}
	return value
}

// matchingBlock pairs a nested block of the configuration with its planned values. The block has the given expressions,
// and is at position in its list. The result is an index of values, or len(values) if there is no match.
//
// The plan sorts some lists of blocks, so matchingBlock matches by name first, and only then by position.
func matchingBlock(values []any, expressions any, position int) int {
	if i := slices.IndexFunc(values, func(block any) bool { return hasSameName(block, expressions) }); i >= 0 {
		return i
	}
	return min(position, len(values))
}

// hasSameName reports whether a block of values and a block of expressions have the same constant as their name.
func hasSameName(values, expressions any) bool {
	fields, _ := values.(object)
	block, _ := expressions.(map[string]any)
	expression, _ := block["name"].(map[string]any)
	name, ok := expression["constant_value"].(string)
	return ok && fields["name"] == name
}

// withTokens returns a planned value, marked with the names that its expression refers to. unknowns has the unknown
// tokens of those names. For example, take the expression aws_db_instance.db.address:
//
//   - If the plan does not know the address yet, value is nil. The result is the unknown token of the address.
//   - If the plan knows the address, the result is that string followed by an origin token for the database.
//
// A string that already has a token is left alone. That token is more precise: it identifies one instance, whereas a
// reference can cover all instances of a block. Lists and objects are changed in place.
func (p *planReader) withTokens(value any, unknowns string) any {
	origins := "" // an origin token for each of the unknowns that refers to a resource
	for _, token := range unknowns {
		if ref := p.refOf(token); ref.Resource != nil {
			origins += p.originToken(ref)
		}
	}
	switch v := value.(type) {
	case nil:
		if unknowns != "" {
			return unknowns
		}
	case string:
		// JSON text has many values, and the plan does not say which of them use the names.
		isJSON := strings.HasPrefix(v, "[") || strings.HasPrefix(v, "{")
		if !isJSON && !strings.ContainsFunc(v, isToken) {
			return v + origins
		}
	case []any:
		// The plan does not say which item uses the names. Choose the first missing item, or else the first item.
		if i := slices.Index(v, nil); i >= 0 && unknowns != "" {
			v[i] = unknowns
		} else if text, ok := firstOf(v).(string); ok && !strings.ContainsFunc(text, isToken) {
			v[0] = text + origins
		}
	case object:
		if origins != "" {
			v[moreKey] = origins // the plan does not say which field uses the names, so use the key for unknown fields
		}
	}
	return value
}

// firstOf returns the first item of a list, or nil if it is empty.
func firstOf(items []any) any {
	if len(items) == 0 {
		return nil
	}
	return items[0]
}

// resolveAll calls resolve for each name in an expression of the module m, and returns the distinct tokens as one
// string. It caches the result for each name.
//
// instance is the instance of the resource or module that the expression belongs to. The plan does not keep the index
// in aws_subnet.inner[count.index], but lists count.index as another name. If the instance is web[1], resolveAll then
// assumes that the expression means inner[1]. It treats each.key and each.value in the same way.
func (p *planReader) resolveAll(m *planModule, names []string, instance Step) string {
	variesByInstance := func(name string) bool { return name == "count.index" || strings.HasPrefix(name, "each.") }
	if !slices.ContainsFunc(names, variesByInstance) {
		instance = Step{} // the result is the same for all instances, so they share an entry of the cache
	}
	var tokens []any
	for _, name := range names {
		key := planName{module: m, name: name, step: instance}
		if _, done := p.resolved[key]; !done && p.Spend(1) {
			p.resolved[key] = "" // stops the recursion if the name leads back to itself
			p.resolved[key] = p.resolve(key)
		}
		tokens = append(tokens, p.resolved[key])
	}
	return p.tokensIn(tokens)
}

// resolve returns an unknown token for each resource attribute or local that the name n refers to. It follows the
// inputs and outputs of modules. It returns "" for a variable of the root module and for a name that it cannot find.
func (p *planReader) resolve(n planName) string {
	steps := stepsOf(n.name)
	// Make "data.TYPE" one step, so that every name has the form KIND.NAME.ATTRIBUTE.
	if len(steps) > 2 && steps[0].Name == "data" {
		steps = steps[1:]
		steps[0].Name = "data." + steps[0].Name
	}
	if len(steps) < 2 {
		return ""
	}
	kind := steps[0].Name // "local", "var", "module" or a resource type
	named := steps[1]     // the name, with any index or key
	attribute := ""
	if len(steps) > 2 {
		attribute = steps[2].Name
	}
	tokens := ""
	switch kind {
	case "local":
		return p.unknownToken(Ref{Name: "local." + named.Name})
	case "var":
		if len(n.module.path) > 0 { // not the root module, so look at what the caller passes
			names, _ := referencesOf(n.module.inputs[named.Name])
			call := n.module.path[len(n.module.path)-1]
			return p.resolveAll(n.module.parent, names, call)
		}
	case "module":
		pathOf := func(m *planModule) []Step { return m.path }
		for _, called := range selectInstances(n.module.children[named.Name], pathOf, named, n.step) {
			names, _ := referencesOf(called.code.Outputs[attribute].Expression)
			tokens += p.resolveAll(called, names, Step{})
		}
	default:
		pathOf := func(r *Resource) []Step { return r.Path }
		for _, r := range selectInstances(n.module.resources[kind+"."+named.Name], pathOf, named, n.step) {
			tokens += p.unknownToken(Ref{Resource: r, Attribute: attribute})
		}
	}
	return tokens
}

// selectInstances returns the instances of a resource or module that a reference can mean. pathOf returns the path of
// an instance.
//
// written is the step in the reference. If it has the index or key of an instance, as in web[0] or app["eu"], the
// result is that instance. Otherwise selectInstances tries the index or key of referrer, the instance that contains the
// reference. If neither matches, it returns all instances.
func selectInstances[T any](instances []T, pathOf func(T) []Step, written, referrer Step) []T {
	for _, wanted := range []Step{written, referrer} {
		for _, instance := range instances {
			path := pathOf(instance)
			last := path[len(path)-1]
			if wanted.Repeated && last.Key == wanted.Key && last.Index == wanted.Index {
				return []T{instance}
			}
		}
	}
	return instances
}

// providerRegion returns the region of a provider, if it is a constant or a variable of the root module.
func (p *planReader) providerRegion(key string) Value {
	region := Value{config: p.Config}
	expression := p.plan.Configuration.Providers[key].Expressions["region"]
	fields, _ := expression.(map[string]any)
	region.add(p.fromJSON(fields["constant_value"]))
	if names, _ := referencesOf(expression); len(names) == 1 {
		region.add(p.fromJSON(p.plan.Variables[strings.TrimPrefix(names[0], "var.")].Value))
	}
	return region
}
