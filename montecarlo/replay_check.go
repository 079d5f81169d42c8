package montecarlo

import (
	"errors"
	"fmt"
	"math"

	"nines/model"
)

// checkScript returns an error for the first step that the system cannot take.
func (r *Replayer) checkScript(steps []Step) error {
	live := make([]int, len(r.deploys)) // by index of System.Deploys: the number of bad deploys so far
	for i, step := range steps {
		var err error
		switch {
		case math.IsNaN(step.Time):
			err = errors.New("its time is not a number")
		case i > 0 && step.Time < steps[i-1].Time:
			err = errors.New("its time is before that of the previous step")
		case step.Part == model.None:
			err = r.checkDeployStep(step, live)
		default:
			err = r.checkPartStep(step)
		}
		if err != nil {
			return fmt.Errorf("step %d of the script: %w", i, err)
		}
	}
	return nil
}

// checkDeployStep checks a step of a bad deploy, and counts it in live.
func (r *Replayer) checkDeployStep(step Step, live []int) error {
	if step.Deploys < 0 || step.Deploys >= len(r.deploys) || r.deploys[step.Deploys] == model.None {
		return fmt.Errorf("the system has no bad deploys with the index %d", step.Deploys)
	}
	deploys := &r.x.P.Sys.Deploys[step.Deploys]
	switch {
	case step.Condition != model.Up:
		live[step.Deploys]++
	case live[step.Deploys] == 0:
		return errors.New("no bad deploy is live")
	case min(deploys.Detect.Mean(), deploys.Rollback.Mean()) < scriptedTime:
		return errors.New("the bad deploy is rolled back by itself")
	default:
		live[step.Deploys]--
	}
	return nil
}

// checkPartStep checks a step in which a part fails or recovers.
func (r *Replayer) checkPartStep(step Step) error {
	parts := r.x.P.Sys.Parts
	if step.Part < 0 || step.Part >= len(parts) {
		return fmt.Errorf("the system has no part with the index %d", step.Part)
	}
	part := &parts[step.Part]
	if step.Mode < 0 || step.Mode >= len(part.Modes) || r.x.P.ModuleOf[step.Part] == model.None {
		return fmt.Errorf("%s has no failure mode with the index %d", part.Name, step.Mode)
	}
	if step.Condition == model.Up && part.Modes[step.Mode].Repair == nil {
		return fmt.Errorf("the failure mode %d of %s is never repaired", step.Mode, part.Name)
	}
	return nil
}
