package decode

import (
	"bufio"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"net/netip"

	"github.com/gopacket/gopacket"
	"github.com/gopacket/gopacket/ip4defrag"
	"github.com/gopacket/gopacket/layers"
	"github.com/gopacket/gopacket/pcapgo"

	"github.com/faxmesh/faxmesh/modem"
)

const (
	maxRecord    = 16 << 20 // bytes read for one packet, whatever length the file claims
	maxFragments = 1000     // after which incomplete IP packets are forgotten
)

// readCapture passes the UDP and TCP payloads of a pcap or pcapng file, which may be compressed
// with gzip, to add until that returns false.
func readCapture(r io.Reader, add func(p modem.Packet, udp bool) bool) (err error) {
	in := bufio.NewReader(r)
	if startsWith(in, "\x1f\x8b") {
		if r, err = gzip.NewReader(in); err != nil {
			return errFormat
		}
		in = bufio.NewReader(r)
	}
	limited := &io.LimitedReader{R: in, N: maxRecord}
	var source gopacket.PacketDataSource
	var link layers.LinkType
	if startsWith(in, "\n\r\r\n") {
		if source, err = pcapgo.NewNgReader(limited, pcapgo.NgReaderOptions{WantMixedLinkType: true}); err != nil {
			return ErrTruncated
		}
	} else if classic, err := pcapgo.NewReader(limited); err == nil {
		source, link = classic, classic.LinkType()
	} else {
		return errFormat
	}
	var d dissector
	for n := 1; ; n++ {
		limited.N = maxRecord
		data, info, err := source.ReadPacketData()
		switch {
		case errors.Is(err, io.EOF) && info.CaptureLength == 0 && limited.N > 0:
			return d.err
		case err != nil:
			return fmt.Errorf("%w at packet %d", ErrTruncated, n)
		case info.CaptureLength < info.Length:
			d.err = fmt.Errorf("%w: packets were cut to %d bytes; capture with tcpdump -s 0", ErrTruncated, info.CaptureLength)
			continue
		case len(info.AncillaryData) > 0:
			link = info.AncillaryData[0].(layers.LinkType)
		}
		if link == layers.LinkTypeIPv4 || link == layers.LinkTypeIPv6 {
			link = layers.LinkTypeRaw
		}
		p := modem.Packet{At: info.Timestamp}
		if udp := d.dissect(&p, data, link); len(p.Data) > 0 && !add(p, udp) {
			return nil
		}
	}
}

func startsWith(in *bufio.Reader, magic string) bool {
	head, _ := in.Peek(len(magic))
	return string(head) == magic
}

// dissector finds the innermost UDP or TCP payload of packets.
type dissector struct {
	fragments *ip4defrag.IPv4Defragmenter // an INVITE often needs two
	count     int
	err       error // reported at the end
}

func (d *dissector) dissect(p *modem.Packet, data []byte, first gopacket.Decoder) (udp bool) {
	set := func(from, to uint16, payload []byte) {
		p.From, p.To, p.Data = netip.AddrPortFrom(p.From.Addr(), from), netip.AddrPortFrom(p.To.Addr(), to), payload
	}
	for _, layer := range gopacket.NewPacket(data, first, gopacket.NoCopy).Layers() {
		switch l := layer.(type) {
		case *layers.IPv4:
			p.From, p.To = host(l.SrcIP), host(l.DstIP)
			if whole := d.reassemble(l); whole != nil {
				return d.dissect(p, whole.Payload, whole.Protocol)
			}
		case *layers.IPv6:
			p.From, p.To = host(l.SrcIP), host(l.DstIP)
		case *layers.UDP:
			set(uint16(l.SrcPort), uint16(l.DstPort), l.Payload)
			udp = true
		case *layers.TCP:
			set(uint16(l.SrcPort), uint16(l.DstPort), l.Payload)
			udp = false
		}
	}
	return udp
}

// reassemble returns the packet that the fragment ip completes, or nil.
func (d *dissector) reassemble(ip *layers.IPv4) *layers.IPv4 {
	if ip.NextLayerType() != gopacket.LayerTypeFragment {
		return nil
	}
	if d.count++; d.count%maxFragments == 1 {
		d.fragments = ip4defrag.NewIPv4Defragmenter()
	}
	whole, _ := d.fragments.DefragIPv4(ip) // a bad fragment is like a lost one
	return whole
}

func host(ip []byte) netip.AddrPort {
	addr, _ := netip.AddrFromSlice(ip)
	return netip.AddrPortFrom(addr.Unmap(), 0)
}
