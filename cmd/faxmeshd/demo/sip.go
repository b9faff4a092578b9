package demo

import (
	"bytes"
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/pause"
	"github.com/faxmesh/faxmesh/node"
	"github.com/faxmesh/faxmesh/node/linekind"
	"github.com/faxmesh/faxmesh/node/linekind/sipline"
)

// In the scripted demo, south and west each have a SIP trunk whose server is the other node.
const (
	sipLine   = "LINE3"
	sipNumber = "0501" // of west's trunk
	sipText   = "This fax travelled over SIP.\n"
	// sipTimeout is in real time, because SIP calls cannot be sped up.
	sipTimeout = 90 * time.Second
)

// openTrunk returns the SIP line of a node, if it has one.
func (s *env) openTrunk(name string) ([]node.Line, error) {
	peer, ok := map[string]string{"south": "west", "west": "south"}[name]
	if !ok || !s.opt.scripted() {
		return nil, nil
	}
	t, err := sipline.Open(linekind.TrunkOpening{Log: s.opt.Log},
		"SIPADDRESS=127.0.0.1", "SIPPORT="+port(s.site(name).sipAddr), "SERVER="+s.site(peer).sipAddr, "PING=0")
	if err != nil {
		return nil, fmt.Errorf("cannot open the SIP trunk of node %s: %w", name, err)
	}
	l := node.Line{Name: sipLine, Kind: "sip", Trunk: t}
	if name == "west" {
		l.Number, l.Duty.Sends = sipNumber, func(time.Time) bool { return false }
	}
	return []node.Line{l}, nil
}

// submitOverSIP submits a one-line fax from node "south" to node "west" as the administrator c.
// Its events are not printed, so that they do not mix with those of the other demo users.
func (s *env) submitOverSIP(ctx context.Context, c *clerk) (fax.Job, error) {
	job, err := c.client.Submit(ctx, fax.Order{Number: sipNumber, Title: "note.txt"}, strings.NewReader(sipText), int64(len(sipText)), nil)
	if err != nil {
		return job, fmt.Errorf("submit the SIP fax: %w", err)
	}
	s.timeline.print(
		"south",
		"sip-submitted",
		fmt.Sprintf("admin submits a note for %s; south calls west over SIP on port %s, in real time",
			sipNumber, port(s.site("west").sipAddr)),
		fields{"job": job.ID},
	)
	return job, nil
}

// checkSIP waits for the fax of submitOverSIP, and checks that it arrived intact by T.38.
func (s *env) checkSIP(ctx context.Context, c *clerk, job fax.Job) (err error) {
	var received fax.ReceivedFax
	for job.State != fax.Done || received.ID == "" {
		if job.State == fax.Undone || job.Tries > 1 {
			return fmt.Errorf("the SIP fax failed: %s", job.Reason)
		}
		if err := pause.For(ctx, pollInterval); err != nil {
			return fmt.Errorf("the SIP fax is still %s: %w", job.State, err)
		}
		if job, err = c.client.Job(ctx, job.ID); err != nil {
			return err
		}
		inbox, err := c.client.Inbox(ctx, 10)
		if err != nil {
			return err
		}
		for _, f := range inbox {
			if fax.OnLine(sipLine, f.Line) && f.At >= job.Submitted {
				received = f
			}
		}
	}
	var sent, got bytes.Buffer
	for id, pages := range map[string]*bytes.Buffer{job.ID: &sent, received.ID: &got} {
		if _, err := c.client.Fetch(ctx, id, pages); err != nil {
			return fmt.Errorf("view %s: %w", id, err)
		}
	}
	same, err := samePages(got.Bytes(), sent.Bytes())
	if err != nil {
		return err
	}
	log, _ := s.site("south").node.Transcript(job.ID)
	s.timeline.Check(same == 1 && received.Node == "west", "the SIP fax arrived at %s with %d identical pages; expected west and 1", received.Node, same)
	s.timeline.Check(strings.Contains(log, "T.38"), "the SIP call did not switch to T.38")
	s.timeline.print("west", "sip-received", fmt.Sprintf("the note arrived over SIP with T.38 (%s), identical to the page sent", job.Last.Details),
		fields{"fax": received.ID, "identical_pages": same})
	return nil
}
