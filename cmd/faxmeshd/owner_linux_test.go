package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/test/ground"
)

const serviceUser = 64321

// serviceDirectory returns an empty data directory that belongs to serviceUser.
func serviceDirectory(t *testing.T) string {
	t.Helper()
	ground.Peer(t)
	dir := t.TempDir()
	if err := os.Chown(dir, serviceUser, serviceUser); err != nil || os.Geteuid() != 0 {
		t.Fatalf("needs root to change a file's owner: %v", err)
	}
	return dir
}

func TestRootHandsItsFilesOver(t *testing.T) {
	dir, outside := serviceDirectory(t), filepath.Join(t.TempDir(), "outside")
	unlock, err := lockData(dir)
	if err != nil {
		t.Fatal(err)
	}
	ledger, shipped := filepath.Join(dir, "cluster", "ledger.db"), filepath.Join(dir, settings.ShippedFile)
	for _, err := range []error{
		os.Mkdir(filepath.Dir(ledger), 0o700), os.WriteFile(ledger, nil, 0o600), os.WriteFile(serverPath(dir), nil, 0o600), os.WriteFile(shipped, nil, 0o644),
		os.WriteFile(outside, nil, 0o600), os.Symlink(outside, ledger+".symlink"), os.Link(outside, ledger+".link"),
	} {
		if err != nil {
			t.Fatal(err)
		}
	}
	unlock()
	for path, want := range map[string]int{ledger: serviceUser, filepath.Dir(ledger): serviceUser, serverPath(dir): serviceUser, shipped: serviceUser, outside: 0} {
		if info, err := os.Stat(path); err != nil || ownerOf(info).uid != want {
			t.Errorf("%s does not belong to user %d (%v)", path, want, err)
		}
	}
}

func TestFilesOfRootAreNamed(t *testing.T) {
	const variable = "FAXMESH_TEST_SERVICE_DIR"
	if dir := os.Getenv(variable); dir != "" { // the child process
		if err := os.Chdir(dir); err != nil {
			t.Fatal(err)
		}
		if err := syscall.Setuid(serviceUser); err != nil {
			t.Fatal(err)
		}
		_, err := lockData(".")
		os.Stdout.WriteString(err.Error())
		os.Exit(0)
	}
	dir := serviceDirectory(t)
	if err := os.Mkdir(filepath.Join(dir, "cluster"), 0o700); err != nil {
		t.Fatal(err)
	}
	child := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$")
	child.Env = append(os.Environ(), variable+"="+dir)
	out, err := child.CombinedOutput()
	if err != nil || !strings.Contains(string(out), "cluster belongs to root") || !strings.Contains(string(out), "chown -R 64321 .") {
		t.Errorf("%v: %s", err, out)
	}
}

func TestCheckRunsAsTheOwner(t *testing.T) {
	dir := serviceDirectory(t)
	folder := filepath.Dir(serverPath(dir))
	for _, err := range []error{
		os.Mkdir(folder, 0o755), os.Mkdir(filepath.Join(dir, "safe"), 0o755), os.WriteFile(filepath.Join(folder, "web.pem"), nil, 0o600),
		os.WriteFile(serverPath(dir), []byte("[WEB]\nCERTIFICATE=web.pem\nKEY=web.pem\n[BACKUP]\nFOLDER=safe\nPASSPHRASEFILE=phrase\n[READING]\nON=0\n"), 0o644),
	} {
		if err != nil {
			t.Fatal(err)
		}
	}
	check := exec.Command(program, "config", "check", "--data", ".")
	check.Dir = dir
	out, err := check.CombinedOutput()
	for _, want := range []string{"web.pem: permission denied", "FOLDER safe is not writable", "PASSPHRASEFILE"} {
		if err == nil || !strings.Contains(string(out), want) {
			t.Errorf("want %q, got %v: %s", want, err, out)
		}
	}
}
