// Package core has the commands init, eval, explain, improve, check and watch.
package core
