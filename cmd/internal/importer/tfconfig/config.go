// Package tfconfig reads the resources of a Terraform configuration ([Load]) or of a plan or a state ([LoadPlan]).
// It runs no program and fetches nothing, and it does not know what the resources mean.
//
// Package hclsyntax parses the files, but the expressions are evaluated here. HCL's own evaluator needs the schema of
// every resource, which only the providers have, and it cannot limit its work. The evaluation is lazy: an argument is
// evaluated when somebody asks for it.
//
// A value that only the cloud knows, such as the address of a database, is represented by a token. A token is a
// private-use Unicode character in a string. See token.go.
package tfconfig

import (
	"fmt"
	"io/fs"

	"github.com/hashicorp/hcl/v2"

	"nines/model"
)

// These are the limits of an import. A configuration that exceeds one is refused.
const (
	MaxInstances = 10_000    // instances of resources and modules, after count and for_each
	MaxSteps     = 5_000_000 // evaluated expressions and visited values
	MaxFileSize  = 4 << 20   // bytes in a file of a configuration
	maxDepth     = 500       // levels of brackets, and of values or expressions that contain each other
	maxModules   = 30        // levels of modules that call each other
	bytesPerStep = 16        // handling this much text counts as one step
)

// These are the codes of the errors.
const (
	codeInvalid  = "E144"
	codeTooLarge = "E145"
)

// A Config is a configuration or a plan. It is not safe for concurrent use.
type Config struct {
	// Err is the first error. Evaluation is lazy, so check it after the last value has been read. Values are
	// meaningless once it is set.
	Err *model.Diagnostic
	// VarFiles lists the files that gave values to variables, in the order in which they were applied.
	VarFiles []string
	// IsState is true for a state. Any of its values may be a secret, so none may be shown.
	IsState bool
	// IsPartial is true for a plan that leaves some changes for later, and so may lack resources.
	IsPartial bool

	source        Source
	root          *module            // nil for a plan
	planned       []*Resource        // the resources of a plan
	folders       map[string]*folder // the parsed modules, by path
	installed     map[string]string  // the folders that `terraform init` downloaded, by the key of the module call
	rootVariables map[string]any     // the values of the root module's variables, from files and flags
	hasFileInput  bool               // one of the inputs is a variable file

	refs   []Ref       // the meaning of each token
	tokens map[Ref]int // the inverse of refs

	steps        int       // the work so far, limited by MaxSteps
	instances    int       // the instances so far, limited by MaxInstances
	depth        int       // the current nesting of expressions, limited by maxDepth
	currentRange hcl.Range // the expression or block that is being evaluated, for the error about a limit
}

// A Source says where to find a configuration.
type Source struct {
	FS   fs.FS                    // all files that the configuration may read
	Root string                   // the folder of the root module in FS
	Name func(path string) string // converts a path in FS to the name that diagnostics show
}

// newConfig returns an empty configuration.
func newConfig() *Config {
	return &Config{
		folders:       map[string]*folder{},
		rootVariables: map[string]any{},
		refs:          []Ref{{}}, // Token 0 is unknownValue, which has the zero Ref.
		tokens:        map[Ref]int{{}: 0},
	}
}

// Load reads the root module of a configuration. The inputs give values to its variables, and later inputs win. Errors
// are reported in the Err of the result.
func Load(source Source, inputs []Input) *Config {
	c := newConfig()
	c.source = source
	c.root = &module{config: c, folder: c.readFolder(source.Root, noRange)}
	c.readInstalled()
	c.readInputs(inputs)
	return c
}

// Resources returns the instances of the resources and data sources whose type is wanted, in file order. The type of a
// data source begins with "data.". A module whose source is not available is a resource of the type UnreadModule.
func (c *Config) Resources(wanted func(resourceType string) bool) []*Resource {
	if c.root != nil {
		return c.root.resources(wanted)
	}
	var list []*Resource
	for _, r := range c.planned {
		if wanted(r.Type) {
			list = append(list, r)
		}
	}
	return list
}

// fail records an error, unless there already is one.
func (c *Config) fail(code string, at hcl.Range, help, format string, args ...any) {
	if c.Err == nil {
		c.Err = &model.Diagnostic{Code: code, Pos: position(at), Summary: fmt.Sprintf(format, args...), Help: help}
	}
}

// position converts a range in a file to the position of a diagnostic.
func position(r hcl.Range) model.Pos {
	return model.Pos{
		File:      r.Filename,
		Line:      r.Start.Line,
		Column:    r.Start.Column,
		EndLine:   r.End.Line,
		EndColumn: r.End.Column,
	}
}

// tooLargeHelp is the help for a configuration that exceeds a limit.
const tooLargeHelp = "Import a smaller root module, or use variables to switch parts of this one off."

// Spend adds steps to the work done in evaluating the configuration, and records an error if the total exceeds
// MaxSteps. It returns false if the evaluation must stop, for this or any other error.
func (c *Config) Spend(steps int) bool {
	c.steps += min(steps, MaxSteps+1) // the cap prevents an overflow
	if c.steps > MaxSteps {
		c.fail(codeTooLarge, c.currentRange, tooLargeHelp,
			"The configuration is too large: evaluating it takes more than %d million steps.", MaxSteps/1_000_000)
	}
	return c.Err == nil
}

// addInstances counts n new instances of the block at a position, and records an error if the total exceeds
// MaxInstances. It returns false if the evaluation must stop, for this or any other error.
func (c *Config) addInstances(n int, at hcl.Range) bool {
	c.instances += min(n, MaxInstances+1)
	if c.instances > MaxInstances {
		c.fail(codeTooLarge, at, tooLargeHelp,
			"The configuration is too large: it expands to more than %d resources and modules.", MaxInstances)
	}
	return c.Err == nil
}

// noRange is the position of an error that belongs to no place in a file.
var noRange hcl.Range

// noFileName is the file name for parsing a text that has none, such as a template or the value of a flag.
const noFileName = ""
