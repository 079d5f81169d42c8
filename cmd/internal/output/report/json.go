package report

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"strings"

	"nines/cmd/internal/summary"
	"nines/cmd/internal/words/quantity"
	"nines/model"
)

// A member is a name and a value in a JSON object.
type member struct {
	name  string
	value any
}

// object encodes a JSON object whose members keep their order. The error is always nil, and is there so that a
// MarshalJSON method can return the result directly.
func object(members []member) ([]byte, error) {
	var texts []string
	for _, m := range members {
		texts = append(texts, ToJSON(m.name)+":"+ToJSON(m.value))
	}
	return []byte("{" + strings.Join(texts, ",") + "}"), nil
}

// ToJSON returns v as indented JSON, without escaping <, > and &. It panics if v cannot be encoded.
func ToJSON(v any) string {
	var b strings.Builder
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	e.SetIndent("", "  ")
	if err := e.Encode(v); err != nil {
		panic(err)
	}
	return b.String()
}

// Params is a list of params that JSON represents as an object from names to values.
type Params []model.Param

// MarshalJSON writes the params with finite values, in order.
func (p Params) MarshalJSON() ([]byte, error) {
	var members []member
	for _, param := range p {
		if quantity.Finite(param.Value) {
			members = append(members, member{name: param.Name, value: param.Value})
		}
	}
	return object(members)
}

// UnmarshalJSON reads an object from names to numbers, keeping the order of its members. It returns an error for any
// other JSON.
func (p *Params) UnmarshalJSON(text []byte) error {
	d := json.NewDecoder(bytes.NewReader(text))
	if t, err := d.Token(); err != nil || t != json.Delim('{') {
		return cmp.Or(err, errors.New("expected an object"))
	}
	*p = nil
	for d.More() {
		name, err := d.Token()
		if err != nil {
			return err
		}
		param := model.Param{Name: name.(string)} // the key of a JSON object is always a string
		if err := d.Decode(&param.Value); err != nil {
			return err
		}
		*p = append(*p, param)
	}
	return nil
}

// Diagnostics is a list that is encoded as a JSON array of [Diagnostic] objects.
type Diagnostics []model.Diagnostic

// A Diagnostic is the JSON form of a model.Diagnostic. It leaves out the related position and the suggested edit.
type Diagnostic struct {
	Severity string `json:"severity" schema:"severity"` // how serious the message is
	Code     string `json:"code" schema:"code"`         // the stable identifier of the message, which nines explain-code describes
	Summary  string `json:"summary"`                    // the problem, in words
	Position
	Help  string `json:"help,omitempty"`  // a suggested action, in words
	Minor bool   `json:"minor,omitempty"` // it is probably intended, so a brief output can leave it out
}

// NewDiagnostic converts d to its JSON form, with the command-line hint for its code.
func NewDiagnostic(d model.Diagnostic) Diagnostic {
	d = summary.WithHint(d)
	return Diagnostic{
		Severity: d.Severity.String(),
		Code:     d.Code,
		Summary:  d.Summary,
		Position: Position(d.Pos),
		Help:     d.Help,
		Minor:    d.Minor,
	}
}

// MarshalJSON writes the diagnostics as an array, even if the list is nil.
func (list Diagnostics) MarshalJSON() ([]byte, error) {
	out := make([]Diagnostic, len(list))
	for i, d := range list {
		out[i] = NewDiagnostic(d)
	}
	return []byte(ToJSON(out)), nil
}

// UnmarshalJSON reads an array of diagnostics, and returns an error for any other JSON. It treats an unknown severity
// as a note.
func (list *Diagnostics) UnmarshalJSON(text []byte) error {
	var written []Diagnostic
	if err := json.Unmarshal(text, &written); err != nil {
		return errors.New("its diagnostics are damaged")
	}
	*list = nil
	for _, d := range written {
		severity := model.Note
		switch d.Severity {
		case "error":
			severity = model.Error
		case "warning":
			severity = model.Warning
		}
		*list = append(*list, model.Diagnostic{
			Severity: severity,
			Code:     d.Code,
			Summary:  d.Summary,
			Help:     d.Help,
			Pos:      model.Pos(d.Position),
			Minor:    d.Minor,
		})
	}
	return nil
}

// A Position is the JSON form of a model.Pos.
type Position struct {
	File      string `json:"file,omitempty"`                       // the path of the file that this entry refers to
	Line      int    `json:"line,omitempty" schema:"number"`       // the first line, counting from 1
	Column    int    `json:"column,omitempty" schema:"number"`     // the first column, counting from 1
	EndLine   int    `json:"end_line,omitempty" schema:"number"`   // the last line
	EndColumn int    `json:"end_column,omitempty" schema:"number"` // the column after the end
}

// NonNil returns a copy of list that is never nil, so that JSON shows [] instead of null.
func NonNil[T any](list []T) []T { return append([]T{}, list...) }

// IfFinite returns a pointer to x, or nil if x is infinite or NaN.
func IfFinite(x float64) *float64 {
	if !quantity.Finite(x) {
		return nil
	}
	return &x
}

// OrElse returns *x, or other if x is nil.
func OrElse(x *float64, other float64) float64 {
	if x == nil {
		return other
	}
	return *x
}
