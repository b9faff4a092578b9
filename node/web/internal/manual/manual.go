// Package manual serves the manual as HTML, so that it matches the node's release and needs no
// Internet access.
package manual

import (
	"bytes"
	"cmp"
	_ "embed"
	"html/template"
	"net/http"
	"path"
	"strings"
	"sync"
	"time"

	"github.com/yuin/goldmark"
	"github.com/yuin/goldmark/ast"
	"github.com/yuin/goldmark/extension"
	"github.com/yuin/goldmark/parser"
	"github.com/yuin/goldmark/text"

	"github.com/faxmesh/faxmesh/docs"
)

// Root is the URL path of the index. A page's URL path is its path in the source tree.
const Root = "/docs/"

const contents = "README.md"

// successors maps the released pages that no longer exist to the sections that replace them.
var successors = map[string]string{
	"operate/leavers.md": "setup/people.md#when-somebody-leaves",
	"setup/helpdesk.md":  "setup/people.md#let-a-helpdesk-manage-people",
}

//go:embed page.html
var pageHTML string

var (
	layout   = template.Must(template.New("").Parse(pageHTML))
	markdown = goldmark.New(goldmark.WithExtensions(extension.Table), goldmark.WithParserOptions(parser.WithAutoHeadingID()))
	cache    sync.Map // file name to response body; requests need no login, so each page is rendered once
)

// Serve responds with the page or file that the path below Root names, or with search results.
func Serve(w http.ResponseWriter, r *http.Request) {
	name := cmp.Or(strings.TrimPrefix(r.URL.Path, Root), contents)
	if name == "search" {
		serveSearch(w, r)
		return
	}
	if successors[name] != "" {
		http.Redirect(w, r, Root+successors[name], http.StatusFound)
		return
	}
	isPage := path.Ext(name) == ".md"
	body, cached := cache.Load(name)
	if !cached {
		data, err := docs.Files.ReadFile(name)
		if err != nil {
			http.NotFound(w, r)
			return
		}
		if isPage {
			if data, err = render(name, data); err != nil {
				http.Error(w, err.Error(), http.StatusInternalServerError)
				return
			}
		}
		body, _ = cache.LoadOrStore(name, data)
	}
	if isPage {
		w.Header().Set("Content-Type", "text/html; charset=utf-8")
	}
	http.ServeContent(w, r, name, time.Time{}, bytes.NewReader(body.([]byte)))
}

// render converts a Markdown page, whose first line is its title, to an HTML document.
func render(name string, source []byte) ([]byte, error) {
	if name == contents {
		source = withoutDevelopSection(source)
	}
	tree := markdown.Parser().Parse(text.NewReader(source))
	unlinkSourceFiles(tree, path.Dir(name))
	var body, page bytes.Buffer
	if err := markdown.Renderer().Render(&body, source, tree); err != nil {
		return nil, err
	}
	title, _, _ := strings.Cut(strings.TrimPrefix(string(source), "# "), "\n")
	err := layout.Execute(&page, map[string]any{"Title": title, "Body": template.HTML(body.String())}) // goldmark omits raw HTML
	return page.Bytes(), err
}

// withoutDevelopSection removes the last section of the contents if it lists the developers' pages.
func withoutDevelopSection(source []byte) []byte {
	last := bytes.LastIndex(source, []byte("\n## "))
	if last >= 0 && bytes.Contains(source[last:], []byte("](develop/")) {
		return source[:last]
	}
	return source
}

// unlinkSourceFiles replaces each link to a source file, which a node does not
// have, with its text and the file's path. dir is the directory of the page.
func unlinkSourceFiles(parent ast.Node, dir string) {
	for n := parent.FirstChild(); n != nil; n = n.NextSibling() {
		link, ok := n.(*ast.Link)
		if !ok {
			unlinkSourceFiles(n, dir)
			continue
		}
		file, _, _ := strings.Cut(path.Join(dir, string(link.Destination)), "#")
		file, outside := strings.CutPrefix(file, "../")
		if !outside {
			continue
		}
		for link.HasChildren() {
			parent.InsertBefore(parent, link, link.FirstChild())
		}
		n = ast.NewString([]byte(" (" + file + " in the source)"))
		parent.ReplaceChild(parent, link, n)
	}
}
