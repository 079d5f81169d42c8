package model

import "nines/model/internal/fields"

// UnsupportedField returns the name of a field that is set in s and that a reader of systems would ignore, such as
// "Crew.Priority". It returns "" if there is none. reader is "simulator" or "openpsa". These call it themselves, and
// refuse such a system.
func (s *System) UnsupportedField(reader string) string { return fields.Unsupported(reader, s) }
