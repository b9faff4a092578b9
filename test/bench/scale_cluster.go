package main

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/datadir"
)

// Parameters of the scale benchmark.
const (
	scaleStarts   = 5
	scaleRequests = 100
	scaleTimeout  = time.Hour // for the whole benchmark
	drawerPage    = 50        // faxes

	// The fastest of these backups counts. A virtual machine writes several times more slowly to
	// page cache that it must first get from its host, and a small backup needs none of that.
	scaleBackups = 3

	idleWindow  = 500 * time.Millisecond
	idleWork    = idleWindow / 5 // processor time of all nodes, below which they count as idle
	idleTimeout = 30 * time.Second
)

// scaleCluster is a cluster that is filled with faxes as one node, and then grows to three.
type scaleCluster struct {
	*nodes
	scaleCosts
	kills     int
	page      []byte
	documents []fax.Document
	submitted uint64
	out       io.Writer
}

// measure fills in s.scaleCosts and removes the cluster.
func (s *scaleCluster) measure(ctx context.Context) error {
	defer os.RemoveAll(s.dir) // the caller removes the parent, and reports errors
	defer s.close()
	for _, step := range []struct {
		name string
		run  func(context.Context) error
	}{
		{"start", s.measureStarts}, {"back up and restore", s.measureBackup},
		{"join two nodes", s.measureJoins}, {"submit, list and search", s.measureWork}, {"fail over", s.measureFailover},
	} {
		begun := time.Now()
		if err := step.run(ctx); err != nil {
			return fmt.Errorf("%s: %w", step.name, err)
		}
		fmt.Fprintf(s.out, "%d faxes: %s: %.0f s\n", s.faxes, step.name, time.Since(begun).Seconds())
	}
	return nil
}

// create creates the first node and its documents under parent.
func (s *scaleCluster) create(ctx context.Context, parent, program string) error {
	dir, err := os.MkdirTemp(parent, "")
	if err != nil {
		return err
	}
	if s.nodes, err = createSingle(ctx, dir, program); err != nil {
		return err
	}
	if s.page, err = densePage(); err != nil {
		return err
	}
	s.documents, err = storeDocuments(ctx, filepath.Join(dir, s.all[0].name), s.ip, s.page, s.faxes/faxesPerDocument)
	s.faxes = len(s.documents) * faxesPerDocument
	return err
}

// fill adds the faxes. It opens no port, so several clusters can be filled at once.
func (s *scaleCluster) fill() (err error) {
	name := s.all[0].name
	if err := applyFaxes(filepath.Join(s.dir, name), name, s.documents); err != nil {
		return err
	}
	path := filepath.Join(s.dir, name, datadir.Own, datadir.Ledger)
	if err := cloneFaxes(path); err != nil {
		return err
	}
	s.ledger, err = fileMiB(path)
	return err
}

func fileMiB(path string) (float64, error) {
	info, err := os.Stat(path)
	if err != nil {
		return 0, err
	}
	return float64(info.Size()) / (1 << 20), nil
}

// medianMS times n calls of do. If prepare is not nil, it runs before each call and is not timed.
func medianMS(n int, prepare, do func() error) (float64, error) {
	var all []time.Duration
	for range n {
		if prepare != nil {
			if err := prepare(); err != nil {
				return 0, err
			}
		}
		begun := time.Now()
		if err := do(); err != nil {
			return 0, err
		}
		all = append(all, time.Since(begun))
	}
	return timesOf(all).median, nil
}

// measureStarts times starts of a node that has just accepted a fax.
func (s *scaleCluster) measureStarts(ctx context.Context) (err error) {
	n := s.all[0]
	up := func() error { return s.up(ctx, n) }
	if err := up(); err != nil {
		return err
	}
	s.start, err = medianMS(scaleStarts, func() error {
		_, err := s.timeSubmissions(ctx, 1)
		return errors.Join(err, n.proc.stop(ctx))
	}, up)
	if err != nil {
		return err
	}
	s.crashStart, err = medianMS(scaleStarts, func() error {
		_, err := s.timeSubmissions(ctx, 1)
		n.proc.kill()
		return err
	}, up)
	return err
}

// timeSubmissions submits n new files for tomorrow, and returns the median milliseconds.
func (s *scaleCluster) timeSubmissions(ctx context.Context, n int) (float64, error) {
	c, err := s.login(ctx, 0)
	if err != nil {
		return 0, err
	}
	defer c.Close()
	return medianMS(n, nil, func() error {
		s.submitted++
		file := binary.BigEndian.AppendUint64(slices.Clip(s.page), s.submitted)
		order := fax.Order{Number: "0999", Title: "page.tif", NotBefore: fax.At(time.Now().Add(24 * time.Hour))}
		_, err := c.Submit(ctx, order, bytes.NewReader(file), int64(len(file)), nil)
		return err
	})
}

// awaitIdle waits until the nodes have finished their background work, such as loading the search
// index or copying documents. Work that outlasts idleTimeout becomes part of the measurements.
func (s *scaleCluster) awaitIdle() {
	var last processorUse
	for begun := time.Now(); time.Since(begun) < idleTimeout; time.Sleep(idleWindow) {
		var now processorUse
		for _, n := range s.all {
			now.add(n.proc.cmd.Process.Pid)
		}
		if last.worked > 0 && now.worked-last.worked < idleWork {
			return
		}
		last = now
	}
}

// timeTool runs a faxmeshd command and returns its duration in seconds. It passes on the
// command's progress messages.
func (s *scaleCluster) timeTool(ctx context.Context, args ...string) (float64, error) {
	cmd := exec.CommandContext(ctx, s.program, append(args, "--progress", "--passphrase-file", "admin.pw")...)
	cmd.Dir, cmd.Stderr = s.dir, s.out
	begun := time.Now()
	if err := cmd.Run(); err != nil {
		return 0, fmt.Errorf("faxmeshd %s: %w", args[0], err)
	}
	return time.Since(begun).Seconds(), nil
}

func (s *scaleCluster) measureBackup(ctx context.Context) (err error) {
	file, restored := filepath.Join(s.dir, "backup"), filepath.Join(s.dir, "restored")
	s.awaitIdle()
	s.backup = math.Inf(1)
	for range scaleBackups {
		if err := os.RemoveAll(file); err != nil {
			return err
		}
		took, err := s.timeTool(ctx, "backup", "--data", s.all[0].name, file)
		if err != nil {
			return err
		}
		s.backup = min(s.backup, took)
	}
	if s.data, err = fileMiB(file); err != nil {
		return err
	}
	s.restore, err = s.timeTool(ctx, "restore", "--data", restored, file)
	return errors.Join(err, os.Remove(file), os.RemoveAll(restored))
}

// measureJoins adds two nodes in turn. A join lasts until the new node is ready and lists the
// newest received fax. Documents follow in the background.
func (s *scaleCluster) measureJoins(ctx context.Context) error {
	for i, name := range nodeNames[1:] {
		n := &benchNode{name: name, clients: fmt.Sprintf("%s:%d", s.ip, 7588+100*i)}
		s.all = append(s.all, n)
		begun := time.Now()
		err := s.tool(ctx, "join", "--token-file", "token", "--data", name, "--name", name,
			"--listen", fmt.Sprintf("%s:%d", s.ip, 7587+100*i), "--client-listen", n.clients, s.ip+":7487")
		if err == nil {
			n.proc, err = s.run("run", "--data", name)
		}
		if err == nil {
			_, _, err = n.proc.find(ctx, 0, func(line string) bool {
				if _, status, ok := strings.Cut(line, " progress="); ok {
					fmt.Fprintf(s.out, "%s: %s\n", name, status)
				}
				return strings.HasPrefix(line, "ready: ")
			})
		}
		if err == nil {
			_, err = s.timeDrawer(ctx, i+1, 1)
		}
		if err != nil {
			return err
		}
		s.join += time.Since(begun).Seconds() / float64(len(nodeNames)-1)
	}
	return s.settled(ctx)
}

// timeDrawer lists the first page of the received faxes n times, and returns the median milliseconds.
func (s *scaleCluster) timeDrawer(ctx context.Context, node, n int) (float64, error) {
	c, err := s.login(ctx, node)
	if err != nil {
		return 0, err
	}
	defer c.Close()
	return medianMS(n, nil, func() error {
		faxes, err := c.Inbox(ctx, drawerPage)
		if newest := recordID(recordIndex(s.faxes/clones-1) + clones - 1); err == nil && (len(faxes) != drawerPage || faxes[0].ID != newest) {
			err = fmt.Errorf("%s does not list %d faxes from %s on", s.all[node].name, drawerPage, newest)
		}
		return err
	})
}

func (s *scaleCluster) measureWork(ctx context.Context) (err error) {
	s.awaitIdle()
	if s.submit, err = s.timeSubmissions(ctx, scaleRequests); err != nil {
		return err
	}
	if s.drawer, err = s.timeDrawer(ctx, 0, 5*scaleRequests); err != nil {
		return err
	}
	if s.memory, err = s.largestMemory(); err != nil {
		return err
	}
	c, err := s.login(ctx, 0)
	if err != nil {
		return err
	}
	defer c.Close()
	found, err := c.SearchFaxes(ctx, fax.Query{Words: numberOf(recordIndex(1))})
	if err != nil {
		return err
	}
	if !slices.ContainsFunc(found, func(i fax.Item) bool { return i.Place().ID == recordID(recordIndex(1)) }) {
		return errors.New("a search does not find the oldest received fax")
	}
	s.searchedMemory, err = s.largestMemory()
	return err
}

// largestMemory returns the MiB of the largest node, without mapped files, which the kernel can drop.
func (s *scaleCluster) largestMemory() (largest float64, err error) {
	for _, n := range s.all {
		memory, err := residentMiB(n.proc.cmd.Process.Pid, "RssAnon")
		if err != nil {
			return 0, err
		}
		largest = max(largest, memory)
	}
	return largest, nil
}

// measureFailover takes the mean, because election timeouts are random.
func (s *scaleCluster) measureFailover(ctx context.Context) error {
	for range s.kills {
		s.awaitIdle()
		gap, err := s.killLeader(ctx)
		if err != nil {
			return err
		}
		s.failover += gap.Seconds() / float64(s.kills)
	}
	return nil
}
