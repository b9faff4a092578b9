package ledger

import (
	"fmt"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// A client that submits a fax to an island and gets no response fails over to another node
// and names the first one in fax.Job.Asked, because the island may be sending the fax. The
// job is durable like any other, but the majority does not dial it until each named node
// has proposed an Answer. By then that node's island commands are imported, and it will not
// accept the submission locally again, because its ledger has the job. A connected node
// answers immediately. The wait also ends when the node is removed or a user sends the fax
// anyway (Direct.Anyway).

// MaxAnswer is the maximum number of jobs in one Answer.
const MaxAnswer = 256

// Answer reports that all of Node's work without quorum on the listed jobs is now in the
// ledger. The jobs then stop waiting for Node (fax.Job.Asked) and can be dialled. Node
// proposes it once it has quorum and its own ledger has the jobs.
type Answer struct {
	Node string     `msgpack:"d"`
	Jobs []string   `msgpack:"j"`
	At   fax.Millis `msgpack:"t"`
}

func (c Answer) apply(d *delta) (*fax.Job, error) {
	if err := fax.CheckName("node", c.Node); err != nil {
		return nil, err
	}
	if len(c.Jobs) == 0 || len(c.Jobs) > MaxAnswer {
		return nil, fax.Errorf(fax.Invalid, "a node's report on the jobs that it may have sent must list 1 to %d jobs, not %d", MaxAnswer, len(c.Jobs))
	}
	for _, id := range c.Jobs {
		if old := load[jobRecord](d, inJobs, id); old != nil && slices.Contains(old.Asked, c.Node) {
			d.answered(old, c.Node, c.At, "the server has told what it knew of the fax")
		}
	}
	return nil, nil
}

// answered records that node has reported whether it sent the job's fax, so the job no longer
// waits for that node.
func (d *delta) answered(old *jobRecord, node string, at fax.Millis, detail string) {
	j := *old
	j.Asked = slices.DeleteFunc(slices.Clone(old.Asked), func(name string) bool { return name == node })
	j.Updated = max(at, old.Updated)
	if len(j.Asked) == 0 {
		j.Asked = nil
	}
	d.storeJob(old, &j)
	d.record(fax.Activity{At: at, Who: node, Node: node, What: "answered", Object: j.ID, Detail: detail})
	if j.State == fax.Queued && j.Alone == "" {
		text := "it is sent now: all servers that may have been sending it have told what they have done"
		if len(j.Asked) > 0 {
			text = askedText(j.Asked)
		}
		d.notifyOwner(&j, fax.EventQueued, node, text)
	}
}

func askedText(asked []string) string {
	return clip(fmt.Sprintf("it waits for %s, cut off when the order went there: the fax may have been sent from there", strings.Join(asked, ", ")), fax.MaxReason)
}

// askedOf filters a list of node names, dropping duplicates and non-members.
func (d *delta) askedOf(names []string) (members []string) {
	for _, name := range names {
		if !slices.Contains(members, name) && d.has(inNodes, name) {
			members = append(members, name)
		}
	}
	return members
}

// adopt handles a fax that a client submitted both to a node without quorum and to the rest of
// the cluster. It reserves the cluster's waiting job for that node, so that the node's
// commands for the job take effect when imported.
func (d *delta) adopt(old *jobRecord, c Submit) *jobRecord {
	mine := d.island != "" && c.Job.Alone == d.island && slices.Contains(old.Asked, d.island)
	if !mine || old.Alone != "" || old.Tries > 0 || old.State != fax.Queued && old.State != fax.Held {
		return old
	}
	j := *old
	j.Alone = d.island
	d.storeJob(old, &j)
	return &j
}

// adopted reports whether j is reserved for the node whose commands are being imported,
// because a client had also submitted the fax there.
func (d *delta) adopted(j *jobRecord) bool {
	return d.island != "" && j.Alone == d.island && slices.Contains(j.Asked, d.island)
}

// checkDialable returns an error if j must wait because another node may have sent it.
func (d *delta) checkDialable(j *jobRecord) error {
	if len(j.Asked) == 0 || d.adopted(j) {
		return nil
	}
	return fax.RewordedErrorf(fax.Conflict,
		"job %[1]s cannot be dialled yet: it was first submitted to %[3]s, which became unreachable and may have sent it",
		j.ID, askedText(j.Asked), strings.Join(j.Asked, ", "))
}

// anyway queues a job even though another node may be sending it.
func (c Direct) anyway(d *delta, old *jobRecord) (*fax.Job, error) {
	switch {
	case c.State != fax.Queued:
		return &old.Job, fax.RewordedErrorf(fax.Invalid, "the option \"anyway\" can be used only to resume a job, not to change its state to %.20q", c.State)
	case old.State != fax.Queued && old.State != fax.Held:
		return &old.Job, fax.RewordedErrorf(fax.Conflict, "job %s is %s; only a queued or held job can be resumed", c.Job, old.State)
	case old.State == fax.Queued && len(old.Asked) == 0:
		return &old.Job, nil
	}
	j := *old
	j.State, j.Asked, j.Updated = fax.Queued, nil, c.At
	d.acceptStation(&j, c)
	d.storeJob(old, &j)
	detail := ""
	if len(old.Asked) > 0 {
		detail = clip("anyway, though it may have been sent by "+strings.Join(old.Asked, ", "), maxDetail)
	}
	d.record(fax.Activity{At: c.At, Who: who(c.By, c.Node), Node: c.Node, What: "resume", Object: j.ID, Detail: detail})
	d.notifyOwner(&j, fax.EventQueued, c.Node, "")
	return &j.Job, nil
}

// indexAsked updates the index of jobs that wait for another node to report whether it sent
// them.
func (d *delta) indexAsked(old, j *jobRecord) {
	if old != nil {
		for _, node := range old.Asked {
			if !slices.Contains(j.Asked, node) {
				d.delete(inAsked, aloneKey(node, j.ID))
			}
		}
	}
	for _, node := range j.Asked {
		d.mark(inAsked, aloneKey(node, j.ID))
	}
}

// stopWaitingFor makes all jobs stop waiting for a removed node to report whether it sent
// them.
func (d *delta) stopWaitingFor(node string, at fax.Millis) {
	c := d.state.cursor(inAsked)
	prefix := aloneKey(node, "")
	for k, _ := c.Seek([]byte(prefix)); hasPrefix(k, prefix); k, _ = c.Next() {
		id := strings.TrimPrefix(string(k), prefix)
		if old := load[jobRecord](d, inJobs, id); old != nil && slices.Contains(old.Asked, node) {
			d.answered(old, node, at, "the server was removed: what it may have sent is not known")
		}
	}
}

// Asked returns the ids of up to MaxAnswer jobs that wait for node to report whether it
// sent them; see [Answer]. It reads only committed state.
func (l *Ledger) Asked(node string) (jobs []string, err error) {
	err = l.viewCommitted(func(st state) error {
		c := st.cursor(inAsked)
		prefix := aloneKey(node, "")
		for k, _ := c.Seek([]byte(prefix)); hasPrefix(k, prefix) && len(jobs) < MaxAnswer; k, _ = c.Next() {
			jobs = append(jobs, strings.TrimPrefix(string(k), prefix))
		}
		return nil
	})
	return jobs, err
}

// holdPossiblySent puts on hold the jobs that a removed node may have sent without
// reporting it, so that they are not sent twice. These are the jobs reserved for the node
// or first submitted to it.
func (d *delta) holdPossiblySent(node, by string, at fax.Millis) {
	for _, in := range []bucket{inAlone, inAsked} {
		c := d.state.cursor(in)
		prefix := aloneKey(node, "")
		for k, _ := c.Seek([]byte(prefix)); hasPrefix(k, prefix); k, _ = c.Next() {
			old := load[jobRecord](d, inJobs, strings.TrimPrefix(string(k), prefix))
			if old == nil || old.State != fax.Queued || old.Alone != node && !slices.Contains(old.Asked, node) {
				continue
			}
			j := *old
			j.State, j.Alone, j.Updated = fax.Held, "", max(at, old.Updated)
			if j.Asked = slices.DeleteFunc(slices.Clone(old.Asked), func(n string) bool { return n == node }); len(j.Asked) == 0 {
				j.Asked = nil
			}
			j.Reason = clip(fmt.Sprintf("held, since the fax may have arrived: server %s may have sent it, and was removed before it could tell. If it has not arrived: faxmesh resume %s",
				node, j.ID), fax.MaxReason)
			d.storeJob(old, &j)
			d.record(fax.Activity{At: at, Who: by, Node: by, What: "hold", Object: j.ID, Detail: clip(j.Reason, maxDetail)})
			d.notifyOwner(&j, fax.EventHeld, by, j.Reason)
		}
	}
}
