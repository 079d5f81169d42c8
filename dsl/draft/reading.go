package draft

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"nines/dsl/syntax"
	"nines/model/encoding/topology"
)

// This file decides how the imported files are read for one model. That depends on what the user has confirmed, and on
// the release that first imported the model. Unchanged files must not change its results.

// reading returns a copy of t with the replicas, probes and calls that the model is to have. For a new model, u is
// empty.
func (u *update) reading(t *topology.Topology) *topology.Topology {
	if !t.Platform.Counts() {
		return u.withSampleQuestion(u.keepEntries(t))
	}
	t = renameCallees(t, nil)
	names := namesOf(t.Services)
	isEarlier := u.hasEarlierRules()
	for i := range t.Services {
		s := &t.Services[i]
		name := names[s.Name]
		was := u.record.services[name]
		isKept := isEarlier && was != nil
		u.keepBrokers(t, s, name)
		aboutPartition := limitToPartition(s, name, controllersOf(t, s) != nil)
		if isKept {
			u.keepReplicas(t, s, was)
			keepCalls(t, s, was, names)
		} else if was != nil {
			u.keepReferencedReplicas(s, was)
		}
		u.keepFailoverTime(s, name)
		u.limitToOneDisk(t, s, name, isKept)
		if s.Agreement == topology.InSync {
			t.Questions = append(t.Questions, aboutPartition...)
		}
		askAboutShards(t, s, name)
		if !isKept || !u.keepsHealthCheck(name) {
			askAboutStart(t, s, name)
			s.Readiness = topology.Probe{}
		}
		if s.Unselected {
			t.Assume(s.Name,
				"requests reach "+name+", although its Service selects no pods", "correct the selector.")
		}
	}
	if isEarlier {
		u.keepExternals(t, names)
	}
	return t
}

// hasEarlierRules reports whether the model was first imported by a release that did not save factRules.
func (u *update) hasEarlierRules() bool {
	for _, saved := range u.settings {
		if slices.Contains(saved.facts, factRules) {
			return false
		}
	}
	return u.record.exists() || len(u.settings) > 0
}

// hasInstantNodes reports whether the pods of the model stop getting requests as soon as their node fails, as earlier
// releases wrote them. New pods then do too, or a change of their probes would look like a regression.
func (u *update) hasInstantNodes() bool {
	return slices.ContainsFunc(syntax.OfType[*syntax.Component](u.file.Statements), func(c *syntax.Component) bool {
		isPod := reservedName.MatchString(c.Name.Text) && strings.Contains(c.Name.Text, "pod")
		return isPod && strings.Contains(u.codeOf(c), "fails every node repair ")
	})
}

// hasUntitledInstances reports whether the model has pods or containers without a title, as earlier releases wrote them.
// New ones then get none either, because a title that only one service has would not say which.
func (u *update) hasUntitledInstances() bool {
	return slices.ContainsFunc(syntax.OfType[*syntax.Component](u.file.Statements), func(c *syntax.Component) bool {
		name := c.Name.Text
		isInstance := reservedName.MatchString(name) && (strings.Contains(name, "pod") || strings.Contains(name, "container"))
		return isInstance && c.Title == nil
	})
}

// keepFailoverTime leaves the failover of s at the param `failover`, if the model has that and it is not too optimistic:
// its default covers the detection time in the files, or the user has replaced it.
func (u *update) keepFailoverTime(s *topology.Service, name string) {
	const usualFailover = 30 // seconds
	saved := u.settings[name]
	usesParam := u.record.services[name] != nil && !saved.scan(factDownAfter, new(float64))
	if usesParam && (s.DownAfter <= usualFailover || u.find("failover") != nil && !u.hasDefault("failover")) {
		s.DownAfter = 0
	}
}

// keepReferencedReplicas leaves s the replicas that an earlier release wrongly counted, if the correction would break a
// reference to one of them.
func (u *update) keepReferencedReplicas(s *topology.Service, was *recordedService) {
	hasControllers := s.Partition != nil && s.Partition.Controllers > 0
	if was.instances != s.FormerInstances && !hasControllers || s.Instances >= was.instances {
		return
	}
	if !u.mayCorrect(was.name, "gives "+was.name+" only "+pluralize(s.Instances, "replica")) {
		s.Instances = was.instances
		s.Agreement = u.settings[was.name].agreement()
	}
}

// keepsHealthCheck reports whether an earlier release may have written the readiness probe of a service as a health
// check.
func (u *update) keepsHealthCheck(name string) bool {
	return !u.settings[name].isComplete() || u.settings[name].healthCheck().Period > 0
}

// replicasInModel returns k and n from the `k of pod x n` of a service, or 0 for one that is not a plain number.
func (u *update) replicasInModel(name string) (k, n int) {
	m := u.instancesOf(u.find(name))
	if m != nil && m.K != nil {
		k, _ = strconv.Atoi(u.sourceOf(m.K))
	}
	if m != nil && m.Size != nil {
		n, _ = strconv.Atoi(u.sourceOf(m.Size))
	}
	return k, n
}

// limitToOneDisk counts pods with their own disks as one, and asks about them. The user confirms their replication by
// giving the service more replicas in the model. So does a count that isKept from an earlier release.
func (u *update) limitToOneDisk(t *topology.Topology, s *topology.Service, name string, isKept bool) {
	saved := u.settings[name]
	_, inModel := u.replicasInModel(name)
	wasAsked := slices.Contains(saved.facts, factOwnDisks)
	hadDisks := isKept && (!saved.isComplete() || slices.Contains(saved.facts, factZonal))
	if was := u.recorded[name]; was != nil && wasAsked && inModel > 1 && s.Instances == 1 {
		was.instances = inModel // the count was an answer, so it follows the files
	}
	if !s.OwnDisks || inModel > 1 && (wasAsked || hadDisks) {
		return
	}
	t.Assume(s.Name,
		"the pods of "+name+" count as one, because they have disks and the files show no replication",
		fmt.Sprintf("change its `x 1` to `x %d`, and import again with --update.", s.Instances))
	s.Instances = 1
	s.Spread = topology.Anywhere
	s.Agreement = topology.Independent
	s.Recreated = s.Recreated || s.StopsFirst
	s.Setting = nil
}

// importAnew is the answer to a question about what only an existing model keeps.
const importAnew = "import them into a new file."

// keptClaim returns the question about a claim that the model keeps, but that a first import would no longer make.
func keptClaim(service, claim string) topology.Question {
	return topology.Assume(service, claim+", as an earlier release of nines read the files", importAnew)
}

// keepPools returns t.Former if an earlier release wrote its pools into the model text, and they still have the same
// sizes. Otherwise it returns t. For Compose, keepMembers decides.
func keepPools(text []byte, t *topology.Topology) *topology.Topology {
	if t.Platform == topology.Compose {
		return newUpdate(text).keepMembers(t)
	}
	if t.Former == nil {
		return t
	}
	u := newUpdate(text)
	u.readAllRecords(t.Former)
	isRecorded := func(name string) bool { return u.record.services[name] != nil }
	u.settings = u.readSettings(t.Platform)
	apart := namesOnlyIn(t, t.Former) // t.Former has these only within a pool
	if !u.hasEarlierRules() || apart == nil || slices.ContainsFunc(apart, isRecorded) {
		return t
	}
	names := namesOf(t.Former.Services)
	for _, pool := range t.Former.Services {
		if s := t.Find(pool.Name); s != nil && s.Instances == pool.Instances {
			continue
		}
		was := u.record.services[names[pool.Name]]
		if was == nil || was.instances != pool.Instances && was.instances != pool.FormerInstances {
			return t
		}
	}
	claim := "the pods of " + listOf(apart) + " are interchangeable with those of another workload"
	return formerWith(t, t.Former, keptClaim("", claim))
}

// namesOnlyIn returns the model's names for the services of t that other lacks.
func namesOnlyIn(t, other *topology.Topology) (names []string) {
	inOther := map[string]bool{}
	for _, s := range other.Services {
		inOther[s.Name] = true
	}
	for _, s := range t.Services {
		if !inOther[s.Name] {
			names = append(names, nameFor(s.Name))
		}
	}
	return names
}

// formerWith returns the earlier reading of t, with a question about the claim that it makes.
func formerWith(t, earlier *topology.Topology, q topology.Question) *topology.Topology {
	former := *earlier
	former.Headline = t.Headline
	former.Questions = append(slices.Clip(former.Questions), q)
	return &former
}

// keepCanaries restores the canaries without a bake time that an earlier release wrote into the model. last is the
// record of that model.
func keepCanaries(c *topology.Cloud, last *cloudRecord) {
	names := newCloudDrafter(c).names
	isDeploys := func(clause string) bool { return strings.HasPrefix(clause, "deploys ") }
	c.Parts = slices.Clone(c.Parts)
	for i, p := range c.Parts {
		was := last.byName[names[p.Name]]
		if p.FormerCanary > 0 && was != nil && !was.bakes && slices.ContainsFunc(was.fails, isDeploys) {
			c.Parts[i].Canary = p.FormerCanary
			claim := "the canary of " + was.name + " limits a bad deploy without any bake time"
			c.Questions = append(slices.Clip(c.Questions), keptClaim(p.Name, claim))
		}
	}
}

// keepReplicas gives s the required replicas that an earlier release took from a disruption budget. If that release
// counted the replicas in another way, they stay as recorded until their number changes in the files.
func (u *update) keepReplicas(t *topology.Topology, s *topology.Service, was *recordedService) {
	saved := u.settings[was.name]
	required, _ := u.replicasInModel(was.name)
	saved.scan(factRequired, &required)
	if s.Needed == 0 && required < s.Instances && saved.agreement() != topology.Majority {
		s.Needed = required
	}
	isSame := s.Instances == was.instances && s.Spread == was.spread && s.Agreement == saved.agreement()
	if s.FormerInstances != was.instances || isSame {
		return
	}
	s.Instances = was.instances
	s.Spread = was.spread
	s.Agreement = saved.agreement()
	s.Needed = required
	s.Setting = nil
	claim := fmt.Sprintf("%s needs %d of %s", was.name, requiredInstances(s), pluralize(s.Instances, "replica"))
	if s.Instances > 1 {
		claim += " that are " + spreadNames[s.Spread]
	}
	t.Questions = append(t.Questions, keptClaim(s.Name, claim))
}

// keepCalls replaces the calls of s that an earlier release overlooked with questions.
func keepCalls(t *topology.Topology, s *topology.Service, was *recordedService, names map[string]string) {
	var calls []topology.Call
	var overlooked []string
	for _, c := range s.Calls {
		if to := names[c.To]; c.Overlooked && to != "" && !slices.Contains(was.calls, to) {
			overlooked = append(overlooked, to)
			c.To = "rfs-" + to // it may have taken a RedisFailover for a managed service
			if !slices.Contains(was.calls, c.To) {
				continue
			}
		}
		calls = append(calls, c)
	}
	s.Calls = calls
	if overlooked != nil {
		t.Questions = append(t.Questions, keptClaim(s.Name, was.name+" does not need "+listOf(overlooked)))
	}
}

// keepExternals makes the external services of t match the calls that keepCalls has left.
func (u *update) keepExternals(t *topology.Topology, names map[string]string) {
	isCalled := map[string]bool{}
	for _, s := range t.Services {
		for _, c := range s.Calls {
			if c.Overlooked && names[c.To] == "" && u.record.services[c.To] != nil && !isCalled[c.To] {
				t.Services = append(t.Services, topology.Service{Name: c.To, Title: "Redis", Instances: 1, External: true})
			}
			isCalled[c.To] = true
		}
	}
	t.Services = slices.DeleteFunc(t.Services, func(s topology.Service) bool {
		return s.External && !isCalled[s.Name] && u.record.services[names[s.Name]] == nil
	})
}
