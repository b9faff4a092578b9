package web

import (
	"cmp"
	"net/url"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/phone"
	"github.com/faxmesh/faxmesh/cluster/search"
)

// receiver is where a fax is forwarded: to a number, a destination, or accounts and departments. The text that
// the user typed may stand for several receivers, so the form returns the chosen one as a token.
type receiver struct {
	accounts, departments []string
	number, destination   string
	name                  string // of the address book entry that has number
}

func (to receiver) token() string {
	if to.destination != "" {
		return url.Values{"destination": {to.destination}}.Encode()
	}
	if to.number != "" {
		return url.Values{"number": {to.number}, "name": {to.name}}.Encode()
	}
	return url.Values{"account": to.accounts, "department": to.departments}.Encode()
}

func (to receiver) isOneAccount() bool { return len(to.accounts) == 1 && len(to.departments) == 0 }

func parseReceiver(token string) (receiver, error) {
	v, err := url.ParseQuery(token)
	to := receiver{v["account"], v["department"], v.Get("number"), v.Get("destination"), v.Get("name")}
	if err != nil || (to.number+to.destination == "") == (len(to.accounts)+len(to.departments) == 0) {
		return receiver{}, fax.Errorf(fax.Invalid, "Enter a recipient.")
	}
	return to, nil
}

// assigneesNamed returns the receiver for a list of accounts, and of departments, which start with @.
func assigneesNamed(text string) (to receiver) {
	to.accounts, to.departments = splitAssignees(splitList(text))
	return to
}

// splitAssignees separates the names of accounts from those of departments, which start with @.
func splitAssignees(names []string) (accounts, departments []string) {
	for _, name := range names {
		if department, ok := strings.CutPrefix(name, "@"); ok {
			departments = append(departments, department)
		} else {
			accounts = append(accounts, name)
		}
	}
	return accounts, departments
}

// suggestion is a line in the list of static/picker.js.
type suggestion struct {
	Value  string `json:"value"` // the text that it puts into the field
	Name   string `json:"name"`
	Number string `json:"number,omitempty"`
	Where  string `json:"where,omitempty"`
	Away   string `json:"away,omitempty"` // see request.away
}

// forwardOffer is a receiver that a text in the "Send to" dialog stands for.
type forwardOffer struct {
	suggestion
	Label  string `json:"label,omitempty"` // pages of earlier releases show it beside Value
	Token  string `json:"token"`
	Action string `json:"action"`          // for the first button, as "Ask anna"
	Dials  bool   `json:"dials,omitempty"` // the fax leaves the cluster
	Files  bool   `json:"files,omitempty"` // the receiver is a destination
	Typed  bool   `json:"typed,omitempty"` // Value is the typed text, not a completion

	HandOver string         `json:"handOver,omitempty"` // for the second button, if the offer has one
	Hints    [2]intentHints `json:"hints,omitzero"`     // if the holders keep the fax, and if they lose it

	receiver receiver
}

// isNamed reports whether o is one colleague, and text consists of whole words of their name.
func (o forwardOffer) isNamed(text string) bool {
	return o.receiver.isOneAccount() && !o.Dials && search.WholeNameMatcher(text)(o.Name)
}

// offerAssignees returns the offer for a list of accounts and departments, or none unless fax id can
// be given to all of them.
func (r *request) offerAssignees(id, text string) ([]forwardOffer, error) {
	names := splitList(text)
	if len(names) == 0 || len(names) > fax.MaxAssign {
		return nil, nil
	}
	for i, name := range names {
		shown, err := r.visit.AssigneeName(r.Context(), id, name)
		if err != nil {
			return r.offerInternal(id, text), unlessRefused(err)
		}
		names[i] = shown
	}
	to, shown := assigneesNamed(text), strings.Join(names, ", ")
	offer := forwardOffer{
		suggestion: suggestion{Value: text, Name: shown},
		Token:      to.token(),
		Action:     r.T("Send to %s#action", shown),
		receiver:   to,
	}
	if shown != text {
		offer.Label = shown
	}
	offer.Away = r.away(to.accounts...)
	switch {
	case len(to.accounts) > 0:
		r.labelIntents(&offer, id)
	case !r.mustPassOn(id, to):
	case r.FormValue("selected") != "": // the dialog of a selection
		offer.Action, offer.Away = r.T("Send"), r.ErrorText(errPassOnSingly)
	default:
		offer.Action = r.T("Pass on to %s and give up access", shown)
	}
	return []forwardOffer{offer}, nil
}

// unlessRefused returns nil for an error that only rules out one meaning of a text.
func unlessRefused(err error) error {
	if slices.Contains([]fax.Kind{fax.NotFound, fax.NotAllowed, fax.Invalid}, fax.KindOf(err)) {
		return nil
	}
	return err
}

func (r *request) offerNumber(text string, to receiver) forwardOffer {
	international, _ := r.visit.InternationalNumber(r.Context(), to.number) // sending reports an invalid number
	shown := r.InlinePhone(phone.Redact(to.number))
	if n, _ := phone.Read(to.number); international != "" {
		shown = r.InlinePhone(international) + phone.Mask(n.MarkedAfter())
	}
	offer := forwardOffer{suggestion: suggestion{Value: text, Name: text, Number: r.Phone(phone.Redact(to.number))}, Token: to.token(), Action: r.T("Fax to %s#action", shown), Dials: true, receiver: to}
	offer.Label = offer.Number
	if to.name != "" {
		offer.Action = r.T("Fax to %s#action", to.name+", "+shown)
	}
	return offer
}

// offerDestinations returns the destinations for fax id whose names contain text.
func (r *request) offerDestinations(id, text string) (offers []forwardOffer) {
	if f, j, _ := r.visit.LookUpFax(r.Context(), id); f == nil && j == nil {
		return nil
	}
	destinations, _ := r.visit.UsableDestinations(r.Context()) // the other receivers report the error
	for _, d := range destinations {
		if strings.Contains(fax.Fold(d.Name), fax.Fold(text)) {
			to := receiver{destination: d.Name}
			offers = append(offers, forwardOffer{
				suggestion: suggestion{Value: d.Name, Name: d.Name, Where: r.T("destination")},
				Token:      to.token(),
				Action:     r.T("File in %s", d.Name),
				Files:      true,
				receiver:   to,
			})
		}
	}
	return offers
}

// readDestination returns the destination that is named text, if any, with the department and the people whose
// name that is too. The user must then choose.
func (r *request) readDestination(id, text string) []forwardOffer {
	named := func(name string) bool { return fax.Fold(name) == fax.Fold(text) }
	offers := slices.DeleteFunc(r.offerDestinations(id, text), func(o forwardOffer) bool { return !named(o.Name) })
	if len(offers) == 0 {
		return nil
	}
	names, _ := r.visit.Assignees(r.Context(), id, text, fax.MaxAssign) // the user may lack the right to assign
	for _, name := range names {
		if !named(name) && (named(strings.TrimPrefix(name, "@")) || named(r.personName(name))) {
			namesake, _ := r.offerAssignees(id, name) // likewise
			offers = append(namesake, offers...)
		}
	}
	return offers
}

// readReceivers returns every receiver of fax id that text may stand for, colleagues first.
func (r *request) readReceivers(id, text string) ([]forwardOffer, error) {
	offers, err := r.offerAssignees(id, text)
	if err != nil {
		return nil, err
	}
	if len(offers) == 1 && offers[0].receiver.isOneAccount() && !offers[0].Dials { // the account khan, and Omar Khan
		completions, _ := r.completeAssignees(id, text) // offerAssignees has reported any error
		for _, o := range completions {
			if o.isNamed(text) && !fax.Names(o.receiver.accounts, text) {
				offers = append(offers, o)
			}
		}
	}
	offers = append(offers, r.readDestination(id, text)...)
	n, unread := phone.Read(text)
	isNumber := unread == nil && len(n.Digits) > 2
	if isNumber {
		offers = append(offers, r.offerNumber(text, receiver{number: text}))
	}
	found, preferred, err := r.lookUp(text, fax.Exact, maxSuggestions)
	if err := unlessRefused(err); err != nil {
		return nil, err
	}
	for _, f := range found[:cmp.Or(preferred, len(found))] {
		if f.Entry == nil || isNumber && fax.Fold(f.Entry.Called()) != fax.Fold(text) { // a search also matches the numbers of entries
			continue
		}
		number, err := f.Entry.FaxTo()
		if err == nil && !slices.ContainsFunc(offers, func(o forwardOffer) bool { return fax.Digits(o.receiver.number) == fax.Digits(number) }) {
			offers = append(offers, r.offerNumber(text, receiver{number: number, name: f.Entry.Called()}))
		}
	}
	return offers, nil
}

// suggestForward responds with the completions of the typed text, and with the receivers that it stands for. With
// the parameter "colleagues", it has only the completions to colleagues and departments.
func (r *request) suggestForward() error {
	id, typed, offers := r.PathValue("id"), r.FormValue("words"), []forwardOffer{} // never nil, which would be null in JSON
	text := strings.TrimSpace(typed)
	if text == "" || len(typed) > fax.MaxEntryText {
		return r.json(offers)
	}
	if r.Form.Has("colleagues") {
		completions, err := r.completeAssignees(id, typed)
		if err != nil {
			return err
		}
		return r.json(append(offers, completions...))
	}
	completions, err := r.completeReceivers(id, typed)
	if err != nil {
		return err
	}
	readings, err := r.readReceivers(id, text)
	if err != nil {
		return err
	}
	for i := range readings {
		readings[i].Typed = true
	}
	return r.json(append(append(offers, completions...), readings...))
}

// completeReceivers returns the destinations, colleagues, departments and address book entries that typed is a part of.
func (r *request) completeReceivers(id, typed string) ([]forwardOffer, error) {
	text := strings.TrimSpace(typed)
	assignees, err := r.completeAssignees(id, typed)
	if err != nil {
		return nil, err
	}
	offers := append(r.offerDestinations(id, text), assignees...)
	found, _, err := r.lookUp(text, fax.Contains, maxSuggestions)
	for _, f := range found {
		if f.Entry == nil {
			continue
		}
		if number, err := matchedNumber(f.Entry, text); err == nil {
			offers = append(offers, r.offerNumber(f.Entry.Called(), receiver{number: number, name: f.Entry.Called()}))
		}
	}
	return offers, unlessRefused(err)
}

// completeAssignees completes the last name in a list of accounts and departments.
func (r *request) completeAssignees(id, typed string) (offers []forwardOffer, err error) {
	last := strings.TrimSpace(typed[strings.LastIndexAny(typed, ",;")+1:])
	if last == "" {
		return nil, nil
	}
	names, err := r.visit.Assignees(r.Context(), id, last, maxSuggestions)
	if err != nil {
		return r.completeInternal(id, typed), unlessRefused(err) // an outgoing fax cannot be assigned
	}
	for _, name := range names {
		offer, err := r.offerAssignees(id, strings.TrimSpace(typed[:strings.LastIndex(typed, last)]+name))
		if err != nil {
			return nil, err
		}
		offers = append(offers, offer...)
	}
	return offers, nil
}
