package require

import (
	"slices"
	"strings"

	"nines/dsl/internal/inspect"
	"nines/dsl/internal/nodes"
	"nines/dsl/syntax"
	"nines/model"
)

// reportImportedBackups reports a requirement on the `rpo` of an imported database whose backups are still in a
// comment, and returns whether it did. The comment has the form `# [backup: NAMES] HELP [guess]`. The last of its names
// holds the data, and any other is a service around it.
func (b *Reader) reportImportedBackups(r *syntax.Require) bool {
	if r.Subject == nil || r.Measure == nil || r.Measure.Name.Text != string(model.RPO) {
		return false
	}
	name := inspect.RefText(r.Subject)
	subject := b.Here.Lookup(name)
	if subject == nil || nodes.IsProtected(subject.Decl) {
		return false
	}
	file := b.File(subject.Name.Pos.Filename)
	if file == nil {
		return false
	}
	for _, c := range file.Tree.Comments {
		rest, found := strings.CutPrefix(c.Text, "# [backup: ")
		list, help, _ := strings.Cut(rest, "] ")
		names := strings.Split(list, ", ")
		if !found || !slices.Contains(names, name) {
			continue
		}
		if holder := names[len(names)-1]; holder != name {
			b.Report("E062", r.Subject.Span, "`%s` has no `rpo`, because its data is in `%s`.", name, holder).
				Help("Write `%s.rpo`.", holder)
			return true
		}
		b.Report("E062", r.Measure.Name.Span,
			"The `rpo` of `%s` is unknown: the imported files do not say how its data can be lost.", name).
			Related(b.DeclaredAt(subject)).
			Help("%s", strings.TrimSuffix(help, " [guess]"))
		return true
	}
	return false
}
