package home

import (
	"os"
	"path/filepath"
	"reflect"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func TestSessionFileIsPrivate(t *testing.T) {
	p := Profile{filepath.Join(t.TempDir(), "deep", "profile")}
	now := time.Now()
	if _, err := p.Session(now); fax.KindOf(err) != fax.BadLogin {
		t.Errorf("without a session: %v", err)
	}
	want := Login{Account: "anna", Token: "t", Expires: fax.At(now.Add(time.Hour)), Server: "a:1", Nodes: []string{"a:1", "b:1"}, Fingerprint: "ff", Cluster: "c"}
	if err := p.SaveSession(want); err != nil {
		t.Fatal(err)
	}
	if got, err := p.Session(now); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("remembered %+v, %v", got, err)
	}
	if _, err := p.Session(now.Add(2 * time.Hour)); fax.KindOf(err) != fax.BadLogin {
		t.Errorf("run out: %v", err)
	}
	for path, mode := range map[string]os.FileMode{p.Dir: 0o700, p.Path(sessionFile): 0o600} {
		if info, err := os.Stat(path); err != nil || info.Mode().Perm() != mode {
			t.Errorf("%s has mode %v, %v", path, info.Mode(), err)
		}
	}
	if err := p.DropSession(); err != nil || p.LoggedIn() {
		t.Errorf("dropped: %v", err)
	}
	if err := p.DropSession(); err != nil {
		t.Errorf("dropping nothing: %v", err)
	}
}

func TestSessionIsRenewed(t *testing.T) {
	p := Profile{t.TempDir()}
	if err := p.Renew(fax.Session{Account: "anna", Token: "t"}); err != nil || p.LoggedIn() {
		t.Errorf("renewing nothing: %v, logged in %v", err, p.LoggedIn())
	}
	if err := p.SaveSession(Login{Account: "anna", Token: "old", Server: "a:1", Seen: 7}); err != nil {
		t.Fatal(err)
	}
	for _, change := range []func() error{
		func() error { return p.SaveCursor("anna", 9) },
		func() error { return p.SaveCursor("anna", 3) },
		func() error { return p.SaveCursor("bert", 99) },
		func() error {
			return p.Renew(fax.Session{Account: "anna", Token: "new", Cluster: "c", Nodes: []fax.Node{{ClientAddr: "b:1"}, {}}})
		},
		func() error { return p.Renew(fax.Session{Account: "bert", Token: "his"}) },
		func() error {
			return p.Renew(fax.Session{Account: "anna", Cluster: "c", Nodes: []fax.Node{{ClientAddr: "b:1"}}})
		},
	} {
		if err := change(); err != nil {
			t.Fatal(err)
		}
	}
	want := Login{Account: "anna", Token: "new", Server: "a:1", Nodes: []string{"b:1"}, Cluster: "c", Seen: 9}
	if got, err := p.Session(time.Now()); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("remembered %+v, %v; want %+v", got, err, want)
	}
	if got := want.Addresses(); !reflect.DeepEqual(got, []string{"a:1", "b:1"}) {
		t.Errorf("goes to %v", got)
	}
}

func TestPinsAreNotReplaced(t *testing.T) {
	p := Profile{t.TempDir()}
	for _, pin := range []struct{ fingerprint, server string }{{"aa", "one:1"}, {"bb", "two:1"}, {"cc", "one:1"}} {
		if err := p.Pin(pin.fingerprint, pin.server); err != nil {
			t.Fatal(err)
		}
	}
	for server, want := range map[string]string{"one:1": "aa", "two:1": "bb", "three:1": ""} {
		if got, err := p.Fingerprint(server); err != nil || got != want {
			t.Errorf("%s is pinned to %q, %v; want %q", server, got, err, want)
		}
	}
}
