package draft

import (
	"bytes"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"

	"nines/dsl/syntax"
	"nines/model"
)

// notHere matches what absent says in a model.
var notHere = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`^# (\S+) is (?:not in the (?:Kubernetes manifests|compose files|traces|catalogue)|outside:) `)
})

// Unknown returns what a model that was made from files still lacks, as its comments say: the figures are
// better than the system for that. What people have added since, or whose comment they took out, is
// known.
func Unknown(file string, text []byte) []model.Diagnostic {
	if !bytes.Contains(text, []byte(callsUnknown)) && !bytes.Contains(text, []byte(" is not in the ")) && !bytes.Contains(text, []byte(" is outside: ")) {
		return nil
	}
	u := newUpdate(text)
	var alone, absent []string
	var aloneAt, absentAt model.Pos
	for _, c := range u.file.Comments {
		at := model.Pos{File: file, Line: c.Pos.Line, Column: c.Pos.Column}
		if names, is := strings.CutPrefix(c.Text, callsUnknown); is {
			names, _, _ = strings.Cut(names, ":")
			for name := range strings.SplitSeq(names, ", ") {
				if !u.joins(name) {
					alone, aloneAt = append(alone, name), at
				}
			}
		} else if m := notHere().FindStringSubmatch(c.Text); m != nil && !slices.Contains(absent, m[1]) {
			if absent = append(absent, m[1]); len(absent) == 1 {
				absentAt = at
			}
		}
	}
	var list []model.Diagnostic
	add := func(names []string, at model.Pos, format, help string) {
		const few = 5

		if len(names) > 0 {
			list = append(list, model.Diagnostic{Severity: model.Note, Code: "N232", Pos: at, Summary: fmt.Sprintf(format, firstFew(names, few)), Help: help})
		}
	}
	add(alone, aloneAt, "no file told what calls, or is called by, %s: the downtime may be far longer", "add the calls as `needs`, or with `nines import traces`")
	add(absent, absentAt, "services call %s, of which nothing is known: the downtime is without theirs", "add components for what requests need, and take out the comments")
	return list
}

// joins reports whether a service needs others, or others need it.
func (u *update) joins(name string) bool {
	for _, blocks := range u.blocks {
		for _, b := range blocks {
			s, service := b.statement.(*syntax.Service)
			needs := service && (syntax.Has[*syntax.Needs](s.Clauses) || syntax.Has[*syntax.Uses](s.Clauses))
			if needs && (b.name == name || b.words[name]) {
				return true
			}
		}
	}
	return false
}
