package main

import (
	"bytes"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/clienttest"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

func TestAreaCodeForSeveralSites(t *testing.T) {
	t.Setenv("FAXMESH_HOME", t.TempDir())
	t.Chdir(t.TempDir())
	for name, text := range map[string]string{
		"pw":        "correct horse",
		"area.yaml": "node_settings: [{name: TELEPHONE.COUNTRY, value: DE}, {name: TELEPHONE.AREA, value: 40}]",
	} {
		if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	cluster := clienttest.Start(t, "north")
	cluster.Desk.AddPerson("admin", "correct horse", fax.Administrator)
	for name, site := range map[string]string{"east": "Clinic", "west": "Lab"} {
		n := fax.Node{Name: name, Site: site, Fingerprint: fmt.Sprintf("%064x", name), Knows: ledger.Newest}
		cluster.Desk.Apply(ledger.PutNode{Node: n})
	}
	expect := func(command string, status int, want string) {
		t.Helper()
		var out bytes.Buffer
		term := terminal.Terminal{In: strings.NewReader(""), Out: &out, Err: &out}
		root := newRoot(term)
		root.SetArgs(strings.Fields(command))
		got := term.Execute(t.Context(), root)
		noted := strings.Contains(out.String(), "overridden") || strings.Contains(out.String(), "has no site")
		if got != status || !strings.Contains(out.String(), want) || noted {
			t.Errorf("%s: status %d and %q, want %d and %q without a note", command, got, &out, status, want)
		}
	}
	expect("login --password-file pw admin@"+cluster.Server("north").Addr, 0, "")
	expect("admin setting set TELEPHONE.COUNTRY=DE TELEPHONE.AREA=30", 0,
		"  TELEPHONE.AREA (site Clinic): not set -> 30\n  TELEPHONE.AREA (site Lab): not set -> 30\n")
	expect("admin setting set TELEPHONE.AREA=30", 0, "the settings are as requested\n")
	expect("admin apply area.yaml", 1, "TELEPHONE.AREA is 30 at Lab; choose a site or a server (--site, --node)\n")
	expect("admin setting undo", 0, "")
	expect("admin apply area.yaml", 0, `add node_settings "TELEPHONE.AREA at Lab"`)
	expect("admin apply area.yaml", 0, "no changes\n")
	expect("admin setting set --site Lab TELEPHONE.AREA=89", 0, "40 -> 89")
	expect("admin setting set TELEPHONE.AREA=40", 0, "note: TELEPHONE.AREA stays 89 in ")
	expect("admin setting reset TELEPHONE.AREA", 0, "note: TELEPHONE.AREA stays 40 in ")

	cluster.Desk.Apply(ledger.RenameSite{Site: "Lab", Name: "Pathology"})
	expect("admin setting list --site lab TELEPHONE.AREA", 0, "89")
}
