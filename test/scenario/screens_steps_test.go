//go:build linux

package scenario

import (
	"strconv"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// This file opens the screens of TestScreens that no link leads to.

// visitFormResults opens the previews of imports and the confirmation of a forward.
func (b *browser) visitFormResults(visit func(name string)) {
	preview := func(page, csv, next string) {
		b.open(page)
		b.script(`{
			const files = new DataTransfer();
			files.items.add(new File([` + strconv.Quote(csv) + `], "list.csv"));
			document.querySelector("main [type=file]").files = files.files;
		} ""`)
		b.press("main .main", next)
	}
	preview("/book/files", "Name,Fax,Company\nWexmoor County Court,030 55501021,Justice\nMarrowby,none,Laboratory,more\n", "[name=plan] ~ .quiet")
	visit("import-preview")
	preview("/admin/people/import", "Account,Rights,Departments,Mail,Room\nreception,send,cardiology,reception.cardiology@larkbridge.example,12\npharmacy,,,,14\n", "[name=plan] ~ .quiet")
	visit("account-import-preview")
	preview("/admin/people/import", "Account,Rights,Mail\nreception,fly,\npharmacy,,nowhere\n,send,\n", ".box.bad")
	visit("account-import-problems")
	b.open("/received")
	b.script(`{
		const form = document.querySelector("#forward form");
		form.who.value = "Wexmoor County Court";
		setTimeout(() => form.submit());
	} ""`)
	b.do("ask for a confirmation", chromedp.WaitVisible(chromedp.CSS("main .test")))
	visit("confirmation")
}

// visitMenus opens the More menu of a fax, and the main menu of a narrow window.
func (b *browser) visitMenus(visit func(name string)) {
	b.open("/received")
	b.open("/received/" + b.script(shownFax))
	b.press("#pane .drop summary", "#pane .list-of")
	visit("menu_more")
	b.open("/me#menu")
	visit("menu_main")
}

// visitSending fills in a new fax, sends it and takes it back.
func (b *browser) visitSending(visit func(name string)) {
	b.open("/new")
	b.write("#to", "Wexmoor County Court\r")
	b.dropFiles("body", "Referral.txt", "Findings.txt")
	b.do("see the preview", chromedp.WaitVisible(chromedp.CSS("#preview img")))
	visit("sending_form")
	b.press("#go", undoButton)
	visit("sending_undo")
	b.press(undoButton, "#preview img")
	visit("sending_undone")
}

// signOutWithLanguage ends the browser's session and sets the language that the browser asks for.
func (b *browser) signOutWithLanguage(language string) {
	// A page reloads itself when its session ends, which would abort the next navigation.
	b.do("leave the session", chromedp.Navigate("about:blank"))
	b.forgetCookies()
	must(chromedp.Call(b.ctx, emulation.SetUserAgentOverride, emulation.SetUserAgentOverrideParams{UserAgent: "Chromium", AcceptLanguage: language}))(b.t)
}

// visitSignInSteps fails a single sign-on. It then sets up a second factor for a new account, whose
// profile has another language than the browser, and signs in with it.
func (b *browser) visitSignInSteps(n *node, language string, visit func(name string)) {
	t, account := b.t, "clerk-"+language
	b.open("/sign-on/callback?state=expired")
	visit("sign-in_failed-sign-on")

	if err := n.login(t, "admin", adminPassword).AddAccount(t.Context(), account, clerkPassword, fax.Individual); err != nil {
		t.Fatal(err)
	}
	enter := func(field, text, next string) {
		t.Helper()
		b.write(field, text)
		b.press("form .main", "[lang="+language+"] "+next)
	}
	b.signOutWithLanguage("fr")
	b.signIn(account, clerkPassword)
	b.script(`fetch("/me/language", {method: "POST", body: new URLSearchParams({"web.language": "` + language + `"})}).then(() => "")`)
	b.open("/sign-in?setup=1")
	visit("sign-in_setup-password")
	enter("#pass", clerkPassword, "#key")
	visit("sign-in_setup-key")
	key := b.script(`document.getElementById("key").textContent`)
	enter("#first", codeOf(t, key, 0), "#recovery")
	visit("sign-in_recovery-codes")

	b.signOutWithLanguage(language)
	b.open("/sign-in")
	b.write("#who", account)
	enter("#pass", clerkPassword, "#code")
	visit("sign-in_code")
	enter("#code", "12345", "[role=alert]")
	visit("sign-in_wrong-code")
}
