//go:build linux

package scenario

import (
	"encoding/base32"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"github.com/faxmesh/faxmesh/clientlib/totp"
	"github.com/faxmesh/faxmesh/test/ground"
)

var recoveryCode = regexp.MustCompile(`[a-z2-7]{4}(-[a-z2-7]{4}){3}`)

// codeOf returns the one-time code of a displayed key, for the current time plus ahead.
func codeOf(t *testing.T, key string, ahead time.Duration) string {
	return totp.Secret(must(base32.StdEncoding.DecodeString(strings.ReplaceAll(key, " ", "")))(t)).Code(time.Now().Add(ahead))
}

func TestSecondFactorOnCommandLine(t *testing.T) {
	ground.Long(t)
	t.Parallel()
	o := newLockedOffice(t)
	fails := func(words string, args ...string) {
		t.Helper()
		if out, status := o.runCommand(t, nil, "faxmesh", args...); status == 0 || !strings.Contains(out, words) {
			t.Errorf("%q ends with status %d and does not say %q:\n%s", args, status, words, out)
		}
	}
	wrong := o.file(t, "wrong.pw", []byte("not the password"))
	if out, _ := o.runCommand(t, nil, "faxmesh", "totp", "enable", "--password-file", wrong, "clerk@"+o.node.clientAddr); strings.Contains(out, "Key") || !strings.Contains(out, "password is wrong") {
		t.Errorf("a setup with a wrong password:\n%s", out)
	}
	cmd := exec.Command(filepath.Join(binDir, "faxmesh"), "--home", "clerk", "totp", "enable", "clerk@"+o.node.clientAddr, "--password-file", o.password)
	keyboard := must(cmd.StdinPipe())(t)
	enable := startCommand(t, o.dir, nil, cmd)
	enable.output.await(t, 0, "Code that the app shows", commandTimeout)
	key := regexp.MustCompile(`app: (.*)`).FindStringSubmatch(enable.output.String())[1]
	must(keyboard.Write([]byte(codeOf(t, key, 0) + "\n")))(t)
	enable.output.await(t, 0, "logged in as clerk", commandTimeout)
	<-enable.ended
	recovery := recoveryCode.FindAllString(enable.output.String(), -1)
	if len(recovery) != totp.RecoveryCodes {
		t.Fatalf("recovery codes: %q", recovery)
	}

	fails("log in", "inbox") // the session from before the setup
	fails("--code", o.login()...)
	next := codeOf(t, key, 30*time.Second)
	o.mustRun(t, "faxmesh", o.login("--code", next)...)
	fails("already been used", o.login("--code", next)...)

	o.mustRun(t, "faxmesh", "totp", "disable", "--code", recovery[0])
	o.mustRun(t, "faxmesh", o.login()...)
	fails("no second factor", "--home", "admin", "admin", "account", "reset-totp", "clerk")
	o.mustRun(t, "faxmesh", "--home", "admin", "admin", "setting", "set", "totp-groups", "*")
	fails("faxmesh totp enable", o.login()...)
}

// TestBrowserSecondFactor has a clerk set up, use, replace and lose a second factor. The node is
// killed between the password and the code.
func TestBrowserSecondFactor(t *testing.T) {
	t.Parallel()
	ground.Long(t, "TestSecondFactorOnCommandLine and the tests of node/desk")
	tab, o := startChromium(t), newLockedOffice(t)
	for _, command := range []string{"group add wards --rights send", "account set clerk --group wards", "setting set totp-groups wards"} {
		o.mustRun(t, "faxmesh", strings.Fields("--home admin admin "+command)...)
	}
	b := tab("http://"+o.ip+":7480", 1280, 800)
	enter := func(field, text, next string) {
		t.Helper()
		b.do("enter "+text, chromedp.SendKeys(chromedp.ID(field), text+"\r"), chromedp.WaitVisible(chromedp.CSS(next)))
	}
	password := func(next string) {
		t.Helper()
		b.forgetCookies()
		b.open("/me")
		b.write("#who", "clerk")
		enter("pass", clerkPassword, next)
		b.expect(`document.body.innerHTML.includes("`+clerkPassword+`")`, "false")
	}
	shownKey := func() string { return b.script(`document.getElementById("key").textContent`) }

	password("#key")
	key := shownKey()
	b.checkAccessibility("the setup")
	if zbar, err := exec.LookPath("zbarimg"); err == nil && ground.Peers {
		scan := exec.Command("bash", "-c", `base64 -d | "$0" --nodbus -q --raw png:-`, zbar)
		scan.Stdin = strings.NewReader(b.script(`document.querySelector("main img").src.split(",")[1]`))
		if got := string(must(scan.Output())(t)); got != "otpauth://totp/faxmesh:clerk?issuer=faxmesh&secret="+strings.ReplaceAll(key, " ", "")+"\n" {
			t.Errorf("the QR code holds %q", got)
		}
	}
	enter("first", "12345", "[role=alert]")
	b.write("#first", codeOf(t, key, 0))
	b.expect(`await import(document.querySelector("main script").src).then(() => {
		const submit = () => document.forms[0].dispatchEvent(new Event("submit", {bubbles: true, cancelable: true}));
		return [submit(), submit()];
	})`, "true,false") // a double click
	setup := b.script(`new URLSearchParams(new FormData(document.forms[0])).toString()`)
	b.script(`document.forms[0].submit(); ""`)
	b.do("wait for the recovery codes", chromedp.WaitVisible(chromedp.ID("recovery")))
	recovery := recoveryCode.FindAllString(b.script("document.body.innerText"), -1)
	b.checkAccessibility("the recovery codes")
	b.expect(`await fetch("/sign-in", {method: "POST", body: new URLSearchParams("`+setup+`")}).then(r => r.text())
		.then(page => [page.includes("already set up"), page.includes("`+key+`")])`, "true,false") // a reload must not show the key
	b.press("a.main", "#totp")

	password("#code")
	o.node.proc.kill()
	o.node.run(t)
	enter("code", "12345", "[role=alert]")
	enter("code", codeOf(t, key, 30*time.Second), "#totp")

	b.open(b.script(`document.querySelector("#totp a").getAttribute("href")`)) // a click can miss while the page is loading
	enter("pass", clerkPassword, "#key")
	enter("first", codeOf(t, shownKey(), 30*time.Second), "#code")
	enter("code", recovery[0], "#recovery")
	password("#code")
	enter("code", recovery[1], "[role=alert]")

	b.signIn("admin", adminPassword)
	b.open("/admin/person?name=clerk")
	b.press(`[action$=totp] button`, ".box.good")
	password("#key")
	b.script(`import(document.querySelector("main script").src).then(() => "")`)
	b.do("reload an abandoned setup", chromedp.Reload(), chromedp.WaitVisible(chromedp.ID("pass")))
}
