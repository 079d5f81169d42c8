// Package core has the commands that a new user needs first: init, eval, explain, improve, check and watch.
package core
