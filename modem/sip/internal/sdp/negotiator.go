package sdp

import (
	"fmt"
	"math/rand/v2"
	"net/netip"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/modem/sip/internal/media"
	"github.com/faxmesh/faxmesh/modem/t38"
)

// Policy holds the local preferences.
type Policy struct {
	PreferPCMU  bool
	OfferSRTP   bool
	RequireSRTP bool // refuse plain RTP; needs OfferSRTP
	// T38 holds the version and recovery method to offer. A MaxDatagram other than 0
	// replaces the peer's.
	T38        t38.Params
	MaxBitRate int // of T.38; 0: no limit
	// LocalAddr returns the local address for media from a peer in the other address family
	// than the call's, or false if there is none. If LocalAddr is nil, there never is.
	LocalAddr func(remote netip.Addr) (netip.Addr, bool)
}

// Negotiator writes the offers and answers of one call. It is not safe for concurrent use.
// A copy is independent, so an exchange can be tried on one.
type Negotiator struct {
	policy Policy
	local  netip.AddrPort
	key    media.Key

	id, version uint32     // in o=
	origin      netip.Addr // in o=, which keeps the first local address
	written     string     // the description that version stands for

	agreed    []section    // the local side of the last completed exchange
	offered   []section    // the last offer
	encrypted bool         // audio is offered in SRTP
	image     *media.Image // the agreed T.38 stream, or nil
}

// NewNegotiator returns a Negotiator for a call whose media is received at local.
func NewNegotiator(policy Policy, local netip.AddrPort) *Negotiator {
	return &Negotiator{policy: policy, local: local, origin: local.Addr(), encrypted: policy.OfferSRTP, key: media.NewKey(), id: rand.Uint32N(1 << 31)}
}

// OfferAudio returns an offer of G.711 alone.
func (n *Negotiator) OfferAudio() []byte { return n.offerOnly(n.offerAudio(false)) }

// DropSRTP makes later offers of audio plain, for a peer that has refused SRTP. It reports false
// if they are plain already or SRTP is required.
func (n *Negotiator) DropSRTP() bool {
	dropped := n.encrypted && !n.policy.RequireSRTP
	n.encrypted = n.encrypted && !dropped
	return dropped
}

// AddSRTP makes later offers of audio encrypted. It reports false if they are already.
func (n *Negotiator) AddSRTP() (added bool) {
	added, n.encrypted = !n.encrypted, true
	return added
}

// OfferT38 returns an offer of T.38 alone.
func (n *Negotiator) OfferT38() []byte { return n.offerOnly(n.imageSection(n.policy.T38, 0)) }

// OfferCurrent returns an offer of the negotiated streams, or of G.711 if there are none yet. It
// always offers sendrecv, since this side never puts a call on hold (RFC 6337 section 5.3).
func (n *Negotiator) OfferCurrent() []byte {
	if n.agreed == nil { // an offer in a response, which cannot be repeated without SRTP
		return n.offerOnly(n.offerAudio(!n.policy.RequireSRTP))
	}
	n.offered = nil
	for _, s := range n.agreed {
		n.offered = append(n.offered, s.resumed())
	}
	return n.write(n.offered)
}

// offerOnly returns an offer in which only the media section s is enabled. To keep the number of
// m= lines, s replaces a section of the same media type, or else the section in use.
func (n *Negotiator) offerOnly(s section) []byte {
	place := slices.IndexFunc(n.agreed, func(a section) bool { return a.kind == s.kind })
	if place < 0 {
		place = max(0, slices.IndexFunc(n.agreed, func(a section) bool { return a.port != 0 }))
	}
	n.offered = make([]section, max(1, len(n.agreed)))
	for i, a := range n.agreed {
		n.offered[i] = a.disabled()
	}
	n.offered[place] = s
	return n.write(n.offered)
}

// Accept reads the answer to the last offer. It fails if the answer accepts no offered stream.
func (n *Negotiator) Accept(answer []byte) (media.Streams, error) {
	sections, err := parse(answer)
	if err != nil {
		return media.Streams{}, err
	}
	unreachable := n.dropUnreachable(sections)
	var streams media.Streams
	audio, image := enabled(n.offered, "audio"), enabled(n.offered, "image")
	for _, s := range sections { // by kind, since some peers drop or reorder m= lines
		if audio >= 0 && streams.Audio == nil {
			streams.Audio, _ = n.readAudio(s)
		}
		if image >= 0 && streams.Image == nil {
			streams.Image = n.readImageAnswer(s, n.offered[image])
		}
	}
	if streams.Audio == nil && streams.Image == nil {
		return streams, fmt.Errorf("the SDP answer accepts none of the offered media: offered %s, answered %s%s", summary(n.offered), summary(sections), unreachable)
	}
	n.agree(n.offered, streams)
	return streams, nil
}

// Modes selects the kinds of stream that an answer may accept.
type Modes struct{ G711, T38 bool }

// Answer returns the answer to an offer, with as many m= lines in the same order, and the
// resulting streams. If it fails, the session is unchanged.
//
// If the first offer lists both G.711 and T.38, both are accepted, because it only states
// capabilities. A later offer that adds T.38 requests a switch, so its audio is rejected. The
// version of a T.38 stream that continues is never raised, since that would change its encoding.
func (n *Negotiator) Answer(offer []byte, allow Modes) ([]byte, media.Streams, error) {
	sections, err := parse(offer)
	if err != nil {
		return nil, media.Streams{}, err
	}
	unreachable, version := n.dropUnreachable(sections), maxVersion
	if n.image != nil {
		version = n.image.Version
	}
	var streams media.Streams
	answer := make([]section, len(sections))
	for i, s := range sections {
		answer[i] = s.disabled()
		if stream := n.readImage(s, version); stream != nil && allow.T38 && streams.Image == nil {
			answer[i], streams.Image = n.answerImage(s, stream), stream
		}
	}
	both := n.agreed == nil || enabled(n.agreed, "audio") >= 0 && enabled(n.agreed, "image") >= 0
	for i, s := range sections {
		if stream, tag := n.readAudio(s); stream != nil && allow.G711 && streams.Audio == nil && (streams.Image == nil || both) {
			answer[i], streams.Audio = n.answerAudio(s, stream, tag), stream
		}
	}
	if streams.Audio == nil && streams.Image == nil {
		return nil, streams, fmt.Errorf("the SDP offer has no acceptable media: %s%s", summary(sections), unreachable)
	}
	if streams.Audio != nil {
		n.follow(streams.Audio.Remote.Addr())
	} else {
		n.follow(streams.Image.Remote.Addr())
	}
	n.agree(answer, streams)
	return n.write(answer), streams, nil
}

// AnswerRemoval returns the answer to an offer that removes all streams of an established session
// (RFC 3264 section 8.2), or nil for any other offer. The next exchange starts from the earlier streams.
func (n *Negotiator) AnswerRemoval(offer []byte) []byte {
	sections, err := parse(offer)
	if err != nil || n.agreed == nil || len(sections) == 0 {
		return nil
	}
	for i, s := range sections {
		if s.port != 0 {
			return nil
		}
		sections[i] = s.disabled()
	}
	return n.write(sections)
}

// localAddr returns the local address in the family of remote, or false if there is none.
func (n *Negotiator) localAddr(remote netip.Addr) (netip.Addr, bool) {
	switch {
	case remote.IsUnspecified() || remote.Is4() == n.local.Addr().Is4():
		return n.local.Addr(), true
	case remote.Is4() == n.origin.Is4():
		return n.origin, true
	case n.policy.LocalAddr == nil:
		return netip.Addr{}, false
	}
	return n.policy.LocalAddr(remote)
}

// follow moves the local address into the family of remote, as an answer must (RFC 6157).
func (n *Negotiator) follow(remote netip.Addr) {
	if addr, ok := n.localAddr(remote); ok {
		n.local = netip.AddrPortFrom(addr, n.local.Port())
	}
}

// dropUnreachable disables the peer's sections in an address family without a local address. It
// returns a clause about them for an error message, or "".
func (n *Negotiator) dropUnreachable(sections []section) (clause string) {
	for i, s := range sections {
		if _, ok := n.localAddr(s.remote().Addr()); !ok && s.port != 0 {
			sections[i].port = 0
			clause = fmt.Sprintf("; the trunk has no address in the IP version of %v", s.addr)
		}
	}
	return clause
}

func (n *Negotiator) agree(local []section, streams media.Streams) {
	n.agreed, n.image = local, streams.Image
	if streams.Audio != nil {
		n.encrypted = streams.Audio.SRTP.Suite != ""
	}
}

// write returns a session description. Its version rises whenever its content changes.
func (n *Negotiator) write(sections []section) []byte {
	var b strings.Builder
	fmt.Fprintf(&b, "c=%s\r\nt=0 0\r\n", address(n.local.Addr()))
	for _, s := range sections {
		fmt.Fprintf(&b, "m=%s\r\n", s.line())
		for _, attr := range s.attrs {
			fmt.Fprintf(&b, "a=%s\r\n", attr)
		}
	}
	if b.String() != n.written {
		n.written = b.String()
		n.version++
	}
	return fmt.Appendf(nil, "v=0\r\no=- %d %d %s\r\ns=-\r\n%s", n.id, n.version, address(n.origin), n.written)
}

// address formats an address for o= and c=.
func address(a netip.Addr) string {
	if a.Is6() {
		return "IN IP6 " + a.WithZone("").String()
	}
	return "IN IP4 " + a.String()
}

// Capabilities reports whether an SDP lists G.711 and T.38, even with port 0. It is meant for
// the response to OPTIONS.
func Capabilities(description []byte) (g711, t38 bool) {
	sections, _ := parse(description)
	for _, s := range sections {
		g711 = g711 || s.g711() != nil
		t38 = t38 || s.kind == "image" && containsFold(s.formats, "t38")
	}
	return g711, t38
}

// enabled returns the index of the first enabled section of the given kind, or -1.
func enabled(sections []section, kind string) int {
	return slices.IndexFunc(sections, func(s section) bool { return s.kind == kind && s.port != 0 })
}

// summary returns the m= lines of a description, for an error message.
func summary(sections []section) string {
	var lines []string
	for _, s := range sections {
		lines = append(lines, fmt.Sprintf("%.80q", "m="+s.line()))
	}
	return strings.Join(lines, ", ")
}
