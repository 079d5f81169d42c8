package judge

import (
	"slices"
	"strings"
	"testing"
)

// TestCalledServiceIsNoHeadline has the ways in which a caller bypasses the node of a service.
func TestCalledServiceIsNoHeadline(t *testing.T) {
	const price = "service price { runs pod x 2  errors 1% }\n"
	for _, text := range []string{
		price + "service front { needs price retry 1 }",
		price + "service front { calls price retry 1 }",
		price + "service front { needs price retry 1 tolerates 1m }",
		price + "service cart { needs price retry 1 }\nservice front { uses cart }",
		price + "service front { runs price x 2 retry 1 }",
		price + "service front { demand 90 rps  needs price }\nservice batch { demand 90 rps priority low  needs price }\n" +
			"# [background: batch]",
	} {
		sys := load(t, "component pod { fails every 30d repair 5m  capacity 100 rps }\n"+text)
		if got := Choose(sys, nil); !slices.Equal(got, []string{"front"}) {
			t.Errorf("%s\ngot %q, want front", text, got)
		}
	}
}

func TestBackgroundServices(t *testing.T) {
	const services = `component db { availability 99.9% repair 1h }
		service shop { needs db }
		service migrate { needs shop }
		`
	for more, want := range map[string]string{
		"":                              "migrate",
		"# [background: migrate, gone]": "shop",
		"# [background: migrate, shop]": "migrate",
		"# [background: migrate]\nslo migrate 99%":                "migrate",
		"# [background: migrate]\nservice journey { needs shop }": "journey",

		"# [public: shop]":                     "shop",
		"# [public: shop]\nslo migrate 99%":    "migrate",
		"# [entry: shop]\nslo migrate 99%":     "shop",
		"# [public: shop]\n# [entry: migrate]": "migrate",
		"# [public: shop]\n# [entry: gone]":    "shop",
	} {
		sys := load(t, services+more)
		if got := strings.Join(Choose(sys, nil), " "); got != want {
			t.Errorf("%q: got %s, want %s", more, got, want)
		}
	}
}

func TestStandbyInHeadline(t *testing.T) {
	const services = `component db { fails every 90d repair 1h }
		service east { runs db x 1 }
		service west { runs db x 1 }
		`
	const site = "standby site { east, west switch 5m }\n"
	for more, want := range map[string]string{
		site: "site",
		"standby site { east, west switch 5m serves 30% for 20m }": "site",
		site + "service shop { needs site }":                       "shop",
		site + "require site.availability >= 99%":                  "site",
		site + "require east.availability >= 99%":                  "east",
		"standby pair { db x 2 switch 1m }":                        "east west",
	} {
		sys := load(t, services+more)
		if got := strings.Join(Choose(sys, nil), " "); got != want {
			t.Errorf("%q: got %s, want %s", more, got, want)
		}
	}
}

// TestStoreInHeadline checks that a store is no headline if a service for users needs one of its views.
func TestStoreInHeadline(t *testing.T) {
	const store = `component disk { fails every 1y repair 1h }
		store db { disk x 3 read 1 write 2 }
		service web { fails every 1y repair 1h }
		`
	for more, want := range map[string]string{
		"":                                "db web",
		"service shop { needs db.write }": "shop web",
		"service job { needs db.read }\n# [background: job]": "db web",
	} {
		got := Choose(load(t, store+more), nil)
		slices.Sort(got)
		if strings.Join(got, " ") != want {
			t.Errorf("%q: got %q, want %s", more, got, want)
		}
	}
}

// TestRequirementMakesHeadline checks which requirements single out a target.
func TestRequirementMakesHeadline(t *testing.T) {
	const services = db + `quorum q { db x 3 }
		service api { needs q }
		service shop { needs api }
		service blog { needs db }
		`
	for more, want := range map[string]string{
		"require blog.mttf >= 1d":                       "blog",
		"require api.mttf >= 1d":                        "shop blog",
		"require api.mttf >= 1d\n# [public: api, blog]": "api",
		"require api.mttf >= 1d\nslo q 99%":             "shop blog",
		"slo api 99%":                                   "api",
	} {
		if got := strings.Join(Choose(load(t, services+more), nil), " "); got != want {
			t.Errorf("%q: got %s, want %s", more, got, want)
		}
	}
}
