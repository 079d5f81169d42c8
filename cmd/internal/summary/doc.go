// Package summary decides what a reader sees first, in the same way for every command and for the page of nines watch.
//
//   - A [Story] holds the service that leads, the others to show, and the verdict on every requirement.
//   - [Describe] joins a result with the facts about the model that are needed to explain it.
//   - [Of] turns such a service into a [Summary]: a headline and a few labeled lines.
//   - [CaveatOf] finds the doubt that belongs beside a headline.
//   - [Names.GroupCauses] arranges the causes of downtime. [Names.CompareCauses] joins those of several designs.
//   - [Names] labels everything that is shown.
//
// The package returns plain text, and callers escape it for their output.
package summary
