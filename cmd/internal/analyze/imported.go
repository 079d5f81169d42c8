package analyze

import (
	"bytes"
	"slices"
	"strings"

	"nines/dsl/syntax"
	"nines/model"
)

// lacksReplication reports whether one of the replicas, such as db.pod[1], belongs to an imported service that keeps data,
// and whose files show no replication. It reads the facts of the service's [import-settings] comment.
func (a *Analyzer) lacksReplication(replicas []model.Event) bool {
	const marker = "# [import-settings: "
	text := a.Texts[a.Paths[0]]
	if !bytes.Contains(text, []byte(marker)) { // This saves parsing the file.
		return false
	}
	services := map[string]bool{}
	for _, replica := range replicas {
		service, _, _ := strings.Cut(replica.Name, ".")
		services[service] = true
	}
	file, _ := syntax.Parse(a.Paths[0], text)
	return slices.ContainsFunc(file.Comments, func(c *syntax.Comment) bool {
		list, found := strings.CutPrefix(c.Text, marker)
		service, list, _ := strings.Cut(strings.TrimSuffix(list, "]"), "; ")
		has := func(fact string) bool { return slices.Contains(strings.Split(list, "; "), fact) }
		mayBeStore := has("no deploys") && !has("entry") // third-party software that users do not call
		return found && services[service] && (has("zonal") || mayBeStore) && !has("primary") && !has("majority") && !has("external")
	})
}
