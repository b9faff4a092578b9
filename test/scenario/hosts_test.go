//go:build linux

package scenario

import (
	"context"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/faxmesh/faxmesh/test/ground"
)

// The addresses in a private network: the test's own, and that of the router, if there is one.
const lanIP, gatewayIP = "10.9.0.1", "10.9.0.254"

// inPrivateNetwork reports whether the test runs in a network of its own, with the bridge "lan" and an
// empty /run. If not, it runs the test again there. All processes in it end with the test.
func inPrivateNetwork(t *testing.T) bool {
	t.Helper()
	if os.Getenv(parentBinaries) != "" && os.Getpid() == 1 { // the variable alone does not prove that unshare has run
		sh(t, "ip link set lo up; ip link add lan address 02:00:00:00:00:01 type bridge; ip address add "+lanIP+"/24 dev lan; ip link set lan up; mount -t tmpfs -o mode=755 none /run")
		return true
	}
	patterns := strings.Split(flag.Lookup("test.run").Value.String(), "/")
	subtests := patterns[min(len(patterns), strings.Count(t.Name(), "/")+1):]
	run := strings.Join(append([]string{"^" + t.Name() + "$"}, subtests...), "/")
	args := []string{"--net", "--pid", "--mount-proc", "--kill-child", os.Args[0], "-test.run=" + run, "-test.v"}
	if deadline, ok := t.Deadline(); ok { // the child must time out first, or its output would be lost
		args = append(args, "-test.timeout="+(time.Until(deadline)*9/10).String())
	}
	cmd := exec.CommandContext(t.Context(), "unshare", args...)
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

func manualPage(t *testing.T, page string) string {
	t.Helper()
	return string(must(os.ReadFile(filepath.Join(repository(t), "docs", page)))(t))
}

// codeBlocks returns the code blocks of one language on a page of the manual.
func codeBlocks(t *testing.T, page, language string) (blocks []string) {
	t.Helper()
	for _, m := range regexp.MustCompile("(?s)```"+language+"\n(.*?)```").FindAllStringSubmatch(manualPage(t, page), -1) {
		blocks = append(blocks, m[1])
	}
	if len(blocks) == 0 {
		t.Fatalf("%s has no %s block", page, language)
	}
	return blocks
}

// manualCommand returns a command that a page of the manual must print, with its placeholders replaced.
func manualCommand(t *testing.T, page, command string, oldNew ...string) string {
	t.Helper()
	if !regexp.MustCompile("(?m)(`|^ {4,})" + regexp.QuoteMeta(command) + "(`|$| +#)").MatchString(manualPage(t, page)) {
		t.Fatalf("%s lacks the command %q", page, command)
	}
	return strings.NewReplacer(oldNew...).Replace(command)
}

// buildPackage returns a Debian package of the programs in dir.
func buildPackage(t *testing.T, dir, version string) string {
	t.Helper()
	dist := t.TempDir()
	sh(t, fmt.Sprintf("DPKG_DEB_COMPRESSOR_LEVEL=1 SOURCE_DATE_EPOCH=1 ../../packaging/deb %q $(dpkg --print-architecture) %s %q", dir, version, dist))
	return must(filepath.Glob(dist + "/*.deb"))(t)[0]
}

// needHosts skips the test unless this machine can boot a debianHost.
func needHosts(t *testing.T) {
	t.Helper()
	ground.Peer(t, "apt", "dpkg-deb", "findmnt", "ip", "nsenter", "pgrep", "script", "systemd-nspawn", "unshare")
	if unix.Access(ownCgroup(t), unix.W_OK) != nil {
		t.Skip("needs a writable cgroup of version 2, to run systemd in a container")
	}
}

// ownCgroup returns the directory of the test's cgroup of version 2, or "".
func ownCgroup(t *testing.T) string {
	t.Helper()
	return sh(t, `root=$(findmnt -nfo TARGET -t cgroup2) || exit 0; printf %s "$root$(sed -n 's/^0:://p' /proc/self/cgroup)"`)
}

// debianHost is a container in the private network, with its own systemd, disk, name and address.
type debianHost struct {
	name, ip string
	pid      int // of its systemd
}

// bootHost starts a host that has the package deb in its working directory.
func bootHost(t *testing.T, name, ip, deb string) *debianHost {
	t.Helper()
	cgroup := must(os.MkdirTemp(ownCgroup(t), "faxmesh-"+name+"-"))(t)
	p := startCommand(t, "", nil, exec.Command("unshare", "--net", "--mount", "testdata/install/boot", name, t.TempDir(), cgroup))
	h := &debianHost{name: name, ip: ip}
	t.Cleanup(func() {
		if h.pid != 0 {
			if t.Failed() {
				t.Logf("the journal of %s:\n%s", name, h.run(t, "journalctl -o short-iso -u faxmeshd | grep -v raft: | tail -n 100"))
			}
			_ = syscall.Kill(h.pid, syscall.SIGKILL) // ends all its processes
			<-p.ended
		}
		sh(t, fmt.Sprintf("find %q -type d -delete", cgroup))
	})
	waitUntil(t, name+" boots", readyTimeout, func() bool {
		if !p.running() {
			t.Fatalf("%s does not boot:\n%s", name, p.output)
		}
		pid, _ := strconv.Atoi(strings.TrimSpace(sh(t, fmt.Sprintf("pgrep --exact --parent %d systemd || true", p.cmd.Process.Pid))))
		if _, err := os.Stat(fmt.Sprintf("/proc/%d/root/run/systemd/private", pid)); err == nil {
			h.pid = pid
		}
		return h.pid != 0
	})
	sh(t, fmt.Sprintf("ip link add %s type veth peer name eth0 netns %d; ip link set %[1]s master lan up", name, h.pid))
	h.run(t, "ip address add "+ip+"/24 dev eth0; ip link set eth0 up; ip route add default via "+gatewayIP+"; systemctl is-system-running --wait || true")
	h.putPackage(t, deb)
	return h
}

// path returns the name under which the test sees a file of the host.
func (h *debianHost) path(name string) string { return fmt.Sprintf("/proc/%d/root%s", h.pid, name) }

// putPackage makes deb the only package in the host's working directory.
func (h *debianHost) putPackage(t *testing.T, deb string) {
	t.Helper()
	sh(t, fmt.Sprintf("rm -f %s/*.deb; cp %q %[1]s", h.path("/tmp"), deb))
}

func (h *debianHost) command(ctx context.Context, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, "nsenter", append([]string{"--target", strconv.Itoa(h.pid), "--all", "env", "--chdir=/tmp"}, args...)...)
	cmd.Env = []string{"PATH=/usr/local/sbin:/usr/sbin:/usr/bin:/sbin:/bin", "HOME=/root", "TERM=dumb"}
	cmd.WaitDelay = time.Second // the program is a child of nsenter, and survives it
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
	h.run(t, "ip link set eth0 down; systemctl kill --signal=KILL faxmeshd; systemctl stop faxmeshd")
}
