package web

import (
	"context"
	"fmt"
	"io"
	"maps"
	"mime"
	"net/url"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/modem/linetime"
	"github.com/faxmesh/faxmesh/modem/pdf"
	"github.com/faxmesh/faxmesh/modem/tiff"
)

// maxPreviews is the number of recent previews stored per visit.
const maxPreviews = 8

type preview struct {
	number int // sequence number within the visit
	doc    fax.Document
	open   func(context.Context) (io.ReadCloser, error)

	original, only string // the fax of which this is a marked copy, and its page ranges
	redacted       bool
}

// previewResponse is the JSON response to a preview request.
type previewResponse struct {
	Pages   []sheet  `json:"pages"`
	Minutes int      `json:"minutes"` // estimated call duration
	Notes   []string `json:"notes"`
	// Warnings is the number of leading Notes that concern the content of the documents.
	Warnings int `json:"warnings"`
	// Harmless is set if none of the warnings is a reason to stop sending.
	Harmless bool `json:"harmless,omitempty"`
	// Receivers counts the members of groups, too.
	Receivers int `json:"receivers"`
	// Canvas is set if the form asked for it.
	Canvas fax.Canvas `json:"canvas,omitzero"`
	// LongCall is set if the call is unusually long.
	LongCall *longCallWarning `json:"longCall,omitempty"`
	// Scans lists the documents for which the user can choose a rendering mode.
	Scans []scanChoice `json:"scans,omitempty"`
}

// longCallWarning is a fax.LongCall in the user's language.
type longCallWarning struct {
	Text   string `json:"text"`
	Button string `json:"button"` // label of the button that applies the shorter mode
	Field  string `json:"field"`  // name of the check box for that mode; "" if there is none
}

func (r *request) warnOfLongCall(long *fax.LongCall) *longCallWarning {
	if long == nil {
		return nil
	}
	minutes := func(seconds int) string { return fmt.Sprintf("%d:%02d", seconds/60, seconds%60) }
	w := &longCallWarning{Text: r.T("This call is unusually long: about %s minutes.", minutes(long.Seconds))}
	if s := long.Shorter; s != nil {
		w.Button, w.Field = r.T("Use low resolution"), "low"
		if s.Option == "image" {
			w.Button, w.Field = r.T("Use text mode"), "text-only"
		}
		w.Text += " " + r.T("The shorter mode saves about %s minutes, but %s.", minutes(long.Seconds-s.Seconds), r.Phrase(s.Cost))
	}
	return w
}

// preview renders the form's documents exactly as the recipient will get them.
func (r *request) preview() error {
	d, err := r.readDraft()
	if err != nil {
		return err
	}
	o, err := d.order()
	if err != nil {
		return err
	}
	o.ID = r.cfg.NewID()
	to, err := r.recipients(d)
	if err != nil && !slices.Contains([]fax.Kind{fax.Invalid, fax.NotFound}, fax.KindOf(err)) { // invalid recipients do not prevent a preview
		return err
	}
	if len(to) > 0 {
		addressTo(&o, to[0])
	}
	var p fax.Preview
	if d.Markable {
		p, err = r.visit.PreviewMarks(r.Context(), o)
	} else {
		p, err = r.visit.PreviewFax(r.Context(), o)
	}
	if choice := fax.SheetChoiceOf(err); choice != nil { // see static/sheets.js
		r.w.Header().Set("X-Sheets", url.Values{"all": {choice.All}, "active": {choice.Active}}.Encode())
	}
	if err != nil {
		return adaptError(err)
	}
	doc := p.Pages
	notes := slices.DeleteFunc(slices.Clone(p.Notes), func(note string) bool {
		return slices.ContainsFunc(p.Documents, func(r fax.Rendering) bool { return r.Advice == note })
	})
	redacted := slices.ContainsFunc(o.Marks, func(m fax.Mark) bool { return m.Kind == fax.MarkRedact })
	r.visit.storePreview(o.ID, preview{doc: doc, open: p.Open, original: d.Original, only: d.Only, redacted: redacted})
	answer := previewResponse{Notes: []string{}, Warnings: len(notes), Pages: sheets("/preview/"+o.ID, doc.Pages), Receivers: len(to), Canvas: p.Canvas}
	if answer.Scans, err = r.scanChoices(o, p); err != nil {
		return adaptError(err)
	}
	if !slices.ContainsFunc(p.Documents, fax.Rendering.Undecided) { // the answer changes the length of the call
		long, err := r.visit.LongCall(r.Context(), o, doc)
		if err != nil {
			return adaptError(err)
		}
		answer.LongCall = r.warnOfLongCall(long)
	}
	if o.Review = true; len(notes) > 0 { // the conversion is cached
		_, _, _, err := r.visit.Preview(r.Context(), o)
		answer.Harmless = err == nil
	}
	for _, note := range notes {
		answer.Notes = append(answer.Notes, r.Phrase(note))
	}
	if o.Cover != nil && len(to) > 1 {
		answer.Notes = append(answer.Notes, r.T("The preview shows the first recipient's cover page; each recipient gets their own"))
	}
	answer.Minutes = max(1, (linetime.V17.OfDocument(doc.Pages, doc.Size)+30)/60)
	return r.json(answer)
}

func (v *visit) storePreview(id string, p preview) {
	v.mu.Lock()
	defer v.mu.Unlock()
	v.previewCount++
	p.number = v.previewCount
	if v.previews == nil {
		v.previews = map[string]preview{}
	}
	if len(v.previews) >= maxPreviews {
		delete(v.previews, slices.MinFunc(slices.Collect(maps.Keys(v.previews)), func(a, b string) int { return v.previews[a].number - v.previews[b].number }))
	}
	v.previews[id] = p
}

func (r *request) previewPage() error {
	r.visit.mu.Lock()
	p, ok := r.visit.previews[r.PathValue("id")]
	r.visit.mu.Unlock()
	if !ok {
		return fax.Errorf(fax.NotFound, "This preview has expired. Reload the page.")
	}
	if r.PathValue("picture") == "fax.pdf" {
		return r.downloadCopy(p)
	}
	return r.servePage(r.PathValue("picture"), p.doc, p.open, nil) // recorded when the preview was made
}

// downloadCopy serves a marked copy of a fax. The file lacks the text of the original, and a redacted
// copy is not named after its subject: either could repeat a redacted word.
func (r *request) downloadCopy(p preview) error {
	original, err := r.viewFax(p.original, false)
	if err != nil {
		return err
	}
	if p.redacted {
		original.Title, original.person, original.heading = "", "", ""
	}
	pages, err := inRanges(original.Pages, p.only)
	if err != nil {
		return err
	}
	return r.documents.use(r.Context(), p.doc, p.open, func(f *tiff.File) error {
		if err := r.recordCopy(r.visit.Downloaded, original.ID, pages); err != nil {
			return err
		}
		r.w.Header().Set("Content-Type", "application/pdf")
		r.w.Header().Set("Content-Disposition", mime.FormatMediaType("attachment", map[string]string{"filename": r.T("%s (marked copy)", original.FileName()) + ".pdf"}))
		r.abortIf(writePDF(pdf.NewWriter(r.w, pdf.Info{Notice: original.Warning}), f, sheets("", f.Len())))
		return nil
	})
}
