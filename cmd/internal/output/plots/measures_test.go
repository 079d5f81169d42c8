package plots

import (
	"testing"

	"nines/model"
)

// Every measure that a chart can show has a name and an explanation.
func TestChartWords(t *testing.T) {
	for _, m := range model.Measures() {
		if words := measureWords[m]; words.name == "" || words.meaning == "" {
			t.Errorf("measureWords lacks %s", m)
		}
	}
}
