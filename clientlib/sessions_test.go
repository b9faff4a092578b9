package clientlib_test

import (
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/test/ground"
)

// After a key rotation the node makes clients renew their tokens at once, without a notice
// to the user.
func TestRenewOnRequest(t *testing.T) {
	ground.Long(t)
	t.Parallel()
	cluster := start(t, "north")
	renewed := make(chan fax.Session, 1)
	clerk := login(t, cluster, "reception", clientlib.Options{
		OnNotice: func(n fax.Notice) { t.Errorf("the person is told %+v", n) },
		OnRenew: func(s fax.Session) {
			select {
			case renewed <- s:
			default:
			}
		},
	})
	ctx := testContext(t)
	for {
		warned, err := cluster.Desk.Warn("reception", fax.Notice{Renew: true})
		if err != nil || ctx.Err() != nil {
			t.Fatal(err, ctx.Err())
		}
		if warned > 0 {
			break
		}
		time.Sleep(time.Millisecond)
	}
	select {
	case s := <-renewed:
		if s.ID != clerk.Session().ID {
			t.Errorf("renewed %+v", s)
		}
	case <-ctx.Done():
		t.Error("the client does not renew its session")
	}
}

// The user gets a warning and then the reason why the session ended. The client does not
// fail over.
func TestSessionEndedByOthers(t *testing.T) {
	cluster := start(t, "north", "south")
	notices := make(chan fax.Notice, 1)
	clerk := login(t, cluster, "reception", clientlib.Options{OnNotice: func(n fax.Notice) { notices <- n }})
	admin := login(t, cluster, "admin", clientlib.Options{})
	all, err := admin.Sessions(testContext(t))
	if err != nil || len(all) != 2 {
		t.Fatalf("%+v, %v", all, err)
	}
	want := fax.Notice{Text: "this session ends soon", At: 1700000000000}
	ctx := testContext(t)
	for { // until the node has registered the connection
		warned, err := cluster.Desk.Warn("reception", want)
		if err != nil || ctx.Err() != nil {
			t.Fatal(err, ctx.Err())
		}
		if warned > 0 {
			break
		}
		time.Sleep(time.Millisecond)
	}
	if got := <-notices; got != want {
		t.Errorf("told %+v, want %+v", got, want)
	}
	if n, err := admin.EndSessions(ctx, "reception", "closing time"); err != nil || n != 1 {
		t.Fatal(n, err)
	}
	for range clerk.Events() { // closed when the session ends
	}
	if err := clerk.Err(); fax.KindOf(err) != fax.BadLogin || !strings.Contains(err.Error(), "closing time") {
		t.Errorf("the session has ended with %v", err)
	}
	_, err = clerk.Jobs(ctx, fax.JobFilter{})
	if fax.KindOf(err) != fax.BadLogin || !strings.Contains(err.Error(), "closing time") {
		t.Errorf("a request afterwards: %v", err)
	}
	if n, err := admin.EndSessions(ctx, "reception", ""); err != nil || n != 0 {
		t.Errorf("a second time: %d sessions, %v", n, err)
	}
	if _, err := admin.EndSessions(ctx, "nobody", ""); fax.KindOf(err) != fax.NotFound {
		t.Errorf("nobody: %v", err)
	}
}
