package web

import (
	"cmp"
	"net/http"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/api"
)

// sendDraft implements api.Config.SendDraft. It has the effect of opening the draft and pressing Send.
func (s *Server) sendDraft(q *http.Request, v api.Visit, saved fax.Draft, options api.DraftSending) (fax.Job, error) {
	profile, err := v.Profile(q.Context())
	if err != nil {
		return fax.Job{}, err
	}
	session := &visit{fullVisit: complete(v.(Visit))} // authenticateAPI has returned v
	r := &request{Server: s, Request: q, Locale: localeOf(q, profile), visit: session}
	var d draft
	if !overridesProfile(saved) {
		d = newDraft(profile)
	}
	d.load(saved)
	d.Order, d.Zone, d.Password, d.Seen = d.ID, r.Zone, options.Password, versions{d.answered(): options.Version}
	o, err := d.order()
	if err != nil {
		return fax.Job{}, err
	}
	to, err := r.recipients(d)
	if err := cmp.Or(err, d.schedule(&o)); err != nil {
		return fax.Job{}, err
	}
	o.ID, o.Confirm = d.ID, options.Confirm
	o.AllowIncomplete, o.AllowUnredacted = options.AllowIncomplete, options.AllowUnredacted
	o.Tell = true // an island cannot know whether another node has sent the draft
	j, err := r.submitTo(o, to)
	if err != nil {
		return j, err
	}
	r.closeSent(d)
	return j, nil
}
