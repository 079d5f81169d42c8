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
func CopyMembers[N Node](n N) N { return Replace(n, cloneIfMembers) }

// cloneIfMembers returns a new copy of n if it is a *Members, in which any nested Members are copies too. It returns
// any other node unchanged.
func cloneIfMembers(n Node) Node {
	m, ok := n.(*Members)
	if !ok {
		return n
	}
	clone := *m
	clone.List = nil
	for _, x := range m.List {
		clone.List = append(clone.List, Replace(x, cloneIfMembers))
	}
	return &clone
}

// Dependencies calls f for each reference in s to a dependency or an enclosing failure domain. If the reference is a
// template for replicas, such as "pod" in "pod x 3", then copied is the node for all of "pod x 3". Otherwise copied is
// nil.
//
// Dependencies skips the statements nested in a domain, and the references in clauses about common causes,
// maintenance, crews and requirements.
func Dependencies(s Statement, f func(ref *Ref, copied *Members)) { walkDependencies(s, f) }

// walkDependencies implements Dependencies for the descendants of any node.
func walkDependencies(n Node, f func(ref *Ref, copied *Members)) {
	for _, child := range children(n) {
		switch child := child.(type) {
		case *CommonCause, *Maintenance, *RepairedBy, *Require, Quantity: // these hold no dependencies
		case *Ref:
			f(child, replicasOf(child, n))
		case *Need:
			if child.Via != nil { // the cache in "needs db via pages"
				f(child.Via.Ref(), nil)
			}
			walkDependencies(child, f)
		case Clause: // this case comes before the next, because some clauses are also statements
			walkDependencies(child, f)
		case Statement: // skip a statement that is nested in a domain
		default:
			walkDependencies(child, f)
		}
	}
}

// replicasOf returns parent if that node creates replicas of ref, as "pod x 3" and "pod in zone" do of pod. Otherwise
// it returns nil.
func replicasOf(ref *Ref, parent Node) *Members {
	m, ok := parent.(*Members)
	if !ok || m.Part != ref {
		return nil
	}
	hasCount := m.Size != nil                       // "x 3"
	hasDomains := m.Place != nil || m.Spread != nil // "in zone"
	if hasCount || hasDomains {
		return m
	}
	return nil
}
