// Package dsl compiles a model file into a *model.System. It resolves names, expands arrays and replicas, converts
// quantities to base units and checks the result. Pass the system to analytic.Evaluate to calculate its availability,
// or to montecarlo.Simulate to simulate it. Package dsl/write converts a system back into a model file.
//
// The language reference is in docs/language, and the grammar is in dsl/syntax.
//
// [Parse] returns a [Source], which can be loaded many times with different [Options]. [Source.Load] rewrites shorthand
// into core forms, runs the phases in compile.go, and then warns about every setting that has no effect.
//
// Loading does not stop at the first error. Each statement is checked separately, a name whose declaration is invalid
// still counts as declared, and all diagnostics are returned in one list. An invalid value is reported once and left
// at its zero value, such as a nil distribution, and later passes skip it. Load never returns a system that contains
// such a value.
//
// Editors use an [Index] to find declarations and references without loading the model.
//
// This package is meant for users. To get the same results as the nines command, start with nines/cmd/analysis.
package dsl
