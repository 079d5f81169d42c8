// Package watch provides the web page of `nines watch`, on which a user edits a model and sees its results.
//
// [Files] returns the page's HTML, CSS and scripts. A [Server] serves them, sends the model file to the page whenever
// it changes, and saves the user's edits. The page posts each version of the text back, and package live evaluates it.
package watch

import (
	"embed"
	"encoding/json"
	"io/fs"
	"path"

	"nines/dsl"
	"nines/dsl/syntax"
)

//go:embed page examples
var files embed.FS

// A Block is a snippet that a button adds to the model.
type Block struct {
	Name     string   `json:"name"`
	About    string   `json:"about"`
	Names    []string `json:"names"`    // the declared names; the page appends a number to a name that is taken
	Declares string   `json:"declares"` // the declarations to add to the model
	Needs    string   `json:"needs"`    // the clause to add to a service
}

// blocks lists the page's buttons for adding to a model.
var blocks = []Block{
	{
		Name:     "Servers",
		About:    "Two identical servers, of which one is enough",
		Names:    []string{"server", "servers"},
		Declares: "component server { fails every 30d repair 30m }\npool servers { server x 2 }",
		Needs:    "needs servers",
	},
	{
		Name:     "Database",
		About:    "A single database as a hard dependency",
		Names:    []string{"db"},
		Declares: `component db "Database" { fails every 120d repair 1h }`,
		Needs:    "needs db",
	},
	{
		Name:     "Database with replica",
		About:    "A primary that fails over to a standby replica",
		Names:    []string{"pg", "database"},
		Declares: "component pg { fails every 120d repair 1h }\nstandby database { pg x 2 detect 30s switch 1m }",
		Needs:    "needs database",
	},
	{
		Name:     "Load balancer",
		About:    "A managed load balancer with a 99.99 % SLA",
		Names:    []string{"lb"},
		Declares: `component lb "Load balancer" { availability 99.99% repair 10m }`,
		Needs:    "needs lb",
	},
	{
		Name:     "Payment provider",
		About:    "A third-party service with a 99.95 % SLA",
		Names:    []string{"payment"},
		Declares: `component payment "Payment provider" { availability 99.95% repair 1h }`,
		Needs:    "needs payment",
	},
	{
		Name:  "Deploys",
		About: "Two deploys per week, of which 5 % fail some requests until they are rolled back",
		Names: []string{},
		Needs: "deploys 2/w bad 5% detect 10m rollback 5m hits 25%",
	},
}

// Files returns the embedded files of the page by name, and a generated start.js with the example models, the snippets
// for the buttons and the help for each keyword. The caller adds engine.js, which evaluates models.
func Files() map[string][]byte {
	all := map[string][]byte{}
	// Reading embedded files cannot fail.
	entries, _ := fs.ReadDir(files, "page")
	for _, f := range entries {
		all[f.Name()], _ = files.ReadFile(path.Join("page", f.Name()))
	}
	all["start.js"] = startScript()
	return all
}

// startScript returns the text of start.js. It defines the constant `start`, which holds data for the page's scripts.
func startScript() []byte {
	start := struct {
		Examples []example         `json:"examples"`
		Blocks   []Block           `json:"blocks"`
		Words    map[string]string `json:"words"` // each keyword with its explanation
	}{Examples: readExamples(), Blocks: blocks, Words: map[string]string{}}
	for _, word := range syntax.Words() {
		start.Words[word] = dsl.About(word)
	}
	data, _ := json.Marshal(start) // Strings can always be encoded.
	return append([]byte("const start = "), data...)
}

// An example is a model that the user can load from the page's menu.
type example struct {
	Name string `json:"name"`
	Text string `json:"text"`
}

// readExamples returns the embedded example models in the order of their file names. Each is named after its title.
func readExamples() []example {
	var examples []example
	// Reading embedded files cannot fail, and the examples are valid models.
	entries, _ := fs.ReadDir(files, "examples")
	for _, f := range entries {
		text, _ := files.ReadFile(path.Join("examples", f.Name()))
		sys, _ := dsl.Load(f.Name(), text, dsl.Options{})
		examples = append(examples, example{Name: sys.Title, Text: string(text)})
	}
	return examples
}
