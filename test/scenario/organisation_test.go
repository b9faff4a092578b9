//go:build linux

package scenario

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/minio/minio-go/v7"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/test/ground"
)

const (
	clerksIP    = "10.9.0.2"          // the source of the test's own connections, which no cut affects
	pbxPassword = "choose-a-password" // as in setup/asterisk.md
	ownPassword = "chosen at the first login"
	// The numbers of the second department, and of a person at the branch.
	labNumber, branchNumber = "0305550143", "0895550101"
)

// TestOrganisation follows the manual from the installation of the previous release to a disaster,
// with the settings that the checklist leaves, while faxes go in and out.
//
//	Berlin, head office      Potsdam, data centre      Munich, branch
//	server north             server core               server south
//	Asterisk: shared trunk   Postfix, MinIO            own trunk too, 1 Mbit/s
//
// A second Asterisk is the carrier and all remote fax machines. Each step ends with expect, which
// compares the servers with the carrier's calls and the delivered mails. The subtests do not depend on
// each other, so -run can select some. All together take about 35 minutes, mostly for calls and alarms in real time.
func TestOrganisation(t *testing.T) {
	t.Parallel()
	ground.Release(t)
	ground.Peer(t, "chroot", "minio", "nft", "postfix", "tc")
	needHosts(t)
	if os.Getenv("FAXMESH_PREVIOUS") == "" {
		t.Skip("needs FAXMESH_PREVIOUS, the faxmeshd of the previous release, with its faxmesh beside it")
	}
	if !inPrivateNetwork(t) {
		return
	}
	o := newOrganisation(t)
	o.install(t)
	o.upgrade(t)
	o.addBranch(t)
	for _, step := range []struct {
		name string
		run  func(*testing.T)
	}{
		{"rename-site", o.renameSite},
		{"change-password", o.changeTrunkPassword},
		{"cut-head-office", o.cutHeadOffice},
		{"cut-data-centre", o.cutDataCentre},
		{"cut-branch", o.cutBranch},
		{"replace-server", o.replaceServer},
		{"move-person", o.movePerson},
		{"rehearse-restore", o.rehearseRestore},
		{"recover-quorum", o.recoverQuorum},
	} {
		if !t.Run(step.name, step.run) {
			return
		}
	}
	o.expectRest(t)
}

// organisation is the test's model of the servers, links, trunks and people.
type organisation struct {
	headOffice, dataCentre, branch site
	cut                            *site // the site whose link is down, or nil
	wrongPassword                  bool  // the PBX refuses the stored password
	recovered                      bool  // the cluster may have forgotten calls
	pbxCrashes                     int   // those that the model has taken into account

	people       []string
	owners       map[string]string   // the account or department of each number
	departments  map[string][]string // their members
	formerAlarms []string            // all that have been expected
	outages      []outage
	flapping     []string // lost members whose loss was the third outage of a link
	atRest       bool     // no fax may wait for a redial any more

	deb          string                 // the package of this release
	hosts        map[string]*debianHost // by name, including spare machines
	pbx, carrier *asterisk
	mail         maildir
	store        *storeLab
	traffic
}

type site struct {
	name   string
	clerk  string      // the account that sends faxes here
	server *debianHost // nil if none runs
	peer   string      // the address of the PBX, or of the mail server and store, that stands here
}

func newOrganisation(t *testing.T) *organisation {
	o := &organisation{
		headOffice:  site{name: "Berlin", clerk: "ida", peer: pbxIP},
		dataCentre:  site{name: "Potsdam", clerk: "ben", peer: lanIP},
		branch:      site{name: "Munich", clerk: "cleo", peer: carrierIP},
		owners:      map[string]string{clinicNumber: "desk"},
		departments: map[string][]string{},
		deb:         buildPackage(t, binDir, "2"),
		hosts:       map[string]*debianHost{},
		mail:        startPostfix(t),
		store:       &storeLab{lab: &lab{dir: t.TempDir(), ip: lanIP}, program: "minio", s3: storeClient(t, lanIP)},
	}
	sh(t, "ip address add "+clerksIP+"/24 dev lan; ip route replace 10.9.0.0/24 dev lan src "+clerksIP)
	o.store.startStore(t)
	o.pbx, o.carrier = pbxLayout{}.start(t, carrierDialPlan)
	sh(t, fmt.Sprintf("cd %q; echo A referral >letter.txt; %q/faxmesh preview letter.txt -o letter.tif", o.carrier.dir, binDir))
	for i, name := range []string{"north", "core", "south", "east", "west", "spare"} {
		o.hosts[name] = bootHost(t, name, fmt.Sprintf("10.9.0.%d", 11+i), o.deb)
		o.hosts[name].run(t, fmt.Sprintf("echo %q >admin.pw; echo %q >phrase", adminPassword, backupSecret))
	}
	const thin = "root tbf rate 1mbit burst 4k latency 200ms" // this limits the rate, but adds no distance
	sh(t, "tc qdisc add dev south "+thin)
	o.hosts["south"].run(t, "tc qdisc add dev eth0 "+thin)
	return o
}

// install sets up the head office and the data centre with the previous release.
func (o *organisation) install(t *testing.T) {
	north, core := o.hosts["north"], o.hosts["core"]
	previous := buildPackage(t, filepath.Dir(os.Getenv("FAXMESH_PREVIOUS")), "1")
	north.putPackage(t, previous)
	core.putPackage(t, previous)

	const newQuestion = "Folder for backups, on another disk (empty: choose it later):\n" // release 0.9 does not ask it
	b := startChromium(t, chromedp.IgnoreCertErrors)(north.install(t, newQuestion, ""), 1280, 900)
	b.followChecklist(pbxIP, "620", pbxPassword)
	core.join(t, b.joinCommand(), o.dataCentre.name)
	o.headOffice.server, o.dataCentre.server = north, core
	b.open("/admin/setup/storage")
	b.submit(testAndSave, testPassed, "OBJECTSTORE.URL", "http://"+lanIP+":8333", "OBJECTSTORE.BUCKET", storeBucket, "OBJECTSTORE.ACCESSKEY", storeKey, "OBJECTSTORE.SECRET", storeSecret)

	o.welcome(t, "desk")
	o.addPerson(b, "ida", "")
	o.addPerson(b, "ben", "")
	for _, d := range []struct{ name, number, members string }{{"wards", wardNumber, "desk,ida"}, {"lab", labNumber, "ben"}} {
		north.administer(t, manualCommand(t, "setup/people.md",
			"faxmesh admin department add wards --number +49305550120 --supervisor admin --member clerk1,clerk2",
			"wards", d.name, "+49305550120", d.number, "clerk1,clerk2", d.members))
		o.owners[d.number], o.departments[d.name] = d.name, strings.Split(d.members, ",")
	}
	o.startFaxes(t)
	o.expect(t, "installed")
}

func (o *organisation) upgrade(t *testing.T) {
	const page = "operate/upgrades.md"
	o.startFaxes(t)
	for _, h := range []*debianHost{o.dataCentre.server, o.headOffice.server} {
		// Simulate the week after which documents move to the object store.
		h.run(t, "find /var/lib/faxmesh/cluster/documents -type f -exec touch -d '8 days ago' {} +")
		h.putPackage(t, o.deb)
		h.run(t, manualCommand(t, page, "sudo apt install ./faxmesh_*_amd64.deb", "amd64", runtime.GOARCH))
		release := strings.TrimSuffix(strings.Fields(h.run(t, "faxmeshd --version"))[2], ",")
		upgraded := regexp.MustCompile(`(?m)^` + h.name + ` .* up .* itself +\d+ +0 .* ` + regexp.QuoteMeta(release))
		h.awaitStatus(t, h.name+" is upgraded and not behind", upgraded.MatchString)
		o.startFaxes(t)
	}
	o.expect(t, "upgraded")
}

func (o *organisation) addBranch(t *testing.T) {
	o.startFaxes(t)
	b, south := o.signIn(t, o.headOffice.server), o.hosts["south"]
	south.join(t, b.joinCommand(), o.branch.name)
	o.branch.server = south
	south.administer(t, manualCommand(t, "setup/numbers.md", "faxmesh admin setting set --site Munich TELEPHONE.AREA=89"))
	b.open("/admin/setup/line")
	b.submit("Add a trunk", "Applies to")
	b.open(b.script(`[...document.querySelectorAll(".scope a")].find(a => a.textContent.includes("Munich")).href.replace(location.origin, "")`))
	b.submit(testAndSave, testPassed, "LINE2.SERVER", carrierIP, "LINE2.USER", "620", "LINE2.PASSWORD", pbxPassword, "LINE2.NUMBER", "0895550100")
	o.addPerson(b, "cleo", branchNumber)
	o.owners[branchNumber] = "cleo"
	south.awaitStatus(t, "three voters", func(s string) bool { return strings.Count(s, " voter ") == 2 })
	o.startFaxes(t)
	o.expect(t, "branch added")
	south.awaitStatus(t, "its first backup", regexp.MustCompile(`last scheduled backup of this node: \d`).MatchString)
}

// renameSite renames the branch, whose trunk and area code are stored under its name.
func (o *organisation) renameSite(t *testing.T) {
	b := o.signIn(t, o.headOffice.server)
	o.startFaxes(t)
	b.open("/admin/nodes")
	b.submit("Rename", "Saved", "site", o.branch.name, "name", "München Süd")
	o.branch.name = "München Süd"
	o.branch.server.awaitStatus(t, "the new name", regexp.MustCompile(`(?m)^south +München Süd `).MatchString)
	o.branch.server.run(t, "systemctl restart faxmeshd") // its file still has the former name
	if got := o.branch.server.administer(t, manualCommand(t, "setup/numbers.md", "faxmesh admin test location 5550102")); !strings.Contains(strings.ReplaceAll(got, " ", ""), "+49895550102") {
		t.Errorf("the site has lost its area code:\n%s", got)
	}
	o.startFaxes(t)
	o.expect(t, "site renamed")
}

func (o *organisation) changeTrunkPassword(t *testing.T) {
	const password = "a new password"
	sh(t, fmt.Sprintf("cd %q; sed -i 's/%s/%s/' pjsip.conf; kill -HUP $(cat asterisk.pid)", o.pbx.dir, pbxPassword, password))
	o.wrongPassword = true
	o.startFaxes(t)
	o.expect(t, "password changed at the PBX", `^line .*refused the registration of 620 with 401.*check the password`)

	b := o.signIn(t, o.headOffice.server)
	b.open("/admin/setup/line")
	b.submit("Edit", "SIP server")
	b.submit(testAndSave, testPassed, "LINE1.PASSWORD", password)
	o.wrongPassword = false
	o.startFaxes(t)
	o.expect(t, "password entered")
}

const pbxUnreachable = `^line .*SIP server 192.0.2.10:5060 .*cannot be reached`

func (o *organisation) cutHeadOffice(t *testing.T) {
	o.cutAndRepair(t, &o.headOffice, pbxUnreachable, "^storage north: .*does not respond", "^gateway north/test-mail: ")
}

func (o *organisation) cutDataCentre(t *testing.T) {
	// The store and the mail server each have one alarm for both other servers.
	o.cutAndRepair(t, &o.dataCentre, pbxUnreachable, "^storage : .*does not respond", "^gateway (north|south)/test-mail: ")
}

func (o *organisation) cutBranch(t *testing.T) {
	o.cutAndRepair(t, &o.branch, pbxUnreachable, "^storage south: .*does not respond", "^gateway south/test-mail: ")
}

// cutAndRepair drops all packets between a site and the others, until the alarms are raised. A site with a
// trunk receives a fax meanwhile, and so has a mail to send.
func (o *organisation) cutAndRepair(t *testing.T, s *site, alarms ...string) {
	var others []string
	for _, other := range o.sites() {
		if other != s {
			others = append(others, other.server.ip, other.peer)
		}
	}
	o.startFaxes(t)
	// Packets from lanIP pass only the second hook, and those to it only the first.
	rules := fmt.Sprintf("ip saddr {%s, %s} ip daddr {%s} drop; ip saddr {%[3]s} ip daddr {%[1]s, %[2]s} drop;", s.server.ip, s.peer, strings.Join(others, ", "))
	outputOf(t, exec.Command("nft", fmt.Sprintf(`table bridge cut {
		chain in { type filter hook prerouting priority 0; %s }
		chain out { type filter hook postrouting priority 0; %[1]s }
	}`, rules)))
	o.cut = s
	o.interrupt()
	o.startFaxes(t)
	o.expect(t, s.name+" cut off", append(alarms, "^node "+s.server.name+":", "^quorum "+s.server.name+":")...)

	sh(t, "nft delete table bridge cut")
	o.cut = nil
	o.noteOutage(s)
	o.startFaxes(t)
	o.expect(t, s.name+" reconnected")
}

// replaceServer loses the head office's server while a fax of that site is being sent.
func (o *organisation) replaceServer(t *testing.T) {
	north, core := o.headOffice.server, o.dataCentre.server
	o.startFaxes(t)
	waitUntil(t, "the head office's fax is being sent", realCallTimeout, func() bool { return o.isReceiving(o.outgoing[len(o.outgoing)-len(o.running())]) })
	o.lose(t, &o.headOffice)
	o.startFaxes(t)
	o.awaitSharedTrunk(t, &o.dataCentre)
	o.expect(t, "server lost", "^node north:")

	core.run(t, manualCommand(t, "operate/replace-a-server.md", "sudo faxmeshd remove NAME", "NAME", north.name))
	o.flapping = nil
	o.joinHeadOffice(t, core, o.hosts["east"])
	o.settleDoubts(t, core)
	o.startFaxes(t)
	o.expect(t, "server replaced")
}

func (o *organisation) lose(t *testing.T, s *site) {
	s.server.powerOff(t)
	if o.recentOutages(s.server) >= 2 {
		o.flapping = append(o.flapping, s.server.name)
	}
	s.server = nil
	o.interrupt()
}

func (o *organisation) joinHeadOffice(t *testing.T, member, h *debianHost) {
	h.join(t, o.signIn(t, member).joinCommand(), o.headOffice.name)
	o.headOffice.server = h
}

// movePerson moves ida from the wards to the lab. She must also lose a fax that she has taken.
func (o *organisation) movePerson(t *testing.T) {
	ida := o.headOffice.server.node().login(t, "ida", ownPassword)
	newest := must(ida.Inbox(t.Context(), 1))(t)[0]
	if got := must(ida.Triage(t.Context(), fax.ActionTake, []string{newest.ID}))(t); !got[0].Changed {
		t.Fatalf("ida cannot take a fax: %+v", got)
	}
	o.expect(t, "fax taken")
	b := o.signIn(t, o.headOffice.server)
	b.open("/admin/person?name=ida")
	b.script(`document.querySelectorAll("main [name=department]").forEach(box => box.click()); ""`) // there are two
	b.submit("Save", "Saved")
	o.departments["wards"], o.departments["lab"] = []string{"desk"}, []string{"ben", "ida"}
	o.awaitReplication(t)
	o.startFaxes(t)
	o.expect(t, "person moved")
}

func (o *organisation) rehearseRestore(t *testing.T) {
	const page = "operate/rehearsal.md"
	core, spare := o.dataCentre.server, o.hosts["spare"]
	backedUp := o.receivedIDs()
	o.startFaxes(t)
	core.run(t, "mkdir /mnt/backup; mount -t tmpfs -o mode=755 none /mnt/backup")
	if got := core.run(t, manualCommand(t, "operate/backup.md", "sudo faxmeshd backup-folder /mnt/backup")); !strings.Contains(got, "wrote a backup to /mnt/backup/faxmesh and verified it") {
		t.Errorf("backup-folder prints:\n%s", got)
	}
	sh(t, fmt.Sprintf("cp -r %s/* %s", core.path("/mnt/backup/faxmesh"), spare.path("/tmp/backup")))

	screen := spare.typeAtTerminal(t, "sudo apt install ./faxmesh_*.deb\n"+manualCommand(t, page, "sudo faxmeshd restore --trial FILE", "FILE", "backup/*.backup"), "Backup passphrase: "+backupSecret)
	if !strings.Contains(screen, "this is a trial: the cluster is inactive") {
		t.Errorf("restore prints:\n%s", screen)
	}
	spare.run(t, manualCommand(t, page, "sudo systemctl enable --now faxmeshd"))
	b := o.signIn(t, spare)
	o.startFaxes(t)
	o.expect(t, "trial running")
	if strings.Contains(o.pbx.output.String(), spare.ip) {
		t.Error("the trial has registered at the PBX")
	}

	b.awaitText("This server is an inactive copy")
	expectPages(t, spare.node().login(t, "admin", adminPassword), backedUp)
	spare.run(t, manualCommand(t, page, "sudo faxmeshd missing"))
	spare.run(t, manualCommand(t, page, "sudo systemctl disable --now faxmeshd"))
	o.expectArchivedDocuments(t)
}

func (o *organisation) expectArchivedDocuments(t *testing.T) {
	for object := range o.store.s3.ListObjectsIter(t.Context(), storeBucket, minio.ListObjectsOptions{Recursive: true}) {
		if len(filepath.Base(object.Key)) == 64 { // not the counter
			return
		}
	}
	t.Error("the object store has no document")
}

// recoverQuorum loses the servers of both main sites, with faxes waiting, and continues from the branch.
func (o *organisation) recoverQuorum(t *testing.T) {
	const page = "operate/recover.md"
	core, south := o.dataCentre.server, o.branch.server
	o.startOutgoing(t, o.running()...)
	// Only a backup has the documents whose two copies will be lost.
	core.run(t, "mkdir -p /mnt/backup; "+manualCommand(t, "operate/backup.md", "sudo faxmeshd backup /mnt/backup/first")+" --passphrase-file phrase")
	sh(t, fmt.Sprintf("cp %s %s", core.path("/mnt/backup/first"), south.path("/tmp")))
	o.startOutgoing(t, slices.Repeat([]*site{&o.branch}, 5)...) // the trunks have four channels, so one waits
	o.startIncoming(t)
	o.lose(t, &o.headOffice)
	o.lose(t, &o.dataCentre)
	o.startFaxes(t)
	o.expect(t, "quorum lost", "^quorum south:")

	for _, command := range []string{"sudo systemctl stop faxmeshd", "sudo faxmeshd recover", "sudo faxmeshd recover --yes", "sudo systemctl start faxmeshd"} {
		south.run(t, manualCommand(t, page, command))
	}
	o.recovered, o.flapping = true, nil
	o.expect(t, "quorum recovered", "^history", "^storage south: .*run faxmeshd activate", "^backup south/sole-copy:")

	south.run(t, manualCommand(t, page, "sudo faxmeshd missing --restore FILE", "FILE", "first --passphrase-file phrase"))
	if held := south.run(t, manualCommand(t, page, "sudo faxmeshd review")); !strings.Contains(held, "letter.txt") {
		t.Errorf("no fax is held:\n%s", held)
	}
	o.settleDoubts(t, south)
	south.typeAtTerminal(t, manualCommand(t, page, "sudo faxmeshd activate"), "Is the original cluster gone for good? (yes or no): yes")
	o.joinHeadOffice(t, south, o.hosts["west"])
	o.startFaxes(t)
	o.expect(t, "head office rebuilt")
}

// awaitReplication waits until every running server has applied the leader's log.
func (o *organisation) awaitReplication(t *testing.T) {
	for _, s := range o.running() {
		s.server.awaitStatus(t, s.server.name+" is not behind", regexp.MustCompile(` itself +\d+ +0 `).MatchString)
	}
}

// signIn opens a server's web client as the administrator.
func (o *organisation) signIn(t *testing.T, h *debianHost) *browser {
	b := startChromium(t, chromedp.IgnoreCertErrors)("https://"+h.ip, 1280, 900)
	b.signIn("admin", adminPassword)
	return b
}

func (o *organisation) addPerson(b *browser, name, number string) {
	b.t.Helper()
	b.open("/admin/people/new")
	b.submit("Add", name, "name", name, "password", clerkPassword, "mail", name+"@example.com", "number", number)
	o.welcome(b.t, name)
}

// welcome has a new person replace the password that the administrator has set.
func (o *organisation) welcome(t *testing.T, name string) {
	t.Helper()
	c := must(clientlib.Dial(t.Context(), []string{o.headOffice.server.node().clientAddr}, trustAny()))(t)
	defer c.Close()
	must(c.LoginChanging(t.Context(), name, clerkPassword, ownPassword))(t)
	o.people = append(o.people, name)
}

// administer runs a command of the client as the administrator.
func (h *debianHost) administer(t *testing.T, command string) string {
	t.Helper()
	return h.run(t, "faxmesh login admin@localhost --password-file admin.pw >login.log 2>&1 || { cat login.log; exit 1; }\n"+command)
}

// node returns the host's node, for logins.
func (h *debianHost) node() *node { return &node{name: h.name, clientAddr: h.ip + ":7488"} }
