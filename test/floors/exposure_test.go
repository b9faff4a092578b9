package floors

import (
	_ "embed"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/test/ground"
)

//go:embed exposed.txt
var exposed string

// Programs can use the fields and methods of an internal type that an exported name exposes, so a
// release freezes that type although nothing marks it as public.
func TestNoNewInternalTypeIsExposed(t *testing.T) {
	ground.Long(t)
	found := exposures(publicPackages(t))
	for line := range strings.Lines(exposed) {
		line = strings.TrimSpace(line)
		if !found[line] && !strings.HasPrefix(line, "#") {
			t.Errorf("%s: no longer exposed; delete the line from exposed.txt", line)
		}
		delete(found, line)
	}
	for _, line := range slices.Sorted(maps.Keys(found)) {
		t.Errorf("%s: this name exposes an internal type; unexport the name, or make the type public", line)
	}
}

func TestExposures(t *testing.T) {
	const internal = `package in
		type T int
		type Plain = int
		type Getter interface{ Get() T }
		type Box struct{ Field T }
		func (*Box) Get() T
		func New() T`
	for source, want := range map[string]string{
		"func F(...in.T)":                                     "F T",
		"func F() (int, *in.T)":                               "F T",
		"func F[P in.T | string](P) {}":                       "F T",
		"var V = in.New()":                                    "V T",
		"var V map[in.T]chan [1]func(in.Box)":                 "V Box, V T",
		"var V struct{ F in.T }":                              "V.F T",
		"const C in.T = 1":                                    "C T",
		"type L []in.T":                                       "L T",
		"type S struct{ F, f in.T; Next *S }":                 "S.F T",
		"type S int; func (*S) M(in.T); func (S) m(in.T)":     "S.M T",
		"type S struct{ *in.Box }":                            "S.Box Box, S.Field T, S.Get T",
		"type S struct{ box }; type box = in.Box":             "S.Field T, S.Get T",
		"type S struct{ s }; type s int; func (s) M() in.T":   "S.M T",
		"type S struct{ g[in.T] }; type g[P any] struct{F P}": "S.F T",
		"type S in.Box":                                       "S.Field T",
		"type I interface{ M(in.T); m(in.T) }":                "I.M T",
		"type I interface{ in.Getter }":                       "I.Get T",
		"type G[P any] int; var V G[in.T]":                    "V T",
		"type G[P in.Getter] int":                             "G Getter",
		"type G[P any] int; type A = G[in.T]":                 "A T",
		"func F() s; type s struct{ F in.T; Next *s }":        "F.F T",
		"type a = in.T; func F(a)":                            "F T",
		"type A = []in.T":                                     "A T",
		"type A = in.Box":                                     "A.Field T, A.Get T",
		"type A = in.T; func F(in.T)":                         "",
		"func F(in.Plain) error":                              "",
		"func f(in.T); type s struct{ F in.T }":               "",
	} {
		c := newChecker(t)
		c.check(module+"internal/in", c.parse("in.go", internal))
		pkg := c.check(module+"p", c.parse("p.go", fmt.Sprintf("package p; import %q; %s", module+"internal/in", source)))
		lines := strings.Join(slices.Sorted(maps.Keys(exposures([]*types.Package{pkg}))), ", ")
		if got := strings.NewReplacer("p.", "", "internal/in.", "").Replace(lines); got != want {
			t.Errorf("%s: got %q, want %q", source, got, want)
		}
	}
}

// exposures returns the set of lines "NAME TYPE" for exposed.txt. An exported alias makes a type
// public on purpose, so the fields and methods of that type are examined in its place.
func exposures(packages []*types.Package) map[string]bool {
	w := walker{public: map[*types.TypeName]bool{}, active: map[*types.TypeName]bool{}, found: map[string]bool{}}
	var exported []types.Object
	for _, pkg := range packages {
		for _, name := range pkg.Scope().Names() {
			if obj := pkg.Scope().Lookup(name); obj.Exported() {
				exported = append(exported, obj)
			}
		}
	}
	declared := map[types.Object]*types.Named{}
	for _, obj := range exported {
		_, isType := obj.(*types.TypeName)
		if named, ok := types.Unalias(obj.Type()).(*types.Named); ok && isType {
			declared[obj], w.public[named.Obj()] = named, true
		}
	}
	for _, obj := range exported {
		w.walk(qualified(obj), obj.Type())
		if named := declared[obj]; named != nil {
			w.constraints(qualified(obj), named.TypeParams())
			w.members(qualified(obj), named)
		}
	}
	return w.found
}

// A walker finds the internal types that a program can reach from a name.
type walker struct {
	public map[*types.TypeName]bool // types that have an exported name in a public package
	active map[*types.TypeName]bool // types whose members are being walked
	found  map[string]bool
}

// hidden reports whether t is a type of this module that no program can name.
func (w walker) hidden(t *types.Named) bool {
	pkg := t.Obj().Pkg()
	return pkg != nil && strings.HasPrefix(pkg.Path(), module) && !w.public[t.Obj()]
}

func (w walker) walk(name string, t types.Type) {
	switch t := types.Unalias(t).(type) {
	case *types.Named:
		for arg := range t.TypeArgs().Types() {
			w.walk(name, arg)
		}
		if w.hidden(t) && isInternal(t.Obj().Pkg().Path()) {
			w.found[name+" "+qualified(t.Obj())] = true
		} else if w.hidden(t) {
			w.members(name, t)
		}
	case *types.Map:
		w.walk(name, t.Key())
		w.walk(name, t.Elem())
	case interface{ Elem() types.Type }:
		w.walk(name, t.Elem())
	case *types.Signature:
		w.constraints(name, t.TypeParams())
		w.walk(name, t.Params())
		w.walk(name, t.Results())
	case *types.Tuple:
		for v := range t.Variables() {
			w.walk(name, v.Type())
		}
	case *types.Union:
		for term := range t.Terms() {
			w.walk(name, term.Type())
		}
	case *types.Struct:
		for field := range t.Fields() {
			w.member(name, field)
			if field.Embedded() {
				w.promoted(name, field.Type())
			}
		}
	case *types.Interface:
		for method := range t.ExplicitMethods() {
			w.member(name, method)
		}
		for embedded := range t.EmbeddedTypes() {
			if types.IsInterface(embedded) {
				w.promoted(name, embedded)
			} else {
				w.walk(name, embedded)
			}
		}
	}
}

// promoted walks the members that an embedded type adds. Those of a public type are listed under its own name.
func (w walker) promoted(name string, t types.Type) {
	if pointer, ok := t.(*types.Pointer); ok {
		t = pointer.Elem()
	}
	if named, ok := types.Unalias(t).(*types.Named); ok && w.hidden(named) {
		w.members(name, named)
	} else {
		w.walk(name, t)
	}
}

func (w walker) members(name string, t *types.Named) {
	if w.active[t.Obj()] {
		return
	}
	w.active[t.Obj()] = true
	defer delete(w.active, t.Obj())
	w.walk(name, t.Underlying())
	for method := range t.Methods() {
		w.member(name, method)
	}
}

func (w walker) member(owner string, obj types.Object) {
	if obj.Exported() {
		w.walk(owner+"."+obj.Name(), obj.Type())
	}
}

func (w walker) constraints(name string, list *types.TypeParamList) {
	for param := range list.TypeParams() {
		w.walk(name, param.Constraint())
	}
}

func qualified(obj types.Object) string {
	return strings.TrimPrefix(obj.Pkg().Path(), module) + "." + obj.Name()
}

func isInternal(pkg string) bool { return slices.Contains(strings.Split(pkg, "/"), "internal") }

// publicPackages returns the declarations of the packages that programs may import. It compiles nothing.
func publicPackages(t *testing.T) (public []*types.Package) {
	const format = "{{.ImportPath}}\t{{.Dir}}{{range .GoFiles}}\t{{.}}{{end}}"
	var paths []string
	for pkg := range imports(t, repository(t)) {
		if !isInternal(pkg) && !matches([]string{"cmd/...", "test/..."}, pkg) {
			paths = append(paths, module+pkg)
		}
	}
	// -e allows for packages whose files are all excluded by build constraints.
	list := exec.Command("go", append([]string{"list", "-e", "-deps", "-f", format}, paths...)...)
	list.Env, list.Stderr = append(os.Environ(), "CGO_ENABLED=0"), t.Output()
	out, err := list.Output()
	if err != nil {
		t.Fatal(err)
	}
	c := newChecker(t)
	for line := range strings.Lines(string(out)) { // dependencies come first
		fields := strings.Split(strings.TrimSuffix(line, "\n"), "\t")
		path, dir := fields[0], fields[1]
		if path == "unsafe" {
			continue
		}
		var files []*ast.File
		for _, name := range fields[2:] {
			files = append(files, c.parse(filepath.Join(dir, name), nil))
		}
		if pkg := c.check(path, files...); pkg.Name() != "main" && slices.Contains(paths, path) {
			public = append(public, pkg)
		}
	}
	return public
}

// A checker type-checks declarations. A package can import those that were checked before it.
type checker struct {
	t        *testing.T
	files    *token.FileSet
	packages map[string]*types.Package
}

func newChecker(t *testing.T) checker {
	return checker{t, token.NewFileSet(), map[string]*types.Package{"unsafe": types.Unsafe}}
}

func (c checker) Import(path string) (*types.Package, error) {
	for _, name := range []string{path, "vendor/" + path} { // the standard library vendors its dependencies
		if pkg := c.packages[name]; pkg != nil {
			return pkg, nil
		}
	}
	return nil, os.ErrNotExist
}

func (c checker) parse(name string, source any) *ast.File {
	file, err := parser.ParseFile(c.files, name, source, parser.SkipObjectResolution)
	if err != nil {
		c.t.Fatal(err)
	}
	return file
}

func (c checker) check(path string, files ...*ast.File) *types.Package {
	config := types.Config{Importer: c, IgnoreFuncBodies: true}
	pkg, err := config.Check(path, c.files, files, nil)
	if err != nil {
		c.t.Fatal(err)
	}
	c.packages[path] = pkg
	return pkg
}
