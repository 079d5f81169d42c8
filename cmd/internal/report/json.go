package report

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"strings"

	"nines/cmd/internal/lists"
	"nines/cmd/internal/quantity"
	"nines/cmd/internal/summary"
	"nines/model"
)

// A member is one of a JSON object.
type member struct {
	name  string
	value any
}

// object writes a JSON object whose members keep their order.
func object(members []member) ([]byte, error) {
	texts := lists.Map(members, func(m member) string { return toJSON(m.name) + ":" + toJSON(m.value) })
	return []byte("{" + strings.Join(texts, ",") + "}"), nil
}

// toJSON writes v indented, with <, > and & as they are.
func toJSON(v any) string {
	var b strings.Builder
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	e.SetIndent("", "  ")
	if err := e.Encode(v); err != nil {
		panic(err) // everything here can be written
	}
	return b.String()
}

// params are written as an object whose members keep their order.
type params []model.Param

func (p params) MarshalJSON() ([]byte, error) {
	finite := lists.Filter(p, func(p model.Param) bool { return quantity.Finite(p.Value) })
	return object(lists.Map(finite, func(p model.Param) member { return member{p.Name, p.Value} }))
}

func (p *params) UnmarshalJSON(text []byte) error {
	d := json.NewDecoder(bytes.NewReader(text))
	if t, err := d.Token(); err != nil || t != json.Delim('{') {
		return cmp.Or(err, errors.New("expected an object"))
	}
	for *p = nil; d.More(); {
		name, err := d.Token()
		if err != nil {
			return err
		}
		param := model.Param{Name: name.(string)}
		if err := d.Decode(&param.Value); err != nil {
			return err
		}
		*p = append(*p, param)
	}
	return nil
}

// diagnostics are written without their second position and their edit.
type diagnostics []model.Diagnostic

type diagnostic struct {
	Severity string `json:"severity" schema:"severity"`
	Code     string `json:"code" schema:"code"`
	Summary  string `json:"summary"`
	position
	Help string `json:"help,omitempty"`
}

func newDiagnostic(d model.Diagnostic) diagnostic {
	d = summary.WithHint(d)
	return diagnostic{d.Severity.String(), d.Code, d.Summary, position(d.Pos), d.Help}
}

func (list diagnostics) MarshalJSON() ([]byte, error) {
	return []byte(toJSON(nonNil(lists.Map(list, newDiagnostic)))), nil
}

func (list *diagnostics) UnmarshalJSON(text []byte) error {
	var written []diagnostic
	if err := json.Unmarshal(text, &written); err != nil {
		return errors.New("its diagnostics are damaged")
	}
	*list = lists.Map(written, func(d diagnostic) model.Diagnostic {
		severity, known := map[string]model.Severity{"error": model.Error, "warning": model.Warning}[d.Severity]
		if !known {
			severity = model.Note
		}
		return model.Diagnostic{Severity: severity, Code: d.Code, Summary: d.Summary, Help: d.Help, Pos: model.Pos(d.position)}
	})
	return nil
}

// A position is a model.Pos with the names that it has in JSON.
type position struct {
	File      string `json:"file,omitempty"`
	Line      int    `json:"line,omitempty" schema:"number"`
	Column    int    `json:"column,omitempty" schema:"number"`
	EndLine   int    `json:"end_line,omitempty" schema:"number"`
	EndColumn int    `json:"end_column,omitempty" schema:"number"`
}

// nonNil makes an empty list be written as [], not as null.
func nonNil[T any](list []T) []T { return append([]T{}, list...) }

// ifFinite is nil for what is no finite number.
func ifFinite(x float64) *float64 {
	if !quantity.Finite(x) {
		return nil
	}
	return &x
}

// orElse is *x, and another number where there is none.
func orElse(x *float64, other float64) float64 {
	if x == nil {
		return other
	}
	return *x
}
