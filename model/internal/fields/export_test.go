package fields

// IsReviewed is isReviewed, for the tests that import package model.
var IsReviewed = isReviewed
