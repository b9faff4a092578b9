package node

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/activity"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/node/api"
	"github.com/faxmesh/faxmesh/node/ids"
	"github.com/faxmesh/faxmesh/node/internal/disclosure"
	"github.com/faxmesh/faxmesh/node/web"
	"github.com/faxmesh/faxmesh/test/ground"
)

// The text of every page. Requests contain the first word, and never the second.
const patient, diagnosis = "Okonkwo", "sarcoidosis"

// content matches the text of a page, and the start of a PNG, JPEG, PDF, TIFF or ZIP file.
var content = regexp.MustCompile(diagnosis + `|PNG\r\n|JFIF\x00|%PDF-|II\*\x00|PK\x03\x04`)

// withoutFax matches the routes whose images and files show no stored fax.
var withoutFax = regexp.MustCompile(`^GET /cover\.png|^GET /preview/cover|^PreviewCoverPage$`)

// A crawl tries every route of the front ends on a sent and a received fax.
type crawl struct {
	*testCluster
	admin      *clientlib.Client
	handler    http.Handler
	faxes      []string
	disclosing map[string]bool // the routes that have returned content

	// The user has not yet seen any content, so that no disclosure is omitted as a repeat.
	users       int
	user, token string
	client      *clientlib.Client
	cookies     []*http.Cookie
}

// The routes are taken from the web client's source, the OpenAPI document and the methods of the
// client, so a new one is tried without being listed here.
func TestNoRouteReturnsContentUnrecorded(t *testing.T) {
	ground.Long(t)
	alter := func(_ string, c *Config) {
		c.Reading = Reading{On: true, Simulated: func(context.Context, modem.Page) (fax.PageReading, error) {
			return fax.PageReading{Words: []fax.PageWord{{Text: patient}, {Text: diagnosis}}}, nil
		}}
	}
	inVirtualTime(t, testCluster{alter: alter}, func(t *testing.T, w *testCluster) {
		c := newCrawl(t, w)
		c.reportByWords()
		c.tryRoutes()
		for _, m := range clientMethods() {
			for _, text := range append(c.faxes[:2:2], patient) {
				c.check(m.Name, c.call(m, text))
			}
		}
		t.Log(slices.Sorted(maps.Keys(c.disclosing)))
		for _, route := range []string{"GET /fax/{id}/{picture}", "GET /fax/{id}/text", "GET /all/{drawer}", "GET /search", "POST /preview/pages", "Fetch", "FetchPDF", "SearchFaxes", "Text"} {
			if !c.disclosing[route] {
				t.Errorf("%s has returned no content, so the test no longer reaches it", route)
			}
		}
	})
}

// webHandler returns the web client, the API and the metrics of north.
func (w *testCluster) webHandler() http.Handler {
	server := web.New(web.Config{
		Desk:    browserDesk{w.nodes["north"].desk},
		Node:    "north",
		Scratch: w.t.TempDir(),
		NewID:   func() string { return ids.New(time.Now()) },
		Health:  health{w.nodes["north"]},
		Log:     w.nodes["north"].log,
	})
	w.t.Cleanup(func() { server.Close() })
	return server.Handler()
}

func newCrawl(t *testing.T, w *testCluster) *crawl {
	c := &crawl{testCluster: w, admin: w.login("north", "admin"), handler: w.webHandler(), disclosing: map[string]bool{}}
	awaitReaders(t, c.admin, len(names))
	sent := send(t, c.admin, "0201", 1).ID
	until(t, c.admin, sent, fax.EventSent)
	c.faxes = []string{sent, awaitOneFax(t, c.admin).ID}
	for _, id := range c.faxes {
		awaitText(t, c.admin, id)
	}
	waitFor(t, "the text is indexed", func() bool { return len(must(c.admin.SearchFaxes(t.Context(), fax.Query{Words: patient}))(t)) == 2 })
	c.nextUser()
	return c
}

func (c *crawl) nextUser() {
	c.users++
	c.user = fmt.Sprint("user", c.users)
	if err := c.admin.AddAccount(c.t.Context(), c.user, password, fax.Administrator&^fax.MayDelete); err != nil {
		c.t.Fatal(err)
	}
	if c.client != nil {
		c.client.Close()
	}
	c.client = c.login("north", c.user)
	c.token = must(c.client.NewAPIToken(c.t.Context(), "crawl", fax.KnownScopes, 0))(c.t)
	c.signIn()
}

func (c *crawl) signIn() {
	c.cookies = nil
	c.cookies = c.request("POST", "/sign-in", url.Values{"name": {c.user}, "password": {password}}.Encode()).Result().Cookies()
}

func (c *crawl) request(method, target, body string) *httptest.ResponseRecorder {
	ctx, cancel := context.WithTimeout(c.t.Context(), time.Second) // ends event streams
	defer cancel()
	r, w := httptest.NewRequestWithContext(ctx, method, target, strings.NewReader(body)), httptest.NewRecorder()
	if strings.HasPrefix(target, api.Base) || target == "/metrics" {
		r.Header.Set("Authorization", "Bearer "+c.token)
	} else {
		r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
		for _, cookie := range c.cookies {
			r.AddCookie(cookie)
		}
	}
	c.handler.ServeHTTP(w, r)
	return w
}

// check fails the test if a response has content although no disclosure to the user is on record.
func (c *crawl) check(route string, response []byte) {
	cluster := c.nodes["north"].cluster
	waitFor(c.t, "the entries are committed", func() bool { return len(must(cluster.Kept())(c.t)) == 0 })
	entries, _, err := cluster.Ledger().FindActivity(fax.ActivityFilter{Account: c.user})
	recorded := slices.ContainsFunc(must(entries, err)(c.t), func(a fax.Activity) bool {
		return disclosure.IsRecorded(a.What) && slices.ContainsFunc(c.faxes, func(id string) bool { return activity.Concerns(a, id) })
	})
	if found := content.Find(response); found != nil && !withoutFax.MatchString(route) {
		if c.disclosing[route] = true; !recorded {
			c.t.Errorf("%s returns content (%q) without recording it; call Office.Disclose in the desk", route, found)
		}
	}
	if recorded {
		c.nextUser()
	}
}

var wildcard = regexp.MustCompile(`\{[^}]*\}`)

var pictures = []string{"1.png", "1-small.png", "top.png", "fax.pdf", "fax.tif", "receipt.pdf"}

// A route is an operation of the web client, or of the API if base is set.
type route struct{ method, base, pattern string }

func (r route) String() string { return r.method + " " + r.base + r.pattern }

// body returns a request body that names the fax id.
func (r route) body(id string) string {
	switch {
	case r.base == "":
		return formWith(id)
	case strings.HasPrefix(r.pattern, "/preview"): // elsewhere a number would send a fax
		return `{"to":["0201"],"original":"` + id + `"}`
	}
	return `{"original":"` + id + `"}`
}

func (c *crawl) tryRoutes() {
	for _, r := range c.routes() {
		if r.method == "GET" || r.method == "POST" {
			c.try(r)
		}
	}
}

// try requests a route with each fax in its wildcards, and also with a search or with the fax in its parameters.
func (c *crawl) try(r route) {
	files := []string{""}
	if strings.Contains(r.pattern, "{picture}") {
		files = pictures
	}
	for _, id := range c.faxes {
		for _, file := range files {
			fill := strings.NewReplacer("{$}", "", "{drawer}", "received", "{picture}", file)
			path := wildcard.ReplaceAllString(fill.Replace(r.pattern), id)
			for _, query := range []string{"", "?search=" + patient, "?" + formWith(id)} {
				w := c.request(r.method, r.base+path+query, r.body(id))
				if c.check(r.method+" "+r.pattern, w.Body.Bytes()); strings.HasPrefix(w.Header().Get("Location"), "/sign-in") {
					c.signIn()
				}
			}
		}
	}
}

func formWith(id string) string {
	return url.Values{"id": {id}, "fax": {id}, "original": {id}}.Encode()
}

// reportByWords checks that a report does not list its own search, which shows no passage.
func (c *crawl) reportByWords() {
	user, w := c.user, c.request("GET", "/admin/disclosures?search="+patient, "")
	if c.check("the report", w.Body.Bytes()); w.Code != http.StatusOK || c.user != user {
		c.t.Errorf("the report has status %d, or was recorded as a disclosure", w.Code)
	}
}

// routes returns those in the web client's source and in the OpenAPI document.
func (c *crawl) routes() (all []route) {
	named := regexp.MustCompile(`Path(?::| +=) +"(/[^" ]*)"`) // panels, and other routes that are built from a constant
	pattern := regexp.MustCompile(`"(GET|POST) (/[^" ]*)"`)
	for _, file := range must(filepath.Glob("web/*.go"))(c.t) {
		if strings.HasSuffix(file, "_test.go") {
			continue
		}
		source := string(must(os.ReadFile(file))(c.t))
		for _, m := range named.FindAllStringSubmatch(source, -1) {
			if strings.HasSuffix(m[1], "/") {
				m[1] += "{id}"
			}
			all = append(all, route{"GET", "", m[1]})
		}
		for _, m := range pattern.FindAllStringSubmatch(source, -1) {
			all = append(all, route{m[1], "", m[2]})
		}
	}
	var document struct{ Paths map[string]map[string]any }
	if err := json.Unmarshal(c.request("GET", api.Base+"/openapi.json", "").Body.Bytes(), &document); err != nil {
		c.t.Fatal(err)
	}
	for _, path := range slices.Sorted(maps.Keys(document.Paths)) {
		for _, method := range slices.Sorted(maps.Keys(document.Paths[path])) {
			all = append(all, route{strings.ToUpper(method), api.Base, path})
		}
	}
	return all
}

// clientMethods returns the requests of the client protocol, of which all commands consist.
func clientMethods() (all []reflect.Method) {
	for m := range reflect.TypeFor[*clientlib.Client]().Methods() {
		if m.Type.NumIn() < 2 || m.Type.In(1) != reflect.TypeFor[context.Context]() || strings.HasPrefix(m.Name, "Log") || m.Name == "Probe" {
			continue // no request, or one that changes the session or needs a listener
		}
		all = append(all, m)
	}
	return all
}

// call calls a method of the client with text in its arguments, and returns all that it yields.
func (c *crawl) call(m reflect.Method, text string) []byte {
	ctx, cancel := context.WithTimeout(c.t.Context(), time.Second)
	defer cancel()
	var out bytes.Buffer
	args := []reflect.Value{reflect.ValueOf(c.client), reflect.ValueOf(ctx)}
	for i := 2; i < m.Type.NumIn(); i++ {
		args = append(args, argument(m.Type.In(i), text, &out))
	}
	call := m.Func.Call
	if m.Type.IsVariadic() {
		call = m.Func.CallSlice
	}
	writeValues(&out, call(args))
	return out.Bytes()
}

// argument returns a value that names the fax or search word text, or that passes its input to out.
func argument(t reflect.Type, text string, out *bytes.Buffer) reflect.Value {
	v := reflect.New(t).Elem()
	switch {
	case t.Kind() == reflect.String:
		v.SetString(text)
	case t == reflect.TypeFor[[]string]():
		v.Set(reflect.ValueOf([]string{text}))
	case t == reflect.TypeFor[io.Writer]():
		v.Set(reflect.ValueOf(out))
	case reflect.TypeFor[*strings.Reader]().AssignableTo(t):
		v.Set(reflect.ValueOf(strings.NewReader("")))
	case t.Kind() == reflect.Func:
		v.Set(reflect.MakeFunc(t, func(in []reflect.Value) (results []reflect.Value) {
			writeValues(out, in)
			for result := range t.Outs() {
				results = append(results, reflect.Zero(result))
			}
			return results
		}))
	case t.Kind() == reflect.Struct:
		for _, name := range []string{"ID", "Fax", "Original", "Words"} {
			if f := v.FieldByName(name); f.Kind() == reflect.String {
				f.SetString(text)
			}
		}
		if f := v.FieldByName("All"); f.Kind() == reflect.Bool {
			f.SetBool(true)
		}
	}
	return v
}

func writeValues(out *bytes.Buffer, values []reflect.Value) {
	for _, v := range values {
		switch v := v.Interface().(type) {
		case []byte:
			out.Write(v)
		case io.Reader:
			_, _ = out.ReadFrom(v)
		default:
			_ = json.NewEncoder(out).Encode(v) // a value without a JSON form has no text
		}
	}
}
