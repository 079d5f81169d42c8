package analyze

import (
	"slices"
	"testing"

	"nines/cmd/internal/input/load"
	"nines/model"
)

func TestStatementsBehindAService(t *testing.T) {
	a := analyzerOf(t, load.Stdin, `component a, b { fails to start 10% }
		component c, d { fails to start 10% }
		component grid { fails every 1y repair 1h }
		common cause 10% among a, b
		common cause 10% among c, d
		service s { needs grid else a else b }
		service other { needs grid else c else d }`)
	s := slices.IndexFunc(a.System.Targets, func(t model.Target) bool { return t.Name == "s" })
	var lines []int
	for _, d := range newStatements(a.Model).behind(&a.System.Targets[s]) {
		lines = append(lines, d.Pos.Line)
	}
	if slices.Sort(lines); !slices.Equal(lines, []int{1, 3, 4, 6}) {
		t.Errorf("got the lines %v", lines)
	}
}
