package node

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/settings"
)

func TestRenewedTokenLastsUntilAnotherIsEntered(t *testing.T) {
	inVirtualTime(t, withMail(func(_ string, m *settings.Mail) { m.OAuthRefresh = "entered" }), func(t *testing.T, w *testCluster) {
		w.nodes["west"].config().Mail.RefreshStore.Save("renewed")
		if stored := must(os.ReadFile(filepath.Join(w.dirs["west"], "cluster", "mail-token")))(t); bytes.Contains(stored, []byte("renewed")) {
			t.Error("the token is stored in clear")
		}
		w.nodes["west"].Close()
		w.open("west")
		west := w.nodes["west"]
		if got := west.config().Mail.RefreshStore.Load(); got != "renewed" {
			t.Errorf("after a restart the token is %q", got)
		}
		reconfigure(t, west, "MAIL", func(c *Config) { c.Mail.OAuthRefresh, c.Mail.RefreshStore = "another", nil })
		if got := west.config().Mail.RefreshStore.Load(); got != "" {
			t.Errorf("%q overrides the token that was entered later", got)
		}
	})
}
