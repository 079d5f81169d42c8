//go:build js && wasm

// Command engine evaluates models inside a web page. It defines the JavaScript function nines(kind, text, service),
// which returns the result of live.Of, live.Complete or live.PlanOf as JSON.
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
	js.Global().Set("nines", js.FuncOf(func(_ js.Value, args []js.Value) any {
		request := live.Request{File: "model", Text: []byte(args[1].String()), Service: args[2].String(), Open: noFiles}
		var found any
		switch args[0].String() {
		case "plan":
			found = live.PlanOf(context.Background(), request)
		case "complete":
			found = live.Complete(context.Background(), request)
		default:
			found = live.Of(context.Background(), request)
		}
		text, err := json.Marshal(found)
		if err != nil {
			panic(err)
		}
		return string(text)
	}))
	select {}
}

func noFiles(string, string) (dsl.File, error) {
	return dsl.File{}, errors.New("this page cannot read other files")
}
