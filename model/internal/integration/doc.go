// Package integration holds the tests of package model that need the compiler, an engine or modeltest. Beside the
// internal tests of model, they would make Go compile those packages a second time.
package integration
