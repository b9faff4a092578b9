package web

import (
	"cmp"
	"net/url"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// replyNote says who is preparing or has sent a marked copy of a fax, or that the copy was answered.
type replyNote struct {
	Colour, Sign, Text string // as in badge
	Time               string
	status             string // replaces Text in a row
	Address            string // URL of the draft or fax; "" if the user may not open it
	Sent               bool   // Address is that of a fax which has arrived
	draft              string // ID of the user's own draft
	handed             bool   // a colleague has prepared that draft
}

// Replied reports whether the newest reply has arrived.
func (p viewerPage) Replied() bool { return len(p.Replies) > 0 && p.Replies[0].Colour == "good" }

// Prepared returns the URL of the reply that a colleague has handed to the user, or "".
func (p viewerPage) Prepared() string {
	for _, n := range p.Replies {
		if n.handed {
			return n.Address
		}
	}
	return ""
}

// givenReply returns the ID of the user's reply to the fax that is with a colleague, unless the user has another draft.
func (r *request) givenReply(p *viewerPage) string {
	if len(p.Replies) == 0 || p.OwnReply() != "" {
		return ""
	}
	all, _ := r.visit.HandedDrafts(r.Context()) // the desk refuses a second reply in any case
	for _, d := range all {
		if d.Handover.Is(fax.HandoverGiven) && d.Field("original") == p.ID {
			return d.ID
		}
	}
	return ""
}

// replyNotes returns the notes for a received fax that has these tasks, newest first.
func (r *request) replyNotes(id string, replies []fax.Reply, tasks []fax.Task) (notes []replyNote) {
	for _, reply := range replies {
		for _, a := range reply.Answers {
			notes = append(notes, replyNote{Colour: "good", Sign: "in", Text: r.T("The reply was answered"), Time: r.ShortTime(a.Received.Time()), Address: "/fax/" + a.Fax})
		}
		n := r.describeReply(reply, tasks)
		if n.Time = r.ShortTime(reply.At.Time()); reply.ID != "" && reply.State == "" {
			n.Address, n.draft = fillURL(id, reply.ID), reply.ID
		} else if reply.ID != "" {
			n.Address, n.Sent = "/fax/"+url.PathEscape(reply.ID), reply.State == fax.Done
		}
		notes = append(notes, n)
	}
	return notes
}

func (r *request) describeReply(reply fax.Reply, tasks []fax.Task) (n replyNote) {
	var result string
	user := r.personName(r.session().Account)
	own := reply.ID != "" && reply.By == user
	switch reply.State {
	case "":
		n = replyNote{Colour: "work", Sign: "pen", Text: r.T("%s is preparing a reply", reply.By)}
		switch {
		case own && reply.From != "":
			n.Text, n.handed = r.T("%s prepared a reply for you", reply.From), true
		case own:
			n.Text = r.T("You are preparing a reply")
		case reply.From != "":
			n.Text = r.T("%s has not sent the reply", reply.By)
			holds := func(t fax.Task) bool { return t.Holder != "" && r.personName(cmp.Or(t.Deputy, t.Holder)) == reply.By }
			if slices.ContainsFunc(tasks, holds) {
				n.Text, n.status = r.T("The reply is waiting for %s", reply.By), r.T("With %s", reply.By)
			}
			if reply.From == user {
				n.Address = "/drafts" // has the button Take back
			} else if reply.Claimable {
				n.status = r.T("Prepared by %s", reply.From)
			}
		}
		return n
	case fax.Done:
		n.Colour, n.Sign, result = "good", "done", r.T("sent#reply")
	case fax.Undone:
		n.Colour, n.Sign, result = "bad", "alarm", r.T("failed#reply")
	case fax.Cancelled:
		n.Colour, n.Sign, result = "warn", "stop", r.T("stopped#reply")
	case fax.Held:
		n.Colour, n.Sign, result = "warn", "stop", r.T("on hold#reply")
	default:
		n.Colour, n.Sign, result = "work", "clock", r.T("pending#reply")
	}
	if n.Text = r.T("Copy faxed by %s: %s", reply.By, result); reply.Back {
		n.Text = r.T("Faxed back by %s: %s", reply.By, result)
	}
	if reply.State == fax.Undone {
		n.status = r.T("The reply failed")
	} else if own && reply.Back {
		n.status = r.T("You faxed it back: %s", result)
	}
	return n
}

// rowReply returns the one note that the row of a fax has room for: that of its latest reply, or else its
// link to an answer.
func (r *request) rowReply(id string, d *fax.ItemDetails) badge {
	if notes := r.replyNotes(id, d.Replies, d.Tasks); len(notes) > 0 {
		n := notes[0]
		return badge{Colour: n.Colour, Sign: n.Sign, Text: cmp.Or(n.status, n.Text)}
	}
	if links := r.answerLinks(id, d.Answers); len(links) > 0 {
		return badge{Colour: "good", Sign: "forward", Text: links[0].Text}
	}
	return badge{}
}
