package delivery

import (
	"fmt"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/modem/status"
)

// messageOf returns the body of the webhook request for an attempt.
func messageOf(a Attempt) (fax.WebhookMessage, error) {
	e := a.Event.Event
	data := fax.WebhookData{
		Fax:      e.Fax,
		Account:  e.Account,
		Node:     e.Node,
		Number:   e.Number,
		Page:     e.Page,
		Pages:    e.Pages,
		Text:     e.Text,
		By:       e.By,
		Damaged:  e.Damaged(),
		AnswerTo: e.AnswerTo,
		Alarm:    e.Alarm,
	}
	if e.Kind == fax.EventChanged {
		data.Reason, data.Text = fax.ChangeReason(e.Text), ""
	}
	var err error
	if a.Job != nil && e.Fax != "" && !a.Hidden {
		if data.Outgoing, err = unlessDeleted(a.Job()); data.Outgoing == nil && err == nil {
			data.Received, err = unlessDeleted(a.Received())
		}
	}
	if e.Kind == fax.EventFiling && data.Received != nil && a.Filings != nil {
		data.Filing, err = filingOf(a)
	}
	data.Deleted = a.Deleted
	data.Error = errorCode(e.Kind, data)
	return fax.WebhookMessage{Type: e.Kind, Timestamp: e.At.Time().UTC(), Data: data}, err
}

// filingOf returns the filing that the event of a concerns, or nil.
func filingOf(a Attempt) (*fax.Filing, error) {
	filings, err := a.Filings()
	for _, f := range filings {
		if f.ID == a.Event.Event.Text {
			return &f, err
		}
	}
	return nil, err
}

// unlessDeleted converts the result of a lookup to a pointer, which is nil if nothing was found.
func unlessDeleted[T any](found T, err error) (*T, error) {
	switch {
	case err == nil:
		return &found, nil
	case fax.KindOf(err) == fax.NotFound:
		return nil, nil
	}
	return nil, fmt.Errorf("read the fax: %w", err)
}

// errorCode returns the value of fax.WebhookData.Error for an event.
func errorCode(kind fax.EventKind, data fax.WebhookData) string {
	switch j, f := data.Outgoing, data.Received; {
	case kind == fax.EventReceived && f != nil && f.Status != 0:
		return status.Code(f.Status).String()
	case kind != fax.EventFailed && kind != fax.EventRetry:
		return ""
	case j != nil && j.Last != nil && j.Last.Status != 0:
		return status.Code(j.Last.Status).String()
	}
	return "other"
}
