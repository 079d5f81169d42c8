package reading

import (
	"fmt"
	"math"
	"slices"

	"nines/dsl/syntax"
	"nines/model"
)

// A cluster is an expression such as `2 of broker x 3`.
type cluster struct {
	*syntax.Members
	owner syntax.Statement
	node  *model.Node // of its first copy
}

// clusters lists the expressions that need a number of the replicas of one declaration.
func (f *finder) clusters() (all []cluster) {
	for _, s := range f.statements {
		syntax.Dependencies(s, func(_ *syntax.Ref, m *syntax.Members) {
			if m == nil || m.K == nil || f.declaration(m.Part) == nil {
				return
			}
			for i := range f.sys.Nodes {
				if n := &f.sys.Nodes[i]; (n.Kind == model.AtLeast || n.Kind == model.Pool) && endsWith(n.Pos, m) {
					all = append(all, cluster{Members: m, owner: s, node: n})
					return
				}
			}
		})
	}
	return all
}

// endsWith reports whether at ends where n does. The position of a node may begin earlier, at the keyword of a clause.
func endsWith(at model.Pos, n syntax.Node) bool {
	own := posOf(n)
	return at.File == own.File && at.EndLine == own.EndLine && at.EndColumn == own.EndColumn
}

// replicas returns the text of c without the number that it needs.
func (c cluster) replicas() string {
	m := *c.Members
	m.K = nil
	return syntax.Written(&m)
}

// allReplicas finds `runs 3 of web x 3`, unless the warning on that has been silenced.
func (f *finder) allReplicas() {
	users := slices.DeleteFunc(slices.Clone(f.statements), func(s syntax.Statement) bool {
		switch s.(type) {
		case *syntax.Maintenance, *syntax.Crew, *syntax.CommonCause, *syntax.Shock, *syntax.Require, *syntax.Scenario:
			return true // it names components, but sends them no requests
		}
		return false
	})
	for _, c := range f.clusters() {
		isWarning := func(d model.Diagnostic) bool { return d.Code == "W119" && d.Pos == c.node.Pos }
		if c.node.Loads != nil || !slices.ContainsFunc(f.reported, isWarning) {
			continue
		}
		name := lastName(c.Part)
		if references(users, name) > 1 { // The capacity would change the other users too.
			continue
		}
		share := fmt.Sprintf("%g%%", math.Ceil(1e4/float64(c.node.K))/100) // together they must serve all requests
		runs := "runs 1 of " + c.replicas()
		edit := replace(c.K, "1")
		for _, needs := range syntax.OfType[*syntax.Needs](clausesOf(c.owner)) {
			if !contains(needs, posOf(c)) {
				continue
			}
			edit = replace(needs, runs)
			for _, other := range needs.Items {
				if other.X != c.Members {
					edit.Text += " needs " + f.typed(other)
				}
			}
		}
		f.add(c, edit, f.extend(f.declaration(c.Part), "\ncapacity "+share)).
			means("With `%d of`, all requests fail when one `%s` is down.", c.node.K, name).
			otherwise("If each serves only its share of the requests").
			help("For equal shares, give `%s` a `capacity` of %s, and write `%s`.", name, share, runs)
	}
}

// unvotedAnswers finds a plain majority of replicas that can give wrong answers.
func (f *finder) unvotedAnswers() {
	for _, c := range f.clusters() {
		needed, size := c.node.K, len(c.node.Children)
		p := f.partOf(c.node.Children[0])
		if c.node.Kind != model.AtLeast || 2*needed <= size || needed == size || p == nil || !slices.ContainsFunc(p.Modes, isByzantine) {
			continue
		}
		keyword, members := "vote", syntax.Written(c.Members)
		if needed == size-model.MaxFaulty(size) {
			keyword, members = "bft", c.replicas()
		}
		group := fmt.Sprintf("%s group { %s }", keyword, members)
		f.add(c, replace(c, "group"), before(c.owner, group+"\n")).
			means("A plain `%d of` does not outvote a Byzantine `%s`, so its wrong answers count as failed requests.", needed, lastName(c.Part)).
			otherwise("In a `%s` group", keyword).
			help("If the replicas compare their answers, declare `%s` and write `needs group`.", group)
	}
}

func isByzantine(m model.Mode) bool { return m.Kind == model.FailByzantine }

// byzantineQuorum finds a quorum whose members can give wrong answers. A model that also has a `vote` or `bft` group
// compares them on purpose.
func (f *finder) byzantineQuorum() {
	if syntax.Has[*syntax.Vote](f.statements) || syntax.Has[*syntax.BFT](f.statements) {
		return
	}
	for _, q := range syntax.OfType[*syntax.Quorum](f.statements) {
		n := f.nodeOf(q, model.Quorum)
		if n == nil || q.Over != nil || q.Clauses != nil { // Neither of the other groups has these options.
			continue
		}
		members := n.Children
		liar := slices.IndexFunc(members, func(member int) bool {
			p := f.partOf(member)
			return p != nil && slices.ContainsFunc(p.Modes, isByzantine)
		})
		if liar < 0 || len(members) < 3 {
			continue
		}
		keyword, listed := "vote", *q.Members
		if model.MaxFaulty(len(members)) > 0 {
			keyword = "bft"
			listed.K = nil
		}
		group := fmt.Sprintf("%s group { %s }", keyword, syntax.Written(&listed))
		system := fmt.Sprintf("system %s = group", q.Name.Text)
		f.add(q.Name, replace(q, group+"\n"+system)).
			means("A `quorum` does not outvote a Byzantine `%s`, so its wrong answers count as failed requests.",
				shortName(f.partOf(members[liar]).Name)).
			otherwise("In a `%s` group", keyword).
			help("If the members compare their answers, replace the quorum with `%s` and `%s`.", group, system)
	}
}

// separateClusters finds services that each need `k of broker x 3`, which creates one cluster for each.
func (f *finder) separateClusters() {
	all := slices.DeleteFunc(f.clusters(), func(c cluster) bool { return c.node.Kind != model.AtLeast || c.node.Name != "" })
	for _, c := range all {
		same := slices.DeleteFunc(slices.Clone(all), func(other cluster) bool { return other.replicas() != c.replicas() })
		component, ok := f.declaration(c.Part).(*syntax.Component)
		if !ok || same[0].owner == c.owner {
			continue
		}
		name := lastName(c.Part)
		array := fmt.Sprintf("component %s[%s]%s", name, syntax.Written(c.Size), f.typed(restOf(c, c.Size)))
		edits := []model.Edit{f.redeclare(component, name, array)}
		for _, other := range same {
			edits = append(edits, replace(other, syntax.Written(other.K)+" of "+name))
		}
		f.add(c, edits...).
			means("`%s` and `%s` each create their own %d replicas of `%s`.", nameOf(same[0].owner), nameOf(c.owner), len(c.node.Children), name).
			otherwise("If they use the same ones").
			help("To share them, declare `%s` and write only `%d of %s`. Do the same in `%s`.", array, c.node.K, name, nameOf(same[0].owner))
	}
}
