package main

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"sync"
)

// This file compares imports. A draft with less downtime than the release's can pass a check that rightly failed.

// importFormats recognizes the files that nines imports. The first match decides. A wrong guess does no harm, because
// the release then refuses the input.
var importFormats = []struct {
	name, extension string
	signature       *regexp.Regexp
}{
	{name: "terraform", extension: ".tf", signature: regexp.MustCompile(`(?m)^\s*(resource|module) "`)},
	{name: "backstage", extension: ".yaml", signature: regexp.MustCompile(`apiVersion: backstage\.io`)},
	{name: "kubernetes", extension: ".yaml", signature: regexp.MustCompile(`\bkind: (Deployment|StatefulSet|DaemonSet)`)},
	{name: "compose", extension: ".yaml", signature: regexp.MustCompile(`(?m)^services:`)},
	{name: "traces", extension: ".json", signature: regexp.MustCompile(`"(spans|traceId|callCount)"`)},
}

// importFormat returns the format in which nines imports a text, and the usual extension of such a file. Both are
// empty if it is nothing to import.
func importFormat(text string) (name, extension string) {
	for _, format := range importFormats {
		if format.signature.MatchString(text) {
			return format.name, format.extension
		}
	}
	return "", ""
}

// withImports appends to inputs the files to import among others that it lacks.
func withImports(inputs, others []input) []input {
	for _, other := range others {
		isSame := func(in input) bool { return in.text == other.text }
		if other.format != "" && !slices.ContainsFunc(inputs, isSame) {
			inputs = append(inputs, other)
		}
	}
	return inputs
}

// compareImport compares a first import of an input, and an update of the release's draft.
func (c *comparison) compareImport(in input) {
	source, err := filepath.Abs(in.file)
	exitOnError(err)
	if in.format == "terraform" {
		source = filepath.Dir(source)
	}
	releaseFolder := newFolder(c.work)
	candidateFolder := newFolder(c.work)
	command := "nines import " + in.format + " " + quote(source)
	if c.compare(in, command+" -o first.nines", releaseFolder, candidateFolder).code != exitOK {
		return
	}
	released := readFile(filepath.Join(releaseFolder, "first.nines"))
	writeFile(releaseFolder, "updated.nines", released)
	writeFile(candidateFolder, "updated.nines", released)
	c.compare(in, command+" --update updated.nines", releaseFolder, candidateFolder)

	before := bareModel(released)
	oldDowntimes := sync.OnceValue(func() []downtime { return c.downtimes(before) })
	known := []string{before}
	for _, name := range []string{"updated.nines", "first.nines"} {
		draft, err := os.ReadFile(filepath.Join(candidateFolder, name))
		after := bareModel(string(draft))
		if err != nil || slices.Contains(known, after) { // A failed import is reported already.
			continue
		}
		known = append(known, after)
		if problem := fallenDowntime(oldDowntimes(), c.downtimes(after)); problem != "" {
			c.report(in, "nines import "+in.format, name+": "+problem)
			return
		}
	}
}

var (
	commentLine = regexp.MustCompile(`(?m)^\s*#.*\n`)
	paramRange  = regexp.MustCompile(`(?m)^(param [^#(\n]*)\([^()\n]* to [^()\n]*\)`)
)

// bareModel returns a draft without its comment lines and the ranges of its params. Neither changes the downtime, but
// comments often change between releases, and ranges take most of the time of an evaluation.
func bareModel(draft string) string {
	return paramRange.ReplaceAllString(commentLine.ReplaceAllString(draft, ""), "$1")
}

// roundingError is the share by which equal downtimes may differ. It is small because a wrong quorum can change the
// verdict on `survives`, and yet save only a fraction of a second per year.
const roundingError = 1e-9

// fallenDowntime describes the first service that has less downtime after than before, or returns "".
func fallenDowntime(before, after []downtime) string {
	for _, now := range after {
		for _, was := range before {
			if was.name == now.name && now.high < (1-roundingError)*was.low {
				return fmt.Sprintf("the downtime of %s falls by %.3g s from %.0f s per year", now.name, was.low-now.high, was.low)
			}
		}
	}
	return ""
}

// A downtime has the bounds on the downtime of a service, in seconds per year.
type downtime struct {
	name      string
	low, high float64
}

// downtimes returns the known downtimes of a model, or nil if it cannot be evaluated in time. The candidate evaluates
// the drafts of both programs, so that only the imports differ.
func (c *comparison) downtimes(model string) []downtime {
	folder := newFolder(c.work)
	writeFile(folder, "draft.nines", model)
	evaluated := c.run(c.candidate, "nines eval --format json draft.nines", folder, maxSlowdown*releaseSeconds)
	if evaluated.code != exitOK {
		c.unevaluated.Add(1)
		return nil
	}
	var report struct {
		Results []struct {
			Name     string
			Measures struct {
				Downtime *struct{ Value, Low, High float64 }
			}
		}
	}
	exitOnError(json.Unmarshal([]byte(evaluated.stdout), &report))
	var list []downtime
	for _, r := range report.Results {
		v := r.Measures.Downtime
		if v == nil {
			continue
		}
		d := downtime{name: r.Name, low: v.Value, high: v.Value}
		if v.High > 0 { // It is simulated or approximate.
			d.low = v.Low
			d.high = v.High
		}
		list = append(list, d)
	}
	return list
}
