package web

import (
	"net/url"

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
}

// Replied reports whether the newest reply has arrived.
func (p viewerPage) Replied() bool { return len(p.Replies) > 0 && p.Replies[0].Colour == "good" }

// replyNotes returns the notes for a received fax, newest first.
func (r *request) replyNotes(id string) (notes []replyNote) {
	replies, _ := r.visit.Replies(r.Context(), id) // after an error, the fax is shown without them
	for _, reply := range replies {
		for _, a := range reply.Answers {
			notes = append(notes, replyNote{Colour: "good", Sign: "in", Text: r.T("The reply was answered"), Time: r.ShortTime(a.Received.Time()), Address: "/fax/" + a.Fax})
		}
		n := r.describeReply(reply)
		if n.Time = r.ShortTime(reply.At.Time()); reply.ID != "" && reply.State == "" {
			n.Address, n.draft = fillURL(id, reply.ID), reply.ID
		} else if reply.ID != "" {
			n.Address, n.Sent = "/fax/"+url.PathEscape(reply.ID), reply.State == fax.Done
		}
		notes = append(notes, n)
	}
	return notes
}

func (r *request) describeReply(reply fax.Reply) (n replyNote) {
	var result string
	user := r.personName(r.session().Account)
	own := reply.ID != "" && reply.By == user
	switch reply.State {
	case "":
		n = replyNote{Colour: "work", Sign: "pen", Text: r.T("%s is preparing a reply", reply.By)}
		switch {
		case own && reply.From != "":
			n.Text, n.status = r.T("%s prepared a reply for you", reply.From), r.T("Waiting for you")
		case own:
			n.Text = r.T("You are preparing a reply")
		case reply.From != "":
			n.Text, n.status = r.T("The reply is waiting for %s", reply.By), r.T("Waiting for %s#person", reply.By)
			if reply.From == user {
				n.Address = "/drafts" // has the button Take back
			}
		}
		return n
	case fax.Done:
		n.Colour, n.Sign, result = "good", "done", r.T("arrived#reply")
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
	if own && reply.Back {
		n.status = r.T("You faxed it back: %s", result)
	}
	return n
}

// rowReply returns the one note that the row of a fax has room for: that of its latest reply, or else its
// link to an answer.
func (r *request) rowReply(item fax.Item) (n replyNote) {
	if f := item.Received; f != nil {
		if notes := r.replyNotes(f.ID); len(notes) > 0 {
			return notes[0]
		}
	} else if item.Job.AnswerCode == "" || item.Job.Tally != nil {
		return n
	}
	if links, _ := r.answerLinks(item.Place().ID); len(links) > 0 {
		n.Colour, n.Sign, n.Text = "good", "forward", links[0].Text
	}
	return n
}
