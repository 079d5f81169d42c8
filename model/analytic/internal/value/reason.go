package value

import "nines/model"

// A Reason says why a result is absent. Package model has the code and the words for each.
type Reason = model.Reason

// Present is the zero Reason: the result is not absent.
const Present Reason = ""
