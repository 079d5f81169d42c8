package cli

import (
	"strings"

	"nines/cmd/internal/analyze/replay"
	"nines/cmd/internal/cli/exit"
)

// Renames holds the values of --map.
type Renames []replay.Rename

// Add parses one value, PATTERN=NAME. It splits the value at the last "=", and returns an error if there is none or if
// either side is empty.
func (r *Renames) Add(s string) error {
	at := strings.LastIndex(s, "=")
	if at <= 0 || strings.TrimSpace(s[at+1:]) == "" {
		return exit.Usage("Write it like `--map \"pg-prod-*=db\"`.",
			"It must be a pattern, `=` and a name from the model.")
	}
	*r = append(*r, replay.Rename{Pattern: strings.TrimSpace(s[:at]), To: strings.TrimSpace(s[at+1:])})
	return nil
}
