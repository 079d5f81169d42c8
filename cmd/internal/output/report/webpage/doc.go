// Package webpage writes the HTML report.
package webpage
