// Package ingest has the commands that bring outside data to a model: import, known, fit and replay. Only these
// commands read Terraform or contact a Prometheus server.
package ingest
