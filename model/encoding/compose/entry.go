package compose

import (
	"nines/model/encoding/topology"
)

// This file keeps the service that the user has chosen for the headline, and those that it calls.

// forEntry returns the topology.Topology.ForEntry for the files that r has read.
func (r *decoder) forEntry(opener Opener, files []topology.File) func(string) *topology.Topology {
	matters := map[string]bool{}
	for _, s := range r.services {
		matters[s.Name] = s.leftOutReason != "" || s.callsTools
	}
	return func(name string) *topology.Topology {
		if !matters[name] {
			return nil
		}
		kept, _ := decodeFor(opener, files, name)
		return kept
	}
}

// keepEntry puts the chosen service back into the model.
func (r *decoder) keepEntry() {
	if s := r.byName[r.entry]; s != nil && s.leftOutReason != "" {
		s.keep()
	}
}

// keep puts s back into the model, where its settings are read like those of a tool that users call.
func (s *service) keep() {
	s.leftOutReason = ""
	s.isKept = true
	s.Instances = max(s.Instances, 1)
}

// keepCallee puts a service back into the model if the chosen service or a kept one calls it, and then marks the call as
// doubtful. An application seldom waits for its telemetry, so its call must be one for requests.
func (r *decoder) keepCallee(s, to *service, call *topology.Call) {
	isStartOrder := call.Source == sourceDependsOn && to.leftOutReason == topology.Job
	if to.leftOutReason == "" || to.Instances < 1 || isStartOrder {
		return
	}
	isForRequests := call.Doubt == "" && !to.optional
	s.callsTools = s.callsTools || isForRequests
	if s.isKept || isForRequests && s.Name == r.entry {
		call.Doubt = "it would be left out (" + to.leftOutReason + "), but " + r.entry + " leads to it"
		to.keep()
	}
}
