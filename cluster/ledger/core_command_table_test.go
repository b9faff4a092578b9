package ledger

import (
	"bytes"
	"fmt"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// emptyCommands returns the zero value of every command, in number order.
func emptyCommands() (all []Command) {
	for _, t := range commandTable {
		if t != nil {
			all = append(all, reflect.Zero(t.goType).Interface().(Command))
		}
	}
	return all
}

// properties returns the line of testdata/commands.txt for c, from the way that c is treated.
func properties(t *testing.T, l *Ledger, c Command) string {
	data := encoded(t, c)
	n, _ := numberOf(data)
	decoded, err := Decode(data)
	if err != nil || reflect.TypeOf(decoded) != reflect.TypeOf(c) {
		t.Errorf("number %d is read as %T, %v; it is %T", n, decoded, err, c)
	}
	var imports bool
	if err := inspect(l.viewCommitted, func(d *delta) {
		imports = !strings.Contains(fmt.Sprint(d.importCommand("north", c)), "is not one that a node takes alone")
	}); err != nil {
		t.Fatal(err)
	}
	return fmt.Sprintf("%d %s size=%d level=%d island=%t happened=%t import=%t import-level=%d %q",
		n, reflect.TypeOf(c).Name(), sizeLimit(n), Needs(data), Importable(c), Happened(c), imports, neededForImport(data), needsQuorum(c))
}

// Nodes of different releases must treat a command alike. Of a released line, only the quoted
// refusal may change.
func TestCommandProperties(t *testing.T) {
	const path = "testdata/commands.txt"
	listed := strings.FieldsFunc(string(readFile(t, path)), func(r rune) bool { return r == '\n' || r == '\r' })
	byField := []Command{Direct{State: fax.Held}, Direct{State: fax.Cancelled}, RestoreFax{Awaited: true}}
	l := fresh(t)
	for _, c := range append(byField, emptyCommands()...) {
		line := properties(t, l, c)
		if i := slices.Index(listed, line); i >= 0 {
			listed = slices.Delete(listed, i, i+1)
		} else {
			t.Errorf("%s lacks this line; append it if the command is new:\n%s", path, line)
		}
	}
	for _, line := range listed {
		t.Errorf("no command has these properties any longer:\n%s", line)
	}
}

func TestEveryCommandHasARow(t *testing.T) {
	var listed []string
	for _, c := range emptyCommands() {
		listed = append(listed, reflect.TypeOf(c).Name())
	}
	method, found := regexp.MustCompile(`(\w+)\) apply\(\w* ?\*delta\)`), 0
	paths, _ := filepath.Glob("*.go")
	for _, path := range paths {
		for _, m := range method.FindAllSubmatch(readFile(t, path), -1) {
			if found++; !slices.Contains(listed, string(m[1])) {
				t.Errorf("%s has no row in commandTable", m[1])
			}
		}
	}
	if found != len(listed) {
		t.Errorf("%d apply methods for %d rows", found, len(listed))
	}
}

// A command does not inherit the row of one that it embeds.
func TestCommandWithoutRow(t *testing.T) {
	for _, c := range []Command{struct{ Receive }{}, nil} {
		if _, err := Encode(c); err == nil || Importable(c) || Happened(c) {
			t.Errorf("%T: importable %t, happened %t, encoded with %v", c, Importable(c), Happened(c), err)
		}
	}
}

func TestPointerToCommand(t *testing.T) {
	c := Direct{Job: "j", State: fax.Held}
	if !bytes.Equal(encoded(t, &c), encoded(t, c)) || Importable(&c) {
		t.Error("a pointer must be encoded like its value, and need a quorum")
	}
}
