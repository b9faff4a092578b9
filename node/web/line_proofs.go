package web

import (
	"cmp"
	"net/http"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/calls"
	"github.com/faxmesh/faxmesh/clientlib/fax"
)

var proofBadges = map[calls.Verdict]badge{
	calls.Running:  {Sign: "clock", Text: msg("Test in progress")},
	calls.Passed:   goodBadge(msg("Test passed")),
	calls.Partial:  warnBadge(msg("Test passed in part")),
	calls.Failed:   badBadge(msg("Test failed")),
	calls.Untested: warnBadge(msg("Not tested by a call")),
}

// claimNames is indexed like calls.Claims.
var claimNames = []string{msg("To the SIP server and back"), msg("Out to the world"), msg("In from the world")}

var claimBadges = map[calls.ClaimState]badge{
	calls.Proven:    goodBadge(msg("%s: proven")),
	calls.Disproven: badBadge(msg("%s: failed")),
	calls.NotTried:  warnBadge(msg("%s: not tried")),
}

// proofView shows the latest proof of a line. Its texts are translated.
type proofView struct {
	calls.Proof
	Badge   badge
	When    string
	Claimed []badge
	Servers []proofRowView
	Changes []string // the remedy
}

type proofRowView struct {
	calls.ProofRow
	Badge  badge
	Pixels string
}

func (r *request) proofBadge(v calls.Verdict) badge {
	b := proofBadges[v]
	b.Text = r.T(b.Text)
	return b
}

// viewProof returns the view of the named line's proof, or nil.
func (r *request) viewProof(all []calls.Proof, name string) *proofView {
	i := slices.IndexFunc(all, func(p calls.Proof) bool { return p.Name == name })
	if i < 0 {
		return nil
	}
	p := all[i]
	v := &proofView{Proof: p, Badge: r.proofBadge(p.Verdict), When: r.when(p.Started)}
	callFailed := slices.ContainsFunc(p.Rows, func(row calls.ProofRow) bool { return row.Verdict == calls.Failed })
	onlySent := p.Claims != nil && p.Claims[calls.ToWorld].State == calls.Proven && p.Claims[calls.FromWorld].State == calls.NotTried
	switch { // the verdict also follows the claims
	case p.Verdict == calls.Failed && !callFailed:
		v.Badge.Text = r.T("Outside calls have failed")
	case p.Verdict.Transmitted() && callFailed:
		v.Badge.Text = r.T("A fax has succeeded since this test")
	case p.Verdict == calls.Partial && onlySent:
		v.Badge.Text = r.T("A fax went out. Check that it arrived, and have one sent back.")
	}
	for i, c := range p.Claims {
		if onlySent && i == int(calls.ServerAndBack) && c.State == calls.NotTried {
			continue // the first received fax proves this too
		}
		b := claimBadges[c.State]
		b.Text = r.T(b.Text, r.T(claimNames[i]))
		if c.At != 0 {
			b.Text += " · " + r.when(c.At)
		}
		v.Claimed = append(v.Claimed, b)
	}
	for _, row := range v.Rows {
		server := proofRowView{ProofRow: row, Badge: r.proofBadge(row.Verdict)}
		if row.Verdict == calls.Partial && p.Outside != "" && row.CameInAt == "" {
			server.Badge = goodBadge(r.T("Went out"))
		}
		if row.Identical != nil {
			server.Pixels = r.T("Different")
			if *row.Identical {
				server.Pixels = r.T("Identical")
			}
		}
		v.Servers = append(v.Servers, server)
	}
	for _, e := range v.Remedy() {
		v.Changes = append(v.Changes, e.Name+"="+e.Value+" ("+r.scopeName(e.Site, e.Node)+")")
	}
	return v
}

// testFaxPage is the data of the page "Test fax".
type testFaxPage struct {
	Form  form
	Lines []calls.Proof
	Proof *proofView // of the chosen line; nil if there is no line
	Next  *link
}

// loadTestFax chooses the line in the URL.
func (r *request) loadTestFax() (p testFaxPage, err error) {
	p.Next = r.nextStep(testFaxPath)
	p.Lines, err = r.visit.LineProofs(r.Context())
	p.Proof = cmp.Or(r.viewProof(p.Lines, r.URL.Query().Get("line")), r.defaultProof(p.Lines))
	return p, err
}

// defaultProof returns the first line with a failed claim, or else the first, or nil.
func (r *request) defaultProof(all []calls.Proof) *proofView {
	if len(all) == 0 {
		return nil
	}
	return r.viewProof(all, all[max(0, slices.IndexFunc(all, proofFailed))].Name)
}

func proofFailed(p calls.Proof) bool {
	return slices.ContainsFunc(p.Claims, func(c calls.Claim) bool { return c.State == calls.Disproven })
}

func (r *panelRequest) testFax() error {
	p, err := r.loadTestFax()
	if err != nil {
		return err
	}
	if r.URL.Query().Has("saved") {
		p.Form.Done = msg("Saved. Send another test fax to check the new settings.")
	}
	return r.render(http.StatusOK, "test-fax", r.T("Test fax"), testFaxPath, p)
}

// sendTestFax starts a proof, or saves the remedy that one has found.
func (r *panelRequest) sendTestFax() error {
	p, err := r.loadTestFax()
	if err != nil {
		return err
	}
	query := r.URL.Query()
	query.Set("line", r.field("line"))
	query.Del("saved")
	shown := r.viewProof(p.Lines, r.field("line"))
	switch {
	case r.field("save") == "":
		_, err = r.visit.ProveLine(r.Context(), r.field("line"), r.field("number"))
	case shown == nil || shown.ID != r.field("save"):
		err = fax.Errorf(fax.Conflict, "There is a newer test. Check its result first.")
	default:
		_, err = r.visit.ChangeSettings(r.Context(), shown.Remedy())
		query.Set("saved", "")
	}
	if err != nil {
		p.Form = r.rejected("", err)
		if fax.FieldOf(err) == "number" {
			p.Form.Field = "number"
		}
		return r.render(httpStatus(err), "test-fax", r.T("Test fax"), testFaxPath, p)
	}
	http.Redirect(r.w, r.Request, testFaxPath+"?"+query.Encode(), http.StatusSeeOther)
	return nil
}
