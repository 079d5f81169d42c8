package uncertainty

import (
	"strconv"
	"testing"

	"nines/model/modeltest"
)

func TestLimitOnParams(t *testing.T) {
	var params []string
	for i := range 1001 {
		params = append(params, strconv.Itoa(i))
	}
	if modeltest.Long() && len(NewDesign(params[:1000]).points) == 0 { // So large a design takes seconds.
		t.Error("1,000 params have no design")
	}
	if len(NewDesign(params).points) > 0 || Choices(params) != nil {
		t.Error("1,001 params have samples")
	}
}
