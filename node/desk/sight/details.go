package sight

import (
	"cmp"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// AddDetails implements fax.Query.Details. The account must see the faxes of the items.
func (v Sight) AddDetails(items []fax.Item) error {
	for i := range items {
		item := &items[i]
		item.Details = cmp.Or(item.Details, &fax.ItemDetails{})
		if item.Received == nil && item.Job == nil {
			continue
		}
		comments, err := v.ledger.CommentsOn(*item)
		if err != nil {
			return err
		}
		comments = slices.DeleteFunc(comments, func(c fax.Comment) bool { return c.Withdrawn })
		if len(comments) > 0 {
			item.Details.Comment = &comments[len(comments)-1]
		}
		if item.Job != nil {
			item.Details.Answers, err = v.answersTo(*item.Job)
		} else {
			item.Details.Answers, err = v.answered(item.Received.ID)
			if err == nil {
				item.Details.Replies, err = v.Replies(item.Received.ID)
			}
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// Replies returns the marked copies of a received fax, drafts included, newest first. The account must see
// that fax.
func (v Sight) Replies(id string) (replies []fax.Reply, err error) {
	stored, err := v.ledger.Replies(id)
	for _, one := range stored {
		r := fax.Reply{By: v.personName(one.By), At: one.At, Back: one.Back, State: fax.Done}
		if d := one.Draft; d != nil {
			r.State = ""
			if one.By == v.account.Name {
				r.ID = d.ID
			}
			if d.Handover.Is(fax.HandoverReceived) {
				r.From = v.personName(d.Handover.Colleague)
			}
			r.Claimable, err = v.mayClaim(d)
		} else if j := one.Job; j != nil {
			r.State = j.State
			if j.State.Drawer() == fax.Failed && j.Resent != nil {
				r.State = j.Resent.State
			}
			if _, hidden := v.jobByID(j.ID); hidden == nil {
				r.ID = j.ID
				r.Answers, err = v.answersTo(*j)
			}
			if r.State == fax.Done && j.State != fax.Done { // link to the resend that has arrived
				if _, hidden := v.jobByID(j.Resent.ID); hidden == nil {
					r.ID = j.Resent.ID
				}
			}
		}
		if err != nil {
			return nil, err
		}
		replies = append(replies, r)
	}
	return replies, err
}

// personName returns the full name of an account's person, or else the account name.
func (v Sight) personName(account string) string {
	a, _, _ := v.ledger.Account(account) // a removed account has no full name
	return cmp.Or(a.PersonName(), account)
}

// Drafts returns the account's drafts, including those that are with a colleague, and describes the
// colleagues as of the time now.
func (v Sight) Drafts(now fax.Millis) ([]fax.Draft, error) {
	all, err := v.ledger.Drafts(v.account)
	for _, d := range all {
		h := d.Handover
		if h == nil {
			continue
		}
		h.FullName, h.Absent = h.Colleague, true
		colleague, _, err := v.ledger.Account(h.Colleague)
		if err != nil || colleague.Born != h.Born {
			continue
		}
		h.FullName = cmp.Or(colleague.PersonName(), h.Colleague)
		h.Absent = colleague.Disabled() || !colleague.Rights.Has(fax.MaySend)
		if d.Original != "" && !h.Absent {
			_, hidden := Sight{ledger: v.ledger, account: colleague}.receivedByID(d.Original)
			h.Absent = hidden != nil
		}
		if leave, _ := v.ledger.Deputy(colleague.Name); leave.Covers(now) { // only a hint
			h.Leave = leave
		}
	}
	return all, err
}
