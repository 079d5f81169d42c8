// Package units parses numbers with units, and calculates with them exactly.
package units
