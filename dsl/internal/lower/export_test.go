package lower

// EverythingUp is for the tests that compile a model.
var EverythingUp = everythingUp
