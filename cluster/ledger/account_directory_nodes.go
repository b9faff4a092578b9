package ledger

import "github.com/faxmesh/faxmesh/clientlib/fax"

// SetDirectoryNode records whether a node is configured to verify passwords in the LDAP directory.
type SetDirectoryNode struct {
	Node string     `msgpack:"d"`
	On   bool       `msgpack:"o,omitempty"`
	At   fax.Millis `msgpack:"t"`
}

// directoryNodeKey returns a node's key in the bucket inExternal. It uses an empty identity
// provider name, so it cannot collide with the key of an account.
func directoryNodeKey(node string) string { return externalKey("", node) }

func (c SetDirectoryNode) apply(d *delta) (*fax.Job, error) {
	if err := fax.CheckName("node", c.Node); err != nil {
		return nil, err
	}
	detail := "on"
	if c.On {
		d.mark(inExternal, directoryNodeKey(c.Node))
	} else {
		detail = "off"
		d.delete(inExternal, directoryNodeKey(c.Node))
	}
	d.record(fax.Activity{At: c.At, Who: who("", c.Node), Node: c.Node, What: "setting", Object: "directory sign-on", Detail: detail})
	return nil, nil
}

// DirectoryNodes returns the sorted names of the nodes that verify passwords against an LDAP
// directory.
func (l *Ledger) DirectoryNodes() (names []string, err error) {
	err = l.view(func(st state) error {
		prefix := directoryNodeKey("")
		for _, key := range newDelta(st, 0).keys(inExternal, prefix) {
			if name := key[len(prefix):]; st.has(inNodes, name) {
				names = append(names, name)
			}
		}
		return nil
	})
	return names, err
}
