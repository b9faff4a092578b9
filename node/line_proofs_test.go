package node

import (
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/calls"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/modem/t4"
	"github.com/faxmesh/faxmesh/test/ground"
)

// demands returns a screen that refuses a call unless the dialled number and the user in From match.
func demands(number string, refusal int, from string) func(*carrier, sipMessage) int {
	return func(_ *carrier, m sipMessage) int {
		switch {
		case !regexp.MustCompile(number).MatchString(m.number()):
			return refusal
		case from != "" && m.user("From") != from:
			return 403
		}
		return 0
	}
}

func onlyFromCustomer(c *carrier, m sipMessage) int {
	if m.source != c.customer {
		return 403
	}
	return 0
}

func congestedOnce(c *carrier, _ sipMessage) int {
	if c.invites == 1 {
		return 503
	}
	return 0
}

func slowT38(body string, _, _ bool) string {
	body = regexp.MustCompile(`T38MaxBitRate:\d+`).ReplaceAllString(body, "T38MaxBitRate:7200")
	return regexp.MustCompile(`T38FaxMaxDatagram:\d+`).ReplaceAllString(body, "T38FaxMaxDatagram:180")
}

// offersV34 adds T.38 version 3 to the audio of a delivered call, and hides the second stream from the caller.
func offersV34(body string, toCaller, first bool) string {
	if first {
		return body + "m=image 1 udptl t38\r\na=T38FaxVersion:3\r\na=T38MaxBitRate:33600\r\n" +
			"a=T38FaxRateManagement:transferredTCF\r\na=T38FaxUdpEC:t38UDPRedundancy\r\n"
	}
	if toCaller {
		return regexp.MustCompile(`m=\w+ 0 .*\n(a=.*\n)*`).ReplaceAllString(body, "")
	}
	return body
}

const proven = "passed T.38 14400"

// The carriers are imitated from their documents. Each proof passes, or names what makes the next one get further.
func TestProofAtCarriers(t *testing.T) {
	const account = "USER=faxserver PASSWORD=secret "
	type step struct {
		outside, want string
		offer         string // the remedy, which is saved
		then          string // the administrator's own change
	}
	for name, c := range map[string]struct {
		officePlan
		steps []step
	}{
		"Twilio": {
			officePlan{habits: habits{screen: demands(`^\+`, 400, trunkNumber), fromEdge: true}, settings: account + "REGISTER=0"},
			[]step{
				{want: "failed own-not-connected"},
				{outside: partnerNumber, want: "failed other-form DIALFORMAT", offer: "DIALFORMAT=plus"},
				{want: "failed unknown-address", then: "ALLOW=" + edgeIP},
				{want: proven},
			},
		},
		"Twilio with the account in From": {
			officePlan{habits: habits{screen: demands(`^\+`, 400, trunkNumber)}, settings: account + "REGISTER=0 FROMUSER=faxserver"},
			[]step{{outside: partnerNumber, want: "failed not-connected", then: "DIALFORMAT=plus FROMUSER="}, {want: proven}},
		},
		"Telnyx": {
			officePlan{habits: habits{fromEdge: true, asksForT38: true}, settings: account + "DIALFORMAT=plus"},
			[]step{{want: "failed unknown-address"}, {want: "failed unknown-address", then: "ALLOW=" + edgeIP}, {want: proven}},
		},
		"Flowroute": {
			officePlan{habits: habits{screen: demands(`^12345678\*1\d{10}$`, 403, "")}, settings: "DIALFORMAT=digits"},
			[]step{
				{want: "failed own-not-connected"},
				{outside: partnerNumber, want: "failed not-connected", then: "DIALPREFIX=12345678*"},
				{want: proven},
			},
		},
		"Bandwidth with one border controller down": {
			officePlan{settings: "SERVER=198.51.100.12 DIALFORMAT=plus PING=0"},
			[]step{{want: "failed no-response", then: "SERVER=198.51.100.12," + borderIP}, {want: proven}},
		},
		"Telekom CompanyFlex": {
			officePlan{
				habits:   habits{screen: demands(`^\+`, 404, trunkNumber)},
				settings: "SERVER=carrier.test USER=+49199296000000100 PASSWORD=secret PROXY=" + borderIP,
			},
			[]step{{outside: partnerNumber, want: "failed other-form DIALFORMAT", offer: "DIALFORMAT=plus"}, {want: proven}},
		},
		"Swisscom": {
			officePlan{habits: habits{screen: onlyFromCustomer}, settings: account + "SERVER=carrier.test PROXY=" + borderIP, shared: true},
			[]step{{want: proven + "; untested standby"}},
		},
		"AudioCodes SBC behind pfSense": {
			officePlan{settings: account, behindNAT: true},
			[]step{{want: "failed silent", then: "ADVERTISE=192.168.1.10"}, {want: proven}},
		},
		"AudioCodes with V.34": {officePlan{habits: habits{editSDP: offersV34}}, []step{{want: proven}}},
		"Cisco CUCM":           {officePlan{habits: habits{holdsFirst: true}}, []step{{want: proven}}},
		"Cisco CUBE":           {officePlan{habits: habits{editSDP: slowT38}}, []step{{want: "passed T.38 4800"}}}, // DIS cannot offer 7200
		"dead T.38": {
			officePlan{habits: habits{dropsT38: true}},
			[]step{{want: "failed other-form T38", offer: "T38=off"}, {want: "passed G.711 14400"}},
		},
		"own number barred": {
			officePlan{habits: habits{screen: demands("0123$", 482, "")}},
			[]step{{want: "untested own-not-connected"}, {outside: partnerNumber, want: "partial sent-outside"}},
		},
		"passing congestion": {
			officePlan{habits: habits{screen: congestedOnce}},
			[]step{{outside: partnerNumber, want: "partial passed-later"}},
		},
		"a forwarder that does not forward": {
			officePlan{settings: "PROOFNUMBER=" + partnerNumber},
			[]step{{want: "failed never-came"}},
		},
		"looped back":     {officePlan{habits: habits{loopsBack: true}}, []step{{want: proven}}},
		"other caller ID": {officePlan{habits: habits{callerID: "+13125550144"}}, []step{{want: proven}}},
		"one channel":     {officePlan{settings: "CHANNELS=1"}, []step{{want: "untested needs-outside"}}},
		"no answering":    {officePlan{settings: "USE=send"}, []step{{want: "untested not-answered"}}},
	} {
		t.Run(name, func(t *testing.T) {
			if name != "Twilio" {
				ground.Long(t)
			}
			c.run(t, func(t *testing.T, o *trunkOffice) {
				for _, s := range c.steps {
					remedy := o.expect(o.start(s.outside), s.want).Remedy()
					var offer []string
					for _, e := range remedy {
						offer = append(offer, strings.TrimPrefix(e.Name, "LINE1.")+"="+e.Value+e.Site+e.Node)
					}
					if strings.Join(offer, " ") != s.offer {
						t.Fatalf("the offer is %q, want %q", offer, s.offer)
					}
					if f, _ := o.nodes["north"].control.History.Failure("line1", calls.Out); f.Calls > 0 {
						t.Errorf("test calls count against the line: %+v", f)
					}
					if s.offer+s.then != "" {
						o.set(s.offer + " " + s.then)
					}
				}
				o.wantFiled(0)
			})
		})
	}
}

func TestProofBesideRealFaxes(t *testing.T) {
	officePlan{settings: "CHANNELS=4"}.run(t, func(t *testing.T, o *trunkOffice) {
		must(o.admin.TestSettings(t.Context(), fax.SettingsTest{Topic: fax.TestTrunk}))(t)
		time.Sleep(time.Minute)
		o.carrier.locked(func() {
			if o.carrier.invites > 0 {
				t.Error("a call was placed unasked")
			}
		})
		referral := modem.Page{Image: t4.NewBitmap(1728, 400), Resolution: t4.Fine}
		copy(referral.Image.Row(200), "a patient's referral")
		id := o.start("")
		o.faxFromPartner(referral)
		row := o.expect(id, proven).Rows[0]
		if call := must(o.admin.Calls(t.Context(), calls.Filter{Direction: calls.Out}))(t).Calls[0]; call.Seconds < 35 {
			t.Errorf("a call of %d s ends before a lost ACK shows", call.Seconds)
		}
		if row.Called != trunkNumber || row.Caller != trunkNumber {
			t.Errorf("the row is %+v", row)
		}
		if !fetch(t, o.admin, o.wantFiled(1)[0].ID)[0].Equal(referral.Image) {
			t.Error("the inbox has another page than the referral")
		}

		t.Log("the number is lost, and a real fax does not pass for the test page")
		o.carrier.locked(func() { o.carrier.lostToOther = true })
		id = o.start("")
		waitFor(t, "the partner has the page", func() bool { return o.printed.Load() != nil })
		o.carrier.locked(func() { o.carrier.lostToOther = false })
		o.faxFromPartner(referral)
		o.expect(id, "failed never-came")
		o.wantFiled(2)

		t.Log("a page with a header arrives after a restart, without its station ID")
		o.expect(o.start(partnerNumber), "partial sent-outside")
		o.stop("north")
		o.open("north")
		waitFor(t, "north leads", o.nodes["north"].cluster.Leads)
		o.admin = o.login("north", "admin")
		o.faxFromPartner(*o.printed.Load())
		o.wantFiled(2)
	})
}

// Without error correction, the media stops at each stage of the call, briefly or for good.
func TestDamagedTestPageIsNotFiled(t *testing.T) {
	ground.Long(t, "TestRecognize")
	officePlan{settings: "NOECM=1 T38=on"}.run(t, func(t *testing.T, o *trunkOffice) {
		damaged := 0
		for at := 5 * time.Second; at < 20*time.Second; at += time.Second {
			for _, gap := range []time.Duration{400 * time.Millisecond, 70 * time.Second} {
				o.carrier.locked(func() { o.carrier.screen = nil })
				id := o.start(trunkNumber) // sends one page
				time.Sleep(at)
				o.carrier.locked(func() { o.carrier.dropsT38, o.carrier.screen = true, demands("^$", 486, "") })
				time.Sleep(gap)
				o.carrier.locked(func() { o.carrier.dropsT38 = false })
				if o.await(id).Rows[0].Code.Is("proof-damaged") {
					damaged++
				}
				o.wantFiled(0)
			}
		}
		if damaged == 0 {
			t.Error("no page arrived damaged")
		}
	})
}

func TestProofOfAModem(t *testing.T) {
	inVirtualTime(t, testCluster{lone: true}, func(t *testing.T, w *testCluster) {
		waitFor(t, "both lines are published", func() bool { return len(w.nodes["north"].Cluster().Presence().Lines()) == 2 })
		o := &trunkOffice{testCluster: w, admin: w.login("north", "admin")}
		if _, err := o.admin.ProveLine(t.Context(), "", "0102"); fax.KindOf(err) != fax.Invalid {
			t.Errorf("one of two lines was chosen: %v", err)
		}
		for number, want := range map[string]string{"": "untested needs-outside", "0399": "failed own-not-connected", "0102": "passed  14400"} {
			o.expect(must(o.admin.ProveLine(t.Context(), "north-1", number))(t), want)
		}
		o.wantFiled(0)
	})
}

func TestProofSurvives(t *testing.T) {
	ground.Long(t)
	officePlan{habits: habits{screen: onlyFromCustomer}, shared: true}.run(t, func(t *testing.T, o *trunkOffice) {
		o.expect(o.start(""), "failed own-not-connected; "+proven)
		o.carrier.locked(func() { o.carrier.screen = nil })
		id := o.start("")
		if _, err := o.login("south", "admin").ProveLine(t.Context(), "line1", ""); fax.KindOf(err) != fax.Conflict {
			t.Errorf("a second proof at the same time: %v", err)
		}
		if rows := o.expect(id, proven).Rows; len(rows) != 3 || rows[2].Node != "west" || rows[2].CameInAt != "north" {
			t.Errorf("the rows are %+v", rows)
		}

		t.Log("the node that runs the proof is lost")
		id = must(o.login("west", "admin").ProveLine(t.Context(), "line1", ""))(t)
		time.Sleep(5 * time.Second)
		o.stop("west")
		o.expect(id, "untested interrupted")
		o.expect(o.start(""), proven+"; untested not-made")
		o.wantFiled(0)
	})
}

func TestDailyProofRaisesOneAlarm(t *testing.T) {
	ground.Long(t)
	plan := officePlan{habits: habits{screen: demands("0123$", 404, "")}, settings: "DAILYPROOF=1", shared: true}
	plan.run(t, func(t *testing.T, o *trunkOffice) {
		source := fax.AlarmSource{Kind: fax.AlarmLine, Subject: calls.ProofPrefix + borderIP}
		time.Sleep(4 * time.Minute)
		if a := awaitAlarm(t, o.admin, source, true); !strings.Contains(a.Text, "not connected") {
			t.Errorf("the alarm reads %q", a.Text)
		}
		o.carrier.locked(func() {
			if o.carrier.invites != 2*len(names) {
				t.Errorf("%d calls were placed, want two for each server", o.carrier.invites)
			}
		})
		o.expect(o.start(partnerNumber), "partial sent-outside")
		time.Sleep(time.Minute)
		awaitAlarm(t, o.admin, source, true) // an outside number does not show that calls come in
		o.carrier.locked(func() { o.carrier.screen = nil })
		o.expect(o.start(""), proven)
		awaitAlarm(t, o.admin, source, false)
	})
}
