package web

import (
	"context"
	"encoding/base64"
	"errors"
	"html/template"
	"net/http"
	"strings"
	"time"

	"rsc.io/qr"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/totp"
	"github.com/faxmesh/faxmesh/node/internal/extension"
	"github.com/faxmesh/faxmesh/node/web/internal/locale"
)

// signInTimeout limits the desk's work for one step of a sign-in.
const signInTimeout = 30 * time.Second

// pendingSignIn is the input of the earlier steps of a password sign-in. The browser holds it only
// in encrypted form.
type pendingSignIn struct {
	Name, Password, New string
	AskCode             bool        // the account has a second factor
	Secret              totp.Secret // the second factor that is being set up
	Expires             fax.Millis  // further attempts do not extend it
}

const pendingPurpose = "password sign-in"

// pendingLife is how long the later steps of a sign-in may use the password. It is short, because
// the next user of the browser can finish an abandoned setup.
const pendingLife = 5 * time.Minute

// signInForm is the data of the sign-in page.
type signInForm struct {
	Name, To, Wrong string
	Expired         bool // the password is correct but must be changed
	Ended           bool // the browser had a session
	SetUp           bool // the user wants to set up a second factor

	Pending   string // an encrypted pendingSignIn, if the password is correct
	AskCode   bool
	Key       string // of the new second factor
	QR        template.URL
	FirstCode string

	SignOn      bool // single sign-on is offered
	SignOnLabel string

	RecoveryCodes []string // set after a successful setup
}

func (s *Server) signInPage(w http.ResponseWriter, q *http.Request) {
	l := s.signInLocale(q)
	form := signInForm{To: q.FormValue("to"), SetUp: q.URL.Query().Has("setup")}
	if v, err := s.visitOf(q); err == nil && !form.SetUp {
		http.Redirect(w, q, localURL(form.To), http.StatusSeeOther)
		return
	} else if err == nil {
		form.Name = v.Session().Account
	} else if form.Ended = tokenOf(q) != "" && fax.KindOf(err) == fax.BadLogin; form.Ended {
		s.clearCookie(w, q)
	}
	s.renderSignIn(w, l, http.StatusOK, form)
}

// signInLocale returns the locale of the sign-in pages. A user who sets up a second factor is
// already signed in, and so has a profile.
func (s *Server) signInLocale(q *http.Request) *locale.Locale {
	var profile fax.Profile
	if v, err := s.visitOf(q); err == nil {
		profile, _ = v.Profile(q.Context()) // without it, the browser chooses the locale
	}
	return localeOf(q, profile)
}

func (s *Server) renderSignIn(w http.ResponseWriter, l *locale.Locale, code int, form signInForm) {
	w.Header().Set("Cache-Control", "no-store") // the page may show secrets
	if desk, ok := s.cfg.Desk.(extension.SingleSignOn); ok && !form.SetUp && !form.Expired && form.Pending == "" {
		form.SignOnLabel, form.SignOn = desk.SignOnLabel()
	}
	s.renderPublic(w, l, code, "sign-in", form)
}

func (s *Server) signIn(w http.ResponseWriter, q *http.Request) {
	l := s.signInLocale(q)
	q.Body = http.MaxBytesReader(w, q.Body, maxForm)
	if err := q.ParseForm(); err != nil {
		s.writeError(w, q, l, formError(err))
		return
	}
	p := pendingSignIn{Name: strings.TrimSpace(q.PostFormValue("name")), Password: q.PostFormValue("password"), New: q.PostFormValue("new")}
	p.Expires = fax.At(time.Now().Add(pendingLife))
	form := signInForm{Name: p.Name, To: q.PostFormValue("to"), SetUp: q.PostForm.Has("setup"), FirstCode: q.PostFormValue("first")}
	if p.New != q.PostFormValue("again") {
		form.Expired, form.Wrong = true, l.T("The new passwords do not match. Please type them again.")
		s.renderSignIn(w, l, http.StatusUnprocessableEntity, form)
		return
	}
	if form.SetUp {
		p.Secret = totp.NewSecret()
	}
	if desk, ok := s.cfg.Desk.(extension.Sealer); ok && q.PostForm.Has("pending") {
		err := desk.Unseal(pendingPurpose, q.PostFormValue("pending"), &p)
		if err == nil && p.Expires <= fax.At(time.Now()) {
			err = fax.Errorf(fax.BadLogin, "the login took too long; start again")
		}
		if err != nil {
			form.Wrong = l.ErrorText(err)
			s.renderSignIn(w, l, httpStatus(err), form)
			return
		}
	}
	login := fax.Login{Account: p.Name, Password: p.Password, New: p.New, Code: q.PostFormValue("code"), Remote: remoteOf(q)}
	if p.Secret != nil {
		login.Setup = &fax.TOTPSetup{Secret: p.Secret, Code: form.FirstCode}
	}
	ctx, cancel := context.WithTimeout(q.Context(), signInTimeout)
	defer cancel()
	v, err := s.visits.open(ctx, login)
	if err != nil {
		s.explainSignIn(l, &form, p, login, err)
		s.renderSignIn(w, l, httpStatus(err), form)
		return
	}
	s.startSession(w, q, v)
	if codes := v.Session().RecoveryCodes; len(codes) > 0 {
		s.renderSignIn(w, l, http.StatusOK, signInForm{To: localURL(form.To), RecoveryCodes: codes})
		return
	}
	http.Redirect(w, q, localURL(form.To), http.StatusSeeOther)
}

// explainSignIn updates form after a login failed with err. The form either repeats the current
// step with an error message, or moves on to ask for the second factor.
func (s *Server) explainSignIn(l *locale.Locale, form *signInForm, p pendingSignIn, login fax.Login, err error) {
	form.Wrong = s.signInError(l, err)
	switch fax.KindOf(err) {
	case fax.BadLogin:
		form.Wrong = badLoginText(l, err)
		return
	case fax.Expired:
		form.Expired, form.Wrong = true, l.T("Your password must be changed. Enter it again, and choose a new one.")
		return
	case fax.Invalid:
		form.Expired = p.New != ""
		return
	case fax.CodeRequired:
		if p.AskCode = true; login.Code == "" {
			form.Wrong = ""
		}
	case fax.SetupRequired:
		if p.Secret == nil {
			p.Secret = totp.NewSecret()
		}
		if form.FirstCode == "" {
			form.Wrong = ""
		}
		form.FirstCode = ""
	default:
		// After the password, the user may continue with a recovery code. A setup must start
		// again, because its key may be in use by now and must not be shown.
		if !p.AskCode || p.Secret != nil {
			return
		}
	}
	if err := s.askSecondFactor(form, p); err != nil {
		form.Wrong = s.signInError(l, err)
	}
}

// badLoginText returns the text for a login that was refused with fax.BadLogin.
func badLoginText(l *locale.Locale, err error) string {
	if errors.Is(err, fax.ErrDirectoryPassword) || errors.Is(err, fax.ErrDirectoryForbids) {
		return l.ErrorText(err)
	}
	return l.T("Incorrect name or password. Check whether Caps Lock is on.")
}

// signInError returns the text that the sign-in page shows for err.
func (s *Server) signInError(l *locale.Locale, err error) string {
	if fax.KindOf(err) == fax.Internal {
		s.cfg.Log.Error("web sign-in failed", "err", err)
		return l.T("Internal server error. Please try again, or contact your administrator.")
	}
	return l.ErrorText(err)
}

func (s *Server) askSecondFactor(form *signInForm, p pendingSignIn) (err error) {
	desk, ok := s.cfg.Desk.(extension.Sealer)
	if !ok {
		return fax.Errorf(fax.Unsupported, "This server does not support this page.")
	}
	if p.Secret != nil {
		code, err := qr.Encode(p.Secret.URI(p.Name), qr.M)
		if err != nil {
			return err
		}
		code.Scale = 4
		form.Key, form.QR = p.Secret.Text(), template.URL("data:image/png;base64,"+base64.StdEncoding.EncodeToString(code.PNG()))
	}
	form.AskCode = p.AskCode
	form.Pending, err = desk.Seal(pendingPurpose, p)
	return err
}
