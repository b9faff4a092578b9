package api

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Maximum and default number of items per page.
const (
	maxLimit     = 500
	defaultLimit = 100
)

func (c *call) number(name string, def int64) (int64, error) {
	text := c.URL.Query().Get(name)
	if text == "" {
		return def, nil
	}
	n, err := strconv.ParseInt(text, 10, 64)
	if err != nil || n < 0 {
		return 0, fax.Errorf(fax.Invalid, "the parameter %s=%.40q is not a non-negative integer", name, text)
	}
	return n, nil
}

func (c *call) listFilter() (f fax.InboxFilter, err error) {
	f.Department = c.query("department")
	if f.Limit, err = c.limit(); err != nil {
		return f, err
	}
	from, err := c.number("from", 0)
	if err != nil {
		return f, err
	}
	until, err := c.number("until", 0)
	if err != nil {
		return f, err
	}
	if f.Since = fax.Millis(from); until > 0 {
		f.After = &fax.Place{At: fax.Millis(until)}
	}
	if text := c.query("after"); text != "" {
		at, id, ok := strings.Cut(text, "-")
		ms, err := strconv.ParseInt(at, 10, 64)
		if !ok || err != nil {
			return f, fax.Errorf(fax.Invalid, "after=%.80q is not a valid cursor; use \"next\" from the previous response", text)
		}
		f.After = &fax.Place{At: fax.Millis(ms), ID: id}
	}
	return f, nil
}

// nextCursor returns the cursor for the page after last, or "" if count < limit, which means
// the list has ended.
func nextCursor(last *fax.Place, count, limit int) string {
	if count < limit {
		return ""
	}
	return fmt.Sprintf("%d-%s", last.At, last.ID)
}

func (c *call) received() error {
	f, err := c.listFilter()
	if err != nil {
		return err
	}
	s := fax.Search{Words: c.query("search"), Unassigned: c.flag("unassigned")}
	f.Own = f.Department == "" && !c.flag("all") && !s.Unassigned
	incomplete, unread := c.searchGaps()
	list, err := c.visit.FindReceived(c.Context(), f, s)
	if err != nil {
		return err
	}
	p := Page[fax.ReceivedFax]{Items: append([]fax.ReceivedFax{}, list...), Incomplete: incomplete, AwaitingReading: unread}
	if len(list) > 0 {
		p.Next = nextCursor(list[len(list)-1].Place(), len(list), f.Limit)
	}
	return c.respond(p)
}

func (c *call) jobs() error { return c.listJobs(false) }

func (c *call) listJobs(awaiting bool) error {
	f, err := c.listFilter()
	if err != nil {
		return err
	}
	chosen := fax.JobFilter{
		Drawer:     fax.Drawer(c.query("drawer")),
		Order:      c.query("order"),
		Department: f.Department,
		All:        c.flag("all"),
		After:      f.After,
		Since:      f.Since,
		Limit:      f.Limit,
		Awaiting:   awaiting,
	}
	incomplete, unread := c.searchGaps()
	list, err := c.visit.FindJobs(c.Context(), chosen, c.query("search"))
	if err != nil {
		return err
	}
	p := Page[fax.Job]{Items: append([]fax.Job{}, list...), Incomplete: incomplete, AwaitingReading: unread}
	if len(list) > 0 && chosen.Order == "" {
		p.Next = nextCursor(list[len(list)-1].Place(), len(list), f.Limit)
	}
	return c.respond(p)
}

func (c *call) job() error {
	j, err := c.visit.Job(c.Context(), c.PathValue("id"))
	if fax.KindOf(err) == fax.NotFound && err != nil {
		return fax.Errorf(fax.NotFound, "%v; a received fax is at %s/faxes/ID/received", err, Base)
	}
	if err != nil {
		return err
	}
	return c.respond(j)
}

func (c *call) receivedFax() error {
	f, err := c.visit.ReceivedFax(c.Context(), c.PathValue("id"))
	if err != nil {
		return err
	}
	return c.respond(f)
}

func (c *call) send() error {
	o, to, err := c.order()
	if err != nil {
		return err
	}
	var j fax.Job
	switch {
	case len(to) == 0 && o.Lookup == nil:
		j, err = c.visit.SubmitReply(c.Context(), o.InReplyTo, o)
	case len(to) <= 1: // without recipients, only a retry succeeds
		j, err = c.visit.SubmitTold(c.Context(), o, nil)
	default:
		j, err = c.visit.SubmitOrder(c.Context(), o, to, nil)
	}
	if err != nil {
		return err
	}
	return c.respond(j)
}

func setState(to fax.State) func(*call) error {
	return func(c *call) error {
		j, err := c.visit.Direct(c.Context(), c.PathValue("id"), to)
		if err != nil {
			return err
		}
		return c.respond(j)
	}
}

func (c *call) resend() error {
	var q Again
	if err := c.read(&q); err != nil {
		return err
	}
	if q.Colleague != "" && q.To != "" {
		return fax.Errorf(fax.Invalid, "give either \"to\" or \"colleague\", not both")
	}
	if q.Pages != nil && len(q.Pages) == 0 {
		return fax.Errorf(fax.Invalid, "\"pages\" is empty; omit it to send all pages")
	}
	o := fax.Order{
		Number:    q.To,
		Colleague: q.Colleague,
		Copy:      q.Copy,
		Joined:    q.Joined,
		Pages:     q.Pages,
		Cover:     q.Cover,
		Version:   q.Version,
		Confirm:   q.Confirm,
		Duplicate: q.Duplicate,
		NotBefore: q.NotBefore,
	}
	if q.Priority != "" || q.Tries != 0 || q.Before != 0 {
		priority, err := fax.ParsePriority(cmp.Or(q.Priority, "normal"))
		if err != nil {
			return err
		}
		o.Effort = &fax.Effort{Priority: priority, Tries: q.Tries, Before: q.Before}
	}
	if err := c.identify(&o); err != nil {
		return err
	}
	j, err := c.visit.Resend(c.Context(), c.PathValue("id"), o)
	if err != nil {
		return err
	}
	return c.respond(j)
}

func (c *call) pages() error {
	return c.servePages("", func() (fax.Document, io.ReadCloser, error) { return c.visit.OpenFax(c.Context(), c.PathValue("id")) })
}

func (c *call) receipt() error {
	form, kind := fax.ReceiptPDF, "application/pdf"
	if c.URL.Query().Get("format") == fax.ReceiptText {
		form, kind = fax.ReceiptText, "text/plain; charset=utf-8"
	}
	_, r, err := c.visit.Receipt(c.Context(), c.PathValue("id"), form)
	if err != nil {
		return err
	}
	return c.serveFile(r, kind)
}

// serveFile copies r to the response.
func (c *call) serveFile(r io.ReadCloser, contentType string) error {
	defer r.Close()
	c.w.Header().Set("Content-Type", contentType)
	_, err := io.Copy(c.w, r)
	c.abortIf(err)
	return nil
}

// abortIf aborts a download if err is not nil, so that the client detects the truncation.
func (c *call) abortIf(err error) {
	if err != nil {
		c.Log.Warn("API download aborted", "path", c.URL.Path, "err", err)
		panic(http.ErrAbortHandler)
	}
}

func (c *call) comment() error {
	var q Saying
	if err := c.read(&q); err != nil {
		return err
	}
	if err := c.addComment(c.PathValue("id"), q.Text); err != nil {
		return err
	}
	c.w.WriteHeader(http.StatusNoContent)
	return nil
}

// upload receives a document in a single request.
func (c *call) upload() error {
	return c.receiveUpload(fax.Upload{Size: c.ContentLength, Shared: true}, 0, "")
}

// resumableUpload returns the upload identified by the request's SHA-256 and size.
func (c *call) resumableUpload() (fax.Upload, error) {
	size, err := c.number("size", 0)
	sum := strings.ToLower(c.PathValue("sha256"))
	if raw, bad := hex.DecodeString(sum); err == nil && (bad != nil || len(raw) != sha256.Size || size == 0) {
		err = fax.Errorf(fax.Invalid, "a resumable upload needs the document's SHA-256 in hexadecimal and its size: %s/uploads/SHA256?size=BYTES", Base)
	}
	return fax.Upload{Size: size, Hash: sum, Client: c.visit.Session().ID, Shared: true}, err
}

func (c *call) uploadState() error {
	w, err := c.resumableUpload()
	if err != nil {
		return err
	}
	up, err := c.visit.BeginUpload(c.Context(), w)
	if err != nil {
		return err
	}
	defer up.Leave()
	return c.respond(uploaded(up))
}

func (c *call) uploadRest() error {
	w, err := c.resumableUpload()
	if err != nil {
		return err
	}
	offset, err := c.number("offset", 0)
	if err != nil {
		return err
	}
	return c.receiveUpload(w, offset, w.Hash)
}

func uploaded(up Upload) Uploaded {
	s := up.State()
	return Uploaded{s.ID, s.Offset, s.Done}
}

// receiveUpload stores the request body at offset and commits the upload once it is
// complete. If hash is "", it is computed from the body.
func (c *call) receiveUpload(w fax.Upload, offset int64, hash string) error {
	up, err := c.visit.BeginUpload(c.Context(), w)
	if err != nil {
		return err
	}
	defer up.Leave()
	if s := up.State(); s.Done {
		return c.respond(uploaded(up))
	} else if s.Offset != offset {
		return fax.Errorf(fax.Conflict, "wrong offset: %d bytes have been uploaded; resume with offset=%d", s.Offset, s.Offset)
	}
	sum := sha256.New()
	if _, err := io.Copy(io.MultiWriter(up, sum), bodyReader{c.Body}); err != nil {
		return err
	}
	if hash == "" {
		hash = hex.EncodeToString(sum.Sum(nil))
	}
	if s := up.State(); w.Size > 0 && s.Offset < w.Size { // more data follows in a later request
		return c.respond(uploaded(up))
	}
	if err := up.Commit(c.Context(), hash); err != nil {
		return err
	}
	return c.respond(uploaded(up))
}
