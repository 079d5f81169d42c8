package report

import (
	"reflect"
	"testing"

	"nines/model"
)

func exactValue(m model.Measure, x float64) model.Value {
	return model.Value{Measure: m, Method: model.Exact, Value: x}
}

// TestLifeReplacesLongRun checks that a life survives its JSON form, and replaces only the measures that it has.
func TestLifeReplacesLongRun(t *testing.T) {
	given := &model.Life{Values: []model.Value{exactValue(model.Outages, 7)}, Mission: model.Year}
	life := newLife(given)
	if got := life.toModel(); !reflect.DeepEqual(got, given) {
		t.Errorf("got %+v back from %+v", got, given)
	}
	longRun := newMeasures([]model.Value{exactValue(model.Outages, 0), exactValue(model.MTTF, 9)})
	want := newMeasures([]model.Value{exactValue(model.Outages, 7), exactValue(model.MTTF, 9)})
	if got := longRun.WithLife(life); !reflect.DeepEqual(got, want) || reflect.DeepEqual(longRun, want) {
		t.Errorf("got %+v from %+v, want a new map with %+v", got, longRun, want)
	}
}

// TestLifeNote checks that the note names just the services and measures that have averages over a life.
func TestLifeNote(t *testing.T) {
	living := func(name string, mission float64) Result {
		life := &model.Life{Values: []model.Value{exactValue(model.MeanOutage, 60)}, Mission: mission}
		return Result{Target: Target{Name: name}, Life: newLife(life)}
	}
	repaired := Result{Target: Target{Name: "db"}}
	for want, results := range map[string][]Result{
		"": {repaired},
		"a ends up down for good. For the outage length, only the time until then counts.":              {repaired, living("a", 0), living("a", 0)},
		"a and b end up down for good. For the outage length, only the time during the mission counts.": {living("a", 1), living("b", 1)},
	} {
		if got := LifeNote(results, []model.Measure{model.Downtime, model.MeanOutage}); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
