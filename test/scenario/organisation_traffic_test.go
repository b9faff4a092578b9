//go:build linux

package scenario

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// carrierDialPlan receives a fax at any number, and sends letter.tif. It logs each call
// with its number at the carrier. The branch's trunk is the carrier's own account 620. Unlike a fax
// machine, Asterisk needs a time limit to hang up when no media arrives.
const carrierDialPlan = `[from-fax]
include => from-carrier

[from-carrier]
exten => _X.,1,Set(REMOTE=${EXTEN})
same => n,Set(TIMEOUT(absolute)=60)
same => n,ReceiveFAX(/tmp/${EXTEN}.tif,f)
exten => send,1,Set(TIMEOUT(absolute)=60)
same => n,SendFAX(/tmp/letter.tif,f)
exten => h,1,Log(NOTICE,call with ${REMOTE} ended: status=${FAXSTATUS} pages=${FAXPAGES})
`

// traffic is the record of all faxes. Each has one page and its own number at the carrier.
type traffic struct {
	numbers  int // issued so far
	rounds   int // of incoming calls
	outgoing []*outgoingFax
	incoming []*incomingFax
}

type outgoingFax struct {
	id, to      string
	site        *site // where it was accepted
	sent        bool  // a server has reported it as sent
	interrupted bool  // an outage may have broken its call
}

type incomingFax struct {
	from, to  string
	mailTo    []string // the owners at the time of the call
	redialled bool     // the call failed, and another has replaced it
	id        string   // once an owner has opened it
	cut       *site    // the site that was cut off when it was first seen
}

// newNumber returns a number that differs from all others in two digits, so that no server takes it
// for a typing error.
func (tr *traffic) newNumber() string {
	tr.numbers++
	return fmt.Sprintf("0405%03d%03[1]d", tr.numbers)
}

func (tr *traffic) receivedIDs() (ids []string) {
	for _, f := range tr.incoming {
		if f.id != "" {
			ids = append(ids, f.id)
		}
	}
	return ids
}

func (o *organisation) sites() []*site { return []*site{&o.headOffice, &o.dataCentre, &o.branch} }

// running returns the sites that have a running server.
func (o *organisation) running() []*site {
	return slices.DeleteFunc(o.sites(), func(s *site) bool { return s.server == nil })
}

// side returns the running sites that s reaches, including itself.
func (o *organisation) side(s *site) []*site {
	return slices.DeleteFunc(o.running(), func(other *site) bool { return other != s && (o.cut == s || o.cut == other) })
}

// reaches reports whether the server of s reaches the server with a name.
func (o *organisation) reaches(s *site, server string) bool {
	return slices.ContainsFunc(o.side(s), func(other *site) bool { return other.server.name == server })
}

// hasSharedTrunk reports whether the server of s can use the PBX at the head office.
func (o *organisation) hasSharedTrunk(s *site) bool {
	return !o.wrongPassword && slices.Contains(o.side(&o.headOffice), s)
}

// trunkOf returns the site at which the calls to a number arrive, and whether a server answers them.
func (o *organisation) trunkOf(number string) (s *site, answered bool) {
	if number == branchNumber {
		return &o.branch, true
	}
	return &o.headOffice, slices.ContainsFunc(o.running(), o.hasSharedTrunk)
}

// readers returns the accounts that may see the faxes to a number, apart from the administrator.
func (o *organisation) readers(number string) []string {
	if members, ok := o.departments[o.owners[number]]; ok {
		return members
	}
	return []string{o.owners[number]}
}

// startFaxes starts faxes in both directions, and does not wait for their calls.
func (o *organisation) startFaxes(t *testing.T) {
	t.Helper()
	o.startIncoming(t)
	o.startOutgoing(t, o.running()...)
}

// startIncoming has the carrier call each trunk. The numbers of the shared one take turns.
func (o *organisation) startIncoming(t *testing.T) {
	t.Helper()
	numbers := []string{wardNumber, labNumber, clinicNumber}
	o.call(t, numbers[o.rounds%len(numbers)])
	if o.rounds++; o.owners[branchNumber] != "" {
		o.call(t, branchNumber)
	}
}

// startOutgoing submits a fax at each of sites.
func (o *organisation) startOutgoing(t *testing.T, sites ...*site) {
	t.Helper()
	for _, s := range sites {
		to := o.newNumber()
		c, text := s.server.node().login(t, s.clerk, ownPassword), "A letter to "+to
		ctx, cancel := requestContext(t)
		job, err := c.Submit(ctx, fax.Order{Number: to, Title: "letter.txt"}, strings.NewReader(text), int64(len(text)), nil)
		cancel()
		c.Close()
		if err != nil {
			t.Fatalf("%s does not accept a fax: %v", s.server.name, err)
		}
		o.outgoing = append(o.outgoing, &outgoingFax{id: job.ID, to: to, site: s})
	}
}

// awaitSharedTrunk sends faxes at s, one after the other, until a running server has a sound line on the
// shared trunk. Calls that failed while a server was cut off from the PBX may have left its line suspect.
// Only a good call ends that, and a suspect line gets only one new fax a minute.
func (o *organisation) awaitSharedTrunk(t *testing.T, s *site) {
	t.Helper()
	admin := s.server.node().login(t, "admin", adminPassword)
	isSound := func(l fax.LineState) bool { return fax.OnLine("line1", l.Name) && l.Fault == "" }
	waitUntil(t, "a server has a sound line on the shared trunk", settleTimeout, func() bool {
		for _, n := range must(admin.Cluster(t.Context()))(t) {
			runs := o.reaches(s, n.Node.Name)
			if runs && slices.ContainsFunc(n.Lines, isSound) {
				return true
			}
		}
		newest := o.outgoing[len(o.outgoing)-1]
		if o.callList()[newest.to].succeeded > 0 {
			o.startOutgoing(t, s)
		}
		return false
	})
}

// call has the carrier send a fax, and redial until the call is answered.
func (o *organisation) call(t *testing.T, number string) {
	t.Helper()
	f := &incomingFax{from: o.newNumber(), to: number, mailTo: o.readers(number)}
	trunk := "carrier"
	if number == branchNumber {
		trunk = "620"
	}
	o.carrier.spool(t, fmt.Sprintf("Channel: PJSIP/%s@%s\nCallerID: %s\nSetvar: REMOTE=%[3]s\n"+
		"Context: from-carrier\nExtension: send\nWaitTime: 20\nMaxRetries: 1000\nRetryTime: 5\n",
		number, trunk, f.from))
	o.incoming = append(o.incoming, f)
}

// carrierCalls sums up the carrier's calls with one number.
type carrierCalls struct{ answered, ended, succeeded, pages int }

var callAnswer = regexp.MustCompile(`ReceiveFAX\(.*"/tmp/(\d+)\.tif`)
var callEnd = regexp.MustCompile(`: call with (\d+) ended: status=(\S*) pages=(\d*)`)

func (o *organisation) callList() map[string]carrierCalls {
	list, log := map[string]carrierCalls{}, o.carrier.output.String()
	for _, m := range callAnswer.FindAllStringSubmatch(log, -1) {
		list[m[1]] = carrierCalls{answered: list[m[1]].answered + 1}
	}
	for _, m := range callEnd.FindAllStringSubmatch(log, -1) {
		c := list[m[1]]
		pages, _ := strconv.Atoi(m[3]) // empty if the call ended before the fax began
		c.ended, c.pages = c.ended+1, c.pages+pages
		if m[2] == "SUCCESS" {
			c.succeeded++
		}
		list[m[1]] = c
	}
	return list
}

// isReceiving reports whether the carrier is in a call for one of the faxes.
func (o *organisation) isReceiving(faxes ...*outgoingFax) bool {
	list := o.callList()
	return slices.ContainsFunc(faxes, func(f *outgoingFax) bool { return list[f.to].answered > list[f.to].ended })
}

// settleDoubts decides on the faxes that a lost server may have sent, by the carrier's call list.
func (o *organisation) settleDoubts(t *testing.T, h *debianHost) {
	t.Helper()
	const page = "operate/alarms.md"
	waitUntil(t, "the carrier's call list is complete", realCallTimeout, func() bool { return !o.isReceiving(o.outgoing...) })
	admin, list := h.node().login(t, "admin", adminPassword), o.callList()
	for _, f := range o.outgoing {
		job := must(admin.Job(t.Context(), f.id))(t)
		switch arrived := list[f.to].pages > 0; {
		case job.State == fax.Held && arrived:
			h.run(t, manualCommand(t, page, "sudo faxmeshd review --arrived FAX...", "FAX...", f.id))
		case strings.Contains(job.Waits, "faxmesh resume --anyway") && !arrived:
			h.administer(t, manualCommand(t, "reference/failures.md", "faxmesh resume --anyway FAX", "FAX", f.id))
		}
	}
	h.run(t, manualCommand(t, page, "sudo faxmeshd review --release --all"))
}

// interrupt records an outage, which may break the call of any fax that is not sent yet.
func (tr *traffic) interrupt() {
	for _, f := range tr.outgoing {
		f.interrupted = f.interrupted || !f.sent
	}
}
