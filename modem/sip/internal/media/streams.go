package media

import (
	"crypto/rand"
	"net/netip"
	"time"

	"github.com/faxmesh/faxmesh/modem/t38"
)

// Streams is the result of an SDP offer and answer. With Image alone the call uses T.38.
// With both streams it uses audio until T.38 arrives. With neither it is silent.
type Streams struct {
	Audio *Audio
	Image *Image
	// Trusted reports whether media may come from an address that the SDP does not name,
	// such as the signalling address of a peer behind NAT. If nil, none may. It must not
	// block or call the Session.
	Trusted func(netip.Addr) bool
}

// Encrypted reports whether there is an audio stream that uses SRTP.
func (s Streams) Encrypted() bool { return s.Audio != nil && s.Audio.SRTP.Suite != "" }

// The static RTP payload types of G.711 (RFC 3551).
const (
	PCMU = 0
	PCMA = 8
)

// Audio is a G.711 stream.
type Audio struct {
	// Remote is the peer's address in the SDP. If it is unspecified, nothing is sent.
	Remote netip.AddrPort
	// Payload is the payload type to send, PCMU or PCMA. Both are received.
	Payload uint8
	// Dynamic, unless it is 0, is the number that the peer has assigned to Payload with a=rtpmap.
	Dynamic uint8
	// Events, unless it is 0, is the peer's payload type for telephone events (RFC 4733).
	Events uint8
	// Mute suppresses sending, for a peer that declared sendonly or inactive.
	Mute bool
	// SRTP holds the keys. Its zero value means plain RTP.
	SRTP SRTP
}

// The supported SRTP crypto suites, named as in a=crypto (RFC 4568).
const (
	SuiteSHA80 = "AES_CM_128_HMAC_SHA1_80"
	SuiteSHA32 = "AES_CM_128_HMAC_SHA1_32"
)

// Key is an SRTP master key of 16 bytes followed by its salt, as in a=crypto.
type Key [30]byte

// NewKey returns a random Key.
func NewKey() Key {
	var k Key
	rand.Read(k[:])
	return k
}

// SRTP holds the crypto suite and the keys of an encrypted stream.
type SRTP struct {
	Suite  string
	Local  Key // encrypts sent packets
	Remote Key // decrypts received packets
}

// Image is a T.38 stream.
type Image struct {
	// Remote is the peer's address in the SDP.
	Remote netip.AddrPort
	// MaxBitRate is the peer's T38MaxBitRate, or 0 if it sets no limit.
	MaxBitRate int
	t38.Params
}

// Status is a snapshot of a Session.
type Status struct {
	// T38 reports whether the call currently uses T.38.
	T38 bool
	// Dialling reports whether post-dial digits remain to be sent, which needs audio.
	Dialling bool
	// Fax reports whether CED or a T.30 signal was received in either mode.
	Fax bool
	// CNG reports whether the calling tone was received in T.38, or in the audio before it.
	CNG bool
	// LeftT38 reports whether the call returned from T.38 to audio before the fax was over.
	LeftT38 bool
	// FaxInT38 reports whether the fax was last attempted in T.38. That includes a call that has
	// returned to audio without a fax signal since, as Asterisk does before it hangs up.
	FaxInT38 bool
	Progress
	// Idle is the line time since the last valid packet or the last change of streams.
	Idle time.Duration
	// Audio and Image count the packets of each mode.
	Audio, Image Counts
	// Problem describes why no fax signal arrives in the mode of the attempt, with the addresses
	// and counts observed. It is empty once a signal has arrived.
	Problem string
}

// Stalled reports whether audio, which should be continuous, has arrived and then stopped for
// seconds. In T.38 a silent peer sends nothing, so it is never stalled.
func (s Status) Stalled() bool { return !s.FaxInT38 && s.Audio.Received > 0 && s.Idle > 5*time.Second }

// lossy reports whether the network has lost packets in the mode that carries the fax.
func (s Status) lossy() bool {
	if s.FaxInT38 {
		return s.Image.Lost > 0
	}
	return s.Audio.Lost > 0
}

// Counts are the packet statistics of one stream.
type Counts struct {
	Sent, Received int
	Lost           int           // never received and not recovered
	Recovered      int           // T.38: restored by redundancy or FEC
	Jitter         time.Duration // audio: the highest interarrival jitter (RFC 3550)
}
