package node

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/intake"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/addressbook"
	"github.com/faxmesh/faxmesh/node/addressbook/record"
	"github.com/faxmesh/faxmesh/node/internal/bookmirror"
)

// staffList is a directory that contains the listed names.
type staffList string

func (s staffList) Read(context.Context) (f intake.File, err error) {
	if s == "" {
		return f, errors.New("the directory does not answer")
	}
	for i, name := range strings.Fields(string(s)) {
		f.Items = append(f.Items, intake.Item{Line: i + 1, Entry: fax.Entry{UID: "cn=" + name, Name: name, Numbers: []fax.Reachable{{Kind: fax.FaxNumber, Number: "0301"}}}})
	}
	return f, nil
}

// directory checks that a shared book mirrors a directory and is kept while the directory
// is down.
func (w *testCluster) directory(t *testing.T) {
	n := w.nodes["north"]
	d := &bookmirror.Directory{Source: staffList("anna bert"), Book: "Staff"}
	if err := n.mirror.Copy(testContext(t), d); err == nil || !strings.Contains(err.Error(), "faxmesh admin book set") {
		t.Errorf("without a book: %v", err)
	}
	must(n.Cluster().Propose(testContext(t), ledger.PutBook{ID: "staff1", Name: "Staff", By: "admin", Node: "north"}))(t)
	for _, c := range []struct{ list, want string }{{"anna bert", "anna bert"}, {"", "anna bert"}, {"bert carl", "bert carl"}} {
		d.Source = staffList(c.list)
		if err := n.mirror.Copy(testContext(t), d); (err != nil) != (c.list == "") {
			t.Errorf("%q: %v", c.list, err)
		}
		var names []string
		for _, e := range must(addressbook.New(n.Cluster().Roaming(), nil).Entries(record.SharedBook("staff1"), "", 10))(t) {
			names = append(names, e.Name)
		}
		slices.Sort(names)
		if got := strings.Join(names, " "); got != c.want {
			t.Errorf("after %q the book has %q", c.list, got)
		}
	}
}
