package improve

import "testing"

// TestFirstPassing compares the bisection with a search of all versions. Every version may be safe, or only every
// other one, as with the sizes of a quorum.
func TestFirstPassing(t *testing.T) {
	for last := range 20 {
		for enough := range last + 1 {
			for _, step := range []int{1, 2} {
				isSafe := func(version int) bool { return (last-version)%step == 0 }
				passes := func(version int) bool {
					if !isSafe(version) {
						t.Fatalf("asked about the unsafe version %d", version)
					}
					return version >= enough
				}
				want := enough
				for !isSafe(want) {
					want++
				}
				if got := FirstPassing(last, isSafe, passes); got != want {
					t.Errorf("%d of %d is enough, in steps of %d: got %d, want %d", enough, last, step, got, want)
				}
			}
		}
	}
}
