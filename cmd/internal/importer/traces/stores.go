package traces

import "nines/cmd/internal/importer/topology"

// This file finds the kind of a store in the spans that call it.

// storeTitle returns the title of a store, given the value of db.system or else of messaging.system. It returns "" for
// a broker that nines does not know.
func storeTitle(system string, isDB bool) string {
	switch known := topology.SoftwareOf(system, ""); {
	case known.Store && known.Title != "":
		return known.Title
	case !isDB:
		return ""
	case (&topology.Service{Title: system}).IsCache():
		return "Cache"
	}
	return "Database"
}

// setStoreTitle gives s the title that the spans state, unless its name suggests the same kind of store. A name can be
// more precise, as "mariadb" is for the system "mysql".
func setStoreTitle(s *topology.Service, title string) {
	stated := &topology.Service{Title: title}
	isVague := s.Title == "" && stated.IsStore()
	if isVague || s.IsDatabase() != stated.IsDatabase() || s.IsCache() != stated.IsCache() {
		s.Title = title
	}
}
