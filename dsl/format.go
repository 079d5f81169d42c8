package dsl

import (
	"nines/dsl/internal/diag"
	"nines/dsl/internal/symbols"
	"nines/dsl/syntax"
	"nines/model"
)

// Format returns a model file in the canonical layout of `nines fmt`. If the file does not parse, it returns nil and
// the syntax errors.
func Format(name string, src []byte) ([]byte, []model.Diagnostic) {
	source := symbols.ParseFile(name, src)
	if len(source.Errs) > 0 {
		reasons := diag.NewReporter(source.DiagFile()).SortedDiagnostics()
		for i := range reasons {
			reasons[i].Severity = model.Error // an error in a requirement is otherwise only a warning
		}
		return nil, reasons
	}
	return syntax.Print(source.File), nil
}
