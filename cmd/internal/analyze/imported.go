package analyze

import (
	"bytes"
	"slices"
	"strings"

	"nines/dsl/syntax"
)

// lacksReplication reports whether a replica, such as db.pod[1], belongs to an imported service that keeps data, and whose
// files show no replication. It reads the facts of the service's [import-settings] comment.
func (a *Analyzer) lacksReplication(replica string) bool {
	service, _, _ := strings.Cut(replica, ".")
	marker := "# [import-settings: " + service + "; "
	text := a.Texts[a.Paths[0]]
	if !bytes.Contains(text, []byte(marker)) { // This saves parsing the file.
		return false
	}
	file, _ := syntax.Parse(a.Paths[0], text)
	for _, c := range file.Comments {
		list, found := strings.CutPrefix(c.Text, marker)
		if !found {
			continue
		}
		facts := strings.Split(strings.TrimSuffix(list, "]"), "; ")
		has := func(fact string) bool { return slices.Contains(facts, fact) }
		mayBeStore := has("no deploys") && !has("entry") // third-party software that users do not call
		return (has("zonal") || mayBeStore) && !has("primary") && !has("majority") && !has("external")
	}
	return false
}
