package web

import (
	"errors"
	"net/http"
	"net/url"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/web/internal/locale"
)

// sessionCookie is the name of the cookie that holds the session token.
const sessionCookie = "faxmesh-session"

// backgroundHeader marks requests that a page makes on its own. They do not count as user
// activity.
const backgroundHeader = "X-Unasked"

// maxForm is the size limit of a form without files, in bytes.
const maxForm = 64 << 10

// uploadPaths are the paths that accept files and apply their own size limits.
var uploadPaths = map[string]bool{"/upload": true, "/new": true, "/draft": true, "/preview": true, "/new/list": true, "/book/files": true, "/admin/people/import": true}

// request is an HTTP request from a signed-in user.
type request struct {
	*Server
	*http.Request
	*locale.Locale
	w     http.ResponseWriter
	visit *visit

	lastEvent uint64 // visit.lastSeq before the handler has read any data

	personNames map[string]string // by account; a cache that only a list of faxes has

	formID string // identifies a form and its repeats; empty without a form key

	forwardedPages string // names the pages of a "Send to" form, for its confirmation page

	sealed struct{ text, result string } // the last call of SealText
}

func (r *request) session() fax.Session { return r.visit.Session() }

// handler handles a request. A returned error is shown to the user.
type handler func(*request) error

// requireSignIn runs handle for signed-in users and redirects everyone else to the sign-in
// page.
func (s *Server) requireSignIn(handle handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, q *http.Request) {
		v, err := s.visitOf(q)
		if err != nil {
			s.rejectUnauthenticated(w, q, err)
			return
		}
		s.visits.renew(q.Context(), v, false)
		if now := v.Session().Token; now != tokenOf(q) && now != v.withheld {
			s.setSessionCookie(w, q, now)
		}
		w.Header().Set("Cache-Control", "no-store") // pages are private and change often
		if q.Method != http.MethodGet && !uploadPaths[q.URL.Path] {
			q.Body = http.MaxBytesReader(w, q.Body, formLimit(q.URL.Path))
		}
		profile, _ := v.Profile(q.Context()) // without it, the browser chooses the locale
		r := &request{Server: s, Request: q, Locale: localeOf(q, profile), w: w, visit: v, lastEvent: v.lastSeq()}
		if r.Region = s.cfg.Country; s.cfg.CurrentCountry != nil {
			r.Region = s.cfg.CurrentCountry()
		}
		if err := r.checkPageAccount(); err != nil {
			s.writeError(w, q, r.Locale, err)
			return
		}
		if q.URL.Path != eventsPath && q.Header.Get(backgroundHeader) == "" {
			v.Active()
		}
		proceed := true
		if r.grantsAccess() {
			proceed, err = r.confirmIdentity()
		}
		switch {
		case !proceed:
		case q.Method == http.MethodPost && !uploadPaths[q.URL.Path]:
			err = r.serveForm(handle)
		default:
			err = handle(r)
		}
		if err != nil {
			r.fail(err)
		}
	})
}

func tokenOf(q *http.Request) string {
	c, err := q.Cookie(sessionCookie)
	if err != nil {
		return ""
	}
	return c.Value
}

var errNotSignedIn = fax.Errorf(fax.BadLogin, "Please sign in.")

func (s *Server) visitOf(q *http.Request) (*visit, error) {
	token := tokenOf(q)
	if token == "" {
		return nil, errNotSignedIn
	}
	return s.visits.get(q.Context(), token, remoteOf(q))
}

func (s *Server) setSessionCookie(w http.ResponseWriter, q *http.Request, token string) {
	http.SetCookie(w, &http.Cookie{Name: sessionCookie, Value: token, Path: "/", HttpOnly: true, Secure: s.overHTTPS(q), SameSite: http.SameSiteLaxMode})
}

func (s *Server) clearCookie(w http.ResponseWriter, q *http.Request) {
	http.SetCookie(w, &http.Cookie{Name: sessionCookie, Path: "/", MaxAge: -1, HttpOnly: true, Secure: s.overHTTPS(q), SameSite: http.SameSiteLaxMode})
}

// rejectUnauthenticated responds to a failed session check. For a BadLogin error it redirects
// to the sign-in page, which returns to the requested URL; scripts and form posts get status
// 401. Other errors get an error page.
func (s *Server) rejectUnauthenticated(w http.ResponseWriter, q *http.Request, err error) {
	if fax.KindOf(err) != fax.BadLogin {
		s.writeError(w, q, localeOf(q, nil), err)
		return
	}
	if q.Method != http.MethodGet || fromScript(q) { // a script cannot use a redirect
		http.Error(w, localeOf(q, nil).Phrase(err.Error()), http.StatusUnauthorized)
		return
	}
	to := "/sign-in"
	if q.URL.Path != "/" {
		to += "?to=" + url.QueryEscape(q.URL.RequestURI())
	}
	http.Redirect(w, q, to, http.StatusSeeOther)
}

// localURL returns target if that is a path on this server, and "/" otherwise. This
// prevents open redirects.
func localURL(target string) string {
	u, err := url.Parse(target)
	if err != nil || u.IsAbs() || u.Host != "" || !strings.HasPrefix(u.Path, "/") || strings.HasPrefix(u.Path, "//") || strings.ContainsAny(target, "\\\r\n") {
		return "/"
	}
	return u.RequestURI()
}

func (r *request) signOut() error {
	err := r.visit.Logout(r.Context())
	if err != nil && fax.KindOf(err) != fax.BadLogin {
		return err
	}
	r.visit.End(errNotSignedIn)
	r.w.Header().Set("Clear-Site-Data", `"cache"`) // earlier releases let browsers store pages
	r.clearCookie(r.w, r.Request)
	r.setSignOnCookie(r.w, r.Request, returnedCookie, "1", signedOutSeconds)
	http.Redirect(r.w, r.Request, "/sign-in", http.StatusSeeOther)
	return nil
}

// formError converts an error from reading a request body into a message for the user.
func formError(err error) error {
	var large *http.MaxBytesError
	if errors.As(err, &large) {
		return fax.Errorf(fax.TooLarge, "The request is too large for this server.")
	}
	return fax.Errorf(fax.Invalid, "The server could not read the submitted form. Please try again.")
}
