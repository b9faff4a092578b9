package web

import (
	"net/http"
	"net/url"
	"path"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/ids"
	"github.com/faxmesh/faxmesh/node/internal/extension"
)

// recentSignIn is how long after a sign-in a browser may grant access. The limit keeps somebody
// who finds an administrator's browser unattended from gaining rights that outlast the session.
const recentSignIn = 15 * time.Minute

// grantingPaths are the addresses of the forms that can give somebody rights, a membership,
// another person's account or the faxes to come.
var grantingPaths = []string{
	peoplePath, peoplePath + "/import", "/admin/person", "/admin/person/*", groupsPath + "/*",
	routesPath + "/*", "/admin/numbers/*", webhooksPath + "/*", deliveriesPath + "/*", setupPath + "/mail",
	"/admin/mail/*", "/admin/tokens/*", "/me/tokens/*", "/me/deputy/set", joinPath + "/*", applicationsPath + "/*",
	settingsPath + "/*", "/admin/changes/*", setupPath + "/directory", setupPath + "/single-sign-on",
	destinationsPath + "/*", destinationPath + "*/*",
}

// identityPage asks the user to sign in again, and then posts the form that was held back.
type identityPage struct {
	Action, Wrong string
	Held          string // the form, encrypted because it may contain passwords
	SignOn, Code  bool
}

// grantsAccess reports whether the request needs a recent sign-in. A file cannot be held back, so
// the page that uploads one asks beforehand.
func (r *request) grantsAccess() bool {
	matches := func(pattern string) bool {
		ok, _ := path.Match(pattern, r.URL.Path) // the patterns are valid
		return ok
	}
	return r.session().Rights&(fax.MayAdminister|fax.MayHelpdesk) != 0 && (r.Method == http.MethodPost || uploadPaths[r.URL.Path]) &&
		r.URL.Path != "/admin/person/block" && slices.ContainsFunc(grantingPaths, matches)
}

func isRecent(s fax.Session) bool {
	signedIn, _ := ids.Born(s.ID) // zero if unknown
	return time.Since(signedIn) < recentSignIn
}

// confirmIdentity reports whether a request that grants access may proceed. If not, it has responded.
func (r *request) confirmIdentity() (proceed bool, err error) {
	desk, ok := r.cfg.Desk.(extension.Sealer)
	if !ok {
		return true, nil // an embedding program authenticates in its own way
	}
	if err := r.ParseForm(); err != nil {
		return false, formError(err)
	}
	purpose := "form " + r.URL.Path + " of " + r.session().Account
	p := identityPage{Action: r.URL.RequestURI(), Held: r.PostForm.Get("held")}
	switch {
	case isRecent(r.session()):
	case p.Held == "":
		if p.Held, err = desk.Seal(purpose, r.PostForm); err != nil {
			return false, err
		}
		return false, r.askIdentity(p)
	default:
		if p.Wrong = r.signInAgain(); p.Wrong != "" {
			return false, r.askIdentity(p)
		}
	}
	switch {
	case p.Held == "":
		return true, nil
	case uploadPaths[r.URL.Path]:
		http.Redirect(r.w, r.Request, r.URL.Path, http.StatusSeeOther)
		return false, nil
	}
	r.Form, r.PostForm = nil, url.Values{}
	if desk.Unseal(purpose, p.Held, &r.PostForm) != nil {
		return false, fax.Errorf(fax.Invalid, "The server could not read the submitted form. Please try again.")
	}
	return true, nil
}

func (r *request) askIdentity(p identityPage) error {
	a, err := r.visit.Account()
	if err != nil {
		return err
	}
	p.SignOn, p.Code = a.From(fax.SourceOIDC), a.TOTP
	r.renderPublic(r.w, r.Locale, http.StatusPreconditionRequired, "identity", p)
	return nil
}

// signInAgain replaces the request's session by one for the posted password. It returns the reason
// of a failure, for the user.
func (r *request) signInAgain() (wrong string) {
	if !r.PostForm.Has("password") {
		return r.T("Please sign in.")
	}
	a, err := r.visit.Account()
	if err != nil {
		return r.signInError(r.Locale, err)
	}
	if a.External != nil {
		a.Name = a.External.Login
	}
	login := fax.Login{Account: a.Name, Password: r.PostForm.Get("password"), Code: r.PostForm.Get("code"), Remote: remoteOf(r.Request)}
	v, err := r.visits.open(r.Context(), login)
	if fax.KindOf(err) == fax.Conflict && r.visit.Logout(r.Context()) == nil { // the password is right, but only one session is allowed
		v, err = r.visits.open(r.Context(), login)
	}
	if fax.KindOf(err) == fax.BadLogin {
		return badLoginText(r.Locale, err)
	} else if err != nil {
		return r.signInError(r.Locale, err)
	}
	if v.Session().Account != r.session().Account { // a local namesake of a directory login
		return r.T("Please sign in.")
	}
	r.setSessionCookie(r.w, r.Request, v.Session().Token)
	r.visit = v
	return ""
}
