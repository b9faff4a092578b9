package clientconn

import (
	"context"
	"time"

	"github.com/faxmesh/faxmesh/cluster/pause"
)

const (
	shedPoll  = time.Second
	shedPolls = 3 // in a row, so that a short stall of the disk moves nobody
	// shedDelay holds back new connections. A client dials its other servers after half a second and
	// takes the first that responds, so only one without an alternative stays.
	shedDelay = 3 * time.Second
)

// shed disconnects all clients once each time that Config.Sheds becomes true, until Close. They try the
// other nodes before this one.
func (s *Server) shed(dismiss context.CancelFunc) {
	for polls := 0; pause.For(s.ctx, shedPoll) == nil; {
		polls++
		if !s.sheds() {
			polls = 0
		}
		if polls == shedPolls {
			s.log.Warn("moving the clients to other nodes, because the disk is full or not responding")
			dismiss()
			dismiss = s.renewWelcome()
		}
	}
}

// renewWelcome replaces s.welcome, and returns the function that ends it.
func (s *Server) renewWelcome() context.CancelFunc {
	welcome, dismiss := context.WithCancel(s.ctx)
	s.welcome.Store(&welcome)
	return dismiss
}
