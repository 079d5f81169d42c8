package model

import (
	"fmt"
	"sync"
)

// A HealthCache remembers the integrals with which Part.ApplyHealth calculates the effect of health checks. Each takes
// about a millisecond. They do not depend on failure rates, so most can be reused when a model is loaded again with
// other inputs.
//
// The zero value is an empty cache. It is safe for concurrent use, and no result depends on what it holds.
type HealthCache struct {
	mutex   sync.Mutex
	entries map[string][]faultCourse // by a description of all their inputs
}

// mostCachedCourses limits the entries of a HealthCache, which then take a few megabytes. A full cache is emptied.
const mostCachedCourses = 1024

// courses returns the result of h.courses, from the cache if possible. The caller must not change it.
//
// A fault of the failure mode m takes one of two courses under the health settings h: it is detected, or it ends first.
// triggered says whether the mode is started by a shock, an event that fails several components at once.
func (c *HealthCache) courses(h *Health, m Mode, triggered bool) []faultCourse {
	// The key lists everything that the result depends on. %#v includes the type and parameters of each distribution.
	key := fmt.Sprintf("%#v %d %#v %#v %t", *h, m.Kind, m.Detect, m.Repair, triggered)
	c.mutex.Lock()
	courses, known := c.entries[key]
	c.mutex.Unlock()
	if known {
		return courses
	}
	courses = h.courses(m, triggered)

	c.mutex.Lock()
	defer c.mutex.Unlock()
	if c.entries == nil || len(c.entries) >= mostCachedCourses {
		c.entries = map[string][]faultCourse{}
	}
	c.entries[key] = courses
	return courses
}
