package web

import (
	"bytes"
	"crypto/sha256"
	"embed"
	"encoding/hex"
	"errors"
	"html/template"
	"io"
	"io/fs"
	"net/http"
	"path"
	"strings"
	"sync"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/web/internal/locale"
)

//go:embed templates
var templateFiles embed.FS

//go:embed static
var staticFiles embed.FS

// templateSets holds the results of pageTemplates by language.
var templateSets sync.Map

// pageTemplates returns the templates in the language of l by page name, each combined with
// the common frame. They are parsed on first use, which halves the startup time of commands
// that serve no pages.
func pageTemplates(l *locale.Locale) map[string]*template.Template {
	if all, ok := templateSets.Load(l.Language); ok {
		return all.(map[string]*template.Template)
	}
	frame := template.New("").Funcs(helpers).Funcs(template.FuncMap{"t": l.T, "sentence": l.Sentence, "message": l.Message, "phrase": l.Phrase, "fragment": l.Fragment, "keepNumbers": locale.KeepNumbers})
	for name, source := range templateSources("templates/frame") {
		template.Must(frame.New("frame/" + name).Parse(locale.TranslateTemplate(source, l.Lookup)))
	}
	all := map[string]*template.Template{}
	for name, source := range templateSources("templates") {
		all[name] = template.Must(template.Must(frame.Clone()).New(name + ".html").Parse(locale.TranslateTemplate(source, l.Lookup)))
	}
	templateSets.Store(l.Language, all)
	return all
}

// templateSources returns the text of the templates in a directory by name.
func templateSources(dir string) map[string]string {
	all := map[string]string{}
	files, _ := fs.Glob(templateFiles, dir+"/*.html") // the files are embedded
	for _, file := range files {
		source, _ := templateFiles.ReadFile(file)
		all[strings.TrimSuffix(path.Base(file), ".html")] = string(source)
	}
	return all
}

var helpers = template.FuncMap{
	"iso":          func(m fax.Millis) string { return m.Time().Format(time.RFC3339) },
	"add":          func(a, b int) int { return a + b },
	"formKey":      formKey,
	"languages":    func() []locale.Language { return locale.Languages },
	"initial":      func(s string) string { r, _ := utf8.DecodeRuneInString(s); return string(unicode.ToUpper(r)) },
	"join":         strings.Join,
	"splitAfter":   strings.SplitAfter,
	"splitNumbers": locale.SplitNumbers,
	"list":         func(all ...any) []any { return all },
}

// versioned sets the cache headers of static files. URLs with the current assetVersion may be cached
// indefinitely.
func versioned(files http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("ETag", `"`+assetVersion()+`"`) // for URLs without a version, such as imports in scripts
		if r.URL.Query().Get("v") == assetVersion() {
			w.Header().Set("Cache-Control", "public, max-age=31536000, immutable")
		} else {
			w.Header().Set("Cache-Control", "no-cache")
		}
		files.ServeHTTP(w, r)
	})
}

// pageData is passed to every template. It holds the data of the common layout, and the
// page's own data in Body.
type pageData struct {
	Locale   *locale.Locale
	Title    string
	Node     string
	Site     string
	Mark     string
	Me       fax.Session
	Person   string // the user's full name
	Menu     menu
	Here     string // URL of the current menu entry
	Last     uint64 // sequence number of the newest event that the page reflects
	Undo     *undoOffer
	Expiring []fax.APIToken
	Body     any
	Script   bool
	CutOff   bool
	NoQuorum string // replaces the notice of CutOff if this server reaches most others
	Inactive bool
	Demo     Demo
	Visitors bool // visitors may sign in
}

// Administers reports whether the user is an administrator.
func (s pageData) Administers() bool { return s.Me.Rights.Has(fax.MayAdminister) }

// SeesAll reports whether the user may see all faxes, and therefore the reports.
func (s pageData) SeesAll() bool { return s.Me.Rights.Has(fax.MaySeeAll) }

// Hurries reports whether the user may send urgent faxes.
func (s pageData) Hurries() bool { return s.Me.Rights.Has(fax.MaySendUrgent) }

// renderPublic renders a page that needs no session and has no menu.
func (s *Server) renderPublic(w http.ResponseWriter, l *locale.Locale, code int, screen string, body any) {
	s.write(w, code, screen, pageData{Locale: l, Title: l.T(titles[screen]), Node: s.cfg.Node, Site: s.siteName(), Mark: assetVersion(), Body: body, Visitors: s.cfg.Visitors})
}

func (s *Server) write(w http.ResponseWriter, code int, screen string, page pageData) {
	page.Inactive, page.Demo = s.cfg.Inactive, s.cfg.Demo
	var b bytes.Buffer
	if err := pageTemplates(page.Locale)[screen].ExecuteTemplate(&b, "page", page); err != nil {
		s.cfg.Log.Error("cannot render web page", "page", screen, "err", err)
		http.Error(w, "This page could not be displayed. Please contact your administrator.", http.StatusInternalServerError)
		return
	}
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	w.WriteHeader(code)
	out := b.String()
	if page.Me.Account != "" {
		out = withAccountFields(out, page.Me.Account)
	}
	_, _ = io.WriteString(w, out) // fails only if the browser has disconnected
}

// titles holds the default titles of pages.
var titles = map[string]string{"sign-in": msg("Sign in"), "problem": msg("Error"), "new": msg("New fax"), "me": msg("My settings"), "failover": msg("Switching server")}

// render renders a page with the menu, highlighting the menu entry that links to activeURL.
func (r *request) render(code int, screen, title, activeURL string, body any) error {
	m, err := r.menu()
	if err != nil {
		return err
	}
	if title == "" {
		title = r.T(titles[screen])
	}
	r.write(r.w, code, screen, pageData{
		Locale:   r.Locale,
		Title:    title,
		Node:     r.cfg.Node,
		Site:     r.siteName(),
		Mark:     assetVersion(),
		Me:       r.session(),
		Person:   r.personName(r.session().Account),
		Menu:     m,
		Here:     activeURL,
		Last:     r.lastEvent,
		Undo:     r.undoOffer(),
		Body:     body,
		Script:   true,
		CutOff:   r.visit.CutOff(),
		NoQuorum: r.quorumBanner(),
		Expiring: r.expiringTokens(),
	})
	return nil
}

func (r *request) fail(err error) {
	switch {
	case r.Context().Err() != nil && !r.stopped(): // the browser has disconnected
	case fax.KindOf(err) == fax.BadLogin:
		r.rejectUnauthenticated(r.w, r.Request, err)
	default:
		r.writeError(r.w, r.Request, r.Locale, err)
	}
}

// scriptHeader is set by static/page.js, because browsers omit Sec-Fetch-Dest over plain HTTP.
const scriptHeader = "X-Requested-With"

// fromScript reports whether JavaScript made the request.
func fromScript(q *http.Request) bool {
	return q.Header.Get("Sec-Fetch-Dest") == "empty" || q.Header.Get(scriptHeader) != ""
}

// writeError responds with an error page, or with plain text if JavaScript made the
// request.
func (s *Server) writeError(w http.ResponseWriter, q *http.Request, l *locale.Locale, err error) {
	if s.stopped() && fax.KindOf(err) == fax.Internal {
		err = errStopping
	}
	code, text := httpStatus(err), s.errorText(q, l, err)
	if fromScript(q) {
		http.Error(w, text, code)
		return
	}
	s.renderPublic(w, l, code, "problem", text)
}

// errorText returns the message that the user sees for err. An unexpected error is logged instead of shown.
func (s *Server) errorText(q *http.Request, l *locale.Locale, err error) string {
	var faxErr *fax.Error
	if !errors.As(err, &faxErr) {
		s.cfg.Log.Error("web request failed", "path", q.URL.Path, "err", err)
		return l.T("Internal server error. Please try again, or contact your administrator.")
	}
	return l.ErrorText(err)
}

func httpStatus(err error) int {
	switch fax.KindOf(err) {
	case fax.Invalid, fax.Unsupported, fax.Locked, fax.Incomplete, fax.Unredacted, fax.Unconfirmed:
		return http.StatusUnprocessableEntity
	case fax.NotFound:
		return http.StatusNotFound
	case fax.NotAllowed:
		return http.StatusForbidden
	case fax.BadLogin, fax.Expired, fax.CodeRequired, fax.SetupRequired:
		return http.StatusUnauthorized
	case fax.Exists, fax.Conflict, fax.Duplicate, fax.Outdated:
		return http.StatusConflict
	case fax.Busy:
		return http.StatusTooManyRequests
	case fax.Unavailable, fax.Apart:
		return http.StatusServiceUnavailable
	case fax.TooLarge:
		return http.StatusRequestEntityTooLarge
	case fax.Full:
		return http.StatusInsufficientStorage
	}
	return http.StatusInternalServerError
}

// assetVersion returns a hash of the static files and the translations. It is part of the
// files' URLs, so browsers can cache them indefinitely and still get new ones after an upgrade.
var assetVersion = sync.OnceValue(func() string {
	sum := sha256.New()
	for _, files := range []embed.FS{staticFiles, messageFiles} {
		names, _ := fs.Glob(files, "*/*") // the files are embedded
		for _, name := range names {
			data, _ := files.ReadFile(name)
			sum.Write(data)
		}
	}
	return hex.EncodeToString(sum.Sum(nil)[:6])
})

func (s *Server) siteName() string {
	if s.cfg.CurrentSite != nil {
		return s.cfg.CurrentSite()
	}
	return s.cfg.Site
}
