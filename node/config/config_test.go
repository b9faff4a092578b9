package config

import (
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/cluster"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node"
	"github.com/faxmesh/faxmesh/node/desk"
)

// valuesOf resolves settings of the form SECTION.KEY=VALUE.
func valuesOf(t *testing.T, given ...string) *settings.Values {
	t.Helper()
	var layer settings.Layer
	for _, s := range given {
		name, value, _ := strings.Cut(s, "=")
		section, key, _ := strings.Cut(name, ".")
		layer = layer.Flag(section, key, value, "test")
	}
	values, _, err := Schema.Resolve(layer)
	if err != nil {
		t.Fatal(err)
	}
	return values
}

// A working trunk is reopened only for a change that needs it and that can be applied.
func TestWhenATrunkIsReopened(t *testing.T) {
	dir := t.TempDir()
	file := filepath.Join(dir, "password")
	write := func(text string) func() error { return func() error { return os.WriteFile(file, []byte(text), 0o600) } }
	given := []string{"LINE1.TYPE=sip", "LINE1.SERVER=127.0.0.1", "LINE1.USER=fax", "LINE1.PASSWORDFILE=" + file}
	cfg, err := Machine{Dir: dir}.Load(valuesOf(t, given...), cluster.Options{Logger: slog.New(slog.DiscardHandler)})
	if err != nil || len(cfg.Trunks) != 0 || cfg.Off["LINE1"] == nil {
		t.Fatalf("without the password: %v, %v, %v", cfg.Trunks, cfg.Off, err)
	}
	for _, c := range []struct {
		name          string
		edit          func() error
		more          []string
		reopened, off bool
	}{
		{"the file appears", write("one"), nil, true, false},
		{"other settings", write("one"), []string{"LINE1.USE=SEND", "HEADER.NAME=Clinic"}, false, false},
		{"another password", write("two"), nil, true, false},
		{"the file is lost", func() error { return os.Remove(file) }, []string{"LINE1.CHANNELS=4"}, false, true},
		{"the file is back", write("two"), []string{"LINE1.CHANNELS=4"}, true, false},
	} {
		before := cfg.Digests["LINE1"]
		if err := c.edit(); err != nil {
			t.Fatal(err)
		}
		err := Machine{Dir: dir}.loadLive(&cfg, valuesOf(t, slices.Concat(given, c.more)...))
		if reopened := cfg.Digests["LINE1"] != before; err != nil || len(cfg.Trunks) != 1 || reopened != c.reopened || (len(cfg.Off) > 0) != c.off {
			t.Errorf("%s: %d trunks, reopened %v, off %v, error %v", c.name, len(cfg.Trunks), reopened, cfg.Off, err)
		}
	}
}

// All channels of a line follow its reloaded hours.
func TestReloadedHours(t *testing.T) {
	var live Live
	opened := []node.Line{{Name: "line1"}, {Name: "line2.1"}}
	live.followHours(opened, []settings.Line{{Name: "line1"}, {Name: "line2", Use: settings.UseSend}})
	duties := func() (all []bool) {
		for _, l := range opened {
			all = append(all, l.Duty.Sends(time.Now()), l.Duty.Answers(time.Now()))
		}
		return all
	}
	if got := duties(); !slices.Equal(got, []bool{true, true, true, false}) {
		t.Errorf("at the start, the lines send and answer: %v", got)
	}
	live.setHours([]settings.Line{{Name: "line2", Use: settings.UseReceive}})
	if got := duties(); !slices.Equal(got, []bool{true, true, false, true}) {
		t.Errorf("after the reload, the lines send and answer: %v", got)
	}
}

// The session settings reach the node's session policy.
func TestSessionPolicy(t *testing.T) {
	v, _, err := Schema.Resolve(settings.EnvLayer([]string{
		"NCFX_SESSION_IDLELIMIT=1", "NCFX_SESSION_LIFELIMIT=2", "NCFX_NETWORK_ACCOUNTINUSE=REFUSE",
		"NCFX_NETWORK_ALLOWAUTOACCOUNTCREATION=1", "NCFX_VISITORS_MOST=9", "NCFX_VISITORS_MOSTPERADDRESS=8",
		"NCFX_VISITORS_MOSTPERMINUTE=7", "NCFX_VISITORS_GRACE=6"}))
	if err != nil {
		t.Fatal(err)
	}
	want := desk.Seating{Idle: time.Minute, Life: 2 * time.Hour, InUse: ledger.InUseRefuse,
		Visitors: &desk.Visitors{Most: 9, MostNear: 8, PerMinute: 7, Grace: 6 * time.Second}}
	if got := sessionPolicy(v.Server().Sessions); !reflect.DeepEqual(got, want) {
		t.Errorf("seated by %+v, want %+v", got, want)
	}
}

func TestRefreshTokenOutlastsRestart(t *testing.T) {
	path := filepath.Join(t.TempDir(), "refresh")
	want := "first"
	if err := os.WriteFile(path, []byte(want+"\r\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, next := range []string{strings.Repeat("long", 500), "short", "last"} {
		cfg, err := Machine{}.Mail(valuesOf(t, "MAIL.OAUTHREFRESHFILE="+path))
		if err != nil || cfg.OAuthRefresh != want {
			t.Fatalf("got %.20q, %v; want %.20q", cfg.OAuthRefresh, err, want)
		}
		cfg.RefreshStore.Save(next)
		want = next
	}
}

// A key needs only its declaration to reach a component, which is notified if the key is live.
func TestNewKey(t *testing.T) {
	declared := Schema.Keys
	defer func() { Schema.Keys = declared }()
	for _, section := range []string{"BACKUP", "STORAGE", "NEW"} {
		for _, live := range []bool{true, false} {
			Schema.Keys = append(slices.Clip(declared), settings.Key{Section: section, Name: "RATE", Kind: settings.Number, Default: "1", High: 9, Live: live})
			before, err := Machine{}.Load(valuesOf(t), cluster.Options{})
			after := before
			if err := errors.Join(err, Machine{}.loadLive(&after, valuesOf(t, section+".RATE=2"))); err != nil {
				t.Fatal(err)
			}
			changes, notified := changesBetween(before.Values.All(), after.Values.All()), after.Digests[section] != before.Digests[section]
			if after.Values.Int(section, "RATE") != 2 || notified != live || !slices.Equal(changes, []Change{{section, "RATE", !live}}) {
				t.Errorf("[%s], live %v: notified %v, changes %#v", section, live, notified, changes)
			}
		}
	}
}

func TestBackupsIncludeArchivedDocuments(t *testing.T) {
	digests := map[string]bool{}
	for given, want := range map[string]bool{"KEEP=14": true, "ARCHIVED=1": true, "ARCHIVED=0": false, "NOARCHIVED=1": false} {
		cfg, err := Machine{Dir: t.TempDir()}.Load(valuesOf(t, "BACKUP.PASSPHRASE=a long passphrase", "BACKUP."+given), cluster.Options{})
		if err != nil || cfg.Backups.Archived != want || digests[cfg.Digests["BACKUP"]] {
			t.Errorf("%s: %+v, %v; want %v, and a digest of its own", given, cfg.Backups, err, want)
		}
		digests[cfg.Digests["BACKUP"]] = true
	}
}
