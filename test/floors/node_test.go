package floors

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

const maxNodeFiles = 40

// Package node only assembles a server. A feature belongs below node/internal, where it cannot reach
// the Node, because that would be an import cycle.
func TestNodeOnlyAssembles(t *testing.T) {
	names, err := filepath.Glob(filepath.Join(repository(t), "node", "*.go"))
	if err != nil {
		t.Fatal(err)
	}
	names = slices.DeleteFunc(names, func(name string) bool { return strings.HasSuffix(name, "_test.go") })
	if len(names) == 0 || len(names) > maxNodeFiles {
		t.Errorf("package node has %d source files, want 1 to %d; move a feature to node/internal", len(names), maxNodeFiles)
	}
	for _, name := range names {
		if embedsNode(parse(t, name, nil)) {
			t.Errorf("a type in node/%s embeds Node or parts; give it the components that it uses", filepath.Base(name))
		}
	}
}

func TestEmbedsNode(t *testing.T) {
	for source, want := range map[string]bool{
		"type a struct{ *Node }":            true,
		"type a struct{ n int; parts }":     true,
		"func f() { _ = struct{ Node }{} }": true,
		"type a struct{ node *Node }":       false,
		"type a struct{ fax.Node }":         false,
		"func f(*Node) *Node":               false,
	} {
		if got := embedsNode(parse(t, "a.go", "package node; "+source)); got != want {
			t.Errorf("%s: got %t, want %t", source, got, want)
		}
	}
}

func embedsNode(file *ast.File) bool {
	isNode := func(f *ast.Field) bool {
		name := strings.TrimPrefix(types.ExprString(f.Type), "*")
		return f.Names == nil && (name == "Node" || name == "parts")
	}
	for n := range ast.Preorder(file) {
		if s, ok := n.(*ast.StructType); ok && slices.ContainsFunc(s.Fields.List, isNode) {
			return true
		}
	}
	return false
}

// parse parses source, or the named file if source is nil.
func parse(t *testing.T, name string, source any) *ast.File {
	file, err := parser.ParseFile(token.NewFileSet(), name, source, parser.SkipObjectResolution)
	if err != nil {
		t.Fatal(err)
	}
	return file
}
