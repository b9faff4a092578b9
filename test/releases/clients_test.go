//go:build linux

package releases

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// result is the outcome of a step.
type result struct {
	values  object
	failed  bool
	message string // the wording of an error, which is not compared
	secret  string // the first one that a web page shows
}

func (r result) json() any { return r.values["json"] }

// tokenOf returns the API token of a person. Any other name is a token itself.
func (d *day) tokenOf(who string) string {
	if d.people[who] == nil {
		return who
	}
	return d.people[who].token
}

// run runs the command line or the Go program.
func (d *day) run(who, program string, args ...string) result {
	ctx, cancel := context.WithTimeout(d.t.Context(), timeout)
	defer cancel()
	cmd := d.command(ctx, filepath.Join(d.clients, program), args)
	home := who
	if program == "program" || d.people[who] == nil {
		home = "sender" // for the cluster's fingerprint
		cmd.Env = append(cmd.Env, "FAXMESH_TOKEN="+d.tokenOf(who), "FAXMESH_SERVER="+d.north+":7488")
	}
	cmd.Env = append(cmd.Env, "FAXMESH_HOME="+filepath.Join(d.dir, home+".home"))
	var stderr strings.Builder
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if cmd.ProcessState.ExitCode() < 0 {
		d.t.Fatalf("%s: %v\n%s", cmd, err, &stderr)
	}
	values := object{"exit": cmd.ProcessState.ExitCode(), "json": decode(out)}
	if values["json"] == nil {
		values["text"] = string(out)
	}
	return result{values: values, failed: err != nil, message: stderr.String()}
}

// request sends a request to the HTTP API.
func (d *day) request(who, method, path, body string) result {
	q, err := http.NewRequest(method, "http://"+d.north+":7480/api/v1"+path, strings.NewReader(body))
	must(d.t, err)
	q.Header.Set("Authorization", "Bearer "+d.tokenOf(who))
	return d.response((&http.Client{Timeout: timeout}).Do(q))
}

// get returns the response to an administrator's request, which must succeed.
func (d *day) get(path string) any {
	d.t.Helper()
	return d.require(d.request("admin", "GET", path, "")).json()
}

// browse signs in to the web client, and loads a page or posts a form.
func (d *day) browse(who, path, form string) result {
	jar, err := cookiejar.New(nil)
	must(d.t, err)
	browser, base := &http.Client{Jar: jar, Timeout: timeout}, "http://"+d.north+":7480"
	d.require(d.response(browser.PostForm(base+"/sign-in", url.Values{"name": {who}, "password": {password}})))
	if form == "" {
		return d.response(browser.Get(base + path))
	}
	return d.response(browser.Post(base+path, "application/x-www-form-urlencoded", strings.NewReader(form)))
}

var secretOnPage = regexp.MustCompile(`<pre[^>]*><code>([^<]+)</code>`)

func (d *day) response(resp *http.Response, err error) result {
	must(d.t, err)
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	must(d.t, err)
	r := result{
		values: object{"status": resp.StatusCode, "type": resp.Header.Get("Content-Type"), "json": decode(body)},
		failed: resp.StatusCode >= 400,
	}
	match := secretOnPage.FindSubmatch(body)
	if match != nil {
		r.secret = string(match[1])
	}
	r.message = text(r.json(), "detail")
	if r.failed && r.message != "" {
		r.json().(object)["detail"] = "TEXT"
	}
	return r
}

// pages follows a list to its end, and returns the IDs on each page.
func (d *day) pages(who string, args []string) result {
	const maxPages = 20 // ends a list that repeats itself
	var pages []any
	var r result
	for after := ""; len(pages) == 0 || after != "" && len(pages) < maxPages; {
		var items []any
		if args[0] == "GET" {
			r = d.request(who, "GET", args[1]+"&after="+url.QueryEscape(after), "")
			items, after = list(r.json(), "items"), text(r.json(), "next")
		} else {
			r = d.run(who, args[0], slices.Concat(args[1:], []string{"--json", "--after", after})...)
			items = list(r.json())
			after = cursorAfter(items)
		}
		pages = append(pages, idsOf(items))
	}
	r.values["json"] = fmt.Sprint(pages)
	return r
}

// cursorAfter returns ID@TIME as a script builds it from the last fax of a page, or "" if there is none.
func cursorAfter(items []any) string {
	if len(items) == 0 {
		return ""
	}
	f := faxOf(items[len(items)-1])
	return fmt.Sprint(idOf(f), "@", cmp.Or(text(f, "submitted"), text(f, "at")))
}
