package wire

import "github.com/faxmesh/faxmesh/clientlib/fax"

// The commands about the settings that follow an account.
var (
	AskProfile    = list[Done](CmdProfile, func(a *Profile) *[]fax.Setting { return &a.Settings }, bookReaders)
	AskSetProfile = safe[Profile, Done](CmdSetProfile, bookWriters)      // when they are on the node's disk
	AskChanges    = safe[ChangesSince, Changes](CmdChanges, bookWriters) // in profile and address books since a token
)

// Limits of the question for changes. A token that is longer, as with very many
// nodes, is not given: the answer is then always that everything is to be read.
const (
	MaxChangeToken = 24 << 10 // octets
	MaxChanges     = 500      // ids in one answer
)

// Profile is settings: a page of the answer, or those to be set.
type Profile struct {
	Settings []fax.Setting `msgpack:"i"`
}

// Check implements Message.
func (p *Profile) Check() error {
	var f fields
	f.count("the settings", len(p.Settings), MaxEdits)
	for i := range p.Settings {
		f.must(p.Settings[i].Check())
	}
	return f.err
}

// ChangesSince asks for what has changed since the token of an earlier answer
// was given, by whatever node; without one, for a token.
type ChangesSince struct {
	Token []byte `msgpack:"t,omitempty"`
}

// Check implements Message.
func (c *ChangesSince) Check() error {
	var f fields
	f.count("the bytes of the token", len(c.Token), MaxChangeToken)
	return f.err
}

// Changes is the answer.
type Changes struct {
	Token   []byte           `msgpack:"t"`
	All     bool             `msgpack:"a,omitempty"`
	Profile bool             `msgpack:"p,omitempty"`
	Books   []fax.BookChange `msgpack:"b,omitempty"`
}

// Check implements Message.
func (c *Changes) Check() error {
	var f fields
	f.count("the bytes of the token", len(c.Token), MaxChangeToken)
	n := 0
	for _, b := range c.Books {
		f.text("the address book's name", b.Book, fax.MaxName)
		for _, ids := range [][]string{b.Entries, b.Groups} {
			n += len(ids)
			for _, id := range ids {
				f.must(fax.CheckBookID("entry", id))
			}
		}
	}
	f.count("the changes", n, MaxChanges)
	f.count("the address books", len(c.Books), fax.MaxBooks+1)
	return f.err
}

func (f *fields) changed(c *fax.Changed) {
	f.names("the address books", c.Books, fax.MaxBooks+1)
	f.counts(c.Counts)
}
