// Package publish has the commands report, plot, graph, render and export.
package publish
