// Package outbox connects the delivery queue to the cluster: it selects the deliveries that this node
// makes, supplies their pages and text, and takes over those of lost nodes.
package outbox

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"log/slog"
	"path/filepath"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/modem/pdf"
	"github.com/faxmesh/faxmesh/node/agreed"
	"github.com/faxmesh/faxmesh/node/delivery"
	"github.com/faxmesh/faxmesh/node/desk/access"
	"github.com/faxmesh/faxmesh/node/faxfile"
	"github.com/faxmesh/faxmesh/node/header"
	"github.com/faxmesh/faxmesh/node/internal/alarm"
	"github.com/faxmesh/faxmesh/node/internal/chore"
	"github.com/faxmesh/faxmesh/node/internal/disclosure"
	"github.com/faxmesh/faxmesh/node/internal/faxstore"
	"github.com/faxmesh/faxmesh/node/internal/nodesettings"
	"github.com/faxmesh/faxmesh/node/internal/reading"
	"github.com/faxmesh/faxmesh/node/internal/rpc"
)

const (
	deliveryWindow   = 200             // pending deliveries read per destination
	handoverInterval = 2 * time.Second // between checks for deliveries that must change their node
	catchUpTimeout   = 5 * time.Second
	spoolerInterval  = time.Minute // between checks for faxes that CUPS has not printed
)

// Config configures Open. All fields but Folders and Printing are required.
type Config struct {
	Cluster *cluster.Cluster
	Faxes   faxstore.Store
	Reading *reading.Service
	// TextWaits returns how long after its arrival a fax may wait for its text.
	TextWaits  func() (folder, mail time.Duration)
	Zone       func() *time.Location // of this node
	Mail       delivery.Kind
	Folders    []delivery.Folder
	Printing   delivery.Program
	Secrets    *nodesettings.Store
	Dir        string // the node's data directory
	Conditions *alarm.Conditions
	Log        *slog.Logger
}

// Outbox runs the deliveries of one node. It implements delivery.Cluster and delivery.Faxes.
type Outbox struct {
	Config
	runner   *delivery.Runner
	spooler  delivery.Spooler
	lastUp   map[string]time.Time // when each node was last known to be up
	caughtUp bool                 // this node has seen all that was committed before it started, reconnected or became the leader
	leads    bool
}

// Open starts delivering. The caller must run the Chores.
func Open(cfg Config) (_ *Outbox, err error) {
	c := cfg.Cluster
	o := &Outbox{Config: cfg, spooler: delivery.Spooler{Node: c.Name()}, lastUp: map[string]time.Time{}}
	recorder := access.NewRecorder(c.Name(), c).Identifying(c.Ledger().Identify)
	o.serveZone()
	kinds := map[string]delivery.Kind{
		fax.KindMail:   o.afterReading(cfg.Mail),
		fax.KindFolder: delivery.Folders(cfg.Folders),
		fax.KindFiling: delivery.FilingsAcrossZones(c.Ledger(), c.Name(), cfg.Folders, cfg.Mail, o.siteTime),
	}
	o.runner, err = delivery.Open(delivery.Config{
		Node:     c.Name(),
		Cluster:  o,
		Network:  deliveryNetwork{c},
		Faxes:    o,
		Job:      c.Ledger().Job,
		Filings:  c.Ledger().Filings,
		Text:     o.awaitText,
		Kinds:    kinds,
		Dir:      filepath.Join(cfg.Dir, "printed"),
		Scratch:  cfg.Faxes.Scratch,
		Program:  cfg.Printing,
		Unseal:   cfg.Secrets.Unseal,
		Disclose: func(d ledger.Delivery) error { return discloseDelivery(recorder, d) },
		Current:  func(d ledger.Delivery) bool { return (c.IsLeader() || c.IsIsland()) && c.Ledger().IsCurrent(d) },
		Log:      cfg.Log,
	})
	return o, err
}

// Close stops delivering.
func (o *Outbox) Close() { o.runner.Close() }

// Chores returns the housekeeping of the queue.
func (o *Outbox) Chores() []chore.Chore {
	return []chore.Chore{
		{Name: "watch-printing", Every: spoolerInterval, Step: o.checkSpooler},
		{Name: "move-deliveries", Every: handoverInterval, Step: o.handOverDeliveries},
	}
}

// checkSpooler raises an alarm while CUPS holds faxes from this node for too long.
func (o *Outbox) checkSpooler(ctx context.Context) error {
	l := o.Cluster.Ledger()
	settings, errSettings := l.Settings()
	prints, err := l.FindDeliveries(fax.DeliveryFilter{State: fax.DeliveryDone, Kind: fax.KindPrinter}, fax.MaxDeliveriesListed)
	if err = cmp.Or(errSettings, err); err == nil { // otherwise the alarm stays as it is
		o.Conditions.Raise(fax.AlarmDelivery, "CUPS", o.spooler.Check(ctx, prints, time.Now(), agreed.AlarmDeliveryAge.In(settings)))
	}
	return err
}

// handOverDeliveries migrates the delivery queues of earlier releases, then lets the runner reassign
// the deliveries of nodes that are down.
func (o *Outbox) handOverDeliveries(ctx context.Context) error {
	c := o.Cluster
	if !o.Cluster.HasQuorum() {
		clear(o.lastUp) // without a quorum, this node cannot tell which side is lost
		return nil
	}
	needed, err := c.Ledger().NeedsMerge()
	if needed && c.IsLeader() {
		_, err = c.Propose(ctx, ledger.MergeQueues{})
	}
	if err != nil {
		return err
	}
	peers, now := map[string]delivery.Peer{}, time.Now()
	for _, m := range c.Members() {
		if m.Alive || o.lastUp[m.Name].IsZero() {
			o.lastUp[m.Name] = now
		}
		peers[m.Name] = delivery.Peer{Site: fax.Fold(m.Site), Down: now.Sub(o.lastUp[m.Name])}
	}
	if len(peers) == 0 { // the members could not be read
		return nil
	}
	return o.runner.Handover(ctx, c.Ledger(), peers)
}

// deliveryNetwork implements delivery.Network.
type deliveryNetwork struct{ *cluster.Cluster }

func (d deliveryNetwork) Others(sameSite bool) (names []string) {
	if !d.HasQuorum() {
		return nil
	}
	for _, m := range d.Members() {
		if m.Alive && m.Name != d.Name() && (!sameSite || fax.Fold(m.Site) == fax.Fold(d.Site())) {
			names = append(names, m.Name)
		}
	}
	return names
}

func (d deliveryNetwork) Events(ctx context.Context) ([]ledger.Delivery, error) {
	if err := d.Fresh(ctx); err != nil {
		return nil, err
	}
	return d.Ledger().Deliveries("", deliveryWindow)
}

// Deliveries returns this node's pending deliveries. The leader also delivers the cluster's
// events to destinations such as webhooks. A node without quorum does so for the events that
// occurred there.
func (o *Outbox) Deliveries(ctx context.Context) ([]ledger.Delivery, error) {
	name, here := o.Cluster.Name(), o.Cluster.Ledger()
	if o.Cluster.IsIsland() {
		o.caughtUp = false
		own, err := here.Deliveries(name, 0)
		if err != nil {
			return nil, err
		}
		events, err := here.IslandEvents(deliveryWindow)
		return append(own, events...), err
	}
	window, leads := 0, o.Cluster.IsLeader()
	if leads {
		window = deliveryWindow
	}
	o.caughtUp, o.leads = o.caughtUp && (o.leads || !leads), leads
	found, err := here.Deliveries(name, window)
	if err != nil || o.caughtUp || len(found) == 0 {
		return found, err
	}
	// Another node may have made these deliveries while this one was away.
	ctx, cancel := context.WithTimeout(ctx, catchUpTimeout)
	defer cancel()
	if err := o.Cluster.Fresh(ctx); err != nil {
		return nil, err
	}
	o.caughtUp = true
	return here.Deliveries(name, window)
}

func (o *Outbox) Propose(ctx context.Context, c ledger.Command) (ledger.Result, error) {
	return o.Cluster.Propose(ctx, c)
}

func (o *Outbox) Watch() (<-chan struct{}, func()) { return o.Cluster.StateChanged() }

func (o *Outbox) Received(id string) (fax.ReceivedFax, error) { return o.Cluster.Ledger().Received(id) }

// open returns a received fax and its pages, with the header line if it has one.
func (o *Outbox) open(ctx context.Context, id string) (f fax.ReceivedFax, pages *faxfile.File, err error) {
	f, err = o.Received(id)
	if err == nil {
		pages, err = o.Faxes.OpenReceived(ctx, &f)
	}
	return f, pages, err
}

func (o *Outbox) WritePDF(ctx context.Context, one ledger.Print, w io.Writer) error {
	f, d, err := o.open(ctx, one.Fax)
	if err != nil {
		return err
	}
	defer d.Close()
	var reading *fax.Reading
	if f.Reading != nil { // a delivery does not wait for text that is out of reach
		reading, _ = o.Faxes.LoadReading(ctx, *f.Reading)
	}
	out := faxfile.NewPDF(w, pdf.Info{Title: "Fax " + f.ID, Subject: one.Department, Created: f.At.Time(), Notice: f.Warning()}, reading)
	for i := range d.Len() {
		if err := out.WriteRotated(d.TIFF, i, f.Rotation.Of(i+1)); err != nil {
			return fmt.Errorf("cannot write PDF page %d: %w", i+1, err)
		}
	}
	return out.Close()
}

func (o *Outbox) WriteTIFF(ctx context.Context, id string, w io.Writer) error {
	f, d, err := o.open(ctx, id)
	if err != nil {
		return err
	}
	defer d.Close()
	if warning := f.Warning(); warning != "" {
		return faxfile.Write(w, faxstore.WithNotice(d, warning, header.NoticeBelow))
	}
	_, err = io.Copy(w, d.Reader())
	return err
}

// discloseDelivery records that d hands out content of its fax.
func discloseDelivery(r *disclosure.Recorder, d ledger.Delivery) error {
	who, id := r.Node, d.Key()
	switch account := d.Event.Event.Account; {
	case d.Kind == fax.KindWebhook:
		id = "" // all events of a fax are one entry
	case d.Kind == fax.KindMail && account != "" && d.Event.Repeats == 0: // otherwise it may have been redirected
		who = account
	}
	return r.Record(fax.Account{Name: who}, disclosure.Delivered(d.Kind, d.To(), id), d.Fax())
}

// afterReading makes the mails that carry a received fax wait for its text.
func (o *Outbox) afterReading(mail delivery.Kind) delivery.Kind {
	deliver := mail.Deliver
	mail.Deliver = func(ctx context.Context, a delivery.Attempt) (string, error) {
		if kind := a.Event.Event.Kind; (kind == fax.EventReceived || kind == fax.EventAssigned) && !a.Target().Link {
			_, limit := o.TextWaits()
			_, _, _ = o.Reading.Await(ctx, a.Fax(), limit) // the mail goes without the text, too
		}
		return deliver(ctx, a)
	}
	return mail
}

// awaitText returns the text of a received fax for a folder.
func (o *Outbox) awaitText(ctx context.Context, id string) fax.FaxText {
	limit, _ := o.TextWaits()
	return o.Reading.AwaitText(ctx, id, limit)
}

// methodFolders returns the names of a node's delivery folders.
const methodFolders rpc.Method[rpc.None, []string] = "folders"

// ShareFolderNames makes the names of this node's delivery folders available to the other nodes. It
// returns a function that collects the names from all nodes that respond, by node.
func ShareFolderNames(c *cluster.Cluster, folders []delivery.Folder) func(context.Context) map[string][]string {
	var own []string
	for _, f := range folders {
		own = append(own, f.Name)
	}
	rpc.Provide(c, methodFolders, func() []string { return own })
	return func(ctx context.Context) map[string][]string {
		// A rule may name any folder of a missing node. A wrong name raises an alarm at the first delivery.
		byNode, _ := methodFolders.All(ctx, c, c.OtherLiveNodes(), rpc.None{}, rpc.SurveyTimeout)
		byNode[c.Name()] = own
		return byNode
	}
}
