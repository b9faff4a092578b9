package node

import (
	"context"
	"fmt"
	"io"
	"mime/quotedprintable"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/emersion/go-smtp"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/test/ground"
)

// withAlarmMail runs a test with an administrator who gets alarms by mail. north is the only voter.
func withAlarmMail(t *testing.T, branches []string, server *mailServer, test func(*testing.T, *testCluster)) {
	as := withMail(nil)
	mail := as.alter
	as.lone, as.alter = true, func(name string, c *Config) {
		mail(name, c)
		c.Cluster.NoVote = name != "north"
	}
	inVirtualTime(t, as, func(t *testing.T, w *testCluster) {
		w.startMailServer(server)
		w.succeeds(w.login("north", "admin").PutMailAccount(t.Context(), fax.MailAccount{Account: "admin", Address: evaMail, Notify: []string{fax.MailAlarms}}))
		for _, name := range branches {
			token := must(w.nodes["north"].cluster.NewToken(t.Context(), "admin", 1, time.Hour))(t)
			network, _ := w.host(name)
			w.dirs[name] = t.TempDir()
			w.succeeds(cluster.Join(t.Context(), w.dirs[name], token, w.peer["north"], cluster.Options{Name: name, Network: network}))
			w.open(name)
		}
		time.Sleep(time.Minute)
		server.take(t, 0)
		test(t, w)
	})
}

// take removes the stored mails, of which there may be at most limit, and checks that they contain each of want.
func (s *mailServer) take(t *testing.T, limit int, want ...string) {
	t.Helper()
	texts := ""
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, raw := range s.mails {
		_, body, _ := strings.Cut(raw, "\r\n\r\n")
		texts += "Subject: " + field(raw, "subject") + "\n" + string(must(io.ReadAll(quotedprintable.NewReader(strings.NewReader(body))))(t))
	}
	if len(s.mails) > limit || slices.ContainsFunc(want, func(part string) bool { return !strings.Contains(texts, part) }) {
		t.Fatalf("got %d mails, want at most %d with %q:\n%s", len(s.mails), limit, want, texts)
	}
	s.mails = nil
}

// wantQuiet checks that no alarm is active, and that every mail has been delivered.
func (w *testCluster) wantQuiet(t *testing.T) {
	t.Helper()
	wantAlarms(t, w.login("north", "admin"))
	if left := must(w.nodes["north"].cluster.Ledger().Undelivered())(t); len(left) > 0 {
		t.Errorf("undelivered: %+v", left)
	}
}

func each(format string, nodes []string) (texts []string) {
	for _, name := range nodes {
		texts = append(texts, fmt.Sprintf(format, name))
	}
	return texts
}

func TestAlarmsShareOneMailAMinute(t *testing.T) {
	server := &mailServer{}
	withAlarmMail(t, nil, server, func(t *testing.T, w *testCluster) {
		raise := func(trunks ...string) {
			for _, name := range trunks {
				w.nodes["north"].conditions.Raise(fax.AlarmLine, name, name+" is silent")
				time.Sleep(3 * time.Second)
			}
		}
		raise("trunk1", "trunk2")
		server.await(t, "Fax alarm: 2 started, 0 ended; trunk1 is silent")
		first := time.Now()
		server.take(t, 1, "trunk2 is silent", "https://fax.example.com/docs/operate/alarms.md#line")

		w.nodes["north"].conditions.Clear(fax.AlarmLine, "trunk1")
		raise("trunk3", "trunk4", "trunk5")
		time.Sleep(25 * time.Second)
		reminder := fax.Event{Kind: fax.EventReminder, Node: "north", At: fax.At(time.Now())}
		w.succeeds(w.nodes["north"].cluster.Commit(t.Context(), ledger.Enqueue{Target: fax.Target{Kind: fax.KindMail, Address: evaMail}, Event: reminder}))
		time.Sleep(time.Until(first.Add(58 * time.Second)))
		server.take(t, 1, "Subject: Faxes are waiting")
		time.Sleep(5 * time.Second)
		server.take(t, 1, "3 started, 1 ended", "trunk3 is silent", "trunk4 is silent", "trunk5 is silent", "This fault has ended: trunk1")
		time.Sleep(5 * time.Minute)
		server.take(t, 0)
	})
}

func TestPendingAlarmMailsSurviveRestart(t *testing.T) {
	server := &mailServer{}
	withAlarmMail(t, nil, server, func(t *testing.T, w *testCluster) {
		w.nodes["north"].conditions.Raise(fax.AlarmLine, "trunk1", "trunk1 is silent")
		w.nodes["north"].conditions.Raise(fax.AlarmLine, "trunk2", "trunk2 is silent")
		awaitAlarm(t, w.login("north", "admin"), fax.AlarmSource{Kind: fax.AlarmLine, Node: "north", Subject: "trunk2"}, true)
		w.stop("north")
		server.take(t, 0)
		w.open("north")
		time.Sleep(15 * time.Second)
		server.take(t, 1, "2 started", "trunk1 is silent", "trunk2 is silent")
	})
}

func TestFailedBranchesShareAMail(t *testing.T) {
	ground.Long(t)
	server := &mailServer{}
	withAlarmMail(t, branchNames, server, func(t *testing.T, w *testCluster) {
		for _, name := range branchNames {
			w.stop(name)
		}
		time.Sleep(10 * time.Minute)
		server.take(t, 2, each("node %s does not respond", branchNames)...)
	})
}

func TestIslandsShareTheirMails(t *testing.T) {
	ground.Long(t)
	first, others := branchNames[0], branchNames[1:]
	for name, c := range map[string]struct {
		before, during func(*testing.T, *testCluster, *mailServer)
		mails          int // at most
		want           []string
		quorumAlarms   int // at most
	}{
		"the first mails": {mails: 1, want: []string{"node aldwick has no quorum"}, quorumAlarms: 1},
		"the PBX fails too": {
			during: func(_ *testing.T, w *testCluster, _ *mailServer) {
				for _, name := range branchNames {
					w.nodes[name].conditions.Raise(fax.AlarmLine, "trunk", "the trunk of "+name+" is silent")
				}
			},
			mails:        2,
			want:         append(each("the trunk of %s is silent", branchNames), "node aldwick has no quorum"),
			quorumAlarms: 1,
		},
		"the first cannot mail": {
			before: func(_ *testing.T, w *testCluster, s *mailServer) {
				_, ip := w.host(first)
				s.refused.Store(ip, true)
			},
			mails:        2,
			want:         []string{"node aldwick has no quorum", "must be set to relay mail from node aldwick"},
			quorumAlarms: 2,
		},
		"the first dies with its mail pending": {
			during: func(t *testing.T, w *testCluster, _ *mailServer) {
				waitFor(t, "the first has its alarm", func() bool { return len(must(w.nodes[first].cluster.Ledger().ActiveAlarms())(t)) > 0 })
				w.stop(first)
			},
			mails:        1,
			want:         []string{"node bexley has no quorum"},
			quorumAlarms: 2,
		},
		"the first runs an older release": {
			before: func(_ *testing.T, w *testCluster, _ *mailServer) {
				w.nodes[first].cluster.Handle("island-mails", func(context.Context, string, []byte) ([]byte, error) {
					return nil, fax.Errorf(fax.Unsupported, "unknown method")
				})
			},
			mails:        2,
			want:         []string{"node aldwick has no quorum", "node bexley has no quorum"},
			quorumAlarms: 2,
		},
	} {
		t.Run(name, func(t *testing.T) {
			server := &mailServer{}
			withAlarmMail(t, branchNames, server, func(t *testing.T, w *testCluster) {
				if c.before != nil {
					c.before(t, w, server)
				}
				w.stop("north")
				if c.during != nil {
					c.during(t, w, server)
				}
				time.Sleep(90 * time.Second)
				server.await(t, "")
				time.Sleep(9 * time.Minute) // longer than the turn of the last
				server.take(t, c.mails, c.want...)

				server.refused.Clear()
				w.stop(first) // so that it is running, and has no fault
				w.open(first)
				for _, name := range others {
					w.nodes[name].conditions.Clear(fax.AlarmLine, "trunk")
				}
				w.open("north")
				time.Sleep(5 * time.Minute)
				server.take(t, 2, "This fault has ended: node ")
				w.wantQuiet(t)
				all := must(w.nodes["north"].cluster.Ledger().Alarms())(t)
				all = slices.DeleteFunc(all, func(a fax.Alarm) bool { return a.Kind != fax.AlarmQuorum })
				if len(all) > c.quorumAlarms {
					t.Errorf("the quorum alarms are %+v", all)
				}
			})
		})
	}
}

// The mail server fails and returns together with the voter.
func TestMergedIslandsSendNoFlood(t *testing.T) {
	ground.Long(t)
	var down atomic.Bool
	server := &mailServer{hook: func(string, string) error {
		if down.Load() {
			return &smtp.SMTPError{Code: 421, Message: "unavailable"}
		}
		return nil
	}}
	withAlarmMail(t, branchNames, server, func(t *testing.T, w *testCluster) {
		down.Store(true)
		w.stop("north")
		time.Sleep(10 * time.Minute)
		down.Store(false)
		w.open("north")
		time.Sleep(45 * time.Minute) // each node repeats its mail test
		server.take(t, 3, each("node %s has no quorum", branchNames)...)
		w.wantQuiet(t)
	})
}
