package terraform

import (
	"slices"

	"nines/cmd/internal/importer/draft/internal/marked"
	"nines/cmd/internal/importer/topology"
	"nines/dsl/syntax"
)

// softSuffix makes an item of `needs` optional. In that form, the record lists it like any other dependency.
const softSuffix = " optional"

// worksWithout reports whether p usually serves its requests while the named part is down.
func (d *cloudDrafter) worksWithout(p *topology.Part, callee string) bool {
	i := slices.IndexFunc(d.Parts, func(other topology.Part) bool { return other.Name == callee })
	return i >= 0 && p.AsService().WorksWithout(d.Parts[i].AsService())
}

// softenNeeds makes the dependencies optional that the last import wrote as hard ones, unless the user has edited them
// or commented on them. The later rounds then find no change in these.
func (m *merge) softenNeeds() {
	for _, name := range m.services {
		was, now := m.lastRecord.ByName[name], m.newRecord.ByName[name]
		for k, need := range was.Needs {
			if !slices.Contains(now.Needs, need+softSuffix) {
				continue
			}
			was.Needs[k] += softSuffix
			needs, i := m.doc.PlainNeed(name, need)
			switch {
			case needs == nil:
			case slices.ContainsFunc(m.doc.CommentsIn(m.doc.SpanOf(needs)), hasUserWords):
				m.doc.Report("%s can now work without %s. Change the model by hand.", name, need)
			default:
				m.doc.Replace(needs.Items[i], need+softSuffix)
				m.doc.Report("%s now has `needs %s` (was `needs %s`).", name, need+softSuffix, need)
			}
		}
	}
	m.apply()
}

func hasUserWords(c *syntax.Comment) bool { return marked.UserWords(c.Text) != "" }
