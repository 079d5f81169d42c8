package cmd

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"nines/model"
)

// didYouMean suggests the nearest name, or lists all of them.
func didYouMean(name string, among []string) string {
	return nearestOr("there are "+strings.Join(among, ", "), name, among)
}

// nearestOr suggests the nearest name, or returns hint.
func nearestOr(hint, name string, among []string) string {
	if near := model.Nearest(name, among); near != "" {
		return fmt.Sprintf("did you mean %s?", near)
	}
	return hint
}

// unknownCommand explains the one error that cobra makes itself: a command
// that does not exist. It offers the one that the name is the start of, or nearest to.
func unknownCommand(parent *cobra.Command, err error) *exitError {
	var name, near string
	if _, scan := fmt.Sscanf(err.Error(), "unknown command %q", &name); scan != nil {
		return &exitError{exitWrong, err, ""}
	}
	path := parent.CommandPath()
	var names []string
	for _, c := range parent.Commands() {
		names = append(names, c.Name())
		if near == "" && strings.HasPrefix(c.Name(), name) {
			near = c.Name()
		}
	}
	hint := fmt.Sprintf("%s --help lists the commands", path)
	if near = cmp.Or(near, model.Nearest(name, names)); near != "" {
		hint = fmt.Sprintf("did you mean %s %s?", path, near)
	} else if slices.Contains(extensions(), extensionOf(name)) {
		hint = fmt.Sprintf("did you mean nines eval %s?", name)
	}
	return usageError(hint, "unknown command %s", name)
}

// flagFailure explains what is wrong with a flag.
func flagFailure(c *cobra.Command, err error) error {
	hint := fmt.Sprintf("%s --help lists the flags", c.CommandPath())
	var unknown *pflag.NotExistError
	var invalid *pflag.InvalidValueError
	var missing *pflag.ValueRequiredError
	switch {
	case errors.As(err, &unknown):
		name := unknown.GetSpecifiedName()
		written := "--" + name
		if group := unknown.GetSpecifiedShortnames(); group != "" {
			name, written = group, "-"+group
		}
		var names []string
		c.Flags().VisitAll(func(f *pflag.Flag) {
			if !f.Hidden {
				names = append(names, f.Name)
			}
		})
		if near := model.Nearest(name, names); near != "" {
			hint = fmt.Sprintf("did you mean --%s?", near)
		}
		return usageError(hint, "%s has no flag %s", c.CommandPath(), written)
	case errors.As(err, &invalid):
		var f *exitError
		if errors.As(err, &f) {
			hint = f.hint
		}
		return usageError(hint, "--%s %s: %w", invalid.GetFlag().Name, invalid.GetValue(), errors.Unwrap(invalid))
	case errors.As(err, &missing):
		flag := missing.GetFlag()
		value, _ := pflag.UnquoteUsage(flag)
		return usageError(fmt.Sprintf("write --%s %s", flag.Name, value), "--%s needs a value", flag.Name)
	}
	return usageError(hint, "%w", err)
}
