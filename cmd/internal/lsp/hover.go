package lsp

import (
	"context"
	"fmt"
	"strings"
	"time"

	"nines/cmd/internal/quantity"
	"nines/dsl"
	"nines/model"
	"nines/model/analytic"
)

type object = map[string]any

func markdown(text string) object { return object{"kind": "markdown", "value": text} }

// name returns what is named at a place, nil for nothing.
func (d *document) name(at position) (*dsl.Name, model.Pos) {
	return d.index().At(d.path, at.Line+1, column(line(d.lines(), at.Line+1), at.Character))
}

// hover tells what stands at a place: of a name how available it is, of a word what it means.
func (s *server) hover(d *document, at *requestParams) (any, error) {
	known, was := d.mapToIndexed(at.Position)
	name, place := known.name(was)
	if name == nil {
		text := line(d.lines(), at.Position.Line+1)
		end := offset([]string{text}, position{0, at.Position.Character})
		start := end - len(trailingName().FindString(text[:end]))
		for end < len(text) && (text[end] == '_' || 'a' <= text[end]|0x20 && text[end]|0x20 <= 'z') {
			end++
		}
		about := dsl.About(text[start:end])
		if about == "" || strings.Contains(text[:start], "#") {
			return nil, nil
		}
		return object{"contents": markdown(about)}, nil
	}
	said := []string{"```nines\n" + shorten(name.String()) + "\n```"}
	if f := s.evaluations[d.path]; f != nil {
		if told := f.about(name); told != "" {
			if f.old {
				told += " (before the last change)"
			}
			said = append(said, told)
		}
	}
	place.Line += at.Position.Line - was.Line
	place.EndLine = place.Line
	return object{"contents": markdown(strings.Join(said, "\n")), "range": spanOf(d.lines(), place)}, nil
}

// shorten cuts a text to a dozen lines.
func shorten(text string) string {
	const most = 12
	if lines := strings.Split(text, "\n"); len(lines) > most {
		return strings.Join(append(lines[:most-1], "  # ..."), "\n")
	}
	return text
}

// about describes a name: the availability of a part or target and its shares of downtime, or the value of a param.
func (f *evaluation) about(name *dsl.Name) string {
	// one tells which of several copies is meant, as they may have other params
	one := func(full string) string {
		if full == name.Full {
			return ""
		}
		return " (" + full + ")"
	}
	if p, ok := f.params[name.Full]; ok {
		if p.Declared != "" {
			return p.Text + ", with 90 % certainty in this range" + one(p.Name)
		}
		return p.Worth + one(p.Name)
	}
	result, own := f.results[name.Full], ""
	if result != nil {
		own = one(result.Target.Name)
	} else if part := f.parts[name.Full]; part != nil {
		result, own = evaluateAlone(part), " by itself"+one(part.Template)
	}
	var said []string
	if result != nil {
		if up := quantity.Of(result, model.Availability); up != "" {
			said = append(said, up+own)
		}
		if down := quantity.Of(result, model.Downtime); down != "" && down != "0 s" {
			said = append(said, down+" of downtime a year")
		}
	}
	const most, little = 3, 0.0005
	for i, b := range f.burdens[name.Full] {
		if i == most || b.share < little {
			break
		}
		of := b.target
		if i == 0 {
			of = "the downtime of " + of
		}
		share := fmt.Sprintf("%.1f %% of %s", 100*b.share, of)
		if i == 0 && f.results[name.Full] != nil { // and not what it needs
			share = "itself " + share
		}
		said = append(said, share)
	}
	if said == nil {
		return f.why
	}
	return strings.Join(said, ", ")
}

// evaluateAlone evaluates a part without anything around it, nil if that takes long.
func evaluateAlone(part *model.Part) *model.Result {
	var b model.Builder
	if part.Static != nil {
		b.Report(part.Name, b.Static(part.Name, *part.Static))
	} else {
		b.Report(part.Name, b.Component(part.Name, part.Modes...))
	}
	sys, err := b.System()
	if err != nil {
		return nil
	}
	ctx, stop := context.WithTimeout(context.Background(), 50*time.Millisecond)
	defer stop()
	results, _, err := analytic.Evaluate(ctx, sys, analytic.Options{LongRun: true, Measures: []model.Measure{model.Availability}})
	if err != nil {
		return nil
	}
	return &results[0]
}
