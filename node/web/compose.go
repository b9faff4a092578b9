package web

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"mime/multipart"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Size limits of the form for a new fax, in bytes.
const (
	maxBody  = 300 << 20 // whole request, including files
	maxField = 16 << 10  // one field
)

// composePage is the data of the page "New fax". After an error it holds the user's input.
type composePage struct {
	Draft     draft
	Wrong     string
	Undone    bool // the draft is a fax that was just undone
	Questions questions
	Warning   string      // about the content; sending needs consent
	Sheets    string      // those among which the user must choose; see fax.SheetChoice
	Day       string      // tomorrow
	Order     string      // ID of the fax that the form submits
	Entered   string      // text of the To field
	Chosen    []recipient // recipients from the address book
	Defaults  formDefaults
	Handover  forwardForm
	SentFor   departmentForm
	Merged    badge
	Work      workView // of the answered fax
	Covers    []fax.CoverPage
	Quality   string
	Qualities []option
	Office    bool // the node converts office documents
}

// showRecipients adds recipients to the form. Those from an address book stay as they were chosen.
func (p *composePage) showRecipients(all []fax.Recipient) {
	var typed []string
	for _, to := range all {
		if to.Name != "" {
			chosen := recipient{Number: to.Number, Name: to.Name}
			if isListToken(to.Number) && to.Number != listPrefix {
				chosen.To = listPrefix // reviewed, so the script does not look it up
			}
			p.Chosen = append(p.Chosen, chosen)
		} else {
			typed = append(typed, to.Number)
		}
	}
	p.Entered = strings.Join(typed, "; ")
}

func (r *request) renderCompose(code int, p composePage) error {
	p.Covers, _ = r.visit.CoverPages(r.Context()) // without them, the default applies
	p.SentFor = r.departmentFormOf(p.Draft)
	p.Quality, p.Qualities = r.qualityChoice(p.Draft, p.Defaults)
	p.Office = r.cfg.ConvertsOffice != nil && r.cfg.ConvertsOffice()
	p.Draft.Window, p.Merged = cmp.Or(p.Draft.Window, rand.Text()), r.mergeNote()
	if id := p.Draft.answered(); id != "" {
		p.Work, _ = r.viewWork("", id) // the user may not see that fax
		if len(p.Draft.Seen) == 0 {
			p.Draft.Seen = r.seenByDraft(p.Draft, id, p.Work.Work)
		}
	}
	return r.render(code, "new", "", "/new", p)
}

func (r *request) compose() error {
	p, err := r.newComposePage()
	if err != nil {
		return err
	}
	return r.renderCompose(http.StatusOK, p)
}

// newComposePage fills the form with the user's defaults, or with the draft that the request names.
func (r *request) newComposePage() (composePage, error) {
	p := composePage{Order: r.cfg.NewID(), Day: r.Now.AddDate(0, 0, 1).Format(time.DateOnly), Entered: r.FormValue("to"), Undone: r.FormValue("undone") != ""}
	if number := r.FormValue("number"); number != "" {
		p.Chosen = []recipient{{Number: number, Name: cmp.Or(r.FormValue("name"), number)}}
	}
	profile, err := r.visit.Profile(r.Context())
	if err != nil {
		return p, err
	}
	p.Draft, p.Defaults = newDraft(profile), formDefaultsOf(profile)
	p.Draft.set("next", r.FormValue("next"))
	p.Draft.set("reply", r.FormValue("reply"))
	p.Draft.set("message", r.URL.Query().Get("message"))
	if (p.Draft.InReplyTo != "" || p.Draft.Message != "") && !p.Defaults.Locked("send.cover") {
		p.Draft.set("cover", "on") // for the message
	}
	err = r.openDraft(&p)
	return p, err
}

// submitGrace is how long a submission continues after the browser has disconnected.
const submitGrace = 20 * time.Second

// withGrace returns a context that outlasts a request's by grace, unless the server is stopping.
func withGrace(parent context.Context, grace time.Duration) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancelCause(context.WithoutCancel(parent))
	stop := context.AfterFunc(parent, func() {
		cause := context.Cause(parent)
		if errors.Is(cause, errStopping) {
			grace = 0
		}
		time.AfterFunc(grace, func() { cancel(cause) })
	})
	return ctx, func() { stop(); cancel(nil) }
}

// send handles the form for a new fax. Files are either part of the form or were uploaded
// earlier by JavaScript.
func (r *request) send() error {
	d, err := r.readDraft()
	// Cancellation does not stop a commit that is under way, so the fax would be sent and its draft kept.
	ctx, cancel := withGrace(r.Context(), submitGrace)
	defer cancel()
	detached := *r // the caller needs the original context to report an error
	detached.Request = r.WithContext(ctx)
	if err == nil {
		if err = r.checkHolder(d); fax.KindOf(err) == fax.NotFound {
			return err // no correction of the form would help
		}
	}
	if err == nil {
		var behind bool
		if behind, err = r.showIfBehind(d); behind {
			return nil
		}
	}
	if err == nil {
		err = detached.submit(d)
	}
	if fax.KindOf(err) == fax.Outdated && d.ID != "" {
		return r.showAgain(d, "comment")
	}
	// The uploads remain on the server, and the redisplayed form refers to them by ID.
	again := composePage{Order: r.cfg.NewID(), Draft: d, Day: d.Day}
	if d.Handed { // a corrected form must not send the draft under a second ID
		again.Order = d.ID
	}
	again.showRecipients(d.stored("").To)
	if profile, failed := r.visit.Profile(r.Context()); failed == nil { // otherwise err is the one to report
		again.Defaults = formDefaultsOf(profile)
	}
	if fax.KindOf(err) == fax.Apart { // static/send.js notes the node, and repeats the request without Tell
		r.w.Header().Set("X-Island", r.cfg.Node)
	}
	if choice := fax.SheetChoiceOf(err); choice != nil {
		again.Sheets, again.Draft.Sheets = choice.All, choice.Active
		return r.renderCompose(http.StatusPreconditionRequired, again)
	}
	if fax.NeedsConsent(err) && fax.ImageChoiceOf(err) == nil { // that question is beside the preview
		again.Warning = r.ErrorText(err)
	}
	if again.Warning != "" || errors.As(err, &again.Questions) {
		return r.renderCompose(http.StatusPreconditionRequired, again)
	}
	if err = adaptError(err); err != nil {
		var faxErr *fax.Error
		if r.Header.Get("Sec-Fetch-Dest") == "empty" || !errors.As(err, &faxErr) || fax.KindOf(err) == fax.BadLogin {
			return err
		}
		again.Wrong = r.ErrorText(err)
		return r.renderCompose(httpStatus(err), again)
	}
	r.closeSent(d)
	if r.Header.Get("Sec-Fetch-Dest") == "empty" {
		r.w.WriteHeader(http.StatusNoContent)
		return nil
	}
	http.Redirect(r.w, r.Request, cmp.Or(d.Next, "/outgoing"), http.StatusSeeOther)
	return nil
}

// adaptError rewrites errors that mention command-line options so that they refer to the
// web form.
func adaptError(err error) error {
	if fax.KindOf(err) == fax.Locked {
		return fax.Errorf(fax.Locked, "A file needs a password. Enter the correct one under More options.")
	}
	if fax.KindOf(err) == fax.Conflict {
		return fax.Errorf(fax.Conflict,
			"Nothing was sent, because this form was already submitted with different contents. "+
				"Look for the earlier fax under Outgoing, or press Send again to send this as a new fax.")
	}
	return err
}

// readDraft parses the multipart form for a new fax, uploading its files as they arrive.
func (r *request) readDraft() (d draft, err error) {
	d.Zone = r.Zone
	r.Body = http.MaxBytesReader(r.w, r.Body, maxBody)
	parts, err := r.MultipartReader()
	if err != nil {
		return d, formError(err)
	}
	listBudget := int64(maxListToken)
	for {
		part, err := parts.NextPart()
		if errors.Is(err, io.EOF) {
			return d, nil
		}
		if err != nil {
			return d, formError(err)
		}
		if part.FormName() == "file" {
			if part.FileName() == "" { // no file was selected
				continue
			}
			id, err := r.uploadFile(part, -1)
			if err != nil {
				return d, err
			}
			d.Uploads, d.Titles = append(d.Uploads, id), append(d.Titles, part.FileName())
			continue
		}
		limit := int64(maxField)
		if part.FormName() == "receiver" {
			limit += listBudget
		} else if part.FormName() == "marks" {
			limit += fax.MaxMarks * fax.MaxMarkText
		} else if part.FormName() == "base" { // repeats the other fields
			limit += 2 * (maxListToken + fax.MaxMarks*fax.MaxMarkText)
		}
		value, err := readField(part, limit)
		if err != nil {
			return d, err
		}
		if part.FormName() != "base" {
			listBudget -= max(int64(len(value))-maxField, 0)
		}
		if part.FormName() == "password" { // spaces are significant
			d.Password = string(value)
			continue
		}
		d.set(part.FormName(), strings.TrimSpace(strings.ReplaceAll(string(value), "\r\n", "\n")))
	}
}

func readField(part *multipart.Part, limit int64) ([]byte, error) {
	value, err := io.ReadAll(io.LimitReader(part, limit+1))
	switch {
	case err != nil:
		return nil, formError(err)
	case int64(len(value)) > limit:
		return nil, fax.Errorf(fax.TooLarge, "A field in this form is too long. Please shorten the text, or send it as a file.")
	}
	return value, nil
}

// submit submits the draft as a fax to each of its recipients.
func (r *request) submit(d draft) error {
	o, err := d.order()
	if err != nil {
		return err
	}
	if err := d.schedule(&o); err != nil {
		return err
	}
	to, err := r.recipients(d)
	if err != nil {
		return err
	}
	o.ID, o.Again, o.Tell, o.Asked = cmp.Or(d.Order, r.cfg.NewID()), d.Again, d.Tell, d.Asked
	if o.Confirm, err = r.confirmed(d, to); err != nil {
		return err
	}
	o.Delay = r.sendDelay()
	j, err := r.submitTo(o, to)
	if err == nil && o.Delay > 0 {
		r.allowUndo(j, new(withoutLists(d.stored(r.cfg.NewID())))) // the ID of a fax cannot be used again
	}
	return err
}

func (r *request) submitTo(o fax.Order, to []recipient) (fax.Job, error) {
	if slices.ContainsFunc(to, func(one recipient) bool { return one.replyTo != "" }) {
		return r.submitReply(o, to)
	}
	if len(to) == 1 {
		addressTo(&o, to[0])
		return r.visit.SubmitTold(r.Context(), o, nil)
	}
	all := make([]fax.Recipient, len(to))
	for i, one := range to {
		all[i] = fax.Recipient{Number: one.Number, Name: one.Name}
	}
	return r.visit.SubmitOrder(r.Context(), o, all, nil)
}

func (r *request) confirmed(d draft, to []recipient) ([]string, error) {
	numbers := make([]string, len(to))
	for i, one := range to {
		numbers[i] = one.Number
	}
	return r.confirmNumbers(d.Confirm, numbers...)
}

// uploadFile streams a file to the node and returns the upload ID. size is -1 if unknown.
func (r *request) uploadFile(file io.Reader, size int64) (id string, err error) {
	up, err := r.visit.BeginUpload(r.Context(), fax.Upload{Size: size})
	if err != nil {
		return "", err
	}
	defer up.Leave()
	sum := sha256.New()
	n, err := io.Copy(io.MultiWriter(up, sum), file)
	if err != nil {
		var faxErr *fax.Error
		if errors.As(err, &faxErr) {
			return "", err
		}
		return "", formError(err)
	}
	if n == 0 {
		return "", fax.Errorf(fax.Invalid, "the file is empty; choose another one")
	}
	if err := up.Commit(r.Context(), hex.EncodeToString(sum.Sum(nil))); err != nil {
		return "", err
	}
	return up.State().ID, nil
}

// upload receives one file from the page's script before the fax is sent.
func (r *request) upload() error {
	name, err := url.PathUnescape(r.Header.Get("X-File-Name"))
	if err != nil {
		return formError(err)
	}
	r.Body = http.MaxBytesReader(r.w, r.Body, maxBody)
	id, err := r.uploadFile(r.Body, r.ContentLength)
	if err != nil {
		return err
	}
	return r.json(map[string]string{"id": id, "name": name})
}

func (r *request) json(v any) error {
	data, err := json.Marshal(v)
	if err != nil {
		return fmt.Errorf("cannot encode the JSON response: %w", err)
	}
	r.w.Header().Set("Content-Type", "application/json")
	_, _ = r.w.Write(data)
	return nil
}
