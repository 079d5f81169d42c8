package syntax

import "reflect"

// Replace returns a copy of the tree n in which each node x is replaced by f(x). If f returns x itself,
// Replace goes on to the children of x, except for the segments of a Ref. The tree n is not modified, and unchanged
// subtrees are shared with the result.
func Replace[N Node](n N, f func(Node) Node) N { return replace(n, f).(N) }

// replace implements Replace. It returns n itself if nothing in it was replaced.
func replace(n Node, f func(Node) Node) Node {
	if other := f(n); other != n {
		return other
	}
	old := reflect.ValueOf(n)
	if old.Kind() != reflect.Pointer {
		return n
	}
	var fresh reflect.Value // a shallow copy of n, made when the first child is replaced
	for i := range old.Elem().NumField() {
		value, changed := replaceInField(old.Elem().Field(i), f)
		if !changed {
			continue
		}
		if !fresh.IsValid() {
			fresh = reflect.New(old.Elem().Type())
			fresh.Elem().Set(old.Elem())
		}
		fresh.Elem().Field(i).Set(value)
	}
	if fresh.IsValid() {
		return fresh.Interface().(Node)
	}
	return n
}

// replaceInField applies replace to a field that holds a node or a slice of nodes. If anything was replaced, it returns
// the new value for the field and true. It does not modify the field.
func replaceInField(field reflect.Value, f func(Node) Node) (value reflect.Value, changed bool) {
	switch field.Kind() {
	case reflect.Pointer, reflect.Interface:
		if inner, ok := field.Interface().(Node); ok && !field.IsNil() {
			if other := replace(inner, f); other != inner {
				return reflect.ValueOf(other), true
			}
		}
	case reflect.Slice:
		return replaceInSlice(field, f)
	}
	return reflect.Value{}, false
}

// replaceInSlice applies replace to each node in a slice. If anything was replaced, it returns a new slice and true.
func replaceInSlice(slice reflect.Value, f func(Node) Node) (clone reflect.Value, changed bool) {
	for i := range slice.Len() {
		item := slice.Index(i)
		if item.Kind() != reflect.Pointer && item.Kind() != reflect.Interface {
			break // the slice holds no nodes
		}
		inner, ok := item.Interface().(Node)
		if !ok {
			break
		}
		other := replace(inner, f)
		if other == inner {
			continue
		}
		if !changed {
			clone = reflect.AppendSlice(reflect.MakeSlice(slice.Type(), 0, slice.Len()), slice)
			changed = true
		}
		clone.Index(i).Set(reflect.ValueOf(other))
	}
	return clone, changed
}

// CopyMembers returns a copy of the tree n in which every Members node is new. A Members node, such as "pod x 3",
// creates its own replicas, so the copy does not share replicas with n.
func CopyMembers[N Node](n N) N {
	var f func(Node) Node
	f = func(n Node) Node {
		m, ok := n.(*Members)
		if !ok {
			return n
		}
		clone := *m
		clone.List = nil
		for _, x := range m.List {
			clone.List = append(clone.List, Replace(x, f))
		}
		return &clone
	}
	return Replace(n, f)
}

// Dependencies calls f for each reference in s to a dependency or an enclosing failure domain. The argument copied is
// usually nil. It is set if the reference names a template for replicas, as the "pod" of "pod x 3" does. It is then
// the node for the whole "pod x 3".
//
// Dependencies skips the statements nested in a domain, and the references in clauses about common causes,
// maintenance, crews and requirements.
func Dependencies(s Statement, f func(ref *Ref, copied *Members)) {
	var walk func(n Node)
	walk = func(n Node) {
		for _, c := range children(n) {
			switch c := c.(type) {
			case *CommonCause, *Maintenance, *RepairedBy, *Require, Quantity:
				continue
			case *Ref:
				m, ok := n.(*Members)
				// The reference is a template if it has a size or a placement, as in "pod x 3" or "pod in zone".
				if ok && m.Part == c && (m.Size != nil || m.Place != nil || m.Spread != nil) {
					f(c, m)
				} else {
					f(c, nil)
				}
				continue
			case *Need: // a dependency, which can name a cache after "via"
				if c.Via != nil {
					f(c.Via.Ref(), nil)
				}
			case Clause: // descend; this case comes first because some clauses are also statements
			case Statement: // nested in a domain
				continue
			}
			walk(c)
		}
	}
	walk(s)
}
