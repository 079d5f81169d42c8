package explain

import (
	"slices"
	"strings"
	"testing"

	"nines/model"
	"nines/model/internal/sketch"
)

// importedText has one kind of setting, for the declarations in some lines.
type importedText struct {
	change model.Change
	texts  map[int]string // by line
}

func (x importedText) Load([]model.Edit) *model.System { return nil }

func (x importedText) Edits(change model.Change, at []model.Pos) []model.Edit {
	edit := model.Edit{At: at[0], Text: string(change)}
	if text := x.texts[at[0].Line]; change == x.change && text != "" {
		edit.Setting = model.Setting{Text: text, For: at[0].String()}
	}
	return []model.Edit{edit}
}

// importedParts returns two zones, the pods in lines 3 to 6, and a service's own failures in line 7.
func importedParts() *model.System {
	b := &sketch.Builder{}
	for _, p := range []struct {
		name        string
		line, place int
	}{
		{"east", 1, model.None}, {"west", 2, model.None},
		{"web[1]", 3, 0}, {"web[2]", 3, 0}, {"cart", 4, 0}, {"pay", 5, 1}, {"mail", 6, model.None}, {"shop", 7, model.None},
	} {
		part := b.In(p.place, p.name, sketch.Stop(100, 1))
		b.Parts[part].Pos.Line = p.line
	}
	b.Parts[len(b.Parts)-1].Kind = model.ServiceItself
	return &b.System
}

// TestSettingFixes checks which settings make one fix, and what that affects.
func TestSettingFixes(t *testing.T) {
	texts := map[int]string{3: "a", 4: "b", 5: "a", 7: "a"}
	for _, c := range []struct {
		change      model.Change
		texts       map[int]string
		mergesAlike bool
		want        []string
	}{
		{model.AddCheck, texts, false, []string{"web[1] web[2]", "cart", "pay"}},
		{model.AddCheck, texts, true, []string{"web[1] web[2] pay", "cart"}},
		{model.Automate, texts, true, []string{"web[1] web[2]", "cart", "pay"}},
		{model.NoDowntime, texts, true, []string{"shop"}},
		{model.Unpin, texts, false, []string{"web[1] web[2] east cart", "pay west"}},
		{model.ShareVolume, texts, false, []string{"web[1] web[2] east pay west", "cart east"}},
		{model.ShareVolume, map[int]string{6: "a"}, false, []string{"mail"}},
	} {
		p := newProposer(importedParts(), Options{Text: importedText{change: c.change, texts: c.texts}})
		p.mergesAlike = c.mergesAlike
		parts := []int{2, 3, 4, 5, 6, 7}
		var got []string
		for _, fix := range p.settingFixes(parts) {
			var names []string
			for _, e := range fix.Affects {
				names = append(names, e.Name)
			}
			got = append(got, strings.Join(names, " "))
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%+v: got %q", c, got)
		}
		if again := p.settingFixes(parts); again != nil {
			t.Errorf("%+v: proposes %v again", c, again)
		}
	}
}

func TestHasSettingFor(t *testing.T) {
	const web, cart, pay, shop = 2, 4, 5, 7
	for _, c := range []struct {
		setting, wish model.Change
		parts         []int
		want          bool
	}{
		{model.AddCheck, model.HalfDetect, []int{web, cart}, true},
		{model.AddCheck, model.HalfDetect, []int{web, pay}, false},
		{model.AddCheck, model.HalfDetect, nil, false},
		{model.AddCheck, model.HalfRepair, []int{web}, false},
		{model.NoDowntime, model.HalfRepair, []int{shop}, true},
		{model.NoDowntime, model.HalfDetect, []int{shop}, false},
		{model.NoDowntime, model.HalfRepair, []int{web}, false},
	} {
		p := newProposer(importedParts(), Options{Text: importedText{change: c.setting, texts: map[int]string{3: "a", 4: "a", 7: "a"}}})
		if got := p.hasSettingFor(&candidate{parts: c.parts}, c.wish); got != c.want {
			t.Errorf("%+v: got %t", c, got)
		}
	}
}
