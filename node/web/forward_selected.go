package web

import (
	"errors"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// forwardSelected handles the "Send to" form of a list. If its text names no colleagues but a number, it
// joins the faxes into one. It asks first, because Enter submits that form.
func (r *request) forwardSelected(ids []string) error {
	if r.PostForm.Has("receiver") {
		return r.sendJoined(ids)
	}
	offers, err := r.readReceivers(ids[0], r.field("who"))
	if token := r.field("chosen"); token != "" {
		offers = make([]forwardOffer, 1)
		offers[0].receiver, err = parseReceiver(token)
	}
	switch {
	case err != nil:
		return err
	case len(offers) == 1 && offers[0].receiver.destination != "":
		return r.openFiling(ids, nil, offers[0].receiver.destination)
	case slices.ContainsFunc(offers, func(o forwardOffer) bool { return o.Files }):
		return errNoReceiverChosen
	case hasNamesakes(offers):
		return chooseAmong(offers)
	case len(offers) == 0:
		to, err := r.colleagueNamed(ids[0], r.field("who"))
		if err != nil {
			return err
		}
		if to.isOneAccount() {
			r.PostForm.Set("who", to.accounts[0])
		}
		return r.triageFaxes(actionAssign, ids)
	case offers[0].receiver.number == "":
		return r.triageFaxes(actionAssign, ids)
	case len(offers) > 1:
		return fax.Errorf(fax.Invalid, "A fax can be forwarded to only one fax number at a time.")
	}
	_, err = r.confirmNumbers(nil, offers[0].receiver.number) // sending reports any error but a question
	doubts, _ := errors.AsType[questions](err)
	return r.askToJoin(ids, offers[0].receiver, doubts)
}

func (r *request) askToJoin(ids []string, to receiver, doubts questions) error {
	r.PostForm.Set("receiver", to.token())
	r.PostForm.Del("confirm")
	page := confirmPage{Questions: doubts, Changes: r.earlierForwards(ids), Proceed: r.offerNumber("", to).Action}
	return r.confirmation(r.T("Send %d fax?|Send %d faxes as one fax?", len(ids)), page)
}

func (r *request) sendJoined(ids []string) error {
	to, err := parseReceiver(r.PostFormValue("receiver"))
	if err != nil || to.number == "" {
		return fax.Errorf(fax.Invalid, "Enter a fax number.")
	}
	var joined []fax.Versioned
	seen := r.seenVersions()
	for _, id := range ids[1:] {
		joined = append(joined, fax.Versioned{ID: id, Version: seen[id]})
	}
	err = r.forwardTo(ids[0], to, fax.Order{Joined: joined})
	if doubts, ok := errors.AsType[questions](err); ok {
		return r.askToJoin(ids, to, doubts)
	}
	if err != nil {
		return r.afterAction(err)
	}
	return r.confirmForward(ids[0], to, false, r.T("Being faxed: %s.", r.T("%d fax|%d faxes", len(ids))), ids[1:]...)
}
