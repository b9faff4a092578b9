package web

import (
	"cmp"
	"errors"
	"net/http"
	"net/url"
	"slices"
	"strconv"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// filingURL returns the screen for the first of the faxes. The others follow it. in is the URL of their list.
func filingURL(ids []string, pages []int, destination, in string) string {
	query := url.Values{"in": {in}, "then": ids[1:]}
	if destination != "" {
		query.Set("to-1", destination)
	}
	for _, page := range pages {
		query.Add("only", strconv.Itoa(page))
	}
	return "/fax/" + url.PathEscape(ids[0]) + "/file?" + query.Encode()
}

// openFiling handles "Send to" for a destination. It saves the comment, and leads to the fields.
func (r *request) openFiling(ids []string, pages []int, destination string) error {
	if r.field("message") != "" {
		return errMessageNeedsNumber
	}
	if len(ids) > fax.MaxTriage {
		return fax.Errorf(fax.Invalid, "Select at most %d faxes.", fax.MaxTriage)
	}
	for _, id := range ids {
		switch _, j, _ := r.visit.LookUpFax(r.Context(), id); {
		case j != nil && len(ids) == 1:
			return r.fileOutgoing(j.ID, pages, destination)
		case j != nil:
			return fax.Errorf(fax.Invalid, "File outgoing faxes one at a time.")
		}
	}
	if err := r.noteOnEach(ids); err != nil {
		return err
	}
	return r.leave(departure{Next: filingURL(ids, pages, destination, r.field("in"))})
}

// fileCopy handles the button File of an outgoing fax.
func (r *request) fileCopy() error { return r.openFiling([]string{r.PathValue("id")}, nil, "") }

// departure is the response to a form that leads to another page.
type departure struct {
	Next string     `json:"next"`
	Text string     `json:"text,omitempty"` // shown on that page
	Undo fax.Action `json:"undo,omitempty"`
}

func (r *request) leave(d departure) error {
	if fromScript(r.Request) {
		return r.json(d)
	}
	http.Redirect(r.w, r.Request, d.Next, http.StatusSeeOther)
	return nil
}

// filing shows the screen that splits and files a fax, and handles its form.
func (r *request) filing() error {
	p, err := r.loadFilingPage()
	if err != nil {
		return err
	}
	var refusal error
	if r.Method == http.MethodPost {
		p.Work.Seen = r.PostFormValue(seenField)
	}
	if r.Method == http.MethodPost && !slices.ContainsFunc([]string{"arrange", "cuts", "search"}, r.PostForm.Has) {
		refusal = r.submitFiling(p)
		isOnScreen := fax.KindOf(refusal) == fax.Invalid || fax.KindOf(refusal) == fax.Unconfirmed
		if refusal == nil || fromScript(r.Request) && !isOnScreen {
			return refusal
		}
	}
	r.describeParts(p)
	code := http.StatusOK
	if refusal != nil {
		code = httpStatus(refusal)
		r.placeErrors(p, refusal)
	}
	title := r.T("File#action")
	if len(p.Destinations) == 0 {
		title = r.T("Split")
	}
	return r.render(code, "filing", title, "", p)
}

func (r *request) placeErrors(p *filingPage, err error) {
	p.Wrong = r.errorText(r.Request, r.Locale, err)
	if fax.KindOf(err) == fax.Unconfirmed {
		p.Wrong = r.T("Nothing was filed. Look at the page, and tick the box if the person is right.")
	}
	refused, _ := errors.AsType[fax.FieldErrors](err)
	for _, e := range refused {
		if c := p.Parts[e.Paper].People; c != nil && c.Field == e.Field {
			c.Wrong, p.Wrong = r.ErrorText(e.Err), r.T("Nothing was filed. Correct the marked fields.")
		}
		for _, input := range p.Parts[e.Paper].Inputs {
			if input.Name == e.Field {
				input.Wrong, p.Wrong = r.ErrorText(e.Err), r.T("Nothing was filed. Correct the marked fields.")
			}
		}
	}
}

func (r *request) submitFiling(p *filingPage) error {
	switch {
	case !slices.EqualFunc(p.Parts, r.PostForm["part"], func(part *filingPart, shown string) bool { return part.Key == shown }):
		return fax.Errorf(fax.Invalid, "The parts have changed. Check them, and confirm again.")
	case slices.ContainsFunc(p.Parts, r.hasUnnamedChoice):
		return fax.Errorf(fax.Invalid, "Nothing was filed yet. Check the name, and confirm again.")
	case p.Filed() > 0:
		return r.fileParts(p)
	case p.Total == 1 || len(p.Sheets) < p.Total: // a split would finish the pages that are not on the screen
		return fax.Errorf(fax.Invalid, "choose a destination")
	}
	var parts []fax.Part
	for _, part := range p.Parts {
		parts = append(parts, fax.Part{Pages: part.Pages, Title: part.Title})
	}
	return r.splitInto(p.received, parts)
}

func (r *request) fileParts(p *filingPage) error {
	if doubts := r.missedCuts(p); len(doubts) > 0 && !r.PostForm.Has("together") {
		r.PostForm.Set("together", "1")
		return r.confirmation(r.T("Whose pages are these?"), confirmPage{Duplicate: r.Join(doubts...), Proceed: r.T("File them nevertheless")})
	}
	request := fax.FilingRequest{
		Fax:     p.ID,
		Key:     r.idFrom(),
		Version: r.seenVersions()[p.ID],
		Confirm: r.PostForm.Has("duplicate"),
		List:    p.List,
		Strict:  true,
	}
	for _, part := range p.Parts {
		part.AllowUnconfirmed = r.overridesDoubt(p, part)
		request.Papers = append(request.Papers, part.Paper)
	}
	for _, s := range p.Sheets {
		if s.Omitted {
			request.LeftOut = append(request.LeftOut, s.Number)
		}
	}
	filings, err := r.visit.File(r.Context(), request)
	if fax.KindOf(err) == fax.Duplicate {
		return r.askDuplicate(err, r.T("File these pages again?"), r.T("File again"))
	}
	if err != nil {
		return r.afterAction(err)
	}
	text := r.T("“%s”: %s", cmp.Or(p.Named(), p.Subject()), r.T("Being delivered to %s", destinationNames(filings)))
	if rest := r.PostForm["then"]; len(rest) > 0 {
		return r.leave(departure{Next: filingURL(rest, nil, filings[0].Destination, p.place.address()), Text: text})
	}
	p.place.filter.advance = true
	return r.leave(departure{Next: p.place.faxAddress(p.ID), Text: text})
}
