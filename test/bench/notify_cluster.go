package main

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/desk/passwords"
)

// startOffice starts three nodes on loopback, at the default log level.
func startOffice(ctx context.Context, dir string, o notifyOptions) (_ *nodes, err error) {
	c := &nodes{program: o.program, ip: "127.0.0.1", token: fax.APITokenPrefix + o.secret, defaultLog: true}
	defer func() {
		if err != nil {
			c.close()
		}
	}()
	if c.dir, err = os.MkdirTemp(dir, "office"); err != nil {
		return nil, err
	}
	if err := os.WriteFile(filepath.Join(c.dir, "admin.pw"), []byte(benchPassword+"\n"), 0o600); err != nil {
		return nil, err
	}
	ports, err := freePorts(9)
	if err != nil {
		return nil, err
	}
	for i, name := range []string{"north", "south", "west"} {
		peers := fmt.Sprintf("%s:%d", c.ip, ports[2*i])
		n := &benchNode{name: name, clients: fmt.Sprintf("%s:%d", c.ip, ports[2*i+1])}
		webHost, webPort := fmt.Sprintf("127.0.0.%d", i+1), ports[6+i] // different hosts share no cookies
		n.web = fmt.Sprintf("http://%s:%d", webHost, webPort)
		n.env = []string{"NCFX_WEB_ADDRESS=" + webHost, fmt.Sprint("NCFX_WEB_PORT=", webPort)}
		c.all = append(c.all, n)
		args := []string{"--data", name, "--name", name, "--listen", peers, "--client-listen", n.clients}
		if i > 0 {
			err = c.tool(ctx, append(append([]string{"join", "--token-file", "token"}, args...), fmt.Sprintf("%s:%d", c.ip, ports[0]))...)
		} else if err = c.tool(ctx, append([]string{"init", "--password-file", "admin.pw", "--token-file", "token"}, args...)...); err == nil {
			err = createClerks(ctx, cluster.Options{Dir: filepath.Join(c.dir, name), PeerListen: peers, ClientAddr: n.clients}, o)
		}
		if err != nil {
			return nil, err
		}
		if err := c.up(ctx, n); err != nil {
			return nil, err
		}
	}
	return c, c.settled(ctx)
}

func (c *nodes) publisher(ctx context.Context, node int) (publisher, error) {
	admin, err := c.login(ctx, node)
	if err != nil {
		return publisher{}, err
	}
	return publisher{close: func() { admin.Close() }, publish: func(ctx context.Context, session int, text string) error {
		return admin.Comment(ctx, faxOf(session), text)
	}}, nil
}

func (c *nodes) restart(ctx context.Context, node int) error {
	if err := c.up(ctx, c.all[node]); err != nil {
		return err
	}
	return c.settled(ctx)
}

// faxOf returns the ID of clerk i's received fax.
func faxOf(i int) string { return fmt.Sprintf("fax%d", i) }

// createClerks writes an account and a fax for each session to the ledger of a
// stopped node.
func createClerks(ctx context.Context, at cluster.Options, o notifyOptions) (err error) {
	c, err := cluster.Open(ctx, at)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, c.Close()) }()
	hash, err := cheapHash(benchPassword)
	if err != nil {
		return err
	}
	if _, err := c.Propose(ctx, adminToken(o.secret)); err != nil {
		return err
	}
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	var all sync.WaitGroup
	for part := range singleWriters {
		all.Go(func() {
			for i := part; i < o.sessions && ctx.Err() == nil; i += singleWriters {
				for _, command := range clerkCommands(i, hash) {
					if _, err := c.Propose(ctx, command); err != nil {
						cancel(fmt.Errorf("create account %d: %w", i, err))
						return
					}
				}
			}
		})
	}
	all.Wait()
	return context.Cause(ctx)
}

// clerkCommands returns the ledger commands that create clerk i.
func clerkCommands(i int, hash string) []ledger.Command {
	at := fax.At(time.Now())
	return []ledger.Command{
		ledger.AddAccount{Account: fax.Account{Name: clerk(i), Rights: fax.Individual, Created: at}, Hash: hash, By: "admin", Node: "north"},
		ledger.Receive{Fax: fax.ReceivedFax{ID: faxOf(i), Node: "north", Line: "line1", Caller: "0401", At: at, Assigned: []string{clerk(i)}}},
	}
}

func adminToken(secret string) ledger.PutAPIToken {
	hash := sha256.Sum256([]byte(fax.APITokenPrefix + secret))
	return ledger.PutAPIToken{Hash: hex.EncodeToString(hash[:]), By: "admin", Node: "north",
		Token: fax.APIToken{Name: "bench", Account: "admin", Scopes: fax.ScopeStatus | fax.ScopeAssign, Created: fax.At(time.Now())}}
}

// cheapHash returns a password hash that costs little to check, which shortens the logins before
// a measurement. Clients fail over with their session tokens.
func cheapHash(password string) (string, error) {
	usual := passwords.Cost
	defer func() { passwords.Cost = usual }()
	passwords.Cost.Memory, passwords.Cost.Time = 64, 1
	return passwords.Hash(password)
}

// freePorts returns ports that are currently unused for both TCP and UDP.
func freePorts(count int) (ports []int, err error) {
	for len(ports) < count {
		l, err := net.Listen("tcp4", "127.0.0.1:0")
		if err != nil {
			return nil, err
		}
		defer l.Close()
		port := l.Addr().(*net.TCPAddr).Port
		if u, err := net.ListenPacket("udp4", fmt.Sprintf("127.0.0.1:%d", port)); err == nil {
			defer u.Close()
			ports = append(ports, port)
		}
	}
	return ports, nil
}

// idleMemory returns the nodes' memory use after an idle period, in which they release the
// garbage from the logins.
func (c *nodes) idleMemory(ctx context.Context, rest time.Duration) (all float64, err error) {
	select {
	case <-time.After(rest):
		return c.resident()
	case <-ctx.Done():
		return 0, ctx.Err()
	}
}

// resident returns the nodes' total anonymous memory in MiB, excluding mapped files
// (proc(5)).
func (c *nodes) resident() (all float64, err error) {
	for _, n := range c.all {
		status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", n.proc.cmd.Process.Pid))
		if err != nil {
			return 0, err
		}
		_, rest, _ := strings.Cut(string(status), "RssAnon:")
		var kib int
		if _, err := fmt.Sscan(rest, &kib); err != nil {
			return 0, fmt.Errorf("no RssAnon of node %s: %w", n.name, err)
		}
		all += float64(kib) / 1024
	}
	return all, nil
}

// seedsOf returns the nodes' client addresses.
func (c *nodes) seedsOf() string {
	var seeds []string
	for _, n := range c.all {
		seeds = append(seeds, n.clients)
	}
	return strings.Join(seeds, ",")
}
