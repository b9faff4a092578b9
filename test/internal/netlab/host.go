//go:build linux

package netlab

import (
	"encoding/binary"
	"fmt"
	"net"
	"net/netip"
	"os"
	"runtime"

	"golang.org/x/sys/unix"
)

// Addresses on the simulated network: host n is 10.77.0.n.
const (
	OutsideHost = 254 // runs the clients and the telephone exchange
	netBits     = 24
)

func HostAddr(n int) netip.Addr { return netip.AddrFrom4([4]byte{10, 77, 0, byte(n)}) }

// Host is a network namespace with one interface connected to the wire. It outlives the
// processes that run in it.
type Host struct {
	Addr  netip.Addr
	space *os.File // the namespace
}

// NewHost creates a host and connects it to the wire.
func NewHost(n int, w *Wire) (*Host, error) {
	h := &Host{Addr: HostAddr(n)}
	done := make(chan error)
	go func() {
		// The thread changes its network namespace, so it is never unlocked.
		runtime.LockOSThread()
		done <- h.open(w)
	}()
	if err := <-done; err != nil {
		return nil, fmt.Errorf("create host %s: %w", h.Addr, err)
	}
	return h, nil
}

func (h *Host) open(w *Wire) error {
	if err := unix.Unshare(unix.CLONE_NEWNET); err != nil {
		return err
	}
	space, err := os.Open("/proc/thread-self/ns/net")
	if err != nil {
		return err
	}
	h.space = space
	return plugInto(h.Addr, w)
}

// plugInto connects the calling thread's network namespace to the wire.
func plugInto(addr netip.Addr, w *Wire) error {
	fd, err := unix.Open("/dev/net/tun", unix.O_RDWR|unix.O_NONBLOCK|unix.O_CLOEXEC, 0)
	if err != nil {
		return fmt.Errorf("open /dev/net/tun: %w", err)
	}
	ifr, err := unix.NewIfreq("wire0")
	if err != nil {
		return err
	}
	ifr.SetUint16(unix.IFF_TUN | unix.IFF_NO_PI)
	if err := unix.IoctlIfreq(fd, unix.TUNSETIFF, ifr); err != nil {
		return fmt.Errorf("create interface: %w", err)
	}
	if err := address("lo", netip.AddrFrom4([4]byte{127, 0, 0, 1}), 8); err != nil {
		return err
	}
	if err := address("wire0", addr, netBits); err != nil {
		return err
	}
	// The descriptor cannot be polled until it has an interface.
	w.plug(addr, os.NewFile(uintptr(fd), "wire"))
	return nil
}

// address assigns an address to an interface and brings it up.
func address(name string, addr netip.Addr, bits int) error {
	fd, err := unix.Socket(unix.AF_INET, unix.SOCK_DGRAM|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return err
	}
	defer unix.Close(fd)
	mask := net.CIDRMask(bits, 32)
	for _, step := range []struct {
		what  uint
		value []byte
	}{{unix.SIOCSIFADDR, addr.AsSlice()}, {unix.SIOCSIFNETMASK, mask}} {
		ifr, err := unix.NewIfreq(name)
		if err != nil {
			return err
		}
		if err := ifr.SetInet4Addr(step.value); err != nil {
			return err
		}
		if err := unix.IoctlIfreq(fd, step.what, ifr); err != nil {
			return fmt.Errorf("address %s of %s: %w", addr, name, err)
		}
	}
	ifr, err := unix.NewIfreq(name)
	if err != nil {
		return err
	}
	ifr.SetUint16(unix.IFF_UP | unix.IFF_RUNNING)
	return unix.IoctlIfreq(fd, unix.SIOCSIFFLAGS, ifr)
}

// ForgetPathMTUs drops the path MTUs that the host has learned from ICMP. Linux keeps them for ten
// minutes, and sends no larger packet meanwhile.
func (h *Host) ForgetPathMTUs() error {
	return h.Within(func() error { return os.WriteFile("/proc/sys/net/ipv4/route/flush", []byte("1"), 0) })
}

// Within calls do in the host's network namespace.
func (h *Host) Within(do func() error) error {
	runtime.LockOSThread()
	own, err := os.Open("/proc/thread-self/ns/net")
	if err != nil {
		return err
	}
	defer own.Close()
	if err := unix.Setns(int(h.space.Fd()), unix.CLONE_NEWNET); err != nil {
		return fmt.Errorf("enter namespace of host %s: %w", h.Addr, err)
	}
	result := do()
	if err := unix.Setns(int(own.Fd()), unix.CLONE_NEWNET); err != nil {
		return fmt.Errorf("leave namespace of host %s: %w", h.Addr, err) // the thread is unusable and stays locked
	}
	runtime.UnlockOSThread()
	return result
}

// route holds a packet's source, destination and protocol.
type route struct {
	from, to netip.Addr
	protocol byte
}

// readRoute parses an IPv4 header (RFC 791).
func readRoute(packet []byte) (route, bool) {
	if len(packet) < 20 || packet[0]>>4 != 4 || int(binary.BigEndian.Uint16(packet[2:])) > len(packet) {
		return route{}, false
	}
	return route{
		from:     netip.AddrFrom4([4]byte(packet[12:16])),
		to:       netip.AddrFrom4([4]byte(packet[16:20])),
		protocol: packet[9],
	}, true
}
