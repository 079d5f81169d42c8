// Package integration holds the tests that take a model through the whole compiler by the public API of package dsl,
// and often through an engine too. The tests of a single stage are beside that stage.
package integration
