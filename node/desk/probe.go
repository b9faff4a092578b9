package desk

import (
	"context"
	"net/netip"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Call describes a test connection from a node to a client's notification port.
type Call struct {
	Session     string         `json:"session"`
	Account     string         `json:"account"`
	To          netip.AddrPort `json:"to"`
	Fingerprint string         `json:"fingerprint"` // of the listener's certificate
}

// Prober makes a node open a test connection and returns the result. Its errors are shown
// to the client.
type Prober = func(ctx context.Context, node string, c Call) (fax.Probe, error)

// Probe makes a node connect to the notification port of the client at remote, as it would
// to deliver an event. The client chooses the port, never the address.
func (v *Visit) Probe(ctx context.Context, remote netip.AddrPort, node string, to fax.Callback) (fax.Probe, error) {
	a, err := v.Account()
	if err != nil {
		return fax.Probe{}, err
	}
	d := v.desk
	if _, err := d.office.Ledger.Node(node); err != nil {
		return fax.Probe{}, err
	}
	if d.cfg.Probe == nil {
		return fax.Probe{}, fax.Errorf(fax.Unsupported, "node %s does not support testing a client's notification port", d.office.Node)
	}
	rules, err := d.clientRules(v.Session())
	if err == nil {
		err = rules.CheckPort(to.Port)
	}
	if err != nil {
		return fax.Probe{}, err
	}
	c := Call{Session: v.Session().ID, Account: a.Name, Fingerprint: to.Fingerprint,
		To: netip.AddrPortFrom(remote.Addr().Unmap(), to.Port)}
	p, err := d.cfg.Probe(ctx, node, c)
	p.Node, p.Seen, p.Dialled = node, remote.String(), c.To.String()
	return p, err
}
