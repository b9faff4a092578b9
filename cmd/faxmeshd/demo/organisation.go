package demo

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"slices"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster"
	"github.com/faxmesh/faxmesh/cluster/backup"
	"github.com/faxmesh/faxmesh/cluster/pause"
)

const (
	department = "Medical records"
	scheduler  = "scheduler" // the account of a program that sends reminders at each site

	reminderInterval = 2 * time.Minute // of line time, between the reminders of all sites
	maxReminders     = 600             // limits the data of a forgotten demo
)

// prepare creates the accounts, the dial plan, the department, its destination and the address book as the administrator.
func (s *env) prepare(ctx context.Context, adminClerk *clerk) error {
	client := adminClerk.client
	people := map[string]string{
		"reception": "Priya Nair",
		"records":   "Tom Becker",
		"doctor":    "Dr Helen Okafor",
		scheduler:   "Appointment reminders",
	}
	clerks := []string{"records"}
	if !s.opt.scripted() {
		people["evening"], clerks = "Sofia Marin", append(clerks, "evening")
	}
	for name, person := range people {
		err := client.AddAccount(ctx, name, passwordOf(name), fax.Individual)
		if err == nil {
			err = client.SetFullName(ctx, name, person)
		}
		if err != nil && fax.KindOf(err) != fax.Exists {
			return err
		}
	}
	for _, rule := range s.dialPlan() {
		if err := client.PutPlanRule(ctx, rule); err != nil {
			return err
		}
	}
	err := client.AddDepartment(ctx, department, fax.DepartmentEdit{Members: clerks, Numbers: []string{faxNumber}})
	if fax.KindOf(err) == fax.Exists {
		err = client.EditDepartment(ctx, department, fax.DepartmentEdit{Members: clerks})
	}
	if err != nil {
		return err
	}
	_, err = client.PutFilingDestination(ctx, fax.FilingDestinationChange{FilingDestination: s.records.destination(), Replace: true})
	if err == nil {
		err = client.PutFilingLookup(ctx, fax.FilingLookupChange{FilingLookup: s.records.lookup()})
	}
	if err != nil {
		return err
	}
	if err := shareAddressBook(ctx, client, append(slices.Sorted(maps.Keys(people)), admin)); err != nil {
		return err
	}
	s.timeline.print("north", "rules", "admin creates the accounts; numbers starting with 04 are dialled from south, "+
		"and those with 05 over its SIP trunk; faxes to 0401 go to the department of records", nil)
	return nil
}

func (s *env) dialPlan() []fax.PlanRule {
	south := []string{s.sites[1].name + "/LINE1", s.sites[1].name + "/LINE2"}
	if !s.opt.scripted() { // these faxes cross the network if they can
		return []fax.PlanRule{{Name: s.sites[2].name, Numbers: "04*", Lines: south}, {Name: "long distance", Numbers: "011*", Lines: south}}
	}
	only := func(name, numbers string, lines ...string) fax.PlanRule {
		return fax.PlanRule{Name: name, Numbers: numbers, Lines: lines, Down: fax.Stay, Closed: fax.Stay, Busy: fax.Stay}
	}
	return []fax.PlanRule{
		only("west", "04*", south...),
		only("sip", "05*", "south/"+sipLine),
		only("others", "*", "north/LINE1", "north/LINE2", "south/LINE1", "south/LINE2", "west/LINE1", "west/LINE2"),
	}
}

// openForVisitor sets up the organisation, prints its address, and starts its daily faxes.
func (s *env) openForVisitor(ctx context.Context) error {
	adminClerk, err := logIn(ctx, s, admin, passwordOf(admin), s.sites[0].name)
	if err != nil {
		return err
	}
	err = adminClerk.client.SetProfile(ctx, fax.Setting{Key: "send.cover", Value: "on"}) // a visitor then needs no document
	err = errors.Join(err, s.prepare(ctx, adminClerk), adminClerk.client.Logout(ctx), adminClerk.close())
	if err != nil {
		return err
	}
	if err := s.backUp(ctx); err != nil { // for example, the disk is nearly full
		s.opt.Log.Warn("the demo has made no backup", "err", err)
	}
	if err := await(ctx, "three servers vote", s.survivesAnyLoss); err != nil {
		return err
	}
	s.printInstructions()
	close(s.prepared)
	if s.withPapers {
		s.work.Go(s.startShift)
	}
	for i, site := range s.sites {
		s.work.Go(func() { s.sendReminders(site, i) })
	}
	return nil
}

// backUp replaces the backup in the head office's data directory. The passphrase is the administrator's password.
func (s *env) backUp(ctx context.Context) error {
	return s.sites[0].use(func(c *cluster.Cluster) error {
		series := c.BackupSeries(s.sites[0].dir)
		saved, err := series.Add(ctx, time.Now(), passwordOf(admin), nil)
		if err != nil {
			return err
		}
		return series.RotateGenerations(backup.Generations{Last: 1}, saved.Path)
	})
}

// sendReminders submits a site's share of the reminders, starting with the one numbered first.
func (s *env) sendReminders(x *site, first int) {
	if !s.waitFor(s.papersSent) {
		return
	}
	interval := s.realTime(reminderInterval)
	for n, turn := first, 0; n < maxReminders && pause.For(s.ctx, time.Duration(min(turn, 1))*interval) == nil; turn++ {
		if turn%len(s.sites) != first && !s.isCut(x) { // the visitor is watching a cut-off site, so it takes every turn
			continue
		}
		to := offices[(n/len(s.sites)+2*first)%len(offices)]
		if _, err := s.remind(s.ctx, x, to, n+1); err != nil { // for example, the server is switched off
			s.opt.Log.Info("a reminder of the demo was not accepted", "server", x.name, "err", err)
		}
		n += len(s.sites)
	}
}

// remind submits a numbered reminder through a client that reaches only the server of its own site.
func (s *env) remind(ctx context.Context, x *site, to office, number int) (fax.Job, error) {
	dial := func(ctx context.Context, addr string) (net.Conn, error) {
		if addr != x.clientAddr {
			return nil, errors.New("the server is at another site")
		}
		return new(net.Dialer).DialContext(ctx, "tcp", addr)
	}
	client, err := clientlib.Dial(ctx, []string{x.clientAddr}, clientlib.Options{OnFirstUse: s.trust, Program: "faxmesh demo", Dial: dial})
	if err != nil {
		return fax.Job{}, err
	}
	defer client.Close()
	if _, err := client.Login(ctx, scheduler, passwordOf(scheduler)); err != nil {
		return fax.Job{}, err
	}
	title := fmt.Sprintf("Reminder %d (%s)", number, x.title)
	text := fmt.Sprintf("%s\n%s\n\nTo %s: please confirm next week's appointments.\n", title, time.Now().Format(time.DateTime), to.name)
	job, err := client.Submit(ctx, fax.Order{Number: to.number, Title: title}, strings.NewReader(text), int64(len(text)), nil)
	return job, errors.Join(err, client.Logout(ctx))
}
