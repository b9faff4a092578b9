//go:build linux

package main

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strconv"

	"github.com/faxmesh/faxmesh/cluster/ledger"
)

// The simulated next release is this release plus one peer protocol version and one ledger
// command. It proposes that command repeatedly while the file named by changesVariable
// exists.
const changesVariable = "FAXMESH_CHAOS_CHANGES"

// logNewCommit is the message the next release logs when its new command commits.
const logNewCommit = "next-release command committed"

// Patterns for the source locations that the next release changes.
var (
	spokenNow  = regexp.MustCompile(`var Spoken = Versions\{Min: (\d+), Max: (\d+)\}`)
	tableStart = regexp.MustCompile(`(?m)^var commandTable = .*\{\n`)
	baseline   = regexp.MustCompile(`(?m)^\tBaseline = \d+$`)
	begunLast  = []byte("\tc.life.work.Go(c.proposer.Run)\n")
)

// nextRelease returns an overlay that turns the module into the next release.
func nextRelease(module, dir string) (overlay, error) {
	files := map[string][]byte{}
	edit := func(path string, change func([]byte) ([]byte, bool)) error {
		path = filepath.Join(module, filepath.FromSlash(path))
		source, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		changed, ok := change(source)
		if !ok {
			return fmt.Errorf("cannot patch %s into a next release: pattern not found; update test/chaos/next_release.go", path)
		}
		files[path] = changed
		return nil
	}
	number := ledger.Newest + 1
	err := edit("cluster/peer/version.go", func(source []byte) ([]byte, bool) {
		m := spokenNow.FindSubmatchIndex(source)
		if m == nil {
			return nil, false
		}
		highest, _ := strconv.Atoi(string(source[m[4]:m[5]])) // the pattern matches only digits
		return bytes.Join([][]byte{source[:m[4]], strconv.AppendInt(nil, int64(highest)+1, 10), source[m[5]:]}, nil), true
	})
	if err != nil {
		return nil, err
	}
	err = edit("cluster/ledger/core_command_table.go", func(source []byte) ([]byte, bool) {
		withRow := fmt.Appendf(nil, "${0}\t%d: row[OfNextRelease](quorumOnly, otherChange, MaxCommand),\n", number)
		return tableStart.ReplaceAll(source, withRow), tableStart.Match(source)
	})
	if err != nil {
		return nil, err
	}
	// By then this release has shipped, so its commands are the baseline that every node
	// supports.
	err = edit("cluster/ledger/core_compatibility.go", func(source []byte) ([]byte, bool) {
		return baseline.ReplaceAll(source, fmt.Appendf(nil, "\tBaseline = %d", number-1)), len(baseline.FindAll(source, -1)) == 1
	})
	if err != nil {
		return nil, err
	}
	err = edit("cluster/open.go", func(source []byte) ([]byte, bool) {
		if bytes.Count(source, begunLast) != 1 {
			return nil, false
		}
		return bytes.Replace(source, begunLast, append(bytes.Clone(begunLast), "\tc.life.work.Go(c.tryNextRelease)\n"...), 1), true
	})
	if err != nil {
		return nil, err
	}
	files[filepath.Join(module, "cluster", "ledger", "core_next_release.go")] = []byte(nextLedger)
	files[filepath.Join(module, "cluster", "of_next_release.go")] = fmt.Appendf(nil, nextCluster, changesVariable, logNewCommit)
	return writeOverlay(dir, files)
}

const nextLedger = `package ledger

import "github.com/faxmesh/faxmesh/clientlib/fax"

// OfNextRelease is a change that the release before does not know.
type OfNextRelease struct {
	Activity fax.Activity ` + "`msgpack:\"a\"`" + `
}

func (c OfNextRelease) apply(d *delta) (*fax.Job, error) {
	d.record(c.Activity)
	return nil, nil
}
`

const nextCluster = `package cluster

import (
	"context"
	"os"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/pause"
)

func (c *Cluster) tryNextRelease() {
	for pause.For(c.life.ctx, 200*time.Millisecond) == nil {
		if _, err := os.Stat(os.Getenv(%q)); err != nil {
			continue
		}
		ctx, cancel := context.WithTimeout(c.life.ctx, time.Second)
		_, err := c.Propose(ctx, ledger.OfNextRelease{Activity: fax.Activity{At: fax.At(time.Now()), Who: c.id.Name, Node: c.id.Name, What: "next-release"}})
		cancel()
		if err == nil {
			c.opt.Logger.Info(%q)
		} else {
			c.opt.Logger.Debug("no change of the next release", "err", err)
		}
	}
}
`
