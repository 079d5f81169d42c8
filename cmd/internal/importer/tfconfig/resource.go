package tfconfig

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	"nines/model"
)

// UnreadModule is the type of a Resource that stands for a module whose source is not available. Its arguments are
// the module's inputs, and its attributes are the module's outputs.
const UnreadModule = "module"

// A Resource is one instance of a resource or a data source.
type Resource struct {
	Type string // such as "aws_lb" or "data.aws_subnet"
	Path []Step // the module calls that lead to it, and then the resource itself
	Pos  model.Pos

	// Doubts lists the unknown values that decide whether this instance exists, or how many there are. It is empty
	// if that is certain.
	Doubts []Ref

	config  *Config
	scope   scope                // has the bindings count and each
	block   *block               // nil in a plan
	values  map[string]*memoized // the arguments, by name
	planned object               // the values of a resource of a plan
	region  Value                // the region of its provider in a plan
}

// A Step is a module call or a resource in the path of an instance.
type Step struct {
	Name     string
	Key      string // the key of for_each, or ""
	Index    int    // the position among the instances of the block, from 0
	Repeated bool   // the block has count or for_each
	Foreign  bool   // the name was chosen by the authors of a downloaded module
}

// String returns the step as it appears in an address, such as `site["north"]`.
func (s Step) String() string {
	switch {
	case s.Key != "":
		return s.Name + "[" + strconv.Quote(s.Key) + "]"
	case s.Repeated:
		return s.Name + "[" + strconv.Itoa(s.Index) + "]"
	}
	return s.Name
}

// Block returns the address of the block that declares r, such as "module.app.aws_instance.web". All instances of the
// block in one instance of a module have the same address.
func (r *Resource) Block() string {
	var address strings.Builder
	last := len(r.Path) - 1
	for _, step := range r.Path[:last] {
		address.WriteString("module." + step.String() + ".")
	}
	return address.String() + r.Type + "." + r.Path[last].Name
}

// Get returns the configured values at a dotted path of arguments, such as "settings.tier". See Value.Get.
func (r *Resource) Get(path string) Value { return r.Arguments().Get(path) }

// Arguments returns r as a value whose Get reads the arguments of r.
func (r *Resource) Arguments() Value { return Value{config: r.config, items: []any{r}} }

// ProviderRegion returns the argument `region` of the provider that manages r, or an empty Value if it has none. That
// provider is the one in r's argument `provider`, or else the one that its type begins with, such as "aws".
func (r *Resource) ProviderRegion() Value {
	region := Value{config: r.config, items: r.region.items}
	if r.block != nil {
		provider := literalText(r.block.attributes["provider"])
		if provider == "" {
			provider, _, _ = strings.Cut(strings.TrimPrefix(r.Type, "data."), "_")
		}
		region.add(r.scope.module.providerRegion(provider))
	}
	return region
}

// argument returns the value of an attribute or of the nested blocks with a name, or nil if it is not configured.
func (r *Resource) argument(name string) any {
	if r.block == nil {
		return r.planned[name]
	}
	if r.values == nil {
		r.values = map[string]*memoized{}
	}
	return remember(r.values, name, func() any { return r.scope.evaluateArgument(r.block, name) })
}

// identifiers lists the arguments that name a resource, so that other resources can use them to refer to it.
var identifiers = strings.Fields(`broker_name bucket cluster_id cluster_identifier cluster_name dataset_id domain_name
	family function_name identifier name private_ip replication_group_id secret_id`)

// attribute returns the value of an expression such as aws_s3_bucket.logs.bucket. That is normally the configured
// value. If the attribute is not configured, only the cloud knows it, and the result is an unknown value.
//
// A value that names r, such as the name of a bucket, gets a marker at its end that refers back to r. That marker is
// an origin token (see token.go).
func (r *Resource) attribute(name string) any {
	c := r.config
	if value := r.builtInAttribute(name); value != nil {
		return value
	}
	value := r.argument(name)
	if value == nil || r.Type == UnreadModule {
		return c.unknownToken(Ref{Resource: r, Attribute: name})
	}
	if r.block != nil && r.block.attributes[name] == nil {
		return r.withComputedFields(name, value)
	}
	if text, ok := value.(string); ok && slices.Contains(identifiers, name) {
		// Drop earlier origins. A queue that is named after a bucket should refer to the queue, not to the bucket.
		return withoutOrigins(text) + c.originToken(Ref{Resource: r, Attribute: name})
	}
	return value
}

// withComputedFields returns a copy of the nested blocks of r with a name. Each gets a placeholder for the fields that
// only the cloud knows, such as the addresses in the block `networks`.
func (r *Resource) withComputedFields(name string, blocks any) any {
	items, _ := itemsOf(blocks)
	items = slices.Clone(items)
	for i, item := range items {
		if fields, ok := item.(object); ok && r.config.Spend(len(fields)) {
			fields = maps.Clone(fields)
			fields[moreKey] = moreItems(r.config.unknownToken(Ref{Resource: r, Attribute: name}))
			items[i] = fields
		}
	}
	return items
}

// builtInAttribute returns the attributes of the few data sources that can be answered without the cloud: three made-up
// names for the availability zones, the provider's region, and a rendered template_file. It returns nil for all others.
func (r *Resource) builtInAttribute(name string) any {
	switch r.Type + "." + name {
	case "data.aws_availability_zones.names", "data.aws_availability_zones.zone_ids", "data.google_compute_zones.names":
		return []any{"zone-a", "zone-b", "zone-c"}
	case "data.aws_region.name", "data.aws_region.region", "data.aws_region.id":
		return r.ProviderRegion().first()
	case "data.template_file.rendered":
		// orUnknown turns a template that fails into an unknown value.
		return r.config.orUnknown(r.scope.renderTemplate(r.argument("template"), r.argument("vars")))
	}
	return nil
}

// Outside returns a resource without arguments, which stands for something that the configuration does not declare.
func (c *Config) Outside(name string) *Resource {
	return &Resource{Path: []Step{{Name: name}}, config: c}
}
