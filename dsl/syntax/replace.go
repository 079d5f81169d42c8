package syntax

import "reflect"

// Replace returns a tree in which f has replaced some nodes, and which shares the others with that of n.
func Replace[N Node](n N, f func(Node) Node) N { return replace(n, f).(N) }

func replace(n Node, f func(Node) Node) Node {
	if other := f(n); other != n {
		return other
	}
	old := reflect.ValueOf(n)
	if old.Kind() != reflect.Pointer {
		return n
	}
	var fresh reflect.Value // the copy, once something in it is replaced
	change := func(i int) reflect.Value {
		if !fresh.IsValid() {
			fresh = reflect.New(old.Elem().Type())
			fresh.Elem().Set(old.Elem())
		}
		return fresh.Elem().Field(i)
	}
	for i := range old.Elem().NumField() {
		switch field := old.Elem().Field(i); field.Kind() {
		case reflect.Pointer, reflect.Interface:
			if inner, ok := field.Interface().(Node); ok && !field.IsNil() {
				if other := replace(inner, f); other != inner {
					change(i).Set(reflect.ValueOf(other))
				}
			}
		case reflect.Slice:
			copied := false
			for k := range field.Len() {
				item := field.Index(k)
				if item.Kind() != reflect.Pointer && item.Kind() != reflect.Interface {
					break
				}
				inner, ok := item.Interface().(Node)
				if !ok {
					break
				}
				if other := replace(inner, f); other != inner {
					list := change(i)
					if !copied {
						list.Set(reflect.AppendSlice(reflect.MakeSlice(field.Type(), 0, field.Len()), field))
						copied = true
					}
					list.Index(k).Set(reflect.ValueOf(other))
				}
			}
		}
	}
	if fresh.IsValid() {
		return fresh.Interface().(Node)
	}
	return n
}

// CopyMembers returns a copy of a tree with new Members nodes, as each of those stands for new parts.
func CopyMembers[N Node](n N) N {
	var f func(Node) Node
	f = func(n Node) Node {
		m, ok := n.(*Members)
		if !ok {
			return n
		}
		again := *m
		again.List = nil
		for _, x := range m.List {
			again.List = append(again.List, Replace(x, f))
		}
		return &again
	}
	return Replace(n, f)
}

// Dependencies calls f for each reference to what a statement needs or lies in; copied is set where the statement makes
// new copies of it. The statements inside a domain are left out.
func Dependencies(s Statement, f func(ref *Ref, copied *Members)) {
	var walk func(n Node)
	walk = func(n Node) {
		for _, c := range children(n) {
			switch c := c.(type) {
			case *CommonCause, *Maintenance, *RepairedBy, Quantity:
				continue
			case *Ref:
				if m, in := n.(*Members); in && m.Part == c && (m.Size != nil || m.Place != nil || m.Spread != nil) {
					f(c, m)
				} else {
					f(c, nil)
				}
				continue
			case *Need:
				if c.Via != nil {
					f(c.Via.Ref(), nil)
				}
			case Clause:
			case Statement:
				continue
			}
			walk(c)
		}
	}
	walk(s)
}
