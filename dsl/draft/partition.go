package draft

import (
	"fmt"
	"slices"

	"nines/dsl/syntax"
	"nines/model/encoding/topology"
)

// keepBrokers takes the partition from s if the model has a majority of its brokers, as earlier releases wrote it, and
// that must stay uncorrected.
func (u *update) keepBrokers(t *topology.Topology, s *topology.Service, name string) {
	saved := u.settings[name]
	hasMajority := saved.agreement() == topology.Majority || !saved.isComplete()
	if s.Partition == nil || u.record.services[name] == nil || !hasMajority {
		return
	}
	needed, replicas := s.Partition.Size(s.Instances)
	if !u.mayCorrect(name, fmt.Sprintf("gives %s the `%d of` and `x %d` of one partition", name, needed, replicas)) {
		s.Partition = nil
		t.Questions = append(t.Questions, canWait(keptClaim(s.Name, name+" needs any majority of its brokers")))
	}
}

// dedicatedControllers maps the brokers of each Kafka cluster to its dedicated controllers, by their names in the files.
func dedicatedControllers(t *topology.Topology) map[string]string {
	controllers := map[string]string{}
	for _, s := range t.Services {
		if s.Partition == nil {
			continue
		}
		for _, c := range s.Calls {
			if to := t.Find(c.To); to != nil && to.Title == topology.Kafka && to.Partition == nil && !to.External {
				controllers[s.Name] = to.Name
			}
		}
	}
	return controllers
}

// reportNewBrokers reports if s is new because an earlier release named its whole cluster after a controller.
func (u *update) reportNewBrokers(s *topology.Service) {
	if controllers := u.controllers[s.Name]; controllers != "" && !u.added[u.nameOf(controllers)] {
		u.report("%s has only the controllers. Name %s in your own references to the cluster.",
			u.nameOf(controllers), u.nameOf(s.Name))
	}
}

// passControllersOn moves the call to the controllers from the brokers s to their callers, if the model has the brokers as
// a bare `quorum`. That can have no dependency, and a service around it would rename its members.
func (u *update) passControllersOn(t *topology.Topology, s *topology.Service, name, controllers string) {
	if b := u.find(name); controllers == "" || b == nil || b.keyword != "quorum" {
		return
	}
	isToControllers := func(c topology.Call) bool { return c.To == controllers }
	s.Calls = slices.DeleteFunc(s.Calls, isToControllers)
	for i := range t.Services {
		caller := &t.Services[i]
		for _, c := range caller.Calls {
			if c.To == s.Name && !slices.ContainsFunc(caller.Calls, isToControllers) {
				c.To = controllers
				c.Group = ""
				c.Optional = c.Optional || syntax.Has[*syntax.Uses](u.clausesNaming(nameFor(caller.Name), name))
				caller.Calls = append(caller.Calls, c)
			}
		}
	}
	t.Assume(s.Name, "no requirement names "+name+", whose own results lack its controllers", importAnew)
}

// limitToPartition replaces the brokers of a Kafka cluster with the replicas of one partition. It returns the
// questions about them. Any other service stays as it is. s keeps its Partition if it is to be a `quorum`.
// hasControllers says that it has dedicated controllers.
func limitToPartition(s *topology.Service, name string, hasControllers bool) (questions []topology.Question) {
	p := s.Partition
	if p == nil {
		return nil
	}
	s.Setting = nil // another broker adds no replica
	brokers := s.Instances
	if brokers < 2 {
		return nil
	}
	ask := func(claim, otherwise string) {
		questions = append(questions, canWait(topology.Assume(s.Name, claim, otherwise)))
	}
	hasQuorum := s.Agreement == topology.Majority && brokers > 2 // scripts and requirements may name it
	if !hasQuorum {
		s.Partition = nil // they may name the service and its replicas instead
	}
	s.Agreement = topology.InSync
	s.Needed, s.Instances = p.Size(brokers)
	size := fmt.Sprintf("`%d of` and `x %d`", s.Needed, s.Instances)
	topic := topology.Partition{Replicas: p.Replicas}
	_, factor := topic.Size(brokers)
	areControllers := s.Instances != factor
	switch {
	case areControllers:
	case p.Replicas == 0:
		ask(fmt.Sprintf("the topics of %s have %d replicas, although the files give no replication factor and its default is 1",
			name, s.Instances), "change its "+size+" to your min.insync.replicas and replication factor.")
	case 2*(s.Instances-s.Needed) >= brokers && !hasControllers: // never if the files show that the brokers are the controllers
		ask(fmt.Sprintf("the controllers of %s keep their majority with only %d of %d brokers up",
			name, brokers-s.Instances+s.Needed, brokers), "require a majority of its replicas.")
	}
	if s.Spread == topology.OverZones && s.Instances > 1 && brokers > s.Instances && !p.HasRacks {
		ask("the replicas of each partition of "+name+" are in different zones, although its brokers have no rack",
			"place its replicas `in zone[1]`.")
	}
	if s.Remark != "" {
		s.Remark += "; "
	}
	s.Remark += partitionRemark(p, s.Instances, areControllers)
	if s.Instances == 1 {
		if !hasQuorum {
			s.Agreement = topology.Independent
		}
		s.Spread = topology.Anywhere
	}
	return questions
}

// partitionRemark says what the replicas of a Kafka cluster stand for.
func partitionRemark(p *topology.Partition, replicas int, areControllers bool) string {
	if areControllers {
		return "only the controllers, which survive fewer failures than a partition"
	}
	remark := "one partition"
	if p.Topic != "" {
		remark += " of the topic " + p.Topic
	}
	if replicas == 1 {
		return remark + ", whose replication factor is 1"
	}
	if p.Controllers > 0 {
		remark += ", which also needs a majority of the controllers"
	}
	return remark
}

// needsMajorityOf reports whether s is a partition that needs just a majority of the given number of replicas.
func needsMajorityOf(s *topology.Service, replicas int) bool {
	return s.Agreement == topology.InSync && requiredInstances(s) == replicas/2+1
}

// askAboutShards asks how the data of s is replicated, if a majority of its members may not be enough. More members
// then need not help either.
func askAboutShards(t *topology.Topology, s *topology.Service, name string) {
	if s.Agreement != topology.Majority {
		return
	}
	if doubt := topology.MajorityDoubt(s.Title, s.Instances); doubt != "" {
		q := topology.Assume(s.Name, name+" "+doubt, "give it only the replicas that hold one piece of data.")
		t.Questions = append(t.Questions, canWait(q))
	}
	if s.Instances > 2 && s.Setting != nil && topology.MajorityDoubt(s.Title, s.Setting.Service.Instances) != "" {
		s.Setting = nil
	}
}
