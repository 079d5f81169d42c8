package advice

import (
	"bytes"
	"slices"
	"strings"
	"unicode/utf8"

	"nines/dsl/syntax"
	"nines/model"
)

// A Source is a model file that patches can be taken from or applied to.
type Source struct {
	file     *syntax.File
	code     []byte                      // the text, with blanks in place of comments
	declared map[string]syntax.Statement // the top-level declarations, by name
	advised  map[string]string           // the declarations in its comments, by their headOf; nil until inFull is called
}

// NewSource returns the source with the given text, which was parsed into file.
func NewSource(file *syntax.File, text []byte) *Source {
	s := &Source{file: file, code: bytes.Clone(text), declared: map[string]syntax.Statement{}}
	for _, c := range file.Comments {
		copy(s.code[c.Pos.Offset:], bytes.Repeat([]byte(" "), c.EndPos.Offset-c.Pos.Offset))
	}
	for _, statement := range file.Statements {
		if _, name := syntax.Declares(statement); name != nil {
			s.declared[name.Text] = statement
		}
	}
	return s
}

// Declaration returns the top-level declaration of a name, or nil if there is none.
func (s *Source) Declaration(name string) syntax.Statement { return s.declared[name] }

// codeOf returns the code of n with single spaces.
func (s *Source) codeOf(n syntax.Node) string {
	at := n.Extent()
	return strings.Join(strings.Fields(string(s.code[at.Pos.Offset:at.EndPos.Offset])), " ")
}

// clausesOf returns the code of each clause of a service.
func (s *Source) clausesOf(service *syntax.Service) []string {
	var list []string
	for _, c := range service.Clauses {
		list = append(list, s.codeOf(c))
	}
	return list
}

// Edits returns the edits that apply p. It returns nil if the user has changed the code that p replaces, because the
// model then no longer follows the imported files.
func (s *Source) Edits(p Patch) []model.Edit {
	var edits []model.Edit
	for _, step := range p.Steps {
		if step.Name == "" {
			declaration := s.inFull(step.New)
			if declaration == "" {
				return nil
			}
			edits = append(edits, s.declare(declaration)...)
			continue
		}
		e, ok := s.change(step)
		if !ok {
			return nil
		}
		e.Setting = p.Setting
		edits = append(edits, e)
	}
	return edits
}

// inFull returns the declaration that a step adds, or "" if the user has deleted the comment that it stands for.
func (s *Source) inFull(declaration string) string {
	if declaration != headOf(declaration) {
		return declaration
	}
	if s.advised == nil {
		s.advised = map[string]string{}
		for _, c := range s.file.Comments {
			p, _ := Parse(c.Text)
			for _, step := range p.Steps {
				if head := headOf(step.New); step.Name == "" && head != step.New {
					s.advised[head] = step.New
				}
			}
		}
	}
	return s.advised[declaration]
}

// declare returns the edit that adds a declaration, or nil if its name is declared already. The edit is the same for
// all patches, so that a plan with several of them adds the declaration once.
func (s *Source) declare(code string) []model.Edit {
	words := strings.Fields(code) // the keyword, the name, and the rest
	if len(words) < 2 || len(s.file.Statements) == 0 {
		return nil
	}
	name, _, _ := strings.Cut(words[1], "[")
	if s.declared[name] != nil {
		return nil
	}
	firstDeclaration := slices.IndexFunc(s.file.Statements, func(statement syntax.Statement) bool {
		_, declared := syntax.Declares(statement)
		return declared != nil
	})
	at := s.file.Statements[max(firstDeclaration, 0)].Extent().Pos
	return []model.Edit{{At: syntax.Span{Pos: at, EndPos: at}.ModelPos(), Text: code + "\n"}}
}

// change returns the edit for a step that changes a declaration, and reports whether the step applies.
func (s *Source) change(step Step) (model.Edit, bool) {
	declaration := s.declared[step.Name]
	if declaration == nil {
		return model.Edit{}, false
	}
	nodes := []syntax.Node{declaration}
	if service, ok := declaration.(*syntax.Service); ok {
		if step.Old == "" {
			return s.addClause(service, step.New), true
		}
		for _, c := range service.Clauses {
			nodes = append(nodes, c)
		}
	}
	for _, n := range nodes {
		if strings.HasPrefix(s.codeOf(n)+" ", step.Old+" ") {
			return s.replace(n.Extent().Pos, strings.Fields(step.Old), strings.Fields(step.New)), true
		}
	}
	return model.Edit{}, false
}

// replace returns the edit that replaces the words at a position. It covers only the words that differ, and at least one,
// so that a plan can combine settings that change the same clause.
func (s *Source) replace(at syntax.Position, before, after []string) model.Edit {
	for len(before) > 1 && len(after) > 1 && before[len(before)-1] == after[len(after)-1] {
		before = before[:len(before)-1]
		after = after[:len(after)-1]
	}
	same := 0
	for same < len(before)-1 && same < len(after) && before[same] == after[same] {
		same++
	}
	start := s.after(at, before[:same+1])
	start.Column -= utf8.RuneCountInString(before[same])
	span := syntax.Span{Pos: start, EndPos: s.after(at, before)}
	return model.Edit{At: span.ModelPos(), Text: strings.Join(after[same:], " ")}
}

// addClause returns the edit that inserts a clause before the closing brace of a service.
func (s *Source) addClause(service *syntax.Service, clause string) model.Edit {
	brace := service.EndPos
	brace.Column--
	text := clause + " "
	if service.Pos.Line < brace.Line {
		text = "  " + clause + "\n"
	}
	return model.Edit{At: syntax.Span{Pos: brace, EndPos: brace}.ModelPos(), Text: text}
}

// after returns the position after some words, which must follow the position at in the code.
func (s *Source) after(at syntax.Position, words []string) syntax.Position {
	end := at.Offset
	for _, word := range words {
		end += bytes.Index(s.code[end:], []byte(word)) + len(word)
	}
	passed := s.code[at.Offset:end]
	if lastBreak := bytes.LastIndexByte(passed, '\n'); lastBreak >= 0 {
		at.Line += bytes.Count(passed, []byte("\n"))
		at.Column = 1
		passed = passed[lastBreak+1:]
	}
	at.Column += utf8.RuneCount(passed)
	at.Offset = end
	return at
}
