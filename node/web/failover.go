package web

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"mime/multipart"
	"net"
	"net/http"
	"net/netip"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// When a page's server fails, the page moves to another node (static/roam.js). It posts a
// handover token, which resumes its session, together with the form input and the selected
// files. The new node passes them to the page that it then opens. None of this appears in a
// URL, and only the origins of cluster nodes may post it.

const (
	probePath    = "/here"
	failoverPath = "/go-on"
)

// Limits of failover.
const (
	maxOthers = 32        // servers advertised to a page
	maxTyped  = 512 << 10 // bytes of form input, as JSON
)

// Place is another node that serves the web client.
type Place struct {
	Node   string `json:"node"`
	Origin string `json:"origin"` // for example https://fax2.example:7480
	Alive  bool   `json:"-"`
}

func (s *Server) others() []Place {
	if s.cfg.Others == nil {
		return nil
	}
	all := s.cfg.Others()
	return all[:min(len(all), maxOthers)]
}

func (s *Server) sheds() bool { return s.cfg.Sheds != nil && s.cfg.Sheds() }

// contentSecurityPolicy restricts a page to its own origin, except that it may probe the
// other nodes and post forms to them.
func contentSecurityPolicy(others []Place) string {
	var origins strings.Builder
	for _, p := range others {
		origins.WriteString(" " + p.Origin)
	}
	return "default-src 'self'; img-src 'self' data:; frame-ancestors 'none'; base-uri 'none'; object-src 'none'; connect-src 'self'" + origins.String() + "; form-action 'self'" + origins.String()
}

// isClusterOrigin reports whether origin belongs to another node of the cluster, alive or
// not, or is the public URL, which may lead to any node.
func (s *Server) isClusterOrigin(origin string) bool {
	for _, p := range s.others() {
		if origin == p.Origin {
			return true
		}
	}
	host, secure := strings.CutPrefix(origin, "https://")
	return secure && slices.Contains(s.publicHosts(), host)
}

func (s *Server) registerFailover(mux *http.ServeMux) {
	mux.HandleFunc("GET "+probePath, s.serveProbe)
	mux.HandleFunc("POST "+failoverPath, s.serveFailover)
}

// serveProbe tells a browser that is looking for a failover node whether this node is
// ready, and this node's own pages whether they should move.
func (s *Server) serveProbe(w http.ResponseWriter, q *http.Request) {
	h := w.Header()
	h.Set("Cache-Control", "no-store")
	h.Set("Vary", "Origin")
	if origin := q.Header.Get("Origin"); s.isClusterOrigin(origin) {
		h.Set("Access-Control-Allow-Origin", origin)
	}
	if s.sheds() {
		w.WriteHeader(http.StatusInsufficientStorage)
		return
	}
	if s.cfg.Health != nil && s.cfg.Health.Ready() != nil {
		w.WriteHeader(http.StatusServiceUnavailable)
		return
	}
	w.WriteHeader(http.StatusNoContent)
}

// failoverInfo is the data that a browser needs to switch to another node if this one
// fails.
type failoverInfo struct {
	Passage string  `json:"passage"`
	Others  []Place `json:"others"`
}

// sendFailoverInfo sends the browser the live nodes and a fresh handover token, which resumes
// the session at another node. A node that reaches no other sends them all, because the browser may reach one.
func (r *request) sendFailoverInfo(out *stream) {
	info := failoverInfo{Others: append([]Place{}, r.others()...)}
	if slices.ContainsFunc(info.Others, func(p Place) bool { return p.Alive }) {
		info.Others = slices.DeleteFunc(info.Others, func(p Place) bool { return !p.Alive })
	}
	if len(info.Others) > 0 {
		var err error
		if info.Passage, err = r.visit.Passage(); err != nil {
			r.cfg.Log.Warn("cannot create the token that keeps a browser signed in at another node; the web page cannot fail over", "err", err)
			return
		}
	}
	data, err := json.Marshal(info)
	if err != nil {
		r.cfg.Log.Warn("cannot encode the list of failover nodes", "err", err)
		return
	}
	out.printf("event: ways\ndata: %s\n\n", data)
}

// pageState is the state of a web page that has failed over from another node.
type pageState struct {
	Place string // URL path of the page
	Typed string // form input, as encoded by the script
	Files string // files uploaded to this node, as JSON
}

// serveFailover restores a browser's session and current page after failover from another
// node.
func (s *Server) serveFailover(w http.ResponseWriter, q *http.Request) {
	if !s.isClusterOrigin(q.Header.Get("Origin")) {
		http.Error(w, "Request rejected: it came from a page on another server.", http.StatusForbidden)
		return
	}
	w.Header().Set("Cache-Control", "no-store")
	q.Body = http.MaxBytesReader(w, q.Body, maxBody)
	parts, err := q.MultipartReader()
	if err != nil {
		s.writeError(w, q, localeOf(q, nil), formError(err))
		return
	}
	r := &request{Server: s, Request: q, Locale: localeOf(q, nil), w: w}
	state, err := r.readPageState(parts)
	if err != nil {
		s.writeError(w, q, localeOf(q, nil), err)
		return
	}
	if r.visit != nil {
		s.setSessionCookie(w, q, r.visit.Session().Token)
	}
	s.renderPublic(w, r.Locale, http.StatusOK, "failover", state)
}

// readPageState parses the form that a browser posts on failover. If the form's token is
// invalid, the user must sign in again but keeps the typed input. Files that fail to upload
// must be chosen again.
func (r *request) readPageState(parts *multipart.Reader) (state pageState, err error) {
	files := []file{}
	for {
		part, err := parts.NextPart()
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			return state, formError(err)
		}
		if part.FormName() == "file" {
			if r.visit == nil {
				continue
			}
			id, err := r.uploadFile(part, -1)
			if err != nil {
				r.cfg.Log.Info("file upload failed while a browser failed over to this node; the user must choose the file again", "err", err)
				continue
			}
			files = append(files, file{ID: id, Name: part.FileName()})
			continue
		}
		data, err := readField(part, maxTyped)
		if err != nil {
			return state, err
		}
		switch value := string(data); part.FormName() {
		case "passage":
			r.visit = r.resumeSession(value)
		case "place":
			state.Place = localURL(value)
		case "typed":
			if json.Valid(data) {
				state.Typed = value
			}
		}
	}
	data, err := json.Marshal(files)
	state.Files = string(data)
	return state, err
}

// resumeSession returns the browser session for a token issued before a failover, or nil if
// the token is rejected.
func (r *request) resumeSession(passage string) *visit {
	token, err := r.cfg.Desk.Pass(passage)
	if err == nil {
		var v *visit
		if v, err = r.visits.get(r.Context(), token, remoteOf(r.Request)); err == nil {
			return v
		}
	}
	r.cfg.Log.Info("a browser failed over to this node with an invalid handover token; the user must sign in again", "err", err)
	return nil
}

// hostName matches valid host names. Names come from other nodes and end up in response
// headers, so nothing else is accepted.
var hostName = regexp.MustCompile(`^[a-z0-9]([a-z0-9.-]{0,251}[a-z0-9])?$`)

// OriginOf returns the web origin for host:port, as browsers send it. The scheme is https
// unless the host is a loopback address.
func OriginOf(hostPort string) (string, error) {
	host, port, err := net.SplitHostPort(strings.ToLower(hostPort))
	if err != nil {
		return "", err
	}
	number, err := strconv.ParseUint(port, 10, 16)
	if err != nil || number == 0 {
		return "", fmt.Errorf("invalid port %q", port)
	}
	addr, err := netip.ParseAddr(host)
	switch {
	case err == nil && (addr.IsUnspecified() || addr.Zone() != ""):
		return "", fmt.Errorf("%q is not the address of a single host", host)
	case err == nil && addr.Is6():
		host = "[" + addr.String() + "]"
	case err != nil && !hostName.MatchString(host):
		return "", fmt.Errorf("invalid host name %q", host)
	}
	scheme, usual := "https://", uint64(443)
	if Loopback(hostPort) {
		scheme, usual = "http://", 80
	}
	if number == usual {
		return scheme + host, nil
	}
	return scheme + host + ":" + strconv.FormatUint(number, 10), nil
}

// Loopback reports whether the host in host:port is a loopback address or localhost.
func Loopback(hostPort string) bool {
	host, _, err := net.SplitHostPort(hostPort)
	if err != nil {
		return false
	}
	addr, err := netip.ParseAddr(host)
	return err == nil && addr.Unmap().IsLoopback() || strings.EqualFold(host, "localhost")
}
