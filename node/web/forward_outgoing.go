package web

import (
	"cmp"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// offerInternal returns the offer to send the outgoing fax id to the named colleague, if that is possible.
func (r *request) offerInternal(id, name string) []forwardOffer {
	c, err := r.visit.InternalRecipient(r.Context(), id, name)
	if err != nil {
		return nil
	}
	to, shown := receiver{accounts: []string{c.Account}}, cmp.Or(c.FullName, c.Account)
	return []forwardOffer{{
		suggestion: suggestion{Value: name, Name: shown, Away: r.away(c.Account)},
		Token:      to.token(),
		Action:     r.T("Fax to %s#action", shown),
		Dials:      true, // for the field with the message
		receiver:   to,
	}}
}

// completeInternal is offerInternal for the members of the user's departments whose names contain text.
func (r *request) completeInternal(id, text string) (offers []forwardOffer) {
	colleagues, _ := r.visit.Colleagues(r.Context()) // the user can still type a whole name
	for _, c := range colleagues {
		if len(offers) < maxSuggestions && strings.Contains(fax.Fold(c.Account+"\n"+c.FullName), fax.Fold(text)) {
			offers = append(offers, r.offerInternal(id, c.Account)...)
		}
	}
	return offers
}

// forwardInternally handles the "Send to" form for an outgoing fax and a colleague.
func (r *request) forwardInternally(id string, to receiver, pages []int) error {
	switch {
	case len(to.accounts) != 1 || len(to.departments) > 0:
		return fax.Errorf(fax.Invalid, "An outgoing fax can be forwarded to one colleague or one fax number.")
	case r.postedComment() != "":
		return fax.Errorf(fax.Invalid, "Your colleague gets a new fax, without comments. Write a message instead.")
	}
	to.name = r.personName(to.accounts[0])
	if err := r.forwardTo(id, to, fax.Order{Pages: pages, Colleague: to.accounts[0]}); err != nil || !fromScript(r.Request) {
		return r.afterAction(err)
	}
	return r.json(forwardResponse{Text: r.T(outcomes[actionAssign].text, 1), Fax: id})
}
