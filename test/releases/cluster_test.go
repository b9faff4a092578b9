//go:build linux

package releases

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/test/ground"
)

const (
	password      = "correct horse"
	busyNumber    = "0305550666"
	unknownNumber = "0305550999"    // no line of the exchange has it
	timeout       = 2 * time.Minute // of one command, request or wait
)

// cluster is two nodes and a simulated exchange. All clients use north, so they read their own writes.
type cluster struct {
	t       *testing.T
	dir     string
	servers string // directory of faxmeshd
	north   string // IP address
}

func startCluster(t *testing.T, servers string) cluster {
	c := cluster{t: t, dir: t.TempDir(), servers: servers, north: ground.Address(t, "north")}
	must(t, os.WriteFile(filepath.Join(c.dir, "pw"), []byte(password), 0o600))
	must(t, os.WriteFile(filepath.Join(c.dir, "letter.txt"), []byte("Referral\n\fFindings\n"), 0o600))
	// Slow lines keep a call within the timers of T.30 on a busy machine.
	c.start("exchange", "exchange --speed 2 --busy "+busyNumber+" --listen "+c.north+":7499")
	c.addNode("north", "0305550100", "init --country DE --area 30 --password-file pw")
	c.addNode("south", "0305550200", "join "+c.north+":7487")
	return c
}

func (c cluster) addNode(name, number, command string) {
	ip := ground.Address(c.t, name)
	ctx, cancel := context.WithTimeout(c.t.Context(), timeout)
	defer cancel()
	mustRun(c.t, c.command(ctx, filepath.Join(c.servers, "faxmeshd"), append(strings.Fields(command),
		"--data", name,
		"--name", name,
		"--token-file", "token",
		"--listen", ip+":7487",
		"--client-listen", ip+":7488",
		"--web-listen", ip+":7480",
		"--line", number+"@exchange:"+c.north+":7499",
	)))
	c.start(name, "run --data "+name+" --ready "+name+".ready")
	c.await(name+" is ready", func() bool {
		_, err := os.Stat(filepath.Join(c.dir, name+".ready"))
		return err == nil
	})
}

// start runs faxmeshd until the test ends.
func (c cluster) start(name, args string) {
	var log strings.Builder
	cmd := c.command(c.t.Context(), filepath.Join(c.servers, "faxmeshd"), strings.Fields(args))
	cmd.Stdout, cmd.Stderr = &log, &log
	must(c.t, cmd.Start())
	c.t.Cleanup(func() {
		_ = cmd.Wait() // the context has killed the process
		if c.t.Failed() {
			c.t.Logf("end of the log of %s:\n%s", name, log.String()[max(0, log.Len()-2000):])
		}
	})
}

func (c cluster) command(ctx context.Context, program string, args []string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, program, args...)
	cmd.Dir = c.dir
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	cmd.Env = []string{
		"HOME=" + c.dir,
		"TZ=UTC",
		"DBUS_SESSION_BUS_ADDRESS=disabled:",
		"NCFX_READING_ON=0",
		"FAXMESH_PDF_ON_DEMAND=1",
	}
	return cmd
}

func (c cluster) await(condition string, holds func() bool) {
	c.t.Helper()
	for end := time.Now().Add(timeout); !holds(); time.Sleep(20 * time.Millisecond) {
		if time.Now().After(end) {
			c.t.Fatalf("timeout while waiting until %s", condition)
		}
	}
}
