package wire

import (
	"cmp"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// AskSetFullName sets the full name of an account's person.
var AskSetFullName = safe[SetFullName, Done]("set-full-name", administrators)

// SetFullName holds an account's name and the new full name of its person, which may be empty.
type SetFullName struct {
	Name     string `msgpack:"n"`
	FullName string `msgpack:"f"`
}

// Check implements Message.
func (m *SetFullName) Check() error {
	return cmp.Or(fax.CheckName("account", m.Name), fax.CheckFullName(m.FullName))
}
