// Package symbols holds the files, namespaces and declared names of a model.
package symbols
