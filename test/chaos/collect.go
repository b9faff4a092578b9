//go:build linux

package main

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"syscall"
	"time"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"go.etcd.io/bbolt"
)

// Timeouts of the final phase.
const (
	drainTime  = 6 * time.Minute // for all jobs to end, including retries
	jobTime    = 2 * time.Second // for each job, if that is longer: the backlog grows with a run
	settleTime = 45 * time.Second
	fetchTime  = 20 * time.Second
)

// drain waits until every acknowledged job has ended. On timeout it returns, and the checks
// report the remaining jobs.
func (c *cluster) drain(ctx context.Context, orders []order) {
	ctx, cancel := context.WithTimeout(ctx, max(drainTime, time.Duration(len(orders))*jobTime))
	defer cancel()
	p := &user{addrs: c.addrs(), account: adminName, password: adminPassword}
	defer p.logout()
	for _, o := range orders {
		for o.Acked {
			client, err := p.session(ctx)
			if err == nil {
				var j fax.Job
				if j, err = client.Job(ctx, o.Job); err == nil && j.State.Ended() {
					break
				}
				if err != nil && fax.KindOf(err) == fax.NotFound {
					break // the checks report it
				}
			}
			if !pause(ctx, 250*time.Millisecond) {
				return
			}
		}
	}
}

// collect reads the final state of every node. The workload must have stopped.
func (c *cluster) collect(ctx context.Context, seen facts) (map[string]*nodeState, error) {
	all := map[string]*nodeState{}
	for _, n := range c.nodes {
		f := &nodeState{jobs: map[string]fax.Job{}, received: map[mark]int{}}
		all[n.name] = f
		if err := c.query(ctx, n, f, seen); err != nil {
			f.trouble = append(f.trouble, err.Error())
		}
	}
	err := c.compare(ctx, all)
	c.awaitCopies(ctx, all)
	return all, err
}

// query reads a node's state through the client protocol, waiting for received faxes to
// replicate.
func (c *cluster) query(ctx context.Context, n *node, f *nodeState, seen facts) error {
	ctx, cancel := context.WithTimeout(ctx, drainTime)
	defer cancel()
	p := &user{addrs: []string{n.at(clientPort)}, account: adminName, password: adminPassword}
	defer p.logout()
	client, err := p.session(ctx)
	if err != nil {
		return fmt.Errorf("log in: %w", err)
	}
	for _, o := range seen.orders {
		j, err := client.Job(ctx, o.Job)
		if err == nil {
			f.jobs[o.Job] = j
		} else if fax.KindOf(err) != fax.NotFound {
			return fmt.Errorf("get job %s: %w", o.Job, err)
		}
	}
	accounts, err := client.Accounts(ctx)
	if err != nil {
		return fmt.Errorf("list accounts: %w", err)
	}
	for _, a := range accounts {
		f.accounts = append(f.accounts, a.Name)
	}
	if f.entries, err = entriesAt(ctx, nodeSession{client, n}, seen.entries); err != nil {
		return fmt.Errorf("read address book: %w", err)
	}
	read := map[string]bool{}
	for end := time.Now().Add(settleTime); ; {
		faxes, err := allReceived(ctx, client)
		if err != nil {
			return fmt.Errorf("list received faxes: %w", err)
		}
		f.trouble = nil
		for _, r := range faxes {
			if read[r.ID] {
				continue
			}
			if marks, err := fetch(ctx, client, r); err != nil {
				f.trouble = append(f.trouble, fmt.Sprintf("received fax %s: %v", r.ID, err))
			} else {
				read[r.ID] = true
				for _, m := range marks {
					f.received[m]++
				}
			}
		}
		if f.trouble == nil && hasAll(f.received, seen.confirmedIn) || time.Now().After(end) || !pause(ctx, time.Second) {
			return nil
		}
	}
}

// allReceived lists every received fax. A single response holds only the newest ledger.MaxList.
func allReceived(ctx context.Context, c *clientlib.Client) ([]fax.ReceivedFax, error) {
	var all []fax.ReceivedFax
	err := c.EachReceived(ctx, fax.InboxFilter{}, func(r fax.ReceivedFax) error {
		all = append(all, r)
		return nil
	})
	return all, err
}

func hasAll(received map[mark]int, told []mark) bool {
	for _, m := range told {
		if received[m] == 0 {
			return false
		}
	}
	return true
}

type fetcher interface {
	Fetch(ctx context.Context, id string, w io.Writer) (fax.Document, error)
}

// fetch downloads a received fax and returns its page marks. The client library verifies
// the hash.
func fetch(ctx context.Context, c fetcher, r fax.ReceivedFax) ([]mark, error) {
	ctx, cancel := context.WithTimeout(ctx, fetchTime)
	defer cancel()
	var file bytes.Buffer
	if _, err := c.Fetch(ctx, r.ID, &file); err != nil {
		return nil, err
	}
	return marksOf(file.Bytes(), r.Flaws...)
}

// compare reads copies of all ledgers, retrying until all have applied the same index.
func (c *cluster) compare(ctx context.Context, all map[string]*nodeState) error {
	for end := time.Now().Add(settleTime); ; {
		if err := c.copyLedgers(); err != nil {
			return err
		}
		at := map[uint64]bool{}
		for _, n := range c.nodes {
			f := all[n.name]
			if err := readLedger(filepath.Join(c.dir, n.name+".ledger.db"), f); err != nil {
				return fmt.Errorf("read the ledger of %s: %w", n.name, err)
			}
			at[f.applied] = true
		}
		if len(at) == 1 || time.Now().After(end) || !pause(ctx, time.Second) {
			return nil
		}
	}
}

// copyLedgers suspends all nodes and copies their ledgers.
func (c *cluster) copyLedgers() (err error) {
	for _, n := range c.nodes {
		err = errors.Join(err, n.signal(syscall.SIGSTOP))
	}
	for _, n := range c.nodes {
		err = errors.Join(err, n.copyLedger(filepath.Join(c.dir, n.name+".ledger.db")))
	}
	for _, n := range c.nodes {
		err = errors.Join(err, n.signal(syscall.SIGCONT))
	}
	return err
}

// ledgerFile is the name of the ledger database in a node's cluster directory.
const ledgerFile = "ledger.db"

// copyLedger copies the ledger of a suspended or dead node, with its write-ahead log.
func (n *node) copyLedger(to string) error {
	from := filepath.Join(n.data(), "cluster", ledgerFile)
	data, err := os.ReadFile(from)
	if err != nil {
		return err
	}
	log, err := os.ReadFile(from + ledger.WALSuffix)
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return err
	}
	return errors.Join(os.WriteFile(to, data, 0o600), os.WriteFile(to+ledger.WALSuffix, log, 0o600))
}

// readLedger stores the position, events, document hashes and digest of the ledger at path
// in f.
func readLedger(path string, f *nodeState) error {
	if err := clearNeeds(path); err != nil {
		return err
	}
	l, err := ledger.Open(path, slog.New(slog.DiscardHandler))
	if err != nil {
		return err
	}
	defer l.Close()
	var chain [32]byte
	if f.applied, chain, err = l.Sync(); err != nil { // digest reads the file alone
		return err
	}
	f.chain = hex.EncodeToString(chain[:])
	_, f.activity = ledger.VerifyActivity(l.WholeActivity())
	if f.events, err = readEvents(l); err != nil {
		return err
	}
	if f.named, err = referencedDocuments(l); err != nil {
		return err
	}
	if f.spare, _, err = l.SplitSpare(context.Background(), f.named); err != nil {
		return err
	}
	f.digest, err = digest(path)
	return err
}

// clearNeeds removes the minimum version from a ledger copy so that this program can open
// it after the next release wrote to it. That release only adds activity entries; see
// nextLedger.
func clearNeeds(path string) error {
	db, err := bbolt.Open(path, 0o600, nil)
	if err != nil {
		return err
	}
	err = db.Update(func(tx *bbolt.Tx) error {
		meta := tx.Bucket([]byte("meta"))
		if meta == nil {
			return nil // Open creates it
		}
		return meta.Delete([]byte("needs"))
	})
	return errors.Join(err, db.Close())
}

// digest hashes all records of a ledger in order. The ledger must not be open for writing
// elsewhere.
func digest(path string) (string, error) {
	copied := path + ".read"
	data, err := os.ReadFile(path)
	if err != nil {
		return "", err
	}
	if err := os.WriteFile(copied, data, 0o600); err != nil {
		return "", err
	}
	defer os.Remove(copied)
	db, err := bbolt.Open(copied, 0o600, &bbolt.Options{ReadOnly: true})
	if err != nil {
		return "", err
	}
	defer db.Close()
	sum := sha256.New()
	err = db.View(func(tx *bbolt.Tx) error {
		return tx.ForEach(func(name []byte, bucket *bbolt.Bucket) error {
			fmt.Fprintf(sum, "%q\n", name)
			return bucket.ForEach(func(k, v []byte) error {
				fmt.Fprintf(sum, "%x %x\n", k, v)
				return nil
			})
		})
	})
	return hex.EncodeToString(sum.Sum(nil)), err
}

// memory returns the peak resident memory of the node's process in MiB (proc(5)).
func (n *node) memory() int {
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", n.current().cmd.Process.Pid))
	if err != nil {
		return 0
	}
	found := regexp.MustCompile(`VmHWM:\s+(\d+) kB`).FindSubmatch(status)
	if found == nil {
		return 0
	}
	kib, _ := strconv.Atoi(string(found[1])) // the pattern matches only digits
	return kib >> 10
}

// count records each node's resource use and stops it with SIGQUIT, which dumps its
// goroutines.
func (c *cluster) count(all map[string]*nodeState) error {
	for _, n := range c.nodes {
		f := all[n.name]
		f.memory = n.memory()
		f.descriptors[0] = n.opened
		var err error
		if f.descriptors[1], err = n.descriptors(); err != nil {
			return err
		}
		if f.goroutines, err = n.quit(); err != nil {
			return err
		}
		if err := n.readCopies(f); err != nil {
			return fmt.Errorf("read the documents of %s: %w", n.name, err)
		}
	}
	return nil
}

// keep copies the nodes' data directories to dir for debugging.
func (c *cluster) keep(dir string) error {
	var errs []error
	for _, n := range c.nodes {
		n.kill()
		errs = append(errs, copyTree(n.data(), filepath.Join(dir, n.name+".data")))
	}
	err := errors.Join(errs...)
	if errors.Is(err, fs.ErrExist) {
		return nil
	}
	return err
}
