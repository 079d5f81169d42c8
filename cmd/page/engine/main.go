//go:build js && wasm

// Command engine is nines as part of a web page: it adds the function `nines`, which takes the
// text of a model and gives the JSON of its live.Answer, or with the name of a target that of its live.Plan.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"runtime/debug"
	"syscall/js"

	"nines/cmd/internal/live"
	"nines/dsl"
)

func main() {
	debug.SetGCPercent(400) // most models are small
	alone := func(string, string) (dsl.File, error) { return dsl.File{}, errors.New("the page knows no other files") }
	js.Global().Set("nines", js.FuncOf(func(_ js.Value, args []js.Value) any {
		var found any
		if model := []byte(args[0].String()); len(args) > 1 {
			found = live.PlanOf(context.Background(), "model", model, args[1].String(), alone)
		} else {
			found = live.Of(context.Background(), "model", model, alone)
		}
		text, err := json.Marshal(found)
		if err != nil {
			panic(err)
		}
		return string(text)
	}))
	select {}
}
