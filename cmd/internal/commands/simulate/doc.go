// Package simulate has the commands simulate and merge.
package simulate
