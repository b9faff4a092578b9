package inbox

import (
	"os"
	"path/filepath"
	"testing"
)

func TestDesktopWithoutSessionBusUsesNotifySend(t *testing.T) {
	dir := t.TempDir()
	t.Setenv("DBUS_SESSION_BUS_ADDRESS", "unix:path="+filepath.Join(dir, "no-bus"))
	t.Setenv("PATH", dir)
	if _, _, err := openDesktop(t.Context()); err == nil {
		t.Fatal("no error without a session bus and notify-send")
	}

	program := filepath.Join(dir, "notify-send")
	if err := os.WriteFile(program, []byte("#!/bin/sh\nprintf '%s|' \"$@\" >\"$0.args\"\n"), 0o700); err != nil {
		t.Fatal(err)
	}
	show, disconnect, err := openDesktop(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer disconnect()
	if err := show(t.Context(), `fax from <b>\074`, ""); err != nil {
		t.Fatal(err)
	}
	const want = `--app-name|faxmesh|--|faxmesh|fax from &lt;b&gt;\\074|`
	if got, err := os.ReadFile(program + ".args"); string(got) != want {
		t.Errorf("arguments %q (%v), want %q", got, err, want)
	}
}
