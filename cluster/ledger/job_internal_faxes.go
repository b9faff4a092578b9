package ledger

import (
	"bytes"
	"fmt"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Commands that deliver faxes to the cluster's own numbers without a call.
type (
	// Deliver delivers a job without a call: it atomically marks the job as sent and stores
	// its pages as a received fax. It fails with Conflict if the job is no longer queued or
	// its number has changed.
	Deliver struct {
		Job  string `msgpack:"j"`
		To   string `msgpack:"t"` // with Site, the job's called number (fax.Job.Called) when Deliver was proposed
		Site string `msgpack:"s,omitempty"`
		// Fax is the fax to store. Its pages, time and sender come from the job.
		Fax  fax.ReceivedFax `msgpack:"f"`
		Node string          `msgpack:"d"` // the delivering node
		At   fax.Millis      `msgpack:"a"`
	}
	// PutOffice replaces a node's Office.
	PutOffice struct {
		Office Office     `msgpack:"s"`
		At     fax.Millis `msgpack:"t"`
	}
)

func (c Deliver) revised() bool { return c.Fax.ReplyTo != "" || c.Fax.RouteBy != 0 }

// Office describes a node's lines. With it, other nodes can deliver faxes to and from those
// lines without a call, even while the node is down.
type Office struct {
	Node   string     `msgpack:"d"`
	Lines  []Answerer `msgpack:"l"`
	Called bool       `msgpack:"c,omitempty"` // the node requires real calls, both to its lines and for its own faxes
	Header *Header    `msgpack:"h,omitempty"` // header on the pages it sends; nil for none
}

// Answerer is a telephone number on which a line receives faxes. A line may have several.
type Answerer struct {
	Line   string `msgpack:"l"`
	Number string `msgpack:"n"`           // as configured, and as the line reports it for a call
	To     string `msgpack:"t"`           // canonical form, as in fax.Job.To
	ID     string `msgpack:"i,omitempty"` // the line's station identifier
	// Silent is set while the line does not answer calls. Another machine may then
	// answer its number.
	Silent bool `msgpack:"s,omitempty"`
}

// Header holds a node's settings for the header line on sent pages.
type Header struct {
	Name     string `msgpack:"n"`
	Language string `msgpack:"l,omitempty"`
	Zone     string `msgpack:"z,omitempty"` // IANA time zone; "" for that of the delivering node
}

// MaxAnswerers is the maximum number of Answerers in an Office.
const MaxAnswerers = 300

// Offices returns, for each node, its lines and the numbers that they answer.
func (l *Ledger) Offices() ([]Office, error) { return readAll[Office](l, inOffices) }

// Stored descriptions of an internal delivery.
const (
	noLine = "no line"
	inside = "inside the cluster, without a telephone call"
)

func (c Deliver) apply(d *delta) (*fax.Job, error) {
	old, err := d.job(c.Job)
	if err != nil {
		return nil, err
	}
	if old.State != fax.Queued || old.Called() != c.To || old.Site != c.Site {
		return &old.Job, fax.Errorf(fax.Conflict, "job %s to %s is %s; it cannot be delivered to %s", c.Job, old.Number, old.State, c.To)
	}
	if old.Alone != "" && old.Alone != d.island {
		return &old.Job, fax.RewordedErrorf(fax.Conflict, "node %s accepted job %s while cut off from the cluster and has not yet reported the job's full history to the cluster", old.Alone, c.Job)
	}
	if err := d.checkDialable(old); err != nil {
		return &old.Job, err
	}
	if err := fax.CheckName("node", c.Node); err != nil {
		return &old.Job, err
	}
	j := *old
	j.State, j.Confirmed, j.Tries, j.Reason, j.Updated, j.ReceivedAs = fax.Done, old.Fax.Pages, old.Tries+1, "", c.At, c.Fax.ID
	j.Rejected = nil
	j.Last = &fax.Attempt{Number: j.Tries, Node: c.Node, Line: noLine, Begun: c.At, Until: c.At, Ended: c.At, Details: inside}
	f := receivedRecord{ReceivedFax: c.received(old)}
	if old.InTask && old.Account != "" && old.repliesTo() == "" { // a sent fax that is forwarded to a colleague
		f.Title = old.Title
	}
	if err := d.receive(&f); err != nil {
		return &old.Job, err
	}
	d.storeJob(old, &j)
	d.recordCall(&j, stamp{"", c.Node, c.At}, endings[fax.Done].what,
		fmt.Sprintf("%s, %s, as received fax %s, %d pages", j.Number, inside, f.ID, j.Confirmed))
	d.notifyOwner(&j, fax.EventSent, c.Node, "delivered "+inside)
	return &j.Job, nil
}

// received returns the fax that results from delivering j.
func (c Deliver) received(j *jobRecord) fax.ReceivedFax {
	f := c.Fax
	f.Fax, f.Line, f.At, f.SentAs = j.Fax, noLine, c.At, j.ID
	return f
}

func (c PutOffice) apply(d *delta) (*fax.Job, error) {
	s := c.Office
	if !d.has(inNodes, s.Node) {
		return nil, fax.Errorf(fax.NotFound, "there is no node %.80q to register lines for", s.Node)
	}
	if len(s.Lines) > MaxAnswerers {
		return nil, fax.Errorf(fax.TooLarge, "the lines of node %s have %d telephone numbers; at most %d are allowed", s.Node, len(s.Lines), MaxAnswerers)
	}
	var numbers []string
	for _, a := range s.Lines {
		if err := fax.CheckName("line", a.Line); err != nil {
			return nil, err
		}
		if !a.Silent || s.Called {
			numbers = append(numbers, a.Number)
		}
	}
	if value, err := marshal(s); err == nil && bytes.Equal(value, d.get(inOffices, s.Node)) {
		return nil, nil
	}
	d.store(inOffices, s.Node, s)
	detail := "delivered without a call: faxes to " + list(numbers)
	if s.Called {
		detail = "called: " + list(numbers)
	}
	d.record(fax.Activity{At: c.At, Who: s.Node, Node: s.Node, What: "set-numbers", Object: s.Node, Detail: clip(detail, maxDetail)})
	return nil, nil
}
