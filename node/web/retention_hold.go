package web

import "github.com/faxmesh/faxmesh/clientlib/fax"

// loadRetentionHold adds to f the fax's retention hold (its protection from deletion), if the user
// may list holds.
func (r *request) loadRetentionHold(f *faxView) {
	if r.session().Rights&(fax.MayAdminister|fax.MayAudit) != 0 {
		hold, err := r.visit.RetentionHold(r.Context(), f.ID) // after an error, the fax is shown without the button
		f.RetentionHold, f.May.Protect = hold, err == nil && (hold == nil || r.administers())
	}
}

// protect sets a retention hold on a fax, or releases it if the form has the field "release".
func (r *request) protect(id string) error {
	if r.PostForm.Has("release") {
		return r.visit.DropRetentionHold(r.Context(), id)
	}
	return r.visit.PutRetentionHold(r.Context(), id, r.field("reason"))
}
