package draft

import (
	"bytes"
	"cmp"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"nines/dsl/internal/advice"
	"nines/dsl/syntax"
	"nines/model"
	"nines/model/encoding/topology"
)

// This file writes the [advice] comments, from which fixes learn the settings of the imported files. See package
// advice for their format.

// sourceOfText parses generated model text.
func sourceOfText(text []byte) *advice.Source {
	file, _ := syntax.Parse("", text)
	return advice.NewSource(file, text)
}

// cloudPatches returns the effect of each setting of c on before, which is the model of c.
func cloudPatches(c *topology.Cloud, before *advice.Source, settings []topology.Setting) []advice.Patch {
	names := newCloudDrafter(c).names
	var patches []advice.Patch
	for _, s := range settings {
		p := advice.Patch{Change: model.SpreadOut, Steps: advice.Diff(before, sourceOfText(cloudText(s.Cloud)))}
		var subjects []string
		for i, was := range c.Parts {
			now := s.Cloud.Parts[i]
			// For a product in one zone, the setting takes the place of a second copy in another zone.
			leavesZone := was.Kind == topology.Hosted && was.Zonal && !now.Zonal
			if now.Instances > was.Instances || leavesZone {
				p.Change = model.OneMore
			}
			if now.Instances != was.Instances || now.Zones != was.Zones || leavesZone {
				subjects = append(subjects, names[was.Name])
			}
		}
		p.Setting = model.Setting{Text: s.Text, For: strings.Join(subjects, ", "), File: oneLine(s.File)}
		patches = append(patches, p)
	}
	return patches
}

// patches returns the effect of the settings of each service on the model. It adds no replica to a service that has
// two spare replicas, because a third one saves nothing.
func (d *drafter) patches() []advice.Patch {
	folder := commonFolder(d.topology.Services)
	var patches []advice.Patch
	for i := range d.topology.Services {
		s := &d.topology.Services[i]
		if s.Setting != nil && s.Instances-requiredInstances(s) < 2 {
			patches = append(patches, d.patch(s, s.Setting, model.OneMore, folder))
		}
		if s.Restart != nil {
			restarted := *s // as this model reads it, which may differ from the files
			restarted.StaysDown = false
			restart := &topology.Setting{Text: s.Restart.Text, File: s.Restart.File, Service: &restarted}
			patches = append(patches, d.patch(s, restart, model.Automate, folder))
		}
	}
	return patches
}

// patch returns the effect of a setting of s. It names the file of the setting relative to folder.
func (d *drafter) patch(s *topology.Service, setting *topology.Setting, change model.Change, folder string) advice.Patch {
	changed := *setting.Service
	changed.Name = s.Name
	changed.Needed = s.Needed
	changed.Readiness = s.Readiness
	changed.DownAfter = s.DownAfter
	changed.Calls = s.Calls // an update may have renamed the callees
	file := ""
	if hasFile(setting) {
		file, _ = filepath.Rel(folder, setting.File)
	}
	return advice.Patch{
		Setting: model.Setting{Text: setting.Text, For: d.nameOf(s.Name), File: oneLine(filepath.ToSlash(file))},
		Change:  change,
		Steps:   advice.Diff(d.trial(s, d.hasParam), d.trial(&changed, anyParam)),
	}
}

// hasFile reports whether there is a setting, and it was read from a file instead of standard input.
func hasFile(s *topology.Setting) bool { return s != nil && s.File != "" && s.File != "-" }

// commonFolder returns the innermost folder that contains the files of all settings. Paths below it do not depend on
// the working directory of the import.
func commonFolder(services []topology.Service) string {
	folder := ""
	for _, s := range services {
		setting := cmp.Or(s.Setting, s.Restart)
		if !hasFile(setting) {
			continue
		}
		if folder == "" {
			folder = filepath.Dir(setting.File)
		}
		for folder != filepath.Dir(folder) {
			if relative, err := filepath.Rel(folder, setting.File); err == nil && filepath.IsLocal(relative) {
				break
			}
			folder = filepath.Dir(folder)
		}
	}
	return folder
}

// hasParam reports whether the model declares the param for a default.
func (d *drafter) hasParam(a assumption) bool {
	return d.declared[a.name] == "param" || slices.Contains(d.params, a)
}

// anyParam is true for every default.
func anyParam(assumption) bool { return true }

// trial returns the declaration of s together with the declarations that it needs. Of the params, it declares those
// that are wanted. It leaves d unchanged.
func (d *drafter) trial(s *topology.Service, wanted func(assumption) bool) *advice.Source {
	scratch := *d
	scratch.canAddParams = true
	scratch.declared = maps.Clone(d.declared)
	scratch.params = nil
	scratch.domains.Reset()
	scratch.instances.Reset()
	scratch.otherComponents.Reset()
	text := scratch.declaration(s)
	for _, a := range scratch.params {
		if wanted(a) {
			text += a.text()
		}
	}
	return sourceOfText([]byte(text + scratch.declarations()))
}

// withAdvice returns a model with an [advice] comment for each of the patches that applies to it, and reports whether
// that changed the model. isImported reports whether a name comes from this import. The earlier comments about such
// names are removed, and so are those that no longer apply.
func withAdvice(text []byte, patches []advice.Patch, isImported func(name string) bool) ([]byte, bool) {
	u := newUpdate(text)
	source := advice.NewSource(u.file, text)
	var wanted, had []string
	for _, p := range patches {
		if source.Edits(p) != nil {
			wanted = append(wanted, p.Comment())
		}
	}
	at := len(text)
	for _, c := range u.file.Comments {
		if leadingMarker(c.Text).tag == tagRecord {
			at = min(at, u.lineStart(c.Pos.Offset))
		}
		p, isAdvice := advice.Parse(c.Text)
		first, _, _ := strings.Cut(p.For, ", ")
		if isAdvice && (isImported(first) || source.Edits(p) == nil) {
			had = append(had, c.Text)
			u.removeComment(c)
		}
	}
	if slices.Equal(had, wanted) {
		return text, false
	}
	for _, comment := range wanted {
		u.insert(at, comment+"\n")
	}
	return applyEdits(u.file, text, u.edits), true
}

// hasAdvice reports whether a model has [advice] comments. One without them gets them only along with other changes, so
// that a new release of nines is no reason to rewrite it.
func hasAdvice(text []byte) bool { return bytes.Contains(text, []byte("\n# ["+tagAdvice+": ")) }

// adviceUpdated is the message of an update that changes nothing but the [advice] comments.
const adviceUpdated = "Updated the [advice] comments, which list the settings that fixes can name."

// withAdvice returns a model with the [advice] comments for the services of d, and reports whether they have changed.
func (d *drafter) withAdvice(text []byte) ([]byte, bool) {
	if !d.topology.Platform.Counts() {
		return text, false
	}
	imported := map[string]bool{}
	for _, s := range d.topology.Services {
		imported[d.nameOf(s.Name)] = true
	}
	return withAdvice(text, d.patches(), func(name string) bool { return imported[name] })
}

// AdviseCloud returns a model from NewCloud or UpdateCloud with the [advice] comments for the settings of c. The
// sentence is for a user to whom the update has reported nothing else. It is "" if the model has not changed.
func AdviseCloud(text []byte, c *topology.Cloud, settings []topology.Setting) (advised []byte, sentence string) {
	fresh := sourceOfText(cloudText(c))
	isImported := func(name string) bool { return fresh.Declaration(name) != nil }
	advised, changed := withAdvice(text, cloudPatches(c, fresh, settings), isImported)
	if changed {
		sentence = adviceUpdated
	}
	return advised, sentence
}
