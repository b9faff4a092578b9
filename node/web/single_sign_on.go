package web

import (
	"context"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/internal/extension"
	"github.com/faxmesh/faxmesh/node/internal/httpguard"
)

// The state of a single sign-on is in a cookie, encrypted for the whole cluster. If the nodes share
// a host name, any of them can therefore serve the callback. Each sign-on has its own cookie, so
// that two tabs do not disturb each other.
const (
	signOnPath   = "/sign-on"
	callbackPath = signOnPath + "/callback"

	signOnCookie  = "faxmesh-sign-on-" // followed by the state parameter
	signOnSeconds = 15 * 60
	maxReturnURL  = 1000 // bytes; the cookie must stay below 4 KiB

	// returnedCookie marks a browser that has returned from the provider before. The provider's own
	// session outlasts a sign-out, an idle timeout and a refusal here. A later sign-on therefore asks
	// for a new login, or the next user of a shared computer would get the last one's account.
	// After a sign-out, the cookie outlasts the browser, as the provider's session may.
	returnedCookie   = "faxmesh-signed-on"
	signedOutSeconds = 400 * 24 * 60 * 60 // the most that browsers allow
)

// startSignOn sends the browser to the identity provider.
func (s *Server) startSignOn(w http.ResponseWriter, q *http.Request) {
	desk, ok := s.cfg.Desk.(extension.SingleSignOn)
	if !ok {
		http.NotFound(w, q)
		return
	}
	to := localURL(q.FormValue("to"))
	if len(to) > maxReturnURL {
		to = "/"
	}
	again := q.URL.Query().Has("again")               // see confirmIdentity
	if _, err := s.visitOf(q); err == nil && !again { // a link from another site must not replace the session
		http.Redirect(w, q, to, http.StatusSeeOther)
		return
	}
	returned := len(q.CookiesNamed(returnedCookie)) > 0
	authURL, state, ticket, err := desk.StartSignOn(q.Context(), s.callbackURL(q), returned || again, remoteOf(q))
	if err != nil {
		s.failSignOn(w, q, to, err)
		return
	}
	s.setSignOnCookie(w, q, signOnCookie+state, ticket+"."+url.QueryEscape(to), signOnSeconds)
	http.Redirect(w, q, authURL, http.StatusSeeOther)
}

// callbackURL returns the redirect URI for the host name that the browser uses. The Host header
// need not be trusted, because the provider accepts only registered URIs.
func (s *Server) callbackURL(q *http.Request) string {
	callback := url.URL{Scheme: "http", Host: q.Host, Path: callbackPath}
	local, _ := q.Context().Value(http.LocalAddrContextKey).(*net.TCPAddr)
	toListener := Loopback(q.Host) || local != nil && callback.Port() == strconv.Itoa(local.Port)
	switch public := s.publicHosts(); {
	case httpguard.Forwarded(q) && toListener && len(public) > 0 && !slices.Contains(public, q.Host): // a proxy has replaced Host
		callback.Scheme, callback.Host = "https", public[0]
	case s.overHTTPS(q):
		callback.Scheme = "https"
	}
	return callback.String()
}

// finishSignOn serves the browser's return from the identity provider.
func (s *Server) finishSignOn(w http.ResponseWriter, q *http.Request) {
	state := q.URL.Query().Get("state")
	cookie, err := q.Cookie(signOnCookie + state)
	if err != nil {
		if _, err := s.visitOf(q); err == nil { // the user has gone back in the history
			http.Redirect(w, q, "/", http.StatusSeeOther)
			return
		}
		s.failSignOn(w, q, "/", fax.Errorf(fax.BadLogin, "This sign-in was not started in this browser, or took too long. Please try again."))
		return
	}
	s.setSignOnCookie(w, q, signOnCookie+state, "", -1)
	s.setSignOnCookie(w, q, returnedCookie, "1", 0)
	ticket, to, _ := strings.Cut(cookie.Value, ".")
	to, _ = url.QueryUnescape(to) // localURL replaces a damaged value
	ctx, cancel := context.WithTimeout(q.Context(), signInTimeout)
	defer cancel()
	v, err := s.visits.open(ctx, fax.Login{Ticket: ticket, Response: q.URL.RawQuery, Remote: remoteOf(q)})
	if err != nil {
		s.failSignOn(w, q, to, err)
		return
	}
	s.startSession(w, q, v)
	http.Redirect(w, q, localURL(to), http.StatusSeeOther)
}

func (s *Server) setSignOnCookie(w http.ResponseWriter, q *http.Request, name, value string, maxAge int) {
	w.Header().Set("Cache-Control", "no-store")
	http.SetCookie(w, &http.Cookie{Name: name, Value: value, Path: signOnPath, MaxAge: maxAge, HttpOnly: true, Secure: s.overHTTPS(q), SameSite: http.SameSiteLaxMode})
}

func (s *Server) failSignOn(w http.ResponseWriter, q *http.Request, to string, err error) {
	l := localeOf(q, nil)
	s.renderSignIn(w, l, httpStatus(err), signInForm{To: to, Wrong: s.signInError(l, err)})
}
