package web

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"html"
	"io"
	"mime"
	"mime/multipart"
	"net/http"
	"net/url"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// The tabs of a browser share one cookie, so a page may outlast the sign-in for which it was made.
// Its requests therefore name the account that it shows, and are refused under any other.
const (
	accountField       = "page-account"    // in every form that posts, and in the URL of the event stream
	accountHeader      = "X-Page-Account"  // set by static/page.js, URL-encoded
	otherAccountHeader = "X-Other-Account" // marks a refusal, for static/roam.js
)

var errOtherAccount = fax.Errorf(fax.BadLogin, "Somebody else has signed in with this browser. Nothing was saved or sent.")

// withAccountFields returns a rendered page in which each form that posts has a field with the account.
// The field precedes a form's files, and otherwise comes last, because scripts look for the first input.
func withAccountFields(page, account string) string {
	field := `<input type="hidden" name="` + accountField + `" value="` + html.EscapeString(account) + `">`
	parts := strings.Split(page, "<form ")
	for i, form := range parts {
		switch tag, _, _ := strings.Cut(form, ">"); {
		case !strings.Contains(tag, `method="post"`):
		case strings.Contains(tag, "multipart/form-data"):
			parts[i] = strings.Replace(form, ">", ">"+field, 1)
		default:
			parts[i] = strings.Replace(form, "</form>", field+"</form>", 1)
		}
	}
	return strings.Join(parts, "<form ")
}

// checkPageAccount refuses a request from a page of another account. A request that names none is
// accepted: it follows a link, or comes from a page of release 0.9.
func (r *request) checkPageAccount() error {
	named, _ := url.PathUnescape(r.Header.Get(accountHeader)) // page.js has encoded it
	named = cmp.Or(named, r.URL.Query().Get(accountField))
	switch kind, params, _ := mime.ParseMediaType(r.Header.Get("Content-Type")); {
	case kind == "multipart/form-data":
		named = cmp.Or(named, peekAccountField(r.Request, params["boundary"]))
	case r.Method == http.MethodPost && !uploadPaths[r.URL.Path]:
		if err := r.ParseForm(); err != nil {
			return formError(err)
		}
		named = cmp.Or(named, r.PostForm.Get(accountField))
		r.PostForm.Del(accountField) // some handlers store or hash the whole form
	}
	if named == "" || named == r.session().Account {
		return nil
	}
	r.w.Header().Set(otherAccountHeader, "1")
	return errOtherAccount
}

// peekAccountField returns the account at the start of a multipart form, or "". It leaves the body
// unread, because handlers stream its files.
func peekAccountField(q *http.Request, boundary string) string {
	const maxStart = 1024 // bytes
	body := bufio.NewReader(q.Body)
	q.Body = struct {
		io.Reader
		io.Closer
	}{body, q.Body}
	start, _ := body.Peek(maxStart) // the handler reports a broken body
	part, err := multipart.NewReader(bytes.NewReader(start), boundary).NextPart()
	if err != nil || part.FormName() != accountField {
		return ""
	}
	account, _ := io.ReadAll(part) // a truncated name matches no account
	return string(account)
}

// startSession gives the browser the session v, and ends the one that it has for another account.
func (s *Server) startSession(w http.ResponseWriter, q *http.Request, v *visit) {
	s.setSessionCookie(w, q, v.Session().Token)
	old, err := s.visitOf(q)
	if err != nil || old.Session().Account == v.Session().Account {
		return
	}
	// After the response: a tab that reloads with the old cookie would have the new one cleared.
	context.AfterFunc(q.Context(), func() {
		if err := old.Logout(s.ctx); err != nil {
			s.cfg.Log.Warn("cannot end a browser's previous session", "account", old.Session().Account, "err", err)
		}
		old.End(errNotSignedIn)
	})
}
