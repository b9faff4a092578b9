package api

import (
	"cmp"
	"net/http"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// DraftSending is a request to send a draft as it is stored.
type DraftSending struct {
	Updated         fax.Millis `json:"updated,omitempty"`          // if given, the status is 409 unless the draft still has this value
	Version         string     `json:"version,omitempty"`          // as in Sending
	Confirm         []string   `json:"confirm,omitempty"`          // as in Sending
	Password        string     `json:"password,omitempty"`         // for encrypted documents
	AllowIncomplete bool       `json:"allow_incomplete,omitempty"` // as in Sending
	AllowUnredacted bool       `json:"allow_unredacted,omitempty"` // as in Sending
	Duplicate       bool       `json:"duplicate,omitempty"`        // confirms sending a draft whose note says that it may have been sent
}

// DraftHandover is a request to hand a draft to a colleague.
type DraftHandover struct {
	Colleague string `json:"colleague"`      // an account that may send
	Note      string `json:"note,omitempty"` // a comment for the colleague
	// Action is what happens to the task of a reply's original: ask, hand-over or, by default, send; see TaskRequest.
	Action fax.Action `json:"action,omitempty"`
}

var handoverOperations = []operation{{
	Method: http.MethodPost,
	Path:   "/drafts/{id}/send",
	ID:     "sendDraft",
	Says:   "Send a draft and discard it. The fax gets the draft's ID, so repeating the request is harmless.",
	Body:   DraftSending{},
	Answer: fax.Job{},
	handle: jsonResult((*call).sendDraft),
}, {
	Method: http.MethodPost,
	Path:   "/drafts/{id}/hand-over",
	ID:     "handOverDraft",
	Says:   "Hand a draft to a colleague, who can change, sign and send it. A reply takes the task of its original along.",
	Body:   DraftHandover{},
	handle: withBody(func(c *call, q DraftHandover) error {
		r := fax.TaskRequest{Action: cmp.Or(q.Action, fax.ActionSend), Text: q.Note}
		return c.visit.HandOverWith(c.Context(), c.PathValue("id"), q.Colleague, r)
	}),
}, {
	Method: http.MethodPost,
	Path:   "/drafts/{id}/recall",
	ID:     "recallDraft",
	Says:   "Take back a draft that is with a colleague.",
	handle: noContent(func(c *call) error { return c.visit.RecallDraft(c.Context(), c.PathValue("id")) }),
}, {
	Method: http.MethodGet,
	Path:   "/handed-drafts",
	ID:     "listHandedDrafts",
	Says:   "List the drafts that the account has handed over or been handed, the oldest handover first.",
	Answer: Page[Draft]{},
	handle: fullList(func(c *call) ([]Draft, error) { return draftsOf(c.visit.HandedDrafts(c.Context())) }),
}, {
	Method: http.MethodGet,
	Path:   "/colleagues",
	ID:     "listColleagues",
	Says:   "List up to 500 members of the account's departments who can be handed a draft.",
	Answer: Page[fax.Colleague]{},
	handle: fullList(func(c *call) ([]fax.Colleague, error) { return c.visit.Colleagues(c.Context()) }),
}, {
	Method: http.MethodGet,
	Path:   "/faxes/{id}/replies",
	ID:     "listReplies",
	Says:   "List the prepared and submitted replies to a received fax, newest first.",
	Answer: Page[fax.Reply]{},
	handle: fullList(func(c *call) ([]fax.Reply, error) { return c.visit.Replies(c.Context(), c.PathValue("id")) }),
}, {
	Method: http.MethodPost,
	Path:   "/faxes/{id}/claim-reply",
	ID:     "claimReply",
	Says:   "Take over the reply that a colleague has prepared for a fax whose task the account has.",
	Answer: Draft{},
	handle: jsonResult((*call).claimReply),
}}

func (c *call) sendDraft() (fax.Job, error) {
	var q DraftSending
	if err := c.read(&q); err != nil {
		return fax.Job{}, err
	}
	id := c.PathValue("id")
	d, err := c.visit.Draft(c.Context(), id)
	if fax.KindOf(err) == fax.NotFound {
		sent, _ := c.visit.Job(c.Context(), id) // without such a fax, the missing draft is reported
		if sent.ID == id && sent.Owner == c.visit.Session().Account {
			return sent, nil
		}
	}
	switch {
	case err != nil:
		return fax.Job{}, err
	case q.Updated != 0 && q.Updated != d.Updated:
		return fax.Job{}, fax.Errorf(fax.Outdated, "the draft has changed, so nothing was sent; read it again")
	case d.MayHaveBeenSent() && !q.Duplicate:
		return fax.Job{}, fax.Errorf(fax.Duplicate, "%s. To send it anyway, repeat the request with duplicate", d.Note)
	case c.SendDraft == nil:
		return fax.Job{}, fax.Errorf(fax.Unsupported, "this server cannot send drafts; submit the draft's uploads to %s/faxes", Base)
	}
	return c.SendDraft(c.Request, c.caller, d, q)
}

func (c *call) claimReply() (Draft, error) {
	id, err := c.visit.ClaimReply(c.Context(), c.PathValue("id"))
	if err != nil {
		return Draft{}, err
	}
	d, err := c.visit.Draft(c.Context(), id)
	return draftOf(d), err
}
