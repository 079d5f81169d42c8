package derive

import (
	"testing"

	"nines/model"
)

// TestWithWholeMembers has a component that is a domain around its own member, and a component in a real domain.
func TestWithWholeMembers(t *testing.T) {
	const zone, db, member, web = 0, 1, 2, 3
	s := &model.System{
		Parts: []model.Part{
			zone:   {Kind: model.Domain, Place: model.None},
			db:     {Kind: model.Domain, Place: zone, IsComponent: true},
			member: {Place: db},
			web:    {Place: zone},
		},
		Nodes: []model.Node{{Kind: model.Leaf, Part: member}, {Kind: model.Leaf, Part: web}},
	}
	whole := WithWholeMembers(s)
	if whole.Parts[db].Kind != model.Component || whole.Nodes[0].Part != db {
		t.Errorf("the leaf of the member has part %d, and db has the kind %d", whole.Nodes[0].Part, whole.Parts[db].Kind)
	}
	if whole.Parts[web].Place != zone || whole.Nodes[1].Part != web {
		t.Errorf("web is in part %d, and its leaf has part %d", whole.Parts[web].Place, whole.Nodes[1].Part)
	}
}
