package topology

import (
	"cmp"
	"slices"
	"strings"
)

// This file finds the lists of hosts of which a client needs any one, because they are members of one data store.

// HostLists has, by their store and first host, the names of the callees to which the addresses in such lists lead.
type HostLists map[string][]string

// Add records that an address leads to the callee with a name and a title. It ignores an address that is uncertain or in
// no list. It also ignores a callee that is another store on the same host.
func (h *HostLists) Add(a Address, callee, title string) {
	isOtherStore := !slices.Contains([]string{"", "database", a.Store, a.Software()}, title)
	if a.HostList == "" || !a.Certain || isOtherStore {
		return
	}
	if *h == nil {
		*h = HostLists{}
	}
	list := a.Store + " " + a.HostList
	(*h)[list] = append((*h)[list], callee)
}

// clusteredStores are the stores whose clients take a list of members. The servers of Memcached, in contrast, are shards.
var clusteredStores = []string{Kafka, "MongoDB", "NATS", "PostgreSQL"}

// separateWords mark a plain list whose hosts are all needed, as in SHARD_HOSTS or WAIT_HOSTS.
var separateWords = []string{"shard", "shards", "wait"}

// listItemSyntax is the pattern of one item in a plain list.
const listItemSyntax = `[^\s,;"'()|=]+`

// plainList matches several items with commas between them. It captures a key before them, as in "host=a,b", and the items.
var plainList = lazyRegexp(`(?:([\w.-]+)=)?(` + listItemSyntax + `(?:["' ]*,[\s"']*` + listItemSyntax + `)+)`)

// markHostLists sets the HostList of the addresses in l. urls are the URLs in the setting, and rest is its other text.
// Each URL is a list of its own, but the clients of NATS take a URL for each member.
func (l addressList) markHostLists(words, urls []string, rest string) {
	var nats addressList
	for _, url := range urls {
		var members addressList
		members.addURL(words, url)
		if len(members) > 0 && members[0].Kind == "NATS" {
			nats = append(nats, members...)
		} else {
			l.markMembers(words, members)
		}
	}
	l.markMembers(words, nats)

	for _, m := range plainList().FindAllStringSubmatch(rest, maxHosts) {
		key, items := slices.Concat(words, Words(m[1])), m[2]
		if containsAny(slices.Concat(key, Words(items)), separateWords) {
			continue
		}
		var members addressList
		for item := range strings.SplitSeq(items, ",") {
			members.addItem(key, strings.Trim(item, " \t\r\n\"'"))
		}
		l.markMembers(key, members)
	}
}

// markMembers gives the same HostList to the addresses in l that are among members, if these belong to one store.
func (l addressList) markMembers(words []string, members []Address) {
	if len(members) < 2 {
		return
	}
	store := storeOfAll(words, members)
	if !slices.Contains(clusteredStores, store) {
		return
	}
	for i, a := range l {
		isSame := func(member Address) bool { return member.Host == a.Host && member.Port == a.Port }
		if a.For == Ask && a.HostList == "" && slices.ContainsFunc(members, isSame) {
			l[i].HostList = members[0].Host
			l[i].Store = store
		}
	}
}

// storeOfAll returns the title of the data store that all members of a list run, or "". The scheme, the port, the
// host or the name of the setting shows that. A member that shows nothing must be numbered like the first.
func storeOfAll(words []string, members []Address) string {
	store := ""
	for _, a := range members {
		name, _, _ := strings.Cut(a.Host, ".")
		own := cmp.Or(a.Kind, storeNamedIn(Words(name)), storeNamedIn(words))
		if own == "" && slices.Equal(Words(a.Host), Words(members[0].Host)) {
			continue
		}
		if own == "" || store != "" && own != store {
			return ""
		}
		store = own
	}
	return store
}

// storeNamedIn returns the title of the first data store that one of the words names, or "".
func storeNamedIn(words []string) string {
	for _, word := range words {
		if s := knownSoftware[word]; s.Store {
			return s.Title
		}
	}
	return ""
}
