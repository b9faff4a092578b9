package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/mail"
	"slices"
	"sync"
	"time"

	"github.com/emersion/go-smtp"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/pause"
	"github.com/faxmesh/faxmesh/test/internal/netlab"
)

const (
	bootTime     = 12 * time.Second // longer than a server without a leader takes to become an island
	requestPause = 250 * time.Millisecond

	failingBranches = 10
	mostMails       = 2
	firstMailWithin = 2 * time.Minute
	mailSilence     = 70 * time.Second // ends the count; a server sends an address one alarm mail a minute
)

// powerOff ends servers as a power cut does: their hosts neither close nor refuse connections.
func (c *chain) powerOff(servers ...*server) {
	for _, s := range servers {
		c.silence(s, true)
	}
	for _, s := range servers {
		s.proc.kill()
	}
}

func (c *chain) powerOn(ctx context.Context, s *server) error {
	c.silence(s, false)
	return c.start(ctx, s)
}

func (c *chain) silence(s *server, silent bool) {
	for _, other := range c.servers {
		c.wire.Set(s.Addr, other.Addr, func(l *netlab.Condition) { l.Cut = silent })
	}
}

// reboots reboots two main servers in turn while the third is off. The second stops as soon as the first
// is ready. Meanwhile the other one and a branch get requests that need a quorum.
func (c *chain) reboots(ctx context.Context) (err error) {
	office, centre, away := c.servers[0], c.servers[1], c.servers[2]
	c.powerOff(away)
	if err := c.kill(ctx, away); err != nil {
		return err
	}
	if err := poll(ctx, func() error { return c.api.submit(ctx, centre) }); err != nil { // it may have been the leader
		return err
	}
	var load requests
	for _, turn := range [][2]*server{{office, centre}, {centre, office}} {
		end := load.start(ctx, c, turn[1], c.branch())
		err := c.reboot(ctx, turn[0])
		end()
		if err != nil {
			return err
		}
	}
	c.report(rowReboots,
		atMost("requests refused during two reboots", float64(load.refused), 0),
		info("requests during two reboots", float64(len(load.times))),
		info("slowest of them, ms", ms(slices.Max(load.times))))
	office.admin.Close() // it has moved to another server
	if office.admin, err = c.cluster.login(ctx, 0); err != nil {
		return err
	}
	if err := c.powerOn(ctx, away); err != nil {
		return err
	}
	c.joined = time.Now()
	return c.awaitWhole(ctx)
}

func (c *chain) reboot(ctx context.Context, s *server) error {
	begun := time.Now()
	if err := s.proc.stop(ctx); err != nil {
		return err
	}
	c.logf("%s stopped in %.0f ms", s.name, ms(time.Since(begun)))
	c.powerOff(s)
	if err := pause.For(ctx, bootTime); err != nil {
		return err
	}
	return c.powerOn(ctx, s)
}

// requests counts submissions. One without a response counts as refused.
type requests struct {
	mu      sync.Mutex
	times   []time.Duration
	refused int
}

// start submits faxes at each server until end is called.
func (r *requests) start(ctx context.Context, c *chain, servers ...*server) (end func()) {
	running, stop := context.WithCancel(ctx)
	var clients sync.WaitGroup
	for _, s := range servers {
		clients.Go(func() {
			for ; running.Err() == nil; time.Sleep(requestPause) {
				begun := time.Now()
				err := c.api.submit(ctx, s)
				r.mu.Lock()
				r.times = append(r.times, time.Since(begun))
				if err != nil {
					r.refused++
					c.logf("%v", err)
				}
				r.mu.Unlock()
			}
		})
	}
	return func() {
		stop()
		clients.Wait()
	}
}

// outages counts an administrator's mails after a power cut at ten branches, and after a further one at
// all main sites. A small chain loses half of its branches.
func (c *chain) outages(ctx context.Context) error {
	box, err := c.mailAlarms(ctx)
	if err != nil {
		return err
	}
	branches := c.allBranches()[:min(failingBranches, len(c.allBranches())/2)]
	for _, outage := range []struct {
		name    string
		servers []*server
	}{
		{fmt.Sprintf("mails when %d branches fail", len(branches)), branches},
		{"mails when all main sites fail", c.mains()},
	} {
		c.powerOff(outage.servers...)
		if mails := c.countMails(ctx, box); mails > 0 {
			c.report(rowMails, atMost(outage.name, float64(mails), mostMails))
		} else {
			c.report(rowMails, unmeasured(outage.name, mostMails, errors.New("no mail came")))
		}
	}
	return ctx.Err()
}

// countMails counts until no more mails come, but waits no further once there are too many.
func (c *chain) countMails(ctx context.Context, box mailbox) (mails int) {
	for end := time.After(firstMailWithin); ; {
		select {
		case subject := <-box:
			mails++
			c.logf("mail: %s", subject)
			if mails <= mostMails+1 {
				end = time.After(mailSilence)
			}
		case <-end:
			return mails
		case <-ctx.Done():
			return mails
		}
	}
}

// mailAlarms starts a mail server, and has the administrator's alarms sent there.
func (c *chain) mailAlarms(ctx context.Context) (mailbox, error) {
	listener, err := net.Listen("tcp4", netlab.HostAddr(netlab.OutsideHost).String()+":25")
	if err != nil {
		return nil, err
	}
	box := make(mailbox, 1000)
	go smtp.NewServer(smtp.BackendFunc(func(*smtp.Conn) (smtp.Session, error) { return box, nil })).Serve(listener)
	err = errors.Join(
		c.change(ctx,
			fax.SettingEdit{Name: "MAIL.SERVER", Value: listener.Addr().String()},
			fax.SettingEdit{Name: "MAIL.SECURITY", Value: "none"},
			fax.SettingEdit{Name: "MAIL.FROM", Value: "fax@clinic.example"}),
		c.office().admin.PutMailAccount(ctx, fax.MailAccount{Account: "admin", Address: "it@clinic.example", Notify: []string{"alarms"}}))
	if err != nil {
		return nil, err
	}
	return box, pause.For(ctx, 5*time.Second) // for every server to apply the settings
}

// mailbox is an SMTP session that passes on the subject of each mail.
type mailbox chan string

func (mailbox) Mail(string, *smtp.MailOptions) error { return nil }
func (mailbox) Rcpt(string, *smtp.RcptOptions) error { return nil }
func (mailbox) Reset()                               {}
func (mailbox) Logout() error                        { return nil }

func (m mailbox) Data(r io.Reader) error {
	message, err := mail.ReadMessage(r)
	if err == nil {
		m <- message.Header.Get("Subject")
	}
	return err
}
