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

// hover describes the word at the cursor: the availability of a name, or the meaning of a keyword.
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
				told += " (Calculated before your last edit.)"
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

// about describes a name: the value of a param, or the availability of a component or service and the downtime that it
// causes in others.
func (f *evaluation) about(name *dsl.Name) string {
	// instance says which instance the numbers are for, because instances can have different params.
	instance := func(full string) string {
		if full == name.Full {
			return ""
		}
		return " (" + full + ")"
	}
	if p, ok := f.params[name.Full]; ok {
		if p.Declared != "" {
			return p.Text + instance(p.Name) + ". The true value is in this range with 90 % probability."
		}
		return p.Worth + instance(p.Name)
	}
	result := f.results[name.Full]
	scope := ""
	cause := "Causes "
	if result != nil {
		scope = instance(result.Target.Name)
		cause = "Its own failures cause "
	} else if part := f.parts[name.Full]; part != nil {
		result = evaluateAlone(part)
		scope = " on its own" + instance(part.Template)
	}

	var sentences []string
	if result != nil {
		if up := quantity.Of(result, model.Availability); up != "" {
			sentence := up + " available" + scope
			if downtime, ok := result.Find(model.Downtime); ok && downtime.Value > 0 {
				sentence += ", with " + quantity.Of(result, model.Downtime) + " of downtime per year"
			}
			sentences = append(sentences, sentence+".")
		}
	}
	const maxShares = 3
	const minShare = 0.0005 // Anything smaller would print as 0.0 %.
	var shares []string
	for _, b := range f.burdens[name.Full] {
		if len(shares) == maxShares || b.share < minShare {
			break
		}
		shares = append(shares, fmt.Sprintf("%.1f %% of the downtime of %s", 100*b.share, b.target))
	}
	if len(shares) > 0 {
		sentences = append(sentences, cause+strings.Join(shares, ", ")+".")
	}
	if len(sentences) == 0 {
		return f.why
	}
	return strings.Join(sentences, " ")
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
