// Package eval evaluates quantities, params and distributions.
package eval
