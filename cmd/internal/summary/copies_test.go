package summary

import (
	"testing"

	"nines/model"
)

// TestFixInEachCopy checks that a fix for all copies of a failure domain names that domain after its place.
func TestFixInEachCopy(t *testing.T) {
	names := NamesIn(&model.System{Parts: []model.Part{
		{Kind: model.Domain, Name: "region[1]"},
		{Kind: model.Component, Name: "region[1].db", Title: "Database", Template: "db"},
	}})
	for inEachCopy, want := range map[bool]string{
		true:  "add a second Database, in each copy of region",
		false: "add a second Database in region, in each copy",
	} {
		fix := model.Improvement{Change: model.OneMore, Parts: 1, Where: "each copy", InEachCopy: inEachCopy}
		fix.Subject.Name = "region.db"
		if got := names.Fix(fix).String(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
