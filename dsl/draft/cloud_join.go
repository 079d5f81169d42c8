package draft

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"nines/dsl/syntax"
	"nines/model"
	"nines/model/encoding/topology"
)

// This file lets an update add services from other files, such as Kubernetes manifests, to a model that was imported
// from Terraform. It connects those services to the resources that the Terraform import declared, such as databases.

// A cloudPlace says where pods run in a model from Terraform.
type cloudPlace struct {
	region       string // the domain of the cluster's region
	zones        string // the array of the region's zones
	zoneSelector string // the text to write after zones if the cluster uses only some of them, or ""
	hasOneZone   bool   // all nodes of the cluster are in the first zone
}

// joinCloud connects the services of t to the resources of a model from Terraform. It returns a modified copy of t, and
// the names of the resources that the copy refers to. For any other model, it returns t itself.
//
// An external service or a called host that matches a resource is replaced by that resource. A Kubernetes service that
// merely has the name of a resource gets the suffix "-pods".
func (u *update) joinCloud(t *topology.Topology) (joined *topology.Topology, resources []string) {
	record := u.readCloudRecord()
	if record.comments == nil { // the model is not from Terraform
		return t, nil
	}
	// Ignore names that appear only in comments. The generated comments also name things that the model lacks.
	u.mentioned = wordsOf(u.code)
	newNames := map[string]string{} // for each service or host in t that is renamed: the name that calls to it must use
	var services []topology.Service
	for _, s := range t.Services {
		name := nameFor(s.Name)
		hasResourceName := record.byName[name] != nil && u.find(name) != nil // from Terraform, and still declared
		// Match an external service to a resource by its host name. Its name is enough only if it has no host on
		// the internet, which could be another database with less redundancy.
		isElsewhere := isExternalHost(s.Host) && !strings.Contains(s.Host, ".svc")
		resource := u.resourceAt(s.Host)
		if resource == "" && s.External && !isElsewhere && hasResourceName && canBeNeeded(u.find(name).keyword) {
			resource = name
		}
		if s.External && resource != "" {
			newNames[s.Name] = resource
			resources = append(resources, resource)
			continue // the resource replaces the service
		}
		if hasResourceName && isElsewhere {
			newNames[s.Name] = s.Name + "-external"
			s.Name += "-external"
		} else if hasResourceName && t.Platform == topology.Kubernetes {
			newNames[s.Name] = s.Name + "-pods"
			s.Name += "-pods"
		}
		services = append(services, s)
	}
	// A call can also go straight to a host for which t has no service.
	for _, s := range t.Services {
		for _, c := range s.Calls {
			if resource := u.resourceAt(c.To); resource != "" && t.Find(c.To) == nil {
				newNames[c.To] = resource
				resources = append(resources, resource)
			}
		}
	}
	modified := *t
	modified.Services = services
	return renameCallees(&modified, newNames), resources
}

// resourceAt returns the name of the cloud resource that has the given host name, or "" if there is none. In the
// model, a comment with the marker [address: NAME] lists patterns for the host names of the resource NAME. The longest
// matching pattern wins.
func (u *update) resourceAt(host string) string {
	name := ""
	longest := 0
	for _, c := range u.file.Comments {
		m := leadingMarker(c.Text)
		if m.tag != tagAddress || host == "" || !u.isVisible(m.value, nil) {
			continue
		}
		for pattern := range strings.FieldsSeq(textAfterMarker(c.Text)) {
			if matches, _ := path.Match(pattern, host); matches && len(pattern) > longest {
				name = m.value
				longest = len(pattern)
			}
		}
	}
	return name
}

// placeInCloud returns where pods run in a model from Terraform, and nil for any other model. They run in the region of
// the cluster, or else in the first region that has zones.
func (u *update) placeInCloud() *cloudPlace {
	record := u.readCloudRecord()
	region := ""
	if b := u.find(clusterDomain); b != nil {
		if cluster, ok := b.statement.(*syntax.Component); ok && cluster.Place != nil {
			region = u.sourceOf(cluster.Place)
		}
	}
	for _, d := range syntax.OfType[*syntax.Component](u.file.Statements) {
		// Look for a generated array of zones. If the cluster gave no region, any region matches.
		isZones := d.Kind == "domain" && d.Size != nil && d.Place != nil && record.byName[d.Name.Text] != nil
		if isZones && (region == "" || u.sourceOf(d.Place) == region) {
			place := &cloudPlace{region: u.sourceOf(d.Place), zones: d.Name.Text}
			if b := u.find(clusterZones); b != nil && u.paramUses()[clusterZones] > 0 {
				place.hasOneZone = strings.HasSuffix(u.codeOf(b.statement), "= 1")
				place.zoneSelector = " x " + clusterZones
			}
			return place
		}
	}
	return nil
}

// addPodDefaults declares the params that u.edits refer to and the model lacks.
//
// It also adds the default `deploys` statement if one of the added services has deploys. It skips that statement if
// the model already has one, or if these files were imported before.
func (u *update) addPodDefaults(added []*topology.Service) {
	deploys := ""
	deployed := func(s *topology.Service) bool { return hasDeploys(*s) }
	isFirstImport := u.cloud != nil && !u.record.exists()
	if isFirstImport && u.topLevel()[deploysName] == nil && slices.ContainsFunc(added, deployed) {
		deploys = "\n" + defaultDeploys(u.param)
	}
	// Find the params that the new source refers to, and that are not declared yet.
	newSource := deploys
	for _, e := range u.edits {
		newSource += e.text + "\n"
	}
	referenced := wordsOf(withoutComments(newSource))
	params := ""
	for _, p := range u.params {
		if referenced[p.name] && u.declared[p.name] == "" {
			params += p.text()
		}
	}
	// Insert after the last param, or else after the first statement.
	at := u.offsetAfter(u.file.Statements[0]) // a model that gets params has statements
	for _, p := range syntax.OfType[*syntax.Param](u.file.Statements) {
		at = u.offsetAfter(p)
	}
	if params+deploys != "" {
		u.insert(at, "\n"+strings.TrimSuffix(params+deploys, "\n")+lineBreakIfCodeFollows(u, at))
	}
}

// withoutComments returns generated text with each line cut off at its first "#".
func withoutComments(text string) []byte {
	var code []byte
	for line := range strings.Lines(text) {
		line, _, _ = strings.Cut(line, "#")
		code = append(code, line+"\n"...)
	}
	return code
}

// assumedNote returns a diagnostic that quotes the first three [assumed] comments, and counts the rest. It skips
// those about services that are not reached. It returns nil if no such comment is left.
func (u *update) assumedNote(reached map[string]bool) *model.Diagnostic {
	var comments []*syntax.Comment
	for _, c := range u.notes() {
		_, rest, _ := strings.Cut(c.Text, aboutPrefix)
		name, _, _ := strings.Cut(rest, "]")
		if leadingMarker(c.Text).tag == tagAssumed && (reached[name] || !u.hasResult(name)) {
			comments = append(comments, c)
		}
	}
	if comments == nil {
		return nil
	}
	const most = 3
	var claims []string
	for _, c := range comments[:min(most, len(comments))] {
		claim, _, _ := strings.Cut(textAfterMarker(c.Text), aboutPrefix)
		claims = append(claims, strings.TrimSpace(claim))
	}
	summary := "Downtime may be wrong: the import assumed that " + strings.Join(claims, "; that ") + "."
	if len(comments) > most {
		summary += " It made " + pluralize(len(comments)-most, "more assumption") + "."
	}
	at := comments[0].Pos
	return &model.Diagnostic{
		Pos:     model.Pos{Line: at.Line, Column: at.Column},
		Summary: summary,
		Help: fmt.Sprintf("Correct the model if needed, then delete the [assumed] comments from line %d on.",
			at.Line),
	}
}

// uncalledNote describes the data stores from Terraform that no service needs yet. It returns nil if there are none.
func (u *update) uncalledNote() *model.Diagnostic {
	var names []string
	var at model.Pos
	for _, c := range u.notes() {
		m := leadingMarker(c.Text)
		if m.tag != tagUncalled {
			continue
		}
		for name := range strings.SplitSeq(m.value, ", ") {
			if u.find(name) != nil && !u.otherServiceMentions(name) {
				names = append(names, name)
				at = model.Pos{Line: c.Pos.Line, Column: c.Pos.Column}
			}
		}
	}
	if names == nil {
		return nil
	}
	return &model.Diagnostic{
		Pos:     at,
		Summary: "Downtime may be too low: no service depends on " + listOf(names) + ".",
		Help:    fmt.Sprintf("Add the missing dependencies with `needs`, or delete the comment on line %d.", at.Line),
	}
}

// otherServiceMentions reports whether name appears in the code of a top-level service that has a different name.
func (u *update) otherServiceMentions(name string) bool {
	for _, s := range syntax.OfType[*syntax.Service](u.file.Statements) {
		if b := u.declaredIn(nil, s.Name.Text); b.name != name && b.aliasOf == "" && b.words[name] {
			return true
		}
	}
	return false
}
