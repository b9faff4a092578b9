// Package access provides the services shared by all parts of the desk: authorizing each
// request, proposing ledger commands and writing to the activity record.
package access

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/policy"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/desk/budget"
	"github.com/faxmesh/faxmesh/node/internal/disclosure"
	"github.com/faxmesh/faxmesh/node/internal/segments"
)

// Timeouts.
const (
	ProposeTimeout = 15 * time.Second // for a command to commit
	Staleness      = time.Second      // how long to wait for the local ledger to catch up with an event that a client has seen
)

// Rate limits on log lines that an outage causes with every request, and on activity
// entries that any user can cause.
const (
	StaleBurst   = 5 // log lines for requests served without quorum
	StaleEvery   = 10 * time.Second
	RefusedBurst = 200 // activity entries for refused requests
	RefusedEvery = time.Second
)

// Cluster submits ledger commands and reports node status.
type Cluster interface {
	Propose(ctx context.Context, c ledger.Command) (ledger.Result, error)
	// Keep queues a command that records a fact. The command is on this node's disk when
	// Keep returns, and reaches the ledger later, exactly once.
	Keep(c ledger.Command) error
	// Fresh waits until the local ledger has every command committed before the call. After
	// an error, as without quorum, the ledger may be stale.
	Fresh(ctx context.Context) error
	Status() ([]fax.NodeStatus, error)
}

// Office holds the dependencies shared by all parts of a node's desk.
type Office struct {
	Node        string
	ClusterID   string
	Certificate func() tls.Certificate // the node's current certificate and its CA; signs exports
	Ledger      *ledger.Ledger
	Record      *segments.Reader // the activity record, including its archived entries
	Cluster     Cluster
	Numbers     Numbers
	Alone       func() bool                 // reports whether this node has no quorum
	Waits       func([]fax.Job)             // fills in fax.Job.Waits and CutOff
	LineNumbers func() []string             // canonical numbers of the live lines; may be nil
	HasOwner    func(canonical string) bool // reports whether a number is a person's or department's; may be nil
	MakesFax    func(address string) bool   // reports whether this node faxes the mail to an address; may be nil
	Log         *slog.Logger

	// Origin, Began and MachineLocks are set in the copy that serves one session; see Policy.
	Origin       string       // the node at which the user logged in
	Began        fax.Millis   // when that was
	MachineLocks policy.Rules // profile settings that are locked on the client's machine

	// Exclusive is set in the copy that serves a gateway whose submissions, and their retries,
	// reach no other node. An island then accepts them without checking their idempotency keys.
	Exclusive bool

	stale, refused *budget.Budget
	disclosures    *disclosure.Recorder
}

// New returns a copy of o with unset fields given the defaults of a standalone node.
func New(o Office) *Office {
	if o.Numbers == nil {
		o.Numbers = asTyped{}
	}
	if o.Record == nil {
		o.Record = &segments.Reader{Ledger: o.Ledger}
	}
	if o.Alone == nil {
		o.Alone = func() bool { return false }
	}
	if o.Waits == nil {
		o.Waits = func([]fax.Job) {}
	}
	explain := o.Waits
	o.Waits = func(jobs []fax.Job) {
		explain(jobs)
		if o.Alone() {
			markCutOff(o.Node, jobs)
		}
	}
	o.stale, o.refused = budget.New(StaleBurst, StaleEvery), budget.New(RefusedBurst, RefusedEvery)
	o.disclosures = NewRecorder(o.Node, o.Cluster).Identifying(o.Ledger.Identify)
	return &o
}

// OriginName returns Origin in a form that no later node of that name matches; see ledger.Ledger.OriginName.
func (o *Office) OriginName() string { return o.Ledger.OriginName(o.Origin, o.Began) }

// Now returns the current time on this node's clock.
func Now() fax.Millis { return fax.At(time.Now()) }

// Propose commits a ledger command. Only the cluster can tell that a quorum is lost, so its
// *fax.Error is returned unchanged. Any other error is internal, unless a retry may succeed.
func (o *Office) Propose(ctx context.Context, c ledger.Command) (ledger.Result, error) {
	timeout := ProposeTimeout
	if ledger.SendsFax(c) {
		timeout = ledger.FaxTimeout
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	r, err := o.Cluster.Propose(ctx, c)
	_, classified := errors.AsType[*fax.Error](err)
	switch {
	case classified:
		return r, err
	case err != nil && ctx.Err() != nil:
		return r, fmt.Errorf("%w (%w)", fax.Errorf(fax.Unavailable, "node %s has not confirmed the change in time; check whether the change was made before you retry", o.Node), err)
	case err != nil && o.Alone(): // an island stores changes on its own disk only
		return r, fmt.Errorf("%w (%w)", fax.Errorf(fax.Unavailable, "node %s cannot store the change; retry later or use another node", o.Node), err)
	case err != nil:
		return r, fmt.Errorf("cannot commit a change: %w", err)
	case r.Err != nil:
		return r, r.Err
	}
	return r, nil
}

// ProposeNewest proposes the command c if all nodes support it. Otherwise it proposes
// fallback, the equivalent for the previous release.
func (o *Office) ProposeNewest(ctx context.Context, c, fallback ledger.Command) (ledger.Result, error) {
	if !o.Ledger.SupportsCommand(c) {
		c = fallback
	}
	return o.Propose(ctx, c)
}

// Note adds an entry such as a login or a refusal to the activity record without waiting for a quorum.
// An entry with a DetailCode needs no Detail.
func (o *Office) Note(a fax.Activity) {
	if a.DetailCode != nil {
		a.Detail = a.DetailCode.String()
	}
	if err := o.Cluster.Keep(ledger.Note{Activity: o.Ledger.Identify(a)}); err != nil {
		o.Log.Error("cannot add an entry to the activity record", "what", a.What, "account", a.Who, "fax", a.Object, "detail", a.Detail, "err", err)
	}
}

// NotAllowed adds to the activity record that an account was refused an administrative action
// or access to a fax.
func (o *Office) NotAllowed(a fax.Account, faxID, reason string) {
	if why, ok := o.refused.Refusal(reason); ok {
		o.Note(fax.Activity{At: Now(), Who: a.By(), Node: o.Node, What: "refused", Object: faxID, Detail: why})
	}
}

// KnownAlone is appended to the login method when the node had no quorum.
const KnownAlone = ", checked locally without quorum"

// Freshen brings the local ledger up to date, so that a password or right just revoked at another
// node is not accepted here. Without a quorum it succeeds anyway. It returns loginMethod for the
// audit log, with KnownAlone ("checked locally") appended if there was no quorum.
func (o *Office) Freshen(ctx context.Context, loginMethod string) (string, error) {
	err := o.Cluster.Fresh(ctx)
	switch {
	case err == nil:
		return loginMethod, nil
	case ctx.Err() != nil:
		return loginMethod, ctx.Err()
	}
	o.stale.Warn(o.Log, "cannot update the ledger; using this node's copy of the accounts and rights, which may be out of date", "by", loginMethod, "err", err)
	return loginMethod + KnownAlone, nil
}

// Await waits until done returns true or the timeout passes. The timeout lets a node
// without quorum respond from its local state.
func (o *Office) Await(ctx context.Context, timeout time.Duration, done func() bool) {
	if done() {
		return // the common case
	}
	changes, stop := o.Ledger.Watch()
	defer stop()
	timer := time.NewTimer(timeout)
	defer timer.Stop()
	for !done() {
		select {
		case <-changes:
		case <-timer.C:
			return
		case <-ctx.Done():
			return
		}
	}
}

// Found returns the result of lookup. On NotFound it updates the local ledger and retries,
// because the object may just have been created at another node. A node without quorum waits
// up to Staleness for the object to appear.
func Found[T any](ctx context.Context, o *Office, lookup func() (T, error)) (T, error) {
	v, _, err := Lookup(ctx, o, lookup)
	return v, err
}

// Lookup is like Found. It also reports whether a NotFound error may be due to a ledger that could
// not be updated.
func Lookup[T any](ctx context.Context, o *Office, lookup func() (T, error)) (v T, stale bool, err error) {
	found := func() bool {
		v, err = lookup()
		return fax.KindOf(err) != fax.NotFound
	}
	if found() {
		return v, false, err
	}
	ctx, cancel := context.WithTimeout(ctx, Staleness)
	defer cancel()
	if o.Cluster.Fresh(ctx) == nil {
		found()
	} else {
		o.Await(ctx, Staleness, found)
		stale = fax.KindOf(err) == fax.NotFound
	}
	return v, stale, err
}

// CheckMailReceivers returns an error if mail to one of the addresses would come back to be faxed.
func (o *Office) CheckMailReceivers(addresses ...string) error {
	for _, address := range addresses {
		if o.MakesFax != nil && o.MakesFax(address) {
			return fax.Errorf(fax.Invalid, "%s is a mail-to-fax address and cannot receive mail; use the address of a person", address)
		}
	}
	return nil
}
