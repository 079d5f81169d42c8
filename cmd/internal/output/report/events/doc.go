// Package events holds and writes stories and replays.
package events
