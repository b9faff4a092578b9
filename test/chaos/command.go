//go:build linux

package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"
)

// This file runs administrative faxmeshd commands.

// commandTime is the timeout of one command.
const commandTime = 45 * time.Second

// command runs a faxmeshd command on the node's host and returns its standard output. The
// error includes its standard error.
func (n *node) command(args ...string) (output string, err error) {
	return n.commandWith(nil, args...)
}

// commandWith is like command, but adds variables to the environment.
func (n *node) commandWith(env []string, args ...string) (output string, err error) {
	ctx, cancel := context.WithTimeout(context.Background(), commandTime)
	defer cancel()
	cmd := exec.CommandContext(ctx, n.program, args...)
	cmd.Env = append(cmd.Environ(), env...)
	var out, complaint bytes.Buffer
	cmd.Stdout, cmd.Stderr = &out, &complaint
	if err := n.host.start(cmd); err != nil {
		return "", err
	}
	if err := cmd.Wait(); err != nil {
		return out.String(), fmt.Errorf("faxmeshd %s at %s: %w: %s", strings.Join(args[:min(2, len(args))], " "), n.name, err, strings.TrimSpace(complaint.String()))
	}
	return out.String(), nil
}

// report holds the fields of faxmeshd status --json that chaos uses.
type report struct {
	Leader   string   `json:"leader"`
	Members  []member `json:"members"`
	Warnings []string `json:"warnings"`
	Jobs     struct {
		Running int `json:"running"`
	} `json:"jobs"`
}

type member struct {
	Name     string `json:"name"`
	Role     string `json:"role"`
	State    string `json:"state"`
	PeerAddr string `json:"peer_addr"`
	Ledger   string `json:"ledger"`

	Fingerprint string `json:"fingerprint"`
}

func (m member) votes() bool { return m.Role == "leader" || m.Role == "voter" }

// report returns the cluster status as seen by n.
func (s *injector) report(n *node) (r report, err error) {
	output, err := n.command("status", "--data", n.data(), "--json")
	if err == nil {
		err = json.Unmarshal([]byte(output), &r)
	}
	return r, err
}

// voters returns the number of voters, including the leader.
func (r report) voters() (count int) {
	for _, m := range r.Members {
		if m.votes() {
			count++
		}
	}
	return count
}

// find returns the member with the given name.
func (r report) find(name string) (member, bool) {
	for _, m := range r.Members {
		if m.Name == name {
			return m, true
		}
	}
	return member{}, false
}

// votersOf returns the expected number of voters among the given number of main nodes.
func votersOf(nodes int) int {
	switch {
	case nodes < 3:
		return 1
	case nodes < 5:
		return 3
	}
	return 5
}

// settled waits until node at shows exactly the given members, all up, with the expected
// number of voters and none at a branch.
func (s *injector) settled(ctx context.Context, at *node, members []*node) error {
	ctx, cancel := context.WithTimeout(ctx, recoverTime)
	defer cancel()
	for {
		r, err := s.report(at)
		if err == nil {
			if err = r.fits(members); err == nil {
				return nil
			}
		}
		if !pause(ctx, 500*time.Millisecond) {
			return fmt.Errorf("%v after the change, at %s: %w", recoverTime, at.name, err)
		}
	}
}

// fits returns an error if r differs from the expected membership.
func (r report) fits(members []*node) error {
	if len(r.Members) != len(members) {
		return fmt.Errorf("%d members, want %d: %v", len(r.Members), len(members), r.Members)
	}
	for _, n := range members {
		m, ok := r.find(n.name)
		if !ok || m.State != "up" || m.Ledger == "differs" {
			return fmt.Errorf("node %s is %+v", n.name, m)
		}
		if n.isBranch() && m.votes() {
			return fmt.Errorf("%s votes, although it is at a branch: %v", n.name, r.Members)
		}
	}
	if have, want := r.voters(), votersOf(len(mainNodes(members))); have != want {
		return fmt.Errorf("%d of %d nodes are voters, want %d: %v", have, len(members), want, r.Members)
	}
	return nil
}

// token creates a single-use join token and returns the path of its file.
func (s *injector) token(ctx context.Context, at []*node) (path string, err error) {
	ctx, cancel := context.WithTimeout(ctx, recoverTime)
	defer cancel()
	p := &user{account: adminName, password: adminPassword}
	for _, n := range at {
		p.addrs = append(p.addrs, n.at(clientPort))
	}
	defer p.logout()
	for {
		admin, err := p.session(ctx)
		if err == nil {
			var secret string
			if secret, err = admin.NewToken(ctx, 1, 1); err == nil {
				path := filepath.Join(s.dir, "token.join")
				return path, os.WriteFile(path, []byte(secret), 0o600)
			}
		}
		p.logout()
		if !pause(ctx, time.Second) {
			return "", fmt.Errorf("create join token: %w", err)
		}
	}
}

// settings returns the node's flags for init and join.
func (n *node) settings() []string {
	args := []string{"--data", n.data(), "--name", n.name, "--listen", n.at(clusterPort), "--client-listen", n.at(clientPort)}
	if n.site != "" {
		args = append(args, "--site", n.site)
	}
	for l := range linesPerNode {
		args = append(args, "--line", fmt.Sprintf("%s@exchange:%s", lineNumber(n.number, l+1), exchangeAddr))
	}
	return args
}

// joinAgain wipes a node, joins it under its old name and starts it.
func (s *injector) joinAgain(ctx context.Context, n *node, by []*node) error {
	if err := n.wipe(); err != nil {
		return err
	}
	return s.join(ctx, n, by)
}

// join joins a node under its old name and starts it.
func (s *injector) join(ctx context.Context, n *node, by []*node, options ...string) error {
	token, err := s.token(ctx, by)
	if err != nil {
		return err
	}
	args := slices.Concat([]string{"join", "--token-file", token}, options, n.settings(), []string{by[0].at(clusterPort)})
	deadline := time.Now().Add(recoverTime)
	for {
		_, err := n.command(args...)
		if err == nil {
			break
		}
		if time.Now().After(deadline) || !pause(ctx, time.Second) {
			return err
		}
	}
	n.expelled.Store(false)
	if err := n.disk.markFlushed(); err != nil {
		return err
	}
	if err := n.start(); err != nil {
		return err
	}
	ready, cancel := context.WithTimeout(ctx, readyTime)
	defer cancel()
	return n.awaitReady(ready)
}

// wipe empties the node's disk. Its process must have ended.
func (n *node) wipe() error {
	entries, err := os.ReadDir(n.data())
	if err != nil {
		return err
	}
	for _, e := range entries {
		err = errors.Join(err, os.RemoveAll(filepath.Join(n.data(), e.Name())))
	}
	return err
}

// replace replaces the node's data directory with a copy of from.
func (n *node) replace(from string) error {
	return errors.Join(n.wipe(), copyTree(from, n.data()), n.disk.markFlushed())
}

// disableRestart prevents the process from being restarted when it exits.
func (n *node) disableRestart() {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.away = true
}

// lastMatch returns the last output line that matches fits, or "".
func (n *node) lastMatch(fits *regexp.Regexp) string {
	n.mu.Lock()
	defer n.mu.Unlock()
	for i := len(n.output) - 1; i >= 0; i-- {
		if fits.MatchString(n.output[i]) {
			return n.output[i]
		}
	}
	return ""
}

// expectExit starts a removed node and waits for it to exit with a message that matches
// fits.
func (n *node) expectExit(within time.Duration, fits string) error {
	n.clearOutput()
	if err := n.start(); err != nil {
		return err
	}
	n.disableRestart()
	select {
	case <-n.current().ended:
	case <-time.After(within):
		n.kill()
		return fmt.Errorf("removed node %s is still running after %v", n.name, within)
	}
	if output := n.lastMatch(regexp.MustCompile(fits)); output == "" {
		return fmt.Errorf("removed node %s exited without logging %q", n.name, fits)
	}
	return nil
}
