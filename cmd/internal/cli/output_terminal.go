package cli

import (
	"io"
	"os"

	"golang.org/x/term"

	"nines/cmd/internal/output/layout"
)

// Style returns the width and the colors for text that is written to w.
func (p *Program) Style(w io.Writer) layout.Style {
	columns, terminal := terminalSize(w)
	style := layout.NewStyle(columns, !p.noColor && useColor(terminal, os.Getenv))
	style.Terminal = terminal
	return style
}

// useColor reports whether to use color, following the conventions of no-color.org and bixense.com/clicolors. NO_COLOR
// turns color off. Otherwise a CLICOLOR_FORCE other than "0" turns it on. Without either, a terminal gets color unless
// CLICOLOR is "0" or TERM is "dumb". env returns the value of an environment variable.
func useColor(terminal bool, env func(string) string) bool {
	force := env("CLICOLOR_FORCE")
	switch {
	case env("NO_COLOR") != "":
		return false
	case force != "" && force != "0":
		return true
	}
	return terminal && env("CLICOLOR") != "0" && env("TERM") != "dumb"
}

// A terminalWriter is treated as a terminal although it is not a file. Tests use one to see what a person sees.
type terminalWriter interface{ TerminalColumns() int }

// terminalSize reports whether w is a terminal, and its number of columns. Other writers get the default width.
func terminalSize(w io.Writer) (columns int, terminal bool) {
	if out, ok := w.(*standardOutput); ok { // Look through the wrapper that records write errors.
		return terminalSize(out.Writer)
	}
	if screen, ok := w.(terminalWriter); ok {
		return screen.TerminalColumns(), true
	}
	f, ok := w.(*os.File)
	if !ok || !term.IsTerminal(int(f.Fd())) {
		return layout.DefaultWidth, false
	}
	if columns, _, err := term.GetSize(int(f.Fd())); err == nil && columns > 0 {
		return columns, true
	}
	return layout.DefaultWidth, true
}
