// Package listings holds the small outputs that do not build on the results of eval:
//   - [Equivalents], for `nines nines`
//   - [Figures], for `nines known`
//   - [Questions], which an import asks the user
//   - [Measured], which compares a model with the data that it was made from
package listings
