//go:build linux

package home

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// fakeKeyring puts a fake secret-tool on PATH that stores its input in the returned
// directory.
func fakeKeyring(t *testing.T, script string) (dir string) {
	t.Helper()
	dir = t.TempDir()
	if script != "" {
		if err := os.WriteFile(filepath.Join(dir, "secret-tool"), []byte("#!/bin/sh\ncd '"+dir+"'\necho \"$@\" >> calls\n"+script), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	t.Setenv("PATH", dir+":/usr/bin:/bin")
	if script == "" {
		t.Setenv("PATH", dir)
	}
	return dir
}

const workingKeyring = `case $1 in
store) cat > kept ;;
lookup) test -f kept && cat kept ;;
clear) rm -f kept ;;
esac
`

func TestPasswordIsInTheKeyring(t *testing.T) {
	dir := fakeKeyring(t, workingKeyring)
	p := Profile{t.TempDir()}
	const secret = "päss \"word' $HOME"
	where, err := p.SavePassword("Anna", "a:1", secret)
	if err != nil || where != "the system's keyring" {
		t.Fatalf("%q, %v", where, err)
	}
	for who, want := range map[[2]string]string{{"anna", "a:1"}: secret, {"anna", "b:1"}: "", {"bert", "a:1"}: ""} {
		if got, err := p.Password(who[0], who[1]); err != nil || got != want {
			t.Errorf("%v: %q, %v", who, got, err)
		}
	}
	for _, name := range []string{p.Path(passwordFile), filepath.Join(dir, "calls")} {
		if data, err := os.ReadFile(name); err != nil || strings.Contains(string(data), "word") && !strings.Contains(name, passwordFile) || strings.Contains(string(data), secret) {
			t.Errorf("%s shows the password: %s, %v", name, data, err)
		}
	}
	if err := p.DropPassword(); err != nil {
		t.Fatal(err)
	}
	if _, err := os.Stat(filepath.Join(dir, "kept")); err == nil {
		t.Error("a dropped password is still in the keyring")
	}
}

// Without a working keyring, the password goes to a private file and the user is informed.
func TestPasswordIsInAFile(t *testing.T) {
	for script, words := range map[string]string{
		"":                                   "this system has no keyring",
		"echo 'no D-Bus here' >&2\nexit 1\n": "could not use the system's keyring: no D-Bus here",
		"case $1 in lookup) echo other ;; esac\n":               "returned a different password",
		"case $1 in lookup) head -c 100000 /dev/zero ;; esac\n": "could not use",
	} {
		fakeKeyring(t, script)
		p := Profile{filepath.Join(t.TempDir(), "profile")}
		where, err := p.SavePassword("Anna", "a:1", "secret")
		if err != nil || !strings.Contains(where, words) || !strings.Contains(where, "which only you can read") {
			t.Errorf("%q: %q, %v", script, where, err)
		}
		info, err := os.Stat(p.Path(passwordFile))
		if err != nil || info.Mode().Perm() != 0o600 {
			t.Errorf("the file: %v, %v", info, err)
		}
		if got, err := p.Password("anna", "a:1"); err != nil || got != "secret" {
			t.Errorf("comes back as %q, %v", got, err)
		}
		for _, mode := range []os.FileMode{0o640, 0o604, 0o660} {
			if err := os.Chmod(p.Path(passwordFile), mode); err != nil {
				t.Fatal(err)
			}
			if got, err := p.Password("anna", "a:1"); err == nil || got != "" || !strings.Contains(err.Error(), "other users can read the file") {
				t.Errorf("mode %o: %q, %v", mode, got, err)
			}
		}
		if err := p.DropPassword(); err != nil {
			t.Error(err)
		}
		if got, err := p.Password("anna", "a:1"); err != nil || got != "" {
			t.Errorf("after it was dropped: %q, %v", got, err)
		}
	}
}
