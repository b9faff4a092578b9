package create

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/disk"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/backup"
	"github.com/faxmesh/faxmesh/cluster/blob"
	"github.com/faxmesh/faxmesh/cluster/consensus"
	"github.com/faxmesh/faxmesh/cluster/datadir"
	"github.com/faxmesh/faxmesh/cluster/durable"
	"github.com/faxmesh/faxmesh/cluster/internal/history"
	"github.com/faxmesh/faxmesh/cluster/join"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/peer"
	"github.com/faxmesh/faxmesh/cluster/roaming"
)

// restoreTimeout limits each command of a restore.
const restoreTimeout = time.Minute

// Restored reports the result of Restore.
type Restored struct {
	Contents    backup.Contents
	Documents   int            // documents stored
	Missing     int            // referenced documents that are neither in the backup nor archived
	Jobs        ledger.Tally   // jobs after the restore
	Rules       []fax.DialRule // rules removed because they name former nodes
	Fingerprint string         // fingerprint of the cluster's CA
	Tokens      []string       // API tokens and printer addresses that still work
}

// RestoreOptions holds the administrator's choices for a restore.
type RestoreOptions struct {
	Resume       bool // let unfinished jobs be sent, instead of putting them on hold
	Trial        bool // leave the cluster inactive
	RevokeTokens bool // revoke all API tokens and personal printer addresses
}

// Restore is like RestoreWith, with only the option Resume.
func Restore(ctx context.Context, src io.Reader, node datadir.Node, resume bool) (Restored, error) {
	return RestoreWith(ctx, src, node, RestoreOptions{Resume: resume})
}

// RestoreWith creates a one-node cluster from a decrypted backup, which the caller should first
// verify with backup.Check. The CA, accounts, faxes and records come from the backup; the
// node's key and the cluster's shared secrets are new. The cluster directory appears
// atomically, and an error leaves nothing behind.
func RestoreWith(ctx context.Context, src io.Reader, node datadir.Node, o RestoreOptions) (r Restored, err error) {
	if err := datadir.CheckUnowned(node.Dir); err != nil {
		return r, err
	}
	staging := filepath.Join(node.Dir, datadir.New)
	if err := disk.RemoveAll(staging); err != nil {
		return r, fmt.Errorf("cannot remove the files of a partly created cluster: %w", err)
	}
	defer func() {
		if err != nil {
			err = errors.Join(err, disk.RemoveAll(staging))
		}
	}()
	if err := durable.MkdirAll(filepath.Join(staging, datadir.Identity), 0o700); err != nil {
		return r, err
	}
	if err := restoreInto(ctx, src, staging, node, o, &r); err != nil {
		return r, err
	}
	if err := backup.StartSeries(staging, time.Now()); err != nil {
		return r, err
	}
	return r, durable.Rename(staging, node.Own())
}

// restorer is a backup.Taker that stores the parts of a backup.
type restorer struct {
	ctx    context.Context
	state  *ledger.Ledger
	store  *blob.Store
	stored int
	pages  backup.Pages
}

func (r *restorer) Roaming() *backup.Pages { return &r.pages }

func (r *restorer) Ledger(in io.Reader) error { return r.state.Restore(in) }

// Document stores a document from the backup if the ledger references it. It skips
// documents newer than the ledger snapshot.
func (r *restorer) Document(in io.Reader, hash string, size int64) error {
	if err := r.ctx.Err(); err != nil {
		return err
	}
	named, err := r.state.NamesDocument(hash)
	if err != nil || !named {
		return err
	}
	r.stored++
	return r.store.PutAs(in, hash, size)
}

func restoreInto(ctx context.Context, from io.Reader, dir string, node datadir.Node, o RestoreOptions, r *Restored) (err error) {
	l, err := ledger.Open(filepath.Join(dir, datadir.Ledger), node.Logger)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, l.Close()) }()
	documents := filepath.Join(dir, datadir.Documents)
	key, err := blob.LoadKey(filepath.Join(dir, datadir.DocumentsKey), documents, !node.Plain)
	if err != nil {
		return err
	}
	store, err := blob.Open(blob.Config{Dir: documents, Key: key, Seal: !node.Plain, Logger: node.Logger})
	if err != nil {
		return err
	}
	books, err := roaming.Open(filepath.Join(dir, datadir.Roaming), node.Name)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, books.Close()) }()
	to := &restorer{ctx: ctx, state: l, store: store, pages: backup.Pages{Store: books}}
	if r.Contents, err = backup.Read(from, to); err != nil {
		return err
	}
	r.Documents = to.stored
	version, errSettings := l.SettingsVersion()
	webhooks, errWebhooks := l.Destinations()
	objects, errObjects := l.ObjectStore()
	if err := errors.Join(errSettings, errWebhooks, errObjects); err != nil {
		return err
	}
	if version == 0 && objects.Folder == "" && !slices.ContainsFunc(webhooks, func(t fax.Destination) bool { return t.HeaderName != "" }) {
		// Nothing is encrypted yet, so the restored cluster gets a key of its own.
		r.Contents.Root.SettingsKey = nil
	}
	id, err := peer.Refound(r.Contents.Root, node.Name)
	if err != nil {
		return err
	}
	authority := id.Authority()
	r.Fingerprint = fmt.Sprintf("%x", authority)
	if err := id.Save(filepath.Join(dir, datadir.Identity)); err != nil {
		return err
	}
	var absent []string
	for hash, err := range l.DocumentHashes("") {
		if err != nil {
			return err
		}
		if !store.Has(hash) && !l.Archived(hash) {
			absent = append(absent, hash)
		}
	}
	if _, absent, err = l.SplitSpare(ctx, absent); err != nil {
		return err
	}
	r.Missing = len(absent)
	if err := rebuild(ctx, l, id, dir, node, o, r); err != nil {
		return fmt.Errorf("cannot initialize the restored cluster: %w", err)
	}
	r.Jobs, err = l.Tally()
	return err
}

// rebuild makes this node the only member of the restored cluster. It puts unfinished jobs
// on hold or, if o.Resume is set, lets them be sent.
func rebuild(ctx context.Context, l *ledger.Ledger, id *peer.Identity, dir string, node datadir.Node, o RestoreOptions, r *Restored) (err error) {
	rules, err := l.DialRules()
	if err != nil {
		return err
	}
	for _, rule := range rules {
		if rule.Node != id.Name {
			r.Rules = append(r.Rules, rule)
		}
	}
	cfg := consensus.Config{Name: id.Name, Dir: filepath.Join(dir, datadir.Log), Machine: consensus.OverLedger(l), Stream: consensus.Nobody(), Logger: node.Logger}
	if err := consensus.Recover(cfg); err != nil {
		return err
	}
	n, err := consensus.Open(cfg)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, n.Close()) }()
	sites, err := l.Sites()
	if err != nil {
		return err
	}
	original, _ := l.Node(r.Contents.Manifest.Node) // the restored settings file is that node's
	node.Site = sites.Place(node.Site, original.Site)
	now := fax.At(time.Now())
	c := ledger.Rebuild{Made: r.Contents.Manifest.Made, Resume: o.Resume, At: now, Node: memberRecord(node, id, now)}
	queue := queueOf(n, l, id)
	jobs, err := queue.Pending(func(fax.Job) bool { return !o.Resume })
	for left := true; left && err == nil; {
		step, cancel := context.WithTimeout(ctx, restoreTimeout)
		err = applySingle(step, n, c)
		cancel()
		if err == nil {
			left, err = l.Unsettled(c)
		}
	}
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, holdTimeout)
	defer cancel()
	if o.RevokeTokens {
		err = applySingle(ctx, n, ledger.RevokeTokens{Node: id.Name, At: now})
	} else {
		r.Tokens, err = reportTokens(ctx, queue, now)
	}
	authority := id.Authority()
	state := ledger.Activation{Unchecked: !o.Trial, Since: now, Authority: authority[:], Proof: join.SuccessorProof(r.Contents.Root)}
	if o.Trial {
		state.Inactive = history.Trial.With().String()
	}
	err = errors.Join(err, applySingle(ctx, n, ledger.SetActivation{To: state, By: id.Name, Node: id.Name}))
	doubt := history.Doubt{Cause: "the cluster was restored from a backup", Since: c.Made, Until: now, Scope: history.All}
	return errors.Join(err, applySingle(ctx, n, ledger.SkipEventNumbers{At: now}), queue.Declare(ctx, doubt, jobs))
}

var tokensKept = fax.DeclareMessage("tokens-kept",
	"the restore kept tokens that may have been revoked since the backup; revoke those again, and acknowledge this alarm: %s")

// reportTokens raises an alarm that lists the tokens of the backup, if it has any, and returns them.
func reportTokens(ctx context.Context, q history.Queue, now fax.Millis) ([]string, error) {
	tokens, err := q.Ledger.RevocableTokens(now)
	if err != nil || len(tokens) == 0 {
		return nil, err
	}
	// The backup may hold the alarm of an earlier restore, and a new text alone notifies nobody.
	end := ledger.SetAlarm{Source: ledger.KeptTokensAlarm, ID: strings.ToLower(rand.Text()), Node: q.Node, At: now}
	start := end
	_, start.Text = ledger.StoredAlarm(start.Source, tokensKept.With(strings.Join(tokens, ", ")).String())
	return tokens, errors.Join(q.Commit(ctx, end), q.Commit(ctx, start))
}
