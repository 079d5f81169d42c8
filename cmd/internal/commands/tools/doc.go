// Package tools has the commands fmt, lsp, nines and version.
package tools
