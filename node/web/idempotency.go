package web

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"html/template"
	"maps"
	"net/http"
	"slices"
	"sync"
	"time"
)

// Every form carries a random key. A POST with the key, address and fields of an
// earlier one is a repeat, such as the second half of a double click: it is not
// executed, and gets the response to the first. Faxes, comments and address book
// entries also take their id from the request, so for them a repeat is harmless
// at any node and after a restart. The form for a new fax, which streams its
// files, carries that id directly.

const (
	formKeyField = "form-key"
	maxResponses = 32              // cached for each session
	formTimeout  = 2 * time.Minute // for a request, whether or not the browser waits
)

// formKey returns the hidden idempotency key field that every POST form contains.
func formKey() template.HTML {
	return template.HTML(`<input type="hidden" name="` + formKeyField + `" value="` + rand.Text() + `">`)
}

// response records the response to a form. It implements http.ResponseWriter.
type response struct {
	id     string
	done   chan struct{} // closed when the fields below are final
	header http.Header
	code   int
	body   bytes.Buffer
}

func (p *response) Header() http.Header  { return p.header }
func (p *response) WriteHeader(code int) { p.code = code }

func (p *response) Write(b []byte) (int, error) {
	p.code = cmp.Or(p.code, http.StatusOK)
	return p.body.Write(b)
}

// responseCache holds the latest responses of a session, oldest first.
type responseCache struct {
	mu   sync.Mutex
	list []*response
}

// start returns the cached response for a form's id. If there is none, it adds an empty one
// and sets isNew; the caller must fill it in and call finish.
func (c *responseCache) start(id string) (p *response, isNew bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if i := slices.IndexFunc(c.list, func(p *response) bool { return p.id == id }); i >= 0 {
		return c.list[i], false
	}
	if len(c.list) == maxResponses {
		c.list = slices.Delete(c.list, 0, 1)
	}
	p = &response{id: id, done: make(chan struct{}), header: http.Header{}}
	c.list = append(c.list, p)
	return p, true
}

// finish marks the response p as complete and wakes the requests that are waiting for it.
// An error response is not cached, so the form can be retried.
func (c *responseCache) finish(p *response) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if p.code = cmp.Or(p.code, http.StatusInternalServerError); p.code >= http.StatusBadRequest {
		c.list = slices.DeleteFunc(c.list, func(other *response) bool { return other == p })
	}
	close(p.done)
}

// serveForm handles a form without files. If the form is posted again, the first response
// is repeated.
func (r *request) serveForm(handle handler) error {
	if err := r.ParseForm(); err != nil {
		return formError(err)
	}
	if r.PostForm.Get(formKeyField) == "" {
		return handle(r)
	}
	r.formID = formID(r.session().Account, r.URL.Path, r.PostForm)
	p, first := r.visit.responses.start(r.formID)
	if first {
		r.record(p, handle)
	}
	select {
	case <-p.done:
	case <-r.Context().Done():
		return nil
	}
	maps.Copy(r.w.Header(), p.header.Clone())
	r.w.WriteHeader(p.code)
	_, _ = r.w.Write(p.body.Bytes()) // fails only if the browser has gone
	return nil
}

// record runs handle and stores its response in p. handle keeps running if the browser
// disconnects, because a double click aborts the first request.
func (r *request) record(p *response, handle handler) {
	defer r.visit.responses.finish(p)
	ctx, cancel := context.WithTimeout(r.ctx, formTimeout)
	defer cancel()
	ctx = context.WithValue(ctx, http.LocalAddrContextKey, r.Context().Value(http.LocalAddrContextKey))
	detached := *r
	detached.Request, detached.w = r.WithContext(ctx), p
	if err := handle(&detached); err != nil {
		detached.Request = r.WithContext(context.WithoutCancel(ctx)) // report a timeout, too
		detached.fail(err)
	}
}

// formID returns a hash of a posted form that is also usable as a fax ID.
func formID(account, path string, fields map[string][]string) string {
	sum := sha256.Sum256(fmt.Appendf(nil, "%q %q %q", account, path, fields)) // fmt sorts maps by key
	return hex.EncodeToString(sum[:13])
}

// newID returns the id for a fax or other record that the request creates. Posting the same
// form again yields the same id.
func (r *request) newID() string {
	if r.formID == "" {
		r.formID = r.cfg.NewID()
	}
	return r.formID
}

// idFrom is like newID, but depends only on the form key and the named fields. The other fields may
// change when the form is retried, as "shown" does after an error.
func (r *request) idFrom(names ...string) string {
	if r.PostForm.Get(formKeyField) == "" {
		return r.newID()
	}
	fields := map[string][]string{formKeyField: r.PostForm[formKeyField]}
	for _, name := range names {
		fields[name] = r.PostForm[name]
	}
	return formID(r.session().Account, r.URL.Path, fields)
}

// faxID returns the id of the fax that resending or forwarding creates. A retry with the same
// recipient and pages yields the same id, even if the comment was edited.
func (r *request) faxID() string { return r.idFrom("who", "number", "page") }
