package uncertainty

import (
	"os"
	"strconv"
	"testing"
)

func TestLimitOnParams(t *testing.T) {
	var params []string
	for i := range 1001 {
		params = append(params, strconv.Itoa(i))
	}
	isNightly := os.Getenv("LONG") == "all" // So large a design takes seconds.
	if isNightly && len(NewDesign(params[:1000]).points) == 0 {
		t.Error("1,000 params have no design")
	}
	if len(NewDesign(params).points) > 0 || Choices(params) != nil {
		t.Error("1,001 params have samples")
	}
}
