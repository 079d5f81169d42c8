// Package build identifies this version of nines.
package build
