package draft

import (
	"regexp"
	"slices"
	"strings"
	"sync"

	"nines/model/encoding/topology"
)

// This file writes the remarks in the comment of a service, and keeps them true. Semicolons separate them from each
// other, and from the user's text.

// remarksOf says how users reach s, where its replicas are, and what the importer has noted. A remark can be "".
func remarksOf(s *topology.Service) []string {
	var entry, zone, spread string
	if s.Entry != "" {
		entry = marker{tag: tagEntry}.String() + " user traffic arrives through " + s.Entry
	}
	if s.Spread == topology.OverHosts && s.Instances > 1 {
		spread = "each replica is on a different node"
	}
	if s.Zone != "" {
		zone = "pinned to the zone " + s.Zone
	}
	return append([]string{entry, zone, spread}, strings.Split(s.Remark, "; ")...)
}

// generatedRemark matches the remarks of all releases that depend on the files, apart from the list of members.
var generatedRemark = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`^(` + strings.Join([]string{
		`\[entry\] user traffic arrives through \S+ \S+`,
		`each replica is on a different node`,
		`pinned to the zone \S+`,
		`a DaemonSet, assumed to run on \d+ nodes`,
		`no volume, so its data is lost when the container restarts`,
		`uses an emptyDir, so its data is lost when the pod is replaced`,
		`pods that share a ReadWriteOnce claim share a node, and count as one`,
		`only the primary of \d+ replicas counts, because no automatic failover was found`,
		`only the primary of \d+ replicas counts, because its sentinels cannot reach a quorum of \d+`,
		`only the controllers, which survive fewer failures than a partition`,
		`one partition( of the topic \S+)?(, whose replication factor is 1|, which also needs a majority of the controllers)?`,
	}, "|") + `)$`)
})

// updateRemarks corrects the remarks in next, which is the updated model.
func (u *update) updateRemarks(next *update) {
	if !u.topology.Platform.Counts() {
		return
	}
	for i := range u.topology.Services {
		s := &u.topology.Services[i]
		b := next.find(u.nameOf(s.Name))
		if b == nil || u.added[b.name] || s.External {
			continue
		}
		hasGuess := slices.ContainsFunc(s.Calls, isHiddenCall)
		for _, c := range next.commentsIn(next.spanOf(b.statement)) {
			isSettled := strings.HasSuffix(c.Text, hiddenDoubt) && !hasGuess
			if text := u.withCurrentRemarks(c.Text, s); text == "" || isSettled {
				next.removeComment(c)
			} else if text != c.Text {
				next.replace(c, text)
			}
		}
	}
}

// withCurrentRemarks returns a comment with the remarks of s in place of the generated ones, if one of these is stale.
func (u *update) withCurrentRemarks(comment string, s *topology.Service) string {
	current := remarksOf(s)
	isGenerated := func(remark string) bool {
		return slices.Contains(current, remark) || generatedRemark().MatchString(remark) || u.listsMembers(remark, s)
	}
	remarks := strings.Split(strings.TrimPrefix(comment, "# "), "; ")
	if !slices.ContainsFunc(without(remarks, current), isGenerated) {
		return comment
	}
	first := slices.IndexFunc(remarks, isGenerated)
	rest := slices.DeleteFunc(slices.Clone(remarks[first:]), isGenerated)
	generated := strings.TrimPrefix(trailingComment(current...), "  # ")
	remarks = without(slices.Concat(remarks[:first], []string{generated}, rest), []string{""})
	if len(remarks) == 0 {
		return ""
	}
	return "# " + strings.Join(remarks, "; ")
}

// listsMembers reports whether a remark such as "with api2, api3" lists nothing but services of the files.
func (u *update) listsMembers(remark string, s *topology.Service) bool {
	list, found := strings.CutPrefix(remark, "with ")
	return found && !slices.ContainsFunc(strings.Split(list, ", "), func(name string) bool {
		wasMember := slices.Contains(u.settings[u.nameOf(s.Name)].members(), nameFor(name))
		return !wasMember && !slices.Contains(s.Merged, name) && u.services[name] == nil
	})
}
