// Package fault classifies operating system errors portably. On Windows no call returns the
// E... constants of package syscall, so comparing with them never matches.
package fault

import (
	"errors"
	"fmt"
	"net"
	"slices"
	"syscall"
)

// PortTaken reports whether err means that the port is already in use.
func PortTaken(err error) bool { return is(err, portTaken) }

// PortForbidden reports whether err means that permission to bind the port was denied.
func PortForbidden(err error) bool { return is(err, portForbidden) }

// ForeignAddress reports whether err means that the address to bind is not local.
func ForeignAddress(err error) bool { return is(err, foreignAddress) }

// Refused reports whether err means that the connection was refused.
func Refused(err error) bool { return is(err, refused) }

// HungUp reports whether err means a reset or aborted connection or a broken pipe.
func HungUp(err error) bool { return is(err, hungUp) }

// DiskFull reports whether err means a full disk or an exceeded quota.
func DiskFull(err error) bool { return is(err, diskFull) }

func is(err error, codes []syscall.Errno) bool {
	return err != nil && slices.ContainsFunc(codes, func(code syscall.Errno) bool { return errors.Is(err, code) })
}

// This platform's errors, for use by simulated networks and disks.
var (
	ErrPortTaken error = portTaken[0]
	ErrRefused   error = refused[0]
	ErrHungUp    error = hungUp[0]
	ErrDiskFull  error = diskFull[0]
)

// PortError explains a failure to listen. address and port name the settings to change.
func PortError(err error, address, port string) error {
	if dns, ok := errors.AsType[*net.DNSError](err); ok {
		return fmt.Errorf("cannot resolve the name %s: check DNS, or change %s", dns.Name, address)
	}
	op, ok := errors.AsType[*net.OpError](err)
	switch {
	case !ok || op.Addr == nil:
	case PortTaken(err):
		return fmt.Errorf("%s port %s is in use by another program: stop it, or change %s", op.Net, op.Addr, port)
	case ForeignAddress(err):
		return fmt.Errorf("%s is not an address of this machine: change %s", op.Addr, address)
	case PortForbidden(err):
		return fmt.Errorf("no permission to listen on %s port %s: change %s, or start the node as a service", op.Net, op.Addr, port)
	}
	return err
}

// ListenError is PortError for the keys ADDRESS and PORT of a section.
func ListenError(err error, section string) error {
	return PortError(err, "["+section+"] ADDRESS", "["+section+"] PORT")
}
