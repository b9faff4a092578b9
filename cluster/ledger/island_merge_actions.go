package ledger

import (
	"cmp"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// action describes an importable command in the terms of a fax.MergeConflict.
type action struct {
	name string // "" for a node's bookkeeping, whose refusal concerns no user
	fax  string // the first, if there are several
	by   string // an account, "account/token", or "" for the node
	at   fax.Millis
}

func (a action) account() string {
	name, _, _ := strings.Cut(a.by, "/")
	return name
}

// directions names the action of a Direct command by the state that it requests.
var directions = map[fax.State]string{fax.Held: "hold", fax.Queued: "resume", fax.Cancelled: "cancel"}

// taskActionNames names the actions of ActOnTask as the commands with the same purpose are named.
var taskActionNames = map[fax.Action]string{
	fax.ActionTake:    "take",
	fax.ActionSend:    "assign",
	fax.ActionPassOn:  "assign",
	fax.ActionRelease: "withdraw",
	fax.ActionReply:   "comment",
	fax.ActionNote:    "comment",
	fax.ActionDone:    "done",
	fax.ActionReopen:  "reopen",
	fax.ActionJunk:    "junk",
	fax.ActionTrash:   "trash",
}

// actionOf describes c. The names are stored.
func actionOf(c Command) action {
	switch c := c.(type) {
	case Submit:
		return action{"send", c.Job.ID, c.Job.Owner, c.Job.Submitted}
	case Resend:
		return actionOf(c.Submit)
	case Direct:
		return action{directions[c.State], c.Job, c.By, c.At}
	case ChangeJob:
		return action{"change", c.Job, c.By, c.At}
	case DirectOrder:
		var a action
		if c.Direct != nil {
			a = actionOf(*c.Direct)
		} else if c.Change != nil {
			a = actionOf(*c.Change)
		}
		a.fax = c.Order
		return a
	case Receive:
		return action{"receive", c.Fax.ID, "", c.Fax.At}
	case Deliver:
		return action{"receive", c.Fax.ID, "", c.At}
	case AssignFax:
		return action{"assign", c.ID, c.By, c.At}
	case PassFax:
		return actionOf(c.AssignFax)
	case TakeFax:
		return action{"take", c.ID, c.By, c.At}
	case ClaimFax:
		return actionOf(c.TakeFax)
	case TransferFax:
		return action{"assign", c.ID, c.By, c.At}
	case WithdrawFax:
		return action{"withdraw", c.ID, c.By, c.At}
	case RecallFax:
		return actionOf(c.WithdrawFax)
	case MoveFaxes:
		return action{string(c.Action), firstOf(c.Faxes), c.By, c.At}
	case MarkFax:
		if c.Seen {
			return action{"read", firstOf(c.Faxes), c.Account, c.At}
		}
		return action{"unread", firstOf(c.Faxes), c.Account, c.At}
	case CommentFax:
		return action{"comment", c.Fax, c.Account, c.Comment.At}
	case PutComment:
		return actionOf(c.CommentFax)
	case ActOnTask:
		return action{cmp.Or(taskActionNames[c.Action], "change"), c.Fax, c.By, c.At}
	case RotatePages:
		return action{"rotate", c.Fax, c.By, c.At}
	case PutDraft:
		return action{fax.SaveDraftAction, c.Draft.ID, c.Account, c.Draft.Updated}
	case HandDraft:
		return action{fax.HandDraftAction, c.Draft.ID, c.Account, c.Draft.Updated}
	case DropDraft:
		return action{fax.DiscardDraftAction, c.ID, c.Account, 0}
	}
	return action{}
}

func firstOf(ids []string) string {
	if len(ids) == 0 {
		return ""
	}
	return ids[0]
}

// retarget returns c with the IDs under which the jobs and drafts that its author meant are stored
// now. On an island it records their identities and returns c unchanged.
func (d *delta) retarget(c Command) Command {
	switch c := c.(type) {
	case Submit:
		return d.retargetSubmit(c)
	case Resend:
		c.Of, c.Submit = d.meantJob(c.Of), d.retargetSubmit(c.Submit)
		return c
	case Assign:
		c.Job = d.meantJob(c.Job)
		return c
	case Progress:
		c.Job = d.meantJob(c.Job)
		return c
	case Finish:
		c.Job = d.meantJob(c.Job)
		return c
	case PutProof:
		c.Job = d.meantJob(c.Job)
		return c
	case Deliver:
		c.Job = d.meantJob(c.Job)
		return c
	case Expire:
		c.Job = d.meantJob(c.Job)
		return c
	case Direct:
		c.Job = d.meantJob(c.Job)
		return c
	case ChangeJob:
		c.Job = d.meantJob(c.Job)
		return c
	case DirectOrder:
		c.Order = d.meantOrder(c.Order)
		return c
	case MoveFaxes:
		c.Faxes = d.meantJobs(c.Faxes)
		return c
	case MarkFax:
		c.Faxes = d.meantJobs(c.Faxes)
		return c
	case CommentFax:
		c.Fax = d.meantJob(c.Fax)
		return c
	case PutComment:
		c.Fax = d.meantJob(c.Fax)
		return c
	case ActOnTask:
		c.Fax = d.meantJob(c.Fax)
		return c
	case Enqueue:
		c.Event.Fax = d.meantJob(c.Event.Fax)
		return c
	case PutDraft:
		return d.retargetSave(c)
	case DropDraft:
		return d.retargetDiscard(c)
	}
	return c
}

func (d *delta) meantJobs(ids []string) []string {
	ids = slices.Clone(ids)
	for i, id := range ids {
		ids[i] = d.meantJob(id)
	}
	return ids
}
