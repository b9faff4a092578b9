package web

import (
	"go/ast"
	"go/token"
	"go/types"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/web/internal/locale"
)

const exemptionsFile = "testdata/untranslated.txt"

// serverText is the format of an error or a declared message.
type serverText struct {
	file, format string
	declared     bool
	values       [][]string // for each argument, the English words that the source shows it to take
}

// checkServerTexts requires a translation of every declared message, and a translation or an
// exemption for every error. It translates finished text, because that is what other nodes send.
func checkServerTexts(t *testing.T, c *locale.Catalog, files []goFile) {
	exemptions, used, blank := readExemptions(t), map[string]bool{}, blankLocale(t, c)
	for _, text := range serverTexts(files) {
		if text.declared && (blank.Lookup(text.format) == text.format || strings.Contains(strings.NewReplacer("%s", "", "%q", "").Replace(text.format), "%")) {
			t.Errorf("%s: the message %q needs a block of its own in messages/server-codes.txt, and only the verbs %%s and %%q", text.file, text.format)
		}
		exempt := slices.IndexFunc(exemptions, func(e string) bool { return e == text.format || inPath(text.file, e) })
		for _, sample := range text.samples() {
			switch left := untranslated(blank, sample); {
			case left == "":
			case exempt >= 0 && !text.declared:
				used[exemptions[exempt]] = true
			default:
				t.Errorf("%s: %q leaves %q in English; add a block to messages/server-*.txt, or the error to %s", text.file, text.format, left, exemptionsFile)
			}
		}
	}
	for _, e := range exemptions {
		if !used[e] {
			t.Errorf("%s: %q is translated or gone; delete the line", exemptionsFile, e)
		}
	}
}

// readExemptions returns the formats and paths in exemptionsFile.
func readExemptions(t *testing.T) (all []string) {
	data, err := os.ReadFile(exemptionsFile)
	if err != nil {
		t.Fatal(err)
	}
	for group := range strings.SplitSeq(strings.TrimSpace(strings.ReplaceAll(string(data), "\r", "")), "\n\n") {
		if !strings.HasPrefix(group, "# ") {
			t.Errorf("%s: no reason precedes %q", exemptionsFile, group)
		}
		all = append(all, slices.DeleteFunc(strings.Split(group, "\n"), func(line string) bool { return strings.HasPrefix(line, "#") })...)
	}
	return all
}

// inPath reports whether an exemption names file or its package. The errors of the desk and the
// ledger can only be exempted one by one.
func inPath(file, exemption string) bool {
	return (exemption == file || exemption == path.Dir(file)) &&
		!strings.HasPrefix(file, "node/desk/") && !strings.HasPrefix(file, "cluster/ledger/")
}

// blankLocale returns a Locale that translates each message of c to its values alone, so that any
// word in its output is untranslated.
func blankLocale(t *testing.T, c *locale.Catalog) *locale.Locale {
	files := fstest.MapFS{}
	for _, b := range c.Blocks {
		blank := "_"
		locale.ReplaceVerbs(strings.Split(b.Texts[0], "|")[0], func(_ int, letter string) string { blank += " %" + letter; return "" })
		if files[b.File] == nil {
			files[b.File] = &fstest.MapFile{}
		}
		files[b.File].Data = append(files[b.File].Data, b.Texts[0]+strings.Repeat("\n"+blank, len(locale.Languages)-1)+"\n\n"...)
	}
	blanks, err := locale.Load(files, "messages/*.txt")
	if err != nil {
		t.Fatal(err)
	}
	return blanks.Locale(1, time.Time{})
}

var (
	shellCommand = regexp.MustCompile(`: faxmeshd? [^;,.]*`)
	anyWord      = regexp.MustCompile(`\b[A-Za-z][a-z]+\b`)
	// anyVerb also matches the forms that no block has, such as %.80[3]q.
	anyVerb = regexp.MustCompile(`%[.\d*]*(\[\d\])?([a-z%])`)
)

// untranslated returns the result of blank for sample if it has a word outside a command line.
func untranslated(blank *locale.Locale, sample string) string {
	if left := shellCommand.ReplaceAllString(blank.Phrase(sample), ""); anyWord.MatchString(left) {
		return left
	}
	return ""
}

// samples returns enough texts of the format to show each of its known values.
func (s serverText) samples() (all []string) {
	for n, more := 0, true; more; n++ {
		more = false
		all = append(all, locale.ReplaceVerbs(anyVerb.ReplaceAllString(s.format, "%$1$2"), func(arg int, letter string) string {
			switch {
			case letter == "d":
				return "7"
			case letter == "q":
				return `"X"`
			case arg >= len(s.values) || len(s.values[arg]) == 0:
				return "X"
			}
			more = more || n+1 < len(s.values[arg])
			return s.values[arg][n%len(s.values[arg])]
		}))
	}
	return all
}

// serverTexts returns the errors and declared messages of files.
func serverTexts(files []goFile) (all []serverText) {
	calls := map[string][]callSite{}
	for _, f := range files {
		for _, site := range f.calls() {
			calls[site.callee] = append(calls[site.callee], site)
		}
	}
	for _, site := range slices.Concat(calls["fax.Errorf"], calls["fax.RewordedErrorf"], calls["fax.DeclareMessage"]) {
		if site.file.path != "clientlib/fax/errors.go" { // RewordedErrorf calls Errorf
			all = append(all, site.texts(site.Args[1:], calls)...)
		}
	}
	for _, site := range slices.Concat(calls["fmt.Errorf"], calls["errors.New"]) {
		if dir := path.Dir(site.file.path); slices.Contains(quotedPackages, dir) || site.callee == "errors.New" && strings.HasPrefix(dir, "node/desk") {
			isFault := func(s serverText) bool { return strings.HasPrefix(s.format, site.file.Name.Name+": ") }
			all = append(all, slices.DeleteFunc(site.texts(site.Args, calls), isFault)...)
		}
	}
	return all
}

// quotedPackages check numbers and documents. The desk passes on their plain errors, and some of its
// own sentinels. An error that starts with its package's name reports a fault of the program instead.
var quotedPackages = []string{"clientlib/phone", "node/numbering", "node/cover", "node/imaging", "node/imaging/source", "node/imaging/pdf"}

// texts returns the texts of a call whose args are a format and its values.
func (c callSite) texts(args []ast.Expr, calls map[string][]callSite) (all []serverText) {
	formats := c.constants(args[0], calls)
	if len(formats) == 0 {
		formats = []string{"format not constant: " + types.ExprString(args[0])}
	}
	for _, format := range formats {
		text := serverText{file: c.file.path, format: format, declared: c.callee == "fax.DeclareMessage"}
		for _, arg := range args[1:] {
			text.values = append(text.values, c.constants(arg, calls))
		}
		all = append(all, text)
	}
	return all
}

// callSite is a function call in the source.
type callSite struct {
	*ast.CallExpr
	callee string // with its package, as in "fax.Errorf"
	file   goFile
	within *ast.FuncDecl // nil in a variable's declaration
}

func (f goFile) calls() (all []callSite) {
	for _, decl := range f.Decls {
		within, _ := decl.(*ast.FuncDecl)
		for n := range ast.Preorder(decl) {
			if call, ok := n.(*ast.CallExpr); ok {
				callee, _, _ := strings.Cut(types.ExprString(call.Fun), "[")
				if !strings.Contains(callee, ".") {
					callee = f.Name.Name + "." + callee
				}
				all = append(all, callSite{call, callee, f, within})
			}
		}
	}
	return all
}

// constants returns the strings that e is known to take: literals and their sums, the states of a
// job, and for a parameter the constants that callers pass, such as the noun in "the %s has no name".
func (c callSite) constants(e ast.Expr, calls map[string][]callSite) (all []string) {
	switch e := e.(type) {
	case *ast.BasicLit:
		if text, ok := stringOf(e); ok && text != "" {
			return []string{text}
		}
	case *ast.BinaryExpr:
		if x, y := c.constants(e.X, calls), c.constants(e.Y, calls); e.Op == token.ADD && len(x) == 1 && len(y) == 1 {
			return []string{x[0] + y[0]}
		}
	case *ast.SelectorExpr:
		if e.Sel.Name == "State" {
			for _, s := range []fax.State{fax.Held, fax.Queued, fax.Assigned, fax.Dialing, fax.Sending, fax.Done, fax.Undone, fax.Cancelled} {
				all = append(all, string(s))
			}
		}
	case *ast.Ident:
		if i := c.parameter(e.Name); i >= 0 {
			for _, caller := range calls[c.file.Name.Name+"."+c.within.Name.Name] {
				if i < len(caller.Args) && caller.within != c.within {
					all = append(all, caller.constants(caller.Args[i], calls)...)
				}
			}
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// parameter returns the index of a parameter of the calling function, or -1.
func (c callSite) parameter(name string) int {
	if c.within == nil || c.within.Recv != nil {
		return -1
	}
	var names []*ast.Ident
	for _, field := range c.within.Type.Params.List {
		names = append(names, field.Names...)
	}
	return slices.IndexFunc(names, func(n *ast.Ident) bool { return n.Name == name })
}
