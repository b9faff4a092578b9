package ledger

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// The files testdata/frozen-*.txt were produced by release 46025aa, except for the last
// formats, whose checks came later. Never change a line; append lines for new checks.

// Every error format that an import of release 0.3 can reach is stored as it was released. The test reads
// the source, so it also finds errors that no test provokes.
func TestFrozenFormats(t *testing.T) {
	roots := []string{"delta.importEncoded"}
	for _, c := range emptyCommands() {
		if islandRuleOf(c) >= anywhere && commandNumber(c) <= lastOfRevision3 {
			roots = append(roots, reflect.TypeOf(c).Name()+".apply")
		}
	}
	formats := append(errorFormats(t, ".", roots...),
		errorFormats(t, "../../clientlib/fax", "CheckName", "CheckNumber", "Calls.Check", "Cover.Check", "Effort.Check", "Layout.Check")...)
	slices.Sort(formats)
	compareFrozen(t, "frozen-formats.txt", slices.Compact(formats))
}

// Only the places that TestFrozenFormats covers may turn an error into a stored text.
func TestNoOtherErrorIsStored(t *testing.T) {
	allowed := []string{"delta.forward", "importRefusal", "storedText", "applyOne"} // applyOne only returns the text
	paths, _ := filepath.Glob("*.go")
	for _, path := range paths {
		f, err := parser.ParseFile(token.NewFileSet(), path, nil, 0)
		if err != nil {
			t.Fatal(err)
		}
		for _, decl := range f.Decls {
			fn, ok := decl.(*ast.FuncDecl)
			if !ok || strings.HasSuffix(path, "_test.go") || slices.Contains(allowed, nameOf(fn)) {
				continue
			}
			applies := strings.Contains(types.ExprString(fn.Type), "*delta") || strings.HasPrefix(nameOf(fn), "delta.")
			ast.Inspect(fn, func(n ast.Node) bool {
				if call, ok := n.(*ast.CallExpr); ok && applies {
					if name := types.ExprString(call.Fun); name == "storedText" || strings.HasSuffix(name, ".Error") {
						t.Errorf("%s calls %s; store a fixed text or a reason code", nameOf(fn), name)
					}
				}
				return true
			})
		}
	}
}

// nameOf returns the name of a function, after that of its receiver's type if it has one.
func nameOf(fn *ast.FuncDecl) string {
	if fn.Recv == nil {
		return fn.Name.Name
	}
	return strings.TrimPrefix(types.ExprString(fn.Recv.List[0].Type), "*") + "." + fn.Name.Name
}

// The reasons for suspending an external account's mail settings are stored as they were released.
func TestFrozenMailSuspensions(t *testing.T) {
	l := fresh(t)
	must(t, l, account("anna", fax.Individual))
	must(t, l, PutMailAccount{Mail: fax.MailAccount{Account: "anna", Address: "anna@example.com"}})
	for _, test := range [][2]string{
		{"Anna@example.com", "anna@example.com already sends faxes for the account anna; give one of the two accounts other sender addresses"},
		{"a..b@example.com", `"a..b@example.com" is not a mail address; use the form name@example.com`},
		{"", "the person has no mail address"},
	} {
		must(t, l, PutExternalAccount{Person: fax.External{Source: "ldap", ID: "1", Login: "bert", Mail: test[0]}})
		seq, _, _ := l.ActivityEnd()
		if last, _ := l.Activity(seq-1, 1); last[0].Detail != "suspended: "+test[1] {
			t.Errorf("the address %q is recorded as %q", test[0], last[0].Detail)
		}
	}
}

// errorFormats returns the stored formats of the errors that the functions named in roots
// can create, directly or through other declarations of the package in dir.
func errorFormats(t *testing.T, dir string, roots ...string) (formats []string) {
	set := token.NewFileSet()
	paths, _ := filepath.Glob(filepath.Join(dir, "*.go"))
	var files []*ast.File
	for _, path := range paths {
		if strings.HasSuffix(path, "_test.go") {
			continue
		}
		f, err := parser.ParseFile(set, path, nil, 0)
		if err != nil {
			t.Fatal(err)
		}
		files = append(files, f)
	}
	// Imports stay unresolved: only references within the package are needed.
	info := &types.Info{Defs: map[*ast.Ident]types.Object{}, Uses: map[*ast.Ident]types.Object{}}
	_, _ = (&types.Config{Error: func(error) {}}).Check(dir, set, files, info)

	unvisited := map[token.Pos]ast.Node{} // by the position of the declared name
	var queue []ast.Node
	for _, f := range files {
		ast.Inspect(f, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.ValueSpec:
				unvisited[n.Pos()] = n
			case *ast.FuncDecl:
				if n.Name.Name != "damaged" { // corruption stops the node and is not recorded
					unvisited[n.Name.Pos()] = n
				}
				if slices.Contains(roots, nameOf(n)) {
					queue = append(queue, n)
				}
				return false
			}
			return true
		})
	}
	if len(queue) != len(roots) {
		t.Fatalf("found %d of the functions %v", len(queue), roots)
	}
	for ; len(queue) > 0; queue = queue[1:] {
		ast.Inspect(queue[0], func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.Ident:
				if o := info.Uses[n]; o != nil && unvisited[o.Pos()] != nil {
					queue = append(queue, unvisited[o.Pos()])
					delete(unvisited, o.Pos())
				}
			case *ast.CallExpr:
				formats = append(formats, formatsIn(t, n)...)
			}
			return true
		})
	}
	return formats
}

// formatsIn returns the stored format of the error that call creates, if any.
func formatsIn(t *testing.T, call *ast.CallExpr) []string {
	name := types.ExprString(call.Fun)
	if !strings.HasSuffix(name, "Errorf") && name != "errors.New" {
		return nil
	}
	for _, arg := range call.Args {
		if lit, ok := arg.(*ast.BasicLit); ok && lit.Kind == token.STRING {
			format, _ := strconv.Unquote(lit.Value)
			if !strings.HasSuffix(name, "RewordedErrorf") {
				return []string{format}
			}
			if storedFormats[format] == "" {
				t.Errorf("storedFormats lacks %q", format)
			}
			return []string{storedFormats[format]}
		}
	}
	return nil
}

// Each reworded error is returned in its new wording and recorded in its released wording.
func TestFrozenDetails(t *testing.T) {
	l, commands := rejectedCommands(t)
	var details []string
	reworded := map[string]bool{}
	for i, c := range commands {
		r := do(t, l, c)
		if r.Err == nil || strings.Contains(r.Err.Text, "%!") {
			t.Fatalf("%+v returned %v", c, r.Err)
		}
		data, _ := Encode(c) // do has encoded it
		must(t, l, Import{Node: "north", Era: "e", First: uint64(i + 1), Commands: [][]byte{data}, At: 1})
		seq, _, _ := l.ActivityEnd()
		last, err := l.Activity(seq-1, 1)
		if err != nil || last[0].What != "import-refused" || last[0].Object != fmt.Sprint("e/", i+1) {
			t.Fatalf("importing %+v recorded %+v, %v", c, last, err)
		}
		details = append(details, last[0].Detail)
		for format, stored := range storedFormats {
			if printedBy(format, r.Err.Text) && printedBy(stored, last[0].Detail) {
				reworded[format] = true
			}
		}
	}
	compareFrozen(t, "frozen-details.txt", details)
	for format := range storedFormats {
		if !reworded[format] {
			t.Errorf("no command provokes %q", format)
		}
	}
}

var formatVerb = regexp.MustCompile(`%[^a-z]*[a-z]`)

// printedBy reports whether text can result from format.
func printedBy(format, text string) bool {
	return regexp.MustCompile("^" + formatVerb.ReplaceAllString(regexp.QuoteMeta(format), ".*") + "$").MatchString(text)
}

func compareFrozen(t *testing.T, name string, got []string) {
	t.Helper()
	data, err := os.ReadFile(filepath.Join("testdata", name))
	if err != nil {
		t.Fatal(err)
	}
	want := strings.FieldsFunc(string(data), func(r rune) bool { return r == '\n' || r == '\r' })
	for _, text := range got {
		if !slices.Contains(want, text) {
			t.Errorf("%q would be stored but is not in %s", text, name)
		}
	}
	for _, text := range want {
		if !slices.Contains(got, text) {
			t.Errorf("%q in %s is no longer stored", text, name)
		}
	}
}

// rejectedCommands returns a ledger and importable commands that it rejects.
func rejectedCommands(t *testing.T) (*Ledger, []Command) {
	l := fresh(t)
	submit := func(id string, edit func(*fax.Job)) Submit {
		c := job(id, "anna", 2)
		edit(&c.Job)
		return c
	}
	invalid := func(edit func(*fax.Job)) Submit { return submit("new", edit) }
	born := must(t, l, account("anna", fax.Individual)).Index
	reserve, _ := Encode(submit("reserved", func(j *fax.Job) { j.Home, j.Alone = "south", "south" }))
	for _, c := range []Command{
		account("bert", fax.Individual),
		PutNode{Node: fax.Node{Name: "south", Fingerprint: hashOf(7)}},
		job("queued", "anna", 2), job("running", "anna", 2), assign("running", 1),
		job("ended", "anna", 2), Direct{Job: "ended", State: fax.Cancelled},
		job("deleted", "anna", 2), Direct{Job: "deleted", State: fax.Cancelled}, DeleteFax{ID: "deleted", By: "anna", Node: "north", At: 1},
		submit("waiting", func(j *fax.Job) { j.Asked = []string{"south"} }),
		Import{Node: "south", Era: "s", First: 1, Commands: [][]byte{reserve}},
		Receive{Fax: fax.ReceivedFax{ID: "in", Node: "north", Fax: fax.Document{Hash: hashOf(3), Pages: 1}}},
	} {
		must(t, l, c)
	}
	seat := TakeSeat{ID: "s", Account: "anna", Node: "north", At: 1}
	a, _, _ := l.Account("anna")
	seat.Epoch = a.Epoch
	must(t, l, seat)
	for _, full := range []struct {
		in    bucket
		key   string
		count uint64
	}{{inMeta, keyEnded, MaxEnded}, {inCounts, viewerCountKey(refJob + "ended"), maxViewers}} {
		if err := l.update(func(st state) error { return st.put(full.in, []byte(full.key), []byte(number64(full.count))) }); err != nil {
			t.Fatal(err)
		}
	}
	long := strings.Repeat("x", 2000)
	repeated := job("deleted", "anna", 2)
	repeated.Request = &Request{Digest: "d"}
	note, _ := Encode(Note{})
	return l, []Command{
		job("queued", "bert", 2), job("deleted", "bert", 2), job("deleted", "anna", 2), repeated,
		job("", "anna", 2), job("a b", "anna", 2), job("new", "", 2), job("new", "a/b", 2), job("new", "anna", -1),
		invalid(func(j *fax.Job) { j.Alone = "south" }),
		invalid(func(j *fax.Job) { j.Asked = make([]string, fax.MaxAsked+1) }),
		invalid(func(j *fax.Job) { j.Number = "12x" }),
		invalid(func(j *fax.Job) { j.Site = long }),
		invalid(func(j *fax.Job) { j.Title = long }),
		invalid(func(j *fax.Job) { j.Notes = []string{long} }),
		invalid(func(j *fax.Job) { j.More = make([]fax.Document, fax.MaxDocuments) }),
		invalid(func(j *fax.Job) { j.Order = &fax.Joined{Order: "o"} }),
		invalid(func(j *fax.Job) { j.Fax, j.State = fax.Document{}, fax.Undone }),
		invalid(func(j *fax.Job) {
			j.Fax, j.State, j.Reason, j.Cover = fax.Document{}, fax.Undone, "r", &fax.Cover{Zone: 9999}
		}),
		invalid(func(j *fax.Job) {
			j.Fax, j.State, j.Reason, j.Cover = fax.Document{}, fax.Undone, "r", &fax.Cover{Subject: long}
		}),
		invalid(func(j *fax.Job) { j.Layout = &fax.Layout{Paper: "x"} }),
		invalid(func(j *fax.Job) { j.Layout = &fax.Layout{Margin: -1} }),
		invalid(func(j *fax.Job) { j.Layout = &fax.Layout{Pages: "3-1"} }),
		invalid(func(j *fax.Job) { j.Effort = &fax.Effort{Priority: "x"} }),
		invalid(func(j *fax.Job) { j.Effort = &fax.Effort{Tries: -1} }),
		invalid(func(j *fax.Job) { j.Effort = &fax.Effort{Before: -1} }),
		assign("waiting", 1), assign("reserved", 1),
		Assign{Job: "queued", Attempt: 1, Node: "south", Line: "a", To: "x"},
		Deliver{Job: "reserved", To: "+49301"},
		Progress{Job: "running", Attempt: 1, Node: "west"},
		Progress{Job: "running", Attempt: 1, Node: "south", State: fax.Done},
		Finish{Job: "running", Attempt: 1, Node: "south", State: fax.Sending},
		Finish{Job: "running", Attempt: 1, Node: "south", State: fax.Done, Confirmed: 1},
		Finish{Job: "running", Attempt: 1, Node: "south", Calls: &fax.Calls{Dialled: 2}},
		Direct{Job: "waiting", State: fax.Queued},
		Direct{Job: "waiting", State: fax.Held, Anyway: true},
		Direct{Job: "ended", State: fax.Queued, Anyway: true},
		Direct{Job: "queued", State: fax.Done},
		MarkFax{Account: "anna", Born: born},
		Expire{Job: "ended"}, Expire{Job: "waiting"}, Expire{Job: "queued"},
		PutProof{Job: "running", Proof: fax.Proof{Attempt: 1, Node: "south", First: 3}},
		PutProof{Job: "running", Proof: fax.Proof{Attempt: 1, Node: "south", Pages: []fax.ProvedPage{{Sum: []byte{1}}}}},
		MarkFax{Account: "gone", Faxes: []string{"ended"}},
		MarkFax{Account: "anna", Born: born, Faxes: []string{"ended"}, Seen: true},
		CommentFax{Fax: "ended", Comment: fax.Comment{ID: "c"}},
		WithdrawFax{ID: "in"},
		LeaveSeat{ID: "s", Account: "anna"},
		EndSession{ID: "s", Account: "anna"},
		EndSession{ID: "s", Account: "anna", Expires: 1},
		Learn{Stations: []Station{{}}},
		Learn{Stations: []Station{{Number: "1", Traits: []Trait{{}}}}},
		Learn{Stations: make([]Station, MaxLessons+1)},
		Once{Node: "north", Run: 2, Seq: 3, Open: 4, Command: note},
	}
}
