//go:build linux

package scenario

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"
	"unicode"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/wire"
	"github.com/faxmesh/faxmesh/test/ground"
)

// TestAccountIsolation checks that one user cannot reach another user's data or session.
func TestAccountIsolation(t *testing.T) {
	ground.Long(t)
	t.Parallel()
	l := newLab(t)
	north := l.initCluster(t, "north")
	admin := north.login(t, "admin", adminPassword)
	ctx, cancel := requestContext(t)
	defer cancel()
	for _, name := range []string{"owner", "thief"} {
		if err := admin.AddAccount(ctx, name, "a good password", fax.Individual); err != nil {
			t.Fatal(err)
		}
	}
	t.Run("things", func(t *testing.T) { checkForeignIDs(t, north, admin) })
	t.Run("tokens", func(t *testing.T) { checkInvalidTokens(t, north, admin) })
	t.Run("port", func(t *testing.T) { checkForgedCallbacks(t, north, admin) })
	t.Run("texts", func(t *testing.T) { checkControlCharacters(t, north, admin) })
	north.proc.stop(t)
}

// checkForeignIDs checks that another user's ID, in any ID field, gets the same response as
// a nonexistent ID.
func checkForeignIDs(t *testing.T, n *node, admin *clientlib.Client) {
	ctx, cancel := requestContext(t)
	defer cancel()
	owner := n.login(t, "owner", "a good password")
	job, err := owner.Submit(ctx, fax.Order{Number: "0999", Title: "for nobody else", NotBefore: fax.At(time.Now().Add(time.Hour))}, bytes.NewReader([]byte("a\n")), 2, nil)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := owner.EditBook(ctx, "", fax.EntryChange{Now: &fax.Entry{ID: "private", Name: "A friend"}}); err != nil {
		t.Fatal(err)
	}
	group := "Friends"
	if err := owner.EditBookGroup(ctx, "", fax.BookGroupChange{ID: "private", Name: &group}); err != nil {
		t.Fatal(err)
	}
	if _, err := owner.NewAPIToken(ctx, "private", fax.ScopeStatus, 0); err != nil {
		t.Fatal(err)
	}
	from := ground.Address(t, "strangers")
	his := dialLoggedInAs(t, from, n, "owner")
	his.sendRequest(t, wire.CmdUpload, &wire.Upload{Size: 10})
	var upload wire.Uploaded
	his.readResponse(t, &upload)
	ten := []byte("ten bytes!")
	sum := sha256.Sum256(ten)
	if _, err := his.Write(append(frame(wire.DATA, his.next, ten), endFrame(his.next, sum[:])...)); err != nil {
		t.Fatal(err)
	}
	his.readResponse(t, &wire.Progress{})
	his.readResponse(t, &upload)
	his.sendRequest(t, wire.CmdChanges, &wire.ChangesSince{})
	var changes wire.Changes
	his.readResponse(t, &changes)

	thief := dialLoggedInAs(t, from, n, "thief")
	const nobodys = "0000000000000000"
	for what, ask := range map[string]func(id string) (command string, q any, theirs string){
		"look at a job": func(id string) (string, any, string) { return wire.CmdJob, &wire.ByID{ID: id}, job.ID },
		"its beginning": func(id string) (string, any, string) { return wire.CmdJob, &wire.ByID{ID: id[:12]}, job.ID },
		"hold a job": func(id string) (string, any, string) {
			return wire.CmdDirect, &wire.Direct{ID: id, To: fax.Held}, job.ID
		},
		"cancel a job": func(id string) (string, any, string) {
			return wire.CmdDirect, &wire.Direct{ID: id, To: fax.Cancelled}, job.ID
		},
		"fetch the pages": func(id string) (string, any, string) { return wire.CmdFetch, &wire.ByID{ID: id}, job.ID },
		"send an upload": func(id string) (string, any, string) {
			return wire.CmdSubmit, &wire.Submit{Order: fax.Order{ID: "stolen", Upload: id, Number: "1"}}, upload.ID
		},
		"group of a book": func(id string) (string, any, string) { return wire.CmdBookGroup, &wire.OfBook{ID: id}, "private" },
		"drop a token": func(id string) (string, any, string) {
			return wire.CmdDropAPIToken, &wire.DropAPIToken{Name: id}, "private"
		},
		"drop their token": func(id string) (string, any, string) {
			return wire.CmdDropAPIToken, &wire.DropAPIToken{Account: id, Name: "private"}, "owner"
		},
		"end a session": func(id string) (string, any, string) {
			return wire.CmdEndSessions, &wire.EndSessions{Who: id}, owner.Session().ID
		},
		"tokens of others": func(id string) (string, any, string) { return wire.CmdAPITokens, &wire.APITokens{Account: id}, "owner" },
	} {
		answer := func(id string) string {
			command, q, _ := ask(id)
			thief.sendRequest(t, command, q)
			f := thief.readFrame(t)
			if f.Type != wire.ERR {
				t.Errorf("%s of %s is answered with %s", what, id, f.Type)
				return ""
			}
			return strings.NewReplacer(id, "ID", id[:min(len(id), 12)], "ID").Replace(failureIn(t, f).Error())
		}
		_, _, theirs := ask(nobodys)
		if a, b := answer(theirs), answer(nobodys); a != b {
			t.Errorf("%s: %q tells the thief that it is there, %q that nothing is", what, a, b)
		}
	}
	thief.sendRequest(t, wire.CmdEntries, &wire.Entries{Only: []string{"private"}})
	var entries wire.EntryList
	if thief.readResponse(t, &entries); len(entries.Entries) != 0 {
		t.Errorf("the thief reads %+v", entries)
	}
	thief.sendRequest(t, wire.CmdChanges, &wire.ChangesSince{Token: changes.Token})
	var theirs wire.Changes
	thief.readResponse(t, &theirs)
	for _, b := range theirs.Books {
		if strings.Contains(fmt.Sprint(b), "private") {
			t.Errorf("with the owner's token the thief hears of %+v", b)
		}
	}
	// Acknowledging the owner's events from another account must not remove them.
	events, err := owner.EventsAfter(ctx, 0, 10)
	if err != nil || len(events) == 0 {
		t.Fatalf("events of the owner: %v, %v", events, err)
	}
	for _, e := range events {
		thief.sendRequest(t, wire.CmdAck, &wire.Seqs{Seqs: []uint64{e.Seq}})
		thief.readResponse(t, &wire.Done{})
	}
	thief.sendRequest(t, wire.CmdEvents, &wire.EventsAfter{})
	var stolen wire.Events
	if thief.readResponse(t, &stolen); len(stolen.Events) != 0 {
		t.Errorf("the thief hears of %+v", stolen)
	}
	if got, err := owner.Job(ctx, job.ID); err != nil || got.State != fax.Queued {
		t.Errorf("the owner's job is %+v, %v", got, err)
	}
	if tokens, err := owner.APITokens(ctx, ""); err != nil || len(tokens) != 1 {
		t.Errorf("the owner's tokens are %+v, %v", tokens, err)
	}
}

// dialLoggedInAs returns a raw connection logged in as account.
func dialLoggedInAs(t *testing.T, from string, n *node, account string) *rawConn {
	t.Helper()
	s := dialClient(t, from, n.clientAddr)
	if _, err := s.login(t, wire.Login{Account: account, Password: "a good password"}); err != nil {
		t.Fatal(err)
	}
	return s
}

// endFrame returns the final frame of an upload.
func endFrame(stream uint32, sum []byte) []byte {
	b := frame(wire.DATA, stream, sum)
	b[5] = wire.End
	return b
}

// readResponse reads the expected response into m.
func (s *rawConn) readResponse(t *testing.T, m wire.Message) {
	t.Helper()
	f := s.readFrame(t)
	if f.Type == wire.ERR {
		t.Fatal(failureIn(t, f))
	}
	if err := wire.CheckThenDecode(f.Payload, m); err != nil {
		t.Fatal(err)
	}
}

// checkInvalidTokens checks that tokens of ended sessions, deleted or recreated accounts
// and other clusters are rejected.
func checkInvalidTokens(t *testing.T, n *node, admin *clientlib.Client) {
	ctx, cancel := requestContext(t)
	defer cancel()
	from := ground.Address(t, "strangers")
	const password = "a good password"
	open := func(account string) fax.Session {
		t.Helper()
		s, err := tryLogin(t, n, from, wire.Login{Account: account, Password: password})
		if err != nil {
			t.Fatal(err)
		}
		return s
	}
	void := func(what, token string) {
		t.Helper()
		_, err := tryLogin(t, n, from, wire.Login{Token: token})
		expectError(t, what, err, fax.BadLogin)
	}
	if err := admin.AddAccount(ctx, "leaver", password, fax.Administrator); err != nil {
		t.Fatal(err)
	}
	left := open("leaver")
	script, err := n.login(t, "leaver", password).NewAPIToken(ctx, "script", fax.ScopeAdmin, 0)
	if err != nil {
		t.Fatal(err)
	}
	if err := admin.DropAccount(ctx, "leaver"); err != nil {
		t.Fatal(err)
	}
	void("of an account that is gone", left.Token)
	void("an API token of it", script)
	if err := admin.AddAccount(ctx, "leaver", password, fax.Individual); err != nil {
		t.Fatal(err)
	}
	void("of one that has the name now", left.Token)
	void("an API token of one that has the name now", script)

	out := n.login(t, "leaver", password)
	ended := out.Session().Token
	if err := out.Logout(ctx); err != nil {
		t.Fatal(err)
	}
	void("of a session that has logged out", ended)
	dismissed := open("leaver")
	if _, err := admin.EndSessions(ctx, dismissed.ID, ""); err != nil {
		t.Fatal(err)
	}
	void("of a session that an administrator has ended", dismissed.Token)

	elsewhere := newLab(t)
	foreign := elsewhere.initCluster(t, "north")
	other, err := tryLogin(t, foreign, from, wire.Login{Account: "admin", Password: adminPassword})
	if err != nil {
		t.Fatal(err)
	}
	void("of another cluster's administrator", other.Token)
	foreign.proc.stop(t)
}

// checkForgedCallbacks floods a client's notification port and sends it forged events. The
// client must still receive the node's events, and no others.
func checkForgedCallbacks(t *testing.T, n *node, admin *clientlib.Client) {
	l := n.lab
	l.mustRun(t, "faxmesh", "login", "admin@"+n.clientAddr, "--password-file", l.path("admin.pw"))
	watch := startWith(t, l.dir, []string{"FAXMESH_HOME=" + l.path("home")}, "faxmesh", "watch", "--count", "1", "--timeout", "2m", "--json")
	port := regexp.MustCompile(`notifications to TCP port (\d+),`)
	watch.output.awaitMatch(t, 0, port, readyTimeout)
	at := l.ip + ":" + port.FindStringSubmatch(watch.output.String())[1]
	from := ground.Address(t, "strangers")
	for range 40 { // exceeds the per-address limit
		_ = dialTCP(t, from, at)
	}
	other := ground.Address(t, "others")
	for _, data := range []string{"GET / HTTP/1.1\r\n\r\n", "\x16\x03\x01\xff\xff", strings.Repeat("\x00", 9000)} {
		_, _ = dialTCP(t, other, at).Write([]byte(data))
	}
	for _, secret := range []string{"", "a guess", admin.Session().Secret} { // the last belongs to another session
		hello, err := wire.Encode(&wire.Hello{Secret: secret, Node: "north"})
		if err != nil && secret != "" {
			t.Fatal(err)
		}
		s := dialTLS(t, other, at, selfSignedCert(t))
		_ = (wire.Preface{Min: wire.MinVersion, Max: wire.MaxVersion}).Write(s) // the client may have closed the connection
		_, _ = s.Write(frame(wire.HELLO, 0, hello))
		event, err := wire.Pushes([]fax.Event{{Seq: 1 << 40, Account: "admin", Kind: fax.EventFailed, Fax: "forged", Node: "north"}})
		if err != nil {
			t.Fatal(err)
		}
		_, _ = s.Write(frame(wire.PUSH, 0, event[0].Payload))
		_ = s.SetReadDeadline(time.Now().Add(closeTimeout))
		if answer, err := wire.ReadAnswer(s); err == nil {
			t.Errorf("a stranger with the secret %q is answered %+v", secret, answer)
		}
	}
	ctx, cancel := requestContext(t)
	defer cancel()
	job, err := admin.Submit(ctx, fax.Order{Number: "0999", Title: "a real one", NotBefore: fax.At(time.Now().Add(time.Hour))}, bytes.NewReader([]byte("a\n")), 2, nil)
	if err != nil {
		t.Fatal(err)
	}
	<-watch.ended // within two minutes
	output := watch.output.String()
	if status := watch.cmd.ProcessState.ExitCode(); status != 0 || !strings.Contains(output, `"`+job.ID+`"`) || !strings.Contains(output, `"callback"`) || strings.Contains(output, "forged") {
		t.Errorf("watch ended with status %d and has heard:\n%s", status, output)
	}
}

// checkControlCharacters checks that control characters in user-supplied text reach neither
// the terminal nor the log.
func checkControlCharacters(t *testing.T, n *node, admin *clientlib.Client) {
	const controls = "\x1b[2J\x1b]0;gone\x07\u009b31m\x7f\r\b\u202etxt.exe\u2066\u200b\ufeff"
	l := n.lab
	ctx, cancel := requestContext(t)
	defer cancel()
	s := dialClient(t, ground.Address(t, "strangers"), n.clientAddr)
	session, err := s.login(t, wire.Login{Account: "thief", Password: "a good password", Client: controls})
	if err != nil {
		t.Fatal(err)
	}
	thief := n.login(t, "thief", "a good password")
	job, err := thief.Submit(ctx, fax.Order{Number: "0998", Title: controls, NotBefore: fax.At(time.Now().Add(time.Hour))}, bytes.NewReader([]byte("a\n")), 2, nil)
	if err != nil {
		t.Fatal(err)
	}
	l.mustRun(t, "faxmesh", "login", "admin@"+n.clientAddr, "--password-file", l.path("admin.pw"))
	for _, args := range [][]string{
		{"status", "--all"}, {"status", "--all", "--json"}, {"status", job.ID}, {"status", job.ID, "--json"},
		{"admin", "sessions"}, {"admin", "sessions", "--json"}, {"admin", "activity"}, {"admin", "activity", "--json"},
		{"admin", "logout", session.ID, "--reason", controls}, {"hold", job.ID}, {"cancel", controls},
	} {
		output, _ := l.runCommand(t, nil, "faxmesh", args...)
		expectPrintable(t, fmt.Sprintf("faxmesh %q", args), output)
		if strings.HasSuffix(strings.Join(args, " "), "--json") && args[0] == "status" && !strings.Contains(output, `\u202etxt.exe`) {
			t.Errorf("faxmesh %q does not show the title: %s", args, output)
		}
	}
	expectPrintable(t, "the log of "+n.name, n.proc.output.String())
}

// expectPrintable fails the test unless the output consists of lines of printable
// characters.
func expectPrintable(t *testing.T, what, output string) {
	t.Helper()
	if output == "" {
		t.Errorf("%s says nothing", what)
	}
	for i, r := range output {
		if r != '\n' && !unicode.IsPrint(r) {
			t.Errorf("%s says %U in %q", what, r, output[max(0, i-40):min(len(output), i+40)])
			return
		}
	}
}
