package fields

import (
	_ "embed"
	"reflect"
	"slices"
	"strings"
	"sync"
)

//go:embed readers.txt
var readersTable string

// unsupported holds the result of unsupportedBy for each place.
var unsupported sync.Map

// Unsupported returns the name of a field that is set in sys and that a place in readers.txt does not support, such as
// "Crew.Priority". It returns "" if there is none. sys points to a model.System.
//
// As long as the place supports all fields, Unsupported takes constant time.
func Unsupported(place string, sys any) string {
	names, found := unsupported.Load(place)
	if !found {
		names, _ = unsupported.LoadOrStore(place, unsupportedBy(place, reflect.TypeOf(sys)))
	}
	if len(names.([]string)) == 0 {
		return ""
	}
	return firstSet(reflect.ValueOf(sys), names.([]string))
}

// unsupportedBy lists the exported fields that are reachable from the type root, and that have either no row in
// readers.txt or the reason "guard" for a place. An unknown place supports no field.
func unsupportedBy(place string, root reflect.Type) []string {
	var places []string
	supported := map[string]bool{}
	for line := range strings.Lines(readersTable) {
		words := strings.Fields(line)
		if len(words) > 1 && words[0] == "place" {
			places = append(places, words[1])
		} else if column := 1 + slices.Index(places, place); column > 0 && column < len(words) {
			supported[words[0]] = words[column] != "guard"
		}
	}
	var names []string
	types := []reflect.Type{root}
	add := func(t reflect.Type) {
		if !slices.Contains(types, t) {
			types = append(types, t)
		}
	}
	for i := 0; i < len(types); i++ {
		switch t := types[i]; t.Kind() {
		case reflect.Pointer, reflect.Slice, reflect.Array, reflect.Map:
			add(t.Elem())
		case reflect.Struct:
			for field := range t.Fields() {
				if name := t.Name() + "." + field.Name; supported[name] {
					add(field.Type)
				} else if field.IsExported() {
					names = append(names, name)
				}
			}
		}
	}
	return names
}

// firstSet returns the first of the named fields that is not zero somewhere in v, or "" if there is none.
func firstSet(v reflect.Value, names []string) string {
	switch v.Kind() {
	case reflect.Pointer, reflect.Slice, reflect.Array, reflect.Map:
		return searchElements(v, func(element reflect.Value) string { return firstSet(element, names) })
	case reflect.Struct:
		for field, value := range v.Fields() {
			if value.IsZero() {
				continue
			}
			if name := v.Type().Name() + "." + field.Name; slices.Contains(names, name) {
				return name
			}
			if name := firstSet(value, names); name != "" {
				return name
			}
		}
	}
	return ""
}
