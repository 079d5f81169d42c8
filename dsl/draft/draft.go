// Package draft makes a first model of a system from what its files tell, a
// topology.Topology, and keeps a model up to date with them.
//
// What the files do not say is a param on top of the model, with where its value comes from.
// The last lines of the model are a comment that repeats what the files said, so that the next
// update knows what has changed in them since. Only that is carried over; everything else
// belongs to the people who edit the model. See Update.
package draft

import (
	"bytes"
	"cmp"
	"fmt"
	"math/bits"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"nines/dsl"
	"nines/dsl/syntax"
	"nines/model/encoding/textfile"
	"nines/model/encoding/topology"
)

// New returns the text of a model.
func New(t *topology.Topology) []byte {
	d := newDrafter(t)
	d.fresh = true
	var services []*topology.Service
	for i := range t.Services {
		services = append(services, &t.Services[i])
	}
	needs := d.dependencyCounts()
	// Those that need most come first, as one reads them from the top.
	slices.SortStableFunc(services, func(a, b *topology.Service) int { return cmp.Compare(needs[b.Name], needs[a.Name]) })
	var text strings.Builder
	if alone := d.unconnected(); alone != "" {
		text.WriteString(alone + "\n\n")
	}
	for _, s := range services {
		text.WriteString(d.declaration(s))
	}
	if list := leftOut(t); list != "" {
		text.WriteString("# left out: " + list + "\n")
	}
	fmt.Fprintf(&text, "\n%s\n", (&record{}).text(d))
	return suppressWarnings(format([]byte(d.head() + text.String())))
}

// suppressWarnings adds comments that suppress the warnings of a generated model, since it only reflects the files.
func suppressWarnings(text []byte) []byte {
	lines := bytes.SplitAfter(text, []byte("\n"))
	_, diagnostics := dsl.Load("", text, dsl.Options{})
	for _, d := range slices.Backward(diagnostics) { // sorted by line
		comment := fmt.Sprintf("# nines: ignore %s %s\n", d.Code, oneLine(d.Summary))
		lines = slices.Insert(lines, d.Pos.Line-1, []byte(comment))
	}
	return format(bytes.Join(lines, nil))
}

// dependencyCounts returns for each service the number of services that it needs, directly or not, including itself.
func (d *drafter) dependencyCounts() map[string]int {
	const longest = 50 // calls in a row; it only decides the order
	services := d.topology.Services
	index, reached := map[string]int{}, make([][]uint64, len(services)) // a bit for each service
	for i, s := range services {
		index[s.Name] = i
		reached[i] = make([]uint64, len(services)/64+1)
		reached[i][i/64] = 1 << (i % 64)
	}
	for round, changed := 0, true; changed && round < longest; round++ {
		changed = false
		for i, s := range services {
			for _, c := range s.Calls {
				to, known := index[c.To]
				if !known {
					continue
				}
				for w, more := range reached[to] {
					changed = changed || reached[i][w]|more != reached[i][w]
					reached[i][w] |= more
				}
			}
		}
	}
	count := map[string]int{}
	for i, s := range services {
		for _, w := range reached[i] {
			count[s.Name] += bits.OnesCount64(w)
		}
	}
	return count
}

func leftOut(t *topology.Topology) string {
	var reasons []string
	names := map[string][]string{}
	for _, l := range t.LeftOut {
		if names[l.Why] == nil {
			reasons = append(reasons, l.Why)
		}
		names[l.Why] = append(names[l.Why], oneLine(l.Name))
	}
	for i, why := range reasons {
		reasons[i] = fmt.Sprintf("%s (%s)", strings.Join(names[why], ", "), oneLine(why))
	}
	return strings.Join(reasons, "; ")
}

// A drafter writes declarations.
type drafter struct {
	topology *topology.Topology
	services map[string]*topology.Service
	names    map[string]string // of the services in the model
	called   map[string]bool   // services that others call
	detect   map[bool]float64  // the longest of each kind of probe, by whether it is slow, s
	unready  float64           // the longest of the readiness probes, s
	declared map[string]string // the keywords of names that the model has
	fresh    bool              // a new model, which gets the params that are asked for
	params   []assumption      // that are asked for
	domains  strings.Builder   // that are asked for, and the components: instances and what else there is
	runs     strings.Builder
	parts    strings.Builder
}

func newDrafter(t *topology.Topology) *drafter {
	d := &drafter{
		topology: t, services: map[string]*topology.Service{}, names: namesOf(t.Services),
		declared: map[string]string{}, called: map[string]bool{}, detect: map[bool]float64{},
	}
	for i := range t.Services {
		s := &t.Services[i]
		d.services[s.Name] = s
		if s.Detect == 0 {
			d.unready = max(d.unready, s.Unready)
		}
		d.detect[s.Detect > slowProbe] = max(d.detect[s.Detect > slowProbe], s.Detect)
		for _, c := range s.Calls {
			d.called[c.To] = true
		}
	}
	return d
}

// An assumption is a param, for what no manifest says.
type assumption struct {
	name, value string
	within      string // the range that the value lies in with 90 %; "" if it is known
	says        string
}

// assumptions in the order in which they are written.
var assumptions = []assumption{
	{"crash", "60d", "20d to 180d", "an instance crashes (guess)"},
	{"hang", "1y", "3mo to 4y", "an instance hangs (guess)"},
	{"noticed", "30m", "5m to 3h", "until somebody sees what no probe does (guess)"},
	{"node", "130d", "60d to 1y", "the machine below fails: 4.3 months in Google's fleet (Ford and others, OSDI 2010)"},
	{"moved", "370s", "", "until the instance runs on another: unreachable after 50 s, evicted 300 s later, started in 20 s"},
	{"replaced", "30m", "10m to 3h", "until a lost machine is replaced: disks and the pods of a StatefulSet wait for that (guess)"},
	{"together", "10%", "2% to 40%", "a lost machine takes the whole service with it: the scheduler only prefers to spread instances (guess)"},
	{"failover", "30s", "10s to 2m", "until a replica has taken over (guess)"},
	{"managed", "99.95%", "99.9% to 99.99%", "promised of most managed services; `nines known` has others"},
	{"releases", "1/w", "0.25/w to 4/w", "deploys of each service (guess)"},
	{"faulty", "5%", "2% to 15%", "of them that hurt: elite teams (DORA, 2024)"},
	{"harm", "25%", "5% to 80%", "of the requests that fail then (guess)"},
	{"undo", "30m", "10m to 90m", "until one is noticed and undone (guess)"},
}

func (a assumption) text() string {
	if a.within != "" {
		a.value += " (" + a.within + ")"
	}
	return fmt.Sprintf("param %s = %s  # %s\n", a.name, a.value, a.says)
}

// param refers to one. In a model that somebody else wrote, or changed, and that has none of
// this name it is its value.
func (d *drafter) param(name string) string {
	a := assumptions[slices.IndexFunc(assumptions, func(a assumption) bool { return a.name == name })]
	switch {
	case d.fresh && !slices.Contains(d.params, a):
		d.params = append(d.params, a)
	case !d.fresh && d.declared[name] != "param":
		return a.value
	}
	return name
}

// head returns what stands above the services.
func (d *drafter) head() string {
	deploys := ""
	if slices.ContainsFunc(d.topology.Services, deployed) {
		deploys = fmt.Sprintf("\ndeploys %s bad %s detect %s rollback 0s hits %s  # of every service that does not say otherwise\n\n", d.param("releases"), d.param("faulty"), d.param("undo"), d.param("harm"))
	}
	var text strings.Builder
	fmt.Fprintf(&text, "# A first model, from %s. What they do not say is a param: put in what you know.\n", d.topology.Source())
	if slices.ContainsFunc(d.topology.Services, func(s topology.Service) bool { return len(s.Calls) > 0 }) {
		text.WriteString("# Where a service still answers without another one, write `optional` for `needs`.\n")
	}
	if d.topology.Title != "" {
		fmt.Fprintf(&text, "model %s\n", quoted(d.topology.Title))
	}
	text.WriteString("\n")
	for _, a := range assumptions {
		if slices.Contains(d.params, a) {
			text.WriteString(a.text())
		}
	}
	return text.String() + deploys + d.declarations() + "\n"
}

// declareOnce declares a component or domain unless the model has it, and returns its name. That differs if the model uses the
// name for something else.
func (d *drafter) declareOnce(to *strings.Builder, name, declaration string) string {
	keyword, _, _ := strings.Cut(declaration, " ")
	free := name
	for i := 2; d.declared[free] != "" && d.declared[free] != keyword; i++ {
		free = fmt.Sprintf("%s-%d", name, i)
	}
	if d.declared[free] == "" {
		d.declared[free] = keyword
		fmt.Fprintf(to, "%s %s%s\n", keyword, free, strings.TrimPrefix(declaration, keyword+" "+name))
	}
	return free
}

// declarations returns the declarations of the domains and components used so far.
func (d *drafter) declarations() string {
	return d.domains.String() + d.runs.String() + d.parts.String()
}

// sharedDomain returns the domain that all instances share.
func (d *drafter) sharedDomain() string {
	if d.topology.Platform == topology.Kubernetes {
		return " in " + d.declareOnce(&d.domains, "cluster", "domain cluster { fails every 5y repair 2h }  # as a whole: a bad upgrade, its network, its region (guess)")
	}
	if d.topology.Platform == topology.Compose {
		return " in " + d.declareOnce(&d.domains, "host", fmt.Sprintf("domain host { fails every %s repair 1h }  # all runs on one machine (the repair is a guess)", d.param("node")))
	}
	return ""
}

// deployed reports whether a team brings out its own versions of a service.
func deployed(s topology.Service) bool {
	return !s.External && s.Title == "" && !topology.SoftwareOf(s.Name, "").Store
}

// declaration declares a service, with all that it needs.
func (d *drafter) declaration(s *topology.Service) string {
	name := d.nameOf(s.Name)
	remark := func(parts ...string) string {
		parts = slices.DeleteFunc(parts, func(part string) bool { return part == "" })
		if len(parts) == 0 {
			return ""
		}
		return "  # " + oneLine(strings.Join(parts, "; "))
	}
	if s.External {
		d.declareOnce(&d.parts, name, fmt.Sprintf("component %s %s { availability %s repair 1h }%s", name, quoted(cmp.Or(s.Title, s.Name)), d.param("managed"), remark(s.Remark)))
		return ""
	}
	size := max(s.Instances, 1)
	members := fmt.Sprintf("%s x %d%s", d.instance(s), size, d.place(s))
	group, runs, together := "", "runs "+members+"\n", d.commonFailures(s)
	switch {
	case s.Agreement == topology.Majority && size > 2:
		if d.called[s.Name] && d.clauses(s)+together == "" {
			return fmt.Sprintf("quorum %s { %s }%s\n", name, members, remark(s.Title, s.Remark))
		}
		group, runs = fmt.Sprintf("quorum %s-members { %s }\n", name, members), ""
	case s.Agreement == topology.Majority && size == 2:
		runs = fmt.Sprintf("runs 2 of %s  # more than half of two is both\n", members)
	case needed(s) > 1:
		runs = fmt.Sprintf("runs %d of %s\n", needed(s), members)
	}
	title := s.Title
	if title == "" && name != s.Name {
		title = s.Name
	}
	if title != "" {
		title = quoted(title)
	}
	if group != "" {
		runs = together + d.clauses(s, name+"-members")
	} else {
		runs += together + d.clauses(s)
	}
	if !deployed(*s) {
		runs += "no deploys\n"
	}
	entry, apart := s.Entry, ""
	if entry != "" {
		entry = usersCome + entry
	}
	if s.Spread == topology.OverHosts && size > 1 {
		apart = "each on a node of its own"
	}
	first, others, _ := strings.Cut(runs, "\n")
	if others == "" {
		return fmt.Sprintf("%sservice %s %s { %s }%s\n", group, name, title, first, remark(entry, apart, s.Remark))
	}
	return fmt.Sprintf("%sservice %s %s {\n%s%s\n%s}\n", group, name, title, first, remark(entry, apart, s.Remark), others)
}

// reservedName matches names that a model from files gives to other things than services.
var reservedName = func() *regexp.Regexp {
	names := []string{"cluster", "zone", "host", "lb", "(stateful-)?(pod|container|instance)(-not-restarted)?(-not-moved)?(-slowly-probed|-without-probe|-without-liveness)?", ".*-members"}
	for _, a := range assumptions {
		names = append(names, a.name)
	}
	return regexp.MustCompile("^(" + strings.Join(names, "|") + ")$")
}()

// nameFor returns the name in a model that is nearest to what people see of that of a service.
func nameFor(service string) string {
	name := syntax.NameFor(cmp.Or(textfile.Seen(service), service))
	if reservedName.MatchString(name) || !syntax.IsName(name) {
		name += "-service"
	}
	return name
}

// namesOf gives each service a name of its own in the model, whatever their order.
func namesOf(services []topology.Service) map[string]string {
	names, used := map[string]string{}, map[string]bool{}
	var changed []string
	for _, s := range services { // those that keep theirs go first
		if names[s.Name] = nameFor(s.Name); names[s.Name] == s.Name {
			used[s.Name] = true
		} else {
			changed = append(changed, s.Name)
		}
	}
	slices.Sort(changed)
	for _, s := range changed {
		name := names[s]
		for i := 2; used[name]; i++ {
			name = fmt.Sprintf("%s-%d", names[s], i)
		}
		names[s], used[name] = name, true
	}
	return names
}

// nameOf returns what a service is called in the model.
func (d *drafter) nameOf(service string) string {
	if name := d.names[service]; name != "" {
		return name
	}
	return nameFor(service)
}

func seconds(t float64) string { return strconv.FormatFloat(t, 'f', -1, 64) + "s" }

// oneLine makes untrusted text safe for comments and titles. It shortens it and removes line breaks, invisible
// characters and directives such as `# nines: ignore W101`.
func oneLine(text string) string {
	const most = 200 // characters
	unseen := func(r rune) bool { return unicode.IsSpace(r) || !unicode.IsGraphic(r) || r == utf8.RuneError }
	text = strings.ReplaceAll(strings.Join(strings.FieldsFunc(text, unseen), " "), "nines:", "nines")
	if long := []rune(text); len(long) > most {
		text = string(long[:most]) + "..."
	}
	return text
}

func quoted(text string) string {
	return `"` + strings.NewReplacer(`\`, `\\`, `"`, `\"`).Replace(oneLine(text)) + `"`
}

// format brings a text into its canonical form.
func format(text []byte) []byte {
	f, errs := syntax.Parse("", text)
	if len(errs) > 0 {
		panic(fmt.Sprintf("draft: cannot read what was written: %v\n%s", errs[0], text))
	}
	return syntax.Print(f)
}
