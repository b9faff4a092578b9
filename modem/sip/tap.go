package sip

import (
	"context"
	"net/netip"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"time"

	sipgo "github.com/emiago/sipgo/sip"

	"github.com/faxmesh/faxmesh/modem"
)

// taps holds the *tap of each tapped call, by local tag. It is global because sipgo reveals the
// messages that it sends by itself, such as retransmissions, only to a global tracer.
var taps sync.Map

func init() {
	sipgo.SIPDebug = true
	sipgo.SIPDebugTracer(tracer{})
}

// tap passes the packets of one call to the function given to modem.WithTap.
type tap struct {
	out   func(modem.Packet)
	local netip.AddrPort // as announced, so that a reader can match the media with the SDP
}

// startTap taps c if ctx asks for it, and otherwise returns nil. local is the SIP address.
func (c *call) startTap(ctx context.Context, local netip.AddrPort) *tap {
	t := &tap{modem.TapOf(ctx), local}
	if t.out == nil {
		return nil
	}
	c.mu.Lock()
	id := c.dialog.ID()
	c.mu.Unlock()
	taps.Store(id, t)
	context.AfterFunc(c.ctx, func() { // BYE or CANCEL is still to come
		time.AfterFunc(transactionTimeout, func() { taps.CompareAndDelete(id, t) })
	})
	c.media.Tap(local.Addr(), func(from, to netip.AddrPort, data []byte) {
		t.out(modem.Packet{At: time.Now(), From: from, To: to, Data: data})
	})
	return t
}

// received passes on a message from the peer. t may be nil.
func (t *tap) received(m sipgo.Message) {
	if t != nil {
		t.out(modem.Packet{At: time.Now(), From: addrPort(m.Source()), To: t.local, Data: redact(m.String())})
	}
}

// tapFor returns the tap of the call that has sent or received m, or nil.
func tapFor(m sipgo.Message, sent bool) *tap {
	own := To
	if _, request := m.(*sipgo.Request); request == sent {
		own = From
	}
	found, _ := taps.Load(tag(m, own))
	t, _ := found.(*tap)
	return t
}

// tracer taps sent messages. Trunk.observe taps received ones, since a read from TCP need not
// be one message.
type tracer struct{}

func (tracer) SIPTraceRead(_, _, _ string, _ []byte) {}

func (tracer) SIPTraceWrite(_, _, remote string, data []byte) {
	now, tapping := time.Now(), false
	for range taps.Range {
		tapping = true
		break
	}
	if !tapping {
		return
	}
	if m, err := sipgo.ParseMessage(data); err == nil {
		if t := tapFor(m, true); t != nil {
			t.out(modem.Packet{At: now, From: t.local, To: addrPort(remote), Data: redact(string(data))})
		}
	}
}

var redactions = []struct {
	pattern *regexp.Regexp
	with    string
}{
	// A digest allows the password to be guessed offline. Some carriers add tokens of their own.
	// The header is renamed, since Wireshark stops reading at an Authorization that it cannot parse.
	{regexp.MustCompile(`(?im)^([\w-]*(?:authorization|authentication-info|token|secret|password|api-?key)[\w-]*)[ \t]*:[^\r\n]*(?:\r?\n[ \t][^\r\n]*)*`), "Removed: $1"},
	{regexp.MustCompile(`(?i)(sips?:[^\s:@<>;]+):[^\s@<>;]*@`), "$1@"},
	{regexp.MustCompile(`(?i)inline:\S*`), "inline:removed"},
	{regexp.MustCompile(`(?im)^(k=|a=key-mgmt:|a=ice-pwd:)[^\r\n]*`), "${1}removed"},
	// The tapped audio is decrypted, and Wireshark would not play it if the SDP said otherwise.
	{regexp.MustCompile(`(?im)^a=crypto:`), "a=x-crypto:"},
	{regexp.MustCompile(`(?im)^(m=audio \S+) RTP/SAVP([^\r\n]*)`), "$1 RTP/AVP$2\r\ni=was RTP/SAVP"},
}

var contentLength = regexp.MustCompile(`(?im)^(content-length|l)[ \t]*:[ \t]*\d+`)

// redact returns a SIP message without credentials and keys.
func redact(message string) []byte {
	for _, r := range redactions {
		message = r.pattern.ReplaceAllString(message, r.with)
	}
	head, body, _ := strings.Cut(message, "\r\n\r\n")
	return []byte(contentLength.ReplaceAllString(head, "$1: "+strconv.Itoa(len(body))) + "\r\n\r\n" + body)
}
