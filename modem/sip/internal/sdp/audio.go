package sdp

import (
	"cmp"
	"encoding/base64"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/faxmesh/faxmesh/modem/sip/internal/media"
)

const (
	plainRTP  = "RTP/AVP"
	secureRTP = "RTP/SAVP"
	// events is the encoding of DTMF (RFC 4733).
	events = "telephone-event/8000"
)

var encodings = map[uint8]string{media.PCMU: "PCMU/8000", media.PCMA: "PCMA/8000"}

// audioSection returns a local audio description with the payload types of the given streams.
func (n *Negotiator) audioSection(proto string, streams ...media.Audio) section {
	s := section{kind: "audio", port: n.local.Port(), proto: proto}
	for _, a := range streams {
		s.addFormat(fmt.Sprint(cmp.Or(a.Dynamic, a.Payload)), encodings[a.Payload])
	}
	s.attrs = append(s.attrs, "ptime:20", "silenceSupp:off - - - -")
	return s
}

func (s *section) addFormat(payload, encoding string) {
	s.formats = append(s.formats, payload)
	s.attrs = append(s.attrs, "rtpmap:"+payload+" "+encoding)
}

// maps reports whether an a=rtpmap attribute of s maps the payload type (format) to the given
// encoding with one channel.
func (s section) maps(format, encoding string) bool {
	return s.has("rtpmap", format+" "+encoding) || s.has("rtpmap", format+" "+encoding+"/1")
}

// g711 returns a stream with the first G.711 format that s lists, or nil.
func (s section) g711() *media.Audio {
	const lastStatic = 34 // RFC 3551
	if s.kind != "audio" {
		return nil
	}
	for _, format := range s.formats {
		number, err := strconv.ParseUint(format, 10, 7)
		for payload, encoding := range encodings {
			if err == nil && uint8(number) == payload {
				return &media.Audio{Payload: payload}
			} else if err == nil && number > lastStatic && s.maps(format, encoding) {
				return &media.Audio{Payload: payload, Dynamic: uint8(number)}
			}
		}
	}
	return nil
}

// eventType returns the payload type that s lists for telephone events, or 0.
func (s section) eventType() uint8 {
	for _, format := range s.formats {
		if number, err := strconv.ParseUint(format, 10, 7); err == nil && s.maps(format, events) {
			return uint8(number)
		}
	}
	return 0
}

// offerAudio returns an offer of G.711. If it is to be encrypted and optional is true, it has keys
// in the plain profile, which lets the peer choose (RFC 8643).
func (n *Negotiator) offerAudio(optional bool) section {
	payloads := []media.Audio{{Payload: media.PCMA}, {Payload: media.PCMU}}
	if n.policy.PreferPCMU {
		slices.Reverse(payloads)
	}
	s := n.audioSection(plainRTP, payloads...)
	s.addFormat("101", events)
	if n.encrypted {
		if !optional {
			s.proto = secureRTP
		}
		s.attrs = append(s.attrs, n.cryptoLine("1", media.SuiteSHA80), n.cryptoLine("2", media.SuiteSHA32))
	}
	s.attrs = append(s.attrs, "sendrecv")
	return s
}

// readAudio returns the stream that a peer's description sets up, or nil if it is unusable.
// tag identifies the chosen a=crypto line.
func (n *Negotiator) readAudio(s section) (stream *media.Audio, tag string) {
	secure := strings.EqualFold(s.proto, secureRTP)
	if stream = s.g711(); stream == nil || s.port == 0 || !secure && !strings.EqualFold(s.proto, plainRTP) {
		return nil, ""
	}
	stream.Events = s.eventType()
	stream.Remote, stream.Mute = s.remote(), oppositeDirection(s) == "recvonly" || oppositeDirection(s) == "inactive"
	if secure || n.policy.OfferSRTP { // keys with RTP/AVP make SRTP optional (RFC 8643)
		for _, value := range s.values("crypto") {
			if tag, suite, key, ok := parseCrypto(value); ok {
				stream.SRTP = media.SRTP{Suite: suite, Local: n.key, Remote: key}
				return stream, tag
			}
		}
	}
	if secure || n.policy.RequireSRTP {
		return nil, ""
	}
	return stream, ""
}

// answerAudio returns the answer to an audio offer for which readAudio returned stream and tag.
func (n *Negotiator) answerAudio(offer section, stream *media.Audio, tag string) section {
	s := n.audioSection(offer.proto, *stream)
	if stream.Events != 0 {
		s.addFormat(fmt.Sprint(stream.Events), events)
	}
	if voiceBandData := s.formats[0] + " vbd=yes"; offer.has("gpmd", voiceBandData) { // V.152
		s.attrs = append(s.attrs, "gpmd:"+voiceBandData)
	}
	if tag != "" {
		s.attrs = append(s.attrs, n.cryptoLine(tag, stream.SRTP.Suite))
	}
	s.attrs = append(s.attrs, oppositeDirection(offer))
	return s
}

// oppositeDirection returns the local direction attribute that matches the peer's.
func oppositeDirection(s section) string {
	for _, attr := range s.attrs {
		switch attr = strings.ToLower(attr); attr {
		case "sendonly":
			return "recvonly"
		case "recvonly":
			return "sendonly"
		case "inactive", "sendrecv":
			return attr
		}
	}
	return "sendrecv"
}

// resumed returns a copy of s that is not on hold: any direction attribute becomes sendrecv.
func (s section) resumed() section {
	s.attrs = slices.Clone(s.attrs)
	if i := slices.IndexFunc(s.attrs, func(a string) bool { return a == "inactive" || a == "recvonly" || a == "sendonly" }); i >= 0 {
		s.attrs[i] = "sendrecv"
	}
	return s
}

func (n *Negotiator) cryptoLine(tag, suite string) string {
	return fmt.Sprintf("crypto:%s %s inline:%s", tag, suite, base64.StdEncoding.EncodeToString(n.key[:]))
}

// parseCrypto parses the value of a=crypto (RFC 4568). It fails for other suites than those
// of package media, for key identifiers, and for parameters that change the packet format.
func parseCrypto(value string) (tag, suite string, key media.Key, ok bool) {
	fields := strings.Fields(value)
	if len(fields) < 3 || fields[1] != media.SuiteSHA80 && fields[1] != media.SuiteSHA32 {
		return "", "", key, false
	}
	inline, found := strings.CutPrefix(fields[2], "inline:")
	encoded, options, _ := strings.Cut(inline, "|")
	raw, err := base64.StdEncoding.DecodeString(encoded)
	unsupported := strings.Contains(options, ":") || slices.ContainsFunc(fields[3:], func(param string) bool {
		return param == "UNENCRYPTED_SRTP" || param == "UNAUTHENTICATED_SRTP" || strings.HasPrefix(param, "KDR=")
	})
	if !found || err != nil || len(raw) != len(key) || unsupported {
		return "", "", key, false
	}
	return fields[0], fields[1], media.Key(raw), true
}
