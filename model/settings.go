package model

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// A Setting is a change to the files that a model was imported from.
type Setting struct {
	Text string // as the files write it, such as "desired_count = 2" or "replicas: 3"
	For  string // the names of the services or data stores that it changes, separated by commas
	File string // relative to the imported folder; "" if it is unknown
}

// String describes the setting, as in "desired_count = 2 for shop in main.tf".
func (s Setting) String() string { return s.Text + " for " + s.Place() }

// Place says where the setting belongs, as in "shop in main.tf".
func (s Setting) Place() string {
	if s.File == "" {
		return s.For
	}
	return s.For + " in " + s.File
}

// Settings returns the changes to imported files that make the fix, or nil if it is only a change to the model.
func (i Improvement) Settings() []Setting {
	var list []Setting
	for _, e := range i.Edits {
		if e.Setting != (Setting{}) && !slices.Contains(list, e.Setting) {
			list = append(list, e.Setting)
		}
	}
	return list
}

// describeSettings returns the instruction to apply the settings of a change. It writes each text once, as in
// "set replicas: 2 for web, cart in shop.yaml and search in search.yaml".
func describeSettings(change Change, settings []Setting) string {
	settings = slices.SortedStableFunc(slices.Values(settings), func(a, b Setting) int { return strings.Compare(a.Text, b.Text) })
	var phrases []string
	for len(settings) > 0 {
		n := 1
		for n < len(settings) && settings[n].Text == settings[0].Text {
			n++
		}
		phrases = append(phrases, settings[0].Text+" for "+describePlaces(settings[:n]))
		settings = settings[n:]
	}
	verb := cmp.Or(map[Change]string{Unpin: "remove", AddCheck: "add"}[change], "set")
	return verb + " " + strings.Join(phrases, ", and ")
}

// describePlaces says where some settings belong. It writes each file once, and only counts the last of many settings.
func describePlaces(settings []Setting) string {
	const most = 6
	isElsewhere := func(s Setting) bool { return s.File != settings[0].File }
	others := ""
	if len(settings) > most {
		others = fmt.Sprintf(" and %d others", len(settings)-most/2)
	}
	var byFile []Setting
	for i, s := range settings {
		k := slices.IndexFunc(byFile, func(other Setting) bool { return other.File == s.File })
		switch {
		case others != "" && i >= most/2:
		case k >= 0:
			byFile[k].For += ", " + s.For
		default:
			byFile = append(byFile, s)
		}
	}
	if !slices.ContainsFunc(settings, isElsewhere) {
		byFile[0].For += others
		others = ""
	}
	var places []string
	for _, s := range byFile {
		places = append(places, s.Place())
	}
	return strings.Join(places, " and ") + others
}
