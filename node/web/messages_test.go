package web

import (
	"flag"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/faxmesh/faxmesh/node/web/internal/locale"
	"github.com/faxmesh/faxmesh/test/ground"
)

var rewrite = flag.Bool("rewrite", false, "delete unused and repeated messages from the catalogues")

// Every message of the web client and every error of the server has a translation, and every translation is used.
func TestMessages(t *testing.T) {
	ground.Long(t)
	c, err := locale.Load(os.DirFS("."), "messages/*.txt")
	if err != nil {
		t.Fatal(err)
	}
	checkServerTexts(t, c, serverFiles(t))
	missing, literals := webMessages(t), stringLiterals(t, "")
	joined := strings.Join(slices.Collect(maps.Keys(literals)), "\n")
	seen, kept := map[string]bool{}, map[string][]string{}
	for _, b := range c.Blocks {
		english := b.Texts[0]
		switch {
		case !seen[english] && (missing[english] != "" || literals[bare(english)] || strings.HasPrefix(b.File, "messages/server-") && occursIn(joined, english)):
			kept[b.File] = append(kept[b.File], strings.Join(b.Texts, "\n")+"\n")
		case *rewrite:
			kept[b.File] = append([]string{}, kept[b.File]...)
		default:
			t.Errorf("%s: %q is unused or repeated; run this test with -rewrite to delete it", b.File, english)
		}
		seen[english] = true
		delete(missing, english)
		for i, text := range b.Texts {
			for form := range strings.SplitSeq(text, "|") {
				if !slices.Equal(verbsOf(form), verbsOf(strings.Split(english, "|")[0])) || strings.Contains(text, "|") && !strings.Contains(english, "|") {
					t.Errorf("%s: the %s text of %q has other values or forms", b.File, locale.Languages[i].Name, english)
				}
			}
		}
	}
	byFile := map[string][]string{}
	for _, english := range slices.Sorted(maps.Keys(missing)) {
		byFile[missing[english]] = append(byFile[missing[english]], english)
	}
	for _, file := range slices.Sorted(maps.Keys(byFile)) {
		t.Errorf("%s has messages without a block in messages/*.txt:\n%s", file, strings.Join(byFile[file], "\n"))
	}
	for file, blocks := range kept {
		if *rewrite {
			if err := os.WriteFile(file, []byte(strings.Join(blocks, "\n")), 0o644); err != nil {
				t.Error(err)
			}
		}
	}
}

// verbsOf returns the arguments that a format uses, each with its verb, in sorted order.
func verbsOf(format string) (all []string) {
	locale.ReplaceVerbs(format, func(arg int, letter string) string {
		all = append(all, strconv.Itoa(arg)+letter)
		return ""
	})
	slices.Sort(all)
	return all
}

var templateMessage = regexp.MustCompile(`(?:\{\{-? ?|\()t ("(?:[^"\\]|\\.)*")`)

// webMessages returns the messages of the web client, each with a file that uses it. In Go, these
// are the literals passed to T, msg and fax.Errorf.
func webMessages(t *testing.T) map[string]string {
	all := map[string]string{}
	for _, dir := range []string{"templates", "templates/frame"} {
		for name, source := range templateSources(dir) {
			add := func(english string) string { all[english] = name + ".html"; return english }
			locale.TranslateTemplate(source, add)
			for _, english := range quotedMessages(templateMessage, []byte(source)) {
				add(english)
			}
		}
	}
	for _, english := range scriptMessages() {
		all[english] = "static/*.js"
	}
	inspectGo(t, "node/web/", func(file string, n ast.Node) {
		call, ok := n.(*ast.CallExpr)
		if !ok || len(call.Args) == 0 {
			return
		}
		var arg ast.Expr
		switch f := call.Fun.(type) {
		case *ast.Ident:
			if f.Name == "msg" {
				arg = call.Args[0]
			}
		case *ast.SelectorExpr:
			if x, _ := f.X.(*ast.Ident); f.Sel.Name == "Errorf" && x != nil && x.Name == "fax" {
				arg = call.Args[1]
			} else if f.Sel.Name == "T" {
				arg = call.Args[0]
			}
		}
		if english, ok := stringOf(arg); ok && len(locale.ReplaceVerbs(english, func(int, string) string { return "" })) > 1 {
			all[english] = file
		}
	})
	return all
}

// stringLiterals returns the bare string literals of the server's Go code below dir.
func stringLiterals(t *testing.T, dir string) map[string]bool {
	all := map[string]bool{}
	inspectGo(t, dir, func(_ string, n ast.Node) {
		if text, ok := stringOf(n); ok {
			all[bare(text)] = true
		}
	})
	return all
}

// occursIn reports whether literals contain each constant part of a message, whole or in two pieces.
// The server builds some texts from several literals, and some are translated clause by clause.
func occursIn(literals, english string) bool {
	constant := locale.ReplaceVerbs(strings.TrimSuffix(english, "#fragment"), func(int, string) string { return "|" })
	return !slices.ContainsFunc(strings.FieldsFunc(constant, func(r rune) bool { return strings.ContainsRune("|;,.[]%", r) }), func(part string) bool {
		words := strings.Fields(bare(part))
		for cut := range len(words) + 1 {
			if strings.Contains(literals, strings.Join(words[:cut], " ")) && strings.Contains(literals, strings.Join(words[cut:], " ")) {
				return false
			}
		}
		return true
	})
}

// bare removes what Locale.Phrase ignores around a message.
func bare(text string) string { return strings.ToLower(strings.Trim(text, " .:;")) }

// stringOf returns the value of a string literal, or of a sum of string literals.
func stringOf(n ast.Node) (string, bool) {
	switch n := n.(type) {
	case *ast.BasicLit:
		text, err := strconv.Unquote(n.Value)
		return text, err == nil && n.Kind == token.STRING
	case *ast.BinaryExpr:
		left, leftOK := stringOf(n.X)
		right, rightOK := stringOf(n.Y)
		if n.Op == token.ADD && leftOK && rightOK {
			return left + right, true
		}
	}
	return "", false
}

// inspectGo visits the syntax of the server's Go files below dir.
func inspectGo(t *testing.T, dir string, visit func(file string, n ast.Node)) {
	for _, f := range serverFiles(t) {
		if strings.HasPrefix(f.path, dir) {
			ast.Inspect(f.File, func(n ast.Node) bool { visit(f.path, n); return true })
		}
	}
}

type goFile struct {
	*ast.File
	path string // from the module's root
}

// serverFiles returns the module's Go files, except commands and tests.
func serverFiles(t *testing.T) []goFile {
	files, err := parseServer()
	if err != nil {
		t.Fatal(err)
	}
	return files
}

var parseServer = sync.OnceValues(func() (files []goFile, err error) {
	err = fs.WalkDir(os.DirFS("../.."), ".", func(path string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir() && (path == "cmd" || path == "test" || path != "." && path[0] == '.'):
			return fs.SkipDir
		case !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go"):
			return nil
		}
		file, err := parser.ParseFile(token.NewFileSet(), filepath.Join("../..", path), nil, parser.SkipObjectResolution)
		files = append(files, goFile{file, path})
		return err
	})
	return files, err
})
