package node

import (
	"cmp"
	"context"
	"fmt"
	"io"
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
	"github.com/faxmesh/faxmesh/node/internal/disclosure"
	"github.com/faxmesh/faxmesh/node/internal/task"
)

const (
	deliveryWindow   = 200             // pending deliveries read per destination
	handoverInterval = 2 * time.Second // between checks for deliveries that must change their node
	catchUpTimeout   = 5 * time.Second
	spoolerInterval  = time.Minute // between checks for faxes that CUPS has not printed
)

func (n *Node) openDelivery(cfg Config, p *parts) error {
	if n.inactive != "" {
		return nil
	}
	box, recorder := &outbox{parts: p}, access.NewRecorder(n.Name(), n.cluster)
	kinds := map[string]delivery.Kind{fax.KindMail: p.afterReading(n.openMailOut()), fax.KindFolder: delivery.Folders(cfg.OutFolders)}
	runner, err := delivery.Open(delivery.Config{
		Node: n.cluster.Name(), Cluster: box, Network: deliveryNetwork{n.cluster, n}, Faxes: box, Job: n.cluster.Ledger().Job, Text: func(ctx context.Context, id string) fax.FaxText {
			return n.reading.AwaitText(ctx, id, n.config().Reading.FolderWait)
		}, Kinds: kinds,
		Dir: filepath.Join(cfg.Cluster.Dir, "printed"), Scratch: p.scratch, Program: cfg.Printing, Unseal: n.settings.Unseal, Log: n.log,
		Disclose: func(d ledger.Delivery) error { return discloseDelivery(recorder, d) },
	})
	if err != nil {
		return err
	}
	n.closers = append(n.closers, closeFunc(runner.Close))
	spooler, lastUp := &delivery.Spooler{Node: n.Name()}, map[string]time.Time{}
	n.repeat(
		task.Task{Name: "watch-printing", Every: spoolerInterval, Step: func(ctx context.Context) error { return n.checkSpooler(ctx, spooler) }},
		task.Task{Name: "move-deliveries", Every: handoverInterval, Step: func(ctx context.Context) error { return n.handOverDeliveries(ctx, runner, lastUp) }})
	return nil
}

// checkSpooler raises an alarm while CUPS holds faxes from this node for too long.
func (n *Node) checkSpooler(ctx context.Context, spooler *delivery.Spooler) error {
	l := n.cluster.Ledger()
	settings, errSettings := l.Settings()
	prints, err := l.FindDeliveries(fax.DeliveryFilter{State: fax.DeliveryDone, Kind: fax.KindPrinter}, fax.MaxDeliveriesListed)
	if err = cmp.Or(errSettings, err); err == nil { // otherwise the alarm stays as it is
		n.conditions.Raise(fax.AlarmDelivery, "CUPS", spooler.Check(ctx, prints, time.Now(), agreed.AlarmDeliveryAge.In(settings)))
	}
	return err
}

// handOverDeliveries migrates the delivery queues of earlier releases, then lets runner reassign
// the deliveries of nodes that are down. It updates lastUp, the time at which each node was last
// known to be up.
func (n *Node) handOverDeliveries(ctx context.Context, runner *delivery.Runner, lastUp map[string]time.Time) error {
	c := n.cluster
	if !n.cluster.HasQuorum() {
		clear(lastUp) // without a quorum, this node cannot tell which side is lost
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
		if m.Alive || lastUp[m.Name].IsZero() {
			lastUp[m.Name] = now
		}
		peers[m.Name] = delivery.Peer{Site: fax.Fold(m.Site), Down: now.Sub(lastUp[m.Name])}
	}
	if len(peers) == 0 { // the members could not be read
		return nil
	}
	return runner.Handover(ctx, c.Ledger(), peers)
}

// deliveryNetwork implements delivery.Network.
type deliveryNetwork struct {
	*cluster.Cluster
	node *Node
}

func (d deliveryNetwork) Others(sameSite bool) (names []string) {
	if !d.node.cluster.HasQuorum() {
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

// outbox implements delivery.Cluster and delivery.Faxes.
type outbox struct {
	*parts
	caughtUp bool // this node has seen all that was committed before it started, reconnected or became the leader
	leads    bool
}

// Deliveries returns this node's pending deliveries. The leader also delivers the cluster's
// events to destinations such as webhooks. A node without quorum does so for the events that
// occurred there.
func (o *outbox) Deliveries(ctx context.Context) ([]ledger.Delivery, error) {
	name, here := o.cluster.Name(), o.cluster.Ledger()
	if o.cluster.IsIsland() {
		o.caughtUp = false
		own, err := here.Deliveries(name, 0)
		if err != nil {
			return nil, err
		}
		events, err := here.IslandEvents(deliveryWindow)
		return append(own, events...), err
	}
	window, leads := 0, o.cluster.IsLeader()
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
	if err := o.cluster.Fresh(ctx); err != nil {
		return nil, err
	}
	o.caughtUp = true
	return here.Deliveries(name, window)
}

func (o *outbox) Watch() (<-chan struct{}, func()) { return o.cluster.StateChanged() }

func (o *outbox) Received(id string) (fax.ReceivedFax, error) { return o.cluster.Ledger().Received(id) }

// open returns a received fax and its pages, with the header line if it has one.
func (o *outbox) open(ctx context.Context, id string) (f fax.ReceivedFax, pages *faxfile.File, err error) {
	f, err = o.Received(id)
	if err == nil {
		pages, err = o.faxes.OpenReceived(ctx, &f)
	}
	return f, pages, err
}

func (o *outbox) WritePDF(ctx context.Context, one ledger.Print, w io.Writer) error {
	f, d, err := o.open(ctx, one.Fax)
	if err != nil {
		return err
	}
	defer d.Close()
	var reading *fax.Reading
	if f.Reading != nil { // a delivery does not wait for text that is out of reach
		reading, _ = o.faxes.LoadReading(ctx, *f.Reading)
	}
	out := faxfile.NewPDF(w, pdf.Info{Title: "Fax " + f.ID, Subject: one.Department, Created: f.At.Time(), Notice: f.Warning()}, reading)
	for i := range d.Len() {
		if err := out.WriteRotated(d.TIFF, i, f.Rotation.Of(i+1)); err != nil {
			return fmt.Errorf("cannot write PDF page %d: %w", i+1, err)
		}
	}
	return out.Close()
}

func (o *outbox) WriteTIFF(ctx context.Context, id string, w io.Writer) error {
	_, d, err := o.open(ctx, id)
	if err != nil {
		return err
	}
	defer d.Close()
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
	return r.Record(who, disclosure.Delivered(d.Kind, d.To(), id), d.Fax())
}
