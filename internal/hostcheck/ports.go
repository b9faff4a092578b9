package hostcheck

import (
	"errors"
	"fmt"
	"net"

	"github.com/faxmesh/faxmesh/clientlib/fault"
)

// PortError explains a failure to listen. address and port name the settings to change.
func PortError(err error, address, port string) error {
	if dns, ok := errors.AsType[*net.DNSError](err); ok {
		return fmt.Errorf("cannot resolve the name %s: check DNS, or change %s", dns.Name, address)
	}
	op, ok := errors.AsType[*net.OpError](err)
	switch {
	case !ok || op.Addr == nil:
	case fault.PortTaken(err):
		return fmt.Errorf("%s port %s is in use by another program: stop it, or change %s", op.Net, op.Addr, port)
	case fault.ForeignAddress(err):
		return fmt.Errorf("%s is not an address of this machine: change %s", op.Addr, address)
	case fault.PortForbidden(err):
		return fmt.Errorf("no permission to listen on %s port %s: change %s, or start the node as a service", op.Net, op.Addr, port)
	}
	return err
}

// ListenError is PortError for the keys ADDRESS and PORT of a section.
func ListenError(err error, section string) error {
	return PortError(err, "["+section+"] ADDRESS", "["+section+"] PORT")
}
