// Package topology is what the files of a deployment tell of a distributed system, in
// the terms that all of them share: services, the instances behind each, and which
// calls which.
//
// Readers of manifests and traces fill it in; package draft makes a model of it, or
// brings one up to date. So a reader knows nothing of the language, and a model reads the
// same wherever it comes from.
package topology

import (
	"slices"
	"strings"

	"nines/model"
)

// A Topology is a system as its files describe it.
type Topology struct {
	Title    string    // "" if nothing names it
	Platform Platform  // what starts again what has failed
	Services []Service // in the order of the files; names are unique
	LeftOut  []LeftOut // what runs and answers no request of a user
}

// MaxInstances is how many a service has at most. More are a mistake, or meant to do harm.
const MaxInstances = 10_000

// A Platform runs instances.
type Platform int

const (
	Unknown    Platform = iota // only calls are known, as from traces
	Kubernetes                 // a cluster of nodes: an instance whose node is lost starts on another
	Compose                    // one machine
	Catalogue                  // only calls are known, as a team has written them down
)

// Counts says whether the files of a platform tell how many instances there are.
func (p Platform) Counts() bool { return p == Kubernetes || p == Compose }

// LeftOut is a workload that no request needs.
type LeftOut struct {
	Name string
	Why  string // such as Telemetry or Job
}

// A Service is what others call by one name, with all instances behind it.
type Service struct {
	Name      string    // as callers write it, without port and namespace
	Title     string    // what runs there if that is well known, as "PostgreSQL"; else ""
	Pos       model.Pos // where the files declare it
	Instances int       // at least 1; 0 if nothing tells, as from traces
	Needed    int       // how many of them must be there, by a disruption budget; 0 if nothing tells
	Spread    Spread
	Detect    float64 // seconds until an instance that hangs is noticed and started again; 0: by no machine
	Unready   float64 // seconds until nobody is sent any more to an instance that hangs; 0: somebody always is
	StaysDown bool    // nothing starts an instance again that has ended, so a person has to
	Alone     bool    // nothing starts an instance on another node whose own is lost, so a person has to
	Recreated bool    // each deploy ends all instances before it starts new ones
	Stateful  bool    // an instance whose node is lost starts on another only when the node is deleted, as those of a StatefulSet or with a disk
	Zonal     bool    // the data of an instance is on a disk that other zones do not have
	Agreement Agreement
	External  bool   // somebody else runs it: a managed database, the interface of a provider
	Entry     string // what users reach it by, as "LoadBalancer frontend-external" or "port 8080"; "" if they do not
	Behind    bool   // one of the services that it calls is what users reach it through
	Calls     []Call // in the order of the files, each service once
	Remark    string // what a reader of the model should know, as "emptyDir: its data is lost with the pod"
}

// Spread says what no two instances of a service share.
type Spread int

const (
	Anywhere  Spread = iota // nothing keeps them apart
	OverHosts               // at most one instance a node
	OverZones               // as even as it goes over the zones
)

func (s Spread) String() string { return [...]string{"anywhere", "over nodes", "over zones"}[s] }

// Agreement says how instances that hold data act together.
type Agreement int

const (
	Independent Agreement = iota // any instance answers any request
	Majority                     // more than half must be there, and one of them leads: etcd, ZooKeeper
	Primary                      // one answers, another takes over: PostgreSQL with a replica, Redis with sentinels
)

// A Call is that one service asks another.
type Call struct {
	To       string    // the name of a service, or of something that the files do not declare
	Optional bool      // the files say that the caller can do without
	Source   string    // what tells, as "CART_SERVICE_ADDR" or "network policy"
	Doubt    string    // why it may be none; "" if there is no doubt
	Group    string    // of calls of one group one is enough, as of the servers of an upstream; "" for none
	Seen     float64   // how many calls monitoring has seen; 0 if nobody counted
	Failures float64   // share of them that failed
	Pos      model.Pos // where the files tell
}

// Find returns the service that callers write so, nil if the files declare none.
func (t *Topology) Find(name string) *Service {
	for i := range t.Services {
		if t.Services[i].Name == name {
			return &t.Services[i]
		}
	}
	return nil
}

// NotHere is the remark about a store that the files of a platform do not declare.
func NotHere(p Platform) string {
	return "not in " + (&Topology{Platform: p}).Source() + ", so it is assumed to be a managed service"
}

// Source names the files, as in "x is not in the manifests".
func (t *Topology) Source() string {
	switch t.Platform {
	case Kubernetes:
		return "the Kubernetes manifests"
	case Compose:
		return "the Compose files"
	case Catalogue:
		return "the Backstage catalog"
	}
	return "the traces"
}

// Unconnected are services that neither call nor are called, and stores that nobody calls, so
// that calls are probably written in their code. One service alone is none.
func (t *Topology) Unconnected() []string {
	calls, called := map[string]bool{}, t.called()
	for _, s := range t.Services {
		calls[s.Name] = len(s.Calls) > 0
	}
	var names []string
	for i := range t.Services {
		s := &t.Services[i]
		if !called[s.Name] && !s.External && (s.Title == "" && !calls[s.Name] || s.IsStore()) && len(t.Services) > 1 {
			names = append(names, s.Name)
		}
	}
	return names
}

func (t *Topology) called() map[string]bool {
	called := map[string]bool{}
	for _, s := range t.Services {
		for _, c := range s.Calls {
			called[c.To] = true
		}
	}
	return called
}

// AdoptStores lets a store that nobody calls belong to the service that its name tells: mongodb-geo and
// geo-db to geo.
func (t *Topology) AdoptStores() {
	called := t.called()
	owners := map[string][]int{} // by name without what all services have in theirs
	for i := range t.Services {
		if s := &t.Services[i]; !s.External && !s.IsStore() {
			name := strings.Join(ownWords(s.Name), "-")
			owners[name] = append(owners[name], i)
		}
	}
	for i := range t.Services {
		s := &t.Services[i]
		if called[s.Name] || s.External || !s.IsStore() || len(ownWords(s.Name)) == 0 {
			continue
		}
		if of := owners[strings.Join(ownWords(s.Name), "-")]; len(of) == 1 {
			owner := &t.Services[of[0]]
			owner.Calls = append(owner.Calls, Call{To: s.Name, Source: "name", Doubt: "inferred only from the similar names", Pos: s.Pos})
		}
	}
}

// ownWords are those of the name of a service that tell it from others.
func ownWords(name string) []string {
	words := strings.FieldsFunc(strings.ToLower(name), func(c rune) bool { return c == '-' || c == '_' || c == '.' })
	own := slices.DeleteFunc(slices.Clone(words), func(word string) bool {
		return software[word].Store || slices.Contains(generic, word)
	})
	if len(own) == 1 {
		for _, end := range []string{"database", "db", "service"} {
			if start := strings.TrimSuffix(own[0], end); start != "" {
				own[0] = start
			}
		}
	}
	return own
}

// generic are words of names that say what a service is, and not whose.
var generic = strings.Fields("cache database db server service sql store svc")
