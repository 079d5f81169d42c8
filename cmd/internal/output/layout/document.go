// Package layout arranges tables, lists and paragraphs as text for a terminal, or as Markdown.
//
// An output builds a [Document], which is a header and a list of blocks. [Document.Text] fits it to the width and the
// colors of a [Style], and [Document.Markdown] writes it for a pull request comment. An output with a layout of its own
// writes single blocks and paragraphs with the Write methods of [Block] and [Style].
//
// The caller decides what a document says, and formats its numbers. Markdown escapes all text. For a terminal, the
// caller must pass the cells and paragraphs that come from a model file through [safe.Text].
package layout

import (
	"cmp"
	"slices"
	"strings"

	"nines/cmd/internal/summary"
	"nines/cmd/internal/words/safe"
	"nines/model"
)

// A Document is the content of an output, ready to be written as text or Markdown.
type Document struct {
	Title, File string   // of the model
	Header      []string // phrases of the header, which name the input and the method
	Caveat      string   // a warning that the result is incomplete, or ""
	Blocks      []Block
}

// A Block is one part of a document: a caption, rows with optional bars, and footnotes. Any of these may be missing.
// It is laid out as a table, unless its [Kind] says otherwise.
type Block struct {
	Kind           Kind
	Caption        []string   // phrases between which lines may break
	Head           []string   // column headings, or nil
	HideHeadInText bool       // the text format omits the column headings
	Align          string     // a letter for each column: l (left), r (right) or c (code); for "", see Alignment
	Rows           [][]string // a row with a single cell is a subheading
	Keys           int        // how many leading columns identify a row; 0 means 1
	WrapsFirst     bool       // the first column wraps before another is dropped; see Fitted
	Bars           []float64  // the relative length of the bar beside each row, or nil
	Footnotes      []string   // lines of text below the rows

	Shown []summary.Shown // the values in the rows, whose accuracy the header states

	Verdicts []RequirementRow   // the content if Kind is VerdictsKind
	Notes    []model.Diagnostic // the content if Kind is NotesKind
	Command  string             // the command that a NextKind or CommandKind suggests; it stays on one line, to be pasted
}

// A Kind says how a [Block] is laid out.
type Kind uint8

// The kinds of blocks.
const (
	TableKind    Kind = iota
	InlineKind        // a table whose caption is the heading of its first column
	ListKind          // each row is a label followed by phrases; a row without a label continues the one above
	VerdictsKind      // a caption, and requirements with whether they are met
	NotesKind         // notes with their codes
	LegendKind        // a line that is added to the header of the document
	NextKind          // a suggestion of what to do next, for a reader at a command line
	CommandKind       // a command to run next, which Markdown and pages show too
)

// Paragraphs returns a block that has only some lines of text. They are laid out like the footnotes of a table.
func Paragraphs(lines ...string) Block { return Block{Footnotes: lines} }

// Legend returns a block that adds a line to the header, or an empty block if text is "". It must be the first
// block of its document.
func Legend(text string) Block {
	if text == "" {
		return Block{}
	}
	return Block{Kind: LegendKind, Footnotes: []string{text}} // the only footnote holds the line
}

// Notes returns a block with all the given notes. The block is empty if there are none.
func Notes(notes []model.Diagnostic) Block {
	if len(notes) == 0 {
		return Block{}
	}
	return Block{Kind: NotesKind, Notes: notes}
}

// NextStep returns the last line of an output, which suggests a step that is not a command, such as an edit.
func NextStep(text string) Block { return Block{Kind: NextKind, Footnotes: []string{"Next: " + text}} }

// NextRun is like NextStep for a whole command. The sentences of purpose go below it.
func NextRun(command, purpose string) Block {
	return Block{Kind: NextKind, Command: command, Footnotes: []string{purpose}}
}

// NextCommand is like NextRun for a command that needs no explanation, and belongs in every format.
func NextCommand(command string) Block { return Block{Kind: CommandKind, Command: command} }

// WithCaption returns the table with a caption and without its empty columns. A table without rows becomes empty.
func (t Block) WithCaption(caption ...string) Block {
	if len(t.Rows) == 0 {
		return Block{}
	}
	t.Caption = caption
	return t.DropEmptyColumns()
}

// WithInlineCaption returns t as a block whose caption shares a line with its headings. A table without rows becomes
// empty.
func (t Block) WithInlineCaption(caption string) Block {
	t.Kind = InlineKind
	return t.WithCaption(caption)
}

// DropEmptyColumns returns the table without the columns whose cells are all empty. It modifies the rows in place.
func (t Block) DropEmptyColumns() Block {
	for c := len(t.Align) - 1; c >= 0; c-- {
		if slices.ContainsFunc(t.Rows, func(row []string) bool { return row[c] != "" }) {
			continue
		}
		t.Align = t.Align[:c] + t.Align[c+1:]
		if t.Head != nil {
			t.Head = slices.Delete(t.Head, c, c+1)
		}
		for i := range t.Rows {
			t.Rows[i] = slices.Delete(t.Rows[i], c, c+1)
		}
	}
	return t
}

// Alignment returns the alignment letter of every column. By default, the first is left-aligned and the others are
// right-aligned.
func (t Block) Alignment() string {
	return cmp.Or(t.Align, "l"+strings.Repeat("r", max(len(t.Head), 1)-1))
}

// A RequirementRow is a requirement and its verdict, ready for display in any format.
type RequirementRow struct {
	Mark   string // a symbol such as "✓"
	Text   string
	Answer []string // the measured value, followed by lines of details
	Status string
	AtRisk bool // it is met, but the ranges of the params allow a miss
	File   string
	Line   int // in File
}

// MeasuredValue returns the text that appears beside the requirement.
func (r RequirementRow) MeasuredValue() string { return r.Answer[0] }

// Details returns the lines that appear below the requirement.
func (r RequirementRow) Details() []string { return r.Answer[1:] }

// StatusSymbol returns the symbol for the status of a requirement: "✓", "✗" or "?". It returns "" for an invalid
// status.
func StatusSymbol(s model.Status) string {
	return map[model.Status]string{model.Pass: "✓", model.Fail: "✗", model.Undecided: "?"}[s]
}

// noteLead returns the prefix of a note, such as "note[N201]:".
func noteLead(note model.Diagnostic) string {
	if note.Code == "" {
		return "note:"
	}
	return "note[" + safe.Text(note.Code) + "]:"
}
