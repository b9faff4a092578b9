package web

import (
	"cmp"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// alarmMailOffer returns the user's mail settings while nobody gets alarms by mail, and otherwise nil.
func (r *request) alarmMailOffer() (*fax.MailAccount, error) {
	all, err := r.visit.MailAccounts(r.Context())
	own := fax.MailAccount{Account: r.session().Account}
	for _, m := range all {
		if slices.Contains(m.Notify, fax.MailAlarms) {
			return nil, nil
		} else if fax.Fold(m.Account) == fax.Fold(own.Account) {
			own = m
		}
	}
	return &own, err
}

// acceptAlarmMail adds alarms to the result of alarmMailOffer. An account keeps the address that it has.
func (r *request) acceptAlarmMail(m *fax.MailAccount) error {
	if m == nil {
		return nil
	}
	own := *m
	own.Address, own.Notify, own.Undecided = cmp.Or(m.Address, r.field("address")), append(m.Notify, fax.MailAlarms), false
	if err := own.Check(); err != nil { // the desk would take an empty address for a removal
		return err
	}
	return r.visit.PutMailAccount(r.Context(), own)
}
