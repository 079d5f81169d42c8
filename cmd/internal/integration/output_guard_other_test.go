//go:build !unix

package integration_test

import "testing"

func TestWriteGuards(t *testing.T) { t.Skip("needs Unix links, owners and permissions") }
