package node

import (
	"errors"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/node/desk"
	"github.com/faxmesh/faxmesh/node/internal/gateways"
	"github.com/faxmesh/faxmesh/node/internal/rpc"
	"github.com/faxmesh/faxmesh/test/ground"
)

// cutSouth makes south an island, and returns a function that reconnects it and waits for the merge.
func (w *testCluster) cutSouth(c *cable) (heal func()) {
	alone := func() bool { _, alone := w.nodes["south"].Cluster().Alone(); return alone }
	c.pull()
	waitFor(w.t, "south is an island", alone)
	return func() {
		c.plug()
		waitFor(w.t, "south has merged", func() bool { return !alone() })
	}
}

func sendAt(t *testing.T, c *clientlib.Client, number string, at time.Time) fax.Job {
	doc := text(1)
	return must(c.Submit(testContext(t), fax.Order{Number: number, NotBefore: fax.At(at)}, strings.NewReader(doc), int64(len(doc)), nil))(t)
}

func awaitState(t *testing.T, c *clientlib.Client, id string, state fax.State) (j fax.Job) {
	t.Helper()
	waitFor(t, id+" is "+string(state), func() bool {
		j, _ = c.Job(testContext(t), id)
		return j.State == state
	})
	return j
}

// A clerk at an island corrects her own faxes, and is told who has the earlier ones.
func TestIslandJobs(t *testing.T) {
	ground.Long(t)
	c := &cable{}
	inVirtualTime(t, strandable(c), func(t *testing.T, w *testCluster) {
		clerk := w.login("south", "admin")
		earlier := sendAt(t, clerk, "0101", time.Now().Add(20*time.Second))
		heal := w.cutSouth(c)
		awaitState(t, w.login("north", "admin"), earlier.ID, fax.Done)
		if j := must(clerk.Job(testContext(t), earlier.ID))(t); j.CutOff != "south" || !strings.Contains(j.Waits, "will not dial") {
			t.Errorf("the earlier fax: %+v", j)
		}

		evening := sendAt(t, clerk, "0398", time.Now().Add(3*time.Hour))
		now := fax.Millis(0)
		if j := must(clerk.ChangeJob(testContext(t), evening.ID, fax.JobChange{Number: "0101", NotBefore: &now}))(t); j.CutOff != "" {
			t.Errorf("the island's own fax: %+v", j)
		}
		awaitState(t, clerk, evening.ID, fax.Done)
		stopped := sendAt(t, clerk, "0398", time.Now().Add(3*time.Hour))
		must(clerk.Direct(testContext(t), stopped.ID, fax.Cancelled))(t)
		again := must(clerk.Resend(testContext(t), stopped.ID, fax.Order{Number: "0101", Key: "resend-1"}))(t)
		awaitState(t, clerk, again.ID, fax.Done)

		heal()
		north := w.login("north", "admin")
		for id, resendOf := range map[string]string{earlier.ID: "", evening.ID: "", again.ID: stopped.ID} {
			if j := awaitState(t, north, id, fax.Done); j.Number != "0101" || j.Tries != 1 || j.ResendOf != resendOf {
				t.Errorf("after the merge: %+v", j)
			}
		}
		if in := must(north.Received(testContext(t), fax.InboxFilter{}))(t); len(in) != 3 {
			t.Errorf("0101 got %d faxes", len(in))
		}
	})
}

// A department member without the right to assign takes and rotates a fax at an island.
func TestIslandTakeAndRotate(t *testing.T) {
	ground.Long(t)
	c := &cable{}
	inVirtualTime(t, strandable(c), func(t *testing.T, w *testCluster) {
		admin := w.login("north", "admin")
		if err := errors.Join(admin.AddAccount(testContext(t), "nurse", password, fax.Individual),
			admin.AddDepartment(testContext(t), "ward", fax.DepartmentEdit{Members: []string{"nurse"}, Numbers: []string{"0201"}})); err != nil {
			t.Fatal(err)
		}
		send(t, admin, "0201", 1)
		nurse := must(w.nodes["south"].desk.Login(testContext(t), fax.Login{Account: "nurse", Password: password}))(t)
		var in []fax.ReceivedFax
		waitFor(t, "the fax is known at south", func() bool {
			in = must(w.login("south", "admin").Received(testContext(t), fax.InboxFilter{}))(t)
			return len(in) == 1
		})
		heal := w.cutSouth(c)
		if err := errors.Join(nurse.Take(testContext(t), in[0].ID), nurse.RotatePages(testContext(t), in[0].ID, nil, 180)); err != nil {
			t.Fatal(err)
		}
		heal()
		waitFor(t, "north has both changes", func() bool {
			f := must(w.nodes["north"].Cluster().Ledger().Received(in[0].ID))(t)
			return slices.Equal(f.Assigned, []string{"nurse"}) && f.Rotation.Of(1) == 180
		})
		if err := nurse.AssignTo(testContext(t), in[0].ID, []string{"admin"}, []string{"ward"}); fax.KindOf(err) != fax.NotAllowed {
			t.Errorf("the member shares the fax with a department: %v", err)
		}
	})
}

// An island accepts mail and print jobs only if no other node can get the same ones.
func TestIslandGateways(t *testing.T) {
	ground.Long(t)
	for name, shared := range map[string]bool{"own addresses": false, "shared addresses": true} {
		t.Run(name, func(t *testing.T) {
			c := &cable{}
			as := strandable(c)
			cabled, mailed := as.alter, withMail(nil).alter
			as.alter = func(name string, cfg *Config) {
				mailed(name, cfg)
				cabled(name, cfg)
				host, _, _ := net.SplitHostPort(cfg.ClientListen)
				if cfg.IPP = (settings.IPP{Listen: host + ":8631", MaxSize: 1 << 20, PerHour: 10}); !shared {
					cfg.Mail.Domain, cfg.Mail.Mailbox, cfg.IPP.Advertise = name+".fax.example.com", "", name+":8631"
				}
			}
			inVirtualTime(t, as, func(t *testing.T, w *testCluster) {
				w.addEva(fax.MailAccount{})
				printer := w.nodes["south"].printer
				time.Sleep(2 * rpc.PollTick)
				heal := w.cutSouth(c)
				v := must(printer.Login(testContext(t), "admin", password, netip.MustParseAddrPort("127.0.0.1:1000")))(t).(*desk.GatewayVisit)
				job := fax.PrintJob{Numbers: []string{"0101"}, Direct: true, Uploads: []string{must(v.Store(testContext(t), []byte(text(1))))(t)}}
				if sent := must(v.Print(testContext(t), job))(t); sent == shared {
					t.Errorf("the print job is sent directly: %t", sent)
				}
				domain := map[bool]string{false: "@south.fax.example.com", true: "@fax.example.com"}[shared]
				submit := func() error {
					return w.submitMail("south", password, evaMail, letter("m1", "0101"+domain, "Referral", "Text"), "0101"+domain, "0301"+domain)
				}
				for range 2 { // the response to the first is lost
					if err := submit(); shared != (err != nil) || shared && !strings.Contains(err.Error(), "451") {
						t.Fatalf("at the island: %v", err)
					}
				}
				jobs := w.mailJobs("south")
				if want := map[bool]int{false: 2}[shared]; len(jobs) != want {
					t.Fatalf("the island has %d faxes, want %d", len(jobs), want)
				}
				for _, j := range jobs {
					awaitState(t, w.login("south", "admin"), j.ID, fax.Done)
				}
				heal()
				if err := submit(); err != nil || len(w.mailJobs("south")) != 2 {
					t.Errorf("after the merge there are %d faxes; %v", len(w.mailJobs("south")), err)
				}
			})
		})
	}
}

// A document that an island takes from its folder is sent during the partition, and only then.
func TestIslandFolder(t *testing.T) {
	ground.Long(t)
	c, dir := &cable{}, t.TempDir()
	as := strandable(c)
	cabled := as.alter
	as.alter = func(name string, cfg *Config) {
		if cabled(name, cfg); name == "south" {
			cfg.InFolders = []settings.InFolder{{Section: "FOLDER1", Dir: dir, Account: "admin", Settle: 2 * time.Second}}
		}
	}
	inVirtualTime(t, as, func(t *testing.T, w *testCluster) {
		heal := w.cutSouth(c)
		for name, content := range map[string]string{"to=0101.txt": text(1), "busy.txt": text(1), "busy.txt.json": `{"to": ["0399", "0301"]}`} {
			if err := os.WriteFile(filepath.Join(dir, name), []byte(content), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		has := func(pattern string) func() bool {
			return func() bool { return len(must(filepath.Glob(filepath.Join(dir, pattern)))(t)) == 1 }
		}
		waitFor(t, "one document is sent", has("sent/*/to=0101.txt"))
		waitFor(t, "the other is claimed", has("pending/*@south_busy.txt"))
		heal()
		waitFor(t, "the claim is released", has("pending/????????????????_busy.txt"))
		time.Sleep(3 * gateways.FolderPollInterval)
		if jobs := must(w.actAsAdmin("north").Jobs(testContext(t), fax.JobFilter{}))(t); len(jobs) != 3 {
			t.Errorf("the cluster has %d faxes", len(jobs))
		}
	})
}

// The receipt of a cancelled fax does not deny a delivery by an island.
func TestCancelBesideIsland(t *testing.T) {
	ground.Long(t)
	c := &cable{}
	inVirtualTime(t, strandable(c), func(t *testing.T, w *testCluster) {
		admin := w.login("north", "admin")
		if err := admin.PutDialRule(testContext(t), fax.DialRule{Prefix: "03", Node: "south"}); err != nil {
			t.Fatal(err)
		}
		calling := send(t, admin, "0301", 200)
		awaitState(t, admin, calling.ID, fax.Sending)
		w.cutSouth(c)
		v := w.actAsAdmin("north")
		resubmitted := must(v.SubmitTold(testContext(t), fax.Order{ID: "twice", Number: "0101", Asked: []string{"south"},
			Upload: must(v.Store(testContext(t), []byte(text(1))))(t)}, nil))(t)
		waitFor(t, "north misses south", func() bool { return !slices.Contains(w.nodes["north"].cluster.OtherLiveNodes(), "south") })
		for id, want := range map[string]string{calling.ID: "south had begun to send it", resubmitted.ID: "first submitted to the server south"} {
			if j := must(admin.Direct(testContext(t), id, fax.Cancelled))(t); !strings.Contains(j.CancelWarning(), want) {
				t.Errorf("%s is %s with the warning %q", id, j.State, j.CancelWarning())
			}
			awaitState(t, admin, id, fax.Cancelled)
			if receipt := string(must(admin.Receipt(testContext(t), id, fax.ReceiptText))(t)); !strings.Contains(receipt, "Result: not known") {
				t.Errorf("the receipt of %s reads\n%s", id, receipt)
			}
		}
	})
}
