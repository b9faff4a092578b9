package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestRefreshTokenOutlastsRestart(t *testing.T) {
	path := filepath.Join(t.TempDir(), "refresh")
	want := "first"
	if err := os.WriteFile(path, []byte(want+"\r\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, next := range []string{strings.Repeat("long", 500), "short", "last"} {
		cfg, err := mailConfig(t.TempDir(), valuesOf(t, "MAIL.OAUTHREFRESHFILE="+path))
		if err != nil || cfg.OAuthRefresh != want {
			t.Fatalf("got %.20q, %v; want %.20q", cfg.OAuthRefresh, err, want)
		}
		cfg.RefreshStore.Save(next)
		want = next
	}
}
