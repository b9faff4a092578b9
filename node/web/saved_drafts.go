package web

import (
	"cmp"
	"context"
	"net/http"
	"net/url"
	"reflect"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/phone"
)

// stored converts the form data d to the fax.Draft that is saved under id.
func (d draft) stored(id string) fax.Draft {
	saved := fax.Draft{ID: id, Fields: d.Fields}
	if d.Handed {
		saved.Handover = &fax.Handover{}
	}
	for i, number := range d.To {
		saved.To = append(saved.To, fax.Recipient{Number: number, Name: d.Names[i]})
	}
	for _, f := range d.Files() {
		saved.Documents = append(saved.Documents, fax.DraftDocument{Upload: f.ID, Name: f.Name})
	}
	return saved
}

// load is the inverse of stored. Fields that saved lacks keep their values.
func (d *draft) load(saved fax.Draft) {
	for _, f := range saved.Fields {
		if f.Name != fax.DraftWindow {
			d.set(f.Name, f.Value)
		}
	}
	for _, to := range saved.To {
		d.To, d.Names = append(d.To, to.Number), append(d.Names, to.Name)
	}
	for _, doc := range saved.Documents {
		d.Uploads, d.Titles = append(d.Uploads, doc.Upload), append(d.Titles, doc.Name)
	}
	d.Version = saved.Updated
	if d.ID, d.Handed = saved.ID, saved.Handover.Is(fax.HandoverReceived); d.Handed {
		d.Next = "/drafts/next"
	}
}

// saveDraft saves the New fax form as a draft, and responds with the draft's URL in the Location
// header. The page's script calls it after every change. A form without a draft ID, as when files
// are dropped on another page, creates a new draft.
func (r *request) saveDraft() error {
	d, err := r.readDraft()
	if err != nil {
		return err
	}
	d.ID = cmp.Or(d.ID, r.cfg.NewID())
	behind, err := r.storeDraft(d)
	if fax.KindOf(err) == fax.Conflict { // two windows saved at once
		behind, err = r.storeDraft(d)
	}
	if err != nil {
		return err
	}
	if behind {
		r.w.Header().Set("X-Draft-Merged", "1")
	}
	r.w.Header().Set("Location", draftURL(d.ID))
	r.w.WriteHeader(http.StatusNoContent)
	return nil
}

// storeDraft saves a form. If the form is behind the stored draft, only its changes are applied.
func (r *request) storeDraft(d draft) (behind bool, err error) {
	stored, err := r.storedDraft(d.ID)
	if err != nil {
		return false, err
	}
	next, base := withoutLists(d.stored(d.ID)), d.base()
	switch behind = d.behind(stored); {
	case behind && reflect.DeepEqual(next, base):
		return true, nil
	case behind:
		next = mergeDrafts(base, next, stored)
	case d.Window != "":
		next.Fields = append(next.Fields, fax.DraftField{Name: fax.DraftWindow, Value: d.Window})
	}
	next.Replaces = stored.Updated
	return behind, r.visit.AutosaveDraft(r.Context(), next)
}

// storedDraft returns one of the user's drafts, or a zero Draft. It does not wait for a quorum.
func (r *request) storedDraft(id string) (fax.Draft, error) {
	all, err := r.visit.Drafts(r.Context())
	if i := slices.IndexFunc(all, func(d fax.Draft) bool { return d.ID == id }); i >= 0 {
		return all[i], nil
	}
	return fax.Draft{}, err
}

// showIfBehind reports whether a form must not be sent because it is behind its draft or the timeline
// of its original. It then saves the form's changes and leads to the result.
func (r *request) showIfBehind(d draft) (bool, error) {
	if d.Window == "" {
		return false, nil
	}
	stored, err := r.storedDraft(d.ID)
	reason := "1"
	switch {
	case err != nil:
		return false, err
	case d.behind(stored):
	case d.ID != "" && !d.Again && r.checkVersions(d.Seen) != nil: // a first try may have sent the draft
		reason = "comment"
	default:
		return false, nil
	}
	err = r.showAgain(d, reason)
	return err == nil, err
}

// showAgain saves a form that was not sent, and redirects to it. See mergeNote for the reasons.
func (r *request) showAgain(d draft, reason string) error {
	if _, err := r.storeDraft(d); err != nil {
		return err
	}
	status := http.StatusSeeOther
	if fromScript(r.Request) {
		status = http.StatusPreconditionFailed
	}
	address := draftAddress(d.stored(d.ID)) + "&merged=" + reason
	if version := d.Seen[d.answered()]; version != "" {
		address += "&since=" + url.QueryEscape(version)
	}
	http.Redirect(r.w, r.Request, address, status)
	return nil
}

// mergeNote returns the notice of a page that has caught up with another window or a comment.
func (r *request) mergeNote() badge {
	switch r.URL.Query().Get("merged") {
	case "":
		return badge{}
	case "comment":
		return badge{Colour: "warn", Sign: "comment", Head: r.T("Nothing was sent yet. A colleague has acted in the meantime: read the marked entries first.")}
	}
	return badge{Colour: "warn", Sign: "alarm", Head: r.T("This draft was changed in another window."), More: r.T("It now has the changes of both, and has not been sent. Please check it.")}
}

// openDraft fills p with the draft that the URL names, if any. The fax gets the draft's ID, so a draft
// that is open in two tabs is sent once.
func (r *request) openDraft(p *composePage) error {
	id := r.FormValue("draft")
	if p.Draft.ID = p.Order; id == "" {
		p.Handover = r.handoverForm(fax.Draft{}, p.Draft.Original)
		return nil
	}
	saved, err := r.visit.Draft(r.Context(), id)
	if fax.KindOf(err) == fax.NotFound {
		p.Wrong = r.ErrorText(err)
		return nil
	} else if err != nil {
		return err
	}
	if overridesProfile(saved) {
		p.Draft = draft{Next: p.Draft.Next}
	}
	p.Draft.load(saved)
	p.Handover = r.handoverForm(saved, saved.Original)
	p.showRecipients(saved.To)
	p.Order, p.Wrong, p.Day = id, r.Sentence(saved.Note), cmp.Or(p.Draft.Day, p.Day)
	return nil
}

// overridesProfile reports whether the form of a draft has been saved, so that the profile's defaults no longer
// apply. A print job sets only its page ranges.
func overridesProfile(saved fax.Draft) bool {
	return slices.ContainsFunc(saved.Fields, func(f fax.DraftField) bool { return f.Name != "only" })
}

// discardSent deletes the draft of a fax that has been submitted.
func (r *request) discardSent(id string) {
	if id != "" {
		if err := r.visit.DiscardDraft(context.WithoutCancel(r.Context()), id); err != nil {
			r.cfg.Log.Warn("cannot delete the draft of a submitted fax", "draft", id, "err", err)
		}
	}
}

type draftsPage struct {
	Rows []row
	Held *heldOriginal // set after recallDraft
}

func (r *request) drafts() error {
	all, err := r.visit.Drafts(r.Context())
	if err != nil {
		return err
	}
	handed, err := r.visit.HandedDrafts(r.Context())
	if err != nil {
		return err
	}
	given := slices.DeleteFunc(handed, func(d fax.Draft) bool { return !d.Handover.Is(fax.HandoverGiven) })
	p := draftsPage{r.draftRows(append(all, given...)), r.heldOriginal(r.FormValue("original"), r.FormValue("colleague"))}
	return r.render(http.StatusOK, "drafts", r.T("Drafts"), "/drafts", p)
}

func (r *request) draftRows(all []fax.Draft) (rows []row) {
	var thumbnails []string
	for _, d := range all {
		x := r.draftRow(r.draftSubject(d), d)
		x.At, x.Time = d.Updated, r.ShortTime(d.Updated.Time())
		rows = append(rows, x)
		if x.ID != "" {
			thumbnails = append(thumbnails, x.ID)
		}
	}
	if len(thumbnails) > 0 {
		_ = r.visit.Listed(r.Context(), thumbnails) // one entry; after an error, each is recorded when it is served
	}
	return rows
}

// draftRow adds the link and the status of d to x.
func (r *request) draftRow(x row, d fax.Draft) row {
	x.Draft, x.Address, x.Given, x.State = d.ID, draftAddress(d), d.Handover.Is(fax.HandoverGiven), r.handoverBadge(d.Handover)
	x.Said, x.State.Text = cmp.Or(x.Said, x.State.More), cmp.Or(x.State.Text, x.State.Head)
	if d.Note != "" {
		x.State = warnBadge(r.Sentence(d.Note))
	}
	if x.Given {
		x.Address = "/drafts"
	}
	return x
}

// draftSubject returns a row with the first two lines for d. The copy of a received fax looks like its original.
func (r *request) draftSubject(d fax.Draft) (x row) {
	original := d.Field("original")
	if original != "" {
		if f, _, _ := r.visit.LookUpFax(r.Context(), original); f != nil { // otherwise the draft describes itself
			x = r.receivedRow(*f)
			x.Person = r.visit.Caption(r.Context(), f.ID).Person
			return r.withNames([]row{x})[0]
		}
	}
	if x.Title = r.faxName(original); x.Title == "" && len(d.Documents) > 0 {
		x.Title = d.Documents[0].Name
	}
	var to []string
	for _, one := range d.To {
		to = append(to, phone.Redact(cmp.Or(one.Name, one.Number)))
	}
	return row{Title: cmp.Or(d.Field("subject"), x.Title, r.T("Untitled")), Name: strings.Join(to, "; ")}
}

func (r *request) discardDraft() error {
	if err := r.visit.DiscardDraft(r.Context(), r.field("draft")); err != nil || fromScript(r.Request) {
		return r.afterAction(err)
	}
	http.Redirect(r.w, r.Request, "/drafts", http.StatusSeeOther)
	return nil
}

// printerPage is the data of the page "Print to fax". URL is empty if the node has no fax printer.
type printerPage struct {
	URL, WindowsURL, CUPSURL string
	Replaced                 bool
}

// printer shows the user's secret print-to-fax URL. A POST first replaces it with a new one.
func (r *request) printer() error {
	p := printerPage{Replaced: r.Method == http.MethodPost}
	if r.cfg.Printer != nil {
		secret, err := r.visit.PrinterSecret(r.Context(), p.Replaced)
		if err != nil {
			return err
		}
		p.URL = r.cfg.Printer((&url.URL{Host: r.Host}).Hostname(), secret)
		p.WindowsURL = "http" + strings.TrimPrefix(p.URL, "ipp")
		p.CUPSURL = strings.Replace(p.URL, "/ipp/", "/cups/ipp/", 1)
	}
	return r.render(http.StatusOK, "printer", r.T("Print to fax"), "/me", p)
}
