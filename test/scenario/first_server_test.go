//go:build linux

package scenario

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"github.com/faxmesh/faxmesh/test/ground"
)

// The accounts at the carrier, and the secrets that the administrator enters.
const (
	clinicNumber, partnerNumber = "0305550100", "0405550199"
	trunkSecret, backupSecret   = "trunk secret", "a long backup passphrase"
)

// realCallTimeout allows for a trunk's takeover, a call in real time and a retry.
const realCallTimeout = 4 * time.Minute

// TestThreeHosts follows "Your first server" and "Add a site": three commands on each host, and the
// rest in a browser. Kamailio is the carrier and Postfix the mail server.
func TestThreeHosts(t *testing.T) {
	t.Parallel()
	ground.Peer(t, "kamailio", "postfix")
	needHosts(t)
	ground.Long(t, "TestSettingForms and the scripts of cmd/faxmeshd")
	if !inPrivateNetwork(t) {
		return
	}
	out := startOutsideWorld(t)
	deb := buildPackage(t, binDir, "1")

	// A new network interface makes Chromium abort its requests, so the hosts boot first.
	north := bootHost(t, "north", "10.9.0.11", deb)
	south, west := bootHost(t, "south", "10.9.0.12", deb), bootHost(t, "west", "10.9.0.13", deb)
	tab := startChromium(t, chromedp.IgnoreCertErrors)
	b := tab(north.install(t), 1280, 900)
	b.followChecklist(lanIP, clinicNumber, trunkSecret)
	out.faxToClinic(t)
	north.run(t, fmt.Sprintf("echo %q >phrase; faxmeshd restore --check --passphrase-file phrase $(ls /var/lib/faxmesh/backups/*/*.backup | tail -n 1)", backupSecret))

	southURL := south.join(t, b.joinCommand(), "Munich")
	west.join(t, b.joinCommand(), "Cologne")
	south.awaitStatus(t, "three voters and no warning", func(s string) bool { return strings.Count(s, " voter ") == 2 && !strings.Contains(s, "WARNING") })
	b.open("/admin/setup")
	b.awaitText("7 of 7 steps done")

	north.powerOff(t)
	south.awaitStatus(t, "another node has the trunk", regexp.MustCompile(`(?m)^(south|west) +line1 .* 2 free`).MatchString)
	if southURL != "https://10.9.0.12" {
		t.Errorf("%s lacks the port of the public URL", southURL)
	}
	b = tab(southURL, 1280, 900)
	b.signIn("admin", adminPassword)
	b.open("/admin/setup/fax")
	b.sendTestFax() // south and west send a page each, and north is untested
	out.faxToClinic(t)

	// A script sets up a new cluster from the exported file, which has no accounts or secrets.
	password := fmt.Sprintf("echo %q >admin.pw\n", adminPassword)
	exported := south.run(t, password+"faxmesh login admin@localhost --password-file admin.pw >log 2>&1; faxmesh admin export")
	south.powerOff(t)
	west.powerOff(t)
	east := bootHost(t, "east", "10.9.0.14", deb)
	file := regexp.MustCompile(`name: "(\S+)"\n +secret: "stored"`).ReplaceAllString(exported, "name: $1\n    secret: file:$1")
	east.run(t, fmt.Sprintf("%scat >faxmesh.yaml <<'END'\n%sEND\necho %q >LINE1.PASSWORD; echo %q >BACKUP.PASSPHRASE\n", password, file, trunkSecret, backupSecret)+
		"printf 'Account,Mail\\ndesk,desk@example.com\\n' >people.csv; apt install ./faxmesh_*.deb")
	east.run(t, "rm -r /var/lib/faxmesh") // as after a rehearsal
	east.run(t, codeBlocks(t, "start/install.md", "sh")[1])
	if got := east.run(t, "faxmesh admin export"); got != exported {
		t.Errorf("the new cluster has\n%s\nwant\n%s", got, exported)
	}
	east.run(t, "faxmesh admin mail set desk desk@example.com; date | faxmesh send "+partnerNumber+" - --wait")
	out.faxToClinic(t)
	if got := out.partner.mustRun(t, "faxmesh", "inbox"); strings.Count(got, "5550100") != 4 {
		t.Errorf("the partner has not received exactly four faxes:\n%s", got)
	}
}

// install follows "Your first server" up to the checklist, and returns the web address.
func (h *debianHost) install(t *testing.T, oldNew ...string) string {
	t.Helper()
	return h.follow(t, "start/first-server.md", append(oldNew, "admin:", "admin: "+adminPassword, "Again:", "Again: "+adminPassword)...)
}

// join follows "Add a site" with a join command, and returns the web address.
func (h *debianHost) join(t *testing.T, command, site string) string {
	t.Helper()
	const placeholder = "sudo faxmeshd join --token TOKEN HOST:7487 && sudo systemctl enable --now faxmeshd"
	return h.follow(t, "start/add-a-site.md", placeholder, command, "south", h.name, "Munich", site)
}

func (b *browser) joinCommand() string {
	b.t.Helper()
	b.open("/admin/join")
	b.script(`document.querySelector("[name=kind][value=main]").click(); ""`)
	b.submit("Create join command", "Run this command")
	return b.script(`document.getElementById("join-command").innerText`)
}

// follow types the commands and answers of a page of the manual, with the given replacements. It
// returns the web address that they print.
func (h *debianHost) follow(t *testing.T, page string, oldNew ...string) string {
	t.Helper()
	fill := strings.NewReplacer(oldNew...).Replace
	commands := strings.Join(codeBlocks(t, page, "sh"), "")
	if strings.Count(commands, "\n")+strings.Count(commands, "&&") > 3 {
		t.Fatalf("%s needs more than three commands:\n%s", page, commands)
	}
	screen := h.typeAtTerminal(t, fill(commands), fill(codeBlocks(t, page, "text")[0]))
	next := regexp.MustCompile(`(?s)start the node:\s+sudo systemctl enable --now faxmeshd.*\n +(https://\S+)`).FindStringSubmatch(screen)
	if next == nil {
		t.Fatalf("the next command or the web address is missing:\n%s", screen)
	}
	if file := h.run(t, "cat /var/lib/faxmesh/DATA/NCFXSERVER.DAT"); strings.Count(file, "\n") >= 30 {
		t.Errorf("the settings file is long:\n%s", file)
	}
	return next[1]
}

func (h *debianHost) awaitStatus(t *testing.T, what string, ok func(status string) bool) {
	t.Helper()
	for end := time.Now().Add(readyTimeout); ; time.Sleep(time.Second) {
		status := h.run(t, "faxmeshd status")
		if ok(status) {
			t.Log(what)
			return
		}
		if time.Now().After(end) {
			t.Fatalf("want %s:\n%s", what, status)
		}
	}
}

// The button of a form of settings, and its result.
const testAndSave, testPassed = "Test and save", "The test passed"

// followChecklist takes the steps from the first sign-in to the backup. The arguments are the SIP account.
func (b *browser) followChecklist(server, user, password string) {
	b.signIn("admin", adminPassword)
	b.open("/")
	b.awaitText("1 of 7 steps done") // init has asked for the location
	b.submit("Show: Location", testAndSave)
	b.submit(testAndSave, testPassed, "subject", "5550123")
	b.submit("Next: Line", "SIP server")
	b.submit(testAndSave, "The test failed", "LINE1.SERVER", server, "LINE1.USER", user, "LINE1.PASSWORD", "a mistake", "LINE1.NUMBER", clinicNumber)
	b.submit(testAndSave, testPassed, "LINE1.PASSWORD", password)
	b.submit("Next: Test fax", "Send a test fax")
	b.sendTestFax()
	b.submit("Next: People", "Add a person")
	b.submit("Add", "Next: Mail", "name", "desk", "full-name", "Front Desk", "password", clerkPassword, "mail", "desk@example.com", "number", "5550100") // a local number, which must survive the takeover
	b.submit("Next: Mail", "SMTP server")
	b.submit(testAndSave, testPassed, "MAIL.SERVER", lanIP, "MAIL.SECURITY", "none", "MAIL.FROM", "Clinic Fax <fax@example.com>", "subject", "it@example.com")
	b.submit("Next: Backup", "Passphrase")
	b.submit(testAndSave, testPassed, "BACKUP.PASSPHRASE", backupSecret, "repeat", backupSecret)
}

func (b *browser) sendTestFax() {
	b.t.Helper()
	b.submit("Send a test fax", "Test fax", "number", partnerNumber)
	const outcome = `document.querySelector("#test-result:is(.good, .warn, .bad)")?.className ?? ""`
	waitUntil(b.t, "the test fax ends", realCallTimeout, func() bool { return strings.HasPrefix(b.poll(outcome), "box") })
	confirmed := b.poll(outcome) == "box warn" && strings.Contains(b.poll("document.body.innerText"), "confirmed the page")
	if b.poll(outcome) != "box good" && !confirmed {
		b.t.Fatalf("the test fax failed:\n%s", b.poll("document.body.innerText"))
	}
}

// submit fills in the named fields, clicks the button or link whose text starts with label, and waits
// for a new page that says want.
func (b *browser) submit(label, want string, nameValue ...string) {
	b.t.Helper()
	for i := 0; i < len(nameValue); i += 2 {
		b.script(fmt.Sprintf(`document.querySelector('main [name=%q]').value = %q`, nameValue[i], nameValue[i+1]))
	}
	b.script(fmt.Sprintf(`window.left = true; [...document.querySelectorAll("main .button")].find(e => e.textContent.trim().startsWith(%q)).click(); ""`, label))
	waitUntil(b.t, label+" leads to a page", readyTimeout, func() bool { return b.poll(`window.left ? "" : document.readyState`) == "complete" })
	b.awaitText(want)
}

// outsideWorld is a carrier, a mail server, and another organisation with a fax server.
type outsideWorld struct {
	partner *lab
	mail    maildir
}

func startOutsideWorld(t *testing.T) *outsideWorld {
	const dir = "/run/carrier"
	sh(t, "install -d "+dir)
	carrier := exec.Command("kamailio", "-f", must(filepath.Abs("testdata/install/kamailio.cfg"))(t), "-DD", "-E", "-m", "32", "-M", "8", "-Y", dir, "-w", dir)
	carrier.WaitDelay = time.Second // its children end with the private network
	startCommand(t, dir, nil, carrier)
	l := &lab{dir: t.TempDir(), ip: "127.0.0.1"}
	for key, value := range map[string]string{"TYPE": "sip", "SERVER": lanIP, "SIPPORT": "5070", "USER": partnerNumber, "PASSWORD": trunkSecret, "NUMBER": partnerNumber} {
		l.env = append(l.env, "NCFX_LINE1_"+key+"="+value)
	}
	l.mustRun(t, "faxmesh", "login", "admin@"+l.initCluster(t, "partner").clientAddr, "--password-file", "admin.pw")
	l.file(t, "letter.txt", []byte("Dear colleagues"))
	return &outsideWorld{l, startPostfix(t)}
}

// startPostfix starts the mail server of example.com at lanIP.
func startPostfix(t *testing.T) maildir {
	const dir = "/run/postfix"
	sh(t, "install -d "+dir+"; testdata/install/postfix "+dir)
	return dir + "/mail/new"
}

// maildir is the directory to which the mail server delivers.
type maildir string

// read returns the mails, without the line breaks of quoted-printable text.
func (d maildir) read(t *testing.T) (mails []string) {
	t.Helper()
	for _, name := range must(filepath.Glob(string(d) + "/*"))(t) {
		mails = append(mails, strings.ReplaceAll(string(must(os.ReadFile(name))(t)), "=\n", ""))
	}
	return mails
}

// faxToClinic sends a fax, and waits for the mail with its pages and a link to the public URL.
func (w *outsideWorld) faxToClinic(t *testing.T) {
	t.Helper()
	sh(t, "rm -f "+string(w.mail)+"/*")
	w.partner.mustRun(t, "faxmesh", "send", clinicNumber, "letter.txt", "--wait")
	waitUntil(t, "the fax arrives by mail", readyTimeout, func() bool {
		for _, mail := range w.mail.read(t) {
			if strings.Contains(mail, "Delivered-To: desk@example.com") && strings.Contains(mail, "application/pdf") && strings.Contains(mail, "https://fax.example.com/fax/") {
				return true
			}
		}
		return false
	})
}
