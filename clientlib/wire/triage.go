package wire

import "github.com/faxmesh/faxmesh/clientlib/fax"

// Commands for searching all drawers and for working through faxes.
var (
	AskSearchFaxes = list[SearchFaxes]("search-faxes", func(a *ItemList) *[]fax.Item { return &a.Items }, Who{Scopes: fax.ScopeInbox})
	AskTriage      = safe[Triage, TriageResult]("triage", Who{Scopes: fax.ScopeInbox | fax.ScopeAssign | fax.ScopeDelete}, "applies one action, such as done or trash, to several faxes")
)

// SearchFaxes requests received and outgoing faxes, newest first.
type SearchFaxes struct {
	Query fax.Query `msgpack:"q"`
	// Zones defines the day boundaries for dates in the words. If empty, web.zone in the profile or else the node's time zone applies.
	Zones []fax.Zone `msgpack:"z,omitempty"`
}

// Check implements Message.
func (s *SearchFaxes) Check() error {
	var f validator
	f.text("the words", s.Query.Words, MaxText)
	f.text("the label", s.Query.Label, fax.MaxLabel)
	f.text("the owner", s.Query.Owner, fax.MaxName)
	f.text("the department", s.Query.Department, fax.MaxName)
	f.count("the limit", s.Query.Limit, MaxList)
	f.count("the time zone changes", len(s.Zones), fax.MaxZones)
	f.cursor(s.Query.After)
	return f.err
}

// ItemList is one batch of received and outgoing faxes.
type ItemList struct {
	Items []fax.Item `msgpack:"i"`
}

// Check implements Message.
func (l *ItemList) Check() error {
	var f validator
	for _, item := range l.Items {
		if item.Received == nil && item.Job == nil {
			f.fail("a list item holds no fax")
		}
		if item.Received != nil {
			f.received(item.Received)
		}
		if item.Job != nil {
			f.job(item.Job)
		}
	}
	return f.err
}

// Triage applies an action to faxes. Unique ID prefixes are accepted.
type Triage struct {
	Action fax.Action `msgpack:"a"`
	IDs    []string   `msgpack:"i"`
	// List is the list in which the action applies: own, all, visible, or @ and a department's name.
	List fax.List `msgpack:"l,omitempty" needs:"triage in a list"`
}

// Check implements Message.
func (t *Triage) Check() error {
	var f validator
	f.text("the action", string(t.Action), fax.MaxName)
	f.text("the list", string(t.List), fax.MaxName+1)
	f.count("the faxes", len(t.IDs), fax.MaxTriage)
	for _, id := range t.IDs {
		f.id("the fax's id", id)
	}
	return f.err
}

// TriageResult holds a result for each fax of a Triage request, in order.
type TriageResult struct {
	Results []fax.Triaged `msgpack:"i"`
}

// Check implements Message.
func (r *TriageResult) Check() error {
	var f validator
	f.count("the results", len(r.Results), fax.MaxTriage)
	for _, result := range r.Results {
		f.text("the fax's id", result.ID, MaxID)
		f.text("the refusal", result.Refused, fax.MaxReason)
	}
	return f.err
}
