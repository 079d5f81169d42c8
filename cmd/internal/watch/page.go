// Package watch is the page on which a model is written and its answer seen, and the server
// that lets it follow a file.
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

// A Block is something that the page adds to a model: a declaration, and a clause by which a
// service needs it. Names that are taken get a number.
type Block struct {
	Name     string   `json:"name"`
	About    string   `json:"about"`
	Names    []string `json:"names"`
	Declares string   `json:"declares"`
	Needs    string   `json:"needs"`
}

var blocks = []Block{
	{"Servers", "Two alike, of which one is enough", []string{"server", "servers"}, "component server { fails every 30d repair 30m }\npool servers { server x 2 }", "needs servers"},
	{"Database", "One, without which nothing works", []string{"db"}, "component db \"Database\" { fails every 120d repair 1h }", "needs db"},
	{"Database with replica", "Where the first fails the second takes over", []string{"pg", "database"},
		"component pg { fails every 120d repair 1h }\nstandby database { pg x 2 detect 30s switch 1m }", "needs database"},
	{"Load balancer", "Bought: known by what is promised of it", []string{"lb"}, "component lb \"Load balancer\" { availability 99.99% repair 10m }", "needs lb"},
	{"Payment provider", "Somebody else's service", []string{"payment"}, "component payment \"Payment provider\" { availability 99.95% repair 1h }", "needs payment"},
	{"Releases", "Some of them break something until they are taken back", []string{}, "", "deploys 2/w bad 5% detect 10m rollback 5m hits 25%"},
}

// Files returns those of the page by name, but for engine.js, which answers.
func Files() map[string][]byte {
	type example struct {
		Name string `json:"name"`
		Text string `json:"text"`
	}
	start := struct {
		Examples []example         `json:"examples"`
		Blocks   []Block           `json:"blocks"`
		Words    map[string]string `json:"words"` // of the language, with what they mean
	}{Blocks: blocks, Words: map[string]string{}}
	for _, word := range syntax.Words() {
		start.Words[word] = dsl.About(word)
	}
	all := map[string][]byte{}
	for _, dir := range []string{"page", "examples"} {
		list, _ := fs.ReadDir(files, dir) // they are embedded
		for _, f := range list {
			text, _ := files.ReadFile(path.Join(dir, f.Name()))
			if dir == "page" {
				all[f.Name()] = text
				continue
			}
			sys, _ := dsl.Load(f.Name(), text, dsl.Options{})
			start.Examples = append(start.Examples, example{sys.Title, string(text)})
		}
	}
	data, _ := json.Marshal(start)
	all["start.js"] = append([]byte("const start = "), data...)
	return all
}
