package ledger

import (
	"fmt"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Print describes a print job for a received fax. Until MergeQueues, it is also the stored form of
// a department's pending print.
type Print struct {
	Node       string       `msgpack:"d"`
	Fax        string       `msgpack:"f"`
	Department string       `msgpack:"p"`
	Queue      string       `msgpack:"q"`
	Document   fax.Document `msgpack:"o"`
	At         fax.Millis   `msgpack:"t"` // when the fax was received
	// Header is the fax's page header.
	Header *fax.PageHeader `msgpack:"h,omitempty"`
}

func (p Print) key() string { return p.Node + "\x00" + p.Fax + "\x00" + fax.Fold(p.Department) }

// Printed records the final outcome of a print job. It does nothing if that job has already
// ended or its fax was deleted. A failure is reported to the department's supervisors or,
// if there are none, to the administrators.
type Printed struct {
	Node       string     `msgpack:"d"`
	Fax        string     `msgpack:"f"`
	Department string     `msgpack:"p"`
	Failed     bool       `msgpack:"x,omitempty"`
	Text       string     `msgpack:"s"` // output of the print command, or the reason for the failure
	At         fax.Millis `msgpack:"t"`
}

func (c Printed) apply(d *delta) (*fax.Job, error) {
	if p := load[Print](d, inPrints, Print{Node: c.Node, Fax: c.Fax, Department: c.Department}.key()); p != nil {
		d.printed(*p, c.Failed, c.Text, c.At)
		return nil, nil
	}
	// MergeQueues may have moved the print since the node read it.
	prefix := byDeliveryFax + c.Fax + "\x00"
	for _, key := range d.keys(inDeliveryIndex, prefix) {
		if s := d.indexedDelivery(key[len(prefix):]); s != nil && s.Target.Kind == KindPrinter && fax.Fold(s.Target.Department) == fax.Fold(c.Department) {
			return SettleDelivery{ID: s.ID, Outcome: Outcome{Node: c.Node, At: c.At, Tries: 1, Failed: c.Failed, Text: c.Text}}.apply(d)
		}
	}
	return nil, nil
}

func (d *delta) printed(p Print, failed bool, text string, at fax.Millis) {
	d.delete(inPrints, p.key())
	d.recordPrint(p, failed, text, at)
}

func (d *delta) recordPrint(p Print, failed bool, text string, at fax.Millis) {
	what := "print"
	if failed {
		what = "print-failed"
	}
	d.record(fax.Activity{
		At:     at,
		Who:    p.Node,
		Node:   p.Node,
		What:   what,
		Object: p.Fax,
		Detail: fmt.Sprintf("on %s for %s: %s", p.Queue, p.Department, text),
		Values: &fax.ActivityValues{Target: p.Queue},
	})
	if !failed {
		return
	}
	e := fax.Event{Kind: fax.EventPrintFailed, Fax: p.Fax, Node: p.Node, At: at, Pages: p.Document.Pages,
		Text: clip(fmt.Sprintf("%s for %s: %s", p.Queue, p.Department, text), fax.MaxReason)}
	told := false
	if r := load[departmentRecord](d, inDepartments, fax.Fold(p.Department)); r != nil {
		for _, m := range r.People {
			if m.Supervisor {
				d.notify(m.Account, e)
				told = true
			}
		}
	}
	if !told {
		d.notifyByRight(fax.MayAdminister, nil, e)
	}
}

// queuePrints queues a received fax for each department that has a printer. The node named
// in the printer setting prints it, or else the receiving node.
func (d *delta) queuePrints(f *receivedRecord, departments []*departmentRecord) {
	for _, r := range departments {
		node, queue, err := fax.CutPrinter(r.Department.Printer)
		if r.Department.Printer == "" || err != nil || f.Fax.Hash == "" || f.Fax.Pages == 0 {
			continue
		}
		if !d.has(inNodes, node) {
			node = f.Node
		}
		p := Print{node, f.ID, r.Department.Name, queue, f.Fax, f.At, f.Header}
		if d.merged() {
			e := f.event(fax.EventReceived, f.Node, f.At)
			if f.Onward != nil {
				e.By = f.Onward.By
			}
			d.enqueue(d.printerOf(p, f.Node), e)
		} else {
			d.store(inPrints, p.key(), p)
		}
	}
}

// printerOf returns the delivery target for a department's print job. The target's Node is set
// only if the department's printer setting names a node.
func (d *delta) printerOf(p Print, receivingNode string) fax.Target {
	t := fax.Target{Kind: KindPrinter, Address: p.Queue, Department: p.Department, Node: p.Node}
	if r := load[departmentRecord](d, inDepartments, fax.Fold(p.Department)); r != nil && r.Department.Printer != t.Place() && p.Node == receivingNode {
		t.Node = ""
	}
	return t
}

// printOf converts a printer delivery to a Print on the given node. In the result's Document,
// only Pages is set.
func printOf(e fax.Delivery, node string) Print {
	return Print{Node: node, Fax: e.Event.Fax, Department: e.Target.Department, Queue: e.Target.Address, Document: fax.Document{Pages: e.Event.Pages}, At: e.Event.At}
}

// unmergedPrints returns the jobs in the legacy print queue, converted to the deliveries that
// [MergeQueues] will make of them.
func (d *delta) unmergedPrints() (found []fax.Delivery) {
	for _, p := range all[Print](d, inPrints) {
		if f := load[receivedRecord](d, inReceived, p.Fax); f != nil {
			t, e := d.printerOf(p, f.Node), f.event(fax.EventReceived, f.Node, f.At)
			found = append(found, fax.Delivery{ID: deliveryID(t, e), Event: e, Target: t, Node: p.Node})
		}
	}
	return found
}

func (d *delta) failPrints(node string, at fax.Millis) {
	for _, key := range d.keys(inPrints, node+"\x00") {
		if p := load[Print](d, inPrints, key); p != nil {
			d.printed(*p, true, "the server "+node+" was removed before it had printed it", at)
		}
	}
}

func (d *delta) dropPrints(id string) {
	for _, key := range d.keys(inPrints, "") { // a short scan: every print ends within an hour
		if _, rest, _ := strings.Cut(key, "\x00"); strings.HasPrefix(rest, id+"\x00") {
			d.delete(inPrints, key)
		}
	}
}
