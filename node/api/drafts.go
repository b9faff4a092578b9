package api

import (
	"maps"
	"net/http"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Draft is a fax that its account has not sent yet. The web client lists it under Drafts.
type Draft struct {
	ID        string           `json:"id,omitempty"`        // ignored in a request
	To        []DraftRecipient `json:"to,omitempty"`        // validated only when the fax is sent
	Documents []DraftDocument  `json:"documents,omitempty"` // in page order
	// Fields holds the other input of the web client's form. "cover": "on" adds a cover page with
	// "person", "company", "subject" and "message". Return further fields unchanged.
	Fields  map[string]string `json:"fields,omitempty"`
	Note    string            `json:"note,omitempty"`    // what to know before sending, such as why a print job was not sent
	Updated fax.Millis        `json:"updated,omitempty"` // time of the last change; ignored in a request
	// Handover is present if the draft was handed to or by a colleague. It is ignored in a request.
	Handover *fax.Handover `json:"handover,omitempty"`
}

// DraftRecipient is a recipient of a draft.
type DraftRecipient struct {
	Number string `json:"number"`         // a fax number, or a name from the address book
	Name   string `json:"name,omitempty"` // shown beside the number
}

// DraftDocument is a file in a draft.
type DraftDocument struct {
	Upload string `json:"upload"`         // upload ID, which stays valid as long as the draft has it
	Name   string `json:"name,omitempty"` // file name
}

var draftOperations = []operation{
	{
		Method: http.MethodGet,
		Path:   "/drafts",
		ID:     "listDrafts",
		Says:   "List the account's drafts, the most recently changed first.",
		Answer: Page[Draft]{},
		handle: fullList(func(c *call) ([]Draft, error) {
			return draftsOf(c.visit.Drafts(c.Context()))
		}),
	},
	{
		Method: http.MethodGet,
		Path:   "/drafts/{id}",
		ID:     "getDraft",
		Says:   "Get a draft.",
		Answer: Draft{},
		handle: jsonResult(func(c *call) (Draft, error) {
			d, err := c.visit.Draft(c.Context(), c.PathValue("id"))
			return draftOf(d), err
		}),
	},
	{
		Method: http.MethodPut,
		Path:   "/drafts/{id}",
		ID:     "putDraft",
		Says: "Create or replace a draft. The client chooses the ID, from lowercase letters, digits and \"-\"; " +
			"it becomes the fax's ID when the draft is sent.",
		Body:   Draft{},
		handle: withBody(func(c *call, q Draft) error { return c.putDraft(q) }),
	},
	{
		Method: http.MethodDelete,
		Path:   "/drafts/{id}",
		ID:     "deleteDraft",
		Says:   "Discard a draft.",
		handle: noContent(func(c *call) error {
			// Unlike DiscardDraft, Draft waits for a draft that was just saved at another node.
			if _, err := c.visit.Draft(c.Context(), c.PathValue("id")); err != nil {
				return err
			}
			return c.visit.DiscardDraft(c.Context(), c.PathValue("id"))
		}),
	},
}

// draftsOf converts the result of a method that lists drafts.
func draftsOf(stored []fax.Draft, err error) (all []Draft, _ error) {
	for _, d := range stored {
		all = append(all, draftOf(d))
	}
	return all, err
}

func draftOf(stored fax.Draft) Draft {
	d := Draft{ID: stored.ID, Fields: map[string]string{}, Note: stored.Note, Updated: stored.Updated, Handover: stored.Handover}
	for _, to := range stored.To {
		d.To = append(d.To, DraftRecipient{to.Number, to.Name})
	}
	for _, doc := range stored.Documents {
		d.Documents = append(d.Documents, DraftDocument{doc.Upload, doc.Name})
	}
	for _, f := range stored.Fields {
		d.Fields[f.Name] = f.Value
	}
	delete(d.Fields, fax.DraftWindow)
	return d
}

func (c *call) putDraft(q Draft) error {
	d := fax.Draft{ID: c.PathValue("id"), Note: q.Note}
	for _, to := range q.To {
		d.To = append(d.To, fax.Recipient{Number: to.Number, Name: to.Name})
	}
	for _, doc := range q.Documents {
		d.Documents = append(d.Documents, fax.DraftDocument{Upload: doc.Upload, Name: doc.Name})
	}
	for _, name := range slices.Sorted(maps.Keys(q.Fields)) {
		if !slices.Contains(fax.DraftFieldNames, name) {
			return fax.Errorf(fax.Invalid, "a draft has no field %.40q; the fields are %s", name, strings.Join(fax.DraftFieldNames, ", "))
		}
		d.Fields = append(d.Fields, fax.DraftField{Name: name, Value: q.Fields[name]})
	}
	if err := c.visit.SaveDraft(c.Context(), d); err != nil {
		return err
	}
	for _, doc := range d.Documents { // the draft has copies, so free the uploads' share of the limits
		_ = c.visit.ReleaseUpload(c.Context(), doc.Upload) // otherwise the upload expires
	}
	return nil
}
