// Package tools has the utilities: fmt and lsp for editing models, the converter nines, and version.
package tools
