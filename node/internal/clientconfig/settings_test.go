package clientconfig

import (
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/settings"
)

func TestInvalidClientSettingsKeepLocks(t *testing.T) {
	dir := t.TempDir()
	read := SettingsReader(dir, slog.New(slog.DiscardHandler))
	lock := fax.Shipped{Section: "SYSTEM", Key: "SAVEWINDOWSPW", Value: "0", Locked: true}
	for _, step := range []struct {
		text string
		want []fax.Shipped
	}{
		{"[SYSTEM]\nSAVEWINDOWSPW=0\nLIMITDYNAMICPORT=0\n[POLICY]\nLOCKED=SAVEWINDOWSPW", []fax.Shipped{lock, {Section: "SYSTEM", Key: "LIMITDYNAMICPORT", Value: "0"}}},
		{"[SYSTEM]\nSAVEWINDOWSPW = 0", []fax.Shipped{lock}},
		{"[SYSTEM]\nLIMITDYNAMICPORT=1", []fax.Shipped{{Section: "SYSTEM", Key: "LIMITDYNAMICPORT", Value: "1"}}},
		{"[SYSTEM]\nLIMITDYNAMICPORT=1", []fax.Shipped{{Section: "SYSTEM", Key: "LIMITDYNAMICPORT", Value: "1"}}},
		{"[SYSTEM]\nLIMITDYNAMICPORT=0", []fax.Shipped{{Section: "SYSTEM", Key: "LIMITDYNAMICPORT", Value: "0"}}}, // the same size
		{"", nil},
	} {
		if err := os.WriteFile(filepath.Join(dir, settings.ShippedFile), []byte(step.text), 0o600); err != nil {
			t.Fatal(err)
		}
		if got := read(); !slices.Equal(got, step.want) {
			t.Errorf("%q: %+v, want %+v", step.text, got, step.want)
		}
	}
}
