//go:build linux

package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/test/internal/netlab"
	"golang.org/x/sys/unix"
)

// movedBy is added to a node's host number when it moves.
const movedBy = 100

// relocate puts a stopped node on the other of its two hosts. It makes the node listen on all
// addresses, so that the node has to discover the new one.
func (s *injector) relocate(n *node) error {
	to := n.number
	if n.host.Addr == netlab.HostAddr(to) {
		to += movedBy
	}
	from := n.host
	s.hosts[int(from.Addr.As4()[3])] = from
	next := s.hosts[to]
	if next == nil {
		var err error
		if next, err = newHost(to, s.wire); err != nil {
			return err
		}
		next.clock = from.clock // the clock moves with the machine
	}
	path := filepath.Join(n.data(), "DATA", "NCFXSERVER.DAT")
	settings, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	settings = bytes.ReplaceAll(settings, []byte("ADDRESS="+from.Addr.String()), []byte("ADDRESS="))
	if err := errors.Join(os.WriteFile(path, settings, 0o600), n.disk.markFlushed()); err != nil {
		return err
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	n.host = next
	return nil
}

// awaitAddresses waits until every node sees every node up at the address that addrOf returns.
func (s *injector) awaitAddresses(ctx context.Context, addrOf func(*node) string) error {
	ctx, cancel := context.WithTimeout(ctx, recoverTime)
	defer cancel()
	for _, at := range s.nodes {
		for {
			r, err := s.report(at)
			if err == nil && !slices.ContainsFunc(s.nodes, func(n *node) bool {
				m, _ := r.find(n.name)
				return m.State != "up" || m.PeerAddr != addrOf(n)
			}) {
				break
			}
			if !pause(ctx, time.Second/2) {
				return fmt.Errorf("%v after the address change, %s shows %+v (%v)", recoverTime, at.name, r.Members, err)
			}
		}
	}
	return nil
}

func numericAddr(n *node) string { return n.at(clusterPort) }

// moved restarts a node at a new address. It must rejoin by itself.
func moved(ctx context.Context, s *injector) (string, error) {
	n := s.any()
	from := n.host.Addr
	n.kill()
	if err := errors.Join(s.relocate(n), n.start()); err != nil {
		return n.name, err
	}
	took, err := s.awaitService(ctx)
	return fmt.Sprintf("%s from %s to %s, back after %v", n.name, from, n.host.Addr, took), errors.Join(err, s.awaitAddresses(ctx, numericAddr))
}

// movedAll restarts all nodes at new addresses and repairs the cluster with one command. It
// then moves them back in the same way, because clients know only the old addresses.
func movedAll(ctx context.Context, s *injector) (what string, err error) {
	at := s.any()
	what = "repaired at " + at.name
	for range 2 {
		for _, n := range s.nodes {
			n.kill()
		}
		args := []string{"locate", "--data", at.data()}
		for _, n := range s.nodes {
			err = errors.Join(err, s.relocate(n), n.start())
			args = append(args, n.host.Addr.String())
		}
		if err = errors.Join(err, s.awaitAllReady(ctx)); err != nil {
			return what, err
		}
		if err := at.tool(args...); err != nil {
			return what, err
		}
		took, err := s.awaitService(ctx)
		what += fmt.Sprint(", back after ", took)
		if err = errors.Join(err, s.awaitAddresses(ctx, numericAddr)); err != nil {
			return what, err
		}
	}
	return what, nil
}

// dnsOutage makes the nodes advertise host names, removes those names, and restarts all nodes.
// They must serve again while the names are still missing.
func dnsOutage(ctx context.Context, s *injector) (what string, err error) {
	const setting = "NCFX_NETWORK_ADVERTISEUDP="
	named := func(n *node) string { return fmt.Sprintf("%s.test:%d", n.name, clusterPort) }
	var records string
	for _, n := range s.nodes {
		records += fmt.Sprintf("%s %s.test\n", n.host.Addr, n.name)
	}
	// The sandbox has its own mounts, and no name server listens on a host's loopback.
	for file, text := range map[string]string{"hosts": records, "resolv.conf": "nameserver 127.0.0.1\n"} {
		own, system := filepath.Join(s.dir, file), filepath.Join("/etc", file)
		if err := errors.Join(os.WriteFile(own, []byte(text), 0o644), unix.Mount(own, system, "", unix.MS_BIND, "")); err != nil {
			return "", fmt.Errorf("%w: replace %s: %v", errCannot, system, err)
		}
		defer unix.Unmount(system, unix.MNT_DETACH)
	}
	restartAll := func(advertise func(*node) string) (err error) {
		for _, n := range s.nodes {
			n.kill()
		}
		for _, n := range s.nodes {
			err = errors.Join(err, n.start(setting+advertise(n)))
		}
		return errors.Join(err, s.awaitAllReady(ctx))
	}
	if err := errors.Join(restartAll(named), s.awaitAddresses(ctx, named)); err != nil {
		return "before the outage", err
	}
	if err := os.WriteFile(filepath.Join(s.dir, "hosts"), nil, 0o644); err != nil {
		return "", err
	}
	lasted := s.between(6*time.Second, 12*time.Second) // Go caches the hosts file for 5 s
	time.Sleep(lasted)
	if err := restartAll(named); err != nil {
		return "restart during the outage", err
	}
	took, err := s.awaitService(ctx)
	what = fmt.Sprintf("all restarted after %v without DNS, back after %v", lasted.Round(time.Millisecond), took)
	return what, errors.Join(err, restartAll(numericAddr), s.awaitAddresses(ctx, numericAddr))
}
