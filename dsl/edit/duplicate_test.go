package edit_test

import (
	"testing"

	"nines/model"
)

// A new standby must not make the results depend on a repair time that the model does not give, or wait for a test.
func TestStandbyOrActivePair(t *testing.T) {
	const (
		timed    = "domain hall" + body
		drawn    = "domain hall { availability 99% }\n"
		required = "component db«|-node» in hall" + body + "require db.availability >= 99%"
	)
	for _, text := range []string{
		timed + "«|standby db-pair { db x 2 hot switch 30s }\n»component db in hall" + body + "system s = db«|-pair»",
		drawn + "component db in hall" + body + "system s = «db|any of db x 2»",
		"component db { fails silent every 2y detect every 6mo repair 8h }\nsystem s = «db|any of db x 2»",
		timed + "«|standby db { db-node x 2 hot switch 30s }\n»" + required,
		drawn + "«|system db = any of db-node x 2\n»" + required,
	} {
		checkChange(t, model.OneMore, "30s", text, "db")
	}
}
