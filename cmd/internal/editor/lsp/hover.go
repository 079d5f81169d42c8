package lsp

import (
	"context"
	"fmt"
	"strings"
	"time"

	"nines/cmd/internal/analyze/answer"
	"nines/cmd/internal/summary"
	"nines/cmd/internal/words/quantity"
	"nines/dsl"
	"nines/model"
)

// An object is a JSON object.
type object = map[string]any

// markdown wraps Markdown text in the protocol's MarkupContent.
func markdown(text string) object { return object{"kind": "markdown", "value": text} }

// nameAt returns the declaration that the name at a position refers to, and the range of that occurrence. It returns
// nil if there is no name there.
func (d *document) nameAt(at position) (*dsl.Name, model.Pos) {
	line, column := d.lineAndColumn(at)
	return d.index().At(d.path, line, column)
}

// hover handles textDocument/hover. For a name, it shows the declaration and its results. For a keyword, it shows the
// meaning.
func (s *server) hover(d *document, params *requestParams) (any, error) {
	// Do not wait for the latest edit to be indexed. Look the name up in the last version that has an index.
	indexed, at := d.mapToIndexed(params.Position)
	name, place := indexed.nameAt(at)
	if name == nil {
		help := keywordHelp(lineText(d.lines(), params.Position.Line+1), params.Position.Character)
		if help == "" {
			return nil, nil
		}
		return object{"contents": markdown(help)}, nil
	}
	text := declarationBlock(name)
	if e := s.evaluations[d.path]; e != nil {
		if results := e.describe(name); results != "" {
			text += "\n" + results
			if e.stale {
				text += " (Calculated before your last edit.)"
			}
		}
	}
	// place is a range in the indexed version. Shift it to its line in the current version.
	place.Line += params.Position.Line - at.Line
	place.EndLine = place.Line
	return object{"contents": markdown(text), "range": spanOf(d.lines(), place)}, nil
}

// keywordHelp returns the explanation of the keyword at an offset in a line, in UTF-16 code units. It returns "" if
// there is no keyword there, or if the offset is in a comment.
func keywordHelp(line string, character int) string {
	// Start at the cursor, and extend to the whole word in both directions.
	end := byteOffset([]string{line}, position{Character: character})
	start := end - len(trailingName().FindString(line[:end]))
	for end < len(line) && isKeywordByte(line[end]) {
		end++
	}
	if strings.Contains(line[:start], "#") {
		return ""
	}
	return dsl.About(line[start:end])
}

// isKeywordByte reports whether c is an ASCII letter or an underscore.
func isKeywordByte(c byte) bool {
	return c == '_' || ('a' <= c && c <= 'z') || ('A' <= c && c <= 'Z')
}

// declarationBlock returns the source of a declaration as a Markdown code block of at most 12 lines.
func declarationBlock(name *dsl.Name) string {
	const maxLines = 12
	lines := strings.Split(name.String(), "\n")
	if len(lines) > maxLines {
		lines = append(lines[:maxLines-1], "  # ...")
	}
	return "```nines\n" + strings.Join(lines, "\n") + "\n```"
}

// describe returns the hover text for a name: the value of a param, or the availability of a component or service and
// the downtime that it causes in others. If there is nothing to show, it returns e.failure, which may be "".
func (e *evaluation) describe(name *dsl.Name) string {
	if p, ok := e.params[name.Full]; ok {
		return describeParam(name, p)
	}
	var availability string
	cause := "Causes "
	if result := e.results[name.Full]; result != nil { // a service or system
		availability = describeAvailability(result, instanceSuffix(name, result.Target.Name))
		cause = "Its own failures cause "
	} else if part := e.parts[name.Full]; part != nil { // a component or failure domain
		availability = describeAvailability(evaluateAlone(part), " on its own"+instanceSuffix(name, part.Template))
	}

	var sentences []string
	if availability != "" {
		sentences = append(sentences, availability)
	}
	if shares := describeShares(e.shares[name.Full]); len(shares) > 0 {
		sentences = append(sentences, cause+strings.Join(shares, ", ")+".")
	}
	if len(sentences) == 0 {
		return e.failure
	}
	return strings.Join(sentences, " ")
}

// describeAvailability returns a sentence of the form "A available, with D of downtime per year." It inserts qualifier
// after the word "available". It returns "" if result is nil or has no availability.
func describeAvailability(result *model.Result, qualifier string) string {
	if result == nil {
		return ""
	}
	up := quantity.Of(result, model.Availability)
	if up == "" {
		return ""
	}
	sentence := up + " available" + qualifier
	downtime, ok := result.Find(model.Downtime)
	if quantity.FormOf(downtime) == quantity.Unknown {
		return "The availability is unknown. Estimate it with `nines simulate`."
	}
	if ok && downtime.Value > 0 {
		sentence += ", with " + quantity.Of(result, model.Downtime) + " of downtime per year"
	}
	a := summary.AccuracyOf([]summary.Shown{{Value: downtime}})
	if ok && a.Within > 0 {
		sentence += " (" + a.Phrase() + ")"
	}
	return strings.TrimSpace(sentence + ". " + a.Assumption)
}

// describeParam returns the hover text for a param: its range if it has one, and otherwise its value.
func describeParam(name *dsl.Name, p model.Param) string {
	hasRange := p.Declared != "" // Declared is set only for a param with a range.
	if hasRange {
		return p.Text + instanceSuffix(name, p.Name) + ". The true value is in this range with 90 % probability."
	}
	return p.Worth + instanceSuffix(name, p.Name) // Worth is the value with its unit.
}

// instanceSuffix returns a text such as " (eu[1].db)", which says which instance of name a hover describes. It returns
// "" if the instance has no indexes.
func instanceSuffix(name *dsl.Name, instance string) string {
	if instance == name.Full {
		return ""
	}
	return " (" + instance + ")"
}

// describeShares returns a phrase such as "12.5 % of the downtime of shop" for each of the first three shares. It
// stops at a share below 0.05 %. The shares must be in descending order.
func describeShares(shares []downtimeShare) []string {
	const maxShares = 3
	const minShare = 0.0005 // Anything smaller would print as 0.0 %.
	var phrases []string
	for _, s := range shares {
		if len(phrases) == maxShares || s.share < minShare {
			break
		}
		phrases = append(phrases, fmt.Sprintf("%.1f %% of the downtime of %s", 100*s.share, s.target))
	}
	return phrases
}

// evaluateAlone returns the availability of a component or failure domain, counting only its own failures. It returns
// nil if the solver fails or takes longer than 50 ms.
func evaluateAlone(part *model.Part) *model.Result {
	// Build a model that contains only this part, and report it as the only result.
	var b model.Builder
	if part.Static != nil { // it has a fixed availability instead of failure modes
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
	q := answer.Question{LongRun: true, Measures: []model.Measure{model.Availability}}
	results, _, err := answer.Engines{}.For(answer.Hover).Solve(ctx, sys, q)
	if err != nil {
		return nil
	}
	return &results[0]
}
