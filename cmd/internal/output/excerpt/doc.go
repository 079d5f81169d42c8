// Package excerpt prints diagnostics with their source lines.
package excerpt
