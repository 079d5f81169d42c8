package help

import (
	"bytes"
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"nines/cmd/internal/cli"
	"nines/cmd/internal/cli/disk"
	"nines/cmd/internal/cli/exit"
	"nines/cmd/internal/input/load"
	"nines/cmd/internal/words/lists"
	"nines/dsl"
)

// HelpCommand replaces cobra's help command with one that also explains the language, and fails for an unknown topic.
func HelpCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "help [COMMAND | KEYWORD | language]",
		Short: "Show the help for a command, a keyword or the core language",
		Long: `Show the flags and examples of a command, or the meaning of a keyword with an
example. For a phrase, show each of its keywords. "nines help language" shows
the core language, which is enough for most models.`,
		Example: `  nines help eval
  nines help standby
  nines help fails every
  nines help language`,
		GroupID: OtherCommands,
		ValidArgsFunction: func(c *cobra.Command, _ []string, _ string) ([]string, cobra.ShellCompDirective) {
			return helpTopics(c.Root()), cobra.ShellCompDirectiveNoFileComp
		},
		RunE: func(c *cobra.Command, args []string) error {
			return showHelp(c.Root(), strings.Fields(strings.Join(args, " ")))
		},
	}
}

// showHelp prints the help for the topic that words name. A word that is both a command and a keyword, such as "check",
// gets both texts.
func showHelp(root *cobra.Command, words []string) error {
	out := root.OutOrStdout()
	keyword := KeywordHelp(words)
	command, _, err := root.Find(words)
	switch {
	case err == nil:
		Help(command, nil)
		if keyword != "" {
			fmt.Fprintf(out, "\nIn a model file, `%s` is also a keyword:\n\n%s", words[0], keyword)
		}
	case keyword != "":
		fmt.Fprint(out, keyword)
	case words[0] == languageTopic:
		fmt.Fprint(out, languageHelp())
	default:
		return exit.Usage(topicHint(root, words[0]), "`%s` is not a command or a keyword.", words[0])
	}
	return nil
}

// helpTopics returns the words that `nines help` explains, starting with the commands.
func helpTopics(root *cobra.Command) []string {
	var topics []string
	for _, c := range root.Commands() {
		if !c.Hidden {
			topics = append(topics, c.Name())
		}
	}
	return lists.Unique(slices.Concat(topics, []string{languageTopic}, Keywords()))
}

// topicHint says what to try instead of a word that has no help.
func topicHint(root *cobra.Command, word string) string {
	const listed = 12 // the most keywords in the hint
	near := similarCommand(word, helpTopics(root))
	related := keywordsAbout(word)
	switch {
	case dsl.Explain(word) != nil:
		return fmt.Sprintf("Run `nines explain-code %s`.", word)
	case meansSimulation(word):
		return "Did you mean `nines help simulate`?"
	case len(related) > 0 && !strings.HasPrefix(near, word):
		return fmt.Sprintf("Run `nines help KEYWORD` for a keyword that mentions it: %s.", lists.Join(related, listed))
	case near != "":
		return fmt.Sprintf("Did you mean `nines help %s`?", near)
	}
	return "Run `nines help` for the commands, or `nines help language` for the core language."
}

// Help prints the description, usage, examples, subcommands and flags of a command in 80 columns.
func Help(c *cobra.Command, _ []string) {
	c.InitDefaultHelpFlag() // This also adds the inherited flags, which are missing unless c is the running command.
	var b strings.Builder
	use := c.UseLine()
	if !c.Runnable() {
		use = c.CommandPath() + " COMMAND [flags]"
	}
	fmt.Fprintf(&b, "%s\n\nUsage:\n  %s\n", cmp.Or(c.Long, c.Short+"."), use)
	if text := c.Annotations[DefaultModelHelp]; text != "" {
		fmt.Fprintf(&b, "\n%s\n", text)
	}
	if c.Example != "" {
		fmt.Fprintf(&b, "\nExamples:\n%s\n", c.Example)
	}
	if c.HasParent() {
		b.WriteString(commandList(c))
	} else {
		b.WriteString(commandOverview(c))
	}
	b.WriteString(flagHelp(c))
	if !c.HasParent() {
		b.WriteString(moreHelp)
	}
	fmt.Fprint(c.OutOrStdout(), b.String())
}

const moreHelp = `
More help:
  nines help COMMAND    the flags and examples of a command
  nines help language   the core language, which is enough for most models
  nines help KEYWORD    the meaning of a keyword, such as standby
`

// commandOverview describes each core command in a line. It lists the other commands by name, with a line for each
// group.
func commandOverview(root *cobra.Command) string {
	var core, others strings.Builder
	for _, group := range root.Groups() {
		var names []string
		for _, c := range root.Commands() {
			if c.GroupID != group.ID {
				continue
			}
			names = append(names, c.Name())
			if group.ID == CoreCommands {
				fmt.Fprintf(&core, "  %-9s %s\n", c.Name(), c.Short)
			}
		}
		if group.ID != CoreCommands {
			fmt.Fprintf(&others, "  %-28s %s\n", group.Title, strings.Join(names, ", "))
		}
	}
	return fmt.Sprintf("\n%s:\n%s\nOther commands:\n%s", CoreCommands, &core, &others)
}

// commandList lists the visible subcommands of c with their short descriptions, under the titles of their groups. It
// returns "" if there are none.
func commandList(c *cobra.Command) string {
	if !c.HasAvailableSubCommands() {
		return ""
	}
	groups := c.Groups()
	if len(groups) == 0 {
		groups = []*cobra.Group{{Title: "Commands"}}
	}
	var b strings.Builder
	for _, group := range groups {
		fmt.Fprintf(&b, "\n%s:\n", group.Title)
		for _, sub := range c.Commands() {
			if sub.GroupID == group.ID && !sub.Hidden {
				fmt.Fprintf(&b, "  %-*s  %s\n", sub.NamePadding(), sub.Name(), sub.Short)
			}
		}
	}
	return b.String()
}

// ManualCommand defines the hidden command `nines manual`.
func ManualCommand(p *cli.Program) *cobra.Command {
	return &cobra.Command{
		Use:    "manual",
		Short:  "Print the man page",
		Hidden: true,
		RunE:   func(c *cobra.Command, _ []string) error { return p.Write(disk.Stdio, manual(c.Root())) },
	}
}

// roffEscaper escapes text for roff, the language of man pages.
var roffEscaper = strings.NewReplacer(
	`\`, `\e`,
	"-", `\-`,
	// A line that starts with . or ' would be a command, so it gets the zero-width character \& in front.
	"\n.", "\n"+`\&.`,
	"\n'", "\n"+`\&'`,
)

// manual returns the man page: the description of nines, the list of commands, and the help of each command.
func manual(root *cobra.Command) []byte {
	var b bytes.Buffer
	// .TH gives the title of the page, and .SH starts a section. Lines between .nf and .fi are printed as they are.
	section := func(title, text string) {
		fmt.Fprintf(&b, ".SH %s\n.nf\n%s\n.fi\n", title, roffEscaper.Replace(strings.TrimSpace(text)))
	}
	fmt.Fprintf(&b, ".TH NINES 1\n.SH NAME\nnines \\- %s\n", roffEscaper.Replace(root.Short))
	section("DESCRIPTION", root.Long)
	section("COMMANDS", commandList(root))
	for _, c := range root.Commands() {
		if !c.IsAvailableCommand() {
			continue
		}
		var text strings.Builder
		c.SetOut(&text)
		Help(c, nil)
		section(strings.ToUpper(c.CommandPath()), text.String())
	}
	return b.Bytes()
}

// A command that is given no model uses the only model file in the current folder. This file adds that behavior by
// wrapping the functions of the commands, so each command can assume that its model is among the arguments.

// DefaultModelHelp is the key of the annotation that describes the default model in a command's help.
const DefaultModelHelp = "default-model-help"

// ModelsInFolder returns the model files in the current folder, sorted by name. It skips hidden files, such as the
// lock files of editors, and does not search subfolders.
func ModelsInFolder() []string {
	entries, _ := os.ReadDir(".") // A folder that cannot be listed has no default model.
	var files []string
	for _, entry := range entries {
		name := entry.Name()
		if strings.HasPrefix(name, ".") || !strings.EqualFold(filepath.Ext(name), load.Extension) {
			continue
		}
		if info, err := os.Stat(name); err == nil && info.Mode().IsRegular() {
			files = append(files, name)
		}
	}
	return files
}

// The first and the last group of commands in the help.
const (
	CoreCommands  = "Core commands"
	OtherCommands = "Utilities"
)
