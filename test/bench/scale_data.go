package main

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"log/slog"
	"path/filepath"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster"
	"github.com/faxmesh/faxmesh/cluster/consensus"
	"github.com/faxmesh/faxmesh/cluster/datadir"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

const (
	// faxesPerDocument is the number of faxes that share a document. With one each, three million
	// faxes would need 105 GB per copy.
	faxesPerDocument = 1000
	faxesPerBatch    = 1000 // in one transaction
)

// storeDocuments stores n different copies of a page at the stopped node in dir.
func storeDocuments(ctx context.Context, dir, ip string, page []byte, n int) (documents []fax.Document, err error) {
	c, err := cluster.Open(ctx, cluster.Options{Dir: dir, PeerListen: ip + ":7487", ClientAddr: ip + ":7488"})
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, c.Close()) }()
	for i := range n {
		doc, _, err := c.Blobs().Put(ctx, bytes.NewReader(binary.LittleEndian.AppendUint32(slices.Clip(page), uint32(i))))
		if err != nil {
			return nil, err
		}
		doc.Pages = 2 // as in recordOf
		documents = append(documents, doc)
	}
	return documents, nil
}

// applyFaxes adds the originals of faxesPerDocument faxes for each document to the stopped node
// in dir. It applies ordinary commands without Raft, and then checkpoints the log as a restore does.
func applyFaxes(dir, node string, documents []fax.Document) (err error) {
	dir, log := filepath.Join(dir, datadir.Own), slog.New(slog.DiscardHandler)
	l, err := ledger.Open(filepath.Join(dir, datadir.Ledger), log)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, l.Close()) }()
	index, _ := l.Applied()
	const perDocument = faxesPerDocument / clones
	for first, end := 0, len(documents)*perDocument; first < end; first += faxesPerBatch {
		var batch []ledger.Entry
		for i := first; i < min(first+faxesPerBatch, end); i++ {
			for _, c := range recordWith(recordIndex(i), documents[i/perDocument]) {
				data, err := ledger.Encode(c)
				if err != nil {
					return err
				}
				index++
				batch = append(batch, ledger.Entry{Index: index, Data: data})
			}
		}
		results, err := l.ApplyBatch(batch)
		if err != nil {
			return err
		}
		for _, r := range results {
			if r.Err != nil {
				return r.Err
			}
		}
	}
	return consensus.Recover(consensus.Config{Name: node, Dir: filepath.Join(dir, datadir.Log), Machine: consensus.OverLedger(l), Logger: log})
}

// recordWith is recordOf for a fax that has the given document.
func recordWith(i int, doc fax.Document) []ledger.Command {
	commands := recordOf(i)
	switch c := commands[0].(type) {
	case ledger.Receive:
		c.Fax.Fax = doc
		commands[0] = c
	case ledger.Submit:
		c.Job.Source, c.Job.Fax = doc, doc
		commands[0] = c
	}
	return commands
}

// recordIndex returns the argument of recordOf for original i. It ends in 0, and keeps the share of
// sent faxes.
func recordIndex(i int) int { return clones * (2*i + min(i%jobEvery, 1)) }
