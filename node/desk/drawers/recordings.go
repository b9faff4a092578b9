package drawers

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/calls"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/desk/access"
	"github.com/faxmesh/faxmesh/node/internal/disclosure"
)

// mayRecord includes the right to see every fax, because a recording holds the pages of its call.
const mayRecord = fax.MayAdminister | fax.MaySeeAll

// RecordCalls starts recording the calls that plan selects, or stops recording if plan is nil.
func (d Drawers) RecordCalls(ctx context.Context, plan *calls.Plan) (none calls.Recordings, err error) {
	a, err := d.Who(mayRecord)
	if err != nil {
		return none, err
	}
	var p calls.Plan
	entry := fax.Activity{At: access.Now(), Who: a.By(), Node: d.Node, What: "recording-stop"}
	if plan != nil {
		if p, err = d.completePlan(*plan); err != nil {
			return none, err
		}
		entry.What = "recording-start"
		entry.Detail = fmt.Sprintf("line=%s number=%s calls=%d hours=%d", cmp.Or(p.Line, "*"), cmp.Or(p.Number, "*"), p.Calls, p.Hours)
	}
	l, err := d.cfg.Recorders.SetPlan(ctx, p)
	if err == nil || len(l.Missing) > 0 { // a node may have accepted the plan without responding
		d.Note(entry)
	}
	return l, err
}

// completePlan validates p, fills in its defaults and gives its number the cluster-wide form.
func (d Drawers) completePlan(p calls.Plan) (_ calls.Plan, err error) {
	p.Line, p.Calls, p.Hours = strings.TrimSpace(p.Line), cmp.Or(p.Calls, calls.DefaultPlanCalls), cmp.Or(p.Hours, calls.DefaultPlanHours)
	if err := p.Check(); err != nil || p.Number == "" {
		return p, err
	}
	if p.Number, err = d.Numbers.Blocked(p.Number); err != nil {
		return p, fax.Errorf(fax.Invalid, "%v", err)
	}
	return p, nil
}

// Recordings lists the recorded calls, and the nodes that are recording.
func (d Drawers) Recordings(ctx context.Context) (calls.Recordings, error) {
	if _, err := d.Who(mayRecord); err != nil {
		return calls.Recordings{}, err
	}
	return d.cfg.Recorders.List(ctx), nil
}

// Recording opens the pcap file of a call, and adds that to the history of each fax in it.
func (d Drawers) Recording(ctx context.Context, callID string) (doc fax.Document, file io.ReadCloser, err error) {
	a, err := d.WhoFor(fax.ScopeView, mayRecord)
	if fax.KindOf(err) == fax.NotAllowed {
		d.NotAllowed(a, "", err.Error())
	}
	if err != nil {
		return doc, nil, err
	}
	x, r, err := d.cfg.Recorders.Open(ctx, callID)
	if err != nil {
		return doc, nil, err
	}
	for _, id := range x.Faxes {
		if err := d.Disclose(a, disclosure.Recording(x.Call.ID), id); err != nil {
			return doc, nil, err
		}
	}
	return fax.Document{Hash: x.Hash, Size: x.Size}, io.NopCloser(r), nil
}
