package symbols

// A Place is a list of failure domains over which parts are spread round-robin. A failure domain is a part too, so it
// is identified by its index in System.Parts.
type Place struct {
	Symbol     *Symbol // the declaration of the first domain
	First      int     // the index of the first domain, if the indexes are consecutive
	Domains    []int   // the indexes of the domains; nil if First is used instead
	Count      int     // the number of domains
	IsMultiple bool    // the model names a whole array or a list, not one domain
}

// At returns the domain for replica i, counted from 0. After the last domain, it starts again with the first.
func (p *Place) At(i int) int {
	if p.Domains != nil {
		return p.Domains[i%p.Count]
	}
	return p.First + i%p.Count
}

// NeededPlaces returns the failure domains that s goes down with directly: the one that it is placed in, if any,
// followed by the others that its `needs` clauses name.
func (s *Symbol) NeededPlaces() []*Place {
	if s.Place == nil {
		return s.ExtraPlaces
	}
	return append([]*Place{s.Place}, s.ExtraPlaces...)
}

// EnclosingDomain returns the innermost domain that s is placed or declared in, or nil if there is none.
func (s *Symbol) EnclosingDomain() *Symbol {
	if s.Place != nil {
		return s.Place.Symbol
	}
	for in := s.Space; in.Owner != nil; in = in.Parent {
		switch {
		case in.Owner.Kind == DomainKind:
			return in.Owner
		case in.Owner.Place != nil: // a used file that is placed in a domain
			return in.Owner.Place.Symbol
		}
	}
	return nil
}
