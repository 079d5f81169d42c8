// Package dsl compiles a model file into a *model.System. It resolves names, expands arrays and replicas, converts
// quantities to base units and checks the result. Pass the system to analytic.Evaluate to calculate its availability,
// or to montecarlo.Simulate to simulate it. Package dsl/write converts a system back into a model file.
//
// The language reference is in docs/language, and the grammar is in dsl/syntax.
//
// [Parse] returns a [Source], which can be loaded many times with different [Options]. [Source.Load] runs these passes:
//
//  1. Rewrite shorthand into core forms (rewrite).
//  2. Declare a symbol for each name, with one namespace for each file and each copy of a domain (declare).
//  3. Evaluate the params (eval).
//  4. Create the parts, which are the things that fail, and place them in failure domains (parts).
//  5. Build the nodes, which combine parts into groups, services and systems (nodes).
//  6. Propagate error rates and demand through the nodes.
//  7. Read requirements, shocks, crews, maintenance and costs (require, operations).
//  8. Apply health checks, ejection and timeouts to the failures of the members of groups.
//  9. Check for cycles, and warn about likely mistakes (lint).
//  10. Route the requests of services that run other services, and give the attempts of retried calls their own nodes.
//  11. Copy the nodes whose results depend on the priority of a request.
//  12. Join the stages of deploys. Add the parts through which starts and failovers see deploys and tolerated outages.
//  13. Warn about every setting that has no effect (lint, diag).
//
// The names in parentheses are packages in dsl/internal, and compile.go has the exact order. The passes that transform
// the graph without evaluating expressions are in package internal/lower.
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
