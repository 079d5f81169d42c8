package checks

import (
	"slices"
	"strings"
	"testing"
)

// TestGitHub checks that text from a model cannot start a workflow command.
func TestGitHub(t *testing.T) {
	text := New(judged(false), nil).GitHub()
	for _, line := range strings.Split(strings.TrimSpace(text), "\n") {
		injected := strings.HasPrefix(line, "::error::") || (!strings.HasPrefix(line, "::") && strings.Contains(line, "::"))
		if injected || strings.Contains(line, "\r") {
			t.Errorf("%q", line)
		}
	}
}

// TestFingerprints checks that the fingerprint of a finding does not depend on the words of its message.
func TestFingerprints(t *testing.T) {
	before := fingerprints(New(judged(false), nil).findings())
	reworded := judged(false)
	for i := range reworded {
		for k := range reworded[i].Diagnostics {
			reworded[i].Diagnostics[k].Summary = "Other: words."
		}
		for k := range reworded[i].Requirements {
			reworded[i].Requirements[k].Measured = "other: words"
		}
	}
	if after := fingerprints(New(reworded, nil).findings()); !slices.Equal(before, after) {
		t.Errorf("the fingerprints changed from %v to %v", before, after)
	}
}
