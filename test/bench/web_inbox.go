package main

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

// inboxDepartment has the open faxes.
const inboxDepartment = "reception"

// addDepartment runs the node long enough to create inboxDepartment.
func (b *webBench) addDepartment(ctx context.Context) (err error) {
	if err := b.up(ctx, b.all[0]); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, b.all[0].proc.stop(ctx)) }()
	admin, err := b.login(ctx, 0)
	if err != nil {
		return err
	}
	defer admin.Close()
	return admin.AddDepartment(ctx, inboxDepartment, fax.DepartmentEdit{Members: []string{"admin"}})
}

// fill writes the faxes to the stopped node in dir. The newest b.inbox received ones are open in
// inboxDepartment, and have a document each. The others are done, and share those documents.
func (b *webBench) fill(ctx context.Context, dir string) error {
	if err := b.addDepartment(ctx); err != nil {
		return err
	}
	page, err := densePage()
	if err != nil {
		return err
	}
	documents, err := storeDocuments(ctx, dir, b.ip, page, b.inbox)
	if err != nil {
		return err
	}
	return fillLedger(ctx, dir, b.ip, b.faxes, func(i int) []ledger.Command {
		doc := documents[receivedBefore(i)%b.inbox]
		doc.Pages = 1
		commands := recordWith(i, doc)
		last := &commands[len(commands)-1]
		switch c := (*last).(type) {
		case ledger.Finish:
			c.Confirmed = doc.Pages
			*last = c
		case ledger.Receive:
			if i < b.firstOpen() {
				done := ledger.MoveFaxes{Faxes: []string{c.Fax.ID}, Action: fax.ActionDone, Account: "admin", By: "admin", At: c.Fax.At}
				return append(commands, done)
			}
			c.Fax.Assigned, c.Fax.Departments = nil, []string{inboxDepartment}
			*last = c
		}
		return commands
	})
}

// receivedBefore returns the number of received faxes among the first n records.
func receivedBefore(n int) int { return n - (n+jobEvery-1)/jobEvery }

// firstOpen returns the record number of the oldest fax in the inbox.
func (b *webBench) firstOpen() int { return received(receivedBefore(b.faxes) - b.inbox) }

var inboxCount = regexp.MustCompile(`Inbox<span class="count">(\d+)<`)

// inboxPages checks the count of the inbox, and measures its first page in both orders.
func (b *webBench) inboxPages(context.Context) (bars []bar, err error) {
	c, err := b.signIn("admin")
	if err != nil {
		return nil, err
	}
	page, _, err := b.get(c, "/todo")
	if err != nil {
		return nil, err
	}
	count := inboxCount.FindStringSubmatch(string(page))
	if count == nil || count[1] != strconv.Itoa(b.inbox) {
		return nil, fmt.Errorf("the menu has %q for an inbox of %d faxes", count, b.inbox)
	}
	for _, order := range []struct {
		name, path string
		first      int
	}{
		{"newest", "/todo", received(receivedBefore(b.faxes) - 1)},
		{"oldest", "/todo?oldest=1", b.firstOpen()},
	} {
		took, err := b.timed(c, recordID(order.first), func(int) string { return order.path })
		if err != nil {
			return nil, err
		}
		b.inboxMedian = took.median
		name := fmt.Sprintf("ms for an inbox of %d faxes, %s first", b.inbox, order.name)
		bars = append(bars, info(name+", median", took.median), atMost(name+", p99", took.p99, maxPage))
	}
	return bars, nil
}

// waitingPages has a clerk take all faxes of the inbox, and measures the Waiting list of a colleague.
func (b *webBench) waitingPages(ctx context.Context) ([]bar, error) {
	holder, err := b.loginAs(ctx, 0, clerk(0))
	if err != nil {
		return nil, err
	}
	defer holder.Close()
	var ids []string
	for i := range b.inbox {
		ids = append(ids, recordID(received(receivedBefore(b.faxes)-b.inbox+i)))
	}
	for batch := range slices.Chunk(ids, fax.MaxTriage) {
		results, err := holder.Triage(ctx, fax.ActionTake, batch)
		if err != nil {
			return nil, err
		}
		if i := slices.IndexFunc(results, func(r fax.Triaged) bool { return !r.Changed }); i >= 0 {
			return nil, fmt.Errorf("fax %s was not taken: %s", results[i].ID, results[i].Refused)
		}
	}
	c, err := b.signIn("admin")
	if err != nil {
		return nil, err
	}
	took, err := b.timed(c, ids[0], func(int) string { return "/waiting?oldest=1" })
	name := fmt.Sprintf("ms for Waiting with %d faxes", b.inbox)
	return []bar{
		info(name+", median", took.median),
		atMost("that relative to the inbox", took.median/b.inboxMedian, maxWebSlowdown),
		atMost(name+", p99", took.p99, maxPage),
	}, err
}
