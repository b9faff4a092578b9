package manual

import (
	"io/fs"
	"strings"
	"sync"

	"github.com/yuin/goldmark/ast"
	extast "github.com/yuin/goldmark/extension/ast"
	"github.com/yuin/goldmark/text"
	"github.com/yuin/goldmark/util"

	"github.com/faxmesh/faxmesh/docs"
)

// section is the part of a page from one heading to the next.
type section struct {
	URL, Title string
	heading    passage
	passages   []passage
	counts     map[string]int // by stem, including the title
	length     int            // in words
}

func (s *section) has(stem string) bool { return s.counts[stem] > 0 }

// passage is a heading, a paragraph, a list item, a table row or a code block.
type passage struct {
	text  string
	stems string // see phrase
}

func (p passage) has(stem string) bool { return strings.Contains(p.stems, phrase(stem)) }

// sections returns the sections of all pages except the contents and the developers' pages.
var sections = sync.OnceValue(func() (all []*section) {
	names, _ := fs.Glob(docs.Files, "*/*.md") // the pattern is valid, and the files are embedded
	for _, name := range names {
		if strings.HasPrefix(name, "develop/") {
			continue
		}
		source, _ := docs.Files.ReadFile(name)
		all = append(all, split(name, source)...)
	}
	return all
})

// split returns the sections of a page, which starts with its title.
func split(name string, source []byte) (all []*section) {
	var s *section
	_ = ast.Walk(markdown.Parser().Parse(text.NewReader(source)), func(n ast.Node, entering bool) (ast.WalkStatus, error) {
		if !entering {
			return ast.WalkContinue, nil
		}
		switch n.(type) {
		case *ast.Heading:
			s = &section{URL: Root + name, Title: plainText(n, source), counts: map[string]int{}}
			s.heading = s.index(s.Title)
			if id, ok := n.AttributeString("id"); ok && len(all) > 0 {
				s.URL += "#" + string(id.([]byte))
				s.Title = all[0].Title + " › " + s.Title
				s.index(all[0].Title)
			}
			all = append(all, s)
		case *ast.Paragraph, *ast.TextBlock, *ast.CodeBlock, *ast.FencedCodeBlock, *extast.TableRow:
			if s != nil {
				s.passages = append(s.passages, s.index(strings.TrimPrefix(plainText(n, source), cellSeparator)))
			}
		}
		return ast.WalkContinue, nil
	})
	return all
}

// index counts the words of text for s, and returns text as a passage.
func (s *section) index(text string) passage {
	words := stems(text)
	for _, w := range words {
		s.counts[w]++
	}
	s.length += len(words)
	return passage{text, phrase(words...)}
}

const cellSeparator = " · "

// plainText returns the text of n without markup.
func plainText(n ast.Node, source []byte) (plain string) {
	switch n := n.(type) {
	case *ast.CodeBlock, *ast.FencedCodeBlock:
		return string(n.Lines().Value(source))
	case *ast.Text:
		plain = string(n.Value(source))
		if !n.IsRaw() {
			plain = string(util.UnescapePunctuations([]byte(plain)))
		}
		if n.SoftLineBreak() {
			plain += " "
		}
	case *extast.TableCell:
		if n.PreviousSibling() != nil && n.HasChildren() {
			plain = cellSeparator
		}
	}
	for child := n.FirstChild(); child != nil; child = child.NextSibling() {
		plain += plainText(child, source)
	}
	return plain
}
