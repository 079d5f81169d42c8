package graph

import (
	"nines/cmd/internal/quantity"
	"nines/model"
)

// healthText describes how a redundant group stops sending requests to failed members, as in ", checked every 10 s".
// The group may run a health check, or eject a member for the time h.Eject before it tries that member again. The
// result is "" if it does neither, or if h is nil.
func healthText(h *model.Health) string {
	switch {
	case !h.Removes():
		return ""
	case h.Eject > 0:
		return ", ejects for " + quantity.ProseDuration(h.Eject)
	}
	return ", checked every " + quantity.ProseDuration(h.Check.Every)
}
