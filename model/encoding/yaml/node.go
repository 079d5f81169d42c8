package yaml

import (
	"fmt"
	"iter"
	"strconv"
	"strings"

	"nines/model"
)

// A Node is a value of a document: text, a list or a map. Nil is a value that is not
// there, of which every accessor returns what is absent.
type Node struct {
	*source
	kind         kind
	line, column int32
	text, tag    string
	keys, items  []*Node        // of a map, its keys in order and what they stand for
	index        map[string]int // of a key in keys; nil if they are few
	walk         int            // values in it, itself included
}

type source struct {
	reader *Reader
	file   string
}

type kind uint8

const (
	scalar kind = iota
	list
	mapping
)

func (k kind) String() string { return [...]string{"text", "a list", "a map"}[k] }

// size is how many values a walk over n meets.
func (n *Node) size() int {
	if n == nil {
		return 1
	}
	return n.walk
}

// find returns where a key is, or -1.
func (n *Node) find(key string) int {
	if n.index != nil {
		if i, found := n.index[key]; found {
			return i
		}
		return -1
	}
	for i, k := range n.keys {
		if k.text == key {
			return i
		}
	}
	return -1
}

func (n *Node) put(key, value *Node) {
	const few = 8
	n.keys, n.items = append(n.keys, key), append(n.items, value)
	if len(n.keys) == few {
		n.index = map[string]int{}
		for i, k := range n.keys {
			n.index[k.text] = i
		}
	} else if len(n.keys) > few {
		n.index[key.text] = len(n.keys) - 1
	}
}

// Pos is where n begins.
func (n *Node) Pos() model.Pos {
	if n == nil {
		return model.Pos{}
	}
	return model.Pos{File: n.file, Line: int(n.line), Column: int(n.column)}
}

// Tag is one that a file gives to a value and that is none of YAML's own, as !reset; "" for none.
func (n *Node) Tag() string {
	if n == nil || strings.HasPrefix(n.tag, "!!") {
		return ""
	}
	return n.tag
}

func (n *Node) IsText() bool { return n != nil && n.kind == scalar }
func (n *Node) IsList() bool { return n != nil && n.kind == list }
func (n *Node) IsMap() bool  { return n != nil && n.kind == mapping }

// is says whether n is there and of a kind, and reports one of another.
func (n *Node) is(want kind) bool {
	if n != nil && n.kind != want {
		n.expected(want.String())
	}
	return n != nil && n.kind == want
}

func (n *Node) expected(what string) {
	got := n.kind.String()
	if n.kind == scalar {
		got = fmt.Sprintf("%.40q", n.text)
	}
	n.reader.Report(model.Error, "E132", n.Pos(), "", "This value must be %s, but it is %s.", what, got)
}

// Get follows the keys of maps in maps.
func (n *Node) Get(path ...string) *Node {
	for _, key := range path {
		i := -1
		if n.is(mapping) {
			i = n.find(key)
		}
		if i < 0 {
			return nil
		}
		n = n.items[i]
	}
	return n
}

// Entries are the keys of a map in order, with their values.
func (n *Node) Entries() iter.Seq2[*Node, *Node] {
	return func(yield func(key, value *Node) bool) {
		if !n.is(mapping) {
			return
		}
		for i, key := range n.keys {
			if !yield(key, n.items[i]) {
				return
			}
		}
	}
}

// Items are the values of a list.
func (n *Node) Items() []*Node {
	if !n.is(list) {
		return nil
	}
	return n.items
}

// Text is a text, a number or any other scalar as it is written.
func (n *Node) Text() string {
	if !n.is(scalar) {
		return ""
	}
	return n.text
}

// Int is a whole number, absent if there is none.
func (n *Node) Int(absent int) int {
	if !n.is(scalar) {
		return absent
	}
	i, err := strconv.ParseInt(n.text, 10, 32)
	if err != nil {
		n.expected("a whole number")
		return absent
	}
	return int(i)
}
