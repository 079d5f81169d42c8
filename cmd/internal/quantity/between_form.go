package quantity

import "nines/model"

// FormBetween returns the form in which Between writes v with up to more extra digits.
func FormBetween(v model.Value, more int) Form { return between(v, more, inTables).form }
