package answer

import (
	"sync"

	"nines/model"
)

// maxKeptParts limits the components of all the systems in an editedSystems. This many take about 30 MB.
const maxKeptParts = 50_000

// An editedSystems remembers edited versions of a model. The plans of several services try the same edits, and loading
// a large model takes longer than solving it. It is safe for concurrent use.
type editedSystems struct {
	mutex    sync.Mutex
	versions map[string]editedVersion // by EditsKey
	parts    int
	surplus  string // the key of the version for which there was no room, or ""
}

// An editedVersion is the result of loading a model with some edits.
type editedVersion struct {
	sys         *model.System // nil if the model is not valid
	diagnostics []model.Diagnostic
}

// load returns the version that text gives with some edits. Its system is a shallow copy.
func (e *editedSystems) load(text Text, edits []model.Edit) editedVersion {
	key := EditsKey(edits)
	e.mutex.Lock()
	v := e.versions[key]
	e.mutex.Unlock()
	if v.sys == nil {
		if v.sys, v.diagnostics = text.LoadFix(edits); v.sys == nil {
			return v
		}
		e.keep(key, v)
	}
	v.sys = new(*v.sys)
	return v
}

// keep remembers v. If there is no room left, it does so only until the next call, because the steps that describe a
// fix each ask for its version.
func (e *editedSystems) keep(key string, v editedVersion) {
	e.mutex.Lock()
	defer e.mutex.Unlock()
	if e.parts+len(v.sys.Parts) <= maxKeptParts {
		e.parts += len(v.sys.Parts)
	} else if key != EditsKey(nil) { // Every fix is compared with the unedited version.
		if e.surplus != "" {
			delete(e.versions, e.surplus)
		}
		e.surplus = key
	}
	e.versions[key] = v
}

// A ratersText is the source of a Rater's model, which loads each edited version through that Rater.
type ratersText struct {
	Text
	rater *Rater
}

// Load returns the edited system, or nil if the edited text is not a valid model.
func (t ratersText) Load(edits []model.Edit) *model.System { return t.rater.loadEdited(edits) }
