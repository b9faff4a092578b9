package sim

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"mime/multipart"
	"net"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// A session is one person's client and browser at one node. Neither fails over, so that the
// oracle knows where each action was made.
type session struct {
	*clientlib.Client
	w       *world
	host    *host
	person  *person
	browser *http.Client // nil until it is needed
}

func (s *session) close() {
	s.Client.Close()
	if s.browser != nil {
		s.browser.CloseIdleConnections()
	}
}

// within returns the context for one request.
func (w *world) within() context.Context {
	ctx, cancel := context.WithTimeout(w.t.Context(), 45*time.Second)
	w.t.Cleanup(cancel)
	return ctx
}

func (w *world) dial(ctx context.Context, h *host, addr string) (net.Conn, error) {
	if !strings.HasPrefix(addr, h.addr.String()+":") {
		return nil, errors.New("this client uses only its own node")
	}
	return w.net.Host(h.addr).Dial(ctx, addr)
}

func (w *world) connect(h *host) (*clientlib.Client, error) {
	return clientlib.Dial(w.within(), []string{h.port(7488)}, clientlib.Options{OnFirstUse: func(string) error { return nil },
		Dial: func(ctx context.Context, addr string) (net.Conn, error) { return w.dial(ctx, h, addr) }})
}

// login returns the person's session at a node.
func (w *world) login(p *person, h *host) (*session, error) {
	if s := h.sessions[p]; s != nil && s.Err() == nil && s.Node() != "" {
		return s, nil
	} else if s != nil {
		s.close()
		delete(h.sessions, p)
	}
	c, err := w.connect(h)
	if err != nil {
		return nil, err
	}
	if _, err := c.Login(w.within(), p.name, p.password()); err != nil {
		c.Close()
		return nil, err
	}
	h.sessions[p] = &session{Client: c, w: w, host: h, person: p}
	return h.sessions[p], nil
}

var allTrays = []fax.Tray{fax.TrayOpen, fax.TrayDone, fax.TrayTrash}

// list returns the faxes that match q in all trays, oldest first, and checks that the person may
// see them.
func (s *session) list(q fax.Query) (received []fax.ReceivedFax, jobs []fax.Job, err error) {
	q.Trays = allTrays
	items, err := s.SearchFaxes(s.w.within(), q)
	for _, item := range slices.Backward(items) {
		if item.Received != nil {
			received = append(received, *item.Received)
		} else {
			jobs = append(jobs, *item.Job)
		}
	}
	s.w.checkDisclosure(s, received, jobs)
	return received, jobs, err
}

func (s *session) pages(id string) (marks, error) {
	var file bytes.Buffer
	if _, err := s.Fetch(s.w.within(), id, &file); err != nil {
		return nil, err
	}
	return marksIn(file.Bytes())
}

// web makes a request as the script of a page does, and returns the response's body. A POST to
// /new or /draft is multipart, and its field "file" holds the content of a file.
func (s *session) web(path string, form url.Values) (string, error) {
	signedIn := s.browser != nil
	if !signedIn {
		jar, _ := cookiejar.New(nil) // never fails
		s.browser = &http.Client{Jar: jar, CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
			Transport: &http.Transport{DialContext: func(ctx context.Context, _, addr string) (net.Conn, error) { return s.w.dial(ctx, s.host, addr) }}}
		if _, err := s.web("/sign-in", url.Values{"name": {s.person.name}, "password": {s.person.password()}}); err != nil {
			s.browser.CloseIdleConnections()
			s.browser = nil
			return "", fax.Errorf(fax.BadLogin, "%v", err)
		}
	}
	method, contentType, body := http.MethodPost, "application/x-www-form-urlencoded", bytes.NewBufferString(form.Encode())
	if form == nil {
		method = http.MethodGet
	} else if path == "/new" || path == "/draft" {
		body.Reset()
		contentType = writeMultipart(body, form)
	}
	origin := "http://" + s.host.port(7480)
	req, err := http.NewRequestWithContext(s.w.within(), method, origin+path, body)
	if err != nil {
		return "", err
	}
	req.Header = http.Header{"Origin": {origin}, "Content-Type": {contentType}, "Sec-Fetch-Dest": {"empty"}}
	resp, err := s.browser.Do(req)
	if err != nil {
		return "", err
	}
	defer resp.Body.Close()
	text, err := io.ReadAll(resp.Body)
	switch code := resp.StatusCode; {
	case resp.Header.Get("X-Island") != "":
		return "", fax.Errorf(fax.Apart, "the node is an island")
	case signedIn && code == http.StatusUnauthorized && bytes.Contains(text, []byte("was removed from the cluster")):
		// Removing a node ends the sessions of idle browsers, so the person signs in again.
		s.browser.CloseIdleConnections()
		s.browser = nil
		return s.web(path, form)
	case code >= 500:
		return "", fax.Errorf(fax.Unavailable, "HTTP status %d: %.200q", code, text)
	case code >= 400 || strings.HasPrefix(resp.Header.Get("Location"), "/sign-in"):
		return "", fax.Errorf(fax.Invalid, "HTTP status %d: %.200q", code, text)
	}
	return string(text), err
}

func writeMultipart(body *bytes.Buffer, form url.Values) (contentType string) {
	parts := multipart.NewWriter(body) // a buffer does not fail
	for name, values := range form {
		for _, v := range values {
			if name == "file" {
				part, _ := parts.CreateFormFile(name, "scan.tif")
				io.WriteString(part, v)
			} else {
				parts.WriteField(name, v)
			}
		}
	}
	parts.Close()
	return parts.FormDataContentType()
}

var hiddenField = regexp.MustCompile(`<input type="hidden" name="(draft|version|window|order|upload|title)"[^>]* value="([^"]*)"`)

// openDraft returns the hidden fields of a draft's form, or nil if the node has no such draft.
func (s *session) openDraft(id string) url.Values {
	page, _ := s.web("/new?draft="+id, nil) // without a page, the form stays empty
	form := url.Values{}
	for _, m := range hiddenField.FindAllStringSubmatch(page, -1) {
		form.Add(m[1], m[2])
	}
	if form.Get("draft") != id || !form.Has("upload") {
		return nil
	}
	return form
}

// act makes a request and adds it to the story. It returns nil if the request was refused.
func (s *session) act(what string, request func(context.Context) error) *write {
	w, h := s.w, s.host
	current, island := w.probe(h), h.island()
	err := request(w.within())
	island = island && h.island()
	where, outcome := h.name, ""
	if island {
		where += " (island)"
	}
	c := w.newWrite(s.person, h, what)
	c.sure, c.informed = err == nil, current || island
	if c.sure && current && !h.island() {
		c.shared = c.tick
	}
	kind := fax.KindOf(err)
	refused := err != nil && kind != fax.Internal && (kind != fax.Unavailable || island)
	if refused {
		outcome = fmt.Sprint(": refused: ", err)
	} else if err != nil {
		outcome = fmt.Sprint(": no answer: ", err)
	}
	w.tell("%v at %s %s%s", s.person, where, what, outcome)
	if refused {
		return nil
	}
	return c
}

// A view is the state of the cluster as one node shows it to the administrator.
type view struct {
	*session
	people      []*person // those whose accounts exist and are enabled
	holders     map[string]*person
	departments []fax.Department
	received    []fax.ReceivedFax
}

// look returns the view of a running node, or nil if the node does not respond.
func (w *world) look(h *host) *view {
	s, err := w.login(admin, h)
	if err != nil {
		return nil
	}
	w.probe(h)
	v := &view{session: s, holders: map[string]*person{}}
	accounts, errAccounts := s.Accounts(w.within())
	departments, errDepartments := s.Departments(w.within())
	received, _, err := s.list(fax.Query{Drawer: fax.Received})
	if cmp.Or(errAccounts, errDepartments, err) != nil {
		return nil
	}
	v.departments, v.received = departments, received
	for _, a := range accounts {
		if p := w.identify(a.Name, a.Created); p != nil {
			if v.holders[a.Name] = p; a.External == nil {
				v.people = append(v.people, p)
			}
		}
	}
	for _, d := range departments {
		v.holders[d.Name] = w.identify(d.Name, d.Created)
	}
	return v
}

// lookAround returns the view of the node that a step selects. Nodes that are cut off are
// preferred, because most faults need an action on each side.
func (w *world) lookAround(s step) *view {
	up := w.up()
	for _, h := range w.up() {
		if w.cut[h.site] {
			up = append(up, h)
		}
	}
	return w.look(pick(up, s.where))
}

// as returns the session of a person at the view's node, or nil if the login fails.
func (v *view) as(p *person) *session {
	if p != admin && !slices.Contains(v.people, p) {
		return nil
	}
	s, err := v.w.login(p, v.host)
	if err != nil {
		v.w.tell("%v cannot log in at %s: %v", p, v.host.name, err)
	}
	return s
}

// holdersOf returns the people and departments to whom the view shows f as assigned.
func (v *view) holdersOf(f *fax.ReceivedFax) (all []*person) {
	for _, name := range slices.Concat(f.Assigned, f.Departments) {
		if p := v.holders[name]; p != nil {
			all = append(all, p)
		}
	}
	return all
}

// departmentsOf returns the departments of which the view shows p as a member.
func (v *view) departmentsOf(p *person) (all []*person) {
	for _, d := range v.departments {
		if slices.Contains(d.Members, p.name) {
			all = append(all, v.holders[d.Name])
		}
	}
	return all
}
