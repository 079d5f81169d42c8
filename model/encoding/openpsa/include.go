package openpsa

import (
	"slices"
	"strings"

	"nines/model"
)

// read parses a file, expands its includes, and returns its root element. If the file is malformed or too
// large, it reports an error and returns nil. The includers are the files that include this file, directly
// or indirectly. They are used to detect cycles.
func (r *decoder) read(file File, includers []string) *element {
	r.size += len(file.Data)
	if r.size > maxBytes {
		r.errorf("E101", model.Pos{File: file.Name}, "The files are larger than the limit of %d MiB.", maxBytes>>20)
		return nil
	}
	root := r.parse(file)
	if root != nil {
		stack := append(slices.Clip(includers), file.Name) // Clip keeps append from writing to the caller's array
		r.expandIncludes(root, stack)
	}
	return root
}

// expandIncludes replaces each <include> in e, and in the containers nested in e, with the included
// elements. The includers are the files that are being read, ending with the file that contains e.
func (r *decoder) expandIncludes(e *element, includers []string) {
	var children []*element
	for _, c := range e.children {
		switch c.name {
		case "include":
			children = append(children, r.include(c, includers)...)
			continue
		case "model-data", "define-fault-tree", "define-component":
			r.expandIncludes(c, includers)
		}
		children = append(children, c)
	}
	e.children = children
}

// include returns the elements that replace the XInclude element e. These are the children of the
// included file's root, or the elements selected by an XPointer such as
// xpointer(/opsa-mef/model-data/*). After an error, it returns nil.
func (r *decoder) include(e *element, includers []string) []*element {
	name, _ := e.attr("href")
	path, isSupported := pointerPath(e)
	switch {
	case name == "":
		r.errorf("E103", e.pos, "<include> needs an `href` attribute.")
		return nil
	case !isSupported:
		r.errorf("E111", e.pos, "This form of `xpointer` is not supported.").
			Help = "Remove it, or write it like `xpointer(/opsa-mef/model-data/*)`."
		return nil
	case r.open == nil:
		r.errorf("E111", e.pos, "Cannot include %s: reading other files is disabled.", quoted(name)).
			Help = "Copy its definitions into this file."
		return nil
	}
	file, err := r.open(e.pos.File, name)
	if err != nil {
		r.errorf("E111", e.pos, "Cannot include %s: %v.", quoted(name), err).
			Help = "Put it in this file's folder or a subfolder, or give it as another input file."
		return nil
	}
	if slices.Contains(includers, file.Name) {
		r.errorf("E111", e.pos, "%s includes itself.", quoted(file.Name)).Help = "Remove this <include>."
		return nil
	}
	r.included[file.Name] = true
	root := r.read(file, includers)
	if root == nil {
		return nil
	}
	return selectPath(root, path)
}

// pointerPath returns the path in the "xpointer" attribute of an <include>. For "xpointer(/opsa-mef/model-data/*)",
// that is "model-data/". Without the attribute, it is "", which selects the children of the root. The boolean is false
// if the attribute has any other form.
func pointerPath(include *element) (string, bool) {
	pointer, given := include.attr("xpointer")
	if !given {
		return "", true
	}
	path, hasPrefix := strings.CutPrefix(pointer, "xpointer(/opsa-mef/")
	path, hasSuffix := strings.CutSuffix(path, "*)")
	return path, hasPrefix && hasSuffix
}

// selectPath returns the contents of the elements at a path below root, such as "model-data/". For the empty path, it
// returns the contents of root itself. Labels and attributes are left out.
func selectPath(root *element, path string) []*element {
	found := root.body()
	for _, step := range strings.Split(strings.TrimSuffix(path, "/"), "/") {
		if step == "" {
			break
		}
		var inside []*element
		for _, x := range found {
			if x.name == step {
				inside = append(inside, x.body()...)
			}
		}
		found = inside
	}
	return found
}
