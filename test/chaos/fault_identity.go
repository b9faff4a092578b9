//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"time"
)

// identityFaults returns the faults of row 11, in which a node's data directory no longer
// matches its identity.
func identityFaults() []fault {
	return []fault{
		{11, "disk-missing", 1, diskMissing},
		{11, "twin", 1, twin},
		{11, "wiped", 2, wiped},
		{11, "old-image", 2, oldImage},
		{11, "old-image-elects", 2, oldImageElects},
		{11, "moved", 2, moved},
		{11, "moved-all", 1, movedAll},
		{11, "dns-outage", 1, dnsOutage},
	}
}

// diskMissing starts a node with an empty data directory, as if its disk were not mounted.
func diskMissing(_ context.Context, s *injector) (string, error) {
	n := s.any()
	n.kill()
	aside := n.place + ".aside"
	if err := moveAll(n.data(), aside); err != nil {
		return n.name, err
	}
	err := n.start()
	time.Sleep(s.between(time.Second, 4*time.Second)) // the node restarts repeatedly
	n.kill()
	served := false
	select {
	case <-n.current().ready:
		served = true
	default:
	}
	entries, _ := os.ReadDir(n.data())
	for _, e := range entries {
		err = errors.Join(err, os.RemoveAll(filepath.Join(n.data(), e.Name())))
	}
	err = errors.Join(err, moveAll(aside, n.data()), n.disk.markFlushed(), n.start())
	if served {
		err = errors.Join(err, fmt.Errorf("%s served without its disk", n.name))
	}
	return n.name, err
}

// moveAll moves the contents of from into to, keeping file modes.
func moveAll(from, to string) error {
	if err := copyTree(from, to); err != nil {
		return err
	}
	entries, err := os.ReadDir(from)
	if err != nil {
		return err
	}
	for _, e := range entries {
		if err := os.RemoveAll(filepath.Join(from, e.Name())); err != nil {
			return err
		}
	}
	return nil
}

func copyTree(from, to string) error {
	if err := os.MkdirAll(to, 0o700); err != nil {
		return err
	}
	return os.CopyFS(to, os.DirFS(from))
}

// twinHost is the host number of a cloned node.
const twinHost = 200

// twinSuffix is appended to the name of a cloned node.
const twinSuffix = ".twin"

// twin starts a clone of a running node on another host.
func twin(_ context.Context, s *injector) (string, error) {
	n := s.any()
	n.kill()
	copied := &node{number: twinHost, name: n.name + twinSuffix, program: n.program, history: s.history, log: n.log}
	copied.place = filepath.Join(s.dir, copied.name)
	err := os.RemoveAll(copied.place)
	if err == nil {
		err = copyTree(n.data(), copied.data())
	}
	err = errors.Join(err, n.start())
	if err != nil {
		return n.name, err
	}
	if copied.host, err = newHost(twinHost, s.wire); err != nil {
		return n.name, err
	}
	copied.host.clock = n.host.clock
	if copied.disk, err = newDisk(copied.data()); err != nil {
		return n.name, err
	}
	addr := copied.host.Addr.String()
	if err := copied.start("NCFX_NETWORK_SERVERTCPADDRESS="+addr, "NCFX_NETWORK_SERVERUDPADDRESS="+addr); err != nil {
		return n.name, err
	}
	err = s.awaitTwinWarning(n, copied)
	time.Sleep(s.between(0, 6*time.Second)) // both keep running
	copied.kill()
	return n.name, errors.Join(err, os.RemoveAll(copied.place))
}

// twinDetectTime is how long a node and its clone may take to detect each other.
const twinDetectTime = 20 * time.Second

// awaitTwinWarning waits until either n or its clone logs the duplicate identity.
func (s *injector) awaitTwinWarning(n, copied *node) error {
	words := fmt.Sprintf("two machines run as node %s", n.name)
	for end := time.Now().Add(twinDetectTime); time.Now().Before(end); time.Sleep(100 * time.Millisecond) {
		if n.hasLogged(words) || copied.hasLogged(words) || copied.hasLogged("this server is inactive") {
			return nil
		}
	}
	return fmt.Errorf("neither %s nor its clone reported the duplicate identity within %v", n.name, twinDetectTime)
}

// wiped erases a node's disk. The node must refuse to start, and must not join under its
// old name until the old member is removed.
func wiped(ctx context.Context, s *injector) (string, error) {
	s.curfew.begin()
	defer s.curfew.end()
	n, ok, err := s.killWhenReplicated(ctx, just(s.any()), always)
	if err != nil || !ok {
		return n.name + " was never idle", err
	}
	others := without(s.nodes, n)
	if err := n.wipe(); err != nil {
		return n.name, err
	}
	if _, err := n.command("run", "--data", n.data()); err == nil {
		return n.name, fmt.Errorf("%s started with an empty data directory", n.name)
	}
	token, err := s.token(ctx, others)
	if err != nil {
		return n.name, err
	}
	_, err = n.command(append(append([]string{"join", "--token-file", token}, n.settings()...), others[0].at(clusterPort))...)
	if err == nil || !strings.Contains(err.Error(), "belongs to another node") {
		return n.name, fmt.Errorf("joining as existing member %s was not refused as expected: %v", n.name, err)
	}
	if err := removeNow(ctx, n, others[0]); err != nil {
		return n.name, err
	}
	if err := s.joinAgain(ctx, n, others); err != nil {
		return n.name, err
	}
	return n.name, s.settled(ctx, others[0], s.nodes)
}

// Timing of the old-image faults.
const (
	ageLeast  = 15 * time.Second // age of the image when it is restored
	ageMost   = 25 * time.Second
	aloneTime = 4 * time.Second // several election timeouts, in which two nodes could elect the wrong leader
)

// image suspends the node and copies its data directory.
func (n *node) image(to string) error {
	if err := os.RemoveAll(to); err != nil {
		return err
	}
	if err := n.signal(syscall.SIGSTOP); err != nil {
		return err
	}
	err := copyTree(n.data(), to)
	return errors.Join(err, n.signal(syscall.SIGCONT))
}

// oldImage rolls a node back to an earlier disk image, as when a VM snapshot is restored,
// once all its later work has been replicated. The node must catch up.
func oldImage(ctx context.Context, s *injector) (string, error) {
	n := s.any()
	old := n.place + ".image"
	defer os.RemoveAll(old)
	if err := n.image(old); err != nil {
		return n.name, err
	}
	age := s.between(ageLeast, ageMost)
	pause(ctx, age)
	s.curfew.begin()
	defer s.curfew.end()
	if ok, err := s.killWhenIdle(ctx, func() bool { return true }, n); err != nil || !ok {
		return n.name + " was never idle", err
	}
	if err := errors.Join(n.replace(old), n.start()); err != nil {
		return n.name, err
	}
	return fmt.Sprintf("%s, at least %v old", n.name, age.Round(time.Second)), s.settled(ctx, without(s.nodes, n)[0], s.nodes)
}

// oldImageElects rolls one node back while another is partitioned, then runs only those
// two. They form a quorum, but neither has the latest committed entries, so they must not
// elect a leader.
func oldImageElects(ctx context.Context, s *injector) (string, error) {
	if len(s.nodes) != 3 {
		return fmt.Sprintf("there are %d nodes", len(s.nodes)), nil
	}
	leader, followers := s.leads(), s.followers()
	n, behind := followers[0], followers[1]
	what := fmt.Sprintf("%s rolled back, %s behind, %s down", n.name, behind.name, leader.name)
	old := n.place + ".image"
	defer os.RemoveAll(old)
	if err := n.image(old); err != nil {
		return what, err
	}
	pause(ctx, s.between(ageLeast, ageMost))
	s.curfew.begin()
	defer s.curfew.end()
	if err := s.quiet(ctx); errors.Is(err, errNeverIdle) {
		return "the lines never became idle", nil
	} else if err != nil {
		return what, err
	}
	rest := []*node{leader, n}
	s.links([]*node{behind}, rest, cut)
	s.links(rest, []*node{behind}, cut)
	pause(ctx, s.between(2*time.Second, 4*time.Second)) // the others commit more entries
	ok, err := s.killIfIdle(rest)
	s.wire.Heal()
	if err != nil || !ok {
		return "the nodes were never idle", errors.Join(err, leader.start(), n.start())
	}
	if err := errors.Join(n.replace(old), n.start()); err != nil {
		return what, err
	}
	pause(ctx, aloneTime)
	if err := leader.start(); err != nil {
		return what, err
	}
	if err := s.awaitAllReady(ctx); err != nil {
		return what, err
	}
	return what, s.settled(ctx, behind, s.nodes)
}

// killIfIdle kills nodes unless a call is active, and reports whether it did so without
// stranding unreplicated state.
func (s *injector) killIfIdle(nodes []*node) (bool, error) {
	if !s.outside.quiet() {
		return false, nil
	}
	for _, n := range nodes {
		n.kill()
	}
	alone, err := s.haveUnreplicated(nodes)
	return !alone, err
}
