// Package listings holds and writes the small tables of known, nines, fit and import.
package listings
