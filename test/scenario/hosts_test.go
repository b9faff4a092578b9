//go:build linux

package scenario

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"testing"
)

// lanIP is the test's own address in a private network.
const lanIP = "10.9.0.1"

// inPrivateNetwork reports whether the test runs in a network of its own, with the bridge "lan" and an
// empty /run. If not, it runs the test again there. All processes in it end with the test.
func inPrivateNetwork(t *testing.T) bool {
	t.Helper()
	if os.Getenv(parentBinaries) != "" {
		sh(t, "ip link set lo up; ip link add lan address 02:00:00:00:00:01 type bridge; ip address add "+lanIP+"/24 dev lan; ip link set lan up; mount -t tmpfs -o mode=755 none /run")
		return true
	}
	cmd := exec.CommandContext(t.Context(), "unshare", "--net", "--pid", "--mount-proc", "--kill-child", os.Args[0], "-test.run=^"+t.Name()+"$", "-test.v", "-test.timeout=20m")
	cmd.Env = append(os.Environ(), parentBinaries+"="+binDir, "TMPDIR="+t.TempDir(), "no_proxy=*", "NO_PROXY=*")
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	output, err := cmd.CombinedOutput()
	if t.Logf("%s", output); err != nil {
		t.Error(err)
	}
	return false
}

func sh(t *testing.T, script string) string {
	t.Helper()
	return outputOf(t, exec.Command("sh", "-ec", script))
}

func outputOf(t *testing.T, cmd *exec.Cmd) string {
	t.Helper()
	output, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %v\n%s", cmd, err, output)
	}
	return string(output)
}

// codeBlocks returns the code blocks of one language on a page of the manual.
func codeBlocks(t *testing.T, page, language string) (blocks []string) {
	t.Helper()
	text := must(os.ReadFile(filepath.Join(repository(t), "docs", page)))(t)
	for _, m := range regexp.MustCompile("(?s)```"+language+"\n(.*?)```").FindAllSubmatch(text, -1) {
		blocks = append(blocks, string(m[1]))
	}
	if len(blocks) == 0 {
		t.Fatalf("%s has no %s block", page, language)
	}
	return blocks
}

// debianHost is a machine in the private network, with its own disk, name and address.
type debianHost struct {
	name, ip string
	pid      int // of a process in its namespaces
}

// bootHost starts a host that has the package deb in its working directory.
func bootHost(t *testing.T, name, ip, deb string) *debianHost {
	t.Helper()
	p := startCommand(t, "", nil, exec.Command("unshare", "--net", "--mount", "--uts", "testdata/install/boot", name, t.TempDir(), deb))
	p.output.await(t, 0, "booted", readyTimeout)
	h := &debianHost{name, ip, p.cmd.Process.Pid}
	sh(t, fmt.Sprintf("ip link add %s type veth peer name eth0 netns %d; ip link set %[1]s master lan up", name, h.pid))
	h.run(t, "ip address add "+ip+"/24 dev eth0; ip link set eth0 up; ip route add default via "+lanIP)
	t.Cleanup(func() {
		if t.Failed() {
			t.Logf("the journal of %s:\n%s", name, h.run(t, "tail -n 30 /run/journal || true"))
		}
	})
	return h
}

func (h *debianHost) command(ctx context.Context, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, "nsenter", append([]string{"--target", strconv.Itoa(h.pid), "--net", "--mount", "--uts", "env", "--chdir=/tmp"}, args...)...)
	cmd.Env = []string{"PATH=/usr/local/sbin:/usr/sbin:/usr/bin:/sbin:/bin", "HOME=/root", "TERM=dumb"}
	return cmd
}

// run runs a shell script as root, without a terminal.
func (h *debianHost) run(t *testing.T, script string) string {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), commandTimeout)
	defer cancel()
	return outputOf(t, h.command(ctx, "sh", "-ec", script))
}

// typeAtTerminal runs commands at a terminal and returns the screen. Each line of dialogue is a
// prompt that must appear, up to its last colon, and the answer to type. An indented list and its
// heading need no answer.
func (h *debianHost) typeAtTerminal(t *testing.T, commands, dialogue string) string {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 2*commandTimeout)
	defer cancel()
	cmd, screen := h.command(ctx, "script", "--quiet", "--return", "--command", "set -e\n"+commands, "/dev/null"), newTranscript()
	cmd.Stdout, cmd.Stderr = screen, screen
	keyboard := must(cmd.StdinPipe())(t)
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	at := 0
	for line := range strings.Lines(regexp.MustCompile(`.*\n( .*\n)+`).ReplaceAllString(dialogue, "")) {
		end := strings.LastIndex(line, ":") + 1
		at = screen.await(t, at, line[:end], commandTimeout)
		fmt.Fprintln(keyboard, strings.TrimSpace(line[end:]))
	}
	if err := cmd.Wait(); err != nil {
		t.Fatalf("%s: %v\n%s", h.name, err, screen)
	}
	return screen.String()
}

// powerOff cuts the host off the network and kills its node.
func (h *debianHost) powerOff(t *testing.T) {
	t.Helper()
	h.run(t, "ip link set eth0 down; kill -KILL $(cat /run/faxmeshd.pid)")
}
