package web

import (
	"fmt"
	"html"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// withInbox signs in a member of the department ward, which has n faxes. It returns their IDs, oldest first.
func withInbox(t *testing.T, rights fax.Rights, n int) (c *testCluster, b *browser, ids []string) {
	c = newCluster(t)
	b = c.browser(rights)
	c.setUp(c.admin.PutDepartment(t.Context(), "ward", true, fax.DepartmentEdit{Members: []string{"clerk"}}))
	for i := range n {
		f := fax.ReceivedFax{ID: fmt.Sprintf("f%03d", i), At: fax.Millis(1e12 + i/2), Caller: "0301", Departments: []string{"ward"}}
		f.Fax.Pages = 1
		c.PutReceived(f, []byte("pages"))
		ids = append(ids, f.ID)
	}
	return c, b, ids
}

// matches returns the first group of each match in a page.
func matches(page, pattern string) (all []string) {
	for _, m := range regexp.MustCompile(pattern).FindAllStringSubmatch(page, -1) {
		all = append(all, html.UnescapeString(m[1]))
	}
	return all
}

// listed returns the IDs on all pages of a list, and checks that the rows' sort keys descend.
func (b *browser) listed(path string) (ids []string) {
	b.t.Helper()
	var keys []string
	for next := []string{path}; len(next) > 0; {
		w := b.get(next[0])
		if w.Code != http.StatusOK {
			b.t.Fatalf("%s: status %d", next[0], w.Code)
		}
		page := w.Body.String()
		ids, keys = append(ids, matches(page, `id="row-(\w+)"`)...), append(keys, matches(page, `data-place="(.*?)"`)...)
		next = matches(page, `class="end"><a class="button" href="(.*?)"`)
	}
	if slices.Reverse(keys); !slices.IsSorted(keys) {
		b.t.Errorf("%s has the sort keys %q", path, keys)
	}
	return ids
}

func TestEveryListBelongsToAPlace(t *testing.T) {
	_, b, _ := withInbox(t, fax.Administrator, 1)
	for place, paths := range map[string]string{
		"/todo":      "/todo /d/ward/todo /todo?oldest=1",
		"/waiting":   "/waiting /d/ward/waiting /waiting?holder=ana /waiting?label=x",
		"/outgoing":  "/outgoing /pending /sent /failed /awaiting /all/failed /d/ward/sent",
		"/all/faxes": "/all/faxes /received /done /trash /junk /all/received?unassigned=1 /d/ward/received/f000",
	} {
		for path := range strings.FieldsSeq(paths) {
			menu, list, _ := strings.Cut(b.get(path).Body.String(), `<ul class="who">`)
			equal(t, matches(menu, `<li><a class="go" href="(.*?)"`), []string{"/todo", "/waiting", "/outgoing", "/drafts", "/all/faxes", "/book"})
			equal(t, matches(menu, `href="([^"]*)" aria-current`), []string{place})
			equal(t, strings.Contains(list, `<summary class="chip" aria-current`), path != place)
		}
	}
}

// No filter leads to a refusal, or to a fax that the user may not see.
func TestFiltersOfAClerk(t *testing.T) {
	c, b, ids := withInbox(t, fax.MaySend, 1)
	c.PutReceived(fax.ReceivedFax{ID: "hidden", At: 1e12, Fax: fax.Document{Pages: 1}}, []byte("pages"))
	equal(t, b.listed("/all/faxes"), ids)
	paths := []string{"/todo", "/waiting", "/outgoing", "/all/faxes"}
	for i := 0; i < len(paths); i++ {
		equal(t, slices.Contains(b.listed(paths[i]), "hidden"), false)
		for _, link := range matches(b.get(paths[i]).Body.String(), `<a class="chip" href="(.*?)"`) {
			if !slices.Contains(paths, link) {
				paths = append(paths, link)
			}
		}
	}
	for _, want := range []string{"/d/ward/todo?oldest=1&unread=1", "/awaiting", "/received", "/d/ward/junk", "/all/trash"} {
		if !slices.Contains(paths, want) {
			t.Errorf("no filter leads to %s, only to %q", want, paths)
		}
	}
}

func TestInboxListsAndFinishesAll(t *testing.T) {
	_, b, ids := withInbox(t, fax.MaySend, fax.MaxTriage+4)
	page := b.get("/todo").Body.String()
	equal(t, matches(page, `Inbox<span class="count">(\d+)`), []string{"260", "260"})
	equal(t, matches(page, `<title>(.*?) –`), []string{"(260) Inbox"})
	equal(t, b.listed("/todo?oldest=1"), ids)
	slices.Reverse(ids)
	equal(t, b.listed("/todo"), ids)
	b.submit("/triage", "do=done&fax="+strings.Join(ids[1:], "+"))
	equal(t, b.listed("/todo"), ids[:1])
}

func TestJunkFilter(t *testing.T) {
	for _, rights := range []fax.Rights{fax.MaySend, fax.Administrator} {
		c, b, ids := withInbox(t, rights, 1)
		c.PutReceived(fax.ReceivedFax{ID: "advert", At: 1e11, Fax: fax.Document{Pages: 1}, Junk: true}, []byte("pages"))
		list := "&list=" + string(fax.ListVisible)
		b.submit("/triage", "do=junk&fax=f000"+list)
		equal(t, len(b.listed("/todo"))+len(b.listed("/all/faxes")), 0)
		if rights == fax.Administrator {
			ids = append(ids, "advert")
		}
		equal(t, b.listed("/junk"), ids)
		equal(t, strings.Contains(b.get("/fax/f000/history").Body.String(), "Marked as junk"), true)
		b.submit("/triage", "do=not-junk&fax="+strings.Join(ids, "+")+list)
		equal(t, len(b.listed("/junk")), 0)
		equal(t, len(b.listed("/todo")), len(ids))
	}
}

func TestReplyStartsInTheMessage(t *testing.T) {
	_, b, _ := withInbox(t, fax.MaySend, 1)
	form := b.get(matches(b.get("/todo?oldest=1").Body.String(), `href="(/new\?.*?)"`)[0]).Body.String()
	equal(t, matches(form, `id="(\w+)"[^>]* autofocus`), []string{"message"})
	equal(t, matches(form, `name="next" value="(.*?)"`), []string{"/todo/f000?oldest=1"})
	equal(t, strings.Contains(form, `name="cover" checked`), true)
}
