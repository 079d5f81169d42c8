package topology

import "nines/model"

// A Setting is a change to the imported files that saves downtime, together with the result of importing the changed
// files. Advice names these settings.
type Setting struct {
	Text string // as the files write it, such as "replicas: 3"
	File string // the file to change, or "" if it is unknown

	// For a setting of a Service: the kind of fix, and its effect. An update may read the service differently from a
	// first import, so the effect is only on the fields that the setting decides. Without Apply, the setting says that
	// the files rule out this kind of fix.
	Change model.Change
	Apply  func(*Service)

	Cloud *Cloud // for a setting of a Cloud: that cloud after the change
}

// With returns s after a change of its files.
func (s Service) With(setting *Setting) *Service {
	if setting.Apply != nil {
		setting.Apply(&s)
	}
	return &s
}
