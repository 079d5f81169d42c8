package compose

import (
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"

	"nines/model"
	"nines/model/encoding/topology"
)

// An unreadFile is a file that could show dependencies, but that could not be searched.
type unreadFile struct {
	name, why string
}

// noteUnread records that the named file could not be searched, for reportUnread.
func (r *decoder) noteUnread(name string, why error) {
	file := unreadFile{name: name, why: why.Error()}
	if !r.isUnread[file] {
		r.isUnread[file] = true
		r.unread = append(r.unread, file)
	}
}

// openIfPresent opens a file that Compose reads without being told to, such as .env, and reports whether it succeeded.
// It records a failure for reportUnread, unless the file does not exist or reading other files is disabled.
func (r *decoder) openIfPresent(from, name string) (topology.File, bool) {
	f, err := r.open(from, name)
	if err != nil && !errors.Is(err, fs.ErrNotExist) && !errors.Is(err, errDisabled) {
		r.noteUnread(name, err)
	}
	return f, err == nil
}

// reportUnread gives one warning for each reason why files could not be searched, with the names of those files.
func (r *decoder) reportUnread() {
	var reasons []string
	names := map[string][]string{}
	for _, f := range r.unread {
		if !slices.Contains(reasons, f.why) {
			reasons = append(reasons, f.why)
		}
		names[f.why] = append(names[f.why], fmt.Sprintf("%.100q", f.name))
	}
	for _, why := range reasons {
		r.Report(model.Warning, "W165", model.Pos{},
			"Make the files available, or add the dependencies that they show to the model by hand.",
			"Dependencies may be missing, because %s cannot be read: %s.", listFirst(names[why]), why)
	}
}

// listFirst joins the first 10 names with commas. If there are more, it appends their count, as in " and 3 more".
func listFirst(names []string) string {
	const maxShown = 10
	text := strings.Join(names[:min(len(names), maxShown)], ", ")
	if len(names) > maxShown {
		text += fmt.Sprintf(" and %d more", len(names)-maxShown)
	}
	return text
}
