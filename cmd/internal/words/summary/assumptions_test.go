package summary

import (
	"testing"

	"nines/model"
	"nines/model/dist"
)

func TestManualStepIsThatOfTheModel(t *testing.T) {
	w := model.Waiting{Detect: dist.Fixed{Time: manualStep}, Switch: dist.Fixed{Time: manualStep - 1}, Rate: 1}
	if detects, switches := w.ManualSteps(); !detects || switches {
		t.Errorf("got %v at the limit and %v below it", detects, switches)
	}
}
