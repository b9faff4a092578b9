package web

import (
	"crypto/rand"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/phone"
)

// markForm is the form that saves and sends a marked copy of a fax.
type markForm struct {
	Draft    draft
	Stored   bool     // the draft exists already
	Wrong    string   // why the requested draft is not shown
	Send     string   // label of the button that sends the copy; "" if it has no recipient
	Named    []string // fax numbers on the first page that may be better recipients than the sender
	Handover forwardForm
	Merged   badge
	Position string // of a handed form, as in "3 of 10"

	FollowsTask bool // a colleague has handed the draft over with the task of its original
}

// fillIn shows a fax with the marking tools. It continues the draft that the URL names, or else the
// user's latest draft of this fax.
func (r *request) fillIn(place listPlace) error {
	p, err := r.newViewer(r.PathValue("id"), true, place)
	if err != nil {
		return err
	}
	if !p.MayFill {
		http.Redirect(r.w, r.Request, p.Large(), http.StatusSeeOther)
		return nil
	}
	if p.Marking, err = r.markForm(p.faxView, p.Work); err != nil {
		return err
	}
	d := &p.Marking.Draft
	if slices.ContainsFunc(p.Work.Older, timelineRow.hasText) { // whoever signs must see every comment
		p.Work.Older, p.Work.Latest = nil, slices.Concat(p.Work.Older, p.Work.Latest)
	}
	d.Seen = r.seenByDraft(*d, p.ID, p.Work.Work)
	p.Replies = slices.DeleteFunc(p.Replies, func(n replyNote) bool { return n.draft == d.ID })
	if h := &p.Marking.Handover.State; d.Handed && (h.More == "" || slices.ContainsFunc(p.Work.Latest, func(c timelineRow) bool { return c.Text == h.More })) {
		p.Line, *h = r.T("From %s#colleague", p.Marking.Handover.FullName), badge{}
	}
	if d.Handed {
		r.countHanded(p.Marking)
	} else {
		place.filter.advance = true
		d.Next = place.faxAddress(p.ID)
	}
	return r.render(http.StatusOK, "drawer", r.T("Fill in and sign")+", "+p.Name, "", drawerPage{Open: true, Large: true, Fax: p})
}

// Marking reports whether the page shows a fax with the marking tools, and no list.
func (p drawerPage) Marking() bool { return p.Fax != nil && p.Fax.Marking != nil }

// countHanded sets the position of a handed form. Finished forms no longer exist, so the URL counts them.
func (r *request) countHanded(form *markForm) {
	all, _ := r.visit.HandedDrafts(r.Context()) // the position is optional
	all = slices.DeleteFunc(all, func(d fax.Draft) bool { return !r.awaitsUser(d) })
	done, _ := strconv.Atoi(r.FormValue("done"))
	form.Position = r.T("Form %d of %d", done+1, done+max(len(all), 1))
	form.Draft.Next += "?done=" + strconv.Itoa(done+1)
}

func (r *request) markForm(f *faxView, work workView) (*markForm, error) {
	form, sender := &markForm{Draft: draft{Window: rand.Text()}, Merged: r.mergeNote()}, url.Values{}
	if reply, err := url.Parse(f.Sender.Reply); err == nil {
		sender = reply.Query()
	}
	saved, err := r.draftOfFax(f.ID)
	if fax.KindOf(err) == fax.NotFound {
		form.Wrong = r.ErrorText(err)
	} else if err != nil {
		return nil, err
	}
	if r.FormValue("undone") != "" && form.Merged.Head == "" {
		form.Merged = badge{Sign: "stop", Head: r.T("The fax was not sent.")}
	}
	d := &form.Draft
	if form.Stored = saved.ID != ""; form.Stored {
		d.load(saved)
		form.FollowsTask = d.Handed && saved.Handover.Shared || r.isRestoredForm(saved) && (work.Question || work.HandedOver)
	} else {
		d.ID, d.Original = r.cfg.NewID(), f.ID
		if profile, _ := r.visit.Profile(r.Context()); newDraft(profile).Cover { // the desk still applies a locked cover page
			d.set("cover", "on")
		}
		if number := sender.Get("number"); number != "" {
			d.set("receiver", number+"\n"+sender.Get("name"))
		}
	}
	back := slices.Equal(d.To, sender["number"])
	form.Send, form.Handover = r.sendLabel(*d, back), r.handoverForm(saved, f.ID)
	if reading := r.reading(f.ID); reading != nil && f.Received && (back || len(d.To) == 0) {
		form.Named = namedNumbers(reading.Page(1).Text(), sender.Get("number"), f.received.Called)
	}
	return form, nil
}

// draftOfFax returns the draft for fillIn, or a zero Draft.
func (r *request) draftOfFax(original string) (fax.Draft, error) {
	all, err := r.visit.Drafts(r.Context())
	if id := r.FormValue("draft"); id != "" {
		all = make([]fax.Draft, 1)
		all[0], err = r.visit.Draft(r.Context(), id)
	}
	if i := slices.IndexFunc(all, func(d fax.Draft) bool { return d.Field("original") == original }); i >= 0 {
		return all[i], nil
	}
	return fax.Draft{}, err
}

// sendLabel names the recipients of d. back is set if that is the sender of its original.
func (r *request) sendLabel(d draft, back bool) string {
	var names []string
	for i, number := range d.To {
		if d.Names[i] == "" || strings.Trim(number, "+0123456789 -/().") == "" { // not a token for a group or colleague
			names = append(names, appendNumber(d.Names[i], r.InlinePhone(phone.Redact(number))))
		} else {
			names = append(names, d.Names[i])
		}
	}
	switch to := strings.Join(names, "; "); {
	case to == "":
		return ""
	case back && d.Cover:
		return r.T("Fax back to %s with a cover page", to)
	case back:
		return r.T("Fax back to %s", to)
	case d.Cover:
		return r.T("Fax to %s with a cover page", to)
	default:
		return r.T("Fax to %s#button", to)
	}
}

// labelledNumber matches a number that follows the word "fax" on one line.
var labelledNumber = regexp.MustCompile(`(?i)(?:fax|télécopie|ファックス|ファクス)[^\d\n+(]{0,24}(\+?\(?\d(?:[ ()/.-]{0,3}\d){6,14})`)

// namedNumbers returns up to two fax numbers in the text of a page, other than the known ones. OCR
// makes mistakes, so the user must choose them.
func namedNumbers(text string, known ...string) (numbers []string) {
	for _, match := range labelledNumber.FindAllStringSubmatch(text, -1) {
		same := func(other string) bool { return numberEnding(other) == numberEnding(match[1]) }
		if len(numbers) < 2 && !slices.ContainsFunc(slices.Concat(known, numbers), same) && !writtenDate.MatchString(match[1]) {
			numbers = append(numbers, match[1])
		}
	}
	return numbers
}

var writtenDate = regexp.MustCompile(`^(\d\d?[./-]\d\d?[./-]\d{2,4}|\d{4}-\d\d-\d\d)\b`)

// draftAddress returns the URL of the page on which a draft is continued.
func draftAddress(d fax.Draft) string {
	if original := d.Field("original"); original != "" {
		return fillURL(original, d.ID)
	}
	return draftURL(d.ID)
}

func fillURL(original, draft string) string {
	return "/fax/" + url.PathEscape(original) + "?" + url.Values{"fill": {"1"}, "draft": {draft}}.Encode()
}
