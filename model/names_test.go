package model_test

import (
	"testing"

	"nines/model"
)

var parsedNames = map[string]model.Name{
	"region[1].db":                   {Declared: "region[1].db"},
	"db: not noticed":                {Declared: "db", Undetected: true},
	"maintenance of db: drops":       {Role: "maintenance", Declared: "db", Drops: true},
	"maintenance of db of pg[2]":     {Role: "maintenance of db", Declared: "pg[2]"},
	"requests of east":               {Role: model.RouteRole, Declared: "east"},
	"requests of start of diesel":    {Role: model.RouteRole, Declared: "start of diesel"},
	"start of diesel":                {Role: model.StartRole, Declared: "diesel"},
	"shop over 5m":                   {Declared: "shop", Window: "5m"},
	"shop: loss of power":            {Declared: "shop", Label: "loss of power"},
	"shop: load over 90%":            {Declared: "shop", Label: "load over 90%"},
	"shop: requests of x: y":         {Declared: "shop", Label: "requests of x: y"},
	"shop: loss of DNS: not noticed": {Declared: "shop", Label: "loss of DNS", Undetected: true},
}

func TestParseName(t *testing.T) {
	for text, want := range parsedNames {
		if got := model.ParseName(text); got != want {
			t.Errorf("%q: got %#v, want %#v", text, got, want)
		}
	}
}

func FuzzParseName(f *testing.F) {
	for text := range parsedNames {
		f.Add(text)
	}
	f.Add(" of  over : ")
	f.Fuzz(func(t *testing.T, text string) {
		if got := model.ParseName(text).String(); got != text {
			t.Errorf("%q became %q", text, got)
		}
	})
}

func TestParseEvent(t *testing.T) {
	for _, want := range []model.Event{
		{Name: "pg"},
		{Name: "pg", How: "lost"},
		{Name: "shop: deploys of others", Cause: "itself"},
		{Name: "shop", Cause: "itself", How: "lost"},
		{Name: "shop: drops", Cause: "deploys"},
		{Name: "requests of east", Cause: "takeover"},
		{Name: "web", Cause: "demand"},
	} {
		if got := model.ParseEvent(want.String()); got != want {
			t.Errorf("%q: got %#v", want, got)
		}
	}
}

func TestIsRoute(t *testing.T) {
	byField := model.Node{Name: "east", Waiting: &model.Waiting{Route: true}}
	byName := model.Node{Name: model.RoutingPrefix + "east", Waiting: &model.Waiting{}}
	plain := model.Node{Name: "shop: requests of east", Waiting: &model.Waiting{}}
	if !byField.IsRoute() || !byName.IsRoute() || plain.IsRoute() {
		t.Errorf("got %v, %v and %v; want true, true and false", byField.IsRoute(), byName.IsRoute(), plain.IsRoute())
	}
}
