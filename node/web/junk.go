package web

import "github.com/faxmesh/faxmesh/clientlib/fax"

// actionNotJunk takes faxes out of the junk, whether a user or a rule has put them there.
const actionNotJunk fax.Action = "not-junk"

// notJunk reopens faxes. One that a rule has filed has no recipient yet, so it is routed again.
func (r *request) notJunk(ids []string) ([]fax.Triaged, error) {
	results, err := r.triageIn(fax.ActionReopen, ids)
	for i, result := range results {
		if f, _, _ := r.visit.LookUpFax(r.Context(), result.ID); f != nil && f.Junk && err == nil {
			results[i], err = fax.Triaged{ID: f.ID, Changed: true}, r.visit.RestoreJunk(r.Context(), f.ID)
		}
	}
	return results, err
}

// restoreJunk handles the form of earlier releases.
func (r *request) restoreJunk() error {
	return r.afterAction(r.visit.RestoreJunk(r.Context(), r.field("id")))
}
