package web

import (
	"net/http"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// totpForm is the section of My settings for the second factor.
type totpForm struct {
	Offered, On, Required bool
	RecoveryCodes         int
	Wrong                 string
}

// fillCredentials sets the fields of p that describe how the user signs in: whether the account is
// external, and the state of its second factor.
func (r *request) fillCredentials(p *settingsPage) error {
	a, err := r.visit.Account()
	f := &p.TOTP
	p.External = a.External != nil
	f.Offered, f.On, f.Required, f.RecoveryCodes = !a.Visitor && !a.From(fax.SourceOIDC), a.TOTP, a.TOTPRequired, a.RecoveryCodes
	return err
}

func (r *request) removeTOTP(name string) error {
	return r.visit.RemoveTOTP(r.Context(), name, r.field("code"))
}

// turnOffTOTP removes the user's own second factor, which ends the session.
func (r *request) turnOffTOTP() error {
	switch err := r.removeTOTP(r.session().Account); fax.KindOf(err) {
	case fax.CodeRequired, fax.Conflict, fax.Busy:
		return r.renderSettings(http.StatusUnprocessableEntity, settingsPage{TOTP: totpForm{Wrong: r.ErrorText(err)}})
	default:
		if err != nil {
			return err
		}
	}
	return r.signOut()
}
