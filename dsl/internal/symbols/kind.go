package symbols

// A Kind is the keyword that declares a name, such as "service".
type Kind string

const (
	ParamKind       Kind = "param"
	DetectorKind    Kind = "detector"
	ComponentKind   Kind = "component"
	DomainKind      Kind = "domain"
	StoreKind       Kind = "store"
	CacheKind       Kind = "cache"
	ServiceKind     Kind = "service"
	SystemKind      Kind = "system"
	LetKind         Kind = "let"
	StandbyKind     Kind = "standby"
	QuorumKind      Kind = "quorum"
	BFTKind         Kind = "bft"
	NetworkKind     Kind = "network"
	CrewKind        Kind = "crew"
	UseKind         Kind = "use"
	MaintenanceKind Kind = "maintenance"
	LinkKind        Kind = "link" // a network link; it has no name and no symbol
)

// String returns the noun for the kind in messages. It reads well after "a".
func (k Kind) String() string {
	switch k {
	case LetKind:
		return "`let` expression"
	case UseKind:
		return "used file"
	case MaintenanceKind:
		return "maintenance window"
	case "vote", BFTKind:
		return "`" + string(k) + "` group"
	}
	return string(k)
}

// MemberPhrase returns how messages refer to the members of this kind of group, such as "the members of a pool".
func (k Kind) MemberPhrase() string {
	if k == ServiceKind {
		return "the instances of a service"
	}
	return "the members of a " + k.String()
}
