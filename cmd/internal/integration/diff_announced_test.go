package integration_test

import (
	"fmt"
	"testing"

	"nines/model/modeltest"
)

// TestAnnouncingPaysForNothing replaces a component with a worse one. Its maintenance pays for that only if it ends.
func TestAnnouncingPaysForNothing(t *testing.T) {
	t.Chdir(t.TempDir())
	const condition = "single point appears"
	const old = `component pg { fails every 120d repair 30m }
		component lb { fails every 1y repair 1m }
		maintenance patches { takes pg every 1mo for 3h }
		service web { needs lb, pg }`
	const changed = `component mysql { fails every 30d repair 2h %s }
		component lb { fails every 1y repair 1m }
		service web { needs lb, mysql }
		%s`
	cases := []struct {
		clause, statement string
		isNew             bool
	}{
		{},
		{statement: "maintenance firmware { takes lb every 1mo for 3h announced }"},
		{statement: "maintenance patches { takes mysql every 1mo for 3h announced }", isNew: true},
		{statement: "maintenance upgrades { takes mysql every 1mo for 3h announced }", isNew: true},
		{statement: "maintenance upgrades { takes web every 1mo for 3h announced }", isNew: true},
		{clause: "maintenance every 1mo for 3h announced", isNew: true},
	}
	for t, c := range modeltest.Rows(t, 3, cases) {
		expectCondition(t, old, fmt.Sprintf(changed, c.clause, c.statement), condition, c.isNew)
	}
}
