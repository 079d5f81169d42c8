package dials

import (
	"slices"
	"strings"

	"nines/dsl"
	"nines/dsl/edit"
	"nines/dsl/markers"
	"nines/dsl/syntax"
	"nines/model"
)

// This file reads the files of a model, and finds out what their names refer to.

// A Finder finds the dials of one model.
type Finder struct {
	text  *edit.Text
	sys   *model.System
	index *dsl.Index
	main  *syntax.File
	trees map[string]*syntax.File // by file name

	params map[*dsl.Name]*param
	heirs  map[string][]*syntax.Service // by full name: the services that are like it

	instance instance // of the file that is being searched
	found    []*Dial
}

// An instance is one `use` of a file. The zero value is the main file.
type instance struct {
	use      *syntax.Use
	prefix   string // of the full names in this instance
	declared string // the prefix that they have in the index, which knows only the first instance
}

// A param is the declaration of a param, and what overrides it.
type param struct {
	*syntax.Param
	overrides  []override
	isVaried   bool // by a scenario or by --set
	isProvider bool // an import has marked it as a time that only the cloud provider can change
}

// An override is a setting in a `use` or `set` statement. If it has neither use nor path, it may apply to any instance.
type override struct {
	value   syntax.Quantity
	use     *syntax.Use // the instance that it applies to, or nil
	path    string      // the full name that it applies to, or ""
	isWhole bool        // it is in the main file, and applies to all members of any array
}

// NewFinder returns the finder for sys, which is loaded from the file name with the overrides in set.
func NewFinder(name string, index *dsl.Index, text *edit.Text, sys *model.System, set map[string]string) *Finder {
	f := &Finder{text: text, sys: sys, index: index}
	f.trees = map[string]*syntax.File{}
	f.params = map[*dsl.Name]*param{}
	f.heirs = map[string][]*syntax.Service{}
	f.main = f.read(name)
	for _, file := range f.trees {
		eachNode(file, func(n syntax.Node) { f.addReference(n, file == f.main) })
	}
	for name, p := range f.params {
		for path := range set { // The name of any instance ends in the same way.
			p.isVaried = p.isVaried || strings.HasSuffix("."+path, "."+name.Text)
		}
	}
	return f
}

// read parses a file and the files that it uses, and records their params.
func (f *Finder) read(name string) *syntax.File {
	file, _ := syntax.Parse(name, []byte(f.index.Text(name)))
	f.trees[name] = file
	eachNode(file, func(n syntax.Node) {
		switch n := n.(type) {
		case *syntax.Param:
			marksProvider := func(c *syntax.Comment) bool {
				return c.Pos.Line == n.Pos.Line && markers.Leading(c.Text).Is(markers.Provider)
			}
			if declared := f.lookUp(n.Name.Span); declared != nil {
				f.params[declared] = &param{Param: n, isProvider: slices.ContainsFunc(file.Comments, marksProvider)}
			}
		case *syntax.Use:
			if inner := f.firstNameIn(n); inner != nil && f.trees[inner.Places[0].File] == nil {
				f.read(inner.Places[0].File)
			}
		}
	})
	return file
}

// firstNameIn returns the first name that the model file of a `use` statement declares, or nil.
func (f *Finder) firstNameIn(use *syntax.Use) *dsl.Name {
	if use.Name == nil || f.lookUp(use.Name.Span) == nil {
		return nil
	}
	for _, inner := range f.index.Declared(use.Pos.Filename, f.lookUp(use.Name.Span)) {
		return inner
	}
	return nil
}

// addReference records the params that n overrides, or the service that it is like.
func (f *Finder) addReference(n syntax.Node, isMain bool) {
	last := func(ref *syntax.Ref) *dsl.Name { return f.lookUp(ref.Path[len(ref.Path)-1].Span) }
	add := func(s *syntax.Setting, o override) {
		o.value = s.Value
		o.isWhole = isMain && (o.use != nil || o.path != "")
		for _, segment := range s.Param.Path {
			o.isWhole = o.isWhole && segment.Index == nil
		}
		if p := f.params[last(s.Param)]; p != nil {
			p.overrides = append(p.overrides, o)
		}
	}
	switch n := n.(type) {
	case *syntax.Scenario:
		for _, s := range n.Settings {
			if p := f.params[last(s.Param)]; p != nil {
				p.isVaried = true
			}
		}
	case *syntax.Use:
		for _, s := range n.Settings {
			var o override
			if len(s.Param.Path) == 1 {
				o.use = n
			}
			add(s, o)
		}
	case *syntax.Set:
		var o override
		if isMain {
			o.path = model.Unindexed(syntax.Written(n.Setting.Param))
		}
		add(n.Setting, o)
	case *syntax.Service:
		if n.Like != nil && last(n.Like) != nil {
			base := last(n.Like).Full
			f.heirs[base] = append(f.heirs[base], n)
		}
	}
}

// lookUp returns the name that starts at a span, or nil.
func (f *Finder) lookUp(at syntax.Span) *dsl.Name {
	name, _ := f.index.At(at.Pos.Filename, at.Pos.Line, at.Pos.Column)
	return name
}

// fullName returns the name that a declaration has in the current instance.
func (f *Finder) fullName(name *dsl.Name) string {
	return f.instance.prefix + strings.TrimPrefix(name.Full, f.instance.declared)
}

func (f *Finder) sourceOf(n syntax.Node) string {
	at := n.Extent()
	return f.index.Text(at.Pos.Filename)[at.Pos.Offset:at.EndPos.Offset]
}
