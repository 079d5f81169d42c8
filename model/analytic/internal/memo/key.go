package memo

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"math"
	"reflect"
	"slices"
)

// A Key identifies the contents of some values. Values with the same Key are equal in every field that was not ignored.
type Key [sha256.Size]byte

// A FieldFilter reports whether the named field of a struct type has no effect on the result that is cached.
type FieldFilter func(owner reflect.Type, field string) bool

// KeyOf returns the key of values and of everything that they point to. It reads all fields, including unexported
// ones, so a field that is added later is covered too. It skips the locks and caches of package sync, and the fields
// for which ignored returns true. ignored may be nil.
//
// ok is false if the values hold a function or a channel, whose contents cannot be compared.
func KeyOf(ignored FieldFilter, values ...any) (key Key, ok bool) {
	e := &encoder{ignored: ignored, fields: map[reflect.Type][]int{}}
	e.encode(reflect.ValueOf(values))
	return sha256.Sum256(e.text), !e.opaque
}

// An encoder writes values as bytes, such that different values give different bytes.
type encoder struct {
	ignored FieldFilter
	fields  map[reflect.Type][]int // by struct type: the indexes of the fields to encode
	path    []reflect.Value        // the pointers that lead to the current value
	text    []byte
	opaque  bool // some value could not be encoded
}

// encode appends v to e.text.
func (e *encoder) encode(v reflect.Value) {
	switch kind := v.Kind(); {
	case v.CanInt():
		e.text = binary.AppendVarint(e.text, v.Int())
	case v.CanUint():
		e.text = binary.AppendUvarint(e.text, v.Uint())
	case v.CanFloat():
		e.text = binary.LittleEndian.AppendUint64(e.text, math.Float64bits(v.Float()))
	case kind == reflect.Bool:
		e.encodeBool(v.Bool())
	case kind == reflect.String:
		e.encodeString(v.String())
	case kind == reflect.Struct:
		for _, i := range e.fieldsOf(v.Type()) {
			e.encode(v.Field(i))
		}
	case kind == reflect.Array:
		e.encodeElements(v)
	default: // a slice, map, pointer, interface, function or channel
		hasContents := !v.IsZero()
		e.encodeBool(hasContents)
		if hasContents {
			e.encodeReference(v)
		}
	}
}

// encodeReference appends what v refers to. v must not be nil.
func (e *encoder) encodeReference(v reflect.Value) {
	switch v.Kind() {
	case reflect.Slice:
		e.encodeElements(v)
	case reflect.Map:
		e.encodeMap(v)
	case reflect.Interface:
		e.encodeString(v.Elem().Type().String())
		e.encode(v.Elem())
	case reflect.Pointer:
		e.encodePointer(v)
	default:
		e.opaque = true
	}
}

// encodePointer appends what the pointer v points to. v must not be nil. A pointer that leads back to an enclosing
// value is written as the depth of that value, so cycles end. Any other is written as -1, followed by the value.
func (e *encoder) encodePointer(v reflect.Value) {
	depth := slices.IndexFunc(e.path, v.Equal)
	e.text = binary.AppendVarint(e.text, int64(depth))
	if depth >= 0 {
		return
	}
	e.path = append(e.path, v)
	e.encode(v.Elem())
	e.path = e.path[:len(e.path)-1]
}

// encodeBool appends b.
func (e *encoder) encodeBool(b bool) {
	if b {
		e.text = append(e.text, 1)
	} else {
		e.text = append(e.text, 0)
	}
}

// encodeString appends the length and the bytes of s.
func (e *encoder) encodeString(s string) {
	e.text = binary.AppendUvarint(e.text, uint64(len(s)))
	e.text = append(e.text, s...)
}

// encodeElements appends the length and the elements of a slice or array.
func (e *encoder) encodeElements(v reflect.Value) {
	e.text = binary.AppendUvarint(e.text, uint64(v.Len()))
	for i := range v.Len() {
		e.encode(v.Index(i))
	}
}

// encodeMap appends the size and the entries of a map, sorted by their encoding.
func (e *encoder) encodeMap(v reflect.Value) {
	prefix := binary.AppendUvarint(e.text, uint64(v.Len()))
	// encode always writes to e.text. So start each entry with an empty e.text, and put the prefix back at the end.
	var entries [][]byte
	for entry := v.MapRange(); entry.Next(); {
		e.text = nil
		e.encode(entry.Key())
		e.encode(entry.Value())
		entries = append(entries, e.text)
	}
	slices.SortFunc(entries, bytes.Compare)
	e.text = append(prefix, slices.Concat(entries...)...)
}

// fieldsOf returns the indexes of the fields of a struct type that belong in a key.
func (e *encoder) fieldsOf(owner reflect.Type) []int {
	indexes, known := e.fields[owner]
	if known {
		return indexes
	}
	for i := range owner.NumField() {
		field := owner.Field(i)
		isIgnored := e.ignored != nil && e.ignored(owner, field.Name)
		if !isIgnored && field.Type.PkgPath() != "sync" {
			indexes = append(indexes, i)
		}
	}
	e.fields[owner] = indexes
	return indexes
}
