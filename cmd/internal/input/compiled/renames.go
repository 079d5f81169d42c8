package compiled

import (
	"context"
	"maps"
	"regexp"
	"slices"
	"strings"

	"nines/dsl"
	"nines/model"
)

// word matches a name or a keyword.
var word = regexp.MustCompile(`[\pL\pN_]+(?:-[\pL\pN_]+)*`)

// WithNamesOf returns m with the names that a later version has given to its declarations. A declaration counts as
// renamed if its name is gone, and a declaration with a new name is the same apart from such names. Only the main file
// is compared. The result behaves just like m.
func (m *Model) WithNamesOf(ctx context.Context, later *Model) *Model {
	if m.Source == nil || later.Source == nil {
		return m
	}
	was, is := m.declaredNames(), later.declaredNames()
	removed, added := without(was, is), without(is, was)
	// Both versions lose the same words, because a name can also be a keyword, a label or a word of a title.
	changed := countTexts(slices.Concat(removed, added))
	byShape := map[string][]*dsl.Name{}
	for i, shape := range shapes(added, changed) {
		byShape[shape] = append(byShape[shape], added[i])
	}
	var edits []model.Edit
	for i, shape := range shapes(removed, changed) {
		// A param keeps its name, by which the command line may set it.
		if same := byShape[shape]; len(same) > 0 && removed[i].Kind != "param" {
			for _, place := range removed[i].Places {
				edits = append(edits, model.Edit{At: place, Text: same[0].Text})
			}
			byShape[shape] = same[1:]
		}
	}
	if edits == nil {
		return m
	}
	renamed := m.WithEdits(ctx, edits)
	if renamed.System == nil || len(renamed.System.Requirements) != len(m.System.Requirements) ||
		!slices.Equal(renamed.System.Fingerprints(), m.System.Fingerprints()) {
		return m
	}
	return renamed
}

// declaredNames returns the names that the main file declares, including those inside failure domains.
func (m *Model) declaredNames() []*dsl.Name {
	index := m.Source.Index(m.Open)
	names := slices.Clone(index.Declared(m.Paths[0], nil))
	for i := 0; i < len(names); i++ {
		if names[i].Kind == "domain" {
			names = append(names, index.Declared(m.Paths[0], names[i])...)
		}
	}
	return names
}

// without returns the names that others lacks. A name that has only moved to another failure domain is not lacking.
func without(names, others []*dsl.Name) []*dsl.Name {
	isOther := map[string]bool{}
	for _, n := range others {
		isOther[n.Full] = true
	}
	own, other := countTexts(names), countTexts(others)
	return slices.DeleteFunc(slices.Clone(names), func(n *dsl.Name) bool {
		return isOther[n.Full] || own[n.Text] <= other[n.Text]
	})
}

func countTexts(names []*dsl.Name) map[string]int {
	counts := map[string]int{}
	for _, n := range names {
		counts[n.Text]++
	}
	return counts
}

// shapes returns the declaration of each name, without its layout and with the changed words blanked out.
func shapes(names []*dsl.Name, changed map[string]int) (list []string) {
	for _, n := range names {
		blanked := word.ReplaceAllStringFunc(n.String(), func(w string) string {
			if changed[w] > 0 {
				return "_"
			}
			return w
		})
		list = append(list, strings.Join(strings.Fields(blanked), " "))
	}
	return list
}

// WithEdits returns the model that results from some edits of the files of m, which must have a Source.
func (m *Model) WithEdits(ctx context.Context, edits []model.Edit) *Model {
	text := m.Editable(ctx)
	text.Load(nil) // opens the used files
	changed := text.Apply(edits)
	edited := *m
	edited.Texts = maps.Clone(m.Texts)
	maps.Copy(edited.Texts, changed)
	edited.Source = dsl.Parse(m.Paths[0], edited.Text())
	if m.Open != nil {
		edited.Open = func(from, name string) (dsl.File, error) {
			file, err := m.Open(from, name)
			if text, isChanged := changed[file.Name]; isChanged {
				file.Text = text
			}
			return file, err
		}
	}
	return edited.Compile(ctx, m.Variant)
}
