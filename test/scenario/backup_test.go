//go:build linux

package scenario

import (
	"bytes"
	"encoding/json"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/modem/t4"
	"github.com/faxmesh/faxmesh/test/ground"
)

// TestBackup backs up and destroys a three-node cluster, then restores it from the backup
// alone. Every fax must be present, and the activity record must continue an earlier
// export.
func TestBackup(t *testing.T) {
	ground.Long(t, "TestBackupOfARunningNode and TestRestore of package cluster, and the script backup of cmd/faxmeshd")
	t.Parallel()
	s := newCallFixture(t)
	l, south := s.sender.lab, s.sender
	job := s.sendShortLetter(t)
	waits := s.scheduleLetter(t)
	before := s.allPages(t)
	if len(before) != 2 {
		t.Fatalf("%d faxes were sent and received, want 2", len(before))
	}
	phrase := l.file(t, "phrase", []byte("correct horse battery staple\n"))
	wrong := l.file(t, "wrong", []byte("another passphrase\n"))
	l.mustRun(t, "faxmesh", "login", "admin@"+south.clientAddr, "--password-file", "admin.pw")
	l.mustRun(t, "faxmesh", "admin", "activity", "--export", "older.jsonl")
	l.mustRun(t, "faxmesh", "logout")

	l.mustRun(t, "faxmeshd", "backup", "--data", "south", "--passphrase-file", phrase, "state.backup", "--no-documents")
	var made struct{ Documents, Lost int }
	if err := json.Unmarshal([]byte(l.mustRun(t, "faxmeshd", "backup", "--data", "south", "--passphrase-file", phrase, "--json", "whole.backup")), &made); err != nil {
		t.Fatal(err)
	}
	if made.Documents < 4 || made.Lost != 0 { // two texts and their pages; received pages may be duplicates
		t.Errorf("the backup has %d documents, %d are missing", made.Documents, made.Lost)
	}
	l.mustFail(t, nil, 1, []string{"already exists"}, "faxmeshd", "backup", "--data", "south", "--passphrase-file", phrase, "whole.backup")

	for _, n := range []*node{s.north, s.sender, s.receiver} {
		n.proc.kill()
	}
	for _, name := range []string{"north", "south", "west"} {
		if err := os.Rename(l.path(name), l.path("lost-"+name)); err != nil {
			t.Fatal(err)
		}
	}
	l.checkDamagedBackups(t, phrase, wrong)
	l.mustRun(t, "faxmeshd", "restore", "--check", "--passphrase-file", phrase, "whole.backup")
	var restored struct {
		Missing int
		Held    int            `json:"jobs_held"`
		Rules   []fax.DialRule `json:"dial_rules_removed"`
	}
	if err := json.Unmarshal([]byte(l.mustRun(t, "faxmeshd", "restore", "--data", "south", "--passphrase-file", phrase, "--json", "whole.backup")), &restored); err != nil {
		t.Fatal(err)
	}
	if restored.Held != 1 || restored.Missing != 0 || len(restored.Rules) != 0 {
		t.Errorf("the restore has left %+v", restored)
	}
	south.run(t)
	s.client = south.login(t, "admin", adminPassword)
	for id, want := range before {
		if got := s.pages(t, id); !slices.EqualFunc(got, want, samePage) {
			t.Errorf("fax %s has %d pages after the restore, which are not the %d from before", id, len(got), len(want))
		}
	}
	ctx, cancel := requestContext(t)
	defer cancel()
	if j, err := s.client.Job(ctx, job); err != nil || j.State != fax.Done {
		t.Errorf("the fax that was sent is %s after the restore, %v", j.State, err)
	}
	if j, err := s.client.Job(ctx, waits); err != nil || j.State != fax.Held || !strings.Contains(j.Reason, "it may have been sent") {
		t.Errorf("the fax that waited is %s after the restore: %q, %v", j.State, j.Reason, err)
	}
	l.mustRun(t, "faxmesh", "login", "admin@"+south.clientAddr, "--password-file", "admin.pw")
	l.mustRun(t, "faxmesh", "admin", "activity", "--export", "newer.jsonl")
	l.mustRun(t, "faxmesh", "admin", "activity", "verify", "older.jsonl", "newer.jsonl", "--fingerprint", s.client.Fingerprint())

	// An old node is no longer a member. A new node joins and receives the data.
	if err := os.Rename(l.path("lost-west"), l.path("west")); err != nil {
		t.Fatal(err)
	}
	west := start(t, l.dir, "faxmeshd", "run", "--data", "west")
	west.output.await(t, 0, `the certificate for node \"south\" does not belong to a cluster member`, readyTimeout) // they have met
	if members := l.mustRun(t, "faxmeshd", "status", "--data", "south"); strings.Contains(members, "west") {
		t.Errorf("a node of before is a member again:\n%s", members)
	}
	west.kill()
	ctx, cancel = requestContext(t)
	defer cancel()
	token, err := s.client.NewToken(ctx, 1, 1)
	if err != nil {
		t.Fatal(err)
	}
	l.file(t, "token", []byte(token+"\n"))
	east := l.join(t, south, "east", 3)
	s.client = east.login(t, "admin", adminPassword)
	for id, want := range before {
		if got := s.pages(t, id); !slices.EqualFunc(got, want, samePage) {
			t.Errorf("fax %s has %d pages at a node that has joined, want %d", id, len(got), len(want))
		}
	}
}

// sendShortLetter sends a short letter and waits until it has arrived.
func (s *callFixture) sendShortLetter(t *testing.T) (id string) {
	t.Helper()
	ctx, cancel := requestContext(t)
	defer cancel()
	text := []byte("a letter\n")
	job, err := s.client.Submit(ctx, fax.Order{Number: "0401", Title: "letter.txt"}, bytes.NewReader(text), int64(len(text)), nil)
	if err != nil {
		t.Fatal(err)
	}
	waitUntil(t, "the letter is sent", sendTimeout, func() bool {
		ctx, cancel := requestContext(t)
		defer cancel()
		j, err := s.client.Job(ctx, job.ID)
		return err == nil && j.State == fax.Done
	})
	waitUntil(t, "the letter is in the inbox", sendTimeout, func() bool { return len(s.inbox(t)) == 1 })
	return job.ID
}

// scheduleLetter submits a letter scheduled for tomorrow.
func (s *callFixture) scheduleLetter(t *testing.T) (id string) {
	t.Helper()
	ctx, cancel := requestContext(t)
	defer cancel()
	text := []byte("another letter\n")
	job, err := s.client.Submit(ctx, fax.Order{Number: "0401", Title: "later.txt", NotBefore: 1 << 43}, bytes.NewReader(text), int64(len(text)), nil)
	if err != nil {
		t.Fatal(err)
	}
	return job.ID
}

// allPages returns the pages of all sent and received faxes.
func (s *callFixture) allPages(t *testing.T) map[string][]*t4.Bitmap {
	t.Helper()
	ctx, cancel := requestContext(t)
	defer cancel()
	all := map[string][]*t4.Bitmap{}
	for _, f := range s.inbox(t) {
		all[f.ID] = s.pages(t, f.ID)
	}
	jobs, err := s.client.Jobs(ctx, fax.JobFilter{Drawer: fax.Sent})
	if err != nil {
		t.Fatal(err)
	}
	for _, j := range jobs {
		all[j.ID] = s.pages(t, j.ID)
	}
	return all
}

// checkDamagedBackups checks that damaged backups are rejected and leave no files behind.
func (l *lab) checkDamagedBackups(t *testing.T, phrase, wrong string) {
	t.Helper()
	whole, err := os.ReadFile(l.path("whole.backup"))
	if err != nil {
		t.Fatal(err)
	}
	damaged := bytes.Clone(whole)
	damaged[len(damaged)/2] ^= 1
	l.file(t, "damaged.backup", damaged)
	l.file(t, "cut.backup", whole[:len(whole)-100])
	for _, c := range []struct{ phrase, file, says string }{
		{wrong, "whole.backup", "the passphrase is wrong"},
		{phrase, "damaged.backup", "the backup is damaged"},
		{phrase, "cut.backup", "the backup is truncated"},
		{phrase, "phrase", "not a faxmesh backup"},
	} {
		l.mustFail(t, nil, 1, []string{c.says}, "faxmeshd", "restore", "--data", "nothing", "--passphrase-file", c.phrase, c.file)
		if _, err := os.Stat(l.path("nothing")); err == nil {
			t.Errorf("a restore that says %q has left something", c.says)
		}
	}
}
