package ledger

import (
	"flag"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

var freeze = flag.Bool("freeze", false, "add the current texts to testdata/frozen-texts.txt, for a release")

// Activity details, event texts, job reasons and keys are made of the string literals that the
// commands reach. None of those that a release had may change. TestFrozenFormats covers errors.
func TestFrozenTexts(t *testing.T) {
	const path = "testdata/frozen-texts.txt"
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	frozen := strings.FieldsFunc(string(data), func(r rune) bool { return r == '\n' || r == '\r' })
	texts := textsOfCommands(t)
	for _, text := range frozen {
		if !slices.Contains(texts, text) {
			t.Errorf("no command reaches %s any longer; released commands must store the same text in every release", text)
		}
	}
	if *freeze && !t.Failed() {
		if err := os.WriteFile(path, []byte(strings.Join(texts, "\n")+"\n"), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}

// An import that needs release 0.4 records why it was refused by a code.
func TestNewImportsStoreReasonCodes(t *testing.T) {
	encode := func(c Command) []byte {
		data, err := Encode(c)
		if err != nil {
			t.Fatal(err)
		}
		return data
	}
	progress := Progress{Job: "none", Attempt: 1, Node: "north", State: fax.Sending}
	offline := Offline{Command: encode(progress)}
	l := fresh(t)
	for i, test := range []struct {
		command Command
		want    string
	}{
		{progress, `there is no job "none"`},
		{offline, "command 14: not-found"},
		{Once{Node: "north", Run: 1, Seq: 1, Open: 1, Command: encode(offline)}, "command 14: not-found"},
		{ChangeJob{Job: "none"}, "command 58: not-found"},
	} {
		must(t, l, Import{Node: "north", Era: "e", First: uint64(i + 1), Commands: [][]byte{encode(test.command)}, At: 1})
		seq, _, _ := l.ActivityEnd()
		if last, err := l.Activity(seq-1, 1); err != nil || last[0].What != "import-refused" || last[0].Detail != test.want {
			t.Errorf("importing %T recorded %+v, %v; want %q", test.command, last, err, test.want)
		}
	}
}

// packages is a types.Importer of the packages that have been checked.
type packages map[string]*types.Package

func (p packages) Import(path string) (*types.Package, error) {
	if p[path] == nil {
		return nil, os.ErrNotExist
	}
	return p[path], nil
}

// textsOfCommands returns, sorted, the string literals that an apply method reaches in this package
// and in the shared types, apart from those of errors.
func textsOfCommands(t *testing.T) (texts []string) {
	set, checked := token.NewFileSet(), packages{}
	info := &types.Info{Uses: map[*ast.Ident]types.Object{}, Types: map[ast.Expr]types.TypeAndValue{}}
	unvisited := map[token.Pos]ast.Node{} // by the position of the declared name
	var queue []ast.Node
	for _, dir := range []string{"clientlib/phone", "clientlib/fax", "cluster/ledger"} {
		paths, _ := filepath.Glob(filepath.Join("../..", dir, "*.go"))
		var files []*ast.File
		for _, path := range slices.DeleteFunc(paths, func(p string) bool { return strings.HasSuffix(p, "_test.go") }) {
			f, err := parser.ParseFile(set, path, nil, 0)
			if err != nil {
				t.Fatal(err)
			}
			files = append(files, f)
			ast.Inspect(f, func(n ast.Node) bool {
				switch n := n.(type) {
				case *ast.ValueSpec:
					for _, name := range n.Names {
						if name.Name != "commandTable" { // its texts are parts of errors
							unvisited[name.Pos()] = n
						}
					}
				case *ast.FuncDecl:
					if n.Name.Name == "apply" && strings.Contains(types.ExprString(n.Type), "*delta") {
						queue = append(queue, n)
					} else if n.Name.Name != "damaged" && n.Name.Name != "storedText" { // these format errors
						unvisited[n.Name.Pos()] = n
					}
					return false
				}
				return true
			})
		}
		path := "github.com/faxmesh/faxmesh/" + dir
		checked[path], _ = (&types.Config{Importer: checked, Error: func(error) {}}).Check(path, set, files, info)
	}
	reach := func(o types.Object) {
		if o != nil && unvisited[o.Pos()] != nil {
			queue = append(queue, unvisited[o.Pos()])
			delete(unvisited, o.Pos())
		}
	}
	for ; len(queue) > 0; queue = queue[1:] {
		ast.Inspect(queue[0], func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.Ident:
				reach(info.Uses[n])
			case *ast.BasicLit:
				if n.Kind == token.STRING {
					texts = append(texts, strings.ReplaceAll(n.Value, "\n", `\n`))
				}
			case *ast.CallExpr:
				if name := types.ExprString(n.Fun); strings.HasSuffix(name, "Errorf") || name == "errors.New" {
					return false
				}
				for _, arg := range n.Args { // package fmt calls String
					if typ := info.TypeOf(arg); typ != nil && strings.HasPrefix(types.ExprString(n.Fun), "fmt.") {
						method, _, _ := types.LookupFieldOrMethod(typ, true, nil, "String")
						reach(method)
					}
				}
			}
			return true
		})
	}
	slices.Sort(texts)
	return slices.Compact(texts)
}
