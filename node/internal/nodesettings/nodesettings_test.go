package nodesettings

import (
	"bytes"
	"context"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/cluster/datadir"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/ledger/ledgertest"
	"github.com/faxmesh/faxmesh/cluster/peer"
)

const (
	mail  = "MAIL.SERVER=smtp.example:587 MAIL.FROM=fax@example.com MAIL.USER=fax MAIL.PASSWORD=hunter2 "
	trunk = "LINE1.SERVER=sip.example LINE1.USER=u1 LINE1.PASSWORD=hunter3 "
)

var sites = map[string]string{"north": "Berlin", "north2": "Berlin", "south": "Munich"}

// fixture is the store of north.
type fixture struct {
	*Store
	t        *testing.T
	id       *peer.Identity
	agree    ledgertest.Agree
	machines map[string]settings.Layer
}

func newFixture(t *testing.T) *fixture { return newCluster(t, sites) }

// newCluster returns a fixture whose members are at the given sites.
func newCluster(t *testing.T, sites map[string]string) *fixture {
	l, agree := ledgertest.Open(t)
	f := &fixture{t: t, agree: agree, machines: map[string]settings.Layer{}}
	for name, site := range sites {
		f.join(name, site, "")
	}
	var err error
	f.id, err = peer.Found("north")
	f.must(err)
	f.Store, err = New(Config{Dir: t.TempDir(), Scope: fax.SettingScope{Site: sites["north"], Node: "north"}, Ledger: l, Key: f.id.SettingsKey(),
		Machines: func(context.Context) map[string]settings.Layer { return f.machines }, Log: slog.New(slog.DiscardHandler)})
	f.must(err)
	return f
}

// join adds or updates a member, with the area code that it has published.
func (f *fixture) join(name, site, area string) {
	f.machines[name] = nil
	f.must(f.commit(ledger.PutNode{Node: fax.Node{Name: name, Site: site, Fingerprint: fmt.Sprintf("%064x", name), Knows: ledger.Newest, Location: fax.Location{Area: area}}}))
}

func (f *fixture) must(err error) {
	f.t.Helper()
	if err != nil {
		f.t.Fatal(err)
	}
}

func (f *fixture) commit(c ledger.Command) error {
	r, err := f.agree(f.t.Context(), c)
	if r.Err != nil {
		return r.Err
	}
	return err
}

// edits parses NAME=VALUE, and NAME for a reset. A word such as Munich: or south: starts a scope.
func edits(text string) (all []fax.SettingEdit) {
	var e fax.SettingEdit
	for word := range strings.FieldsSeq(text) {
		switch scope, ok := strings.CutSuffix(word, ":"); {
		case ok && sites[scope] != "":
			e = fax.SettingEdit{Node: scope}
		case ok:
			e = fax.SettingEdit{Site: scope}
		default:
			e.Name, e.Value, ok = strings.Cut(word, "=")
			e.Reset = !ok
			all = append(all, e)
		}
	}
	return all
}

func file(text string) (l settings.Layer) {
	for _, e := range edits(text) {
		section, key, _ := strings.Cut(e.Name, ".")
		l = append(l, settings.Setting{Section: section, Key: key, Value: e.Value, Origin: "file:1"})
	}
	return l
}

func (f *fixture) apply(r ledger.SettingsRevision, err error) error {
	if err != nil || len(r.Change.Values) == 0 {
		return err
	}
	return f.commit(r.Change)
}

func (f *fixture) change(text string) error {
	return f.apply(f.Plan(f.t.Context(), f.cfg.Ledger, edits(text)))
}

func (f *fixture) undo(id uint64) error { return f.apply(f.PlanUndo(f.cfg.Ledger, id)) }

// expect compares the effective values of a node, and returns the names of the ignored settings.
func (f *fixture) expect(node, want string) (ignored []string) {
	f.t.Helper()
	snap, err := f.read(f.cfg.Ledger)
	f.must(err)
	r, err := snap.at(fax.SettingScope{Site: sites[node], Node: node}).Resolve(f.machines[node])
	f.must(err)
	for _, s := range file(want) {
		if got := r.Values.Text(s.Section, s.Key); got != s.Value {
			f.t.Errorf("%s on %s is %q, want %q", s.Name(), node, got, s.Value)
		}
	}
	for _, fault := range r.Ignored {
		ignored = append(ignored, fault.Section+"."+fault.Key)
	}
	return ignored
}

func TestEffectiveSettings(t *testing.T) {
	for _, c := range []struct{ name, stored, local, want, ignored string }{
		{
			"narrowest scope",
			"header.name=all HEADER.LANGUAGE=fr " +
				"MUNICH: HEADER.NAME=site HEADER.LANGUAGE=de " +
				"south: HEADER.NAME=node " +
				"Berlin: HEADER.ON=off",
			"",
			"HEADER.NAME=node HEADER.LANGUAGE=de HEADER.ON=1",
			"",
		},
		{"the file wins", "south: HEADER.NAME=node HEADER.ON=no", "HEADER.NAME=", "HEADER.NAME= HEADER.ON=0", ""},
		{"a site abroad", "TELEPHONE.COUNTRY=de TELEPHONE.TRUNKPREFIX=0 Munich: TELEPHONE.AREA=89 south: TELEPHONE.COUNTRY=AT", "", "TELEPHONE.COUNTRY=AT TELEPHONE.AREA= TELEPHONE.TRUNKPREFIX=", ""},
		{"a site abroad with an area", "TELEPHONE.COUNTRY=de Berlin: TELEPHONE.AREA=30 Munich: TELEPHONE.COUNTRY=AT TELEPHONE.AREA=1", "", "TELEPHONE.AREA=1", ""},
		{"a machine abroad", "TELEPHONE.COUNTRY=DE Munich: TELEPHONE.AREA=89", "TELEPHONE.COUNTRY=AT", "TELEPHONE.AREA=", ""},
		{"another mail server", mail + "MAIL.SECURITY=tls", "MAIL.SERVER=relay:25 MAIL.FROM=a@example.com", "MAIL.USER= MAIL.PASSWORD= MAIL.SECURITY=starttls", ""},
		{"a site without mail", mail + "Munich: MAIL.SERVER=", "", "MAIL.SERVER=", ""},
		{"a local secret is not redirected", mail + "MAIL.SECURITY=none", "MAIL.PASSWORDFILE=pw", "MAIL.SERVER= MAIL.SECURITY=starttls MAIL.PASSWORD=", "MAIL.SECURITY MAIL.SERVER"},
		{"a trunk with a local port", trunk, "LINE1.SIPPORT=5070", "LINE1.TYPE=sip LINE1.PASSWORD=hunter3 LINE1.SIPPORT=5070", ""},
		{"a local number on a site's trunk", "TELEPHONE.COUNTRY=DE Munich: TELEPHONE.AREA=89 " + trunk + "LINE1.NUMBER=5550100", "", "LINE1.NUMBER=5550100", ""},
		{"an extension on a shared trunk", trunk + "LINE1.NUMBER=201 TELEPHONE.COUNTRY=DE Munich: TELEPHONE.AREA=89", "", "LINE1.NUMBER=201", ""},
		{"a site's own account", trunk + "LINE1.NUMBERS=+49301234XX Munich: LINE1.USER=u2 LINE1.PASSWORD=other", "", "LINE1.SERVER=sip.example LINE1.NUMBERS=", ""},
		{"a site's own account and numbers", trunk + "LINE1.NUMBERS=+49301234XX Munich: LINE1.USER=u2 LINE1.PASSWORD=other LINE1.NUMBERS=+49891234XX", "", "LINE1.NUMBERS=+49891234XX", ""},
		{"two trunks", trunk + "LINE2.SERVER=pbx", "", "LINE1.SIPPORT=0 LINE2.SIPPORT=5064", ""},
		{"beside a local trunk without TYPE", trunk, "LINE2.SERVER=pbx", "LINE1.SIPPORT=5062 LINE2.SIPPORT=0 LINE2.TYPE=sip", ""},
		{"a trunk is turned off", trunk + "Munich: LINE1.SERVER=", "", "LINE1.USER=", ""},
		{"a modem keeps its section", trunk + "LINE1.NUMBER=123", "LINE1.DEVICE=/dev/modem", "LINE1.TYPE=class1 LINE1.NUMBER=", "LINE1.SERVER"},
		{"invalid together", trunk + "LINE1.CHANNELS=9 HEADER.NAME=all", "LINE1.MEDIAPORTS=20000-20003", "LINE1.SERVER= HEADER.NAME=all", "LINE1.MEDIAPORTS LINE1.MEDIAPORTS"},
		{"waiting for the cluster", "", "MAIL.PORT=2525 BACKUP.FOLDER=/b", "MAIL.PORT=0 BACKUP.FOLDER=", "MAIL.PORT BACKUP.FOLDER"},
		{"completed by the cluster", "MAIL.DOMAIN=fax.example BACKUP.PASSPHRASE=0123456789", "MAIL.PORT=2525 BACKUP.FOLDER=/b", "MAIL.PORT=2525 BACKUP.FOLDER=/b", ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			f := newFixture(t)
			f.must(f.change(c.stored))
			f.machines["south"] = file(c.local)
			if got := strings.Join(f.expect("south", c.want), " "); got != c.ignored {
				t.Errorf("ignored %q, want %q", got, c.ignored)
			}
		})
	}
}

func TestRefusalsNameTheirField(t *testing.T) {
	f := newFixture(t)
	f.must(f.change(mail + trunk + "TELEPHONE.COUNTRY=DE Munich: TELEPHONE.AREA=89"))
	f.machines["south"] = file("LINE3.DEVICE=/dev/modem")
	for change, field := range map[string]string{
		"MAIL.SERVER=other:25":                                 "MAIL.PASSWORD",
		"south: MAIL.SERVER=other:25":                          "MAIL.PASSWORD",
		"Paris: MAIL.SECURITY=none":                            "MAIL.PASSWORD",
		"LINE1.PROXY=other":                                    "LINE1.PASSWORD",
		"TELEPHONE.COUNTRY":                                    "TELEPHONE.AREA",
		"LINE1.NUMBER=5550100":                                 "LINE1.NUMBER",
		"LINE1.NUMBER=0305550100 Munich: TELEPHONE.COUNTRY=AT": "LINE1.NUMBER",
		"LINE2.USER=u":                                         "LINE2.SERVER",
		// The others name the edited setting.
		"mail.from=nobody": "", "MAIL.NOSUCH=1": "", "MAIL.MAXSIZE=0": "", "MAIL.AUTHORITYPEM=ca.pem": "", "MAIL.USER=a\x00b": "",
		"TELEPHONE.COUNTRY=XX": "", "HEADER.TIMEZONE=Mars": "", "DIRECTORY.SIGNON=dc1": "", "BACKUP.PASSPHRASE=hunter4": "", "WEB.URL=ftp://x": "",
		"LINE1.NUMBERS=abc": "", "LINE1.CALLERID=abc": "", "LINE2.SERVER=a/b": "", "LINE3.SERVER=pbx": "", "LINE1.TYPE=class1": "", "LINE1.DIALPREFIX=9{4711}": "",
		"PRINTING.COMMAND=sh": "", "READING.TESSERACT=sh": "", "MAIL.PASSWORDFILE=x": "", "BACKUP.FOLDER=/b": "", "LINE1.DEVICE=x": "", "LINE1.SIPADDRESS=::1": "", "WEB.ADDRESS=a": "",
	} {
		if field == "" {
			field, _, _ = strings.Cut(strings.ToUpper(change), "=")
		}
		err := f.change("HEADER.NAME=changed " + change)
		if fax.FieldOf(err) != field || !strings.Contains(err.Error(), field) || strings.Contains(err.Error(), "hunter") {
			t.Errorf("%q: %v in the field %q, want %s", change, err, fax.FieldOf(err), field)
		}
	}
	f.must(f.change(mail)) // already in place
	if version, _ := f.cfg.Ledger.SettingsVersion(); version != 1 {
		t.Errorf("%d changes were made", version)
	}
}

func TestUndo(t *testing.T) {
	f := newFixture(t)
	for _, change := range []string{mail, "MAIL.PASSWORD=second", "MAIL.SERVER=other:25 MAIL.PASSWORD=third", "mail totp-groups=*"} {
		f.must(f.change(change))
	}
	f.expect("north", "MAIL.SERVER= MAIL.PASSWORD=")
	f.must(f.undo(0))
	f.expect("north", "MAIL.SERVER=other:25 MAIL.PASSWORD=third")
	if others, _ := f.cfg.Ledger.Settings(); len(others) != 0 {
		t.Errorf("left after undo: %v", others)
	}
	if err := f.undo(2); fax.KindOf(err) != fax.Conflict {
		t.Errorf("the first password was restored for another server: %v", err)
	}
	for _, want := range []string{"MAIL.SERVER=smtp.example:587 MAIL.PASSWORD=second", "MAIL.PASSWORD=hunter2", "MAIL.SERVER="} {
		f.must(f.undo(0))
		f.expect("north", want)
	}
	if err := f.undo(0); fax.KindOf(err) != fax.NotFound {
		t.Errorf("undo with nothing left: %v", err)
	}
}

func TestOvertakenChangeFailsAndHistoryIsBounded(t *testing.T) {
	f := newFixture(t)
	late, err := f.Plan(t.Context(), f.cfg.Ledger, edits(mail))
	f.must(err)
	for i := range fax.MaxSettingChanges + 1 {
		f.must(f.change(fmt.Sprint("HEADER.NAME=", i)))
	}
	if err := f.commit(late.Change); fax.KindOf(err) != fax.Conflict {
		t.Errorf("a change that was validated against older settings: %v", err)
	}
	if history, _ := f.cfg.Ledger.SettingsHistory(); len(history) != fax.MaxSettingChanges || history[len(history)-1].ID() != 2 {
		t.Errorf("%d changes are kept", len(history))
	}
}

func TestSecretsAreWriteOnly(t *testing.T) {
	f := newFixture(t)
	identity := filepath.Join(f.cfg.Dir, datadir.Own, datadir.Identity)
	f.must(os.MkdirAll(identity, 0o700))
	f.must(f.id.Save(identity))
	f.must(f.change(mail + trunk + "DIRECTORY.PASSWORD=hunter4 Munich: MAIL.PASSWORD=hunter5"))
	f.SetLocal(file("OIDC.SECRET=hunter6"))
	f.machines["north"] = f.Local()
	snap, err := f.Snapshot()
	f.must(err)
	loaded, err := Load(f.cfg.Dir)
	f.must(err)
	r, err := loaded.Resolve(nil)
	f.must(err)
	if value, name := r.Values.Secret("DIRECTORY", "PASSWORD"); value != "hunter4" || name != "" || r.Values.Files() != nil {
		t.Errorf("the copy yields the password %q and the files %q, %v", value, name, r.Values.Files())
	}
	history, _ := f.cfg.Ledger.SettingsHistory()
	views := []any{snap, history, r.Values.All(), f.Local()}
	for _, scope := range []fax.SettingScope{{}, {Site: "Munich"}, {Node: "north"}} {
		list, err := f.List(t.Context(), scope)
		f.must(err)
		views = append(views, list)
	}
	shown, _ := json.Marshal(views)
	command, _ := ledger.Encode(history[0].Change)
	if bytes.Contains(append(shown, command...), []byte("hunter")) {
		t.Error("a secret is readable")
	}
	snap.cipher, _ = newCipher(make([]byte, 32))
	if r, err := snap.Resolve(nil); err != nil || len(r.Ignored) == 0 || r.Values.Text("LINE1", "PASSWORD") != "" {
		t.Errorf("with another key: %v, %v", r.Ignored, err)
	}
}

func TestPastedCertificateLosesItsKey(t *testing.T) {
	want := strings.TrimSpace(string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: newFixture(t).id.AuthorityCertificate()})))
	_, k, _ := Lookup("MAIL.AUTHORITYPEM")
	for _, lineEnd := range []string{"\r\n", " ", ""} {
		pasted := string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: []byte("key")})) + want
		if got, err := canonical(k, strings.ReplaceAll(pasted, "\n", lineEnd)); got != want {
			t.Errorf("with %q: %q, %v", lineEnd, got, err)
		}
	}
}

func TestListShowsSources(t *testing.T) {
	f := newFixture(t)
	f.must(f.change("HEADER.NAME=all Berlin: HEADER.NAME=site north: HEADER.NAME=node"))
	f.machines["south"] = file("HEADER.NAME=own")
	for scope, want := range map[fax.SettingScope]string{
		{}: "all cluster; site site; node node; own machine", {Site: "berlin"}: "site site; node node",
		{Node: "north2"}: "site site", {Node: "south"}: "own machine",
	} {
		list, err := f.List(t.Context(), scope)
		f.must(err)
		s := list[slices.IndexFunc(list, func(s fax.NodeSetting) bool { return s.Name == "HEADER.NAME" })]
		got := s.Value + " " + s.Source
		for _, o := range s.Overrides {
			got += "; " + o.Value + " " + o.Source
		}
		if got != want {
			t.Errorf("%s: %s, want %s", scope, got, want)
		}
	}
}

// A cluster that stores nothing leaves a file of an earlier release as it was.
func TestFileAloneIsUnchanged(t *testing.T) {
	local := file(trunk + "LINE1.TYPE=sip LINE2.DEVICE=/dev/modem LINE2.DIALPREFIX=0, DIRECTORY.PASSWORD=ldap.pw MAIL.PORT=2525 MAIL.DOMAIN=fax.example BACKUP.FOLDER=b BACKUP.PASSPHRASEFILE=p")
	r, err := Snapshot{}.Resolve(local)
	want, _, _ := Schema.Resolve(local)
	if err != nil || len(r.Ignored) > 0 || !reflect.DeepEqual(r.Values.All(), want.All()) {
		t.Fatalf("the settings differ: %v, %v", r.Ignored, err)
	}
	if value, name := r.Values.Secret("DIRECTORY", "PASSWORD"); value != "" || name != "ldap.pw" || r.Values.Server().Directory.Password != name {
		t.Errorf("[DIRECTORY] PASSWORD is the value %q and the file %q", value, name)
	}
}
