package recording

import (
	"encoding/binary"

	"github.com/faxmesh/faxmesh/modem"
)

// fileHeader starts a big-endian pcap file with microsecond times and raw IP packets.
const fileHeader = "\xa1\xb2\xc3\xd4" + "\x00\x02\x00\x04" + "\x00\x00\x00\x00\x00\x00\x00\x00" + "\x00\x00\xff\xff" + "\x00\x00\x00\x65"

// appendPacket appends the pcap record of p, as a UDP datagram whatever its transport was.
func appendPacket(dst []byte, p modem.Packet) []byte {
	const udp, hops, maxData = 17, 64, 65000
	order, data := binary.BigEndian, p.Data[:min(len(p.Data), maxData)]
	from, to, size := p.From.Addr().As16(), p.To.Addr().As16(), uint16(8+len(data))
	var ip, addrs []byte
	if p.From.Addr().Is4() && p.To.Addr().Is4() {
		addrs = append(from[12:], to[12:]...)
		ip = append(order.AppendUint16([]byte{0x45, 0}, 20+size), 0, 0, 0, 0, hops, udp)
		ip = order.AppendUint16(ip, checksum(ip, addrs))
	} else {
		addrs = append(from[:], to[:]...)
		ip = append(order.AppendUint16([]byte{0x60, 0, 0, 0}, size), udp, hops)
	}
	header := order.AppendUint16(order.AppendUint16(order.AppendUint16(nil, p.From.Port()), p.To.Port()), size)
	header = order.AppendUint16(header, checksum(addrs, order.AppendUint16([]byte{0, udp}, size), header, data))

	total := uint32(len(ip)+len(addrs)) + uint32(size)
	for _, field := range []uint32{uint32(p.At.Unix()), uint32(p.At.Nanosecond() / 1000), total, total} {
		dst = order.AppendUint32(dst, field)
	}
	for _, part := range [][]byte{ip, addrs, header, data} {
		dst = append(dst, part...)
	}
	return dst
}

// checksum returns the Internet checksum (RFC 1071), which is never 0. Only the last part may
// have an odd length.
func checksum(parts ...[]byte) uint16 {
	var sum uint32
	for _, part := range parts {
		for i, b := range part {
			sum += uint32(b) << (8 * (1 - i%2))
		}
	}
	return ^uint16(sum % 0xFFFF)
}
