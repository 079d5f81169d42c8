package present

import (
	"cmp"
	"path/filepath"
	"slices"
	"strings"
	"unicode/utf8"

	"nines/cmd/internal/input/compiled"
	"nines/cmd/internal/words/lists"
)

// VariantLabels returns the labels for Plot, given at least one variant of each model, and the files of all models. A
// label names the scenario, the model, or both, whichever is needed to distinguish its variant from the others.
func VariantLabels(variants [][]*compiled.Model, files []string) []string {
	var titles, labels []string
	for _, ofModel := range variants {
		titles = append(titles, ofModel[len(ofModel)-1].System.Title)
	}
	for _, m := range slices.Concat(variants...) {
		scenario := m.Variant.Scenario
		label := cmp.Or(scenario, "as written")
		if len(variants) > 1 {
			label = shortName(m.Paths[0], files)
			if canLabel(titles) {
				label = m.System.Title
			}
			if scenario != "" {
				label += ", " + scenario
			}
		}
		labels = append(labels, label)
	}
	return labels
}

// canLabel reports whether the titles of some models tell them apart, and are short enough for the rows of a chart.
func canLabel(titles []string) bool {
	const maxLength = 40
	suits := func(title string) bool { return title != "" && utf8.RuneCountInString(title) <= maxLength }
	return len(lists.Unique(lists.Filter(titles, suits))) == len(titles)
}

// shortName returns the name of file without its folder and extension. It returns the whole path if another of the
// files has the same name.
func shortName(file string, files []string) string {
	namesakes := 0
	for _, other := range files {
		if filepath.Base(other) == filepath.Base(file) {
			namesakes++
		}
	}
	if namesakes > 1 {
		return file
	}
	return strings.TrimSuffix(filepath.Base(file), filepath.Ext(file))
}
