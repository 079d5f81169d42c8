// Package publish has the commands that put a model or its results into a form to share: report, plot, graph, render
// and export.
package publish
