package terraform

import (
	"cmp"
	"fmt"
	"slices"

	"nines/cmd/internal/importer/tfconfig"
)

// A schedule replaces the limits of an autoscaler for a part of the time. The model has the lowest size all the time.

// A scheduledSize is a number of instances that a schedule sets.
type scheduledSize struct {
	instances int            // or unchanged
	causes    []tfconfig.Ref // the unknown values that leave it open
}

// unchanged is the size with which a schedule leaves a limit as it is.
const unchanged = -1

// sizeIn returns the size at a path of a schedule. An unknown size is 1.
func sizeIn(schedule *tfconfig.Resource, path string, ifOmitted int) scheduledSize {
	value := schedule.Get(path)
	if number, known := value.Number(); known {
		return scheduledSize{instances: int(max(unchanged, min(number, 1e6)))}
	}
	if isSet(schedule, path) {
		return scheduledSize{instances: 1, causes: value.Unknowns()}
	}
	return scheduledSize{instances: ifOmitted}
}

// readGroupSchedules applies its schedules to the Auto Scaling group n. The provider sends 0 for an omitted size.
func (n *node) readGroupSchedules(schedules []*tfconfig.Resource) {
	keepsDesired := !n.hasScalingPolicy()
	var sizes []scheduledSize
	for _, schedule := range schedules {
		size := sizeIn(schedule, "min_size", 0)
		if desired := sizeIn(schedule, "desired_capacity", 0); keepsDesired && desired.instances >= size.instances {
			size = desired
		}
		sizes = append(sizes, size)
	}
	n.scaleIn(sizes)
}

// readScheduledActions applies its scheduled actions to the ECS service n, whose scalable targets are given.
func (n *node) readScheduledActions(targets []*tfconfig.Resource) {
	const actionType = "aws_appautoscaling_scheduled_action"
	actions := n.referring(actionType, "resource_id")
	ownID := ""
	for _, target := range targets {
		actions = slices.Concat(actions, n.referringTo(target, actionType, "resource_id"))
		ownID, _ = target.Get("resource_id").Text()
	}
	var sizes []scheduledSize
	for _, action := range actions {
		if id, known := action.Get("resource_id").Text(); known && ownID != "" && id != ownID {
			continue // it is for a service with the same name in another cluster
		}
		sizes = append(sizes,
			sizeIn(action, "scalable_target_action.min_capacity", unchanged),
			sizeIn(action, "scalable_target_action.max_capacity", unchanged))
	}
	n.scaleIn(sizes)
}

// scaleIn lowers the number of instances of n to the lowest of the sizes, and asks about it.
func (n *node) scaleIn(sizes []scheduledSize) {
	keepsSize := func(s scheduledSize) bool { return s.instances == unchanged || s.instances >= n.Instances }
	sizes = slices.DeleteFunc(sizes, keepsSize)
	if len(sizes) == 0 {
		return
	}
	lowest := slices.MinFunc(sizes, func(a, b scheduledSize) int { return cmp.Compare(a.instances, b.instances) })
	n.Instances = max(lowest.instances, 1)
	if lowest.instances == 0 {
		n.record(assumption{claim: scalesToZero, stopped: true})
		return
	}
	claim := oneInstance
	if n.Instances > 1 {
		claim = fmt.Sprintf("%%s runs %d instances", n.Instances)
	}
	n.proves(claim+" at all times", condition{missing: "a schedule can scale it in that far", causes: lowest.causes})
}
