package web

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func TestMergeDrafts(t *testing.T) {
	marks := strings.NewReplacer("BOX", `{"kind":"redact","page":1,"x":1,"y":1,"width":9}`, "WIDE", `{"kind":"redact","page":1,"x":1,"y":1,"width":20}`,
		"TICK", `{"kind":"tick","page":1,"x":5,"y":5}`, "MEASURED", `{"kind":"tick","page":1,"x":5,"y":5,"width":4}`,
		"SIGNED", `{"kind":"signature","page":1,"x":7,"y":7}`, "PLACE", `{"kind":"sign-here","page":1,"x":7,"y":7}`)
	parse := func(form string) fax.Draft {
		var d draft
		for field := range strings.SplitSeq(marks.Replace(form), "&") {
			name, value, _ := strings.Cut(field, "=")
			d.set(name, value)
		}
		return d.stored("d")
	}
	for _, c := range []struct{ base, mine, theirs, want string }{
		{"", "marks=[TICK]", "marks=[BOX]", "marks=[BOX,TICK]"},
		{"marks=[TICK]", "", "marks=[MEASURED,BOX]", "marks=[BOX]"},
		{"marks=[BOX]", "", "marks=[WIDE]", "marks=[WIDE]"},
		{"marks=[PLACE]", "marks=[SIGNED]", "marks=[PLACE,TICK]", "marks=[PLACE,TICK]"},
		{"", "marks=[TICK]", "marks=[SIGNED]", "marks=[PLACE,TICK]"},
		{"to=1", "to=1&subject=a", "to=2&cover=on", "to=2&cover=on&subject=a"},
		{"upload=a&title=A", "", "upload=a&title=A&upload=b&title=B", "upload=b&title=B"},
		{"subject=5 mg", "subject=50 mg", "subject=25 mg", "subject=25 mg / 50 mg"},
		{"subject=b", "subject=bc", "subject=a / b", "subject=a / bc"},
		{"upload=a&upload=b", "upload=a&upload=b&images=,darker", "upload=b&upload=c&images=,picture", "upload=b&title=#1&upload=c&title=#2&images=darker,picture"},
		{"only=1", "only=2", "only=3", "only=2"},
	} {
		if got, want := fmt.Sprint(mergeDrafts(parse(c.base), parse(c.mine), parse(c.theirs))), fmt.Sprint(parse(c.want)); got != want {
			t.Errorf("%+v gives %s", c, got)
		}
	}
}

func TestStaleWindowCatchesUp(t *testing.T) {
	c := newCluster(t)
	b := c.browser(fax.Individual)
	clerk := must(c.login(fax.Login{Account: "clerk", Password: testPassword}))(t)
	stored := func() *fax.Draft { return new(must(clerk.Draft(t.Context(), "d1"))(t)) }
	base := string(must(json.Marshal([][2]string{{"to", "0301234567"}, {"cover", "on"}}))(t))
	form := func(more string) url.Values {
		return fields("draft=d1&order=d1&to=0301234567&cover=on&base=" + url.QueryEscape(base) + "&" + more)
	}
	merged := func(more string) bool {
		t.Helper()
		w := b.postMultipart("/draft", form(more))
		equal(t, w.Code, http.StatusNoContent)
		return w.Header().Get("X-Draft-Merged") != ""
	}
	equal(t, merged("window=old"), false)
	equal(t, merged("window=old"), false)
	first := stored()
	page := regexp.MustCompile(`name="version" value="(\d+)".*name="window" value="(\w+)"`).FindStringSubmatch(b.get("/new?draft=d1").Body.String())
	equal(t, merged("subject=Results&version="+page[1]+"&window="+page[2]), false)
	equal(t, merged("window=old"), true)

	equal(t, b.postMultipart("/new", form("window=old&message=Hello")).Header().Get("Location"), "/new?draft=d1&merged=1")
	equal(t, stored().Field("subject")+" "+stored().Field("message"), "Results Hello")
	equal(t, strings.Contains(c.changes(), "submit"), false)

	first.Replaces = first.Updated
	equal(t, fax.KindOf(clerk.SaveDraft(t.Context(), *first)), fax.Conflict)
}
