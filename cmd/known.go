package cmd

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"nines/cmd/internal/lists"
	"nines/cmd/internal/report"
	"nines/dsl/draft"
	"nines/model/figures"
)

// ownFigures is the file in which a team keeps its own.
const ownFigures = "figures.csv"

func (p *program) knownCommand() *cobra.Command {
	var out outputFlags
	c := &cobra.Command{
		Use:   "known [WORD...]",
		Short: "Known figures with their sources, to paste into a model",
		Long: `known looks up how often things fail, how long they are away and what is
promised of them, each with its source and how it is known: measured, documented,
by contract, or an assumption. All words have to occur. What it prints are lines
of a model. A team keeps its own figures in ` + ownFigures + `, with the columns that
--format csv writes.`,
		Example: `  nines known database
  nines known aws zone
  nines known --format csv`,
		RunE: func(_ *cobra.Command, args []string) error {
			list, err := p.knownFigures("")
			if err != nil {
				return err
			}
			found := figures.Search(list, strings.Fields(strings.Join(args, " "))...)
			if len(found) == 0 {
				return usageError("nines known lists all figures", "no figure is known of %s", strings.Join(args, " "))
			}
			entries := lists.Map(found, func(f figures.Figure) report.Figure { return report.Figure{Figure: f} })
			for i := range found {
				lines, mistake := draft.Figure(&found[i])
				if mistake != nil && out.format.value != "csv" { // which has no lines of a model
					return p.refuse([]string{found[i].Pos.File}, *mistake)
				}
				entries[i].Model = string(lines)
			}
			return p.publish(report.NewFigures(entries), &out)
		},
	}
	out.bind(c, report.Formats(new(report.Figures))...)
	return c
}

// knownFigures returns the team's figures, from the working directory and beside a model, followed by the built-in
// ones.
func (p *program) knownFigures(beside string) ([]figures.Figure, error) {
	var list []figures.Figure
	for _, file := range []string{ownFigures, filepath.Join(filepath.Dir(beside), ownFigures)} {
		if _, err := os.Stat(file); errors.Is(err, fs.ErrNotExist) {
			continue
		}
		text, err := p.readTable(file)
		if err != nil {
			return nil, err
		}
		own, mistakes := figures.Read(file, text)
		if len(mistakes) > 0 {
			return nil, p.refuse([]string{file}, mistakes...)
		}
		list = append(list, own...)
	}
	return lists.UniqueBy(append(list, figures.Known()...), func(f figures.Figure) string { return f.Key }), nil
}
