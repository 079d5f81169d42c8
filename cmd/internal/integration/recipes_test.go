package integration_test

import (
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/rogpeppe/go-internal/testscript"
	"go.yaml.in/yaml/v3"
)

// This file has stand-ins for GitHub Actions and the pre-commit framework, so that scripts can run the shipped recipes.

// A step is one step of a GitHub workflow or action.
type step struct {
	Uses, Run string
	With, Env map[string]string
}

// workflow is the script command "workflow FILE". It runs the steps of a GitHub workflow until one fails, including
// those of our action, which must be in .nines. It skips other actions, so every cache misses. A workflow must not
// filter pull requests, because it could then not be a required check.
func workflow(ts *testscript.TestScript, neg bool, args []string) {
	var w struct {
		On   any
		Jobs map[string]struct {
			Env   map[string]string
			Steps []step
		}
	}
	ts.Check(yaml.Unmarshal([]byte(ts.ReadFile(args[0])), &w))
	if events, ok := w.On.(map[string]any); ok && events["pull_request"] != nil {
		ts.Fatalf("the workflow does not run for every pull request")
	}
	for _, job := range w.Jobs {
		expectFailure(ts, neg, runSteps(ts, job.Steps, job.Env, nil))
	}
}

// expression matches an expression such as "${{ inputs.files }}", and captures its first name and the others.
var expression = regexp.MustCompile(`\$\{\{ (\w+)\.([\w.-]+) \}\}`)

// runSteps runs the steps of a job or action. An expression such as github.event.number gets its value from the
// script's variable GITHUB_EVENT_NUMBER.
func runSteps(ts *testscript.TestScript, steps []step, env, inputs map[string]string) error {
	var expand func(string) string
	expand = func(text string) string {
		return expression.ReplaceAllStringFunc(text, func(found string) string {
			names := expression.FindStringSubmatch(found)
			if names[1] == "inputs" {
				return expand(inputs[names[2]])
			}
			return ts.Getenv(strings.ToUpper(names[1] + "_" + strings.ReplaceAll(names[2], ".", "_")))
		})
	}
	for _, s := range steps {
		var err error
		if strings.Contains(s.Uses, "/.github/action") {
			err = runAction(ts, ts.MkAbs(".nines/.github/action"), s.With)
		} else if s.Run != "" {
			path := append(strings.Fields(ts.ReadFile(ts.Getenv("GITHUB_PATH"))), ts.Getenv("PATH"))
			command := []string{"PATH=" + strings.Join(path, ":")}
			for _, variables := range []map[string]string{env, s.Env} {
				for name, value := range variables {
					command = append(command, name+"="+expand(value))
				}
			}
			err = ts.Exec("env", append(command, "bash", "-e", "-c", s.Run)...)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// runAction runs the composite action in a folder with the given inputs.
func runAction(ts *testscript.TestScript, folder string, with map[string]string) error {
	var action struct {
		Inputs map[string]struct{ Default string }
		Runs   struct{ Steps []step }
	}
	ts.Check(yaml.Unmarshal([]byte(ts.ReadFile(filepath.Join(folder, "action.yml"))), &action))
	inputs := map[string]string{}
	for name, input := range action.Inputs {
		inputs[name] = input.Default
	}
	maps.Copy(inputs, with)
	if len(inputs) > len(action.Inputs) {
		ts.Fatalf("the action lacks one of the inputs %v", with)
	}
	return runSteps(ts, action.Runs.Steps, map[string]string{"GITHUB_ACTION_PATH": folder}, inputs)
}

// hooks is the script command "hooks FILE CHANGED...". It runs the hooks that a file of the pre-commit framework
// defines, as for a commit of the changed files. The framework does not count deleted files as changed.
func hooks(ts *testscript.TestScript, neg bool, args []string) {
	type hook struct {
		Entry, Files  string
		PassFilenames *bool `yaml:"pass_filenames"`
		AlwaysRun     bool  `yaml:"always_run"`
	}
	text := []byte(ts.ReadFile(args[0]))
	var all []hook
	var config struct{ Repos []struct{ Hooks []hook } }
	if yaml.Unmarshal(text, &config) == nil {
		all = config.Repos[0].Hooks
	} else {
		ts.Check(yaml.Unmarshal(text, &all))
	}
	var err error
	for _, h := range all {
		pattern := regexp.MustCompile(h.Files)
		files := slices.DeleteFunc(slices.Clone(args[1:]), func(file string) bool { return !pattern.MatchString(file) })
		command := fields(h.Entry)
		if h.PassFilenames == nil || *h.PassFilenames {
			command = append(command, files...)
		}
		if (len(files) > 0 || h.AlwaysRun) && err == nil {
			err = ts.Exec(command[0], command[1:]...)
		}
	}
	expectFailure(ts, neg, err)
}

// expectFailure ends the script unless there is an error exactly if one is wanted.
func expectFailure(ts *testscript.TestScript, wanted bool, err error) {
	if wanted && err == nil {
		ts.Fatalf("unexpected success")
	} else if !wanted {
		ts.Check(err)
	}
}
