package decode

import (
	"cmp"
	"fmt"
	"net/netip"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/modem/dsp/g711"
	"github.com/faxmesh/faxmesh/modem/sip"
	"github.com/faxmesh/faxmesh/modem/status"
)

// sipMessage holds the parts of a SIP message that a transcript needs.
type sipMessage struct {
	summary          string // the method or status, and the media
	code             int    // 0 for a request
	callID, from, to string
	seq, method      string // of CSeq
	addresses        []netip.AddrPort
	laws             map[uint8]g711.Law // by payload type
	encrypted        bool
	inDialog         bool // a request of a call that is already set up
}

var (
	startLine = regexp.MustCompile(`^(?:SIP/2\.0 ((\d{3})[^\r\n]*)|([A-Z]+) \S+ SIP/2\.0)\r?\n`)
	sipUser   = regexp.MustCompile(`(?:sips?|tel):([^@;>:]*)`)
	rtpmap    = regexp.MustCompile(`(?i)^(\d+) PCM([AU])/8000`)
)

// parseSIP reads whatever it can of a message, since a malformed one may be why the call failed.
func parseSIP(data []byte) (m sipMessage, ok bool) {
	start := startLine.FindSubmatch(data)
	if start == nil {
		return m, false
	}
	m.summary, m.laws = string(start[1])+string(start[3]), map[uint8]g711.Law{}
	m.code, _ = strconv.Atoi(string(start[2]))
	var session netip.Addr
	for text := range strings.Lines(string(data)) {
		switch words := strings.Fields(text); {
		case len(words) > 2 && words[0] == "c=IN":
			addr, _ := netip.ParseAddr(words[2])
			if last := len(m.addresses) - 1; last >= 0 {
				m.addresses[last] = netip.AddrPortFrom(addr, m.addresses[last].Port())
			} else {
				session = addr
			}
		case len(words) > 2 && strings.HasPrefix(text, "m=") && len(m.addresses) < maxStreams:
			port, _ := strconv.ParseUint(words[1], 10, 16)
			m.addresses = append(m.addresses, netip.AddrPortFrom(session, uint16(port)))
			m.summary += ", " + strings.TrimSpace(text)
			m.encrypted = m.encrypted || port != 0 && strings.Contains(words[2], "SAVP")
		case strings.HasPrefix(text, "i=was RTP/SAVP") && !strings.HasSuffix(m.summary, ")"): // decrypted by a node
			m.summary += " (SRTP)"
		default:
			name, value, _ := strings.Cut(text, ":")
			m.setField(strings.ToLower(strings.TrimSpace(name)), strings.TrimSpace(value))
		}
	}
	return m, true
}

func (m *sipMessage) setField(name, value string) {
	user := func() string {
		if found := sipUser.FindStringSubmatch(value); found != nil {
			return found[1]
		}
		return value
	}
	switch name {
	case "call-id", "i":
		m.callID = cmp.Or(m.callID, value)
	case "from", "f":
		m.from = user()
	case "to", "t":
		m.to, m.inDialog = user(), m.code == 0 && strings.Contains(value, ";tag=")
	case "cseq":
		if words := strings.Fields(value); len(words) == 2 {
			m.seq, m.method = words[0], words[1]
		}
	case "reason":
		m.summary = fmt.Sprintf("%.200s (%.100s)", m.summary, value)
	case "a=rtpmap":
		if found := rtpmap.FindStringSubmatch(strings.ToUpper(value)); found != nil {
			payloadType, _ := strconv.ParseUint(found[1], 10, 7)
			m.laws[uint8(payloadType)] = map[string]g711.Law{"A": g711.ALaw, "U": g711.MuLaw}[found[2]]
		}
	}
}

// dialog is the state of a call's signalling.
type dialog struct {
	recent         []string // to leave out retransmissions, and the copies that proxies forward
	rang, answered bool
	hungUp         bool
	t38, encrypted bool // as last agreed
	refusal        status.Code
	refusedSeq     string // a quick refusal can be recorded before its INVITE
	laws           map[uint8]g711.Law
}

// signal processes the message m, which came in p.
func (c *call) signal(m sipMessage, p modem.Packet) {
	const remembered = 16
	d, key := &c.dialog, m.from+m.seq+m.method+m.summary
	if slices.Contains(d.recent, key) {
		return
	}
	d.recent = append(d.recent[max(0, len(d.recent)-remembered):], key)
	c.log(c.now, "|", "SIP from %v: %.300s", p.From, m.summary)
	if len(m.laws) > 0 {
		d.laws = m.laws
	}
	switch {
	case m.method == "BYE":
		d.hungUp = true
	case m.method == "INVITE" && m.code == 0 && m.seq != d.refusedSeq:
		// A new attempt, or a change after an answer that the file may lack.
		d.answered, d.refusal = d.answered || m.inDialog, status.OK
	case m.method != "INVITE" || m.code <= 100:
	case m.code < 200:
		d.rang = true
	case m.code < 300:
		d.answered, d.refusal, d.encrypted = true, status.OK, m.encrypted
		d.t38 = d.t38 || strings.Contains(m.summary, "m=image") && !strings.Contains(m.summary, "m=image 0")
	case !d.answered:
		d.refusal, d.refusedSeq = sip.RefusalOutcome(p.Data, d.rang), m.seq
	}
}
