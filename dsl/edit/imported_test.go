package edit_test

import (
	"slices"
	"testing"

	"nines/dsl/advice"
	"nines/model"
)

// adviceOf returns the comment of a setting that makes a change.
func adviceOf(change model.Change, steps ...advice.Step) string {
	p := advice.Patch{Change: change, Steps: steps}
	p.For = "s"
	p.Text = "a setting"
	p.File = "s.yaml"
	return p.Comment() + "\n"
}

// A setting takes the place of the general change that means the same, but only in its own service.
func TestSettingsReplaceGeneralChanges(t *testing.T) {
	const parts = zones + "component pod" + body + "component vm" + body
	services := func(s, r string) string {
		return parts + "service s { runs " + s + " }\nservice r { runs " + r + " }\n"
	}
	unpin := adviceOf(model.Unpin, advice.Step{Name: "s", Old: "runs pod x 2 in az[1]", New: "runs pod x 2 in az"})
	const pinned = "pod x 2 in az[1]"
	for _, test := range []struct {
		change   model.Change
		text, at string
	}{
		{model.Unpin, services("pod x 2 in az«[1]|»", "vm x 2") + unpin, "pod x"},
		{model.Unpin, services(pinned, "vm x 2 in az[1]") + unpin, "vm x"},
		{model.SpreadOut, services(pinned, "vm x 2") + unpin, "pod x"},
		{model.SpreadOut, services(pinned, "vm x 2 in az«[1]|»") + unpin, "vm x"},
		{model.OneMore, services("pod x «2|3» in az[1]", "vm x 2") + unpin, "pod x"},
		{model.ShareVolume, services(pinned, "vm x 2"), "pod x"},
		{model.Automate, services(pinned, "vm x 2"), "pod x"},
		{model.AddCheck, services(pinned, "vm x 2"), "pod x"},
		{model.Automate, parts + "system s = vm", "vm"},
		{model.AddCheck, parts + "system s = vm", "vm"},
		{model.Capacity, "component vm { fails every 9d repair 1h «capacity 9 rps|» }\nsystem s = vm", "vm"},
	} {
		checkChange(t, test.change, "30s", test.text, test.at)
	}
	checkChange(t, model.AddSite, "30s", services(pinned, "vm x 2")+unpin, "az", "pod x", "")
}

func TestProviderTimeStays(t *testing.T) {
	const text = "param wait = 1h # [provider]\ncomponent vm { fails every "
	checkChange(t, model.HalfRepair, "30s", text+"9d repair wait }\nsystem s = vm", "fails")
	checkChange(t, model.HalfRate, "30s", text+"«9d|18d» repair wait }\nsystem s = vm", "fails")
}

const bigPod = "component big { never fails }"

// A keyword and a name stand for the declaration in another comment. Without it, the setting does not apply.
func TestSettingAddsDeclaration(t *testing.T) {
	setting := func(declaration string) string {
		return adviceOf(model.AddCheck, advice.Step{Name: "s", Old: "runs pod", New: "runs big"}, advice.Step{New: declaration})
	}
	const plain = "component pod" + body + "service s { runs pod x 2 }\n"
	const changed = "«|" + bigPod + "\n»component pod" + body + "service s { runs «pod|big» x 2 }\n"
	inFull := adviceOf(model.OneMore, advice.Step{New: bigPod})
	replacing := adviceOf(model.OneMore, advice.Step{Name: "big", Old: "component big", New: bigPod})
	for _, text := range []string{
		changed + setting(bigPod),
		changed + inFull + setting("component big"),
		plain + setting("component big"),
		plain + replacing + setting("component big"),
	} {
		checkChange(t, model.AddCheck, "30s", text, "pod x")
	}
}

func TestCommentsSpellEachComponentOnce(t *testing.T) {
	steps := []advice.Step{{New: bigPod}, {New: "param wait = 1h"}, {Name: "big", Old: "component big", New: bigPod}, {Name: "s", Old: "retry 1"}}
	short := slices.Concat([]advice.Step{{New: "component big"}}, steps[1:])
	got := advice.Comments([]advice.Patch{{Steps: steps}, {Steps: steps}})
	if want := []string{advice.Patch{Steps: steps}.Comment(), advice.Patch{Steps: short}.Comment()}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
