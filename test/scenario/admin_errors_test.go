//go:build linux

package scenario

import (
	"html"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/policy"
	"github.com/faxmesh/faxmesh/test/ground"
)

var (
	pageAlert = regexp.MustCompile(`(?s)role="alert">(.*?)</p>`)
	// verbatim matches the parts of a message that no language translates: markup, quoted input,
	// commands, addresses, names of settings, and lists of values to type.
	verbatim    = regexp.MustCompile(`<[^>]*>|"[^"]*"|faxmesh( [a-z-]+)+|\w+://[!-~]*|\w+([.@=-]\w+)+|[\w-]+((, | または )[\w-]+)+|\w*\d\w*|Webhook`)
	englishWord = regexp.MustCompile(`[A-Za-z][a-z]+`)
)

// englishIn returns the words in a Japanese text that are neither verbatim nor part of known.
func englishIn(text, known string) (words []string) {
	for _, word := range englishWord.FindAllString(verbatim.ReplaceAllString(text, " "), -1) {
		if !regexp.MustCompile(`(?i)(^|[ =,])` + word + `($|[ &,:])`).MatchString(known) {
			words = append(words, word)
		}
	}
	return words
}

// TestAdminErrorsAreTranslated mistypes values in each administration form, in Japanese.
func TestAdminErrorsAreTranslated(t *testing.T) {
	ground.Long(t)
	t.Parallel()
	o := newLockedOffice(t)
	admin := o.signIn(t, "admin", adminPassword)
	admin.post("/me/language", "web.language=ja")
	// refused posts a form and checks its error, if any. The error may repeat the input and known.
	refused := func(path, form, known string) bool {
		page, ok := admin.post("/admin/"+path, form)
		if ok {
			return false
		}
		if m := pageAlert.FindStringSubmatch(page); m == nil {
			t.Errorf("%s with %.80s shows no error:\n%s", path, form, page)
		} else if text := html.UnescapeString(m[1]); englishIn(text, form+" "+known) != nil {
			t.Errorf("%s with %.80s: English in %s", path, form, text)
		}
		return true
	}

	hook := "&event=sent&address=http://" + o.ip + ":9/"
	for path, form := range map[string]string{"tokens/create": "name=used&scope=view", "webhooks/add": "name=used" + hook, "mail/set": "account=admin&address=a@example.com", "books/set": "name=used"} {
		if refused(path, form, "") {
			t.Fatalf("%s with %s is refused", path, form)
		}
	}
	long := strings.Repeat("9", 5000)
	for _, c := range []struct {
		path, known string
		forms       []string
	}{
		{"settings/set", "", []string{
			"name=alarm-delai&value=1m",
			"name=alarm-delivery-age&value=bald",
			"name=alarm-delay&value=",
			"name=alarm-delay&value=5",
			"name=redial-busy&value=,",
			"name=redial-busy&value=" + strings.Repeat("1m+", 200),
			"name=totp-groups&value=clercs",
			"name=near-numbers&value=bald",
		}},
		{"policy/set", "", []string{
			"key=IDLELIMIT&value=bald", "key=IDLELIMT&value=5", "key=IDLELIMIT&value=", "key=IDLELIMIT&value=5&site=Nord", "key=send.priority&value=urgent",
			"key=cover.name&value=" + long, "key=cover.name&value=a%01", "key=LOWTCPDYNAMICPORT&value=60000&locked=on",
			"key=LOWTCPDYNAMICPORT&value=60000", "key=HIGHTCPDYNAMICPORT&value=1024", "key=ADVERTISECLIENTTCPPORT&value=5000", "key=ADVERTISECLIENTTCPPORT&value=80",
		}},
		{"policy/unset", "", []string{"key=IDLELIMIT", "key=IDLELIMIT&site=Nord"}},
		{"passwords/set", "", []string{"length=acht", "length=2", "length=999", "length=12&days=99999", "length=12&history=999"}},
		{"books/set", "", []string{"name=", "name=used", "name=a/b", "name=" + long, "name=X&readers=clerc", "name=X&editors=clerc", "name=X&readers=a@b"}},
		{"books/remove", "", []string{"name=X"}},
		{"tokens/create", "", []string{"name=x", "name=&scope=view", "name=a:b&scope=view", "name=used&scope=view", "name=x&scope=vue", "name=x&scope=view&days=999999", "name=x&scope=view&days=x"}},
		{"tokens/revoke", "", []string{"account=admin&name=x", "account=clerc&name=x"}},
		{"stations/forget", "", []string{"number=", "number=bald", "number=1%2B2", "number=" + long[:50]}},
		{"alarms/seen", "", []string{"id=none"}},
		{"nodes/drain", "", []string{"node=nord", "node=north&lines=line9", "node=north&minutes=999999", "node=north&minutes=x"}},
		{"retention/preview", "", []string{"days=x", "days=999999", "days=1&department=X"}},
		{"retention/set", "", []string{"days=999999", "days=1&department=X", "remove=on&department=X"}},
		{"retention/hold", "", []string{"fax=", "fax=x", "fax=0123456789abcdef"}},
		{"retention/release", "", []string{"fax=0123456789abcdef"}},
		{"webhooks/add", "ftp top", []string{
			"name=" + hook, "name=-x" + hook, "name=used" + hook, "name=a/b" + hook, "name=x" + hook + "%23top", "name=x&event=sent&address=crm", "name=x&event=sent&address=ftp://" + o.ip + "/",
			"name=x&event=sent&address=http://crm.invalid/", "name=x&event=sent&address=http://a:b@" + o.ip + ":9/", "name=x" + hook + long, "name=x&address=http://" + o.ip + ":9/",
		}},
		{"webhooks/test", "", []string{"name=x"}},
		{"webhooks/rotate", "", []string{"name=x"}},
		{"webhooks/header", "", []string{"name=x", "name=used&header=k", "name=used&header=Host:+k"}},
		{"webhooks/remove", "", []string{"name=x"}},
		{"deliveries/redirect", "", []string{"kind=printer&address=-o", "kind=printer&address=", "kind=folder&address=a:b", "kind=mail&address=x", "redirect=x&kind=mail&address=a@example.com"}},
		{"mail/set", "admin", []string{"account=clerc&address=c@example.com", "account=clerk&address=c", "account=clerk&address=a@example.com", "account=clerk&address=c@example.com&senders=c"}},
		{"messages/send", "", []string{"text=x&to=clerc", "text=&to=clerk", "to=clerk&text=" + long}},
		{"messages/logout", "", []string{"account=clerc", "account=clerk&reason=" + long}},
	} {
		for _, form := range c.forms {
			if !refused(c.path, form, c.known) {
				t.Errorf("%s accepts %.80s", c.path, form)
			}
		}
	}

	// Every setting, including future ones, gets values that most of them refuse.
	var keys []string
	for _, k := range fax.ProfileKeys() {
		keys = append(keys, k.Name)
	}
	for _, k := range policy.FileKeys() {
		keys = append(keys, policy.KeyOf(k.Section, k.Name))
	}
	settings := must(o.node.login(t, "admin", adminPassword).ClusterSettings(t.Context()))(t)
	for _, value := range []string{"bald?", "99999999", "9999d", "0049305550101"} {
		for _, s := range settings {
			refused("settings/set", url.Values{"name": {s.Name}, "value": {value}}.Encode(), "")
		}
		for _, key := range keys {
			if key != "web.language" {
				refused("policy/set", url.Values{"key": {key}, "value": {value}}.Encode(), "")
			}
		}
	}
}

// TestAdminPagesAreTranslated checks the texts that the pages get from the ledger and from the cluster.
func TestAdminPagesAreTranslated(t *testing.T) {
	ground.Long(t)
	t.Parallel()
	o := newLockedOffice(t)
	admin := o.signIn(t, "admin", adminPassword)
	admin.post("/me/language", "web.language=ja")
	for _, step := range [][2]string{
		{"retention/set", "days=30"}, {"retention/set", "days=1"}, {"retention/set", "days=0"}, {"retention/set", "remove=on"},
		{"nodes/drain", "node=north"}, {"passwords/set", "length=12"},
		{"settings/set", "name=alarm-delay&value=7m"}, {"settings/reset", "name=alarm-delay"},
		{"policy/set", "key=cover.name&value=1"}, {"policy/set", "key=cover.name&value=1&locked=on"}, {"policy/unset", "key=cover.name"},
		{"books/set", "name=B"}, {"books/set", "name=C&readers=clerk"}, {"books/set", "name=D&editors=clerk"}, {"books/set", "name=E&readers=clerk&editors=clerk"},
		{"tokens/create", "name=T&scope=view"}, {"tokens/create", "name=U&scope=view&days=9"}, {"tokens/revoke", "account=admin&name=T"},
		{"webhooks/add", "name=W&event=sent&address=http://" + o.ip + ":9/"}, {"webhooks/rotate", "name=W"}, {"webhooks/test", "name=W"},
		{"mail/set", "account=clerk&address=c@example.com&notify=sent&link=on"},
	} {
		if page, ok := admin.post("/admin/"+step[0], step[1]); !ok {
			t.Fatalf("%s is refused:\n%s", step, page)
		}
	}
	for path, part := range map[string]string{
		"/admin/activity?who=admin":          `(?s)<tbody>.*</tbody>`,
		"/admin/activity?what=set-retention": `<option value="set-retention" selected>[^<]+`,
		"/admin/tokens":                      `(?s)<tbody>.*</tbody>`,
		"/admin/nodes":                       `(?s)<tbody>.*</tbody>`,
		"/admin/webhooks":                    `(?s)<tbody>.*</tbody>`,
		"/admin/deliveries":                  `(?s)<select.*?</select>`,
		"/admin/deliveries?state=":           `<th scope="row">.*?</td>`,
		"/admin/people":                      `(?s)<tbody>.*</tbody>`,
	} {
		page, _ := admin.get(path)
		text := regexp.MustCompile(part).FindString(page)
		if text == "" {
			t.Errorf("%s lacks %s", path, part)
		}
		for line := range strings.SplitSeq(html.UnescapeString(text), "</tr>") {
			line = strings.Replace(line, `shared-calls <span class="soft">(none)`, "", 1)
			line = strings.Replace(line, `whole-documents <span class="soft">(on)`, "", 1) // a setting's value is shown as typed
			if words := englishIn(line, "admin clerk north line faxmesh scenario dev example com"); words != nil || strings.Contains(line, "web client") {
				t.Errorf("%s: English %q in %s", path, words, line)
			}
		}
	}
}
