package live

import (
	"context"
	"reflect"
	"slices"
	"strings"
	"testing"

	"nines/dsl"
	"nines/model/modeltest"
)

// TestValidCounts checks the first and the last stop of each count.
func TestValidCounts(t *testing.T) {
	const pod = "component pod { fails every 30d repair 1h }\n"
	for text, want := range map[string]string{
		"service s { runs 2 of pod x 3 }":                                     "1-3 2-10",
		"param n = 6\nservice s { runs 3 of pod x n }":                        "3-12 1-6",
		"component c[3] { fails every 1y repair 1h }\nsystem s = c[2]":        "2-10",
		"store s { pod x 1 read 1 write 1 }":                                  "1-10 1-1 1-1",
		"service s { runs 2 of typo x 3 }":                                    "1-10 1-10",
		"service s { runs 2 of pod x 3 }\nrequire typo.availability >= 99%\n": "1-3 2-10",
	} {
		var got []string
		for _, p := range SlidersOf(t.Context(), request(pod+text)).Params {
			if p.IsLimited {
				got = append(got, p.Stops[0].Text+"-"+p.Stops[len(p.Stops)-1].Text)
			}
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%s: got %v, want %s", text, got, want)
		}
	}
}

func TestSlidersAfterTimeout(t *testing.T) {
	const text = "use \"pod.nines\" as lib\nservice s { runs 2 of lib.pod x 3 }"
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	r := request(text)
	loads := 0
	r.Open = func(_, name string) (dsl.File, error) {
		if loads++; loads > 1 {
			cancel()
		}
		return dsl.File{Name: name, Text: []byte("component pod { fails every 30d repair 1h }")}, nil
	}
	for i, p := range SlidersOf(ctx, r).Params {
		if !reflect.DeepEqual(p.Stops, paramsOf(text)[i].Stops) {
			t.Errorf("got %+v", p)
		}
	}
}

// A limited param keeps exactly the stops with which the model compiles.
func TestCountsOfExamples(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	for _, name := range []string{"webshop", "store", "erasure-coding", "byzantine", "common-cause", "partition", "timing"} {
		text := example(t, name)
		trimmed := SlidersOf(t.Context(), request(text)).Params
		var parser dsl.Parser
		for i, p := range paramsOf(text) {
			want := slices.DeleteFunc(slices.Clone(p.Stops), func(stop Stop) bool {
				if !p.IsLimited {
					return false
				}
				sys, _ := parser.Parse("m", []byte(edited(text, Edit{Place: p.Place, Text: stop.Text}))).Load(dsl.Options{})
				return sys == nil
			})
			if got := trimmed[i]; !slices.Equal(got.Stops, want) || got.Stops[got.At] != p.Stops[p.At] {
				t.Errorf("%s: %s has the stops %v, want %v", name, p.Name, got.Stops, want)
			}
		}
	}
}
