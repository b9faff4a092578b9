package web

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/netip"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/node/api"
	"github.com/faxmesh/faxmesh/node/internal/httpguard"
	"github.com/faxmesh/faxmesh/node/web/internal/manual"
)

// Limits of the server.
const (
	headerTimeout   = 10 * time.Second // for reading a request header
	idleTimeout     = 2 * time.Minute  // between requests on a connection
	maxHeader       = 32 << 10         // bytes
	maxRequests     = 512              // concurrent requests, excluding event streams
	shutdownTimeout = 5 * time.Second  // for requests in progress at shutdown
	refuseTimeout   = 2 * time.Second  // after that, for cancelled requests to respond
)

// Config configures a Server.
type Config struct {
	Desk Desk
	// Node is the name of this node. Site is shown next to the product name.
	Node string
	Site string
	// CurrentSite, if set, replaces Site.
	CurrentSite func() string
	// Country is the ISO code, such as DE, of the country whose numbers need no country code.
	Country string
	// CurrentCountry, if set, replaces Country.
	CurrentCountry func() string
	// Inactive makes every page state that the node is an inactive copy.
	Inactive bool
	// Visitors allows users without an account to sign in.
	Visitors bool
	// NewID returns a globally unique ID.
	NewID func() string
	// Scratch is the directory for temporary copies of documents being viewed.
	Scratch string
	// Health serves /readyz and /metrics. If nil, only /healthz is served.
	Health Health
	// Others returns the nodes to which a page can fail over. It may be nil.
	Others func() []Place
	// Sheds reports whether pages should move to one of them. It may be nil.
	Sheds func() bool
	// TLS configures HTTPS. If nil, the server uses plain HTTP, as on a loopback address.
	TLS *tls.Config
	// Advertise is the host:port at which browsers reach the server, if it is configured.
	Advertise string
	// PublicHosts, if set, replaces Advertise. It returns each host, with an optional port, at which
	// browsers reach the server over HTTPS.
	PublicHosts func() []string
	// Printer returns the address of the fax printer that has the given secret, for a browser that
	// reached this server at webHost. It is nil if the node has no fax printer.
	Printer func(webHost, secret string) string
	// SendDelay is how long a fax waits so that its sender can undo it. Zero sends at once.
	SendDelay time.Duration
	// ConvertsOffice reports whether the node can convert office documents. It may be nil.
	ConvertsOffice func() bool
	// Proxies returns the reverse proxies whose X-Forwarded-For header is trusted. It may be nil.
	Proxies func() []netip.Prefix
	// Warnings returns the warnings of faxmeshd status that have no alarm. They are for
	// administrators only. It may be nil.
	Warnings func(context.Context) []string
	Demo     Demo // may be nil
	Log      *slog.Logger
}

// Server serves the web client and the HTTP API of one node.
type Server struct {
	cfg       Config
	http      *http.Server
	visits    *visits
	documents *documentCache
	slots     *httpguard.Slots
	stopping  chan struct{}   // closed by Close, to end the event streams
	ctx       context.Context // the parent of all requests
	cancel    context.CancelCauseFunc
	once      sync.Once
	serves    sync.WaitGroup

	failedTests sync.Map // the sections of the settings whose last test in this web client failed
}

// New returns a Server. Call Serve to start it.
func New(cfg Config) *Server {
	if cfg.Log == nil {
		cfg.Log = slog.New(slog.DiscardHandler)
	}
	if cfg.Proxies == nil {
		cfg.Proxies = func() []netip.Prefix { return nil }
	}
	ctx, cancel := context.WithCancelCause(context.Background())
	s := &Server{cfg: cfg, visits: newVisits(cfg.Desk, cfg.Log), documents: newDocumentCache(cfg.Scratch), slots: httpguard.NewSlots(maxRequests), stopping: make(chan struct{}), ctx: ctx, cancel: cancel}
	s.http = &http.Server{
		Handler: s.Handler(), TLSConfig: cfg.TLS, ReadHeaderTimeout: headerTimeout, IdleTimeout: idleTimeout, MaxHeaderBytes: maxHeader,
		HTTP2:       &http.HTTP2Config{WriteByteTimeout: httpguard.WriteStall},
		BaseContext: func(net.Listener) context.Context { return ctx }, ErrorLog: slog.NewLogLogger(cfg.Log.Handler(), slog.LevelDebug),
	}
	if cfg.TLS != nil {
		s.http.Handler = httpguard.RequireHTTPS(s.http.Handler, cfg.Proxies)
	}
	return s
}

// Serve accepts connections on ln until Close is called, and then returns nil. It closes
// ln.
func (s *Server) Serve(ln net.Listener) error {
	s.serves.Add(1)
	defer s.serves.Done()
	if s.cfg.TLS != nil {
		ln = httpguard.TLSListener(ln, s.cfg.TLS, headerTimeout)
	}
	if err := s.http.Serve(ln); !errors.Is(err, http.ErrServerClosed) {
		return fmt.Errorf("cannot serve the web client on %s: %w", ln.Addr(), err)
	}
	return nil
}

// Close stops the server and waits for requests to finish. Those that take too long get
// status 503. Sessions remain valid on other nodes.
func (s *Server) Close() error {
	var err error
	s.once.Do(func() {
		close(s.stopping)
		defer s.cancel(errStopping)
		defer time.AfterFunc(shutdownTimeout, func() { s.cancel(errStopping) }).Stop()
		ctx, cancel := context.WithTimeout(context.Background(), shutdownTimeout+refuseTimeout)
		defer cancel()
		if err = s.http.Shutdown(ctx); err != nil {
			err = s.http.Close()
		}
		s.serves.Wait()
		s.visits.close()
		s.documents.close()
	})
	return err
}

// Handler returns the handler for all URLs.
func (s *Server) Handler() http.Handler {
	mux := http.NewServeMux()
	mux.Handle("GET /static/{file}", versioned(http.FileServerFS(staticFiles)))
	mux.Handle("GET /static/texts.js", versioned(http.HandlerFunc(serveScriptTexts)))
	for _, pattern := range []string{"{$}", "{page}", "{part}/{page}"} { // "{page...}" would conflict with the drawers
		mux.HandleFunc("GET "+manual.Root+pattern, manual.Serve)
	}
	s.registerHealth(mux)
	mux.Handle(api.Base+"/", api.Handler(api.Config{
		Who:       s.authenticateAPI,
		PDF:       s.pdf,
		NoticePDF: s.noticePDF,
		Export:    s.export,
		SendDraft: s.sendDraft,
		Stopping:  s.stopping,
		NewID:     s.cfg.NewID,
		Log:       s.cfg.Log,
	}))
	mux.HandleFunc("GET /sign-in", s.signInPage)
	mux.HandleFunc("POST /sign-in", s.signIn)
	mux.HandleFunc("GET "+signOnPath, s.startSignOn)
	mux.HandleFunc("GET "+callbackPath, s.finishSignOn)
	s.registerFailover(mux)
	for pattern, handle := range map[string]handler{
		"POST /find":                        (*request).find,
		"POST /sign-out":                    (*request).signOut,
		"GET /{$}":                          (*request).home,
		"GET /{drawer}":                     (*request).drawer,
		"GET /{drawer}/{id}":                (*request).drawer,
		"GET /d/{department}/{drawer}":      (*request).drawer,
		"GET /d/{department}/{drawer}/{id}": (*request).drawer,
		"GET /all/{drawer}":                 (*request).drawer,
		"GET /all/{drawer}/{id}":            (*request).drawer,
		"GET /fax/{id}":                     (*request).viewer,
		"GET /fax/{id}/{picture}":           (*request).faxFile,
		"POST /fax/{id}/{action}":           (*request).faxAction,
		"POST /fax/{id}/claim":              (*request).claimReply,
		"POST /fax/{id}/comment":            (*request).comment,
		"POST /fax/{id}/forward":            (*request).forward,
		"GET /fax/{id}/file":                (*request).filing,
		"POST /fax/{id}/file":               (*request).filing,
		"POST /fax/{id}/file-copy":          (*request).fileCopy,
		"GET /fax/{id}/recipients":          (*request).suggestForward,
		"GET /fax/{id}/text":                (*request).faxText,
		"GET /fax/{id}/history":             (*request).history,
		"POST /fax/{id}/unsend":             (*request).unsend,
		"GET /download":                     (*request).downloadFaxes,
		"POST /fax/{id}/split-batch":        (*request).splitBatch,
		"POST /fax/{id}/split":              (*request).split,
		"POST /reminder/dismiss":            (*request).dismissReminder,
		"POST /conflicts/dismiss":           (*request).dismissConflict,
		"POST /triage":                      (*request).triage,
		"GET /print":                        (*request).printFaxes,
		"GET /new":                          (*request).compose,
		"POST /new":                         (*request).send,
		"GET /new/list":                     (*request).recipientList,
		"POST /new/list":                    (*request).recipientList,
		"POST /new/to-list":                 (*request).composeToList,
		"POST /draft":                       (*request).saveDraft,
		"GET /drafts":                       (*request).drafts,
		"GET /drafts/next":                  (*request).nextHanded,
		"GET /colleagues":                   (*request).colleagues,
		"POST /drafts/hand":                 (*request).handDraft,
		"POST /drafts/recall":               (*request).recallDraft,
		"POST /drafts/discard":              (*request).discardDraft,
		"GET /me/printer":                   (*request).printer,
		"GET /me/signature":                 (*request).signaturePage,
		"GET /me/signature.png":             (*request).signature,
		"POST /me/signature":                (*request).setSignature,
		"POST /me/printer":                  (*request).printer,
		"POST /preview":                     (*request).preview,
		"GET /preview/{id}/{picture}":       (*request).previewPage,
		"POST /upload":                      (*request).upload,
		"GET /find":                         (*request).suggest,
		"GET /find/receivers":               (*request).resolve,
		"GET /book":                         (*request).book,
		"GET /book/{book}/{entry}":          (*request).book,
		"GET /book/{book}/group/{group}":    (*request).bookGroup,
		"GET /book/files":                   (*request).bookFiles,
		"POST /book/files":                  (*request).bookFiles,
		"GET /book/{book}/export/file":      (*request).exportBook,
		"POST /book/{book}/group":           (*request).addToGroup,
		"POST /book-group/{book}/{group}":   (*request).changeGroup,
		"GET /book/new-entry":               (*request).newEntry,
		"POST /book/new-entry":              (*request).addEntry,
		"POST /book/{book}/{entry}":         (*request).changeEntry,
		"POST /book/{book}/{entry}/delete":  (*request).deleteEntry,
		"GET /admin":                        (*request).admin,
		"POST /admin/alarms/acknowledge":    (*request).acknowledgeAlarm,
		"POST /admin/demo":                  panel{}.admit((*panelRequest).controlDemo),
		"GET /admin/setup":                  panel{}.admit((*panelRequest).setup),
		"GET /admin/setup/fax":              panel{}.admit((*panelRequest).testFax),
		"POST /admin/setup/fax":             panel{}.admit((*panelRequest).sendTestFax),
		"GET /admin/setup/{topic}":          panel{}.admit((*panelRequest).showTopic),
		"POST /admin/setup/{topic}":         panel{}.admit((*panelRequest).saveTopic),
		"GET /admin/dialling":               (*request).dialPlan,
		"POST /admin/dialling/{action}":     (*request).dialPlanAction,
		"POST /junk/restore":                (*request).restoreJunk,
		"GET /admin/routes":                 (*request).routes,
		"POST /admin/routes/{action}":       (*request).routeAction,
		"GET /admin/groups":                 (*request).groups,
		"POST /admin/groups/{action}":       (*request).groupAction,
		"GET /admin/join":                   (*request).join,
		"POST /admin/join/{action}":         (*request).joinAction,
		"GET /admin/deliveries":             (*request).deliveries,
		"POST /admin/deliveries/{action}":   (*request).changeDelivery,
		"GET /cover.png":                    (*request).coverSample,
		"GET /admin/covers":                 (*request).covers,
		"POST /admin/covers/{action}":       (*request).coverAction,
		"GET /admin/webhooks":               (*request).webhooks,
		"POST /admin/webhooks/{action}":     (*request).webhookAction,
		"GET /admin/call":                   (*request).callLog,
		"GET /admin/activity.jsonl":         (*request).exportActivity,
		"GET /admin/activity":               (*request).activity,
		"GET /admin/disclosures":            (*request).disclosures,
		"GET /admin/disclosures.csv":        (*request).exportDisclosures,
		"GET /admin/reports":                (*request).reports,
		"GET /admin/reports.csv":            (*request).exportReport,
		"GET /admin/people":                 (*request).people,
		"GET /admin/people/import":          panel{}.admit((*panelRequest).importPeople),
		"POST /admin/people/import":         panel{}.admit((*panelRequest).importPeople),
		"POST /admin/people":                (*request).addPerson,
		"GET /admin/people/new":             (*request).newPerson,
		"POST /admin/person":                (*request).savePerson,
		"GET /admin/person":                 (*request).person,
		"GET /admin/person/offboard":        (*request).offboarding,
		"POST /admin/person/offboard":       (*request).offboard,
		"GET " + removalPath:                (*request).confirmRemoval,
		"GET /admin/person/link":            (*request).previewLink,
		"POST /admin/person/{action}":       (*request).personAction,
		"POST /admin/session":               (*request).endSession,
		"GET /me":                           (*request).settings,
		"POST /me/password":                 (*request).changePassword,
		"POST /me/totp":                     (*request).turnOffTOTP,
		"POST /me/language":                 (*request).setLanguage,
		"POST /me/department":               (*request).setDepartment,
		"POST /me/cover":                    (*request).setCover,
		"POST /me/notices":                  (*request).setNotices,
		"GET /news":                         (*request).events,
	} {
		mux.Handle(pattern, s.requireSignIn(handle))
	}
	for pattern, handle := range panelHandlers() {
		mux.Handle(pattern, s.requireSignIn(handle))
	}
	guard := http.NewCrossOriginProtection()
	guard.SetDenyHandler(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		http.Error(w, "Request rejected: it came from a page on another server.", http.StatusForbidden)
	}))
	guard.AddInsecureBypassPattern("POST " + failoverPath) // serveFailover checks the origin itself
	return s.protect(s.admit(guard.Handler(mux)))
}

// protect sets security headers on every response.
func (s *Server) protect(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		h := w.Header()
		h.Set("Content-Security-Policy", contentSecurityPolicy(s.others()))
		h.Set("X-Content-Type-Options", "nosniff")
		h.Set("X-Faxmesh", "web") // static/page.js distinguishes a proxy's errors by its absence
		h.Set("Referrer-Policy", "same-origin")
		h.Set("Cross-Origin-Opener-Policy", "same-origin")
		h.Set("Cross-Origin-Resource-Policy", "same-origin")
		if s.cfg.TLS != nil {
			h.Set("Strict-Transport-Security", "max-age=31536000")
		}
		next.ServeHTTP(w, r)
	})
}
