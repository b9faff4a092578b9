package ledger

import (
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// TitleFax sets the title of a received fax, or removes it if Title is empty.
type TitleFax struct {
	Fax   string     `msgpack:"f"`
	Title string     `msgpack:"i"`
	By    string     `msgpack:"b"`
	Node  string     `msgpack:"d"`
	At    fax.Millis `msgpack:"t"`
}

func (c TitleFax) apply(d *delta) (*fax.Job, error) {
	f := load[receivedRecord](d, inReceived, c.Fax)
	if f == nil {
		return nil, fax.Errorf(fax.NotFound, "there is no received fax %.80q", c.Fax)
	}
	title := clip(c.Title, fax.MaxTitle)
	if title == f.Title {
		return nil, nil
	}
	f.Title = title
	d.store(inReceived, f.ID, *f)
	d.reindex(f.location().ref)
	// The record omits the title, which must not outlive the fax.
	d.record(fax.Activity{At: c.At, Who: who(c.By, c.Node), Node: c.Node, What: "set-title", Object: f.ID})
	return nil, nil
}

// LabelFax replaces the labels of a received fax.
type LabelFax struct {
	Fax    string     `msgpack:"f"`
	Labels []string   `msgpack:"l,omitempty"`
	By     string     `msgpack:"b"`
	Node   string     `msgpack:"d"`
	At     fax.Millis `msgpack:"t"`
}

func (c LabelFax) apply(d *delta) (*fax.Job, error) {
	f := load[receivedRecord](d, inReceived, c.Fax)
	if f == nil {
		return nil, fax.Errorf(fax.NotFound, "there is no received fax %.80q", c.Fax)
	}
	if err := fax.CheckLabels(c.Labels); err != nil || slices.Equal(c.Labels, f.Labels) {
		return nil, err
	}
	f.Labels = c.Labels
	d.store(inReceived, f.ID, *f)
	d.reindex(f.location().ref)
	d.record(fax.Activity{At: c.At, Who: who(c.By, c.Node), Node: c.Node, What: "set-labels", Object: f.ID}) // without the labels, as for TitleFax
	return nil, nil
}
