package nodesettings

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/test/ground"
	"github.com/faxmesh/faxmesh/test/ground/property"
)

// resolve returns the effective settings of a node with a file.
func (f *fixture) resolve(node string, local settings.Layer) *settings.Values {
	snap, err := f.read(f.cfg.Ledger)
	f.must(err)
	r, err := snap.of(fax.Node{Name: node, Site: sites[node]}).Resolve(local)
	f.must(err)
	return r.Values
}

// move runs config move on a node, and returns the rest of its file.
func (f *fixture) move(node string, local settings.Layer) (rest settings.Layer, notes []string, err error) {
	f.cfg.Scope = fax.SettingScope{Site: sites[node], Node: node}
	sections, err := Movable(f.resolve(node, local), func(name string) (string, error) { return "in-" + name, nil })
	f.must(err)
	r, notes, err := f.PlanMove(f.t.Context(), sections)
	return without(local, slices.Concat(sections...)), notes, f.apply(r, err)
}

// Each node in turn moves its settings. A later node inherits those in which all agree.
func TestMove(t *testing.T) {
	f := newFixture(t)
	files := map[string]string{
		"north":  mail + trunk + "TELEPHONE.COUNTRY=DE TELEPHONE.AREA=30 HEADER.NAME=a BACKUP.KEEP=3",
		"north2": mail + trunk + "TELEPHONE.COUNTRY=DE TELEPHONE.AREA=30 HEADER.NAME=b MAIL.PASSWORD=other",
		"south":  mail + "TELEPHONE.COUNTRY=DE TELEPHONE.AREA=89 LINE1.SERVER=pbx LINE1.ADVERTISE=192.0.2.1 READING.ON=0",
	}
	for node, text := range files {
		f.machines[node] = file(text)
	}
	for _, node := range []string{"north", "north2", "south"} {
		_, notes, err := f.move(node, f.machines[node])
		f.must(err)
		if node == "north" && !slices.Contains(notes, `TELEPHONE.AREA is "30" here, but "89" on south`) {
			t.Errorf("notes: %q", notes)
		}
	}
	clear(f.machines) // only now, as when the commands overlap
	f.expect("north", files["north"]+" READING.ON=1")
	f.expect("north2", strings.Replace(files["north2"], "hunter2", "other", 1)+" BACKUP.KEEP=14")
	f.expect("south", files["south"]+" LINE1.USER= HEADER.NAME=")
	f.expect("new", mail+"TELEPHONE.COUNTRY=DE TELEPHONE.AREA= LINE1.SERVER= READING.ON=1")
}

func TestMoveKeepsThePortsOfTrunks(t *testing.T) {
	f := newFixture(t)
	f.must(f.change(trunk))
	f.machines["north"] = file("LINE2.SERVER=pbx")
	if _, _, err := f.move("north", f.machines["north"]); err == nil || !strings.Contains(err.Error(), "SIPPORT would change") {
		t.Errorf("the trunks have swapped their ports: %v", err)
	}
}

// variants lists, for each section, some forms that it has in a file.
var variants = [][]string{
	{"READING.ON=0", "READING.ON=1", "READING.LANGUAGES=eng", "READING.LANGUAGES=deu READING.ON=0"},
	{"TELEPHONE.COUNTRY=DE", "TELEPHONE.COUNTRY=de TELEPHONE.AREA=30", "TELEPHONE.COUNTRY=DE TELEPHONE.AREA=89 TELEPHONE.EXTENSIONDIGITS=3", "TELEPHONE.COUNTRY=AT TELEPHONE.AREA=1"},
	{mail, mail + "MAIL.PASSWORD=other", mail + "MAIL.PASSWORDFILE=pw", mail + "MAIL.SECURITY=tls", "MAIL.SERVER=relay:25 MAIL.FROM=a@example.com", "MAIL.PERHOUR=5"},
	{trunk, trunk + "LINE1.ADVERTISE=192.0.2.1 LINE1.SIPPORT=5070", "LINE1.SERVER=pbx", "LINE1.DEVICE=/dev/modem"},
	{"BACKUP.PASSPHRASE=0123456789", "BACKUP.FOLDER=/b BACKUP.PASSPHRASEFILE=the-phrase", "BACKUP.KEEP=3"},
	{"HEADER.NAME=a", "HEADER.NAME=", "HEADER.NAME=a HEADER.TIMEZONE=UTC"},
}

// behaviour describes what a node does with its settings. It uses the accessors of the loader, and
// none of the mover's comparisons.
func behaviour(v *settings.Values) string {
	server, m := v.Server(), v.Mail()
	m.SMTP.Password, server.Backup.Passphrase = "", "" // file names
	for i := range server.Lines {
		server.Lines[i].Given = nil
	}
	text := fmt.Sprintf("%+v\n%+v\n%+v\n", server, m, v.Reading())
	for _, key := range [][2]string{{"MAIL", "PASSWORD"}, {"BACKUP", "PASSPHRASE"}, {"LINE1", "PASSWORD"}} {
		value, name := v.Secret(key[0], key[1])
		if name != "" {
			value = "in-" + name
		}
		text += value + ","
	}
	return text
}

func TestMoveChangesNoNode(t *testing.T) {
	ground.Long(t)
	ground.Bulk(t)
	f, nodes := newFixture(t), slices.Sorted(maps.Keys(sites))
	property.Check(t, func(t *rapid.T) {
		stored, version, _ := f.cfg.Ledger.NodeSettings()
		for i := range stored {
			stored[i].Unset = true
		}
		f.must(f.commit(ledger.ChangeSettings{Basis: version, Values: stored}))
		clear(f.machines)
		files, before := map[string]settings.Layer{}, map[string]string{}
		for _, forms := range variants {
			form := rapid.SampledFrom(append([]string{""}, forms...))
			if rapid.Bool().Draw(t, "stored") {
				_ = f.change(rapid.SampledFrom([]string{"", "Berlin: ", "south: "}).Draw(t, "scope") + form.Draw(t, "value")) // not all can be stored
			}
			usual := rapid.Just(form.Draw(t, "usual"))
			for _, node := range nodes {
				files[node] = append(files[node], file(rapid.OneOf(usual, form).Draw(t, node))...)
			}
		}
		for _, node := range nodes {
			before[node] = behaviour(f.resolve(node, files[node]))
		}
		for _, mover := range rapid.Permutation(nodes).Draw(t, "order") {
			for _, node := range nodes {
				f.SetLocal(f.resolve(node, files[node]).Local())
				if f.machines[node] = f.Local(); node != mover && rapid.IntRange(0, 3).Draw(t, "silent") == 3 {
					delete(f.machines, node)
				}
			}
			rest, _, err := f.move(mover, files[mover])
			if err != nil {
				t.Fatalf("%s cannot move: %v", mover, err)
			} else if behaviour(f.resolve(mover, files[mover])) != before[mover] {
				t.Fatalf("%s has changed before its file was rewritten", mover)
			}
			files[mover] = rest
			for _, node := range nodes {
				if after := behaviour(f.resolve(node, files[node])); after != before[node] {
					t.Fatalf("the move of %s has changed %s from\n%s\nto\n%s", mover, node, before[node], after)
				}
			}
		}
	})
}
