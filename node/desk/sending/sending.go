// Package sending submits outgoing faxes and lets users list, change, cancel and resend
// them.
package sending

import (
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/desk/access"
	"github.com/faxmesh/faxmesh/node/desk/books"
	"github.com/faxmesh/faxmesh/node/desk/pages"
	"github.com/faxmesh/faxmesh/node/desk/uploads"
)

// Config holds the dependencies of Sending.
type Config struct {
	Uploads *uploads.Table
	Pages   *pages.Maker
	Books   *books.All
	Abandon Abandon      // may be nil
	Headed  pages.Headed // may be nil

	// LeaderAhead returns how far the clock of the leader is ahead of this node's. It may be nil.
	LeaderAhead func() time.Duration
	// InDoubt reports whether a submission with this id may have reached the leader. It may be nil.
	InDoubt func(id string) bool
	// CheckDisk returns an error while a write to this node's disk would hang. It may be nil.
	CheckDisk func() error
}

// Sending provides the operations on outgoing faxes for one caller.
type Sending struct {
	access.Person
	cfg *Config
}

// For returns the operations that submit and control outgoing faxes, authorized as user p.
func (c *Config) For(p access.Person) Sending { return Sending{p, c} }

// submitter returns the caller's account, if it may send and this node's disk responds.
func (s Sending) submitter() (fax.Account, error) {
	if s.cfg.CheckDisk != nil {
		if err := s.cfg.CheckDisk(); err != nil {
			return fax.Account{}, err
		}
	}
	return s.Who(fax.MaySend)
}
