package graph

import (
	"nines/cmd/internal/words/quantity"
	"nines/model"
)

// healthText describes how a redundant group stops sending requests to failed members, as in ", checked every 10 s".
// A group that ejects failed members for a while gives ", ejects for 30 s". The result is "" if h is nil, or if the
// group neither checks nor ejects its members.
func healthText(h *model.Health) string {
	switch {
	case !h.Removes():
		return ""
	case h.Eject > 0:
		return ", ejects for " + quantity.ProseDuration(h.Eject)
	}
	return ", checked every " + quantity.ProseDuration(h.Check.Every)
}
