package replay

import (
	"math/rand/v2"
	"slices"

	"nines/model"
	"nines/montecarlo"
)

// A script turns the rows of a fault log into the steps of a simulated run. It reuses its storage from run to run, so
// each goroutine needs its own.
type script struct {
	*scriptedSystem
	leadTime float64 // the seconds by which a run begins before the period

	// A component has one [site] for each kind of logged fault, such as a crash and a hang. Overlapping faults of the
	// component must be merged even if their sites differ. So each component or service has a number, its place.
	places        map[*site]int // the place of each site
	latestEpisode []int         // by place: the index in episodes of the latest fault, or model.None
	episodes      []episode
	steps         []montecarlo.Step
}

// An episode is one fault of one site in a run.
type episode struct {
	site       *site
	failure    *scriptedFailure // the way in which the part fails; nil for a bad deploy
	start, end float64          // of the fault
	previous   int              // the index of the previous episode of the same part, or model.None

	removedAt, returnsAt float64 // when the part is taken out of service and when it returns; equal if it never is

	// prolongs is the index of an earlier episode that still has the part out of service when this fault begins.
	// It is model.None if there is no such episode.
	prolongs int

	// These are set if the failure has phases.
	course course
	mode   int // an index of the part's modes
}

// newScript returns a script, which turns the rows of the fault log of s into the steps of simulated runs. The runs
// begin leadTime seconds before the replayed period.
func newScript(s *scriptedSystem, leadTime float64) *script {
	c := &script{scriptedSystem: s, leadTime: leadTime, places: map[*site]int{}}
	byName := map[string]int{}
	for _, site := range s.siteByKey {
		if _, known := byName[site.name]; !known {
			byName[site.name] = len(byName)
		}
		c.places[site] = byName[site.name]
	}
	c.latestEpisode = make([]int, len(byName))
	return c
}

// draw returns the steps of one run in order of time. It draws where each logged fault happens, when it is detected
// and when its part returns. The steps are valid until the next call.
func (c *script) draw(random *rand.Rand) []montecarlo.Step {
	c.drawEpisodes(random)
	for i := range c.episodes {
		c.drawResponse(i, random)
	}
	c.steps = c.steps[:0]
	for i := range c.episodes {
		// An episode that only prolongs an earlier one has no steps of its own.
		if e := &c.episodes[i]; e.prolongs == model.None {
			c.addSteps(e)
		}
	}
	return c.steps
}

// drawEpisodes chooses a site and a failure mode for each row of the log. Overlapping faults of one part become one
// episode, in the mode of the first. Bad deploys are never merged, and rows without a site are skipped. The result
// replaces c.episodes.
func (c *script) drawEpisodes(random *rand.Rand) {
	c.episodes = c.episodes[:0]
	for i := range c.latestEpisode {
		c.latestEpisode[i] = model.None
	}
	for i, sites := range c.sitesByRow {
		if sites == nil {
			continue
		}
		row := &c.log.rows[i]
		e := episode{
			site:     c.drawSite(sites, row.Start, random),
			start:    row.Start,
			end:      row.End,
			previous: model.None,
			prolongs: model.None,
		}
		if e.site.isDeploy { // the effects of overlapping bad deploys add up
			c.episodes = append(c.episodes, e)
			continue
		}
		place := c.places[e.site]
		e.previous = c.latestEpisode[place]
		if e.previous != model.None && e.start <= c.episodes[e.previous].end {
			c.episodes[e.previous].end = max(c.episodes[e.previous].end, e.end)
			continue
		}
		e.failure = drawFailure(e.site.failures, random)
		c.latestEpisode[place] = len(c.episodes)
		c.episodes = append(c.episodes, e)
	}
}

// drawSite picks one of sites at random for a fault that begins at the given time. For example, a row that names "web"
// may mean any replica of web. It avoids sites with an ongoing fault, unless all of them have one.
func (c *script) drawSite(sites []*site, at float64, random *rand.Rand) *site {
	if len(sites) == 1 {
		return sites[0]
	}
	hasFailed := func(s *site) bool {
		latest := c.latestEpisode[c.places[s]]
		return latest != model.None && c.episodes[latest].end > at
	}
	// If the first pick has failed, pick again among the healthy sites. Each of them is then equally likely.
	pick := sites[random.IntN(len(sites))]
	if !hasFailed(pick) {
		return pick
	}
	if healthy := slices.DeleteFunc(slices.Clone(sites), hasFailed); len(healthy) > 0 {
		return healthy[random.IntN(len(healthy))]
	}
	return pick
}

// drawResponse draws when the fault of episode i is detected, and when its part returns. If the part is still out of
// service when the fault begins, the fault only delays its return. A bad deploy takes effect from its logged start to
// its logged end. Call drawResponse for the episodes in order.
func (c *script) drawResponse(i int, random *rand.Rand) {
	e := &c.episodes[i]
	if e.failure == nil { // a bad deploy
		e.removedAt = e.start
		e.returnsAt = e.end
		return
	}
	duration := e.end - e.start
	if e.failure.phased != nil && e.site.part != model.None && c.ongoingRemoval(e) == model.None {
		e.course, e.mode = e.failure.drawCourse(duration, random)
		e.removedAt = e.start
		e.returnsAt = e.end
		return
	}
	if earlierIndex := c.ongoingRemoval(e); earlierIndex != model.None {
		// An earlier episode still has the part out of service. Extend that episode to cover this fault.
		earlier := &c.episodes[earlierIndex]
		untilReturn := earlier.returnsAt - e.start
		undetectedFor, removedFor := e.failure.respond(duration, untilReturn, random)
		earlier.returnsAt = max(earlier.returnsAt, e.start+undetectedFor+removedFor)
		earlier.end = e.end
		e.prolongs = earlierIndex
		return
	}
	const untilReturn = 0 // the part is in service
	undetectedFor, removedFor := e.failure.respond(duration, untilReturn, random)
	e.removedAt = e.start + undetectedFor
	e.returnsAt = e.removedAt + removedFor
}

// ongoingRemoval returns the index of the earlier episode that keeps the part of e out of service when e starts.
// It returns model.None if the part has returned by then.
func (c *script) ongoingRemoval(e *episode) int {
	if e.previous == model.None {
		return model.None
	}
	// If the previous episode only prolonged a removal, go back to the episode that began it.
	removal := e.previous
	if original := c.episodes[removal].prolongs; original != model.None {
		removal = original
	}
	if c.episodes[removal].returnsAt > e.start {
		return removal
	}
	return model.None
}

// addSteps adds the steps of an episode: Lost while the fault is undetected, Down while the part is out of service,
// and Up when it returns. It adds nothing if the episode has no length or cannot affect the target.
func (c *script) addSteps(e *episode) {
	affectsTarget := e.site.part != model.None || e.site.deploys != model.None
	if e.returnsAt <= e.start || !affectsTarget {
		return
	}
	if e.failure != nil && e.failure.phased != nil {
		c.addPhaseSteps(e)
		return
	}
	step := montecarlo.Step{Part: e.site.part, Deploys: e.site.deploys}
	// Some faults can strike only the active member of a standby. Tell the simulator that the part was active then.
	step.Active = e.site.evidence.provesActive
	if e.failure != nil {
		step.Mode = e.failure.detectedMode
	}
	if e.removedAt > e.start { // the failure is undetected at first
		step.Mode = e.failure.hiddenMode
		c.addStep(step, e.start, model.Lost)
		step.Active = false // a spare may have become active by the time of the detection
	}
	// A part with a start dependency cannot return until that dependency is up. The simulator applies this rule only
	// after a Down step, so such a part gets the step even if it lasts no time.
	mustRestart := e.failure != nil && e.failure.waitsToRestart
	if e.returnsAt > e.removedAt || mustRestart {
		c.addStep(step, e.removedAt, model.Down)
	}
	if e.failure != nil && e.failure.mayBeBlocked && e.end < e.returnsAt {
		restarted := step
		restarted.Restarted = true
		restarted.Active = false
		c.addStep(restarted, max(e.end, e.removedAt), model.Down)
	}
	c.addStep(step, e.returnsAt, model.Up)
}

// addStep sets the time and the condition of step, and inserts it into c.steps in order of time. Steps with the same
// time stay in the order in which they were added.
func (c *script) addStep(step montecarlo.Step, at float64, condition model.Condition) {
	step.Time = c.leadTime + at
	step.Condition = condition
	// Search from the end. Episodes come in order of their start, so only the steps of ongoing faults can be later.
	i := len(c.steps)
	for i > 0 && c.steps[i-1].Time > step.Time {
		i--
	}
	c.steps = slices.Insert(c.steps, i, step)
}
