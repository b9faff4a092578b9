package main

import (
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/settings"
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
	values, _, err := schema.Resolve(layer)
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
	cfg, err := nodeConfig(dir, valuesOf(t, given...), slog.New(slog.DiscardHandler))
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
		err := loadServices(&cfg, dir, valuesOf(t, slices.Concat(given, c.more)...))
		if reopened := cfg.Digests["LINE1"] != before; err != nil || len(cfg.Trunks) != 1 || reopened != c.reopened || (len(cfg.Off) > 0) != c.off {
			t.Errorf("%s: %d trunks, reopened %v, off %v, error %v", c.name, len(cfg.Trunks), reopened, cfg.Off, err)
		}
	}
}
