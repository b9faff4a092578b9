package demo

import (
	"fmt"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster"
)

// output counts the faxes that the offices have received from a site's lines.
type output struct{ Sent, sentBeforeCut int }

// SinceCut continues the words "Cut off".
func (o output) SinceCut() string {
	switch sent := o.Sent - o.sentBeforeCut; sent {
	case 0:
		return "but still running"
	case 1:
		return "but has sent 1 fax"
	default:
		return fmt.Sprintf("but has sent %d faxes", sent)
	}
}

func (s *env) countSent(caller string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if x := s.site(s.owner(caller)); x != nil {
		x.Sent++
	}
}

func (s *env) isCut(x *site) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return x.Cut
}

// Inspect reads a server's own status, bypassing its link, for the web client's picture of the network.
func (s *env) Inspect(server string) (status fax.NodeStatus, cutOff string) {
	x := s.site(server)
	if x == nil {
		return status, ""
	}
	status.Node.Name = server
	err := x.use(func(c *cluster.Cluster) error {
		status.Leader = c.Leads()
		status.Lines = slices.DeleteFunc(slices.Clone(c.Presence().Lines()), func(l fax.LineState) bool { return l.Node != server })
		if since, alone := c.Alone(); alone {
			status.Alone = fax.At(since)
		}
		return nil
	})
	status.Alive = err == nil
	s.mu.Lock()
	defer s.mu.Unlock()
	if x.Cut {
		cutOff = x.SinceCut()
	}
	return status, cutOff
}
