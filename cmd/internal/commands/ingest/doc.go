// Package ingest has the commands that read outside data: import, known, fit and replay.
package ingest
