package answer

import (
	"testing"

	"nines/model"
)

func TestPartnerOf(t *testing.T) {
	const minute, day = 60, 86400
	earlier := []model.Case{
		{Repair: 5 * minute}, {Repair: day}, {Repair: 10 * minute},
		{Variant: "worst"}, {Repair: 5 * minute, Variant: "worst"}, {Repair: day, Variant: "worst"},
	}
	for _, c := range []struct {
		c       model.Case
		earlier []model.Case
		want    int
	}{
		{model.Case{Repair: 5 * minute}, earlier, 0},
		{model.Case{Repair: day}, earlier, 1},
		{model.Case{Repair: 8 * minute}, earlier, 2},
		{model.Case{Repair: 20 * minute}, earlier, model.None},
		{model.Case{Repair: 120 * minute}, earlier, 1},
		{model.Case{Variant: "worst"}, earlier, 3},
		{model.Case{Repair: day, Variant: "worst"}, earlier, 5},
		{model.Case{Repair: day, Variant: "best"}, earlier, 1},
		{model.Case{Variant: "best"}, earlier, model.None},
		{model.Case{Repair: day}, nil, model.None},
		{model.Case{Repair: day, Variant: "worst"}, earlier[3:4], 0},
	} {
		if got := partnerOf(c.c, c.earlier); got != c.want {
			t.Errorf("%+v: got %d, want %d", c.c, got, c.want)
		}
	}
}
