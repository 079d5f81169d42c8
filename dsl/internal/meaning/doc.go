// Package meaning states what a request does, as an interpreter of the model text. Only tests use it.
//
// The solver, the simulator and package reference all read the compiler's output, so they cannot find an error in the
// compiler. This package shares only the parser with it. It is slow, and covers only the constructs that decide where
// requests go. [Read] refuses all others.
//
// The interpreter looks at one [State] at a time. It follows a request once for each combination of its random choices,
// so its results are exact. Rates and times of failures only decide how likely a state is, and are not read.
//
// To learn the meaning of the language, read these files in order:
//
//	state.go      what has failed, and what the load balancers know about it
//	request.go    a request and its random choices
//	service.go    what a service does with a request
//	route.go      expressions, caches, load balancers and standby groups of services
//	group.go      components, and the groups that they form
//	shared.go     the two rules that relate a fallback or a retry to the first try
//	selection.go  which `hits` and `via` clauses select the same requests
//	load.go       the load on each capacity, and the share that it admits
//
// The other files turn the syntax tree into these types.
package meaning
