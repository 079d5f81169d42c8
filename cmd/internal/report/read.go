package report

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"nines/cmd/internal/lists"
	"nines/model"
)

// ErrNewer means that a result has a format version that this program does not know.
var ErrNewer = errors.New("a newer version of nines wrote it")

// Read reads a result that was written as JSON by this or another version of
// nines. Rules are those that check explains.
func Read(text []byte, rules []Rule) (Output, error) {
	var head struct {
		Header
		Reports []json.RawMessage
	}
	if err := json.Unmarshal(text, &head); err != nil {
		if syntax := (*json.SyntaxError)(nil); errors.As(err, &syntax) {
			return nil, fmt.Errorf("it is not a JSON result of nines: %w", err)
		}
		return nil, errors.New("it is not a JSON result of nines")
	}
	major, _, _ := strings.Cut(head.FormatVersion, ".")
	if number, err := strconv.Atoi(major); err != nil || number < 1 {
		return nil, fmt.Errorf("it has no valid format_version (found %q)", head.FormatVersion)
	} else if number > 2 {
		return nil, fmt.Errorf("%w in format %s, and this version reads only formats 1 and 2", ErrNewer, head.FormatVersion)
	}
	var out readable
	switch {
	case head.Command == "check" && head.Reports != nil:
		out = &Checks{rules: rules}
	case head.Command == "check":
		out = &Check{}
	case head.Command == "diff":
		out = &Diff{}
	case head.Command == "eval" || head.Command == "simulate":
		out = &Report{}
	case head.Command == "sweep":
		out = &Sweep{}
	default:
		return nil, fmt.Errorf("it is a result of %s, and only results of eval, simulate, check, diff and sweep can be rendered", head.Command)
	}
	if err := decode(text, out, head.FormatVersion == FormatVersion); err != nil {
		return nil, err
	}
	if isVersion1(head.FormatVersion) {
		out.upgrade()
	}
	if err := out.validate(); err != nil {
		return nil, err
	}
	out.header().FormatVersion = FormatVersion
	if one, is := out.(*Check); is {
		return NewChecks([]Check{*one}, rules), nil
	}
	return out, nil
}

// decode unmarshals an output. If strict, unknown members are errors. Errors have a line and a column where possible.
func decode(text []byte, into any, strict bool) error {
	d := json.NewDecoder(bytes.NewReader(text))
	if strict {
		d.DisallowUnknownFields()
	}
	err := d.Decode(into)
	if err == nil {
		return nil
	}
	at, why := -1, strings.TrimPrefix(err.Error(), "json: ")
	if wrong := (*json.UnmarshalTypeError)(nil); errors.As(err, &wrong) {
		at, why = int(wrong.Offset), fmt.Sprintf("%s cannot be of type %s", wrong.Field, wrong.Value)
	} else if name, unknown := strings.CutPrefix(why, "unknown field "); unknown && bytes.Count(text, []byte(name)) == 1 {
		at = bytes.Index(text, []byte(name))
	}
	if at < 0 {
		return errors.New(why)
	}
	before := text[:at]
	return fmt.Errorf("line %d, column %d: %s", 1+bytes.Count(before, []byte("\n")), len(before)-bytes.LastIndexByte(before, '\n'), why)
}

// A readable output can be read back from JSON.
type readable interface {
	Output
	upgrade()        // converts it from version 1 of the format
	validate() error // refuses what a format could not write
}

// validateAll returns the first error of a list.
func validateAll[T any](list []T, validate func(*T) error) error {
	for i := range list {
		if err := validate(&list[i]); err != nil {
			return err
		}
	}
	return nil
}

func (m Measures) validate() error {
	for _, measure := range model.Measures() {
		if v, there := m[measure]; there && (v.Unit != measure.Unit() || !slices.Contains([]model.Method{model.Exact, model.Approximate, model.Simulated}, v.Method)) {
			return fmt.Errorf("%s has an invalid unit (%q) or method (%q)", measure, v.Unit, v.Method)
		}
	}
	return nil
}

func (r *Result) validate() error {
	if !slices.Contains([]string{"system", "service", "store", "standby"}, r.Kind) {
		return fmt.Errorf("%s has the invalid kind %q", r.Name, r.Kind)
	}
	return r.shownMeasures().validate()
}

func (r *requirement) validate() error {
	if r != nil && sign(r.Status) == "" {
		return fmt.Errorf("%s has the invalid status %q", r.Text, r.Status)
	}
	return nil
}

// takeSeed copies the seed into the simulation, which is written without it.
func (r *Report) takeSeed() error {
	if r.Simulation == nil {
		return nil
	}
	if r.Seed == nil {
		return errors.New("a simulation has no seed")
	}
	r.Simulation.Seed = *r.Seed
	return nil
}

func (r *Report) validate() error {
	if r.Results == nil {
		return errors.New("it has no results")
	}
	for _, h := range r.Headline {
		if r.ResultOf(h.Name) == nil {
			return fmt.Errorf("its headline names %s, which has no result", h.Name)
		}
	}
	if err := validateAll(r.Requirements, (*requirement).validate); err != nil {
		return err
	}
	return cmp.Or(r.takeSeed(), validateAll(r.Results, func(res *Result) error {
		switch {
		case res.Verified != nil && r.verification() == nil:
			return errors.New("an older version of nines wrote it with --verify, and did not save the simulation")
		case res.Spread != nil && r.resultSimulation() == nil:
			return fmt.Errorf("%s has distributions, but there is no simulation", res.Name)
		}
		return res.validate()
	}))
}

func (c *Check) validate() error {
	if c.Requirements == nil {
		return errors.New("it has no requirements")
	}
	c.FormatVersion = FormatVersion
	return cmp.Or(c.takeSeed(), validateAll(c.Requirements, (*requirement).validate))
}

func (c *Checks) validate() error { return validateAll(c.Reports, (*Check).validate) }

func (d *Diff) validate() error {
	// What was added has an after, what was removed a before, and all else both.
	sides := func(name, how string, before, after bool) error {
		if !before && how != "added" || !after && how != "removed" {
			return fmt.Errorf("%s lacks its value before or after the change", name)
		}
		return nil
	}
	return cmp.Or(validateAll(d.Changes, func(c *Change) error {
		if slices.ContainsFunc(c.Lines, func(line string) bool { return !strings.HasPrefix(line, "+ ") && !strings.HasPrefix(line, "- ") }) {
			return fmt.Errorf("a line of %s has no sign", c.heading())
		}
		return nil
	}), validateAll(d.Results, func(c *resultChange) error {
		return cmp.Or(sides(c.Name, c.How, c.Before != nil, c.After != nil), c.Before.validate(), c.After.validate())
	}), validateAll(d.Requirements, func(c *requirementChange) error {
		return cmp.Or(sides(c.Text, c.How, c.Before != nil, c.After != nil), c.Before.validate(), c.After.validate())
	}))
}

func (s *Sweep) validate() error {
	if s.Measures == nil {
		return errors.New("an older version of nines wrote this sweep, and did not save its measures")
	}
	if v := lists.Find(s.Varied, func(v Varied) bool { return len(v.Written) != len(v.Values) }); v != nil {
		return errors.New("the values of " + v.Name + " are not all written")
	}
	if s.Size() != len(s.Points) || len(s.Points) == 0 {
		return errors.New("it does not have a point for every combination of values")
	}
	return validateAll(s.pooled().Results, (*Result).validate)
}
